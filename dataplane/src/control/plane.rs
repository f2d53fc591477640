//! A running data plane: starts its threads, applies configurations, and shuts it down.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use arc_swap::ArcSwap;
use postern_config::{CertificateKey, Config, Port};

use super::compile::Compiler;
use super::retire::Reclaimer;
use crate::backend::ConnectionBudget;
use crate::backend::resolver::{self, HostAddresses, HostResolver};
use crate::listen::worker::Workers;
use crate::listen::{Binds, Ports};
use crate::net::{Connections, Overload};
use crate::settings::{self, Settings};
use crate::state::State;
use crate::telemetry::access_log::AccessLog;
use crate::telemetry::metrics::{Format, Metrics};
use crate::telemetry::otlp::Exporter;
use crate::telemetry::traces::SpanQueue;

/// A running data plane. Dropping it aborts all connections; [`Plane::drain`] shuts it down gracefully.
pub struct Plane {
    pub(crate) shared: Arc<Shared>,
    pub(crate) control: Arc<tokio::sync::Mutex<Control>>,
}

/// The result of applying a configuration. Everything that is not listed as failed or refused is served.
#[derive(Clone, Debug, Default)]
pub struct Applied {
    /// Open ports: the listener port and the address bound for it.
    pub open: BTreeMap<Port, SocketAddr>,
    /// Ports that could not be opened, each with a message that says what to do. Applying again retries them.
    pub failed: BTreeMap<Port, String>,
    /// Certificates that do not load, and why. A listener left without any certificate rejects all
    /// handshakes.
    pub refused: BTreeMap<CertificateKey, String>,
}

/// State shared by the tasks of all workers.
pub(crate) struct Shared {
    pub(crate) settings: Settings,
    pub(crate) state: ArcSwap<State>,
    pub(crate) metrics: Metrics,
    pub(crate) access_log: AccessLog,
    pub(crate) spans: Arc<SpanQueue>,
    pub(crate) connections: Arc<Connections>,
    pub(crate) udp_sessions: Arc<Connections>,
    pub(crate) endpoint_connections: ConnectionBudget,
    pub(crate) overload: Arc<Overload>,
    /// Set by [`Plane::leave`].
    pub(crate) is_leaving: AtomicBool,
}

/// State that only configuration changes touch.
pub(crate) struct Control {
    binds: Binds,
    ports: Ports,
    pub(crate) compiler: Compiler,
    reclaimer: Reclaimer,
    pub(crate) workers: Workers,
    /// Started with the first external hostname.
    resolver: Option<HostResolver>,
    /// After the workers, whose last records they send.
    exporters: Exporters,
}

/// The exporters, each started when it is first wanted.
#[derive(Default)]
struct Exporters {
    spans: Option<Exporter>,
    logs: Option<Exporter>,
}

/// Installs ring as the process-wide crypto provider. Call it once, first thing in `main`.
///
/// ring was chosen over aws-lc-rs because it needs nothing but a C compiler, and the published benchmarks use
/// it.
pub fn install_crypto() {
    // Fails only if a provider is installed already, which is fine: the embedding program chose it.
    let _ = rustls::crypto::ring::default_provider().install_default();
}

impl Plane {
    /// Starts the workers, and lets this process open as many files as it may. No port is open until the
    /// first [`Plane::apply`].
    ///
    /// Fails if the operating system provides no threads or no random numbers.
    pub fn start(mut settings: Settings) -> io::Result<Self> {
        settings::raise_file_limit();
        let limits = &settings.limits;
        let connections = Connections::new(limits.connections, limits.connections_per_client);
        let udp_sessions = Connections::new(limits.udp_sessions, limits.connections_per_client);
        let endpoint_connections = ConnectionBudget::new(limits.upstream_connections);
        let overload = Overload::watch(std::mem::take(&mut settings.cgroups), &connections)?;
        let open = [&connections, &udp_sessions, endpoint_connections.open()].map(Arc::clone);
        let metrics = Metrics::new(Arc::clone(&overload), open);
        let access_log = AccessLog::start(std::mem::take(&mut settings.access_log), metrics.clone())?;
        let binds = std::mem::take(&mut settings.binds);
        let compiler = Compiler::new()?;
        let reclaimer = Reclaimer::start()?;
        let counts = metrics.clone();
        let spans = SpanQueue::new(move |count| counts.spans_lost(count));
        let state = ArcSwap::from_pointee(State::empty());
        let is_leaving = AtomicBool::new(false);
        let shared = Arc::new(Shared {
            settings,
            state,
            metrics,
            access_log,
            spans,
            connections,
            udp_sessions,
            endpoint_connections,
            overload,
            is_leaving,
        });
        let workers = Workers::start(shared.settings.workers, &shared)?;
        let control = Control {
            binds,
            ports: Ports::default(),
            compiler,
            reclaimer,
            workers,
            resolver: None,
            exporters: Exporters::default(),
        };
        Ok(Self { shared, control: Arc::new(tokio::sync::Mutex::new(control)) })
    }

