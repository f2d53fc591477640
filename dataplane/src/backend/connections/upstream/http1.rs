//! The backend's side of an exchange over HTTP/1.

use std::io;

use bytes::{Bytes, BytesMut};
use http::{HeaderMap, Method};

use crate::backend::admission::keep_alive::KeepAlive;
use crate::backend::admission::key::PoolKey;
use crate::backend::connections::pool;
use crate::codec::body::{BodyWriter, Framing};
use crate::codec::fault::{Fault, is_handshake_refused};
use crate::codec::headers::{RequestHead, ResponseHead, ResponseHeaders};
use crate::codec::http1::body_reader::BodyReader;
use crate::codec::http1::response_head::{self, ReceivedHead};
use crate::net::{Conn, recycle};
use crate::settings::Limits;

/// A request on an HTTP/1 connection, and the response to it.
pub(crate) struct Http1Upstream {
    conn: Conn,
    pub(super) key: PoolKey,
    /// Whether the connection comes from the pool, so that it may turn out to be closed.
    is_reused: bool,
    /// How many requests the connection can carry after this one.
    requests_left: u32,
    /// Whether the response has no body because the request is a HEAD.
    is_head: bool,
    /// Whether the request asks to upgrade the connection.
    is_upgrade: bool,
    /// Whether the request has a body.
    is_upload: bool,
    /// How many bytes had been read from the connection before.
    taken: u64,
    /// What was read and not taken yet.
    buffer: BytesMut,
    /// The head that was read last.
    head: Option<ReceivedHead>,
    /// Its bytes.
    received: Bytes,
    /// How many were read.
    heads: u32,
    body: BodyReader,
}

/// Why the response of an endpoint that sends frames of HTTP/2 cannot be read.
const SPEAKS_HTTP2: &str = "the endpoint speaks only HTTP/2, as a gRPC server does: use a GRPCRoute, or set \
     `appProtocol: kubernetes.io/h2c` on the port of its Service";
/// The largest response head, in bytes.
const MAX_HEAD: usize = 1024 * 1024;
/// How many heads a response may have, interim ones included. A server that says every few seconds that it is still working needs as
/// many for an hour.
const MAX_HEADS: u32 = 1000;

impl Http1Upstream {
    /// Starts an exchange with the head of `request`, which leaves with the first flush of the body writer.
    pub(crate) fn start(
        conn: Conn,
        key: PoolKey,
        is_reused: bool,
        requests_left: u32,
        request: &RequestHead<'_>,
    ) -> (Self, BodyWriter) {
        conn.put(|out| request.write_http1(out));
        let writer =
            BodyWriter::H1 { conn: conn.clone(), framing: request.body, has_trailers: false, is_last: false };
        let upstream = Self {
            taken: conn.bytes_read(),
            conn,
            key,
            is_reused,
            // Some servers take the body of an upgrade for the new protocol or for the next request, even if they decline.
            requests_left: if request.upgrade && request.body != Framing::None { 0 } else { requests_left },
            is_head: request.request.method == Method::HEAD,
            is_upgrade: request.upgrade,
            is_upload: !matches!(request.body, Framing::None | Framing::Length(0)),
            buffer: BytesMut::new(),
            head: None,
            received: Bytes::new(),
            heads: 0,
            body: BodyReader::new(Framing::None),
        };
        (upstream, writer)
    }

