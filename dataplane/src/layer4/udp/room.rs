//! Makes room for new UDP sessions when the limit on them is reached, or the local ports are used up.
//!
//! Source addresses can be forged, so only newcomers make room: clients that have not come back after a response. Each worker has the
//! sessions of each port to itself, so the one that needs room calls on all others, and its datagrams wait a moment.

use std::collections::{HashSet, VecDeque};
use std::hash::Hash;
use std::time::Duration;

use foldhash::fast::RandomState;
use tokio::time::Instant;

use super::socket::Client;
use super::{Receiver, report};
use crate::telemetry::refusals;

/// Datagrams of clients without a session, in the order of their arrival.
#[derive(Default)]
pub(super) struct Waiting {
    datagrams: Vec<(Client, Box<[u8]>)>,
    bytes: usize,
    /// When they are tried again; `None` if there are none.
    pub(super) until: Option<Instant>,
}

/// How long the workers have to make room. The socket of a session closes only when its task has had another turn.
const WAIT: Duration = Duration::from_millis(5);
/// The limits on what waits, for each worker and port.
const MAX_WAITING: usize = 4096;
const MAX_WAITING_BYTES: usize = 1024 * 1024;
/// One in so many newcomers makes room at a call, so that calls are rare.
const SHARE: usize = 16;
/// A worker's port with less than one in so many of all sessions is spared, so that a busy port does not cost a quiet one its clients.
const SPARED: usize = 256;

impl Receiver {
    /// Keeps a datagram until there may be room for its session. The first one calls for room.
    pub(super) fn wait(&mut self, client: Client, datagram: &[u8]) {
        let waiting = &mut self.waiting;
        if waiting.datagrams.len() >= MAX_WAITING || waiting.bytes >= MAX_WAITING_BYTES {
            return refusals::datagram(&self.shared.metrics, "connections", self.port.number, client.address);
        }
        if waiting.until.is_none() {
            waiting.until = Some(Instant::now() + WAIT);
            self.shared.udp_room.send_replace(());
        }
        waiting.bytes += datagram.len();
        waiting.datagrams.push((client, datagram.into()));
    }

    /// Forwards the datagrams that have waited, or drops them.
    pub(super) fn forward_waiting(&mut self) {
        self.follow_config();
        for (client, datagram) in std::mem::take(&mut self.waiting).datagrams {
            self.forward(client, &datagram, false);
        }
    }

    /// Ends the sessions of some newcomers, the oldest first. Those that have their response come before others: they may have wanted
    /// no more, as with DNS.
    pub(super) fn make_room(&mut self) {
        if self.sessions.len() * SPARED < self.shared.udp_sessions.open() {
            return;
        }
        let mut left = self.newcomers.len().div_ceil(SHARE);
        let Self { newcomers, sessions, shared, port, .. } = self;
        newcomers.retain(|client| {
            let Some(session) = sessions.get(client).filter(|session| !session.is_established()) else {
                return false;
            };
            let ends = left > 0 && session.is_even();
            if ends && let Some(ended) = sessions.remove_entry(client) {
                left -= 1;
                report(shared, *port, &ended);
            }
            !ends
        });
        (0..left).for_each(|_| self.end_oldest_newcomer());
    }

    /// Ends the session of the oldest newcomer, if there is one.
    pub(super) fn end_oldest_newcomer(&mut self) {
        while let Some(newcomer) = self.newcomers.pop_front() {
            if self.is_new(&newcomer) {
                return self.end_one(&newcomer);
            }
        }
    }

    /// Returns whether a client has a session, and has not come back after a response.
    pub(super) fn is_new(&self, client: &Client) -> bool {
        self.sessions.get(client).is_some_and(|session| !session.is_established())
    }
}

/// Keeps the first entry of each client that is still new. One whose endpoint refuses gets a session and an entry with each datagram.
pub(super) fn prune<T: Copy + Eq + Hash>(newcomers: &mut VecDeque<T>, is_new: impl Fn(&T) -> bool) {
    let mut seen = HashSet::with_hasher(RandomState::default());
    newcomers.retain(|client| is_new(client) && seen.insert(*client));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_with_one_session_after_another_is_listed_once() {
        let mut newcomers = VecDeque::from([3, 1, 3, 2, 3, 1]);
        prune(&mut newcomers, |client| *client != 2);
        assert_eq!(newcomers, [3, 1]);
    }
}
