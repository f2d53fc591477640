//! `sessionPersistence` of the rules of HTTPRoutes and GRPCRoutes.

use super::pattern::DURATION;
use super::references::header_name;
use super::rules::{WithinField, violated};
use super::{Schema, object, optional, required, string, string_enum};

pub(super) fn persistence() -> Schema {
    let cookie = object([
        optional("lifetimeType", string_enum(&["Permanent", "Session"])).default("Session"),
        optional("name", header_name()),
        optional("path", string().max(1024)).default("/"),
    ]);
    object([
        optional("absoluteTimeout", duration()),
        optional("cookie", cookie),
        optional("header", object([required("name", header_name())])),
        optional("type", string_enum(&["Cookie", "Header"])).default("Cookie"),
    ])
    .rule("AbsoluteTimeout must be specified when cookie lifetimeType is Permanent", |session| {
        let lifetime = session.field("cookie").and_then(|cookie| cookie.text("lifetimeType"));
        violated(lifetime == Some("Permanent") && !session.has("absoluteTimeout"))
    })
    .rule("cookie must be nil if type is not Cookie", |session| {
        violated(session.has("cookie") && session.text("type") != Some("Cookie")).within("cookie")
    })
    .rule("cookie must be specified for Cookie type", |session| {
        violated(session.text("type") == Some("Cookie") && !session.has("cookie"))
    })
    .rule("header must be nil if type is not Header", |session| {
        violated(session.has("header") && session.text("type") != Some("Header")).within("header")
    })
    .rule("header must be specified for Header type", |session| {
        violated(session.text("type") == Some("Header") && !session.has("header"))
    })
}

/// Returns the schema of a duration in the GEP-2257 format.
pub(super) fn duration() -> Schema {
    string().pattern(&DURATION)
}
