//! The life of an HTTP request, from its head to its line in the access log.
//!
//! [`serve`] is all of it. The loops of connections read request heads and call it. [`crate::pipeline`] decides what happens to
//! the request, and this module does the I/O. The protocols stay behind [`Downstream`] and
//! [`crate::backend::upstream::Upstream`].

mod body_limit;
mod cached;
mod certificate;
mod conclude;
mod effects;
mod error_page;
mod exchange;
mod health;
mod ingresses;
mod kept_body;
mod mirror;
mod models;
mod not_found;
mod observe;
mod received;
mod record;
mod retry;
mod source;
mod traffic;
mod transformed;
mod tunnel;
mod upload;
mod upstream_call;

use std::mem::take;
use std::pin::Pin;
use std::sync::Arc;

use postern_config::AppProtocol;
use tokio::time::{Instant, Sleep};

use self::cached::Cached;
use self::conclude::conclude;
use self::effects::Live;
use self::ingresses::redirect;
#[cfg(any(test, feature = "fuzz"))]
pub(crate) use self::models::laws as picker_laws;
pub(super) use self::record::report_unserved;
use self::record::{OpenRequest, RequestRecord};
pub(super) use self::tunnel::Tunnel;
use self::upload::Upload;
use self::upstream_call::UpstreamCall;
use super::context::ConnectionContext;
use crate::backend::{Backend, Steering};
use crate::codec::deadlines::{Deadlines, Expired, IdleTimeout};
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::pipeline::{Destination, MatchedRoute, Passage, Pipeline, Stop, stop_with};
use crate::state::local::{self, LocalBackend};
use crate::telemetry::grpc::is_grpc;

/// How a request has ended.
pub(super) struct Ended {
    pub(super) began: Instant,
    pub(super) at: Instant,
    /// Whether the client has left, or has reset the stream, before the end of the response.
    pub(super) is_abandoned: bool,
    /// Whether its body was too large, so that the client may still be sending it.
    pub(super) is_body_refused: bool,
    /// What the connection has to run after a 101.
    pub(super) tunnel: Option<Box<Tunnel>>,
}

/// Holds the rule of a request, and those that its backends have redirected it to. They have to outlive the response.
#[derive(Default)]
struct Slots {
    matched: Option<MatchedRoute>,
    later: Option<Box<Self>>,
}

/// Serves a request whose head was read, from routing to the access log.
pub(super) async fn serve(
    downstream: &mut Downstream,
    context: &Arc<ConnectionContext>,
    deadlines: &Deadlines,
    timer: Pin<&mut Sleep>,
) -> Ended {
    let began = Instant::now();
    deadlines.start(began, None, IdleTimeout::of_client(context.limits()));
    let mut record =
        RequestRecord { upload: Upload::new(downstream.has_body(), context), ..RequestRecord::default() };
    record.progress.active = Some(context.shared.metrics.active());
    record.progress.is_grpc = is_grpc(&downstream.request().headers);
    let mut slots = Slots::default();
    let mut passage = Passage::new(&context.inbound);
    let request = OpenRequest { downstream, context, record: &mut record, passage: &mut passage, began };
    let (downstream, record, passage) =
        (&mut *request.downstream, &mut *request.record, &mut *request.passage);
    let mut pipeline = Pipeline {
        effects: Live { downstream, context, deadlines, record, began },
        shared: &context.shared,
        inbound: &context.inbound,
        forwarding: &context.forwarding,
        identity: context.identity.as_deref(),
        passage,
    };
    let mut was_trusted = false;
    let outcome = tokio::select! {
        biased;
        // Boxed: few clients have a certificate.
        () = async { Box::pin(certificate::revoked(context, &mut was_trusted)).await }, if context.has_certificate => {
            Err(Fault::CertificateRevoked.into())
        }
        outcome = forward(&mut pipeline, &mut slots) => outcome,
        expired = deadlines.expired(timer) => {
            if expired != Expired::Claim {
                health::report_cancelled(&context.shared, downstream, record);
            }
            Err(overdue(expired, deadlines, downstream, record).into())
        }
    };
    record.status = record.progress.status.map_or(0, |status| status.as_u16());
    if let Err(stop) = outcome {
        record.upload.release();
        conclude(downstream, context, deadlines, stop, passage, record).await;
    } else if let Some(switched) = record.progress.switched.take() {
        return Tunnel::take_over(request, switched, was_trusted, context);
    }
    request.finish()
}

/// Returns the fault of a request that has expired.
fn overdue(
    expired: Expired,
    deadlines: &Deadlines,
    downstream: &Downstream,
    record: &RequestRecord,
) -> Fault {
    match expired {
        Expired::Claim if record.upload.is_spooled() => ingresses::spool::displaced(),
        Expired::Claim => Fault::BufferFull,
        Expired::Deadline => Fault::Timeout,
        Expired::Idle if !record.upload.awaits_client(downstream) => Fault::Idle,
        Expired::Idle if deadlines.is_trickle() => Fault::ClientTooSlow,
        Expired::Idle => Fault::ClientSilent,
    }
}

/// Sends a request to its backend, and to those that an `X-Accel-Redirect` leads to.
async fn forward<'m>(pipeline: &mut Pipeline<'_, 'm, Live<'_>>, slots: &'m mut Slots) -> Result<(), Stop> {
    // The steps remove credentials and rewrite headers, which the guards of another path have to see as they were sent.
    let may_redirect = pipeline.shared.settings.ingress_headers.is_some();
    let sent = may_redirect.then(|| Box::new(pipeline.effects.downstream.request().clone()));
    let Slots { matched, later } = slots;
    match (pass(pipeline, matched).await, sent) {
        (Err(Stop::Reply(reply)), Some(sent)) if redirect::is_due(&reply, pipeline) => {
            redirect::follow(pipeline, later.insert(Box::default()), sent, reply).await
        }
        (ended, _) => ended,
    }
}

