//! `Via` (RFC 9110 section 7.6.3): names this gateway in what it forwards, and ends requests that come back again and again.

use http::{HeaderMap, Version, header};

use super::fault::Fault;
use super::headers::list;

/// How often a request may have passed gateways of this name. Services that call each other through the same gateway and forward
/// the header stay far below.
const MAX_PASSES: usize = 10;
/// The name of every gateway, since it must not tell where one is.
const PSEUDONYM: &[u8] = b"postern";

/// Returns the entry of this gateway for a request that was received in a version of HTTP.
pub(crate) fn entry(received: Version) -> &'static str {
    match received {
        Version::HTTP_10 => "1.0 postern",
        Version::HTTP_2 => "2.0 postern",
        Version::HTTP_3 => "3.0 postern",
        _ => "1.1 postern",
    }
}

/// Fails if a request has passed gateways of this name too often: the endpoints of a backend may lead back here, and each round
/// takes connections until there are none.
pub(crate) fn check(headers: &HeaderMap) -> Result<(), Fault> {
    let entries = headers.get_all(header::VIA).iter().flat_map(list);
    if entries.filter(|entry| is_own(entry)).count() >= MAX_PASSES { Err(Fault::Loop) } else { Ok(()) }
}

/// Returns whether an entry, such as `1.1 postern`, is one of [`entry`].
fn is_own(entry: &[u8]) -> bool {
    entry.rsplit(u8::is_ascii_whitespace).next() == Some(PSEUDONYM)
}
