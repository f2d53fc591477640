//! Gives the steps of a request assumptions in place of the outside, and records what they do.

use std::net::IpAddr;
use std::num::NonZeroU64;
use std::sync::Arc;

use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use postern_config::routing::{self, Candidate};
use postern_config::{Authentication, ClientValidation, Config, Method};

use super::body::UnsentBody;
use super::conflicts::Conflicts;
use super::verdicts::Verdicts;
use super::{
    Assumption, ClientSide, CountingLimit, Explanation, Question, Rewritten, Routed, Step, StepTrace, UNKNOWN,
};
use crate::codec::RequestHeader;
use crate::codec::body::Framing;
use crate::codec::fault::Fault;
use crate::codec::identity::{CLIENT_CERT, Identity};
use crate::codec::local_reply::LocalReply;
use crate::codec::model_request::MAX_MODEL_BODY;
use crate::codec::target::{self, Rewrites};
use crate::codec::transform::grpc_web::Call;
use crate::filters::{AssumedToken, FilteredRequest, HttpFilter, PassedFilters};
use crate::guards::authentication::{Authenticator, Verified};
use crate::guards::limits::Usage;
use crate::guards::login::{self, Login, OwnPath};
use crate::guards::{Policy, Refusal};
use crate::net::{Inbound, VerifiedCertificate};
use crate::pipeline::{
    Counting, Effects, Event, MODEL_HEADER, MatchedRoute, Passage, Proof, Stop, check_json,
};
use crate::state::{Action, BackendRef, Forward, State};

/// A request that nobody has sent.
pub(super) struct Assumed<'a> {
    question: &'a Question<'a>,
    config: &'a Config,
    inbound: &'a Inbound,
    head: RequestHeader,
    body: Framing,
    body_limit: Option<NonZeroU64>,
    /// The request as it was when the current step began.
    before: (HeaderMap, Rewritten),
    verdicts: Verdicts,
    conflicts: Conflicts,
    explanation: Explanation,
}

impl<'a> Assumed<'a> {
    pub(super) fn new(
        question: &'a Question<'a>,
        config: &'a Config,
        inbound: &'a Inbound,
        head: RequestHeader,
        body: Framing,
    ) -> Self {
        let before = Default::default();
        Self {
            question,
            config,
            inbound,
            head,
            body,
            body_limit: None,
            before,
            verdicts: Verdicts::default(),
            conflicts: Conflicts::default(),
            explanation: Explanation::default(),
        }
    }

    /// Returns what was recorded, with the head without its secrets, and the framing of the body.
    pub(super) fn finish(mut self, passage: &Passage<'_>) -> (Explanation, RequestHeader, Framing) {
        self.end_step(&passage.rewrites);
        let arrival = passage.filters.arrival;
        let address = self.known(arrival.client.ip);
        let Self { mut explanation, mut head, .. } = self;
        explanation.assumptions.extend(address.is_none().then_some(Assumption::AddressIsAdmitted));
        let is_implied = self.inbound.is_trusted_proxy && self.question.proxy.is_none();
        explanation.assumptions.extend(is_implied.then_some(Assumption::ProxyIsTrusted));
        explanation.client =
            Some(ClientSide { address, scheme: arrival.scheme.as_str(), port: arrival.port });
        explanation.judgments = self.verdicts.judgments;
        explanation.by_backend_ref = passage.filters.backend_ref.and(Some(self.before.1));
        for (name, _) in self.before.0.iter().filter(|(_, value)| value.is_sensitive()) {
            // Inserting fails only for invalid names and values.
            let _ = head.insert_header(name, "<redacted>");
        }
        (explanation, head, self.body)
    }

    fn assume(&mut self, assumption: Assumption) {
        self.explanation.assumptions.insert(assumption);
    }

    fn begin_step(&mut self, step: Step, rewrites: &Rewrites) {
        if self.explanation.steps.last().is_some_and(|last| last.step == step) {
            return;
        }
        self.end_step(rewrites);
        self.explanation.steps.push(StepTrace::new(step));
        if step == Step::Routing {
            let target = rewrites.path_and_query(&self.head).into();
            self.explanation.routed = Some(Routed { target, headers: self.head.headers.clone() });
        }
    }

