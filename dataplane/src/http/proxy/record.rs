//! Collects what happens to a request while it is served, and turns that into the report for telemetry.

use std::mem::ManuallyDrop;
use std::net::SocketAddr;
use std::time::Duration;

use http::{Method, Uri, Version};
use postern_config::routing;
use tokio::time::Instant;

use super::exchange::ResponseProgress;
use super::health::PendingAttempt;
use super::upload::Upload;
use super::{Ended, observe};
use crate::backend::{Lineage, User};
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::refused::Remains;
use crate::codec::{RequestHeader, target};
use crate::http::context::ConnectionContext;
use crate::pipeline::Passage;
use crate::state::local::Local;
use crate::telemetry::grpc::{self, status_name};
use crate::telemetry::report::{ABORTED, Report, Times};
use crate::telemetry::traces::request::RequestTrace;

/// What the report on a request needs, collected while it is served.
#[derive(Default)]
pub(super) struct RequestRecord {
    pub(super) status: u16,
    /// The status of the error that an error page replaces.
    pub(super) replaced_status: Option<u16>,
    pub(super) reason: Option<&'static str>,
    /// See [`Ended::is_abandoned`].
    pub(super) is_abandoned: bool,
    /// See [`Ended::is_body_refused`].
    pub(super) is_body_refused: bool,
    pub(super) backend: Option<Local<Lineage>>,
    pub(super) endpoint: Option<SocketAddr>,
    pub(super) tries: u32,
    /// Whether anything of the request was sent to the endpoint that was tried last.
    pub(super) is_sent: bool,
    /// The attempt that is waiting for its response head.
    pub(super) pending: Option<PendingAttempt>,
    pub(super) connect: Option<Duration>,
    pub(super) upload: Upload,
    pub(super) progress: ResponseProgress,
    /// Whether the response was broken off, or never begun.
    pub(super) is_aborted: bool,
    pub(super) trace: RequestTrace,
    /// Whose logins the request may use, if the client is a proxy.
    pub(super) user: Option<User>,
}

/// A request in progress. It is reported exactly once: by [`Self::finish`], by its tunnel, or as aborted when its task is dropped.
pub(super) struct OpenRequest<'r, 'm> {
    pub(super) downstream: &'r mut Downstream,
    pub(super) context: &'r ConnectionContext,
    pub(super) record: &'r mut RequestRecord,
    pub(super) passage: &'r mut Passage<'m>,
    pub(super) began: Instant,
}

impl OpenRequest<'_, '_> {
    /// Reports the request. Returns how it ended.
    #[inline]
    pub(super) fn finish(self) -> Ended {
        ManuallyDrop::new(self).report()
    }

    #[inline]
    fn report(&mut self) -> Ended {
        self.record.report(self.downstream.request(), self.context, self.passage, self.began)
    }
}

impl Drop for OpenRequest<'_, '_> {
    #[cold]
    fn drop(&mut self) {
        // An orderly close would complete a response that ends with its connection. Dropping a stream resets it.
        if let Downstream::H1(downstream) = &mut *self.downstream {
            downstream.abort();
        }
        let record = &mut *self.record;
        record.status = record.progress.status.map_or(record.status, |status| status.as_u16());
        (record.reason, record.is_aborted) = (Some(ABORTED), true);
        self.context.shared.report_aborted(|| _ = self.report());
    }
}

/// Reports a stream that is not served, with its method and target if they have been decoded. `status` is 0 if it has got no
/// response, or none that we know of.
#[cold]
pub(in crate::http) fn report_unserved(
    context: &ConnectionContext,
    line: Option<(&Method, &Uri)>,
    status: u16,
    fault: Fault,
) {
    let is_http3 = context.inbound.tls.as_ref().is_some_and(|tls| tls.http3);
    let remains = Remains {
        method: line.map_or("", |(method, _)| method.as_str()).as_bytes(),
        target: line.map_or("", |(_, uri)| uri.path()).as_bytes(),
        version: if is_http3 { Version::HTTP_3 } else { Version::HTTP_2 },
        host: line.and_then(|(_, uri)| uri.host()).or(context.inbound.server_name()),
        is_whole: false,
    };
    let mut record = RequestRecord { status, reason: Some(fault.reason()), ..RequestRecord::default() };
    let mut head = remains.stand_in(std::iter::empty(), fault);
    observe::unserved(&mut head, context);
    record.report(&head, context, &Passage::new(&context.inbound), Instant::now());
}

impl RequestRecord {
    /// Returns the status that the client reports for a call whose backend has responded without one, and which has `lasted` so long.
    #[cold]
    fn implied_grpc_status(&self, request: &RequestHeader, lasted: Duration) -> Option<&'static str> {
        if self.progress.status.is_none() || grpc::is_grpc_web(&request.headers) {
            return None;
        }
        if self.is_abandoned {
            // The client's clock has started before the request arrived.
            let timeout = grpc::timeout(&request.headers)?;
            return (lasted >= timeout - timeout / 10).then_some("DEADLINE_EXCEEDED");
        }
        self.reason.is_none().then(|| grpc::status_for_http(self.status))
    }

    /// Reports a request to metrics, the access log and its trace. Returns how it ended.
    pub(super) fn report(
        &mut self,
        request: &RequestHeader,
        context: &ConnectionContext,
        passage: &Passage<'_>,
        began: Instant,
    ) -> Ended {
        let ended = Instant::now();
        let matched = passage.matched;

        let report = Report {
            inbound: &context.inbound,
            peer_fields: &context.log_fields,
            sender: passage.sender.as_deref(),
            method: passage.redirected().map_or(&request.method, |redirected| &redirected.method),
            version: request.version,
            host: &routing::host(target::without_userinfo(target::authority(request))),
            path: request.uri.path(),
            headers: &request.headers,
            status: self.status,
            original_status: self.replaced_status.unwrap_or(self.status),
            reason: self.reason,
            policy: passage.refusal.policy(),
            listener: matched.map(|matched| &*matched.listener).or(passage.listener.as_deref()),
            rule: matched.map(|matched| &*matched.action.rule),
            backend: self.backend.as_ref().map(|backend| &*backend.name),
            endpoint: self.endpoint,
            tries: self.tries,
            request_bytes: self.upload.bytes,
            response_bytes: self.progress.bytes,
            times: Times {
                total: ended.duration_since(began),
                connect: self.connect,
                first_byte: self.progress.first_byte.map(|at| at.duration_since(began)),
            },
            grpc_status: match self.progress.grpc_status {
                None if self.progress.is_grpc => self.implied_grpc_status(request, ended - began),
                status => status.map(|status| status_name(Some(status))),
            },
            trace_id: self.trace.id(),
            is_sampled: self.trace.is_sampled(),
        };
        match request.extensions.is_empty() {
            true => context.shared.report(&report),
            false => observe::report(&report, request, passage, self.is_aborted, context),
        }
        self.trace.end(&report, self.is_aborted, self.progress.grpc_status);
        Ended {
            began,
            at: ended,
            is_abandoned: self.is_abandoned,
            is_body_refused: self.is_body_refused,
            tunnel: None,
        }
    }
}
