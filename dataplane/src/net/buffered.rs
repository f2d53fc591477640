//! A socket, cleartext or TLS, with buffers for both directions.

use std::io::{self, IoSlice};
use std::pin::{Pin, pin};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::{Buf as _, BytesMut};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep};
use tokio_rustls::TlsStream;

use super::budget::ReceiveMeter;
use super::socket::Socket;
use super::spare;
use super::write_buffer::WriteBuffer;

/// A stream with buffers. Everything that is written goes behind `out`.
pub(crate) struct Buffered {
    pub(super) transport: Transport,
    /// Bytes that were read ahead, to be read again.
    pub(super) unread: BytesMut,
    /// Bytes to be written to the transport.
    pub(crate) out: WriteBuffer,
    /// The number of bytes read so far.
    pub(crate) bytes_read: u64,
    /// Whether the last read suggests that much more has arrived: see [`is_bulk`].
    pub(super) is_bulk: bool,
    /// Whether the peer encrypts what it sends, and the gateway does not decrypt it.
    pub(super) is_passthrough: bool,
    /// The timer of [`Buffered::poll_broken`]. Boxed, since few connections need it.
    next_probe: Option<Pin<Box<Sleep>>>,
    /// Watches the kernel's receive buffer, if the container has a memory limit.
    pub(super) meter: Option<ReceiveMeter>,
}

/// The least room for a read. Most request heads fit.
pub(crate) const READ_SIZE: usize = 4096;

/// Returns whether the bytes behind a read of `count` bytes with this much `room` are worth splicing. Copying a small piece takes
/// fewer system calls. And a spliced piece keeps its whole page, so that many tiny ones would take far more memory than the send
/// queue is charged.
#[inline]
pub(super) fn is_bulk(count: usize, room: usize) -> bool {
    const MIN_BULK: usize = 32 * 1024;
    count >= room.min(MIN_BULK)
}

/// Makes room for `room` more bytes. The bytes of a large new buffer begin one cache line behind the start of its allocation.
///
/// rustls copies them behind the five bytes of a record's header, and both allocations begin at a page. On AMD processors, glibc
/// before 2.40 copies twenty times as slowly if the target is a few bytes further into its page than the source (its bug 30994).
#[inline(never)]
fn grow(buffer: &mut BytesMut, room: usize) {
    const OFFSET: usize = 64;
    if buffer.capacity() > 0 || room <= READ_SIZE {
        return buffer.reserve(room);
    }
    *buffer = BytesMut::with_capacity(OFFSET + room);
    buffer.resize(OFFSET, 0);
    buffer.advance(OFFSET);
}

/// The underlying stream.
pub(crate) enum Transport {
    Tcp(Socket),
    Tls(Box<TlsStream<Socket>>),
}

/// Calls the same method on either kind of stream.
macro_rules! each {
    ($transport:expr, $stream:ident => $call:expr) => {
        match $transport {
            Transport::Tcp($stream) => $call,
            Transport::Tls($stream) => $call,
        }
    };
}

impl Transport {
    pub(super) fn socket(&self) -> &Socket {
        match self {
            Self::Tcp(socket) => socket,
            Self::Tls(stream) => stream.get_ref().0,
        }
    }
}

impl Buffered {
    pub(crate) fn new(transport: Transport) -> Self {
        Self {
            transport,
            next_probe: None,
            meter: None,
            unread: BytesMut::new(),
            out: WriteBuffer::default(),
            bytes_read: 0,
            is_bulk: false,
            is_passthrough: false,
        }
    }

    pub(crate) fn socket(&self) -> &Socket {
        self.transport.socket()
    }

    /// See [`Socket::cork`].
    pub(super) fn cork(&mut self) {
        match &mut self.transport {
            Transport::Tcp(socket) => socket.cork(),
            Transport::Tls(stream) => stream.get_mut().0.cork(),
        }
    }

    /// Returns whether there may be something to read that has left the socket already.
    fn has_plaintext(&self) -> bool {
        match &self.transport {
            Transport::Tcp(_) => false,
            Transport::Tls(stream) => !stream.get_ref().1.wants_read(),
        }
    }

