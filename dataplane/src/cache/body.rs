//! Collects a response body in one allocation, which hits send without a copy.

use bytes::Bytes;

use super::memory::{Charge, allocated};
use super::store::Ticket;
use crate::telemetry::cache::Reason;

/// A body that is arriving.
#[derive(Default)]
pub(crate) struct GrowingBody {
    bytes: Vec<u8>,
    _charge: Option<Charge>,
}

impl GrowingBody {
    /// Reserves memory for `capacity` bytes. Fails if the cache has no room.
    pub(crate) fn with_capacity(capacity: usize, ticket: &Ticket) -> Result<Self, Reason> {
        let charge = ticket.reserve(allocated(capacity))?;
        Ok(Self { bytes: Vec::with_capacity(capacity), _charge: Some(charge) })
    }

    /// Appends a chunk. Fails without a change if the body would exceed `max` bytes, or the cache has no room.
    pub(crate) fn push(&mut self, chunk: &[u8], max: usize, ticket: &Ticket) -> Result<(), Reason> {
        let length = self.bytes.len() + chunk.len();
        if length > max {
            return Err(Reason::TooLarge);
        }
        if length > self.bytes.capacity() {
            self.reallocate((self.bytes.capacity() * 2).clamp(length, max), ticket)?;
        }
        self.bytes.extend_from_slice(chunk);
        Ok(())
    }

    /// Returns the whole body. Its memory counts until the last clone is dropped.
    pub(crate) fn freeze(mut self, ticket: &Ticket) -> Bytes {
        if allocated(self.bytes.len()) < allocated(self.bytes.capacity()) {
            // Without room for the copy, the larger allocation stays.
            let _ = self.reallocate(self.bytes.len(), ticket);
        }
        Bytes::from_owner(self)
    }

    fn reallocate(&mut self, capacity: usize, ticket: &Ticket) -> Result<(), Reason> {
        let mut moved = Self::with_capacity(capacity, ticket)?;
        moved.bytes.extend_from_slice(&self.bytes);
        *self = moved;
        Ok(())
    }
}

impl AsRef<[u8]> for GrowingBody {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}
