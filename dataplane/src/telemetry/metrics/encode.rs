//! The names, labels and meanings of the metrics.

use std::collections::HashMap;
use std::sync::atomic::Ordering::Relaxed;

use foldhash::fast::RandomState;
use postern_common::ProcessStats;

use super::exposition::{Exposition, Format, Kind, Labels};
use super::tally::Tally;
use super::{Key, Metrics, Series, lock};
use crate::net::Connections;

impl Tally {
    fn encode_requests(&self, out: &mut Exposition) {
        let all = sorted(&self.requests);
        let all = || all.iter().map(|(key, series)| (series.labels(key), *series));
        let help =
            "Duration of HTTP requests, from the end of the request headers to the end of the response";
        out.histograms(
            "http_server_request_duration_seconds",
            help,
            all().map(|(labels, it)| (labels, &it.duration)),
        );
        let received = all().map(|(labels, it)| (labels, it.request_bytes as f64));
        out.numbers(
            Kind::Counter,
            "http_server_request_body_bytes",
            "Bytes received in request bodies",
            received,
        );
        let sent = all().map(|(labels, it)| (labels, it.response_bytes as f64));
        out.numbers(Kind::Counter, "http_server_response_body_bytes", "Bytes sent in response bodies", sent);
        let calls = sorted(&self.calls).into_iter().map(|(key, series)| {
            let status = ("rpc_response_status_code", key.reason.unwrap_or_default().into());
            (
                [("rpc_system_name", "grpc".into()), status]
                    .into_iter()
                    .chain(series.rule_labels())
                    .collect(),
                &series.duration,
            )
        });
        out.histograms(
            "rpc_server_call_duration_seconds",
            "Duration of gRPC calls that ended with a gRPC status. They also count as HTTP requests",
            calls,
        );
    }

    fn encode_backends(&self, out: &mut Exposition) {
        let all = sorted(&self.backends);
        let all = || all.iter().map(|(name, series)| (vec![("backend", name.to_string())], *series));
        let help = "Time until a backend sent its response headers, or an authorization service its decision";
        out.histograms(
            "http_client_request_duration_seconds",
            help,
            all().map(|(labels, it)| (labels, &it.first_byte)),
        );
        let responses = all().flat_map(|(backend, series)| {
            series
                .responses
                .series()
                .map(move |(labels, count)| ([backend.clone(), labels].concat(), count as f64))
        });
        let help = "Requests of routes by their backend and by how they ended, including those that reached no endpoint";
        out.numbers(Kind::Counter, "postern_backend_responses", help, responses);
        let retries = all().map(|(labels, it)| (labels, it.retries as f64));
        out.numbers(
            Kind::Counter,
            "postern_retries",
            "Attempts to send a request to a backend, other than the first attempt",
            retries,
        );
        let ejections = all().map(|(labels, it)| (labels, it.ejections as f64));
        let help = "Ejections of endpoints that failed requests, refused connections or failed health checks";
        out.numbers(Kind::Counter, "postern_endpoint_ejections", help, ejections);
        let checked = || all().filter(|(_, it)| it.checks > 0);
        let checks = checked().map(|(labels, it)| (labels, it.checks as f64));
        out.numbers(Kind::Counter, "postern_health_checks", "Active health checks of endpoints", checks);
        let failed = checked().map(|(labels, it)| (labels, it.failed_checks as f64));
        out.numbers(
            Kind::Counter,
            "postern_health_checks_failed",
            "Active health checks that failed",
            failed,
        );
    }
}

/// Returns the series in a stable order.
pub(super) fn sorted<K: Ord, V>(series: &HashMap<K, V, RandomState>) -> Vec<(&K, &V)> {
    let mut sorted: Vec<_> = series.iter().collect();
    sorted.sort_unstable_by_key(|(key, _)| *key);
    sorted
}

