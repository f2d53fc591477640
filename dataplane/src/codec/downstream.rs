//! The client's side of an exchange, for both protocols.

use bytes::{Bytes, BytesMut};
use http::{HeaderMap, Method, StatusCode, Version, header};
use pingora::http::RequestHeader;

use super::body::{BodyWriter, Framing};
use super::fault::Fault;
use super::headers::{ResponseHead, accepts_trailers, is_persistent};
use super::http1::body_reader::{BodyReader, ReadError};
use super::http2::downstream::Http2Downstream;
use super::local_reply::is_grpc;
use crate::net::Conn;

/// A request whose head was read, and the way to respond to it. Boxed, because both are large and are moved often.
pub(crate) enum Downstream {
    H1(Box<Http1Downstream>),
    H2(Box<Http2Downstream>),
}

/// A request on an HTTP/1 connection.
pub(crate) struct Http1Downstream {
    request: RequestHeader,
    conn: Conn,
    /// How the whole body is framed.
    framing: Framing,
    body: BodyReader,
    /// What was read and not taken yet. Behind the body, it is the next request.
    buffer: BytesMut,
    /// Whether the connection may carry another request after this one.
    keep_alive: bool,
    /// Whether the client has asked to close, after which it "MUST NOT send further requests" (RFC 9112 section 9.6).
    is_last: bool,
    /// Whether bytes of a next request arrived with this one. Such a connection cannot become a tunnel.
    pipelined: bool,
    response_started: bool,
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
            pipelined: !buffer.is_empty(),
            buffer,
            response_started: false,
            until_close: false,
            aborted: false,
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
        // An idle connection keeps no buffer.
        if self.buffer.is_empty() { BytesMut::new() } else { self.buffer }
    }

    async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        self.body.read(&mut self.buffer, &self.conn).await.map_err(|error| match error {
            ReadError::Malformed(what) => Fault::Malformed(what),
            ReadError::Closed | ReadError::Failed(_) => Fault::ClientGone,
        })
    }
}

impl Downstream {
    pub(crate) fn request(&self) -> &RequestHeader {
        match self {
            Self::H1(downstream) => &downstream.request,
            Self::H2(downstream) => &downstream.request,
        }
    }

    pub(crate) fn request_mut(&mut self) -> &mut RequestHeader {
        match self {
            Self::H1(downstream) => &mut downstream.request,
            Self::H2(downstream) => &mut downstream.request,
        }
    }

    /// Returns whether the request announces a body.
    pub(crate) fn has_body(&self) -> bool {
        match self {
            Self::H1(downstream) => downstream.framing != Framing::None,
            Self::H2(downstream) => downstream.has_body,
        }
    }

    /// Returns how the request body is framed.
    pub(crate) fn framing(&self) -> Framing {
        if let Self::H1(downstream) = self {
            return downstream.framing;
        }
        if !self.has_body() {
            return Framing::None;
        }
        let length = self.request().headers.get(header::CONTENT_LENGTH);
        match length.and_then(|length| length.to_str().ok()?.parse().ok()) {
            Some(length) => Framing::Length(length),
            None => Framing::Chunked,
        }
    }

    /// Returns whether the request is a gRPC call. gRPC needs HTTP/2 and POST.
    pub(crate) fn is_grpc_call(&self) -> bool {
        let request = self.request();
        request.version == Version::HTTP_2 && request.method == Method::POST && is_grpc(&request.headers)
    }

    /// Returns whether the client waits for a 100 (Continue) before it sends its body.
    pub(crate) fn expects_continue(&self) -> bool {
        let request = self.request();
        self.accepts_interim()
            && request
                .headers
                .get(header::EXPECT)
                .is_some_and(|e| e.as_bytes().eq_ignore_ascii_case(b"100-continue"))
    }

    /// Tells a client to send its body, if it waits for that, because the gateway is going to read it by itself.
    pub(crate) async fn send_continue(&mut self) -> Result<(), Fault> {
        if self.expects_continue() {
            self.interim(&ResponseHead::new(StatusCode::CONTINUE, &HeaderMap::new())).await?;
        }
        Ok(())
    }

    /// Returns whether a client that leaves has said that it wants no response. One that closes an HTTP/1 connection may just not wait
    /// for it.
    pub(crate) fn can_cancel(&self) -> bool {
        matches!(self, Self::H2(_))
    }

