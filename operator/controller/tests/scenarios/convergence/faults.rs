//! Faults between an operator and the API server, and stops of the operator itself. Each is noted.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use fastrand::Rng;
use futures::future;
use http::{Method, Request, StatusCode};
use kube::Client;
use kube::client::Body;
use postern_controller_support::{Answer, Cluster, failure};
use tokio::time::{Instant, sleep};

use crate::api_server::{is_discovery, too_many_requests};

/// How long the operator may take to give up a silent watch or request, and a silent list.
const SILENCE_LIMIT: Duration = Duration::from_secs(35);
const LIST_SILENCE_LIMIT: Duration = Duration::from_secs(65);

/// The way from operators to an API server. Clones share it.
#[derive(Clone)]
pub struct Faults(Arc<Mutex<State>>);

struct State {
    cluster: Cluster,
    random: Rng,
    /// Whether requests fail at random.
    are_random: bool,
    /// The number of the operator that runs; `None` once it was stopped.
    operator: Option<u32>,
    last_operator: u32,
    /// The number of writes after which it is stopped.
    writes_left: Option<u32>,
    /// Whether discovery answers 404.
    is_undiscoverable: bool,
    /// How long each request for a Lease takes.
    lease_delay: Duration,
    /// Until when all requests get 429, and with which `Retry-After`.
    overload: Option<(Instant, u64)>,
    /// When the operator has to have given up all that is silent.
    silence_noticed: Instant,
    began: Instant,
    notes: Vec<String>,
}

/// What becomes of a request.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Fate {
    Answered,
    /// It takes effect later, even if its client has given up.
    Late(Duration),
    /// It takes effect, and the connection ends before the answer.
    Unanswered,
    /// It is refused, and nothing happens.
    Refused(StatusCode),
    /// It is refused with 429, and so many seconds in `Retry-After`.
    Throttled(u64),
    /// Nothing happens, and the connection stays open.
    Silent,
}

impl Faults {
    /// Creates a way to a cluster. The seed determines the faults.
    pub fn new(cluster: &Cluster, seed: u64) -> Self {
        Self(Arc::new(Mutex::new(State {
            cluster: cluster.clone(),
            random: Rng::with_seed(seed),
            are_random: false,
            operator: None,
            last_operator: 0,
            writes_left: None,
            is_undiscoverable: false,
            lease_delay: Duration::ZERO,
            overload: None,
            silence_noticed: Instant::now(),
            began: Instant::now(),
            notes: Vec::new(),
        })))
    }

    /// Returns the client of a new operator, which takes the place of the one before.
    pub fn client(&self) -> Client {
        let mut state = self.state();
        state.last_operator += 1;
        let operator = state.last_operator;
        state.operator = Some(operator);
        let this = self.clone();
        let service = tower::service_fn(move |request| this.clone().forward(operator, request));
        Client::new(service, "default")
    }

    /// Lets requests fail at random from now on.
    pub fn begin(&self) {
        self.state().are_random = true;
    }

    /// Ends all faults, except for slow Leases and the 404 of discovery: the operator has to do its work in spite of those.
    pub fn end(&self) {
        let mut state = self.state();
        (state.are_random, state.writes_left, state.overload) = (false, None, None);
        state.cluster.lag(0);
        state.cluster.release_events(1);
        state.note("all faults end");
    }

    /// Stops the operator right after so many more writes have been sent, before it gets the answer to the last.
    pub fn stop_after(&self, writes: u32) {
        self.state().writes_left = Some(writes);
    }

    /// Returns whether the operator was stopped.
    pub fn have_stopped_the_operator(&self) -> bool {
        self.state().operator.is_none()
    }

    /// Does something to all watches and lists.
    pub fn disturb(&self) {
        let mut state = self.state();
        let cluster = state.cluster.clone();
        let what = match state.random.u8(..7) {
            0 => {
                cluster.close_watches();
                "watches are closed"
            }
            1 => {
                cluster.compact();
                cluster.close_watches();
                "watches are closed, and cannot be resumed"
            }
            2 => {
                cluster.bookmark();
                cluster.compact();
                cluster.close_watches();
                "watches get a bookmark, are closed, and can be resumed from there alone"
            }
            3 => {
                cluster.hold_events();
                "events are late from now on"
            }
            4 => {
                cluster.release_events(1);
                "events come at once"
            }
            5 => {
                cluster.release_events(2);
                "events that were late come twice"
            }
            _ => {
                cluster.lag(state.random.usize(1..20));
                "lists are old from now on"
            }
        };
        state.note(what);
    }

    /// Makes the API server, or the way to it, worse for a while.
    pub fn degrade(&self) {
        let mut state = self.state();
        let what = match state.random.u8(..4) {
            0 => {
                state.is_undiscoverable = true;
                "discovery answers 404 from now on".to_owned()
            }
            1 => {
                state.cluster.silence_watches();
                state.expect_notice_within(SILENCE_LIMIT);
                "open watches go silent".to_owned()
            }
            2 => {
                state.lease_delay = Duration::from_millis(state.random.u64(1_000..4_000));
                format!("requests for Leases take {:?} from now on", state.lease_delay)
            }
            _ => {
                let (time, seconds) =
                    (Duration::from_millis(state.random.u64(..3_000)), state.random.u64(1..=10));
                state.overload = Some((Instant::now() + time, seconds));
                format!("all requests get 429 for {time:?}")
            }
        };
        state.note(&what);
    }

