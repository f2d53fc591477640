//! The timeouts of an exchange, watched by a single timer, and the revocation of its memory.
//!
//! The idle timeout depends on whose turn it is: the client and the backend each have their own. Recording progress or a change of
//! turn only sets a field. The clock is read when the task goes on waiting afterwards, which a plain request never does.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64, Ordering::Relaxed};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use postern_common::lock;
use postern_config::Timeouts;
use tokio::time::{Instant, Sleep, sleep_until};

use crate::net::{Claim, Revocation};
use crate::settings::Limits;

/// The current deadlines in nanoseconds since `created`, and timeouts in nanoseconds; `u64::MAX` is never. Only one task uses
/// them, so nothing changes between a load and a store.
#[derive(Debug)]
pub(crate) struct Deadlines {
    created: Instant,
    request: AtomicU64,
    attempt: AtomicU64,
    attempt_timeout: AtomicU64,
    client_timeout: AtomicU64,
    backend_timeout: AtomicU64,
    /// How much longer the backend may take, because a connection is being made.
    connect_time: AtomicU64,
    /// When the current turn began, or last made progress.
    since: AtomicU64,
    /// What the client has used of its timeout in earlier turns. A turn of the backend in between does not excuse a trickle.
    client_waited: AtomicU64,
    /// Bytes that have moved since the last progress, or [`ENOUGH`].
    moved: AtomicU64,
    /// How many of them are progress.
    least: AtomicU64,
    /// What the client had used of its timeout when the last of them moved.
    waited_at_bytes: AtomicU64,
    /// Whether bytes have moved that `waited_at_bytes` does not account for yet.
    has_new_bytes: AtomicBool,
    /// The [`Turn`] that `since` belongs to.
    turn: AtomicU8,
    /// Whether the response goes on only when the client has taken more of it.
    awaits_reader: AtomicBool,
    /// Whether the backend has taken all that the client has sent of an unfinished request.
    awaits_sender: AtomicBool,
    /// Whether request and response are both open, and neither side owes the next message.
    is_duplex: AtomicBool,
    /// Whether any part of the request body is progress, however small it is.
    accepts_heartbeats: AtomicBool,
    /// [`WATCHED`] or [`SILENT`] while a [`SilenceWatch`] takes the idle timeout of the backend, and otherwise 0.
    silence: AtomicU8,
    /// Whether there is a `revocation`, so that finding none takes no lock.
    has_claim: AtomicBool,
    revocation: Mutex<Revocation>,
}

/// How long an exchange may go without progress, in nanoseconds. Made from a plain duration, it is the same for both sides, and
/// counts a single byte as progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct IdleTimeout {
    client: u64,
    backend: u64,
    /// How many bytes have to move in that time, if only bytes are recorded.
    min_bytes: u64,
}

/// Who has to act for the exchange to go on.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Turn {
    Backend,
    /// The backend, which has yet to accept a connection.
    Connect,
    Client,
    Either,
}

/// Why an exchange has to end.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Expired {
    /// The timeout of the whole exchange.
    Deadline,
    /// The idle timeout.
    Idle,
    /// Other requests need the memory of its body.
    Claim,
}

/// Keeps the idle timeout from cutting the time to connect short, until it is dropped.
pub(crate) struct Connecting<'a>(&'a Deadlines);

/// Lets the idle timeout of the backend end only the attempt, until it is dropped.
struct SilenceWatch<'a>(&'a Deadlines);

const WATCHED: u8 = 1;
const SILENT: u8 = 2;

const NEVER: u64 = u64::MAX;
/// Counts as progress, however many bytes it takes.
const ENOUGH: u64 = u64::MAX;
/// About thirty years in nanoseconds: no timer needs more, and an `Instant` can hold it.
const FAR: u64 = 1_000_000_000_000_000_000;
/// The steps of connecting, each of which has `Limits::connect`: TCP, TLS and HTTP/2.
const CONNECT_STEPS: u64 = 3;

#[inline]
fn nanoseconds(time: Duration) -> u64 {
    time.as_secs().saturating_mul(1_000_000_000).saturating_add(time.subsec_nanos().into())
}

/// Returns the idle timeout of a backend: none if its rule has timeouts, since these say how long it may take.
#[inline]
fn of_backend(default: Duration, rule: &Timeouts) -> u64 {
    if rule.is_set() { NEVER } else { nanoseconds(default) }
}

