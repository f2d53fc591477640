//! Decides by kinds and keys whether a document that is not understood could have protected requests.

use std::cell::OnceCell;

use postern_config::{ObjectKey, RouteKind};
use serde_json::Value;

use super::policies::may_have_tls;
use super::{Keys, Unread, bodies, caches, ingresses, models};
use crate::ingress::is_below;
use crate::kinds::{AnyDescendant, AnyRoute, Kind, ObjectSet};
use crate::relations::{GUARD_KEYS, GUARD_KINDS, Protection, Relations};

/// The keys and types of the filters that can refuse a request or require TLS.
const GUARD_FILTERS: &[&str] = &["ExtensionRef", "ExternalAuth", "extensionRef", "externalAuth", "scheme"];
/// The keys of the checks in AccessPolicies and RateLimitPolicies.
const CHECKS: &[&str] =
    &["addresses", "authentication", "authorization", "concurrent", "csrf", "external", "per"];
/// The keys of optional fields that protect requests, such as a Gateway's `tls.frontend`. If a stray `---` cuts such a field off,
/// the rest of the object is still valid.
const OPTIONAL: &[&str] = &[
    "claims",
    "clientAddress",
    "frontend",
    "ingressClassName",
    "options",
    "parametersRef",
    "unverifiedTLS",
    "validation",
    "verify",
];

/// Determines which requests are protected, from the valid objects and the placeholders for invalid policies.
pub(super) struct Protected<'a> {
    objects: &'a ObjectSet,
    /// The policies that refuse requests or bodies, or keep responses out of a cache.
    guards: Vec<AnyDescendant<'a>>,
    has_guarding_route: OnceCell<bool>,
}