    /// Returns whether 1xx responses can be sent. HTTP/1.0 does not have them.
    pub(crate) fn accepts_interim(&self) -> bool {
        self.request().version != Version::HTTP_10
    }

    /// Returns the connection if it can become a tunnel.
    pub(crate) fn upgradable(&self) -> Option<&Conn> {
        match self {
            Self::H1(downstream) if !downstream.pipelined => Some(&downstream.conn),
            Self::H1(_) | Self::H2(_) => None,
        }
    }

    /// Reads the next chunk of the request body; `None` at its end.
    pub(crate) async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        match self {
            Self::H1(downstream) => downstream.read_body().await,
            Self::H2(downstream) => downstream.read_body().await,
        }
    }

    /// Resolves when the client has disconnected. Once a response over HTTP/2 has begun, only its writer finds out.
    pub(crate) async fn closed(&mut self) {
        match self {
            Self::H1(downstream) => downstream.conn.closed().await,
            Self::H2(downstream) => downstream.closed().await,
        }
    }

    /// Sends a 1xx response. After a 100 (Continue), the client expects no other, whoever gets the request next.
    pub(crate) async fn interim(&mut self, interim: &ResponseHead<'_>) -> Result<(), Fault> {
        if interim.status == StatusCode::CONTINUE {
            self.request_mut().remove_header(&header::EXPECT);
        }
        match self {
            Self::H1(downstream) => {
                downstream.conn.put(|out| interim.write_http1(Framing::None, None, out));
                downstream.conn.send().await.map_err(|_| Fault::ClientGone)
            }
            Self::H2(downstream) => downstream.interim(interim),
        }
    }

    /// Writes the response head and returns the writer for the body. `ended` means that there is no body,
    /// `closing` that the connection takes no further request.
    pub(crate) fn respond(
        &mut self,
        response: &ResponseHead<'_>,
        ended: bool,
        closing: bool,
    ) -> Result<BodyWriter, Fault> {
        let head_only = self.request().method == Method::HEAD;
        match self {
            Self::H1(downstream) => Ok(downstream.respond(response, head_only, ended, closing)),
            Self::H2(downstream) => downstream.respond(response, head_only, ended),
        }
    }

    /// Writes the response head that turns the connection into a tunnel.
    pub(crate) fn switch_protocols(&mut self, response: &ResponseHead<'_>) {
        if let Self::H1(downstream) = self {
            downstream.response_started = true;
            downstream.keep_alive = false;
            downstream.until_close = true;
            downstream.conn.put(|out| response.write_upgrade(out));
        }
    }

    /// Returns whether a response head has been written, so that no other can follow.
    pub(crate) fn is_response_started(&self) -> bool {
        match self {
            Self::H1(downstream) => downstream.response_started,
            Self::H2(downstream) => downstream.response_started,
        }
    }

    /// Ends a response that cannot be completed, so that the client does not mistake it for a whole one.
    pub(crate) fn abort(&mut self) {
        match self {
            Self::H1(downstream) => {
                downstream.keep_alive = false;
                downstream.aborted = true;
                // In the other framings, the missing bytes or the missing last chunk tell the client.
                if downstream.until_close {
                    downstream.conn.reset_on_close();
                }
            }
            Self::H2(downstream) => downstream.reset(h2::Reason::INTERNAL_ERROR),
        }
    }

    /// Aborts the response, over HTTP/2 with this code.
    pub(crate) fn reset(&mut self, code: h2::Reason) {
        match self {
            Self::H1(_) => self.abort(),
            Self::H2(downstream) => downstream.reset(code),
        }
    }

    /// Closes the connection after this request.
    pub(crate) fn disable_keep_alive(&mut self) {
        if let Self::H1(downstream) = self {
            downstream.keep_alive = false;
        }
    }
}

impl Http1Downstream {
    fn respond(
        &mut self,
        response: &ResponseHead<'_>,
        head_only: bool,
        ended: bool,
        closing: bool,
    ) -> BodyWriter {
        let http10 = self.request.version == Version::HTTP_10;
        let framing = response.framing(head_only, http10, ended);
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
        self.conn.put(|out| response.write_http1(framing, connection, out));
        self.response_started = true;
        let is_last = !self.keep_alive && self.body.is_done();
        BodyWriter::H1 {
            conn: self.conn.clone(),
            framing,
            has_trailers: accepts_trailers(&self.request),
            is_last,
        }
    }
}
