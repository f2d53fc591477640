//! The budget for the receive buffers of TCP sockets, which count as memory of the container (decision 80).
//!
//! The kernel enlarges a buffer to several MiB while its socket is read quickly. If the other side of the transfer then stops
//! taking data, the buffer fills up. So a transfer claims the size of its buffer, and a buffer that does not fit gets a fixed size.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::task::Context;
use std::time::Duration;

use socket2::SockRef;
use tokio::time::{Instant, Sleep, sleep};

/// The size that every receive buffer may have without a claim, in bytes. It is twice the size of a new buffer on Linux.
const UNCOUNTED_BUFFER: usize = 256 * 1024;
/// How many bytes are read before the kernel is asked for the size of the buffer. Smaller messages do not make it grow.
const CHECK_AFTER: usize = 16 * 1024;
/// How long after the last check a connection loses its claim, once there is nothing to read.
const IDLE_AFTER: Duration = Duration::from_secs(1);

/// The memory that the receive buffers of all connections to clients, or of all connections to endpoints, may use.
#[derive(Debug)]
pub(crate) struct ReceiveBudget {
    /// In bytes. `None` if the container has no memory limit.
    total: Option<usize>,
    used: AtomicUsize,
    limited: AtomicU64,
}

/// Keeps the receive buffer of one connection within a budget. Returns its claim when it is dropped.
pub(crate) struct ReceiveMeter {
    budget: Arc<ReceiveBudget>,
    /// The bytes that were read since the last check.
    unchecked: usize,
    /// In bytes.
    claimed: usize,
    /// Whether the buffer has a fixed size that needs no claim.
    is_small: bool,
    /// Expires [`IDLE_AFTER`] after the last check. It exists only while bytes are claimed.
    idle: Option<Pin<Box<Sleep>>>,
}

impl ReceiveBudget {
    /// Creates the budget. `memory_limit` is that of the container in bytes, if it has one.
    pub(super) fn new(memory_limit: Option<u64>) -> Arc<Self> {
        let total = memory_limit.and_then(|limit| usize::try_from(limit / 8).ok());
        Arc::new(Self { total, used: AtomicUsize::new(0), limited: AtomicU64::new(0) })
    }

    /// Returns the meter for a new connection; `None` if the container has no memory limit.
    #[inline]
    pub(crate) fn meter(self: &Arc<Self>) -> Option<ReceiveMeter> {
        self.total.map(|_| ReceiveMeter {
            budget: Arc::clone(self),
            unchecked: 0,
            claimed: 0,
            is_small: false,
            idle: None,
        })
    }

    /// Returns the bytes that are claimed now.
    pub(crate) fn used(&self) -> usize {
        self.used.load(Relaxed)
    }

    /// Returns how often a buffer was given a fixed size so far.
    pub(crate) fn limited(&self) -> u64 {
        self.limited.load(Relaxed)
    }

    /// Returns whether too little is left for a buffer to double. The kernel rounds sizes, so the last bytes may never be claimed.
    fn is_full(&self) -> bool {
        self.total.is_some_and(|total| self.used() + UNCOUNTED_BUFFER > total)
    }

