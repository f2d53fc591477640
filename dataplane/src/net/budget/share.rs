//! One share of the budget for bodies: who holds how much, who gets room next, and who has to give it up.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use foldhash::fast::RandomState;
use futures::task::AtomicWaker;
use tokio::time::Instant;

use super::fair::{Party, Sums};
use crate::net::limits::client_key;

/// The connection that a body arrives on, and its route.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Owner {
    /// The address and port of the client.
    pub(crate) peer: SocketAddr,
    /// The listener port.
    pub(crate) port: u16,
    pub(crate) route: Party,
}

/// The client's address and the listener port.
type Connection = (SocketAddr, u16);

/// The accounts of one purpose. All sizes are in bytes.
#[derive(Debug, Default)]
pub(super) struct Share {
    per_connection: usize,
    total: usize,
    /// The sum of the granted claims.
    held: usize,
    /// The sizes of revoked claims whose holders have yet to drop their bodies, and their sum.
    revoked: HashMap<u64, usize, RandomState>,
    unfreed: usize,
    by_client: Sums<IpAddr>,
    by_connection: Sums<Connection>,
    by_route: Sums<Party>,
    granted: HashMap<u64, Entry, RandomState>,
    waiting: Vec<Entry>,
    next_id: u64,
    refused: u64,
    /// When [`Self::make_room`] has run last.
    searched: Option<Instant>,
}

#[derive(Clone, Debug)]
struct Entry {
    id: u64,
    owner: Owner,
    size: usize,
    signal: Arc<Signal>,
    /// When it began to wait, or was granted.
    since: Instant,
    /// When its body has moved last; `None` if it is complete, or waits for room.
    progress: Option<Instant>,
    /// The step that it waits for, if it grows as its body arrives. `size` is then the room that others have to leave it.
    step: Option<Step>,
    /// How long its body may stand still while others need its memory.
    stall: Duration,
}

/// The size of a claim before and after it grows, in bytes.
#[derive(Clone, Copy, Debug)]
struct Step {
    from: usize,
    to: usize,
}

/// Tells the holder of a claim what has become of it, without the lock of the share.
#[derive(Debug, Default)]
pub(super) struct Signal {
    status: AtomicU8,
    waker: AtomicWaker,
}

#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) enum Status {
    Waiting,
    Granted,
    /// Also stands for a claim that was refused while it waited.
    Revoked,
}

/// How long a request waits for room to become free by itself, before others have to make room for it.
pub(super) const PATIENCE: Duration = Duration::from_millis(100);
/// How long a body may stand still while others need its memory.
pub(crate) const STALL: Duration = Duration::from_secs(2);
/// The same for a body that holds only what it has sent. Uploads over mobile networks pause for many seconds.
const UPLOAD_STALL: Duration = Duration::from_secs(20);
/// How long a claim is safe from being revoked for its size. Most requests end within that time.
const TENURE: Duration = Duration::from_secs(1);
/// What a request may hold while it waits: the flow-control window of an HTTP/2 stream. Together, those that wait may hold as
/// much as the share has.
const COST_OF_WAITING: usize = 256 * 1024;
/// How many requests may wait however small the share is.
const MIN_WAITING: usize = 32;
/// A body grows only while the others leave it this part of the share, or all that it can need.
const RESERVE_DIVISOR: usize = 4;
/// A body up to this part of the share may use that reserve, so that small uploads do not wait for large ones.
const SMALL_DIVISOR: usize = 128;
/// A route gets this part of the share before others get more, and at the cost of routes that hold twice as much.
const MINIMUM_DIVISOR: usize = 8;

impl Owner {
    fn connection(&self) -> Connection {
        (self.peer, self.port)
    }

    fn client(&self) -> IpAddr {
        client_key(self.peer.ip())
    }
}

impl Share {
    /// Sets the limits. Claims beyond lower ones stay until they end, or others need their room.
    pub(super) fn resize(&mut self, per_connection: usize, total: usize) {
        (self.per_connection, self.total) = (per_connection, total);
        self.admit();
    }

