//! Counts requests against a rate with the generic cell rate algorithm: each key has a time at which it owes nothing.
//!
//! Times are in units of 1/`requests` microseconds. A request then costs as many units as the period has microseconds, so nothing
//! is rounded.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use foldhash::HashMap;

use super::group::{Clock, Group, Share, micros};
use super::table::{LARGEST_UNTOLD, Table, shortened};
use super::{Verdict, lock};

/// The API allows less for `requests` and `burst`.
const LARGEST_NUMBER: u32 = 1 << 30;
/// The untold requests of a key on all replicas together stay below the burst divided by this, which is 5% of it.
const UNTOLD_DIVISOR: u32 = 20;
/// Maximum number of keys of one limit whose requests wait to be told.
pub(super) const MAX_DUE_KEYS: usize = 16_384;
/// Levels are in thousandths of a request.
const LEVELS_PER_REQUEST: u128 = 1000;

/// The counts of one limit on a rate.
pub(super) struct Rate {
    requests: u64,
    /// The cost of a request with the whole limit.
    interval: u64,
    burst: u32,
    clock: Clock,
    group: Option<Arc<Group>>,
    pub(super) table: Table,
    due: Mutex<Due>,
}

/// What the other replicas are told next.
#[derive(Default)]
struct Due {
    /// The requests of each key. The number is negative if more were given back than admitted.
    requests: HashMap<u64, i32>,
    has_overflowed: bool,
}

/// More keys were due than could be kept, so the other replicas miss requests.
#[derive(Debug, Eq, PartialEq)]
pub(crate) struct Overflow;

impl Rate {
    pub(super) fn new(
        (requests, per, burst): (u32, Duration, u32),
        max_keys: u32,
        clock: Clock,
        group: Option<Arc<Group>>,
    ) -> Self {
        Self {
            requests: requests.clamp(1, LARGEST_NUMBER).into(),
            interval: micros(per).max(1),
            burst: burst.clamp(1, LARGEST_NUMBER),
            clock,
            group,
            table: Table::new(max_keys),
            due: Mutex::default(),
        }
    }

    /// Takes over what each key has used of the limit before an edit.
    pub(super) fn inherit(&self, before: &Self, now: Instant) {
        let ((then, _), (now, _)) = (before.at(now), self.at(now));
        before.table.for_each_owing(then, |key, entry| {
            let debt = self.debt_of(before.level_of(entry.paid_at - then)).min(self.tolerance());
            self.table.update(key, |entry| entry.paid_at = now + debt);
        });
        *lock(&self.due) = std::mem::take(&mut lock(&before.due));
    }

    pub(super) fn take(&self, key: u64, now: Instant) -> Verdict {
        let (now, share) = self.at(now);
        let cost = self.cost(share);
        // A share of less than one request still admits one.
        let tolerance = self.tolerance().max(cost);
        let (is_admitted, debt, due) = self.table.update(key, |entry| {
            let debt = entry.paid_at.saturating_sub(now);
            if debt + cost > tolerance {
                return (false, debt, 0);
            }
            entry.paid_at = now + debt + cost;
            entry.untold = if share.present > 1 { entry.untold + 1 } else { 0 };
            let is_due = entry.untold > 0 && entry.untold >= self.threshold(share);
            (true, debt + cost, if is_due { std::mem::take(&mut entry.untold) } else { 0 })
        });
        if due > 0 {
            self.tell(key, due.into());
        }
        Verdict {
            is_admitted,
            remaining: (tolerance.saturating_sub(debt) / cost) as u32,
            reset: self.duration(debt),
            retry_after: if is_admitted { Duration::ZERO } else { self.duration(debt + cost - tolerance) },
        }
    }

    pub(super) fn give_back(&self, key: u64) {
        let share = self.group.as_ref().map_or(Share::WHOLE, |group| group.share(Instant::now()));
        let was_told = self.table.update(key, |entry| {
            let was_told = entry.paid_at > 0 && entry.untold == 0;
            entry.paid_at = entry.paid_at.saturating_sub(self.cost(share));
            entry.untold = entry.untold.saturating_sub(1);
            was_told
        });
        if was_told && share.present > 1 {
            self.tell(key, -1);
        }
    }

    /// Returns the number of keys whose requests are due.
    pub(super) fn count_due(&self) -> Result<usize, Overflow> {
        let due = lock(&self.due);
        if due.has_overflowed { Err(Overflow) } else { Ok(due.requests.len()) }
    }

