//! The configuration of one Gateway as plain data, with one file for each kind of thing in it.

mod access;
mod backend;
mod balancing;
mod certificate;
mod external_auth;
mod filter;
mod hostname;
mod layer4;
mod listener;
mod log_level;
mod milliseconds;
pub mod monitoring;
mod name;
mod own_filter;
mod policy;
mod port;
mod retry;
mod route;
mod session;
mod telemetry;
mod tls;
mod tls_parameters;
mod tracing;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use self::tracing::{AttributeSource, TraceFormat, Tracing, TracingName};
pub use access::*;
pub use backend::{
    AppProtocol, Backend, BackendKey, BackendKind, Endpoint, ExternalHostname, Picker, ProxyProtocol,
};
pub use balancing::{Balancing, IpFamily, PodZones};
pub use certificate::{Certificate, CertificateKey, PrivateKey, SELF_SIGNED};
pub use external_auth::{AuthService, ExternalAuth, GrpcAuthService, HttpAuthService};
pub use filter::*;
pub use hostname::{Hostname, InvalidHostname};
pub use layer4::{Layer4Route, WeightedTarget};
pub use listener::{HTTP_ALPN, Listener, ListenerName, ListenerParts, Protocol, StartTls, listener_set_of};
pub use log_level::LogLevel;
pub use name::{KeyParts, ObjectKey, RouteKind, RouteName};
pub use own_filter::*;
pub use policy::*;
pub use port::{Port, Transport};
pub use retry::{Retry, RetryBudget, RetryConditions};
pub use route::{
    Attachment, BackendRef, Fault, HeaderMatch, PathMatch, Route, RouteMatch, RouteRule, RuleAction, Target,
    Timeouts, ValueMatch,
};
pub use session::{SecretKey, SessionKey, SessionKeyName, SessionPersistence, SessionToken};
pub use telemetry::{
    ACCESS_LOG_FIELDS, AccessLogSettings, CREDENTIAL_HEADERS, LogExport, MetricsSettings, Otlp, SamplingRate,
};
pub use tls::{
    Authority, AuthorityKey, BackendTls, ClientValidation, Http3, Http3Offers, LeafCheck, NoHttp3,
    SubjectAltName, TicketKey, TicketKeys,
};
pub use tls_parameters::{CipherSuite, KeyExchangeGroup, TlsParameters, TlsVersion};

use self::monitoring::{IngressMetrics, RouteOrigin};
use crate::SharedMap;

/// The configuration of one Gateway, as keyed resources.
///
/// Clones share their resources, so a `Config` in which one route changed allocates little more than that route.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Config {
    /// The listeners, by the name that is unique in this Gateway.
    pub listeners: SharedMap<ListenerName, Arc<Listener>>,
    /// Groups that listeners allow beside those in their own list, unless that is empty. Only the channel has any: an older data
    /// plane would refuse a listener with a group that it does not know.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub listener_groups: SharedMap<ListenerName, Arc<Vec<KeyExchangeGroup>>>,
    /// The certificates of the wildcard hosts of Ingresses, by `LISTENER:*.DOMAIN`. A listener prefers them for the server names
    /// that it serves under that hostname. A listener of its own would take the hosts below the wildcard from all routes.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub wildcard_certificates: SharedMap<ListenerName, Arc<Vec<CertificateKey>>>,
    /// The settings of HTTP/3, if it is on. There is one entry at most. [`Self::http3_offers`] says which listeners offer it.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub http3: SharedMap<String, Arc<Http3>>,
    /// The routes that are attached to at least one of the listeners.
    pub routes: SharedMap<RouteName, Arc<Route>>,
    /// The routes that forward connections as they are.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub layer4_routes: SharedMap<RouteName, Arc<Layer4Route>>,
    /// The backends: those that rules refer to, their standbys, and the pickers of InferencePools.
    pub backends: SharedMap<BackendKey, Arc<Backend>>,
    /// Which endpoints to prefer, for the backends whose endpoints are not all equal.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub balancing: SharedMap<BackendKey, Arc<Balancing>>,
    /// The settings that BackendPolicies give backends.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub backend_settings: SharedMap<BackendKey, Arc<BackendSettings>>,
    /// The TrafficPolicies that `listener_policies` and `route_policies` name.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub traffic_policies: SharedMap<PolicyName, Arc<TrafficPolicy>>,
    /// The TrafficPolicies that cover each listener, from those of the Gateway down to its own. No level is empty.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub listener_policies: SharedMap<ListenerName, Arc<Vec<PolicyLevel>>>,
    /// The TrafficPolicies that target routes and their rules.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub route_policies: SharedMap<RouteName, Arc<RoutePolicies>>,
    /// The AccessPolicies that listeners and routes name as their guards.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub access_policies: SharedMap<PolicyName, Arc<AccessPolicy>>,
    /// Where guards cannot see the addresses of clients. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub hidden_clients: SharedMap<String, Arc<HiddenClients>>,
    /// The headers that the rules of a route must not pass on from clients.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub identity_headers: SharedMap<RouteName, Arc<Vec<IdentityHeaders>>>,
    /// The logins of all Gateways whose cookies have a domain.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub domain_logins: SharedMap<PolicyName, Arc<DomainLogin>>,
    /// The RateLimitPolicies that `listener_limits` and `route_limits` name.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub rate_limit_policies: SharedMap<PolicyName, Arc<RateLimitPolicy>>,
    /// The RateLimitPolicies that cover each listener, from those of the Gateway down to its own. No list is empty.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub listener_limits: SharedMap<ListenerName, Arc<Vec<AttachedLimits>>>,
    /// The RateLimitPolicies that target routes and their rules.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub route_limits: SharedMap<RouteName, Arc<RouteLimits>>,
    /// The zones that the data planes are in. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub zones: SharedMap<String, Arc<PodZones>>,
    /// The certificates that the listeners refer to, with their private keys.
    pub certificates: SharedMap<CertificateKey, Arc<Certificate>>,
    /// The authorities that listeners and backends refer to.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub authorities: SharedMap<AuthorityKey, Arc<Authority>>,
    /// The keys of session tokens. Without any, a data plane uses one of its own.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub session_keys: SharedMap<SessionKeyName, Arc<SessionKey>>,
    /// The keys of TLS session tickets. There is one entry at most, and only on the channel: a data plane keeps them apart from the
    /// configuration that it serves and saves.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub ticket_keys: SharedMap<String, Arc<TicketKeys>>,
    /// The settings of traces. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub tracing: SharedMap<TracingName, Arc<Tracing>>,
    /// The level of the data plane's own log. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub log_level: SharedMap<String, Arc<LogLevel>>,
    /// The settings of the access log. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub access_log: SharedMap<String, Arc<AccessLogSettings>>,
    /// The settings of metrics. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub metrics: SharedMap<String, Arc<MetricsSettings>>,
    /// The settings of the metrics of ingress-nginx. There is one entry at most.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub ingress_metrics: SharedMap<String, Arc<IngressMetrics>>,
    /// What the routes of Ingresses were made from, where Postern replaces ingress-nginx.
    #[serde(skip_serializing_if = "SharedMap::is_empty")]
    pub route_origins: SharedMap<RouteName, Arc<RouteOrigin>>,
}

impl Config {
    /// Returns the backends that get spans or the access log.
    pub fn collectors(&self) -> impl Iterator<Item = &BackendKey> {
        let of_logs = self.access_log.values().filter_map(|it| Some(&it.export.as_ref()?.collector));
        self.tracing.values().map(|it| &it.collector).chain(of_logs)
    }
}
