//! Brings datagrams to the worker that has their connection.
//!
//! The kernel chooses a worker by the client's address, which can change. So each connection ID names its worker.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use aws_lc_rs::hmac::Tag;
use quinn_proto::{ConnectionId, ConnectionIdGenerator, RandomConnectionIdGenerator};
use tokio::sync::mpsc;

use super::transport::MAX_DATAGRAM;
use crate::net::quic::Datagram;

/// The length of our connection IDs, in bytes.
const ID_LENGTH: usize = 8;
/// How many datagrams of other workers may wait for a worker. Further ones get lost, as at a full socket.
const QUEUE: usize = 512;

/// One worker's end of the queues between the endpoints of a port.
pub(super) struct Router {
    pub(super) ids: WorkerIds,
    queues: Arc<[mpsc::Sender<Datagram>]>,
    own: mpsc::Receiver<Datagram>,
}

/// Makes the connection IDs of a worker: random numbers whose remainder is its index.
#[derive(Clone, Copy)]
pub(super) struct WorkerIds {
    index: u64,
    workers: u64,
    /// The key of their reset tokens, unless it is random. Workers can share it, since only one gets the packets of an ID.
    pub(super) reset_key: Option<Tag>,
}

impl Router {
    /// Returns a router for each worker.
    pub(super) fn for_workers(count: usize, reset_key: Option<Tag>) -> Vec<Self> {
        let (senders, receivers): (Vec<_>, Vec<_>) = (0..count).map(|_| mpsc::channel(QUEUE)).unzip();
        let (queues, workers): (Arc<[_]>, _) = (senders.into(), count as u64);
        let router = |(index, own)| Self {
            ids: WorkerIds { index, workers, reset_key },
            queues: Arc::clone(&queues),
            own,
        };
        (0..).zip(receivers).map(router).collect()
    }

    /// Returns a datagram that is for this worker, and hands any other over.
    pub(super) fn keep(&self, datagram: Datagram) -> Option<Datagram> {
        let worker = own_id(&datagram.data).map_or(self.ids.index, |id| id % self.ids.workers);
        if worker == self.ids.index {
            return Some(datagram);
        }
        if datagram.data.len() <= MAX_DATAGRAM.into() {
            // The queue is full, or that worker has finished its drain.
            let _ = self.queues[worker as usize].try_send(datagram);
        }
        None
    }

    /// Takes what was handed over. Returns whether more may be waiting; if not, the task is woken for the next datagram.
    pub(super) fn receive(&mut self, cx: &mut Context<'_>, datagrams: &mut Vec<Datagram>) -> bool {
        self.ids.workers > 1 && matches!(self.own.poll_recv_many(cx, datagrams, QUEUE), Poll::Ready(1..))
    }
}

/// Returns the connection ID of a 1-RTT or Handshake packet (RFC 9000 section 17). In others, the client may have chosen it.
fn own_id(datagram: &[u8]) -> Option<u64> {
    const LONG: u8 = 0x80;
    const TYPE: u8 = 0x30;
    const HANDSHAKE: u8 = 0x20;
    let rest = match datagram {
        [first, rest @ ..] if first & LONG == 0 => rest,
        [first, 0, 0, 0, 1, _length, rest @ ..] if first & TYPE == HANDSHAKE => rest,
        _ => return None,
    };
    rest.first_chunk().copied().map(u64::from_be_bytes)
}

impl ConnectionIdGenerator for WorkerIds {
    fn generate_cid(&mut self) -> ConnectionId {
        let random = RandomConnectionIdGenerator::new(ID_LENGTH).generate_cid();
        let random = random.iter().fold(0, |number: u64, byte| number << 8 | u64::from(*byte));
        ConnectionId::new(&(random % (u64::MAX / self.workers) * self.workers + self.index).to_be_bytes())
    }

    fn cid_len(&self) -> usize {
        ID_LENGTH
    }

    fn cid_lifetime(&self) -> Option<Duration> {
        None
    }
}
