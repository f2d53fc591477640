//! Ends a request that no backend's response is passed on for: with a local reply, or by aborting it.

use http::header::RETRY_AFTER;

use super::error_page;
use super::record::RequestRecord;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::filters::PassedFilters;
use crate::http::context::ConnectionContext;

/// Sends the local reply that a filter or a fault asks for. A response that has begun is aborted instead.
pub(super) async fn conclude(
    downstream: &mut Downstream,
    context: &ConnectionContext,
    outcome: Result<Option<LocalReply>, Fault>,
    filters: &PassedFilters<'_>,
    label: Option<&str>,
    record: &mut RequestRecord,
) {
    if let Some(status) = record.progress.status {
        record.status = status.as_u16();
    }
    let mut reply = match outcome {
        Ok(None) => return,
        Ok(Some(reply)) => {
            record.reason = reply.reason;
            reply
        }
        Err(mut fault) => {
            if let Some(call) = &filters.grpc_web {
                fault = call.interpret(fault);
            }
            tracing::debug!(reason = fault.reason(), cause = fault.cause(), "request failed");
            record.reason = Some(fault.reason());
            record.is_abandoned = matches!(fault, Fault::ClientGone);
            record.is_body_refused = matches!(fault, Fault::BodyTooLarge);
            // The endpoint learns at once that the request is broken off, however long the reply takes.
            record.upload.stop();
            if record.progress.has_reported_fault {
                return;
            }
            let (status, code) = match fault {
                // A browser tells its scripts nothing about a reset.
                Fault::Reset(code) if downstream.is_grpc_call() && filters.grpc_web.is_none() => {
                    // Servers end calls like this when their deadline is over, which only the client can tell from a cancellation.
                    record.progress.grpc_status = Some(fault.grpc_status());
                    (None, code)
                }
                // gRPC clients report this code as RESOURCE_EXHAUSTED.
                Fault::BodyTooLarge if downstream.is_grpc_call() && downstream.is_response_started() => {
                    record.progress.grpc_status = Some(fault.grpc_status());
                    (None, h2::Reason::ENHANCE_YOUR_CALM)
                }
                _ => (fault.status(), h2::Reason::INTERNAL_ERROR),
            };
            let Some(status) = status.filter(|_| !downstream.is_response_started()) else {
                record.is_aborted = true;
                return downstream.abort(code);
            };

            if fault.closes_connection() {
                downstream.disable_keep_alive();
            }
            LocalReply::fault(&fault, status, &downstream.request().headers)
        }
    };
    if let Some(replacement) = error_page::for_reply(&reply, filters, record) {
        // Boxed: few requests need it, and its future would enlarge that of every connection.
        Box::pin(error_page::replace_reply(replacement, &mut reply, downstream, context, filters, record))
            .await;
    }
    record.progress.read_grpc_status(&reply.headers);
    let mut transforms = filters.response(reply.status, &mut reply.headers, reply.is_fault);
    // Of a body that a transform cannot read, the client gets nothing.
    reply.body = transforms.whole(reply.body).unwrap_or_default();
    if let Some(compression) = &filters.compression {
        compression.of_reply(&mut reply);
    }
    for (name, value) in &filters.limit_headers {
        // The other headers are lists. This one may also come from a filter or with an error page.
        if name == RETRY_AFTER {
            reply.headers.remove(name);
        }
        reply.headers.append(name, value.clone());
    }
    record.status = reply.status.as_u16();
    record.progress.bytes = reply.send(downstream, label).await;
}
