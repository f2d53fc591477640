//! Chooses the backend for a TCP connection or a UDP session, and records what becomes of it.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use crate::backend::{Backend, KeyHash, Lineage};
use crate::codec::fault::Fault as RequestFault;
use crate::guards::{Chain, Refusal};
use crate::state::{Primary, State, Target};
use crate::telemetry::metrics::Metrics;
use crate::telemetry::report::RuleName;
use postern_config::lingering::replaces;

/// Why a connection ends before both sides have closed it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fault {
    /// The listener has no route for the server name.
    NoRoute,
    /// An AccessPolicy does not admit the address of the client.
    AddressDenied,
    /// An AccessPolicy is invalid or missing.
    InvalidPolicy,
    /// The reference to the chosen backend is invalid, or no backend has a weight.
    InvalidBackend,
    NoEndpoint,
    /// There are too many connections to this endpoint, or to all of them.
    ConnectionLimit,
    /// The backend is at the `limits` of its BackendPolicy, and the connection cannot wait, or has waited for too long.
    BackendLimit,
    /// No endpoint accepts the connection.
    Connect,
    /// An endpoint does not complete the TLS handshake that its backend asks for.
    EndpointTls,
    /// Neither side has sent anything for too long.
    Idle,
    /// One side has reset the connection, or vanished.
    Reset,
}

/// What becomes of a connection.
#[derive(Default)]
pub(super) struct Record {
    pub(super) rule: Option<Arc<RuleName>>,
    pub(super) refusal: Refusal,
    pub(super) backend: Option<Arc<Lineage>>,
    /// The backend of the route, while its standby can still take over.
    primary: Option<Box<Primary>>,
    /// The same, once the connection has turned to the standby.
    pub(super) replaced: Option<Box<Primary>>,
    /// The hash that chooses the endpoint, if the backend has consistent hashing.
    pub(super) hash: Option<KeyHash>,
    pub(super) endpoint: Option<SocketAddr>,
    pub(super) tries: u32,
    pub(super) connect: Option<Duration>,
    /// Bytes that the endpoint has sent.
    pub(super) sent: u64,
}

/// Chooses the route, applies its AccessPolicies, and chooses one of its backends by weight or by the hash of the client.
pub(super) fn choose(
    state: &State,
    listener: &str,
    server_name: &str,
    client: SocketAddr,
    metrics: &Metrics,
    record: &mut Record,
) -> Result<Arc<Backend>, Fault> {
    let route = state.layer4.select(listener, server_name).ok_or(Fault::NoRoute)?;
    record.rule = Some(Arc::clone(&route.action.rule));
    let old = state.lingering.as_ref().and_then(|tables| {
        let old = tables.layer4.select(listener, server_name)?;
        (!replaces(&tables.config, route.rank(), old.rank())).then_some(old)
    });
    let routes = [route].into_iter().chain(old);
    for chain in routes.filter_map(|route| state.guards.chain(listener, route.action.guards.as_deref())) {
        chain.screen(client.ip(), metrics, &mut record.refusal).map_err(|fault| match fault {
            RequestFault::AddressDenied => Fault::AddressDenied,
            _ => Fault::InvalidPolicy,
        })?;
    }
    let (target, hash) = state.choose(&route.action.backends, |it| it, |it| KeyHash::of_client(it, client));
    let Some(Target::Backend(index)) = target else { return Err(Fault::InvalidBackend) };
    record.hash = hash;
    let backend = Arc::clone(state.backend(*index));
    record.backend = Some(Arc::clone(&backend.lineage));
    record.primary = backend.standby.map(|_| Box::new(Primary::new(state, *index)));
    Ok(fall_back(state, client, record).unwrap_or(backend))
}

/// Returns the standby for a connection that has reached no endpoint of its backend, if that gets the traffic by now.
pub(super) fn fall_back(state: &State, client: SocketAddr, record: &mut Record) -> Option<Arc<Backend>> {
    let primary = record.primary.as_ref()?.find(state)?;
    let standby = state.backend(state.active_standby(primary)?);
    record.hash = standby.hashed_attributes().and_then(|attributes| KeyHash::of_client(attributes, client));
    record.backend = Some(Arc::clone(&standby.lineage));
    record.replaced = record.primary.take();
    Some(Arc::clone(standby))
}

/// Returns the AccessPolicies of the current route. Those of a lingering route end no connection that it has admitted.
pub(super) fn guards(state: &State, listener: &str, server_name: &str) -> Option<Arc<Chain>> {
    let route = state.layer4.select(listener, server_name);
    state.guards.chain(listener, route.and_then(|route| route.action.guards.as_deref()))
}

/// Returns the backends that [`choose`] can return.
pub(super) fn backends<'s>(state: &'s State, listener: &str, server_name: &str) -> Vec<&'s Arc<Backend>> {
    let route = state.layer4.select(listener, server_name);
    let targets = route.into_iter().flat_map(|route| route.action.backends.iter());
    let backend = |target: &Target| match target {
        Target::Backend(index) => Some(state.backend(*index)),
        Target::Invalid(_) => None,
    };
    let named = targets.filter_map(backend);
    let standby = |backend: &Backend| Some(state.backend(state.active_standby(backend)?));
    named.flat_map(|backend| [Some(backend), standby(backend)]).flatten().collect()
}

impl Fault {
    /// Returns the reason for logs and metrics, in the words of those for requests.
    pub(super) fn reason(self) -> &'static str {
        match self {
            Self::NoRoute => "no_route",
            Self::AddressDenied => "address_denied",
            Self::InvalidPolicy => "invalid_policy",
            Self::InvalidBackend => "rule_not_served",
            Self::NoEndpoint => "no_endpoint",
            Self::ConnectionLimit => "connection_limit",
            Self::BackendLimit => "backend_limit",
            Self::Connect => "connect",
            Self::EndpointTls => "backend_tls",
            Self::Idle => "idle",
            Self::Reset => "reset",
        }
    }
}
