//! Bounds what costs a peer little and us much: a budget that time and useful work make up for.

use std::time::Instant;

/// How much a peer may still do before its connection is closed.
pub(crate) struct Budget {
    left: u32,
    max: u32,
    /// What a second makes up for.
    per_second: u64,
    /// The whole seconds that count already.
    refilled: u64,
    began: Instant,
}

impl Budget {
    pub(crate) fn new(max: u32, per_second: u64) -> Self {
        Self { left: max, max, per_second, refilled: 0, began: Instant::now() }
    }

    /// Records useful work that makes up for `amount`. It fills the budget, and no more.
    pub(crate) fn earn(&mut self, amount: u32) {
        self.left = self.left.max(self.max.min(self.left.saturating_add(amount)));
    }

    /// Records that the peer has reason to spend `amount`, however late it does.
    pub(crate) fn allow(&mut self, amount: u32) {
        self.left = self.left.saturating_add(amount);
    }

    /// Takes `cost` from the budget. Returns whether that used it up.
    pub(crate) fn spend(&mut self, cost: u32) -> bool {
        let began = self.began;
        self.spend_at(cost, || began.elapsed().as_secs())
    }

    /// Asks for the time, in seconds, only when there seems to be too little left.
    fn spend_at(&mut self, cost: u32, second: impl FnOnce() -> u64) -> bool {
        if cost >= self.left {
            let second = second();
            let refill = (second - self.refilled).saturating_mul(self.per_second).min(self.max.into());
            self.refilled = second;
            self.earn(refill as u32);
        }
        let was_used_up = self.left == 0;
        self.left = self.left.saturating_sub(cost);
        self.left == 0 && !was_used_up
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn budget_is_used_up_by_those_who_spend_more_than_they_earn() {
        let used_up = |per_second: u64, earned: u32| {
            let mut budget = Budget::new(500, 10);
            (0..10_000_u64).position(|number| {
                budget.earn(earned);
                budget.spend_at(1, || number / per_second)
            })
        };
        assert_eq!(used_up(10_000, 0), Some(499));
        assert!(used_up(100, 0).is_some_and(|number| number < 600));
        assert_eq!(used_up(10, 0), None);
        assert_eq!(used_up(10_000, 1), None);
    }
}
