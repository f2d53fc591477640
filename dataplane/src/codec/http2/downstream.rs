//! A request on a stream of an HTTP/2 connection.

use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Waker};

use bytes::Bytes;
use h2::server::SendResponse;
use h2::{Reason, RecvStream};
use http::{Request, header};
use pingora::protocols::http::date::get_cached_date;

use super::body::{OpenBodies, ReceivedBody};
use crate::codec::RequestHeader;
use crate::codec::body::BodyWriter;
use crate::codec::fault::Fault;
use crate::codec::headers::ResponseHead;
use crate::codec::headers::section::{FIELD_OVERHEAD, check, stand_in};
use crate::codec::transform::BodyTransform;

/// A request whose head was read, and the way to respond to it.
#[repr(C)]
pub(crate) struct Http2Downstream {
    pub(crate) request: RequestHeader,
    pub(crate) has_body: bool,
    /// What changes the body, if anything does.
    pub(crate) transform: Option<Box<dyn BodyTransform>>,
    pub(crate) response_started: bool,
    /// Whether the head was all of the response.
    ended: bool,
    body: ReceivedBody,
    response: SendResponse<Bytes>,
    /// The size of all interim responses so far, in bytes.
    interim_size: usize,
}

/// The limit on that size. Flow control does not apply to heads, so they would pile up for a client that does not read.
const MAX_INTERIM_SIZE: usize = 32 * 1024;
/// The bytes that an interim response counts for besides its fields.
const HEAD_OVERHEAD: usize = 128;

impl Http2Downstream {
    /// Accepts a request. Its head is a [stand-in](crate::codec::refused) if it has more than `head_limit` bytes, has an empty length
    /// or does not name exactly one host (RFC 9113 section 8.3.1). h2 has refused other invalid lengths, and paths with spaces or
    /// control characters.
    pub(crate) fn accept(
        request: Request<RecvStream>,
        response: SendResponse<Bytes>,
        bodies: &Arc<OpenBodies>,
        head_limit: u32,
    ) -> Self {
        let (mut head, body) = request.into_parts();
        let checked = check(&mut head, head_limit);
        let body = ReceivedBody::new(body, bodies);
        let has_body =
            !body.is_done() && head.headers.get(header::CONTENT_LENGTH).is_none_or(|length| length != "0");
        Self {
            request: match checked {
                Ok(()) => head.into(),
                Err(fault) => stand_in(&head, fault),
            },
            has_body,
            transform: None,
            response_started: false,
            ended: false,
            body,
            response,
            interim_size: 0,
        }
    }

    /// Reads the next chunk of the body, and lets the client send as much again; `None` at its end.
    pub(crate) async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        self.body.read().await.map_err(|_| Fault::ClientGone)
    }

    /// Returns whether the client may send more of the request, or has sent more than was read.
    #[inline]
    pub(crate) fn has_unread_body(&self) -> bool {
        self.has_body && !self.body.is_done()
    }

    /// Discards the rest of the body, until it ends or the stream is reset.
    pub(crate) async fn discard_body(&mut self) {
        while let Ok(Some(_)) = self.body.read().await {}
    }

    /// Returns whether the stream was reset before it was accepted.
    pub(crate) fn is_reset(&mut self) -> bool {
        self.response.poll_reset(&mut Context::from_waker(Waker::noop())).is_ready()
    }

    /// Resolves when the client has reset the stream, or has left. Once the response has begun, only its writer finds out.
    pub(crate) async fn closed(&mut self) {
        match self.response_started {
            false => drop(poll_fn(|cx| self.response.poll_reset(cx)).await),
            true => std::future::pending().await,
        }
    }

    /// Sends a 1xx response, unless there have been too many.
    pub(crate) fn interim(&mut self, interim: &ResponseHead<'_>) -> Result<(), Fault> {
        let head = interim.to_http2(true);
        let fields =
            head.headers().iter().map(|(name, value)| name.as_str().len() + value.len() + FIELD_OVERHEAD);
        self.interim_size += HEAD_OVERHEAD + fields.sum::<usize>();
        if self.interim_size > MAX_INTERIM_SIZE {
            return Ok(());
        }
        self.response.send_informational(head).map_err(|_| Fault::ClientGone)
    }

    /// Sends the response head, and returns the writer for the body.
    pub(crate) fn respond(
        &mut self,
        response: &ResponseHead<'_>,
        head_only: bool,
        ended: bool,
    ) -> Result<BodyWriter, Fault> {
        let ended = ended || response.is_bodiless(head_only);
        let mut head = response.to_http2(head_only);
        head.headers_mut().entry(header::DATE).or_insert_with(get_cached_date);
        let stream = self.response.send_response(head, ended).map_err(|_| Fault::ClientGone)?;
        (self.response_started, self.ended) = (true, ended);
        Ok(BodyWriter::h2(stream, ended))
    }

    /// Resets the stream, unless that would take back a complete response.
    pub(crate) fn reset(&mut self, reason: Reason) {
        if !self.ended {
            self.response.send_reset(reason);
        }
    }
}
