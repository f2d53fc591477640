//! Decides whether a document that is not understood could have protected requests.

use std::cell::OnceCell;

use postern_config::ObjectKey;

use super::ingresses::{Lost, Remaining, has_guard_annotation};
use super::policies::{GUARD_KINDS, TLS_WORDS};
use super::{Unread, Words, bodies, caches};
use crate::kinds::{AnyDescendant, AnyRoute, DescendantObject, ObjectSet, Role};
use crate::types::Listener;

/// The filters that can refuse a request.
const GUARD_FILTERS: &[&str] = &["externalAuth", "extensionRef"];

/// The valid objects, and the stand-ins for policies.
pub(super) struct Protected<'a> {
    objects: &'a ObjectSet,
    guards: Vec<AnyDescendant<'a>>,
    /// Whether any route refuses requests by itself, or has a filter for that.
    has_guarding_route: OnceCell<bool>,
    has_unread_parameters: bool,
    remaining: OnceCell<Remaining>,
}

impl<'a> Protected<'a> {
    pub(super) fn new(objects: &'a ObjectSet) -> Self {
        Self {
            objects,
            has_guarding_route: OnceCell::new(),
            has_unread_parameters: false,
            remaining: OnceCell::new(),
            guards: objects.descendants().filter(|policy| GUARD_KINDS.contains(&policy.kind)).collect(),
        }
    }

    /// Takes into account all documents of the same files that are not understood.
    pub(super) fn beside(self, documents: &[&Unread]) -> Self {
        let has_unread_parameters = documents.iter().any(|unread| match unread.kind {
            Some(kind) => kind.kind == "PosternParameters",
            None => unread.words.has_any(&["PosternParameters", "dataPlane"]),
        });
        Self { has_unread_parameters, ..self }
    }

    /// Returns whether requests could get past a guard if a document other than a policy were left out.
    pub(super) fn depends_on(&self, unread: &Unread) -> bool {
        let (words, name) = (&unread.words, unread.name());
        let Some(kind) = unread.kind else { return self.depends_on_text(unread) };
        let is_target = || match unread.namespace().zip(name) {
            Some((namespace, name)) => self.is_target(kind.kind, &ObjectKey::new(namespace, name)),
            None => self.may_be_target(None),
        };
        match kind.role {
            Role::Route => {
                refuses_by_itself(words)
                    || is_target()
                    || self.may_have_lost_guard(unread)
                    || self.is_restricted(unread)
            }
            Role::ListenerSet => {
                words.has_any(GUARD_FILTERS) || is_target() || self.needs_listener_set(words, name)
            }
            Role::Ingress if unread.ignores_ingresses => false,
            Role::Ingress => {
                has_guard_annotation(words)
                    || self.exposes_hosts(unread)
                    || unread.is_garbled("spec")
                    || !unread.value["metadata"].is_object()
                    || unread.is_garbled("metadata.annotations")
            }
            // Files can leave a class out. Its Gateways would run without its parameters, which say who the client is.
            Role::Class => {
                self.has_guards()
                    && (words.has_any(&["parametersRef"]) || self.may_have_lost_parameters(name))
            }
            // Ingresses whose class is missing get another Gateway, which lacks the policies and settings of their own.
            _ if kind.kind == "IngressClass" => !self.objects.ingresses.is_empty(),
            _ => kind.kind == "Namespace" && self.needs_namespace(name),
        }
    }

    /// Does the same for a document of which only the words are known.
    fn depends_on_text(&self, unread @ Unread { words, is_fragment, .. }: &Unread) -> bool {
        let is_policy = words.has_any(&["targetRefs", "targetSelectors"]);
        let checks = ["addresses", "csrf", "authentication", "authorization", "external", "concurrent"];
        let is_route = words.has_exactly("parentRefs")
            || !is_policy && words.has_any(&["HTTPRoute", "GRPCRoute", "TLSRoute"]);
        let is_set = words.has_exactly("parentRef listeners")
            || !is_policy
                && !is_route
                && words.has_any(&["ListenerSet"])
                && !words.has_exactly("gatewayClassName");
        let is_ingress_class =
            words.has_exactly("IngressClass") || words.has_exactly("controller parameters apiGroup");
        words.has_any(GUARD_KINDS)
            || words.has_any(GUARD_FILTERS)
            || is_policy && (words.has_any(&checks) || words.has_exactly("requests per name") && !words.has_exactly("Service"))
            || is_route && words.has_any(&["rules"]) && refuses_by_itself(words)
            || is_route && self.may_have_lost_guard(unread)
            || (is_route || is_set) && self.may_be_target(is_fragment.then_some(words))
            || is_set && self.needs_listener_set(words, None)
            || words.has_exactly("ingress kubernetes") && has_guard_annotation(words) && !self.objects.ingresses.is_empty()
            || words.has_exactly("ConfigMap ingress nginx controller") && has_guard_annotation(words) && !self.objects.ingresses.is_empty()
            || self.exposes_hosts(unread)
            || *is_fragment && words.has_exactly("Ingress ingressClassName") && !self.objects.ingress_classes.is_empty()
            || is_ingress_class && !self.objects.ingresses.is_empty()
            || words.has_exactly("controllerName parametersRef") && self.has_guards()
            || words.has_exactly("GatewayClass") && self.has_guards() && self.may_have_lost_parameters(None)
            || !words.has_exactly("spec") && words.has_exactly("labels") && self.needs_namespace(None)
            // The first part of such an object is valid by itself, and is served without these settings.
            || *is_fragment && words.has_any(&["frontend", "subjectAltNames", "options", "claims", "parametersRef", "clientAddress", "unverifiedTLS"])
            || *is_fragment && words.has_exactly("HTTPFilter") && words.has_any(TLS_WORDS)
    }

