//! Applies the settings of TrafficPolicies that concern the exchange with the client: timeouts and buffering.

use postern_config::Timeouts;
use tokio::time::Instant;

use super::record::RequestRecord;
use crate::codec::deadlines::{Deadlines, IdleTimeout};
use crate::codec::downstream::Downstream;
use crate::codec::upgrade;
use crate::filters::PassedFilters;
use crate::filters::traffic::{BufferSize, Traffic};
use crate::http::context::ConnectionContext;

/// Starts the timeouts of the policies for a request that `began` earlier, unless its rule has any of its `own`.
pub(super) fn start_timeouts(
    traffic: &Traffic,
    own: &Timeouts,
    began: Instant,
    context: &ConnectionContext,
    deadlines: &Deadlines,
) {
    if traffic.asks_for_streaming() {
        deadlines.accept_heartbeats();
    }
    let Some(timeouts) = traffic.timeouts(own) else { return };
    deadlines.set_request(began, timeouts.of_rule.request);
    if let Some(idle) = timeouts.idle {
        // The backend gets it later: until then, filters may wait for other services, which have a limit of their own.
        deadlines.set_idle(Instant::now(), IdleTimeout::of_client(context.limits()).with_client(idle));
    }
}

/// Returns how many bytes of the request's body are read before a backend is contacted; `None` if it is not buffered. The clients of
/// upgrades and gRPC calls may wait for the backend before they send more.
#[inline]
pub(super) fn buffer_size(
    filters: &PassedFilters<'_>,
    downstream: &Downstream,
    record: &RequestRecord,
) -> Option<BufferSize> {
    let size = filters.traffic.as_ref()?.buffer_size(|| downstream.framing())?;
    let is_stream = record.progress.is_grpc || upgrade::is_requested(downstream.request());
    (downstream.has_body() && !is_stream).then_some(size)
}
