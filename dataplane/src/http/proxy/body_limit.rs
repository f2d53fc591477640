//! The limit of a TrafficPolicy on a request body, which is checked as the body passes.

use bytes::Bytes;

use crate::codec::fault::Fault;
use crate::codec::transform::grpc_messages::Messages;

/// The limit on one body.
pub(super) struct BodyLimit {
    /// In bytes.
    max: u64,
    /// Where the current message ends, if the limit applies to each message of a gRPC call.
    messages: Option<Messages>,
    /// The size of the largest message that began in what a filter has read, in bytes.
    largest_read_ahead: u64,
}

impl BodyLimit {
    pub(super) fn new(max: u64) -> Self {
        Self { max, messages: None, largest_read_ahead: 0 }
    }

    /// Returns the limit in bytes.
    pub(super) fn max(&self) -> u64 {
        self.max
    }

    /// Applies the limit to each message of a gRPC call, since a stream may carry any number of them. The call begins with the
    /// blocks that were `read_ahead`.
    pub(super) fn apply_to_messages(&mut self, read_ahead: &[Bytes]) {
        if self.messages.is_none() {
            let messages = self.messages.insert(Messages::default());
            let sizes = read_ahead.iter().map(|block| u64::from(messages.advance(block)));
            self.largest_read_ahead = sizes.max().unwrap_or(0);
        }
    }

    /// Fails if a size in bytes exceeds the limit.
    pub(super) fn check(&self, size: u64) -> Result<(), Fault> {
        if size > self.max { Err(Fault::BodyTooLarge) } else { Ok(()) }
    }

    /// Fails if the next chunk must not be passed on. `total` is the size of the body so far, with that chunk.
    pub(super) fn admit(&mut self, chunk: &[u8], total: u64) -> Result<(), Fault> {
        let size = self.messages.as_mut().map_or(total, |messages| messages.advance(chunk).into());
        self.check(size.max(self.largest_read_ahead))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_message_is_limited_however_the_stream_is_split() {
        let message = |size: u32| [&[1][..], &size.to_be_bytes(), &vec![0xff; size as usize]].concat();
        let allowed = [message(300), message(0), message(299), message(300)].concat();
        let stream = [allowed.clone(), message(301)].concat();
        for size in 1..=stream.len() {
            let mut limit = BodyLimit::new(300);
            limit.apply_to_messages(&[]);
            let refused = stream.chunks(size).position(|chunk| limit.admit(chunk, u64::MAX).is_err());
            assert_eq!(refused, Some((allowed.len() + 4) / size), "chunks of {size} bytes");
        }
    }

    #[test]
    fn messages_that_begin_in_a_prefix_are_limited() {
        for (size, is_allowed) in [(9_u8, true), (10, false)] {
            let stream = Bytes::from([&[0, 0, 0, 0, size][..], &vec![0xff; size.into()]].concat());
            for prefix in 0..=9 {
                let mut limit = BodyLimit::new(9);
                limit.apply_to_messages(&[stream.slice(..prefix)]);
                assert_eq!(
                    limit.admit(&stream[prefix..], u64::MAX).is_ok(),
                    is_allowed,
                    "{size} after {prefix}"
                );
            }
        }
    }

    #[test]
    fn limit_above_4_gib_is_exact() {
        let mut limit = BodyLimit::new(5 << 30);
        assert!(limit.admit(b"x", 5 << 30).is_ok() && limit.admit(b"x", (5 << 30) + 1).is_err());
    }
}
