//! Describes the requests that could break one expectation of an `every` test. It may describe too many, but never too few.
//!
//! A region is a set of requests, matched as routing does. That errs on the safe side: a policy's exemption holds for at most the
//! requests of its region, and a rate limit counts at least those of its region.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use postern_compare::protection::{Check, can_refuse, is_for_everybody};
use postern_compare::{Region, SampleRequest, Wanted};
use postern_config::{
    AccessPolicy, AuthorizationRule, Config, Filter, Guard, HeaderMatch, Limit, ObjectKey, OnFailure,
    PathMatch, Quota, RateLimitPolicy, RouteKind, RouteMatch,
};
use postern_translate::HiddenClients;

use super::entry::{Entry, Selector};
use super::exits::{Exit, Kind};
use crate::describe::access::Protection;
use crate::describe::shields::Shield;
use crate::input::Input;

/// One expectation of an `every` test, which has to hold for all requests that the test selects.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(super) enum Claim<'c> {
    Protection(Protection),
    /// The AccessPolicy of this name checks the requests.
    Policy(&'c str),
    Https,
    Namespace(&'c str),
    RateLimit,
    /// An internal claim that no selected request is served. A counterexample shows that the test selects at least one served
    /// request.
    Unreached,
}

impl<'c> Claim<'c> {
    pub fn all(Entry { expect, .. }: &'c Entry) -> impl Iterator<Item = Self> {
        let all = [
            expect.protection.map(Self::Protection),
            expect.policy.as_deref().map(Self::Policy),
            expect.scheme.as_ref().map(|_| Self::Https),
            expect.namespace.as_deref().map(Self::Namespace),
            expect.rate_limit.map(|_| Self::RateLimit),
        ];
        all.into_iter().flatten()
    }

    /// Returns the name of the expectation's field in the test file.
    pub fn part(self) -> &'static str {
        match self {
            Self::Protection(_) => "protection",
            Self::Policy(_) => "policy",
            Self::Https => "scheme",
            Self::Namespace(_) => "namespace",
            Self::RateLimit => "rateLimit",
            Self::Unreached => "every",
        }
    }

    pub fn expected(self) -> String {
        match self {
            Self::Protection(least) => format!("{least:?}").to_lowercase(),
            Self::Https => "https".into(),
            Self::Policy(name) | Self::Namespace(name) => name.into(),
            Self::RateLimit => "a limit".into(),
            Self::Unreached => "a proof".into(),
        }
    }
}

type Regions = Vec<Rc<Region>>;

/// One expectation of an `every` test, applied to the selected requests of one Gateway.
pub(super) struct Scope<'c> {
    pub gateway: &'c ObjectKey,
    class: &'c str,
    pub config: &'c Config,
    pub entry: &'c Entry,
    pub claim: Claim<'c>,
    hidden_clients: &'c [HiddenClients],
    /// Each AccessPolicy without its address checks, for listeners that do not see the real addresses of clients.
    without_addresses: BTreeMap<&'c str, Arc<AccessPolicy>>,
    selected: Rc<Region>,
    /// The requests of each entry in the test's `except`.
    excepted: Regions,
    /// The exemptions of each AccessPolicy.
    exempt: BTreeMap<&'c str, Regions>,
    /// The requests that each AccessPolicy refuses, whoever sends them.
    denied: BTreeMap<&'c str, Regions>,
    /// The requests that each RateLimitPolicy counts, whoever sends them.
    counted: BTreeMap<&'c str, Vec<(RouteMatch, Rc<Region>)>>,
}

impl<'c> Scope<'c> {
    pub fn new(input: &'c Input, gateway: &'c ObjectKey, entry: &'c Entry, claim: Claim<'c>) -> Self {
        let plan = &input.translation.plans[gateway];
        let (config, hidden_clients) = (&*plan.config, &*plan.hidden_clients);
        let misled = config.access_policies.iter().filter(|_| !hidden_clients.is_empty());
        let sees_clients = !config
            .listeners
            .values()
            .any(|listener| hidden_clients.iter().any(|hidden| hidden.misleads(listener, None)));
        let region =
            |selector: &Selector| Region::new(Vec::from_iter(selector.host.clone()), selector.conditions());
        let exempt = config.access_policies.iter().map(|(name, policy)| {
            let regions = policy
                .exempt
                .iter()
                .map(|exempt| Region::new(exempt.hostnames.clone(), exempt.request.clone()));
            (name.as_str(), regions.collect())
        });
        let limiting = config.rate_limit_policies.iter().filter(|_| claim == Claim::RateLimit);
        Self {
            gateway,
            class: input.class_of(gateway),
            config,
            entry,
            claim,
            hidden_clients,
            without_addresses: misled
                .map(|(name, policy)| (name.as_str(), without_addresses(policy)))
                .collect(),
            selected: region(&entry.every),
            excepted: entry.except.iter().map(region).collect(),
            exempt: exempt.collect(),
            denied: config
                .access_policies
                .iter()
                .map(|(name, policy)| (name.as_str(), denied(policy)))
                .collect(),
            counted: limiting
                .map(|(name, policy)| (name.as_str(), counted(policy, entry, sees_clients)))
                .collect(),
        }
    }

