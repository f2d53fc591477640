//! Measures how long each Deployment has been in a state, such as a rollout, by the local clock. A new leader starts at zero.

use std::collections::BTreeMap;
use std::time::Duration;

use postern_config::ObjectKey;
use tokio::time::Instant;

/// A time limit for each Deployment that is in a timed state, such as a rollout or a shortage of pods.
#[derive(Default)]
pub struct Stopwatches {
    deadlines: BTreeMap<ObjectKey, Instant>,
    /// When [`Self::follow`] was called last. Deadlines are compared with this instant instead of the clock, so that none can
    /// pass unnoticed between a call of `is_overdue` and one of `next_deadline`.
    now: Option<Instant>,
}

impl Stopwatches {
    /// Starts timing the Deployments in `keys` that are not timed yet, with the time `limit`, and stops timing all others.
    pub fn follow(&mut self, keys: impl IntoIterator<Item = ObjectKey>, limit: Duration) {
        let (now, before) = (Instant::now(), std::mem::take(&mut self.deadlines));
        for key in keys {
            let deadline = before.get(&key).copied().unwrap_or(now + limit);
            self.deadlines.insert(key, deadline);
        }
        self.now = Some(now);
    }

    /// Returns whether a Deployment is being timed.
    pub fn contains(&self, key: &ObjectKey) -> bool {
        self.deadlines.contains_key(key)
    }

    /// Returns whether a Deployment has been timed for longer than its limit.
    pub fn is_overdue(&self, key: &ObjectKey) -> bool {
        self.deadlines.get(key).is_some_and(|deadline| Some(*deadline) <= self.now)
    }

    /// Returns when another Deployment becomes overdue.
    pub fn next_deadline(&self) -> Option<Instant> {
        self.deadlines.values().copied().filter(|deadline| Some(*deadline) > self.now).min()
    }
}
