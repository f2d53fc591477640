//! Bounds the time that comparing two routing tables takes, however large they are.

use postern_config::routing::Candidate;
use postern_config::routing::compiled::PathCondition;

use crate::Obstacle;

/// The budget of a whole comparison, in estimated nanoseconds: about ten seconds. With a real clock, a slow machine would decide
/// less than a fast one.
const MAX: u64 = 10_000_000_000;

/// The remaining budget for comparing routing tables, in estimated nanoseconds.
pub(crate) struct Effort(u64);

impl Effort {
    /// The cost of skipping a pair of route matches, in estimated nanoseconds.
    pub(crate) const PAIR: u64 = 10;
    /// The cost of evaluating one condition of a route match, in estimated nanoseconds.
    pub(crate) const CONDITION: u64 = 50;
    /// The cost of one step in the search for a sample path, in estimated nanoseconds.
    pub(crate) const STEP: u64 = 200;
    /// The cost of making a sample request, or of routing it in the compared tables, in estimated nanoseconds.
    pub(crate) const SAMPLE: u64 = 1_000;

    /// Creates a budget of this many estimated nanoseconds.
    pub(crate) fn of(nanoseconds: u64) -> Self {
        Self(nanoseconds)
    }

    /// Returns the estimated nanoseconds for finding the route matches of a path. Only regular expressions add to the cost,
    /// because only they are tried one by one.
    pub(crate) fn of_lookup(candidates: &[&Candidate<()>]) -> u64 {
        let expressions = candidates
            .iter()
            .filter(|candidate| matches!(candidate.path, PathCondition::RegularExpression(_)));
        Self::SAMPLE + Self::CONDITION * expressions.count() as u64
    }

    /// Returns the cost of making a sample request, and of trying each of these route matches on it.
    pub(crate) fn of_request(candidates: &[&Candidate<()>]) -> u64 {
        let others = candidates.iter().flat_map(|candidate| &candidate.other);
        let conditions: usize =
            others.map(|conditions| conditions.headers.len() + conditions.query.len()).sum();
        Self::SAMPLE + Self::CONDITION * (candidates.len() + conditions) as u64
    }

    /// Subtracts a cost from the budget. Fails if nothing is left.
    pub(crate) fn spend(&mut self, cost: u64) -> Result<(), Obstacle> {
        self.0 = self.0.saturating_sub(cost);
        if self.0 == 0 { Err(Obstacle::ManyConditions) } else { Ok(()) }
    }
}

impl Default for Effort {
    fn default() -> Self {
        Self(MAX)
    }
}
