//! Tells when the new address of a client is validated (RFC 9000 section 9.3).
//!
//! quinn reports a new address with the first packet from there, whose source the client can forge, and has no event for the
//! validation. But until then it puts a PATH_CHALLENGE into every ordinary packet that has room for one, and after a failure it
//! returns to the old address. So such a packet without a challenge shows that its destination is validated.

use std::net::SocketAddr;
use std::time::Instant;

use quinn_proto::{Connection, Transmit};

/// A smaller datagram had room for a challenge, and is no probe of the MTU or of another path: those have at least 1,200 bytes.
const ROOMY: usize = 1000;

/// The address that the requests of a connection are attributed to.
pub(super) struct Path {
    /// At first that of the handshake, which quinn completes only at one address. A new port alone does not change it.
    pub(super) validated: SocketAddr,
}

impl Path {
    /// Returns whether the client uses an IP address that is not validated yet.
    pub(super) fn is_moving(&self, quinn: &Connection) -> bool {
        quinn.remote_address().ip() != self.validated.ip()
    }

    /// Builds one datagram for a client that is moving, and takes over the new address if that datagram shows it to be valid.
    #[cold]
    pub(super) fn transmit(
        &mut self,
        quinn: &mut Connection,
        now: Instant,
        buffer: &mut Vec<u8>,
    ) -> Option<Transmit> {
        let before = quinn.stats().frame_tx;
        let transmit = quinn.poll_transmit(now, 1, buffer)?;
        let after = quinn.stats().frame_tx;
        // Stream data gets only the room that a challenge leaves.
        let had_room = transmit.size < ROOMY || after.stream > before.stream;
        if had_room
            && after.path_challenge == before.path_challenge
            && transmit.destination == quinn.remote_address()
            && !quinn.is_closed()
        {
            self.validated = transmit.destination;
        }
        Some(transmit)
    }
}
