//! The checks of request heads that HTTP/2 and HTTP/3 have in common.

use http::request::Parts;
use http::{HeaderValue, header};

use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::refused::Remains;

/// What each field adds to the size of a head beyond its name and value, in bytes (RFC 9113 section 6.5.2).
pub(in crate::codec) const FIELD_OVERHEAD: usize = 32;

/// How many times the limit on heads is decoded. h2 refuses larger heads by itself, without our headers and error pages.
pub(in crate::codec) const HEAD_ROOM: u32 = 2;

/// Checks a head, and trims its values.
#[inline]
pub(in crate::codec) fn check(head: &mut Parts, limit: u32) -> Result<(), Fault> {
    let mut size =
        ":method:schemehttp:authority:path".len() + 4 * FIELD_OVERHEAD + head.method.as_str().len();
    size += head.uri.authority().map_or(0, |authority| authority.as_str().len());
    size += head.uri.path_and_query().map_or(0, |target| target.as_str().len());
    for (name, value) in &mut head.headers {
        size += name.as_str().len() + value.len() + FIELD_OVERHEAD;
        trim(value);
    }
    if size > limit as usize {
        return Err(Fault::HeadTooLarge);
    }
    if !has_one_host(head) {
        return Err(Fault::Malformed("the request does not name exactly one host"));
    }
    if head.headers.get_all(header::CONTENT_LENGTH).iter().any(HeaderValue::is_empty) {
        return Err(Fault::Malformed("Content-Length is not a number"));
    }
    Ok(())
}

/// Returns the [stand-in](crate::codec::refused) for a head.
#[cold]
pub(in crate::codec) fn stand_in(head: &Parts, fault: Fault) -> RequestHeader {
    let remains = Remains {
        method: head.method.as_str().as_bytes(),
        target: head.uri.path_and_query().map_or("", |target| target.as_str()).as_bytes(),
        version: head.version,
        host: head.uri.authority().map(|authority| authority.as_str()),
        is_whole: true,
    };
    // As in other requests, `:authority` wins over `Host`.
    let headers =
        head.headers.iter().filter(|(name, _)| head.uri.authority().is_none() || **name != header::HOST);
    remains.stand_in(headers.map(|(name, value)| (name.as_str().as_bytes(), value.as_bytes())), fault)
}

/// Removes whitespace around a value, which RFC 9113 section 8.2.1 forbids. An HTTP/1 backend would not see it, and so would read
/// another value than rules and filters.
fn trim(value: &mut HeaderValue) {
    if matches!(value.as_bytes(), [b' ' | b'\t', ..] | [.., b' ' | b'\t'])
        && let Ok(trimmed) = HeaderValue::from_bytes(value.as_bytes().trim_ascii())
    {
        *value = trimmed;
    }
}

fn has_one_host(head: &Parts) -> bool {
    let mut hosts = head.headers.get_all(header::HOST).iter();
    match (head.uri.authority(), hosts.next(), hosts.next()) {
        (_, _, Some(_)) | (None, None, _) => false,
        (Some(authority), Some(host), _) => {
            host.as_bytes().eq_ignore_ascii_case(authority.as_str().as_bytes())
        }
        _ => true,
    }
}
