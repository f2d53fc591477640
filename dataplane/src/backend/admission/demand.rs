//! What a request or a forwarded connection needs of a backend. It follows the versions of the backend while it waits.

use std::net::SocketAddr;
use std::sync::Arc;
use std::thread::{self, ThreadId};

use postern_config::AppProtocol;

use super::key::{Owner, PoolKey};
use crate::backend::Backend;
use crate::backend::endpoints::proxy_protocol::ProxyHeader;
use crate::backend::endpoints::{Drawbacks, Endpoint, InFlight};
use crate::backend::selection::algorithm::KeyHash;
use crate::backend::selection::connects::Connects;
use crate::backend::selection::prefix::Prompt;

/// What a request or a forwarded connection needs.
pub(super) struct Demand {
    pub(super) backend: Arc<Backend>,
    /// The endpoint of `backend` that load balancing has chosen.
    pub(super) chosen: Arc<Endpoint>,
    /// The drawbacks that it had then.
    pub(super) drawbacks: Drawbacks,
    /// Whether a session or a login has chosen it.
    is_pinned: bool,
    hash: Option<KeyHash>,
    pub(super) prompt: Option<Prompt>,
    /// The endpoints that have failed the same request.
    pub(super) failed: Vec<SocketAddr>,
    pub(super) usage: Usage,
    pub(super) worker: ThreadId,
}

/// What a connection is needed for.
pub(in crate::backend) enum Usage {
    Request {
        protocol: AppProtocol,
        /// Whose connections it takes, those of the first if it can.
        owners: Vec<Option<Owner>>,
        /// Excludes idle HTTP/1 connections, and avoids HTTP/2 connections that have other streams.
        is_new: bool,
        /// The two ends of the client's connection, for the PROXY protocol.
        client: SocketAddr,
        local: SocketAddr,
    },
    /// A connection of a TCPRoute or TLSRoute, which needs a new one.
    Forwarding,
}

impl Demand {
    pub(super) fn new(
        backend: Arc<Backend>,
        chosen: InFlight,
        is_pinned: bool,
        connects: &Connects,
        usage: Usage,
    ) -> Self {
        Self {
            backend,
            drawbacks: chosen.drawbacks(&connects.failed),
            // A request that waits is no load of its endpoint.
            chosen: chosen.into_endpoint(),
            is_pinned,
            hash: connects.hash,
            prompt: connects.steering.as_ref().map(|steering| steering.prompt.clone()),
            failed: connects.failed.clone(),
            usage,
            worker: thread::current().id(),
        }
    }

    /// Moves on to the current version of the backend, and to one of its endpoints. Returns `false` if it has none.
    pub(super) fn follow(&mut self) -> bool {
        if !self.backend.is_outdated() {
            return true;
        }
        self.backend = self.backend.current();
        let kept = self.is_pinned.then(|| self.backend.take(self.chosen.address)).flatten();
        self.is_pinned = kept.is_some();
        let Some(chosen) = kept.or_else(|| self.backend.choose_for(self.hash, &self.failed)) else {
            return false;
        };
        (self.drawbacks, self.chosen) = (chosen.drawbacks(&self.failed), chosen.into_endpoint());
        true
    }

    /// Returns the only endpoint that may get it, if a session, a login or a hash has chosen one.
    pub(super) fn fixed_address(&self) -> Option<SocketAddr> {
        (self.is_pinned || self.hash.is_some()).then_some(self.chosen.address)
    }

    pub(super) fn is_request(&self) -> bool {
        matches!(self.usage, Usage::Request { .. })
    }

    /// Returns the endpoints of the IP family of the chosen one, in ascending order. There is at least that one.
    pub(super) fn peers(&self) -> &[Arc<Endpoint>] {
        let [first, other] = self.backend.peer_groups();
        let is_of_other =
            other.first().is_some_and(|peer| peer.address.is_ipv4() == self.chosen.address.is_ipv4());
        if is_of_other { other } else { first }
    }

    /// Returns the reasons not to send it to an endpoint in place of the chosen one.
    pub(super) fn rate(&self, endpoint: &Endpoint) -> Drawbacks {
        let drawbacks = endpoint.drawbacks(&self.failed);
        if self.backend.is_below_floor() { drawbacks.without_health() } else { drawbacks }
    }

    /// Returns the key of a connection to an endpoint.
    pub(super) fn key_at(&self, address: SocketAddr) -> PoolKey {
        match &self.usage {
            Usage::Request { protocol, owners, client, local, .. } => PoolKey {
                address,
                protocol: *protocol,
                tls: self.backend.tls.as_ref().map(|tls| tls.id),
                proxy_header: ProxyHeader::new(&self.backend, *client, *local),
                owner: owners.first().copied().flatten(),
            },
            Usage::Forwarding => {
                PoolKey { address, protocol: AppProtocol::Http1, tls: None, proxy_header: None, owner: None }
            }
        }
    }
}
