//! Decides when the endpoints of a port close their sockets. They do so together, so that until then a draining port can reopen.

use tokio::sync::watch;

use crate::net::Drain;

/// What the endpoints of a port and its owner share.
#[derive(Clone)]
pub(super) struct Lease {
    term: watch::Sender<Term>,
    endpoints: usize,
}

/// The time from the opening of a port to the end of its drain.
struct Term {
    drain: Drain,
    /// How many endpoints may still have connections. With none, the lease has ended for good.
    busy: usize,
}

impl Lease {
    pub(super) fn new(drain: Drain, endpoints: usize) -> Self {
        Self { term: watch::Sender::new(Term { drain, busy: endpoints }), endpoints }
    }

    /// Returns the drain that new connections belong to.
    pub(super) fn drain(&self) -> Drain {
        self.term.borrow().drain.clone()
    }

    /// Admits connections again, until `drain` starts. Returns `false` if the sockets are already closing.
    pub(super) fn renew(&self, drain: Drain) -> bool {
        self.term.send_if_modified(|term| {
            let is_open = term.busy > 0;
            if is_open {
                *term = Term { drain, busy: self.endpoints };
            }
            is_open
        })
    }

    /// Records that so many endpoints have finished `drain`, unless the port has reopened.
    pub(super) fn release(&self, drain: &Drain, endpoints: usize) {
        self.term.send_modify(|term| {
            if term.drain.is_same(drain) {
                term.busy = term.busy.saturating_sub(endpoints);
            }
        });
    }

    /// Waits for what follows `drain`: that of the reopened port, or `None` if the sockets have to close.
    pub(super) async fn after(&self, drain: &Drain) -> Option<Drain> {
        drain.started().await;
        let mut changes = self.term.subscribe();
        let over =
            async { changes.wait_for(|term| term.busy == 0 || !term.drain.is_same(drain)).await.is_ok() };
        tokio::select! {
            biased;
            _ = over => {}
            () = drain.deadline_elapsed() => self.release(drain, self.endpoints),
        }
        let term = self.term.borrow();
        (term.busy > 0).then(|| term.drain.clone())
    }
}
