//! Runs a list of filters of which some wait, for another service or for the body of the request.

use bytes::Bytes;
use http::header;
use tokio::time::Instant;

use super::record::RequestRecord;
use super::upload::Upload;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::filters::{FilterContext, FilteredRequest, Filters};
use crate::http::context::ConnectionContext;
use crate::state::State;

/// The client's side of a request while filters wait. They work on a copy of the head, because reading the body and watching the
/// client take all of its session.
pub(super) struct WaitingFilters<'a> {
    downstream: &'a mut Downstream,
    upload: &'a mut Upload,
    deadlines: &'a Deadlines,
    context: FilterContext<'a>,
}

impl<'a> WaitingFilters<'a> {
    pub(super) fn new(
        downstream: &'a mut Downstream,
        connection: &'a ConnectionContext,
        state: &'a State,
        deadlines: &'a Deadlines,
        record: &'a mut RequestRecord,
    ) -> Self {
        let context = connection.for_filters(state, Bytes::new(), &record.trace);
        Self { downstream, upload: &mut record.upload, deadlines, context }
    }

    /// Applies filters in their order, up to the first one that responds.
    ///
    /// The body is read when the first filter that needs it is reached, so a request that an earlier filter refuses costs no
    /// memory, and a client that waits for 100 (Continue) does not send it.
    pub(super) async fn run(
        &mut self,
        filters: &Filters,
        request: &mut FilteredRequest<'_>,
    ) -> Result<Option<LocalReply>, Fault> {
        for filter in filters.begin(request, self.context.forwarding) {
            if let Some(reply) = filter.request(request) {
                return Ok(Some(reply));
            }
            if filter.max_body() > 0 {
                self.context.body =
                    self.upload.read_ahead(self.downstream, filter.max_body(), self.deadlines).await?;
                // The client has had its 100 (Continue), and must not get another.
                request.head.remove_header(&header::EXPECT);
            }
            let Some(waiting) = filter.request_async(request, &self.context) else { continue };
            let reply = tokio::select! {
                biased;
                reply = waiting => reply?,
                () = self.downstream.closed() => return Err(Fault::ClientGone),
                fault = self.upload.revoked() => return Err(fault),
            };
            // Whoever has to act next has the whole idle timeout, however long the decision has taken.
            self.deadlines.pause(Instant::now());
            if reply.is_some() {
                return Ok(reply);
            }
        }
        Ok(None)
    }
}
