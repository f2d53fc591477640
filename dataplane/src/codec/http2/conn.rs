//! The byte stream of an HTTP/2 connection, which counts the frames that pass.

use std::fmt;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::frame_limit::{ClientFrames, FrameLimit};
use crate::net::Conn;

/// A connection on which h2 speaks HTTP/2. Nothing more is read once its peer has sent too many frames.
pub(crate) struct Http2Conn {
    pub(crate) conn: Conn,
    received: FrameHeads,
    sent: FrameHeads,
    limit: FrameLimit,
}

/// Finds the frames in a stream of bytes (RFC 9113 section 4.1).
#[derive(Default)]
pub(crate) struct FrameHeads {
    /// The bytes before the next frame.
    skip: u32,
    /// The length and the type of the next frame, as far as they were read.
    head: u32,
    head_length: u8,
}

/// The length of what clients send before their first frame (RFC 9113 section 3.4).
const PREFACE_LENGTH: u32 = 24;

impl Http2Conn {
    /// Wraps a connection from a client. Whoever accepts its streams has to look at its frames each time that h2 has read something,
    /// and to close the connection when there were too many.
    pub(crate) fn from_client(conn: Conn) -> (Self, Arc<ClientFrames>) {
        let received = FrameHeads { skip: PREFACE_LENGTH, ..FrameHeads::default() };
        let limit = FrameLimit::new(false);
        let frames = Arc::clone(limit.shared());
        (Self { conn, received, sent: FrameHeads::default(), limit }, frames)
    }

    /// Wraps a connection to an endpoint. It fails when the endpoint has sent too many frames.
    pub(crate) fn to_endpoint(conn: Conn) -> Self {
        let sent = FrameHeads { skip: PREFACE_LENGTH, ..FrameHeads::default() };
        Self { conn, received: FrameHeads::default(), sent, limit: FrameLimit::new(true) }
    }

    fn count_sent(&mut self, slices: &[IoSlice<'_>], mut count: usize) {
        for slice in slices {
            let sent = &slice[..count.min(slice.len())];
            self.sent.read(sent, |kind, length| self.limit.record_sent(kind, length));
            count -= sent.len();
        }
    }
}

impl FrameHeads {
    /// Calls `each` with the type and the length of each frame that begins in `bytes`.
    pub(crate) fn read(&mut self, mut bytes: &[u8], mut each: impl FnMut(u8, u32)) {
        /// What follows the length and the type: flags and the number of the stream.
        const REST: u32 = 5;
        loop {
            let skipped = bytes.len().min(self.skip as usize);
            self.skip -= skipped as u32;
            let Some((&byte, rest)) = bytes[skipped..].split_first() else { return };
            bytes = rest;
            self.head = self.head << 8 | u32::from(byte);
            self.head_length += 1;
            if self.head_length == 4 {
                let length = self.head >> 8;
                each(byte, length);
                *self = Self { skip: REST + length, ..Self::default() };
            }
        }
    }
}

impl AsyncRead for Http2Conn {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let Self { conn, received, limit, .. } = self.get_mut();
        if !limit.is_used_up() {
            let before = buffer.filled().len();
            ready!(Pin::new(conn).poll_read(cx, buffer))?;
            received.read(&buffer.filled()[before..], |kind, length| limit.record_received(kind, length));
            if !limit.is_used_up() {
                return Poll::Ready(Ok(()));
            }
            // Hundreds of frames arrive at once, and h2 would handle all of them.
            buffer.set_filled(before);
        }
        match limit.is_endpoint() {
            true => Poll::Ready(Err(io::Error::other("too many frames beside responses"))),
            // Nobody has to be woken: whoever has called h2 looks at the frames next.
            false => Poll::Pending,
        }
    }
}

impl AsyncWrite for Http2Conn {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        let count = ready!(Pin::new(&mut this.conn).poll_write_vectored(cx, slices))?;
        this.count_sent(slices, count);
        Poll::Ready(Ok(count))
    }

    fn is_write_vectored(&self) -> bool {
        self.conn.is_write_vectored()
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().conn).poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().conn).poll_shutdown(cx)
    }
}

impl fmt::Debug for Http2Conn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.conn.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_are_found_however_their_bytes_arrive() {
        let frames = [(4, 0), (0, 300), (1, 0x01_02_03), (6, 8), (8, 4)];
        let mut bytes = vec![0xff; PREFACE_LENGTH as usize];
        for (kind, length) in frames {
            let [_, a, b, c] = u32::to_be_bytes(length);
            bytes.extend([a, b, c, kind, 0xff, 0xff, 0xff, 0xff, 0xff]);
            bytes.resize(bytes.len() + length as usize, 0xff);
        }
        for size in [1, 2, 3, 4, 7, 24, 1000, bytes.len()] {
            let (mut heads, mut found) =
                (FrameHeads { skip: PREFACE_LENGTH, ..FrameHeads::default() }, Vec::new());
            for part in bytes.chunks(size) {
                heads.read(part, |kind, length| found.push((kind, length)));
            }
            assert_eq!(found, frames, "{size} bytes at a time");
        }
    }
}