impl IdleTimeout {
    /// Returns the timeout of a request that has no backend yet. Filters that wait for other services have a limit of their own.
    #[inline]
    pub(crate) fn of_client(limits: &Limits) -> Self {
        Self { client: nanoseconds(limits.client_idle), backend: NEVER, min_bytes: limits.idle_bytes.max(1) }
    }

    /// Returns the timeout of an ordinary request, which a trickle of bytes does not defer.
    pub(crate) fn of_request(limits: &Limits, rule: &Timeouts) -> Self {
        Self { backend: of_backend(limits.backend_idle, rule), ..Self::of_client(limits) }
    }

    /// Returns the timeout of a gRPC call, whose messages may be as far apart as its application likes.
    pub(crate) fn of_grpc_call(limits: &Limits, rule: &Timeouts) -> Self {
        Self { backend: of_backend(limits.tunnel_idle, rule), ..limits.tunnel_idle.into() }
    }

    /// Gives the client another time. A shorter one asks for fewer bytes, so that the lowest rate does not rise.
    pub(crate) fn with_client(self, time: Duration) -> Self {
        let client = nanoseconds(time);
        let scaled = u128::from(self.min_bytes) * u128::from(client) / u128::from(self.client.max(1));
        let min_bytes = u64::try_from(scaled).unwrap_or(u64::MAX).min(self.min_bytes).max(1);
        Self { client, min_bytes, ..self }
    }

    /// Gives both sides the idle timeout of a TrafficPolicy, if there is one.
    pub(crate) fn replaced_by(self, time: Option<Duration>) -> Self {
        time.map_or(self, |time| Self { backend: nanoseconds(time), ..self.with_client(time) })
    }
}

impl From<Duration> for IdleTimeout {
    #[inline]
    fn from(time: Duration) -> Self {
        Self { client: nanoseconds(time), backend: nanoseconds(time), min_bytes: 1 }
    }
}

impl Drop for Connecting<'_> {
    #[inline]
    fn drop(&mut self) {
        self.0.connect_time.store(0, Relaxed);
    }
}

impl SilenceWatch<'_> {
    fn poll(&self, timer: &mut Option<Pin<Box<Sleep>>>, cx: &mut Context<'_>) -> Poll<bool> {
        if self.0.silence.load(Relaxed) == SILENT {
            return Poll::Ready(true);
        }
        self.0.poll_attempt(timer, cx).map(|()| false)
    }
}

impl Drop for SilenceWatch<'_> {
    #[inline]
    fn drop(&mut self) {
        self.0.silence.store(0, Relaxed);
    }
}

impl Deadlines {
    pub(crate) fn new() -> Self {
        let never = || AtomicU64::new(NEVER);
        Self {
            created: Instant::now(),
            request: never(),
            attempt: never(),
            attempt_timeout: never(),
            client_timeout: never(),
            backend_timeout: never(),
            connect_time: AtomicU64::new(0),
            since: AtomicU64::new(0),
            client_waited: AtomicU64::new(0),
            moved: AtomicU64::new(0),
            least: AtomicU64::new(1),
            waited_at_bytes: AtomicU64::new(0),
            has_new_bytes: AtomicBool::new(false),
            turn: AtomicU8::new(Turn::Backend as u8),
            awaits_reader: AtomicBool::new(false),
            awaits_sender: AtomicBool::new(false),
            is_duplex: AtomicBool::new(false),
            accepts_heartbeats: AtomicBool::new(false),
            silence: AtomicU8::new(0),
            has_claim: AtomicBool::new(false),
            revocation: Mutex::default(),
        }
    }

    fn elapsed(&self, at: Instant) -> u64 {
        nanoseconds(at.duration_since(self.created))
    }

    /// Starts a new exchange with a timeout for all of it, if there is one, and an idle timeout.
    pub(crate) fn start(&self, now: Instant, whole: Option<Duration>, idle: impl Into<IdleTimeout>) {
        self.set_request(now, whole);
        self.start_attempt(None);
        self.is_duplex.store(false, Relaxed);
        self.accepts_heartbeats.store(false, Relaxed);
        self.set_idle(now, idle);
    }

