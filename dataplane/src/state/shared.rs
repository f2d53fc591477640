//! What the tasks of all workers share: the settings, the current state, the limits and the telemetry.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use arc_swap::ArcSwap;
use http::HeaderValue;
use postern_config::Transport;
use tokio::sync::watch;

use super::{ProcessBudgets, State};
use crate::backend::resolver::Lookup;
use crate::backend::{Backend, ConnectionLimit, Dialer};
use crate::cache::Cache;
use crate::guards::provider::Host;
use crate::net::{BodyBudget, Connections, Drainer, Overload, memory_limit};
use crate::settings::{BoundPorts, Settings};
use crate::telemetry::access_log::AccessLog;
use crate::telemetry::metrics::Metrics;
use crate::telemetry::report::{ConnectionReport, Report};
use crate::telemetry::traces::{SpanQueue, flush_spans};

/// State shared by the tasks of all workers.
pub(crate) struct Shared {
    pub(crate) settings: Settings,
    pub(crate) state: ArcSwap<State>,
    pub(crate) bound_ports: ArcSwap<BoundPorts>,
    /// The value of `Alt-Svc` for each listener port whose socket for HTTP/3 is open.
    pub(crate) alt_svc: ArcSwap<BTreeMap<u16, HeaderValue>>,
    /// Tells requests of clients with certificates that the state has other TLS settings.
    pub(crate) new_tls: watch::Sender<()>,
    pub(crate) metrics: Metrics,
    pub(crate) access_log: AccessLog,
    pub(crate) spans: Arc<SpanQueue>,
    pub(crate) connections: Arc<Connections>,
    pub(crate) udp_sessions: Arc<Connections>,
    /// Calls on all workers to make room for new UDP sessions.
    pub(crate) udp_room: watch::Sender<()>,
    pub(crate) dialer: Dialer,
    pub(crate) overload: Arc<Overload>,
    pub(crate) bodies: Arc<BodyBudget>,
    pub(crate) cache: Cache,
    /// Whether clients are told to reconnect, because the plane is about to shut down.
    pub(crate) is_leaving: AtomicBool,
    /// Tells QUIC connections when that begins.
    pub(crate) leaving: Drainer,
    /// Once a stop waits for forwarded connections: the silence after which it no longer waits for one.
    pub(crate) longest_silence: watch::Sender<Option<Duration>>,
    /// How many of `connections` are established QUIC connections.
    pub(crate) quic_connections: AtomicUsize,
    /// Resolves the hosts of identity providers. Made when the first one is asked for.
    lookup: OnceLock<Lookup>,
}

