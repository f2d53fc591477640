//! Splits a stream into frames (RFC 9114 section 7.1). A payload is buffered only if the caller asks for that, knowing its length.

use bytes::{Buf as _, Bytes};
use h3::proto::varint::{BufExt as _, BufMutExt as _, VarInt};

/// Types of frames (RFC 9114 section 7.2).
pub(crate) const DATA: u64 = 0;
pub(crate) const HEADERS: u64 = 1;
pub(super) const CANCEL_PUSH: u64 = 3;
pub(super) const SETTINGS: u64 = 4;
pub(super) const GOAWAY: u64 = 7;
pub(super) const MAX_PUSH_ID: u64 = 13;

/// The beginning of a frame.
#[derive(Clone, Copy)]
pub(crate) struct FrameHead {
    pub(crate) kind: u64,
    pub(crate) length: u64,
}

impl FrameHead {
    /// Returns whether the type is neither defined nor reserved because of HTTP/2. Such frames are ignored on every stream.
    pub(super) fn is_unknown(self) -> bool {
        !matches!(self.kind, 0..=9 | MAX_PUSH_ID)
    }

    /// Takes one from the front of `bytes`. Returns `None` if it is incomplete.
    pub(super) fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self { kind: bytes.get_var().ok()?, length: bytes.get_var().ok()? })
    }
}

/// Appends the beginning of a frame.
pub(crate) fn write_head(out: &mut Vec<u8>, kind: u64, length: usize) {
    out.write_var(kind);
    out.write_var(length as u64);
}

/// The frames of one stream. Its methods return `None` when they have used up the input.
#[derive(Default)]
pub(super) struct Frames {
    input: Bytes,
    /// The bytes of the current payload that have not been taken.
    left: u64,
    /// The beginning of a frame head or of a whole payload.
    partial: Vec<u8>,
}

impl Frames {
    /// Adds the next bytes of the stream. The previous ones have to be used up.
    pub(super) fn push(&mut self, bytes: Bytes) {
        self.input = bytes;
    }

    /// Returns the bytes of the current payload that have not been taken.
    pub(super) fn left(&self) -> u64 {
        self.left
    }

    /// Returns whether the stream may end here.
    pub(super) fn is_between(&self) -> bool {
        self.left == 0 && self.partial.is_empty()
    }

    /// Skips the rest of the current frame, and begins the next.
    pub(super) fn next_head(&mut self) -> Option<FrameHead> {
        while self.left > 0 {
            self.part()?;
        }
        let earlier = self.partial.len();
        let new = &self.input[..self.input.len().min(2 * VarInt::MAX_SIZE)];
        let joined = (earlier > 0).then(|| [&self.partial[..], new].concat());
        let mut rest = joined.as_deref().unwrap_or(new);
        let Some(head) = FrameHead::read(&mut rest) else {
            // Taken, so that a stream that pauses keeps no packet alive.
            self.partial.extend_from_slice(&std::mem::take(&mut self.input));
            return None;
        };
        let used = new.len() - rest.len();
        self.input.advance(used);
        self.partial.clear();
        self.left = head.length;
        Some(head)
    }

    /// Takes what has arrived of the current payload.
    pub(super) fn part(&mut self) -> Option<Bytes> {
        let part = match usize::try_from(self.left) {
            Ok(left) if left < self.input.len() => self.input.split_to(left),
            _ => std::mem::take(&mut self.input),
        };
        self.left -= part.len() as u64;
        (!part.is_empty()).then_some(part)
    }

    /// Takes the current payload once all of it has arrived.
    pub(super) fn whole(&mut self) -> Option<Bytes> {
        let part = self.part().unwrap_or_default();
        if self.is_between() {
            return Some(part);
        }
        self.partial.extend_from_slice(&part);
        (self.left == 0).then(|| std::mem::take(&mut self.partial).into())
    }
}
