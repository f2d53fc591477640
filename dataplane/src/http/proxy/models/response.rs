//! Watches the response of a model server pass: times its first byte, and gives the picker a copy.

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use http::HeaderMap;
use tokio::time::Instant;

use super::picker::{Report, Stream};
use crate::backend::upstream::Upstream;
use crate::codec::fault::Fault;
use crate::codec::headers::{ResponseHead, ResponseHeaders};
use crate::http::proxy::source::ResponseSource;
use crate::telemetry::metrics::Metrics;

/// What is still to do when the response arrives.
pub(in crate::http::proxy) struct ModelResponse {
    backend: Arc<str>,
    /// When the request began; `None` after the first byte of the body.
    began: Option<Instant>,
    /// The stream to the picker, until it has been told the head.
    stream: Option<Stream>,
    report: Option<Report>,
    /// The headers, if the picker has changed them.
    headers: Option<HeaderMap>,
}

/// The response on its way to the client.
struct Watched<'a> {
    upstream: &'a mut Upstream,
    response: Box<ModelResponse>,
    metrics: &'a Metrics,
}

impl ModelResponse {
    pub(super) fn new(backend: Arc<str>, began: Instant, stream: Option<Stream>) -> Self {
        Self { backend, began: Some(began), stream, report: None, headers: None }
    }

    /// Tells the picker the head of the response, and which endpoint has served it. The response does not depend on the picker.
    pub(in crate::http::proxy) async fn report_head(
        &mut self,
        upstream: &mut Upstream,
        endpoint: SocketAddr,
    ) {
        let Some(stream) = self.stream.take() else { return };
        let (status, headers) = (upstream.head().status, upstream.head().headers.to_map());
        (self.report, self.headers) =
            Report::begin(stream, status, headers, upstream.is_done(), endpoint).await.unzip();
    }

    /// Returns the response for the client.
    pub(in crate::http::proxy) fn watch<'a>(
        self: Box<Self>,
        upstream: &'a mut Upstream,
        metrics: &'a Metrics,
    ) -> impl ResponseSource + 'a {
        Watched { upstream, response: self, metrics }
    }
}

impl ResponseSource for Watched<'_> {
    fn head(&self) -> ResponseHead<'_> {
        let head = self.upstream.head();
        ResponseHead {
            headers: self.response.headers.as_ref().map_or(head.headers, ResponseHeaders::Map),
            ..head
        }
    }

    fn is_done(&self) -> bool {
        self.upstream.is_done()
    }

    async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        let chunk = self.upstream.read_body().await?;
        // A server sends the head of a stream at once, and the body begins with the first token.
        if let Some(began) = self.response.began.take().filter(|_| self.upstream.head().status.is_success()) {
            self.metrics.first_byte(&self.response.backend, began.elapsed());
        }
        let is_last = chunk.is_none() || self.upstream.is_done();
        self.response
            .report
            .take_if(|report| !report.copy(chunk.as_deref().unwrap_or_default(), is_last) || is_last);
        Ok(chunk)
    }

    async fn read_trailers(&mut self) -> Result<Option<HeaderMap>, Fault> {
        self.upstream.read_trailers().await
    }

    fn received_trailers(&self) -> &[u8] {
        self.upstream.received_trailers()
    }
}
