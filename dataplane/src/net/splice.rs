//! Passes the bytes of TLS passthrough from one connection to another through a pipe, without copying them (design/memory.md).
//!
//! Cleartext is always copied. A sender on this machine may pass the pages of a file, which would change under a slow receiver.
//!
//! A pipe is lent for one step that never waits, and is empty afterwards. So no connection holds one, however slow its peer is.

use std::io::{self, PipeReader, PipeWriter, Read as _};
use std::os::fd::AsFd as _;
use std::sync::Mutex;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use bytes::BytesMut;
use tokio::task::coop;

use super::buffered::{Buffered, Transport, is_bulk};
use super::platform;
use super::socket::Socket;
use super::step::step_size;
use super::stream::Conn;

/// How many workers can splice at the same moment. Each pipe takes two of the reserved file descriptors.
const MAX_PIPES: usize = 16;
/// The most bytes of one step, and so the most that wait in memory for a receiver that stops.
const PIPE_SIZE: usize = 512 * 1024;
/// How long bytes are copied after the kernel has refused a pipe or the call.
const PAUSE: Duration = Duration::from_secs(10);

/// The pipes of the process. The first free slot is used, so only as many are opened as were ever needed at once.
static POOL: [Mutex<Slot>; MAX_PIPES] = [const { Mutex::new(Slot::Unused) }; MAX_PIPES];

/// The place of one pipe.
enum Slot {
    Unused,
    /// It has a pipe without any bytes.
    Open(PipeReader, PipeWriter),
    /// The kernel has refused at this time.
    Refused(Instant),
}

impl Slot {
    /// Takes the pipe out, or opens one. A step that fails drops it, so that its bytes cannot reach another connection.
    fn take(&mut self) -> Option<(PipeReader, PipeWriter)> {
        if matches!(self, Self::Refused(at) if at.elapsed() < PAUSE) {
            return None;
        }
        match std::mem::replace(self, Self::Unused) {
            Self::Open(reader, writer) => Some((reader, writer)),
            Self::Unused | Self::Refused(_) => {
                platform::pipe(PIPE_SIZE).inspect_err(|error| self.refuse(error)).ok()
            }
        }
    }

    fn refuse(&mut self, error: &io::Error) {
        tracing::debug!(%error, "cannot splice, so large transfers are copied");
        *self = Self::Refused(Instant::now());
    }
}

impl Conn {
    /// Records that the peer encrypts what it sends, and the gateway does not decrypt it. Only such bytes are spliced.
    pub(crate) fn set_passthrough(&self) {
        self.io().is_passthrough = true;
    }

    /// Passes bytes that have arrived on to another connection, without waiting, and returns their number. Those that the
    /// receiver does not take at once are left in `rest`, as if they were read.
    ///
    /// Does nothing without [`Self::set_passthrough`], after a small read, if bytes wait in `rest` or in a buffer, or if there
    /// is no pipe. An ordinary read has to follow then, and also decides whether the stream is empty or has ended: `splice`
    /// says the same at urgent data. Fails if this connection has. A failure of the receiver shows when `rest` is written to it.
    pub(crate) fn splice(&self, to: &Self, rest: &mut BytesMut, cx: &mut Context<'_>) -> io::Result<usize> {
        let mut from = self.io();
        if !(from.is_passthrough && from.is_bulk) {
            return Ok(0);
        }
        step(&POOL, &mut from, &mut to.io(), rest, cx)
    }
}

