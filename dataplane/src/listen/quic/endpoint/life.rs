//! The life of a connection at its endpoint: admitted, established, closed and forgotten.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use quinn_proto::{ConnectionError, ConnectionHandle, EndpointEvent, Incoming};

use super::Endpoint;
use crate::listen::handshake::HandshakeError;
use crate::listen::quic::admission::{Seat, Verdict};
use crate::listen::quic::serve::serve;
use crate::net::quic::{Closed, Connection, Machine, Windows};
use crate::net::{Inbound, Owner, Party, Permit, TlsSession};

/// `H3_EXCESSIVE_LOAD` (RFC 9114 section 8.1).
const EXCESSIVE_LOAD: u64 = 0x107;
/// How long a closed connection is kept at most, to repeat its last packet. quinn's own time depends on what the client claims.
const LINGER: Duration = Duration::from_secs(1);

/// A connection, as its endpoint knows it.
pub(super) struct Entry {
    pub(super) connection: Connection,
    pub(super) timer: Option<Instant>,
    /// When it is forgotten, unless it is established.
    pub(super) deadline: Option<Instant>,
    phase: Phase,
    seat: Seat,
}

#[derive(Clone, Copy, Eq, PartialEq)]
enum Phase {
    Handshake,
    Established,
    Closed,
}

impl Endpoint {
    /// Responds to the first packet of a client.
    pub(super) fn admit(&mut self, incoming: Incoming, now: Instant) {
        let verdict = match self.lease.drain().has_started() {
            true => Verdict::Refuse,
            false => self.admission.decide(incoming.remote_address(), incoming.remote_address_validated()),
        };
        match verdict {
            Verdict::Accept(permit, seat) => self.accept_in_turn(incoming, permit, seat, now),
            // It fails only for a client that has had a Retry, and so is validated.
            Verdict::Retry => _ = self.socket.send(|_, buffer| self.quinn.retry(incoming, buffer).ok()),
            Verdict::Refuse => _ = self.socket.send(|_, buffer| Some(self.quinn.refuse(incoming, buffer))),
            Verdict::Ignore => self.quinn.ignore(incoming),
        }
    }

    /// Begins a handshake. Returns `None` if it has failed at once.
    pub(super) fn accept(
        &mut self,
        incoming: Incoming,
        permit: Permit,
        mut seat: Seat,
        now: Instant,
    ) -> Option<ConnectionHandle> {
        let (shared, peer, mut accepted) = (self.worker.shared(), incoming.remote_address(), None);
        self.socket.send(|_, buffer| match self.quinn.accept(incoming, now, buffer, None) {
            Ok(connection) => {
                accepted = Some(connection);
                None
            }
            Err(error) => error.response,
        });
        let Some((handle, quinn)) = accepted else {
            self.admission.end_handshake(&mut seat);
            let failure = self.sessions.take_failure().unwrap_or_else(|| failure(None));
            failure.report(&shared.metrics, self.port, peer);
            return None;
        };
        let windows = Windows::new(
            Arc::clone(&shared.bodies),
            Owner { peer, port: self.port, route: Party::default() },
        );
        let connection =
            Connection::new(Machine::new((handle, quinn), Arc::clone(&self.agenda), windows, permit));
        let deadline = Some(now + shared.settings.limits.handshake);
        self.connections
            .insert(handle, Entry { connection, timer: None, deadline, phase: Phase::Handshake, seat });
        Some(handle)
    }

