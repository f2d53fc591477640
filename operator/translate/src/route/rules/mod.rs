//! Translates the rules of a route: their matches, their actions, and why a rule is rejected.

pub(crate) mod failed;
mod grpc;
mod http;
mod layer4;
mod precedence;

use std::sync::Arc;

use postern_api::kinds::{AnyRoute, Kind, RouteObject};
use postern_api::types::{HttpBackendRef, HttpFilter, ObjectReference, SessionPersistence};
use postern_config::{
    self as config, AppProtocol, Attachment, BackendKey, BackendRef, Fault, Filter, Guards, Layer4Route,
    ObjectKey, Retry, Route, RouteKind, RouteMatch, RouteRule, RuleAction, Target, Timeouts, WeightedTarget,
};

use self::failed::FailedRule;
use crate::backend::{pools, session_persistence};
use crate::filters::own::backend::BackendFilter;
use crate::filters::own::{self, Extensions, OwnFilters};
use crate::filters::{Context, Position};
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::refusal::{Reason, Refusal};
use crate::{filters, policy};

/// The rules of one route.
pub(crate) struct Rules {
    /// The rules as data planes get them.
    pub(crate) served: ServedRules,
    /// The rules that cannot be honored, by index. They are still served, and respond with 500.
    pub(crate) rejected: Vec<(usize, Refusal)>,
    /// The backends and identity headers that the failing rules would have.
    pub(crate) failed: Vec<FailedRule>,
    /// References that cannot or may not be followed, by index of the rule.
    pub(crate) unresolved: Vec<(usize, Refusal)>,
    /// The indexes of the served rules that have an ExternalAuth without `allowedResponseHeaders`.
    without_response_headers: Vec<usize>,
    /// The index of the first served rule with a filter setting that has no effect, and a description of that setting.
    idle_part: Option<(usize, String)>,
}

/// Rules as data planes get them, in the order of the object.
#[derive(Clone)]
pub(crate) enum ServedRules {
    /// The rules of an HTTPRoute or a GRPCRoute.
    Http(Vec<RouteRule>),
    /// The backends of the only rule of a route that forwards connections.
    Layer4(Vec<WeightedTarget>),
}

/// A route as data planes get it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum ServedRoute {
    Http(Arc<Route>),
    Layer4(Arc<Layer4Route>),
}

impl ServedRoute {
    /// Returns the backends that the route needs. A backend may appear twice.
    pub(crate) fn backends(&self) -> Vec<&BackendKey> {
        match self {
            Self::Http(route) => route.rules.iter().flat_map(RouteRule::backends).collect(),
            Self::Layer4(route) => route.backends().collect(),
        }
    }

    /// Returns the route if it carries HTTP.
    pub(crate) fn http(&self) -> Option<&Arc<Route>> {
        match self {
            Self::Http(route) => Some(route),
            Self::Layer4(_) => None,
        }
    }
}

impl ServedRules {
    /// Returns the route that has these rules.
    pub(crate) fn route(self, created: i64, attachments: Vec<Attachment>) -> ServedRoute {
        match self {
            Self::Http(rules) => ServedRoute::Http(Arc::new(Route { created, attachments, rules })),
            Self::Layer4(backends) => ServedRoute::Layer4(Arc::new(Layer4Route {
                created,
                attachments,
                backends,
                guards: Default::default(),
            })),
        }
    }

    fn len(&self) -> usize {
        match self {
            Self::Http(rules) => rules.len(),
            Self::Layer4(_) => 1,
        }
    }
}

impl Rules {
    fn new(served: ServedRules) -> Self {
        Self {
            served,
            rejected: Vec::new(),
            failed: Vec::new(),
            unresolved: Vec::new(),
            without_response_headers: Vec::new(),
            idle_part: None,
        }
    }

    /// Records the warnings about a rule's filters for [`Self::warning`], unless the rule is rejected.
    fn note_warnings(&mut self, rule: &RuleDraft<'_>) {
        if !rule.refusals.is_empty() {
            return;
        }
        let lists = || rule.backends.iter().map(|backend| &backend.filters[..]).chain([rule.filters]);
        if lists().any(filters::lacks_response_headers) {
            self.without_response_headers.push(rule.index);
        }
        if let Some(what) = lists().flatten().find_map(filters::idle_part) {
            self.idle_part.get_or_insert((rule.index, what));
        }
    }

