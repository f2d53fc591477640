//! Runs the AccessPolicies of a request, before the filters of its rule.
//!
//! Exemptions and authentication read the head as it was before the first check. Authorization services and rules on headers get a
//! copy with what has been verified so far. Services change that copy, which replaces the head at the end.

use std::sync::Arc;

use http::header;
use postern_config::Scheme;
use postern_config::access::{Claims, Denied};

use super::cleared::{Cleared, View};
use super::filters::run_waiting;
use super::limits::Limits;
use super::standing::Standing;
use super::{Effects, Event, Pipeline, Proof, Step, Stop, Waiver, stop_with};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::{self, Rewrites, routed};
use crate::filters::{FailedOpen, FilteredRequest, Filters, PassedFilters, VerifiedClients, is_navigation};
use crate::guards::authentication::claims_filter::RemovedTokens;
use crate::guards::authentication::{Authenticator, Verified};
use crate::guards::limits::{Clients, Phase};
use crate::guards::login::Doubt;
use crate::guards::withheld::Withheld;
use crate::guards::{Chain, OwnService, Policy};
use crate::state::{Action, Behavior, State};

impl<E: Effects> Pipeline<'_, '_, E> {
    /// Checks a request against the policies of a rule, or of its listener if it matches none. Returns the authorization service
    /// that gets it instead of a backend, if one owns its path.
    pub(super) async fn guard(
        &mut self,
        chain: &Chain,
        rule: Option<&Action>,
        state: &State,
    ) -> Result<Option<OwnService>, Stop> {
        self.begin(Step::Guards);
        self.doubt_address(state);
        let mut limits = self.limits(chain, rule, state, &self.shared.metrics);
        self.screen(chain)?;
        if let Some(limits) = &mut limits {
            self.limit(limits, Phase::Anonymous, Clients::unknown(chain), state).await?;
        }
        let limits = limits.as_mut().filter(|limits| limits.usage.has(Phase::Identified));
        let redirects = rule.is_some_and(|rule| rule.only_redirects_to_https);
        if redirects && self.passage.filters.arrival.scheme == Scheme::Http {
            self.effects.note(Event::Waived(Waiver::RedirectToHttps));
        } else if chain.reads_requests || limits.is_some() {
            return self.check_all(chain, limits, state).await;
        } else {
            self.effects.note(Event::Waived(Waiver::NothingToCheck));
            self.passage.filters.awaits_class_guards = false;
        }
        Ok(None)
    }

    /// Notes it if the address of the request is known not to be the client's.
    fn doubt_address(&mut self, state: &State) {
        let is_unreadable = self.passage.sender.as_ref().is_some_and(|sender| sender.is_unreadable);
        let arrival = &mut self.passage.filters.arrival;
        let is_of_peer = arrival.client.ip == self.inbound.client.ip().to_canonical();
        arrival.is_stand_in = is_unreadable || state.guards.hides_client(self.inbound.port, is_of_peer);
    }

    /// Checks the client's address for all policies, and then answers a CORS preflight request.
    fn screen(&mut self, chain: &Chain) -> Result<(), Stop> {
        Withheld::take(&chain.written_by_rule, self.effects.head_mut(), &mut self.passage.filters.extensions);
        let preflight = self.show_to_rule();
        if matches!(preflight, Err(Stop::Fault(_))) {
            return preflight;
        }
        self.begin(Step::Guards);
        self.effects.note(Event::Policies(chain, self.passage));
        for policy in &chain.policies {
            if let Err(fault) = self.check_address(policy)
                && !self.is_exempt(policy)
            {
                self.refuse(policy, fault.into())?;
            }
        }
        preflight.inspect_err(|_| self.effects.note(Event::Waived(Waiver::Preflight)))
    }

