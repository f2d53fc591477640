//! The places that AccessPolicies can cover, such as a rule on a listener, and how well each is protected.

use postern_config::{
    ClientValidation, Config, Filter, Guard, Guards, Listener, Protocol, RouteName, RouteRule, Unmet, acme,
};

use super::exit::{Exit, Kind};
use super::filters::is_check;
use super::rank::Protection;

/// The empty set of AccessPolicies of a request that matches no rule.
static NO_GUARDS: Guards =
    Guards { levels: Vec::new(), required: Vec::new(), widened: Vec::new(), needing_http: Vec::new() };

/// A rule or a layer 4 route on one listener, or the requests of a listener that match no rule.
#[derive(Clone)]
pub struct Place<'c> {
    /// The configuration of the Gateway that has the listener.
    pub config: &'c Config,
    /// The name of the listener.
    pub listener_name: &'c str,
    /// The listener.
    pub listener: &'c Listener,
    /// The route; `None` for the requests that match no rule.
    pub route: Option<&'c RouteName>,
    /// The HTTPRoute or GRPCRoute rule; `None` for a layer 4 route, and for the requests that match no rule.
    pub rule: Option<&'c RouteRule>,
    /// The AccessPolicies that cover the rule or listener, in the order in which they are checked.
    pub guards: Result<Vec<Guard<'c>>, Unmet<'c>>,
    /// Whether the route is known to serve only ACME challenges.
    pub is_solver: bool,
    /// Whether backendRefs with the weight 0 can get requests.
    pub overrules_weights: bool,
}

/// An access check that requests have to pass: a policy, a filter or a client certificate.
#[derive(Clone, Copy)]
pub enum Check<'c> {
    /// An enforced AccessPolicy.
    Policy(Guard<'c>),
    /// An ExternalAuth filter, or a Claims filter that requires a token.
    Filter(&'c Filter),
    /// The listener requires a client certificate.
    Certificate(&'c ClientValidation),
}

impl<'c> Place<'c> {
    /// Returns the `Place` of a rule on a listener, or of requests that match no rule. `None` if there is no such listener.
    pub fn of_rule(
        config: &'c Config,
        listener: &str,
        rule: Option<(&'c RouteName, &'c RouteRule)>,
    ) -> Option<Self> {
        let (listener_name, listener) = config.listeners.get_key_value(listener)?;
        let overrules_weights =
            rule.is_some_and(|(route, rule)| overrules_weights(config, listener_name, route, rule));
        let (route, rule) = rule.unzip();
        let matched = rule.into_iter().flat_map(RouteRule::matched_headers);
        let guards = config.guards_of_rule(listener, rule.map_or(&NO_GUARDS, |rule| &rule.guards), matched);
        let is_solver =
            route.and_then(|name| config.routes.get(name)).is_some_and(|route| acme::is_plain_solver(route));
        Some(Self { config, listener_name, listener, route, rule, guards, is_solver, overrules_weights })
    }

    /// Returns the `Place` of a route's rule at `index` on a listener. `None` if there is no such listener or rule.
    pub fn of_index(config: &'c Config, listener: &str, route: &RouteName, index: usize) -> Option<Self> {
        let (name, route) = config.routes.get_key_value(route)?;
        Self::of_rule(config, listener, Some((name, route.rules.iter().find(|rule| rule.index == index)?)))
    }

    /// Returns the `Place` of a TCP, TLS or UDP route on a listener. `None` if there is no such listener or route.
    pub fn of_layer4(config: &'c Config, listener: &str, route: &RouteName) -> Option<Self> {
        let place = Self::of_rule(config, listener, None)?;
        let (name, route) = config.layer4_routes.get_key_value(route)?;
        Some(Self {
            route: Some(name),
            guards: config.guards_of_rule(place.listener, &route.guards, []),
            ..place
        })
    }

    /// Returns a `Place` for each rule of a route of any kind, on each of the route's listeners.
    pub fn of_route(config: &'c Config, name: &RouteName) -> Vec<Self> {
        let mut places = Vec::new();
        if let Some((name, route)) = config.routes.get_key_value(name) {
            for rule in &route.rules {
                let listeners = route.attachments.iter().map(|attached| &attached.listener);
                places.extend(
                    listeners.filter_map(|listener| Self::of_rule(config, listener, Some((name, rule)))),
                );
            }
        }
        let attachments = config.layer4_routes.get(name).into_iter().flat_map(|route| &route.attachments);
        places.extend(attachments.filter_map(|attached| Self::of_layer4(config, &attached.listener, name)));
        places
    }

    /// Returns a `Place` for each rule of all routes on each listener, each with the names of its route and its listener.
    pub fn all(config: &'c Config) -> Vec<(&'c RouteName, &'c str, Self)> {
        let names = config.routes.keys().chain(config.layer4_routes.keys());
        let places = names.flat_map(|name| Self::of_route(config, name));
        places.filter_map(|place| Some((place.route?, place.listener_name, place))).collect()
    }

    /// Returns the AccessPolicies that can refuse requests: those that are neither replaced nor in audit mode.
    pub fn enforced(&self) -> impl Iterator<Item = &Guard<'c>> {
        self.guards.iter().flatten().filter(|it| it.replaced_by.is_none() && !it.policy.audits)
    }

    /// Returns the filters of the listener, and then those of the rule.
    pub fn filters(&self) -> impl Iterator<Item = &'c Filter> + Clone {
        self.listener.filters.iter().chain(self.rule.into_iter().flat_map(RouteRule::filters))
    }

    /// Returns whether the rule only redirects cleartext requests to HTTPS. Such a redirect requires no credentials.
    pub fn is_redirect_to_https(&self) -> bool {
        self.listener.protocol == Protocol::Http && self.rule.is_some_and(RouteRule::only_redirects_to_https)
    }

    /// Returns whether AccessPolicies check only the client's address, as on a layer 4 listener or a redirect to HTTPS.
    pub fn checks_only_addresses(&self) -> bool {
        self.listener.protocol.is_layer4() || self.is_redirect_to_https()
    }

    /// Returns how well the rule's least protected backend or response is protected. A policy for which `is_exempt`
    /// returns true does not count.
    pub fn protection(&self, is_exempt: impl Fn(&Guard<'c>) -> bool) -> Protection {
        if self.guards.is_err() {
            return Protection::Closed;
        }
        let exits = self.exits_with_filters();
        let has_serving = exits.iter().any(Exit::serves);
        let by_filters =
            exits.iter().filter(|exit| exit.serves() || !has_serving).map(Exit::by_filters).min();
        let by_policies =
            self.enforced().filter(|guard| !is_exempt(guard)).map(|guard| self.by_policy(guard));
        let by_listener = of_listener(self.listener).map(Check::protection);
        by_policies.chain(by_listener).chain(by_filters).max().unwrap_or_default()
    }

    fn by_policy(&self, &Guard { policy, obstacle, .. }: &Guard<'c>) -> Protection {
        if obstacle.is_some() {
            Protection::Closed
        } else if self.listener.protocol.is_layer4() {
            Protection::of_connections(policy)
        } else if self.is_redirect_to_https() {
            Protection::of_addresses(policy)
        } else {
            Protection::of_policy(policy)
        }
    }

    /// Returns the access checks that come before at least one of the rule's backends or responses.
    pub fn checks(&self) -> Vec<Check<'c>> {
        let mut filters = Vec::new();
        for filter in self.exits_with_filters().into_iter().flat_map(|exit| exit.filters) {
            if !filters.contains(&filter) {
                filters.push(filter);
            }
        }
        let policies = self.enforced().copied().map(Check::Policy);
        policies.chain(of_listener(self.listener)).chain(filters.into_iter().map(Check::Filter)).collect()
    }

    /// Returns the possible outcomes of the rule's requests, or none if no filter of the rule can refuse a request.
    fn exits_with_filters(&self) -> Vec<Exit<'c>> {
        if !self.rule.is_some_and(|rule| rule.all_filters().any(is_check)) {
            return Vec::new();
        }
        self.exits().into_iter().filter(|exit| !matches!(exit.kind, Kind::Service(_))).collect()
    }
}

