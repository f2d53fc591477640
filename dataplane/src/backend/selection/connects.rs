//! Counts the connection attempts for a request or a connection, and avoids the endpoints that have refused one.

use std::net::SocketAddr;
use std::sync::Arc;

use super::algorithm::KeyHash;
use super::steering::Steering;
use crate::backend::Backend;
use crate::backend::endpoints::InFlight;

/// The connection attempts for one request or connection. Nothing was sent to an endpoint that refuses, so another one
/// can be tried at once.
pub(crate) struct Connects {
    /// How many endpoints may refuse, and how many have.
    most: usize,
    refusals: usize,
    /// The endpoints that have failed, in that order. They are chosen again only if there is no other.
    pub(crate) failed: Vec<SocketAddr>,
    /// The hash that chooses the endpoint, if the backend has consistent hashing.
    pub(crate) hash: Option<KeyHash>,
    /// What chooses the endpoint, if the backend serves models.
    pub(crate) steering: Option<Arc<Steering>>,
}

/// How many endpoints are tried until one accepts a connection.
pub(super) const MAX_CONNECTS: usize = 3;

impl Connects {
    pub(crate) fn new(backend: &Backend) -> Self {
        let most = match &backend.preference {
            None => backend.endpoints().len().min(MAX_CONNECTS),
            Some(preference) => preference.max_connects(),
        };
        Self { most, refusals: 0, failed: Vec::new(), hash: None, steering: None }
    }

    /// Goes on with a later version of the backend, which may have more endpoints to try.
    pub(in crate::backend) fn follow(&mut self, backend: &Backend) {
        self.most = Self::new(backend).most;
    }

    /// Returns the current version of the backend for another attempt: the endpoint that has failed may have been replaced.
    #[cold]
    pub(crate) fn advance(&mut self, backend: &Arc<Backend>) -> Arc<Backend> {
        let current = backend.current();
        self.follow(&current);
        current
    }

    /// Begins a retry after `endpoint` has failed. Like the first attempt, it may try several endpoints until one accepts.
    pub(crate) fn retry(&mut self, endpoint: SocketAddr) {
        self.refusals = 0;
        self.failed.push(endpoint);
    }

    /// Returns the next endpoint, and whether it is the one that a session or a login has `held`; `None` if the backend has none.
    #[inline]
    pub(crate) fn choose(&self, backend: &Backend, held: Option<SocketAddr>) -> Option<(InFlight, bool)> {
        if let Some(steering) = &self.steering {
            return steering.choose(backend, held, self.hash, &self.failed);
        }
        match held.and_then(|address| backend.take(address)) {
            Some(kept) => Some((kept, true)),
            None => Some((backend.choose_for(self.hash, &self.failed)?, false)),
        }
    }

    /// Records that an endpoint has refused. Returns whether another one may be tried.
    pub(crate) fn refused(&mut self, endpoint: SocketAddr) -> bool {
        let is_over = self.refusals + 1 >= self.most;
        if !is_over {
            self.refusals += 1;
            self.failed.push(endpoint);
        }
        !is_over
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::backend::Endpoint;

    /// An endpoint that does not respond takes longer to fail than others avoid it.
    #[test]
    fn no_endpoint_is_tried_twice_while_there_are_others() {
        let key = "shop/web:80".parse().expect("a key");
        let endpoints = (0..3).map(|n| Arc::new(Endpoint::new(([10, 0, 0, n], 80).into())));
        let backend = Backend::new(&key, endpoints, None, None, None, None);
        for _ in 0..100 {
            let mut connects = Connects::new(&backend);
            let tried: Vec<_> = std::iter::from_fn(|| {
                let endpoint = connects.choose(&backend, None)?.0.address;
                connects.refused(endpoint).then_some(endpoint)
            })
            .collect();
            let last = connects.choose(&backend, None).expect("an endpoint").0.address;
            assert_eq!(tried.iter().chain([&last]).collect::<BTreeSet<_>>().len(), 3, "{tried:?}, {last}");
        }
    }
}
