//! Writes message bodies, framed for the protocol of the connection.

use std::future::poll_fn;
use std::io::Write;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use h2::SendStream;
use http::HeaderMap;

use super::deadlines::Deadlines;
use super::headers::{is_trailer, write_header};
use super::http1::header_case;
use super::http3::writer::Http3Writer;
use crate::net::{Conn, WriteBuffer};

/// How the end of an HTTP/1 body is marked.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Framing {
    /// There is no body, whatever the headers say (HEAD, 204, 304).
    None,
    /// The number of bytes that are still to come.
    Length(u64),
    Chunked,
    /// The connection closes: a response to HTTP/1.0 without a length.
    UntilClose,
}

/// Why a body cannot go on.
#[derive(Debug)]
pub(crate) enum BodyError {
    /// The receiver has disconnected or accepts no more data.
    Disconnected,
    /// The body is longer or shorter than announced.
    Length,
}

/// Writes a body beside the session that reads from the same connection, so that both directions move at
/// once.
///
/// [`BodyWriter::write`] accepts a chunk, [`BodyWriter::poll_flush`] sends it. Flushing is cancel safe.
pub(crate) enum BodyWriter {
    /// `has_trailers` says that the receiver takes trailers, and `is_last` that the connection is closed right after the body.
    H1 {
        conn: Conn,
        framing: Framing,
        has_trailers: bool,
        is_last: bool,
    },
    H2 {
        stream: SendStream<Bytes>,
        chunk: Bytes,
        end: EndStream,
    },
    H3(Http3Writer),
}

/// The state of END_STREAM.
pub(crate) enum EndStream {
    Open,
    /// It is sent with the last chunk, or with these trailers.
    Pending(Option<Box<HeaderMap>>),
    Sent,
}

/// The source has to pause while this many bytes are buffered.
const HIGH_WATER_MARK: usize = 64 * 1024;

impl BodyWriter {
    pub(crate) fn h2(stream: SendStream<Bytes>, ended: bool) -> Self {
        Self::H2 { stream, chunk: Bytes::new(), end: if ended { EndStream::Sent } else { EndStream::Open } }
    }

    /// Accepts a chunk. The one before has been flushed.
    pub(crate) fn write(&mut self, chunk: Bytes) -> Result<(), BodyError> {
        if chunk.is_empty() {
            return Ok(());
        }
        match self {
            Self::H1 { conn, framing, .. } => match framing {
                Framing::None => {}
                Framing::Length(left) => {
                    *left = left.checked_sub(chunk.len() as u64).ok_or(BodyError::Length)?;
                    conn.put_parts(|out| out.put(chunk));
                }
                Framing::Chunked => conn.put_parts(|out| write_chunked(out, chunk)),
                Framing::UntilClose => conn.put_parts(|out| out.put(chunk)),
            },
            Self::H2 { end: EndStream::Sent, .. } => {}
            Self::H2 { chunk: buffered, .. } => *buffered = chunk,
            Self::H3(writer) => writer.write(chunk),
        }
        Ok(())
    }

    /// Ends the body. Trailers are sent if the receiver takes them.
    pub(crate) fn finish(&mut self, trailers: Option<HeaderMap>) -> Result<(), BodyError> {
        if let Self::H1 { conn, is_last: true, .. } = self {
            conn.cork();
        }
        match self {
            Self::H1 { conn, framing, has_trailers, .. } => match framing {
                Framing::None | Framing::UntilClose | Framing::Length(0) => {}
                Framing::Length(_) => return Err(BodyError::Length),
                Framing::Chunked => {
                    let trailers = trailers.filter(|_| *has_trailers).unwrap_or_default();
                    conn.put(|out| write_end(out, &trailers));
                }
            },
            Self::H2 { end: EndStream::Sent, .. } => {}
            Self::H2 { end, .. } => *end = EndStream::Pending(trailers.map(Box::new)),
            Self::H3(writer) => writer.finish(trailers.as_ref()),
        }
        Ok(())
    }

    /// Ends the body like [`BodyWriter::finish`]. Over HTTP/1, the names of trailers are spelled like those in the lines `received`.
    #[cold]
    pub(crate) fn finish_with_case(&mut self, trailers: HeaderMap, received: &[u8]) -> Result<(), BodyError> {
        let Self::H1 { conn, framing: Framing::Chunked, has_trailers: true, .. } = self else {
            return self.finish(Some(trailers));
        };
        conn.put(|out| {
            let start = out.len();
            write_end(out, &trailers);
            header_case::restore(&mut out[start..], received);
        });
        Ok(())
    }

