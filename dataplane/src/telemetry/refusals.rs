//! Leaves a trace of connections that are refused before the access log could have a line for them: a count, and now and then a
//! log line that names the cause.

use std::fmt::Display;
use std::net::SocketAddr;

use super::metrics::Metrics;
use crate::net::LogLimits;

static LOG_LIMITS: LogLimits = LogLimits::new();

/// Reports a connection that is refused, or closed for exceeding a limit. `reason` is the label of `postern_connections_refused_total`.
pub(crate) fn connection(metrics: &Metrics, reason: &'static str, port: u16, client: SocketAddr) {
    metrics.refused(reason);
    let cause = match reason {
        "connections" => "the data plane has reached its connection limit",
        "connections_per_client" => "the client has reached the connectionsPerClient limit",
        "handshakes" => "too many QUIC handshakes are unfinished",
        "overload" => "the data plane is short of memory",
        "source_ranges" => "the peer is not in loadBalancerSourceRanges",
        "resets" => "the client resets too many streams",
        "malformed" => "the client sends too many malformed requests or frames",
        "head_too_large" => "the headers of a request are far beyond maxHeadBytes",
        "frames" => "the client sends too many frames that are neither requests nor bodies",
        "postgresql_cancel" => {
            "a PostgreSQL cancel request has no server name, and the port does not have exactly one PostgreSQL route"
        }
        other => other,
    };
    if LOG_LIMITS.permits(cause) {
        tracing::warn!(port, %client, reason, cause, "connection refused");
    }
}

/// Reports a datagram for which no session is opened. `reason` is the label of `postern_datagrams_dropped_total`.
pub(crate) fn datagram(metrics: &Metrics, reason: &'static str, port: u16, client: SocketAddr) {
    metrics.datagram_dropped(reason);
    let cause = match reason {
        "connections" => "the data plane has reached its limit of UDP sessions",
        "connections_per_client" => "the client's UDP sessions have reached the connectionsPerClient limit",
        "overload" => "the data plane has too little memory for another UDP session",
        "source_ranges" => "the peer is not in loadBalancerSourceRanges",
        "no_route" => "the listener has no UDPRoute",
        "no_endpoint" => "the backend has no ready endpoint",
        "rule_not_served" => "the backendRef is invalid",
        "address_denied" => "an AccessPolicy does not admit the address of the client",
        "invalid_policy" => "an AccessPolicy cannot be applied",
        _ => "no socket to an endpoint can be opened",
    };
    if LOG_LIMITS.permits(cause) {
        tracing::warn!(port, %client, reason, cause, "datagram dropped");
    }
}

/// Reports a failed TLS handshake. `cause` is a sentence, and `error` has the details.
pub(crate) fn handshake(
    metrics: &Metrics,
    (reason, cause): (&'static str, &'static str),
    port: u16,
    client: SocketAddr,
    error: &dyn Display,
) {
    metrics.handshake_failed(reason);
    if !LOG_LIMITS.permits(cause) {
        return;
    }
    if reason == "closed" {
        // Health checks that only connect do this all day.
        tracing::info!(port, %client, reason, cause, %error, "TLS handshake failed");
    } else {
        tracing::warn!(port, %client, reason, cause, %error, "TLS handshake failed");
    }
}
