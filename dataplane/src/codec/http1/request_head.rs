//! Builds requests from the heads of HTTP/1.

use std::ops::Range;

use bytes::Bytes;
use http::{HeaderMap, HeaderValue, Method, Uri, Version};

use super::header_name;
use crate::codec::fault::Fault;
use crate::codec::{RequestHeader, raw_target};

/// Maximum number of headers, unless heads may be larger than 64 KiB.
const MAX_HEADERS: usize = 256;
/// A larger limit on heads allows another header for each so many bytes.
const BYTES_PER_HEADER: usize = 256;
/// The room that most requests need. mimalloc is faster for a power of two.
const USUAL_HEADERS: usize = 32;
/// The room for headers that filters add.
const ADDED_HEADERS: usize = 4;

/// Where the parts of a head are, in bytes from its start.
#[derive(Debug, Default)]
pub(super) struct Places {
    method: Range<usize>,
    target: Range<usize>,
    /// Names and values.
    headers: Vec<(Range<usize>, Range<usize>)>,
}

impl Places {
    /// Starts with a request line whose method and target have these lengths.
    pub(super) fn new(method: usize, target: usize) -> Self {
        let target = method + 1..method + 1 + target;
        Self { method: 0..method, target, headers: Vec::with_capacity(USUAL_HEADERS) }
    }

    /// Adds a header, unless there are too many already for a head of at most `limit` bytes.
    pub(super) fn add_header(&mut self, name: Range<usize>, value: Range<usize>, limit: usize) {
        if !self.has_too_many(limit) {
            self.headers.push((name, value));
        }
    }

    fn has_too_many(&self, limit: usize) -> bool {
        self.headers.len() > MAX_HEADERS.max(limit / BYTES_PER_HEADER)
    }
}

/// Builds a request from a whole head that [`super::head_scanner`] has accepted. Values and the target share its memory. `limit` is
/// the largest size of a head.
///
/// Fails if it has too many headers, or a character that is not allowed in its place.
pub(super) fn build(
    bytes: &Bytes,
    places: &Places,
    version: Version,
    limit: usize,
) -> Result<RequestHeader, Fault> {
    const INVALID: Fault = Fault::Malformed("invalid request head");
    if places.has_too_many(limit) {
        return Err(Fault::Malformed("too many headers"));
    }
    let mut parts = http::Request::new(()).into_parts().0;
    parts.method = Method::from_bytes(&bytes[places.method.clone()]).map_err(|_| INVALID)?;
    parts.version = version;
    parts.headers = HeaderMap::with_capacity(places.headers.len().min(MAX_HEADERS) + ADDED_HEADERS);
    for (name, value) in &places.headers {
        let name = header_name::parse(&bytes[name.clone()]).ok_or(INVALID)?;
        let value = HeaderValue::from_maybe_shared(bytes.slice(value.clone())).map_err(|_| INVALID)?;
        parts.headers.append(name, value);
    }
    let target = &bytes[places.target.clone()];
    if target.starts_with(b"/") {
        match Uri::from_maybe_shared(bytes.slice_ref(target)) {
            Ok(uri) => parts.uri = uri,
            Err(_) => raw_target::set(&mut parts, target)?,
        }
        return Ok(parts.into());
    }
    // Only `*` is served of all others, but they are logged.
    let mut head = RequestHeader::from(parts);
    head.set_raw_path(target).map_err(|_| INVALID)?;
    Ok(head)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::http1::head_scanner::HeadScanner;

    fn parse_text(text: &str) -> Result<RequestHeader, Fault> {
        let head = HeadScanner::default().take(&mut text.into(), 64 * 1024)?;
        head.map(|(head, _)| head).ok_or(Fault::ClientGone)
    }

    #[test]
    fn request_head_is_parsed_without_whitespace_around_values() {
        let head = parse_text("PURGE /a?b=c HTTP/1.0\r\nHost:a\r\nX-Own:\t b \r\nx-OWN:\r\n\r\n");
        let head = head.expect("a valid head");
        assert_eq!((head.method.as_str(), head.version), ("PURGE", Version::HTTP_10));
        assert_eq!((head.uri.path(), head.uri.query(), head.raw_path()), ("/a", Some("b=c"), &b"/a?b=c"[..]));
        assert_eq!(head.headers["host"], "a");
        assert_eq!(head.headers.get_all("x-own").iter().collect::<Vec<_>>(), ["b", ""]);
    }

    #[test]
    fn request_head_with_invalid_characters_or_too_many_headers_is_malformed() {
        let many = "A: b\r\n".repeat(MAX_HEADERS);
        assert!(parse_text(&format!("GET / HTTP/1.0\r\n{many}\r\n")).is_ok());
        for text in [
            &*format!("GET / HTTP/1.0\r\nC: d\r\n{many}\r\n"),
            "G(T / HTTP/1.0\r\n\r\n",
            "GET / HTTP/1.0\r\na(b: c\r\n\r\n",
            "GET / HTTP/1.0\r\na: \u{c}\r\n\r\n",
            "GET / HTTP/1.0\r\na: b",
            "GET /",
            "",
        ] {
            assert!(parse_text(text).is_err(), "{:?}", &text[..text.len().min(100)]);
        }
    }
}
