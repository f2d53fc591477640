//! The summary of a finished request or connection, for metrics, the access log and traces.

use std::net::SocketAddr;
use std::sync::OnceLock;
use std::time::Duration;

use http::{HeaderValue, Method, Version};
use opentelemetry::trace::TraceId;
use postern_config::{Port, RouteName};

use super::cache::CacheOutcome;
use crate::net::{Client, Inbound, VerifiedCertificate};

/// The reason of a request or a connection whose task was dropped, as at the end of a drain.
pub(crate) const ABORTED: &str = "aborted";

/// A finished request.
pub(crate) struct Report<'a> {
    /// The connection that it arrived on.
    pub(crate) inbound: &'a Inbound,
    /// The client and its TLS session, as the access log writes them.
    pub(crate) peer_fields: &'a PeerFields,
    /// What is known about its sender beyond the connection.
    pub(crate) sender: Option<&'a Sender>,
    pub(crate) method: &'a Method,
    pub(crate) version: Version,
    /// The host, as used for routing.
    pub(crate) host: &'a str,
    /// The path as received, without the query.
    pub(crate) path: &'a str,
    /// The headers of the request, as filters have left them.
    pub(crate) headers: &'a http::HeaderMap,
    /// The response status; 0 if the client left before there was one.
    pub(crate) status: u16,
    /// The same before an error page has replaced it.
    pub(crate) original_status: u16,
    /// The status of a gRPC call, if it has ended with one: `OK`, `UNAVAILABLE`, and so on.
    pub(crate) grpc_status: Option<&'static str>,
    /// Why the response is our own, or why the exchange was aborted: `no_route`, `connect`, `timeout`, and so
    /// on.
    pub(crate) reason: Option<&'static str>,
    /// The AccessPolicy that has refused the request, or would have.
    pub(crate) policy: Option<&'a str>,
    /// The listener that took the request.
    pub(crate) listener: Option<&'a str>,
    /// The rule that took the request.
    pub(crate) rule: Option<&'a RuleName>,
    /// The backend chosen for the request.
    pub(crate) backend: Option<&'a str>,
    /// The endpoint tried last.
    pub(crate) endpoint: Option<SocketAddr>,
    /// The number of attempts.
    pub(crate) tries: u32,
    /// Bytes received of the request body.
    pub(crate) request_bytes: u64,
    /// Bytes sent of the response body.
    pub(crate) response_bytes: u64,
    pub(crate) times: Times,
    /// The trace that the request belongs to, if requests are traced.
    pub(crate) trace_id: Option<TraceId>,
    /// Whether a collector gets that trace.
    pub(crate) is_sampled: bool,
}

/// What the settings add to the report on a request.
#[derive(Clone, Default)]
pub(crate) struct Sender {
    /// The client, if proxies have named it in `X-Forwarded-For`.
    pub(crate) forwarded: Option<Client>,
    /// Whether proxies have reported a client, and its address cannot be read.
    pub(crate) is_unreadable: bool,
    pub(crate) request_id: Option<HeaderValue>,
    /// `None` without a cache policy.
    pub(crate) cache: Option<CacheOutcome>,
}

/// A finished connection or UDP session that was forwarded as it is.
pub(crate) struct ConnectionReport<'a> {
    /// The listener port, as configured.
    pub(crate) port: Port,
    /// The address of the client.
    pub(crate) client: SocketAddr,
    /// The TLS server name, also if the endpoint terminates TLS.
    pub(crate) server_name: Option<&'a str>,
    /// The TLS version, if the gateway terminates TLS.
    pub(crate) tls_version: Option<&'static str>,
    /// The certificate of the client, if the gateway has verified it.
    pub(crate) certificate: Option<&'a VerifiedCertificate>,
    pub(crate) listener: &'a str,
    /// The route, under the name of its only rule.
    pub(crate) rule: Option<&'a RuleName>,
    pub(crate) backend: Option<&'a str>,
    /// The endpoint tried last.
    pub(crate) endpoint: Option<SocketAddr>,
    /// The number of endpoints tried.
    pub(crate) tries: u32,
    /// Why the connection ended before both sides had closed it.
    pub(crate) reason: Option<&'static str>,
    /// The AccessPolicy that has refused the connection, or would have.
    pub(crate) policy: Option<&'a str>,
    /// Bytes received from the client.
    pub(crate) received: u64,
    /// Bytes received from the endpoint.
    pub(crate) sent: u64,
    /// Time to connect to the endpoint.
    pub(crate) connect: Option<Duration>,
    pub(crate) total: Duration,
}

/// The timings of a request.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Times {
    /// From the end of the request head to the end of the exchange.
    pub(crate) total: Duration,
    /// Time to connect, if a new connection was made.
    pub(crate) connect: Option<Duration>,
    /// From the end of the request head to the head of the backend's response.
    pub(crate) first_byte: Option<Duration>,
}

/// The identity of a rule, in the forms that every request needs.
#[derive(Debug)]
pub(crate) struct RuleName {
    pub(crate) route: RouteName,
    /// The route as text, for logs and metrics: `HTTPRoute/shop/web`.
    pub(crate) route_text: Box<str>,
    /// The index of the rule in its object.
    pub(crate) index: usize,
    /// The value of `x-postern-route`: `shop/web rule 0`.
    pub(crate) label: HeaderValue,
    /// Identifies the rule within this process. Stable across configuration changes.
    pub(crate) id: u32,
    /// Route and index, as the access log writes them.
    pub(crate) log_fields: CommonFields,
}

/// Fields that many lines of the access log have in common. Written when the first line needs them, and copied from then on.
#[derive(Debug, Default)]
pub(crate) struct CommonFields(OnceLock<Vec<u8>>);

impl Report<'_> {
    /// Returns the client, if proxies have named it in `X-Forwarded-For`.
    pub(crate) fn forwarded_client(&self) -> Option<Client> {
        self.sender?.forwarded
    }

    /// Returns the ID of the request, if requests get one.
    pub(crate) fn request_id(&self) -> Option<&str> {
        self.sender?.request_id.as_ref()?.to_str().ok()
    }

    /// Returns what the cache has done with the request, if a policy turns it on.
    pub(crate) fn cache(&self) -> Option<CacheOutcome> {
        self.sender?.cache
    }

    /// Returns the trace of the request, if a collector gets it.
    pub(crate) fn sampled_trace(&self) -> Option<TraceId> {
        self.trace_id.filter(|_| self.is_sampled)
    }
}

/// The fields about the peer of a connection, in each role that a request can give it.
#[derive(Default)]
pub(crate) struct PeerFields {
    pub(super) as_client: CommonFields,
    pub(super) as_proxy: CommonFields,
}

impl CommonFields {
    /// Appends the fields to a line. `write` formats them the first time.
    pub(super) fn copy(&self, out: &mut Vec<u8>, write: impl FnOnce(&mut Vec<u8>)) {
        let fields = self.0.get_or_init(|| {
            let mut fields = Vec::with_capacity(128);
            write(&mut fields);
            fields
        });
        out.extend_from_slice(fields);
    }
}