    /// Moves a connection to the phase that its state has reached. No task of it has run since that changed.
    pub(super) fn review(&mut self, handle: ConnectionHandle, now: Instant) {
        let Some(entry) = self.connections.get_mut(&handle) else { return };
        let mut machine = entry.connection.machine();
        let client = machine.client();
        if machine.has_ended() {
            let of_tls = self.sessions.take_failure();
            if entry.phase == Phase::Handshake && machine.error.is_some() {
                let failure = of_tls.unwrap_or_else(|| failure(machine.error.as_ref()));
                failure.report(&self.worker.shared().metrics, self.port, client);
            }
            if std::mem::replace(&mut entry.phase, Phase::Closed) != Phase::Closed {
                self.timers.advance(handle, &mut entry.timer, *entry.deadline.insert(now + LINGER));
            }
            // A client that has closed needs no response (RFC 9000 section 10.2.2).
            let has_client_closed = matches!(
                machine.error,
                Some(ConnectionError::ApplicationClosed(_) | ConnectionError::ConnectionClosed(_))
            );
            if has_client_closed || machine.quinn.is_drained() {
                drop(machine);
                self.forget(handle);
            }
            return;
        }
        if machine.quinn.is_handshaking() || machine.quinn.is_closed() {
            return;
        }
        if !self.worker.shared().settings.source_ranges.admit(client.ip()) {
            machine
                .close(EXCESSIVE_LOAD, "the connection has moved to an address that is not admitted".into());
        } else if !self.admission.attribute(&mut entry.seat, client) {
            machine.close(EXCESSIVE_LOAD, "too many connections from this address".into());
        } else if entry.phase == Phase::Handshake {
            let tls = machine.quinn.crypto_session().handshake_data();
            let Some(tls) = tls.and_then(|data| data.downcast::<TlsSession>().ok()) else { return };
            let local =
                SocketAddr::new(machine.quinn.local_ip().unwrap_or(self.address.ip()), self.address.port());
            drop(machine);
            (entry.phase, entry.deadline) = (Phase::Established, None);
            self.admission.end_handshake(&mut entry.seat);
            let shared = Arc::clone(self.worker.shared());
            let is_trusted_proxy = shared.settings.trusts_peer(client.ip());
            let inbound = Inbound { port: self.port, client, local, is_trusted_proxy, tls: Some(*tls) };
            let drain = self.lease.drain();
            let serving = Box::pin(serve(shared, entry.connection.clone(), inbound, drain.clone()));
            self.worker.adopt(client, self.port, drain, serving);
        }
    }

    /// Looks at a connection whose timer has expired.
    pub(super) fn expire(&mut self, handle: ConnectionHandle, now: Instant) {
        let Some(entry) = self.connections.get_mut(&handle) else { return };
        entry.timer = None;
        if entry.deadline.is_none_or(|deadline| now < deadline) {
            return entry.connection.machine().expire(now);
        }
        if entry.phase == Phase::Handshake {
            HandshakeError::Timeout.report(
                &self.worker.shared().metrics,
                self.port,
                entry.connection.client(),
            );
        }
        self.forget(handle);
    }

    /// Drops a connection in silence. Its further packets get a stateless reset.
    pub(super) fn forget(&mut self, handle: ConnectionHandle) {
        let Some(mut entry) = self.connections.remove(&handle) else { return };
        self.timers.cancel(handle, entry.timer);
        self.admission.end_handshake(&mut entry.seat);
        self.quinn.handle_event(handle, EndpointEvent::drained());
        entry.connection.machine().end(Closed::Locally);
    }
}

/// Describes the end of a handshake that our side of TLS has not caused.
fn failure(error: Option<&ConnectionError>) -> HandshakeError {
    /// The code of a TLS alert is added to this (RFC 9001 section 4.8).
    const ALERTS: u64 = 0x100;
    HandshakeError::Failed(match error {
        Some(ConnectionError::ConnectionClosed(close)) if u64::from(close.error_code) & !0xff == ALERTS => {
            io::Error::other(rustls::Error::AlertReceived((u64::from(close.error_code) as u8).into()))
        }
        Some(ConnectionError::TimedOut) => io::ErrorKind::TimedOut.into(),
        Some(ConnectionError::TransportError(_)) | None => io::ErrorKind::InvalidData.into(),
        Some(_) => io::ErrorKind::ConnectionAborted.into(),
    })
}
