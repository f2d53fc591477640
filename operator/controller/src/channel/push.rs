//! Serves configuration to data planes over gRPC: each gets that of its own Gateway, as the difference from what it holds.
//!
//! The next update is sent once the previous one is acknowledged, so a slow data plane gets the newest difference and never a
//! backlog.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::{Stream, StreamExt, future, stream};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use kube::Client;
use postern_config::wire::{
    self, Bid, ConfigServer, ConfigService, HeldResources, MAX_MESSAGE_SIZE, Malformed, Report, Ruling, Told,
    Update,
};
use postern_config::{Inventory, ObjectKey};
use rustls::ServerConfig;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::TlsAcceptor;
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status, Streaming};

use crate::channel::admission::{Admission, Admitted, Full};
use crate::channel::arbiter::Arbiter;
use crate::channel::desired::{DesiredConfig, DesiredConfigs, KeySources, publish};
use crate::channel::identity::{Denied, Identity, TokenReviewer};
use crate::channel::lifetime::Lifetime;
use crate::channel::limits::Limits;
use crate::channel::relay::{Outgoing, Relay};
use crate::channel::report_rate::ReportRateLimit;
use crate::channel::tracker::{Peer, Tracker};
use crate::sync::lock;
use crate::telemetry::Telemetry;
use crate::translate::DesiredState;
use crate::translate::observe::Acknowledgements;
use crate::unauthenticated::{Pending, PendingConnections, accept_within};

/// Time limits for the TLS handshake, for a data plane's first report, and for its acknowledgement of an update.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
const HELLO_TIMEOUT: Duration = Duration::from_secs(10);
const ACK_TIMEOUT: Duration = Duration::from_secs(30);
/// Time limit for a connection without an authenticated stream.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(10);
/// HTTP/2 keep-alive: how often a silent peer is pinged, and how long it has to answer.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(10);
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of streams on a connection; a data plane uses one each for its subscription, rate limits and elections.
const MAX_STREAMS: u32 = 4;

/// Where data planes connect.
pub struct Listener {
    /// The listening socket.
    pub socket: TcpListener,
    /// How many connections are accepted from the socket.
    pub limits: Limits,
    /// The role of this operator replica and the age of its view of the cluster, which data planes are told.
    pub standing: Standing,
}

/// The role of an operator replica, and how current its view of the cluster is.
#[derive(Clone)]
pub struct Standing {
    /// Whether this replica is the leader.
    pub leads: watch::Receiver<bool>,
    /// Whether this replica is the last leader that it knows of. Data planes share the counts of rate limits through it.
    pub relays: watch::Receiver<bool>,
    /// The time since this replica's view of the cluster was last known to be current.
    pub age: watch::Receiver<Duration>,
}

/// Serves configuration until the runtime ends.
///
/// `tls` is read for every connection; until it is known, connections are closed. `client` reviews the tokens of data planes.
/// What they acknowledge is sent to `acknowledged`.
pub async fn serve(
    listener: Listener,
    tls: watch::Receiver<Option<Arc<ServerConfig>>>,
    client: Client,
    current: watch::Receiver<Option<Arc<DesiredState>>>,
    keys: KeySources,
    acknowledged: watch::Sender<Acknowledgements>,
    telemetry: Telemetry,
) {
    let reviewer = Arc::new(TokenReviewer::new(client, current.clone()));
    let tracker = Tracker::new(acknowledged, telemetry);
    let (desired_to, desired) = watch::channel(None);
    let admission = Admission::new(listener.limits);
    let relay = Relay::new(listener.standing.relays.clone(), current.clone());
    let standing = listener.standing.clone();
    let arbiter = Arbiter::new();
    let shared = Arc::new(Shared {
        arbiter,
        reviewer,
        admission,
        desired,
        relay,
        standing,
        tracker: Arc::clone(&tracker),
    });
    let sampling = tracker.follow_ready_pods(current.clone());
    tokio::join!(
        publish(current, keys, desired_to, Arc::clone(&tracker)),
        sampling,
        accept(listener, tls, shared)
    );
}

async fn accept(
    Listener { socket, limits, .. }: Listener,
    tls: watch::Receiver<Option<Arc<ServerConfig>>>,
    shared: Arc<Shared>,
) {
    let unauthenticated = PendingConnections::new(limits.pending);
    // The connections are closed when this loop is dropped.
    let mut connections = JoinSet::new();
    loop {
        let (stream, peer) =
            accept_within(&socket, &mut connections, limits.pending + limits.authenticated).await;
        let Some(tls) = tls.borrow().clone() else { continue };
        let shared = Arc::clone(&shared);
        let pending = unauthenticated.add(peer.ip());
        connections.spawn(async move {
            let (streams_to, streams) = watch::channel(0);
            let served = tokio::select! {
                served = connection(stream, tls, shared, streams_to) => served,
                () = is_evicted(pending, streams) => Err(io::Error::other("too many unauthenticated connections")),
            };
            if let Err(error) = served {
                tracing::debug!(%error, "connection of a data plane failed");
            }
        });
    }
}

