//! Limits work to a share of the time, by a token bucket whose tokens are nanoseconds of work.

use std::time::Duration;

use postern_common::TokenBucket;
use tokio::time::Instant;

/// The time that some work may still take. Work is recorded afterwards, so it can run into debt.
#[derive(Clone, Debug)]
pub struct TimeShare {
    bucket: TokenBucket,
    burst: Duration,
    share: u32,
}

impl TimeShare {
    /// Lets work take `burst` without waiting, and 1/`share` of the time in the long run. `share` must not be zero.
    pub fn new(burst: Duration, share: u32, now: Instant) -> Self {
        let bucket = TokenBucket::new(tokens(burst), Duration::from_nanos(share.into()), now.into_std());
        Self { bucket, burst, share }
    }

    /// Records work that has ended `now`.
    pub fn spend(&mut self, took: Duration, now: Instant) {
        self.bucket.refill(now.into_std());
        self.bucket.spend(tokens(took));
    }

    /// Forgives the debt that would make further work wait longer than `max`.
    pub fn limit_wait(&mut self, max: Duration) {
        self.bucket.limit_debt(tokens(max / self.share));
    }

    /// Returns how long further work has to wait.
    pub fn wait(&self, now: Instant) -> Duration {
        self.bucket.wait(now.into_std())
    }

    /// Returns how much of the burst is still used up at `now`. At zero, this limiter equals a new one and can be dropped.
    pub fn used(&mut self, now: Instant) -> Duration {
        self.bucket.refill(now.into_std());
        Duration::from_nanos(tokens(self.burst).saturating_sub_signed(self.bucket.tokens()))
    }
}

fn tokens(time: Duration) -> u64 {
    u64::try_from(time.as_nanos()).unwrap_or(u64::MAX)
}
