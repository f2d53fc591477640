//! Gives the steps of a request a line of a log in place of the outside, and notes what they ask for that it lacks.

use std::net::IpAddr;
use std::num::NonZeroU64;
use std::sync::{Arc, OnceLock};

use http::{HeaderValue, StatusCode};
use postern_config::access::Claims;
use postern_config::routing::{self, Candidate};

use super::{Attempt, Decision, Evidence, Field, Moment, RuleRef};
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::routed;
use crate::codec::transform::grpc_web::Call;
use crate::dry_run::body::UnsentBody;
use crate::filters::{AssumedToken, FilteredRequest, HttpFilter, PassedFilters};
use crate::guards::authentication::{Authenticator, Verified};
use crate::guards::limits::Usage;
use crate::guards::login::{self, Login, OwnPath};
use crate::guards::{Policy, Refusal};
use crate::net::Inbound;
use crate::pipeline::{Counting, Effects, Event, MODEL_HEADER, MatchedRoute, Passage, Proof, Step, Stop};
use crate::state::local::Local;
use crate::state::{Action, BackendRef, Forward, State};

/// A request that another proxy has served.
pub(super) struct Replayed<'a> {
    pub(super) evidence: &'a Evidence<'a>,
    pub(super) attempt: &'a Attempt<'a>,
    pub(super) state: &'a State,
    pub(super) inbound: &'a Inbound,
    pub(super) head: RequestHeader,
    pub(super) step: Step,
    pub(super) body_limit: Option<NonZeroU64>,
    /// The first value for [`Decision::may_refuse`].
    pub(super) may_refuse: OnceLock<Field>,
    /// What a filter of the listener depends on. It can write the headers and the query by which a rule is selected.
    pub(super) before_routing: Option<Field>,
    pub(super) decision: Decision,
}

impl Replayed<'_> {
    pub(super) fn may_refuse(&self, field: Option<Field>) {
        if let Some(field) = field {
            self.may_refuse.get_or_init(|| field);
        }
    }

    fn may_differ(&mut self, field: Option<Field>) {
        self.decision.may_differ = self.decision.may_differ.take().or(field);
    }

    /// Notes the rules that unlogged fields could prefer to the selected one.
    pub(super) fn find_rivals(&mut self, selected: Option<&Candidate<Arc<Action>>>, passage: &Passage<'_>) {
        let Self { evidence, state, inbound, head, before_routing, decision, .. } = self;
        let conditions = selected.map(Candidate::matches);
        if conditions.is_some_and(|wanted| !wanted.headers.is_empty() || !wanted.query.is_empty()) {
            decision.may_differ = decision.may_differ.take().or(before_routing.clone());
        }
        let knows = |part: routing::Part<'_>| before_routing.is_none() && evidence.knows(part);
        routed(head, &passage.rewrites, |request| {
            let Ok(listener) = state.listener(inbound, request.host) else { return };
            listener.rivals(request, selected, &knows, &mut |rival, part| {
                let rule = &rival.rule().action().rule;
                let is_other_match = selected.is_some_and(|selected| {
                    !std::ptr::eq(selected, rival) && selected.rule().action().rule.id == rule.id
                });
                if !is_other_match {
                    decision.may_differ.get_or_insert_with(|| before_routing.clone().unwrap_or(part.into()));
                    decision.rivals.push(RuleRef::new(rule));
                }
            });
        });
    }

    /// Notes what could have got the request past the policy that refuses it.
    fn refused(&mut self, policy: &Policy, stop: &Stop) {
        self.may_differ(self.evidence.lacks_for_exemption(&policy.settings));
        if !matches!(stop, Stop::Fault(Fault::AddressDenied | Fault::InvalidPolicy)) {
            self.may_differ(self.evidence.lacks_for_checks(&policy.settings));
            self.may_differ(self.may_refuse.get().cloned());
        }
    }
}

impl UnsentBody for Replayed<'_> {
    fn check_length(&self, max: Option<NonZeroU64>) -> Result<(), Fault> {
        let Some(max) = max else { return Ok(()) };
        let (least, most) = self.evidence.body().into_inner();
        if least > max.get() {
            return Err(Fault::BodyTooLarge);
        }
        self.may_refuse((most > max.get()).then_some(Field::Named("body size")));
        Ok(())
    }
}

