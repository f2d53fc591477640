//! The values of a condition on a claim, indexed so that a token with many groups is checked quickly against a long list.

use std::collections::HashSet;

use foldhash::fast::RandomState;

use crate::routing::lengths::Lengths;
use crate::{ClaimComparison, ClaimCondition};

/// A compiled [`ClaimCondition`].
#[derive(Debug, Default)]
pub(super) struct ClaimValues {
    /// The name of the claim.
    pub(super) name: String,
    whole: Texts,
    starts: Texts,
    ends: Texts,
    /// Those that may be anywhere in the claim.
    parts: Vec<String>,
}

#[derive(Debug, Default)]
struct Texts {
    all: HashSet<String, RandomState>,
    lengths: Lengths,
}

impl ClaimValues {
    pub(super) fn new(condition: &ClaimCondition) -> Self {
        let mut values = Self { name: condition.name.clone(), ..Self::default() };
        for value in &condition.any_of {
            let (is_open_at_start, text, is_open_at_end) = match condition.comparison {
                ClaimComparison::Exact => (false, value.as_str(), false),
                ClaimComparison::Prefix => (false, value.as_str(), true),
                ClaimComparison::Suffix => (true, value.as_str(), false),
                ClaimComparison::Wildcard => {
                    (value.starts_with('*'), value.trim_matches('*'), value.ends_with('*'))
                }
            };
            match (is_open_at_start, is_open_at_end) {
                (false, false) => values.whole.insert(text),
                (false, true) => values.starts.insert(text),
                (true, false) => values.ends.insert(text),
                (true, true) => values.parts.push(text.into()),
            }
        }
        values
    }

    /// Returns whether a text of the claim matches one of the values.
    pub(super) fn matches(&self, text: &str) -> bool {
        self.whole.all.contains(text)
            || self.starts.has_piece(text, |length| text.get(..length))
            || self.ends.has_piece(text, |length| text.get(text.len() - length..))
            || self.parts.iter().any(|part| text.contains(part))
    }
}

impl Texts {
    fn insert(&mut self, text: &str) {
        self.all.insert(text.into());
        self.lengths.insert(text.len());
    }

    /// Returns whether one of the texts is the `piece` of `text` that has its length.
    fn has_piece<'t>(&self, text: &str, piece: impl Fn(usize) -> Option<&'t str>) -> bool {
        self.lengths.descending_from(text.len()).filter_map(piece).any(|piece| self.all.contains(piece))
    }
}
