//! A running data plane: starts its threads, applies configurations, and shuts it down.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use postern_config::{CertificateKey, Config, Port, TicketKeys};

use super::checks::Checks;
use super::compile::Compiler;
use super::exporters::Exporters;
use super::retire::Reclaimer;
use crate::backend::Placements;
use crate::backend::resolver::{self, HostAddresses, HostResolver};
use crate::guards::counters::Counters;
use crate::guards::provider::{Arbiters, Providers};
use crate::listen::{ConnectionTask, DrainingSocket, Ports, QuicPorts, Workers};
use crate::net::AbortOnDrop;
use crate::settings::{self, Binds, BoundPorts, Settings};
use crate::state::{ProcessBudgets, Shared};
use crate::telemetry::metrics::Format;
use crate::tls::SharedTicketKeys;

/// A running data plane. Dropping it aborts all connections; [`Plane::drain`] shuts it down gracefully.
pub struct Plane {
    pub(crate) shared: Arc<Shared>,
    control: Arc<tokio::sync::Mutex<Control>>,
    /// Those of the compiler, without its lock.
    pub(super) counters: Arc<Counters>,
    pub(super) placements: Arc<Placements>,
    pub(super) ticket_keys: Arc<SharedTicketKeys>,
    pub(super) arbiters: Arc<Arbiters>,
    /// The task that connects those to the operator. It outlasts the subscription, since requests refresh sessions in a drain too.
    pub(super) elections: Mutex<Option<AbortOnDrop>>,
}

/// The result of applying a configuration. Everything that is not listed as failed or refused is served.
#[derive(Clone, Debug, Default)]
pub struct Applied {
    /// Open ports: the listener port and the address bound for it.
    pub open: BTreeMap<Port, SocketAddr>,
    /// The listener ports with HTTP/3, and the addresses of their UDP sockets. One that cannot be opened is in `failed` as a UDP port.
    pub http3: BTreeMap<u16, SocketAddr>,
    /// Ports that could not be opened, each with a message that says what to do. Applying again retries them.
    pub failed: BTreeMap<Port, String>,
    /// Certificates that do not load, and why. A listener left without any certificate rejects all
    /// handshakes.
    pub refused: BTreeMap<CertificateKey, String>,
}

/// The requests of a plane, also while it drains. This does not keep the plane alive.
pub struct OpenRequests(Weak<Shared>);

impl OpenRequests {
    /// Waits for the end of the requests and forwarded connections that are open now, except for WebSockets and event streams. Only
    /// one task may wait at a time.
    pub async fn ended(&self) {
        if let Some(metrics) = self.0.upgrade().map(|shared| shared.metrics.clone()) {
            metrics.active_ended().await;
        }
    }

    /// From now on, a forwarded connection counts like a WebSocket once it has been silent for this long.
    pub fn ignore_silent(&self, silence: Duration) {
        if let Some(shared) = self.0.upgrade() {
            shared.longest_silence.send_replace(Some(silence));
        }
    }

    /// Returns whether there is none for [`Self::ended`] to wait for.
    pub fn is_idle(&self) -> bool {
        self.0.upgrade().is_none_or(|shared| shared.metrics.is_idle())
    }

    /// Returns whether the plane has stopped.
    pub fn is_gone(&self) -> bool {
        self.0.strong_count() == 0
    }
}

/// State that only configuration changes touch.
struct Control {
    binds: Binds,
    ports: Ports,
    quic: QuicPorts,
    compiler: Compiler,
    reclaimer: Reclaimer,
    workers: Workers,
    /// Started with the first external hostname.
    resolver: Option<HostResolver>,
    checks: Checks,
    /// After the workers, whose last records they send.
    exporters: Exporters,
}

impl Plane {
    /// Starts the workers, and lets this process open as many files as it may. No port is open until the
    /// first [`Plane::apply`].
    ///
    /// Fails if the operating system provides no threads or no random numbers.
    pub fn start(settings: Settings) -> io::Result<Self> {
        Self::start_in(None, settings)
    }

    /// Does the same in a process whose data planes share its budgets.
    pub fn start_in(process: Option<&ProcessBudgets>, mut settings: Settings) -> io::Result<Self> {
        settings::raise_file_limit();
        let binds = std::mem::take(&mut settings.binds);
        let shared = Shared::start(settings, process)?;
        let mut compiler = Compiler::new()?;
        compiler.location = shared.settings.location.clone();
        compiler.providers = Providers::new(Arc::<Shared>::downgrade(&shared));
        let reclaimer = Reclaimer::start()?;

        let workers = Workers::start(shared.settings.workers, &shared)?;
        let (counters, ticket_keys) = (Arc::clone(&compiler.counters), compiler.ticket_keys());
        let (arbiters, placements) = (compiler.providers.arbiters(), compiler.placements());
        let control = Control {
            binds,
            ports: Ports::default(),
            quic: QuicPorts::new(Arc::clone(&shared)),
            compiler,
            reclaimer,
            workers,
            resolver: None,
            checks: Checks::default(),
            exporters: Exporters::default(),
        };
        Ok(Self {
            shared,
            control: Arc::new(tokio::sync::Mutex::new(control)),
            counters,
            placements,
            ticket_keys,
            arbiters,
            elections: Mutex::default(),
        })
    }