    /// Returns the bytes in use, with those that are revoked but not freed yet.
    pub(super) fn used(&self) -> usize {
        self.held + self.unfreed
    }

    pub(super) fn refused(&self) -> u64 {
        self.refused
    }

    /// Grants a claim, whatever the limits say.
    pub(super) fn open(&mut self, owner: Owner, size: usize, now: Instant) -> (u64, Arc<Signal>) {
        let entry = self.entry(owner, size, now);
        let handle = (entry.id, Arc::clone(&entry.signal));
        self.grant(entry, now);
        handle
    }

    /// Grants a claim if there is room. A client gets no more once it holds as much as is free, which leaves room for others.
    pub(super) fn try_take(&mut self, owner: Owner, size: usize, now: Instant) -> Option<(u64, Arc<Signal>)> {
        let free = self.total.saturating_sub(self.held);
        let fits = self.by_route.admits(&owner.route, size, self.total)
            && self.by_client.get(&owner.client()) < free
            && self.has_room_in_connection(owner, size);
        self.refused += u64::from(!fits);
        fits.then(|| self.open(owner, size, now))
    }

    /// Has a claim wait for its turn, which may be at once. If too many wait, the one whose turn is last is refused.
    pub(super) fn enqueue(&mut self, owner: Owner, size: usize, now: Instant) -> (u64, Arc<Signal>) {
        let entry = self.entry(owner, size, now);
        let handle = (entry.id, Arc::clone(&entry.signal));
        self.wait(entry);
        handle
    }

    /// Has a claim wait until it may have `size` bytes, of the `most` that its body can need. Does nothing if it was revoked.
    ///
    /// The largest body can always continue, so bodies never wait for each other in a circle.
    pub(super) fn enqueue_step(&mut self, id: u64, size: usize, most: usize, now: Instant) {
        let Some(held) = self.granted.get_mut(&id) else { return };
        held.progress = None;
        held.signal.set(Status::Waiting);
        let step = Some(Step { from: held.size, to: size });
        let size =
            if size <= self.total / SMALL_DIVISOR { size } else { most.min(self.total / RESERVE_DIVISOR) };
        let entry = Entry { size, stall: UPLOAD_STALL, since: now, step, ..held.clone() };
        self.wait(entry);
    }

    fn wait(&mut self, entry: Entry) {
        self.waiting.push(entry);
        self.admit();
        if self.waiting.len() > MIN_WAITING.max(self.total / COST_OF_WAITING)
            && let Some(last) = self.waiting.iter().max_by_key(|entry| self.turn(entry))
        {
            self.refuse(last.id);
        }
    }

    /// Refuses a claim, if it still waits.
    pub(super) fn refuse(&mut self, id: u64) {
        if self.waiting.iter().any(|entry| entry.id == id) {
            self.revoke(id);
            self.admit();
        }
    }

    /// Ends a claim whose holder is done with it.
    pub(super) fn release(&mut self, id: u64) {
        if let Some(size) = self.revoked.remove(&id) {
            self.unfreed -= size;
            self.admit();
            if self.unfreed == 0 {
                self.make_room_in_process(Instant::now());
            }
        } else if self.remove(id).is_some() {
            self.admit();
        }
    }

    /// See [`super::Claim::grow`].
    pub(super) fn grow(&mut self, id: u64, bytes: usize, now: Instant) -> bool {
        // A queue cannot wait until the queues that it displaces are freed, so their sum has a limit of its own.
        if self.unfreed > self.total {
            self.revoke(id);
        }
        loop {
            let Some(entry) = self.granted.get_mut(&id) else { return false };
            let (owner, size) = (entry.owner, entry.size + bytes);
            let is_connection_full =
                self.by_connection.get(&owner.connection()) + bytes > self.per_connection;
            if !is_connection_full && self.held + bytes <= self.total {
                if entry.size == 0 {
                    entry.progress = Some(now);
                }
                entry.size = size;
                self.add(owner, bytes);
                return true;
            }
            let could_fit = size <= self.per_connection.min(self.total);
            let rivals = self.granted.values().filter(|it| could_fit && it.size > 0);
            let rivals =
                rivals.filter(|it| !is_connection_full || it.owner.connection() == owner.connection());
            let slowest = rivals.min_by_key(|it| (it.progress, it.id)).map_or(id, |it| it.id);
            self.revoke(slowest);
        }
    }