    /// Changes the idle timeout, which counts from now.
    pub(crate) fn set_idle(&self, now: Instant, idle: impl Into<IdleTimeout>) {
        let IdleTimeout { client, backend, min_bytes } = idle.into();
        self.least.store(min_bytes, Relaxed);
        self.client_timeout.store(client, Relaxed);
        self.backend_timeout.store(backend, Relaxed);
        self.pause(now);
    }

    /// Sets the idle timeout of the backend, once the request has one.
    #[inline]
    pub(crate) fn set_backend_idle(&self, limits: &Limits, rule: &Timeouts) {
        self.backend_timeout.store(of_backend(limits.backend_idle, rule), Relaxed);
    }

    /// Gives the backend at least this idle timeout.
    pub(crate) fn extend_backend_idle(&self, time: Duration) {
        self.backend_timeout.fetch_max(nanoseconds(time), Relaxed);
    }

    /// Sets the timeout of the whole exchange.
    #[inline]
    pub(crate) fn set_request(&self, now: Instant, whole: Option<Duration>) {
        let until = whole.map_or(NEVER, |whole| self.elapsed(now).saturating_add(nanoseconds(whole)));
        self.request.store(until, Relaxed);
    }

    /// Returns when the timeout of the whole exchange expires, which is decades away if it has none.
    pub(crate) fn request_deadline(&self) -> Instant {
        self.instant(self.request.load(Relaxed))
    }

    /// Returns whether less time is left for the whole exchange than has passed since an instant.
    pub(crate) fn has_less_left_than_since(&self, since: Instant) -> bool {
        let now = self.elapsed(Instant::now());
        self.request.load(Relaxed).saturating_sub(now) < now.saturating_sub(self.elapsed(since))
    }

    /// Starts an attempt, whose response has to be complete within a timeout if there is one.
    pub(crate) fn start_attempt(&self, timeout: Option<Duration>) {
        self.attempt_timeout.store(timeout.map_or(NEVER, nanoseconds), Relaxed);
        self.set_awaits_reader(false);
        self.attempt.store(NEVER, Relaxed);
        self.restart_attempt();
    }

    /// Returns how much time the attempt has left, if it has a timeout.
    pub(crate) fn attempt_left(&self) -> Option<Duration> {
        let until = self.attempt.load(Relaxed);
        (until != NEVER).then(|| self.instant(until) - Instant::now())
    }

    /// Stops the clock of the attempt while the client has to send more of the request.
    pub(crate) fn suspend_attempt(&self) {
        self.set_awaits_sender(true);
        self.attempt.store(NEVER, Relaxed);
    }

    /// Gives the attempt its whole time again, because the client has sent more of the request.
    pub(crate) fn restart_attempt(&self) {
        self.set_awaits_sender(false);
        let timeout = self.attempt_timeout.load(Relaxed);
        if timeout != NEVER {
            self.attempt.store(self.elapsed(Instant::now()).saturating_add(timeout), Relaxed);
        }
    }

    /// Resolves when the time of the attempt is over. Has to be polled by the task that sends the request.
    pub(crate) async fn attempt_expired(&self) {
        let mut timer = None;
        poll_fn(|cx| self.poll_attempt(&mut timer, cx)).await;
    }

    /// Does the same while the response head is awaited. With `takes_silence`, the backend's idle timeout resolves it with `true`
    /// instead of ending the exchange, so that the request can be retried.
    #[inline]
    pub(crate) fn head_overdue(&self, takes_silence: bool) -> impl Future<Output = bool> {
        let (watch, mut timer) = (SilenceWatch(self), None);
        self.silence.store(u8::from(takes_silence), Relaxed);
        poll_fn(move |cx| watch.poll(&mut timer, cx))
    }

    /// The timer is boxed: few attempts have a timeout, and it would enlarge the future of every request.
    fn poll_attempt(&self, timer: &mut Option<Pin<Box<Sleep>>>, cx: &mut Context<'_>) -> Poll<()> {
        let at = match self.attempt.load(Relaxed) {
            NEVER => return Poll::Pending,
            until => self.instant(until),
        };
        let timer = timer.get_or_insert_with(|| Box::pin(sleep_until(at)));
        if timer.deadline() != at {
            timer.as_mut().reset(at);
        }
        timer.as_mut().poll(cx)
    }