    /// Applies `config`. New connections and new requests see it when this returns.
    ///
    /// Never fails as a whole: what cannot be served is listed in the result and affects nothing else.
    /// Compiling blocks the caller's thread, for longer the larger the configuration is; the workers keep
    /// serving.
    pub async fn apply(&self, config: Arc<Config>) -> Applied {
        let mut control = self.control.lock().await;
        let hosts = self.resolve_hosts(&mut control, &config).await;
        let Control { binds, ports, quic, compiler, reclaimer, workers, checks, exporters, .. } =
            &mut *control;
        let (state, refused) = compiler.compile(&config, hosts);
        exporters.start(&state, &self.shared);
        self.shared.access_log.configure(config.access_log.values().next().cloned());
        self.shared.metrics.configure(config.metrics.values().next().map(|it| **it).unwrap_or_default());
        self.shared.metrics.keep_only(compiler.served());
        checks.follow(compiler.take_checked_backends(), &self.shared);
        let wanted = state.ports();
        quic.vacate(&state.http3_ports(), |port| wanted.contains(&Port::udp(port))).await;
        // Connections still queued on a port that closes are accepted under the routes they were made for.
        ports.close_unwanted(&wanted, workers, self.shared.settings.drain).await;
        let has_new_tls = !Arc::ptr_eq(&state.tls, &self.shared.state.load().tls);
        self.shared
            .cache
            .store
            .keep_only(state.traffic.iter().flat_map(|table| table.cache_editions()).collect());
        compiler.publish_backends();
        reclaimer.retire(self.shared.state.swap(Arc::new(state)));
        if has_new_tls {
            self.shared.new_tls.send_replace(());
        }
        if let Some(runtime) = workers.runtime() {
            compiler.providers.start(runtime);
        }
        // New ports open after the swap, so that their first connection finds its routes.
        let (open, mut failed) = ports.open_wanted(&wanted, binds, workers);
        for (port, why) in &mut failed {
            let delay = quic.draining().iter().find_map(|old| old.delays(*port, binds.address(*port)?));
            if let Some(delay) = delay {
                *why = delay;
            }
        }
        self.shared.bound_ports.store(Arc::new(BoundPorts(open.clone())));
        quic.advertised_port = config.http3.values().find_map(|settings| settings.advertised_port);
        let (without_http3, awaited) = quic.open_wanted(binds, workers).await;
        failed.extend(without_http3);
        for closed in awaited {
            tokio::spawn(open_http3_after(closed, Arc::downgrade(&self.control)));
        }
        workers.sweep();
        self.shared.metrics.applied(&config, failed.is_empty() && refused.is_empty());
        Applied { open, http3: quic.addresses(), failed, refused }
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

    /// Replaces the keys of session tickets that this plane shares with others. The next handshake uses them, and open connections
    /// are not affected. While none of them is current, the plane encrypts tickets with keys of its own.
    ///
    /// [`Plane::apply`] neither reads nor changes these keys.
    pub fn share_ticket_keys(&self, keys: &TicketKeys) {
        self.ticket_keys.replace(keys);
    }

    /// Replaces the bind addresses. They apply to ports opened by later calls of [`Plane::apply`]; open ports
    /// stay where they are.
    pub async fn rebind(&self, binds: Binds) {
        self.control.lock().await.binds = binds;
    }

    /// Returns the sockets of closed ports that HTTP/3 connections may still need. No other port can open at their addresses.
    pub async fn draining_sockets(&self) -> Vec<DrainingSocket> {
        self.control.lock().await.quic.draining()
    }

    /// Closes all ports, and returns when their addresses are free, except for [`Plane::draining_sockets`]. Open connections are
    /// drained; [`Plane::drain`] waits for them.
    pub async fn close_ports(&self) {
        let Control { ports, quic, workers, .. } = &mut *self.control.lock().await;
        quic.vacate(&BTreeSet::new(), |_| true).await;
        ports.close_unwanted(&BTreeSet::new(), workers, self.shared.settings.drain).await;
    }

    /// Passes all ports to a plane with other settings, which has no configuration yet. New TCP connections wait until it has
    /// one, and none is refused. Open connections stay here and are drained; [`Plane::drain`] waits for them.
    pub async fn hand_over(&self, successor: &mut Self) {
        let (mut own, mut next) = (self.control.lock().await, successor.control.lock().await);
        let Control { ports, quic, workers, compiler, .. } = &mut *own;
        quic.hand_over(&mut next.quic).await;
        next.compiler.inherit_session_keys(compiler);
        next.compiler.counters = Arc::clone(&self.counters);
        successor.counters = Arc::clone(&self.counters);
        ports.hand_over(&mut next.ports, workers, self.shared.settings.drain).await;
    }

    /// Returns the metrics in OpenMetrics text format.
    pub fn metrics(&self) -> String {
        String::from_utf8(self.shared.metrics.encode(Format::Text)).expect("the format is text")
    }

    /// Returns the endpoints that are ejected, refuse connections or fail their health checks, by backend.
    pub fn unhealthy(&self) -> BTreeMap<Arc<str>, Vec<SocketAddr>> {
        self.shared.unhealthy()
    }

    /// Returns a way to wait for requests while the ports stay open.
    pub fn open_requests(&self) -> OpenRequests {
        OpenRequests(Arc::downgrade(&self.shared))
    }

    /// Returns the number of open client connections.
    pub fn connections(&self) -> usize {
        self.shared.connections.open()
    }

    /// Returns the number of replicas of the operator that take part in the election for a refresh of a login session.
    pub fn arbiters(&self) -> usize {
        self.arbiters.count()
    }

    /// Returns the configuration that was applied last.
    pub(crate) async fn config(&self) -> Arc<Config> {
        Arc::clone(&self.control.lock().await.compiler.config)
    }

    /// Returns the tasks of the open client connections.
    pub(crate) async fn connection_tasks(&self) -> Vec<ConnectionTask> {
        self.control.lock().await.workers.connections()
    }

    /// Keeps serving, but adds `Connection: close` to every HTTP/1 response from now on (RFC 9112 section
    /// 9.6), so that clients reconnect, to other replicas if there are any. New connections are still
    /// accepted. HTTP/2 has no such signal for a single response; its connections get GOAWAY when
    /// [`Plane::drain`] starts. Those of HTTP/3 get it now.
    pub fn leave(&self) {
        self.shared.is_leaving.store(true, Ordering::Relaxed);
        self.shared.leaving.start(self.shared.settings.drain);
    }

    /// Stops accepting connections and waits for open ones to finish, at most for `timeout`. Aborts the rest.
    pub async fn drain(self, timeout: Duration) {
        self.drain_until(timeout, std::future::pending()).await;
    }

    /// Does the same, but waits no longer once `cutoff` is ready.
    pub async fn drain_until(self, timeout: Duration, cutoff: impl Future<Output = ()>) {
        let mut control = self.control.lock().await;
        let (mut ports, workers) = (std::mem::take(&mut control.ports), std::mem::take(&mut control.workers));
        let exporters = std::mem::take(&mut control.exporters);
        control.quic.close_unwanted(&BTreeSet::new(), timeout);
        drop(control);
        let drainers = ports.drainers();
        let closed = async {
            ports.close_all(&workers, timeout).await;
            let end = tokio::time::Instant::now() + timeout;
            _ = tokio::time::timeout_at(end, self.shared.connections.all_closed()).await;
            end
        };
        let end = tokio::select! {
            biased;
            end = closed => end,
            () = cutoff => {
                drainers.iter().for_each(|drainer| drainer.start(Duration::ZERO));
                self.control.lock().await.quic.close_unwanted(&BTreeSet::new(), Duration::ZERO);
                tokio::time::Instant::now()
            }
        };
        // Connections watch the deadline themselves; the extra time lets them close cleanly.
        let deadline = end + Duration::from_millis(100);
        if tokio::time::timeout_at(deadline, self.shared.connections.all_closed()).await.is_err() {
            tracing::warn!(
                connections = self.shared.connections.open(),
                "aborted connections that did not finish in time"
            );
        }
        // A refresh outlasts its request, and other replicas need its result.
        _ = tokio::time::timeout_at(deadline, self.arbiters.idle()).await;
        // Joining threads blocks, so it must not happen on the caller's runtime.
        let _ = tokio::task::spawn_blocking(move || {
            drop(workers);
            self.shared.access_log.await_writer();
            drop(exporters);
        })
        .await;
    }
}

/// Serves the latest configuration with the current addresses of external hostnames, unless the plane is gone.
async fn update_hosts(control: Weak<tokio::sync::Mutex<Control>>, shared: Arc<Shared>) {
    let Some(control) = control.upgrade() else { return };
    let mut control = control.lock().await;
    let Control { compiler, reclaimer, workers, checks, resolver: Some(resolver), .. } = &mut *control else {
        return;
    };
    let state = compiler.update_hosts(resolver.addresses());
    checks.follow(compiler.take_checked_backends(), &shared);
    compiler.publish_backends();
    reclaimer.retire(shared.state.swap(Arc::new(state)));
    workers.sweep();
}

/// Opens the ports of HTTP/3 whose address a draining socket has had.
async fn open_http3_after(closed: impl Future<Output = ()>, control: Weak<tokio::sync::Mutex<Control>>) {
    closed.await;
    let Some(control) = control.upgrade() else { return };
    let mut control = control.lock().await;
    let Control { binds, quic, workers, .. } = &mut *control;
    let (failed, _) = quic.open_wanted(binds, workers).await;
    for (port, error) in failed {
        tracing::warn!(%port, %error, "cannot open port for HTTP/3");
    }
}