    /// See [`super::Claim::try_grow`].
    pub(super) fn try_grow(&mut self, id: u64, bytes: usize) -> bool {
        let Some(entry) = self.granted.get_mut(&id) else { return false };
        let owner = entry.owner;
        let fits = self.by_client.admits(&owner.client(), bytes, self.total)
            && self.by_connection.get(&owner.connection()) + bytes <= self.per_connection;
        if fits {
            entry.size += bytes;
            self.add(owner, bytes);
        }
        fits
    }

    /// See [`super::Claim::shrink`].
    pub(super) fn shrink(&mut self, id: u64, bytes: usize, now: Instant) {
        let Some(entry) = self.granted.get_mut(&id) else { return };
        let (owner, bytes) = (entry.owner, bytes.min(entry.size));
        entry.size -= bytes;
        entry.progress = entry.progress.map(|_| now);
        self.subtract(owner, bytes);
        self.admit();
    }

    /// See [`super::Claim::move_to`].
    pub(super) fn move_to(&mut self, id: u64, route: Party) {
        let Some(entry) = self.granted.get_mut(&id) else { return };
        let (before, size) = (entry.owner, entry.size);
        entry.owner.route = route;
        self.subtract(before, size);
        self.add(Owner { route, ..before }, size);
    }

    pub(super) fn set_progress(&mut self, id: u64, progress: Option<Instant>) {
        if let Some(entry) = self.granted.get_mut(&id) {
            entry.progress = progress;
        }
    }

    /// Revokes claims for those that have waited for [`PATIENCE`]. Every request that waits calls this now and then.
    pub(super) fn make_room(&mut self, now: Instant) {
        if self.searched.is_some_and(|at| now.duration_since(at) < PATIENCE / 2) {
            return;
        }
        self.searched = Some(now);
        self.make_room_in_connections(now);
        self.make_room_in_process(now);
    }

    /// Revokes a stalled claim of each connection that is full. Behind a proxy, its streams are those of different clients.
    fn make_room_in_connections(&mut self, now: Instant) {
        let blocked = self.waiting.iter().filter(|entry| !self.fits_connection(entry));
        let mut full: HashMap<Connection, Option<u64>, RandomState> =
            blocked.map(|entry| (entry.owner.connection(), None)).collect();
        for entry in self.granted.values().filter(|entry| entry.is_stalled(now)) {
            full.entry(entry.owner.connection()).and_modify(|stalled| *stalled = Some(entry.id));
        }
        full.into_values().flatten().for_each(|id| self.revoke(id));
        self.admit();
    }

    /// Revokes claims that have stalled, and then those of whoever holds most, until the claim whose turn it is will fit. It is
    /// granted when they are freed.
    fn make_room_in_process(&mut self, now: Instant) {
        let next = self.next().filter(|next| now.duration_since(next.since) >= PATIENCE);
        let Some(next) = next.cloned() else { return };
        let Entry { owner, size, .. } = next;
        let is_owed = self.is_within_minimum(&next);
        let yields = |share: &Self, entry: &Entry| {
            let has_had_its_time = entry.size > 0 && now.duration_since(entry.since) >= TENURE;
            let has_large_route =
                || share.by_route.get(&entry.owner.route) / 2 > share.total / MINIMUM_DIVISOR;
            entry.is_stalled(now)
                || has_had_its_time
                    && (share.holds_far_more(entry, owner, size) || is_owed && has_large_route())
        };
        let rank = |it: &Entry| (it.is_stalled(now), self.holdings(it.owner), it.size, it.id);
        let mut ranked: Vec<_> = self.granted.values().filter(|it| yields(self, it)).map(rank).collect();
        ranked.sort_unstable();
        while !self.fits_beside(self.held, &next)
            && let Some((.., id)) = ranked.pop()
        {
            if self.granted.get(&id).is_some_and(|it| yields(self, it)) {
                self.revoke(id);
            }
        }
        self.admit();
    }

