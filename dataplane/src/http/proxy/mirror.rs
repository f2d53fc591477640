//! Request mirroring: copies of requests go to a second backend, whose responses are ignored.

use std::cell::Cell;
use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;
use http::StatusCode;
use postern_config::AppProtocol;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};

use crate::backend::upstream::Upstream;
use crate::backend::{self, Backend, InFlight};
use crate::codec::RequestHeader;
use crate::codec::body::Framing;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::headers::RequestHead;
use crate::codec::target::Rewrites;
use crate::filters::MirrorTarget;
use crate::http::context::ConnectionContext;
use crate::state::State;
use crate::telemetry::traces::TraceHeaders;
use crate::telemetry::traces::request::{ClientSpan, RequestTrace};

/// A copy of a request, ready to be sent.
struct MirroredRequest {
    /// With the forwarding headers.
    head: RequestHeader,
    host: String,
    path_and_query: String,
    framing: Framing,
    backend: Arc<Backend>,
    slot: Slot,
    protocol: AppProtocol,
    /// The client whose request is copied.
    context: Arc<ConnectionContext>,
    span: ClientSpan,
    trace: Option<TraceHeaders>,
}

/// The way of the body to a mirrored request. Dropped before its end, it aborts the request.
pub(super) struct MirrorBody(mpsc::Sender<Part>);

enum Part {
    Chunk(Bytes),
    End,
}

/// Chunks of a body that wait for a mirror. One that is slower than the backend gets no more.
const MAX_CHUNKS: usize = 8;
/// Mirrored requests under way, for each worker. Those beyond are not sent.
const MAX_IN_FLIGHT: usize = 128;

/// Starts to send copies of a request in the background. Returns the ways for its body.
pub(super) fn start(
    targets: &[MirrorTarget],
    rewrites: &Rewrites,
    downstream: &mut Downstream,
    state: &State,
    context: &Arc<ConnectionContext>,
    trace: &RequestTrace,
) -> Vec<MirrorBody> {
    let slot = |target: &MirrorTarget| Some((*target, Slot::take(state.backend(target.backend))?));
    let taken: Vec<_> = targets.iter().filter_map(slot).collect();
    context.shared.metrics.mirrors_skipped(targets.len() - taken.len());
    if taken.is_empty() {
        return Vec::new();
    }
    let framing = downstream.framing();
    let mut head = downstream.request().clone();
    if let Some(forwarding) = rewrites.forwarding(&context.forwarding) {
        forwarding.insert_into(&mut head);
    }
    let copy = |(target, slot): (MirrorTarget, Slot)| {
        let backend = state.backend(target.backend);
        let path = rewrites.path_and_query.as_deref();
        let (span, trace) = trace.client_span(&head, path, backend.callee(&slot.0));
        MirroredRequest {
            host: rewrites.host(&head).to_owned(),
            path_and_query: rewrites.path_and_query(&head).to_owned(),
            span,
            trace,
            head: head.clone(),
            framing,
            backend: Arc::clone(backend),
            slot,
            protocol: target.protocol,
            context: Arc::clone(context),
        }
    };
    taken.into_iter().map(|taken| copy(taken).start()).collect()
}

thread_local! {
    static IN_FLIGHT: Cell<usize> = const { Cell::new(0) };
}

/// Counts a mirrored request as long as it lives, and has the endpoint that gets it.
struct Slot(InFlight);

impl Slot {
    /// Returns `None` if too many mirrored requests are under way, or the endpoint has just refused a connection, or costs too many: that
    /// for each request would slow down the others.
    fn take(backend: &Backend) -> Option<Self> {
        let count = IN_FLIGHT.get();
        if count >= MAX_IN_FLIGHT {
            return None;
        }
        let endpoint =
            backend.choose(&[]).filter(|it| !it.has_just_failed() && !it.is_cut_off_too_often())?;
        IN_FLIGHT.set(count + 1);
        Some(Self(endpoint))
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        IN_FLIGHT.set(IN_FLIGHT.get() - 1);
    }
}

impl MirrorBody {
    /// Passes a chunk on. Returns false if the mirror is gone or too slow.
    pub(super) fn write(&self, chunk: &Bytes) -> bool {
        self.0.try_send(Part::Chunk(chunk.clone())).is_ok()
    }

    /// Ends the body.
    pub(super) fn finish(self) {
        // A mirror that is gone or too slow is aborted.
        let _ = self.0.try_send(Part::End);
    }
}

impl MirroredRequest {
    /// Sends the request in the background. Returns the way for its body.
    fn start(mut self) -> MirrorBody {
        let (sender, mut parts) = mpsc::channel(MAX_CHUNKS);
        tokio::spawn(async move {
            let deadlines = Deadlines::new();
            let idle = self.context.limits().idle;
            deadlines.start(Instant::now(), None, idle);
            let timer = pin!(sleep(idle));
            let outcome = tokio::select! {
                outcome = self.send(&mut parts, &deadlines) => outcome,
                _ = deadlines.expired(timer) => Err(Fault::Idle),
            };
            self.span.answered(outcome.as_ref().copied().map_err(Fault::reason));
            self.span.end(outcome.as_ref().map_err(Fault::reason));
            if let Err(fault) = outcome {
                let (backend, reason) = (&*self.backend.name, fault.reason());
                tracing::debug!(backend, reason, cause = fault.cause(), "mirrored request failed");
            }
        });
        MirrorBody(sender)
    }

    /// Returns the status of the response, once all of it was read.
    async fn send(
        &self,
        parts: &mut mpsc::Receiver<Part>,
        deadlines: &Deadlines,
    ) -> Result<StatusCode, Fault> {
        let connection =
            backend::connect(&self.backend, &self.slot.0, self.protocol, false, self.context.caller())
                .await?;
        let head =
            RequestHead::new(&self.head, &self.host, &self.path_and_query, self.framing, self.trace.as_ref());
        let (mut upstream, mut writer) = Upstream::start(connection, &head)?;
        let closed = |_| Fault::Upstream("closed while the request was sent".into());
        loop {
            writer.flush(deadlines).await.map_err(closed)?;
            deadlines.record_activity();
            if self.framing == Framing::None {
                break;
            }
            match parts.recv().await {
                Some(Part::Chunk(chunk)) => writer.write(chunk).map_err(closed)?,
                Some(Part::End) => {
                    writer.finish(None).map_err(closed)?;
                    writer.flush(deadlines).await.map_err(closed)?;
                    break;
                }
                None => return Err(Fault::ClientGone),
            }
        }
        upstream.read_final_head().await?;
        let status = upstream.head().status;
        let discarded = upstream.discard(self.context.limits()).await;
        if discarded.is_err() {
            self.slot.0.record_cutoff();
        }
        discarded.map(|()| status)
    }
}
