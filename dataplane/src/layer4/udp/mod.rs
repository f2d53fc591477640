//! The life of a datagram: port, session, endpoint, and back.

mod session;
mod socket;

use std::collections::{HashMap, VecDeque};
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use foldhash::fast::RandomState;
use postern_config::Port;
use tokio::sync::Notify;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep};

use self::session::Session;
use self::socket::{Client, ListenSocket};
use super::route::{self, Fault};
use crate::net::{Drain, Permit, Refused, Step};
use crate::state::{Shared, State};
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
        })
    }

    /// Forwards until the drain has started and nobody needs the port anymore, at the latest until the deadline.
    pub(crate) async fn run(mut self) {
        let drain = self.drain.clone();
        let (mut started, mut deadline) = (pin!(drain.started()), pin!(drain.deadline_elapsed()));
        let mut upkeep = interval(UPKEEP_INTERVAL);
        upkeep.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut draining_since = None;
        while !draining_since.is_some_and(|since| self.is_drained(since)) {
            tokio::select! {
                readable = self.socket.readable() => {
                    if let Err(error) = readable.and_then(|()| self.receive()) {
                        tracing::warn!(port = %self.port, %error, "cannot receive datagrams");
                        sleep(BACKOFF).await;
                    }
                }
                _ = upkeep.tick() => self.end_silent(),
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
        socket.receive(|client, datagram| self.forward(client, datagram))
    }

    fn forward(&mut self, client: Client, datagram: &[u8]) {
        if let Some(session) = self.sessions.get(&client) {
            if session.send(datagram).is_ok() {
                return;
            }
            // The endpoint has refused what came before. Another one may take this.
            self.end_one(&client);
        }
        match self.open(client) {
            Ok(session) => {
                // What an endpoint refuses is known later.
                let _ = session.send(datagram);
                self.sessions.insert(client, session);
                self.newcomers.push_back(client);
            }
            Err(reason) => self.shared.metrics.datagram_dropped(reason),
        }
    }

    /// Opens a session with an endpoint. Fails with the reason for metrics.
    fn open(&mut self, client: Client) -> Result<Session, &'static str> {
        if self.shared.overload.stops(Step::Connections) {
            return Err("overload");
        }
        let state = Arc::clone(&self.state);
        let listener = state.udp_listener(self.port).ok_or(Fault::NoRoute.reason())?;
        let mut record = route::Record::default();
        let backend = route::choose(&state, listener, "", &mut record).map_err(Fault::reason)?;
        let endpoint = backend.choose(&[]).ok_or(Fault::NoEndpoint.reason())?;
        let permit = self.admit(client)?;
        Session::open(&self.socket, client, Arc::clone(listener), record, endpoint, permit).map_err(|error| {
            tracing::debug!(port = %self.port, %error, "cannot open a session");
            Fault::Connect.reason()
        })
    }

    /// Reserves a slot for a session. Source addresses can be forged, so clients that have not come back after an answer make room for
    /// others.
    fn admit(&mut self, client: Client) -> Result<Permit, &'static str> {
        let sessions = Arc::clone(&self.shared.udp_sessions);
        match sessions.admit(client.address.ip()) {
            Ok(permit) => return Ok(permit),
            Err(Refused::Connections) => {}
            Err(refused) => return Err(refused.reason()),
        }
        while let Some(newcomer) = self.newcomers.pop_front() {
            if self.is_new(&newcomer) {
                self.end_one(&newcomer);
                break;
            }
        }
        sessions.admit(client.address.ip()).map_err(Refused::reason)
    }

    fn is_new(&self, client: &Client) -> bool {
        self.sessions.get(client).is_some_and(|session| !session.is_established())
    }

    /// Ends sessions without a datagram for too long, and displaced ones as soon as their clients have their answers.
    fn end_silent(&mut self) {
        let limit = self.shared.settings.limits.udp_idle;
        self.end(|_, session| session.is_silent(limit));
        let settled = self.displaced.extract_if(.., |(_, session)| session.is_settled());
        settled.for_each(|ended| report(&self.shared, self.port, &ended));
        let newcomers = std::mem::take(&mut self.newcomers);
        self.newcomers = newcomers.into_iter().filter(|client| self.is_new(client)).collect();
    }

    /// Displaces sessions that a new configuration would not lead to their endpoint anymore.
    fn follow_config(&mut self) {
        let state = self.shared.state.load_full();
        if Arc::ptr_eq(&state, &self.state) {
            return;
        }
        self.state = Arc::clone(&state);
        let listener = state.udp_listener(self.port);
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
        listener: session.listener(),
        rule: record.rule.as_deref(),
        backend: record.backend.as_deref().map(|backend| &*backend.name),
        endpoint: record.endpoint,
        tries: 1,
        reason: session.is_refused().then_some(Fault::Connect.reason()),
        received: session.received(),
        sent: session.sent(),
        connect: None,
        total: session.age(),
    });
}