/// Does the work of [`Conn::splice`] with a pipe of `pool`.
fn step(
    pool: &[Mutex<Slot>],
    from: &mut Buffered,
    to: &mut Buffered,
    rest: &mut BytesMut,
    cx: &mut Context<'_>,
) -> io::Result<usize> {
    if !rest.is_empty() || !from.unread.is_empty() || !to.is_flushed() {
        return Ok(0);
    }
    let (Transport::Tcp(sender), Transport::Tcp(receiver)) = (&mut from.transport, &mut to.transport) else {
        return Ok(0);
    };
    if !is_ready(sender, receiver, cx) {
        return Ok(0);
    }
    let Some(mut slot) = pool.iter().find_map(|slot| slot.try_lock().ok()) else { return Ok(0) };
    let Some((mut reader, writer)) = slot.take() else { return Ok(0) };

    let room = step_size(from.meter.as_ref(), receiver, PIPE_SIZE);
    if let Some(meter) = &mut from.meter {
        meter.prepare_read(room, &sender.tcp().into());
    }
    let count = match sender.splice_into(writer.as_fd(), room) {
        Ok(count) => count,
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => 0,
        Err(error) if error.kind() == io::ErrorKind::Unsupported => {
            slot.refuse(&error);
            return Ok(0);
        }
        Err(error) => {
            *slot = Slot::Open(reader, writer);
            return Err(error);
        }
    };
    if count > 0 {
        from.bytes_read += count as u64;
        from.is_bulk = is_bulk(count, room);
        if let Some(meter) = &mut from.meter {
            meter.record_read(count, &sender.tcp().into());
        }
    }

    let before = receiver.sent();
    let sent = receiver.splice_from(reader.as_fd(), count);
    let passed = (receiver.sent() - before) as usize;
    let mut left = BytesMut::zeroed(count - passed);
    reader.read_exact(&mut left)?;
    *rest = left;
    match sent {
        Err(error) if error.kind() == io::ErrorKind::Unsupported => slot.refuse(&error),
        Ok(()) | Err(_) => *slot = Slot::Open(reader, writer),
    }
    Ok(passed)
}

