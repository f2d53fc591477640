//! The headers of an HTTP/1 response, as places in the bytes that were received.
//!
//! Most responses are passed on without a look at their headers, so a map is built only when something asks for one.

use std::num::NonZeroU32;
use std::ops::Range;
use std::sync::OnceLock;

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue};

/// The headers of a response, in the order in which they were received.
#[derive(Debug)]
pub(crate) struct HeaderLines {
    bytes: Bytes,
    lines: Vec<Line>,
    /// The value of `Content-Length`.
    pub(in crate::codec) length: Option<u64>,
    pub(in crate::codec) has_date: bool,
    /// Where `bytes` go on with the output of [`Self::write_forwarded`], after [`Self::prewrite`].
    prewritten: Option<NonZeroU32>,
    map: OnceLock<HeaderMap>,
}

#[derive(Debug)]
struct Line {
    name: Range<usize>,
    value: Range<usize>,
    /// Whether the client gets it: it neither frames the body nor is about the connection.
    is_forwarded: bool,
}

/// Returns where `part`, which is a slice of `head`, is in it.
#[inline]
pub(in crate::codec) fn place(head: &[u8], part: &[u8]) -> Range<usize> {
    // An empty slice may point anywhere.
    let start = if part.is_empty() { 0 } else { part.as_ptr().addr() - head.as_ptr().addr() };
    start..start + part.len()
}

impl HeaderLines {
    /// Starts without a line, and with room for `count` lines of the head `bytes`.
    pub(in crate::codec) fn new(bytes: Bytes, count: usize) -> Self {
        Self {
            bytes,
            lines: Vec::with_capacity(count),
            length: None,
            has_date: false,
            prewritten: None,
            map: OnceLock::new(),
        }
    }

    /// Adds a header whose name and value are valid, and are slices of the head.
    #[inline]
    pub(in crate::codec) fn push(&mut self, name: &[u8], value: &[u8], is_forwarded: bool) {
        self.lines.push(Line {
            name: place(&self.bytes, name),
            value: place(&self.bytes, value),
            is_forwarded,
        });
    }

    /// Keeps the headers with this name, in any case, from the client.
    pub(in crate::codec) fn withhold(&mut self, name: &[u8]) {
        for line in &mut self.lines {
            line.is_forwarded &= !self.bytes[line.name.clone()].eq_ignore_ascii_case(name);
        }
    }

    /// Removes `Content-Length`.
    pub(in crate::codec) fn remove_length(&mut self) {
        self.length = None;
        self.lines.retain(|line| !self.bytes[line.name.clone()].eq_ignore_ascii_case(b"content-length"));
    }

    /// Prepares headers that no longer change for being written many times. That at most doubles their bytes. Returns the head,
    /// which has moved.
    pub(crate) fn prewrite(&mut self) -> Bytes {
        let (mut both, length) = (self.bytes.to_vec(), self.bytes.len());
        self.write_forwarded(&mut both);
        self.bytes = Bytes::copy_from_slice(&both);
        self.prewritten = u32::try_from(length).ok().and_then(NonZeroU32::new);
        self.bytes.slice(..length)
    }

    /// Returns the values of the headers with this name, in any case.
    pub(crate) fn values(&self, name: &str) -> impl Iterator<Item = &[u8]> {
        let is_named = |line: &&Line| self.bytes[line.name.clone()].eq_ignore_ascii_case(name.as_bytes());
        self.lines.iter().filter(is_named).map(|line| &self.bytes[line.value.clone()])
    }

    /// Returns all headers as a map, which is built at the first call.
    pub(crate) fn map(&self) -> &HeaderMap {
        self.map.get_or_init(|| self.to_map())
    }

    /// Returns all headers as a new map.
    pub(super) fn to_map(&self) -> HeaderMap {
        let mut map = HeaderMap::with_capacity(self.lines.len());
        self.lines.iter().for_each(|line| self.append(line, &mut map));
        map
    }

    /// Returns the number of lines.
    pub(super) fn len(&self) -> usize {
        self.lines.len()
    }

    /// Appends the headers that the client gets to a map.
    pub(super) fn append_forwarded(&self, map: &mut HeaderMap) {
        self.lines.iter().filter(|line| line.is_forwarded).for_each(|line| self.append(line, map));
    }

    /// Returns the headers that the client gets, with their names as they were received.
    pub(super) fn forwarded(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        let lines = self.lines.iter().filter(|line| line.is_forwarded);
        lines.map(|line| (&self.bytes[line.name.clone()], &self.bytes[line.value.clone()]))
    }

    /// Writes the headers that the client gets, with their names in lower case.
    pub(super) fn write_forwarded(&self, out: &mut Vec<u8>) {
        if let Some(start) = self.prewritten {
            return out.extend_from_slice(&self.bytes[start.get() as usize..]);
        }
        for Line { name, value, .. } in self.lines.iter().filter(|line| line.is_forwarded) {
            let start = out.len();
            if self.bytes.get(name.end..value.start) == Some(b": ") {
                out.extend_from_slice(&self.bytes[name.start..value.end]);
            } else {
                for part in [&self.bytes[name.clone()], b": ", &self.bytes[value.clone()]] {
                    out.extend_from_slice(part);
                }
            }
            out[start..start + name.len()].make_ascii_lowercase();
            out.extend_from_slice(b"\r\n");
        }
    }

    fn append(&self, line: &Line, map: &mut HeaderMap) {
        let name = HeaderName::from_bytes(&self.bytes[line.name.clone()]);
        // The parser accepts no byte that these refuse.
        if let (Ok(name), Ok(value)) =
            (name, HeaderValue::from_maybe_shared(self.bytes.slice(line.value.clone())))
        {
            map.append(name, value);
        }
    }
}