impl Effects for Replayed<'_> {
    fn head(&self) -> &RequestHeader {
        &self.head
    }

    fn head_mut(&mut self) -> &mut RequestHeader {
        &mut self.head
    }

    fn note(&mut self, event: Event<'_>) {
        match event {
            Event::Step(step, _) => self.step = step,
            Event::Policies(chain, passage) => {
                let reads_address = |policy: &Arc<Policy>| {
                    !policy.settings.audits
                        && policy.checks.depends_on_address()
                        && !passage.is_exempt(policy, &self.head)
                };
                self.may_refuse(
                    self.evidence.lacks_client().filter(|_| chain.policies.iter().any(reads_address)),
                );
            }
            Event::Admitted(policy, _) if !policy.settings.audits => {
                self.may_refuse(self.evidence.lacks_for_checks(&policy.settings));
            }
            Event::Refused(policy, stop) if !policy.settings.audits => self.refused(policy, stop),
            _ => {}
        }
    }

    fn known(&self, client: IpAddr) -> Option<IpAddr> {
        self.evidence.record.client.map(|_| client)
    }

    fn accepted(&mut self, _: &State) {}

    /// No other thread shares the count, and the thread's table would cost two cache misses.
    fn hold(action: &Arc<Action>) -> Local<Action> {
        Arc::clone(action).into()
    }

    fn matched(&mut self, matched: &MatchedRoute, candidate: &Candidate<Arc<Action>>, passage: &Passage<'_>) {
        self.decision.rule = Some(RuleRef::new(&matched.action.rule));
        self.decision.match_index = candidate.match_index();
        self.find_rivals(Some(candidate), passage);
        if let Some(part) =
            routing::unknown_of_preflight(&self.head.method, &|part| self.evidence.knows(part))
            && (matched.is_grpc_route || candidate.rule().rule().answers_preflights())
        {
            self.may_differ(Some(part.into()));
        }
    }

    fn screen(&self, policy: &Policy, client: IpAddr) -> Result<(), Fault> {
        match self.known(client) {
            _ if policy.fault.is_some() => Err(Fault::InvalidPolicy),
            Some(client) => policy.screen(client),
            None => Ok(()),
        }
    }

    fn assumes_authorization(&self, Policy { settings, .. }: &Policy) -> bool {
        let of_claims = settings.claim_conditions().next().map(|_| Field::CREDENTIALS);
        let lacking = of_claims.or_else(|| self.evidence.lacks_for_checks(settings));
        self.may_refuse(lacking.clone().filter(|_| !settings.audits));
        lacking.is_some()
    }

    async fn authenticate(
        &mut self,
        policy: &Policy,
        methods: &Authenticator,
        _: &State,
        _: &mut PassedFilters<'_>,
    ) -> Result<Proof, Fault> {
        if self.evidence.is_anonymous(&policy.settings) {
            return Ok(Proof::Missing);
        }
        self.may_refuse((!policy.settings.audits).then_some(Field::CREDENTIALS));
        Ok(Proof::Verified(match &policy.login {
            Some((index, _)) => Verified::of_session(no_claims().into(), None, *index),
            None => methods.assume(0, no_claims(), &self.head.headers),
        }))
    }

    async fn log_in(
        &mut self,
        _: &Policy,
        _: &Login,
        _: Option<OwnPath>,
        _: &State,
        _: &mut PassedFilters<'_>,
    ) -> Result<LocalReply, Fault> {
        self.may_refuse(Some(Field::CREDENTIALS));
        Ok(login::reply(StatusCode::FOUND))
    }

    async fn count(
        &mut self,
        usage: &mut Usage<'_>,
        counting: &Counting<'_>,
        _: &State,
        refusal: &mut Refusal,
    ) -> Result<(), Fault> {
        let (request, mut is_limited) = (counting.of(&self.head), false);
        usage.assume(counting.phase, &request, |_, _| {})?;
        let is_exact = usage.replay(counting.phase, &request, refusal, &mut |limit, is_counted| {
            let lacking = self.evidence.lacks_for_selection(limit);
            if lacking.is_none() && !is_counted {
                return None;
            }
            is_limited = true;
            match (lacking.or_else(|| self.evidence.lacks_for_count(limit)), self.attempt.moment) {
                (None, Moment::At(arrival)) => return Some(arrival),
                (None, Moment::Unknown(name)) => self.may_refuse(Some(Field::Named(name))),
                (lacking, _) => self.may_refuse(lacking),
            }
            None
        });
        self.decision.is_limited |= is_limited;
        self.may_refuse((!is_exact?).then_some(Field::EXACT_TIME));
        Ok(())
    }

    async fn ask(
        &mut self,
        filter: &dyn HttpFilter,
        request: &mut FilteredRequest<'_>,
        _: &State,
    ) -> Result<Option<LocalReply>, Fault> {
        self.read_for(filter, request.head)?;
        let mut field = Field::Named("verdict of the authorization service");
        let outcome = filter.assume(request, &mut |_| {
            field = Field::CREDENTIALS;
            AssumedToken { is_sent: true, claims: Some(no_claims()) }
        });
        if self.step == Step::ListenerFilters {
            self.before_routing = Some(field.clone());
        }
        if matches!(outcome, Ok(None)) {
            self.may_refuse(Some(field));
        } else {
            self.may_differ(Some(field));
        }
        outcome
    }

    /// No log has the body. Only Postern's own can have the header that was read from it.
    async fn model(&mut self) -> Result<Option<HeaderValue>, Fault> {
        let model = self.head.headers.get(MODEL_HEADER).cloned();
        if model.is_none() && *self.evidence.body().end() > 0 {
            self.may_refuse(Some(Field::Named("model")));
        }
        Ok(model)
    }

    fn pinned<'m>(&self, rule: &'m Forward, _: &State) -> Option<&'m BackendRef> {
        rule.backends.iter().nth(self.attempt.backend_ref)
    }

    fn limit_body(&mut self, max: Option<NonZeroU64>) {
        self.body_limit = max;
    }

    fn check_body(&self) -> Result<(), Fault> {
        self.check_length(self.body_limit)
    }

    fn translate_body(&mut self, _: &Call) -> Result<(), Fault> {
        Ok(())
    }
}

fn no_claims() -> Claims {
    Claims::of_token(serde_json::Map::new())
}
