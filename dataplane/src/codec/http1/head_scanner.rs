//! Reads HTTP/1 request heads, and rejects heads that another server could read differently.
//!
//! Nothing is repaired, such as a Content-Length next to a Transfer-Encoding, or a bare LF as a line end. What one server repairs,
//! another may read differently, which is how requests are smuggled.

use bytes::{Buf, Bytes, BytesMut};
use http::Version;
use memchr::{memchr, memchr2};

use super::header_case::ReceivedCase;
use super::request_head::{self, Places};
use crate::codec::RequestHeader;
use crate::codec::body::Framing;
use crate::codec::fault::Fault;
use crate::codec::headers::place;
use crate::codec::refused::Remains;
use crate::codec::target::{is_absolute_form, to_origin_form};
use crate::net::Conn;

/// Checks an HTTP/1 head line by line as it arrives.
#[derive(Debug, Default)]
pub(crate) struct HeadScanner {
    /// Where the first unchecked line begins.
    line: usize,
    in_headers: bool,
    places: Places,
    lengths: u8,
    length: u64,
    codings: u8,
    hosts: u8,
    http10: bool,
    /// Whether the target is in absolute-form.
    absolute: bool,
    /// Whether header names keep their case.
    keeps_case: bool,
}

/// The most bytes that a head gains when its target is changed to origin-form.
const ADDED_BYTES: usize = "/Host: \r\n".len();

/// Reads a request head, and leaves what follows it in `buffer`. Returns it with the framing of the body.
///
/// Returns `None` if the client closed without sending a byte.
pub(crate) async fn read_head(
    conn: &Conn,
    buffer: &mut BytesMut,
    limit: usize,
    keeps_case: bool,
) -> Result<Option<(RequestHeader, Framing)>, Fault> {
    let mut scanner = HeadScanner { keeps_case, ..HeadScanner::default() };
    loop {
        if let Some(head) = scanner.take(buffer, limit)? {
            return Ok(Some(head));
        }
        buffer.reserve(4096);
        match conn.read(buffer).await {
            Ok(true) => {}
            Ok(false) if buffer.is_empty() => return Ok(None),
            Ok(false) | Err(_) => return Err(Fault::ClientGone),
        }
    }
}

/// Returns the [stand-in](crate::codec::refused) for a refused head, which `bytes` begin with. `host` counts if it names none.
#[cold]
pub(crate) fn stand_in(bytes: &[u8], fault: Fault, host: Option<&str>, keeps_case: bool) -> RequestHeader {
    let mut lines = bytes.split_inclusive(|byte| *byte == b'\n');
    let mut words = lines.next().unwrap_or_default().trim_ascii().split(|byte| *byte == b' ');
    // A single word may be anything, such as the secret of another protocol.
    let (method, target) = words.next().zip(words.next()).unwrap_or_default();
    let version = if matches!(words.next(), Some(b"HTTP/1.0")) { Version::HTTP_10 } else { Version::HTTP_11 };
    let lines = lines.filter(|line| line.ends_with(b"\n")).map(<[u8]>::trim_ascii_end);
    let is_whole = lines.clone().any(<[u8]>::is_empty);
    let headers = lines.take_while(|line| !line.is_empty()).filter_map(|line| split_header(line).ok());
    let mut head = Remains { method, target, version, host, is_whole }.stand_in(headers, fault);
    if keeps_case {
        head.extensions_mut().insert(ReceivedCase(Bytes::new()));
    }
    head
}

impl HeadScanner {
    /// Takes the head out of `buffer` if it is complete. One that is refused stays there.
    #[inline]
    pub(crate) fn take(
        &mut self,
        buffer: &mut BytesMut,
        limit: usize,
    ) -> Result<Option<(RequestHeader, Framing)>, Fault> {
        if buffer.is_empty() || !self.advance(buffer, limit)? {
            return Ok(None);
        }
        if self.absolute {
            to_origin_form(buffer, self.line)?;
            // All lines have moved. The limit on the size is for the head as it was sent.
            *self = Self { keeps_case: self.keeps_case, ..Self::default() };
            self.advance(buffer, limit.saturating_add(ADDED_BYTES))?;
        }
        let bytes = buffer.split_to(self.line).freeze();
        let version = if self.http10 { Version::HTTP_10 } else { Version::HTTP_11 };
        let mut request = match request_head::build(&bytes, &self.places, version, limit) {
            Ok(request) => request,
            Err(fault) => {
                *buffer = BytesMut::from(&bytes[..]);
                return Err(fault);
            }
        };
        if self.keeps_case {
            request.extensions_mut().insert(ReceivedCase(bytes));
        }
        Ok(Some((request, self.framing())))
    }