    /// Returns whether a route no longer shows what it does with requests, among routes that have guards of their own.
    fn may_have_lost_guard(&self, route: &Unread) -> bool {
        let has_action =
            route.words.has_any(&["backendRefs", "statusCode", "replaceFullPath", "replacePrefixMatch"]);
        (!has_action || route.is_garbled("spec.rules.filters"))
            && *self.has_guarding_route.get_or_init(|| {
                self.objects.own_filters.values().any(|filter| filter.spec.claims.is_some())
                    || self.objects.routes().any(|other| has_own_guard(&other))
            })
    }

    /// Returns whether a class may have Gateways, and could have referred to a source of client addresses. `None` stands for any name.
    ///
    /// Its controller does not matter: any class can be adopted, and Gateways are served when their class is left out.
    fn may_have_lost_parameters(&self, class: Option<&str>) -> bool {
        let ObjectSet { gateways, ingresses, parameters, .. } = self.objects;
        let mut used = gateways.values().map(|gateway| &gateway.spec.gateway_class_name);
        // Ingresses can get their Gateway later.
        (!ingresses.is_empty() || used.any(|used| class.is_none_or(|name| used == name)))
            && (self.has_unread_parameters
                || parameters.values().any(|candidate| candidate.has_address_source()))
    }

    /// Returns whether a document may be an Ingress whose requests had any protection.
    pub(super) fn may_be_protected_ingress(&self, unread: &Unread) -> bool {
        may_be_ingress(unread) && self.remaining().has_protection(&Lost::of_unread(unread))
    }

    /// Returns whether a document may be an Ingress whose requests another object would serve with less protection.
    fn exposes_hosts(&self, unread: &Unread) -> bool {
        may_be_ingress(unread) && self.remaining().exposes(&Lost::of_unread(unread))
    }

    fn remaining(&self) -> &Remaining {
        self.remaining.get_or_init(|| Remaining::new(self.objects))
    }

    /// Returns whether a TrafficPolicy restricts the bodies of a route, or exempts it from a cache.
    fn is_restricted(&self, route: &Unread) -> bool {
        let (Some(kind), Some(namespace), Some(name)) = (route.kind, route.namespace(), route.name()) else {
            return false;
        };
        let restricts = |policy: &AnyDescendant<'_>| match policy.object {
            DescendantObject::TrafficPolicy(traffic) => {
                bodies::restricts(&traffic.spec) || caches::is_off(&traffic.spec)
            }
            _ => false,
        };
        let key = ObjectKey::new(namespace, name);
        self.objects.descendants().filter(restricts).any(|policy| targets(&policy, kind.kind, &key))
    }

    fn has_guards(&self) -> bool {
        !self.guards.is_empty()
            || !self.objects.backend_policies.is_empty()
            || !self.objects.ingresses.is_empty()
    }

    fn is_target(&self, kind: &str, key: &ObjectKey) -> bool {
        self.guards.iter().any(|guard| targets(guard, kind, key))
    }

    /// Returns whether a guard could target a route or ListenerSet whose name is not known. If it is a `fragment`, its first
    /// part may be loaded.
    fn may_be_target(&self, fragment: Option<&Words>) -> bool {
        self.guards.iter().any(|guard| {
            let mut named = guard.target_refs.iter().filter(|target| target.kind != "Gateway");
            guard.target_selectors.iter().any(|selector| selector.kind != "Gateway")
                || named.any(|target| {
                    let key = ObjectKey::new(&guard.key.namespace, &target.name);
                    self.objects.get(&target.kind, &key).is_none()
                        || fragment.is_some_and(|words| words.has_exactly(&target.name))
                })
        })
    }

    fn is_protected(&self, route: &AnyRoute<'_>) -> bool {
        self.is_target(route.kind.as_str(), route.key) || has_own_guard(route)
    }

    /// Returns whether a ListenerSet validates clients, or a protected route attaches to it. `None` stands for any name.
    fn needs_listener_set(&self, words: &Words, name: Option<&str>) -> bool {
        let is_attached = |route: &AnyRoute<'_>| {
            let mut sets = route.parent_refs.iter().filter(|parent| parent.kind == "ListenerSet");
            sets.any(|set| name.is_none_or(|name| set.name == name))
        };
        words.has_exactly("client")
            || self.objects.routes().filter(is_attached).any(|route| self.is_protected(&route))
    }

    /// Returns whether a protected route may need the labels of a Namespace to attach. `None` stands for any missing Namespace.
    fn needs_namespace(&self, name: Option<&str>) -> bool {
        let ObjectSet { gateways, listener_sets, namespaces, .. } = self.objects;
        let selects = |listener: &Listener| {
            listener
                .allowed_routes
                .iter()
                .flat_map(|allowed| &allowed.namespaces)
                .any(|from| from.selector.is_some())
        };
        let is_there = |route: &AnyRoute<'_>| match name {
            Some(name) => route.key.namespace == name,
            None => !namespaces.contains_key(&ObjectKey::new("", &route.key.namespace)),
        };
        let own = gateways.values().flat_map(|gateway| &gateway.spec.listeners);
        own.chain(listener_sets.values().flat_map(|set| &set.spec.listeners)).any(selects)
            && self.objects.routes().filter(is_there).any(|route| self.is_protected(&route))
    }
}

