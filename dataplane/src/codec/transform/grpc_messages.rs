//! Finds the messages in the body of a gRPC call as it passes.

use bytes::Bytes;
use http::HeaderMap;

use super::BodyTransform;
use super::grpc_web::status_trailers;
use crate::codec::fault::Fault;

/// Follows the messages of a gRPC call.
#[derive(Default)]
pub(crate) struct Messages {
    /// How many bytes of the prefix of the next message have passed.
    prefix: u8,
    /// The last four of them.
    length: u32,
    /// How many bytes of the current message are missing.
    left: usize,
}

/// A byte of flags and four of length stand before each message.
const PREFIX_LENGTH: u8 = 5;

impl Messages {
    /// Returns whether all messages so far are complete.
    pub(crate) fn are_whole(&self) -> bool {
        self.prefix == 0 && self.left == 0
    }

    /// Takes the next chunk. Returns the largest length among the prefixes that end in it, or 0.
    pub(crate) fn advance(&mut self, mut chunk: &[u8]) -> u32 {
        let mut largest = 0;
        loop {
            let skipped = self.left.min(chunk.len());
            self.left -= skipped;
            let Some((byte, rest)) = chunk[skipped..].split_first() else { return largest };
            chunk = rest;
            self.length = (self.length << 8) | u32::from(*byte);
            self.prefix += 1;
            if self.prefix == PREFIX_LENGTH {
                largest = largest.max(self.length);
                (self.prefix, self.left) = (0, self.length as usize);
            }
        }
    }
}

/// Changes nothing, but lets a timeout or the loss of the backend end a response with its status. Clients would take a reset for
/// INTERNAL, after which they do not reconnect. A backend's own reset is passed on with its code.
impl BodyTransform for Messages {
    fn write(&mut self, chunk: Bytes) -> Result<Bytes, Fault> {
        self.advance(&chunk);
        Ok(chunk)
    }

    fn finish(&mut self, _trailers: &mut Option<HeaderMap>) -> Result<Bytes, Fault> {
        Ok(Bytes::new())
    }

    fn trailers_for(&self, fault: &Fault) -> Option<HeaderMap> {
        let has_status = fault.is_timeout() || matches!(fault, Fault::Upstream(_));
        (has_status && self.are_whole()).then(|| status_trailers(fault.grpc_status(), &fault.to_string()))
    }
}
