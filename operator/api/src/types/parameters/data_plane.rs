//! The settings of the data plane itself.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{LogLevel, Quantity, schema};
use crate::pattern;

/// The settings of ingress-nginx for the headers of requests.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct IngressHeadersParameters {
    /// Lets trusted proxies name the scheme, the host and the port in `X-Forwarded-*`. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub use_forwarded_headers: Option<bool>,
    /// Gives a request without `X-Request-ID` one of 32 hexadecimal digits. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub generate_request_id: Option<bool>,
    /// Counts names with underscores as valid. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enable_underscores: Option<bool>,
    /// Removes headers whose names have other characters than letters, digits and `-`. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ignore_invalid: Option<bool>,
    /// Believes the headers of `trustedProxies` only on hosts that no route can serve. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust_only_for_ingresses: Option<bool>,
    /// The number that `X-Forwarded-Port` has for port 80, like `--http-port` of ingress-nginx. Default: that of the listener.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub http_port: Option<i32>,
}

/// The data plane in the pods.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DataPlaneParameters {
    /// The number of worker threads. Unless you set it, there are never more workers than the node has cores, or than the CPU
    /// limit rounded up. Default: the CPU request in `pod.resources` rounded up and at least `2`, or else the CPU limit rounded
    /// up, or else `8`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 256))]
    pub workers: Option<i32>,
    /// The port for health probes and metrics. A listener on this port is not accepted. To run with Istio's sidecar, choose a
    /// port outside of the range from 15000 to 15090. Default: `15021`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub admin_port: Option<i32>,
    /// A second port for metrics, which is named `metrics` in the pods. A listener on this port is not accepted. The number of
    /// `adminPort` turns it off. Default: none, or that of ingress-nginx where Postern replaces it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub metrics_port: Option<i32>,
    /// The access log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_log: Option<AccessLog>,
    /// Deprecated: use `telemetry.logLevel`, which takes precedence if one object sets both. A lock on either field covers both.
    /// Default: `Info`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::log_level")]
    pub log_level: Option<LogLevel>,
    /// How long a pod keeps accepting connections after SIGTERM, in seconds. Set it above the time that your load balancer needs
    /// to remove a pod. Default: `45` for a Service of type LoadBalancer or with `existingService`, and otherwise `3`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600))]
    pub shutdown_delay_seconds: Option<i32>,
    /// How long open requests may take to finish when a pod stops or a listener's port is removed, in seconds. After that they
    /// are aborted, whatever their timeouts are. For a stopping pod, this time begins after `shutdownDelaySeconds`. Default:
    /// `60`, and `240` for a Gateway that replaces ingress-nginx. With host ports or the strategy `Recreate` it is `10`, because
    /// the next pod has to wait.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 3600))]
    pub drain_seconds: Option<i32>,
    /// The maximum number of client connections per pod. Further connections are closed at once. Default: about half of the pod's
    /// limit on open files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub connections: Option<i32>,
    /// The maximum number of connections per pod from one client address, or from one /64 network for IPv6. Further connections
    /// are closed at once. Default: no separate limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub connections_per_client: Option<i32>,
    /// The networks of trusted proxies in front of the Gateway, such as `10.0.0.0/8`. Forwarding headers such as
    /// `X-Forwarded-For` are kept only if these proxies send them, and are removed or replaced otherwise. Only these proxies may
    /// use the PROXY protocol. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 64), regex(pattern = pattern::NETWORK.text)))]
    pub trusted_proxies: Option<Vec<String>>,
    /// Requires a PROXY protocol header (version 1 or 2), in which a load balancer sends the client's address. `{}` turns it on
    /// for all ports. It needs `trustedProxies`. Connections from other peers, and connections without a valid header, are
    /// closed. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy_protocol: Option<ProxyProtocolParameters>,
    /// Selects the source of the client address in policies, logs, traces and authorization requests. A Gateway's value replaces
    /// that of the GatewayClass as a whole. Default: `TrustedProxies` if `trustedProxies` has some but not all addresses and
    /// `proxyProtocol` is off, otherwise `Connection`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_address: Option<ClientAddressParameters>,
    /// Gives each request an ID, which is sent to the backend and to the client, and written to the access log. `{}` turns it on.
    /// Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_id: Option<RequestIdParameters>,
    /// What backends get of a verified client certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_client_certificate: Option<ForwardClientCertificate>,
    /// Keeps the case of header names between HTTP/1 clients and HTTP/1 backends. Otherwise, names are sent in lower case.
    /// Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preserve_header_case: Option<bool>,
    /// Gives the hosts of served Ingresses the request headers and the error pages of ingress-nginx. Their backends then get
    /// headers such as `CF-Connecting-IP` from any client, and no `Via`. `--ingress-drop-in` sets it from the ConfigMap.
    /// Default: the same headers as for routes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ingress_headers: Option<IngressHeadersParameters>,
    /// Translates gRPC-Web calls on GRPCRoutes to gRPC. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grpc_web: Option<bool>,
    /// Serves HTTP/3 on the UDP ports that have the numbers of the HTTPS listeners, and adds these ports to the Service. `{}`
    /// turns it on. The load balancer must support TCP and UDP on one port. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http3: Option<Http3Parameters>,
    /// Timeouts for clients, backends and authorization services. Each is a duration such as `500ms`, `30s` or `1h30m`. Only
    /// `backendIdle` and `tunnelIdle` accept `0s`, which means no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<TimeoutParameters>,
    /// The maximum number of concurrent streams on an HTTP/2 or HTTP/3 client connection. Each stream can hold one flow-control
    /// window of an upload in memory. Default: `100`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 10_000))]
    pub streams_per_connection: Option<i32>,
    /// The maximum size of a request's URL and headers together, in bytes. Larger requests get 431. Default: `65536`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1024, max = 1_048_576))]
    pub max_head_bytes: Option<i32>,
    /// Limits the memory for request bodies that are buffered. Half of each amount is for authorization filters and model servers,
    /// a quarter for retries, and a quarter for mirrors. Each amount is from `1Ki` to `1Ti`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub buffered_bodies: Option<BufferedBodiesParameters>,
    /// The memory of a pod for compressing responses, from `1Ki` to `1Ti`. Default: `128Mi`, or an eighth of the pod's memory
    /// limit if that is less.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub compression_memory: Option<Quantity>,
    /// The memory of a pod for the responses that TrafficPolicies cache, from `1Ki` to `1Ti`. Default: `64Mi`, or an eighth of
    /// the pod's memory limit if that is less.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub cache: Option<Quantity>,
    /// The number of active health checks that a pod runs at the same time. Further checks wait. Default: `512`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65_536))]
    pub concurrent_health_checks: Option<i32>,
    /// The maximum number of connections of a pod to all backends together. The last quarter is reserved for backends that have
    /// few. Requests that need another connection get 503. Default: half of the limit on open files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_048_576))]
    pub backend_connections: Option<i32>,
    /// The number of external hostnames that a pod resolves at the same time. Further DNS lookups wait. Default: `32`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 4096))]
    pub concurrent_lookups: Option<i32>,
    /// The number of mirrored requests that each worker has in progress. The last quarter is reserved for backends that have few.
    /// Further requests are not mirrored. Default: `170`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65_536))]
    pub mirrors_per_worker: Option<i32>,
    /// The age at which an HTTP client has to open a new connection, so that new pods get a share of the load. It varies by 10%.
    /// Open requests, streams and WebSockets are not interrupted. `0s` means no limit. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::duration")]
    pub connection_age: Option<String>,
}

