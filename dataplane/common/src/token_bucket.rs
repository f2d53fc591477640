//! A token bucket, which allows a burst and then a steady rate.

use std::time::{Duration, Instant};

/// Holds up to `capacity` tokens, and gains one in each `interval`.
///
/// The bucket reads no clock: it gains tokens only in [`Self::refill`], so that a hot path can skip that call while tokens are left.
/// Work whose cost is known only afterwards may leave it in debt. To limit a share of time, let a token be a microsecond.
#[derive(Clone, Debug)]
pub struct TokenBucket {
    /// Negative in debt, and above the capacity after a grant.
    tokens: i64,
    capacity: i64,
    interval: Duration,
    /// The time up to which tokens have been added.
    refilled: Instant,
}

impl TokenBucket {
    /// Creates a full bucket. An `interval` of zero counts as one nanosecond.
    pub fn new(capacity: u64, interval: Duration, now: Instant) -> Self {
        let capacity = signed(capacity);
        Self { tokens: capacity, capacity, interval: interval.max(Duration::from_nanos(1)), refilled: now }
    }

    /// Adds the tokens for the time since the last refill. A time in the past adds none.
    pub fn refill(&mut self, now: Instant) {
        let elapsed = now.saturating_duration_since(self.refilled);
        let gained = u64::try_from(elapsed.as_nanos() / self.interval.as_nanos()).unwrap_or(u64::MAX);
        self.earn(gained);
        // The rest of an interval counts toward the next token, unless there is no room for one.
        self.refilled += if self.is_full() { elapsed } else { self.time_for(gained) };
    }

    /// Returns the number of tokens as of the last refill. It is negative while the bucket is in debt.
    pub fn tokens(&self) -> i64 {
        self.tokens
    }

    /// Returns whether the bucket was full at the last refill. A map of buckets can then drop it, unless it holds a grant.
    pub fn is_full(&self) -> bool {
        self.tokens >= self.capacity
    }

    /// Refills the bucket, and takes `cost` tokens if it has that many. Returns whether it had.
    pub fn try_spend(&mut self, cost: u64, now: Instant) -> bool {
        self.refill(now);
        let is_covered = self.tokens >= signed(cost);
        if is_covered {
            self.spend(cost);
        }
        is_covered
    }

    /// Takes `cost` tokens, even if that leaves the bucket in debt.
    pub fn spend(&mut self, cost: u64) {
        self.tokens = self.tokens.saturating_sub(signed(cost));
    }

    /// Forgives the debt beyond `max` tokens, which bounds [`Self::wait`].
    pub fn limit_debt(&mut self, max: u64) {
        self.tokens = self.tokens.max(-signed(max));
    }

    /// Adds tokens up to the capacity, as a reward for useful work.
    pub fn earn(&mut self, amount: u64) {
        self.tokens = self.tokens.max(self.capacity.min(self.tokens.saturating_add(signed(amount))));
    }

    /// Adds tokens even beyond the capacity, for a cost that is expected later.
    pub fn grant(&mut self, amount: u64) {
        self.tokens = self.tokens.saturating_add(signed(amount));
    }

    /// Returns the time from `now` until the bucket is out of debt, which is zero if it has none. Needs no refill first.
    pub fn wait(&self, now: Instant) -> Duration {
        let debt = self.tokens.min(0).unsigned_abs();
        self.time_for(debt).saturating_sub(now.saturating_duration_since(self.refilled))
    }

    /// Returns the time in which the bucket gains this many tokens.
    fn time_for(&self, tokens: u64) -> Duration {
        let nanos = self.interval.as_nanos().saturating_mul(tokens.into());
        Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }
}

fn signed(amount: u64) -> i64 {
    i64::try_from(amount).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn bucket_admits_a_burst_and_then_its_rate_however_often_it_is_asked() {
        let start = Instant::now();
        for step in [1, 3, 7] {
            let mut bucket = TokenBucket::new(20, 10 * MS, start);
            let times = (0..=2_100).step_by(step).map(|millis| start + millis * MS);
            assert_eq!(times.filter(|now| bucket.try_spend(1, *now)).count(), 20 + 210, "every {step} ms");
        }
    }

    #[test]
    fn idle_time_saves_no_more_than_the_capacity() {
        let start = Instant::now();
        let mut bucket = TokenBucket::new(3, 10 * MS, start);
        let later = start + 1_009 * MS;
        assert_eq!([0; 4].map(|_| bucket.try_spend(1, later)), [true, true, true, false]);
        assert!(!bucket.try_spend(1, later + 9 * MS));
        assert!(bucket.try_spend(1, later + 10 * MS));
    }

    #[test]
    fn debt_is_paid_off_by_waiting() {
        let start = Instant::now();
        let mut bucket = TokenBucket::new(5, 10 * MS, start);
        bucket.spend(5);
        assert_eq!(bucket.wait(start), Duration::ZERO);
        bucket.spend(100);
        assert_eq!(bucket.wait(start + 5 * MS), 995 * MS);
        bucket.limit_debt(10);
        bucket.refill(start + 25 * MS);
        assert_eq!((bucket.tokens(), bucket.wait(start + 25 * MS)), (-8, 75 * MS));
    }

    #[test]
    fn only_a_grant_exceeds_the_capacity_and_a_refill_keeps_it() {
        let start = Instant::now();
        let mut bucket = TokenBucket::new(5, MS, start);
        bucket.earn(9);
        assert_eq!(bucket.tokens(), 5);
        bucket.grant(9);
        bucket.refill(start + 100 * MS);
        assert_eq!(bucket.tokens(), 14);
    }

    #[test]
    fn extreme_values_and_times_in_the_past_do_not_panic() {
        let start = Instant::now();
        for interval in [Duration::ZERO, Duration::MAX] {
            let mut bucket = TokenBucket::new(u64::MAX, interval, start + MS);
            (0..3).for_each(|_| bucket.spend(u64::MAX));
            assert!(!bucket.try_spend(1, start));
            assert!(bucket.wait(start + 2 * MS) > MS);
        }
    }
}
