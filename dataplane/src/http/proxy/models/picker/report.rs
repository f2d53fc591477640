//! Tells a picker about the response, from which it learns that the request has ended and how many tokens it took.
//!
//! The picker gets a copy of the body. A slow picker so delays no token, and one that fails breaks no response.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, StatusCode};
use tokio::sync::{Semaphore, oneshot};
use tokio::time::{sleep, timeout};

use super::changes::Changes;
use super::messages::processing_request::Request as Part;
use super::messages::processing_response::Response;
use super::messages::value::Kind;
use super::messages::{HttpBody, ProcessingRequest};
use super::request::{http_headers, message, metadata};
use super::stream::{Outbox, Stream};

/// The rest of a call, which a task of its own carries on.
pub(in crate::http::proxy::models) struct Report {
    outbox: Outbox,
    /// The bytes that may still wait for the picker.
    room: Arc<Semaphore>,
    /// Tells the task that the response has ended.
    _is_open: oneshot::Sender<()>,
}

/// How long the head of a response waits for the picker's changes, and how long the call may outlast the response.
const REPORT_TIMEOUT: Duration = Duration::from_secs(1);
/// The bytes of a response that may wait for the picker. It misses the rest of a response that gets further ahead.
const MAX_BACKLOG: usize = 1024 * 1024;

impl Report {
    /// Tells the head and the endpoint that has served it. Returns the headers for the client, unless the picker has failed.
    pub(in crate::http::proxy::models) async fn begin(
        mut stream: Stream,
        status: StatusCode,
        mut headers: HeaderMap,
        is_last: bool,
        endpoint: SocketAddr,
    ) -> Option<(Self, HeaderMap)> {
        let served = metadata(
            "envoy.lb",
            "x-gateway-destination-endpoint-served",
            Kind::StringValue(endpoint.to_string()),
        );
        let head = Part::ResponseHeaders(http_headers(&[(":status", status.as_str())], &headers, is_last));
        stream.send(ProcessingRequest { metadata_context: Some(served), ..message(head) });
        let reply = timeout(REPORT_TIMEOUT, stream.next()).await.ok()?.ok()?;
        let Response::ResponseHeaders(reply) = reply.response? else { return None };
        let mut changes = Changes::default();
        changes.add(reply.response.unwrap_or_default().header_mutation).ok()?;
        changes.apply_to_response(&mut headers);
        let (outbox, (is_open, ended)) = (stream.take_outbox()?, oneshot::channel());
        tokio::spawn(async move {
            tokio::select! {
                () = stream.drain() => {}
                () = async { _ = ended.await; sleep(REPORT_TIMEOUT).await } => {}
            }
        });
        Some((Self { outbox, room: Arc::new(Semaphore::new(MAX_BACKLOG)), _is_open: is_open }, headers))
    }

    /// Sends a copy of a part of the body. Returns `false` if the picker is too far behind.
    pub(in crate::http::proxy::models) fn copy(&self, chunk: &[u8], end_of_stream: bool) -> bool {
        let size = u32::try_from(chunk.len() + size_of::<ProcessingRequest>()).unwrap_or(u32::MAX);
        let Ok(room) = Arc::clone(&self.room).try_acquire_many_owned(size) else { return false };
        let body = HttpBody { body: Bytes::copy_from_slice(chunk), end_of_stream };
        self.outbox.send(message(Part::ResponseBody(body)), Some(room));
        true
    }
}