/// Returns once the connection is evicted for other unauthenticated ones. It never returns after authentication.
async fn is_evicted(mut pending: Pending, mut streams: watch::Receiver<usize>) {
    let is_authenticated = async { streams.wait_for(|count| *count > 0).await.is_ok() };
    tokio::select! {
        () = pending.evicted() => return,
        _ = is_authenticated => {}
    }
    drop(pending);
    future::pending().await
}

/// Serves a connection. `streams` gets the number of its open streams.
async fn connection(
    stream: TcpStream,
    tls: Arc<ServerConfig>,
    shared: Arc<Shared>,
    streams: watch::Sender<usize>,
) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let stream = timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls).accept(stream)).await??;
    let mut server = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
    server
        .timer(TokioTimer::new())
        .keep_alive_interval(KEEPALIVE_INTERVAL)
        .keep_alive_timeout(KEEPALIVE_TIMEOUT)
        .max_concurrent_streams(MAX_STREAMS)
        .max_header_list_size(32 * 1024);
    let unused = is_unused(streams.subscribe());
    let close = Arc::new(Notify::new());
    let (admitted, subscription) = Default::default();
    let service = Service { shared, streams, admitted, subscription, close: Arc::clone(&close) };
    let service = ConfigServer::new(service).max_decoding_message_size(MAX_MESSAGE_SIZE);
    let served = server.serve_connection(TokioIo::new(stream), TowerToHyperService::new(service));
    tokio::select! {
        served = served => served.map_err(io::Error::other),
        () = unused => Err(io::Error::other("the client did not authenticate in time")),
        () = close.notified() => Err(io::Error::other("closed to make room for another connection")),
    }
}

/// Returns once the connection had no stream for too long, so that unauthenticated peers cannot use up the connection limit.
async fn is_unused(mut streams: watch::Receiver<usize>) {
    while streams.wait_for(|count| *count == 0).await.is_ok() {
        if timeout(IDLE_TIMEOUT, streams.wait_for(|count| *count > 0)).await.is_err() {
            return;
        }
    }
}

/// State shared by all connections.
struct Shared {
    arbiter: Arc<Arbiter>,
    reviewer: Arc<TokenReviewer>,
    admission: Arc<Admission>,
    desired: watch::Receiver<DesiredConfigs>,
    relay: Arc<Relay>,
    standing: Standing,
    tracker: Arc<Tracker>,
}

/// The gRPC service of one connection.
struct Service {
    shared: Arc<Shared>,
    /// The number of open streams on the connection.
    streams: watch::Sender<usize>,
    /// Counts the connection against the limits, from its first authenticated stream until it is closed. Counting streams instead
    /// would let a tenant keep any number of connections whose streams have ended.
    admitted: Mutex<Option<Admitted>>,
    /// The Gateway and the lifetime of the latest subscription. It authenticates the other streams without the API server.
    subscription: Mutex<Option<(ObjectKey, Lifetime)>>,
    /// Closes the connection when it is notified.
    close: Arc<Notify>,
}

impl Service {
    /// Returns the Gateway of the connection, and the lifetime of its authentication. Fails without a subscription.
    fn subscription(&self) -> Result<(ObjectKey, Lifetime), Status> {
        let subscription = lock(&self.subscription).clone().filter(|(_, lifetime)| !lifetime.has_ended());
        subscription.ok_or_else(|| Status::unauthenticated("the connection has no subscription"))
    }

    /// Counts the connection against the limits, unless it is counted already. Fails if a limit is reached.
    fn admit(&self, namespace: &str, pod: &str) -> Result<(), Full> {
        let mut admitted = lock(&self.admitted);
        if admitted.is_none() {
            *admitted = Some(self.shared.admission.admit(namespace, pod, Arc::clone(&self.close))?);
        }
        Ok(())
    }
}

#[tonic::async_trait]
impl ConfigService for Service {
    type SubscribeStream = Pin<Box<dyn Stream<Item = Result<Update, Status>> + Send>>;
    type ShareStream = Outgoing;
    type ElectStream = Pin<Box<dyn Stream<Item = Result<Ruling, Status>> + Send>>;

