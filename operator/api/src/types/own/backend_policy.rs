//! `BackendPolicy`: how data planes balance over the endpoints of a backend, check them and connect to them.

use kube_derive::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ServiceReference, StatusCodes, TargetSelector, rules, values};
use crate::types::{DescendantSpec, PolicyStatus, PolicyTargetReference, UnknownFields};

/// Settings for a backend. Each setting is inherited as a whole, and a policy for a port takes precedence over one for the
/// Service.
#[derive(Clone, CustomResource, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[kube(
    group = "postern.dev",
    version = "v1alpha1",
    kind = "BackendPolicy",
    root = "BackendPolicyResource",
    plural = "backendpolicies",
    category = "gateway-api",
    category = "postern",
    namespaced,
    status = "PolicyStatus",
    label("gateway.networking.k8s.io/policy", "Direct"),
    doc = "Settings for Services, their ports, ServiceImports, XBackends and InferencePools: load balancing, health checks, limits, connections, a standby, the version of HTTP, and TLS without a CA.",
    crates(kube_core = "kube_core"),
    printcolumn(name = "Target", type_ = "string", json_path = ".spec.targetRefs[*].name")
)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::HAS_TARGET, rules::BACKEND_ENFORCE]))]
pub struct BackendPolicySpec {
    /// The Services, ServiceImports, XBackends and InferencePools that the policy applies to. `sectionName` is the name of a port,
    /// or its number if no port has that name. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::target_refs", extend("x-kubernetes-validations" = [rules::BACKEND_TARGETS]))]
    pub target_refs: Vec<PolicyTargetReference>,
    /// Further targets, selected by their labels in the policy's own namespace. A selector with only `kind` selects all objects
    /// of that kind. A policy needs `targetRefs`, `targetSelectors` or both. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-validations" = [rules::BACKEND_TARGETS]))]
    pub target_selectors: Vec<TargetSelector>,
    /// The settings of this policy that policies for single ports cannot change. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "set"))]
    pub enforce: Vec<BackendSetting>,
    /// How an endpoint is chosen. Default: inherited, or else `Prefix` for an InferencePool and `LeastRequest` for others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub load_balancing: Option<LoadBalancingSettings>,
    /// When an endpoint is taken out of service. Default: inherited, or else failing endpoints are ejected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub health: Option<HealthSettings>,
    /// Limits what each data plane sends to the backend at the same time. A request beyond the limits waits if `pending` has
    /// room, and otherwise gets 503. Default: inherited, or else no limits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limits: Option<BackendLimitSettings>,
    /// The timeouts and the lifetime of connections to the backend. Default: inherited, or else the data plane's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub connection: Option<BackendConnectionSettings>,
    /// TLS to a backend whose certificate no CA vouches for. A BackendTLSPolicy for the same port takes precedence. Default:
    /// inherited, or else none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<UnverifiedTlsSettings>,
    /// The version of HTTP.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<BackendHttpVersion>,
    /// A standby Service, ServiceImport or XBackend, which gets the traffic of routes while the target has no ready, healthy
    /// endpoint. It keeps its own TLS and other settings, but its own `fallback` is not followed. A target with TLS needs a standby
    /// with TLS, which must be verified or pinned if that of the target is. Default: inherited, or else none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fallback: Option<ServiceReference>,
    /// Fields of a newer API.
    #[serde(flatten)]
    #[schemars(skip)]
    pub unknown: UnknownFields,
}

/// A setting of a BackendPolicy.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum BackendSetting {
    /// `loadBalancing`
    LoadBalancing,
    /// `health`
    Health,
    /// `limits`
    Limits,
    /// `connection`
    Connection,
    /// `tls`
    Tls,
    /// `protocol`
    Protocol,
    /// `fallback`
    Fallback,
}

/// The version of HTTP that the backend speaks. `HTTP2` is h2c, or h2 if the backend has TLS. GRPCRoutes always use HTTP/2. Default:
/// inherited, or else the `appProtocol` of the port or the `protocol` of the XBackend decides.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum BackendHttpVersion {
    /// HTTP/1.1
    #[serde(rename = "HTTP1")]
    Http1,
    /// HTTP/2
    #[serde(rename = "HTTP2")]
    Http2,
}

