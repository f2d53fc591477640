//! Metrics of the data plane, with OpenTelemetry names in Prometheus form.
//!
//! Each worker counts in a shard of its own. A scrape exchanges their tallies for empty ones, which takes no time, and adds them to
//! the total. The series of removed rules and backends are pruned. The number of series is limited, so that the routes of one
//! Gateway cannot fill the memory; requests beyond the limit count as `overflow`.

mod access;
mod active;
mod cache;
mod encode;
mod exposition;
mod freshness;
mod health;
mod histogram;
mod ingress;
mod layer4;
mod limits;
mod models;
mod protobuf;
mod providers;
mod responses;
mod sharing;
mod tally;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Duration;

use http::{Method, Version};
use postern_common::lock;
use postern_config::{AccessPolicy, MetricsSettings, PolicyName, RateLimitPolicy, SharedMap};
use tokio::runtime::{Handle, RuntimeMetrics};

pub(crate) use self::active::Active;
pub(crate) use self::exposition::Format;
pub(crate) use self::freshness::Freshness;
use self::histogram::Histogram;
use self::responses::Responses;
use self::tally::Tally;
use super::report::{ConnectionReport, Report};
use crate::net::{BodyBudget, Connections, Overload};

/// All metrics of a plane.
#[derive(Clone)]
pub(crate) struct Metrics {
    counts: Arc<Counts>,
    observed: Arc<Observed>,
}

/// What keeps its own counts, which are read for each scrape.
struct Observed {
    overload: Arc<Overload>,
    bodies: Arc<BodyBudget>,
    connections: Arc<Connections>,
    udp_sessions: Arc<Connections>,
    endpoint_connections: Arc<Connections>,
}

#[derive(Default)]
struct Counts {
    shards: Mutex<Vec<Arc<Mutex<Shard>>>>,
    total: Mutex<Total>,
    served: Mutex<Served>,
    settings: Mutex<MetricsSettings>,
    cache: OnceLock<cache::ReadUsage>,
    health: OnceLock<health::ReadHealth>,
    sharing: Mutex<sharing::Sharing>,
    freshness: Mutex<Option<Freshness>>,
    /// Those of the workers.
    runtimes: Mutex<Vec<RuntimeMetrics>>,
    handshakes_failed: AtomicU64,
    connects_failed: AtomicU64,
    endpoint_handshakes_failed: AtomicU64,
    mirrors_skipped: AtomicU64,
    pending: AtomicI64,
    log_lines_dropped: AtomicU64,
    spans_lost: AtomicU64,
    handshake_errors: Mutex<BTreeMap<&'static str, u64>>,
    refused: Mutex<BTreeMap<&'static str, u64>>,
    malformed: Mutex<BTreeMap<&'static str, u64>>,
    datagrams_dropped: Mutex<BTreeMap<&'static str, u64>>,
    key_fetches: providers::Issuers,
    /// `None` without the metrics of ingress-nginx.
    reload: Mutex<Option<ingress::Reload>>,
    ingresses: Mutex<ingress::Scraped>,
}

/// What a configuration has that series are labeled with.
#[derive(Clone, Default)]
pub(crate) struct Served {
    /// The ids of rules.
    pub(crate) rules: SharedMap<u32, ()>,
    /// The names of backends.
    pub(crate) backends: SharedMap<Arc<str>, ()>,
    pub(crate) policies: SharedMap<PolicyName, Arc<AccessPolicy>>,
    pub(crate) limits: SharedMap<PolicyName, Arc<RateLimitPolicy>>,
}

/// The counts of one worker.
#[derive(Default)]
struct Shard {
    /// Since the last scrape.
    tally: Tally,
    ingresses: ingress::Requests,
    active: active::InProgress,
}

/// What all workers had counted when they were asked last. No request waits for its lock.
#[derive(Default)]
struct Total {
    tally: Tally,
    /// An empty one, for the next worker that is asked.
    spare: Tally,
}

/// The labels of a series of requests.
#[derive(Clone, Copy, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
struct Key {
    rule: u32,
    status: u16,
    method: &'static str,
    version: &'static str,
    scheme: &'static str,
    reason: Option<&'static str>,
}

#[derive(Default)]
struct Series {
    route: Box<str>,
    rule_index: usize,
    duration: Histogram,
    request_bytes: u64,
    response_bytes: u64,
}

#[derive(Default)]
struct BackendSeries {
    /// The time to the response head.
    first_byte: Histogram,
    responses: Responses,
    /// Attempts after the first one of a request.
    retries: u64,
    /// How often an endpoint was taken out of service.
    ejections: u64,
    /// Active health checks, and those of them that failed.
    checks: u64,
    failed_checks: u64,
    /// `None` unless the backend serves models.
    models: Option<Box<models::ModelSeries>>,
}