    /// Returns a warning about the parts of the rules that are valid, but may not do what their author expects.
    pub(crate) fn warning(&self) -> Option<String> {
        let ignored = self.idle_part.as_ref().map(|(index, what)| format!("rule {index} {what}"));
        let place = match self.without_response_headers.as_slice() {
            [] => return ignored,
            [index] => format!("rule {index}"),
            indexes => format!("rules {}", Vec::from_iter(indexes.iter().map(usize::to_string)).join(", ")),
        };
        Some(
            Vec::from_iter(ignored.into_iter().chain([filters::response_headers_warning(&place)])).join("; "),
        )
    }

    /// Returns why no parent accepts the route, if all of its rules are rejected.
    pub(crate) fn refusal(&self) -> Option<Refusal> {
        let (_, first) = self.rejected.first()?;
        let all = self.rejected.len() == self.served.len();
        all.then(|| first.reason.because(format!("no rule can be served: {}", numbered(&self.rejected))))
    }
}

/// Lists refusals for a message, with the numbers of their rules. Only the first few are listed, to keep it readable.
pub(crate) fn numbered(refusals: &[(usize, Refusal)]) -> String {
    const FEW: usize = 8;
    let few = refusals.iter().take(FEW).map(|(index, refusal)| format!("rule {index}: {}", refusal.message));
    let more =
        refusals.len().checked_sub(FEW).filter(|more| *more > 0).map(|more| format!("and {more} more"));
    few.chain(more).collect::<Vec<_>>().join("; ")
}

/// Translates the rules of a route. They are the same for every parent.
pub(crate) fn translate(inputs: &Inputs<'_>, own_filters: &OwnFilters, route: &AnyRoute<'_>) -> Rules {
    let check = |pattern: &str| inputs.check_regex(pattern);
    let of_layer4 = |rules, unknown| layer4::translate(inputs, route, rules, unknown);
    let mut drafts = match route.object {
        RouteObject::GrpcRoute(route) => grpc::drafts(&check, &route.spec),
        RouteObject::HttpRoute(route) => http::drafts(&check, &route.spec),
        RouteObject::TcpRoute(object) => return of_layer4(&object.spec.rules, &object.spec.unknown),
        RouteObject::TlsRoute(object) => return of_layer4(&object.spec.rules, &object.spec.unknown),
        RouteObject::UdpRoute(object) => return of_layer4(&object.spec.rules, &object.spec.unknown),
    };
    let mut refused = drafts.iter_mut().filter(|draft| !draft.refusals.is_empty()).peekable();
    if refused.peek().is_some() && super::protected::is_protected(inputs, route) {
        refused.for_each(|draft| precedence::keep(inputs, route.object, draft));
    }
    let mut rules = Rules::new(ServedRules::Http(Vec::new()));
    let extensions = own::extensions(inputs, own_filters, &route.key.namespace);
    let served = drafts
        .into_iter()
        .map(|draft| draft.resolve(inputs, own_filters, &extensions, route, &mut rules))
        .collect();
    Rules { served: ServedRules::Http(served), ..rules }
}

/// Returns the rules of a route with their matches, but each responding with an error. If the route exceeds the quota of regular
/// expressions, each expression is cut to its literal beginning, which matches more but costs no more than its text.
pub(super) fn failing(inputs: &Inputs<'_>, route: &AnyRoute<'_>, refusal: &Refusal) -> ServedRules {
    let is_beyond = inputs.exceeds_expressions(route.kind.into(), route.key);
    let check = |pattern: &str| if is_beyond { Err(String::new()) } else { inputs.check_regex(pattern) };
    let drafts = match route.object {
        RouteObject::GrpcRoute(route) => grpc::drafts(&check, &route.spec),
        RouteObject::HttpRoute(route) => http::drafts(&check, &route.spec),
        _ => return ServedRules::Layer4(Vec::new()),
    };
    let rules = drafts.into_iter().map(|mut draft| {
        if !draft.refusals.is_empty() {
            precedence::keep(inputs, route.object, &mut draft);
        }
        RouteRule {
            index: draft.index,
            name: draft.name.cloned(),
            matches: if draft.matches.is_empty() { vec![RouteMatch::default()] } else { draft.matches },
            action: RuleAction::Fail(refusal.into()),
            guards: Guards::default(),
        }
    });
    ServedRules::Http(rules.collect())
}