    /// Lets the filters of the rule see the request: a refusal has to pass them, or a browser could not read it. Stops with their
    /// response to a preflight request.
    fn show_to_rule(&mut self) -> Result<(), Stop> {
        let Some(matched) = self.passage.matched else { return Ok(()) };
        let Behavior::Forward(rule) = &matched.action.behavior else { return Ok(()) };
        self.enter_rule(matched, rule)?;
        let head = self.effects.head_mut();
        let PassedFilters { arrival, extensions, .. } = &mut self.passage.filters;
        if rule.filters.has_cors() {
            let mut request = FilteredRequest::new(head, Rewrites::default(), None, *arrival, extensions);
            stop_with(rule.filters.cors(&mut request))?;
        }
        if rule.filters.wait() {
            rule.filters.before_policies(head, extensions);
        }
        Ok(())
    }

    pub(super) fn check_address(&self, policy: &Policy) -> Result<(), Fault> {
        let arrival = &self.passage.filters.arrival;
        self.effects.screen(policy, arrival.client.ip)?;
        if arrival.is_stand_in && policy.settings.refuses_by_address(false) {
            return Err(Fault::AddressDenied);
        }
        Ok(())
    }

    /// Records that a check of a policy has failed. Stops unless the policy only audits.
    pub(super) fn refuse(&mut self, policy: &Policy, stop: Stop) -> Result<(), Stop> {
        let reason = match &stop {
            Stop::Fault(Fault::ClientGone) => return Err(stop),
            Stop::Fault(fault) => fault.reason(),
            Stop::Reply(reply) => reply.reason.unwrap_or("auth_denied"),
        };
        self.effects.note(Event::Refused(policy, &stop));
        if self.passage.refusal.record(policy, reason, &self.shared.metrics) { Err(stop) } else { Ok(()) }
    }

    /// Runs the checks that follow those of addresses, and then the `limits` that need an identity.
    async fn check_all(
        &mut self,
        chain: &Chain,
        limits: Option<&mut Limits<'_>>,
        state: &State,
    ) -> Result<Option<OwnService>, Stop> {
        let mut cleared = Cleared::new(chain);
        let mut service = None;
        for (index, policy) in chain.policies.iter().enumerate() {
            if let Some(own) = self.answering(policy) {
                return Box::pin(self.answer(policy, own, chain, state)).await.map(|()| None);
            }
            service = policy.own_service.filter(|_| self.is_for_service(policy));
            if service.is_some() {
                self.apply_denials(&cleared, index)?;
                self.effects.note(Event::SentToService(policy));
                break;
            }
            let standing = self.standing(chain, index);
            // An audit that has failed already is counted once.
            if standing == Standing::Exempt || policy.settings.audits && self.check_address(policy).is_err() {
                continue;
            }
            if let Err(stop) = self.check(&mut cleared, index, standing == Standing::Trusted, state).await {
                self.refuse(policy, stop)?;
            }
        }
        if let Some(limits) = limits {
            self.limit(limits, Phase::Identified, cleared.clients(), state).await?;
        }
        cleared.apply(self.effects.head_mut(), &mut self.passage.rewrites);
        self.passage.filters.awaits_class_guards &= service.is_some();
        Ok(service)
    }

    fn is_for_service(&self, policy: &Policy) -> bool {
        routed(self.effects.head(), &self.passage.rewrites, |request| policy.checks.is_for_service(request))
    }

