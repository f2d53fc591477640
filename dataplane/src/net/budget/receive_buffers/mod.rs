//! The budget for the receive buffers of TCP sockets, which count as memory of the container (design/memory.md).
//!
//! The kernel enlarges a buffer to several MiB while its socket is read quickly. If the other side of the transfer then stops
//! taking data, the buffer fills up. So a transfer claims the size of its buffer. While the budget is full, buffers stop growing.
//! They may exceed it by what they have grown already, and only those that would take it beyond twice its size are reduced.

mod options;
#[cfg(all(test, target_os = "linux"))]
mod tests;

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::task::Context;
use std::time::Duration;

use socket2::SockRef;
use tokio::time::{Sleep, sleep};

/// The size that every receive buffer may have without a claim, in bytes. It is twice the size of a new buffer on Linux.
const UNCOUNTED_BUFFER: usize = 256 * 1024;
/// How many bytes are read before the kernel is asked for the size of the buffer. Smaller messages do not make it grow.
const CHECK_AFTER: usize = 16 * 1024;
/// A connection loses its claim if it has read less than [`MIN_BUSY`] in this time, and has nothing left to read.
const PERIOD: Duration = Duration::from_secs(1);
/// In bytes. So much fits into the socket to a receiver that has stopped, so it does not begin to fill the receive buffer.
const MIN_BUSY: usize = 128 * 1024;

/// The memory that the receive buffers of all connections to clients, or of all connections to endpoints, may use.
#[derive(Debug, Default)]
pub(crate) struct ReceiveBudget {
    /// The bytes at which buffers stop growing. `usize::MAX` if the container has no memory limit.
    total: AtomicUsize,
    used: AtomicUsize,
    limited: AtomicU64,
}

/// Keeps the receive buffer of one connection within a budget. Returns its claim when it is dropped.
pub(crate) struct ReceiveMeter {
    budget: Arc<ReceiveBudget>,
    tuning: Tuning,
    /// How many more bytes are read before the next check.
    until_check: usize,
    /// In bytes.
    claimed: usize,
    /// It exists only while bytes are claimed.
    period: Option<Period>,
}

/// Who decides the size of a buffer.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Tuning {
    /// The kernel enlarges it as needed.
    Automatic,
    /// It keeps the size that the kernel had chosen.
    Frozen,
    /// We have set its size, in place of one of so many bytes.
    Resized(usize),
}

/// The time in which a connection has to show that it still needs its claim.
struct Period {
    end: Pin<Box<Sleep>>,
    /// The bytes that were read in it.
    read: usize,
}

impl ReceiveBudget {
    /// Sets the size. `memory_limit` is that of the container in bytes, if it has one.
    pub(super) fn resize(&self, memory_limit: Option<u64>) {
        let total = memory_limit.and_then(|limit| usize::try_from(limit / 8).ok()).unwrap_or(usize::MAX);
        self.total.store(total, Relaxed);
    }

    #[inline]
    fn total(&self) -> usize {
        self.total.load(Relaxed)
    }

    /// Returns the meter for a new connection; `None` if the container has no memory limit.
    #[inline]
    pub(crate) fn meter(self: &Arc<Self>) -> Option<ReceiveMeter> {
        (self.total() < usize::MAX).then(|| ReceiveMeter {
            budget: Arc::clone(self),
            tuning: Tuning::Automatic,
            until_check: CHECK_AFTER,
            claimed: 0,
            period: None,
        })
    }

    /// Returns the bytes that are claimed now.
    pub(crate) fn used(&self) -> usize {
        self.used.load(Relaxed)
    }

    /// Returns how often the kernel's tuning of a buffer was stopped so far.
    pub(crate) fn limited(&self) -> u64 {
        self.limited.load(Relaxed)
    }

    /// Claims bytes for the window of a QUIC connection that has `held` some already. Returns whether there is room.
    ///
    /// It keeps them until it ends, so it has to leave as much free as it held before.
    pub(in crate::net) fn try_take(&self, bytes: usize, held: usize) -> bool {
        let add =
            |used: usize| used.checked_add(bytes).filter(|sum| *sum <= self.total().saturating_sub(held));
        self.used.fetch_update(Relaxed, Relaxed, add).is_ok()
    }

    /// Counts a connection whose buffer or window could not grow.
    pub(in crate::net) fn count_limited(&self) {
        self.limited.fetch_add(1, Relaxed);
    }

    /// Returns bytes that [`Self::try_take`] has claimed.
    pub(in crate::net) fn give_back(&self, bytes: usize) {
        self.used.fetch_sub(bytes, Relaxed);
    }

    fn is_full(&self) -> bool {
        self.used() >= self.total()
    }

    /// Returns whether buffers may grow again. The gap to [`Self::is_full`] keeps them from changing back and forth.
    fn has_room(&self) -> bool {
        self.used() < self.total() / 2
    }

    /// Changes a claim of `claimed` bytes to `wanted` bytes, or to as many as twice the budget has room for. Returns its new size.
    fn change(&self, claimed: usize, wanted: usize) -> usize {
        let mut granted = claimed;
        if wanted != claimed {
            // The closure never returns `None`, so the update cannot fail.
            let _ = self.used.fetch_update(Relaxed, Relaxed, |used| {
                let others = used - claimed;
                granted = wanted.min(self.total().saturating_mul(2).saturating_sub(others));
                Some(others + granted)
            });
        }
        granted
    }
}

