//! One attempt: connects to an endpoint, sends the request, and waits for the response head.

use http::StatusCode;

use super::UpstreamCall;
use crate::backend::upstream::Upstream;
use crate::backend::{self, Backend, Connection, DialError, InFlight};
use crate::codec::body::Framing;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::headers::RequestHead;
use crate::http::proxy::exchange::receive_head;
use crate::http::proxy::observe;
use crate::http::proxy::record::RequestRecord;
use crate::state::local::Local;
use crate::telemetry::traces::TraceHeaders;
use crate::tls::HandshakeError;

impl UpstreamCall<'_> {
    /// Sends the request to an endpoint, and waits for the response head until the limit of the attempt.
    pub(super) async fn attempt(
        &self,
        backend: Local<Backend>,
        endpoint: &InFlight,
        is_new: bool,
        trace: Option<&TraceHeaders>,
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Upstream, Fault> {
        record.is_sent = false;
        if downstream.may_be_observed() {
            observe::attempt(downstream, endpoint.address);
        }
        self.deadlines.start_attempt(self.limit);
        let retries_silence = self.retry.and_then(|retry| retry.conditions).is_some_and(|on| on.timeout);
        tokio::select! {
            biased;
            outcome = self.send(backend, endpoint, is_new, trace, downstream, record) => outcome,
            is_idle = self.deadlines.head_overdue(retries_silence), if self.limit.is_some() || retries_silence => {
                Err(if is_idle { Fault::Idle } else { Fault::Timeout })
            }
        }
    }

    /// Sends the request to an endpoint, and waits for the response head.
    async fn send(
        &self,
        backend: Local<Backend>,
        endpoint: &InFlight,
        is_new: bool,
        trace: Option<&TraceHeaders>,
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Upstream, Fault> {
        let can_cancel = downstream.can_cancel();
        let connecting = backend::connect(&backend, endpoint, self.protocol, is_new, self.caller());
        let connect_time = self.deadlines.connecting(self.context.shared.dialer.connect_timeout(&backend));
        let mut connection = tokio::select! {
            biased;
            connected = connecting => connected?,
            () = downstream.closed(), if can_cancel => return Err(Fault::ClientGone),
        };
        // A body may be too large to be kept for a resend.
        if !endpoint.keeps_connections()
            && connection.is_reused()
            && (downstream.has_body() || !downstream.request().method.is_idempotent())
        {
            let timeout = self.options.timeouts.shortest().into_iter().chain(self.options.idle).min();
            connection = tokio::select! {
                biased;
                // Boxed: most endpoints need it once at most.
                lasting = Box::pin(connection.lasting(&backend, endpoint, timeout, self.caller())) => lasting?,
                () = downstream.closed(), if can_cancel => return Err(Fault::ClientGone),
            };
        }
        let is_from_pool = connection.is_reused();
        // A long poll or an upload may take long to get its response head.
        drop(backend);
        drop(connect_time);
        let body = record.upload.framing(downstream);
        match &connection {
            Connection::Http1 { connect_time, .. } => record.connect = *connect_time,
            // Many HTTP/2 servers ignore `Expect`, so the gateway sends the 100 itself.
            Connection::Http2 { .. } if body != Framing::None => {
                self.deadlines.set_awaits_reader(true);
                downstream.send_continue().await?;
                self.deadlines.set_awaits_reader(false);
            }
            Connection::Http2 { .. } => {}
        }
        record.is_sent = true;
        let (mut upstream, writer) =
            Upstream::start(connection, &self.request_head(downstream, body, trace))?;
        let is_reused = record.connect.is_none();
        record.upload.start(writer, self.deadlines).await.map_err(|_| match is_reused {
            true => Fault::Stale("connection closed while the request was being sent".into()),
            false => Fault::Upstream("connection closed while the request was being sent".into()),
        })?;
        let mut received = receive_head(downstream, &mut upstream, &mut record.upload, self.deadlines).await;
        if is_from_pool {
            endpoint.record_reuse(&received);
        }
        match &mut received {
            Err(Fault::Tls(cause)) => {
                *cause = crate::tls::endpoint_failure::reworded(std::mem::take(cause));
                let error = DialError::Tls(HandshakeError::Failed(cause.clone()));
                if let Some(backend) = self.backend.version() {
                    backend::record_failure(&backend, endpoint, &error, &self.context.shared.dialer);
                }
            }
            Err(Fault::ClientGone) if can_cancel => upstream.cancel(),
            Ok(()) if upstream.head().status == StatusCode::UNAUTHORIZED => {
                self.caller().unauthorized(&self.backend.name, endpoint.address, record.user, &mut upstream);
                if self.login.as_ref().is_some_and(|login| login.is_continued_by(&upstream)) {
                    // An unfinished body would end both connections, and the login with them. Boxed, since this is rare.
                    Box::pin(record.upload.send_rest(downstream, self.deadlines)).await?;
                }
            }
            Err(_) | Ok(()) => {}
        }
        received.map(|()| upstream)
    }

    fn request_head<'a>(
        &'a self,
        downstream: &'a Downstream,
        body: Framing,
        trace: Option<&'a TraceHeaders>,
    ) -> RequestHead<'a> {
        let forwarding = &self.context.forwarding;
        let head =
            RequestHead::forwarded(downstream.request(), self.rewrites, forwarding, self.protocol, body);
        RequestHead { upgrade: head.upgrade && downstream.upgradable().is_some(), trace, ..head }
    }
}
