//! Refreshes the tokens of each session once, however many of its requests arrive together.
//!
//! Many providers accept a refresh token only once. So a refresh runs in a task of its own, which no client can cancel, and its
//! result is kept for the requests that still carry the old cookie. Among data planes, one is elected for it. To make it rare
//! that two use the same token while there is no operator, each one starts at a different time before the tokens expire.

use std::collections::VecDeque;
use std::hash::{BuildHasher, RandomState};
use std::pin::pin;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use foldhash::HashMap;
use postern_common::lock;
use postern_config::Config;
use quick_cache::sync::Cache;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout_at};

use super::Login;
use super::session::Session;
use super::tokens::Failure;
use super::user_info::policies_of;
use super::visit::now;
use crate::codec::fault::Fault;

/// The most refreshes of one login that are in progress.
pub(super) const MAX_REFRESHES: usize = 256;
/// The most bytes of results that one login keeps.
pub(super) const MAX_KEPT: usize = 4 * 1024 * 1024;
/// How long a result is kept while there is room.
const GRACE: Duration = Duration::from_secs(60);
/// How long a result is kept in any case.
const LEAST_GRACE: Duration = Duration::from_secs(10);
/// The time after which a provider that gave no answer is asked again for the same session.
const RETRY_AFTER: Duration = Duration::from_secs(1);
/// The time after the start of a refresh until which requests wait for it, if their tokens are still valid.
const PATIENCE: Duration = Duration::from_secs(2);
/// The number of cookies that a login remembers having reported as seen. Others are reported again.
const REMEMBERED: usize = 16_384;

pub(super) type Outcome = Result<Arc<Session>, Failure>;

/// The ID of a session and the time of its tokens.
type Key = (u64, u64);

/// The refreshes of one login.
pub(super) struct Refreshes {
    flights: Mutex<Flights>,
    permits: Arc<Semaphore>,
    /// Differs between data planes.
    hasher: RandomState,
    /// The tokens that browsers have presented.
    seen: OnceLock<Cache<Key, ()>>,
}

#[derive(Default)]
struct Flights {
    by_key: HashMap<Key, Flight>,
    /// Those that have ended, oldest first, with the time and their weight.
    ended: VecDeque<(Key, Instant, usize)>,
    weight: usize,
}

/// A refresh that is in progress or has ended.
#[derive(Clone)]
pub(super) struct Flight {
    began: Instant,
    result: watch::Receiver<Option<(Instant, Outcome)>>,
}

impl Login {
    /// Returns a session with valid tokens: the latest one that follows from the presented one. `None` if the provider has ended
    /// it. Fails if its tokens have expired and the provider does not respond.
    pub(super) async fn refreshed(
        self: &Arc<Self>,
        mut session: Arc<Session>,
        config: &Config,
    ) -> Result<Option<Arc<Session>>, Fault> {
        if session.refresh_token.is_some() && self.refreshes.note_seen(&session) {
            self.report_seen(&session);
        }
        let (began, mut fresh_results) = (now(), 0);
        // A result that was kept, here or elsewhere, may be due itself. Each turn leads to later tokens.
        while self.refreshes.is_due(&session, now()) {
            let flight = self.refreshes.join(&session, || {
                let (this, session, config) = (Arc::clone(self), Arc::clone(&session), policies_of(config));
                async move {
                    this.refresh_once(&session, &config)
                        .await
                        .map(Arc::new)
                        .inspect_err(|failure| this.log(failure, true))
                }
            });
            let was_kept = flight.as_ref().is_some_and(Flight::has_ended);
            let outcome = match flight {
                Some(flight) => flight.outcome(|| now() < session.expires).await,
                None => Err(Failure::Unavailable("too many sessions are being refreshed".into())),
            };
            match outcome {
                Ok(next) if next.issued > session.issued => session = next,
                Err(failure @ (Failure::Unavailable(_) | Failure::Busy(..))) if now() >= session.expires => {
                    return Err(self.fault(&failure));
                }
                _ => break,
            }
            if !was_kept && session.issued >= began {
                fresh_results += 1;
                // Short-lived tokens can expire while they are passed on, which is worth one more turn.
                if now() < session.expires || fresh_results > 1 {
                    break;
                }
            }
        }
        Ok((now() < session.expires).then_some(session))
    }
}

