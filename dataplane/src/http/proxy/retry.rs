//! The retries of a rule: which failures are retried, how often, and after what pause (GEP-1731).

use std::sync::Arc;
use std::time::Duration;

use postern_common::Backoff;
use postern_config::Retry;

use super::record::RequestRecord;
use crate::backend::RetryBudget;
use crate::backend::upstream::Upstream;
use crate::codec::fault::Fault;

/// The retries that a request may still have.
pub(super) struct Retries<'a> {
    policy: Option<&'a Retry>,
    budget: Option<Arc<RetryBudget>>,
    /// How many it has had.
    count: u32,
}

/// The pause before the first retry of rules that do not say.
const DEFAULT_BACKOFF: Duration = Duration::from_millis(25);
/// Pauses double until they are this many times as long as the first one.
const MAX_GROWTH: u32 = 8;

impl<'a> Retries<'a> {
    /// Starts with the first attempt, which counts for the budget of the backend.
    pub(super) fn new(policy: Option<&'a Retry>, budget: Option<Arc<RetryBudget>>) -> Self {
        if let Some(budget) = &budget {
            budget.record_request();
        }
        Self { policy, budget, count: 0 }
    }

    /// Returns whether the rule retries an attempt with this outcome.
    ///
    /// "Implementations SHOULD NOT retry by default on failures where the request may have been processed": of these, only
    /// expired attempts are retried, and only if the method is idempotent. A response with a listed status is retried
    /// whatever the method, since the author of the rule has decided that.
    pub(super) fn applies(
        &self,
        outcome: &Result<Upstream, Fault>,
        is_idempotent: bool,
        record: &RequestRecord,
    ) -> bool {
        let Some(policy) = self.policy.filter(|policy| self.count < policy.limit()) else { return false };
        record.upload.is_replayable()
            && match outcome {
                Ok(upstream) => policy.codes.contains(&upstream.head().status.as_u16()),
                Err(Fault::Timeout) => is_idempotent || !record.is_sent,
                Err(fault) => fault.is_refused() || matches!(fault, Fault::Unprocessed(_)),
            }
    }

    /// Takes the next retry. Returns the pause before it, or `None` if the budget of the backend is used up.
    pub(super) fn take(&mut self) -> Option<Duration> {
        if self.budget.as_ref().is_some_and(|budget| !budget.take_retry()) {
            return None;
        }
        let first = self.policy.and_then(|policy| policy.backoff).unwrap_or(DEFAULT_BACKOFF);
        // Jitter: requests that failed together are not retried together.
        let pause =
            Backoff::new(first, first.saturating_mul(MAX_GROWTH)).with_jitter(1.0..1.5).delay(self.count);
        self.count += 1;
        Some(pause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_up_to_a_limit_and_has_jitter() {
        let policy = Retry { attempts: 6, codes: Vec::new(), backoff: Some(Duration::from_millis(100)) };
        let mut retries = Retries::new(Some(&policy), None);
        for shortest in [100, 200, 400, 800, 800, 800] {
            let pause = retries.take().expect("no budget").as_millis();
            assert!((shortest..=shortest * 3 / 2).contains(&pause), "{pause} ms instead of {shortest}");
        }
        let longest = Retry { backoff: Some(Duration::from_millis(u64::MAX)), ..policy };
        assert!(Retries::new(Some(&longest), None).take().is_some());
    }
}
