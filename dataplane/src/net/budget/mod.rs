//! The budget for request bodies that are kept in memory or in files, per connection and per process.
//!
//! Whoever keeps a body holds a [`Claim`] for its bytes. Each purpose has a share of its own, so that optional copies never make a
//! request wait (design/memory.md).

mod encoders;
mod fair;
mod receive_buffers;
mod share;
#[cfg(test)]
mod tests;

use std::future::poll_fn;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, Weak};
use std::task::Context;
use std::time::Duration;

use postern_common::lock;
use postern_config::parameters::MAX_SPOOLED_BODY;
use tokio::time::{Instant, timeout};

pub(crate) use self::encoders::{EncoderBudget, EncoderClaim};
pub(crate) use self::fair::{Party, Sums};
pub(crate) use self::receive_buffers::{ReceiveBudget, ReceiveMeter};
pub(crate) use self::share::{Owner, STALL};
use self::share::{PATIENCE, Share, Signal, Status};
use crate::settings::Limits;

/// The memory that all requests of a data plane may use for their bodies.
#[derive(Debug)]
pub(crate) struct BodyBudget {
    filters: Arc<Mutex<Share>>,
    retries: Arc<Mutex<Share>>,
    mirrors: Arc<Mutex<Share>>,
    /// For the growth of HTTP/2 and QUIC windows. It is in addition to the total, as the windows themselves are.
    windows: Arc<Mutex<Share>>,
    /// For the bodies in files.
    spool: Arc<Mutex<Share>>,
    limits: Limits,
    /// The size of the filters' share, in bytes.
    for_filters: AtomicUsize,
    /// How many bodies were larger than their request buffer, so that the rest was streamed.
    pub(crate) streamed: AtomicU64,
    /// The memory for compressing responses, which is counted apart from that for request bodies.
    pub(crate) encoders: Arc<EncoderBudget>,
    /// The memory in which the kernel keeps what clients have sent.
    pub(crate) from_clients: Arc<ReceiveBudget>,
    /// The same for endpoints. It is separate so that slow downloads do not slow down uploads.
    pub(crate) from_endpoints: Arc<ReceiveBudget>,
}

/// Bytes of the budget, which are returned when this is dropped.
#[derive(Debug)]
pub(crate) struct Claim {
    share: Arc<Mutex<Share>>,
    id: u64,
    signal: Arc<Signal>,
}

/// Tells whether a claim is revoked, without keeping it.
#[derive(Debug, Default)]
pub(crate) struct Revocation(Weak<Signal>);

/// What the bodies of one purpose use, for metrics.
pub(crate) struct Usage {
    pub(crate) purpose: &'static str,
    pub(crate) bytes: usize,
    /// How many claims were refused or revoked so far.
    pub(crate) refused: u64,
}

/// Where the spool has its files. Sizes are in bytes.
#[derive(Clone, Copy)]
pub(crate) struct Volume {
    /// The size of the file system, and how much of it is free.
    pub(crate) size: u64,
    pub(crate) free: u64,
    /// How much the pod may store before it is evicted.
    pub(crate) limit: Option<u64>,
}

/// The first bytes of a body need no claim. They cost less than a request's other buffers, so small bodies never wait, and a
/// client cannot reserve memory without sending any.
pub(crate) const UNCOUNTED: usize = 16 * 1024;

/// The budget of a process in bytes, unless the user has set one or the container has little memory.
const DEFAULT_TOTAL: usize = 256 * 1024 * 1024;

/// How many times as long a request buffer waits for room as a filter does. It waits for the end of other uploads, which may be
/// large and slow.
const BUFFER_WAIT_FACTOR: u32 = 6;

/// The percentage of a file system that the spool leaves free. With less, a kubelet evicts pods by default.
const EVICTION_PERCENT: u64 = 15;
/// The spool has this part of the room on its volume. The largest body can take as much again, and the rest is for what others
/// write meanwhile, such as logs.
const SPOOL_DIVISOR: u64 = 3;

impl BodyBudget {
    /// Creates the budget. `memory_limit` is that of the container in bytes, if it has one.
    pub(crate) fn new(limits: &Limits, memory_limit: Option<u64>) -> Arc<Self> {
        let budget = Self {
            filters: Arc::default(),
            retries: Arc::default(),
            mirrors: Arc::default(),
            windows: Arc::default(),
            spool: Arc::default(),
            limits: limits.clone(),
            for_filters: AtomicUsize::new(0),
            streamed: AtomicU64::new(0),
            encoders: Arc::default(),
            from_clients: Arc::default(),
            from_endpoints: Arc::default(),
        };
        budget.resize(memory_limit);
        Arc::new(budget)
    }