impl<'a> Protected<'a> {
    pub(super) fn new(objects: &'a ObjectSet) -> Self {
        let is_guard = |policy: &AnyDescendant<'_>| {
            let protection = objects.relations(policy.kind, policy.key).protection;
            matches!(protection, Some(Protection::Guard | Protection::Audit | Protection::Restriction))
        };
        Self {
            objects,
            guards: objects.descendants().filter(is_guard).collect(),
            has_guarding_route: OnceCell::new(),
        }
    }

    /// Returns whether ignoring an invalid document could let a request through that the document would
    /// have refused or protected.
    pub(super) fn depends_on(&self, unread: &Unread) -> bool {
        let has = |names: &[&str]| unread.keys.has_any(names);
        // Helm values and patches have the same keys as objects, but lack top-level fields such as `kind` and `metadata`.
        let is_object =
            ["apiVersion", "kind", "metadata", "spec"].iter().filter(|key| has(&[key])).count() > 1;
        let may_be = |kind: Kind, has_its_keys: bool| match unread.kind {
            Some(known) => known == kind,
            None => is_object && (has_its_keys || unread.keys.declares(kind)),
        };
        let (is_policy, has_ingresses) =
            (has(&["targetRefs", "targetSelectors"]), !self.objects.ingresses.is_empty());
        let is_route = RouteKind::ALL.iter().any(|kind| may_be((*kind).into(), has(&["parentRefs"])));
        let is_ingress =
            !unread.ignores_ingresses && may_be(Kind::Ingress, has(&["defaultBackend", "pathType"]));

        GUARD_KINDS.iter().any(|kind| may_be(*kind, is_policy && has(CHECKS))) && !unread.only_audits()
            || may_be(Kind::BackendTlsPolicy, is_policy && has(&["validation"]))
            || may_be(Kind::BackendPolicy, is_policy) && may_have_tls(unread)
            || may_be(Kind::TrafficPolicy, is_policy)
                && (bodies::may_restrict(unread) || models::may_be_set(unread) || caches::may_exempt(unread, self.objects))
            || is_route && self.needs_route(unread)
            || may_be(Kind::ListenerSet, has(&["parentRef"])) && (self.may_be_target(unread) || self.needs_listener_set(unread))
            || is_ingress && ingresses::may_be_protected(unread, self.objects)
            || may_be(Kind::GatewayClass, has(&["controllerName"])) && self.needs_class(unread)
            || may_be(Kind::Namespace, has(&["labels"]) && !has(&["spec"])) && self.needs_namespace(unread.name())
            // If an IngressClass, Gateway or ConfigMap is left out, Ingresses are still served, but without its settings.
            || has_ingresses && may_be(Kind::IngressClass, has(&["controller"]) && has(&["apiGroup"]))
            || has_ingresses && may_be(Kind::Gateway, has(&["gatewayClassName"]))
            || has_ingresses && may_be(Kind::ConfigMap, true) && has(GUARD_KEYS)
            || unread.fragment_of.is_some() && has(OPTIONAL)
    }

    fn needs_route(&self, route: &Unread) -> bool {
        // A route without `parentRefs` gets no requests. Only a policy that targets the route suggests that the field was lost.
        if route.value["spec"].is_object()
            && !route.has_stray_in("spec")
            && !route.keys.has_any(&["parentRefs"])
        {
            return route.name().is_some() && self.may_be_target(route);
        }
        self.may_refuse_by_itself(route) || self.may_be_target(route) || self.may_be_exempt(route)
    }

    fn may_refuse_by_itself(&self, route: &Unread) -> bool {
        let spec = &route.value["spec"];

        // If the route shows no backend or redirect, its filters may be lost. Assume that one of them refuses requests if any
        // other route or HTTPFilter does.
        let is_blank =
            !route.keys.has_any(&["backendRefs", "statusCode"]) || route.is_garbled("spec.rules.filters");
        let has_guarding_route = || {
            self.objects
                .own_filters
                .keys()
                .any(|key| self.objects.relations(Kind::OwnFilter, key).protection.is_some())
                || self.objects.routes().any(|other| has_own_guard(&other))
        };
        route.keys.has_any(GUARD_FILTERS)
            || route.keys.has_blocking_rule()
            || has_blocking_rule(spec)
            || route.has_stray_in("spec.rules.filters.requestRedirect")
            || is_blank && *self.has_guarding_route.get_or_init(has_guarding_route)
    }

    /// Returns whether a protecting policy could target an invalid route or ListenerSet. If an error hides the object's name, it
    /// may be any target that a policy names and that does not exist.
    fn may_be_target(&self, unread: &Unread) -> bool {
        if let (Some(kind), Some(namespace), Some(name)) = (unread.kind, unread.namespace(), unread.name()) {
            return self.guards.iter().any(|guard| guard.may_target(kind, &ObjectKey::new(namespace, name)));
        }
        self.guards.iter().any(|guard| {
            let mut named = guard.target_refs.iter().filter(|it| it.kind != Kind::Gateway && !it.is_class());
            guard.target_selectors.iter().any(|selector| selector.kind != Kind::Gateway)
                || named.any(|target| {
                    Kind::find(&target.kind)
                        .and_then(|kind| {
                            self.objects.get(kind, &ObjectKey::new(&guard.key.namespace, &target.name))
                        })
                        .is_none()
                        || unread.fragment_of.as_ref() == Some(&target.name)
                })
        })
    }

    /// Returns whether the `exempt` list of an AccessPolicy may name a host of an invalid route. If the route were ignored, that
    /// host's requests would reach a less specific route, and skip the policy's checks there.
    fn may_be_exempt(&self, route: &Unread) -> bool {
        let own = route.kind.and(route.hostnames());
        let exemptions = self.objects.access_policies.values().flat_map(|policy| &policy.spec.exempt);
        exemptions.flat_map(|exemption| &exemption.hostnames).any(|host| match &own {
            Some(own) => own.iter().any(|own| own == host || is_below(own, host)),
            None => !self.objects.routes().any(|other| other.hostnames.contains(host)),
        })
    }

    fn has_protected_route(&self, is_wanted: impl FnMut(&AnyRoute<'_>) -> bool) -> bool {
        self.objects.routes().filter(is_wanted).any(|route| {
            self.guards.iter().any(|guard| guard.may_target(route.kind.into(), route.key))
                || has_own_guard(&route)
        })
    }

    /// Returns whether an invalid ListenerSet checks clients, or a protected route attaches to it.
    fn needs_listener_set(&self, set: &Unread) -> bool {
        set.keys.names().any(|key| GUARD_FILTERS.contains(&key) || key.starts_with("postern.dev/client-"))
            || self.has_protected_route(|route| {
                let mut parents = route.parent_refs.iter().filter(|parent| parent.kind == Kind::ListenerSet);
                parents.any(|parent| set.name().is_none_or(|name| parent.name == name))
            })
    }

    /// Returns whether the parameters of an invalid GatewayClass may decide which client address access checks see. That matters
    /// because Gateways from files are served even without their class.
    fn needs_class(&self, class: &Unread) -> bool {
        let ObjectSet { gateways, ingresses, parameters, invalid, .. } = self.objects;
        let controller = class.value["spec"]["controllerName"]
            .as_str()
            .filter(|_| !class.doubts("spec.controllerName", &[]));
        let is_used =
            gateways.values().any(|it| class.name().is_none_or(|name| it.spec.gateway_class_name == name))
                || !ingresses.is_empty() && controller.is_none_or(|name| name.starts_with("postern.dev/"));
        let has_address_source = parameters.values().any(|it| it.has_address_source())
            || invalid.keys().any(|(kind, _)| *kind == Kind::Parameters)
            || class.keys.has_any(&["PosternParameters"]);
        is_used && has_address_source && !(self.guards.is_empty() && ingresses.is_empty())
    }

    /// Returns whether a protected route may attach to a listener only through the labels of the Namespace `name`. With `None`,
    /// the name is unknown, so every Namespace that is not defined counts.
    fn needs_namespace(&self, name: Option<&str>) -> bool {
        let ObjectSet { gateways, listener_sets, namespaces, .. } = self.objects;
        let own = gateways.values().flat_map(|gateway| &gateway.spec.listeners);
        let listeners = own.chain(listener_sets.values().flat_map(|set| &set.spec.listeners));
        listeners
            .flat_map(|it| &it.allowed_routes)
            .flat_map(|it| &it.namespaces)
            .any(|from| from.selector.is_some())
            && self.has_protected_route(|route| match name {
                Some(name) => route.key.namespace == name,
                None => !namespaces.contains_key(&ObjectKey::new("", &route.key.namespace)),
            })
    }
}

/// Returns whether a route has a filter that can refuse requests, a redirect to HTTPS, or a rule that blocks its matches by
/// forwarding them nowhere. Unknown fields are judged by their keys.
pub fn has_own_guard(route: &AnyRoute<'_>) -> bool {
    let relations = Relations::of_route(route);
    let keys = || Keys::of_value(&serde_json::to_value(route.object).unwrap_or_default()["spec"]);
    relations.protection.is_some() || relations.has_unknown_fields && keys().has_any(GUARD_FILTERS)
}

fn has_blocking_rule(spec: &Value) -> bool {
    let mut rules = spec["rules"].as_array().into_iter().flatten();
    rules.any(|rule| {
        let keys = Keys::of_value(rule);
        let forwards =
            keys.has_any(&["backendRefs"]) && !rule["backendRefs"].as_array().is_some_and(Vec::is_empty);
        !forwards && !keys.has_any(&["requestRedirect"])
    })
}
