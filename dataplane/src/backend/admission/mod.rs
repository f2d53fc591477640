//! Applies the `limits` and `connection` settings of a backend: admits requests, queues them, and keeps their connections.
//!
//! A backend with these settings has one pool for all workers, apart from their common pools. One lock covers the counts, the queue
//! and the pool, so a request gets its version of the backend, its endpoint and its connection in one step.

mod connections;
mod demand;
pub(super) mod keep_alive;
mod kept;
pub(super) mod key;
mod ledger;
mod placement;
mod queue;
mod registration;
mod vacancies;

use std::fmt;
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

use postern_common::lock;
use postern_config::BackendLimits;
use tokio::sync::{oneshot, watch};
use tokio::time::{sleep, timeout};

pub(super) use self::connections::Grant;
use self::demand::Demand;
pub(super) use self::demand::Usage;
use self::key::PoolKey;
use self::ledger::{Ledger, Placed};
use self::queue::{Evidence, Ticket};
pub(super) use self::registration::{OwnedConnections, Registration};
use crate::backend::Backend;
use crate::backend::endpoints::{Dialer, InFlight};
use crate::backend::selection::connects::Connects;
use crate::codec::fault::Fault;

/// The counts, the queue and the connections of one backend. All of its versions share them.
#[derive(Default)]
pub(crate) struct Capacity(Mutex<Ledger>);

/// The endpoint that load balancing has chosen for a request or a forwarded connection.
pub(crate) struct Choice<'a> {
    pub(crate) backend: Arc<Backend>,
    pub(crate) endpoint: InFlight,
    /// Whether no other endpoint may take its place, as long as the backend has it: a session or a login has chosen it.
    pub(crate) is_pinned: bool,
    /// The earlier attempts of the same request, and its hash.
    pub(crate) connects: &'a mut Connects,
    /// Whether it may wait in the queue.
    pub(crate) may_wait: bool,
    /// The admission of an attempt that has just failed. The new one takes its place, so that it does not queue twice. It is
    /// spent, so it has to be given back here even if the backend has lost its capacity.
    pub(crate) previous: Option<Box<Admission>>,
}

/// Where an attempt goes. All of it is of one configuration, which may be a later one than that of the [`Choice`].
pub(crate) struct Admitted {
    pub(crate) backend: Arc<Backend>,
    pub(crate) endpoint: InFlight,
    /// `None` if the backend has no capacity.
    pub(crate) admission: Option<Box<Admission>>,
}

/// Why an attempt is not made.
#[derive(Clone, Copy, Debug)]
pub(crate) enum NotAdmitted {
    /// The backend is at its limits, and the queue is full or its timeout has expired.
    Full,
    /// A later configuration forbids all traffic to the backend.
    NoEndpoint,
}

/// The right to send one request to an endpoint, or to forward one connection. A request counts until this is dropped.
pub(crate) struct Admission {
    capacity: Arc<Capacity>,
    ticket: Ticket,
    key: PoolKey,
    /// Whether dropping it has to end the count of a request.
    is_counted: bool,
    /// Whether the backend has `limits`, so that other requests may be waiting for this place.
    pub(crate) is_limited: bool,
    /// Whether the queue was in the order of arrival.
    is_in_order: bool,
    is_concluded: bool,
    /// If it has waited: when it will have been served for as long as it has waited. If it is given up before that, the queue has used
    /// up its time.
    late_until: Option<Instant>,
    /// The connection, or the right to make one, until it is used.
    grant: Mutex<Option<Grant<Arc<Registration>>>>,
}

type Answer = Result<Admitted, NotAdmitted>;

/// Takes a request out of the queue if it is cancelled.
struct Queued<'a>(&'a Arc<Capacity>, Ticket);

/// The time between two looks for connections that have expired. None is reused after it has expired.
const SWEEP_INTERVAL: Duration = Duration::from_millis(500);

impl Backend {
    fn limits(&self) -> Option<&BackendLimits> {
        self.settings.as_ref()?.limits.as_ref()
    }

    /// Returns how long a request may wait in its queue, if a BackendPolicy says so.
    pub(crate) fn pending_timeout(&self) -> Option<Duration> {
        self.limits()?.pending_timeout
    }
}

impl Choice<'_> {
    /// Does what [`Self::admit`] does for a connection that is forwarded as it is. It counts only as a connection.
    pub(crate) async fn admit_connection(self, dialer: &Dialer) -> Answer {
        self.admit(Usage::Forwarding, dialer).await
    }

    /// Waits until the limits of the backend allow the attempt. Fails if it may not wait, or no longer. Cancel safe.
    pub(super) async fn admit(self, usage: Usage, dialer: &Dialer) -> Answer {
        let Self { backend, endpoint, is_pinned, connects, may_wait, mut previous } = self;
        let Some(capacity) = backend.capacity.clone() else {
            return Ok(Admitted { backend, endpoint, admission: None });
        };
        let (limit, prefix) = (backend.pending_timeout(), backend.prefix.clone());
        let demand = Demand::new(backend, endpoint, is_pinned, connects, usage);
        let (sender, mut answer) = oneshot::channel();
        let (ticket, needs_sweeper) = capacity.change(|ledger| {
            let previous = previous.as_mut().filter(|previous| Arc::ptr_eq(&previous.capacity, &capacity));
            let ticket = previous.map(|previous| {
                if std::mem::take(&mut previous.is_counted) {
                    ledger.end_request(&previous.key, None);
                }
                previous.ticket
            });
            (ledger.enqueue(ticket, demand, may_wait, sender, &dialer.limits), ledger.start_sweeping())
        });
        drop(previous);
        if needs_sweeper {
            tokio::spawn(sweep(Arc::downgrade(&capacity), dialer.connections.calls()));
        }
        let admitted = match answer.try_recv() {
            Ok(answer) => answer?,
            Err(_) => {
                prefix.iter().for_each(|prefix| prefix.announce());
                let _pending = dialer.metrics.pending();
                Queued(&capacity, ticket).wait(answer, limit).await?
            }
        };
        connects.follow(&admitted.backend);
        Ok(admitted)
    }
}