    /// Records what the current step has changed.
    fn end_step(&mut self, rewrites: &Rewrites) {
        let now = (self.head.headers.clone(), Rewritten::new(rewrites, &self.head));
        let (old, earlier) = std::mem::replace(&mut self.before, now);
        let (new, rewritten) = &self.before;
        let Some(step) = self.explanation.steps.last_mut() else { return };
        step.removes =
            old.keys().filter(|name| !new.contains_key(*name)).map(HeaderName::to_string).collect();
        step.sets = new
            .keys()
            .filter(|name| old.get_all(*name) != new.get_all(*name))
            .map(HeaderName::to_string)
            .collect();
        step.rewrites.host = rewritten.host.clone().filter(|_| rewritten.host != earlier.host);
        step.rewrites.path = rewritten.path.clone().filter(|_| rewritten.path != earlier.path);
        if step.step != Step::BackendFilters {
            self.explanation.by_rule = rewritten.clone();
        }
    }

    /// Returns how the listener validates the certificates of clients, if it does.
    fn validation(&self, state: &State) -> Option<&'a ClientValidation> {
        state.listener(self.inbound, &routing::host(target::authority(&self.head))).ok()?;
        // The handshake is that of the server name, also where the listener of another host takes the request.
        let listener = state.table.port(self.inbound.port)?.listener(self.question.server_name)?;
        self.config.listeners.get(&**listener.name())?.protocol.termination()?.1
    }

    /// Assumes a valid client certificate if the listener requires one, or asks a named user for one.
    pub(super) fn present_certificate(&mut self, state: &State) {
        let has_user = self.question.identity.user.is_some();
        if self.validation(state).is_some_and(|validation| has_user || validation.is_required()) {
            self.assume(Assumption::CertificateIsValid);
            self.head.extensions_mut().insert(Arc::new(VerifiedCertificate {
                der: Vec::<u8>::new().into(),
                subject: self.question.identity.user.unwrap_or("<subject>").into(),
                issuer: "<issuer>".into(),
                alternative_name: None,
                sha256: String::new(),
            }));
        }
    }
}

impl UnsentBody for Assumed<'_> {
    fn check_length(&self, max: Option<NonZeroU64>) -> Result<(), Fault> {
        match (self.body, max) {
            (Framing::Length(length), Some(max)) if length > max.get() => Err(Fault::BodyTooLarge),
            _ => Ok(()),
        }
    }
}

