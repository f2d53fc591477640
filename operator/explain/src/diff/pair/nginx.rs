//! The exceptions for a migration: what ingress-nginx does without being asked. Few routes repeat all these defaults, so
//! reporting them would hide the loss of settings that somebody did ask for.

use serde_json::Value;

use super::{Taker, take};

/// The default of ingress-nginx's `proxy-body-size`.
pub(super) const BODY_LIMIT: u64 = 1 << 20;

/// The headers that ingress-nginx removes, or fills in from the request. A name that ends with `-` is a prefix.
const HEADERS: [&str; 14] = [
    "date",
    "forwarded",
    "proxy",
    "server",
    "x-accel-",
    "x-forwarded-for",
    "x-forwarded-host",
    "x-forwarded-port",
    "x-forwarded-proto",
    "x-forwarded-scheme",
    "x-original-forwarded-",
    "x-pad",
    "x-real-ip",
    "x-scheme",
];

/// Returns whether the change is a migration from or to Ingresses: only one version takes the request with an Ingress, or only
/// one imitates the headers of ingress-nginx.
pub(super) fn is_migration(takers: [&Taker<'_>; 2]) -> bool {
    let [old, new] = takers.map(|Taker { place, plan, .. }| {
        let data_plane = plan.parameters.data_plane.as_ref();
        [
            place.route.is_some_and(|route| route.key.is_converted()),
            data_plane.is_some_and(|data_plane| data_plane.ingress_headers.is_some()),
        ]
    });
    old != new
}

/// Returns whether ingress-nginx writes a header by itself. A constant value comes from an annotation instead.
pub(super) fn is_default_header(name: &str, value: &str) -> bool {
    let is_listed = |listed: &&str| name == *listed || (listed.ends_with('-') && name.starts_with(listed));
    name == "strict-transport-security"
        || (HEADERS.iter().any(is_listed) && (value.is_empty() || value.starts_with("%{")))
}

/// Removes from a TrafficPolicy setting the values that only reproduce defaults of ingress-nginx, such as its three tries.
pub(super) fn remove_default(name: &str, value: &mut Value) {
    match name {
        "requestBuffer" => *value = Value::Null,
        "retry" if is_three_tries(value) => *value = Value::Null,
        "balancing" => {
            if let Some(cookie) = value.get_mut("sessionCookie") {
                take(cookie, "private");
                if cookie["sameSite"] == "Unset" {
                    take(cookie, "sameSite");
                }
                if cookie.as_object().is_some_and(|fields| fields.is_empty()) {
                    *cookie = Value::Null;
                }
            }
        }
        _ => {}
    }
}

fn is_three_tries(retry: &Value) -> bool {
    let conditions = retry["conditions"].as_object().into_iter().flatten();
    retry["attempts"] == 2
        && retry["codes"].as_array().is_none_or(Vec::is_empty)
        && conditions.filter(|(_, value)| **value != false).map(|(name, _)| name).eq(["reset", "timeout"])
}
