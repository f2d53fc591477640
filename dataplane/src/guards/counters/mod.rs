//! The counts of rate limits, which outlive configurations, and what the replicas of a Gateway tell each other about them.

mod concurrency;
mod exchange;
mod group;
mod rate;
mod table;
#[cfg(test)]
mod tests;

use std::hash::{BuildHasher, Hasher, RandomState};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use foldhash::HashMap;
use postern_common::lock;
use postern_config::{Config, Limit, PolicyName, Quota, RateLimitPolicy, SharedMap, lingering};
use siphasher::sip::SipHasher13;

use self::concurrency::InProgress;
pub(crate) use self::concurrency::Permit;
pub(crate) use self::exchange::Exchange;
pub(crate) use self::group::{Group, Share};
use self::rate::Rate;

/// The counters of all limits of a data plane.
pub(crate) struct Counters {
    group: Arc<Group>,
    /// The key of hashes that never leave this process.
    own_key: [u64; 2],
    known: Mutex<Known>,
}

#[derive(Default)]
struct Known {
    policies: SharedMap<PolicyName, Arc<RateLimitPolicy>>,
    /// By [`id`].
    counters: HashMap<u64, Arc<Counter>>,
}

/// The counts of one limit, for all of its keys.
pub(crate) struct Counter {
    quota: Quota,
    max_keys: u32,
    /// The other replicas, if the limit is for all of them together.
    group: Option<Arc<Group>>,
    own_key: [u64; 2],
    counts: Counts,
}

enum Counts {
    Rate(Box<Rate>),
    Concurrent(u32, Arc<InProgress>),
}

/// The decision about one request.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct Verdict {
    /// Whether the request is within the limit, and was counted.
    pub(crate) is_admitted: bool,
    /// The number of further requests that would be admitted now.
    pub(crate) remaining: u32,
    /// The time until the key has its whole burst again.
    pub(crate) reset: Duration,
    /// The time until a request is admitted; zero if this one was.
    pub(crate) retry_after: Duration,
}

/// Hashes the parts of a key. Clients cannot predict the result, so they cannot aim at the count of another client.
#[derive(Clone)]
pub(crate) struct KeyHasher(SipHasher13);

impl KeyHasher {
    fn new([first, second]: [u64; 2]) -> Self {
        Self(SipHasher13::new_with_keys(first, second))
    }

    /// Adds a part. Different lists of parts are different input, even if they join to the same bytes.
    pub(crate) fn write(&mut self, part: &[u8]) {
        self.0.write(&(part.len() as u64).to_le_bytes());
        self.0.write(part);
    }

    /// Returns the hash of the parts so far.
    pub(crate) fn finish(&self) -> u64 {
        self.0.finish()
    }
}

impl Default for Counters {
    fn default() -> Self {
        // The standard library seeds this from the operating system.
        let random = RandomState::new();
        let own_key = [random.hash_one(0), random.hash_one(1)];
        Self { group: Arc::new(Group::new(own_key)), own_key, known: Mutex::default() }
    }
}

impl Counters {
    /// Returns the replicas that share the limits.
    pub(crate) fn group(&self) -> &Group {
        &self.group
    }

    /// Takes the shared key from a configuration, and forgets the limits that it no longer has. Their memory is freed with the last
    /// request that uses them.
    pub(crate) fn follow(&self, config: &Config) {
        if let Some(key) = config.session_keys.values().find(|key| key.is_current) {
            self.group.derive_key(&key.secret);
        }
        let Known { policies, counters } = &mut *lock(&self.known);
        for change in policies.changes(&config.rate_limit_policies) {
            // Counting goes on while a policy lingers.
            let name = lingering::original(change.key);
            let versions = [name.to_owned(), lingering::of_policy(name)];
            let current = versions.iter().filter_map(|version| config.rate_limit_policies.get(version));
            let stays = |name| current.clone().flat_map(|it| &it.limits).any(|limit| limit.name == name);
            for limit in change.old.iter().flat_map(|old| &old.limits).filter(|it| !stays(it.name.as_str())) {
                counters.remove(&id(change.key, limit));
            }
        }
        *policies = config.rate_limit_policies.clone();
    }

    /// Returns the counter of a limit. After an edit of its numbers, each key has used as many requests as before, up to the new
    /// burst. After a change of its scope, or between a rate and concurrency, counting starts anew.
    pub(crate) fn counter(&self, policy: &PolicyName, limit: &Limit, is_shared: bool) -> Arc<Counter> {
        let (id, mut known) = (id(policy, limit), lock(&self.known));
        let before = known.counters.get(&id).filter(|it| it.group.is_some() == is_shared);
        if let Some(same) = before.filter(|it| (it.quota, it.max_keys) == (limit.quota, limit.max_keys)) {
            return Arc::clone(same);
        }
        let group = is_shared.then(|| Arc::clone(&self.group));
        let counts = match (limit.quota, before.map(|it| &it.counts)) {
            (Quota::Concurrent(max), Some(Counts::Concurrent(_, counts))) => {
                Counts::Concurrent(max, Arc::clone(counts))
            }
            (Quota::Concurrent(max), _) => Counts::Concurrent(max, Arc::default()),
            (Quota::Rate { requests, per, burst }, before) => {
                let rate = Rate::new((requests, per, burst), limit.max_keys, self.group.clock, group.clone());
                if let Some(Counts::Rate(before)) = before {
                    rate.inherit(before, Instant::now());
                }
                Counts::Rate(Box::new(rate))
            }
        };
        let (quota, max_keys) = (limit.quota, limit.max_keys);
        let counter = Arc::new(Counter { quota, max_keys, group, own_key: self.own_key, counts });
        known.counters.insert(id, Arc::clone(&counter));
        counter
    }
}

impl Counter {
    /// Returns a hasher for a key. Do not keep it beyond a request: the key of shared limits is rotated.
    pub(crate) fn key(&self) -> KeyHasher {
        KeyHasher::new(match (&self.group, &self.counts) {
            (Some(group), Counts::Rate(_)) => group.key(),
            _ => self.own_key,
        })
    }

    /// Counts a request against a rate, unless it is over the limit. A limit on concurrency admits it.
    pub(crate) fn take(&self, key: u64, now: Instant) -> Verdict {
        match &self.counts {
            Counts::Rate(rate) => rate.take(key, now),
            Counts::Concurrent(remaining, _) => Verdict {
                is_admitted: true,
                remaining: *remaining,
                reset: Duration::ZERO,
                retry_after: Duration::ZERO,
            },
        }
    }

    /// Undoes a [`Self::take`] that admitted a request.
    pub(crate) fn give_back(&self, key: u64) {
        if let Counts::Rate(rate) = &self.counts {
            rate.give_back(key);
        }
    }

    /// Counts a request as in progress until the permit is dropped; `None` if the key has too many. A shared limit is divided among
    /// the replicas, rounded up. A limit on a rate admits every request.
    pub(crate) fn enter(&self, key: u64) -> Option<Permit> {
        let Counts::Concurrent(max, counts) = &self.counts else { return Some(Permit::default()) };
        counts.enter(key, max.div_ceil(self.group.as_ref().map_or(1, |group| group.replicas())))
    }
}

/// Returns the number by which all replicas know a limit.
fn id(policy: &PolicyName, limit: &Limit) -> u64 {
    let mut hasher = KeyHasher::new([0; 2]);
    hasher.write(lingering::original(policy).as_bytes());
    hasher.write(limit.name.as_bytes());
    hasher.finish()
}
