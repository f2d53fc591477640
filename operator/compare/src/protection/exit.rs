//! Lists the exits of a rule: the outcomes of a request, such as a backend or a redirect, each with the checks before it.

use postern_config::{AccessPolicy, BackendKey, Filter, Guard, Listener, RouteName, RouteRule};

use super::filters::is_check;
use super::place::{Check, Place, of_listener};
use super::rank::Protection;

/// One possible outcome for the requests of a rule on a listener, such as a backend or a redirect.
#[derive(Clone)]
pub struct Exit<'c> {
    /// The name of the listener.
    pub listener_name: &'c str,
    /// The listener.
    pub listener: &'c Listener,
    /// The route; `None` for the requests that match no rule.
    pub route: Option<&'c RouteName>,
    /// The HTTPRoute or GRPCRoute rule; `None` for a layer 4 route, and for the requests that match no rule.
    pub rule: Option<&'c RouteRule>,
    /// Whether the route is known to serve only ACME challenges, as in [`Place::is_solver`].
    pub is_solver: bool,
    /// The enforced AccessPolicies that a request passes before it reaches this backend or response.
    pub guards: Vec<Guard<'c>>,
    /// The filters of the rule and the backendRef that run before this backend or response, and can refuse a request.
    pub filters: Vec<&'c Filter>,
    /// What happens to the request.
    pub kind: Kind<'c>,
    /// The backend that gets the request; `None` if the Gateway responds itself.
    pub backend: Option<&'c BackendKey>,
    /// The index of the chosen backendRef among the rule's backendRefs with a weight above 0. `None` if its weight is 0.
    pub backend_ref: Option<usize>,
}

