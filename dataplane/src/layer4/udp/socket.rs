//! The socket of a UDP port: many datagrams are received at once, and answers leave from the address that the client has sent to.

use std::cell::RefCell;
use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr, UdpSocket};

use quinn_udp::{BATCH_SIZE, RecvMeta, Transmit, UdpSocketState};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

use crate::net::platform::permit_fragments;

/// Who sends, and to which address of ours.
#[derive(Clone, Copy, Debug, Eq, Hash, PartialEq)]
pub(super) struct Client {
    pub(super) address: SocketAddr,
    local: Option<IpAddr>,
}

/// The socket of a UDP port.
pub(super) struct ListenSocket {
    socket: AsyncFd<UdpSocket>,
    state: UdpSocketState,
}

/// Maximum size in bytes of a datagram, or of several that the kernel hands over as one.
const MAX_SIZE: usize = 64 * 1024;
/// How many datagrams of one endpoint are read at once. Most often there is one, and room for each takes time to prepare.
const ANSWERS: usize = BATCH_SIZE.div_ceil(8);

thread_local! {
    /// Where all sockets of a worker receive. Memory that no datagram has reached yet is not in use.
    static BUFFER: RefCell<Vec<u8>> = RefCell::new(vec![0; BATCH_SIZE * MAX_SIZE]);
}

impl ListenSocket {
    /// Fails if the socket cannot be watched.
    pub(super) fn new(socket: UdpSocket) -> io::Result<Self> {
        let state = UdpSocketState::new((&socket).into())?;
        permit_fragments(&socket)?;
        Ok(Self { socket: watch(socket)?, state })
    }

    /// Waits until datagrams have arrived.
    pub(super) async fn readable(&self) -> io::Result<()> {
        readable(&self.socket).await
    }

    /// Passes on datagrams that have arrived, if there are any.
    pub(super) fn receive(&self, mut each: impl FnMut(Client, &[u8])) -> io::Result<()> {
        receive::<BATCH_SIZE>(&self.socket, &self.state, |meta, datagram| {
            each(Client { address: meta.addr, local: meta.dst_ip }, datagram);
        })
    }

    /// Sends what an endpoint has answered to the client. `each` learns the sizes.
    ///
    /// Fails if the endpoint has refused a datagram.
    pub(super) fn forward(
        &self,
        endpoint: &AsyncFd<UdpSocket>,
        client: Client,
        mut each: impl FnMut(usize),
    ) -> io::Result<()> {
        receive::<ANSWERS>(endpoint, &self.state, |_, datagram| {
            let answer = Transmit {
                destination: client.address,
                ecn: None,
                contents: datagram,
                segment_size: None,
                src_ip: client.local,
            };
            // A full queue loses the datagram, as it does on any router.
            let _ = self.state.try_send((&self.socket).into(), &answer);
            each(datagram.len());
        })
    }
}

/// Watches a socket for what arrives, and not for room to send: the kernel would announce that after every datagram.
#[expect(
    deprecated,
    reason = "it is unsound only for types that do not own their descriptor, and its successor is unsafe"
)]
pub(super) fn watch(socket: UdpSocket) -> io::Result<AsyncFd<UdpSocket>> {
    AsyncFd::with_interest(socket, Interest::READABLE)
}

/// Waits until datagrams have arrived. If the last read has left some, all other tasks have a turn first: to wait for a socket that
/// is readable never yields, and a flood would have the worker to itself.
pub(super) async fn readable(socket: &AsyncFd<UdpSocket>) -> io::Result<()> {
    if socket.try_io(Interest::READABLE, |_| Ok(())).is_ok() {
        tokio::task::yield_now().await;
    }
    socket.readable().await.map(drop)
}

/// Reads up to `COUNT` datagrams, if any have arrived.
fn receive<const COUNT: usize>(
    socket: &AsyncFd<UdpSocket>,
    state: &UdpSocketState,
    mut each: impl FnMut(&RecvMeta, &[u8]),
) -> io::Result<()> {
    let received = BUFFER.with_borrow_mut(|buffer| {
        socket.try_io(Interest::READABLE, |socket| {
            let mut parts = buffer.chunks_exact_mut(MAX_SIZE);
            let mut slices: [IoSliceMut<'_>; COUNT] =
                std::array::from_fn(|_| IoSliceMut::new(parts.next().unwrap_or_default()));
            let mut metas = [RecvMeta::default(); COUNT];
            let count = state.recv(socket.into(), &mut slices, &mut metas)?;
            for (slice, meta) in slices.iter().zip(&metas).take(count) {
                match &slice[..meta.len] {
                    [] => each(meta, &[]),
                    joined => joined.chunks(meta.stride).for_each(|datagram| each(meta, datagram)),
                }
            }
            // With room left, there are no more: the next one wakes us up.
            if count < COUNT { Err(io::ErrorKind::WouldBlock.into()) } else { Ok(()) }
        })
    });
    received.or_else(|error| if error.kind() == io::ErrorKind::WouldBlock { Ok(()) } else { Err(error) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn flood_of_datagrams_leaves_other_tasks_their_turns() {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a free port");
        socket.set_nonblocking(true).expect("a socket");
        // Nobody reads it, so there is always more.
        socket.send_to(b"x", socket.local_addr().expect("bound")).expect("sent");
        let socket = ListenSocket::new(socket).expect("a socket");
        socket.readable().await.expect("a datagram");
        let other = tokio::spawn(async {});
        socket.readable().await.expect("a datagram");
        assert!(other.is_finished());
    }
}
