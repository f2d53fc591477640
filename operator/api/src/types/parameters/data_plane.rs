//! The settings of the data plane itself.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{LogLevel, Quantity, schema};

/// The data plane in the pods.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DataPlaneParameters {
    /// The number of worker threads. By default it is the CPU request of `pod.resources` rounded up and at least 2, or else
    /// the CPU limit rounded up, or else 8; and never more than the cores of the node or the limit allow.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 256))]
    pub workers: Option<i32>,
    /// The port for probes and metrics, which no listener can have; 15021 by default. Istio's sidecar needs the ports from 15000
    /// to 15090 for itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub admin_port: Option<i32>,
    /// The access log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_log: Option<AccessLog>,
    /// Deprecated: use `telemetry.logLevel`, which wins if one object sets both.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::log_level")]
    pub log_level: Option<LogLevel>,
    /// How long a pod keeps accepting connections after it is told to stop, in seconds. It has to cover the time that the load
    /// balancer needs to drop a pod. The default is 45 for a Service of type LoadBalancer, and 3 for others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600))]
    pub shutdown_delay_seconds: Option<i32>,
    /// How long open requests may take when a pod stops or a listener's port is removed, in seconds; 10 by
    /// default. For a pod, this time begins after `shutdownDelaySeconds`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 3600))]
    pub drain_seconds: Option<i32>,
    /// The maximum number of client connections per pod; as many as its file descriptors allow by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub connections: Option<i32>,
    /// The maximum number of connections per client and pod; unlimited by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub connections_per_client: Option<i32>,
    /// Networks of trusted proxies in front of the Gateway, such as 10.0.0.0/8. Their `X-Forwarded-*` and
    /// `Forwarded` headers are kept; those of other clients are replaced. They alone may use the PROXY protocol.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 64), regex(pattern = r"^[0-9A-Fa-f:.]+/[0-9]{1,3}$")))]
    pub trusted_proxies: Option<Vec<String>>,
    /// Requires the PROXY protocol (version 1 or 2), by which load balancers tell the address of the client.
    /// Connections from others than `trustedProxies`, and those without a valid header, are refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy_protocol: Option<ProxyProtocolParameters>,
    /// Where the client's address in logs, traces and authorization requests comes from; the connection by default. It is
    /// replaced as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_address: Option<ClientAddressParameters>,
    /// Gives each request an ID, which backends, clients and the access log get. Requests have none by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_id: Option<RequestIdParameters>,
    /// What backends get of a verified client certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_client_certificate: Option<ForwardClientCertificate>,
    /// Whether header names keep their case between HTTP/1 clients and HTTP/1 backends; false by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preserve_header_case: Option<bool>,
    /// Whether gRPC-Web calls on GRPCRoutes are translated to gRPC; false by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grpc_web: Option<bool>,
    /// Time limits for clients, backends and other services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<TimeoutParameters>,
    /// The maximum number of concurrent streams of an HTTP/2 client connection; 100 by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 10_000))]
    pub streams_per_connection: Option<i32>,
    /// The maximum size of a request head in bytes, with its URL and all headers; 65536 by default. Larger requests get 431.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1024, max = 1_048_576))]
    pub max_head_bytes: Option<i32>,
    /// How much memory request bodies may take that are kept for authorization, retries and mirrors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub buffered_bodies: Option<BufferedBodiesParameters>,
}

/// Where the PROXY protocol is required.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ProxyProtocolParameters {
    /// The listener ports that require it; all by default, and none if the list is empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(range(min = 1, max = 65535)))]
    pub ports: Option<Vec<i32>>,
    /// Whether those ports also accept connections without a header, from anybody; false by default. Only `trustedProxies`
    /// may send one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// The access log on standard output; `JSON` by default.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum AccessLog {
    /// One JSON object per request
    #[serde(rename = "JSON")]
    Json,
    /// No access log
    None,
}

/// Time limits, each a duration such as 500ms, 30s or 1h30m.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TimeoutParameters {
    /// How long a client connection may stay without a request; 60s by default. For connections of `trustedProxies` the
    /// default is 620s, unless `connections` or `connectionsPerClient` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub keep_alive: Option<String>,
    /// How long a client may take to send more of a request body, or to take more of a response; 60s by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub client_idle: Option<String>,
    /// How long a backend may take to read more of a request, or to send more of a response; 60s by default, and 0s for no
    /// limit. The `timeouts` of a rule replace it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::duration")]
    pub backend_idle: Option<String>,
    /// How long WebSockets, other upgraded connections, gRPC calls and connections of TCPRoutes and TLSRoutes may be silent;
    /// 1h by default, and 0s for no limit. The `timeouts` of a rule can extend it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::duration")]
    pub tunnel_idle: Option<String>,
    /// How long connecting to an endpoint may take, and then the TLS handshake; 5s by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub connect: Option<String>,
    /// How long an authorization service may take to decide on a request; 10s by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub callout: Option<String>,
    /// How long a UDP session may stay without a datagram; 60s by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub udp_session: Option<String>,
}

/// Where the client's address comes from.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "has(self.hops) == (has(self.from) && self.from == 'Hops')", "message": "hops must be set if from is Hops, and only then" },
]))]
pub struct ClientAddressParameters {
    /// The source of the address.
    pub from: ClientAddressSource,
    /// With `from: Hops`, the number of proxies in front of the Gateway that add to `X-Forwarded-For`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 255))]
    pub hops: Option<i32>,
}

/// `Connection` is the peer, or the address in its PROXY protocol header. `TrustedProxies` is the last address in
/// `X-Forwarded-For` that is not in `trustedProxies`. `Hops` is the address that is `hops` from the end of that header.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ClientAddressSource {
    /// The connection
    Connection,
    /// `X-Forwarded-For`, by the networks of proxies
    TrustedProxies,
    /// `X-Forwarded-For`, by the number of proxies
    Hops,
}

/// The ID of each request.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RequestIdParameters {
    /// The header that carries it; x-request-id by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256), regex(pattern = r"^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$"))]
    pub header: Option<String>,
}

/// What backends get of a verified client certificate, in the headers of RFC 9440: nothing (`None`, the default), `Client-Cert`
/// (`Leaf`), or also `Client-Cert-Chain` (`Chain`).
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ForwardClientCertificate {
    /// No header
    None,
    /// `Client-Cert`
    Leaf,
    /// `Client-Cert` and `Client-Cert-Chain`
    Chain,
}

/// The memory for request bodies, each an amount such as 32Mi.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BufferedBodiesParameters {
    /// For one client connection; 32Mi by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub per_connection: Option<Quantity>,
    /// For all connections of a pod; by default 256Mi, or a quarter of its memory limit if that is less.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub total: Option<Quantity>,
}