/// What finally happens to a request that a rule has matched.
#[derive(Clone, Copy, Eq, PartialEq)]
pub enum Kind<'c> {
    /// A backend gets the request.
    Backend,
    /// The backend given here is unavailable, and its fallback backend gets the request.
    Standby(&'c BackendKey),
    /// The picker of the InferencePool given here reads the request, body included.
    Picker(&'c BackendKey),
    /// A mirror backend gets a copy of the request.
    Mirror,
    /// The request's path is below this prefix, so an AccessPolicy sends it to its authorization service instead of the backend.
    Service(&'c str),
    /// A direct response with a status below 400.
    Response,
    /// A redirect that may lead to another host.
    Redirect,
    /// The client gets no content, only a redirect within the same host or the error response for an invalid backendRef.
    Nothing,
    /// The rule refuses the request, with a direct response or by having no backend.
    Refusal,
}

impl<'c> Place<'c> {
    /// Returns the possible outcomes of a request, such as backends and redirects; none if a required policy is missing.
    pub fn exits(&self) -> Vec<Exit<'c>> {
        let mut exits = Vec::new();
        if self.guards.is_err() {
            return exits;
        }
        let start = Exit {
            listener_name: self.listener_name,
            listener: self.listener,
            route: self.route,
            rule: self.rule,
            is_solver: self.is_solver,
            guards: self.enforced().copied().collect(),
            filters: Vec::new(),
            kind: Kind::Backend,
            backend: None,
            backend_ref: Some(0),
        };
        if self.listener.protocol.is_layer4() {
            self.add_for_connections(&start, &mut exits);
        } else {
            self.add_for_requests(start, &mut exits);
        }
        exits
    }

    fn add_for_requests(&self, mut start: Exit<'c>, exits: &mut Vec<Exit<'c>>) {
        for (index, &Guard { policy, .. }) in start.guards.iter().enumerate() {
            if let Some((prefix, service)) = policy.external_prefix.as_ref().zip(policy.external.as_ref()) {
                exits.push(Exit {
                    guards: start.guards[..index].to_vec(),
                    ..start.to(Kind::Service(prefix), Some(service.backend()))
                });
            }
        }
        let (filters, backends) =
            self.rule.map(|rule| (rule.filters(), rule.backend_refs())).unwrap_or_default();
        if !start.pass(filters, exits) {
            return;
        }
        let mut used =
            backends.iter().filter(|reference| reference.weight > 0 || self.overrules_weights).peekable();
        if used.peek().is_none() {
            exits.push(start.to(Kind::Refusal, None));
        }
        let mut weighted = 0..;
        for reference in used {
            let backend_ref = if reference.weight > 0 { weighted.next() } else { None };
            let mut branch = Exit { backend_ref, ..start.clone() };
            if !branch.pass(&reference.filters, exits) {
                continue;
            }
            // A mirror gets its copy only once the request has passed all filters, including those after the mirror.
            for filter in self.filters().chain(&reference.filters) {
                if let Filter::RequestMirror(mirror) = filter
                    && mirror.numerator > 0
                {
                    exits.push(branch.to(Kind::Mirror, Some(&mirror.backend)));
                }
            }
            let Some(backend) = reference.target.backend() else {
                exits.push(branch.to(Kind::Nothing, None));
                continue;
            };
            exits.push(branch.to(Kind::Backend, Some(backend)));
            exits.extend(
                self.config
                    .picker(backend)
                    .map(|picker| branch.to(Kind::Picker(backend), Some(&picker.backend))),
            );
            exits.extend(
                self.config
                    .standby_of(reference)
                    .map(|standby| branch.to(Kind::Standby(backend), Some(standby))),
            );
        }
    }

    fn add_for_connections(&self, start: &Exit<'c>, exits: &mut Vec<Exit<'c>>) {
        let Some(route) = self.route.and_then(|name| self.config.layer4_routes.get(name)) else { return };
        for backend in
            route.backends.iter().filter(|share| share.weight > 0).filter_map(|share| share.target.backend())
        {
            exits.push(start.to(Kind::Backend, Some(backend)));
            exits.extend(
                self.config.standby(backend).map(|standby| start.to(Kind::Standby(backend), Some(standby))),
            );
        }
    }
}

impl<'c> Exit<'c> {
    /// Returns whether this outcome forwards the request to a backend, or responds with content.
    pub fn serves(&self) -> bool {
        matches!(
            self.kind,
            Kind::Backend | Kind::Standby(_) | Kind::Picker(_) | Kind::Mirror | Kind::Response
        )
    }

    /// Returns the checks on the way to this outcome that exempt no request: filters and client certificates, but not policies.
    pub fn fixed_checks(&self) -> impl Iterator<Item = Check<'c>> {
        of_listener(self.listener).chain(self.filters.iter().copied().map(Check::Filter))
    }

    /// Returns the strongest protection by filters and client certificates, which exempt no request.
    pub fn by_filters(&self) -> Protection {
        self.fixed_checks().map(Check::protection).max().unwrap_or_default()
    }

    /// Returns the strongest of all checks on the way to this outcome, for the requests that are not exempt.
    pub fn protection(&self) -> Protection {
        self.guards.iter().map(|guard| self.by_policy(guard.policy)).fold(self.by_filters(), Protection::max)
    }

    /// Returns the protection that an AccessPolicy gives, which depends on whether the listener carries HTTP.
    pub fn by_policy(&self, policy: &AccessPolicy) -> Protection {
        if self.listener.protocol.is_layer4() {
            Protection::of_connections(policy)
        } else {
            Protection::of_policy(policy)
        }
    }

    fn to(&self, kind: Kind<'c>, backend: Option<&'c BackendKey>) -> Self {
        Self { kind, backend, ..self.clone() }
    }

    /// Adds to `exits` the responses that `filters` can send, such as redirects. Returns whether a request
    /// can get past all filters.
    fn pass(&mut self, filters: &'c [Filter], exits: &mut Vec<Self>) -> bool {
        for filter in filters {
            // This `match` has no wildcard arm, so that a new filter cannot be overlooked.
            match filter {
                Filter::DirectResponse(response) => {
                    exits.push(
                        self.to(
                            if response.status_code < 400 { Kind::Response } else { Kind::Refusal },
                            None,
                        ),
                    );
                    return false;
                }
                Filter::RequestRedirect(redirect) => {
                    exits.push(
                        self.to(
                            if redirect.hostname.is_some() { Kind::Redirect } else { Kind::Nothing },
                            None,
                        ),
                    );
                    return false;
                }
                Filter::RegexRedirect(_) => exits.push(self.to(Kind::Redirect, None)),
                Filter::Fail(_) => {
                    exits.push(self.to(Kind::Refusal, None));
                    return false;
                }
                Filter::ExternalAuth(_) | Filter::Claims(_) => {
                    self.filters.extend(is_check(filter).then_some(filter))
                }
                Filter::RequestHeaderModifier(_)
                | Filter::ResponseHeaderModifier(_)
                | Filter::RequestMirror(_)
                | Filter::UrlRewrite(_)
                | Filter::Cors(_)
                | Filter::RegexRewrite(_)
                | Filter::SetHeaders(_)
                | Filter::ResponseRewrite(_)
                | Filter::Credential(_) => {}
            }
        }
        true
    }

    /// Returns the route and the index of the rule that lead to this outcome.
    pub fn rule_name(&self) -> Option<(&'c RouteName, usize)> {
        self.route.zip(self.rule.map(|rule| rule.index))
    }

    /// Returns the namespace of the backend, or else of the route that responds.
    pub fn namespace(&self) -> Option<&'c str> {
        let object = self.backend.map(|backend| &backend.object).or(self.route.map(|route| &route.key));
        object.map(|object| object.namespace.as_str())
    }
}