    /// Derives all sizes that the user has not set from the container's memory limit, which can change while it runs.
    pub(crate) fn resize(&self, memory_limit: Option<u64>) {
        let quarter = memory_limit.and_then(|limit| usize::try_from(limit / 4).ok());
        let total = self.limits.buffered_total.unwrap_or(quarter.unwrap_or(DEFAULT_TOTAL).min(DEFAULT_TOTAL));
        for (share, divisor) in
            [(&self.filters, 2), (&self.retries, 4), (&self.mirrors, 4), (&self.windows, 4)]
        {
            lock(share).resize(self.limits.buffered_per_connection / divisor, total / divisor);
        }
        self.for_filters.store(total / 2, Relaxed);
        self.encoders.resize(self.limits.compression_memory, memory_limit);
        self.from_clients.resize(memory_limit);
        self.from_endpoints.resize(memory_limit);
    }

    /// Returns the size of the filters' share, in bytes.
    pub(crate) fn for_filters(&self) -> usize {
        self.for_filters.load(Relaxed)
    }

    /// Claims `size` bytes for a body that a filter has to see as a whole, and waits for them if necessary. Returns `None` if there
    /// is no room within `Limits::buffer_wait`, or too many others wait.
    ///
    /// The size is the most that the body can have. A body that is alone fits, whatever its size. The holder has to watch
    /// [`Claim::revocation`].
    pub(crate) async fn for_filter(&self, owner: Owner, size: usize) -> Option<Claim> {
        let claim = Claim::new(&self.filters, |share| Some(share.enqueue(owner, size, Instant::now())))?;
        claim.granted(self.limits.buffer_wait).await
    }

    /// Claims `size` bytes for a request buffer that can grow to `most` bytes, in place of the claim that it has `held` so far.
    /// Returns `None` if there is no room within [`Self::longest_wait`], too many others wait, or the claim was revoked.
    ///
    /// The holder has to watch [`Claim::revocation`].
    pub(crate) async fn for_buffer(
        &self,
        owner: Owner,
        held: Option<Claim>,
        size: usize,
        most: usize,
    ) -> Option<Claim> {
        self.step(&self.filters, owner, held, size, most).await
    }

    /// Sizes the spool for its volume. Returns the size of the largest body in bytes.
    pub(crate) fn fit_spool_to(&self, Volume { size, free, limit }: Volume) -> usize {
        let mut share = lock(&self.spool);
        let room = free.saturating_add(share.used() as u64).saturating_sub(size / 100 * EVICTION_PERCENT);
        let total = (room.min(limit.unwrap_or(u64::MAX)) / SPOOL_DIVISOR).min(MAX_SPOOLED_BODY);
        let total = usize::try_from(total).unwrap_or(usize::MAX);
        share.resize(total, total);
        total
    }

    /// Does the same as [`Self::for_buffer`] for a body in a file.
    pub(crate) async fn for_spool(
        &self,
        owner: Owner,
        held: Option<Claim>,
        size: usize,
        most: usize,
    ) -> Option<Claim> {
        self.step(&self.spool, owner, held, size, most).await
    }

    async fn step(
        &self,
        share: &Arc<Mutex<Share>>,
        owner: Owner,
        held: Option<Claim>,
        size: usize,
        most: usize,
    ) -> Option<Claim> {
        let now = Instant::now();
        let claim = held.or_else(|| Claim::new(share, |share| Some(share.open(owner, 0, now))))?;
        lock(&claim.share).enqueue_step(claim.id, size, most, now);
        claim.granted(self.longest_wait()).await
    }

    /// Returns the longest time that any request waits for room at once.
    pub(crate) fn longest_wait(&self) -> Duration {
        self.limits.buffer_wait * BUFFER_WAIT_FACTOR
    }

    /// Claims `size` bytes for a copy that a retry would send. Returns `None` at once if there is no room. It is never revoked.
    pub(crate) fn for_retry(&self, owner: Owner, size: usize) -> Option<Claim> {
        Claim::new(&self.retries, |share| share.try_take(owner, size, Instant::now()))
    }

    /// Opens an empty claim for the queue of a mirror, which grows and shrinks with it. The holder has to watch [`Claim::revoked`].
    pub(crate) fn for_mirror(&self, owner: Owner) -> Claim {
        let (id, signal) = lock(&self.mirrors).open(owner, 0, Instant::now());
        Claim { share: Arc::clone(&self.mirrors), id, signal }
    }

