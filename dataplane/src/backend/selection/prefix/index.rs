//! Remembers which two endpoints were sent each block last, in a table of a fixed size.
//!
//! Nobody tells a gateway how large the caches of the servers are. With all endpoints that ever got a block, a prompt would seem to be
//! everywhere after a while. With only the last one, each overflow to a second endpoint would give up the first.

/// The table, which is made when it gets its first entry.
#[derive(Default)]
pub(in crate::backend) struct Index(Vec<u64>);

/// The size of the table is fixed, so that no number of backends or prompts can fill the memory. It takes 4 MiB.
pub(in crate::backend) const INDEX_ENTRIES: usize = 1 << 19;
/// The entries among which one is looked for. They are in order of use, and those that are empty are 0 and come last.
const WAYS: usize = 4;
const HOLDERS: usize = 2;
/// An entry has a part of the endpoint's ID in these bits, and the rest of a block's hash in the others.
const ENDPOINT_BITS: u64 = (1 << 24) - 1;

/// Returns how the table names an endpoint.
pub(super) fn holder(endpoint: u32) -> u64 {
    u64::from(endpoint) & ENDPOINT_BITS
}

impl Index {
    /// Returns the [`holder`]s of a block.
    pub(super) fn holders(&self, block: u64) -> impl Iterator<Item = u64> {
        let set = self.0.get(set_of(block)).unwrap_or_default();
        set.iter().filter(move |entry| is_of(**entry, block)).map(|entry| entry & ENDPOINT_BITS)
    }

    /// Records that an endpoint was sent a block.
    pub(super) fn insert(&mut self, block: u64, endpoint: u32) {
        let entry = block & !ENDPOINT_BITS | holder(endpoint);
        let set = self.set_mut(block);
        let oldest_holder = || (0..WAYS).filter(|way| is_of(set[*way], block)).nth(HOLDERS - 1);
        let replaced =
            set.iter().position(|known| *known == entry).or_else(oldest_holder).unwrap_or(WAYS - 1);
        set[..=replaced].rotate_right(1);
        set[0] = entry;
    }

    /// Returns the entry at a place, to tell it to another replica.
    pub(in crate::backend) fn entry(&self, place: usize) -> Option<u64> {
        self.0.get(place).copied().filter(|entry| *entry != 0)
    }

    /// Adds an entry of another replica as the oldest of its set, if that has room.
    pub(in crate::backend) fn merge(&mut self, entry: u64) {
        let has_room = self.holders(entry).count() < HOLDERS;
        let set = self.set_mut(entry);
        if has_room && let Some(slot) = set.iter_mut().find(|known| [0, entry].contains(known)) {
            *slot = entry;
        }
    }

    fn set_mut(&mut self, block: u64) -> &mut [u64] {
        if self.0.is_empty() {
            self.0 = vec![0; INDEX_ENTRIES];
        }
        &mut self.0[set_of(block)]
    }
}

fn set_of(block: u64) -> std::ops::Range<usize> {
    let first = (block >> (u64::BITS - (INDEX_ENTRIES / WAYS).ilog2())) as usize * WAYS;
    first..first + WAYS
}

fn is_of(entry: u64, block: u64) -> bool {
    entry != 0 && (entry ^ block) & !ENDPOINT_BITS == 0
}
