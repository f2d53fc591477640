//! The state of a backend's limits: the requests in flight, and those that wait.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use postern_config::BackendLimits;
use tokio::sync::oneshot;

use super::connections::{Closed, ConnectionId, Connections, Grant, Offer, Origin};
use super::demand::Demand;
use super::key::PoolKey;
use super::queue::{Evidence, Queue, Ticket};
use super::{Answer, NotAdmitted};
use crate::backend::Backend;
use crate::backend::endpoints::{DialError, Endpoint};
use crate::settings::Limits;

/// Where an admitted request goes.
pub(super) struct Placed {
    pub(super) backend: Arc<Backend>,
    pub(super) endpoint: Arc<Endpoint>,
    pub(super) key: PoolKey,
    pub(super) grant: Grant<Origin>,
    /// Whether it is counted as a request.
    pub(super) is_request: bool,
    /// Whether the queue was in the order of arrival.
    pub(super) is_in_order: bool,
}

/// What a request that has left the queue is told, once the lock is released.
type Decision = (Ticket, oneshot::Sender<Answer>, Result<Placed, NotAdmitted>);

/// All that is counted and kept for one backend. Nothing that takes its lock on drop may be dropped in here.
#[derive(Default)]
pub(super) struct Ledger {
    pub(super) limits: BackendLimits,
    pub(super) connections: Connections,
    /// The requests in flight, in total and for each address that has any.
    requests: u32,
    pub(super) requests_at: HashMap<SocketAddr, u32, foldhash::fast::RandomState>,
    queue: Queue<Waiter>,
    /// Those that wait for an HTTP/2 connection which is being made. They do not count as pending.
    joined: BTreeMap<Ticket, (ConnectionId, Arc<Endpoint>, Waiter)>,
    /// Those in the queue that have to leave it unless they are admitted at once.
    impatient: Vec<Ticket>,
    /// The request that has arrived since the last dispatch, and so has not waited.
    newcomer: Option<Ticket>,
    decisions: Vec<Decision>,
    /// Whether a task closes expired connections.
    is_swept: bool,
}

struct Waiter {
    demand: Demand,
    may_wait: bool,
    answer: oneshot::Sender<Answer>,
    since: Instant,
}

/// How long a request that needs a connection of its own keeps later ones off the open HTTP/2 connections. That lets one of them
/// fall idle and give up its place, unless their streams last.
const RIGHT_OF_WAY: Duration = Duration::from_secs(1);

impl Ledger {
    /// Takes over the current version of the backend, also for the requests that wait. What is counted stays.
    pub(super) fn configure(&mut self, backend: &Backend) {
        self.limits = backend.limits().cloned().unwrap_or_default();
        self.connections.configure(backend, &self.limits);
        for (ticket, waiter) in std::mem::take(&mut self.queue.waiters) {
            self.insert(ticket, waiter);
        }
    }

    /// Puts a request into the queue. `ticket` is that of its attempt that has just failed.
    pub(super) fn enqueue(
        &mut self,
        ticket: Option<Ticket>,
        demand: Demand,
        may_wait: bool,
        answer: oneshot::Sender<Answer>,
        built_in: &Limits,
    ) -> Ticket {
        self.connections.set_defaults(built_in);
        let ticket = self.queue.ticket(ticket);
        self.newcomer = Some(ticket);
        self.insert(ticket, Waiter { demand, may_wait, answer, since: Instant::now() });
        ticket
    }

    fn insert(&mut self, ticket: Ticket, mut waiter: Waiter) {
        if !waiter.demand.follow() {
            return self.decisions.push((ticket, waiter.answer, Err(NotAdmitted::NoEndpoint)));
        }
        if !waiter.may_wait {
            self.impatient.push(ticket);
        }
        self.queue.waiters.insert(ticket, waiter);
    }

    /// Removes a request that no longer waits, if it is still there.
    pub(super) fn cancel(&mut self, ticket: Ticket) {
        self.queue.waiters.remove(&ticket);
        self.joined.remove(&ticket);
    }

    /// Refuses a request whose time in the queue is over. One that waits for a connection attempt may still get that connection.
    pub(super) fn expire(&mut self, ticket: Ticket) {
        self.refuse(ticket);
        if let Some((.., waiter)) = self.joined.get_mut(&ticket) {
            waiter.may_wait = false;
        }
    }

    /// Ends the count of a request that was admitted for `key`.
    pub(super) fn end_request(&mut self, key: &PoolKey, evidence: Option<Evidence>) {
        if let Some(evidence) = evidence {
            self.queue.record(evidence, self.requests);
        }
        self.requests -= 1;
        match self.requests_at.get_mut(&key.address) {
            Some(count) if *count > 1 => *count -= 1,
            _ => _ = self.requests_at.remove(&key.address),
        }
        self.connections.end_stream(key, Instant::now());
    }

    /// Ends the count of a connection that is closed, or that was never made.
    pub(super) fn end_connection(&mut self, id: ConnectionId) {
        self.connections.forget(id);
        self.end_dial(id, None);
    }

