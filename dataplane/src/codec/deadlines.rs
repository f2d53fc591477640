//! The timeouts of an exchange, watched by a single timer.
//!
//! The timer is reset only when it fires, or when an earlier deadline is set: recording activity costs no
//! system call, no lock and no look at the clock.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::time::{Instant, Sleep, sleep_until};

use crate::settings::Limits;

/// The current deadlines in nanoseconds since `created`; `u64::MAX` is never.
#[derive(Debug)]
pub(crate) struct Deadlines {
    created: Instant,
    request: AtomicU64,
    attempt: AtomicU64,
    attempt_timeout: AtomicU64,
    idle: AtomicU64,
    idle_timeout: AtomicU64,
    /// Bytes that have moved since the idle timeout began, or [`ENOUGH`].
    moved: AtomicU64,
    /// How many of them defer it.
    least: AtomicU64,
    /// Whether the response goes on only when the client has taken more of it.
    awaits_reader: AtomicBool,
}

/// How long an exchange may go without progress. Made from a plain duration, it counts a single byte as progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct IdleTimeout {
    time: Duration,
    /// How many bytes have to move in that time, if only bytes are recorded.
    min_bytes: u64,
}

/// Which timeout expired.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Expired {
    /// That of the whole exchange.
    Deadline,
    /// The idle timeout.
    Idle,
}

const NEVER: u64 = u64::MAX;
/// Defers the idle timeout, however many bytes it takes.
const ENOUGH: u64 = u64::MAX;

impl IdleTimeout {
    /// Returns the timeout of an ordinary request, which a trickle of bytes does not defer.
    #[inline]
    pub(crate) fn with_min_bytes(limits: &Limits) -> Self {
        Self { time: limits.idle, min_bytes: limits.idle_bytes.max(1) }
    }
}