    /// Returns whether the source has to pause.
    pub(crate) fn is_full(&self) -> bool {
        match self {
            Self::H1 { conn, .. } => conn.pending() >= HIGH_WATER_MARK,
            Self::H2 { chunk, .. } => !chunk.is_empty(),
            Self::H3(writer) => writer.is_full(),
        }
    }

    /// Sends what is buffered; ready when nothing is left.
    pub(crate) fn poll_flush(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), BodyError>> {
        match self {
            Self::H1 { conn, .. } => conn.poll_send(cx).map_err(|_| BodyError::Disconnected),
            Self::H2 { stream, chunk, end } => {
                poll_flush_h2(stream, chunk, end, cx).map_err(|_| BodyError::Disconnected)
            }
            Self::H3(writer) => writer.poll_flush(cx).map_err(|_| BodyError::Disconnected),
        }
    }

    /// Sends what is buffered. A receiver that takes a little at a time is slow, not idle, as long as it is not too little.
    pub(crate) async fn flush(&mut self, deadlines: &Deadlines) -> Result<(), BodyError> {
        let mut progress = self.progress();
        poll_fn(|cx| {
            let flushed = self.poll_flush(cx);
            if flushed.is_pending() {
                let before = std::mem::replace(&mut progress, self.progress());
                deadlines.record_bytes(progress.abs_diff(before));
            }
            flushed
        })
        .await
    }

    /// Returns a number that changes by the bytes that the receiver takes.
    fn progress(&self) -> u64 {
        match self {
            Self::H1 { conn, .. } => conn.bytes_sent(),
            Self::H2 { chunk, .. } => chunk.len() as u64,
            Self::H3(writer) => writer.pending() as u64,
        }
    }

    /// Returns whether the receiver has taken everything.
    pub(crate) fn is_flushed(&self) -> bool {
        match self {
            Self::H1 { conn, .. } => conn.is_flushed(),
            Self::H2 { chunk, .. } => chunk.is_empty(),
            Self::H3(writer) => writer.pending() == 0,
        }
    }

    /// Returns whether all announced bytes have been written, so that nothing can follow.
    pub(crate) fn is_complete(&self) -> bool {
        matches!(self, Self::H1 { framing: Framing::Length(0) | Framing::None, .. })
    }

    /// Ready when the receiver has disconnected.
    pub(crate) fn poll_closed(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        match self {
            Self::H1 { conn, .. } => conn.poll_closed(cx),
            Self::H2 { stream, end: EndStream::Open, .. } => stream.poll_reset(cx).map(drop),
            Self::H2 { .. } => Poll::Pending,
            Self::H3(writer) => writer.poll_closed(cx),
        }
    }
}

fn write_chunked(out: &mut WriteBuffer, chunk: Bytes) {
    // Writing to a vector cannot fail.
    let _ = write!(out.text(), "{:x}\r\n", chunk.len());
    out.put(chunk);
    out.text().extend_from_slice(b"\r\n");
}

/// Writes the last chunk and the trailers.
fn write_end(out: &mut Vec<u8>, trailers: &HeaderMap) {
    out.extend_from_slice(b"0\r\n");
    for (name, value) in trailers.iter().filter(|(name, _)| is_trailer(name)) {
        write_header(out, name.as_str(), value.as_bytes());
    }
    out.extend_from_slice(b"\r\n");
}

fn poll_flush_h2(
    stream: &mut SendStream<Bytes>,
    chunk: &mut Bytes,
    end: &mut EndStream,
    cx: &mut Context<'_>,
) -> Poll<Result<(), h2::Error>> {
    while !chunk.is_empty() {
        stream.reserve_capacity(chunk.len());
        let mut room = stream.capacity();
        if room == 0 {
            room = match ready!(stream.poll_capacity(cx)) {
                Some(room) => room?,
                None => return Poll::Ready(Err(h2::Reason::STREAM_CLOSED.into())),
            };
        }
        let part = chunk.split_to(room.min(chunk.len()));
        let last = chunk.is_empty() && matches!(end, EndStream::Pending(None));
        stream.send_data(part, last)?;
        if last {
            *end = EndStream::Sent;
        }
    }
    if let EndStream::Pending(trailers) = end {
        match trailers.take() {
            Some(trailers) => stream.send_trailers(*trailers)?,
            None => stream.send_data(Bytes::new(), true)?,
        }
        *end = EndStream::Sent;
    }
    Poll::Ready(Ok(()))
}
