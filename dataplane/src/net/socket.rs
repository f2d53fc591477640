//! A TCP socket that counts what it sends: beneath TLS, nothing else tells a slow receiver from a silent one.

use std::io::{self, IoSlice};
use std::os::fd::{AsFd, BorrowedFd};
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use rustix::event::PollFlags;
use socket2::{SockRef, TcpKeepalive};
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf};
use tokio::net::TcpStream;

use super::platform;

/// A TCP socket.
pub(crate) struct Socket {
    tcp: TcpStream,
    sent: u64,
    /// The value of `sent` when a write last had to wait.
    sent_when_blocked: u64,
    reader: Reader,
    /// While it is being read.
    hello: Option<Box<Hello>>,
    /// Whether a write has learned that the peer has reset the connection without closing it first. The kernel reports that only
    /// once, so reads end as if the peer had closed.
    is_reset: bool,
    /// Whether writes that fail count as done.
    ignores_failed_writes: bool,
    /// Whether packets that are not full wait for the end of the stream.
    is_corked: bool,
}

/// How the peer reads, which decides whether the socket can have a user timeout.
#[derive(Clone, Copy, Eq, PartialEq)]
enum Reader {
    /// It always does.
    Steady,
    /// So many bytes had been sent when it last sent something itself, and it has room for those since.
    Answered(u64),
    /// It may have had no room for more.
    Slow,
}

/// A ClientHello that is being read.
#[derive(Default)]
struct Hello {
    length: usize,
    /// A copy, as long as a backend may be the one to read and answer it.
    recorded: Option<Vec<u8>>,
}

/// The largest ClientHello that is accepted, in bytes, with its records. Anybody can send one, and it waits in memory until it is
/// complete. Those of browsers have two thousand.
pub(crate) const MAX_HELLO: usize = 16 * 1024;
/// What fits into the receive buffer of any peer, though it reads nothing, in bytes.
pub(super) const MAX_UNREAD: u64 = 16 * 1024;
/// How many bytes may wait in a socket before they are sent, beside those that are under way.
const MAX_UNSENT: u32 = 128 * 1024;

/// Limits the bytes that wait in a socket for a slow receiver. The kernel would take 4 MiB, which count as memory of the pod, and
/// would ask for more so seldom that a steady reader looks idle. The sockets that a listening socket accepts inherit the limit.
pub(crate) fn limit_unsent(socket: &SockRef<'_>) {
    // Some sandboxes lack the option, and connections work without it.
    let _ = platform::set_max_unsent(socket, MAX_UNSENT);
}

/// Has the kernel close a connection when its peer vanishes, as with a node that loses power: after `idle` without a sign of
/// life, and three probes at this interval. The sockets that a listening socket accepts inherit it.
pub(crate) fn notice_vanished(socket: &SockRef<'_>, idle: Duration, interval: Duration) -> io::Result<()> {
    const PROBES: u32 = 3;
    let keepalive = TcpKeepalive::new().with_time(idle).with_interval(interval).with_retries(PROBES);
    socket.set_tcp_keepalive(&keepalive)?;
    // Data under way stops the probes. Without a user timeout, the kernel sends it again for a quarter of an hour.
    platform::set_user_timeout(socket, Some(idle + PROBES * interval))?;
    Ok(())
}

impl Socket {
    /// Wraps a socket whose peer may take its time to read.
    ///
    /// The user timeout would also close the connection of a peer that is alive but has had no room for more for so long. It ends
    /// as soon as that could be the case.
    pub(crate) fn new(tcp: TcpStream) -> Self {
        let reader = Reader::Answered(0);
        Self {
            tcp,
            sent: 0,
            sent_when_blocked: 0,
            reader,
            hello: None,
            is_reset: false,
            ignores_failed_writes: false,
            is_corked: false,
        }
    }

    /// Wraps a socket whose peer always reads, as HTTP/2 does: its streams have flow control of their own.
    pub(crate) fn of_reader(tcp: TcpStream) -> Self {
        Self { reader: Reader::Steady, ..Self::new(tcp) }
    }

    /// Wraps a socket from which a ClientHello is read next. `is_recorded` keeps a copy and sends nothing meanwhile: no alert
    /// either.
    pub(crate) fn before_hello(tcp: TcpStream, is_recorded: bool) -> Self {
        let hello = Hello { length: 0, recorded: is_recorded.then(Vec::new) };
        Self { hello: Some(Box::new(hello)), ..Self::new(tcp) }
    }

    /// Ends the ClientHello. Returns its copy, if there is one, with what was read behind it.
    pub(crate) fn take_hello(&mut self) -> Vec<u8> {
        self.hello.take().and_then(|hello| hello.recorded).unwrap_or_default()
    }

