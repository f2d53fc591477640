//! Tells when the new address of a client is validated (RFC 9000 section 9.3).
//!
//! quinn reports a new address with the first packet from there, whose source the client can forge, and has no event for the
//! validation. But until then it puts a PATH_CHALLENGE into every ordinary packet that has room for one, and after a failure it
//! returns to the old address. So such a packet without a challenge shows that its destination is validated.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use postern_common::TokenBucket;
use quinn_proto::{Connection, Transmit};

/// A smaller datagram had room for a challenge, and is no probe of the MTU or of another path: those have at least 1,200 bytes.
const ROOMY: usize = 1000;
/// How many datagrams a connection may send to IP addresses that are not validated, and the time in which it gains another.
const PROBES: u64 = 16;
const PROBE_INTERVAL: Duration = Duration::from_millis(100);

/// The address that the requests of a connection are attributed to.
pub(super) struct Path {
    /// At first that of the handshake, which quinn completes only at one address. A new port alone does not change it.
    pub(super) validated: SocketAddr,
    probes: Option<TokenBucket>,
}

impl Path {
    pub(super) fn new(of_handshake: SocketAddr) -> Self {
        Self { validated: of_handshake, probes: None }
    }

    /// Returns whether a datagram may be sent. quinn responds to every small probe with 1,200 bytes, which a client could direct at
    /// a third party.
    pub(super) fn permits(&mut self, destination: SocketAddr, now: Instant) -> bool {
        destination.ip() == self.validated.ip()
            || self
                .probes
                .get_or_insert_with(|| TokenBucket::new(PROBES, PROBE_INTERVAL, now))
                .try_spend(1, now)
    }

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_that_are_not_validated_share_few_datagrams() {
        let address = |host: u8, port: u16| SocketAddr::from(([127, 0, 0, host], port));
        let (mut path, now) = (Path::new(address(1, 1)), Instant::now());
        assert_eq!((2..100).filter(|host| path.permits(address(*host, 1), now)).count(), 16);
        assert!(path.permits(address(1, 2), now));
        assert!(path.permits(address(2, 1), now + PROBE_INTERVAL));
    }
}
