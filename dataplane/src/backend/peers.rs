//! What a replica tells the others about its requests to model servers, and what it makes of their messages. No sockets and no clock.
//!
//! Loads are told in full, so that a lost replica leaves nothing behind. Placements are told once: a lost one costs a cache hit.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use foldhash::HashMap;
use postern_common::{TokenBucket, lock};
use postern_config::wire::{Load, SILENCE_TIMEOUT, Traffic};
use prost::Message as _;

use super::Backend;
use super::endpoints::Endpoint;
use super::selection::prefix::{INDEX_ENTRIES, Placements, Prompt, endpoint_id};

/// One stay of this replica among the others. When it is dropped, the replica balances alone.
pub(crate) struct Peers {
    placements: Arc<Placements>,
    sender: u64,
    /// The last loads of each other replica, and when they arrived.
    heard: HashMap<u64, (Instant, Vec<Load>)>,
    /// The backends for which those loads count, with their endpoints that have requests elsewhere.
    counted: HashMap<u64, Vec<Arc<Endpoint>>>,
    /// The last loads of this replica, and when they were told.
    told: (Instant, Vec<Load>),
    /// The place in the index from which a replica that has joined is still to be told.
    untold_entries: usize,
    /// The bytes that the operator has to relay for this replica.
    allowance: TokenBucket,
}

/// The bytes that the operator relays for all replicas in a second, which is a quarter of what it allows a namespace.
const RELAYED_PER_SECOND: u64 = 4 * 1024 * 1024;
/// The bytes that the operator counts for a smaller message.
const LEAST_SIZE: usize = 512;
/// The bytes of a message that loads may take, and those for all the rest. Together they are below the limit of the operator.
const PART_SIZE: usize = 24 * 1024;
/// Unchanged loads are told again after this time, since the others forget them after [`SILENCE_TIMEOUT`].
const REFRESH: Duration = Duration::from_millis(200);
/// The requests of a queue whose waits are told. Later ones have no turn before these have left.
const TOLD_WAITS: usize = 64;

impl Peers {
    /// Begins a stay.
    pub(crate) fn new(placements: Arc<Placements>, now: Instant) -> Self {
        lock(&placements.known).untold = Some(VecDeque::new());
        let per_byte = Duration::from_nanos(1_000_000_000 / RELAYED_PER_SECOND);
        Self {
            placements,
            sender: fastrand::u64(..),
            heard: HashMap::default(),
            counted: HashMap::default(),
            told: (now, Vec::new()),
            untold_entries: INDEX_ENTRIES,
            allowance: TokenBucket::new(RELAYED_PER_SECOND / 4, per_byte, now),
        }
    }

    /// Resolves when there may be something to tell.
    pub(crate) async fn changed(&self) {
        self.placements.changed.notified().await;
    }

    /// Makes the next messages tell the whole index.
    pub(crate) fn tell_index(&mut self) {
        self.untold_entries = 0;
    }

    /// Returns the next message for a group of so many replicas; `None` if there is no news, or the news have to wait.
    pub(crate) fn outgoing(&mut self, present: u32, now: Instant) -> Option<Traffic> {
        self.allowance.refill(now);
        if present < 2 || self.allowance.tokens() <= 0 {
            return None;
        }
        let mut traffic = Traffic { sender: self.sender, loads: self.loads(now), ..Traffic::default() };
        // Each replica has its part of the rate, and each message is copied for all.
        let factor = u64::from(present).pow(2);
        let mut room = PART_SIZE.min(self.allowance.tokens().unsigned_abs().div_ceil(factor) as usize);
        let mut known = lock(&self.placements.known);
        while room > 0
            && let Some(placement) = known.untold.as_mut().and_then(VecDeque::pop_front)
        {
            room = room.saturating_sub(placement.encoded_len());
            traffic.placements.push(placement);
        }
        // Only with a full allowance, so that the index delays no load.
        while self.allowance.is_full()
            && self.untold_entries < INDEX_ENTRIES
            && traffic.entries.len() < room / 8
        {
            traffic.entries.extend(known.index.entry(self.untold_entries));
            self.untold_entries += 1;
        }
        drop(known);
        let is_due =
            traffic.loads != self.told.1 || !traffic.loads.is_empty() && now >= self.told.0 + REFRESH;
        if !is_due && traffic.placements.is_empty() && traffic.entries.is_empty() {
            return None;
        }
        self.told = (now, traffic.loads.clone());
        self.allowance.spend(traffic.encoded_len().max(LEAST_SIZE) as u64 * factor);
        Some(traffic)
    }