/// The limit on series, unless the configuration has another.
const MAX_SERIES: usize = 10_000;
/// Pseudo rules: requests that matched no rule, and requests beyond the limit on series.
const NO_RULE: u32 = 0;
const OVERFLOW: u32 = u32::MAX;
/// The route, or the backend, of what is beyond the limit on series.
const OVERFLOW_NAME: &str = "overflow";

thread_local! {
    static SHARD: RefCell<Option<Arc<Mutex<Shard>>>> = const { RefCell::new(None) };
}

/// Counts a request or a connection that waits for the limits of its backend, until dropped.
pub(crate) struct Pending<'a>(&'a AtomicI64);

impl Metrics {
    /// Counts for a data plane with these connections: of clients, of UDP sessions and to endpoints.
    pub(crate) fn new(overload: Arc<Overload>, bodies: Arc<BodyBudget>, open: [Arc<Connections>; 3]) -> Self {
        let [connections, udp_sessions, endpoint_connections] = open;
        let observed =
            Arc::new(Observed { overload, bodies, connections, udp_sessions, endpoint_connections });
        Self { counts: Arc::default(), observed }
    }

    /// Replaces the settings. If they are others, series with labels begin anew, so that all buckets of a histogram agree.
    pub(crate) fn configure(&self, settings: MetricsSettings) {
        if std::mem::replace(&mut *lock(&self.counts.settings), settings) != settings {
            let empty = || Tally { settings, ..Tally::default() };
            let mut total = lock(&self.counts.total);
            *total = Total { tally: empty(), spare: empty() };
            lock(&self.counts.shards).iter().for_each(|shard| lock(shard).tally = empty());
        }
    }

    /// Returns the settings.
    pub(crate) fn settings(&self) -> MetricsSettings {
        *lock(&self.counts.settings)
    }

    /// Returns the metrics of the runtime of each worker.
    pub(crate) fn runtimes(&self) -> Vec<RuntimeMetrics> {
        lock(&self.counts.runtimes).clone()
    }

    /// Gives the current worker a shard of its own.
    pub(crate) fn register_thread(&self) {
        lock(&self.counts.runtimes).push(Handle::current().metrics());
        self.register_shard();
    }

    /// Gives the current thread a shard of its own, without counting it as a worker.
    pub(crate) fn register_shard(&self) {
        let (shard, mut shards) = (Arc::<Mutex<Shard>>::default(), lock(&self.counts.shards));
        lock(&shard).tally.settings = self.settings();
        shards.push(Arc::clone(&shard));
        SHARD.set(Some(shard));
    }

