//! The combinations of a listener and a rule through which requests pass a route, each with its access checks.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use postern_compare::protection::{self, Place, can_refuse, is_check, requires_token};
use postern_config::routing::{HostnameRank, PathRank, Rank};
use postern_config::{
    AccessPolicy, BackendKey, BackendRef, Config, Filter, Hostname, Listener, ObjectKey, Obstacle, PathMatch,
    PolicyName, Protocol, Route, RouteMatch, RouteName, RouteRule, RuleAction, Unmet, acme,
};

use crate::route::RouteResults;
use crate::stage::Context;

/// The most combinations of a rule and a listener that are examined for one route.
const MAX_WAYS: usize = 128;

/// A route with each of its rules on each listener of all of its Gateways.
#[derive(Debug, PartialEq)]
pub(super) struct Ways {
    pub(super) name: RouteName,
    /// Whether a parentRef names neither a listener nor a port.
    pub(super) takes_any_listener: bool,
    pub(super) all: Vec<Way>,
}

/// A rule on one listener, or one of its backendRefs if those have authentication filters of their own.
#[derive(Debug, PartialEq)]
pub(super) struct Way {
    pub(super) gateway: ObjectKey,
    pub(super) listener: Arc<Listener>,
    route: Arc<Route>,
    /// The index of the attachment to `listener`, and the index of the rule, in `route`.
    position: (usize, usize),
    /// The indexes of the rule's backendRefs that this `Way` is about.
    references: Range<usize>,
    /// The `fallback` backends of the rule's backends.
    standbys: Vec<BackendKey>,
    /// The policies and filters that can keep a client out, sorted and without duplicates.
    pub(super) checks: Vec<Check>,
    /// Whether a policy replaces another here, so that weaker checks are intended.
    pub(super) replaces: bool,
    /// A header that the rule matches and its own policy writes, which makes the rule fail.
    pub(super) matched_header: Option<(String, PolicyName)>,
    /// A policy that reads a header before another policy writes it, with a description of that problem.
    pub(super) early_reader: Option<(PolicyName, String)>,
}

/// The name of something that can keep a client out.
#[derive(Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(super) enum Check {
    Policy(PolicyName),
    ExternalAuth,
    Token,
    ClientCertificate,
}

impl Check {
    fn new(check: protection::Check<'_>) -> Option<Self> {
        match check {
            protection::Check::Policy(guard) => {
                can_refuse(guard.policy).then(|| Self::Policy(guard.name.clone()))
            }
            protection::Check::Filter(filter) if requires_token(filter) => Some(Self::Token),
            protection::Check::Filter(_) => Some(Self::ExternalAuth),
            protection::Check::Certificate(_) => Some(Self::ClientCertificate),
        }
    }
}

impl fmt::Display for Check {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Policy(name) => write!(f, "AccessPolicy `{name}`"),
            Self::ExternalAuth => f.write_str("the ExternalAuth filter"),
            Self::Token => f.write_str("the filter that requires a token"),
            Self::ClientCertificate => f.write_str("the validation of client certificates"),
        }
    }
}

/// Returns whether an edit of a policy can change the risks of routes.
pub(super) fn changes_risks(old: &AccessPolicy, new: &AccessPolicy) -> bool {
    relevant_parts(old) != relevant_parts(new)
        || !old.header_conditions().eq(new.header_conditions())
        || old.header_conditions().any(|header| old.refuses_senders(header) != new.refuses_senders(header))
}

/// Returns the parts of a policy, apart from its header conditions, on which the warnings about routes depend.
fn relevant_parts(policy: &AccessPolicy) -> ([bool; 5], [bool; 5], &[String]) {
    let effects = [
        policy.audits,
        policy.is_replaceable,
        can_refuse(policy),
        policy.exempts_solvers,
        super::solvers::guards_challenges(policy),
    ];
    // `identity` has the facts that decide whether a policy with rules on claims gets those claims from another policy's login.
    let identity = [
        policy.inherits_identity,
        policy.inherits_identity && policy.claim_conditions().any(|claim| claim.name != "sub"),
        policy.fault.is_some(),
        policy.authentication.is_empty(),
        policy.authentication.iter().any(|accepted| accepted.method.provider().is_some()),
    ];
    (effects, identity, &policy.written_headers)
}