    /// Lets those go on that wait for an HTTP/2 connection: they fail with its `error`, or return to their places in the queue.
    pub(super) fn end_dial(&mut self, id: ConnectionId, error: Option<&DialError>) {
        let ended = Vec::from_iter(self.joined.extract_if(.., |_, (awaited, ..)| *awaited == id));
        for (ticket, (_, endpoint, waiter)) in ended {
            match error {
                Some(error) => self.admit(ticket, waiter, endpoint, Grant::Failed(error.clone())),
                None => self.insert(ticket, waiter),
            }
        }
    }

    /// Returns the requests in flight at an endpoint.
    pub(super) fn requests_at(&self, address: SocketAddr) -> u32 {
        self.requests_at.get(&address).copied().unwrap_or(0)
    }

    /// Returns whether the limit on requests allows another one at an endpoint.
    pub(super) fn has_room_for_request(&self, address: SocketAddr) -> bool {
        let count = if self.limits.is_per_endpoint { self.requests_at(address) } else { self.requests };
        self.limits.requests.is_none_or(|limit| count < limit)
    }

    /// Admits the requests that the limits allow, and refuses those for which the queue has no room. Returns the connections to
    /// close, and the decisions to send.
    pub(super) fn dispatch(&mut self) -> (Closed, Vec<Decision>) {
        // No request passes one with an earlier turn that waits for the same endpoint.
        let mut awaited = HashSet::new();
        let (newcomer, mut last, mut turns) = (self.newcomer.take(), None, 0);
        while let Some((ticket, waiter)) = self.queue.next(last) {
            last = Some(ticket);
            let fixed = waiter.demand.fixed_address();
            if fixed.is_some_and(|address| awaited.contains(&address)) {
                continue;
            }
            let Some(waiter) = self.queue.waiters.remove(&ticket) else { break };
            let since = Some(waiter.since).filter(|_| !self.queue.is_reversed());
            match self.place(&waiter.demand, since, &awaited) {
                Some((endpoint, Offer::Grant(grant))) => {
                    turns += u32::from(newcomer != Some(ticket));
                    self.admit(ticket, waiter, endpoint, grant);
                }
                Some((endpoint, Offer::Join(id))) => _ = self.joined.insert(ticket, (id, endpoint, waiter)),
                None if waiter.since.elapsed() >= RIGHT_OF_WAY && self.holds_back_streams(&waiter.demand) => {
                    self.queue.waiters.insert(ticket, waiter);
                }
                None => {
                    let takes_any = fixed.is_none() && waiter.demand.failed.is_empty();
                    self.queue.waiters.insert(ticket, waiter);
                    if takes_any || !self.limits.is_per_endpoint {
                        break;
                    }
                    awaited.extend(fixed);
                }
            }
        }
        self.queue.record_turns(turns);
        while let Some(ticket) = self.impatient.pop() {
            self.refuse(ticket);
        }
        while let Some(ticket) = self.queue.surplus(self.limits.pending as usize) {
            self.refuse(ticket);
        }
        (self.connections.take_closed(), std::mem::take(&mut self.decisions))
    }

    fn admit(&mut self, ticket: Ticket, waiter: Waiter, endpoint: Arc<Endpoint>, grant: Grant<Origin>) {
        let is_request = waiter.demand.is_request();
        if is_request {
            self.requests += 1;
            *self.requests_at.entry(endpoint.address).or_default() += 1;
        }
        let key = waiter.demand.key_at(endpoint.address);
        let is_in_order = !self.queue.is_reversed();
        let placed = Placed { backend: waiter.demand.backend, endpoint, key, grant, is_request, is_in_order };
        self.decisions.push((ticket, waiter.answer, Ok(placed)));
    }

    fn refuse(&mut self, ticket: Ticket) {
        self.decisions.extend(
            self.queue.waiters.remove(&ticket).map(|waiter| (ticket, waiter.answer, Err(NotAdmitted::Full))),
        );
    }

    /// Returns since when the first requests wait that would take any room that another replica leaves, at most so many.
    pub(super) fn waiting(&self, most: usize) -> Vec<Instant> {
        let waiters = self.queue.waiters.values().take(most);
        waiters
            .filter(|waiter| self.shared_limit(&waiter.demand).is_some())
            .map(|waiter| waiter.since)
            .collect()
    }

    /// Returns whether the caller has to start the task that calls [`Self::sweep`].
    pub(super) fn start_sweeping(&mut self) -> bool {
        !std::mem::replace(&mut self.is_swept, true)
    }

    /// Closes the connections that have expired, or all unused ones. Returns whether it has to be called again.
    pub(super) fn sweep(&mut self, closes_all: bool, now: Instant) -> bool {
        self.connections.sweep(closes_all, now);
        self.is_swept = !self.connections.is_empty() || !self.queue.waiters.is_empty();
        self.is_swept
    }
}
