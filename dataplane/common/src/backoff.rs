//! Exponential backoff: the delay before a retry, from the number of retries before it.

use std::ops::Range;
use std::time::Duration;

/// A delay that doubles with each retry, up to a maximum. The caller counts the retries.
#[derive(Clone, Debug)]
pub struct Backoff {
    first: Duration,
    max: Duration,
    jitter: Option<Range<f64>>,
}

impl Backoff {
    /// Creates a backoff that starts at `first` and grows to `max`, without jitter.
    pub const fn new(first: Duration, max: Duration) -> Self {
        Self { first, max, jitter: None }
    }

    /// Multiplies each delay by a random factor in this range, so that callers that failed together do not retry together.
    ///
    /// The factor is applied after the maximum. It must not be negative.
    #[must_use]
    pub const fn with_jitter(self, factors: Range<f64>) -> Self {
        Self { jitter: Some(factors), ..self }
    }

    /// Returns the delay after this many earlier retries: `first` after none, twice that after one, and so on. Never overflows.
    pub fn delay(&self, retries: u32) -> Duration {
        let delay = self.first.saturating_mul(2_u32.saturating_pow(retries)).min(self.max);
        let Some(Range { start, end }) = self.jitter else { return delay };
        let factor = start + (end - start) * fastrand::f64();
        Duration::try_from_secs_f64(delay.as_secs_f64() * factor).unwrap_or(Duration::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn delay_doubles_up_to_the_maximum() {
        let backoff = Backoff::new(5 * MS, 30 * MS);
        let delays = [0, 1, 2, 3, 31, 32, u32::MAX].map(|retries| backoff.delay(retries).as_millis());
        assert_eq!(delays, [5, 10, 20, 30, 30, 30, 30]);
    }

    #[test]
    fn jitter_spreads_delays_over_its_range() {
        fastrand::seed(1);
        let backoff = Backoff::new(100 * MS, 400 * MS).with_jitter(0.5..1.5);
        let delays = || (0..1_000).map(|_| backoff.delay(9).as_millis());
        assert!((200..210).contains(&delays().min().expect("a delay")));
        assert!((590..=600).contains(&delays().max().expect("a delay")));
    }

    #[test]
    fn longest_delay_does_not_overflow() {
        let backoff = Backoff::new(Duration::MAX, Duration::MAX).with_jitter(1.0..1.5);
        assert_eq!(backoff.delay(7), Duration::MAX);
    }
}
