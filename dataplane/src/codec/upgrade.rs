//! The protocols to which a client may upgrade its connection (RFC 9110 section 7.8).

use http::{HeaderMap, Version, header};

use super::RequestHeader;
use super::body::Framing;
use super::headers::{has_connection_option, list};

/// Returns whether a request asks for an upgrade that is passed on.
#[inline]
fn is_requested(request: &RequestHeader) -> bool {
    request.version == Version::HTTP_11
        && request.headers.contains_key(header::UPGRADE)
        && has_connection_option(&request.headers, b"upgrade")
        && offered(&request.headers).next().is_some()
}

/// Returns whether a request makes sense only with its upgrade. That to TLS (RFC 2817) is optional, and some HTTP libraries offer
/// it with every request.
pub(crate) fn is_needed(request: &RequestHeader) -> bool {
    is_requested(request) && offered(&request.headers).any(|it| !name(it).eq_ignore_ascii_case(b"tls"))
}

/// Returns whether the upgrade of a request is offered to an HTTP/1 backend. An optional one is not worth the body, which some
/// servers drop when they see `Upgrade`.
#[inline]
pub(crate) fn is_offered(request: &RequestHeader, body: Framing) -> bool {
    is_requested(request) && (body == Framing::None || is_needed(request))
}

/// Returns whether the headers of a 101 switch to a protocol that is never offered.
pub(crate) fn is_forbidden(response: &HeaderMap) -> bool {
    protocols(response).any(is_http)
}

/// Writes the headers that offer the protocols of a request to a backend.
///
/// Some servers, such as uvicorn, skip the body of an upgrade even if they decline it, and then read that body as the next request,
/// which no rule or filter has seen. `close` forbids them to process it (RFC 9112 section 9.6).
pub(super) fn write_offer(request: &HeaderMap, has_body: bool, out: &mut Vec<u8>) {
    out.extend_from_slice(b"connection: upgrade");
    if has_body {
        out.extend_from_slice(b", close");
    }
    out.extend_from_slice(b"\r\nupgrade: ");
    for (at, protocol) in offered(request).enumerate() {
        if at > 0 {
            out.extend_from_slice(b", ");
        }
        out.extend_from_slice(protocol);
    }
    out.extend_from_slice(b"\r\n");
}

/// Returns the protocols that are passed on, in the client's order of preference.
fn offered(request: &HeaderMap) -> impl Iterator<Item = &[u8]> {
    protocols(request).filter(|it| !it.is_empty() && it.iter().all(u8::is_ascii_graphic) && !is_http(it))
}

fn protocols(headers: &HeaderMap) -> impl Iterator<Item = &[u8]> {
    headers.get_all(header::UPGRADE).iter().flat_map(list)
}

/// Returns whether a protocol is a version of HTTP, or a draft of HTTP/2. Its requests would bypass routing and filters.
fn is_http(protocol: &[u8]) -> bool {
    let name = name(protocol);
    let without_draft = name.split(|byte| matches!(byte, b'-' | b';')).next().unwrap_or(name);
    name.eq_ignore_ascii_case(b"http")
        || [&b"h2"[..], b"h2c"].iter().any(|it| without_draft.eq_ignore_ascii_case(it))
}

/// Returns a protocol without its version.
fn name(protocol: &[u8]) -> &[u8] {
    protocol.split(|byte| *byte == b'/').next().unwrap_or(protocol)
}
