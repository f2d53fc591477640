//! Applies the settings of TrafficPolicies that concern a request before it is sent: timeouts, the body limit and buffering.

use postern_config::Timeouts;
use tokio::time::Instant;

use super::MatchedRoute;
use super::record::RequestRecord;
use crate::codec::deadlines::{Deadlines, IdleTimeout};
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::upgrade;
use crate::filters::traffic::Traffic;
use crate::filters::{FilteredRequest, PassedFilters};
use crate::http::context::ConnectionContext;

/// Starts the timeouts of the policies for a request that `began` earlier, unless its rule has any of its `own`.
pub(super) fn start_timeouts(
    traffic: &Traffic,
    own: &Timeouts,
    began: Instant,
    context: &ConnectionContext,
    deadlines: &Deadlines,
) {
    let Some(timeouts) = traffic.timeouts(own) else { return };
    deadlines.set_request(began, timeouts.of_rule.request);
    if let Some(idle) = timeouts.idle {
        // The backend gets it later: until then, filters may wait for other services, which have a limit of their own.
        deadlines.set_idle(Instant::now(), IdleTimeout::of_client(context.limits()).with_client(idle));
    }
}

/// Limits the body of a request, before the filters of its rule run. Fails if the body is known to be larger.
pub(super) fn limit_body(
    downstream: &Downstream,
    context: &ConnectionContext,
    matched: &MatchedRoute,
    filters: &mut PassedFilters<'_>,
    record: &mut RequestRecord,
) -> Result<(), Fault> {
    record.upload.set_limit(filters.traffic.as_ref().and_then(|traffic| traffic.body_limit()));
    let checked = record.upload.check_limit(downstream);
    if let (Err(_), Some(rule)) = (&checked, filters.rule) {
        // A browser shows the 413 to a script only with CORS headers, for which that filter has to have seen the request.
        let mut head = downstream.request().clone();
        let (rewrites, extensions) = (matched.rewrites.clone(), &mut filters.extensions);
        rule.preview(&mut FilteredRequest::new(
            &mut head,
            rewrites,
            matched.after_prefix,
            &context.inbound,
            extensions,
        ));
    }
    checked
}

/// Returns how many bytes of the request's body are read before a backend is contacted; `None` if it is not buffered. The clients of
/// upgrades and gRPC calls may wait for the backend before they send more.
#[inline]
pub(super) fn buffer_size(
    filters: &PassedFilters<'_>,
    downstream: &Downstream,
    record: &RequestRecord,
) -> Option<usize> {
    let size = filters.traffic.as_ref()?.buffer_size()?;
    let is_stream = record.progress.is_grpc || upgrade::is_requested(downstream.request());
    (downstream.has_body() && !is_stream).then(|| usize::try_from(size.get()).unwrap_or(usize::MAX))
}
