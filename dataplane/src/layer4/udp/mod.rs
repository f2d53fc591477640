//! The life of a datagram: port, session, endpoint, and back.

mod room;
mod session;
mod socket;

use std::collections::{HashMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use foldhash::fast::RandomState;
use postern_config::Port;
use rustix::io::Errno;
use tokio::sync::Notify;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until};

use self::room::Waiting;
use self::session::Session;
use self::socket::{Client, ListenSocket};
use super::route::{self, Fault};
use crate::net::{Drain, Refused, Step};
use crate::state::{Shared, State};
use crate::telemetry::refusals;
use crate::telemetry::report::ConnectionReport;

/// Forwards the datagrams of a port for one worker.
///
/// What a client sends from one address is a session, with an endpoint of its own. Other workers never see that client.
pub(crate) struct Receiver {
    port: Port,
    socket: Arc<ListenSocket>,
    drain: Drain,
    shared: Arc<Shared>,
    /// Notified when another configuration is in force.
    new_config: Arc<Notify>,
    /// The configuration that all sessions agree with.
    state: Arc<State>,
    /// When the latest datagram has come.
    latest: Instant,
    sessions: HashMap<Client, Session, RandomState>,
    /// Clients that have not come back after an answer yet, the oldest first. Some have no session anymore.
    newcomers: VecDeque<Client>,
    /// Sessions that deliver their last answers. What their clients send now belongs to other ones.
    displaced: Vec<(Client, Session)>,
    waiting: Waiting,
}

