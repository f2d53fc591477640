//! The compiled configuration that requests read, and the rest of what all workers share.

mod choice;
mod destination;
pub(crate) mod local;
mod primary;
mod process;
mod shared;

use std::collections::{BTreeSet, HashMap};
use std::net::SocketAddr;
use std::sync::Arc;

use http::HeaderMap;
use postern_config::routing::{Layer4Table, ListenerTable, RouteTable};
use postern_config::{AppProtocol, Config, Fault, Port, Retry, Scheme, SharedMap, Timeouts};

pub(crate) use self::destination::Destination;
pub(crate) use self::primary::Primary;
pub use self::process::ProcessBudgets;
pub(crate) use self::shared::Shared;
use crate::backend::persistence::{Persistence, Session, SessionKeys};
use crate::backend::{Backend, BackendIndex, Picker, Weighted};
use crate::codec::RequestHeader;
use crate::filters::traffic::TrafficTable;
use crate::filters::{Filters, PassedFilters};
use crate::guards::limits::LimitTable;
use crate::guards::login::{Jar, Visit};
use crate::guards::{Chain, GuardTable, RuleGuards};
use crate::net::Inbound;
use crate::settings::Settings;
use crate::telemetry::observation::Observer;
use crate::telemetry::report::RuleName;
use crate::telemetry::traces::Tracer;
use crate::tls::{ListenerTls, Termination, TlsId, TlsPort, Validation, Vouched};

/// A compiled configuration. A request loads it once and keeps it until it has passed all steps, so that nothing changes
/// underneath them.
#[derive(Clone, Default)]
pub(crate) struct State {
    pub(crate) table: Arc<RouteTable<Arc<Action>>>,
    /// What requests pass before a rule is selected, by listener. Most listeners have nothing here.
    pub(crate) listener_filters: Arc<ListenerFilters>,
    /// Whether a listener has filters, or routes by model.
    pub(crate) waits_before_routing: bool,
    /// The TrafficPolicies, if there are any.
    pub(crate) traffic: Option<Arc<TrafficTable>>,
    /// The AccessPolicies.
    pub(crate) guards: Arc<GuardTable>,
    /// The RateLimitPolicies, if there are any.
    pub(crate) limits: Option<Arc<LimitTable>>,
    /// The routes of connections that are forwarded as they are.
    pub(crate) layer4: Arc<Layer4Table<Arc<Forwarding>>>,
    /// The tables with the lingering routes, while there are any. The two tables above have only the current routes.
    pub(crate) lingering: Option<Arc<LingeringTables>>,
    pub(crate) tls: Arc<HashMap<u16, TlsPort>>,
    /// Whether any listener offers HTTP/3.
    pub(crate) has_http3: bool,
    /// The ports whose connections are forwarded whatever they carry, each with its listener.
    pub(crate) tcp: Arc<HashMap<u16, Arc<str>>>,
    pub(crate) backends: Box<[Arc<Backend>]>,
    /// Addresses of all endpoints.
    pub(crate) addresses: Addresses,
    pub(crate) session_keys: Arc<SessionKeys>,
    /// Observes requests, for a log template or the metrics of ingress-nginx.
    pub(crate) observer: Option<Arc<Observer>>,
    /// Traces requests, if the configuration wants that.
    pub(crate) tracer: Option<Arc<Tracer>>,
    /// The collector of spans. There is one whenever there is a tracer.
    pub(crate) span_destination: Option<Destination>,
    /// The collector of the access log, if it is exported.
    pub(crate) log_destination: Option<Destination>,
}

/// The current routes together with the [lingering](postern_config::lingering) ones.
pub(crate) struct LingeringTables {
    /// The configuration that the tables are made from.
    pub(crate) config: Arc<Config>,
    pub(crate) table: RouteTable<Arc<Action>>,
    pub(crate) layer4: Layer4Table<Arc<Forwarding>>,
}

/// The addresses of endpoints, each with the TLS settings of backends that it serves, and how many these are.
pub(crate) type Addresses = SharedMap<(SocketAddr, Option<TlsId>), i32>;

/// The filters of listeners, by name.
pub(crate) type ListenerFilters = HashMap<Box<str>, Arc<Filters>>;

/// A compiled rule.
#[derive(Debug)]
pub(crate) struct Action {
    /// The rule's identity.
    pub(crate) rule: Arc<RuleName>,
    pub(crate) behavior: Behavior,
    /// The AccessPolicies that the route and the rule name, if any.
    pub(crate) guards: Option<Box<RuleGuards>>,
    /// Whether it does nothing but redirect to https.
    pub(crate) only_redirects_to_https: bool,
    /// Whether its route only solves ACME challenges.
    pub(crate) solves_challenges: bool,
}