    /// Returns how much longer the operator may wait for connections that are silent.
    pub fn time_to_notice_silence(&self) -> Duration {
        self.state().silence_noticed.saturating_duration_since(Instant::now())
    }

    /// Notes what happens.
    pub fn note(&self, what: &str) {
        self.state().note(what);
    }

    /// Returns all that has happened, one thing in a line.
    pub fn notes(&self) -> String {
        self.state().notes.join("\n")
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no test panics in here")
    }

    async fn forward(self, operator: u32, request: Request<Body>) -> io::Result<Answer> {
        let fate = self.state().fate(operator, &request);
        let Some((cluster, fate)) = fate else { return future::pending().await };
        match fate {
            Fate::Refused(code) => return Ok(failure(code, "a fault of the test")),
            Fate::Throttled(seconds) => return Ok(too_many_requests(seconds)),
            Fate::Silent => return future::pending().await,
            Fate::Answered | Fate::Late(_) | Fate::Unanswered => {}
        }
        // Once it was sent, a request takes effect whatever becomes of its client.
        let answer = tokio::spawn(async move {
            if let Fate::Late(delay) = fate {
                sleep(delay).await;
            }
            cluster.answer(request).await
        });
        let answer = answer.await.map_err(io::Error::other)?;
        let has_stopped = self.state().operator != Some(operator);
        match (answer, fate) {
            _ if has_stopped => future::pending().await,
            (_, Fate::Unanswered) => Err(io::ErrorKind::ConnectionReset.into()),
            (Ok(answer), _) => Ok(answer),
        }
    }
}

impl State {
    /// Decides what becomes of a request; `None` if it comes from an operator that was stopped.
    fn fate(&mut self, operator: u32, request: &Request<Body>) -> Option<(Cluster, Fate)> {
        if self.operator != Some(operator) {
            return None;
        }
        let (method, path) = (request.method(), request.uri().path());
        if self.is_undiscoverable && is_discovery(path) {
            return Some((self.cluster.clone(), Fate::Refused(StatusCode::NOT_FOUND)));
        }
        let is_lease = path.contains("/leases");
        // Nothing depends on Events, and Leases are written all the time.
        let is_write = method != Method::GET && !path.contains("/events") && !is_lease;
        let is_apply = request.uri().query().is_some_and(|query| query.contains("force=true"));
        let fate = self.draw(is_write, is_apply);
        match fate {
            Fate::Answered if is_lease => return Some((self.cluster.clone(), Fate::Late(self.lease_delay))),
            Fate::Answered => {}
            _ => self.note(&format!("{method} {path}: {fate:?}")),
        }
        if fate == Fate::Silent {
            let is_list = request.uri().query().is_some_and(|query| query.contains("limit="));
            self.expect_notice_within(if is_list { LIST_SILENCE_LIMIT } else { SILENCE_LIMIT });
        }
        let is_sent = is_write && matches!(fate, Fate::Answered | Fate::Late(_) | Fate::Unanswered);
        self.writes_left = self.writes_left.map(|left| left - u32::from(is_sent));
        if self.writes_left == Some(0) {
            (self.operator, self.writes_left) = (None, None);
            self.note(&format!("the operator is stopped after {method} {path}"));
        }
        Some((self.cluster.clone(), fate))
    }

    fn draw(&mut self, is_write: bool, is_apply: bool) -> Fate {
        if let Some((_, seconds)) = self.overload.filter(|(until, _)| Instant::now() < *until) {
            return Fate::Throttled(seconds);
        }
        // An operator that starts lists many kinds, and each has to succeed.
        let one_in = if is_write { 4 } else { 40 };
        if !self.are_random || self.random.u8(..one_in) > 0 {
            return Fate::Answered;
        }
        match self.random.u8(..8) {
            0 | 1 => Fate::Late(Duration::from_millis(self.random.u64(1..2_000))),
            2 => Fate::Unanswered,
            3 => Fate::Refused(StatusCode::TOO_MANY_REQUESTS),
            // While others keep writing an object, the API server gives up an apply after some attempts. Other writes name the version
            // or the uid that they expect, and then a conflict says that there is another.
            4 if is_apply => Fate::Refused(StatusCode::CONFLICT),
            6 => Fate::Silent,
            // An API server that is starting, or a proxy in front of it, does not know the path.
            7 => Fate::Refused(StatusCode::NOT_FOUND),
            _ => Fate::Refused(StatusCode::INTERNAL_SERVER_ERROR),
        }
    }

    fn expect_notice_within(&mut self, limit: Duration) {
        self.silence_noticed = self.silence_noticed.max(Instant::now() + limit);
    }

    fn note(&mut self, what: &str) {
        self.notes.push(format!("{:7.3} s  {what}", self.began.elapsed().as_secs_f64()));
    }
}