impl Metrics {
    /// Returns all metrics.
    pub(crate) fn encode(&self, format: Format) -> Vec<u8> {
        let (mut out, total) = (Exposition::new(format), self.collect());
        total.tally.encode_requests(&mut out);
        total.tally.encode_backends(&mut out);
        total.tally.encode_models(&mut out);
        total.tally.encode_connections(&mut out);
        total.tally.encode_refusals(&mut out);
        total.tally.encode_limits(&mut out);
        total.tally.encode_cached(&mut out);
        drop(total);
        self.encode_cache(&mut out);
        self.encode_health(&mut out);
        self.encode_gauges(&mut out);
        self.encode_counters(&mut out);
        self.encode_key_fetches(&mut out);
        self.encode_bodies(&mut out);
        self.encode_receive_buffers(&mut out);
        self.encode_sharing(&mut out);
        self.encode_freshness(&mut out);
        self.encode_process(&mut out);
        self.encode_ingresses(&mut out);
        out.finish()
    }

    fn encode_bodies(&self, out: &mut Exposition) {
        let all = self.observed.bodies.usage();
        let all = || all.iter().map(|usage| (vec![("purpose", usage.purpose.to_owned())], usage));
        let bytes = all().map(|(labels, it)| (labels, it.bytes as f64));
        let help = "Memory that is reserved for buffered request bodies";
        out.numbers(Kind::Gauge, "postern_buffered_body_bytes", help, bytes);
        let refused = all().map(|(labels, it)| (labels, it.refused as f64));
        let help =
            "Request bodies that were not buffered, or were dropped, because the memory for bodies was full";
        out.numbers(Kind::Counter, "postern_buffered_bodies_refused", help, refused);
        let streamed = self.observed.bodies.streamed.load(Relaxed);
        let help = "Request bodies that were too large for their request buffer, and were streamed";
        out.number(Kind::Counter, "postern_buffered_bodies_streamed", help, streamed as f64);
        let encoders = &self.observed.bodies.encoders;
        let help = "Memory that is reserved for compressing responses";
        out.number(Kind::Gauge, "postern_compression_memory_bytes", help, encoders.used() as f64);
        let help = "Responses that were sent uncompressed, because the memory for compression was full";
        out.number(Kind::Counter, "postern_compression_skipped", help, encoders.refused() as f64);
    }

    fn encode_receive_buffers(&self, out: &mut Exposition) {
        let bodies = &self.observed.bodies;
        let all = [("backend", &bodies.from_endpoints), ("client", &bodies.from_clients)];
        let all = || all.iter().map(|(peer, budget)| (vec![("peer", (*peer).to_owned())], budget));
        let bytes = all().map(|(labels, it)| (labels, it.used() as f64));
        let help =
            "Memory that is reserved for the receive buffers of sockets, if the pod has a memory limit";
        out.numbers(Kind::Gauge, "postern_receive_buffer_bytes", help, bytes);
        let limited = all().map(|(labels, it)| (labels, it.limited() as f64));
        let help =
            "Receive buffers of sockets that were kept from growing, because the memory for them was full";
        out.numbers(Kind::Counter, "postern_receive_buffers_limited", help, limited);
    }

    fn encode_process(&self, out: &mut Exposition) {
        let ProcessStats { cpu: (name, help, seconds), gauges } = ProcessStats::read();
        out.number(Kind::Counter, name, help, seconds);
        gauges.into_iter().for_each(|(name, help, value)| out.number(Kind::Gauge, name, help, value));
        let all = self.runtimes();
        let all =
            || all.iter().enumerate().map(|(index, runtime)| (vec![("worker", index.to_string())], runtime));
        let busy = all().map(|(labels, it)| (labels, it.worker_total_busy_duration(0).as_secs_f64()));
        out.numbers(Kind::Counter, "postern_worker_busy_seconds", "Time that a worker thread was busy", busy);
        let tasks = all().map(|(labels, it)| (labels, it.num_alive_tasks() as f64));
        out.numbers(
            Kind::Gauge,
            "postern_worker_tasks",
            "Unfinished asynchronous tasks of a worker thread",
            tasks,
        );
    }

