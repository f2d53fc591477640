//! Tunnels: after a 101, bytes are copied both ways until both sides have closed.
//!
//! A tunnel may be silent for hours, so it leaves the future and the buffers of its request behind.

mod head;
mod switch;

use std::mem::take;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use http::{Extensions, StatusCode};
use tokio::time::Instant;

use self::head::{PackedHead, unshare};
pub(super) use self::switch::{Switched, switch};
use super::record::{OpenRequest, RequestRecord};
use super::{Ended, certificate};
use crate::backend::Lineage;
use crate::codec::arrival::Arrival;
use crate::codec::fault::Fault;
use crate::guards::Refusal;
use crate::http::context::ConnectionContext;
use crate::net::{Broken, Cause, Relay};
use crate::pipeline::{MatchedRoute, Passage};
use crate::state::local::Local;
use crate::telemetry::metrics::Active;
use crate::telemetry::report::{ABORTED, Sender};
use crate::telemetry::traces::request::RequestTrace;

/// An upgraded request, with its places in limits and what its report needs. It is reported when it is dropped.
pub(in crate::http) struct Tunnel {
    switched: Box<Switched>,
    context: Arc<ConnectionContext>,
    /// Why it has not ended in good order. It counts as aborted until it has ended.
    reason: Option<&'static str>,
    /// See [`certificate::revoked`].
    was_trusted: bool,
    began: Instant,
    head: PackedHead,
    _active: Option<Active>,

    // Of its `Passage`.
    matched: Option<MatchedRoute>,
    listener: Option<Arc<str>>,
    refusal: Refusal,
    sender: Option<Box<Sender>>,
    arrival: Arrival,
    rewritten: Option<String>,
    _permits: Extensions,

    // Of its `RequestRecord`.
    backend: Option<Local<Lineage>>,
    endpoint: Option<SocketAddr>,
    tries: u32,
    connect: Option<Duration>,
    first_byte: Option<Instant>,
    trace: RequestTrace,
}

impl Tunnel {
    /// Ends a request without its report, which the tunnel in the result takes over.
    #[cold]
    pub(super) fn take_over(
        request: OpenRequest<'_, '_>,
        switched: Box<Switched>,
        was_trusted: bool,
        context: &Arc<ConnectionContext>,
    ) -> Ended {
        let mut request = std::mem::ManuallyDrop::new(request);
        let OpenRequest { downstream, record, passage, began, .. } = &mut *request;
        let mut active = record.progress.active.take();
        active.iter_mut().for_each(Active::set_endless);
        let mut holder = Passage::new(&context.inbound);
        passage.share_permits(&mut holder);
        passage.sender.iter_mut().flat_map(|sender| &mut sender.request_id).for_each(unshare);
        let tunnel = Self {
            switched,
            context: Arc::clone(context),
            reason: Some(ABORTED),
            was_trusted,
            began: *began,
            head: PackedHead::new(downstream.request_mut()),
            _active: active,
            matched: passage.matched.cloned(),
            listener: passage.listener.take(),
            refusal: take(&mut passage.refusal),
            sender: passage.sender.take(),
            arrival: passage.filters.arrival,
            rewritten: passage.rewrites.path_and_query.take(),
            _permits: holder.filters.extensions,
            backend: record.backend.take(),
            endpoint: record.endpoint,
            tries: record.tries,
            connect: record.connect,
            first_byte: record.progress.first_byte,
            trace: take(&mut record.trace),
        };
        let tunnel = Some(Box::new(tunnel));
        Ended { began: *began, at: Instant::now(), is_abandoned: false, is_body_refused: false, tunnel }
    }

    /// Copies until both sides have closed, neither sends anything, or one of them fails. Returns whether the client's connection
    /// can be closed in good order.
    pub(in crate::http) async fn run(mut self: Box<Self>) -> bool {
        let Self { switched, context, was_trusted, .. } = &mut *self;
        let (client, endpoint) = (&switched.client.conn, &switched.endpoint.conn);
        let Switched { idle, resets_client, .. } = **switched;
        let relay = Relay { client, endpoint, idle, resets_endpoint: false, resets_client };
        let ended = tokio::select! {
            biased;
            // Boxed: few clients have a certificate.
            () = async { Box::pin(certificate::revoked(context, was_trusted)).await }, if context.has_certificate => {
                Err(Fault::CertificateRevoked)
            }
            copied = relay.run() => copied.or_else(outcome),
        };
        self.reason = ended.as_ref().err().map(Fault::reason);
        if let Err(fault) = &ended {
            tracing::debug!(reason = fault.reason(), cause = fault.cause(), "request failed");
        }
        if let (Some(mut attempt), Some(backend)) = (self.switched.attempt.take(), &self.backend) {
            attempt.end(&ended, backend, &self.context.shared);
        }
        ended.is_ok()
    }

    fn report(&mut self) {
        let mut passage = Passage::new(&self.context.inbound);
        passage.matched = self.matched.as_ref();
        passage.listener = self.listener.take();
        passage.refusal = take(&mut self.refusal);
        passage.sender = self.sender.take();
        passage.filters.arrival = self.arrival;
        passage.rewrites.path_and_query = self.rewritten.take();
        let mut record = RequestRecord {
            status: StatusCode::SWITCHING_PROTOCOLS.as_u16(),
            reason: self.reason,
            is_aborted: self.reason.is_some(),
            backend: self.backend.take(),
            endpoint: self.endpoint,
            tries: self.tries,
            connect: self.connect,
            trace: take(&mut self.trace),
            ..RequestRecord::default()
        };
        record.upload.bytes = self.switched.client.bytes();
        record.progress.bytes = self.switched.endpoint.bytes();
        record.progress.first_byte = self.first_byte;
        record.report(&self.head.unpack(), &self.context, &passage, self.began);
    }
}

impl Drop for Tunnel {
    fn drop(&mut self) {
        if self.reason.is_some() && self.switched.resets_client {
            self.switched.client.conn.reset_on_close();
        }
        match self.reason {
            Some(ABORTED) => Arc::clone(&self.context.shared).report_aborted(|| self.report()),
            _ => self.report(),
        }
    }
}

/// Judges a relay that has broken. Once the backend has closed, the response is complete, whatever becomes of the client.
fn outcome(broken: Broken) -> Result<(), Fault> {
    match broken.cause {
        _ if broken.is_endpoint_done => Ok(()),
        Cause::Client => Err(Fault::ClientGone),
        Cause::Endpoint(error) => Err(Fault::Upstream(error)),
        Cause::Idle => Err(Fault::Idle),
    }
}
