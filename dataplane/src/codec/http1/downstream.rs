//! A request on an HTTP/1 connection from a client.

use bytes::{Bytes, BytesMut};
use http::{Version, header};

use super::body_reader::{BodyReader, ReadError};
use super::header_case;
use crate::codec::RequestHeader;
use crate::codec::body::{BodyWriter, Framing};
use crate::codec::fault::Fault;
use crate::codec::headers::{ResponseHead, accepts_trailers, is_persistent};
use crate::codec::transform::BodyTransform;
use crate::net::{Conn, recycle};

/// A request on an HTTP/1 connection.
#[repr(C)]
pub(crate) struct Http1Downstream {
    pub(crate) request: RequestHeader,
    pub(crate) conn: Conn,
    /// How the whole body is framed.
    pub(crate) framing: Framing,
    body: BodyReader,
    /// What changes the body, if anything does.
    pub(crate) transform: Option<Box<dyn BodyTransform>>,
    /// What was read and not taken yet. Behind the body, it is the next request.
    buffer: BytesMut,
    /// Whether the connection may carry another request after this one.
    pub(crate) keep_alive: bool,
    /// Whether the client has asked to close, after which it "MUST NOT send further requests" (RFC 9112 section 9.6).
    is_last: bool,
    /// Whether bytes of a next request arrived with this one. Such a connection cannot become a tunnel.
    pub(crate) pipelined: bool,
    pub(crate) response_started: bool,
    until_close: bool,
    aborted: bool,
}

/// What happens to an HTTP/1 connection after a response.
pub(crate) enum AfterResponse {
    /// It waits for the next request.
    KeepAlive,
    /// It closes once the client has received the response.
    Close,
    /// It closes at once: the client has said that this request is its last, and all of it was read.
    Done,
    /// It is reset: the response is incomplete, and the client must not mistake it for a whole one.
    Reset,
}

impl Http1Downstream {
    /// Creates a request whose head was read. `buffer` has what was read behind it.
    pub(crate) fn new(request: RequestHeader, framing: Framing, buffer: BytesMut, conn: Conn) -> Self {
        let keep_alive = is_persistent(request.version, &request.headers);
        Self {
            keep_alive,
            is_last: !keep_alive,
            request,
            conn,
            framing,
            body: BodyReader::new(framing),
            transform: None,
            pipelined: match framing {
                Framing::None => !buffer.is_empty(),
                Framing::Length(length) => buffer.len() as u64 > length,
                Framing::Chunked | Framing::UntilClose => false,
            },
            buffer,
            response_started: false,
            until_close: false,
            aborted: false,
        }
    }

    /// Creates the request for the stand-in of a refused head. Its connection closes, while the client may still be sending.
    pub(crate) fn refused(stand_in: RequestHeader, conn: Conn) -> Self {
        Self {
            keep_alive: false,
            is_last: false,
            ..Self::new(stand_in, Framing::None, BytesMut::new(), conn)
        }
    }

    /// Returns what happens to the connection.
    pub(crate) fn after_response(&self) -> AfterResponse {
        match self {
            Self { aborted: true, until_close: true, .. } => AfterResponse::Reset,
            Self { keep_alive: true, .. } => AfterResponse::KeepAlive,
            Self { framing: Framing::None, pipelined: false, is_last: true, .. } => AfterResponse::Done,
            Self { .. } => AfterResponse::Close,
        }
    }

    /// Returns what was read of the next request.
    pub(crate) fn into_next(self) -> BytesMut {
        if !self.buffer.is_empty() {
            return self.buffer;
        }
        // An idle connection keeps no buffer. The head refers to it.
        drop(self.request);
        recycle(self.buffer);
        BytesMut::new()
    }

    /// Reads the next chunk of the body; `None` at its end.
    pub(crate) async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        self.body.read(&mut self.buffer, &self.conn).await.map_err(|error| match error {
            ReadError::Malformed(what) => Fault::Malformed(what),
            ReadError::Closed | ReadError::Failed(_) => Fault::ClientGone,
        })
    }

    /// Has `write` put a head into the write buffer.
    #[inline]
    fn put_head(&self, head: &ResponseHead<'_>, write: impl FnOnce(&mut Vec<u8>)) {
        self.conn.put(|out| {
            let start = out.len();
            write(out);
            if header_case::of(&self.request).is_some() {
                header_case::restore(&mut out[start..], head.received);
            }
        });
    }

    /// Sends a 1xx response.
    pub(crate) async fn interim(&mut self, interim: &ResponseHead<'_>) -> Result<(), Fault> {
        self.put_head(interim, |out| interim.write_http1(Framing::None, None, out));
        self.conn.send().await.map_err(|_| Fault::ClientGone)
    }

    /// Writes the response head that turns the connection into a tunnel. Returns what was read behind the request.
    pub(crate) fn switch_protocols(&mut self, response: &ResponseHead<'_>) -> BytesMut {
        self.response_started = true;
        self.keep_alive = false;
        self.until_close = true;
        self.put_head(response, |out| response.write_upgrade(out));
        std::mem::take(&mut self.buffer)
    }

    /// Ends a response that cannot be completed, and with it the connection.
    pub(crate) fn abort(&mut self) {
        self.keep_alive = false;
        self.aborted = true;
        // In the other framings, the missing bytes or the missing last chunk tell the client.
        if self.until_close {
            self.conn.reset_on_close();
        }
    }

    /// Writes the response head, and returns the writer for the body.
    pub(crate) fn respond(
        &mut self,
        response: &ResponseHead<'_>,
        head_only: bool,
        ended: bool,
        closing: bool,
    ) -> BodyWriter {
        let http10 = self.request.version == Version::HTTP_10;
        let has_trailers = accepts_trailers(&self.request);
        let framing = match response.framing(head_only, http10, ended) {
            // Over HTTP/2, a response may have both a length and trailers. Here, only chunks are followed by trailers.
            Framing::Length(_) if has_trailers && response.headers.any(&header::TRAILER, |_| true) => {
                Framing::Chunked
            }
            framing => framing,
        };
        self.until_close = framing == Framing::UntilClose;
        // Unread bytes of the body would be parsed as the next request.
        if closing || self.until_close || !self.body.is_done() {
            self.keep_alive = false;
        }
        let connection = match (self.keep_alive, http10) {
            (false, _) => Some("close"),
            (true, true) => Some("keep-alive"),
            (true, false) => None,
        };
        self.put_head(response, |out| response.write_http1(framing, connection, out));
        self.response_started = true;
        let is_last = !self.keep_alive && self.body.is_done();
        BodyWriter::H1 { conn: self.conn.clone(), framing, has_trailers, is_last }
    }
}
