//! Decodes chunked bodies, and rejects what another server could read differently (RFC 9112 section 7.1).

use bytes::{Buf, Bytes, BytesMut};
use http::{HeaderMap, HeaderName, HeaderValue};

use super::head_scanner::{line_end, split_header};
use crate::codec::headers::is_trailer;

/// A chunked body that is being decoded.
#[derive(Debug)]
pub(crate) struct ChunkedDecoder {
    next: Part,
    /// The size of the extensions and trailers so far.
    overhead: usize,
    /// The trailers so far, without those that could change the meaning of the message.
    trailers: Option<Box<Trailers>>,
}

#[derive(Debug, Default)]
struct Trailers {
    fields: HeaderMap,
    /// Their lines, for the case of their names.
    received: Vec<u8>,
}

/// What comes next.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Part {
    /// The line with the size of a chunk.
    Size,
    /// This many bytes of a chunk.
    Data(u64),
    /// The line end behind a chunk.
    DataEnd,
    /// A trailer, or the empty line that ends the body.
    Trailer,
    /// The next message.
    Done,
}

/// What comes after a line, and how many of its bytes are an extension or a trailer. Fails with what is wrong with the line.
type ParsedLine = Result<(Part, usize), &'static str>;

/// Maximum size of all extensions and trailers together, in bytes.
const MAX_OVERHEAD: usize = 64 * 1024;
/// The number of digits in the largest size. Longer lines have an extension, or needless zeros.
const MAX_DIGITS: usize = 16;

impl ChunkedDecoder {
    pub(crate) fn new() -> Self {
        Self { next: Part::Size, overhead: 0, trailers: None }
    }

    /// Returns whether all of the body was decoded.
    pub(crate) fn is_done(&self) -> bool {
        self.next == Part::Done
    }

    /// Takes the trailers of a body that was decoded.
    pub(crate) fn take_trailers(&mut self) -> Option<HeaderMap> {
        let fields = std::mem::take(&mut self.trailers.as_mut()?.fields);
        Some(fields).filter(|fields| !fields.is_empty())
    }

    /// Returns the lines of the trailers as they were received.
    pub(crate) fn received_trailers(&self) -> &[u8] {
        self.trailers.as_ref().map_or(&[], |trailers| &trailers.received)
    }

    /// Takes what was read from the buffer, up to the next data. Returns `None` if there is none, or not yet, and fails with what
    /// is wrong with the body.
    pub(crate) fn decode(&mut self, buffer: &mut BytesMut) -> Result<Option<Bytes>, &'static str> {
        loop {
            let is_complete = match self.next {
                Part::Size => self.take_line(buffer, |_, line| parse_size(line))?,
                Part::Trailer => self.take_line(buffer, Self::add_trailer)?,
                Part::Data(mut left) => {
                    let data = take_data(buffer, &mut left);
                    self.next = if left == 0 { Part::DataEnd } else { Part::Data(left) };
                    return Ok(data);
                }
                Part::DataEnd => match buffer[..] {
                    [] | [b'\r'] => false,
                    [b'\r', b'\n', ..] => {
                        buffer.advance(2);
                        self.next = Part::Size;
                        true
                    }
                    _ => return Err("a chunk is longer than its size"),
                },
                Part::Done => false,
            };
            if !is_complete {
                return Ok(None);
            }
        }
    }

    /// Takes the next line, if it is complete.
    fn take_line(
        &mut self,
        buffer: &mut BytesMut,
        parse: fn(&mut Self, &[u8]) -> ParsedLine,
    ) -> Result<bool, &'static str> {
        let end = line_end(buffer)?;
        if let Some(end) = end {
            let (next, overhead) = parse(self, &buffer[..end])?;
            buffer.advance(end + 2);
            self.next = next;
            self.overhead += overhead;
        }
        let incomplete = if end.is_none() { buffer.len() } else { 0 };
        if self.overhead + incomplete > MAX_OVERHEAD {
            return Err("too many extensions or trailers in the body");
        }
        Ok(end.is_some())
    }

    /// Adds a trailer. The empty line behind the last one ends the body.
    fn add_trailer(&mut self, line: &[u8]) -> ParsedLine {
        if line.is_empty() {
            return Ok((Part::Done, 0));
        }
        let (name, value) = split_header(line)?;
        let parsed = (HeaderName::from_bytes(name), HeaderValue::from_bytes(value));
        if let (Ok(name), Ok(value)) = parsed
            && is_trailer(&name)
        {
            let trailers = self.trailers.get_or_insert_default();
            // A map that is full, after ten thousands of them, takes no more.
            let _ = trailers.fields.try_append(name, value);
            trailers.received.extend(line.iter().chain(b"\n"));
        }
        Ok((Part::Trailer, line.len()))
    }
}

