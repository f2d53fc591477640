//! One gRPC stream to a picker: sends messages while it waits for replies, and limits how much the picker may send.

use std::future::poll_fn;
use std::pin::pin;
use std::task::{Context, Poll};

use bytes::{Buf as _, Bytes, BytesMut};
use http::HeaderMap;
use prost::Message as _;
use tokio::sync::{OwnedSemaphorePermit, mpsc};

use super::messages::{ProcessingRequest, ProcessingResponse};
use crate::backend::upstream::Upstream;
use crate::backend::{Connection, InFlight};
use crate::codec::body::{BodyWriter, Framing};
use crate::codec::fault::Fault;
use crate::codec::headers::RequestHead;
use crate::codec::http2::grpc;
use crate::filters::callout::grpc_head;
use crate::telemetry::grpc::{grpc_status, status_name};

/// An open stream. Dropping it cancels the call.
pub(in crate::http::proxy::models) struct Stream {
    upstream: Upstream,
    has_head: bool,
    sending: Sending,
    /// `None` once another task has it.
    outbox: Option<Outbox>,
    inbox: Inbox,
    _endpoint: InFlight,
}

/// Takes messages for the picker. The stream's sending side ends when it is dropped.
pub(super) struct Outbox(mpsc::UnboundedSender<Queued>);

/// A message, with its part of the memory that may wait for the picker.
type Queued = (ProcessingRequest, Option<OwnedSemaphorePermit>);

struct Sending {
    writer: BodyWriter,
    queue: mpsc::UnboundedReceiver<Queued>,
    has_ended: bool,
    bytes: usize,
}

/// The bytes that a picker has sent, until they make a message.
#[derive(Default)]
pub(super) struct Inbox {
    unread: BytesMut,
    /// All bytes so far.
    bytes: usize,
}

const PATH: &str = "/envoy.service.ext_proc.v3.ExternalProcessor/Process";
/// A picker may send twice as many bytes as it was sent, and so many more.
const SPARE_BYTES: usize = 64 * 1024;

impl Stream {
    /// Begins a call about a request with these headers.
    pub(super) fn open(
        connection: Connection,
        endpoint: InFlight,
        host: &str,
        request: &HeaderMap,
    ) -> Result<Self, Fault> {
        let head = grpc_head(request);
        let (upstream, writer) =
            Upstream::start(connection, &RequestHead::new(&head, host, PATH, Framing::Chunked, None))?;
        let (outbox, queue) = mpsc::unbounded_channel();
        let sending = Sending { writer, queue, has_ended: false, bytes: 0 };
        let (outbox, inbox) = (Some(Outbox(outbox)), Inbox::default());
        Ok(Self { upstream, has_head: false, sending, outbox, inbox, _endpoint: endpoint })
    }

    /// Queues a message, which leaves while [`Self::next`] waits.
    pub(super) fn send(&self, message: ProcessingRequest) {
        if let Some(outbox) = &self.outbox {
            outbox.send(message, None);
        }
    }

    /// Hands over the sending of messages.
    pub(super) fn take_outbox(&mut self) -> Option<Outbox> {
        self.outbox.take()
    }

    /// Sends what is queued, and discards all replies, until the call ends or the picker has sent too much.
    pub(super) async fn drain(mut self) {
        loop {
            self.inbox.unread = BytesMut::new();
            if self.receive().await.is_err() {
                return;
            }
        }
    }

    /// Returns the next reply. Fails if the call has ended. Cancel safe.
    pub(super) async fn next(&mut self) -> Result<ProcessingResponse, Fault> {
        loop {
            if let Some(reply) = self.inbox.next().map_err(|cause| Fault::Upstream(cause.into()))? {
                return Ok(reply);
            }
            self.receive().await?;
        }
    }

    /// Sends what is queued, until the picker has sent more bytes.
    async fn receive(&mut self) -> Result<(), Fault> {
        let mut reading = pin!(read(&mut self.upstream, &mut self.has_head));
        let chunk = poll_fn(|cx| {
            self.sending.poll(cx);
            reading.as_mut().poll(cx)
        });
        let chunk = chunk.await?;
        self.inbox.add(&chunk, self.sending.bytes).map_err(|cause| Fault::Upstream(cause.into()))
    }
}

/// Reads the next bytes of the replies. Cancel safe.
async fn read(upstream: &mut Upstream, has_head: &mut bool) -> Result<Bytes, Fault> {
    if !*has_head {
        upstream.read_final_head().await?;
        *has_head = true;
    }
    if let Some(chunk) = upstream.read_body().await? {
        return Ok(chunk);
    }
    let trailers = upstream.read_trailers().await?;
    // The picker's own message may quote the prompt.
    let status = grpc_status(trailers.as_ref().unwrap_or_else(|| upstream.head().headers.map()));
    Err(Fault::Upstream(format!("it ended the call with the gRPC status {}", status_name(status))))
}

impl Outbox {
    pub(super) fn send(&self, message: ProcessingRequest, room: Option<OwnedSemaphorePermit>) {
        // A picker that has gone needs no more messages.
        let _ = self.0.send((message, room));
    }
}

impl Sending {
    /// Sends as much as the picker takes. If it takes no more, the reading side tells why.
    fn poll(&mut self, cx: &mut Context<'_>) {
        while matches!(self.writer.poll_flush(cx), Poll::Ready(Ok(())))
            && !self.has_ended
            && let Poll::Ready(queued) = self.queue.poll_recv(cx)
        {
            self.has_ended = queued.is_none();
            // Neither fails over HTTP/2.
            let _ = match queued.map(|(message, _)| grpc::encode(&message)) {
                Some(bytes) => {
                    self.bytes += bytes.len();
                    self.writer.write(bytes)
                }
                None => self.writer.finish(None),
            };
        }
    }
}

impl Inbox {
    /// Adds bytes of a picker that was `sent` so many. Fails if it has sent too many.
    pub(super) fn add(&mut self, chunk: &[u8], sent: usize) -> Result<(), &'static str> {
        self.bytes += chunk.len();
        if self.bytes > 2 * sent + SPARE_BYTES {
            return Err("it sent too much");
        }
        self.unread.extend_from_slice(chunk);
        Ok(())
    }

    /// Returns the next reply, if all of it has arrived. Fails if it is no reply.
    pub(super) fn next(&mut self) -> Result<Option<ProcessingResponse>, &'static str> {
        const INVALID: &str = "it sent no valid message";
        let Some((&[is_compressed, ref length @ ..], rest)) =
            self.unread.split_first_chunk::<{ grpc::PREFIX }>()
        else {
            return Ok(None);
        };
        let length = u32::from_be_bytes(*length) as usize;
        if is_compressed != 0 {
            return Err(INVALID);
        }
        if rest.len() < length {
            return Ok(None);
        }
        self.unread.advance(grpc::PREFIX);
        ProcessingResponse::decode(self.unread.split_to(length).freeze()).map(Some).map_err(|_| INVALID)
    }
}