    /// Checks the lines that are complete. Returns whether the head is.
    fn advance(&mut self, buffer: &mut BytesMut, limit: usize) -> Result<bool, Fault> {
        // RFC 9112 section 2.2: "a server [...] SHOULD ignore at least one empty line (CRLF) received prior to the request-line"
        while !self.in_headers && self.line == 0 && buffer.starts_with(b"\r\n") {
            buffer.advance(2);
        }
        while let Some(end) = line_end(&buffer[self.line..]).map_err(Fault::Malformed)? {
            let line = self.line..self.line + end;
            self.line = line.end + 2;
            if self.line > limit {
                return Err(Fault::HeadTooLarge);
            }
            if line.is_empty() {
                return self.finish().map(|()| true);
            }
            match self.in_headers {
                true => {
                    let (name, value) = split_header(&buffer[line]).map_err(Fault::Malformed)?;
                    self.header(name, value)?;
                    self.places.add_header(place(buffer, name), place(buffer, value), limit);
                }
                false => self.request_line(&buffer[line])?,
            }
        }
        if buffer.len() > limit {
            return Err(Fault::HeadTooLarge);
        }
        Ok(false)
    }

    /// Checks `method SP request-target SP HTTP-version`, with exactly one space between.
    fn request_line(&mut self, line: &[u8]) -> Result<(), Fault> {
        self.in_headers = true;
        let mut parts = line.split(|byte| *byte == b' ');
        let (method, target, version) = (parts.next(), parts.next(), parts.next());
        let (Some(method), Some(target), Some(version), None) = (method, target, version, parts.next())
        else {
            return Err(Fault::Malformed("invalid request line"));
        };
        // A fragment is for the client alone (RFC 9110 section 4.2.5).
        let is_visible = |byte: &u8| *byte > b' ' && !matches!(byte, b'#' | 0x7f);
        if method.is_empty() || target.is_empty() || !target.iter().all(is_visible) {
            return Err(Fault::Malformed("invalid request line"));
        }
        self.absolute = is_absolute_form(target);
        self.places = Places::new(method.len(), target.len());
        match version {
            // RFC 9110 section 2.5: a higher minor version is processed as the highest one that the recipient implements.
            [b'H', b'T', b'T', b'P', b'/', b'1', b'.', b'1'..=b'9'] => {}
            b"HTTP/1.0" => self.http10 = true,
            [b'H', b'T', b'T', b'P', b'/', b'0'..=b'9', b'.', b'0'..=b'9'] => return Err(Fault::Version),
            _ => return Err(Fault::Malformed("invalid request line")),
        }
        Ok(())
    }