impl ReceiveMeter {
    /// Prepares a read of up to `room` bytes: keeps a large one from enlarging the buffer while the budget is full. Afterwards would
    /// be too late, because a sender on the same node fills the new room before the read returns.
    #[inline(never)]
    pub(in crate::net) fn prepare_read(&mut self, room: usize, socket: &SockRef<'_>) {
        if room > CHECK_AFTER && self.tuning == Tuning::Automatic && self.budget.is_full() {
            self.check(socket);
        }
    }

    /// Records that `count` bytes were read from `socket`; 0 at the end of the stream. The kernel enlarges buffers during reads.
    #[inline(never)]
    pub(in crate::net) fn record_read(&mut self, count: usize, socket: &SockRef<'_>) {
        if count == 0 {
            return self.record_end();
        }
        if count >= self.until_check.min(CHECK_AFTER) {
            // The kernel may react to a large read only during the next one, however small that is.
            self.until_check = CHECK_AFTER.saturating_sub(count);
            self.check(socket);
        } else {
            self.until_check -= count;
        }
        if let Some(period) = &mut self.period {
            period.read = period.read.saturating_add(count);
        }
    }

    /// Records that there is nothing to read, and returns the claim of a connection that has become quiet. An empty buffer takes no
    /// memory, whatever its size.
    #[inline(never)]
    pub(in crate::net) fn record_waiting(&mut self, cx: &mut Context<'_>) {
        while let Some(period) = &mut self.period
            && period.end.as_mut().poll(cx).is_ready()
        {
            if period.read >= MIN_BUSY {
                *period = Period::begin();
            } else {
                self.until_check = MIN_BUSY;
                self.claim(0);
            }
        }
    }

    /// Returns the claim, because all of a message or stream was read.
    pub(in crate::net) fn record_end(&mut self) {
        self.until_check = CHECK_AFTER;
        self.claim(0);
    }

    /// Records that the peer of an HTTP/2 connection takes no more data. h2 then stops reading, so the buffer can fill up.
    #[cold]
    pub(in crate::net) fn record_blocked(&mut self, socket: &SockRef<'_>) {
        self.check(socket);
    }

    /// Returns how many bytes a read may take beyond the usual: as many as are claimed, while less than half of the budget is used.
    /// So what such reads hold together is less than that half.
    pub(in crate::net) fn spare_bytes(&self) -> usize {
        if self.budget.has_room() { self.claimed } else { 0 }
    }

    /// Returns whether the buffer is claimed or limited.
    #[inline]
    pub(in crate::net) fn is_engaged(&self) -> bool {
        self.claimed > 0 || !matches!(self.tuning, Tuning::Automatic)
    }

    /// Records that an HTTP/2 connection has read all that has arrived.
    #[cold]
    pub(in crate::net) fn record_drained(&mut self, socket: &SockRef<'_>) {
        if self.tuning != Tuning::Automatic && self.budget.has_room() {
            self.resume_tuning(socket);
        }
        self.record_end();
    }

    /// Claims the size of the buffer, and decides whether it may grow.
    fn check(&mut self, socket: &SockRef<'_>) {
        if self.tuning != Tuning::Automatic && self.budget.has_room() {
            self.resume_tuning(socket);
        }
        let size = options::size(socket);
        self.claim(size.saturating_sub(UNCOUNTED_BUFFER));
        let allowed = UNCOUNTED_BUFFER + self.claimed;
        let must_stop = self.tuning == Tuning::Automatic && self.budget.is_full();
        // A buffer that has not grown yet gets all that needs no claim.
        if size > allowed || must_stop && size < allowed {
            options::resize(socket, allowed);
            self.stop_tuning(Tuning::Resized(size));
            // It may have got less than it has claimed.
            self.claim(options::size(socket).min(allowed).saturating_sub(UNCOUNTED_BUFFER));
        } else if must_stop {
            options::set_frozen(socket, true);
            self.stop_tuning(Tuning::Frozen);
        }
    }

    fn stop_tuning(&mut self, tuning: Tuning) {
        if std::mem::replace(&mut self.tuning, tuning) == Tuning::Automatic {
            self.budget.count_limited();
        }
    }

    fn resume_tuning(&mut self, socket: &SockRef<'_>) {
        if let Tuning::Resized(before) = self.tuning {
            // The kernel enlarges a buffer only when more arrives than ever before, which the small one would prevent.
            let restored = before.min(self.budget.total() / 2);
            options::resize(socket, restored.max(options::size(socket)).max(2 * UNCOUNTED_BUFFER));
        }
        options::set_frozen(socket, false);
        self.tuning = Tuning::Automatic;
    }

    /// Claims `wanted` bytes in total, or as many as there is room for.
    fn claim(&mut self, wanted: usize) {
        self.claimed = self.budget.change(self.claimed, wanted);
        if self.claimed == 0 {
            self.period = None;
        } else if self.period.is_none() {
            self.period = Some(Period::begin());
        }
    }
}

impl Period {
    fn begin() -> Self {
        Self { end: Box::pin(sleep(PERIOD)), read: 0 }
    }
}

impl Drop for ReceiveMeter {
    fn drop(&mut self) {
        self.budget.change(self.claimed, 0);
    }
}