    /// Changes a claim of `claimed` bytes to `wanted` bytes, or to as many as there is room for. Returns its new size.
    fn resize(&self, claimed: usize, wanted: usize) -> usize {
        let (total, mut granted) = (self.total.unwrap_or(usize::MAX), claimed);
        if wanted != claimed {
            // The closure never returns `None`, so the update cannot fail.
            let _ = self.used.fetch_update(Relaxed, Relaxed, |used| {
                let others = used - claimed;
                granted = wanted.min(total - others);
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
        if room > CHECK_AFTER && self.claimed == 0 && !self.is_small && self.budget.is_full() {
            self.fix_size(socket);
        }
    }

    /// Records that `count` bytes were read from `socket`. The kernel enlarges buffers during reads.
    #[inline(never)]
    pub(in crate::net) fn record_read(&mut self, count: usize, socket: &SockRef<'_>) {
        self.unchecked += count;
        if self.unchecked >= CHECK_AFTER {
            // The kernel may react to a large read only during the next one, however small that is.
            self.unchecked = count;
            self.check(socket);
        }
    }

    /// Records that there is nothing to read, and returns the claim of a connection that has become idle. An empty buffer takes no
    /// memory, whatever its size.
    #[inline(never)]
    pub(in crate::net) fn record_waiting(&mut self, cx: &mut Context<'_>) {
        if self.idle.as_mut().is_some_and(|idle| idle.as_mut().poll(cx).is_ready()) {
            self.claim(0);
        }
    }

    /// Returns the claim, because all of a message was read.
    pub(in crate::net) fn record_end(&mut self) {
        self.unchecked = 0;
        self.claim(0);
    }

    /// Claims the size of the buffer, and reduces that size if the budget has no room for it.
    fn check(&mut self, socket: &SockRef<'_>) {
        if self.is_small {
            return;
        }
        let wanted = counted_size(socket);
        self.claim(wanted);
        if self.claimed < wanted {
            self.fix_size(socket);
        }
    }

    /// Gives the buffer the size that is claimed. The kernel never changes it again.
    fn fix_size(&mut self, socket: &SockRef<'_>) {
        // Linux doubles the value.
        if socket.set_recv_buffer_size((UNCOUNTED_BUFFER + self.claimed) / 2).is_ok() {
            self.budget.limited.fetch_add(1, Relaxed);
            // `net.core.rmem_max` may have allowed less.
            self.claim(counted_size(socket).min(self.claimed));
            self.is_small = self.claimed == 0;
        }
    }

    /// Claims `wanted` bytes in total, or as many as there is room for.
    fn claim(&mut self, wanted: usize) {
        self.claimed = self.budget.resize(self.claimed, wanted);
        match &mut self.idle {
            _ if self.claimed == 0 => self.idle = None,
            Some(idle) => idle.as_mut().reset(Instant::now() + IDLE_AFTER),
            None => self.idle = Some(Box::pin(sleep(IDLE_AFTER))),
        }
    }
}

/// Returns the bytes of a receive buffer that need a claim.
fn counted_size(socket: &SockRef<'_>) -> usize {
    // Without the option, as in some sandboxes, the steps of overload still guard the memory.
    socket.recv_buffer_size().map_or(0, |size| size.saturating_sub(UNCOUNTED_BUFFER))
}

impl Drop for ReceiveMeter {
    fn drop(&mut self) {
        self.budget.resize(self.claimed, 0);
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::task::Waker;

    use socket2::{Domain, Socket, Type};

    use super::*;

    const KIB: usize = 1024;

    /// Returns a socket whose buffer needs a claim of 128 KiB, which the default of `net.core.rmem_max` allows.
    fn enlarged() -> Socket {
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
        socket.set_recv_buffer_size(192 * KIB).expect("a socket");
        socket
    }

    /// Returns the meter of a connection from which a large piece was read.
    fn reading(budget: &Arc<ReceiveBudget>, socket: &Socket) -> ReceiveMeter {
        let mut meter = budget.meter().expect("a memory limit");
        meter.record_read(CHECK_AFTER, &socket.into());
        meter
    }

    fn budget_of(bytes: usize) -> Arc<ReceiveBudget> {
        ReceiveBudget::new(Some(8 * bytes as u64))
    }

    #[tokio::test]
    async fn buffers_keep_their_size_until_the_budget_is_used_up() {
        let (budget, sockets) = (budget_of(160 * KIB), [(); 3].map(|()| enlarged()));
        let meters = sockets.each_ref().map(|socket| reading(&budget, socket));
        let sizes = sockets.map(|socket| socket.recv_buffer_size().expect("a socket") / KIB);
        assert_eq!(sizes, [384, 288, 256]);
        assert_eq!((budget.used(), budget.limited()), (160 * KIB, 2));
        drop(meters);
        assert_eq!(budget.used(), 0);
    }

    #[tokio::test]
    async fn full_budget_fixes_a_buffer_before_a_large_read_unless_it_has_a_claim() {
        let (budget, [first, second]) = (budget_of(300 * KIB), [(); 2].map(|()| enlarged()));
        let size = |socket: &Socket| socket.recv_buffer_size().expect("a socket") / KIB;
        let mut late = budget.meter().expect("a memory limit");
        late.prepare_read(64 * KIB, &(&second).into());
        let mut holder = reading(&budget, &first);
        holder.prepare_read(64 * KIB, &(&first).into());
        late.prepare_read(4 * KIB, &(&second).into());
        assert_eq!((size(&first), size(&second), budget.limited()), (384, 384, 0));
        for _ in 0..2 {
            late.prepare_read(64 * KIB, &(&second).into());
        }
        assert_eq!((size(&second), budget.limited()), (256, 1));
    }

    #[tokio::test]
    async fn small_reads_add_up_within_a_message_but_not_across_messages() {
        let (budget, socket) = (budget_of(160 * KIB), enlarged());
        let mut meter = budget.meter().expect("a memory limit");
        meter.record_read(CHECK_AFTER - 1, &(&socket).into());
        meter.record_end();
        meter.record_read(CHECK_AFTER - 1, &(&socket).into());
        assert_eq!(budget.used(), 0);
        meter.record_read(1, &(&socket).into());
        assert_eq!(budget.used(), 128 * KIB);
        meter.record_end();
        assert_eq!(budget.used(), 0);
    }

    #[tokio::test]
    async fn growth_during_a_small_read_after_a_large_one_is_claimed() {
        let (budget, socket) = (budget_of(160 * KIB), enlarged());
        socket.set_recv_buffer_size(64 * KIB).expect("a socket");
        let mut meter = reading(&budget, &socket);
        assert_eq!(budget.used(), 0);
        socket.set_recv_buffer_size(192 * KIB).expect("a socket");
        meter.record_read(1, &(&socket).into());
        assert_eq!(budget.used(), 128 * KIB);
    }

    #[tokio::test(start_paused = true)]
    async fn claim_ends_when_a_connection_is_idle_but_not_when_it_is_unread() {
        let (budget, socket) = (budget_of(160 * KIB), enlarged());
        let mut meter = reading(&budget, &socket);
        let mut cx = Context::from_waker(Waker::noop());
        meter.record_waiting(&mut cx);
        sleep(2 * IDLE_AFTER).await;
        assert_eq!(budget.used(), 128 * KIB);
        meter.record_waiting(&mut cx);
        assert_eq!(budget.used(), 0);
    }

    #[test]
    fn nothing_is_measured_without_a_memory_limit() {
        assert!(ReceiveBudget::new(None).meter().is_none());
    }
}
