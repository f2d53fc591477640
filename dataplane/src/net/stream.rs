//! The byte stream of a connection, cleartext or TLS, shared by its reading and its writing half.

use std::any::Any;
use std::fmt;
use std::future::poll_fn;
use std::io::{self, IoSlice};
use std::os::fd::{AsRawFd, RawFd};
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use bytes::BytesMut;
use postern_common::lock;
use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::{client, server};

use super::budget::ReceiveBudget;
use super::buffered::{Buffered, READ_SIZE, Transport};
use super::limits::Permit;
use super::platform;
use super::socket::Socket;
use super::write_buffer::WriteBuffer;

/// A connection. Clones share it; dropping the last one closes it.
///
/// Reading one clone and writing to another lets both directions of an exchange proceed at the same time: a request can be
/// answered while its body is still being read.
#[derive(Clone)]
pub(crate) struct Conn(Arc<Inner>);

struct Inner {
    io: Mutex<Buffered>,
    fd: RawFd,
    /// Whether `io` has a meter, so that finding none takes no lock.
    is_metered: AtomicBool,
    /// The slot of a connection to an endpoint.
    _permit: Option<Permit>,
    /// Dropped after the socket is closed.
    attachment: Option<Attachment>,
}

/// What a higher layer keeps with a connection for as long as it is open.
pub(crate) type Attachment = Arc<dyn Any + Send + Sync>;

/// Adds the bytes that a connection reads to a total when it is dropped, so that an aborted transfer is counted too.
pub(crate) struct ReadCount<'a> {
    conn: &'a Conn,
    before: u64,
    total: &'a mut u64,
}

impl Drop for ReadCount<'_> {
    fn drop(&mut self) {
        *self.total += self.conn.bytes_read() - self.before;
    }
}

/// How much is read ahead to notice that the peer closes.
const MAX_READ_AHEAD: usize = 16 * 1024;

impl Conn {
    /// Wraps a cleartext connection from a client.
    pub(crate) fn tcp(stream: TcpStream) -> Self {
        Self::new(Transport::Tcp(Socket::new(stream)), None)
    }

    /// Wraps a connection from a client that has sent something already, which is read again.
    pub(crate) fn resumed(stream: TcpStream, read: &[u8]) -> Self {
        let conn = Self::tcp(stream);
        let mut io = conn.io();
        io.unread.extend_from_slice(read);
        io.bytes_read = read.len() as u64;
        drop(io);
        conn
    }

    /// Wraps a cleartext connection to an endpoint.
    pub(crate) fn to_endpoint(socket: Socket, permit: Permit) -> Self {
        Self::new(Transport::Tcp(socket), Some(permit))
    }

    /// Wraps a connection from a client after its TLS handshake.
    pub(crate) fn tls_server(stream: server::TlsStream<Socket>) -> Self {
        Self::new(Transport::Tls(Box::new(stream.into())), None)
    }

    /// Wraps a connection to an endpoint after its TLS handshake.
    pub(crate) fn tls_to_endpoint(stream: client::TlsStream<Socket>, permit: Permit) -> Self {
        Self::new(Transport::Tls(Box::new(stream.into())), Some(permit))
    }

    fn new(transport: Transport, permit: Option<Permit>) -> Self {
        let fd = transport.socket().tcp().as_raw_fd();
        let io = Mutex::new(Buffered::new(transport));
        Self(Arc::new(Inner { io, fd, is_metered: false.into(), _permit: permit, attachment: None }))
    }

    /// Attaches something to a new connection. It has no effect on one that has clones.
    pub(crate) fn with_attachment(mut self, attachment: Attachment) -> Self {
        if let Some(inner) = Arc::get_mut(&mut self.0) {
            inner.attachment = Some(attachment);
        }
        self
    }

    /// Keeps the kernel's receive buffer of a new connection within a budget.
    #[inline]
    pub(crate) fn within(self, budget: &Arc<ReceiveBudget>) -> Self {
        if let Some(meter) = budget.meter() {
            self.io().meter = Some(meter);
            self.0.is_metered.store(true, Relaxed);
        }
        self
    }

    /// Returns the claim for the receive buffer, because all of a message was read and the connection waits for the next one.
    #[inline]
    pub(crate) fn end_message(&self) {
        if self.0.is_metered.load(Relaxed)
            && let Some(meter) = &mut self.io().meter
        {
            meter.record_end();
        }
    }