/// What a rule does with a request.
#[derive(Debug)]
pub(crate) enum Behavior {
    /// Applies filters and forwards to one of the backends.
    Forward(Forward),
    /// Responds with 500, because the rule is invalid.
    Fail(Fault),
}

/// The filters and backends of a rule.
#[derive(Debug)]
pub(crate) struct Forward {
    pub(crate) filters: Filters,
    pub(crate) timeouts: Timeouts,
    pub(crate) retry: Option<Retry>,
    /// Whether a filter of the rule or of a backendRef waits for another service.
    pub(crate) may_wait: bool,
    /// The backendRefs by weight. Responds with 500 if none has a weight.
    pub(crate) backends: Weighted<BackendRef>,
}

/// A compiled backendRef.
#[derive(Debug)]
pub(crate) struct BackendRef {
    pub(crate) target: Target,
    pub(crate) protocol: AppProtocol,
    pub(crate) filters: Filters,
    pub(crate) persistence: Option<Arc<Persistence>>,
    /// Whether its own filters add a secret. That is meant for this backend alone, so no standby gets its requests.
    pub(crate) has_credential: bool,
}

/// Where the connections of a route of layer 4 go.
#[derive(Debug)]
pub(crate) struct Forwarding {
    pub(crate) rule: Arc<RuleName>,
    /// The backends by weight. Connections are closed if none has a weight.
    pub(crate) backends: Weighted<Target>,
    /// The AccessPolicies that the route names, if any.
    pub(crate) guards: Option<Box<RuleGuards>>,
}

/// The target of a backendRef.
#[derive(Debug)]
pub(crate) enum Target {
    /// A backend, resolved by [`State::backend`].
    Backend(BackendIndex),
    /// Responds with 500, because the reference is invalid.
    Invalid(Fault),
}

/// The reason why no listener takes a request.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum NoListener {
    /// 404: no listener on the port matches the host.
    NotFound,
    /// 421: the host belongs to another listener than the TLS server name, or the listener has changed and would
    /// no longer accept the certificate or the algorithms of this client.
    Misdirected,
}

impl State {
    /// Returns the listener that takes a request for `host` on a connection.
    ///
    /// Looks up both the host and the TLS server name in the current configuration, so that a connection
    /// older than a change stays usable as long as both lead to the same listener.
    pub(crate) fn listener(
        &self,
        inbound: &Inbound,
        host: &str,
    ) -> Result<&ListenerTable<Arc<Action>>, NoListener> {
        let port = self.table.port(inbound.port).ok_or(NoListener::NotFound)?;
        let listener = port.listener(host).ok_or(NoListener::NotFound)?;
        match (&inbound.tls, self.tls.get(&inbound.port)) {
            (None, None) => Ok(listener),
            (Some(client), Some(tls)) => {
                let server_name = client.server_name.as_deref().unwrap_or_default();
                let is_same = port.listener(server_name).is_some_and(|named| {
                    named.name() == listener.name() || listener.takes_connections_of(named, server_name)
                });
                let is_admitted = is_same && tls.admits(client, listener.name());
                if is_admitted { Ok(listener) } else { Err(NoListener::Misdirected) }
            }
            // A port that switched to TLS must not serve its old cleartext connections, and vice versa.
            _ => Err(NoListener::Misdirected),
        }
    }

    /// Returns the AccessPolicies that cover a rule on a listener; `None` if neither they nor RateLimitPolicies do.
    #[inline]
    pub(crate) fn chain_of_rule(&self, listener: &str, action: &Action) -> Option<Arc<Chain>> {
        (self.guards.chain(listener, action.guards.as_deref()))
            .or_else(|| self.limits.as_ref()?.open_chain(listener, Some(&action.rule)))
    }

    /// Returns the certificate of a connection's client, if the handshake has verified it and its listener still trusts it.
    pub(crate) fn verified_certificate<'a>(&'a self, inbound: &'a Inbound) -> Option<Vouched<'a>> {
        let session = inbound.tls.as_ref()?;
        let (certificate, verified) = (session.certificate.as_ref()?, session.verified_certificate()?);
        let validation = self.validation(inbound).filter(|validation| validation.vouches_for(certificate))?;
        Some(Vouched { certificate: verified, authorities: &validation.authorities })
    }

