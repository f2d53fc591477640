//! The timers of all connections of an endpoint, on one timer of the runtime.
//!
//! Almost every packet postpones a timer. That is ignored: it costs less to expire early now and then.

use std::collections::BTreeSet;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use quinn_proto::ConnectionHandle;
use tokio::time::{Sleep, sleep};

/// When connections have to be looked at. Each remembers its own entry.
pub(super) struct Timers {
    entries: BTreeSet<(Instant, usize)>,
    sleep: Pin<Box<Sleep>>,
}

impl Timers {
    pub(super) fn new() -> Self {
        Self { entries: BTreeSet::new(), sleep: Box::pin(sleep(Duration::ZERO)) }
    }

    /// Makes the timer of a connection expire no later than `at`.
    pub(super) fn advance(&mut self, handle: ConnectionHandle, timer: &mut Option<Instant>, at: Instant) {
        if timer.is_none_or(|set| at < set) {
            self.cancel(handle, timer.replace(at));
            self.entries.insert((at, handle.0));
        }
    }

    pub(super) fn cancel(&mut self, handle: ConnectionHandle, timer: Option<Instant>) {
        if let Some(at) = timer {
            self.entries.remove(&(at, handle.0));
        }
    }

    /// Removes one timer that has expired, and returns its connection.
    pub(super) fn take_expired(&mut self, now: Instant) -> Option<ConnectionHandle> {
        self.entries.first().filter(|(at, _)| *at <= now)?;
        self.entries.pop_first().map(|(_, index)| ConnectionHandle(index))
    }

    /// Waits for the first timer, or for `other` if that is earlier. May be ready before both.
    pub(super) fn poll(&mut self, cx: &mut Context<'_>, other: Option<Instant>) -> Poll<()> {
        let first = self.entries.first().map(|(at, _)| *at);
        let Some(at) = first.into_iter().chain(other).min() else { return Poll::Pending };
        if self.sleep.is_elapsed() || at < self.sleep.deadline().into_std() {
            self.sleep.as_mut().reset(at.into());
        }
        self.sleep.as_mut().poll(cx)
    }
}
