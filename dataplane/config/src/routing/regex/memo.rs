//! Remembers what was found out about one text of a request, for the many expressions that may read it.

use std::collections::HashMap;
use std::sync::Arc;

use foldhash::fast::RandomState;

use super::literals::TrigramSet;
use super::{Compiled, MAX_TEXT, Pattern};
use crate::routing::budget::Budget;

/// What is known about a text. Allocates nothing until an expression reads it.
#[derive(Default)]
pub(in crate::routing) struct TextMemo(Option<Box<Known>>);

struct Known {
    trigrams: TrigramSet,
    /// The results by expression. Rules with the same expression share its compiled form.
    results: HashMap<*const Compiled, bool, RandomState>,
}

/// The steps that it takes to look up a result.
const LOOKUP: usize = 8;

impl TextMemo {
    /// Returns the same as [`Pattern::may_match`]. Every call has to be for the same text.
    pub(in crate::routing) fn may_match(
        &mut self,
        pattern: &Pattern,
        text: &[u8],
        budget: &mut Budget,
    ) -> bool {
        let is_readable = text.len() <= MAX_TEXT && !budget.is_exhausted();
        let Some(compiled) = pattern.compiled.as_ref().filter(|_| is_readable) else {
            return pattern.may_match(text, budget);
        };
        let new = || Box::new(Known { trigrams: TrigramSet::new(text, budget), results: HashMap::default() });
        let known = self.0.get_or_insert_with(new);
        compiled.required.is_in(&known.trigrams, budget) && {
            budget.spend(LOOKUP);
            *known.results.entry(Arc::as_ptr(compiled)).or_insert_with(|| pattern.may_match(text, budget))
        }
    }
}
