//! Reads the bodies of HTTP/1 messages.

use std::io;
use std::task::Context;

use bytes::{Bytes, BytesMut};
use http::HeaderMap;

use super::chunked::{ChunkedDecoder, take_data};
use crate::codec::body::{BodyWriter, Framing};
use crate::net::Conn;

/// A body that is being read.
///
/// What was read from the connection and not taken yet is in a buffer of the caller. Behind the body, it is the next message.
#[derive(Debug)]
pub(crate) struct BodyReader {
    /// What is left of it.
    framing: Framing,
    chunks: ChunkedDecoder,
}

/// The rest of a body of known length. It has no framing, so it can pass from one connection to another unseen.
pub(crate) struct RawBody<'a> {
    /// In bytes, with those in the buffer. Never 0.
    left: &'a mut u64,
    buffer: &'a mut BytesMut,
    conn: &'a Conn,
}

/// Why a body cannot be read to its end.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    /// The connection has closed before.
    #[error("closed before the end of the body")]
    Closed,
    #[error(transparent)]
    Failed(#[from] io::Error),
    /// Another server could read the body differently.
    #[error("{0}")]
    Malformed(&'static str),
}

/// Maximum number of bytes that are read at once.
const READ_SIZE: usize = 64 * 1024;

impl BodyReader {
    pub(crate) fn new(framing: Framing) -> Self {
        Self { framing, chunks: ChunkedDecoder::new() }
    }

    /// Returns whether all of the body was taken.
    pub(crate) fn is_done(&self) -> bool {
        match self.framing {
            Framing::None | Framing::Length(0) => true,
            Framing::Length(_) | Framing::UntilClose => false,
            Framing::Chunked => self.chunks.is_done(),
        }
    }

    /// Takes the trailers of a body that was read to its end.
    pub(crate) fn take_trailers(&mut self) -> Option<HeaderMap> {
        self.chunks.take_trailers()
    }

    /// Returns the lines of the trailers as they were received.
    pub(crate) fn received_trailers(&self) -> &[u8] {
        self.chunks.received_trailers()
    }

    /// Returns the rest of the body, if there is any and its length is known.
    #[inline]
    pub(crate) fn raw<'a>(&'a mut self, buffer: &'a mut BytesMut, conn: &'a Conn) -> Option<RawBody<'a>> {
        match &mut self.framing {
            Framing::Length(left) if *left > 0 => Some(RawBody { left, buffer, conn }),
            _ => None,
        }
    }

    /// Reads more of the body; `None` at its end. Cancel safe.
    pub(crate) async fn read(
        &mut self,
        buffer: &mut BytesMut,
        conn: &Conn,
    ) -> Result<Option<Bytes>, ReadError> {
        loop {
            if let Some(data) = self.take(buffer).map_err(ReadError::Malformed)? {
                return Ok(Some(data));
            }
            if self.is_done() {
                return Ok(None);
            }
            if buffer.is_empty() {
                // A sender that pauses keeps none.
                *buffer = BytesMut::new();
            }
            if !conn.read_up_to(self.room(), buffer).await? {
                if self.framing != Framing::UntilClose {
                    return Err(ReadError::Closed);
                }
                // Also after a reset that a write has noticed first: servers that refuse an upload close with it unread.
                self.framing = Framing::None;
            }
        }
    }

    /// Takes what has arrived. Returns `None` if there is nothing.
    fn take(&mut self, buffer: &mut BytesMut) -> Result<Option<Bytes>, &'static str> {
        match &mut self.framing {
            Framing::None => Ok(None),
            Framing::Length(left) => Ok(take_data(buffer, left)),
            Framing::Chunked => self.chunks.decode(buffer),
            Framing::UntilClose => Ok(take_data(buffer, &mut { u64::MAX })),
        }
    }

    /// Returns the room for the next read: more than is left, since one that fills its room does not tell whether there is more.
    fn room(&self) -> usize {
        match self.framing {
            Framing::Length(left) => {
                usize::try_from(left).unwrap_or(READ_SIZE).saturating_add(1).min(READ_SIZE)
            }
            Framing::None | Framing::Chunked | Framing::UntilClose => READ_SIZE,
        }
    }
}

impl RawBody<'_> {
    /// Returns its length in bytes.
    #[inline]
    pub(crate) fn left(&self) -> u64 {
        *self.left
    }

    /// Returns whether a writer expects exactly these bytes, and both connections are in cleartext.
    pub(crate) fn can_splice(&self, writer: &BodyWriter) -> bool {
        let BodyWriter::H1 { conn, framing: Framing::Length(left), .. } = writer else { return false };
        *left == *self.left && conn.is_cleartext() && self.conn.is_cleartext()
    }

    /// Passes on what can be spliced without waiting, and returns the number of bytes. After 0, the caller has to read and write
    /// as usual. Fails if the sender's connection has.
    pub(crate) fn splice(self, writer: &mut BodyWriter, cx: &mut Context<'_>) -> io::Result<usize> {
        let BodyWriter::H1 { conn, framing: Framing::Length(left), .. } = writer else { return Ok(0) };
        let count = self.conn.splice(conn, u64::min(*self.left, *left), self.buffer, cx)?;
        *self.left -= count as u64;
        *left -= count as u64;
        Ok(count)
    }
}
