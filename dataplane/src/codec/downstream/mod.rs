//! The client's side of an exchange, for all versions of HTTP.

mod detached;

use std::future::poll_fn;

use bytes::{Bytes, BytesMut};
use http::{HeaderMap, Method, StatusCode, Version, header};

pub(crate) use self::detached::{Awaited, Detached, Interim};
use super::RequestHeader;
use super::body::{BodyWriter, Framing};
use super::fault::Fault;
use super::headers::{ResponseHead, expects_continue};
use super::http1::downstream::Http1Downstream;
use super::http2::downstream::Http2Downstream;
use super::http3::downstream::Http3Downstream;
use super::transform::BodyTransform;
use crate::net::Conn;
use crate::telemetry::grpc::is_grpc;
use crate::telemetry::observation::Observation;

/// A request whose head was read, and the way to respond to it. Boxed, because all are large and are moved often.
/// Each has `repr(C)` and begins with its head, so that finding the head takes no branch.
pub(crate) enum Downstream {
    H1(Box<Http1Downstream>),
    H2(Box<Http2Downstream>),
    H3(Box<Http3Downstream>),
    /// A fetch of the cache.
    Detached(Box<Detached>),
}

impl Downstream {
    pub(crate) fn request(&self) -> &RequestHeader {
        match self {
            Self::H1(downstream) => &downstream.request,
            Self::H2(downstream) => &downstream.request,
            Self::H3(downstream) => &downstream.request,
            Self::Detached(downstream) => &downstream.request,
        }
    }

    pub(crate) fn request_mut(&mut self) -> &mut RequestHeader {
        match self {
            Self::H1(downstream) => &mut downstream.request,
            Self::H2(downstream) => &mut downstream.request,
            Self::H3(downstream) => &mut downstream.request,
            Self::Detached(downstream) => &mut downstream.request,
        }
    }

    /// Returns whether the request can have an [`Observation`], at less cost than looking for it.
    #[inline]
    pub(crate) fn may_be_observed(&self) -> bool {
        !self.request().extensions.is_empty()
    }

    /// Returns the observation of the request, if it has one.
    pub(crate) fn observation(&mut self) -> Option<&mut Observation> {
        self.request_mut().extensions_mut().get_mut()
    }

    #[inline(never)]
    fn observe_response(&mut self, response: &ResponseHead<'_>, head_only: bool, ended: bool) {
        let Some(observation) = self.observation() else { return };
        let mut head = Vec::new();
        response.write_http1(response.framing(head_only, false, ended), None, &mut head);
        observation.response_head_bytes = head.len() as u64;
        if observation.reads_response() {
            observation.response_headers = response.headers.to_map();
        }
    }

