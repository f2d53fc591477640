//! The algorithm `Prefix`: sends a prompt to the model server that has its beginning in the cache, unless that one is too busy.
//!
//! It needs only what a proxy sees: which prompts went where, and how many requests are in flight (design/models.md).

mod index;
mod placements;
mod prompt;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::hash::Hasher as _;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Instant;

use postern_common::lock;
use postern_config::wire::Placement;
use siphasher::sip::SipHasher13;

pub(in crate::backend) use self::index::INDEX_ENTRIES;
pub(crate) use self::placements::Placements;
pub(crate) use self::prompt::Prompt;
use self::prompt::size;
use crate::backend::Backend;
use crate::backend::endpoints::Endpoint;
use crate::backend::version::WeakBackend;
use crate::codec::model_request::ModelRequest;

/// The algorithm for one backend.
#[derive(Clone, Debug)]
pub(crate) struct Prefix {
    placements: Arc<Placements>,
    /// The number by which all replicas know the backend.
    backend: u64,
}

/// The placements that wait for the other replicas. Older ones are dropped, which costs only cache hits.
const MAX_UNTOLD: usize = 256;

impl Backend {
    /// Gives it the algorithm `Prefix` if its settings ask for that. `before` is the backend that it replaces.
    pub(crate) fn placing(mut self, placements: &Arc<Placements>, before: &Self) -> Self {
        if !self.settings.as_ref().is_some_and(|settings| settings.balances_by_prefix()) {
            if let Some(prefix) = &before.prefix {
                lock(&placements.known).backends.remove(&prefix.backend);
            }
            return self;
        }
        let backend = id(self.name.as_bytes());
        let mut known = lock(&placements.known);
        let servers = known.backends.entry(backend).or_default();
        servers.backend = WeakBackend::of(before);
        let mut kept = std::mem::take(&mut servers.all);
        let ids = self.endpoints().iter().map(|endpoint| endpoint_id(endpoint.address));
        servers.all = ids.map(|id| (id, kept.remove(&id).unwrap_or_default())).collect();
        self.prefix = Some(Prefix { placements: Arc::clone(placements), backend });
        self
    }
}

impl Prefix {
    /// Returns the prompt of a request body. It is empty if the body has none, so that only load decides.
    pub(crate) fn prompt(&self, body: &[u8]) -> Prompt {
        let key = lock(&self.placements.known).key;
        ModelRequest::scan(body).map(|request| Prompt::new(&request, key)).unwrap_or_default()
    }

    /// Chooses one of these endpoints; `None` if there are none.
    ///
    /// Of those with fewer requests than 1.5 times the mean plus two, the longest match wins if it covers half of the prompt.
    /// Otherwise the least busy endpoint wins, and among equals the one with the emptiest cache.
    pub(in crate::backend) fn choose<'a>(
        &self,
        among: impl Iterator<Item = &'a Arc<Endpoint>>,
        prompt: &Prompt,
    ) -> Option<&'a Arc<Endpoint>> {
        let loads = Vec::from_iter(among.map(|endpoint| (endpoint, endpoint.load_of_gateway())));
        let (count, total) = (loads.len() as u64, loads.iter().map(|(_, load)| load).sum::<u64>());
        let known = lock(&self.placements.known);
        let (matches, servers) = (known.matches(self.backend, prompt), known.backends.get(&self.backend));
        let whole = prompt.size();
        let half =
            (1..=prompt.0.len()).rev().take_while(|blocks| 2 * size(*blocks) >= whole).last().unwrap_or(0);
        let chosen = loads.into_iter().min_by_key(|(endpoint, load)| {
            let id = endpoint_id(endpoint.address);
            let is_within_bound = 2 * load * count < 3 * total + 4 * count;
            let matched = Some(matches(id)).filter(|blocks| is_within_bound && *blocks >= half);
            let missed = servers.and_then(|it| it.all.get(&id)).filter(|_| whole > 0).map(|it| it.missed);
            (Reverse(matched.unwrap_or(0)), *load, missed, fastrand::u32(..))
        });
        chosen.map(|(endpoint, _)| endpoint)
    }

    /// Records that an endpoint gets a request. Returns how many bytes of its prompt the endpoint was sent before.
    pub(crate) fn record(&self, address: SocketAddr, prompt: &Prompt) -> usize {
        self.announce();
        if prompt.0.is_empty() {
            return 0;
        }
        let (backend, endpoint) = (self.backend, endpoint_id(address));
        let mut known = lock(&self.placements.known);
        if let Some(untold) = &mut known.untold {
            if untold.len() >= MAX_UNTOLD {
                untold.pop_front();
            }
            untold.push_back(Placement { backend, endpoint, blocks: prompt.0.to_vec() });
        }
        known.record(backend, endpoint, prompt)
    }

    /// Has the other replicas told at once that the load or the queue has changed.
    pub(in crate::backend) fn announce(&self) {
        self.placements.changed.notify_one();
    }

    /// Returns how many requests in the queues of the other replicas have waited since before an instant.
    pub(in crate::backend) fn waiting_before(&self, since: Instant) -> usize {
        let known = lock(&self.placements.known);
        let waiting = known.backends.get(&self.backend).into_iter().flat_map(|it| &it.waiting_elsewhere);
        waiting.filter(|other| **other < since).count()
    }
}

/// Returns the number by which all replicas know an endpoint.
pub(in crate::backend) fn endpoint_id(address: SocketAddr) -> u32 {
    let ip = match address.ip() {
        IpAddr::V4(ip) => ip.to_ipv6_mapped(),
        IpAddr::V6(ip) => ip,
    };
    (id(&ip.octets()) as u32).wrapping_add(address.port().into())
}

/// Hashes a name. Data planes of different versions have to agree, so the function must never change.
fn id(name: &[u8]) -> u64 {
    let mut hasher = SipHasher13::new();
    hasher.write(name);
    hasher.finish()
}
