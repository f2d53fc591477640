//! Gives the steps of a request what they need of the outside: its client, other services, credentials and counters.

use std::num::NonZeroU64;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderValue, header};
use postern_config::routing::Candidate;
use tokio::time::{Instant, timeout};

use super::record::RequestRecord;
use super::traffic;
use crate::codec::body::Framing;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::model_request::{MAX_MODEL_BODY, ModelRequest};
use crate::codec::transform::Transforms;
use crate::codec::transform::base64::Base64Decoder;
use crate::codec::transform::grpc_web::Call;
use crate::codec::{RequestHeader, target};
use crate::filters::{FilteredRequest, HttpFilter, PassedFilters};
use crate::guards::authentication::{Attempt, Authenticator, Verified};
use crate::guards::limits::Usage;
use crate::guards::login::{Login, OwnPath};
use crate::guards::{Policy, Refusal};
use crate::http::context::ConnectionContext;
use crate::pipeline::{Counting, Effects, MatchedRoute, Passage, Proof, check_json};
use crate::state::{Action, BackendRef, Forward, State, Target};
use crate::telemetry::traces::request::RequestTrace;

/// A request of a real client.
pub(super) struct Live<'a> {
    pub(super) downstream: &'a mut Downstream,
    pub(super) context: &'a Arc<ConnectionContext>,
    pub(super) deadlines: &'a Deadlines,
    pub(super) record: &'a mut RequestRecord,
    pub(super) began: Instant,
}

/// How long a body may take to name its model. Its guards are those of the configuration at its beginning, so a slow upload must not
/// outlast a revoked key for long.
const MODEL_TIMEOUT: Duration = Duration::from_secs(120);

impl Effects for Live<'_> {
    #[inline]
    fn head(&self) -> &RequestHeader {
        self.downstream.request()
    }

    #[inline]
    fn head_mut(&mut self) -> &mut RequestHeader {
        self.downstream.request_mut()
    }

    #[inline]
    fn accepted(&mut self, state: &State) {
        self.record.user = self.context.logins.user(&self.head().headers);
        if let Some(tracer) = &state.tracer {
            self.record.trace = RequestTrace::begin(tracer, self.head(), &self.context.shared.spans);
        }
    }

    #[inline]
    fn matched(&mut self, matched: &MatchedRoute, candidate: &Candidate<Arc<Action>>, passage: &Passage<'_>) {
        let head = self.downstream.request();
        // The filters of a listener may have told a service about the trace already.
        if passage.listener.is_none() {
            self.record.trace.resample(candidate.route(), head, &self.context.shared.spans);
        }
        self.record.trace.matched(&head.method, candidate);
        self.record.upload.set_route(&matched.action.rule.route_text);
        self.deadlines.set_request(self.began, matched.timeouts().request);
        if let Some(settings) = &passage.filters.traffic {
            traffic::start_timeouts(settings, &matched.timeouts(), self.began, self.context, self.deadlines);
        }
    }

    async fn authenticate(
        &mut self,
        policy: &Policy,
        methods: &Authenticator,
        state: &State,
        filters: &mut PassedFilters<'_>,
    ) -> Result<Proof, Fault> {
        let attempt = match &policy.login {
            // Boxed: few policies need it, and its future would enlarge that of every request.
            Some(login) => {
                Box::pin(self.attempt_with_login(methods, login, policy.settings.audits, state, filters))
                    .await?
            }
            None => Some(methods.attempt(self.head(), state.verified_certificate(&self.context.inbound))),
        };
        Ok(match attempt {
            Some(Attempt::Verified(client)) => Proof::Verified(client),
            Some(Attempt::Pending(verifying)) => while_open(self.downstream, self.deadlines, verifying)
                .await?
                .map_or(Proof::Refused, Proof::Verified),
            Some(Attempt::Refused) => Proof::Refused,
            None => Proof::Missing,
        })
    }

    async fn log_in(
        &mut self,
        _: &Policy,
        login: &Login,
        path: Option<OwnPath>,
        state: &State,
        filters: &mut PassedFilters<'_>,
    ) -> Result<LocalReply, Fault> {
        let visit = state.visit(self.head(), filters, &self.context.shared.settings);
        let target = target::path_and_query(self.head()).to_owned();
        let query = target.split_once('?').map_or("", |(_, query)| query);
        let cookies = &mut filters.login_cookies;
        match path {
            Some(path) => {
                while_open(self.downstream, self.deadlines, login.answer(path, &visit, query, cookies)).await
            }
            None => while_open(self.downstream, self.deadlines, login.begin(&visit, &target, cookies)).await,
        }
    }

    async fn count(
        &mut self,
        usage: &mut Usage<'_>,
        counting: &Counting<'_>,
        state: &State,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        if !usage.take(counting.phase, &counting.of(self.head()), refusal)? {
            return Ok(());
        }
        // Boxed: few policies have a service, and this future would enlarge that of every request.
        Box::pin(async {
            // A copy, because watching the client takes all of its session.
            let head = self.downstream.request().clone();
            let request = counting.of(&head);
            let context = self.context.for_filters(state, Bytes::new(), &self.record.trace);
            let asking = usage.ask_services(counting.phase, &request, &context, refusal);
            while_open(self.downstream, self.deadlines, asking).await
        })
        .await
    }

    /// The body is read when the first filter that needs it is reached, so a request that an earlier filter refuses costs no
    /// memory, and a client that waits for 100 (Continue) does not send it.
    async fn ask(
        &mut self,
        filter: &dyn HttpFilter,
        request: &mut FilteredRequest<'_>,
        state: &State,
    ) -> Result<Option<LocalReply>, Fault> {
        let RequestRecord { upload, trace, .. } = &mut *self.record;
        let mut context = self.context.for_filters(state, Bytes::new(), trace);
        if filter.max_body() > 0 {
            context.body = match filter.takes_prefix() {
                true => upload.read_prefix(self.downstream, filter.max_body(), self.deadlines).await?,
                false => upload.read_ahead(self.downstream, filter.max_body(), self.deadlines).await?,
            };
            // The client has had its 100 (Continue), and must not get another.
            request.head.remove_header(&header::EXPECT);
        }
        let Some(waiting) = filter.request_async(request, &context) else { return Ok(None) };
        while_open(self.downstream, self.deadlines, waiting).await
    }

    async fn model(&mut self) -> Result<Option<HeaderValue>, Fault> {
        if matches!(self.record.upload.framing(self.downstream), Framing::None | Framing::Length(0)) {
            return Ok(None);
        }
        check_json(&self.head().headers)?;
        let reading = self.record.upload.read_whole(self.downstream, MAX_MODEL_BODY, self.deadlines);
        let body = timeout(MODEL_TIMEOUT, reading).await.map_err(|_| Fault::ClientTooSlow)??;
        if body.is_empty() {
            return Ok(None);
        }
        ModelRequest::scan(&body).and_then(|request| request.model()).map(Some).map_err(Fault::NoModel)
    }

    /// The steps of a login that is bound to connections have to reach one backend.
    #[inline]
    fn pinned<'m>(&self, rule: &'m Forward, state: &State) -> Option<&'m BackendRef> {
        let logins = Some(&self.context.logins).filter(|logins| logins.has_any())?;
        rule.backends.iter().find(|backend_ref| match backend_ref.target {
            Target::Backend(index) => {
                let serving = state.active_standby(state.backend(index)).unwrap_or(index);
                logins.is_at(state.backend(serving), self.record.user)
            }
            Target::Invalid(_) => false,
        })
    }

    fn limit_body(&mut self, max: Option<NonZeroU64>) {
        self.record.upload.set_limit(max);
    }

    fn check_body(&self) -> Result<(), Fault> {
        self.record.upload.check_limit(self.downstream)
    }

    fn translate_body(&mut self, call: &Call) -> Result<(), Fault> {
        self.record.progress.is_grpc = true;
        if call.sends_text {
            let mut decoder = Transforms::default();
            decoder.push(Base64Decoder::default());
            // A filter of the listener may have needed all of the body.
            match self.record.upload.body_read_ahead() {
                Some(body) => {
                    *body = decoder.whole(body.clone())?;
                    self.downstream.forget_length();
                }
                None => self.downstream.transform_body(Box::new(decoder)),
            }
        }
        Ok(())
    }
}