    /// Opens an empty claim for the growth of the windows of an HTTP/2 or QUIC connection. It is never revoked.
    pub(crate) fn for_windows(&self, owner: Owner) -> Claim {
        let (id, signal) = lock(&self.windows).open(owner, 0, Instant::now());
        Claim { share: Arc::clone(&self.windows), id, signal }
    }

    /// Frees memory that is about to run out: revokes the largest claims, until half of the bytes are returned, and refuses
    /// all that wait.
    pub(crate) fn shed(&self) {
        lock(&self.filters).shed();
        lock(&self.mirrors).shed();
    }

    /// Returns what is in use, by purpose.
    pub(crate) fn usage(&self) -> [Usage; 4] {
        [
            ("filter", &self.filters),
            ("mirror", &self.mirrors),
            ("retry", &self.retries),
            ("window", &self.windows),
        ]
        .map(|(purpose, share)| {
            let share = lock(share);
            Usage { purpose, bytes: share.used(), refused: share.refused() }
        })
    }
}

impl Claim {
    fn new(
        share: &Arc<Mutex<Share>>,
        open: impl FnOnce(&mut Share) -> Option<(u64, Arc<Signal>)>,
    ) -> Option<Self> {
        let (id, signal) = open(&mut lock(share))?;
        Some(Self { share: Arc::clone(share), id, signal })
    }

    /// Waits for the decision about a claim that is enqueued. Returns `None` if it is refused, at the latest after `wait`.
    async fn granted(self, wait: Duration) -> Option<Self> {
        let began = Instant::now();
        loop {
            let decided = poll_fn(|cx| self.signal.poll_until(cx, |status| status != Status::Waiting));
            match timeout(PATIENCE, decided).await {
                Ok(status) => return (status == Status::Granted).then_some(self),
                Err(_) if began.elapsed() >= wait => lock(&self.share).refuse(self.id),
                Err(_) => lock(&self.share).make_room(Instant::now()),
            }
        }
    }

    /// Adds bytes to the claim of a queue. Without room, the queues that have not moved for the longest time are revoked. Returns
    /// `false` if this is one of them.
    pub(crate) fn grow(&self, bytes: usize) -> bool {
        lock(&self.share).grow(self.id, bytes, Instant::now())
    }

    /// Counts the claim for a route, which was not known when its body was read.
    pub(crate) fn move_to(&self, route: Party) {
        lock(&self.share).move_to(self.id, route);
    }

    /// Adds bytes to the claim if there is room that other clients can spare. Returns whether there is.
    pub(crate) fn try_grow(&self, bytes: usize) -> bool {
        lock(&self.share).try_grow(self.id, bytes)
    }

    /// Returns whether others may soon need its bytes.
    pub(crate) fn is_contested(&self) -> bool {
        lock(&self.share).is_scarce()
    }

    /// Returns bytes that are no longer needed, which counts as progress.
    pub(crate) fn shrink(&self, bytes: usize) {
        lock(&self.share).shrink(self.id, bytes, Instant::now());
    }

    /// Records that another [`UNCOUNTED`] bytes of the body have arrived. A body without progress for [`STALL`] loses its
    /// claim to requests that wait.
    pub(crate) fn record_progress(&self) {
        lock(&self.share).set_progress(self.id, Some(Instant::now()));
    }

    /// Records that all of the body has arrived, so that it can no longer stall.
    pub(crate) fn record_end(&self) {
        lock(&self.share).set_progress(self.id, None);
    }

    /// Returns a way to watch for [`Self::revoked`] without borrowing the claim.
    pub(crate) fn revocation(&self) -> Revocation {
        Revocation(Arc::downgrade(&self.signal))
    }

    /// Resolves when others need the bytes. The holder then has to drop the body at once. Only one task may wait.
    pub(crate) async fn revoked(&self) {
        poll_fn(|cx| self.signal.poll_until(cx, |status| status == Status::Revoked)).await;
    }
}

impl Revocation {
    /// Returns whether the claim is revoked, and has the task woken when that changes; `None` once the claim is dropped.
    pub(crate) fn check(&self, cx: &Context<'_>) -> Option<bool> {
        Some(self.0.upgrade()?.poll_until(cx, |status| status == Status::Revoked).is_ready())
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        lock(&self.share).release(self.id);
    }
}
