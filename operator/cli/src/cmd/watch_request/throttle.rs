//! Limits how many requests are shown in a second, and counts the others.

use std::time::Duration;

use tokio::time::Instant;

/// Counts the requests that were shown in the current second, and those that were skipped.
pub struct Throttle {
    rate: u32,
    second: Option<Instant>,
    admitted: u32,
    skipped: u64,
}

impl Throttle {
    /// Creates a throttle that admits `rate` requests in a second.
    pub fn new(rate: u32) -> Self {
        Self { rate, second: None, admitted: 0, skipped: 0 }
    }

    /// Returns `None` if a request exceeds the rate and is not shown. Otherwise returns how many were skipped since
    /// the last shown.
    pub fn admit(&mut self, now: Instant) -> Option<u64> {
        if self.second.is_none_or(|second| now.duration_since(second) >= Duration::from_secs(1)) {
            (self.second, self.admitted) = (Some(now), 0);
        }
        if self.admitted == self.rate {
            self.skipped += 1;
            return None;
        }
        self.admitted += 1;
        Some(std::mem::take(&mut self.skipped))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_beyond_the_rate_are_counted_for_the_next_one() {
        let mut throttle = Throttle::new(2);
        let now = Instant::now();
        let admitted = [0, 0, 100, 999, 1000, 1001].map(|ms| throttle.admit(now + Duration::from_millis(ms)));
        assert_eq!(admitted, [Some(0), Some(0), None, None, Some(2), Some(0)]);
    }
}