/// Returns whether both sockets may be ready, and the task may go on. A step uses three units of the task's budget, as a read
/// and a write do together, so that the other connections of the worker get their turn as often.
fn is_ready(sender: &Socket, receiver: &Socket, cx: &mut Context<'_>) -> bool {
    matches!(sender.tcp().poll_read_ready(cx), Poll::Ready(Ok(())))
        && matches!(receiver.tcp().poll_write_ready(cx), Poll::Ready(Ok(())))
        && coop::poll_proceed(cx).map(|unit| unit.made_progress()).is_ready()
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::future::poll_fn;
    use std::task::{Waker, ready};

    use socket2::SockRef;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, ReadBuf};
    use tokio::net::{TcpListener, TcpStream};

    use super::*;
    use crate::net::{SMALL_STEP, limit_unsent};

    /// The two connections of a gateway, and their peers.
    struct Path {
        sender: TcpStream,
        from: Conn,
        to: Conn,
        receiver: TcpStream,
    }

    async fn pair() -> (TcpStream, Conn) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let peer = TcpStream::connect(listener.local_addr().expect("bound")).await.expect("open");
        peer.set_nodelay(true).expect("a socket");
        let (tcp, _) = listener.accept().await.expect("open");
        tcp.writable().await.expect("open");
        limit_unsent(&SockRef::from(&tcp));
        (peer, Conn::tcp(tcp))
    }

    impl Path {
        async fn new() -> Self {
            let ((sender, from), (receiver, to)) = (pair().await, pair().await);
            Self { sender, from, to, receiver }
        }

        /// Sends one packet, and returns what a step has passed on and what it has left.
        async fn pass(&mut self, pool: &[Mutex<Slot>], bytes: &[u8]) -> (usize, BytesMut) {
            self.sender.write_all(bytes).await.expect("open");
            // Gives the task a new budget.
            tokio::task::yield_now().await;
            poll_fn(|cx| {
                let (mut from, mut rest) = (self.from.io(), BytesMut::new());
                ready!(from.socket().tcp().poll_peek(cx, &mut ReadBuf::new(&mut [0]))).expect("open");
                let passed = step(pool, &mut from, &mut self.to.io(), &mut rest, cx).expect("open");
                Poll::Ready((passed, rest))
            })
            .await
        }

        async fn receive(&mut self, expected: &[u8]) {
            let mut received = vec![0; expected.len()];
            self.receiver.read_exact(&mut received).await.expect("open");
            assert_eq!(received, expected);
        }
    }

    #[tokio::test]
    async fn step_counts_its_bytes() {
        let (pool, mut path) = ([Mutex::new(Slot::Unused)], Path::new().await);
        assert_eq!(path.pass(&pool, b"body").await, (4, BytesMut::new()));
        assert_eq!((path.from.bytes_read(), path.to.bytes_sent()), (4, 4));
        path.receive(b"body").await;
    }

    #[tokio::test]
    async fn receivers_that_stall_or_leave_keep_no_pipe_and_leave_no_byte_in_it() {
        let (pool, mut other) = ([Mutex::new(Slot::Unused)], Path::new().await);
        let (mut stalled, mut gone) = (Path::new().await, Path::new().await);
        gone.to.close().await.expect("open");
        assert_eq!(gone.pass(&pool, b"lost").await, (0, BytesMut::from("lost")));
        let mut total = 0;
        let rest = loop {
            let (passed, rest) = stalled.pass(&pool, &[b's'; 16 * 1024]).await;
            total += passed as u64;
            if !rest.is_empty() {
                break rest;
            }
            assert!(passed > 0 && total < 64 << 20, "{passed} after {total} bytes");
        };
        assert_eq!((stalled.to.bytes_sent(), stalled.from.bytes_read()), (total, total + rest.len() as u64));
        assert_eq!(other.pass(&pool, b"own").await, (3, BytesMut::new()));
        other.receive(b"own").await;
    }

    #[tokio::test]
    async fn steps_grow_while_the_receiver_keeps_up_and_are_small_once_it_has_not() {
        let (pool, mut path, piece) = ([Mutex::new(Slot::Unused)], Path::new().await, [b's'; 16 * 1024]);
        let size = |path: &Path| step_size(None, path.to.io().socket(), PIPE_SIZE);
        assert_eq!(size(&path), SMALL_STEP);
        for _ in 0..4 * PIPE_SIZE / piece.len() {
            assert_eq!(path.pass(&pool, &piece).await.0, piece.len());
            path.receive(&piece).await;
        }
        assert_eq!((size(&path), path.from.step_size(&path.to)), (PIPE_SIZE, 256 * 1024));
        while path.pass(&pool, &piece).await == (piece.len(), BytesMut::new()) {}
        assert_eq!((size(&path), path.from.step_size(&path.to)), (SMALL_STEP, SMALL_STEP));
    }

    #[tokio::test]
    async fn nothing_is_taken_while_all_pipes_are_lent() {
        let (pool, mut path) = ([Mutex::new(Slot::Unused)], Path::new().await);
        path.sender.write_all(b"a").await.expect("open");
        poll_fn(|cx| path.from.io().socket().tcp().poll_peek(cx, &mut ReadBuf::new(&mut [0])))
            .await
            .expect("open");
        let (mut rest, mut cx) = (BytesMut::new(), Context::from_waker(Waker::noop()));
        let mut pass =
            || step(&pool, &mut path.from.io(), &mut path.to.io(), &mut rest, &mut cx).expect("open");
        let lent = pool[0].lock().expect("no panic");
        assert_eq!((pass(), path.from.bytes_read()), (0, 0));
        drop(lent);
        assert_eq!((pass(), path.from.bytes_read()), (1, 1));
    }

    #[test]
    fn pipe_is_asked_for_again_only_a_while_after_a_refusal() {
        let mut slot = Slot::Unused;
        slot.refuse(&io::ErrorKind::Unsupported.into());
        assert!(slot.take().is_none() && slot.take().is_none());
        assert!(Slot::Refused(Instant::now() - PAUSE).take().is_some());
    }
}
