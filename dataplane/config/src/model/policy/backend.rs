//! The settings that BackendPolicies give a backend, after inheritance. Their `tls` is part of [`crate::Backend`] instead, so that a
//! data plane that does not know it refuses the backend and never falls back to cleartext.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{PolicyName, RequestAttribute, StatusRange};
use crate::model::milliseconds;
use crate::{AppProtocol, BackendKey, RouteKind};

/// The settings of one backend. `None` leaves a setting to the data plane.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct BackendSettings {
    /// The policy that decides each setting, by the name of the setting in the API. It includes `tls`, and only explanations read it.
    pub origins: BTreeMap<String, PolicyName>,
    /// How an endpoint is chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub load_balancing: Option<LoadBalancing>,
    /// When an endpoint is taken out of service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub health: Option<Health>,
    /// What one data plane sends at the same time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<BackendLimits>,
    /// The timeouts and the lifetime of connections.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connection: Option<ConnectionSettings>,
    /// The standby, which gets the traffic of routes while this backend has no ready, healthy endpoint.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fallback: Option<Fallback>,
}

/// The standby of a backend.
///
/// It is a backend of the same [`crate::Config`], with its own endpoints, TLS and settings, even if no route names it. Its own
/// fallback is never followed. A backend with a [`crate::Backend::fault`] fails closed, and does not use its standby.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Fallback {
    /// The standby. Never the backend itself. If the backend has TLS, the standby has TLS too, or else a fault. The same holds for
    /// TLS that verifies the certificate.
    pub backend: BackendKey,
    /// The protocol that the standby speaks, unless the kind of the route decides it.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// Whether its port cannot get HTTP requests, so that only forwarded connections use it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_layer4_only: bool,
}

impl BackendSettings {
    /// Returns whether the algorithm is [`Algorithm::Prefix`], for which the data planes of a Gateway share what they send.
    pub fn balances_by_prefix(&self) -> bool {
        self.load_balancing.as_ref().is_some_and(|balancing| balancing.algorithm == Algorithm::Prefix)
    }
}

impl crate::Config {
    /// Returns the standby of a backend.
    pub fn standby(&self, backend: &BackendKey) -> Option<&BackendKey> {
        Some(&self.backend_settings.get(backend)?.fallback.as_ref()?.backend)
    }

    /// Returns the standby that the HTTP requests of a backendRef can go to. Its own `Credential` is for its backend alone.
    pub fn standby_of(&self, reference: &crate::BackendRef) -> Option<&BackendKey> {
        let fallback = self.backend_settings.get(reference.target.backend()?)?.fallback.as_ref()?;
        let has_credential =
            reference.filters.iter().any(|filter| matches!(filter, crate::Filter::Credential(_)));
        (!fallback.is_layer4_only && !has_credential).then_some(&fallback.backend)
    }
}

impl Fallback {
    /// Returns the protocol for the requests of a route of this kind; `None` if it gets no requests. gRPC always needs HTTP/2.
    pub fn protocol_for(&self, route: RouteKind) -> Option<AppProtocol> {
        (!self.is_layer4_only).then_some(if route == RouteKind::Grpc {
            AppProtocol::H2c
        } else {
            self.protocol
        })
    }
}

/// How an endpoint is chosen.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct LoadBalancing {
    /// The algorithm.
    pub algorithm: Algorithm,
    /// The time in which a new or recovered endpoint reaches its full share. Never with a hash.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub slow_start: Option<Duration>,
    /// How many endpoints share the requests of one hash, if several do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subset_size: Option<u8>,
}

/// A load balancing algorithm.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum Algorithm {
    /// Prefers endpoints with fewer requests in flight.
    #[default]
    LeastRequest,
    /// Takes the endpoints in turn.
    RoundRobin,
    /// Hashes these attributes together. Never empty.
    ConsistentHash(Vec<RequestAttribute>),
    /// Prefers the model server that was sent the beginning of the prompt before, unless it is much busier than the others.
    Prefix,
}

/// When an endpoint is taken out of service.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Health {
    /// The periodic check; `None` if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub active: Option<ActiveCheck>,
    /// The ejection of endpoints whose requests fail.
    pub passive: Ejection,
    /// While a smaller percentage of the endpoints is healthy, all of them get traffic.
    pub min_healthy_percent: u8,
}

/// A periodic check of each endpoint.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ActiveCheck {
    /// The HTTP request. Without it and `grpc`, the check only opens a TCP connection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http: Option<HttpCheck>,
    /// The gRPC call. Never together with `http`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grpc: Option<GrpcCheck>,
    /// The port to check; `None` is that of the endpoint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// The time between two checks of an endpoint.
    #[serde(with = "milliseconds")]
    pub interval: Duration,
    /// The time for one check.
    #[serde(with = "milliseconds")]
    pub timeout: Duration,
    /// The consecutive failed checks that take an endpoint out of service. Never 0.
    pub failures: u32,
    /// The consecutive passed checks that bring it back. Never 0.
    pub successes: u32,
}

/// The GET request of a check.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HttpCheck {
    /// The path, which may have a query.
    pub path: String,
    /// The value of `Host`.
    pub host: String,
    /// The protocol that the checked port speaks.
    pub protocol: AppProtocol,
    /// The status codes that pass. Never empty.
    pub statuses: Vec<StatusRange>,
}

/// The call of `grpc.health.v1.Health/Check` over HTTP/2. Only the status `SERVING` passes.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GrpcCheck {
    /// The service to ask about; empty for the whole server.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub service: String,
    /// The value of `:authority`.
    pub host: String,
}

/// The ejection of endpoints whose requests fail. `None` leaves a value to the data plane.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Ejection {
    /// Whether no endpoint is ever ejected.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_disabled: bool,
    /// The recent failures that eject an endpoint while the others have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failures: Option<u32>,
    /// What counts as a failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<Vec<Failure>>,
    /// How long an endpoint stays ejected before its trial.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub time: Option<Duration>,
    /// The largest percentage of the endpoints that is ejected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_percent: Option<u8>,
}

/// A kind of failure of a request.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
pub enum Failure {
    /// No connection could be made.
    ConnectFailure,
    /// The connection or the stream broke, or the response was invalid.
    Reset,
    /// A timeout expired.
    Timeout,
    /// A response with 502, 503 or 504.
    GatewayError,
    /// A response with any status from 500 to 599.
    ServerError,
}

/// What one data plane sends to a backend at the same time. `None` is no limit.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct BackendLimits {
    /// The most open connections.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connections: Option<u32>,
    /// The most requests in flight.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests: Option<u32>,
    /// The most requests that wait for one of the limits.
    pub pending: u32,
    /// The longest time that a request waits; `None` leaves it to the data plane. Never zero.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub pending_timeout: Option<Duration>,
    /// Whether `connections` and `requests` are counted for each endpoint, rather than for all together.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_per_endpoint: bool,
}

/// The timeouts and the lifetime of connections to a backend. `None` leaves a value to the data plane.
#[derive(Clone, Copy, Debug, Default, Eq, Hash, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct ConnectionSettings {
    /// The time to establish a connection, including TLS. Never zero.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub connect_timeout: Option<Duration>,
    /// How long an unused connection is kept; zero keeps none.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub idle_timeout: Option<Duration>,
    /// The requests after which a connection is no longer reused. Never 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_requests: Option<u32>,
    /// The age after which a connection is no longer reused. Never zero.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub max_age: Option<Duration>,
}