    /// Returns how the listener of a connection validates clients; `None` if it does not, or is gone.
    pub(crate) fn validation(&self, inbound: &Inbound) -> Option<&Validation> {
        let server_name = inbound.tls.as_ref()?.server_name.as_deref().unwrap_or_default();
        match self.listener_tls(inbound.port, server_name)? {
            (_, ListenerTls::Terminate(termination)) => termination.validation.as_deref(),
            (_, ListenerTls::Passthrough) => None,
        }
    }

    /// Describes a request for a login.
    pub(crate) fn visit(
        &self,
        head: &RequestHeader,
        passed: &PassedFilters<'_>,
        settings: &Settings,
    ) -> Visit {
        let jar = passed.extensions.get::<Jar>().cloned().unwrap_or_default();
        Visit::new(
            head,
            jar,
            passed.arrival.scheme,
            Arc::clone(&self.session_keys),
            settings.limits.head_bytes,
            Arc::clone(&self.guards.config),
        )
    }

    /// Returns the backend at an index.
    pub(crate) fn backend(&self, index: BackendIndex) -> &Arc<Backend> {
        &self.backends[index.0]
    }

    /// Searches all backends for a name. Unlike an index, that is valid in any state.
    pub(crate) fn backend_named(&self, name: &str) -> Option<&Arc<Backend>> {
        self.backends.iter().find(|backend| *backend.name == *name)
    }

    /// Returns the backend of a picker, which may have been compiled for another state.
    pub(crate) fn backend_of(&self, Picker { backend: (name, index), .. }: &Picker) -> Option<&Arc<Backend>> {
        self.backends.get(index.0).filter(|it| *it.name == **name).or_else(|| self.backend_named(name))
    }

    /// Returns the session that a request with these headers belongs to, or a new one; `None` without session persistence. Boxed,
    /// because few requests have one.
    pub(crate) fn session(
        &self,
        backend_ref: &BackendRef,
        backend: &Backend,
        headers: &HeaderMap,
        scheme: Scheme,
    ) -> Option<Box<Session>> {
        let persistence = backend_ref.persistence.as_ref().or(backend.persistence.as_ref())?;
        Some(Box::new(persistence.session(&self.session_keys, backend, headers, scheme)))
    }

    /// Returns whether a listener of the port is for PostgreSQL.
    pub(crate) fn is_postgresql(&self, port: u16, listener: &str) -> bool {
        self.tls.get(&port).is_some_and(|tls| tls.is_postgresql(listener))
    }

    /// Returns the listener for a client that asks for `host`, and what it does; `None` rejects the handshake.
    pub(crate) fn listener_tls(&self, port: u16, host: &str) -> Option<(&Arc<str>, &ListenerTls)> {
        let listener = self.table.port(port)?.listener(host)?;
        let (name, tls) = (listener.name(), self.tls.get(&port)?);
        let of_wildcard = tls.wildcards(name).and_then(|all| all.get(listener.hostname_for(host)?));
        Some((name, of_wildcard.unwrap_or(tls.listener(name)?)))
    }

    /// Returns how TLS is terminated for a client of QUIC that asks for `host`; `None` unless its listener offers HTTP/3.
    pub(crate) fn http3_tls(&self, port: u16, host: &str) -> Option<&Termination> {
        match self.listener_tls(port, host)? {
            (name, ListenerTls::Terminate(termination)) if self.offers_http3(port, name) => Some(termination),
            _ => None,
        }
    }

    /// Returns whether a listener of the port offers HTTP/3.
    pub(crate) fn offers_http3(&self, port: u16, listener: &str) -> bool {
        self.tls.get(&port).is_some_and(|tls| tls.offers_http3(listener))
    }

    /// Returns the ports on which any listener offers HTTP/3.
    pub(crate) fn http3_ports(&self) -> BTreeSet<u16> {
        self.tls.iter().filter(|(_, tls)| tls.has_http3()).map(|(port, _)| *port).collect()
    }

    /// Returns the listener of a UDP port. Nothing tells datagrams apart, so there is only one.
    pub(crate) fn udp_listener(&self, port: Port) -> Option<&Arc<str>> {
        Some(self.table.port(port)?.listener("")?.name())
    }

    /// Returns the listener ports.
    pub(crate) fn ports(&self) -> BTreeSet<Port> {
        self.table.ports().map(|(port, _)| port).collect()
    }

    /// Returns whether the address belongs to an endpoint of any backend with these TLS settings.
    pub(crate) fn has_endpoint(&self, address: SocketAddr, tls: Option<TlsId>) -> bool {
        self.addresses.contains_key(&(address, tls))
    }
}
