//! Splits a set of expressions into small groups, of which a text has to try only a few.
//!
//! Each expression is in the group of one trigram that it requires: the one that the fewest others require. One automaton for the whole
//! set would have to build its states while requests wait, each in a time that grows with the set.

use std::collections::HashMap;

use foldhash::fast::RandomState;

use super::literals::{Trigram, trigrams};
use super::{MAX_TEXT, Pattern};
use crate::routing::budget::Budget;

/// From this many expressions on, an index of them is faster than trying one after another.
const MIN_INDEXED: usize = 16;

/// An index of expressions by their positions in a list.
#[derive(Debug, Default)]
pub(in crate::routing) struct RegexSet {
    groups: HashMap<Trigram, Vec<usize>, RandomState>,
    /// Those that require no trigram.
    ungrouped: Vec<usize>,
}

impl RegexSet {
    /// Indexes expressions, if there are enough of them.
    pub(in crate::routing) fn of_many<'p>(patterns: impl Iterator<Item = &'p Pattern>) -> Option<Self> {
        let patterns = Vec::from_iter(patterns);
        (patterns.len() >= MIN_INDEXED).then(|| Self::new(&patterns))
    }

    /// Indexes expressions. Unsupported ones are left out, since they match nothing.
    fn new(patterns: &[&Pattern]) -> Self {
        let supported = patterns.iter().enumerate();
        let supported = supported.filter_map(|(at, it)| Some((at, &it.compiled.as_ref()?.required.trigrams)));
        let mut counts: HashMap<Trigram, usize, RandomState> = HashMap::default();
        for trigram in supported.clone().flat_map(|(_, trigrams)| trigrams) {
            *counts.entry(*trigram).or_default() += 1;
        }
        let mut set = Self::default();
        for (position, trigrams) in supported {
            match trigrams.iter().min_by_key(|trigram| counts[*trigram]) {
                Some(rarest) => set.groups.entry(*rarest).or_default().push(position),
                None => set.ungrouped.push(position),
            }
        }
        set
    }

    /// Returns the positions of the expressions that may match a text, in ascending order. Returns `None` if the text is too long for
    /// expressions, so that all may.
    pub(in crate::routing) fn candidates(&self, text: &[u8], budget: &mut Budget) -> Option<Vec<usize>> {
        if text.len() > MAX_TEXT {
            return None;
        }
        let mut found: Vec<_> = trigrams(text).filter(|trigram| self.groups.contains_key(trigram)).collect();
        let searched = 4 * text.len() + 8 * found.len();
        found.sort_unstable();
        found.dedup();
        let groups = found.iter().flat_map(|trigram| &self.groups[trigram]);
        let mut positions: Vec<usize> = self.ungrouped.iter().chain(groups).copied().collect();
        // The stable sort merges groups, which are sorted already.
        positions.sort();
        budget.spend(searched + 2 * positions.len());
        Some(positions)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidates(patterns: &[Pattern], text: &str) -> Vec<usize> {
        let set = RegexSet::new(&patterns.iter().collect::<Vec<_>>());
        set.candidates(text.as_bytes(), &mut Budget::new()).expect("a short text")
    }

    #[test]
    fn all_expressions_that_may_match_are_found_in_the_given_order() {
        let given = ["/shop/.*", "/a", "(", ".*/cart", "(?i)/SHOP/.*", "/blog/.*"].map(Pattern::new);
        assert_eq!(candidates(&given, "/shop/cart/shop/cart"), [0, 1, 3, 4]);
        assert_eq!(candidates(&given, "/blog/"), [1, 5]);
        assert_eq!(candidates(&given, ""), [1]);
    }

    #[test]
    fn large_set_is_split_into_small_groups() {
        let given: Vec<_> = (0..500).map(|n| Pattern::new(&format!("/api/tenant-{n}/[a-z]+"))).collect();
        let found = candidates(&given, "/api/tenant-321/orders");
        assert!(found.contains(&321) && found.len() < 10, "{found:?}");
    }
}