    /// Applies `config`. New connections and new requests see it when this returns.
    ///
    /// Never fails as a whole: what cannot be served is listed in the result and affects nothing else.
    /// Compiling blocks the caller's thread, for longer the larger the configuration is; the workers keep
    /// serving.
    pub async fn apply(&self, config: Arc<Config>) -> Applied {
        let mut control = self.control.lock().await;
        let hosts = self.resolve_hosts(&mut control, &config).await;
        let Control { binds, ports, compiler, reclaimer, workers, exporters, .. } = &mut *control;
        let (state, refused) = compiler.compile(&config, hosts);
        exporters.start(&state, &self.shared);
        self.shared.access_log.configure(config.access_log.values().next().cloned());
        self.shared.metrics.configure(config.metrics.values().next().map(|it| **it).unwrap_or_default());
        self.shared.metrics.keep_only(compiler.served());
        let wanted = state.ports();
        // Connections still queued on a port that closes are accepted under the routes they were made for.
        ports.close_unwanted(&wanted, workers, self.shared.settings.drain).await;
        reclaimer.retire(self.shared.state.swap(Arc::new(state)));
        // New ports open after the swap, so that their first connection finds its routes.
        let (open, failed) = ports.open_wanted(&wanted, binds, workers);
        workers.sweep();
        Applied { open, failed, refused }
    }

    /// Has the external hostnames of a configuration resolved from now on. Returns their addresses, as far as they are known.
    async fn resolve_hosts(&self, control: &mut Control, config: &Config) -> Arc<HostAddresses> {
        let hostnames = resolver::hostnames(config);
        if control.resolver.is_none() && !hostnames.is_empty() {
            let (plane, shared) = (Arc::downgrade(&self.control), Arc::clone(&self.shared));
            let on_change = move || update_hosts(Weak::clone(&plane), Arc::clone(&shared));
            match HostResolver::start(&self.shared.settings.dns, on_change) {
                Ok(resolver) => control.resolver = Some(resolver),
                Err(error) => tracing::error!(%error, "cannot resolve external hostnames"),
            }
        }
        let Some(resolver) = &mut control.resolver else { return Arc::default() };
        resolver.follow(hostnames);
        // Nobody can send requests yet, so this delays none.
        if control.ports.is_empty() {
            resolver.first_answers().await;
        }
        resolver.addresses()
    }

    /// Replaces the bind addresses. They apply to ports opened by later calls of [`Plane::apply`]; open ports
    /// stay where they are.
    pub async fn rebind(&self, binds: Binds) {
        self.control.lock().await.binds = binds;
    }

    /// Returns the metrics in OpenMetrics text format.
    pub fn metrics(&self) -> String {
        String::from_utf8(self.shared.metrics.encode(Format::Text)).expect("the format is text")
    }

    /// Returns the number of open client connections.
    pub fn connections(&self) -> usize {
        self.shared.connections.open()
    }

    /// Keeps serving, but adds `Connection: close` to every HTTP/1 response from now on (RFC 9112 section
    /// 9.6), so that clients reconnect, to other replicas if there are any. New connections are still
    /// accepted. HTTP/2 has no such signal for a single response; its connections get GOAWAY when
    /// [`Plane::drain`] starts.
    pub fn leave(&self) {
        self.shared.is_leaving.store(true, Ordering::Relaxed);
    }

    /// Stops accepting connections and waits for open ones to finish, at most for `timeout`. Aborts the rest.
    pub async fn drain(self, timeout: Duration) {
        let mut control = self.control.lock().await;
        let (mut ports, workers) = (std::mem::take(&mut control.ports), std::mem::take(&mut control.workers));
        let exporters = std::mem::take(&mut control.exporters);
        drop(control);
        ports.close_all(&workers, timeout).await;
        // Connections watch the deadline themselves; the extra time lets them close cleanly.
        let left =
            tokio::time::timeout(timeout + Duration::from_millis(100), self.shared.connections.all_closed());
        if left.await.is_err() {
            tracing::warn!(
                connections = self.shared.connections.open(),
                "aborted connections that did not finish in time"
            );
        }
        // Joining threads blocks, so it must not happen on the caller's runtime.
        let _ = tokio::task::spawn_blocking(move || {
            drop(workers);
            self.shared.access_log.await_writer();
            drop(exporters);
        })
        .await;
    }
}

impl Exporters {
    /// Starts those that a state needs.
    fn start(&mut self, state: &State, shared: &Arc<Shared>) {
        let failed = |error: &io::Error| tracing::error!(%error, "cannot send anything to the collector");
        if self.spans.is_none() && state.tracer.is_some() {
            self.spans = Exporter::of_gateway(shared, &shared.spans).inspect_err(failed).ok();
        }
        if self.logs.is_none() && state.log_destination.is_some() {
            self.logs = Exporter::of_gateway(shared, shared.access_log.records()).inspect_err(failed).ok();
        }
    }
}

/// Serves the latest configuration with the current addresses of external hostnames, unless the plane is gone.
async fn update_hosts(control: Weak<tokio::sync::Mutex<Control>>, shared: Arc<Shared>) {
    let Some(control) = control.upgrade() else { return };
    let mut control = control.lock().await;
    let Control { compiler, reclaimer, workers, resolver: Some(resolver), .. } = &mut *control else {
        return;
    };
    let state = compiler.update_hosts(resolver.addresses());
    reclaimer.retire(shared.state.swap(Arc::new(state)));
    workers.sweep();
}
