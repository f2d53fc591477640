//! A table of fixed size with 16 bytes for each key. A new key replaces the one in its bucket that owes the least.

use std::sync::Mutex;

use super::lock;

/// The bits of an entry: its key, its untold requests, and its time. The time is highest, so that entries are ordered by it.
const KEY_BITS: u32 = 42;
const UNTOLD_BITS: u32 = 4;
const TIME_SHIFT: u32 = KEY_BITS + UNTOLD_BITS;
const KEY_MASK: u64 = (1 << KEY_BITS) - 1;
/// The largest values of an entry.
pub(super) const LARGEST_UNTOLD: u8 = (1 << UNTOLD_BITS) - 1;
const LARGEST_TIME: u128 = u128::MAX >> TIME_SHIFT;
/// The number of entries in a bucket.
const WAYS: usize = 8;
/// The number of locks.
const SHARDS: usize = 32;

/// What is known about a key.
#[derive(Clone, Copy, Default)]
pub(super) struct Entry {
    /// When it owes nothing any more.
    pub(super) paid_at: u128,
    /// The number of its requests that the other replicas have not been told about.
    pub(super) untold: u8,
}

/// The entries of one limit.
pub(super) struct Table {
    buckets: usize,
    shards: [Shard; SHARDS],
}

/// Empty until its first use. Each lock has a cache line of its own.
#[derive(Default)]
#[repr(align(64))]
struct Shard(Mutex<Vec<[u128; WAYS]>>);

/// Returns the part of a hash that tells keys apart.
pub(super) fn shortened(key: u64) -> u64 {
    key & KEY_MASK
}

impl Table {
    pub(super) fn new(keys: u32) -> Self {
        Self { buckets: (keys as usize).div_ceil(WAYS).max(1), shards: Default::default() }
    }

    /// Calls `change` with the entry of a key, under a lock. An unknown key takes a place only if it then owes something.
    pub(super) fn update<T>(&self, key: u64, change: impl FnOnce(&mut Entry) -> T) -> T {
        let key = shortened(key);
        let index = ((u128::from(key) * self.buckets as u128) >> KEY_BITS) as usize;
        let mut shard = lock(&self.shards[index % SHARDS].0);
        if shard.is_empty() {
            *shard = vec![[0; WAYS]; (self.buckets - index % SHARDS).div_ceil(SHARDS)];
        }
        let bucket = &mut shard[index / SHARDS];
        let found = bucket.iter().position(|packed| shortened(*packed as u64) == key);
        let mut entry = found.map_or_else(Entry::default, |way| unpacked(bucket[way]));
        let result = change(&mut entry);
        let place = match found {
            Some(way) => bucket.get_mut(way),
            None if entry.paid_at > 0 => bucket.iter_mut().min(),
            None => None,
        };
        if let Some(place) = place {
            let untold = u128::from(entry.untold.min(LARGEST_UNTOLD));
            *place = entry.paid_at.min(LARGEST_TIME) << TIME_SHIFT | untold << KEY_BITS | u128::from(key);
        }
        result
    }

    /// Calls `visit` with the keys that owe something after `time`, without holding a lock.
    pub(super) fn for_each_owing(&self, time: u128, mut visit: impl FnMut(u64, Entry)) {
        for shard in &self.shards {
            let owes = |packed: &&u128| **packed >> TIME_SHIFT > time;
            let owing: Vec<u128> = lock(&shard.0).iter().flatten().filter(owes).copied().collect();
            for packed in owing {
                visit(shortened(packed as u64), unpacked(packed));
            }
        }
    }

    /// Returns the size of the entries in bytes.
    #[cfg(test)]
    pub(super) fn allocated(&self) -> usize {
        self.shards.iter().map(|shard| lock(&shard.0).capacity() * size_of::<[u128; WAYS]>()).sum()
    }
}

fn unpacked(packed: u128) -> Entry {
    Entry { paid_at: packed >> TIME_SHIFT, untold: (packed >> KEY_BITS) as u8 & LARGEST_UNTOLD }
}
