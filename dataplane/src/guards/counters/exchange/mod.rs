//! What a replica tells the others about its shared rates, and what it makes of their messages. No sockets and no clock.
//!
//! A replica tells the requests of a key once they are 5% of its part of the burst, and the others add them to their own. Over any
//! time `T`, all replicas then admit at most `1.05 * burst + rate * T`, plus the requests whose message is still on its way.
//! Levels are for a replica that joins. They are merged by their maximum, which is at least the true level: each group has counted
//! its requests as if the other groups had admitted as many.

use std::sync::Arc;
use std::time::Instant;

use postern_config::wire::{Counts as Message, LimitCounts, MAX_TOLD_KEYS};

use super::rate::{Overflow, Rate};
use super::{Counter, Counters, Counts, lock};

/// Maximum number of keys of one limit whose levels a joining replica gets.
const MAX_LEVELS: usize = 16_384;
/// The room in a message, in keys, that a limit needs for itself.
const HEADING: usize = 2;

/// One stay of this replica in a group.
pub(crate) struct Exchange {
    counters: Arc<Counters>,
    /// The limits and their keys whose levels are still to be told.
    levels: Vec<(u64, Vec<u64>)>,
}

impl Exchange {
    /// Begins a stay. What was due in an earlier one is part of the levels.
    pub(crate) fn new(counters: Arc<Counters>) -> Self {
        counters.shared_rates().iter().filter_map(|(_, it)| it.shared_rate()).for_each(Rate::forget_due);
        Self { counters, levels: Vec::new() }
    }

    /// Makes the next messages tell the levels of the keys that owe the most.
    pub(crate) fn tell_levels(&mut self, now: Instant) {
        let rates = self.counters.shared_rates();
        let heaviest =
            rates.iter().filter_map(|(id, it)| Some((*id, it.shared_rate()?.heaviest(MAX_LEVELS, now))));
        self.levels = heaviest.filter(|(_, keys)| !keys.is_empty()).collect();
    }

    /// Returns the next message, which is empty if there is nothing to tell. What does not fit waits for a later one.
    ///
    /// Fails if so much has waited that requests were lost. The stay has to end then.
    pub(crate) fn outgoing(&mut self, now: Instant) -> Result<Message, Overflow> {
        let (mut limits, mut room) = (Vec::new(), MAX_TOLD_KEYS);
        for (limit, counter) in self.counters.shared_rates() {
            let Some(rate) = counter.shared_rate() else { continue };
            let (keys, requests): (Vec<_>, _) =
                rate.take_due(room.saturating_sub(HEADING))?.into_iter().unzip();
            if !keys.is_empty() {
                room -= HEADING + keys.len();
                limits.push(LimitCounts { limit, keys, requests, ..LimitCounts::default() });
            }
        }
        // Levels come last, since they include the requests above.
        while room > HEADING
            && let Some((limit, mut keys)) = self.levels.pop()
        {
            let counter = self.counters.by_id(limit);
            let Some(rate) = counter.as_deref().and_then(Counter::shared_rate) else { continue };
            let level_keys = keys.split_off(keys.len().saturating_sub(room - HEADING));
            let levels = level_keys.iter().map(|key| rate.level(*key, now)).collect();
            room -= HEADING + level_keys.len();
            limits.push(LimitCounts { limit, level_keys, levels, ..LimitCounts::default() });
            self.levels.extend((!keys.is_empty()).then_some((limit, keys)));
        }
        Ok(Message { limits })
    }

    /// Counts what another replica has told. Limits that this replica does not share are skipped.
    pub(crate) fn incoming(&self, message: &Message, now: Instant) {
        for told in &message.limits {
            let counter = self.counters.by_id(told.limit);
            let Some(rate) = counter.as_deref().and_then(Counter::shared_rate) else { continue };
            told.keys.iter().zip(&told.requests).for_each(|(key, requests)| rate.add(*key, *requests, now));
            told.level_keys.iter().zip(&told.levels).for_each(|(key, level)| rate.raise(*key, *level, now));
        }
    }
}

impl Counters {
    fn by_id(&self, id: u64) -> Option<Arc<Counter>> {
        lock(&self.known).counters.get(&id).cloned()
    }

    fn shared_rates(&self) -> Vec<(u64, Arc<Counter>)> {
        let known = lock(&self.known);
        let shared = known.counters.iter().filter(|(_, counter)| counter.shared_rate().is_some());
        shared.map(|(id, counter)| (*id, Arc::clone(counter))).collect()
    }
}

impl Counter {
    fn shared_rate(&self) -> Option<&Rate> {
        match (&self.counts, &self.group) {
            (Counts::Rate(rate), Some(_)) => Some(rate),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests;