impl Capacity {
    /// Returns whether the settings of a backend need a capacity.
    pub(super) fn is_needed_by(backend: &Backend) -> bool {
        backend
            .settings
            .as_ref()
            .is_some_and(|settings| settings.limits.is_some() || settings.connection.is_some())
    }

    /// Takes over a version of the backend, which `publish` makes the current one under the same lock. If that version needs no
    /// capacity, all requests that wait are admitted, and the connections are closed.
    pub(super) fn configure(self: &Arc<Self>, backend: &Backend, publish: impl FnOnce()) {
        self.change(|ledger| {
            publish();
            ledger.configure(backend);
        });
    }

    /// Closes connections as soon as they are unused, until the next version. The limits stay.
    pub(super) fn keep_no_connections(self: &Arc<Self>) {
        self.change(|ledger| ledger.connections.keep_none());
    }

    /// Returns since when the first requests of its queue wait, as the other replicas are told.
    pub(super) fn waiting(&self, most: usize) -> Vec<Instant> {
        lock(&self.0).waiting(most)
    }

    /// Admits the requests for which other replicas have left room.
    pub(super) fn reconsider(self: &Arc<Self>) {
        self.change(|_| ());
    }

    /// Changes the ledger, and admits those who then can be.
    fn change<T>(self: &Arc<Self>, change: impl FnOnce(&mut Ledger) -> T) -> T {
        let mut ledger = lock(&self.0);
        let result = change(&mut ledger);
        let (closed, decisions) = ledger.dispatch();
        // Dropping a connection or an admission takes the lock.
        drop(ledger);
        // Closed first, since the new connections take their places.
        drop(closed);
        for (ticket, sender, placed) in decisions {
            // If the request has just been cancelled, this drops its admission.
            let _ = sender.send(placed.map(|placed| self.admission(ticket, placed)));
        }
        result
    }

    fn admission(self: &Arc<Self>, ticket: Ticket, placed: Placed) -> Admitted {
        let Placed { backend, endpoint, key, grant, is_request, is_in_order } = placed;
        let admission = Admission {
            capacity: Arc::clone(self),
            ticket,
            key,
            is_counted: is_request,
            is_limited: backend.limits().is_some(),
            is_in_order,
            is_concluded: false,
            late_until: None,
            grant: Mutex::new(Some(grant.map_dial(|origin| Registration::new(self, origin)))),
        };
        Admitted { backend, endpoint: InFlight::new(endpoint), admission: Some(Box::new(admission)) }
    }
}

/// Closes expired connections for as long as there are any. `calls` ask for all unused ones to be closed.
async fn sweep(capacity: Weak<Capacity>, mut calls: watch::Receiver<()>) {
    loop {
        let is_called = tokio::select! {
            () = sleep(SWEEP_INTERVAL) => false,
            Ok(()) = calls.changed() => true,
        };
        if !capacity.upgrade().is_some_and(|it| it.change(|ledger| ledger.sweep(is_called, Instant::now()))) {
            return;
        }
    }
}

impl Admission {
    /// Returns whether the request was in the queue.
    pub(crate) fn has_waited(&self) -> bool {
        self.late_until.is_some()
    }

    /// Records that the attempt has had its result. Without this, its client has left or the time of its request is over.
    pub(crate) fn conclude(&mut self) {
        self.is_concluded = true;
    }

    fn evidence(&self) -> Option<Evidence> {
        let late_until = self.late_until?;
        if !self.is_concluded && Instant::now() < late_until {
            return Some(Evidence::Loss);
        }
        self.is_in_order.then_some(Evidence::InTime)
    }

    pub(super) fn take_grant(&self) -> Option<Grant<Arc<Registration>>> {
        lock(&self.grant).take()
    }
}

impl Drop for Admission {
    fn drop(&mut self) {
        // First, so that the next request finds the room that an unused stream or connection leaves.
        let has_reached_backend = self.take_grant().is_none();
        if self.is_counted {
            let evidence = self.evidence().filter(|_| has_reached_backend);
            self.capacity.change(|ledger| ledger.end_request(&self.key, evidence));
        }
    }
}

impl Queued<'_> {
    /// Waits for the decision, which is a refusal if the request is still in the queue after `limit`.
    async fn wait(self, mut answer: oneshot::Receiver<Answer>, limit: Option<Duration>) -> Answer {
        let began = Instant::now();
        let received = match timeout(limit.unwrap_or(Duration::MAX), &mut answer).await {
            Ok(received) => received,
            Err(_) => {
                self.0.change(|ledger| ledger.expire(self.1));
                answer.await
            }
        };
        let mut admitted = received.unwrap_or(Err(NotAdmitted::Full))?;
        if let Some(admission) = &mut admitted.admission {
            admission.late_until = Some(began + 2 * began.elapsed());
        }
        Ok(admitted)
    }
}

impl Drop for Queued<'_> {
    fn drop(&mut self) {
        self.0.change(|ledger| ledger.cancel(self.1));
    }
}

impl From<NotAdmitted> for Fault {
    fn from(cause: NotAdmitted) -> Self {
        match cause {
            NotAdmitted::Full => Self::BackendLimit,
            NotAdmitted::NoEndpoint => Self::NoEndpoint,
        }
    }
}

impl fmt::Debug for Capacity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Capacity")
    }
}
