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
/// The number of limits whose requests one message tells, so that each has room for some keys.
const LIMITS_PER_MESSAGE: usize = MAX_TOLD_KEYS / 8;
/// The room for levels in a message is this divided by the square of the replicas that are present, since all of them send to all.
/// With 20 messages a second and 16 bytes a key, the operator then relays 4 MiB a second, which is a quarter of what it allows.
const LEVEL_ROOM: usize = 13_000;
/// The least room for levels, however many replicas there are.
const LEAST_LEVEL_ROOM: usize = HEADING + 4;

/// One stay of this replica in a group.
pub(crate) struct Exchange {
    counters: Arc<Counters>,
    /// The limits and their keys whose levels are still to be told.
    levels: Vec<(u64, Vec<u64>)>,
    /// The ID of the limit that comes first if not all fit into a message.
    turn: u64,
}

impl Exchange {
    /// Begins a stay. What was due in an earlier one is part of the levels.
    pub(crate) fn new(counters: Arc<Counters>) -> Self {
        counters.shared_rates().iter().filter_map(|(_, it)| it.shared_rate()).for_each(Rate::forget_due);
        Self { counters, levels: Vec::new(), turn: 0 }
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
        let (rates, mut due) = (self.counters.shared_rates(), Vec::new());
        for (limit, rate) in rates.iter().filter_map(|(id, it)| Some((*id, it.shared_rate()?))) {
            due.extend(Some((rate.count_due()?, limit, rate)).filter(|(keys, ..)| *keys > 0));
        }
        let is_cut = due.len() > LIMITS_PER_MESSAGE;
        if is_cut {
            // By ID, since positions shift when limits have nothing more to tell.
            due.sort_unstable_by_key(|(_, limit, _)| limit.wrapping_sub(self.turn));
            self.turn = due[LIMITS_PER_MESSAGE].1;
            due.truncate(LIMITS_PER_MESSAGE);
        }
        // Each limit gets an equal part of the room, and what the smaller ones leave goes to the larger ones.
        due.sort_unstable_by_key(|(keys, ..)| *keys);
        for (at, &(_, limit, rate)) in due.iter().enumerate() {
            let part = room / (due.len() - at);
            let (keys, requests): (Vec<_>, _) =
                rate.take_due(part.saturating_sub(HEADING))?.into_iter().unzip();
            if !keys.is_empty() {
                room -= HEADING + keys.len();
                limits.push(LimitCounts { limit, keys, requests, ..LimitCounts::default() });
            }
        }
        // Levels come last, since they include the requests above.
        let present = self.counters.group().share(now).present as usize;
        room = if is_cut { 0 } else { room.min((LEVEL_ROOM / present.pow(2)).max(LEAST_LEVEL_ROOM)) };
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
        Ok(Message { limits, traffic: None })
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
