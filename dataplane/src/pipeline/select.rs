//! Selects the listener and the rule for a request, with the policies that cover it.

use std::sync::Arc;

use http::HeaderValue;
use http::header::ALT_SVC;
use postern_config::routing::{self, ListenerTable};
use postern_config::{RouteKind, Timeouts};

use super::{Effects, Pipeline, Step};
use crate::codec::fault::{Fault, invalid};
use crate::codec::target;
use crate::guards::Chain;
use crate::guards::withheld::Withheld;
use crate::net::Inbound;
use crate::settings::Settings;
use crate::state::local::{self, Local};
use crate::state::{Action, Behavior, Forward, NoListener, Shared, State};

/// The listener of a request. It is looked up once, by the first step that needs it, and is `None` until then.
pub(super) type Entered<'s> = Option<Result<&'s ListenerTable<Arc<Action>>, NoListener>>;

/// The rule that takes a request.
#[derive(Clone)]
pub(crate) struct MatchedRoute {
    pub(crate) listener: Local<str>,
    pub(crate) action: Local<Action>,
    /// The AccessPolicies that cover it; `None` if neither they nor RateLimitPolicies do.
    pub(super) guards: Option<Arc<Chain>>,
    /// Whether it belongs to a GRPCRoute.
    pub(crate) is_grpc_route: bool,
}

impl<'m, E: Effects> Pipeline<'_, 'm, E> {
    /// Finds the listener and its TrafficPolicies, if any listener has something to do before a rule is selected.
    #[inline]
    pub(super) fn enter_listener<'s>(&mut self, state: &'s State) -> Entered<'s> {
        if state.traffic.is_none() && !state.guards.writes_headers && state.listener_filters.is_empty() {
            return None;
        }
        let host = routing::host(target::without_userinfo(target::authority(self.effects.head())));
        let listener = state.listener(self.inbound, &host);
        if let (Some(table), Ok(listener)) = (&state.traffic, listener) {
            self.passage.filters.traffic = table.of_listener(listener.name());
            self.passage.filters.awaits_class_guards = table.has_class_guards;
        }
        Some(listener)
    }

    /// Selects the rule and puts it into `slot`. Returns `None` if the listener has none for the request.
    #[inline]
    pub(super) fn select<'s>(
        &mut self,
        state: &'s State,
        listener: &mut Entered<'s>,
        slot: &'m mut Option<MatchedRoute>,
    ) -> Result<Option<&'m MatchedRoute>, Fault> {
        self.begin(Step::Routing);
        let head = self.effects.head();
        let host = routing::host(target::authority(head));
        let listener = match *listener.get_or_insert_with(|| state.listener(self.inbound, &host)) {
            Ok(listener) => listener,
            Err(NoListener::NotFound) => return Err(Fault::NoRoute),
            Err(NoListener::Misdirected) => return Err(Fault::Misdirected),
        };
        if state.has_http3 {
            let value = alt_svc(self.shared, state, self.inbound, listener.name());
            self.passage.filters.added_headers.extend(value.map(|value| (ALT_SVC, value)));
        }
        let target = self.passage.rewrites.path_and_query(head);
        let (path, query) =
            target.split_once('?').map_or((target, None), |(path, query)| (path, Some(query)));
        let request =
            routing::Request { host: &host, path, query, method: &head.method, headers: &head.headers };
        let selected = listener.select(&request).map_err(|routing::TooLong| Fault::HeadTooLarge)?;
        if self.forwarding.follows_nginx {
            self.passage.confine_redirect(selected.as_ref().map(|selected| selected.candidate.route()))?;
        }
        let Some(selected) = selected else { return Ok(None) };
        if listener.is_ambiguous(&request, selected.candidate) {
            return Err(Fault::AMBIGUOUS_PATH);
        }
        if let Some(table) = &state.traffic
            && let Some(traffic) =
                table.of_rule(listener.name(), selected.candidate.route(), selected.action.rule.index)
        {
            self.passage.filters.traffic = Some(traffic);
        }
        let guards = state.chain_of_rule(listener.name(), selected.action);
        self.passage.after_prefix = selected.candidate.after_prefix(path).map(str::len);
        let matched = &*slot.insert(MatchedRoute {
            listener: local::name(listener.name()),
            action: E::hold(selected.action),
            is_grpc_route: selected.candidate.route().kind == RouteKind::Grpc,
            guards,
        });
        self.passage.matched = Some(matched);
        let (route, rule) = (selected.candidate.route(), selected.action.rule.index);
        if let Some(trusted) = state.guards.identity_headers(listener.name(), route, rule) {
            Withheld::take(trusted, self.effects.head_mut(), &mut self.passage.filters.extensions);
        }
        self.effects.matched(matched, selected.candidate, self.passage);
        Ok(Some(matched))
    }

    /// Returns the policies for a request that matches no rule. `None` if its listener has neither AccessPolicies nor limits.
    pub(super) fn guards_of_listener(&mut self, state: &State, listener: Entered<'_>) -> Option<Arc<Chain>> {
        let name = listener?.ok()?.name();
        let chain =
            state.guards.chain(name, None).or_else(|| state.limits.as_ref()?.open_chain(name, None))?;
        self.passage.listener = Some(Arc::clone(name));
        Some(chain)
    }
}

/// Returns what tells a client over TCP that its listener offers HTTP/3, while the socket for that is open.
#[inline(never)]
fn alt_svc(shared: &Shared, state: &State, inbound: &Inbound, listener: &str) -> Option<HeaderValue> {
    inbound.tls.as_ref().filter(|tls| !tls.http3 && state.offers_http3(inbound.port, listener))?;
    shared.alt_svc.load().get(&inbound.port).cloned()
}

impl MatchedRoute {
    /// Returns the filters and the backends. Fails if the rule is invalid.
    #[inline]
    pub(super) fn rule(&self) -> Result<&Forward, Fault> {
        match &self.action.behavior {
            Behavior::Forward(rule) => Ok(rule),
            Behavior::Fail(cause) => Err(invalid(Fault::InvalidRule, cause)),
        }
    }

    /// Returns whether a policy or a filter may make a request wait.
    #[inline]
    pub(super) fn may_wait(&self, state: &State) -> bool {
        let has_limit_service = || state.limits.as_ref().is_some_and(|limits| limits.may_wait);
        matches!(&self.action.behavior, Behavior::Forward(rule) if rule.may_wait)
            || self.guards.as_ref().is_some_and(|chain| chain.may_wait || has_limit_service())
    }

    /// Returns the rule's own timeouts.
    pub(crate) fn timeouts(&self) -> Timeouts {
        match &self.action.behavior {
            Behavior::Forward(rule) => rule.timeouts,
            Behavior::Fail(_) => Timeouts::default(),
        }
    }

    /// Returns the value of `x-postern-route`, if responses carry that header.
    pub(crate) fn label(&self, settings: &Settings) -> Option<&str> {
        if settings.route_header { self.action.rule.label.to_str().ok() } else { None }
    }
}
