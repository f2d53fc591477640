//! When certificates are renewed, and when failed orders are tried again.

use std::ops::Range;
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use postern_common::Backoff;
use serde::{Deserialize, Serialize};

use super::issued::Hosts;

/// A duration, or a wall-clock time since 1970. Monotonic timers would stand still while the machine is suspended, and cannot be
/// stored.
pub(super) type Seconds = i64;

pub(super) const HOUR: Seconds = 3600;
const FIRST_BACKOFF: Duration = Duration::from_secs(60);
const MAX_BACKOFF: Duration = Duration::from_secs(6 * 3600);
/// The backoff around the expiry of a certificate. Let's Encrypt allows five failed validations an hour.
const URGENT_BACKOFF: Seconds = HOUR / 4;

pub(super) fn now() -> Seconds {
    Timestamp::now().as_second()
}

/// Formats a time for a message.
pub(super) fn shown(time: Seconds) -> String {
    Timestamp::from_second(time).map_or_else(|_| time.to_string(), |time| time.to_string())
}

/// Returns when to renew a certificate: after two thirds of its `life`, which lasts from when it was obtained until it expires,
/// or at the time that the CA has `advised` if that is earlier.
pub(super) fn renewal(life: Range<Seconds>, advised: Option<Seconds>) -> Seconds {
    let third = (life.end.saturating_sub(life.start) / 3).max(1);
    // A new certificate is kept for a while, or a CA that always advises a time in the past would cause an endless series of
    // orders.
    let (earliest, latest) =
        (life.start.saturating_add(third.min(HOUR)), life.start.saturating_add(2 * third));
    advised.unwrap_or(latest).clamp(earliest, latest)
}

/// The backoff state of a set of hosts whose orders have failed in a row.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Setback {
    pub(super) failures: u32,
    pub(super) failed_at: Seconds,
    pub(super) retry_at: Seconds,
    /// Why the last order failed.
    pub(super) reason: String,
    /// The hosts that the CA has last named as the cause.
    #[serde(default)]
    pub(super) refused: Hosts,
}

impl Setback {
    /// Counts another failure. `asked` is how long the CA wants us to wait, and `expiry` is that of the certificate in use.
    pub(super) fn failed(
        &self,
        reason: String,
        asked: Option<Seconds>,
        expiry: Option<Seconds>,
        now: Seconds,
    ) -> Self {
        let backoff = Backoff::new(FIRST_BACKOFF, MAX_BACKOFF).delay(self.failures).as_secs().cast_signed();
        // Tries become more frequent towards the expiry, and rarer again after it.
        let longest =
            expiry.map_or(backoff, |expiry| (expiry.saturating_sub(now) / 2).abs().max(URGENT_BACKOFF));
        let retry_at = now + backoff.min(longest).max(asked.unwrap_or(0));
        let (failures, refused) = (self.failures.saturating_add(1), self.refused.clone());
        Self { failures, failed_at: now, retry_at, reason, refused }
    }

    /// Returns the backoff to store before an order starts. It records a failure in advance, so that a process that keeps
    /// crashing during the order backs off too. If no order has failed before, the next try is not delayed.
    pub(super) fn interrupted(&self, expiry: Option<Seconds>, now: Seconds) -> Self {
        let next = self.failed("`postern serve` stopped during the order".into(), None, expiry, now);
        if self.failures == 0 { Self { retry_at: now, ..next } } else { next }
    }

    /// Returns whether the backoff still forbids an order. A failure in the future came from a wrong clock, and is ignored.
    pub(super) fn holds_at(&self, now: Seconds) -> bool {
        (self.failed_at.saturating_sub(HOUR)..self.retry_at).contains(&now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advice_moves_a_renewal_forward_but_never_causes_a_loop() {
        let at = |advised| renewal(0..90 * HOUR, advised) / HOUR;
        assert_eq!([None, Some(10 * HOUR), Some(99 * HOUR), Some(-5)].map(at), [60, 10, 60, 1]);
        assert!(renewal(100..100, Some(0)) > 100);
    }

    #[test]
    fn backoff_doubles_up_to_six_hours_unless_the_ca_asks_for_more() {
        let wait = |failures, asked| {
            Setback { failures, ..Setback::default() }.failed(String::new(), asked, None, 0).retry_at
        };
        assert_eq!([0, 1, 2, u32::MAX].map(|failures| wait(failures, None)), [60, 120, 240, 6 * HOUR]);
        assert_eq!([wait(0, Some(1)), wait(0, Some(9 * HOUR))], [60, 9 * HOUR]);
    }

    #[test]
    fn certificate_of_a_day_gets_tries_until_it_expires() {
        let (expiry, mut setback) = (24 * HOUR, Setback { retry_at: 16 * HOUR, ..Setback::default() });
        let tries = [(); 40].map(|()| {
            setback = setback.failed(String::new(), None, Some(expiry), setback.retry_at);
            setback.failed_at
        });
        let between = |from, to| tries.iter().filter(|time| (from..to).contains(*time)).count();
        assert!(between(expiry - URGENT_BACKOFF, expiry) > 0 && between(expiry, expiry + URGENT_BACKOFF) > 0);
        assert!(between(expiry - HOUR, expiry) <= 4, "{tries:?}");
        assert_eq!(tries[39] - tries[38], 6 * HOUR);
        assert_eq!(setback.failed(String::new(), Some(HOUR), Some(0), 0).retry_at, HOUR);
    }

    #[test]
    fn second_interruption_waits_and_a_wrong_clock_does_not() {
        let now = 100 * HOUR;
        let first = Setback::default().interrupted(None, now);
        let second = first.interrupted(None, now);
        assert!(!first.holds_at(now) && second.holds_at(now));
        assert!(!second.holds_at(now + 120) && !second.holds_at(0));
    }
}
