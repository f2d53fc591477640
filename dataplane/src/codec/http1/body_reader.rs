//! Reads the bodies of HTTP/1 messages.

use std::io;

use bytes::{Bytes, BytesMut};
use http::HeaderMap;

use super::chunked::{ChunkedDecoder, take_data};
use crate::codec::body::Framing;
use crate::net::{Conn, SMALL_STEP};

/// A body that is being read.
///
/// What was read from the connection and not taken yet is in a buffer of the caller. Behind the body, it is the next message.
#[derive(Debug)]
pub(crate) struct BodyReader {
    /// What is left of it.
    framing: Framing,
    chunks: ChunkedDecoder,
    /// Whether a reset ends a body without a length, as a close does. Otherwise it breaks the body.
    may_end_with_reset: bool,
    /// The number of bytes that are read at once.
    step: usize,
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

/// By how many bytes the last read may be larger. A short end would cost another read and write, and wait in the socket while the
/// receiver is slow.
const SHORT_END: usize = 32 * 1024;

impl BodyReader {
    pub(crate) fn new(framing: Framing) -> Self {
        Self { framing, chunks: ChunkedDecoder::new(), may_end_with_reset: false, step: SMALL_STEP }
    }

    /// Reads the body of a response that refuses an upload. Its server may close with the upload unread, which makes a reset.
    pub(crate) fn of_refusal(framing: Framing) -> Self {
        Self { may_end_with_reset: true, ..Self::new(framing) }
    }

    /// Returns whether all of the body was taken.
    pub(crate) fn is_done(&self) -> bool {
        match self.framing {
            Framing::None | Framing::Length(0) => true,
            Framing::Length(_) | Framing::UntilClose => false,
            Framing::Chunked => self.chunks.is_done(),
        }
    }

    /// Sets the number of bytes that are read at once, unless the body has chunks. Those are passed on one by one, and each would
    /// keep the whole buffer in memory.
    pub(crate) fn set_step(&mut self, step: usize) {
        self.step = if self.framing == Framing::Chunked { SMALL_STEP } else { step };
    }

    /// Takes the trailers of a body that was read to its end.
    pub(crate) fn take_trailers(&mut self) -> Option<HeaderMap> {
        self.chunks.take_trailers()
    }

    /// Returns the lines of the trailers as they were received.
    pub(crate) fn received_trailers(&self) -> &[u8] {
        self.chunks.received_trailers()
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
            match conn.read_up_to(self.room(), buffer).await {
                Ok(true) => {}
                Ok(false) if conn.has_ended_by_reset() => {
                    self.end_with(io::ErrorKind::ConnectionReset.into())?
                }
                Ok(false) if self.framing == Framing::UntilClose => self.framing = Framing::None,
                Ok(false) => return Err(ReadError::Closed),
                Err(error) => self.end_with(error)?,
            }
        }
    }

    /// Returns the error of a connection, unless it is the end of the body.
    #[cold]
    fn end_with(&mut self, error: io::Error) -> io::Result<()> {
        let is_reset = error.kind() == io::ErrorKind::ConnectionReset;
        if !(is_reset && self.may_end_with_reset && self.framing == Framing::UntilClose) {
            return Err(error);
        }
        self.framing = Framing::None;
        Ok(())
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
            Framing::Length(left) if left < (self.step + SHORT_END) as u64 => left as usize + 1,
            Framing::Length(_) | Framing::None | Framing::Chunked | Framing::UntilClose => self.step,
        }
    }
}
