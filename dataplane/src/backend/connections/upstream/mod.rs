//! The backend's side of an exchange, for both protocols.

mod http1;

use bytes::{Bytes, BytesMut};
use http::HeaderMap;

use self::http1::Http1Upstream;
use super::dial::Connection;
use crate::backend::admission::key::PoolKey;
use crate::codec::body::{BodyWriter, Framing};
use crate::codec::fault::Fault;
use crate::codec::headers::{RequestHead, ResponseHead};
use crate::codec::http2::upstream::Http2Upstream;
use crate::codec::is_interim;
use crate::net::Conn;
use crate::settings::Limits;

/// A request that was sent to an endpoint, and the response to it. Boxed like
/// `Downstream`.
pub(crate) enum Upstream {
    H1(Box<Http1Upstream>),
    H2(Box<Http2Upstream>),
}

/// The largest response body that is read although nobody wants it, in bytes.
const MAX_DISCARDED: usize = 64 * 1024;

impl Upstream {
    /// Starts an exchange with the head of `request`. Over HTTP/1, it leaves with the first flush of the body writer.
    pub(crate) fn start(
        connection: Connection,
        request: &RequestHead<'_>,
    ) -> Result<(Self, BodyWriter), Fault> {
        match connection {
            Connection::Http1 { conn, key, connect_time, requests_left, .. } => {
                let is_reused = connect_time.is_none();
                let (upstream, writer) = Http1Upstream::start(conn, key, is_reused, requests_left, request);
                Ok((Self::H1(Box::new(upstream)), writer))
            }
            Connection::Http2 { slot, scheme } => {
                let ended = request.body == Framing::None;
                let (upstream, writer) = Http2Upstream::start(slot, request.to_http2(scheme)?, ended)?;
                Ok((Self::H2(Box::new(upstream)), writer))
            }
        }
    }

    /// Reads the next response head: any number of 1xx, then the final one.
    pub(crate) async fn read_head(&mut self) -> Result<(), Fault> {
        match self {
            Self::H1(upstream) => upstream.read_head().await,
            Self::H2(upstream) => upstream.read_head().await,
        }
    }

    /// Reads the final response head. Ignores those of interim responses.
    pub(crate) async fn read_final_head(&mut self) -> Result<(), Fault> {
        loop {
            self.read_head().await?;
            if !is_interim(self.head().status) {
                return Ok(());
            }
        }
    }

    /// Returns the head that was read last.
    pub(crate) fn head(&self) -> ResponseHead<'_> {
        match self {
            Self::H1(upstream) => upstream.head(),
            Self::H2(upstream) => upstream.head(),
        }
    }

    /// Returns whether this is an HTTP/1 connection that the endpoint keeps open after the response.
    pub(super) fn is_persistent(&self) -> bool {
        matches!(self, Self::H1(upstream) if upstream.is_persistent())
    }

    /// Returns the key under which the connection returns to the pool; `None` for a shared one.
    pub(super) fn pool_key(&mut self) -> Option<&mut PoolKey> {
        match self {
            Self::H1(upstream) => Some(&mut upstream.key),
            Self::H2(_) => None,
        }
    }

    /// Returns the connection if the request has asked to upgrade it, with what was read of the new protocol. Has to be called
    /// once, after the head of the 101.
    pub(crate) fn upgraded(&mut self) -> Option<(Conn, BytesMut)> {
        match self {
            Self::H1(upstream) => upstream.upgraded(),
            Self::H2(_) => None,
        }
    }

    /// Returns whether all of the response was read.
    pub(crate) fn is_done(&self) -> bool {
        match self {
            Self::H1(upstream) => upstream.is_done(),
            Self::H2(upstream) => upstream.is_done(),
        }
    }

    /// Reads the next chunk of the response body; `None` at its end. Cancel safe.
    pub(crate) async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        match self {
            Self::H1(upstream) => upstream.read_body().await,
            Self::H2(upstream) => upstream.read_body().await,
        }
    }

    /// Adapts the size of the next chunks to how fast `writer` sends them. HTTP/2 and HTTP/3 have flow control for that.
    pub(crate) fn keep_pace_with(&mut self, writer: &BodyWriter) {
        if let (Self::H1(upstream), BodyWriter::H1 { conn, .. }) = (self, writer) {
            upstream.keep_pace_with(conn);
        }
    }

    /// Reads the trailers.
    pub(crate) async fn read_trailers(&mut self) -> Result<Option<HeaderMap>, Fault> {
        match self {
            Self::H1(upstream) => Ok(upstream.take_trailers()),
            Self::H2(upstream) => upstream.read_trailers().await,
        }
    }

    /// Returns the lines of the trailers as an HTTP/1 endpoint has sent them, for the case of their names.
    pub(crate) fn received_trailers(&self) -> &[u8] {
        match self {
            Self::H1(upstream) => upstream.received_trailers(),
            Self::H2(_) => &[],
        }
    }

    /// Reads the rest of a response that nobody wants, so that the connection can be used again. Gives up if it is longer
    /// than [`MAX_DISCARDED`], at once if the response says so.
    pub(crate) async fn discard(mut self, limits: &Limits) -> Result<(), Fault> {
        let announced = self.head().headers.length().and_then(|length| usize::try_from(length).ok());
        let (mut read, mut expected) = (0, announced.unwrap_or(0));
        while !self.is_done() {
            if expected > MAX_DISCARDED {
                return Err(Fault::Upstream("the response is too large to be discarded".into()));
            }
            let Some(chunk) = self.read_body().await? else { break };
            read += chunk.len();
            expected = expected.max(read);
        }
        self.return_to_pool(limits);
        Ok(())
    }

    /// Ends an exchange whose client has reset its stream. Over HTTP/1, that takes a connection each time, which is reset as well:
    /// closed by us, it would take up its port for another minute (TIME_WAIT).
    pub(crate) fn cancel(&self) {
        if let Self::H1(upstream) = self {
            upstream.reset_on_close();
        }
    }

    /// Returns the connection of a complete exchange to the pool, if it can carry another one.
    pub(crate) fn return_to_pool(self, limits: &Limits) {
        if let Self::H1(upstream) = self {
            upstream.return_to_pool(limits);
        }
    }
}