    /// Returns whether the holder of a claim has at least twice as much as `other` would have with `size` more bytes. Equals
    /// must not displace each other, or none would ever finish. Within one client, its connections are compared.
    fn holds_far_more(&self, entry: &Entry, other: Owner, size: usize) -> bool {
        let (holder, rival) = (self.holdings(entry.owner), self.holdings(other));
        let (held, wanted) =
            if entry.owner.client() == other.client() { (holder.1, rival.1) } else { (holder.0, rival.0) };
        held / 2 >= wanted + size
    }

    /// Returns whether a waiting claim is within the minimum of its route. So that one client cannot collect the minimums of many
    /// routes, a client that holds more than one has none, unless it is like a proxy: all claims are its own.
    fn is_within_minimum(&self, entry: &Entry) -> bool {
        let more = entry.step.map_or(entry.size, |step| step.to.saturating_sub(step.from));
        let (minimum, of_client) = (self.total / MINIMUM_DIVISOR, self.by_client.get(&entry.owner.client()));
        self.by_route.get(&entry.owner.route) + more <= minimum
            && (of_client <= minimum || of_client == self.held)
    }

    /// Returns whether more than half of it is in use.
    pub(super) fn is_scarce(&self) -> bool {
        self.used() > self.total / 2
    }

    /// See [`super::BodyBudget::shed`].
    pub(super) fn shed(&mut self) {
        while let Some(entry) = self.waiting.first() {
            self.revoke(entry.id);
        }
        let mut largest: Vec<_> = self.granted.values().map(|it| (Reverse(it.size), it.id)).collect();
        largest.sort_unstable();
        let half = self.held / 2;
        for (_, id) in largest {
            if self.held > half {
                self.revoke(id);
            }
        }
    }

    /// Grants the claims that wait, in turn, as long as they fit. A body that has begun needs no turn: the claim whose turn it is
    /// may be waiting for the end of that body.
    fn admit(&mut self) {
        while let Some(next) =
            self.next().filter(|next| self.fits_process(next)).or_else(|| self.next_to_grow())
            && let Some(entry) = self.remove_waiting(next.id)
        {
            self.grant(entry, Instant::now());
        }
    }

    /// Returns the largest of the bodies that have begun and may grow.
    fn next_to_grow(&self) -> Option<&Entry> {
        let largest = std::cell::LazyCell::new(|| {
            self.granted.values().map(|entry| entry.size).chain(self.revoked.values().copied()).max()
        });
        let may_grow = |entry: &&Entry| {
            entry.held() > 0
                && (self.fits_process(entry) && self.fits_connection(entry) || Some(entry.held()) == *largest)
        };
        self.waiting.iter().filter(may_grow).max_by_key(|entry| entry.held())
    }

    /// Returns the claim whose turn it is, of those that their connections have room for.
    fn next(&self) -> Option<&Entry> {
        self.waiting.iter().filter(|entry| self.fits_connection(entry)).min_by_key(|entry| self.turn(entry))
    }

    /// Returns the order of claims that wait: first those within the minimum of their route, then the client that would hold
    /// least, then the connection, then the oldest.
    fn turn(&self, entry: &Entry) -> (bool, usize, usize, u64) {
        let (client, connection) = self.holdings(entry.owner);
        (!self.is_within_minimum(entry), client + entry.size, connection + entry.size, entry.id)
    }

    /// Returns what the client holds, and what its connection does.
    fn holdings(&self, owner: Owner) -> (usize, usize) {
        (self.by_client.get(&owner.client()), self.by_connection.get(&owner.connection()))
    }

    fn fits_connection(&self, entry: &Entry) -> bool {
        match entry.step {
            Some(step) => {
                self.by_connection.get(&entry.owner.connection()) - step.from <= self.per_connection
            }
            None => self.has_room_in_connection(entry.owner, entry.size),
        }
    }

