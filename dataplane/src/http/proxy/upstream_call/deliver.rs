//! Passes the response of the last attempt on to the client, unless an error page or another path takes its place.

use std::net::SocketAddr;
use std::ops::ControlFlow;

use super::UpstreamCall;
use crate::backend::upstream::Upstream;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::http::proxy::error_page::{self, PageOrder};
use crate::http::proxy::exchange::respond;
use crate::http::proxy::ingresses::redirect;
use crate::http::proxy::record::RequestRecord;
use crate::telemetry::traces::request::ClientSpan;

impl UpstreamCall<'_> {
    /// Passes a response on, or returns the error page that replaces it, or its head if it names another path. `observe_end` gets
    /// how it has ended, with its gRPC status.
    pub(super) async fn deliver(
        &self,
        mut upstream: Upstream,
        endpoint: SocketAddr,
        span: &mut ClientSpan,
        observe_end: impl FnOnce(&Result<(), Fault>, Option<u8>),
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Option<LocalReply>, Fault> {
        let options = self.options_for(endpoint);
        if let Some(response) = &mut record.progress.of_model {
            Box::pin(response.report_head(&mut upstream, endpoint)).await;
        }
        if let Some(page) = error_page::for_response(&upstream, options.filters, record) {
            let is_limited = self.admission.as_ref().is_some_and(|admission| admission.is_limited);
            // Boxed: few requests need these, and their futures would enlarge that of every request.
            if is_limited && page.calls_service() && error_page::can_set_aside(&upstream, record) {
                let reply =
                    Box::pin(error_page::set_aside(upstream, downstream, options, self.deadlines, record))
                        .await;
                span.end(reply.as_ref().map_err(Fault::reason));
                return reply.map(Some);
            }
            let replacing = Box::pin(error_page::replace_response(
                PageOrder { replacement: page, may_wait: !is_limited },
                upstream,
                downstream,
                options,
                self.deadlines,
                record,
            ));
            match replacing.await {
                ControlFlow::Continue(unchanged) => upstream = unchanged,
                ControlFlow::Break(reply) => {
                    span.end(Ok(()));
                    return Ok(Some(reply));
                }
            }
        }
        if self.follows_redirects && redirect::is_asked_by(&upstream) {
            let reply = Box::pin(redirect::set_aside(upstream, options, record)).await;
            span.end(Ok(()));
            return Ok(Some(reply));
        }
        let RequestRecord { upload, progress, .. } = record;
        let ended = tokio::select! {
            biased;
            ended = respond(downstream, upstream, upload, &options, self.deadlines, progress) => ended,
            () = self.deadlines.attempt_expired(), if self.limit.is_some() => Err(Fault::Timeout),
        };
        if progress.switched.is_some() {
            // The attempt ends with its tunnel.
            return Ok(None);
        }
        observe_end(&ended, progress.grpc_status);
        span.grpc_answered(progress.grpc_status);
        span.end(ended.as_ref().map_err(Fault::reason));
        ended.map(|()| None)
    }
}