    /// Takes over what another replica has told.
    pub(crate) fn incoming(&mut self, traffic: Traffic, now: Instant) {
        let mut known = lock(&self.placements.known);
        for placement in traffic.placements {
            known.record(placement.backend, placement.endpoint, &Prompt(placement.blocks.into()));
        }
        traffic.entries.into_iter().for_each(|entry| known.index.merge(entry));
        drop(known);
        self.heard.insert(traffic.sender, (now, traffic.loads));
        self.count();
    }

    /// Forgets the loads of replicas that have fallen silent.
    pub(crate) fn expire(&mut self, now: Instant) {
        let before = self.heard.len();
        self.heard.retain(|_, (at, _)| now < *at + SILENCE_TIMEOUT);
        if self.heard.len() < before {
            self.count();
        }
    }

    /// Returns the loads of this replica.
    fn loads(&self, now: Instant) -> Vec<Load> {
        let mut ids = Vec::from_iter(lock(&self.placements.known).backends.keys().copied());
        ids.sort_unstable();
        let loads = ids.into_iter().filter_map(|id| {
            let backend = self.backend(id)?;
            let counts = backend.endpoints().iter().map(|it| (it.address, it.in_flight.load(Relaxed)));
            let busy = counts.filter(|(_, count)| *count > 0).map(|(it, count)| (endpoint_id(it), count));
            let (endpoints, requests): (Vec<_>, _) = busy.unzip();
            let waiting = backend.capacity.iter().flat_map(|capacity| capacity.waiting(TOLD_WAITS));
            let waits =
                Vec::from_iter(waiting.map(|since| now.saturating_duration_since(since).as_millis() as u32));
            (!endpoints.is_empty() || !waits.is_empty()).then_some(Load {
                backend: id,
                endpoints,
                requests,
                waits,
            })
        });
        let mut size = 0;
        let fits = |load: &Load| {
            size += load.encoded_len();
            size <= PART_SIZE
        };
        loads.take_while(fits).collect()
    }

    /// Gives endpoints and queues the sums of what the other replicas have told, and lets the requests go on that then can.
    fn count(&mut self) {
        let mut sums: HashMap<u64, (HashMap<u32, u32>, Vec<Instant>)> = HashMap::default();
        sums.extend(self.counted.keys().map(|id| (*id, Default::default())));
        for (at, loads) in self.heard.values() {
            for load in loads {
                let (requests, waiting) = sums.entry(load.backend).or_default();
                for (endpoint, count) in load.endpoints.iter().zip(&load.requests) {
                    let sum = requests.entry(*endpoint).or_default();
                    *sum = sum.saturating_add(*count);
                }
                waiting.extend(
                    load.waits.iter().filter_map(|it| at.checked_sub(Duration::from_millis((*it).into()))),
                );
            }
        }
        for (id, (requests, waiting)) in sums {
            let backend = self.backend(id);
            let mut endpoints = self.counted.remove(&id).unwrap_or_default();
            endpoints.retain(|it| backend.as_ref().and_then(|all| all.find(it.address)).is_none());
            endpoints.extend(backend.iter().flat_map(|backend| backend.endpoints()).cloned());
            endpoints.retain(|endpoint| {
                let count = requests.get(&endpoint_id(endpoint.address)).copied().unwrap_or(0);
                endpoint.elsewhere.store(count, Relaxed);
                count > 0
            });
            if !endpoints.is_empty() || !waiting.is_empty() {
                self.counted.insert(id, endpoints);
            }
            if let Some(servers) = lock(&self.placements.known).backends.get_mut(&id) {
                servers.waiting_elsewhere = waiting;
            }
            backend.iter().flat_map(|backend| &backend.capacity).for_each(|capacity| capacity.reconsider());
        }
    }

    fn backend(&self, id: u64) -> Option<Arc<Backend>> {
        let backend = lock(&self.placements.known).backends.get(&id)?.backend.clone();
        backend.upgrade()
    }
}

impl Drop for Peers {
    fn drop(&mut self) {
        lock(&self.placements.known).untold = None;
        self.heard.clear();
        self.count();
    }
}