/// Fails with the reason if a regular expression cannot be used.
type RegexCheck<'a> = &'a dyn Fn(&str) -> Result<(), String>;

/// A rule of a route that carries HTTP, with its matches parsed and the rest as the user wrote it.
struct RuleDraft<'a> {
    index: usize,
    name: Option<&'a String>,
    /// The rule's matches; empty matches everything. If `refusals` has an entry, they match at least what the user meant.
    matches: Vec<RouteMatch>,
    filters: &'a [HttpFilter],
    backends: &'a [HttpBackendRef],
    timeouts: Timeouts,
    retry: Option<Retry>,
    session_persistence: Option<&'a SessionPersistence>,
    /// Why the rule cannot be honored, as far as it is known.
    refusals: Vec<Refusal>,
}

impl RuleDraft<'_> {
    fn session_persistence(&mut self, route: &AnyRoute<'_>) -> Option<config::SessionPersistence> {
        // The name is preferred to the index, which changes when another rule is inserted before this one.
        let rule = self.name.cloned().unwrap_or_else(|| self.index.to_string());
        let rule = format!("{}/{}/{rule}", route.kind, route.key);
        let translated = session_persistence::translate(self.session_persistence?, &rule);
        translated.map_err(|refusal| self.refusals.push(refusal)).ok()
    }

    /// Resolves filters and backends. Adds what is wrong with the rule to `rules`.
    fn resolve(
        mut self,
        inputs: &Inputs<'_>,
        own_filters: &OwnFilters,
        extensions: &Extensions<'_>,
        route: &AnyRoute<'_>,
        rules: &mut Rules,
    ) -> RouteRule {
        if self.matches.is_empty() {
            self.matches.push(RouteMatch::default());
        }
        let of_filter = |reference: &ObjectReference| backend(inputs, route, reference, None, false);
        let mut unresolved = Vec::new();
        let mut filters = |draft: &mut Self, filters: &[HttpFilter], position| {
            let context = Context {
                position,
                route: route.kind,
                matches: &draft.matches,
                backend: &of_filter,
                extensions,
            };
            let translated = filters::translate(filters, &context);
            draft.refusals.extend(translated.refusals);
            unresolved.extend(translated.unresolved);
            translated.filters
        };
        let (wanted_filters, wanted_backends) = (self.filters, self.backends);
        let rule_filters = filters(&mut self, wanted_filters, Position::Rule);
        if rule_filters.iter().any(|filter| matches!(filter, Filter::RequestRedirect(_)))
            && !self.backends.is_empty()
        {
            let message = "a RequestRedirect cannot have backendRefs: remove one of the two";
            self.refusals.push(Reason::UnsupportedValue.because(message));
        }
        let required =
            filters::required::of_rule(inputs, &route.key.namespace, wanted_filters, &mut self.refusals);
        let session_persistence = self.session_persistence(route);
        let mut backends = Vec::with_capacity(wanted_backends.len());
        for wanted in wanted_backends {
            http::unknown(&mut self.refusals, &wanted.unknown);
            let (of_backend, others) =
                BackendFilter::split(inputs, own_filters, &route.key.namespace, &wanted.filters);
            let filters = filters(&mut self, &others, Position::Backend);
            let (target, protocol) = match backend(inputs, route, &wanted.reference, of_backend, true) {
                Ok((key, protocol)) => (Target::Backend(key), protocol),
                Err(refusal) => {
                    let target = unresolved_target(inputs, route, &wanted.reference, &refusal);
                    rules.unresolved.push((self.index, refusal));
                    (target, AppProtocol::default())
                }
            };
            let (weight, session_persistence) = (wanted.weight.unwrap_or(1), session_persistence.clone());
            let mut reference = BackendRef { target, protocol, weight, filters, session_persistence };
            of_backend.inspect(|filter| filter.apply(&mut reference, route.kind));
            backends.push(reference);
        }
        self.refusals.extend(own::check_order(&rule_filters, &backends).err());
        self.refusals.extend(matches_own_identity(&self.matches, &rule_filters, &backends));
        rules.note_warnings(&self);
        let action = match self.refusals.first() {
            Some(refusal) => {
                let written =
                    wanted_filters.iter().chain(wanted_backends.iter().flat_map(|backend| &backend.filters));
                rules.failed.push(FailedRule::new(self.index, &rule_filters, &backends).with_written(
                    inputs,
                    &route.key.namespace,
                    written,
                ));
                RuleAction::Fail(refusal.into())
            }
            None => RuleAction::Forward {
                filters: rule_filters,
                backends,
                timeouts: self.timeouts,
                retry: self.retry,
            },
        };
        let (references, own): (Vec<_>, Vec<_>) =
            self.refusals.into_iter().partition(|refusal| refusal.reason.is_of_a_reference());
        rules
            .unresolved
            .extend(references.into_iter().chain(unresolved).map(|refusal| (self.index, refusal)));
        rules.rejected.extend(own.into_iter().next().map(|refusal| (self.index, refusal)));
        RouteRule {
            index: self.index,
            name: self.name.cloned(),
            matches: self.matches,
            action,
            guards: Guards { required, ..Guards::default() },
        }
    }
}