    fn encode_gauges(&self, out: &mut Exposition) {
        let counts = &self.counts;
        let open = |connections: &Connections| i64::try_from(connections.open()).unwrap_or(i64::MAX);
        let active: i64 = lock(&counts.shards).iter().map(|shard| lock(shard).active.requests).sum();
        for (name, help, value) in [
            ("http_server_active_requests", "HTTP requests in progress", active),
            (
                "http_client_open_connections",
                "Connections to endpoints that are open or being opened",
                open(&self.observed.endpoint_connections),
            ),
            (
                "postern_backend_pending_requests",
                "Requests and forwarded connections that wait for the limits of a BackendPolicy",
                counts.pending.load(Relaxed),
            ),
            ("postern_connections", "Open client connections", open(&self.observed.connections)),
            ("postern_udp_sessions", "Open UDP sessions", open(&self.observed.udp_sessions)),
            (
                "postern_overload_step",
                "Load shedding because memory is low: 0 is off, 1 disables keep-alive, 2 also rejects requests, 3 also rejects connections",
                self.observed.overload.step().into(),
            ),
        ] {
            out.number(Kind::Gauge, name, help, value as f64);
        }
    }

    fn encode_counters(&self, out: &mut Exposition) {
        let counts = &self.counts;
        for (name, help, value) in [
            (
                "postern_tls_handshakes_failed",
                "Failed TLS handshakes with clients",
                &counts.handshakes_failed,
            ),
            (
                "postern_endpoint_connects_failed",
                "Failed attempts to connect to endpoints",
                &counts.connects_failed,
            ),
            (
                "postern_endpoint_tls_handshakes_failed",
                "Failed TLS handshakes with endpoints",
                &counts.endpoint_handshakes_failed,
            ),
            (
                "postern_mirrors_skipped",
                "Mirrored requests that were skipped or aborted, because the mirror was slow or failed, or the request ended early",
                &counts.mirrors_skipped,
            ),
            (
                "postern_access_log_lines_lost",
                "Access log lines that were dropped because their destination was too slow or unavailable",
                &counts.log_lines_dropped,
            ),
            (
                "postern_spans_lost",
                "Spans that could not be delivered to the trace collector",
                &counts.spans_lost,
            ),
        ] {
            out.number(Kind::Counter, name, help, value.load(Relaxed) as f64);
        }
        for (name, help, reasons) in [
            (
                "postern_connections_refused",
                "Client connections that were refused, or closed for exceeding a limit",
                &counts.refused,
            ),
            (
                "postern_tls_handshake_errors",
                "Failed TLS handshakes with clients, by reason",
                &counts.handshake_errors,
            ),
            (
                "postern_requests_malformed",
                "HTTP/1 requests that were rejected before routing because their headers were invalid, too large or too slow",
                &counts.malformed,
            ),
            (
                "postern_datagrams_dropped",
                "UDP datagrams that were dropped because no session could be opened",
                &counts.datagrams_dropped,
            ),
        ] {
            let reasons = lock(reasons).clone().into_iter();
            out.numbers(
                Kind::Counter,
                name,
                help,
                reasons.map(|(reason, count)| (vec![("reason", reason.into())], count as f64)),
            );
        }
    }
}

impl Series {
    fn labels(&self, key: &Key) -> Labels {
        let mut labels = vec![
            ("http_request_method", key.method.into()),
            ("http_response_status_code", key.status.to_string()),
            ("network_protocol_version", key.version.into()),
            ("url_scheme", key.scheme.into()),
        ];
        labels.extend(self.rule_labels());
        labels.extend(key.reason.map(|reason| ("error_type", reason.into())));
        labels
    }

    fn rule_labels(&self) -> Labels {
        match self.route.is_empty() {
            true => Labels::new(),
            false => vec![("route", self.route.to_string()), ("rule", self.rule_index.to_string())],
        }
    }
}