    fn header(&mut self, name: &[u8], value: &[u8]) -> Result<(), Fault> {
        match name.len() {
            4 if name.eq_ignore_ascii_case(b"host") => self.hosts = self.hosts.saturating_add(1),
            14 if name.eq_ignore_ascii_case(b"content-length") => {
                self.length =
                    parse_length(value).ok_or(Fault::Malformed("Content-Length is not a number"))?;
                self.lengths = self.lengths.saturating_add(1);
            }
            17 if name.eq_ignore_ascii_case(b"transfer-encoding") => {
                if !value.eq_ignore_ascii_case(b"chunked") {
                    return Err(Fault::TransferCoding);
                }
                self.codings = self.codings.saturating_add(1);
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns how the body is framed, once the head is complete. An empty one is none.
    fn framing(&self) -> Framing {
        match self {
            Self { codings: 1.., .. } => Framing::Chunked,
            Self { length: 0, .. } => Framing::None,
            Self { length, .. } => Framing::Length(*length),
        }
    }

    /// Checks what depends on the whole head.
    fn finish(&self) -> Result<(), Fault> {
        match self {
            Self { in_headers: false, .. } => Err(Fault::Malformed("invalid request line")),
            Self { lengths: 1.., codings: 1.., .. } => {
                Err(Fault::Malformed("Content-Length together with Transfer-Encoding"))
            }
            Self { lengths: 2.., .. } => Err(Fault::Malformed("more than one Content-Length")),
            Self { codings: 2.., .. } => Err(Fault::Malformed("more than one Transfer-Encoding")),
            // RFC 9112 section 6.1: "A server [...] that receives [...] Transfer-Encoding [...] in an HTTP/1.0 message MUST treat
            // the message as if the framing is faulty"
            Self { codings: 1.., http10: true, .. } => Err(Fault::Malformed("Transfer-Encoding in HTTP/1.0")),
            Self { hosts: 2.., .. } => Err(Fault::Malformed("more than one Host")),
            // RFC 9112 section 3.2: "A server MUST respond with a 400 [...] to any HTTP/1.1 request message that lacks a Host"
            Self { hosts: 0, http10: false, .. } => Err(Fault::Malformed("no Host header")),
            _ => Ok(()),
        }
    }
}

/// Returns where the first line ends; `None` until its CRLF has arrived. Fails if something else could be taken for a line end, and
/// says what.
pub(super) fn line_end(bytes: &[u8]) -> Result<Option<usize>, &'static str> {
    let Some(end) = memchr2(b'\r', b'\n', bytes) else { return Ok(None) };
    match bytes[end..] {
        [b'\r'] => Ok(None),
        [b'\r', b'\n', ..] => Ok(Some(end)),
        [b'\n', ..] => Err("a line ends with a bare LF"),
        _ => Err("a bare CR"),
    }
}

/// Returns a number in decimal, unless it has so many digits that it may be too large for others.
pub(in crate::codec) fn parse_length(text: &[u8]) -> Option<u64> {
    let is_number = (1..=18).contains(&text.len()) && text.iter().all(u8::is_ascii_digit);
    is_number.then(|| text.iter().fold(0, |number, digit| number * 10 + u64::from(digit - b'0')))
}

/// Returns the name and the value of a header or trailer. Fails with what is wrong with it.
pub(super) fn split_header(line: &[u8]) -> Result<(&[u8], &[u8]), &'static str> {
    if matches!(line, [b' ' | b'\t', ..]) {
        return Err("a header is folded over two lines");
    }
    let Some(colon) = memchr(b':', line) else {
        return Err("a header without a colon");
    };
    let (name, value) = (&line[..colon], &line[colon + 1..]);
    if matches!(name, [] | [.., b' ' | b'\t']) {
        return Err("a header without a name, or with a space after it");
    }
    Ok((name, trim(value)))
}

/// Removes the whitespace around a value (RFC 9110 section 5.5).
fn trim(value: &[u8]) -> &[u8] {
    let is_text = |byte: &u8| !matches!(byte, b' ' | b'\t');
    let start = value.iter().position(is_text).unwrap_or(value.len());
    let end = value.iter().rposition(is_text).map_or(start, |last| last + 1);
    &value[start..end]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scan(head: &str) -> Result<bool, Fault> {
        HeadScanner::default().advance(&mut BytesMut::from(head), 1000)
    }

    #[test]
    fn stand_in_has_no_cookies_and_either_all_hops_or_none() {
        let long = format!("x-forwarded-for: {}\r\n\r\n", "1".repeat(2000));
        let many = "a: b\r\n".repeat(100) + "\r\n";
        for (rest, has_hops) in [("\r\n", true), ("", false), (&*long, false), (&*many, false)] {
            let text = format!("GET / HTTP/1.1\r\nCookie: a=b\r\nX-Forwarded-For: 192.0.2.1\r\n{rest}");
            let head = stand_in(text.as_bytes(), Fault::HeadTooLarge, Some("a"), false);
            let has = ["host", "cookie", "x-forwarded-for"].map(|name| head.headers.contains_key(name));
            assert_eq!(has, [true, false, has_hops]);
        }
    }

    #[test]
    fn request_head_is_checked_alike_when_it_arrives_byte_by_byte() {
        let head = "\r\nPOST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n";
        let (mut scanner, mut buffer) = (HeadScanner::default(), BytesMut::new());
        for (at, byte) in head.bytes().enumerate() {
            buffer.extend_from_slice(&[byte]);
            let done = scanner.advance(&mut buffer, 1000).expect("a good head");
            assert_eq!(done, at + 1 == head.len());
        }
        assert!(scan(head).expect("a good head"));
    }
}
