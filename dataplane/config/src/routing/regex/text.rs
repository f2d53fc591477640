//! Expressions that filters and policies match with texts of a request, outside of the routing table.

use std::sync::{LazyLock, Mutex, PoisonError};

use super::{MAX_TEXT, Pattern, RegexCompiler};
use crate::routing::TooLong;
use crate::routing::budget::Budget;

/// The expressions that are in use. Thousands of rules may name one filter.
static COMPILED: LazyLock<Mutex<RegexCompiler>> = LazyLock::new(Mutex::default);

/// A compiled expression that matches whole texts.
#[derive(Debug)]
pub struct TextPattern(Pattern);

/// Matches texts of one request. All matches together get as much work as the search for a rule.
pub struct TextMatcher(Budget);

impl TextPattern {
    /// Compiles an expression; `None` for some of those that [`check_regex`](super::check_regex) refuses.
    pub fn new(pattern: &str) -> Option<Self> {
        let pattern = COMPILED.lock().unwrap_or_else(PoisonError::into_inner).pattern(pattern);
        pattern.compiled.is_some().then_some(Self(pattern))
    }
}

impl Default for TextMatcher {
    fn default() -> Self {
        Self(Budget::new())
    }
}

impl TextMatcher {
    /// Returns whether an expression matches. Fails if the text is too long, or the work is used up.
    pub fn matches(&mut self, pattern: &TextPattern, text: &[u8]) -> Result<bool, TooLong> {
        let is_match = pattern.0.may_match(text, &mut self.0);
        if text.len() > MAX_TEXT || self.0.is_exhausted() { Err(TooLong) } else { Ok(is_match) }
    }
}