    fn has_room_in_connection(&self, owner: Owner, size: usize) -> bool {
        let held = self.by_connection.get(&owner.connection());
        held == 0 || held + size <= self.per_connection
    }

    fn fits_process(&self, entry: &Entry) -> bool {
        self.fits_beside(self.used(), entry)
    }

    /// Returns whether a claim fits while so many bytes are `used`, its own included.
    fn fits_beside(&self, used: usize, entry: &Entry) -> bool {
        let others = used.saturating_sub(entry.held());
        others == 0 || others + entry.size <= self.total
    }

    fn entry(&mut self, owner: Owner, size: usize, now: Instant) -> Entry {
        self.next_id += 1;
        Entry {
            id: self.next_id,
            owner,
            size,
            signal: Arc::default(),
            since: now,
            progress: None,
            step: None,
            stall: STALL,
        }
    }

    fn grant(&mut self, entry: Entry, now: Instant) {
        let size = entry.step.map_or(entry.size, |step| step.to);
        // Growing does not renew the tenure.
        let since =
            self.remove_granted(entry.id).filter(|before| before.size > 0).map_or(now, |before| before.since);
        self.add(entry.owner, size);
        entry.signal.set(Status::Granted);
        self.granted.insert(entry.id, Entry { size, since, progress: Some(now), step: None, ..entry });
    }

    /// Tells the holder of a claim to drop its body. The bytes count until it has.
    fn revoke(&mut self, id: u64) {
        if let Some(entry) = self.granted.get(&id).filter(|entry| entry.size > 0) {
            self.unfreed += entry.size;
            self.revoked.insert(id, entry.size);
        }
        if let Some(entry) = self.remove(id) {
            self.refused += 1;
            entry.signal.set(Status::Revoked);
        }
    }

    /// Removes a claim. One that waits for a step is in both lists.
    fn remove(&mut self, id: u64) -> Option<Entry> {
        let waiting = self.remove_waiting(id);
        self.remove_granted(id).or(waiting)
    }

    fn remove_granted(&mut self, id: u64) -> Option<Entry> {
        let entry = self.granted.remove(&id)?;
        self.subtract(entry.owner, entry.size);
        Some(entry)
    }

    fn remove_waiting(&mut self, id: u64) -> Option<Entry> {
        let index = self.waiting.iter().position(|entry| entry.id == id)?;
        Some(self.waiting.swap_remove(index))
    }

    fn add(&mut self, owner: Owner, bytes: usize) {
        self.held += bytes;
        self.by_client.add(owner.client(), bytes);
        self.by_connection.add(owner.connection(), bytes);
        self.by_route.add(owner.route, bytes);
    }

    fn subtract(&mut self, owner: Owner, bytes: usize) {
        self.held -= bytes;
        self.by_client.subtract(owner.client(), bytes);
        self.by_connection.subtract(owner.connection(), bytes);
        self.by_route.subtract(owner.route, bytes);
    }
}

impl Entry {
    /// Returns the bytes that a claim already has while it waits.
    fn held(&self) -> usize {
        self.step.map_or(0, |step| step.from)
    }

    fn is_stalled(&self, now: Instant) -> bool {
        self.progress.is_some_and(|at| now.duration_since(at) >= self.stall)
    }
}

impl Signal {
    fn set(&self, status: Status) {
        self.status.store(status as u8, Ordering::Release);
        self.waker.wake();
    }

    /// Ready with the status once it is one that `is_awaited` accepts.
    pub(super) fn poll_until(&self, cx: &Context<'_>, is_awaited: impl Fn(Status) -> bool) -> Poll<Status> {
        self.waker.register(cx.waker());
        let status = match self.status.load(Ordering::Acquire) {
            0 => Status::Waiting,
            1 => Status::Granted,
            _ => Status::Revoked,
        };
        if is_awaited(status) { Poll::Ready(status) } else { Poll::Pending }
    }
}
