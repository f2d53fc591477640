//! Follows `X-Accel-Redirect`: the request passes the pipeline again, as a GET for the path that its backend has named.

use std::mem::{replace, take};

use futures::future::BoxFuture;
use http::{Method, StatusCode, header};
use tokio::time::{Instant, timeout};

use super::super::effects::Live;
use super::super::exchange::ResponseOptions;
use super::super::record::RequestRecord;
use super::super::upstream_call::DISCARD_TIME;
use super::super::{Slots, pass};
use super::replaces_nginx;
use crate::backend::upstream::Upstream;
use crate::codec::RequestHeader;
use crate::codec::deadlines::IdleTimeout;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::net::LogLimits;
use crate::pipeline::{ACCEL_REDIRECT, OUTSIDE_OF_INGRESS, Passage, Pipeline, Stop};
use crate::telemetry::observation::Observation;

/// Returns whether a response names another path in place of its own body.
pub(in crate::http::proxy) fn is_asked_by(upstream: &Upstream) -> bool {
    upstream.head().headers.any(&ACCEL_REDIRECT, |target| !target.is_empty())
}

/// Ends the exchange of such a response, and returns its head.
pub(in crate::http::proxy) async fn set_aside(
    upstream: Upstream,
    options: ResponseOptions<'_>,
    record: &mut RequestRecord,
) -> LocalReply {
    let head = upstream.head();
    let mut reply =
        LocalReply { headers: head.headers.to_map(), is_of_backend: true, ..LocalReply::new(head.status) };
    if let Some((session, endpoint)) = options.session {
        session.insert_token(&mut reply.headers, endpoint);
    }
    record.upload.stop();
    if record.upload.is_sent() {
        // A connection whose response is too long or too slow is closed.
        let _ = timeout(DISCARD_TIME, upstream.discard(options.limits)).await;
    }
    reply
}

/// Returns whether a reply has to be followed instead of sent.
pub(in crate::http::proxy) fn is_due(reply: &LocalReply, pipeline: &Pipeline<'_, '_, Live<'_>>) -> bool {
    reply.is_of_backend
        && reply.headers.get_all(ACCEL_REDIRECT).iter().any(|target| !target.is_empty())
        && replaces_nginx(&pipeline.shared.settings, pipeline.passage.matched)
}

/// Serves the path that `reply` names, and those that further responses name. `sent` is the head as the client has sent it.
/// Boxed and opaque, so that other requests do not pay for its size.
pub(in crate::http::proxy) fn follow<'a, 'm>(
    pipeline: &'a mut Pipeline<'_, 'm, Live<'_>>,
    slots: &'m mut Slots,
    sent: Box<RequestHeader>,
    reply: LocalReply,
) -> BoxFuture<'a, Result<(), Stop>> {
    Box::pin(pass_again(pipeline, slots, sent, reply))
}

async fn pass_again<'m>(
    pipeline: &mut Pipeline<'_, 'm, Live<'_>>,
    mut slots: &'m mut Slots,
    mut sent: Box<RequestHeader>,
    mut reply: LocalReply,
) -> Result<(), Stop> {
    let method = sent.method.clone();
    if method != Method::HEAD {
        sent.set_method(Method::GET);
    }
    for name in [header::CONTENT_LENGTH, header::EXPECT, header::TRANSFER_ENCODING, header::UPGRADE] {
        sent.remove_header(&name);
    }
    pipeline.effects.record.upload.discard();
    loop {
        let mut head = (*sent).clone();
        let next = (pipeline.passage.redirect(&reply.headers, &method, &mut head, pipeline.inbound))
            .map_err(|fault| logged(fault, pipeline.passage))?;
        let earlier = replace(pipeline.passage, next);
        let Live { downstream, context, deadlines, record, .. } = &mut pipeline.effects;
        if let Some(observation) = downstream.request_mut().extensions_mut().remove::<Observation>() {
            head.extensions_mut().insert(observation);
        }
        *downstream.request_mut() = head;
        deadlines.start_attempt(None);
        deadlines.set_idle(Instant::now(), IdleTimeout::of_client(context.limits()));
        // The new rule has all of its retries.
        let tries = take(&mut record.tries);
        record.connect = None;

        let Slots { matched, later } = slots;
        let ended = pass(pipeline, matched).await;
        let has_asked_backend = pipeline.effects.record.tries > 0;
        let is_outside = match &ended {
            Err(Stop::Fault(fault)) => matches!(fault, Fault::InternalRedirect(_)),
            // Such rules take the paths that a host lacks, and the `internal` locations of snippets.
            Err(Stop::Reply(reply)) => {
                !has_asked_backend && reply.status == StatusCode::NOT_FOUND && !reply.is_fault
            }
            Ok(()) => false,
        };
        if is_outside {
            *pipeline.passage = earlier;
            pipeline.effects.record.tries = tries;
            return Err(logged(OUTSIDE_OF_INGRESS, pipeline.passage).into());
        }
        match ended {
            Err(Stop::Reply(further)) if is_due(&further, pipeline) => reply = further,
            ended => return ended,
        }
        slots = later.insert(Box::default());
    }
}

/// Logs why a redirect is not followed, since the access log of ingress-nginx has no reasons. Its target may be a signed URL.
fn logged(fault: Fault, passage: &Passage<'_>) -> Fault {
    static LOGGED: LogLimits = LogLimits::new();
    if let Fault::InternalRedirect(cause) = fault
        && LOGGED.permits(cause)
    {
        let ingress = passage.matched.and_then(|matched| matched.action.rule.route.key.ingress());
        let ingress = ingress.as_ref().map(tracing::field::display);
        tracing::warn!(ingress, cause, "the X-Accel-Redirect of a backend is not followed");
    }
    fault
}