impl Ways {
    /// Collects each rule of a route on each of its listeners; `None` if it serves no HTTP requests apart from ACME challenges.
    pub(super) fn of(context: &Context<'_>, name: &RouteName) -> Option<Self> {
        let served =
            context.results::<RouteResults>().peek(name)?.served.iter().filter_map(|(gateway, _)| {
                let config = &context.translation.plans.get(gateway)?.config;
                Some((gateway, config, config.routes.get(name).filter(|route| !acme::is_solver(route))?))
            });
        let ways = served.flat_map(|(gateway, config, route)| {
            let positions = (0..route.attachments.len())
                .flat_map(|attachment| (0..route.rules.len()).map(move |rule| (attachment, rule)));
            positions.flat_map(move |position| {
                let parts = alike_references(&route.rules[position.1]).into_iter();
                parts.filter_map(move |references| {
                    Way::new(gateway, config, name, route, position, references)
                })
            })
        });
        let mut all = Vec::from_iter(ways.take(MAX_WAYS));
        all.shrink_to_fit();
        let mut parents = context.inputs.route(name).into_iter().flat_map(|route| route.parent_refs);
        let takes_any_listener = parents.any(|parent| parent.section_name.is_none() && parent.port.is_none());
        (!all.is_empty()).then(|| Self { name: name.clone(), takes_any_listener, all })
    }

    /// Returns the precedence of a match of one of the route's rules on a listener, for one of its hostnames.
    pub(super) fn rank<'a>(
        &'a self,
        way: &Way,
        hostname: Option<&'a Hostname>,
        wanted: &'a RouteMatch,
    ) -> Rank<'a> {
        Rank {
            hostname: HostnameRank::new(hostname),
            path: path_rank(&wanted.path),
            method: Reverse(wanted.method.is_some()),
            headers: Reverse(wanted.headers.len()),
            query: Reverse(wanted.query.len()),
            created: way.route.created,
            name: &self.name,
            rule: way.rule().index,
            match_index: 0,
        }
    }
}

/// Returns the positions of the backendRefs of a rule, in groups that have the same authentication filters.
fn alike_references(rule: &RouteRule) -> Vec<Range<usize>> {
    let backends = rule.backend_refs();
    if backends.iter().flat_map(|backend| &backend.filters).any(is_check) {
        return (0..backends.len()).map(|index| index..index + 1).collect();
    }
    std::iter::once(0..backends.len()).collect()
}

fn path_rank(path: &PathMatch) -> PathRank<'_> {
    match (path, path_text(path)) {
        (PathMatch::Exact(_), text) => PathRank::Exact(text),
        (PathMatch::PathPrefix(_), "") => PathRank::CatchAll,
        (PathMatch::PathPrefix(_), text) => PathRank::Prefix(Reverse(text.len()), text),
        (PathMatch::RegularExpression(_), text) => PathRank::RegularExpression(Reverse(text.len())),
    }
}

/// Returns the value of a path match, without the trailing slash of a prefix.
pub(super) fn path_text(path: &PathMatch) -> &str {
    match path {
        PathMatch::PathPrefix(prefix) => prefix.trim_end_matches('/'),
        PathMatch::Exact(text) | PathMatch::RegularExpression(text) => text,
    }
}