/// The settings of HTTP/3.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Http3Parameters {
    /// The UDP port that the `Alt-Svc` header sends clients to. Set it if they reach the listener on another port, such as a
    /// node port. Default: the port of the listener.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub advertised_port: Option<i32>,
}

/// Where the PROXY protocol is required.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ProxyProtocolParameters {
    /// The listener ports that require the header. An empty list turns the PROXY protocol off. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(range(min = 1, max = 65535)))]
    pub ports: Option<Vec<i32>>,
    /// Also accepts connections without a header on these ports, from any peer. Only `trustedProxies` may send a header. Default:
    /// `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

impl ProxyProtocolParameters {
    /// Returns whether connections to this listener port can begin with a PROXY protocol header.
    pub fn covers(&self, port: u16) -> bool {
        self.ports.as_ref().is_none_or(|ports| ports.contains(&port.into()))
    }
}

/// `JSON` writes the access log to standard output, in the format that `telemetry.accessLog` sets. `None` turns this output off.
/// `postern serve` also needs `--access-log` to write it. Default: `JSON`.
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
    /// How long a client connection may stay open without a request. Set it above the idle timeout of a load balancer in front of
    /// the Gateway. With `1ms`, each connection is closed after its responses: a new connection always gets time for its first
    /// request. Default: `60s`, and `620s` for `trustedProxies` unless `connections` or `connectionsPerClient` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub keep_alive: Option<String>,
    /// How long a client may pause while it sends a request body or reads a response. After that, it gets 408 or the response is
    /// aborted. Default: `60s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub client_idle: Option<String>,
    /// How long a backend may pause while it reads a request or sends a response. After that, the client gets 504 or the response
    /// is aborted. If a rule has `timeouts`, they apply instead. `0s` means no limit. Default: `60s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::duration")]
    pub backend_idle: Option<String>,
    /// How long WebSockets, other upgraded connections, gRPC calls, and connections of TCPRoutes and TLSRoutes may stay idle
    /// before they are closed. The `timeouts` of a rule can extend it. `0s` means no limit. Default: `1h`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::duration")]
    pub tunnel_idle: Option<String>,
    /// How long connecting to an endpoint may take. The TLS handshake then gets the same time again. Linux itself gives up after
    /// about two minutes. Default: `5s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub connect: Option<String>,
    /// How long an authorization service may take to decide on a request. After that, the client gets 503. Default: `10s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub callout: Option<String>,
    /// How long a UDP session may stay without a datagram before it ends. Default: `60s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::timeout")]
    pub udp_session: Option<String>,
}