    /// Reads ahead into `unread`. Returns `false` at the end of the stream.
    pub(super) fn poll_read_ahead(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<bool>> {
        let mut unread = std::mem::take(&mut self.unread);
        let read = self.poll_read_into(&mut unread, READ_SIZE, cx);
        self.unread = unread;
        read
    }

    /// Reads what is available beyond `unread` and appends it to `into`, which gets room for `room` bytes at
    /// least. Returns `false` at the end of the stream.
    pub(super) fn poll_read_into(
        &mut self,
        into: &mut BytesMut,
        room: usize,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<bool>> {
        if let Some(meter) = &mut self.meter {
            meter.prepare_read(room, &self.transport.socket().tcp().into());
        }
        let read = self.poll_append(into, room, cx);
        if let Some(meter) = &mut self.meter {
            match read {
                Poll::Ready(Ok(count)) => meter.record_read(count, &self.transport.socket().tcp().into()),
                Poll::Ready(Err(_)) => {}
                Poll::Pending => meter.record_waiting(cx),
            }
        }
        read.map_ok(|count| count > 0)
    }

    /// Reads like [`Self::poll_read_into`], and returns the number of bytes.
    #[inline]
    fn poll_append(
        &mut self,
        into: &mut BytesMut,
        room: usize,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<usize>> {
        if !self.has_plaintext() {
            // Allocates nothing while nothing has arrived. Readiness is only a hint, though: it survives a
            // read that fills its buffer, and only a read that finds nothing takes it back.
            ready!(self.socket().tcp().poll_read_ready(cx))?;
        }
        let is_new = into.capacity() == 0;
        if is_new && room <= READ_SIZE {
            *into = spare::take();
        }
        if into.capacity() - into.len() < room {
            grow(into, room);
        }
        let read = each!(&mut self.transport, stream => pin!(stream.read_buf(into)).poll(cx));
        if is_new && into.is_empty() {
            // An idle or closed connection keeps no buffer.
            spare::recycle(std::mem::take(into));
        }
        let read = match ready!(read) {
            Ok(read) => read,
            Err(error) => self.end_or(error).map(|()| 0)?,
        };
        self.bytes_read += read as u64;
        self.is_bulk = is_bulk(read, room);
        Poll::Ready(Ok(read))
    }

    /// Reads into a buffer of fixed size, first what was read ahead. HTTP/2 reads like this. It claims no memory, because it
    /// leaves data in the socket only while its peer does not read: see [`Self::blocked`].
    pub(crate) fn poll_read(
        &mut self,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.unread.is_empty() {
            let before = buffer.filled().len();
            let read = each!(&mut self.transport, stream => Pin::new(stream).poll_read(cx, buffer));
            if let Some(meter) = &mut self.meter
                && meter.is_engaged()
                && read.is_pending()
            {
                meter.record_drained(&self.transport.socket().tcp().into());
            }
            if let Err(error) = ready!(read) {
                self.end_or(error)?;
            }
            self.bytes_read += (buffer.filled().len() - before) as u64;
        } else {
            let count = self.unread.len().min(buffer.remaining());
            buffer.put_slice(&self.unread.split_to(count));
        }
        Poll::Ready(Ok(()))
    }

    /// Claims the receive buffer of an HTTP/2 connection whose write has to wait, until a read finds it empty.
    #[cold]
    pub(super) fn blocked<T>(&mut self) -> Poll<T> {
        if let Some(meter) = &mut self.meter {
            meter.record_blocked(&self.transport.socket().tcp().into());
        }
        Poll::Pending
    }

    /// Takes a TLS connection that is closed without close_notify for one that has ended, and returns any other error. Many
    /// programs close like that, and nginx and HAProxy accept it.
    #[cold]
    fn end_or(&self, error: io::Error) -> io::Result<()> {
        match error.kind() {
            io::ErrorKind::UnexpectedEof if self.socket().is_reset() => {
                Err(io::ErrorKind::ConnectionReset.into())
            }
            io::ErrorKind::UnexpectedEof => Ok(()),
            _ => Err(error),
        }
    }

    /// Returns whether the end of the stream was a reset that a write has noticed first. With TLS, reads say so themselves.
    pub(super) fn has_ended_by_reset(&self) -> bool {
        matches!(&self.transport, Transport::Tcp(socket) if socket.is_reset())
    }

    /// Ready within a second after the kernel has ended the connection, because the peer has reset it or has vanished. Reads
    /// nothing. A socket with unread data is always readable, so only asking tells.
    pub(super) fn poll_broken(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        const INTERVAL: Duration = Duration::from_secs(1);
        loop {
            let timer = self.next_probe.get_or_insert_with(|| Box::pin(sleep(INTERVAL)));
            ready!(timer.as_mut().poll(cx));
            timer.as_mut().reset(Instant::now() + INTERVAL);
            if self.socket().tcp().peer_addr().is_err() {
                return Poll::Ready(());
            }
        }
    }

    /// Returns whether the kernel has taken everything. An empty write buffer is not enough: TLS has a buffer of its own.
    pub(crate) fn is_flushed(&self) -> bool {
        self.out.len() == 0 && self.is_tls_flushed()
    }

    /// Returns whether the buffer of TLS is empty, if there is one.
    pub(super) fn is_tls_flushed(&self) -> bool {
        match &self.transport {
            Transport::Tcp(_) => true,
            Transport::Tls(stream) => !stream.get_ref().1.wants_write(),
        }
    }

    /// Writes without a copy to the write buffer.
    pub(crate) fn poll_write(
        &mut self,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        ready!(self.poll_drain(cx))?;
        match each!(&mut self.transport, stream => Pin::new(stream).poll_write_vectored(cx, slices)) {
            Poll::Pending => self.blocked(),
            written => written,
        }
    }

    /// Sends what can be sent now. Ready when the kernel has taken everything.
    pub(crate) fn poll_flush(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(self.poll_drain(cx))?;
        each!(&mut self.transport, stream => Pin::new(stream).poll_flush(cx))
    }

    /// Sends the write buffer and closes the sending side.
    pub(crate) fn poll_shutdown(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(self.poll_drain(cx))?;
        each!(&mut self.transport, stream => Pin::new(stream).poll_shutdown(cx))
    }

    fn poll_drain(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while self.out.len() > 0 {
            let slices = self.out.slices();
            let written = match &slices {
                // Most often, there is only text, for which the kernel has a shorter way.
                [before, shared, text] if before.is_empty() && shared.is_empty() => {
                    each!(&mut self.transport, stream => Pin::new(stream).poll_write(cx, text))
                }
                all => each!(&mut self.transport, stream => Pin::new(stream).poll_write_vectored(cx, all)),
            };
            match ready!(written)? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                count => self.out.advance(count),
            }
        }
        Poll::Ready(Ok(()))
    }
}
