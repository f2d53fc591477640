//! Debounces changes: the first one after a calm is passed on at once, and a burst is batched.

use std::time::Duration;

use tokio::time::{Instant, sleep_until};

/// Changes that wait for their batch to be flushed.
#[derive(Debug, Default)]
pub struct Debounce {
    /// When the first pending change arrived.
    first: Option<Instant>,
    /// When the last change arrived that is not constant background churn, such as of endpoints.
    last: Option<Instant>,
    last_flush: Option<Instant>,
}

/// A change that arrives this long after the last flush is flushed at once.
const CALM: Duration = Duration::from_millis(20);
/// Time that a change waits for the next one during a burst.
const QUIET_PERIOD: Duration = Duration::from_millis(4);
/// Maximum time that a change waits.
const MAX_DELAY: Duration = Duration::from_millis(40);

impl Debounce {
    /// Records a change.
    pub fn changed(&mut self, now: Instant) {
        self.churned(now);
        self.last = Some(now);
    }

    /// Records the end of the list requests that held-back changes waited for. Those changes are flushed without further delay.
    pub fn confirmed(&mut self, now: Instant) {
        self.changed(now);
        self.last_flush = None;
    }

    /// Records churn: a change of a sort that never stops in a large cluster, such as of endpoints. It is flushed with the next
    /// batch, but does not count as an edit when the quiet period before the flush is measured.
    pub fn churned(&mut self, now: Instant) {
        self.first.get_or_insert(now);
    }

    /// Returns when to flush; `None` while nothing is pending.
    pub fn deadline(&self) -> Option<Instant> {
        let first = self.first?;
        let is_calm = self.last_flush.is_none_or(|flush| first.duration_since(flush) >= CALM);
        let latest = if is_calm { first } else { first + MAX_DELAY };
        Some(self.last.map_or(latest, |last| latest.min(last + QUIET_PERIOD)))
    }

    /// Flushes everything that is pending; returns when the first change of it arrived.
    pub fn flush(&mut self, now: Instant) -> Option<Instant> {
        (self.last_flush, self.last) = (Some(now), None);
        self.first.take()
    }
}

/// Waits until a [`Debounce::deadline`], or forever if there is none.
///
/// Even for a deadline in the past, Tokio's timer waits up to two milliseconds for its next tick. That usefully batches the watch
/// events of our own writes. With `has_edit`, as after a change of a route, the wait is skipped so that the change is not
/// delayed.
pub async fn until(deadline: Option<Instant>, has_edit: bool) {
    match deadline {
        None => std::future::pending().await,
        Some(deadline) if has_edit && deadline <= Instant::now() => {}
        Some(deadline) => sleep_until(deadline).await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn debounce_flushes_the_first_change_at_once_and_batches_a_burst() {
        let start = Instant::now();
        let mut debounce = Debounce::default();
        assert_eq!(debounce.deadline(), None);
        debounce.changed(start);
        assert_eq!(debounce.deadline(), Some(start));
        debounce.flush(start);
        assert_eq!(debounce.deadline(), None);
        debounce.changed(start + 5 * MS);
        debounce.changed(start + 7 * MS);
        assert_eq!(debounce.deadline(), Some(start + 7 * MS + QUIET_PERIOD));
        debounce.flush(start + 11 * MS);
        debounce.changed(start + 11 * MS + CALM);
        assert_eq!(debounce.deadline(), Some(start + 11 * MS + CALM));
    }

    #[test]
    fn churn_is_batched_and_delays_no_edit() {
        let start = Instant::now();
        let mut debounce = Debounce::default();
        debounce.flush(start);
        debounce.churned(start + MS);
        assert_eq!(debounce.deadline(), Some(start + MS + MAX_DELAY));
        debounce.changed(start + 2 * MS);
        debounce.churned(start + 5 * MS);
        assert_eq!(debounce.deadline(), Some(start + 2 * MS + QUIET_PERIOD));
    }

    #[test]
    fn debounce_flushes_an_endless_burst_after_the_maximum_delay() {
        let start = Instant::now();
        let mut debounce = Debounce::default();
        debounce.flush(start);
        for ms in 1..200 {
            debounce.changed(start + ms * MS);
        }
        assert_eq!(debounce.deadline(), Some(start + MS + MAX_DELAY));
    }
}
