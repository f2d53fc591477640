//! A token bucket that limits abuse such as rapid resets, which costs a peer little and the gateway much.

use std::time::{Duration, Instant};

use postern_common::TokenBucket;

/// How much a peer may still do before its connection is closed. Time and useful work add tokens.
pub(crate) struct AbuseLimit(TokenBucket);

impl AbuseLimit {
    /// Starts with `max` tokens, and gains `per_second` of them, which must not be zero.
    pub(crate) fn new(max: u32, per_second: u32) -> Self {
        Self(TokenBucket::new(max.into(), Duration::from_secs(1) / per_second, Instant::now()))
    }

    /// Adds tokens for useful work, up to the maximum.
    #[inline]
    pub(crate) fn earn(&mut self, amount: u32) {
        self.0.earn(amount.into());
    }

    /// Adds tokens that the peer has reason to spend, however late it does. They may exceed the maximum.
    #[inline]
    pub(crate) fn allow(&mut self, amount: u32) {
        self.0.grant(amount.into());
    }

    /// Takes `cost` tokens. Returns whether that took the last one.
    pub(crate) fn spend(&mut self, cost: u32) -> bool {
        self.spend_at(cost, Instant::now)
    }

    /// Reads the clock only when the bucket seems to run empty.
    fn spend_at(&mut self, cost: u32, now: impl FnOnce() -> Instant) -> bool {
        let bucket = &mut self.0;
        if bucket.tokens() <= cost.into() {
            bucket.refill(now());
        }
        let left = bucket.tokens();
        bucket.spend(cost.into());
        bucket.limit_debt(0);
        (1..=cost.into()).contains(&left)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn budget_is_used_up_by_those_who_spend_more_than_they_earn() {
        let used_up = |per_second: u64, earned: u32| {
            let (mut limit, start) = (AbuseLimit::new(500, 10), Instant::now());
            (0..10_000_u64).position(|number| {
                limit.earn(earned);
                limit.spend_at(1, || start + Duration::from_secs(number / per_second))
            })
        };
        assert_eq!(used_up(10_000, 0), Some(499));
        assert!(used_up(100, 0).is_some_and(|number| number < 600));
        assert_eq!(used_up(10, 0), None);
        assert_eq!(used_up(10_000, 1), None);
    }

    #[test]
    fn clock_is_not_read_while_tokens_are_left() {
        let mut limit = AbuseLimit::new(500, 10);
        assert!((0..499).all(|_| !limit.spend_at(1, || unreachable!("tokens are left"))));
    }
}