/// Returns where the requests go for a backendRef that cannot be followed: usually to an error. For an Ingress that is served
/// with its annotations, a missing Service or port is instead a backend without endpoints, as in ingress-nginx.
fn unresolved_target(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    reference: &ObjectReference,
    refusal: &Refusal,
) -> Target {
    let is_annotated = inputs.settings.annotations.is_some() && route.key.is_converted();
    match reference.port {
        Some(port)
            if is_annotated
                && refusal.reason == Reason::BackendNotFound
                && reference.kind == Kind::Service =>
        {
            let namespace = reference.namespace.as_deref().unwrap_or(&route.key.namespace);
            Target::Backend(BackendKey::of_service(ObjectKey::new(namespace, reference.name.as_str()), port))
        }
        _ => Target::Invalid(Fault::from(refusal)),
    }
}

/// Refuses a rule that matches a header which its own filters verify only afterwards.
fn matches_own_identity(
    matches: &[RouteMatch],
    of_rule: &[Filter],
    backends: &[BackendRef],
) -> Option<Refusal> {
    let filters = of_rule.iter().chain(backends.iter().flat_map(|backend| &backend.filters));
    let mut matched = matches.iter().flat_map(|wanted| &wanted.headers).map(|header| &header.name);
    let name = matched.find(|name| filters.clone().any(|filter| filter.vouches_for(name)))?;
    Some(Reason::UnsupportedValue.because(format!(
        "the match reads the client's own header `{name}`, because the rule's filter writes it only afterwards: move the filter \
         to the listener"
    )))
}

/// Follows a reference of a rule. Only a backendRef that a user wrote, and not a filter or an Ingress, can name an InferencePool.
fn backend(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    reference: &ObjectReference,
    filter: Option<&BackendFilter>,
    is_backend_ref: bool,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    let from = Referrer { kind: route.kind.into(), namespace: &route.key.namespace };
    let (key, protocol) = if is_backend_ref && !route.key.is_converted() && pools::is_named(reference) {
        policy::backend::with_protocol(inputs, pools::resolve(inputs, from, reference)?)
    } else {
        policy::backend::resolve_filtered(
            inputs,
            from,
            reference,
            filter.and_then(|filter| filter.tls.as_ref()),
        )?
    };
    Ok((key, if route.kind == RouteKind::Grpc { AppProtocol::H2c } else { protocol }))
}