impl Way {
    /// Describes a rule on one listener. Returns `None` if no request gets to the rule's action.
    fn new(
        gateway: &ObjectKey,
        config: &Config,
        name: &RouteName,
        route: &Arc<Route>,
        position: (usize, usize),
        references: Range<usize>,
    ) -> Option<Self> {
        let listener = config.listeners.get(&route.attachments[position.0].listener)?;
        if listener.filters.iter().any(ends_request) {
            return None;
        }
        let mut way = Self {
            gateway: gateway.clone(),
            listener: listener.clone(),
            route: route.clone(),
            position,
            references,
            standbys: Vec::new(),
            checks: Vec::new(),
            replaces: false,
            matched_header: None,
            early_reader: None,
        };
        let mut rule = Cow::Borrowed(&route.rules[position.1]);
        if matches!(&rule.action, RuleAction::Forward { backends, .. } if backends.len() > way.references.len())
            && let RuleAction::Forward { backends, .. } = &mut rule.to_mut().action
        {
            *backends = way.action().1.to_vec();
        }
        let rule = &*rule;
        let place = Place::of_rule(config, way.place().1, Some((name, rule)))?;
        if let Err(Unmet::MatchesWritten { policy, header }) = place.guards {
            way.matched_header = Some((header.into(), policy.clone()));
        }
        way.early_reader = place.enforced().find_map(|guard| match guard.obstacle? {
            obstacle @ Obstacle::UnwrittenHeader { .. } => Some((guard.name.clone(), obstacle.to_string())),
            Obstacle::HiddenClients | Obstacle::NoRequests => None,
        });
        // backendRefs with the weight 0 count too. Whether they can get requests depends on TrafficPolicies, and the warnings
        // must not.
        let place =
            Place { guards: config.guards(&listener.guards, &rule.guards), overrules_weights: true, ..place };
        way.replaces = place.guards.as_ref().ok()?.iter().any(|guard| guard.replaced_by.is_some());
        way.checks.extend(BTreeSet::from_iter(place.checks().into_iter().filter_map(Check::new)));
        way.standbys =
            way.references().iter().filter_map(|backend| config.standby_of(backend)).cloned().collect();
        Some(way)
    }

    pub(super) fn rule(&self) -> &RouteRule {
        &self.route.rules[self.position.1]
    }

    /// Returns the Gateway and the name of the listener.
    pub(super) fn place(&self) -> (&ObjectKey, &str) {
        (&self.gateway, &self.route.attachments[self.position.0].listener)
    }

    /// Returns the route's own hostnames on the listener, or one `None` if it has none.
    pub(super) fn hostnames(&self) -> impl Iterator<Item = Option<&Hostname>> {
        let own = &self.route.attachments[self.position.0].hostnames;
        own.iter().map(Some).chain(own.is_empty().then_some(None))
    }

    /// Returns the hosts that one of the route's hostnames stands for on the listener; `None` for all.
    pub(super) fn hosts(&self, own: Option<&Hostname>) -> Option<Hostname> {
        match (own, &self.listener.hostname) {
            (Some(own), Some(of_listener)) => own.intersect(of_listener),
            (own, of_listener) => own.or(of_listener.as_ref()).cloned(),
        }
    }

    fn action(&self) -> (&[Filter], &[BackendRef]) {
        match &self.rule().action {
            RuleAction::Forward { filters, backends, .. } => (filters, &backends[self.references.clone()]),
            RuleAction::Fail(_) => (&[], &[]),
        }
    }

    /// Returns the filters of the listener, the rule and its backendRefs.
    pub(super) fn filters(&self) -> impl Iterator<Item = &Filter> {
        let (filters, backends) = self.action();
        self.listener
            .filters
            .iter()
            .chain(filters)
            .chain(backends.iter().flat_map(|backend| &backend.filters))
    }

    /// Returns whether requests go on to a backend, or will once that exists.
    pub(super) fn forwards(&self) -> bool {
        let (filters, backends) = self.action();
        !backends.is_empty() && !filters.iter().any(ends_request)
    }

    fn references(&self) -> &[BackendRef] {
        if self.forwards() { self.action().1 } else { &[] }
    }

    /// Returns the backends in the rule's backendRefs, without their fallbacks. A fallback does not count as protected by the
    /// rule's checks, because it is often a public page.
    pub(super) fn backends(&self) -> impl Iterator<Item = &BackendKey> {
        self.references().iter().filter_map(|backend| backend.target.backend())
    }

    /// Returns the backends that can get the rule's requests, including `fallback` backends.
    pub(super) fn reached(&self) -> impl Iterator<Item = &BackendKey> {
        self.backends().chain(&self.standbys)
    }

    /// Returns whether the rule only redirects cleartext requests to HTTPS.
    pub(super) fn upgrades(&self) -> bool {
        self.listener.protocol == Protocol::Http && self.rule().only_redirects_to_https()
    }
}

fn ends_request(filter: &Filter) -> bool {
    matches!(filter, Filter::RequestRedirect(_) | Filter::DirectResponse(_) | Filter::Fail(_))
}