    /// Reads the next response head, which may be interim.
    pub(crate) async fn read_head(&mut self) -> Result<(), Fault> {
        if self.heads == MAX_HEADS {
            return Err(Fault::Unreadable("too many interim responses".into()));
        }
        let mut searched = 0;
        let length = loop {
            // A server of HTTP/2 begins with a short frame of the type SETTINGS.
            if self.buffer.starts_with(&[0, 0]) && self.buffer.get(3) == Some(&4) {
                return Err(Fault::Unreadable(SPEAKS_HTTP2.into()));
            }
            let length = response_head::length(&self.buffer, searched);
            searched = self.buffer.len();
            if length.unwrap_or(searched) > MAX_HEAD {
                return Err(Fault::Unreadable("the response headers are too large".into()));
            }
            if let Some(length) = length {
                break length;
            }
            match self.conn.read(&mut self.buffer).await {
                Ok(true) => {}
                Ok(false) => return Err(self.closed(&io::ErrorKind::UnexpectedEof.into())),
                Err(error) => return Err(self.closed(&error)),
            }
        };
        self.received = self.buffer.split_to(length).freeze();
        let head = ReceivedHead::parse(&self.received);
        let head = head.map_err(|error| Fault::Unreadable(format!("invalid response head: {error}")))?;
        let (framing, is_refusal) =
            (head.framing(self.is_head), self.is_upload && head.status.as_u16() >= 400);
        self.body = if is_refusal { BodyReader::of_refusal(framing) } else { BodyReader::new(framing) };
        self.head = Some(head);
        self.heads += 1;
        Ok(())
    }

    /// Returns the fault of a connection that has closed before the end of a response head.
    fn closed(&self, error: &io::Error) -> Fault {
        let is_unanswered = self.conn.bytes_read() == self.taken;
        let fault = match is_unanswered {
            true if self.is_reused => Fault::Stale,
            true if is_handshake_refused(error) => Fault::Tls,
            true => Fault::Upstream,
            false => Fault::Unreadable,
        };
        fault(format!("connection closed before the end of the response headers: {error}"))
    }

    /// Returns the head that was read last.
    pub(crate) fn head(&self) -> ResponseHead<'_> {
        let head = self.head.as_ref().expect("a head was read before it is asked for");
        ResponseHead {
            status: head.status,
            reason: head.reason.as_deref(),
            headers: ResponseHeaders::Lines(&head.headers),
            added: &[],
            route: None,
            received: &self.received,
        }
    }

    /// Returns the connection if the request has asked to upgrade it, with what was read behind the head.
    pub(crate) fn upgraded(&mut self) -> Option<(Conn, BytesMut)> {
        self.is_upgrade.then(|| (self.conn.clone(), std::mem::take(&mut self.buffer)))
    }

    /// Returns whether the head that was read last leaves the connection open.
    pub(super) fn is_persistent(&self) -> bool {
        self.head.as_ref().is_some_and(|head| head.is_persistent)
    }

    /// Returns whether all of the response was read.
    pub(crate) fn is_done(&self) -> bool {
        self.body.is_done()
    }

    /// Reads the next chunk of the response body; `None` at its end. Cancel safe.
    pub(crate) async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        let read = self.body.read(&mut self.buffer, &self.conn).await;
        read.map_err(|error| Fault::Upstream(error.to_string()))
    }

    /// Adapts the size of the next reads to how fast `receiver` takes the body.
    pub(crate) fn keep_pace_with(&mut self, receiver: &Conn) {
        self.body.set_step(self.conn.step_size(receiver));
    }

    /// Takes the trailers, once the body was read.
    pub(crate) fn take_trailers(&mut self) -> Option<HeaderMap> {
        self.body.take_trailers()
    }

    /// Returns the lines of the trailers as they were received.
    pub(crate) fn received_trailers(&self) -> &[u8] {
        self.body.received_trailers()
    }

    /// Makes the end of the exchange reset the connection.
    pub(crate) fn reset_on_close(&self) {
        self.conn.reset_on_close();
    }

    /// Returns the connection to the pool, if it can carry another request: after a whole response, and nothing behind it.
    pub(crate) fn return_to_pool(self, limits: &Limits) {
        let Some(head) = &self.head else { return };
        let is_framed = head.framing(self.is_head) != Framing::UntilClose;
        if !head.is_persistent || !is_framed || !self.body.is_done() || !self.buffer.is_empty() {
            return;
        }
        let keep_alive = match head.has_keep_alive {
            true => KeepAlive::new(head.headers.values("keep-alive")),
            false => KeepAlive::UNLIMITED,
        };
        let requests = keep_alive.requests.min(self.requests_left);
        pool::check_in(self.key, self.conn, KeepAlive { requests, ..keep_alive }, limits);
        // The head refers to the buffer.
        drop((self.head, self.received));
        recycle(self.buffer);
    }
}