/// How an endpoint is chosen.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::HASH_ON, rules::SLOW_START]))]
pub struct LoadBalancingSettings {
    /// The algorithm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub algorithm: Option<BalancingAlgorithm>,
    /// The request attributes that `ConsistentHash` hashes together, such as `client.address` or `http.request.header.x-user`.
    /// They are the same as in `setHeaders` of an HTTPFilter. A request that has none of them is balanced by `LeastRequest`.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::attributes")]
    pub hash_on: Vec<String>,
    /// The time in which a new or recovered endpoint reaches its full share. It cannot be set with `ConsistentHash`. Default:
    /// off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub slow_start: Option<String>,
    /// With `ConsistentHash`, the number of endpoints that share the requests of one key. Default: `1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 16))]
    pub subset_size: Option<u8>,
}

/// `LeastRequest` prefers endpoints with fewer requests in flight. `RoundRobin` takes them in turn. `ConsistentHash` sends
/// requests with the same `hashOn` attributes to the same endpoint. `Prefix` prefers the model server that was sent the beginning
/// of the prompt before, unless it is much busier than the others, and balances TCP and UDP by load. Default: `LeastRequest`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum BalancingAlgorithm {
    /// Fewer requests in flight
    LeastRequest,
    /// In turn
    RoundRobin,
    /// By a hash of the request
    ConsistentHash,
    /// By the beginning of the prompt
    Prefix,
}

/// When an endpoint is taken out of service.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HealthSettings {
    /// Checks each endpoint periodically. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub active: Option<ActiveHealthCheck>,
    /// Tunes the ejection of endpoints whose requests fail. Default: on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passive: Option<PassiveHealthCheck>,
    /// If a smaller share of the endpoints is healthy, such as `30%`, all endpoints get traffic. Default: only if none is
    /// healthy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::share")]
    pub min_healthy: Option<String>,
}

/// A periodic check. Without `http` and `grpc`, it opens a TCP connection.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_CHECK]))]
pub struct ActiveHealthCheck {
    /// Sends a GET request, over HTTP/2 if the port's `appProtocol` is `kubernetes.io/h2c`. Default: the check only opens a TCP
    /// connection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http: Option<HttpHealthCheck>,
    /// Calls `grpc.health.v1.Health/Check` over HTTP/2, and passes for the status `SERVING`. `{}` turns it on. It cannot be set
    /// together with `http`. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grpc: Option<GrpcHealthCheck>,
    /// The port of the endpoint that is checked. Default: the port that gets the traffic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<u16>,
    /// The time between checks, at least `1s`. Default: `5s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration", extend("x-kubernetes-validations" = [rules::INTERVAL]))]
    pub interval: Option<String>,
    /// The time for one check. Default: `1s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub timeout: Option<String>,
    /// The consecutive failed checks that take an endpoint out of service. Default: `3`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub failures: Option<u32>,
    /// The consecutive passed checks that bring it back. Default: `2`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub successes: Option<u32>,
}

/// The request of a health check.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpHealthCheck {
    /// The path. Default: `/`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::request_target")]
    pub path: Option<String>,
    /// The `Host` header. Default: the DNS name of the backend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::authority")]
    pub host: Option<String>,
    /// The status codes that pass. Default: `200-399`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::statuses")]
    pub statuses: Vec<StatusCodes>,
}

/// The call of a gRPC health check.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct GrpcHealthCheck {
    /// The name of the service to ask about, such as `shop.Orders`. Default: the server as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub service: Option<String>,
}

