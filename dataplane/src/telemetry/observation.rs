//! What log templates and the metrics of ingress-nginx need to know about a request, in addition to its report.
//!
//! An [`Observation`] is an extension of the request's head, so that the requests of other Gateways have no field for it.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use http::HeaderMap;
use http::request::Parts;
use postern_config::monitoring::{IngressMetrics, IngressPath, RouteOrigin};
use postern_config::{Config, RouteName, Scheme, SharedMap};
use tokio::time::Instant;

use super::access_log::template::Templates;
use super::report::Report;

/// The name of this pod, or of this machine.
pub(super) static HOSTNAME: LazyLock<String> = LazyLock::new(|| {
    let name = std::env::var("HOSTNAME").or_else(|_| std::fs::read_to_string("/proc/sys/kernel/hostname"));
    name.map_or_else(|_| "localhost".into(), |name| name.trim().into())
});

/// The parts of a configuration for which requests are observed.
#[derive(Default)]
pub(crate) struct Observer {
    pub(super) templates: Option<Templates>,
    pub(super) metrics: Option<Arc<IngressMetrics>>,
    origins: SharedMap<RouteName, Arc<RouteOrigin>>,
    /// The origins that have a path for unmatched requests, by host.
    hosts: SharedMap<String, BTreeMap<RouteName, Arc<RouteOrigin>>>,
}

/// The details of one request.
#[derive(Clone)]
pub(crate) struct Observation {
    pub(crate) observer: Arc<Observer>,
    /// The path and query, as the client has sent them.
    pub(super) target: Vec<u8>,
    /// The headers, before any step has changed them. Empty without a template.
    pub(super) headers: HeaderMap,
    /// The size of the request's head in HTTP/1.
    head_bytes: u64,
    /// Whether the connection has begun with a header of the PROXY protocol, as far as the settings say.
    pub(crate) has_proxy_protocol: bool,
    /// The size of the response's head in HTTP/1.
    pub(crate) response_head_bytes: u64,
    /// The headers of the response to the client, if a template reads any.
    pub(crate) response_headers: HeaderMap,
    /// The same for the response of the backend.
    pub(crate) backend_headers: HeaderMap,
    /// The attempts, of which retries and resends limit the number.
    pub(super) attempts: Vec<Attempt>,
    began: Instant,
}

/// One attempt at an endpoint.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    pub(super) endpoint: SocketAddr,
    /// When it began, since the start of the request.
    began: Duration,
    /// How long it took to get a response head, or to fail.
    waited: Option<Duration>,
    pub(super) outcome: AttemptOutcome,
}

/// How an attempt has ended.
#[derive(Clone, Copy, Default)]
pub(crate) struct AttemptOutcome {
    /// The status of the response, or that of the fault.
    pub(crate) status: Option<u16>,
    pub(crate) has_response: bool,
    /// The `Content-Length` of the response.
    pub(crate) length: Option<u64>,
    /// The time to connect, which is zero for a connection of the pool; `None` if it got none.
    pub(crate) connect: Option<Duration>,
}

/// A finished request with its details.
#[derive(Clone, Copy)]
pub(crate) struct Observed<'a> {
    pub(crate) report: &'a Report<'a>,
    pub(crate) details: &'a Observation,
    /// The host and the path of the Ingress that it counts for.
    pub(crate) origin: Option<(&'a str, &'a IngressPath)>,
    /// The path after rewrites.
    pub(crate) path: &'a str,
    /// The scheme that the client has used.
    pub(crate) scheme: Scheme,
    /// Whether the response was broken off, or never begun.
    pub(crate) is_aborted: bool,
}

impl Observer {
    /// Returns the observer of a configuration, if that needs one. It takes from `previous` what has not changed.
    pub(crate) fn new(config: &Config, previous: Option<&Self>) -> Option<Arc<Self>> {
        let log = config.access_log.values().next();
        let templates = log.and_then(|log| log.template.as_ref()).map(Templates::new);
        let metrics = config.ingress_metrics.values().next().cloned();
        let origins = config.route_origins.clone();
        let skips = log.is_some_and(|log| log.skips_unrouted || !log.skipped_targets.is_empty());
        if templates.is_none() && metrics.is_none() && origins.is_empty() && !skips {
            return None;
        }
        let (before, mut hosts) =
            previous.map(|old| (old.origins.clone(), old.hosts.clone())).unwrap_or_default();
        for change in before.changes(&origins) {
            for (origin, is_new) in [(change.old, false), (change.new, true)] {
                let Some(origin) = origin.filter(|origin| origin.unmatched.is_some()) else { continue };
                let mut routes = hosts.remove(&origin.host).unwrap_or_default();
                routes.remove(change.key);
                routes.extend(is_new.then(|| (change.key.clone(), Arc::clone(origin))));
                hosts.set(&origin.host, (!routes.is_empty()).then_some(routes));
            }
        }
        Some(Arc::new(Self { templates, metrics, origins, hosts }))
    }

