//! The summary of a finished request or connection, for metrics and the access log.

use std::net::SocketAddr;
use std::time::Duration;

use http::{Method, Version};
use opentelemetry::trace::TraceId;
use postern_config::Port;

use crate::control::plane::Shared;
use crate::listen::Inbound;
use crate::state::RuleName;

/// A finished request. Passed to [`Shared::report`].
pub(crate) struct Report<'a> {
    /// The connection that it arrived on.
    pub(crate) inbound: &'a Inbound,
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
    /// The status of a gRPC call, if it has ended with one: `OK`, `UNAVAILABLE`, and so on.
    pub(crate) grpc_status: Option<&'static str>,
    /// Why the response is our own, or why the exchange was aborted: `no_route`, `connect`, `timeout`, and so
    /// on.
    pub(crate) reason: Option<&'static str>,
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

/// A finished connection or UDP session that was forwarded as it is. Passed to [`Shared::report_connection`].
pub(crate) struct ConnectionReport<'a> {
    /// The listener port, as configured.
    pub(crate) port: Port,
    /// The address of the client.
    pub(crate) client: SocketAddr,
    /// The TLS server name, also if the endpoint terminates TLS.
    pub(crate) server_name: Option<&'a str>,
    /// The TLS version, if the gateway terminates TLS.
    pub(crate) tls_version: Option<&'static str>,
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

impl Report<'_> {
    /// Returns the trace of the request, if a collector gets it.
    pub(crate) fn sampled_trace(&self) -> Option<TraceId> {
        self.trace_id.filter(|_| self.is_sampled)
    }
}

impl Shared {
    /// Records a finished request in the metrics and the access log. Never blocks and takes no lock shared by
    /// workers.
    pub(crate) fn report(&self, report: &Report<'_>) {
        self.metrics.record(report);
        self.access_log.write(report);
    }

    /// Records a finished connection, as [`Self::report`] does with requests.
    pub(crate) fn report_connection(&self, report: &ConnectionReport<'_>) {
        self.metrics.record_connection(report);
        self.access_log.write_connection(report);
    }
}