impl Effects for Assumed<'_> {
    fn head(&self) -> &RequestHeader {
        &self.head
    }

    fn head_mut(&mut self) -> &mut RequestHeader {
        &mut self.head
    }

    fn note(&mut self, event: Event<'_>) {
        match event {
            Event::Step(step, rewrites) => self.begin_step(step, rewrites),
            Event::Policies(chain, passage) => {
                let client = self.known(passage.filters.arrival.client.ip);
                self.verdicts = Verdicts::new(chain, client, |policy| passage.is_exempt(policy, &self.head));
            }
            Event::Waived(waiver) => self.verdicts.waive(waiver),
            Event::Admitted(policy, client) => self.verdicts.admit(policy, client),
            Event::SentToService(policy) => {
                self.explanation.service =
                    policy.settings.external.as_ref().map(|check| check.backend().clone());
                self.verdicts.send_to_service(policy);
            }
            Event::Denied(cause) => self.verdicts.cause = cause.to_string(),
            Event::Refused(policy, Stop::Fault(fault)) => {
                self.verdicts.refuse(policy, fault.status(), fault.reason())
            }
            Event::Refused(policy, Stop::Reply(reply)) => {
                self.verdicts.refuse(
                    policy,
                    reply.stands_for.or(Some(reply.status)),
                    reply.reason.unwrap_or_default(),
                );
            }
        }
    }

    fn identified(&self, mut identity: Identity) -> Identity {
        if identity.owns_client_cert && self.explanation.assumptions.contains(&Assumption::CertificateIsValid)
        {
            identity.headers.insert(0, (CLIENT_CERT, HeaderValue::from_static(":certificate:")));
        }
        identity
    }

    fn known(&self, client: IpAddr) -> Option<IpAddr> {
        (client != UNKNOWN || self.question.client.is_some()).then_some(client)
    }

    fn accepted(&mut self, state: &State) {
        if state.tracer.is_some() {
            self.assume(Assumption::NotTraced);
        }
    }

    fn matched(&mut self, matched: &MatchedRoute, candidate: &Candidate<Arc<Action>>, _: &Passage<'_>) {
        self.explanation.rule = Some((candidate.route().clone(), matched.action.rule.index));
    }

    fn screen(&self, policy: &Policy, _: IpAddr) -> Result<(), Fault> {
        self.verdicts.screen(policy)
    }

    async fn authenticate(
        &mut self,
        policy: &Policy,
        methods: &Authenticator,
        state: &State,
        _: &mut PassedFilters<'_>,
    ) -> Result<Proof, Fault> {
        let settings = &policy.settings.authentication;
        let (index, claims) =
            match self.question.identity.accepted_by(settings, self.validation(state), &self.conflicts) {
                Ok(accepted) => accepted,
                Err(cause) => {
                    self.verdicts.cause = cause.to_string();
                    return Ok(Proof::Missing);
                }
            };
        self.assume(Assumption::CredentialsAreValid);
        self.conflicts.accepted.extend((!policy.settings.audits).then(|| settings[index].method.clone()));
        Ok(Proof::Verified(match &settings[index].method {
            Method::Oidc(login) => {
                let forwards = login.forwards.is_some() && !policy.settings.audits;
                Verified::of_session(
                    claims.into(),
                    forwards.then(|| HeaderValue::from_static("Bearer <redacted>")),
                    index,
                )
            }
            _ => methods.assume(index, claims, &self.head.headers),
        }))
    }

    async fn log_in(
        &mut self,
        policy: &Policy,
        _: &Login,
        path: Option<OwnPath>,
        _: &State,
        _: &mut PassedFilters<'_>,
    ) -> Result<LocalReply, Fault> {
        self.assume(Assumption::LoginSucceeds);
        if let Some(path) = path {
            self.verdicts.answer(policy, path);
        }
        let reason = path.is_none().then(|| Fault::Unauthenticated.reason());
        Ok(LocalReply { reason, ..login::reply(StatusCode::FOUND) })
    }

    async fn count(
        &mut self,
        usage: &mut Usage<'_>,
        counting: &Counting<'_>,
        _: &State,
        _: &mut Refusal,
    ) -> Result<(), Fault> {
        usage.assume(counting.phase, &counting.of(&self.head), |policy, name| {
            self.explanation.assumptions.insert(Assumption::WithinLimits);
            self.explanation.limits.push(CountingLimit { policy: policy.into(), name: name.into() });
        })
    }

    async fn ask(
        &mut self,
        filter: &dyn HttpFilter,
        request: &mut FilteredRequest<'_>,
        _: &State,
    ) -> Result<Option<LocalReply>, Fault> {
        self.read_for(filter, request.head)?;
        let identity = self.question.identity;
        let mut assumption = Some(Assumption::ServiceAllows);
        let outcome = filter.assume(request, &mut |method: &Authentication| {
            assumption = identity.is_given().then_some(Assumption::CredentialsAreValid);
            AssumedToken {
                is_sent: identity.is_given(),
                claims: identity
                    .token_for(method)
                    .and_then(Result::ok)
                    .filter(|_| self.conflicts.add_filter(&method.method)),
            }
        });
        // Rules match what the service of a listener writes, and a question has no other way to give those values.
        let copied =
            filter.copied_headers().filter(|_| self.explanation.last_step() == Step::ListenerFilters);
        for (name, value) in self.question.headers {
            if copied.is_some_and(|list| list.contains(name)) {
                // Appending fails only for invalid names.
                let _ = request.head.append_header(name.clone(), value.clone());
                assumption = Some(Assumption::ServiceSetsHeaders);
            }
        }
        self.explanation.assumptions.extend(assumption);
        outcome
    }

    /// A question has no body, so its header stands for the model that the body names.
    async fn model(&mut self) -> Result<Option<HeaderValue>, Fault> {
        let model = self.question.headers.get(MODEL_HEADER).cloned();
        if model.is_some() || !matches!(self.body, Framing::None | Framing::Length(0)) {
            check_json(&self.head.headers)?;
            self.check_length(NonZeroU64::new(MAX_MODEL_BODY as u64))?;
            self.check_body()?;
            self.head.remove_header(&header::EXPECT);
            model.as_ref().ok_or(Fault::NoModel("the request body has no member `model`"))?;
        }
        Ok(model)
    }

    fn pinned<'m>(&self, rule: &'m Forward, _: &State) -> Option<&'m BackendRef> {
        rule.backends.iter().nth(self.question.backend_ref)
    }

    fn limit_body(&mut self, max: Option<NonZeroU64>) {
        self.body_limit = max;
    }

    fn check_body(&self) -> Result<(), Fault> {
        self.check_length(self.body_limit)
    }

    fn translate_body(&mut self, call: &Call) -> Result<(), Fault> {
        if call.sends_text {
            self.head.remove_header(&header::CONTENT_LENGTH);
            self.body = if self.body == Framing::None { Framing::None } else { Framing::Chunked };
        }
        Ok(())
    }
}