    #[inline]
    pub(crate) fn attachment(&self) -> Option<&(dyn Any + Send + Sync)> {
        self.0.attachment.as_deref()
    }

    /// Returns the attachment, for a connection that replaces this one.
    pub(crate) fn share_attachment(&self) -> Option<Attachment> {
        self.0.attachment.clone()
    }

    pub(super) fn io(&self) -> MutexGuard<'_, Buffered> {
        lock(&self.0.io)
    }

    pub(crate) fn fd(&self) -> RawFd {
        self.0.fd
    }

    /// Returns the number of bytes read so far.
    pub(crate) fn bytes_read(&self) -> u64 {
        self.io().bytes_read
    }

    /// Counts the bytes that are read until the result is dropped.
    pub(crate) fn count_reads<'a>(&'a self, total: &'a mut u64) -> ReadCount<'a> {
        ReadCount { conn: self, before: self.bytes_read(), total }
    }

    /// Returns the number of bytes that the kernel has taken so far, TLS included.
    pub(crate) fn bytes_sent(&self) -> u64 {
        self.io().socket().sent()
    }

    /// Waits until there is something to read, which may be the end of the stream. Holds no buffer meanwhile.
    pub(crate) async fn readable(&self) -> io::Result<()> {
        poll_fn(|cx| {
            let mut io = self.io();
            if !io.unread.is_empty() {
                return Poll::Ready(Ok(()));
            }
            io.poll_read_ahead(cx).map_ok(drop)
        })
        .await
    }

    /// Reads what is available and appends it to `into`. Returns `false` at the end of the stream. Grows
    /// `into` only when there is something to read.
    pub(crate) async fn read(&self, into: &mut BytesMut) -> io::Result<bool> {
        self.read_up_to(READ_SIZE, into).await
    }

    /// Reads like [`Self::read`], with room for `size` bytes at once.
    pub(crate) async fn read_up_to(&self, size: usize, into: &mut BytesMut) -> io::Result<bool> {
        poll_fn(|cx| {
            let mut io = self.io();
            if io.unread.is_empty() {
                return io.poll_read_into(into, size, cx);
            }
            let unread = std::mem::take(&mut io.unread);
            match into.is_empty() {
                true => *into = unread,
                false => into.extend_from_slice(&unread),
            }
            Poll::Ready(Ok(true))
        })
        .await
    }

    /// Returns whether the peer starts with `preface`. Reads no further than necessary, and keeps what it
    /// reads for the next read.
    pub(crate) async fn starts_with(&self, preface: &[u8]) -> io::Result<bool> {
        poll_fn(|cx| {
            let mut io = self.io();
            loop {
                let n = io.unread.len().min(preface.len());
                if io.unread[..n] != preface[..n] {
                    return Poll::Ready(Ok(false));
                }
                if n == preface.len() {
                    return Poll::Ready(Ok(true));
                }
                if !ready!(io.poll_read_ahead(cx))? {
                    return Poll::Ready(Ok(false));
                }
            }
        })
        .await
    }

    /// Appends text to the write buffer.
    pub(crate) fn put(&self, write: impl FnOnce(&mut Vec<u8>)) {
        write(self.io().out.text());
    }

    /// Appends anything to the write buffer.
    pub(crate) fn put_parts(&self, write: impl FnOnce(&mut WriteBuffer)) {
        write(&mut self.io().out);
    }

    /// Copies bytes to the write buffer, as far as it has room. If it has none, sends it first. Returns their number.
    pub(crate) fn poll_gather(
        &self,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let mut io = self.io();
        // TLS has a buffer of its own, which a slow reader must not fill as well.
        if (io.out.is_full() || !io.is_tls_flushed()) && io.poll_flush(cx)?.is_pending() {
            return io.blocked();
        }
        Poll::Ready(Ok(io.out.gather(slices)))
    }

    /// Returns the number of bytes in the write buffer.
    pub(crate) fn pending(&self) -> usize {
        self.io().out.len()
    }

    /// Returns whether the kernel has taken everything that was written.
    pub(crate) fn is_flushed(&self) -> bool {
        self.io().is_flushed()
    }

    /// Sends the write buffer.
    pub(crate) async fn send(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_send(cx)).await
    }

    /// Sends what can be sent now. Ready when the kernel has taken everything.
    pub(crate) fn poll_send(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.io().poll_flush(cx)
    }

    /// Returns whether an idle connection can carry another request. The end of the stream, an error or
    /// unexpected bytes make it unusable. Costs no system call while the reactor has seen no event.
    pub(crate) fn is_reusable(&self) -> bool {
        let mut io = self.io();
        if !io.unread.is_empty() || io.out.len() > 0 {
            return false;
        }
        let mut byte = [0];
        let mut buffer = ReadBuf::new(&mut byte);
        let mut cx = Context::from_waker(Waker::noop());
        io.poll_read(&mut cx, &mut buffer).is_pending()
    }

    /// Waits until the peer closes the connection.
    pub(crate) async fn closed(&self) {
        poll_fn(|cx| self.poll_closed(cx)).await;
    }

    /// Returns whether the end of the stream has arrived, however much is unread before it. Costs no system call.
    pub(crate) fn has_peer_closed(&self) -> bool {
        self.io().socket().has_peer_closed()
    }

    /// Waits like [`Self::closed`], but also notices within a second that the peer has closed behind data that nothing reads.
    pub(crate) async fn abandoned(&self) {
        // `poll_closed` wakes the task every second once it has stopped reading ahead.
        poll_fn(|cx| if self.has_peer_closed() { Poll::Ready(()) } else { self.poll_closed(cx) }).await;
    }

    /// Waits until the peer has reset the connection or has vanished, which takes up to a second to notice. A peer that has only
    /// closed its sending side may still wait for a response.
    pub(crate) async fn broken(&self) {
        poll_fn(|cx| self.io().poll_broken(cx)).await;
    }

    /// Ready when the peer has closed the connection.
    ///
    /// Only a read can tell, so this reads ahead, up to a limit. A close behind more data than that is
    /// noticed when the data is read, or when the kernel ends the connection: under a rule without a timeout, nothing else would.
    pub(crate) fn poll_closed(&self, cx: &mut Context<'_>) -> Poll<()> {
        let mut io = self.io();
        while io.unread.len() < MAX_READ_AHEAD {
            if !matches!(ready!(io.poll_read_ahead(cx)), Ok(true)) {
                return Poll::Ready(());
            }
        }
        io.poll_broken(cx)
    }

    /// Sends the write buffer and closes the sending side.
    pub(crate) async fn close(&self) -> io::Result<()> {
        poll_fn(|cx| self.io().poll_shutdown(cx)).await
    }

    /// Returns whether the end of the stream that a read has found was a reset by the peer.
    pub(crate) fn has_ended_by_reset(&self) -> bool {
        self.io().has_ended_by_reset()
    }

    /// Waits until the kernel has sent all that it has taken, or the connection is gone. Returns at once if the sending side is
    /// closed. Makes later writes slow.
    pub(crate) async fn transmitted(&self) {
        let watched = self.io().socket().until_transmitted();
        // Without a file descriptor, there is no way to tell.
        if let Ok(Some(watched)) = watched {
            let _ = watched.writable().await;
        }
    }

    /// Holds back the end of what is written until the connection is closed, for 200 ms at most, so that one packet has both.
    pub(crate) fn cork(&self) {
        self.io().cork();
    }

    /// Completes a handshake whose last packet waits for data, and acknowledges what arrives at once again.
    pub(crate) fn acknowledge(&self) {
        // A socket that is closed already needs no option.
        let _ = platform::set_quick_ack(&SockRef::from(self.io().socket().tcp()), true);
    }

    /// Has the kernel close a connection within 30 s when its endpoint vanishes.
    pub(crate) fn watch_endpoint(&self) {
        self.io().socket().watch_endpoint();
    }

    /// Makes dropping the connection reset it, so that the peer cannot take a truncated message for a
    /// complete one.
    pub(crate) fn reset_on_close(&self) {
        let mut io = self.io();
        io.out.clear();
        // A closed socket needs no reset.
        let _ = SockRef::from(io.socket().tcp()).set_linger(Some(Duration::ZERO));
    }
}

impl AsyncRead for Conn {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.io().poll_read(cx, buffer)
    }
}

/// Used by HTTP/2, which has a write buffer of its own: nothing is buffered here.
impl AsyncWrite for Conn {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.io().poll_write(cx, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.io().poll_write(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.io().poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.io().poll_shutdown(cx)
    }
}

impl fmt::Debug for Conn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Conn({})", self.0.fd)
    }
}