    /// Runs the checks of the policy at `index` that follow its `addresses`, and adds their results to `cleared`.
    async fn check(
        &mut self,
        cleared: &mut Cleared<'_>,
        index: usize,
        is_trusted: bool,
        state: &State,
    ) -> Result<(), Stop> {
        let chain = cleared.chain;
        let policy = &*chain.policies[index];
        let head = self.effects.head();
        if policy.settings.csrf.is_some()
            && !routed(head, &self.passage.rewrites, |request| {
                policy.checks.admits_origin(request, target::authority(head))
            })
        {
            return Err(Fault::CsrfDenied.into());
        }
        let mut verified = None;
        if let Some(methods) = policy.authenticator.as_ref().filter(|_| !is_trusted) {
            if self.passage.filters.listener.is_some() {
                RemovedTokens::lend(&mut self.passage.filters.extensions, self.effects.head_mut());
            }
            let proof = self.effects.authenticate(policy, methods, state, &mut self.passage.filters).await;
            let outcome = match proof {
                Ok(Proof::Verified(client)) => Ok(client),
                Ok(Proof::Missing) => Err(self.ask_to_log_in(policy, methods, state).await),
                Ok(Proof::Refused) => Err(self.challenge(methods)),
                Err(fault) => Err(fault.into()),
            };
            if self.passage.filters.listener.is_some() {
                RemovedTokens::take_back(&self.passage.filters.extensions, self.effects.head_mut());
            }
            verified = match outcome {
                Err(Stop::Reply(_)) if policy.settings.external_is_alternative => None,
                outcome => Some(outcome?),
            };
        }
        if let Some(methods) = policy.authenticator.as_ref().filter(|_| verified.is_none() && !is_trusted) {
            return Box::pin(self.ask_instead(methods, cleared, index, state)).await;
        }
        let own = verified.as_ref().map(|client| (policy, client));
        if policy.may_forbid
            && let Some(doubt) = self.authorize(cleared, index, own)?
        {
            return Err(Box::pin(self.resolve(doubt, chain, index, state)).await);
        }
        if let Some(service) = policy
            .external
            .as_ref()
            .filter(|_| !(is_trusted || policy.settings.external_is_alternative && own.is_some()))
        {
            // Boxed: few policies need it, and its future would enlarge that of every request.
            Box::pin(self.ask(service, cleared, index, own, state)).await?;
        }
        self.effects.note(Event::Admitted(policy, verified.as_ref()));
        if let Some(client) = verified {
            cleared.add(policy, client);
        } else if is_trusted && !policy.settings.audits {
            cleared.trusting.push(policy);
        }
        Ok(())
    }

    /// Lets the service of the policy at `index` decide about a request without valid credentials.
    async fn ask_instead(
        &mut self,
        methods: &Authenticator,
        cleared: &mut Cleared<'_>,
        index: usize,
        state: &State,
    ) -> Result<(), Stop> {
        let chain = cleared.chain;
        let policy = &*chain.policies[index];
        let Some(service) = &policy.external else { return Err(self.challenge(methods)) };
        match self.ask(service, cleared, index, None, state).await {
            Err(Stop::Reply(reply)) => {
                return Err(Stop::Reply(methods.refuse_with(reply, &self.effects.head().headers)));
            }
            decision => decision?,
        }
        self.effects.note(Event::Admitted(policy, None));
        if !policy.settings.audits {
            cleared.trusting.push(policy);
        }
        Ok(())
    }

    pub(super) fn challenge(&self, methods: &Authenticator) -> Stop {
        Stop::Reply(methods.challenge(&self.effects.head().headers))
    }

    /// Applies the rules of the policy at `index` to the identity that it has verified itself, or else to the one that it inherits.
    /// Returns a doubt instead of the verdict if that depends on a claim that a session has not asked for.
    fn authorize(
        &mut self,
        cleared: &Cleared<'_>,
        index: usize,
        own: Option<(&Policy, &Verified)>,
    ) -> Result<Option<Doubt>, Stop> {
        let policy = &*cleared.chain.policies[index];
        let client = own.or_else(|| cleared.inherited(index));
        let (sent, rewrites) = (self.effects.head(), &self.passage.rewrites);
        let view = policy.checks.has_header_rules().then(|| self.view_of_rules(cleared, index, own));
        let head = view.as_ref().map_or(sent, |view| &view.head);
        let address = self.effects.known(self.passage.filters.arrival.client.ip);
        let verdict = policy.authorize(head, rewrites, client, address);
        let session = client.and_then(|(source, client)| Some((source.login_of(client)?, client)));
        let doubt = session.and_then(|(_, client)| {
            let claims = client.claims();
            client.completeness.doubt(&policy.settings, &claims, |is_unknown| {
                routed(head, rewrites, |request| {
                    policy.checks.depends_on_claims(request, &claims, address, is_unknown)
                })
            })
        });
        let Some(denied) = verdict.err().filter(|_| doubt.is_none()) else { return Ok(doubt) };
        if self.effects.assumes_authorization(policy) {
            return Ok(None);
        }
        tracing::debug!(policy = &*policy.name, cause = %denied, "request is not authorized");
        self.effects.note(Event::Denied(&denied));
        if let Some((login, client)) = session.filter(|_| is_navigation(&self.effects.head().headers)) {
            return Err(Stop::Reply(login.refusal_page(&client.claims())));
        }
        let (source, client) = client.ok_or(Fault::Forbidden)?;
        let methods = source.authenticator.as_ref();
        let challenge =
            methods.and_then(|methods| methods.forbidden_challenge(client)).ok_or(Fault::Forbidden)?;
        let mut reply = LocalReply::fault(&Fault::Forbidden, &self.effects.head().headers);
        reply.headers.insert(header::WWW_AUTHENTICATE, challenge.clone());
        Err(Stop::Reply(reply))
    }