    /// Has the kernel close the connection within 30 s when its endpoint vanishes.
    pub(crate) fn watch_endpoint(&self) {
        // A socket that is closed already needs no option.
        let _ = notice_vanished(&SockRef::from(&self.tcp), Duration::from_secs(15), Duration::from_secs(5));
        if self.reader == Reader::Slow {
            self.end_user_timeout();
        }
    }

    /// Says whether writes that fail count as done. A TLS handshake ends with session tickets, and a client that is gone by then may
    /// have sent data that is still to be read.
    pub(crate) fn ignore_failed_writes(&mut self, ignores: bool) {
        self.ignores_failed_writes = ignores;
    }

    /// Has later writes hold back packets that are not full. Unlike `TCP_CORK`, this takes no system call of its own.
    pub(super) fn cork(&mut self) {
        self.is_corked = true;
    }

    fn poll_write_corked(&self, cx: &mut Context<'_>, slices: &[IoSlice<'_>]) -> Poll<io::Result<usize>> {
        loop {
            ready!(self.tcp.poll_write_ready(cx))?;
            match self
                .tcp
                .try_io(Interest::WRITABLE, || platform::send_corked(&SockRef::from(&self.tcp), slices))
            {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                written => return Poll::Ready(written),
            }
        }
    }

    /// Moves up to `size` bytes that have arrived into a pipe, and returns their number. Leaves the socket's readiness alone.
    pub(super) fn splice_into(&mut self, pipe: BorrowedFd<'_>, size: usize) -> io::Result<usize> {
        let count = platform::splice(self.tcp.as_fd(), pipe, size)?;
        if let Reader::Answered(before) = &mut self.reader {
            *before = self.sent;
        }
        Ok(count)
    }

    /// Sends `size` bytes from a pipe. Fails if it would have to wait. [`Self::sent`] counts those that have left by then.
    pub(super) fn splice_from(&mut self, pipe: BorrowedFd<'_>, size: usize) -> io::Result<()> {
        let mut left = size;
        while left > 0 {
            match self.tcp.try_io(Interest::WRITABLE, || platform::splice(pipe, self.tcp.as_fd(), left)) {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(count) => {
                    left -= count;
                    let _ = self.count(Poll::Ready(Ok(count)));
                }
                Err(error) => {
                    let is_reset = match error.kind() {
                        io::ErrorKind::WouldBlock
                        | io::ErrorKind::Unsupported
                        | io::ErrorKind::OutOfMemory => false,
                        // A call that has sent a part returns its size, and loses the only report of a reset.
                        io::ErrorKind::BrokenPipe => left < size && !self.has_peer_closed(),
                        _ => true,
                    };
                    self.is_reset |= is_reset;
                    self.sent_when_blocked = self.sent;
                    return Err(error);
                }
            }
        }
        Ok(())
    }

    /// Returns how many bytes were sent since a write last had to wait.
    pub(super) fn sent_without_waiting(&self) -> u64 {
        self.sent - self.sent_when_blocked
    }

    /// Returns whether the runtime has seen the end of the stream, however much is unread before it.
    pub(super) fn has_peer_closed(&self) -> bool {
        let readiness = pin!(self.tcp.ready(Interest::READABLE));
        let readiness = readiness.poll(&mut Context::from_waker(Waker::noop()));
        matches!(readiness, Poll::Ready(Ok(ready)) if ready.is_read_closed())
    }

    /// Returns whether a write has learned that the peer has reset the connection without closing it first.
    pub(super) fn is_reset(&self) -> bool {
        self.is_reset
    }

    /// Returns a second handle of the socket, which becomes writable when the kernel has sent all that was written, or `None` if it
    /// has. The first handle cannot tell, since the runtime remembers that it was writable.
    ///
    /// Fails if there is no file descriptor left.
    pub(super) fn until_transmitted(&self) -> io::Result<Option<TcpStream>> {
        let socket = SockRef::from(&self.tcp);
        platform::set_max_unsent(&socket, 1)?;
        if platform::is_ready(&socket, PollFlags::OUT) == Ok(true) {
            return Ok(None);
        }
        TcpStream::from_std(socket.try_clone()?.into()).map(Some)
    }

    pub(crate) fn into_tcp(self) -> TcpStream {
        self.tcp
    }

    pub(crate) fn tcp(&self) -> &TcpStream {
        &self.tcp
    }

    /// Returns the number of bytes that the kernel has taken so far.
    pub(crate) fn sent(&self) -> u64 {
        self.sent
    }

    /// Returns the size of a write that is left out, if it is.
    fn withheld(&self, size: usize) -> Option<Poll<io::Result<usize>>> {
        let is_recorded = self.hello.as_ref().is_some_and(|hello| hello.recorded.is_some());
        is_recorded.then_some(Poll::Ready(Ok(size)))
    }

    fn count(&mut self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        if let Poll::Ready(Ok(count)) = written {
            self.sent += count as u64;
            if matches!(self.reader, Reader::Answered(before) if self.sent - before > MAX_UNREAD) {
                self.reader = Reader::Slow;
                self.end_user_timeout();
            }
        } else {
            self.sent_when_blocked = self.sent;
        }
        written
    }

    /// Returns the result of a write of `size` bytes that has failed.
    #[cold]
    fn failed(&mut self, error: io::Error, size: usize) -> Poll<io::Result<usize>> {
        // A reset that follows the peer's FIN is reported as a broken pipe.
        self.is_reset |= error.kind() != io::ErrorKind::BrokenPipe;
        Poll::Ready(if self.ignores_failed_writes { Ok(size) } else { Err(error) })
    }

    fn end_user_timeout(&self) {
        // A socket that is closed already needs no option.
        let _ = platform::set_user_timeout(&SockRef::from(&self.tcp), None);
    }
}