fn may_be_ingress(Unread { kind, words, ignores_ingresses, .. }: &Unread) -> bool {
    let resembles = || {
        // Helm values and patches have the fields of an Ingress, but not those of every object. An error may hide one.
        let parts = ["apiVersion", "kind", "metadata", "spec"];
        parts.iter().filter(|part| words.count(part) == 0).count() <= 1
            && ["Ingress rules", "networking defaultBackend", "networking ingressClassName", "paths pathType"]
                .iter()
                .any(|text| words.has_exactly(text))
    };
    !ignores_ingresses && kind.map_or_else(resembles, |kind| kind.role == Role::Ingress)
}

/// Returns whether a policy names an object, or selects objects of its kind. The labels of a broken object prove nothing.
fn targets(policy: &AnyDescendant<'_>, kind: &str, key: &ObjectKey) -> bool {
    policy.key.namespace == key.namespace
        && (policy.target_refs.iter().any(|target| target.kind == kind && target.name == key.name)
            || policy.target_selectors.iter().any(|selector| selector.kind == kind))
}

/// Returns the paths of the invalid hosts of an Ingress with a guard. An API server would reject it, and translation would only
/// leave those hosts to other Ingresses.
pub(crate) fn invalid_guarded_hosts(ingress: &serde_json::Value) -> Vec<String> {
    let is_invalid =
        |host: &str| !host.is_empty() && host.to_lowercase().parse::<postern_config::Hostname>().is_err();
    let rules = ingress["spec"]["rules"].as_array().into_iter().flatten().enumerate();
    let invalid = rules.filter(|(_, rule)| {
        rule["host"].as_str().is_some_and(is_invalid)
            && has_guard_annotation(&Words::of_value(&ingress["metadata"]["annotations"]))
    });
    invalid.map(|(index, _)| format!("spec.rules[{index}].host")).collect()
}

/// Returns whether a document of which only the words are known could have turned on TLS for a backend.
pub(super) fn may_have_backend_tls(Unread { words, is_fragment, .. }: &Unread) -> bool {
    let is_policy = words.has_any(&["BackendPolicy", "targetRefs", "targetSelectors"]);
    words.has_any(&["BackendTLSPolicy"])
        || (is_policy || *is_fragment && words.has_any(&["XBackend"]))
            && (words.has_any(TLS_WORDS) || words.has_any(&["validation"]))
}

/// Returns whether a route has a filter that can refuse requests, a redirect to HTTPS, or a rule that blocks its matches by
/// forwarding them nowhere.
pub fn has_own_guard(route: &AnyRoute<'_>) -> bool {
    let spec = &serde_json::to_value(route.object).unwrap_or_default()["spec"];
    let mut words = Words::of_value(spec);
    // The result must not depend on whether an API server has filled in the default match.
    let rules = spec["rules"].as_array().into_iter().flatten();
    rules.filter(|rule| rule["matches"].is_null()).for_each(|_| words.add("matches"));
    refuses_by_itself(&words)
}

/// Does the same with the words of a route.
fn refuses_by_itself(words: &Words) -> bool {
    // A redirect has its name twice: as its type, and as its field.
    let redirects = words.count("requestRedirect").div_ceil(2);
    let mirrors = words.count("requestMirror").div_ceil(2);
    words.has_any(GUARD_FILTERS)
        || redirects > 0 && words.has_any(&["scheme"])
        || words.count("matches") + mirrors > words.count("backendRefs") + redirects
}
