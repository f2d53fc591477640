//! The UDP socket of an endpoint, which sends and receives many datagrams in one system call.

use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr};
use std::task::{Context, Poll};

use bytes::BytesMut;
use quinn_proto::{EcnCodepoint, Transmit};
use quinn_udp::{RecvMeta, UdpSocketState};
use socket2::Socket;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

/// How many messages are received at once.
const BATCH: usize = if quinn_udp::BATCH_SIZE < 16 { quinn_udp::BATCH_SIZE } else { 16 };
/// The size of a message in bytes, in which the kernel has joined the datagrams of one client.
const MESSAGE: usize = 64 * 1024;
/// How many datagrams of the largest size fit into a message.
const MAX_SEGMENTS: usize = 44;

/// A socket with its buffers.
pub(crate) struct QuicSocket {
    /// Not watched for room to send, which the kernel would report after every datagram.
    socket: AsyncFd<Socket>,
    offload: UdpSocketState,
    received: Vec<u8>,
    outgoing: Vec<u8>,
    /// What the kernel had no room for.
    unsent: Option<(Transmit, Vec<u8>)>,
}

/// A received datagram.
pub(crate) struct Datagram {
    pub(crate) from: SocketAddr,
    pub(crate) to: Option<IpAddr>,
    pub(crate) ecn: Option<EcnCodepoint>,
    /// An allocation of its own, which is what quinn counts for the data that it keeps.
    pub(crate) data: BytesMut,
}

impl QuicSocket {
    /// Turns on the offloads that the kernel has, and watches the socket in the current runtime.
    #[expect(
        deprecated,
        reason = "it is unsound only for types that do not own their descriptor, and its successor is unsafe"
    )]
    pub(crate) fn new(socket: Socket) -> io::Result<Self> {
        let offload = UdpSocketState::new((&socket).into())?;
        let socket = AsyncFd::with_interest(socket, Interest::READABLE)?;
        Ok(Self { socket, offload, received: Vec::new(), outgoing: Vec::new(), unsent: None })
    }

    /// Returns whether datagrams that are too large get lost, which the discovery of the MTU relies on.
    pub(crate) fn never_fragments(&self) -> bool {
        !self.offload.may_fragment()
    }

    /// Receives one batch. Returns whether more may be waiting; if not, the task is woken for the next datagram.
    pub(crate) fn receive(&mut self, cx: &mut Context<'_>, datagrams: &mut Vec<Datagram>) -> bool {
        let Poll::Ready(Ok(mut readiness)) = self.socket.poll_read_ready(cx) else { return false };
        if self.received.is_empty() {
            self.received = vec![0; BATCH * MESSAGE];
        }
        let mut parts = self.received.chunks_mut(MESSAGE);
        let mut buffers: [_; BATCH] =
            std::array::from_fn(|_| IoSliceMut::new(parts.next().unwrap_or_default()));
        let mut messages = [RecvMeta::default(); BATCH];
        let count = self.offload.recv(self.socket.get_ref().into(), &mut buffers, &mut messages).unwrap_or(0);
        for (message, buffer) in messages.iter().zip(&buffers).take(count) {
            // A response would fail in a way that makes quinn give up segmentation offload for all clients.
            if message.addr.port() == 0 || message.dst_ip.is_some_and(|ip| ip.to_canonical().is_multicast()) {
                continue;
            }
            let (from, to) = (message.addr, message.dst_ip);
            let ecn = message.ecn.and_then(|ecn| EcnCodepoint::from_bits(ecn as u8));
            let segments = buffer[..message.len.min(MESSAGE)].chunks(message.stride.max(1));
            datagrams.extend(segments.map(|data| Datagram { from, to, ecn, data: data.into() }));
        }
        // A batch that is not full has emptied the queue, which saves the call that would say so.
        if count < BATCH {
            readiness.clear_ready();
        }
        self.socket.poll_read_ready(cx).is_ready()
    }

    /// Sends what `build` writes into an empty buffer, in at most so many datagrams. Returns whether it has written anything.
    pub(crate) fn send(&mut self, build: impl FnOnce(usize, &mut Vec<u8>) -> Option<Transmit>) -> bool {
        self.outgoing.clear();
        let segments = self.offload.max_gso_segments().min(MAX_SEGMENTS);
        let Some(transmit) = build(segments, &mut self.outgoing) else { return false };
        if !self.try_send(&transmit, &self.outgoing) && self.unsent.is_none() {
            self.unsent = Some((transmit, std::mem::take(&mut self.outgoing)));
        }
        true
    }

    /// Returns whether the kernel had no room. What is sent meanwhile may get lost.
    pub(crate) fn is_full(&self) -> bool {
        self.unsent.is_some()
    }

    /// Tries again to send what the kernel had no room for.
    pub(crate) fn retry(&mut self) {
        self.unsent = self.unsent.take().filter(|(transmit, data)| !self.try_send(transmit, data));
    }

    /// Returns `false` if the kernel has no room. Other errors count as loss, from which QUIC recovers.
    fn try_send(&self, transmit: &Transmit, data: &[u8]) -> bool {
        let transmit = quinn_udp::Transmit {
            destination: transmit.destination,
            ecn: transmit.ecn.and_then(|ecn| quinn_udp::EcnCodepoint::from_bits(ecn as u8)),
            contents: &data[..transmit.size],
            segment_size: transmit.segment_size,
            src_ip: transmit.src_ip,
        };
        let sent = self.offload.try_send(self.socket.get_ref().into(), &transmit);
        !sent.is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
    }
}