    async fn subscribe(
        &self,
        request: Request<Streaming<Report>>,
    ) -> Result<Response<Self::SubscribeStream>, Status> {
        let shared = &*self.shared;
        let token =
            bearer(request.metadata()).ok_or_else(|| Status::unauthenticated("the request has no token"))?;
        let identity = shared.reviewer.authenticate(token).await.map_err(|denied| {
            tracing::warn!(error = %denied, "rejected a data plane");
            status(&denied)
        })?;
        let Identity { gateway, has_lasting_address, pod, expires } = identity;
        self.admit(&gateway.namespace, &pod).map_err(|full| {
            tracing::warn!(%gateway, pod, error = %full, "rejected a data plane");
            Status::resource_exhausted(full.to_string())
        })?;
        let peer = shared.tracker.join(&gateway, &pod);
        tracing::info!(%gateway, pod, "data plane subscribed");
        let lifetime = Lifetime::begin(Arc::clone(&shared.reviewer), token.to_owned(), expires);
        *lock(&self.subscription) = Some((gateway.clone(), lifetime.clone()));
        // At most one message is buffered here.
        let (updates, sent) = mpsc::channel(1);
        let session = Session {
            gateway,
            has_lasting_address,
            peer,
            desired: shared.desired.clone(),
            own: None,
            standing: shared.standing.clone(),
            updates,
        };
        let task = tokio::spawn(session.run(request.into_inner(), lifetime));
        Ok(Response::new(AbortOnDrop::new(task, self.streams.clone()).into_stream(sent)))
    }

    async fn share(&self, request: Request<Streaming<Told>>) -> Result<Response<Outgoing>, Status> {
        let (gateway, lifetime) = self.subscription()?;
        let told = request.into_inner().take_until(Box::pin(lifetime.ended()));
        Ok(Response::new(self.shared.relay.serve(gateway, told)))
    }

    async fn elect(&self, request: Request<Streaming<Bid>>) -> Result<Response<Self::ElectStream>, Status> {
        let (gateway, lifetime) = self.subscription()?;
        let (rulings, sent) = mpsc::channel(1);
        let serving = Arc::clone(&self.shared.arbiter).serve(gateway, request.into_inner(), rulings);
        let task = tokio::spawn(async move {
            tokio::select! {
                _ = serving => {}
                () = lifetime.ended() => {}
            }
        });
        // Count this stream as a use of the connection: a draining data plane has ended its subscription, and the connection
        // would otherwise be closed as idle.
        Ok(Response::new(AbortOnDrop::new(task, self.streams.clone()).into_stream(sent)))
    }
}

fn bearer(metadata: &MetadataMap) -> Option<&str> {
    metadata.get("authorization")?.to_str().ok()?.strip_prefix("Bearer ")
}

fn status(denied: &Denied) -> Status {
    match denied {
        Denied::Unauthenticated => Status::unauthenticated(denied.to_string()),
        Denied::Forbidden => Status::permission_denied(denied.to_string()),
        // The API server's answer is for the operator's log only.
        Denied::Unknown(_) => Status::unavailable("the token cannot be reviewed at the moment"),
    }
}

/// Aborts the task of a stream when the stream is dropped, and counts the stream until then.
struct AbortOnDrop {
    task: JoinHandle<()>,
    streams: watch::Sender<usize>,
}

impl AbortOnDrop {
    fn new(task: JoinHandle<()>, streams: watch::Sender<usize>) -> Self {
        streams.send_modify(|count| *count += 1);
        Self { task, streams }
    }

    /// Returns the stream of what the task has `sent`.
    fn into_stream<T: Send + 'static>(
        self,
        mut sent: mpsc::Receiver<T>,
    ) -> Pin<Box<dyn Stream<Item = T> + Send>> {
        Box::pin(stream::poll_fn(move |cx| {
            let _held_by_the_stream = &self;
            sent.poll_recv(cx)
        }))
    }
}

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.task.abort();
        self.streams.send_modify(|count| *count -= 1);
    }
}

/// One stream of one data plane.
struct Session {
    gateway: ObjectKey,
    /// Whether clients can still reach the data plane after its Gateway is deleted, as known when the stream began.
    has_lasting_address: bool,
    peer: Peer,
    desired: watch::Receiver<DesiredConfigs>,
    /// The configuration of the data plane's Gateway, once it has been read.
    own: Option<watch::Receiver<Arc<DesiredConfig>>>,
    standing: Standing,
    updates: mpsc::Sender<Result<Update, Status>>,
}

impl Session {
    async fn run(mut self, mut reports: Streaming<Report>, lifetime: Lifetime) {
        let replaced = self.peer.replaced();
        let ended = tokio::select! {
            ended = self.follow(&mut reports) => ended,
            () = lifetime.ended() => Ok(()),
            () = replaced => Err(Status::aborted("a newer stream of this pod has replaced this one")),
        };
        if let Err(status) = ended {
            tracing::debug!(gateway = %self.gateway, error = %status, "stream ended");
            let _ = self.updates.send(Err(status)).await;
        }
    }

