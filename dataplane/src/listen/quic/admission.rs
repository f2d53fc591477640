//! Decides which new QUIC clients get a handshake, and counts connections for their clients.
//!
//! The source of a first packet can be forged. Until it is validated, it counts for no client and gets only a small share.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use crate::net::{ClientPermit, Permit, Step, Sums, client_key};
use crate::state::Shared;
use crate::telemetry::refusals;

/// With so many unfinished handshakes at an endpoint, new clients have to prove their address first.
const RETRY_FROM: usize = 64;
/// How many unfinished handshakes the endpoints of a port may have together.
const MAX_HANDSHAKES: usize = 1024;

/// The unfinished handshakes of one endpoint.
pub(super) struct Admission {
    shared: Arc<Shared>,
    port: u16,
    /// By validated client.
    handshakes: Sums<Option<IpAddr>>,
}

/// What a new client gets.
pub(super) enum Verdict {
    Accept(Permit, Seat),
    /// A token to come back with (RFC 9000 section 8.1.2), for which we keep nothing.
    Retry,
    /// No response. The client repeats its packet, as at a full accept queue.
    Ignore,
    Refuse,
}

/// What a connection is counted as.
pub(super) struct Seat {
    /// Its key among the unfinished handshakes, while it is one.
    handshake: Option<Option<IpAddr>>,
    client: Option<(IpAddr, ClientPermit)>,
}

impl Admission {
    pub(super) fn new(shared: Arc<Shared>, port: u16) -> Self {
        Self { shared, port, handshakes: Sums::default() }
    }

    /// Decides on a first packet. [`Self::end_handshake`] has to follow for a client that is accepted.
    pub(super) fn decide(&mut self, client: SocketAddr, is_validated: bool) -> Verdict {
        let Shared { connections, overload, settings, .. } = &*self.shared;
        if !settings.source_ranges.admit(client.ip()) {
            self.report("source_ranges", client);
            return Verdict::Ignore;
        }
        let is_busy = self.handshakes.all() >= RETRY_FROM
            || overload.stops(Step::KeepAlive)
            || connections.open() >= settings.limits.connections / 2
            || connections.is_crowded(client.ip());
        if is_busy && !is_validated {
            return Verdict::Retry;
        }
        if overload.stops(Step::Connections) {
            self.report("overload", client);
            return Verdict::Refuse;
        }
        let key = is_validated.then(|| client_key(client.ip()));
        if !self.handshakes.admits(&key, 1, (MAX_HANDSHAKES / settings.workers.max(1)).max(2 * RETRY_FROM)) {
            self.report("handshakes", client);
            return Verdict::Ignore;
        }
        let mut seat = Seat { handshake: Some(key), client: None };
        match connections.admit_any().inspect_err(|refused| self.report(refused.reason(), client)) {
            Ok(permit) if !is_validated || self.attribute(&mut seat, client) => {
                self.handshakes.add(key, 1);
                Verdict::Accept(permit, seat)
            }
            _ => Verdict::Refuse,
        }
    }

    /// Counts a connection for a validated address, in place of its former one. Returns `false` if that client has too many.
    pub(super) fn attribute(&self, seat: &mut Seat, client: SocketAddr) -> bool {
        let key = client_key(client.ip());
        if seat.client.as_ref().is_some_and(|(counted, _)| *counted == key) {
            return true;
        }
        let permit = self.shared.connections.admit_client(key);
        let permit = permit.inspect_err(|refused| self.report(refused.reason(), client));
        permit.map(|permit| seat.client = Some((key, permit))).is_ok()
    }

    /// Stops counting a connection as an unfinished handshake.
    pub(super) fn end_handshake(&mut self, seat: &mut Seat) {
        if let Some(key) = seat.handshake.take() {
            self.handshakes.subtract(key, 1);
        }
    }

    fn report(&self, reason: &'static str, client: SocketAddr) {
        refusals::connection(&self.shared.metrics, reason, self.port, client);
    }
}