/// Runs the steps of a request, sends it to its backend, and passes the response on.
async fn pass<'m>(
    pipeline: &mut Pipeline<'_, 'm, Live<'_>>,
    slot: &'m mut Option<MatchedRoute>,
) -> Result<(), Stop> {
    let mut state = pipeline.shared.state.load();
    if let Some(observer) = state.observer.as_ref().filter(|_| pipeline.passage.redirected().is_none()) {
        let live = &mut pipeline.effects;
        observe::request(observer, live.downstream.request_mut(), live.context, live.began);
    }
    let mut destination = pipeline.run(&mut state, slot).await?;
    let Pipeline { effects: live, passage, .. } = pipeline;
    let LocalBackend { mut version, mut latest, mut lineage } =
        local::backend(state.backend(destination.backend));
    let mut mirrors = if passage.mirrors.is_empty() {
        None
    } else {
        Some(mirror::resolve(take(&mut passage.mirrors), &state))
    };
    // An upload or a stream may take hours, and must not keep a configuration alive.
    drop(state);
    if let Some(size) = traffic::buffer_size(&passage.filters, live.downstream, live.record) {
        drop(version);
        let spools = ingresses::replaces_nginx(&live.context.shared.settings, destination.matched);
        // Boxed: few rules need it, and its future would enlarge that of every connection.
        Box::pin(live.record.upload.buffer(live.downstream, size, spools, live.deadlines)).await?;
        version = latest.get().into();
    } else if version.is_outdated() {
        // A step has waited.
        version = latest.get().into();
    }
    let mut steering: Option<Arc<Steering>> = None;
    if version.serves_models {
        drop(version);
        // Boxed, for the same reason.
        steering = Some(Box::pin(models::steer(live, passage, &latest)).await?);
        version = latest.get().into();
    }
    loop {
        begin_exchange(live, &destination, passage, &version, mirrors);
        live.record.backend = Some(lineage.clone());
        let fault = if passage.filters.cache().is_some()
            && passage.redirected().is_none()
            && version.picker.is_none()
            && let Some(matched) = destination.matched
            && let Some(lookup) = cached::prepare(live, passage, &destination, &version)
        {
            let request =
                Cached { live, passage, destination: &destination, matched, lineage: &lineage, lookup };
            match request.serve(version, latest).await {
                Ok(reply) => return stop_with(reply),
                Err(fault) => fault,
            }
        } else {
            let mut call = UpstreamCall::new(live.context, live.deadlines, &lineage, &destination, passage);
            call.steering.clone_from(&steering);
            let ended = call.run(version, latest, live.downstream, live.record).await;
            call.end(ended.as_ref().err(), &mut live.record.upload);
            match ended {
                Ok(reply) => return stop_with(reply),
                Err(fault) => fault,
            }
        };
        LocalBackend { version, latest, lineage } = standby_after(fault, &mut destination, live)?;
        mirrors = None;
        if steering.take_if(|steering| !steering.picked.is_empty()).is_some() {
            // The standby is no part of the pool that the picker knows.
            live.record.progress.of_model = None;
        }
    }
}

/// Returns the standby for a request whose last attempt has reached no endpoint, if that gets the traffic by now. Otherwise it fails
/// with the same fault. Earlier attempts do not matter: the last one was made only because the request may be repeated.
#[cold]
fn standby_after(
    fault: Fault,
    destination: &mut Destination<'_>,
    live: &Live<'_>,
) -> Result<LocalBackend, Fault> {
    let is_unsent = fault.is_refused()
        || (matches!(fault, Fault::NoEndpoint | Fault::Timeout | Fault::RetryBudget | Fault::BackendLimit)
            && !live.record.is_sent);
    let state = live.context.shared.state.load();
    // A client that has given up may already have sent the request again.
    let is_wanted = is_unsent && !live.downstream.is_abandoned();
    if is_wanted && live.record.upload.is_replayable() && destination.fall_back(&state) {
        return Ok(local::backend(state.backend(destination.backend)));
    }
    Err(fault)
}

/// Starts the mirrors of a request, and the idle timeouts of its backend.
#[inline]
fn begin_exchange(
    live: &mut Live<'_>,
    destination: &Destination<'_>,
    passage: &Passage<'_>,
    backend: &Backend,
    mirrors: Option<mirror::Copies>,
) {
    let Live { downstream, context, deadlines, record, .. } = live;
    let limits = context.limits();
    let (timeouts, idle) = passage.filters.timeouts(&destination.rule.timeouts);
    let is_call = downstream.is_grpc_call() || passage.filters.grpc_web.is_some();
    if let Some(copies) = mirrors {
        let idle = mirror::idle_timeout(limits, timeouts, idle, is_call);
        let framing = record.upload.framing(downstream);
        let bodies = mirror::start(copies, framing, idle, context, record.user, &record.trace);
        record.upload.copy_to(bodies);
    }
    deadlines.set_backend_idle(limits, timeouts);
    if backend.serves_models {
        deadlines.extend_backend_idle(backend.idle_timeout(limits.backend_idle));
    }
    if destination.protocol == AppProtocol::H2c && is_call {
        deadlines.set_idle(Instant::now(), IdleTimeout::of_grpc_call(limits, timeouts).replaced_by(idle));
        // Any client can claim to make a call. Only the kind of the route says that the backend reads messages.
        if destination.matched.is_some_and(|matched| matched.is_grpc_route) {
            record.upload.limit_each_message();
        }
    } else if idle.is_some() {
        deadlines.set_idle(Instant::now(), IdleTimeout::of_request(limits, timeouts).replaced_by(idle));
    }
}