    async fn follow(&mut self, reports: &mut Streaming<Report>) -> Result<(), Status> {
        let late = || Status::deadline_exceeded("the data plane did not acknowledge in time");
        let hello = timeout(HELLO_TIMEOUT, hello(reports)).await.map_err(|_| late())?;
        let Some((mut held, first)) = hello? else { return Ok(()) };
        let state = wire::client_state(&first);
        if state.release != wire::RELEASE {
            tracing::info!(
                gateway = %self.gateway,
                release = state.release,
                "a data plane runs a different Postern version than the operator"
            );
        }
        let mut at = state.version.clone();
        self.peer.report(state);
        // The deadline for the acknowledgement of the last update, while it is outstanding.
        let mut ack_deadline: Option<Instant> = None;
        let mut rate_limit = ReportRateLimit::default();
        let mut next_heartbeat = Instant::now();
        loop {
            if next_heartbeat <= Instant::now() {
                self.send_heartbeat().await?;
                next_heartbeat = Instant::now() + wire::HEARTBEAT_INTERVAL;
            }
            if ack_deadline.is_none()
                && !first.reports_only
                && let Some(desired) = self.desired()?
                && (at.as_ref() != Some(&desired.config.version) || held != desired.config.inventory)
            {
                self.send(&held, &desired).await?;
                at = Some(desired.config.version.clone());
                held = desired.config.inventory.clone();
                ack_deadline = Some(Instant::now() + ACK_TIMEOUT);
            }
            tokio::select! {
                () = sleep_until(ack_deadline.unwrap_or_else(Instant::now)), if ack_deadline.is_some() => return Err(late()),
                () = sleep_until(next_heartbeat) => {}
                () = self.updates.closed() => return Ok(()),
                changed = self.desired.changed() => if changed.is_err() { return Ok(()) },
                Some(()) = async { self.own.as_mut()?.changed().await.ok() } => {}
                report = reports.message() => {
                    let Some(report) = report? else { return Ok(()) };
                    rate_limit.count()?;
                    let state = wire::client_state(&report);
                    if state.version == at {
                        ack_deadline = None;
                    }
                    self.peer.report(state);
                }
            }
        }
    }

    /// Returns the configuration that the data plane should have, or `None` before the cluster is known.
    ///
    /// Fails if the Gateway is gone, and with it the right to its configuration.
    fn desired(&mut self) -> Result<Option<Arc<DesiredConfig>>, Status> {
        self.desired.mark_unchanged();
        let desired = self.desired.borrow();
        let Some(desired) = desired.as_ref() else { return Ok(None) };
        let own = desired.get(&self.gateway).ok_or_else(|| self.deletion())?;
        Ok(Some(self.own.insert(own.subscribe()).borrow_and_update().clone()))
    }

    /// Returns the gRPC status that tells a data plane that its Gateway is deleted. With the message [`wire::GATEWAY_GONE`], the
    /// data plane skips its shutdown delay, so that message is sent only if clients can no longer reach it.
    fn deletion(&self) -> Status {
        if self.own.as_ref().map_or(self.has_lasting_address, |own| own.borrow().has_lasting_address) {
            Status::permission_denied("the Gateway is gone, but its address remains")
        } else {
            Status::permission_denied(wire::GATEWAY_GONE)
        }
    }

    async fn send(&self, held: &Inventory, desired: &DesiredConfig) -> Result<(), Status> {
        for part in desired.update_from(held) {
            self.send_message(part).await?;
        }
        self.peer.count_update();
        Ok(())
    }

    async fn send_heartbeat(&self) -> Result<(), Status> {
        let heartbeat = wire::heartbeat(*self.standing.age.borrow(), *self.standing.leads.borrow());
        self.send_message(heartbeat).await
    }

    async fn send_message(&self, message: Update) -> Result<(), Status> {
        let late = |_| Status::deadline_exceeded("the data plane did not read in time");
        let sent = timeout(ACK_TIMEOUT, self.updates.send(Ok(message))).await.map_err(late)?;
        sent.map_err(|_| Status::cancelled("the data plane disconnected"))
    }
}

/// Reads a data plane's first report: the resources that it holds, and the report's last part. `None` if the stream ends first.
async fn hello(reports: &mut Streaming<Report>) -> Result<Option<(Inventory, Report)>, Status> {
    let mut parts = HeldResources::default();
    while let Some(report) = reports.message().await? {
        let malformed = |error: Malformed| Status::invalid_argument(error.to_string());
        if let Some(held) = parts.add(&report).map_err(malformed)? {
            // Drop the digests: they are slices of the read buffer, and would keep all of it in memory.
            return Ok(Some((held, Report { held: Vec::new(), ..report })));
        }
    }
    Ok(None)
}
