//! Fills the [`Observation`] of a request. Callers first check that the head has any extension, which few have.

use std::net::SocketAddr;
use std::sync::Arc;

use http::header;
use tokio::time::Instant;

use super::record::RequestRecord;
use crate::backend::upstream::Upstream;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::{RequestHeader, raw_target, target};
use crate::http::context::ConnectionContext;
use crate::pipeline::Passage;
use crate::settings::ProxyProtocolPorts;
use crate::telemetry::cache::CacheOutcome;
use crate::telemetry::observation::{AttemptOutcome, Observation, Observed, Observer};
use crate::telemetry::report::Report;

/// Begins the observation of a request.
#[inline(never)]
pub(super) fn request(
    observer: &Arc<Observer>,
    head: &mut RequestHeader,
    context: &ConnectionContext,
    began: Instant,
) {
    let sent = raw_target::as_sent(head, target::path_and_query(head)).into_owned();
    let mut observation = observer.observe(head, sent, began);
    observation.has_proxy_protocol = match &context.shared.settings.proxy_protocol {
        ProxyProtocolPorts::All => true,
        ProxyProtocolPorts::Only(ports) => ports.contains(&context.inbound.port),
    };
    if let Some(authority) = head.uri.authority().filter(|_| !head.headers.contains_key(header::HOST)) {
        observation.add_authority(target::without_userinfo(authority.as_str()));
    }
    head.extensions_mut().insert(observation);
}

/// Does the same for a request that may have ended before its first step.
#[cold]
pub(super) fn unserved(head: &mut RequestHeader, context: &ConnectionContext) {
    if let Some(observer) = &context.shared.state.load().observer
        && head.extensions.get::<Observation>().is_none()
    {
        request(observer, head, context, Instant::now());
    }
}

/// Records the start of an attempt.
#[inline(never)]
pub(super) fn attempt(downstream: &mut Downstream, endpoint: SocketAddr) {
    if let Some(observation) = downstream.observation() {
        observation.begin_attempt(endpoint);
    }
}

/// Records the response head or the fault of an attempt.
#[inline(never)]
pub(super) fn outcome(
    downstream: &mut Downstream,
    outcome: &Result<Upstream, Fault>,
    record: &RequestRecord,
) {
    let Some(observation) = downstream.observation() else { return };
    let connect = record.is_sent.then(|| record.connect.unwrap_or_default());
    let (status, length) = match outcome {
        Ok(upstream) => {
            let head = upstream.head();
            if observation.reads_response() {
                observation.backend_headers = head.headers.to_map();
            }
            (Some(head.status), head.headers.length())
        }
        Err(fault) => (fault.status(), None),
    };
    let status = status.map(|status| status.as_u16());
    observation.end_attempt(AttemptOutcome { status, has_response: outcome.is_ok(), length, connect });
}

/// Records a finished request in the metrics and the access log.
#[inline(never)]
pub(super) fn report(
    report: &Report<'_>,
    head: &RequestHeader,
    passage: &Passage<'_>,
    is_aborted: bool,
    context: &ConnectionContext,
) {
    let shared = &context.shared;
    let Some(details) = head.extensions.get::<Observation>() else { return shared.report(report) };
    let request = Observed {
        report,
        details,
        origin: details.observer.origin(report),
        path: passage.rewrites.path_and_query(head).split('?').next().unwrap_or_default(),
        scheme: passage.filters.arrival.scheme,
        is_aborted,
    };
    shared.metrics.record(report);
    if !matches!(report.cache(), Some(CacheOutcome::Background(_))) {
        shared.metrics.record_observed(&request);
    }
    shared.access_log.write_observed(&request);
}