impl AsyncRead for Socket {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let Self { tcp, sent, reader, hello, .. } = &mut *self;
        let Some(hello) = hello else {
            let read = Pin::new(tcp).poll_read(cx, buffer);
            if let (Poll::Ready(_), Reader::Answered(before)) = (&read, reader) {
                *before = *sent;
            }
            return read;
        };
        if hello.length >= MAX_HELLO {
            let error = io::Error::new(io::ErrorKind::InvalidData, "the ClientHello is too long");
            return Poll::Ready(Err(error));
        }
        let before = buffer.filled().len();
        let read = Pin::new(tcp).poll_read(cx, buffer);
        let new = &buffer.filled()[before..];
        hello.length += new.len();
        if let Some(recorded) = &mut hello.recorded {
            recorded.extend_from_slice(new);
        }
        read
    }
}

impl AsyncWrite for Socket {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        if let Some(withheld) = self.withheld(bytes.len()) {
            return withheld;
        }
        let written = match self.is_corked {
            true => self.poll_write_corked(cx, &[IoSlice::new(bytes)]),
            false => Pin::new(&mut self.tcp).poll_write(cx, bytes),
        };
        match written {
            Poll::Ready(Err(error)) => self.failed(error, bytes.len()),
            written => self.count(written),
        }
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        // The kernel has a shorter way for a single one.
        if let [bytes] = slices {
            return self.poll_write(cx, bytes);
        }
        let size = slices.iter().map(|slice| slice.len()).sum();
        if let Some(withheld) = self.withheld(size) {
            return withheld;
        }
        let written = match self.is_corked {
            true => self.poll_write_corked(cx, slices),
            false => Pin::new(&mut self.tcp).poll_write_vectored(cx, slices),
        };
        match written {
            Poll::Ready(Err(error)) => self.failed(error, size),
            written => self.count(written),
        }
    }

    fn is_write_vectored(&self) -> bool {
        self.tcp.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.tcp).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.tcp).poll_shutdown(cx)
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn corked_writes_wait_for_room_and_arrive_without_a_close() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let tcp = TcpStream::connect(listener.local_addr().expect("bound")).await.expect("open");
        let (mut peer, _) = listener.accept().await.expect("open");
        limit_unsent(&SockRef::from(&tcp));
        let mut socket = Socket::new(tcp);
        socket.cork();
        let sent = b"0123456789".repeat(200_001);
        let mut received = vec![0; sent.len()];
        tokio::try_join!(socket.write_all(&sent), peer.read_exact(&mut received)).expect("open");
        assert!(received == sent);
        assert_eq!(socket.sent(), sent.len() as u64);
    }

    #[tokio::test]
    async fn user_timeout_ends_when_a_slow_reader_may_have_no_room() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let tcp = TcpStream::connect(listener.local_addr().expect("bound")).await.expect("open");
        let (mut peer, _) = listener.accept().await.expect("open");
        let second = Duration::from_secs(1);
        let mut socket = Socket::new(tcp);
        socket.watch_endpoint();
        let timeout = |socket: &Socket| SockRef::from(&socket.tcp).tcp_user_timeout().expect("a socket");
        for _ in 0..5 {
            socket.write_all(&[0; 10_000]).await.expect("open");
            assert_eq!(timeout(&socket), Some(30 * second), "everything was answered");
            peer.write_all(b"x").await.expect("open");
            socket.read_exact(&mut [0]).await.expect("open");
        }
        socket.write_all(&[0; 20_000]).await.expect("open");
        assert_eq!(timeout(&socket), None);
        socket.watch_endpoint();
        assert_eq!(timeout(&socket), None, "a late watch does not bring it back");
    }
}
