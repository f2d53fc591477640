//! Sends a request to an endpoint of a backend. Connects to another endpoint if one refuses, sends the request again
//! if an attempt failed and that is safe, and then as often as the rule says.

mod attempt;
mod deliver;
mod waits;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use postern_config::{AppProtocol, Retry};
use tokio::time::Instant;

use super::exchange::ResponseOptions;
use super::health::{self, PendingAttempt};
use super::received::{OpenAttempt, Received};
use super::record::RequestRecord;
use super::retry::Retries;
use super::upload::Upload;
use super::{cached, ingresses, observe};
use crate::backend::persistence::Session;
use crate::backend::{
    Admission, Backend, Caller, InFlight, KeyHash, Latest, Lineage, LoginRequest, Outcome, Purpose, Resends,
    Steering,
};
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::{Awaited, Downstream};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::codec::upgrade;
use crate::http::context::ConnectionContext;
use crate::pipeline::{Destination, Passage};
use crate::state::Primary;
use crate::state::local::Local;
use crate::telemetry::traces::request::ClientSpan;

/// One request to a backend: where it goes, and how the response is changed.
pub(super) struct UpstreamCall<'a> {
    context: &'a ConnectionContext,
    deadlines: &'a Deadlines,
    backend: &'a Lineage,
    /// The protocol that the endpoints speak.
    protocol: AppProtocol,
    /// Whether HTTP/1.1 is being tried for an upgrade, with endpoints that have only promised HTTP/2.
    is_tentative: bool,
    /// The backend whose standby this is.
    replaced: Option<&'a Primary>,
    /// The login that the request belongs to, if it is bound to connections.
    login: Option<LoginRequest>,
    /// Counts the current attempt, if the backend has limits.
    admission: Option<Box<Admission>>,
    rewrites: &'a Rewrites,
    /// The time limit of one attempt (`timeouts.backendRequest`). Waiting for the client does not count.
    limit: Option<Duration>,
    /// The retries of the rule.
    retry: Option<&'a Retry>,
    /// The client's session, which decides the endpoint.
    session: Option<&'a Session>,
    /// The hash that decides the endpoint, unless a session or a login does.
    hash: Option<KeyHash>,
    /// What decides the endpoint, if the backend serves models.
    pub(super) steering: Option<Arc<Steering>>,
    /// Whether `X-Accel-Redirect` is followed.
    follows_redirects: bool,
    pub(super) options: ResponseOptions<'a>,
    /// The response to a [`Downstream::Detached`], which the caller has to deal with.
    pub(super) received: Option<Box<Received>>,
}

/// How long a client may have to wait for a fault because the response of the backend is being discarded.
pub(super) const DISCARD_TIME: Duration = Duration::from_millis(25);

impl<'c> UpstreamCall<'c> {
    /// Prepares the call for a request that has passed all steps.
    #[inline]
    pub(super) fn new(
        context: &'c ConnectionContext,
        deadlines: &'c Deadlines,
        backend: &'c Lineage,
        destination: &'c Destination<'_>,
        Passage { filters, rewrites, .. }: &'c Passage<'_>,
    ) -> Self {
        let (timeouts, idle) = filters.timeouts(&destination.rule.timeouts);
        let route = destination.matched.and_then(|matched| matched.label(&context.shared.settings));
        let limits = context.limits();
        Self {
            context,
            deadlines,
            backend,
            protocol: destination.protocol,
            is_tentative: false,
            replaced: destination.replaced.as_deref(),
            login: None,
            admission: None,
            received: None,
            rewrites,
            limit: timeouts.backend_request,
            retry: destination.rule.retry.as_ref().or_else(|| filters.traffic.as_ref()?.retry()),
            session: destination.session.as_deref(),
            hash: destination.hash,
            steering: None,
            follows_redirects: ingresses::replaces_nginx(&context.shared.settings, destination.matched),
            options: ResponseOptions {
                filters,
                session: None,
                route,
                connection: context,
                limits,
                timeouts,
                idle,
            },
        }
    }