    /// Returns whether the request announces a body.
    pub(crate) fn has_body(&self) -> bool {
        match self {
            Self::H1(downstream) => downstream.framing != Framing::None,
            Self::H2(downstream) => downstream.has_body,
            Self::H3(downstream) => downstream.has_body,
            Self::Detached(_) => false,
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

    /// Returns whether the request is a gRPC call. gRPC needs HTTP/2 or HTTP/3, and POST.
    pub(crate) fn is_grpc_call(&self) -> bool {
        let request = self.request();
        request.version >= Version::HTTP_2 && request.method == Method::POST && is_grpc(&request.headers)
    }

    /// Returns whether the client waits for a 100 (Continue) before it sends its body.
    pub(crate) fn expects_continue(&self) -> bool {
        expects_continue(self.request())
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
        !matches!(self, Self::H1(_))
    }

    /// Returns whether 1xx responses can be sent. HTTP/1.0 does not have them.
    pub(crate) fn accepts_interim(&self) -> bool {
        self.request().version != Version::HTTP_10
    }

    /// Returns the connection if it can become a tunnel.
    pub(crate) fn upgradable(&self) -> Option<&Conn> {
        match self {
            Self::H1(downstream) if !downstream.pipelined => Some(&downstream.conn),
            Self::H1(_) | Self::H2(_) | Self::H3(_) | Self::Detached(_) => None,
        }
    }

    /// Reads the next chunk of the request body; `None` at its end.
    pub(crate) async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        match self.transform() {
            None => self.read_as_sent().await,
            // Boxed: few requests have a transform.
            Some(_) => Box::pin(self.read_transformed()).await,
        }
    }

    /// Has the request body pass a transform, so that its length is no longer known. Nothing of it may have been read.
    pub(crate) fn transform_body(&mut self, transform: Box<dyn BodyTransform>) {
        *self.transform() = Some(transform);
        self.forget_length();
    }

    /// Makes the request body one of unknown length, because backends get other bytes than the client sends.
    pub(crate) fn forget_length(&mut self) {
        self.request_mut().remove_header(&header::CONTENT_LENGTH);
        if let Self::H1(downstream) = self
            && downstream.framing != Framing::None
        {
            downstream.framing = Framing::Chunked;
        }
    }

    /// Gives the request body a known length, because all of it has been read.
    pub(crate) fn set_length(&mut self, length: u64) {
        match self {
            Self::H1(downstream) => downstream.framing = Framing::Length(length),
            // Inserting fails only for invalid names and values.
            Self::H2(_) | Self::H3(_) | Self::Detached(_) => {
                _ = self.request_mut().insert_header(header::CONTENT_LENGTH, length)
            }
        }
    }

    fn transform(&mut self) -> &mut Option<Box<dyn BodyTransform>> {
        match self {
            Self::H1(downstream) => &mut downstream.transform,
            Self::H2(downstream) => &mut downstream.transform,
            Self::H3(downstream) => &mut downstream.transform,
            Self::Detached(downstream) => &mut downstream.transform,
        }
    }

    /// Reads until the transform returns something. Cancel safe, since the transform holds all that was read.
    async fn read_transformed(&mut self) -> Result<Option<Bytes>, Fault> {
        loop {
            let chunk = self.read_as_sent().await?;
            let slot = self.transform();
            let Some(transform) = slot else { return Ok(chunk) };
            let Some(chunk) = chunk else {
                let last = transform.finish(&mut None)?;
                *slot = None;
                return Ok(Some(last).filter(|last| !last.is_empty()));
            };
            let changed = transform.write(chunk)?;
            if !changed.is_empty() {
                return Ok(Some(changed));
            }
        }
    }

    async fn read_as_sent(&mut self) -> Result<Option<Bytes>, Fault> {
        match self {
            Self::H1(downstream) => downstream.read_body().await,
            Self::H2(downstream) => downstream.read_body().await,
            Self::H3(downstream) => poll_fn(|cx| downstream.poll_body(cx)).await,
            Self::Detached(_) => Ok(None),
        }
    }

    /// Resolves when the client has disconnected. Once a response over HTTP/2 has begun, only its writer finds out.
    pub(crate) async fn closed(&mut self) {
        match self {
            Self::H1(downstream) => downstream.conn.closed().await,
            Self::H2(downstream) => downstream.closed().await,
            Self::H3(downstream) => poll_fn(|cx| downstream.poll_closed(cx)).await,
            Self::Detached(downstream) => poll_fn(|cx| downstream.wanted.poll_closed(cx)).await,
        }
    }

    /// Waits like [`Self::closed`] while nothing reads the body, so that the client may have left behind it.
    pub(crate) async fn abandoned(&mut self) {
        match self {
            Self::H1(downstream) => downstream.conn.abandoned().await,
            Self::H2(downstream) => downstream.closed().await,
            Self::H3(downstream) => poll_fn(|cx| downstream.poll_closed(cx)).await,
            Self::Detached(downstream) => poll_fn(|cx| downstream.wanted.poll_closed(cx)).await,
        }
    }

    /// Returns whether an HTTP/1 client has left, which [`Self::abandoned`] may take a second to notice.
    pub(crate) fn is_abandoned(&self) -> bool {
        matches!(self, Self::H1(downstream) if downstream.conn.has_peer_closed())
    }

    /// Sends a 1xx response. After a 100 (Continue), the client expects no other, whoever gets the request next.
    pub(crate) async fn interim(&mut self, interim: &ResponseHead<'_>) -> Result<(), Fault> {
        if interim.status == StatusCode::CONTINUE {
            self.request_mut().remove_header(&header::EXPECT);
        }
        match self {
            Self::H1(downstream) => downstream.interim(interim).await,
            Self::H2(downstream) => downstream.interim(interim),
            Self::H3(downstream) => Box::pin(downstream.interim(interim)).await,
            Self::Detached(downstream) => {
                downstream.interim(interim);
                Ok(())
            }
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
        if self.may_be_observed() {
            self.observe_response(response, head_only, ended);
        }
        match self {
            Self::H1(downstream) => Ok(downstream.respond(response, head_only, ended, closing)),
            Self::H2(downstream) => downstream.respond(response, head_only, ended),
            Self::H3(downstream) => Ok(downstream.respond(response, head_only, ended)),
            Self::Detached(_) => Err(Fault::ClientGone),
        }
    }

    /// Writes the response head that turns the connection into a tunnel. Returns what was read behind the request.
    pub(crate) fn switch_protocols(&mut self, response: &ResponseHead<'_>) -> BytesMut {
        match self {
            Self::H1(downstream) => downstream.switch_protocols(response),
            Self::H2(_) | Self::H3(_) | Self::Detached(_) => BytesMut::new(),
        }
    }

    /// Returns whether a response head has been written, so that no other can follow.
    pub(crate) fn is_response_started(&self) -> bool {
        match self {
            Self::H1(downstream) => downstream.response_started,
            Self::H2(downstream) => downstream.response_started,
            Self::H3(downstream) => downstream.response_started,
            Self::Detached(_) => false,
        }
    }

    /// Ends a response that cannot be completed, so that the client does not mistake it for a whole one. A stream is reset
    /// with `code`, or with its counterpart in HTTP/3.
    pub(crate) fn abort(&mut self, code: h2::Reason) {
        match self {
            Self::H1(downstream) => downstream.abort(),
            Self::H2(downstream) => downstream.reset(code),
            Self::H3(downstream) => downstream.reset(code),
            Self::Detached(_) => {}
        }
    }

    /// Closes the connection after this request.
    pub(crate) fn disable_keep_alive(&mut self) {
        if let Self::H1(downstream) = self {
            downstream.keep_alive = false;
        }
    }
}