    /// Counts a request or a connection as pending until the returned guard is dropped.
    pub(crate) fn pending(&self) -> Pending<'_> {
        self.counts.pending.fetch_add(1, Relaxed);
        Pending(&self.counts.pending)
    }

    /// Counts a finished request.
    pub(crate) fn record(&self, report: &Report<'_>) {
        update(|shard| shard.tally.record(report));
    }

    /// Counts a finished connection that was forwarded as it is.
    pub(crate) fn record_connection(&self, report: &ConnectionReport<'_>) {
        update(|shard| shard.tally.record_connection(report));
    }

    /// Counts a rejected connection.
    pub(crate) fn refused(&self, reason: &'static str) {
        *lock(&self.counts.refused).entry(reason).or_default() += 1;
    }

    /// Counts a request that could not be parsed.
    pub(crate) fn malformed(&self, reason: &'static str) {
        *lock(&self.counts.malformed).entry(reason).or_default() += 1;
    }

    /// Counts a datagram that no session was opened for.
    pub(crate) fn datagram_dropped(&self, reason: &'static str) {
        *lock(&self.counts.datagrams_dropped).entry(reason).or_default() += 1;
    }

    /// Counts a failed TLS handshake.
    pub(crate) fn handshake_failed(&self, reason: &'static str) {
        *lock(&self.counts.handshake_errors).entry(reason).or_default() += 1;
        self.counts.handshakes_failed.fetch_add(1, Relaxed);
    }

    /// Counts the response to a request that a filter has sent to a backend, and the time that it took.
    pub(crate) fn callout(&self, backend: &str, duration: Duration) {
        update(|Shard { tally, .. }| {
            let settings = tally.settings;
            tally.update_backend(backend, |series| series.first_byte.observe(duration, None, settings));
        });
    }

    /// Counts an endpoint of a backend that was taken out of service.
    pub(crate) fn endpoint_ejected(&self, backend: &str) {
        update(|shard| shard.tally.update_backend(backend, |series| series.ejections += 1));
    }

    /// Counts an active health check of an endpoint of a backend.
    pub(crate) fn endpoint_checked(&self, backend: &str, has_passed: bool) {
        update(|shard| {
            shard.tally.update_backend(backend, |series| {
                series.checks += 1;
                series.failed_checks += u64::from(!has_passed);
            });
        });
    }

    /// Counts a failed connection to an endpoint.
    pub(crate) fn connect_failed(&self) {
        self.counts.connects_failed.fetch_add(1, Relaxed);
    }

    /// Counts a failed TLS handshake with an endpoint.
    pub(crate) fn endpoint_handshake_failed(&self) {
        self.counts.endpoint_handshakes_failed.fetch_add(1, Relaxed);
    }

    /// Counts copies of requests that were not sent, or not to their end.
    pub(crate) fn mirrors_skipped(&self, count: usize) {
        if count > 0 {
            self.counts.mirrors_skipped.fetch_add(count as u64, Relaxed);
        }
    }

    /// Counts access log lines that were dropped.
    pub(crate) fn log_lines_dropped(&self, count: u64) {
        self.counts.log_lines_dropped.fetch_add(count, Relaxed);
    }

    /// Counts spans that no collector has got.
    pub(crate) fn spans_lost(&self, count: usize) {
        self.counts.spans_lost.fetch_add(count as u64, Relaxed);
    }

    /// Has scrapes remove the series of other rules and backends than these.
    pub(crate) fn keep_only(&self, served: Served) {
        *lock(&self.counts.served) = served;
    }

    /// Adds what the workers have counted to the total.
    fn collect(&self) -> MutexGuard<'_, Total> {
        let mut total = lock(&self.counts.total);
        let Total { tally, spare } = &mut *total;
        let served = || lock(&self.counts.served).clone();
        tally.prune(&served());
        for shard in lock(&self.counts.shards).iter() {
            std::mem::swap(&mut lock(shard).tally, spare);
            spare.prune(&served());
            tally.take_from(spare);
        }
        total
    }
}

impl Drop for Pending<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Relaxed);
    }
}

/// Updates the shard of the current thread. Only a scrape ever contends for its lock, and holds it for a moment.
fn update(change: impl FnOnce(&mut Shard)) {
    // The shard may be gone already while the thread exits.
    let _ = SHARD.try_with(|shard| {
        if let Some(shard) = &*shard.borrow() {
            change(&mut lock(shard));
        }
    });
}

impl Hash for Key {
    /// Leaves out the texts, which would take longer to hash than it takes to compare the few keys that differ only in them.
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(u64::from(self.rule) << 32 | u64::from(self.status) << 8 | self.method.len() as u64);
    }
}

impl Series {
    fn add(&mut self, other: &Self) {
        self.duration.add(&other.duration);
        self.request_bytes += other.request_bytes;
        self.response_bytes += other.response_bytes;
    }
}

impl BackendSeries {
    fn record(&mut self, report: &Report<'_>, settings: MetricsSettings, room: &mut usize) {
        self.responses.record(report, room);
        if let Some(first_byte) = report.times.first_byte {
            self.first_byte.observe(first_byte, report.sampled_trace(), settings);
        }
        self.retries += u64::from(report.tries.saturating_sub(1));
    }

    fn add(&mut self, other: &Self, room: &mut usize) {
        self.responses.add(&other.responses, room);
        self.first_byte.add(&other.first_byte);
        self.retries += other.retries;
        self.ejections += other.ejections;
        if let Some(more) = &other.models {
            self.models.get_or_insert_default().add(more);
        }
        self.checks += other.checks;
        self.failed_checks += other.failed_checks;
    }
}

/// Returns the method as a label. Unknown ones become `_OTHER`, since clients may send any word.
pub(crate) fn method(method: &Method) -> &'static str {
    match *method {
        Method::GET => "GET",
        Method::POST => "POST",
        Method::PUT => "PUT",
        Method::DELETE => "DELETE",
        Method::HEAD => "HEAD",
        Method::OPTIONS => "OPTIONS",
        Method::PATCH => "PATCH",
        Method::CONNECT => "CONNECT",
        Method::TRACE => "TRACE",
        _ => "_OTHER",
    }
}

/// Returns the `network.protocol.version` of an HTTP version.
pub(crate) fn version(version: Version) -> &'static str {
    match version {
        Version::HTTP_2 => "2",
        Version::HTTP_3 => "3",
        Version::HTTP_10 => "1.0",
        _ => "1.1",
    }
}
