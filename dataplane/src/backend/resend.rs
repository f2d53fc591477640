//! Immediate retries that need no retry policy: on another endpoint if one refuses the connection, and once more if an endpoint has
//! not processed the request.

use std::net::SocketAddr;

use super::balance::Backend;
use super::connects::Connects;
use crate::codec::fault::Fault;

/// The attempts that a request may still have, and what the next one has to do in another way.
pub(crate) struct Resends {
    pub(crate) connects: Connects,
    /// Whether the request, or a part of it, was sent in vain. It gets a new connection then: if one pooled connection was
    /// closed, others probably are, too.
    pub(crate) is_resent: bool,
}

impl Resends {
    pub(crate) fn new(backend: &Backend) -> Self {
        Self { connects: Connects::new(backend), is_resent: false }
    }

    /// Returns whether the request is sent again after `endpoint` has failed. `is_repeatable` says whether it may reach an
    /// endpoint twice.
    pub(crate) fn take(&mut self, fault: &Fault, endpoint: SocketAddr, is_repeatable: bool) -> bool {
        match fault {
            _ if fault.is_refused() => self.connects.refused(endpoint),
            Fault::Stale(_) if !is_repeatable => false,
            Fault::Stale(_) | Fault::Unprocessed(_) => !std::mem::replace(&mut self.is_resent, true),
            _ => false,
        }
    }
}
