//! Read buffers that a worker uses again. Each request needs two, and they are too large for the allocator's fast path.

use std::cell::RefCell;

use bytes::BytesMut;

use super::buffered::READ_SIZE;

/// The most buffers that a worker keeps.
const MAX_SPARE: usize = 64;

thread_local! {
    static SPARE: RefCell<Vec<BytesMut>> = const { RefCell::new(Vec::new()) };
}

/// Keeps a buffer for a later read, unless it has another size than [`READ_SIZE`] or parts of it are still in use.
pub(crate) fn recycle(mut buffer: BytesMut) {
    buffer.clear();
    if buffer.try_reclaim(READ_SIZE) && buffer.capacity() == READ_SIZE {
        SPARE.with_borrow_mut(|spare| {
            if spare.len() < MAX_SPARE {
                spare.push(buffer);
            }
        });
    }
}

/// Returns an empty buffer, with room for [`READ_SIZE`] bytes if there is a spare one.
pub(super) fn take() -> BytesMut {
    SPARE.with_borrow_mut(Vec::pop).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(capacity: usize) -> (BytesMut, BytesMut) {
        let mut buffer = BytesMut::with_capacity(capacity);
        buffer.extend_from_slice(b"head");
        (buffer.split_to(2), buffer)
    }

    #[test]
    fn buffer_is_used_again_only_if_it_is_small_and_nothing_refers_to_it() {
        let (held, buffer) = split(READ_SIZE);
        recycle(buffer);
        let (_, large) = split(16 * READ_SIZE);
        recycle(large);
        assert_eq!((take().capacity(), &held[..]), (0, &b"he"[..]));
        let (_, buffer) = split(READ_SIZE);
        recycle(buffer);
        let again = take();
        assert_eq!((again.len(), again.capacity()), (0, READ_SIZE));
    }
}