    /// Returns the request for the rules on headers of the policy at `index`.
    fn view_of_rules(
        &self,
        cleared: &Cleared<'_>,
        index: usize,
        own: Option<(&Policy, &Verified)>,
    ) -> Box<View> {
        let mut view = cleared.view(self.effects.head(), &self.passage.rewrites, own);
        if let Some(withheld) = self.passage.filters.extensions.get::<Withheld>() {
            withheld.lend(&mut view.head, &cleared.chain.hidden[index]);
        }
        view
    }

    /// Applies the `deny` rules that need no identity, of the enforced policies from the index `first` on.
    #[cold]
    fn apply_denials(&mut self, cleared: &Cleared<'_>, first: usize) -> Result<(), Stop> {
        let address = self.effects.known(self.passage.filters.arrival.client.ip);
        // Unlike a missing identity, one without claims matches no condition on them.
        let nobody = Claims::of_token(serde_json::Map::new());
        for (index, policy) in cleared.chain.policies.iter().enumerate().skip(first) {
            if policy.settings.authorization.is_none() || policy.settings.audits || self.is_exempt(policy) {
                continue;
            }
            let view = self.view_of_rules(cleared, index, None);
            let verdict = routed(&view.head, &self.passage.rewrites, |request| {
                policy.checks.authorize(request, Some(&nobody), address)
            });
            if let Err(denied @ Denied::ByRule(_)) = verdict {
                self.effects.note(Event::Denied(&denied));
                self.refuse(policy, Fault::Forbidden.into())?;
            }
        }
        Ok(())
    }

    /// Asks the authorization service of the policy at `index`. Unless that allows the request, `cleared` stays as it was.
    async fn ask(
        &mut self,
        service: &Arc<Filters>,
        cleared: &mut Cleared<'_>,
        index: usize,
        own: Option<(&Policy, &Verified)>,
        state: &State,
    ) -> Result<(), Stop> {
        self.passage.filters.policies.push(Arc::clone(service));
        let mut view = cleared.view(self.effects.head(), &self.passage.rewrites, own);
        let route = self.passage.route();
        let PassedFilters { arrival, extensions, .. } = &mut self.passage.filters;
        if cleared.chain.policies[index].settings.caches_decisions() {
            extensions.insert(VerifiedClients(cleared.describe_clients(own)));
        }
        let withheld = extensions.get::<Withheld>();
        let lent = withheld.map(|withheld| withheld.lend(&mut view.head, &cleared.chain.hidden[index]));
        let rewrites = std::mem::take(&mut view.rewrites);
        let mut request = FilteredRequest::new(&mut view.head, rewrites, None, *arrival, extensions);
        request.route = route;
        run_waiting(&mut self.effects, service, &mut request, self.forwarding, state).await?;
        view.rewrites = request.rewrites;
        if let Some(lent) = lent {
            extensions.get_or_insert_default::<Withheld>().take_back(&lent, &mut view.head);
        }
        if extensions.remove::<FailedOpen>().is_some() {
            self.passage.refusal.record_outage(&cleared.chain.policies[index], &self.shared.metrics);
        }
        cleared.changed = Some(view);
        Ok(())
    }
}