impl Shared {
    /// Starts with a state that serves nothing. Fails if the operating system provides no threads.
    pub(crate) fn start(mut settings: Settings, process: Option<&ProcessBudgets>) -> io::Result<Arc<Self>> {
        let limits = &settings.limits;
        let per_client = limits.connections_per_client;
        let connections = Connections::within(process.map(|it| &it.clients), limits.connections, per_client);
        let udp_sessions =
            Connections::within(process.map(|it| &it.udp_sessions), limits.udp_sessions, per_client);
        let endpoint_connections =
            ConnectionLimit::new(limits.upstream_connections, process.map(|it| &it.endpoints));
        let member = process.map(|it| Arc::clone(&it.members));
        // One of the references is that of the process.
        let part =
            move |limit: u64| limit / member.as_ref().map_or(1, |it| Arc::strong_count(it) - 1).max(1) as u64;
        let memory = memory_limit(&settings.cgroups).map(&part);
        let (bodies, cache) = (BodyBudget::new(limits, memory), Cache::new(limits, memory));
        let (adapted, observed) = (Arc::clone(&cache.store), Arc::clone(&cache.store));
        let resized = Arc::clone(&bodies);
        let adapt = move |percent, limit| {
            resized.resize(Some(part(limit)));
            adapted.adapt(percent, Some(part(limit)));
        };
        let groups = std::mem::take(&mut settings.cgroups);
        let overload = Overload::watch(groups, settings.shares_cgroups, &connections, &bodies, adapt)?;
        let open = [&connections, &udp_sessions, endpoint_connections.open()].map(Arc::clone);
        let metrics = Metrics::new(Arc::clone(&overload), Arc::clone(&bodies), open);
        metrics.observe_cache(move || observed.usage());
        let access_log = AccessLog::start(std::mem::take(&mut settings.access_log), metrics.clone())?;
        let counts = metrics.clone();
        let spans = SpanQueue::new(move |count| counts.spans_lost(count));
        let state = ArcSwap::from_pointee(State::default());
        let is_leaving = AtomicBool::new(false);
        let dialer =
            Dialer::new(&settings, endpoint_connections, Arc::clone(&bodies.from_endpoints), metrics.clone());
        let shared = Arc::new(Self {
            settings,
            state,
            bound_ports: ArcSwap::default(),
            new_tls: watch::Sender::new(()),
            metrics,
            access_log,
            spans,
            connections,
            udp_sessions,
            udp_room: watch::Sender::new(()),
            dialer,
            overload,
            bodies,
            cache,
            is_leaving,
            leaving: Drainer::new(),
            longest_silence: watch::Sender::new(None),
            quic_connections: AtomicUsize::new(0),
            alt_svc: ArcSwap::default(),
            lookup: OnceLock::new(),
        });
        let weak = Arc::downgrade(&shared);
        shared.metrics.observe_health(Box::new(move || {
            let unhealthy = weak.upgrade().map(|shared| shared.unhealthy()).unwrap_or_default();
            unhealthy.into_iter().map(|(backend, endpoints)| (backend, endpoints.len())).collect()
        }));
        Ok(shared)
    }

    /// Returns the unhealthy endpoints of each backend that has any.
    pub(crate) fn unhealthy(&self) -> BTreeMap<Arc<str>, Vec<SocketAddr>> {
        let state = self.state.load();
        let all =
            state.backends.iter().map(|backend| (Arc::clone(&backend.name), backend.unhealthy_endpoints()));
        all.filter(|(_, endpoints)| !endpoints.is_empty()).collect()
    }

    /// Returns whether nodes should go on sending this pod its UDP flows while it shuts down. QUIC connections would break
    /// otherwise. The flows of UDP listeners take precedence: they have to move before their port closes.
    pub(crate) fn needs_udp_flows(&self) -> bool {
        self.quic_connections.load(Ordering::Relaxed) > 0
            && self.bound_ports.load().0.keys().all(|port| port.transport == Transport::Tcp)
    }

    /// Records a finished request in the metrics and the access log. Never blocks and takes no lock shared by
    /// workers.
    pub(crate) fn report(&self, report: &Report<'_>) {
        self.metrics.record(report);
        self.access_log.write(report);
    }

    /// Runs `report` for a task that is being dropped. Flushes at once, since the worker may have flushed for the last time.
    pub(crate) fn report_aborted(&self, report: impl FnOnce()) {
        // The task may be unwinding, and a second panic would end the process.
        let _ = catch_unwind(AssertUnwindSafe(|| {
            report();
            self.access_log.flush();
            flush_spans(&self.spans);
        }));
    }

    /// Records a finished connection, as [`Self::report`] does with requests.
    pub(crate) fn report_connection(&self, report: &ConnectionReport<'_>) {
        self.metrics.record_connection(report);
        self.access_log.write_connection(report, || self.state.load().observer.clone());
    }
}

impl Host for Shared {
    fn dialer(&self) -> &Dialer {
        &self.dialer
    }

    fn backend(&self, name: &str) -> Option<Arc<Backend>> {
        self.state.load().backend_named(name).cloned()
    }

    fn lookup(&self) -> &Lookup {
        self.lookup.get_or_init(|| Lookup::new(&self.settings.dns))
    }
}
