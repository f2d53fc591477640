//! Translates SetHeaders, and checks the names of the headers that HTTPFilters set.

use std::collections::BTreeSet;

use postern_api::types::{HeaderFromAttribute, SetHeadersSettings};
use postern_config::access::spelling;
use postern_config::{AttributeHeader, SetHeaders};

use super::{entries, invalid, text};
use crate::filters::is_framing;
use crate::refusal::Refusal;

/// The headers beside those that frame a message that are for one hop. Data planes would not send them.
const NOT_FORWARDED: [&str; 4] = ["expect", "http2-settings", "proxy-authenticate", "proxy-authorization"];

pub(super) fn translate(wanted: &SetHeadersSettings) -> Result<SetHeaders, Refusal> {
    if wanted.request.is_empty() && wanted.response.is_empty() {
        return invalid("`setHeaders` has no header: add one to `request` or `response`".into());
    }
    Ok(SetHeaders {
        request: headers("setHeaders.request", &wanted.request)?,
        response: headers("setHeaders.response", &wanted.response)?,
    })
}

fn headers(field: &str, wanted: &[HeaderFromAttribute]) -> Result<Vec<AttributeHeader>, Refusal> {
    let mut seen = BTreeSet::new();
    entries(field, wanted, |field, header| {
        let name = name(&format!("{field}.name"), &header.name)?;
        if !seen.insert(name.clone()) {
            return invalid(format!("`{field}.name` repeats the header `{name}`: remove one of the two"));
        }
        match text(&format!("{field}.from"), &header.from)?.parse() {
            Ok(from) => Ok(AttributeHeader { name, from }),
            Err(error) => invalid(format!("`{field}.from`: {error}")),
        }
    })
}

/// Returns the name of a header in lower case, if a filter may set it.
pub(super) fn name(field: &str, name: &str) -> Result<String, Refusal> {
    let Ok(parsed) = http::HeaderName::try_from(text(field, name)?) else {
        return invalid(format!(
            "`{field}` is `{name}`, which is not a header name: use letters, digits and `-`"
        ));
    };
    // Backends read `content_length` as `content-length`, so data planes replace all spellings of a name.
    let folded = spelling::folded(parsed.as_str());
    if is_framing(&folded) || NOT_FORWARDED.contains(&folded.as_str()) {
        let fix = if folded == "host" { "use a URLRewrite filter" } else { "use another header" };
        return invalid(format!("`{field}` is `{name}`, which an HTTPFilter cannot set: {fix}"));
    }
    Ok(parsed.as_str().into())
}