    /// Sends the request and copies the response to the client. Returns the response of an earlier attempt if the client has to get
    /// that instead. The first attempt goes to `backend`, and later ones to what is `latest` by then.
    pub(super) async fn run(
        &mut self,
        mut backend: Local<Backend>,
        latest: Local<Latest>,
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Option<LocalReply>, Fault> {
        let mut retries = Retries::new(self.retry, backend.retry_budget.clone());
        let mut resends = Resends::new(&backend);
        resends.connects.hash = self.hash;
        resends.connects.steering.clone_from(&self.steering);
        if let Downstream::Detached(fetch) = downstream {
            resends.connects.failed.clone_from(&fetch.avoided);
        }
        let mut held = self.prepare(&backend, downstream, record);
        loop {
            record.tries += 1;
            let (mut endpoint, mut is_pinned) =
                resends.connects.choose(&backend, held).ok_or(Fault::NoEndpoint)?;
            let mut is_late = false;
            if backend.capacity.is_some() || self.admission.is_some() {
                // The writer of a failed attempt would keep its connection open and counted.
                record.upload.stop();
                // Boxed: few backends have limits.
                (backend, endpoint, is_late) =
                    Box::pin(self.admit(backend, endpoint, is_pinned, &mut resends, downstream)).await?;
                is_pinned &= held == Some(endpoint.address);
            }
            if self
                .replaced
                .is_some_and(|primary| !primary.accepts(&backend, &self.context.shared.state.load()))
            {
                return Err(Fault::NoEndpoint);
            }
            record.endpoint = Some(endpoint.address);
            if let Some(steering) = &self.steering {
                steering.record(&backend, endpoint.address, &self.context.shared.metrics);
            }
            if let Downstream::Detached(fetch) = downstream {
                fetch.announce(Some(Awaited {
                    endpoint: endpoint.address,
                    is_pinned,
                    has_head: false,
                    since: Instant::now(),
                }));
            }
            let path = self.rewrites.path_and_query.as_deref();
            let (mut span, trace) =
                record.trace.client_span(downstream.request(), path, backend.callee(&endpoint));
            span.resent(record.tries - 1);
            let is_new = resends.needs_own_connection(self.protocol);
            record.pending = (!is_late).then_some(PendingAttempt { is_pinned });
            let outcome = self.attempt(backend, &endpoint, is_new, trace.as_ref(), downstream, record).await;
            record.pending = None;
            if downstream.may_be_observed() {
                observe::outcome(downstream, &outcome, record);
                cached::invalidate::after(&outcome, downstream.request(), &self.context.shared.cache);
            }
            span.answered(outcome.as_ref().map(|upstream| upstream.head().status).map_err(Fault::reason));
            if let Err(fault) = &outcome {
                let resent =
                    self.is_resent(fault, endpoint.address, downstream, record, &mut held, &mut resends);
                if resent.inspect_err(|fault| span.end::<()>(Err(fault.reason())))? {
                    backend = resends.connects.advance(&latest.get()).into();
                    continue;
                }
                if let Fault::Unreadable(cause) = fault {
                    latest.get().log_unreadable(endpoint.address, cause);
                }
            }
            let verdict = health::of_head(outcome.as_ref(), record, self.deadlines, self.hash);
            let dialer = &self.context.shared.dialer;
            let observe =
                |verdict: Outcome| self.backend.observe(&endpoint, verdict.pinned_if(is_pinned), dialer);
            observe(verdict);
            if !retries.applies(&outcome, &downstream.request().method, record) {
                drop(latest);
                let upstream = match outcome {
                    Ok(upstream) => upstream,
                    Err(fault) => return retries.last_response(fault).map(Some),
                };
                if matches!(downstream, Downstream::Detached(_)) {
                    let attempt = self.leave_open(endpoint, span, verdict, is_pinned);
                    self.received = Some(Box::new(Received { upstream, attempt }));
                    return Ok(None);
                }
                let observe_end = |ended: &Result<(), Fault>, grpc_status| {
                    if let Some(verdict) = health::of_end(verdict, ended, grpc_status) {
                        observe(verdict);
                    }
                };
                let delivered = self
                    .deliver(upstream, endpoint.address, &mut span, observe_end, downstream, record)
                    .await;
                if let Some(switched) = &mut record.progress.switched {
                    switched.attempt = Some(self.leave_open(endpoint, span, verdict, is_pinned));
                }
                return delivered;
            }
            span.end(outcome.as_ref().map_err(Fault::reason));
            resends.connects.retry(endpoint.address);
            held = held.filter(|_| !self.session.is_some_and(Session::moves_on_retry));
            drop(endpoint);
            record.upload.stop();
            // Boxed: retries are rare, and their future would enlarge that of every request.
            let unwanted = outcome.ok().filter(|_| record.upload.is_sent());
            Box::pin(self.pause(&mut retries, unwanted, downstream)).await?;
            backend = resends.connects.advance(&latest.get()).into();
        }
    }

    /// Hands over an attempt that outlasts this call.
    #[cold]
    fn leave_open(
        &mut self,
        endpoint: InFlight,
        span: ClientSpan,
        verdict: Outcome,
        is_pinned: bool,
    ) -> OpenAttempt {
        let (has_login, admission) = (self.login.is_some(), self.admission.take());
        OpenAttempt { endpoint, span, verdict, is_pinned, has_login, admission }
    }

    /// Takes the place of [`Self::run`] and [`Self::end`] for a response that another call has received.
    pub(super) async fn resume(
        mut self,
        Received { upstream, attempt }: Received,
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Option<LocalReply>, Fault> {
        let OpenAttempt { endpoint, mut span, verdict, is_pinned, admission, .. } = attempt;
        self.admission = admission;
        let observe_end = |ended: &Result<(), Fault>, grpc_status| {
            if let Some(verdict) = health::of_end(verdict, ended, grpc_status) {
                self.backend.observe(&endpoint, verdict.pinned_if(is_pinned), &self.context.shared.dialer);
            }
        };
        let ended =
            self.deliver(upstream, endpoint.address, &mut span, observe_end, downstream, record).await;
        self.end(ended.as_ref().err(), &mut record.upload);
        ended
    }

    /// Follows [`Self::run`], unless that was cancelled. `fault` is how it has failed.
    #[inline]
    pub(super) fn end(&mut self, fault: Option<&Fault>, upload: &mut Upload) {
        if let Some(admission) = &mut self.admission {
            // Its writer would keep the connection counted while the request waits for an error page.
            upload.stop();
            if !matches!(fault, Some(Fault::ClientGone)) {
                admission.conclude();
            }
        }
    }

    /// Finds the login of the request, and the protocol to try first. Returns the endpoint that its session or login holds on to.
    #[inline]
    fn prepare(
        &mut self,
        backend: &Backend,
        downstream: &Downstream,
        record: &RequestRecord,
    ) -> Option<SocketAddr> {
        self.login = self.context.caller().login_for(
            backend,
            Purpose::Request,
            record.user,
            &downstream.request().headers,
        );
        let first = upgrade::first_protocol(self.protocol, downstream.request());
        if first != self.protocol && downstream.upgradable().is_some() {
            (self.protocol, self.is_tentative) = (first, true);
        }
        self.session.and_then(Session::endpoint).or_else(|| self.login.as_ref()?.endpoint())
    }

    /// Returns whether a failed attempt is repeated without using up a retry. Fails if the endpoint is not to blame, and the
    /// request cannot be sent again.
    fn is_resent(
        &mut self,
        fault: &Fault,
        endpoint: SocketAddr,
        downstream: &Downstream,
        RequestRecord { upload, .. }: &RequestRecord,
        held: &mut Option<SocketAddr>,
        resends: &mut Resends,
    ) -> Result<bool, Fault> {
        let is_repeatable = is_repeatable(downstream, upload);
        if self.is_tentative && matches!(fault, Fault::Tls(_) | Fault::Upstream(_) | Fault::Unreadable(_)) {
            // The endpoint seems to speak only HTTP/2, which is no failure. It gets the request without the upgrade.
            self.protocol = AppProtocol::H2c;
            self.is_tentative = false;
            let is_safe = upload.is_replayable() && (is_repeatable || fault.is_refused());
            return if is_safe { Ok(true) } else { Err(fault.clone()) };
        }
        // Whatever else happens, a session is retried on its own endpoint.
        *held = held.filter(|_| !fault.is_refused());
        Ok(upload.is_replayable() && resends.take(fault, endpoint, is_repeatable))
    }

    fn caller(&self) -> Caller<'_> {
        let (login, admission) = (self.login.as_ref(), self.admission.as_deref());
        Caller { login, admission, is_tentative: self.is_tentative, ..self.context.caller() }
    }

    /// Returns the options for a response of this endpoint.
    pub(super) fn options_for(&self, endpoint: SocketAddr) -> ResponseOptions<'c> {
        let session = self.session.filter(|session| session.needs_token(endpoint));
        ResponseOptions { session: session.map(|session| (session, endpoint)), ..self.options }
    }
}

/// Returns whether a request may be sent again although an endpoint may have received it.
///
/// RFC 9110 section 9.2.2: "A proxy MUST NOT automatically retry non-idempotent requests." A backend that has received nothing of
/// an announced body cannot have acted on the request.
fn is_repeatable(downstream: &Downstream, upload: &Upload) -> bool {
    downstream.request().method.is_idempotent() || (upload.bytes == 0 && !upload.is_read())
}
