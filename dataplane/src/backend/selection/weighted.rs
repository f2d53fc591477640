//! Chooses one of the backends of a rule by weight.
//!
//! It uses a low-discrepancy sequence (steps of the golden ratio) over the cumulative weights. The shares are as exact as those of a
//! random choice, but a backend with a tenth of the weight gets about every tenth request instead of bursts.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Weighted items, of which one is chosen at a time.
#[derive(Debug)]
pub(crate) struct Weighted<T> {
    /// Each item with the cumulative weight up to and including its own. Empty if none has a weight.
    entries: Box<[(u64, T)]>,
    position: AtomicU64,
    is_random: bool,
    /// The index of the item that has all the weight; beyond the end if there is no such item.
    only: usize,
}

/// 2^64 divided by the golden ratio.
const STEP: u64 = 0x9E37_79B9_7F4A_7C15;

impl<T> Weighted<T> {
    pub(crate) fn new(weighted: impl IntoIterator<Item = (u32, T)>) -> Self {
        let mut sum = 0;
        let entries = weighted.into_iter().map(|(weight, entry)| {
            sum += u64::from(weight);
            (sum, entry)
        });
        let mut entries: Vec<(u64, T)> = entries.collect();
        entries.retain(|_| sum > 0);
        let first = entries.iter().position(|(upto, _)| *upto > 0);
        let only = first.filter(|first| entries[*first].0 == sum).unwrap_or(usize::MAX);
        Self { entries: entries.into(), only, position: AtomicU64::new(fastrand::u64(..)), is_random: false }
    }

    /// Makes each choice independent of the earlier ones, if `is_random`.
    pub(crate) fn at_random(self, is_random: bool) -> Self {
        Self { is_random, ..self }
    }

    /// Returns the next choice; `None` if no item has a weight.
    pub(crate) fn choose(&self) -> Option<&T> {
        match self.entries.get(self.only) {
            Some((_, only)) => Some(only),
            None if self.is_random => self.at(fastrand::u64(..)),
            None => self.at(self.position.fetch_add(STEP, Relaxed)),
        }
    }

    /// Returns the item at a position. Each item has one range of positions, whose length is its share of the weights, so a small
    /// change of the weights gives few positions to another item.
    pub(crate) fn at(&self, position: u64) -> Option<&T> {
        let (sum, last) = self.entries.last()?;
        // Scales the position to 0..sum: the high half of the product is below `sum`, and each value is
        // equally likely.
        let point = u64::try_from((u128::from(position) * u128::from(*sum)) >> 64).unwrap_or(u64::MAX);
        let index = self.entries.partition_point(|(upto, _)| *upto <= point);
        Some(self.entries.get(index).map_or(last, |(_, entry)| entry))
    }

    /// Returns the items that have a weight.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        let mut before = 0;
        self.entries
            .iter()
            .filter_map(move |(upto, entry)| (std::mem::replace(&mut before, *upto) < *upto).then_some(entry))
    }

    /// Returns those of weight 0, too.
    pub(crate) fn all(&self) -> impl Iterator<Item = &T> {
        self.entries.iter().map(|(_, entry)| entry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weighted_choice_is_exact_and_evenly_spread() {
        let weighted = Weighted::new([(90, 'a'), (0, 'z'), (10, 'b')]);
        let (mut since, mut longest, mut count) = (0, 0, 0);
        for _ in 0..10_000 {
            match weighted.choose() {
                Some('b') => (since, count) = (0, count + 1),
                Some('a') => (since, longest) = (since + 1, longest.max(since + 1)),
                other => panic!("{other:?} has no weight"),
            }
        }
        assert!((995..=1005).contains(&count), "{count} of 1000");
        assert!(longest < 20, "{longest} in a row without");
    }

    #[test]
    fn weight_zero_is_never_chosen() {
        assert!(Weighted::<()>::new([]).choose().is_none());
        assert!(Weighted::new([(0, ())]).choose().is_none());
        assert!(Weighted::new([(u32::MAX, 1), (u32::MAX, 2)]).choose().is_some());
    }
}