    /// Begins to observe a request that no step has changed yet.
    pub(crate) fn observe(self: &Arc<Self>, head: &Parts, target: Vec<u8>, began: Instant) -> Observation {
        let line = head.method.as_str().len() + target.len() + "  HTTP/1.1\r\n\r\n".len();
        let lines =
            head.headers.iter().map(|(name, value)| name.as_str().len() + value.len() + ": \r\n".len());
        Observation {
            observer: Arc::clone(self),
            target,
            headers: if self.templates.is_some() { head.headers.clone() } else { HeaderMap::new() },
            head_bytes: (line + lines.sum::<usize>()) as u64,
            has_proxy_protocol: false,
            response_head_bytes: 0,
            response_headers: HeaderMap::new(),
            backend_headers: HeaderMap::new(),
            attempts: Vec::new(),
            began,
        }
    }

    /// Returns the host and the path of the Ingress that a request counts for.
    pub(crate) fn origin(&self, report: &Report<'_>) -> Option<(&str, &IngressPath)> {
        let Some(rule) = report.rule else {
            let origin = self.hosts.get(report.host)?.values().next()?;
            return Some((&origin.host, origin.unmatched.as_ref()?));
        };
        let origin = self.origins.get(&rule.route)?;
        Some((&origin.host, origin.rules.get(rule.index)?))
    }
}

impl Observation {
    /// Adds the authority of an HTTP/2 request, which nginx treats as its `Host`.
    pub(crate) fn add_authority(&mut self, authority: &str) {
        if let Ok(value) = http::HeaderValue::from_bytes(authority.as_bytes()) {
            self.head_bytes += (authority.len() + "host: \r\n".len()) as u64;
            _ = self.headers.try_insert(http::header::HOST, value);
        }
    }

    /// Returns the values of all headers that it keeps.
    pub(crate) fn header_values(&mut self) -> impl Iterator<Item = &mut http::HeaderValue> {
        [&mut self.headers, &mut self.response_headers, &mut self.backend_headers]
            .into_iter()
            .flat_map(HeaderMap::values_mut)
    }

    /// Returns whether the headers of responses have to be kept.
    pub(crate) fn reads_response(&self) -> bool {
        self.observer.templates.as_ref().is_some_and(|templates| templates.reads_response)
    }

    /// Records the start of an attempt.
    pub(crate) fn begin_attempt(&mut self, endpoint: SocketAddr) {
        let began = self.began.elapsed();
        self.attempts.push(Attempt { endpoint, began, waited: None, outcome: AttemptOutcome::default() });
    }

    /// Records that the last attempt has got its response head, or has failed.
    pub(crate) fn end_attempt(&mut self, outcome: AttemptOutcome) {
        if let Some(attempt) = self.attempts.last_mut() {
            (attempt.waited, attempt.outcome) =
                (Some(self.began.elapsed().saturating_sub(attempt.began)), outcome);
        }
    }
}

impl Attempt {
    /// `$upstream_header_time`
    pub(super) fn header_time(&self) -> Option<Duration> {
        self.waited.filter(|_| self.outcome.has_response)
    }
}

impl Observed<'_> {
    /// `$status`, which is 499 for a client that has left without a response.
    pub(super) fn status(&self) -> u16 {
        if self.report.status == 0 { 499 } else { self.report.status }
    }

    /// `$request_length`
    pub(super) fn request_length(&self) -> u64 {
        self.details.head_bytes + self.report.request_bytes
    }

    /// `$bytes_sent`
    pub(super) fn bytes_sent(&self) -> u64 {
        self.details.response_head_bytes + self.report.response_bytes
    }

    /// `$upstream_response_time`. The response to the last attempt lasts until the end of the request.
    pub(super) fn response_time(&self, attempt: &Attempt, is_last: bool) -> Duration {
        let ended = attempt.waited.filter(|_| !is_last || !attempt.outcome.has_response);
        ended.unwrap_or_else(|| self.report.times.total.saturating_sub(attempt.began))
    }
}