    /// Returns the requests that could break the expectation at a rule's backend, mirror or response; `None` if there are none.
    pub fn suspects(&self, exit: Exit<'c>) -> Option<Wanted<Exit<'c>>> {
        if !self.applies(&self.entry.every, &exit) || self.holds_at(&exit) {
            return None;
        }
        let mut within = Vec::new();
        for guard in self.barriers(&exit) {
            within.push(Some(self.exemptions(guard, &exit)).filter(|regions| !regions.is_empty())?);
        }
        // An `every` test selects the path that the client sends. If the listener rewrites paths, routing may see any path
        // instead.
        let is_rewritten = exit
            .listener
            .filters
            .iter()
            .any(|filter| matches!(filter, Filter::RegexRewrite(_) | Filter::UrlRewrite(_)));
        let mut selected = vec![Rc::clone(&self.selected)];
        selected.extend(is_rewritten.then(|| {
            let every = &self.entry.every;
            Region::new(
                Vec::from_iter(every.host.clone()),
                RouteMatch { path: PathMatch::default(), ..every.conditions() },
            )
        }));
        within.push(selected);
        if let Kind::Service(prefix) = exit.kind {
            within.push(vec![region(PathMatch::PathPrefix(prefix.into()), None)]);
        }
        let exceptions =
            self.exceptions(&exit).filter(|(selector, _)| !(is_rewritten && selector.has_path()));
        let mut outside = Vec::from_iter(exceptions.map(|(_, region)| Rc::clone(region)));
        // A redirect to HTTPS skips the authorization rules of AccessPolicies.
        if exit.kind != Kind::Redirect {
            outside.extend(exit.guards.iter().flat_map(|guard| &self.denied[guard.name.as_str()]).cloned());
        }
        for attached in self.config.limits(exit.listener_name, exit.rule_name()) {
            let counted = self.counted.get(attached.policy.as_str()).into_iter().flatten();
            let sure = counted.filter(|(wanted, _)| {
                !wanted.headers.iter().any(|header| changes_after_routing(header, &exit))
            });
            for (wanted, region) in sure {
                if *wanted == RouteMatch::default() {
                    return None;
                }
                outside.push(Rc::clone(region));
            }
        }
        Some(Wanted { within, outside, tag: exit })
    }

    /// Returns whether a connection that a TCP, TLS or UDP route forwards could break the test's expectation. Such a connection
    /// can carry requests with any path and method.
    pub fn suspects_connection(&self, exit: &Exit<'c>, server_name: &str) -> bool {
        let every = &self.entry.every;
        let has_name = exit.listener.protocol.begins_with_tls();
        let has_host = |selector: &Selector| {
            selector.host.as_ref().is_none_or(|host| has_name && host.matches(server_name))
        };
        let has_all =
            |selector: &Selector| has_host(selector) && selector.conditions() == RouteMatch::default();
        // A test that selects only a host or a path is about HTTP, so it must not fail for a TCPRoute to a database, for example.
        let is_selected = every.backend.is_some() || has_all(every) || has_name && has_host(every);
        is_selected
            && self.applies(every, exit)
            && !self.exceptions(exit).any(|(selector, _)| has_all(selector))
            && !self.holds_at(exit)
            && self.barriers(exit).is_empty()
    }

    /// Returns whether the `every` test selects a request, in the form in which the client sends it.
    pub fn selects(&self, request: &SampleRequest, exit: &Exit<'c>) -> bool {
        self.selected.contains(request) && !self.exceptions(exit).any(|(_, region)| region.contains(request))
    }

    /// Returns the policies that a request has to be exempt from to break the test's expectation.
    pub fn barriers(&self, exit: &Exit<'c>) -> Vec<Guard<'c>> {
        exit.guards
            .iter()
            .copied()
            .filter(|guard| self.bars(guard, self.effective(*guard, exit), exit))
            .collect()
    }

    /// Returns whether the AccessPolicy `guard` enforces the test's expectation, if its checks are those of `policy`: either its
    /// own, or its own without the address checks.
    fn bars(&self, guard: &Guard<'c>, policy: &Arc<AccessPolicy>, exit: &Exit<'c>) -> bool {
        let least = if let Claim::Protection(least) = self.claim { least } else { Protection::Closed };
        let mut policy = Arc::clone(policy);
        if !policy.trusted_addresses.is_empty() && self.entry.excepts_all(&policy.trusted_addresses) {
            Arc::make_mut(&mut policy).trusted_addresses.clear();
        }
        guard.obstacle.is_some()
            || exit.by_policy(&policy) >= least
            || (self.claim == Claim::Policy(guard.name) && checks_everybody(&policy, exit))
    }

    fn misleading(&self, exit: &Exit<'c>) -> Option<&'c HiddenClients> {
        self.hidden_clients.iter().find(|hidden| hidden.misleads(exit.listener, exit.route))
    }

    /// Returns an AccessPolicy as it works at this listener: without its address checks if the listener does not see real client
    /// addresses.
    pub fn effective(&self, guard: Guard<'c>, exit: &Exit<'c>) -> &Arc<AccessPolicy> {
        self.misleading(exit).map_or(guard.policy, |_| &self.without_addresses[guard.name.as_str()])
    }

    /// Returns why the listener does not see the real addresses of clients, if the test's expectation relies on an address check
    /// there.
    pub fn misplaced_trust(&self, exit: &Exit<'c>) -> Option<&'c HiddenClients> {
        let is_weakened = |guard: &Guard<'c>| {
            let rest = self.effective(*guard, exit);
            self.bars(guard, guard.policy, exit)
                && (!self.bars(guard, rest, exit)
                    || self.public_rules(rest).count() > self.public_rules(guard.policy).count())
        };
        let excepts_clients = self.claim == Claim::RateLimit && !self.entry.except_clients.is_empty();
        self.misleading(exit).filter(|_| excepts_clients || exit.guards.iter().any(is_weakened))
    }

    /// Returns the `allow` rules of a policy that admit every client, if the test expects `Restricted` and only the policy's
    /// authorization rules can provide that. Such rules then count as exemptions.
    pub fn public_rules<'p>(&self, policy: &'p AccessPolicy) -> impl Iterator<Item = &'p AuthorizationRule> {
        let rests_on_rules = self.claim == Claim::Protection(Protection::Restricted)
            && Protection::of_addresses(policy).max(Protection::of_credentials(policy)) == Protection::Open;
        let allowed = policy.authorization.iter().flat_map(|rules| rules.allow.iter().flatten());
        allowed.filter(move |rule| rests_on_rules && is_for_everybody(rule))
    }

    /// Names the checks that make the test's expectation hold for a rule's backend, mirror or response.
    pub fn grounds(&self, exit: &Exit<'c>) -> Vec<String> {
        if exit.kind == Kind::Redirect || !self.applies(&self.entry.every, exit) {
            return Vec::new();
        }
        let mut checks = Vec::from_iter(self.barriers(exit).into_iter().map(Check::Policy));
        if let Claim::Protection(least) = self.claim {
            checks.extend(exit.fixed_checks().filter(|check| check.protection() >= least));
        }
        let mut names = Vec::from_iter(checks.into_iter().map(|check| Shield::from(check).to_string()));
        for attached in self.config.limits(exit.listener_name, exit.rule_name()) {
            if self.counted.get(attached.policy.as_str()).is_some_and(|counted| !counted.is_empty()) {
                names.push(format!("RateLimitPolicy {}", attached.policy));
            }
        }
        names
    }

    /// Returns whether the expectation holds for all requests to a rule's backend, mirror or response, whatever policies do.
    fn holds_at(&self, exit: &Exit<'c>) -> bool {
        match self.claim {
            Claim::Namespace(namespace) => exit.namespace() == Some(namespace),
            _ if exit.kind == Kind::Redirect => true,
            Claim::Protection(least) => exit.by_filters() >= least,
            Claim::Https => exit.listener.protocol.begins_with_tls(),
            Claim::Policy(_) | Claim::RateLimit | Claim::Unreached => false,
        }
    }

    /// Returns whether a rule's backend, mirror or response has the Gateway, the port and the backend that a selector asks for.
    fn applies(&self, selector: &Selector, exit: &Exit<'c>) -> bool {
        selector.has_gateway(self.gateway, self.class)
            && selector.port.is_none_or(|port| port == exit.listener.port.number)
            && selector
                .backend
                .as_ref()
                .is_none_or(|named| exit.backend.is_some_and(|backend| named.is(backend)))
    }

    fn exceptions(&self, exit: &Exit<'c>) -> impl Iterator<Item = (&Selector, &Rc<Region>)> {
        self.entry.except.iter().zip(&self.excepted).filter(move |(selector, _)| self.applies(selector, exit))
    }

    fn exemptions(&self, guard @ Guard { name, policy, .. }: Guard<'c>, exit: &Exit<'c>) -> Regions {
        let mut regions = self.exempt[name.as_str()].clone();
        regions.extend(self.public_rules(self.effective(guard, exit)).flat_map(of_rule));
        if policy.exempts_solvers && exit.is_solver {
            regions.extend(["GET", "HEAD"].map(|method| region(PathMatch::default(), Some(method))));
        }
        for exempt in &policy.exempt {
            if exempt.request.headers.iter().any(|header| changes_after_routing(header, exit)) {
                let mut wider = exempt.request.clone();
                wider.headers.retain(|header| !changes_after_routing(header, exit));
                regions.push(Region::new(exempt.hostnames.clone(), wider));
            }
        }
        regions
    }
}

fn region(path: PathMatch, method: Option<&str>) -> Rc<Region> {
    Region::new(Vec::new(), RouteMatch { path, method: method.map(String::from), ..RouteMatch::default() })
}

/// Returns whether a header may change after routing, so that policies see another value than the route's match did. That happens
/// to forwarding headers, to the headers of gRPC-Web, and on routes of Ingresses, which get the headers of nginx.
fn changes_after_routing(header: &HeaderMatch, exit: &Exit<'_>) -> bool {
    ["forwarded", "via", "x-forwarded-"].iter().any(|start| header.name.starts_with(start))
        || exit.route.is_some_and(|route| {
            route.key.is_converted()
                || route.kind == RouteKind::Grpc
                    && (header.name == "te" || header.name.starts_with("content-"))
        })
}

/// Returns the requests that the `deny` rules of an AccessPolicy refuse for every client, judging by path and method alone.
fn denied(policy: &AccessPolicy) -> Regions {
    let has_way_around =
        !policy.exempt.is_empty() || policy.exempts_solvers || policy.external_is_alternative;
    let rules = policy.authorization.iter().filter(|_| !has_way_around).flat_map(|rules| &rules.deny);
    rules
        .filter(|rule| rule.claims.is_empty() && rule.headers.is_empty() && rule.addresses.is_empty())
        .flat_map(of_rule)
        .collect()
}

/// Returns the requests that have the paths and methods of an authorization rule.
fn of_rule(rule: &AuthorizationRule) -> Regions {
    let mut regions = Vec::new();
    for path in rule.paths.iter().cloned().chain(rule.paths.is_empty().then(PathMatch::default)) {
        let methods = rule
            .methods
            .iter()
            .map(|method| Some(method.as_str()))
            .chain(rule.methods.is_empty().then_some(None));
        regions.extend(methods.map(|method| region(path.clone(), method)));
    }
    regions
}

/// Returns whether an AccessPolicy can refuse clients, and no client can skip its checks: through a trusted address, a service
/// that fails open, or a listener that cannot run HTTP checks.
fn checks_everybody(policy: &AccessPolicy, exit: &Exit<'_>) -> bool {
    let needs_http =
        !policy.authentication.is_empty() || policy.authorization.is_some() || policy.external.is_some();
    can_refuse(policy)
        && policy.trusted_addresses.is_empty()
        && !policy.external_fails_open
        && !(needs_http && exit.listener.protocol.is_layer4())
}

/// Returns a copy of an AccessPolicy whose address checks all come out in the client's favor, as for a client that can forge its
/// address.
fn without_addresses(policy: &AccessPolicy) -> Arc<AccessPolicy> {
    let mut rest = AccessPolicy { addresses: None, ..policy.clone() };
    if !rest.trusted_addresses.is_empty() {
        rest.trusted_addresses = vec!["0.0.0.0/0".into()];
    }
    if let Some(rules) = &mut rest.authorization {
        rules.deny.retain(|rule| rule.addresses.is_empty());
        rules.allow.iter_mut().flatten().for_each(|rule| rule.addresses.clear());
    }
    rest.into()
}

fn counted(policy: &RateLimitPolicy, entry: &Entry, sees_clients: bool) -> Vec<(RouteMatch, Rc<Region>)> {
    let limits = policy.limits.iter().filter(|limit| {
        let exempt = &limit.exempt_addresses;
        limits_rate(policy, limit)
            && !fails_open(policy)
            && (exempt.is_empty() || sees_clients && entry.excepts_all(exempt))
    });
    let matches = limits.flat_map(|limit| {
        limit.matches.iter().cloned().chain(limit.matches.is_empty().then(RouteMatch::default))
    });
    matches.map(|wanted| (wanted.clone(), Region::new(Vec::new(), wanted))).collect()
}

/// Returns whether a limit refuses requests over a rate.
pub(super) fn limits_rate(policy: &RateLimitPolicy, limit: &Limit) -> bool {
    !policy.audits && matches!(limit.quota, Quota::Rate { .. })
}

/// Returns whether a policy admits all requests while its service fails.
pub(super) fn fails_open(policy: &RateLimitPolicy) -> bool {
    policy.service.as_ref().is_some_and(|service| service.on_failure == OnFailure::Allow)
}