/// The ejection of endpoints whose requests fail.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PassiveHealthCheck {
    /// `false` never ejects an endpoint for its failed requests. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// The recent failures that eject an endpoint while the others have none. Default: `8`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub failures: Option<u32>,
    /// What counts as a failure. `GatewayError` is a response with 502, 503 or 504, and `ServerError` one with any 5xx status.
    /// `Reset` is a broken connection or stream, or an invalid response. Default: failed and broken connections, timeouts, gRPC
    /// server errors, and 5xx responses other than 501 and 505.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 5), extend("x-kubernetes-list-type" = "set"))]
    pub count: Option<Vec<FailureKind>>,
    /// How long an endpoint stays ejected before it gets a trial request. Default: from `2s`, growing to `30s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub eject: Option<String>,
    /// The largest share of the endpoints that is ejected, rounded down: `30%` of three endpoints is none. Default: `50%`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::share")]
    pub max_ejected: Option<String>,
}

/// A kind of failure of a request.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum FailureKind {
    /// No connection could be made
    ConnectFailure,
    /// The connection or stream broke, or the response was invalid
    Reset,
    /// A timeout expired
    Timeout,
    /// A response with 502, 503 or 504
    GatewayError,
    /// A response with any status from 500 to 599
    ServerError,
}

/// Limits of one data plane. A request beyond them waits if `pending` has room, and otherwise gets 503.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BackendLimitSettings {
    /// The most open connections. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub connections: Option<u32>,
    /// The most requests in flight. With the algorithm `Prefix` and `per: Endpoint`, the requests of all replicas of the Gateway
    /// count together, and wait in one queue. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub requests: Option<u32>,
    /// The most requests that wait for one of these limits. Default: `1024`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 1_000_000))]
    pub pending: Option<u32>,
    /// How long a request may wait for one of these limits. After that, it gets 503. Default: as long as its timeouts allow,
    /// and the connect timeout for a connection of a TCPRoute or TLSRoute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub pending_timeout: Option<String>,
    /// What `connections` and `requests` are counted for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per: Option<LimitScope>,
}

/// What `connections` and `requests` are counted for: `Backend` counts all endpoints of one port together, and `Endpoint`
/// each by itself. Default: `Backend`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum LimitScope {
    /// All endpoints together
    Backend,
    /// Each endpoint
    Endpoint,
}

/// The timeouts and the lifetime of connections.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BackendConnectionSettings {
    /// The time to establish a connection, including TLS. Default: `dataPlane.timeouts.connect` of the PosternParameters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub connect_timeout: Option<String>,
    /// How long an unused connection is kept. `0s` keeps none. Default: `60s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub idle_timeout: Option<String>,
    /// The requests after which a connection is no longer reused. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub max_requests: Option<u32>,
    /// The age after which a connection is no longer reused. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub max_age: Option<String>,
}

/// TLS without a CA.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::FINGERPRINTS]))]
pub struct UnverifiedTlsSettings {
    /// How the certificate is checked. `Pinned` accepts only the certificates in `fingerprints`. `None` accepts any certificate,
    /// which does not protect against an attacker on the network.
    pub verify: CertificateCheck,
    /// For `Pinned`: the SHA-256 fingerprints of the accepted certificates in hexadecimal, with or without colons. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::fingerprints")]
    pub fingerprints: Vec<String>,
    /// The server name (SNI). Default: the DNS name of the backend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::hostname")]
    pub hostname: Option<String>,
    /// The groups that the backend is offered for the key exchange, in order of preference. `X25519MLKEM768` is post-quantum.
    /// Default: `[X25519, P-256, P-384]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "set"))]
    pub groups: Vec<TlsGroup>,
}

/// A group for the key exchange of TLS.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum TlsGroup {
    /// X25519 together with ML-KEM-768, for TLS 1.3
    #[serde(rename = "X25519MLKEM768")]
    X25519MlKem768,
    /// Curve25519
    X25519,
    /// secp256r1
    #[serde(rename = "P-256")]
    P256,
    /// secp384r1
    #[serde(rename = "P-384")]
    P384,
}

/// How the certificate of a backend is checked.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum CertificateCheck {
    /// By fingerprint
    Pinned,
    /// Not at all
    None,
}

impl DescendantSpec for BackendPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }

    fn target_selectors(&self) -> &[TargetSelector] {
        &self.target_selectors
    }
}
