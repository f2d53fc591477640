//! Parses the heads of HTTP/1 requests.

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Method, Uri, Version};

use super::head_scanner::{line_end, split_header};
use crate::codec::fault::Fault;
use crate::codec::{RequestHeader, raw_target};

/// Maximum number of headers, unless heads may be larger than 64 KiB.
const MAX_HEADERS: usize = 256;
/// A larger limit on heads allows another header for each so many bytes.
const BYTES_PER_HEADER: usize = 256;
/// The room that most requests need.
const USUAL_HEADERS: usize = 12;

/// Parses a whole head, whose lines [`super::head_scanner`] has accepted. Names, values and the target share its memory.
/// `limit` is the largest size of a head.
pub(crate) fn parse(bytes: &Bytes, limit: usize) -> Result<RequestHeader, Fault> {
    const INVALID: Fault = Fault::Malformed("invalid request head");
    let mut rest = &bytes[..];
    let mut next_line = || -> Result<&[u8], Fault> {
        let text = rest;
        let end = line_end(text).map_err(Fault::Malformed)?.ok_or(INVALID)?;
        rest = &text[end + 2..];
        Ok(&text[..end])
    };
    let mut request_line = next_line()?.split(|byte| *byte == b' ');
    let (Some(method), Some(target), Some(version)) =
        (request_line.next(), request_line.next(), request_line.next())
    else {
        return Err(INVALID);
    };
    let mut parts = http::Request::new(()).into_parts().0;
    parts.method = Method::from_bytes(method).map_err(|_| INVALID)?;
    parts.version = if version == b"HTTP/1.0" { Version::HTTP_10 } else { Version::HTTP_11 };
    parts.headers = HeaderMap::with_capacity(USUAL_HEADERS);
    loop {
        let line = next_line()?;
        if line.is_empty() {
            break;
        }
        if parts.headers.len() >= MAX_HEADERS && parts.headers.len() >= limit / BYTES_PER_HEADER {
            return Err(Fault::Malformed("too many headers"));
        }
        let (name, value) = split_header(line).map_err(Fault::Malformed)?;
        let name = HeaderName::from_bytes(name).map_err(|_| INVALID)?;
        let value = HeaderValue::from_maybe_shared(bytes.slice_ref(value)).map_err(|_| INVALID)?;
        parts.headers.append(name, value);
    }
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

    fn parse_text(text: &str) -> Result<RequestHeader, Fault> {
        parse(&Bytes::copy_from_slice(text.as_bytes()), 64 * 1024)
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
        assert!(parse_text(&format!("GET / HTTP/1.1\r\n{many}\r\n")).is_ok());
        for text in [
            &*format!("GET / HTTP/1.1\r\nC: d\r\n{many}\r\n"),
            "G(T / HTTP/1.1\r\n\r\n",
            "GET / HTTP/1.1\r\na(b: c\r\n\r\n",
            "GET / HTTP/1.1\r\na: \u{c}\r\n\r\n",
            "GET / HTTP/1.1\r\na: b",
            "GET /",
            "",
        ] {
            assert!(parse_text(text).is_err(), "{:?}", &text[..text.len().min(100)]);
        }
    }
}