/// Where the client's address comes from.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "has(self.hops) == (has(self.from) && self.from == 'Hops')", "message": "hops must be set if from is Hops, and only then" },
    { "rule": "has(self.header) == (has(self.from) && self.from == 'Header')", "message": "header must be set if from is Header, and only then" },
]))]
pub struct ClientAddressParameters {
    /// `Connection` uses the peer's address, or the address in its PROXY protocol header. `TrustedProxies` uses the last address
    /// in `X-Forwarded-For` that is not in `trustedProxies`, and needs that field. `Hops` uses the address at position `hops`
    /// from the right of that header. Without `trustedProxies`, `Hops` trusts the header of every peer.
    /// `Header` uses the address in `header`, and needs `trustedProxies`.
    pub from: ClientAddressSource,
    /// The number of proxies in front of the Gateway that append to `X-Forwarded-For`. It is required with `from: Hops`, and not
    /// allowed otherwise. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 255))]
    pub hops: Option<i32>,
    /// The header in which `trustedProxies` report the address, such as `CF-Connecting-IP`. It counts only if it has exactly one
    /// address. It is required with `from: Header`, and not allowed otherwise. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256), regex(pattern = pattern::HEADER_NAME.text))]
    pub header: Option<String>,
}

/// `Connection` is the peer, or the address in its PROXY protocol header. `TrustedProxies` is the last address in
/// `X-Forwarded-For` that is not in `trustedProxies`. `Hops` is the address that is `hops` from the end of that header.
/// `Header` is the address in `header`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ClientAddressSource {
    /// The connection
    Connection,
    /// `X-Forwarded-For`, by the networks of proxies
    TrustedProxies,
    /// `X-Forwarded-For`, by the number of proxies
    Hops,
    /// A header with one address
    Header,
}

/// The ID of each request.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RequestIdParameters {
    /// The header that carries the ID. A header with another meaning, such as `Host`, is rejected. Default: `x-request-id`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256), regex(pattern = pattern::HEADER_NAME.text))]
    pub header: Option<String>,
}

/// Sends a verified client certificate to backends, in the headers of RFC 9440. `Leaf` sets `Client-Cert`, `Chain` also sets
/// `Client-Cert-Chain`, and `None` sets neither. Default: `None`.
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
    /// The memory for the bodies of one client connection. Default: `32Mi`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub per_connection: Option<Quantity>,
    /// The memory for the bodies of all connections of a pod. Default: `256Mi`, or a quarter of the pod's memory limit if that is
    /// less.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub total: Option<Quantity>,
}
