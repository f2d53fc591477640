//! Sends a request to an endpoint of a backend. Connects to another endpoint if one refuses, sends the request again
//! if an attempt failed and that is safe, and then as often as the rule says.

use std::net::SocketAddr;
use std::ops::ControlFlow;
use std::time::Duration;

use http::StatusCode;
use postern_config::{AppProtocol, Retry};
use tokio::time::{Instant, sleep_until, timeout_at};

use super::error_page::{self, PageOrder};
use super::exchange::{ResponseOptions, receive_head, respond};
use super::health::{self, PendingAttempt};
use super::ingresses::{self, redirect};
use super::received::{OpenAttempt, Received};
use super::record::RequestRecord;
use super::retry::Retries;
use super::upload::Upload;
use super::{cached, observe};
use crate::backend::persistence::Session;
use crate::backend::upstream::Upstream;
use crate::backend::{
    self, Admission, Admitted, Backend, Caller, Choice, Connection, DialError, InFlight, KeyHash, Latest,
    Lineage, LoginRequest, Outcome, Purpose, Resends,
};
use crate::codec::body::Framing;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::{Awaited, Downstream};
use crate::codec::fault::Fault;
use crate::codec::headers::RequestHead;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::codec::upgrade;
use crate::http::context::ConnectionContext;
use crate::pipeline::{Destination, Passage};
use crate::state::Primary;
use crate::state::local::Local;
use crate::telemetry::traces::TraceHeaders;
use crate::telemetry::traces::request::ClientSpan;
use crate::tls::HandshakeError;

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

    /// Passes a response on, or returns the error page that replaces it, or its head if it names another path. `observe_end` gets
    /// how it has ended, with its gRPC status.
    async fn deliver(
        &self,
        mut upstream: Upstream,
        endpoint: SocketAddr,
        span: &mut ClientSpan,
        observe_end: impl FnOnce(&Result<(), Fault>, Option<u8>),
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Option<LocalReply>, Fault> {
        let options = self.options_for(endpoint);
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

    fn caller(&self) -> Caller<'_> {
        let (login, admission) = (self.login.as_ref(), self.admission.as_deref());
        Caller { login, admission, is_tentative: self.is_tentative, ..self.context.caller() }
    }

    /// Waits until the limits of the backend allow an attempt, for no longer than an attempt may take. Returns the version of the
    /// backend and the endpoint for it, and whether the wait has used most of the request's timeout. No endpoint is blamed for a
    /// failure here, nor for the timeout of such a request.
    async fn admit(
        &mut self,
        backend: Local<Backend>,
        endpoint: InFlight,
        is_pinned: bool,
        resends: &mut Resends,
        downstream: &mut Downstream,
    ) -> Result<(Local<Backend>, InFlight, bool), Fault> {
        let (began, backend) = (Instant::now(), backend.into_shared());
        self.deadlines.start_attempt(self.limit);
        if self.options.idle.is_none()
            && let Some(until) = backend.pending_timeout().and_then(|time| began.checked_add(time))
        {
            // The default idle timeout must not cut short a wait that the policy allows.
            self.deadlines.pause(until);
        }
        let is_new = resends.needs_own_connection(self.protocol);
        let (connects, previous) = (&mut resends.connects, self.admission.take());
        let choice = Choice { backend, endpoint, is_pinned, connects, may_wait: true, previous };
        let Admitted { backend, endpoint, admission } = tokio::select! {
            biased;
            admitted = self.caller().admit(choice, self.protocol, is_new) => admitted?,
            () = downstream.abandoned() => return Err(Fault::ClientGone),
            () = self.deadlines.attempt_expired(), if self.limit.is_some() => return Err(Fault::Timeout),
        };
        if admission.as_deref().is_some_and(Admission::has_waited) && downstream.is_abandoned() {
            return Err(Fault::ClientGone);
        }
        self.deadlines.record_activity();
        self.admission = admission;
        Ok((backend.into(), endpoint, self.deadlines.has_less_left_than_since(began)))
    }

    /// Waits before a retry, or fails at once if there is none. `unwanted` is the response that is retried. Its rest is read,
    /// so that its connection can be used again, and kept in case no later attempt gets a response.
    async fn pause(
        &mut self,
        retries: &mut Retries<'_>,
        unwanted: Option<Upstream>,
        downstream: &mut Downstream,
    ) -> Result<(), Fault> {
        let mut admission = self.admission.take();
        if let Some(admission) = &mut admission {
            admission.conclude();
        }
        let pause = retries.take();
        let until = Instant::now() + pause.unwrap_or(DISCARD_TIME);
        self.deadlines.pause(until);
        let waiting = async {
            if let Some(upstream) = unwanted {
                // A connection whose response is too long is closed.
                let _ = timeout_at(until, retries.keep(upstream, self.context.limits())).await;
            }
            // Other requests can use the backend during the pause.
            drop(admission);
            if pause.is_none() {
                return Err(Fault::RetryBudget);
            }
            sleep_until(until).await;
            Ok(())
        };
        tokio::select! {
            biased;
            () = downstream.abandoned() => Err(Fault::ClientGone),
            waited = waiting => waited,
        }
    }

    /// Sends the request to an endpoint, and waits for the response head until the limit of the attempt.
    async fn attempt(
        &self,
        backend: Local<Backend>,
        endpoint: &InFlight,
        is_new: bool,
        trace: Option<&TraceHeaders>,
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Upstream, Fault> {
        record.is_sent = false;
        if downstream.may_be_observed() {
            observe::attempt(downstream, endpoint.address);
        }
        self.deadlines.start_attempt(self.limit);
        let retries_silence = self.retry.and_then(|retry| retry.conditions).is_some_and(|on| on.timeout);
        tokio::select! {
            biased;
            outcome = self.send(backend, endpoint, is_new, trace, downstream, record) => outcome,
            is_idle = self.deadlines.head_overdue(retries_silence), if self.limit.is_some() || retries_silence => {
                Err(if is_idle { Fault::Idle } else { Fault::Timeout })
            }
        }
    }

    /// Sends the request to an endpoint, and waits for the response head.
    async fn send(
        &self,
        backend: Local<Backend>,
        endpoint: &InFlight,
        is_new: bool,
        trace: Option<&TraceHeaders>,
        downstream: &mut Downstream,
        record: &mut RequestRecord,
    ) -> Result<Upstream, Fault> {
        let can_cancel = downstream.can_cancel();
        let connecting = backend::connect(&backend, endpoint, self.protocol, is_new, self.caller());
        let connect_time = self.deadlines.connecting(self.context.shared.dialer.connect_timeout(&backend));
        let mut connection = tokio::select! {
            biased;
            connected = connecting => connected?,
            () = downstream.closed(), if can_cancel => return Err(Fault::ClientGone),
        };
        // A body may be too large to be kept for a resend.
        if !endpoint.keeps_connections()
            && connection.is_reused()
            && (downstream.has_body() || !downstream.request().method.is_idempotent())
        {
            let timeout = self.options.timeouts.shortest().into_iter().chain(self.options.idle).min();
            connection = tokio::select! {
                biased;
                // Boxed: most endpoints need it once at most.
                lasting = Box::pin(connection.lasting(&backend, endpoint, timeout, self.caller())) => lasting?,
                () = downstream.closed(), if can_cancel => return Err(Fault::ClientGone),
            };
        }
        let is_from_pool = connection.is_reused();
        // A long poll or an upload may take long to get its response head.
        drop(backend);
        drop(connect_time);
        let body = record.upload.framing(downstream);
        match &connection {
            Connection::Http1 { connect_time, .. } => record.connect = *connect_time,
            // Many HTTP/2 servers ignore `Expect`, so the gateway sends the 100 itself.
            Connection::Http2 { .. } if body != Framing::None => {
                self.deadlines.set_awaits_reader(true);
                downstream.send_continue().await?;
                self.deadlines.set_awaits_reader(false);
            }
            Connection::Http2 { .. } => {}
        }
        record.is_sent = true;
        let (mut upstream, writer) =
            Upstream::start(connection, &self.request_head(downstream, body, trace))?;
        let is_reused = record.connect.is_none();
        record.upload.start(writer, self.deadlines).await.map_err(|_| match is_reused {
            true => Fault::Stale("connection closed while the request was being sent".into()),
            false => Fault::Upstream("connection closed while the request was being sent".into()),
        })?;
        let mut received = receive_head(downstream, &mut upstream, &mut record.upload, self.deadlines).await;
        if is_from_pool {
            endpoint.record_reuse(&received);
        }
        match &mut received {
            Err(Fault::Tls(cause)) => {
                *cause = crate::tls::endpoint_failure::reworded(std::mem::take(cause));
                let error = DialError::Tls(HandshakeError::Failed(cause.clone()));
                if let Some(backend) = self.backend.version() {
                    backend::record_failure(&backend, endpoint, &error, &self.context.shared.dialer);
                }
            }
            Err(Fault::ClientGone) if can_cancel => upstream.cancel(),
            Ok(()) if upstream.head().status == StatusCode::UNAUTHORIZED => {
                self.caller().unauthorized(&self.backend.name, endpoint.address, record.user, &mut upstream);
                if self.login.as_ref().is_some_and(|login| login.is_continued_by(&upstream)) {
                    // An unfinished body would end both connections, and the login with them. Boxed, since this is rare.
                    Box::pin(record.upload.send_rest(downstream, self.deadlines)).await?;
                }
            }
            Err(_) | Ok(()) => {}
        }
        received.map(|()| upstream)
    }

    /// Returns the options for a response of this endpoint.
    pub(super) fn options_for(&self, endpoint: SocketAddr) -> ResponseOptions<'c> {
        let session = self.session.filter(|session| session.needs_token(endpoint));
        ResponseOptions { session: session.map(|session| (session, endpoint)), ..self.options }
    }

    fn request_head<'a>(
        &'a self,
        downstream: &'a Downstream,
        body: Framing,
        trace: Option<&'a TraceHeaders>,
    ) -> RequestHead<'a> {
        let forwarding = &self.context.forwarding;
        let head =
            RequestHead::forwarded(downstream.request(), self.rewrites, forwarding, self.protocol, body);
        RequestHead { upgrade: head.upgrade && downstream.upgradable().is_some(), trace, ..head }
    }
}

/// Returns whether a request may be sent again although an endpoint may have received it.
///
/// RFC 9110 section 9.2.2: "A proxy MUST NOT automatically retry non-idempotent requests." A backend that has received nothing of
/// an announced body cannot have acted on the request.
fn is_repeatable(downstream: &Downstream, upload: &Upload) -> bool {
    downstream.request().method.is_idempotent() || (upload.bytes == 0 && !upload.is_read())
}
