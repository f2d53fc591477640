//! Translates RequestHeaderModifier and ResponseHeaderModifier.

use std::collections::BTreeSet;

use http::uri::Authority;
use postern_api::types::{HeaderModifierFilter, HttpFilter, HttpHeader};
use postern_config::access::header_list::{self, Patterns};
use postern_config::{ComputedHeader, Filter, HeaderModifier, HeaderValue, Hostname, SetHeaders, UrlRewrite};

use super::{check_patterns, known, unsupported};
use crate::refusal::Refusal;

/// Headers that frame the message or belong to the connection. With other values, the next hop would read
/// another message, or take it for another host.
const FRAMING: [&str; 10] = [
    "connection",
    "content-length",
    "host",
    "keep-alive",
    "proxy-connection",
    "te",
    "trailer",
    "transfer-encoding",
    "upgrade",
    ":authority",
];

/// Returns whether a header, in lower case, is one of those that no user may set.
pub(crate) fn is_framing(name: &str) -> bool {
    FRAMING.contains(&name)
}

/// Returns whether `set` and `add` skip a header. Configurations from other proxies set these headers for keep-alive and
/// WebSocket, which work without them here.
fn is_ignored(header: &HttpHeader) -> bool {
    let is = |name: &str| header.name.eq_ignore_ascii_case(name);
    // An option of `Connection` that is not in this list would remove the header of that name.
    let is_plain = |option: &str| {
        ["close", "keep-alive", "upgrade"].contains(&option.trim().to_ascii_lowercase().as_str())
    };
    is("keep-alive")
        || is("proxy-connection")
        || is("upgrade")
        || (is("connection") && header.value.split(',').all(is_plain))
}

/// Returns the first header that a filter sets or adds without effect.
pub(super) fn ignored_header(filter: &HttpFilter) -> Option<&str> {
    let modifiers = filter.request_header_modifier.iter().chain(&filter.response_header_modifier);
    let mut headers = modifiers.flat_map(|modifier| modifier.set.iter().chain(&modifier.add));
    headers.find(|header| is_ignored(header)).map(|header| header.name.as_str())
}

fn without_ignored(wanted: &HeaderModifierFilter) -> HeaderModifierFilter {
    let mut wanted = wanted.clone();
    wanted.set.retain(|header| !is_ignored(header));
    wanted.add.retain(|header| !is_ignored(header));
    wanted
}

/// Translates a RequestHeaderModifier, apart from its [`host_rewrite`]. Patterns are refused: read as literal names, they would
/// let clients send the headers that the filter is meant to keep from the backend.
pub(super) fn of_request(wanted: &HeaderModifierFilter) -> Result<HeaderModifier, Refusal> {
    let mut wanted = without_ignored(wanted);
    wanted.set.retain(|header| !is_host(header));
    translate(&wanted, Patterns::Refused)
}

/// Translates a ResponseHeaderModifier. A header name that looks like a pattern is taken literally.
pub(super) fn of_response(wanted: &HeaderModifierFilter) -> Result<HeaderModifier, Refusal> {
    let mut changes = literally(&without_ignored(wanted))?;
    // Data planes would treat a name that ends in `*` as a prefix pattern.
    changes.remove.retain(|name| header_list::prefix(name).is_none());
    Ok(changes)
}

fn is_host(header: &HttpHeader) -> bool {
    header.name.eq_ignore_ascii_case("host")
}

/// Returns a filter that applies the `Host` which a RequestHeaderModifier sets. Policies and logs still see the original.
pub(super) fn host_rewrite(filter: &HttpFilter) -> Result<Option<Filter>, Refusal> {
    let mut set = filter.request_header_modifier.iter().flat_map(|modifier| &modifier.set);
    let Some(host) = set.find(|header| is_host(header)).map(|header| header.value.as_str()) else {
        return Ok(None);
    };
    if let Ok(hostname @ Hostname::Exact(_)) = host.parse() {
        return Ok(Some(Filter::UrlRewrite(UrlRewrite { hostname: Some(hostname), path: None })));
    }
    let is_whole =
        |found: Authority| !found.host().is_empty() && (found.host() == host || found.port_u16().is_some());
    let is_valid = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._:[]".contains(&byte))
        && host.parse().is_ok_and(is_whole);
    let Some(value) = host.parse().ok().filter(|_| is_valid) else {
        return unsupported(
            "the value for header `host` is not valid: use a hostname or an address, with or without a port",
        );
    };
    let header = ComputedHeader {
        name: "host".into(),
        from: None,
        value: Some(value),
        append: false,
        statuses: Vec::new(),
        when: None,
    };
    Ok(Some(Filter::SetHeaders(SetHeaders { request: vec![header], response: Vec::new() }.into())))
}

/// Translates a header modifier. `patterns` says which name patterns `remove` accepts.
pub(crate) fn translate(
    wanted: &HeaderModifierFilter,
    patterns: Patterns,
) -> Result<HeaderModifier, Refusal> {
    check_patterns(&wanted.remove, patterns)?;
    check_patterns(wanted.set.iter().chain(&wanted.add).map(|header| &header.name), Patterns::Refused)?;
    literally(wanted)
}

fn literally(wanted: &HeaderModifierFilter) -> Result<HeaderModifier, Refusal> {
    known(&wanted.unknown)?;
    let names = wanted.remove.iter().map(|name| header_name(name)).collect::<Result<BTreeSet<_>, _>>()?;
    Ok(HeaderModifier {
        set: headers(&wanted.set)?,
        add: headers(&wanted.add)?,
        remove: names.into_iter().collect(),
    })
}

/// Translates headers to set or to add. The first entry of a name counts.
fn headers(wanted: &[HttpHeader]) -> Result<Vec<HeaderValue>, Refusal> {
    let mut seen = BTreeSet::new();
    let mut headers = Vec::with_capacity(wanted.len());
    for header in wanted {
        let name = header_name(&header.name)?;
        if http::HeaderValue::from_bytes(header.value.as_bytes()).is_err() {
            return unsupported(format!(
                "the value for header `{name}` contains characters that are not allowed in a header: remove them"
            ));
        }
        if seen.insert(name.clone()) {
            headers.push(HeaderValue { name, value: header.value.clone() });
        }
    }
    Ok(headers)
}

fn header_name(name: &str) -> Result<String, Refusal> {
    let lower = name.to_ascii_lowercase();
    if is_framing(&lower) {
        if lower == "host" {
            return unsupported(
                "the header `host` can only be replaced: use `set` of a RequestHeaderModifier",
            );
        }
        return unsupported(format!(
            "the header `{lower}` cannot be changed by a header modifier: remove it"
        ));
    }
    match http::HeaderName::from_bytes(lower.as_bytes()) {
        Ok(_) => Ok(lower),
        Err(_) => unsupported(format!("`{name}` is not a valid header name: use letters, digits and `-`")),
    }
}
