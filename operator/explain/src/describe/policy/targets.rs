//! Finds in the objects what a configuration does not say: at which level a policy is attached, and which rules use an
//! HTTPFilter.

use std::collections::BTreeSet;

use postern_config::{
    BackendKey, BackendKind, ListenerParts, ObjectKey, PolicyLevel, PolicyName, RouteKind, RouteName,
    Transport,
};
use postern_translate::api::{HttpFilter, PolicyTargetReference, TargetSelector};
use postern_translate::kinds::Kind;
use postern_translate::{listener_set_of, selects};
use serde_json::{Value, json};

use super::{Level, Policies};

/// A BackendPolicy that covers a backend.
pub(super) struct Covering {
    pub(super) name: PolicyName,
    pub(super) level: Level,
    pub(super) spec: Value,
}

/// An object, or a section of it.
type Target<'t> = (Kind, &'t ObjectKey, Option<&'t str>);

impl Policies<'_> {
    /// Returns the level of each entry that a listener has in `Config::listener_policies`, where empty levels are left out.
    pub(super) fn listener_levels(&self, listener: &str) -> Vec<Level> {
        let Some(levels) = self.config.listener_policies.get(listener) else { return Vec::new() };
        let (set, _) = parent_of(listener);
        let mut possible = vec![(Level::Gateway, (Kind::Gateway, self.gateway, None))];
        possible.extend(set.iter().map(|set| (Level::ListenerSet, (Kind::ListenerSet, set, None))));
        let mut possible = possible.into_iter();
        let level = |names: &PolicyLevel| {
            if names
                .iter()
                .any(|name| self.config.traffic_policies.get(name).is_some_and(|it| it.is_of_class))
            {
                return Level::GatewayClass;
            }
            let is_targeted = |target| {
                let mut keys = names.iter().filter_map(|name| name.parse().ok());
                keys.all(|key| self.targets(Kind::TrafficPolicy, &key, target))
            };
            possible.find(|(_, target)| is_targeted(*target)).map_or(Level::Listener, |(level, _)| level)
        };
        levels.iter().map(level).collect()
    }

    /// Returns the BackendPolicies that target a backend or its port.
    pub(super) fn backend_policies(&self, backend: &BackendKey) -> Vec<Covering> {
        let (kind, object, port) = (Kind::from(backend.kind), &backend.object, self.port_sections(backend));
        let policies =
            self.objects.backend_policies.iter().filter(|(key, _)| key.namespace == object.namespace);
        let covering = policies.filter_map(|(key, policy)| {
            let targets = |section| self.targets(Kind::BackendPolicy, key, (kind, object, section));
            let of_port = port.iter().any(|it| targets(Some(it.as_str()))).then_some(Level::Port);
            let level = of_port.or_else(|| targets(None).then_some(Level::Backend))?;
            Some(Covering { name: key.to_string(), level, spec: json!(policy.spec) })
        });
        covering.collect()
    }

    /// Returns the HTTPFilters that the requests of a listener pass, and those of a rule and its backendRefs.
    pub(super) fn filters(&self, listener: &str, rule: Option<(&RouteName, usize)>) -> BTreeSet<String> {
        let objects = self.objects;
        let (set, section) = parent_of(listener);
        let listeners = match &set {
            Some(set) => objects.listener_sets.get(set).map(|it| &it.spec.listeners),
            None => objects.gateways.get(self.gateway).map(|it| &it.spec.listeners),
        };
        let listener = listeners.into_iter().flatten().find(|it| it.name == section);
        let filters = listener.and_then(|it| it.filters.as_ref()).into_iter().flat_map(|it| &it.requests);
        let namespace = &set.as_ref().unwrap_or(self.gateway).namespace;
        let mut names = BTreeSet::from_iter(filters.filter_map(|it| own_filter(namespace, it)));
        let Some((RouteName { key, kind }, index)) = rule else { return names };
        let rule = match kind {
            RouteKind::Grpc => objects.grpc_routes.get(key).and_then(|route| {
                route.spec.rules.get(index).map(|rule| (&rule.filters, &rule.backend_refs))
            }),
            _ => objects.http_routes.get(key).and_then(|route| {
                route.spec.rules.get(index).map(|rule| (&rule.filters, &rule.backend_refs))
            }),
        };
        if let Some((filters, backends)) = rule {
            let filters = filters.iter().chain(backends.iter().flat_map(|it| &it.filters));
            names.extend(filters.filter_map(|it| own_filter(&key.namespace, it)));
        }
        names
    }

    /// Returns whether a policy names or selects exactly this target.
    fn targets(&self, policy_kind: Kind, policy: &ObjectKey, (kind, key, section): Target<'_>) -> bool {
        let Some(found) = self.objects.descendant(policy_kind, policy) else { return false };
        let names =
            |it: &PolicyTargetReference| it.kind == kind && it.name == key.name && it.section() == section;
        let selects = |selector: &TargetSelector| {
            section.is_none()
                && self.objects.get(kind, key).is_some_and(|it| selects(selector, kind, it.metadata()))
        };
        policy.namespace == key.namespace
            && (found.target_refs.iter().any(names) || found.target_selectors.iter().any(selects))
    }

    /// Returns the section names that stand for the port of a backend: its name, and its number unless that is the name of a
    /// port.
    fn port_sections(&self, BackendKey { kind, object, port, .. }: &BackendKey) -> Vec<String> {
        let ports = match kind {
            BackendKind::Service => {
                self.objects.services.get(object).and_then(|it| it.spec.as_ref()?.ports.as_ref())
            }
            BackendKind::ServiceImport => self.objects.service_imports.get(object).map(|it| &it.spec.ports),
            BackendKind::XBackend | BackendKind::InferencePool => None,
        };
        let Some(ports) = ports else { return Vec::new() };
        let number = Some(port.number.to_string())
            .filter(|it| ports.iter().all(|port| port.name.as_ref() != Some(it)));
        let protocol = if port.transport == Transport::Udp { "UDP" } else { "TCP" };
        let mut ports = ports.iter().filter(|it| it.protocol.as_deref().unwrap_or("TCP") == protocol);
        let name = ports.find(|it| it.port == i32::from(port.number)).and_then(|it| it.name.clone());
        name.into_iter().chain(number).collect()
    }
}

/// Returns the ListenerSet of a listener, if it is from one, and its name there or in the Gateway.
fn parent_of(listener: &str) -> (Option<ObjectKey>, &str) {
    let parts = ListenerParts::of(listener);
    (listener_set_of(&parts.origin.to_owned()), parts.section())
}

/// Returns the HTTPFilter that a filter in this namespace refers to.
fn own_filter(namespace: &str, filter: &HttpFilter) -> Option<String> {
    let reference = json!(filter.extension_ref.as_ref()?);
    let is_ours = reference["group"] == Kind::OwnFilter.group() && reference["kind"] == Kind::OwnFilter;
    Some(format!("{namespace}/{}", reference["name"].as_str().filter(|_| is_ours)?))
}
