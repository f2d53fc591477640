//! Lets the echo backend accept HTTP/1 request targets with bytes such as `"`. Data planes forward them as nginx does, and hyper
//! would respond with 400.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, ready};

use axum::extract::connect_info::Connected;
use axum::serve::{IncomingStream, Listener};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};

/// Accepts [`MaskedStream`]s.
pub struct MaskingListener(pub TcpListener);

/// A connection whose request lines are recorded, and reach the reader with `_` in place of bytes that hyper refuses.
pub struct MaskedStream {
    stream: TcpStream,
    line: RequestLine,
}

/// The request line that a connection has received. Recording pauses at its line feed, and hyper limits its length.
#[derive(Clone, Default)]
pub struct RequestLine(Arc<Mutex<Vec<u8>>>);

impl RequestLine {
    /// Takes the target as it was sent; `None` if no line with a path was recorded, as for HTTP/2.
    pub fn take_target(&self) -> Option<String> {
        let line = std::mem::replace(&mut *self.bytes(), vec![b'\n']);
        let target = line.split(|byte| *byte == b' ').nth(1).filter(|target| target.starts_with(b"/"))?;
        Some(String::from_utf8_lossy(target).into_owned())
    }

    /// Starts to record the connection's next request line. Call it only after the whole body of an HTTP/1 request has been read,
    /// and before the response is sent.
    pub fn expect_next(&self) {
        self.bytes().clear();
    }

    fn record_and_mask(&self, received: &mut [u8]) {
        let mut line = self.bytes();
        for byte in received {
            if line.ends_with(b"\n") {
                break;
            }
            line.push(*byte);
            if matches!(*byte, b'"' | b'<' | b'>' | b'`' | 0x80..) {
                *byte = b'_';
            }
        }
    }

    fn bytes(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Connected<IncomingStream<'_, MaskingListener>> for RequestLine {
    fn connect_info(stream: IncomingStream<'_, MaskingListener>) -> Self {
        stream.io().line.clone()
    }
}

impl Listener for MaskingListener {
    type Io = MaskedStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (MaskedStream, SocketAddr) {
        let (stream, peer) = Listener::accept(&mut self.0).await;
        (MaskedStream { stream, line: RequestLine::default() }, peer)
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.0.local_addr()
    }
}

impl AsyncRead for MaskedStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let start = buffer.filled().len();
        ready!(Pin::new(&mut self.stream).poll_read(context, buffer))?;
        self.line.record_and_mask(&mut buffer.filled_mut()[start..]);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for MaskedStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
