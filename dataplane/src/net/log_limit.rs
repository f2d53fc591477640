//! Keeps failures that may happen with every request from flooding the log.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Permits a message about the same thing every ten seconds at most.
#[derive(Debug, Default)]
pub(crate) struct LogLimit {
    last: Mutex<Option<Instant>>,
}

const INTERVAL: Duration = Duration::from_secs(10);

impl LogLimit {
    /// Returns whether to log this time.
    pub(crate) fn permits(&self) -> bool {
        self.permits_at(Instant::now())
    }

    fn permits_at(&self, now: Instant) -> bool {
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        let is_due = last.is_none_or(|last| now.duration_since(last) >= INTERVAL);
        if is_due {
            *last = Some(now);
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_limit_permits_one_message_in_each_interval() {
        let (limit, start) = (LogLimit::default(), Instant::now());
        let permitted = [0, 1, 9, 10, 11, 30].map(|at| limit.permits_at(start + Duration::from_secs(at)));
        assert_eq!(permitted, [true, false, false, true, false, true]);
    }
}
