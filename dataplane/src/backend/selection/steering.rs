//! What decides the endpoint of a request to model servers: the list of a picker, or else the prompt.

use std::net::SocketAddr;

use super::algorithm::KeyHash;
use super::prefix::{Prefix, Prompt};
use crate::backend::Backend;
use crate::backend::endpoints::InFlight;
use crate::telemetry::metrics::Metrics;

/// All attempts of one request share it.
#[derive(Default)]
pub(crate) struct Steering {
    pub(crate) prompt: Prompt,
    /// The endpoints that a picker has named, in its order.
    pub(crate) picked: Vec<SocketAddr>,
    /// Whether no other endpoint may get the request once those have failed.
    pub(crate) is_binding: bool,
    /// The algorithm of the backend, whose other replicas wait for the end of the request.
    pub(crate) prefix: Option<Prefix>,
}

impl Steering {
    /// Returns the next endpoint, and whether no other may take its place; `None` if there is none. `held` is that of a session.
    #[cold]
    pub(super) fn choose(
        &self,
        backend: &Backend,
        held: Option<SocketAddr>,
        hash: Option<KeyHash>,
        failed: &[SocketAddr],
    ) -> Option<(InFlight, bool)> {
        let untried = self.picked.iter().copied().filter(|address| !failed.contains(address));
        let wanted = untried.chain(held.filter(|_| self.picked.is_empty())).find_map(|it| backend.take(it));
        if wanted.is_some() || !self.is_binding {
            let by_prompt = || Some((backend.choose_for_prompt(&self.prompt, hash, failed)?, false));
            return wanted.map(|endpoint| (endpoint, true)).or_else(by_prompt);
        }
        let listed = self.picked.iter().filter_map(|address| backend.find(*address));
        Some((InFlight::new(listed.min_by_key(|endpoint| endpoint.drawbacks(failed))?.clone()), true))
    }

    /// Records that an endpoint of a backend gets the request.
    #[cold]
    pub(crate) fn record(&self, backend: &Backend, endpoint: SocketAddr, metrics: &Metrics) {
        if let Some(prefix) = &backend.prefix {
            metrics.placed(&backend.name, self.prompt.size(), prefix.record(endpoint, &self.prompt));
        }
    }
}

impl Drop for Steering {
    fn drop(&mut self) {
        self.prefix.iter().for_each(Prefix::announce);
    }
}
