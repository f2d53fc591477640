//! Writes the heads and trailers of responses. h3 encodes their fields, and each worker remembers the recent ones.
//!
//! h3 allocates several times for a field, and most fields recur. Without a dynamic table, their encoding depends on nothing else.

use std::cell::RefCell;
use std::hash::BuildHasher as _;
use std::sync::Arc;

use foldhash::fast::RandomState;
use futures::FutureExt as _;
use h3::connection::RequestStream;
use http::{HeaderMap, HeaderName, HeaderValue};

use super::frames::{FrameHead, HEADERS, write_head};
use super::memory::Pipe;
use crate::codec::headers::{ResponseHead, is_hop_by_hop};

/// The beginning of a section that uses no dynamic table (RFC 9204 section 4.5.1).
const PREFIX: [u8; 2] = [0, 0];
/// What precedes the three digits of `:status` (RFC 9204 section 4.5.4). h3 encodes no pseudo-header by itself.
const STATUS: [u8; 3] = [0x5f, 0x09, 3];
/// How many pairs of fields a worker remembers, and the size of the largest field.
const PAIRS: usize = 128;
const MAX_REMEMBERED: usize = 1024;

thread_local! {
    static ENCODER: RefCell<Encoder> = RefCell::new(Encoder::new());
}

struct Encoder {
    h3: RequestStream<Pipe, bytes::Bytes>,
    from_h3: Pipe,
    hasher: RandomState,
    /// By the hash of a field. A new one replaces the second of its pair, and becomes the first when it recurs.
    recent: Vec<[Field; 2]>,
    /// The section that is being written.
    section: Vec<u8>,
}

#[derive(Clone, Default)]
struct Field {
    name: Box<[u8]>,
    value: Box<[u8]>,
    encoded: Box<[u8]>,
}

/// Appends the frame with the head of a response.
pub(super) fn write_response(out: &mut Vec<u8>, response: &ResponseHead<'_>, head_only: bool) {
    ENCODER.with_borrow_mut(|encoder| {
        encoder.begin();
        encoder.section.extend_from_slice(&STATUS);
        encoder.section.extend_from_slice(response.status.as_str().as_bytes());
        response.for_each_field(head_only, |name, value| encoder.add(name, value));
        encoder.end(out);
    });
}

/// Appends a frame with trailers.
pub(crate) fn write_trailers(out: &mut Vec<u8>, trailers: &HeaderMap) {
    ENCODER.with_borrow_mut(|encoder| {
        encoder.begin();
        for (name, value) in trailers.iter().filter(|(name, _)| !is_hop_by_hop(name)) {
            encoder.add(name.as_str().as_bytes(), value.as_bytes());
        }
        // nghttp3 refuses a section without fields.
        if encoder.section != PREFIX {
            encoder.end(out);
        }
    });
}

impl Encoder {
    fn new() -> Self {
        let from_h3 = Pipe::open();
        Self {
            h3: RequestStream::new(from_h3.clone().into_frames(), 0, Arc::default(), false),
            from_h3,
            hasher: RandomState::default(),
            recent: vec![Default::default(); PAIRS],
            section: Vec::new(),
        }
    }

    fn begin(&mut self) {
        self.section.clear();
        self.section.extend_from_slice(&PREFIX);
    }

    fn end(&self, out: &mut Vec<u8>) {
        write_head(out, HEADERS, self.section.len());
        out.extend_from_slice(&self.section);
    }

    /// Adds a valid field, whose name may be in any case.
    fn add(&mut self, name: &[u8], value: &[u8]) {
        let place = self.hasher.hash_one((name, value)) as usize % PAIRS;
        let pair = &mut self.recent[place];
        if let Some(found) = pair.iter().position(|field| *field.value == *value && *field.name == *name) {
            pair.swap(0, found);
            self.section.extend_from_slice(&pair[0].encoded);
            return;
        }
        let encoded = self.encode(name, value).unwrap_or_default();
        self.section.extend_from_slice(&encoded);
        // Cookies are secret, and do not recur.
        if name.len() + value.len() <= MAX_REMEMBERED && !name.eq_ignore_ascii_case(b"set-cookie") {
            self.recent[place][1] = Field { name: name.into(), value: value.into(), encoded };
        }
    }

    /// Has h3 write the field as the only trailer, and cuts it out. Returns `None` if it is invalid.
    fn encode(&mut self, name: &[u8], value: &[u8]) -> Option<Box<[u8]>> {
        let mut single = HeaderMap::with_capacity(1);
        single.insert(HeaderName::from_bytes(name).ok()?, HeaderValue::from_bytes(value).ok()?);
        self.h3.send_trailers(single).now_or_never()?.ok()?;
        let frame = self.from_h3.take();
        let mut section = &frame[..];
        FrameHead::read(&mut section)?;
        section.strip_prefix(&PREFIX).map(Box::from)
    }
}
