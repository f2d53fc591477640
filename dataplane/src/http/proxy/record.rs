//! Collects what happens to a request while it is served, and turns that into the report for telemetry.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use postern_config::routing;
use tokio::time::Instant;

use super::exchange::ResponseProgress;
use super::health::PendingAttempt;
use super::upload::Upload;
use super::{Ended, MatchedRoute};
use crate::backend::{Backend, User};
use crate::codec::downstream::Downstream;
use crate::codec::target;
use crate::guards::Refusal;
use crate::guards::counters::Permit;
use crate::http::context::ConnectionContext;
use crate::state::local::Local;
use crate::telemetry::grpc::status_name;
use crate::telemetry::report::{Report, Sender, Times};
use crate::telemetry::traces::request::RequestTrace;

/// What the report on a request needs, collected while it is served.
#[derive(Default)]
pub(super) struct RequestRecord {
    pub(super) status: u16,
    pub(super) reason: Option<&'static str>,
    pub(super) refusal: Refusal,
    /// Its places in limits on concurrent requests, which it keeps until its response or its tunnel has ended.
    pub(super) permits: Vec<Permit>,
    /// See [`Ended::is_abandoned`].
    pub(super) is_abandoned: bool,
    /// See [`Ended::is_body_refused`].
    pub(super) is_body_refused: bool,
    /// The listener whose filters or policies the request has reached.
    pub(super) listener: Option<Arc<str>>,
    pub(super) backend: Option<Local<Backend>>,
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
    pub(super) sender: Option<Box<Sender>>,
    /// Whose logins the request may use, if the client is a proxy.
    pub(super) user: Option<User>,
}

impl RequestRecord {
    /// Reports a request to metrics, the access log and its trace. Returns how it ended.
    pub(super) fn report(
        &mut self,
        downstream: &Downstream,
        context: &ConnectionContext,
        matched: Option<&MatchedRoute>,
        began: Instant,
    ) -> Ended {
        let ended = Instant::now();
        let request = downstream.request();

        let report = Report {
            inbound: &context.inbound,
            client_fields: &context.log_fields,
            sender: self.sender.as_deref(),
            method: &request.method,
            version: request.version,
            host: &routing::host(target::without_userinfo(target::authority(request))),
            path: request.uri.path(),
            headers: &request.headers,
            status: self.status,
            reason: self.reason,
            policy: self.refusal.policy(),
            listener: matched.map(|matched| &*matched.listener).or(self.listener.as_deref()),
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
            grpc_status: self.progress.grpc_status.map(|status| status_name(Some(status))),
            trace_id: self.trace.id(),
            is_sampled: self.trace.is_sampled(),
        };
        context.shared.report(&report);
        self.trace.end(&report, self.is_aborted, self.progress.grpc_status);
        Ended { at: ended, is_abandoned: self.is_abandoned, is_body_refused: self.is_body_refused }
    }
}