    /// Removes up to `max` keys whose requests are due, and returns them with the number of those.
    pub(super) fn take_due(&self, max: usize) -> Result<Vec<(u64, i32)>, Overflow> {
        let mut due = lock(&self.due);
        if due.has_overflowed {
            return Err(Overflow);
        }
        if due.requests.len() > max {
            return Ok(due.requests.extract_if(|_, _| true).take(max).collect());
        }
        Ok(std::mem::take(&mut due.requests).into_iter().collect())
    }

    /// Forgets what is due, for a replica that tells its levels instead.
    pub(super) fn forget_due(&self) {
        *lock(&self.due) = Due::default();
    }

    /// Counts requests that another replica has admitted or given back. They are owed even beyond the burst.
    pub(super) fn add(&self, key: u64, requests: i32, now: Instant) {
        let (now, share) = self.at(now);
        let cost = self.cost(share) * u128::from(requests.unsigned_abs());
        self.table.update(key, |entry| {
            entry.paid_at =
                if requests > 0 { entry.paid_at.max(now) + cost } else { entry.paid_at.saturating_sub(cost) };
        });
    }

    /// Returns up to `max` keys that another replica has to know about, those that owe the most last.
    pub(super) fn heaviest(&self, max: usize, now: Instant) -> Vec<u64> {
        let (now, share) = self.at(now);
        let negligible = u128::from(self.threshold(share) - 1) * u128::from(self.interval);
        let mut keys = Vec::new();
        let keep_heaviest = |keys: &mut Vec<(u128, u64)>| {
            if let Some(surplus) = keys.len().checked_sub(max + 1) {
                keys.select_nth_unstable(surplus);
                keys.drain(..=surplus);
            }
        };
        self.table.for_each_owing(now + negligible, |key, entry| {
            keys.push((entry.paid_at, key));
            if keys.len() > 2 * max {
                keep_heaviest(&mut keys);
            }
        });
        keep_heaviest(&mut keys);
        keys.sort_unstable();
        keys.into_iter().map(|(_, key)| key).collect()
    }

    /// Returns what a key owes, without the requests that are told later.
    pub(super) fn level(&self, key: u64, now: Instant) -> u64 {
        let (now, share) = self.at(now);
        let entry = self.table.update(key, |entry| *entry);
        self.level_of(entry.paid_at.saturating_sub(now + self.cost(share) * u128::from(entry.untold)))
    }

    /// Makes a key owe at least what it owes at another replica.
    pub(super) fn raise(&self, key: u64, level: u64, now: Instant) {
        let paid_at = self.at(now).0 + self.debt_of(level);
        self.table.update(key, |entry| entry.paid_at = entry.paid_at.max(paid_at));
    }

    fn tell(&self, key: u64, requests: i32) {
        let (key, mut due) = (shortened(key), lock(&self.due));
        let sum = due.requests.remove(&key).unwrap_or(0).saturating_add(requests);
        if due.requests.len() >= MAX_DUE_KEYS {
            due.has_overflowed = true;
        } else if sum != 0 {
            due.requests.insert(key, sum);
        }
    }

    /// Returns the time in the units of this limit, and the share of the limit at that time.
    fn at(&self, now: Instant) -> (u128, Share) {
        let micros = self.clock.read(now);
        let share = self.group.as_ref().map_or(Share::WHOLE, |group| group.share_at(micros));
        (u128::from(micros) * u128::from(self.requests), share)
    }

    /// Returns the cost of a request. A smaller share makes requests dearer, so what keys owe stays valid when the share changes.
    fn cost(&self, Share { present, replicas }: Share) -> u128 {
        if present == replicas {
            return self.interval.into();
        }
        self.interval.saturating_mul(replicas.into()).div_ceil(present.into()).into()
    }

    /// Returns the most that a key may owe after a request.
    fn tolerance(&self) -> u128 {
        u128::from(self.interval) * u128::from(self.burst)
    }

    /// Returns the number of untold requests of a key at which they are told.
    fn threshold(&self, share: Share) -> u8 {
        (self.burst / (UNTOLD_DIVISOR * share.replicas)).clamp(1, LARGEST_UNTOLD.into()) as u8
    }

    fn duration(&self, units: u128) -> Duration {
        Duration::from_micros(u64::try_from(units.div_ceil(self.requests.into())).unwrap_or(u64::MAX))
    }

    fn level_of(&self, debt: u128) -> u64 {
        u64::try_from(debt * LEVELS_PER_REQUEST / u128::from(self.interval)).unwrap_or(u64::MAX)
    }

    fn debt_of(&self, level: u64) -> u128 {
        u128::from(level) * u128::from(self.interval) / LEVELS_PER_REQUEST
    }
}