/// Why a client gets no session, with the reason for metrics.
enum Refusal {
    /// The end of another session would help.
    NoRoom(&'static str),
    Other(&'static str),
}

impl From<Fault> for Refusal {
    fn from(fault: Fault) -> Self {
        Self::Other(fault.reason())
    }
}

/// How often silent sessions are ended.
const UPKEEP_INTERVAL: Duration = Duration::from_secs(1);
/// The same in a drain, which ends when there is nothing left to do.
const DRAIN_UPKEEP_INTERVAL: Duration = Duration::from_millis(100);
/// A port that is drained has no more clients when none has sent anything for so long.
const QUIET: Duration = Duration::from_secs(1);
/// How long the drain of a port may take.
const MAX_DRAIN: Duration = Duration::from_secs(5);
/// The pause after the kernel had no memory for what has arrived.
const BACKOFF: Duration = Duration::from_millis(5);

impl Receiver {
    /// Fails if the socket cannot be watched.
    pub(crate) fn new(
        port: u16,
        socket: std::net::UdpSocket,
        drain: Drain,
        shared: Arc<Shared>,
        new_config: Arc<Notify>,
    ) -> io::Result<Self> {
        let socket = Arc::new(ListenSocket::new(socket)?);
        let state = shared.state.load_full();
        Ok(Self {
            port: Port::udp(port),
            socket,
            drain,
            shared,
            new_config,
            state,
            latest: Instant::now(),
            sessions: HashMap::default(),
            newcomers: VecDeque::new(),
            displaced: Vec::new(),
            waiting: Waiting::default(),
        })
    }

    /// Forwards until the drain has started and nobody needs the port anymore, at the latest until the deadline.
    pub(crate) async fn run(mut self) {
        let drain = self.drain.clone();
        let (mut started, mut deadline) = (pin!(drain.started()), pin!(drain.deadline_elapsed()));
        let mut upkeep = interval(UPKEEP_INTERVAL);
        upkeep.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut draining_since = None;
        let mut calls = self.shared.udp_room.subscribe();
        while !draining_since.is_some_and(|since| self.is_drained(since)) {
            let is_idle = self.sessions.is_empty() && self.displaced.is_empty() && draining_since.is_none();
            let (waits, until) = (self.waiting.until.is_some(), self.waiting.until.unwrap_or(self.latest));
            tokio::select! {
                readable = self.socket.readable() => {
                    if let Err(error) = readable.and_then(|()| self.receive()) {
                        tracing::warn!(port = %self.port, %error, "cannot receive datagrams");
                        sleep(BACKOFF).await;
                    }
                }
                _ = upkeep.tick(), if !is_idle => {
                    // The notice of a new configuration is lost if another branch is ready at the same time.
                    self.follow_config();
                    self.end_silent();
                }
                Ok(()) = calls.changed() => self.make_room(),
                () = async { sleep_until(until).await }, if waits => self.forward_waiting(),
                () = self.new_config.notified() => self.follow_config(),
                () = &mut started, if draining_since.is_none() => {
                    draining_since = Some(Instant::now());
                    upkeep = interval(DRAIN_UPKEEP_INTERVAL);
                }
                () = &mut deadline => break,
            }
        }
        self.end(|_, _| true);
        self.displaced.drain(..).for_each(|ended| report(&self.shared, self.port, &ended));
    }

    /// Returns whether every client has its answer and no other one comes. Until a Service has forgotten this data plane, it sends
    /// datagrams here of which their clients expect no more than of others.
    fn is_drained(&self, since: Instant) -> bool {
        let is_settled = || {
            let displaced = self.displaced.iter().map(|(_, session)| session);
            self.sessions.values().chain(displaced).all(Session::is_settled)
        };
        // Some clients never get an answer, and send all the time.
        since.elapsed() > MAX_DRAIN || (self.latest.elapsed() > QUIET && is_settled())
    }

    fn receive(&mut self) -> io::Result<()> {
        self.latest = Instant::now();
        self.follow_config();
        let socket = Arc::clone(&self.socket);
        socket.receive(|client, datagram| self.forward(client, datagram, true))
    }

    /// Sends a datagram in its session. `may_wait` says whether it is kept for a moment if there is no room for a new one.
    fn forward(&mut self, client: Client, datagram: &[u8], may_wait: bool) {
        let mut refusing = None;
        if let Some(session) = self.sessions.get(&client) {
            if session.send(datagram).is_ok() {
                return;
            }
            // The endpoint has refused what came before. Another one may take this.
            refusing = session.record().endpoint;
            self.end_one(&client);
        }
        // It must not overtake a datagram of the same client that waits.
        if self.waiting.until.is_some() {
            return self.wait(client, datagram);
        }
        let opened = match self.open(client, refusing) {
            Err(Refusal::NoRoom(_)) if may_wait => return self.wait(client, datagram),
            Err(Refusal::NoRoom(_)) => {
                self.end_oldest_newcomer();
                self.open(client, refusing)
            }
            opened => opened,
        };
        match opened {
            Ok(session) => {
                // What an endpoint refuses is known later.
                let _ = session.send(datagram);
                self.sessions.insert(client, session);
                self.newcomers.push_back(client);
            }
            Err(Refusal::NoRoom(reason) | Refusal::Other(reason)) => {
                refusals::datagram(&self.shared.metrics, reason, self.port.number, client.address);
            }
        }
    }

    /// Opens a session with an endpoint, which is the `refusing` one only if there is no other.
    fn open(&self, client: Client, refusing: Option<SocketAddr>) -> Result<Session, Refusal> {
        if !self.shared.settings.source_ranges.admit(client.address.ip()) {
            return Err(Refusal::Other("source_ranges"));
        }
        if self.shared.overload.stops(Step::Connections) {
            return Err(Refusal::Other("overload"));
        }
        let listener = self.state.udp_listener(self.port).ok_or(Fault::NoRoute)?;
        let mut record = route::Record::default();
        let backend =
            route::choose(&self.state, listener, "", client.address, &self.shared.metrics, &mut record)?;
        let endpoint = backend.choose_for(record.hash, refusing.as_slice()).ok_or(Fault::NoEndpoint)?;
        let permit =
            self.shared.udp_sessions.admit(client.address.ip()).map_err(|refused| match refused {
                Refused::Connections => Refusal::NoRoom(refused.reason()),
                Refused::ConnectionsPerClient => Refusal::Other(refused.reason()),
            })?;
        Session::open(&self.socket, client, Arc::clone(listener), record, endpoint, permit).map_err(|error| {
            tracing::debug!(port = %self.port, %error, "cannot open a UDP session");
            match Errno::from_io_error(&error) {
                // No local port, or no file descriptor.
                Some(Errno::ADDRINUSE | Errno::AGAIN | Errno::MFILE | Errno::NFILE) => {
                    Refusal::NoRoom(Fault::Connect.reason())
                }
                _ => Fault::Connect.into(),
            }
        })
    }

    /// Ends sessions without a datagram for too long, and displaced ones as soon as their clients have their answers.
    fn end_silent(&mut self) {
        let limit = self.shared.settings.limits.udp_idle;
        // The limit for each client has to leave room for one that uses another port for each question.
        let all = Arc::clone(&self.shared.udp_sessions);
        self.end(|client, session| {
            session.is_silent(limit) || (session.seems_over() && all.is_crowded(client.address.ip()))
        });
        let settled = self.displaced.extract_if(.., |(_, session)| session.is_settled());
        settled.for_each(|ended| report(&self.shared, self.port, &ended));
        let mut newcomers = std::mem::take(&mut self.newcomers);
        room::prune(&mut newcomers, |client| self.is_new(client));
        self.newcomers = newcomers;
    }

    /// Ends the sessions whose clients a new configuration does not admit, and displaces those that it would not lead to their endpoint.
    fn follow_config(&mut self) {
        let state = self.shared.state.load_full();
        if Arc::ptr_eq(&state, &self.state) {
            return;
        }
        self.state = Arc::clone(&state);
        let listener = state.udp_listener(self.port);
        if let Some(chain) = listener.and_then(|listener| route::guards(&state, listener, "")) {
            self.end(|client, _| chain.refuses(client.address.ip()));
            let refused = self.displaced.extract_if(.., |(client, _)| chain.refuses(client.address.ip()));
            refused.for_each(|ended| report(&self.shared, self.port, &ended));
        }
        let backends = listener.map(|listener| route::backends(&state, listener, "")).unwrap_or_default();
        let is_displaced = |session: &Session| !backends.iter().any(|backend| session.is_with(backend));
        self.displaced.extend(self.sessions.extract_if(|_, session| is_displaced(session)));
    }

    fn end_one(&mut self, client: &Client) {
        if let Some(ended) = self.sessions.remove_entry(client) {
            report(&self.shared, self.port, &ended);
        }
    }

    /// Ends the sessions that `which` selects.
    fn end(&mut self, mut which: impl FnMut(&Client, &Session) -> bool) {
        let ended = self.sessions.extract_if(|client, session| which(client, session));
        ended.for_each(|ended| report(&self.shared, self.port, &ended));
    }
}

fn report(shared: &Shared, port: Port, (client, session): &(Client, Session)) {
    let record = session.record();
    shared.report_connection(&ConnectionReport {
        port,
        client: client.address,
        server_name: None,
        tls_version: None,
        certificate: None,
        listener: session.listener(),
        rule: record.rule.as_deref(),
        backend: record.backend.as_deref().map(|backend| &*backend.name),
        endpoint: record.endpoint,
        tries: 1,
        reason: session.is_refused().then_some(Fault::Connect.reason()),
        policy: record.refusal.policy(),
        received: session.received(),
        sent: session.sent(),
        connect: None,
        total: session.age(),
    });
}