impl From<Duration> for IdleTimeout {
    #[inline]
    fn from(time: Duration) -> Self {
        Self { time, min_bytes: 1 }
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
            idle: never(),
            idle_timeout: never(),
            moved: AtomicU64::new(0),
            least: AtomicU64::new(1),
            awaits_reader: AtomicBool::new(false),
        }
    }

    fn nanoseconds(&self, at: Instant) -> u64 {
        u64::try_from(at.duration_since(self.created).as_nanos()).unwrap_or(NEVER)
    }

    fn after(&self, from: Instant, limit: Option<Duration>) -> u64 {
        let limit = limit.and_then(|limit| from.checked_add(limit));
        limit.map_or(NEVER, |until| self.nanoseconds(until))
    }

    /// Starts a new exchange with a timeout for all of it, if there is one, and an idle timeout.
    pub(crate) fn start(&self, now: Instant, whole: Option<Duration>, idle: impl Into<IdleTimeout>) {
        self.request.store(self.after(now, whole), Relaxed);
        self.start_attempt(None);
        self.moved.store(0, Relaxed);
        self.set_awaits_reader(false);
        self.set_idle(now, idle);
    }

    /// Changes the idle timeout, which counts from now.
    pub(crate) fn set_idle(&self, now: Instant, idle: impl Into<IdleTimeout>) {
        let IdleTimeout { time, min_bytes } = idle.into();
        self.least.store(min_bytes, Relaxed);
        self.idle_timeout.store(u64::try_from(time.as_nanos()).unwrap_or(NEVER), Relaxed);
        self.idle.store(self.after(now, Some(time)), Relaxed);
    }

    /// Sets the timeout of the whole exchange.
    pub(crate) fn set_request(&self, now: Instant, whole: Option<Duration>) {
        self.request.store(self.after(now, whole), Relaxed);
    }

    /// Starts an attempt, whose response has to be complete within a timeout if there is one.
    pub(crate) fn start_attempt(&self, timeout: Option<Duration>) {
        let nanoseconds = timeout.map_or(NEVER, |it| u64::try_from(it.as_nanos()).unwrap_or(NEVER));
        self.attempt_timeout.store(nanoseconds, Relaxed);
        self.attempt.store(NEVER, Relaxed);
        self.restart_attempt();
    }

    /// Stops the clock of the attempt while the client has to act.
    pub(crate) fn suspend_attempt(&self) {
        self.attempt.store(NEVER, Relaxed);
    }

    /// Gives the attempt its whole time again, because the client has sent more of the request.
    pub(crate) fn restart_attempt(&self) {
        let timeout = self.attempt_timeout.load(Relaxed);
        if timeout != NEVER {
            self.attempt.store(self.nanoseconds(Instant::now()).saturating_add(timeout), Relaxed);
        }
    }

    /// Resolves when the time of the attempt is over. Has to be polled by the task that sends the request.
    pub(crate) async fn attempt_expired(&self) {
        // Boxed: few attempts have a timeout, and the timer would enlarge the future of every request.
        let mut timer = Box::pin(sleep_until(self.created));
        poll_fn(|cx| match self.attempt.load(Relaxed) {
            NEVER => Poll::Pending,
            until => {
                let at = self.created + Duration::from_nanos(until.min(FAR));
                if timer.deadline() != at {
                    timer.as_mut().reset(at);
                }
                timer.as_mut().poll(cx)
            }
        })
        .await;
    }

    /// Defers the idle timeout by a pause in which nothing is expected to move.
    pub(crate) fn pause(&self, until: Instant) {
        let idle = self.nanoseconds(until).saturating_add(self.idle_timeout.load(Relaxed));
        self.idle.store(idle, Relaxed);
    }

    /// Records that the exchange goes on, which defers the idle timeout.
    pub(crate) fn record_activity(&self) {
        self.moved.store(ENOUGH, Relaxed);
    }

    /// Records that a peer has sent or taken a part of what the gateway waits for. Only enough of it defers the idle timeout.
    pub(crate) fn record_bytes(&self, count: u64) {
        // Only one task records.
        self.moved.store(self.moved.load(Relaxed).saturating_add(count), Relaxed);
    }

    /// Says whether the response waits for the client, which keeps it in memory.
    pub(crate) fn set_awaits_reader(&self, awaits: bool) {
        self.awaits_reader.store(awaits, Relaxed);
    }

    pub(crate) fn awaits_reader(&self) -> bool {
        self.awaits_reader.load(Relaxed)
    }

    /// Ready when a timeout has expired.
    pub(super) fn poll_expired(&self, mut timer: Pin<&mut Sleep>, cx: &mut Context<'_>) -> Poll<Expired> {
        loop {
            let limit = self.request.load(Relaxed);
            let due = limit.min(self.idle.load(Relaxed));
            let at = self.created + Duration::from_nanos(due.min(FAR));
            if timer.deadline() > at {
                timer.as_mut().reset(at);
            }
            ready!(timer.as_mut().poll(cx));
            let now = self.nanoseconds(Instant::now());
            if now >= limit {
                return Poll::Ready(Expired::Deadline);
            }
            if now >= self.idle.load(Relaxed) {
                if self.moved.swap(0, Relaxed) < self.least.load(Relaxed) {
                    return Poll::Ready(Expired::Idle);
                }
                self.idle.store(now.saturating_add(self.idle_timeout.load(Relaxed)), Relaxed);
            }
            let next = limit.min(self.idle.load(Relaxed)).min(FAR);
            timer.as_mut().reset(self.created + Duration::from_nanos(next));
        }
    }

    /// Resolves when a timeout has expired.
    pub(crate) async fn expired(&self, mut timer: Pin<&mut Sleep>) -> Expired {
        poll_fn(|cx| self.poll_expired(timer.as_mut(), cx)).await
    }
}

/// About thirty years in nanoseconds: no timer needs more, and an `Instant` can hold it.
const FAR: u64 = 1_000_000_000_000_000_000;