    /// Lets a connection to the backend take `step` for each of its steps. The idle timeout starts anew afterwards.
    #[inline]
    pub(crate) fn connecting(&self, step: Duration) -> Connecting<'_> {
        self.connect_time.store(nanoseconds(step).saturating_mul(CONNECT_STEPS), Relaxed);
        Connecting(self)
    }

    /// Starts the idle timeout anew at the end of a pause in which nothing is expected to move.
    pub(crate) fn pause(&self, until: Instant) {
        self.since.store(self.elapsed(until), Relaxed);
        self.turn.store(self.current_turn() as u8, Relaxed);
        self.client_waited.store(0, Relaxed);
        self.moved.store(0, Relaxed);
    }

    /// Records that the exchange goes on, which starts the idle timeout anew.
    pub(crate) fn record_activity(&self) {
        self.moved.store(ENOUGH, Relaxed);
    }

    /// Records that a peer has sent or taken a part of what the gateway waits for. Only enough of it starts the idle timeout anew.
    pub(crate) fn record_bytes(&self, count: u64) {
        self.moved.store(self.moved.load(Relaxed).saturating_add(count), Relaxed);
        if count > 0 {
            self.has_new_bytes.store(true, Relaxed);
        }
        // Otherwise a sender could keep a response in memory that it does not read.
        let is_awaited = count > 0 && self.awaits_sender.load(Relaxed) && !self.awaits_reader();
        if is_awaited && self.accepts_heartbeats.load(Relaxed) {
            self.record_activity();
        }
    }

    /// Returns whether a client whose timeout has expired was still sending, but too little.
    ///
    /// Any steady trickle has bytes in the second half of the timeout. Those in the first half may be the last before a pause.
    pub(crate) fn is_trickle(&self) -> bool {
        self.moved.load(Relaxed) > 0
            && self.waited_at_bytes.load(Relaxed) >= self.client_timeout.load(Relaxed) / 2
    }

    /// Lifts the minimum rate of the request body, so that only a pause counts against its sender.
    pub(crate) fn accept_heartbeats(&self) {
        self.accepts_heartbeats.store(true, Relaxed);
    }

    /// Returns for how long the exchange has been waiting for nothing but the backend.
    pub(crate) fn backend_silence(&self) -> Duration {
        if self.turn.load(Relaxed) != Turn::Backend as u8 {
            return Duration::ZERO;
        }
        Duration::from_nanos(self.elapsed(Instant::now()).saturating_sub(self.since.load(Relaxed)))
    }

    /// Says whether the response waits for the client, which keeps it in memory.
    pub(crate) fn set_awaits_reader(&self, awaits: bool) {
        self.awaits_reader.store(awaits, Relaxed);
    }

    pub(crate) fn awaits_reader(&self) -> bool {
        self.awaits_reader.load(Relaxed)
    }

    /// Says whether the exchange waits for the client to send more of the request body.
    pub(crate) fn set_awaits_sender(&self, awaits: bool) {
        self.awaits_sender.store(awaits, Relaxed);
    }

    /// Records that the response has begun while a request of unknown length is open. The client may then be waiting for the
    /// backend as well as the other way round, so that the longer of their timeouts applies.
    pub(crate) fn set_duplex(&self) {
        self.is_duplex.store(true, Relaxed);
    }

    #[inline]
    fn current_turn(&self) -> Turn {
        if self.awaits_reader() {
            Turn::Client
        } else if self.awaits_sender.load(Relaxed) {
            if self.is_duplex.load(Relaxed) { Turn::Either } else { Turn::Client }
        } else if self.connect_time.load(Relaxed) > 0 {
            Turn::Connect
        } else {
            Turn::Backend
        }
    }

    /// Returns when the idle timeout expires, after accounting for what was recorded since the last call.
    #[inline]
    fn idle_deadline(&self) -> u64 {
        let turn = self.current_turn();
        let has_progress = self.moved.load(Relaxed) >= self.least.load(Relaxed);
        if has_progress || self.turn.load(Relaxed) != turn as u8 {
            self.begin_turn(turn, has_progress);
        }
        if !has_progress && self.has_new_bytes.load(Relaxed) {
            self.note_bytes(turn);
        }
        let (client, backend) = (self.client_timeout.load(Relaxed), self.backend_timeout.load(Relaxed));
        let timeout = match turn {
            Turn::Backend => backend,
            Turn::Connect => backend.saturating_add(self.connect_time.load(Relaxed)),
            Turn::Client => client.saturating_sub(self.client_waited.load(Relaxed)),
            // The clock of the attempt stands still, so its timeout has to bound the silence here.
            Turn::Either => client.max(backend.min(self.attempt_timeout.load(Relaxed))),
        };
        self.since.load(Relaxed).saturating_add(timeout)
    }

    /// Records when bytes have moved that are too few to be progress.
    fn note_bytes(&self, turn: Turn) {
        let in_turn = match turn {
            Turn::Client => self.elapsed(Instant::now()).saturating_sub(self.since.load(Relaxed)),
            Turn::Backend | Turn::Connect | Turn::Either => 0,
        };
        self.waited_at_bytes.store(self.client_waited.load(Relaxed).saturating_add(in_turn), Relaxed);
        self.has_new_bytes.store(false, Relaxed);
    }

    fn begin_turn(&self, turn: Turn, has_progress: bool) {
        let (now, since) = (self.elapsed(Instant::now()), self.since.load(Relaxed));
        if has_progress {
            self.moved.store(0, Relaxed);
            self.has_new_bytes.store(false, Relaxed);
            self.client_waited.store(0, Relaxed);
        } else if self.turn.load(Relaxed) == Turn::Client as u8 {
            let waited = self.client_waited.load(Relaxed).saturating_add(now.saturating_sub(since));
            self.client_waited.store(waited, Relaxed);
        }
        self.since.store(now, Relaxed);
        self.turn.store(turn as u8, Relaxed);
    }

    fn instant(&self, nanoseconds: u64) -> Instant {
        self.created + Duration::from_nanos(nanoseconds.min(FAR))
    }

    /// Lets the exchange expire if this claim is revoked, whatever it then waits for.
    pub(crate) fn watch(&self, claim: &Claim) {
        *lock(&self.revocation) = claim.revocation();
        self.has_claim.store(true, Relaxed);
    }

    #[cold]
    fn is_revoked(&self, cx: &Context<'_>) -> bool {
        let is_revoked = lock(&self.revocation).check(cx);
        self.has_claim.store(is_revoked.is_some(), Relaxed);
        is_revoked == Some(true)
    }

    /// Ready when the exchange has to end. Has to be polled after the exchange each time that its task is woken.
    pub(super) fn poll_expired(&self, mut timer: Pin<&mut Sleep>, cx: &mut Context<'_>) -> Poll<Expired> {
        if self.has_claim.load(Relaxed) && self.is_revoked(cx) {
            return Poll::Ready(Expired::Claim);
        }
        let (limit, idle) = (self.request.load(Relaxed), self.idle_deadline());
        let at = self.instant(limit.min(idle));
        // A timer that is too early is left to fire: resetting it for each request would cost more.
        if timer.deadline() > at {
            timer.as_mut().reset(at);
        }
        loop {
            ready!(timer.as_mut().poll(cx));
            let now = self.elapsed(Instant::now());
            if now >= limit {
                return Poll::Ready(Expired::Deadline);
            }
            if now >= idle {
                if self.silence.load(Relaxed) == WATCHED && self.current_turn() == Turn::Backend {
                    self.silence.store(SILENT, Relaxed);
                    self.record_activity();
                    cx.waker().wake_by_ref();
                    return Poll::Pending;
                }
                return Poll::Ready(Expired::Idle);
            }
            timer.as_mut().reset(at);
        }
    }

    /// Resolves when a timeout has expired, or the watched claim is revoked.
    pub(crate) async fn expired(&self, mut timer: Pin<&mut Sleep>) -> Expired {
        poll_fn(|cx| self.poll_expired(timer.as_mut(), cx)).await
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use tokio::time::sleep;

    use super::*;

    const NO_TIMEOUT: Timeouts = Timeouts { request: Some(Timeouts::UNLIMITED), backend_request: None };

    fn seconds(count: u64) -> Duration {
        Duration::from_secs(count)
    }

    /// Runs an exchange whose client has 10 s and whose backend has 60 s. Returns the second in which it expires, if it does
    /// within a day.
    async fn expiry(rule: Timeouts, exchange: impl AsyncFnOnce(&Deadlines, &Limits)) -> Option<u64> {
        let limits = Limits { client_idle: seconds(10), connect: seconds(100), ..Limits::default() };
        let (deadlines, began) = (Deadlines::new(), Instant::now());
        deadlines.start(began, rule.request, IdleTimeout::of_request(&limits, &rule));
        let then_silence = async {
            exchange(&deadlines, &limits).await;
            sleep(seconds(86_400)).await;
        };
        let timer = pin!(sleep(Duration::ZERO));
        tokio::select! {
            biased;
            () = then_silence => None,
            _ = deadlines.expired(timer) => Some(began.elapsed().as_secs()),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn idle_timeout_counts_from_the_last_progress() {
        let upload = async |deadlines: &Deadlines, _: &Limits| {
            sleep(seconds(1)).await;
            deadlines.record_activity();
        };
        assert_eq!(expiry(Timeouts::default(), upload).await, Some(61));
        assert_eq!(expiry(NO_TIMEOUT, upload).await, None);
        assert_eq!(expiry(Timeouts { request: Some(seconds(600)), ..NO_TIMEOUT }, upload).await, Some(600));
    }

    #[tokio::test(start_paused = true)]
    async fn turns_of_the_backend_neither_count_for_the_client_nor_excuse_its_trickle() {
        let trickle = async |deadlines: &Deadlines, _: &Limits| {
            for _ in 0..5 {
                deadlines.suspend_attempt();
                sleep(seconds(4)).await;
                deadlines.record_bytes(1);
                deadlines.restart_attempt();
                sleep(seconds(100)).await;
            }
        };
        assert_eq!(expiry(NO_TIMEOUT, trickle).await, Some(210));
    }

    #[tokio::test(start_paused = true)]
    async fn few_bytes_are_a_trickle_only_if_they_keep_coming() {
        for (pauses, expected) in [(&[][..], false), (&[1], false), (&[3, 3, 3], true), (&[9], true)] {
            let (deadlines, limits) =
                (Deadlines::new(), Limits { client_idle: seconds(10), ..Limits::default() });
            deadlines.start(Instant::now(), None, IdleTimeout::of_client(&limits));
            deadlines.set_awaits_sender(true);
            let sending = async {
                for pause in pauses {
                    sleep(seconds(*pause)).await;
                    deadlines.record_bytes(1);
                }
            };
            let timer = pin!(sleep(Duration::ZERO));
            let ((), expired) = tokio::join!(biased; sending, deadlines.expired(timer));
            assert_eq!((expired, deadlines.is_trickle()), (Expired::Idle, expected), "{pauses:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn heartbeats_are_progress_unless_the_client_has_to_read() {
        for (awaits_reader, expected) in [(false, 30), (true, 10)] {
            let heartbeats = async |deadlines: &Deadlines, _: &Limits| {
                deadlines.accept_heartbeats();
                deadlines.set_awaits_reader(awaits_reader);
                deadlines.suspend_attempt();
                for _ in 0..5 {
                    sleep(seconds(4)).await;
                    deadlines.record_bytes(1);
                }
            };
            assert_eq!(expiry(NO_TIMEOUT, heartbeats).await, Some(expected));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn connecting_may_take_longer_than_the_idle_timeout() {
        let slow = async |deadlines: &Deadlines, limits: &Limits| {
            let _connecting = deadlines.connecting(limits.connect);
            sleep(seconds(90)).await;
        };
        assert_eq!(expiry(Timeouts::default(), slow).await, Some(150));
    }

    #[tokio::test(start_paused = true)]
    async fn silence_of_both_sides_has_the_longer_timeout() {
        let attempt = Timeouts { request: None, backend_request: Some(seconds(30)) };
        for (rule, expected) in [(Timeouts::default(), Some(60)), (attempt, Some(30)), (NO_TIMEOUT, None)] {
            let duplex = async |deadlines: &Deadlines, _: &Limits| {
                deadlines.start_attempt(rule.backend_request);
                deadlines.set_duplex();
                deadlines.suspend_attempt();
            };
            assert_eq!(expiry(rule, duplex).await, expected, "{rule:?}");
        }
    }
}