/// Takes what has arrived of the next `left` bytes, and subtracts it from them. Returns `None` if there is nothing.
pub(super) fn take_data(buffer: &mut BytesMut, left: &mut u64) -> Option<Bytes> {
    let count = buffer.len().min(usize::try_from(*left).unwrap_or(usize::MAX));
    if count == 0 {
        return None;
    }
    *left -= count as u64;
    if count < buffer.capacity() / 4 {
        // Copied, because a small part would keep the whole buffer for as long as a slow receiver takes.
        let data = Bytes::copy_from_slice(&buffer[..count]);
        buffer.advance(count);
        return Some(data);
    }
    Some(buffer.split_to(count).freeze())
}

/// Parses `chunk-size [ chunk-ext ]`.
fn parse_size(line: &[u8]) -> ParsedLine {
    let digits = line.iter().take_while(|byte| byte.is_ascii_hexdigit()).count();
    let (size, extension) = line.split_at(digits);
    let size = std::str::from_utf8(size).ok().and_then(|size| u64::from_str_radix(size, 16).ok());
    // Some servers fill the line with spaces, since they write the size after the chunk.
    let is_extension = matches!(extension.trim_ascii_start(), [] | [b';', ..]);
    let is_text = extension.iter().all(|byte| *byte == b'\t' || !byte.is_ascii_control());
    let next = match size {
        Some(0) => Part::Trailer,
        Some(size) => Part::Data(size),
        None => return Err("a chunk without a valid size"),
    };
    if !is_extension || !is_text {
        return Err("an invalid extension of a chunk");
    }
    Ok((next, line.len().saturating_sub(MAX_DIGITS)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Decodes a body that arrives in pieces of this size. Returns it with what follows; `None` if it is incomplete.
    fn decode(text: &[u8], piece: usize) -> Result<Option<(String, String)>, &'static str> {
        let (mut decoder, mut buffer, mut decoded) = (ChunkedDecoder::new(), BytesMut::new(), Vec::new());
        for piece in text.chunks(piece) {
            buffer.extend_from_slice(piece);
            while let Some(data) = decoder.decode(&mut buffer)? {
                decoded.extend_from_slice(&data);
            }
        }
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Ok(decoder.is_done().then(|| (text(&decoded), text(&buffer))))
    }

    #[test]
    fn chunked_body_is_decoded_alike_however_it_arrives() {
        let text =
            b"3\r\nabc\r\n00A ;x=\"y z\";\tq\r\n\r\n34567\r\n9\r\n000;\r\nDigest: x\r\nB:\r\n\r\nGET /";
        for piece in 1..=text.len() {
            let (decoded, rest) = decode(text, piece).expect("a valid body").expect("a complete one");
            assert_eq!((&*decoded, &*rest), ("abc\r\n34567\r\n9", "GET /"), "pieces of {piece}");
        }
        assert!(decode(&text[..text.len() - 6], 100).expect("valid so far").is_none());
    }

    #[test]
    fn extensions_and_trailers_are_limited() {
        let long = "x".repeat(MAX_OVERHEAD);
        let (extension, trailer) = ("1;x=12345678901234567890\r\na\r\n", "A: 1234567890\r\n");
        for text in [
            format!("1;{long}"),
            format!("0\r\nA: {long}"),
            extension.repeat(MAX_OVERHEAD / 4),
            format!("0\r\n{}", trailer.repeat(MAX_OVERHEAD / 8)),
        ] {
            assert!(decode(text.as_bytes(), 4096).is_err(), "{}", &text[..10]);
        }
        let usual = format!("{}0\r\n\r\n", "1\r\na\r\n".repeat(2 * MAX_OVERHEAD));
        assert!(decode(usual.as_bytes(), 4096).expect("a valid body").is_some());
    }

    #[test]
    fn small_part_of_a_buffer_does_not_keep_all_of_it() {
        let mut buffer = BytesMut::with_capacity(4096);
        buffer.extend_from_slice(&[b'x'; 2100]);
        let start = buffer.as_ptr();
        let (small, large) = (take_data(&mut buffer, &mut 100), take_data(&mut buffer, &mut 2000));
        assert_ne!(small.expect("a part").as_ptr(), start, "copied");
        assert_eq!(large.expect("a part").as_ptr(), start.wrapping_add(100), "shared");
        assert!(take_data(&mut buffer, &mut 1).is_none());
    }
}