impl Refreshes {
    pub(super) fn new() -> Self {
        let permits = Arc::new(Semaphore::new(MAX_REFRESHES));
        Self { flights: Mutex::default(), permits, hasher: RandomState::new(), seen: OnceLock::new() }
    }

    /// Records that a browser has presented these tokens. Returns whether that is news.
    fn note_seen(&self, session: &Session) -> bool {
        let (key, seen) = ((session.id, session.issued), self.seen.get_or_init(|| Cache::new(REMEMBERED)));
        let is_new = seen.get(&key).is_none();
        if is_new {
            seen.insert(key, ());
        }
        is_new
    }

    /// Returns whether a session is to be refreshed: from some point between 60% and 90% of the lifetime of its tokens on.
    pub(super) fn is_due(&self, session: &Session, now: u64) -> bool {
        let thousandths = 600 + self.hasher.hash_one((session.id, session.issued)) % 300;
        let lifetime = session.expires.saturating_sub(session.issued);
        session.refresh_token.is_some()
            && now.saturating_sub(session.issued) >= lifetime.saturating_mul(thousandths) / 1000
    }

    /// Returns the refresh of a session, and starts one if there is none. Returns `None` if there is no room for that.
    pub(super) fn join<F: Future<Output = Outcome> + Send + 'static>(
        self: &Arc<Self>,
        session: &Session,
        refresh: impl FnOnce() -> F,
    ) -> Option<Flight> {
        let (key, mut flights) = ((session.id, session.issued), lock(&self.flights));
        flights.forget_old();
        if let Some(flight) = flights.by_key.get(&key).filter(|it| !it.is_to_be_repeated()) {
            return Some(flight.clone());
        }
        let permit =
            Arc::clone(&self.permits).try_acquire_owned().ok().filter(|_| flights.weight < MAX_KEPT)?;
        let (sender, result) = watch::channel(None);
        let flight = Flight { began: Instant::now(), result };
        flights.by_key.insert(key, flight.clone());
        drop(flights);
        let (this, refreshing) = (Arc::clone(self), refresh());
        tokio::spawn(async move {
            let outcome = refreshing.await;
            let weight = 256 + outcome.as_ref().map_or(0, |it| it.weight);
            let (mut flights, now) = (lock(&this.flights), Instant::now());
            flights.ended.push_back((key, now, weight));
            flights.weight += weight;
            sender.send_replace(Some((now, outcome)));
            drop(permit);
        });
        Some(flight)
    }
}

impl Flights {
    fn forget_old(&mut self) {
        while let Some(&(key, at, weight)) = self.ended.front()
            && at.elapsed() >= if self.weight < MAX_KEPT { GRACE } else { LEAST_GRACE }
        {
            self.ended.pop_front();
            self.weight -= weight;
            // A later attempt may have taken its place.
            let is_same = |it: &Flight| it.result.borrow().as_ref().is_some_and(|(ended, _)| *ended == at);
            if self.by_key.get(&key).is_some_and(is_same) {
                self.by_key.remove(&key);
            }
        }
    }
}

impl Flight {
    pub(super) fn has_ended(&self) -> bool {
        self.result.borrow().is_some()
    }

    /// Waits for the outcome, but only briefly if the request `can_go_on` without it by then.
    pub(super) async fn outcome(mut self, can_go_on: impl FnOnce() -> bool) -> Outcome {
        let mut ending = pin!(async { self.result.wait_for(Option::is_some).await.ok()?.clone() });
        let ended = match timeout_at(self.began + PATIENCE, &mut ending).await {
            Ok(ended) => ended,
            Err(_) if can_go_on() => None,
            Err(_) => ending.await,
        };
        ended.map_or_else(|| Err(Failure::Unavailable("the refresh has not ended".into())), |it| it.1)
    }

    fn is_to_be_repeated(&self) -> bool {
        // Its task has ended with the thread that ran it, unless there is a result.
        let is_closed = self.result.has_changed().is_err();
        match &*self.result.borrow() {
            Some((at, Err(Failure::Unavailable(_)))) => at.elapsed() >= RETRY_AFTER,
            // No result is kept for longer than `GRACE`, which also bounds how long a provider can lock a session out.
            Some((at, Err(Failure::Busy(_, wait)))) => at.elapsed() >= (*wait).clamp(RETRY_AFTER, GRACE),
            Some(_) => false,
            None => is_closed,
        }
    }
}