impl Check<'_> {
    /// Returns how strong the check is for an HTTP request.
    pub fn protection(self) -> Protection {
        match self {
            Self::Policy(Guard { obstacle: Some(_), .. }) => Protection::Closed,
            Self::Policy(guard) => Protection::of_policy(guard.policy),
            Self::Filter(filter) => Protection::of_filter(filter),
            Self::Certificate(_) => Protection::Login,
        }
    }
}

/// Returns the access checks that a listener has apart from policies: its filters, and a required client certificate.
pub(super) fn of_listener(listener: &Listener) -> impl Iterator<Item = Check<'_>> {
    let lets_nothing_out = |filter: &&Filter| !matches!(filter, Filter::DirectResponse(_));
    let filters = listener.filters.iter().take_while(lets_nothing_out).filter(|filter| is_check(filter));
    let validation = listener.protocol.termination().and_then(|(_, validation)| validation);
    filters
        .map(Check::Filter)
        .chain(validation.filter(|validation| validation.is_required()).map(Check::Certificate))
}

/// Returns whether a rule has a backendRef with the weight 0 that can still get requests, by failover or session persistence.
fn overrules_weights(config: &Config, listener: &str, route: &RouteName, rule: &RouteRule) -> bool {
    rule.backend_refs().iter().any(|backend| backend.weight == 0)
        && chooses_by_order(config, listener, route, rule)
}

/// Returns whether failover or a session can choose among a rule's backendRefs. Then their order and weight 0 matter.
pub fn chooses_by_order(config: &Config, listener: &str, route: &RouteName, rule: &RouteRule) -> bool {
    let policies = config.traffic_levels(listener, Some((route, rule.index))).flatten();
    let mut balancing = policies.filter_map(|name| config.traffic_policies.get(name)?.balancing.as_ref());
    balancing.any(|choice| choice.failover || choice.sticky_backend)
}
