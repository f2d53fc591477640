//! Counts the requests in progress by key. Only keys that have one take memory, and none is ever evicted.

use std::collections::hash_map::Entry;
use std::sync::{Arc, Mutex};

use foldhash::HashMap;

use super::lock;

/// The number of locks.
const SHARDS: usize = 16;
/// A map of this capacity is not worth shrinking.
const SMALL: usize = 64;

/// The number of requests in progress of each key.
#[derive(Default)]
pub(super) struct InProgress([Mutex<HashMap<u64, u32>>; SHARDS]);

/// The place of one request in progress, which is free again when this is dropped.
#[derive(Default)]
pub(crate) struct Permit(Option<(Arc<InProgress>, u64)>);

impl InProgress {
    /// Returns `None` if the key has `max` requests in progress.
    pub(super) fn enter(self: &Arc<Self>, key: u64, max: u32) -> Option<Permit> {
        match lock(self.shard(key)).entry(key) {
            Entry::Occupied(count) if *count.get() >= max => return None,
            entry => *entry.or_default() += 1,
        }
        Some(Permit(Some((Arc::clone(self), key))))
    }

    fn shard(&self, key: u64) -> &Mutex<HashMap<u64, u32>> {
        &self.0[key as usize % SHARDS]
    }

    /// Returns the number of keys that there is memory for.
    #[cfg(test)]
    pub(super) fn capacity(&self) -> usize {
        self.0.iter().map(|shard| lock(shard).capacity()).sum()
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let Some((counts, key)) = &self.0 else { return };
        let mut counts = lock(counts.shard(*key));
        match counts.entry(*key) {
            Entry::Occupied(mut count) if *count.get() > 1 => *count.get_mut() -= 1,
            Entry::Occupied(last) => _ = last.remove(),
            Entry::Vacant(_) => {}
        }
        let wanted = 2 * counts.len();
        if counts.capacity() > SMALL.max(4 * wanted) {
            counts.shrink_to(wanted);
        }
    }
}