impl Live<'_> {
    /// Checks the credential of the first method for which the request has one, where that of the login is a valid session.
    /// Returns `None` if the client has to log in.
    async fn attempt_with_login(
        &mut self,
        methods: &Authenticator,
        &(index, ref login): &(usize, Arc<Login>),
        audits: bool,
        state: &State,
        filters: &mut PassedFilters<'_>,
    ) -> Result<Option<Attempt>, Fault> {
        let certificate = state.verified_certificate(&self.context.inbound);
        // If this is wrong, a login would not help: the same method would decide again.
        if let Some(attempt) = methods.attempt_among(0..index, self.head(), certificate) {
            return Ok(Some(attempt));
        }
        let visit = state.visit(self.head(), filters, &self.context.shared.settings);
        let resuming = login.resume(&visit, &mut filters.login_cookies);
        let resumed = while_open(self.downstream, self.deadlines, resuming).await;
        if let Ok(Some(session)) = resumed {
            let bearer = session.bearer.filter(|_| !audits);
            let mut client = Verified::of_session(session.claims, bearer, index);
            client.completeness = session.completeness;
            return Ok(Some(Attempt::Verified(client)));
        }
        match methods.attempt_among(index..usize::MAX, self.head(), certificate) {
            None | Some(Attempt::Refused) => resumed.map(|_| None),
            attempt => Ok(attempt),
        }
    }
}

/// Waits for a decision about a request, unless the client leaves. The time is not the client's to account for.
pub(super) async fn while_open<T>(
    downstream: &mut Downstream,
    deadlines: &Deadlines,
    step: impl Future<Output = Result<T, Fault>>,
) -> Result<T, Fault> {
    let outcome = tokio::select! {
        biased;
        outcome = step => outcome,
        () = downstream.abandoned() => Err(Fault::ClientGone),
    };
    deadlines.pause(Instant::now());
    outcome
}
