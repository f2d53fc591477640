//! What a connection has to send: text that was written here, and a large part of a body that is not copied.

use std::cell::Cell;
use std::io::IoSlice;

use bytes::Bytes;

/// Bytes to be sent, in order: text, a shared part, and the text behind it.
#[derive(Default)]
pub(crate) struct WriteBuffer {
    text: Vec<u8>,
    shared: Bytes,
    /// How much of the text precedes the shared part.
    before: usize,
    /// How many of all bytes have been sent.
    sent: usize,
}

/// Smaller parts are copied, which costs less than to keep track of them.
const MIN_SHARED: usize = 16 * 1024;
/// The largest room that is kept for the next text. A head fits, with the part of its body that has arrived in the same read.
const MAX_SPARE: usize = 8 * 1024;
/// The most bytes that are gathered for one write: two TLS records. A client that does not read keeps as many in memory.
const MAX_GATHERED: usize = 32 * 1024;

thread_local! {
    /// The room of the text that was sent last. Most texts are sent at once, so the connections of a worker take turns with one
    /// buffer, which stays in the processor's cache, and idle ones have none.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

impl WriteBuffer {
    /// Returns the text behind everything else, to be appended to.
    pub(crate) fn text(&mut self) -> &mut Vec<u8> {
        if self.text.capacity() == 0 {
            self.text = SPARE.take();
        }
        &mut self.text
    }

    /// Appends a part of a body.
    pub(crate) fn put(&mut self, part: Bytes) {
        if part.len() < MIN_SHARED || !self.shared.is_empty() {
            return self.text().extend_from_slice(&part);
        }
        (self.before, self.shared) = (self.text.len(), part);
    }

    /// Appends copies of as many bytes as there is room for, and returns their number.
    pub(super) fn gather(&mut self, slices: &[IoSlice<'_>]) -> usize {
        let before = self.text().len();
        let end =
            (before + slices.iter().map(|slice| slice.len()).sum::<usize>()).min(MAX_GATHERED).max(before);
        if end > self.text.capacity() {
            // Few steps, since each one copies the text.
            let steps = [512, MAX_GATHERED / 2];
            self.text
                .reserve_exact(steps.into_iter().find(|step| end <= *step).unwrap_or(MAX_GATHERED) - before);
        }
        for slice in slices {
            self.text.extend_from_slice(&slice[..slice.len().min(end - self.text.len())]);
        }
        end - before
    }

    /// Returns whether nothing can be gathered before everything is sent.
    pub(super) fn is_full(&self) -> bool {
        self.text.len() >= MAX_GATHERED
    }

    /// Returns the number of bytes that are left.
    pub(crate) fn len(&self) -> usize {
        self.text.len() + self.shared.len() - self.sent
    }

    /// Returns what is left.
    pub(crate) fn slices(&self) -> [IoSlice<'_>; 3] {
        let mut sent = self.sent;
        [&self.text[..self.before], &self.shared[..], &self.text[self.before..]].map(|part| {
            let (done, left) = part.split_at(sent.min(part.len()));
            sent -= done.len();
            IoSlice::new(left)
        })
    }

    /// Removes bytes that were sent.
    pub(crate) fn advance(&mut self, count: usize) {
        self.sent += count;
        if self.len() == 0 {
            self.clear();
        }
    }

    /// Removes everything.
    pub(crate) fn clear(&mut self) {
        let mut room = std::mem::take(&mut self.text);
        if (1..=MAX_SPARE).contains(&room.capacity()) {
            room.clear();
            SPARE.set(room);
        }
        (self.shared, self.before, self.sent) = (Bytes::new(), 0, 0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends everything, `step` bytes at a time.
    fn sent(buffer: &mut WriteBuffer, step: usize) -> Vec<u8> {
        let mut sent = Vec::new();
        while buffer.len() > 0 {
            let left = buffer.slices().iter().flat_map(|slice| slice.to_vec()).collect::<Vec<_>>();
            assert_eq!(left.len(), buffer.len());
            let count = step.min(left.len());
            sent.extend_from_slice(&left[..count]);
            buffer.advance(count);
        }
        sent
    }

    #[test]
    fn next_connection_gets_small_room_without_its_bytes() {
        for (size, is_kept) in [(MAX_SPARE, true), (MAX_SPARE + 1, false)] {
            let (mut first, mut second) = (WriteBuffer::default(), WriteBuffer::default());
            first.put(vec![b'x'; size].into());
            first.advance(1);
            first.clear();
            second.put(Bytes::from_static(b"own"));
            assert_eq!((first.text.capacity(), second.text.capacity() >= size), (0, is_kept));
            assert_eq!(sent(&mut second, 2), b"own");
        }
    }

    #[test]
    fn gathering_stops_at_its_limit_and_loses_no_byte() {
        let bytes = Vec::from_iter((0..3 * MAX_GATHERED).map(|at| (at % 251) as u8));
        for size in [9, 1000, 16_393, 2 * MAX_GATHERED] {
            let (mut buffer, mut taken, mut received) = (WriteBuffer::default(), 0, Vec::new());
            while taken < bytes.len() {
                let (head, payload) = bytes[taken..bytes.len().min(taken + size)].split_at(1);
                taken += buffer.gather(&[IoSlice::new(head), IoSlice::new(payload)]);
                assert!(buffer.text.capacity() <= MAX_GATHERED);
                if buffer.is_full() {
                    received.extend(sent(&mut buffer, 5000));
                }
            }
            assert!(received == bytes, "parts of {size}");
        }
    }

    #[test]
    fn bytes_are_sent_in_the_order_in_which_they_were_written() {
        let (large, small) = (Bytes::from(vec![b'x'; MIN_SHARED]), Bytes::from_static(b"small"));
        for step in [1000, MIN_SHARED, usize::MAX] {
            let mut buffer = WriteBuffer::default();
            for round in 0..2 {
                let mut expected = Vec::new();
                for part in [&small, &large, &small, &large, &small] {
                    buffer.text().extend_from_slice(b"text");
                    buffer.put(part.clone());
                    expected.extend_from_slice(b"text");
                    expected.extend_from_slice(part);
                }
                assert!(sent(&mut buffer, step) == expected, "steps of {step}, round {round}");
            }
        }
    }
}
