//! Lists the rules of a Gateway with everything that policies do to them.

use std::collections::BTreeSet;

use postern_config::{
    BackendKey, Filter, Layer4Route, ListenerName, Protocol, RouteName, RouteRule, TrafficField,
};
use serde::Serialize;

use super::access::Access;
use super::limits::{self, CoveringLimit};
use super::{Policies, Setting};
use crate::describe;

/// A rule on the listeners where its settings are equal. Without a route, it stands for the requests that match no rule.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    /// The Gateway, as `namespace/name`.
    pub gateway: String,
    /// The listeners on which the rule has these settings.
    pub listeners: Vec<ListenerName>,
    /// The route of the rule; absent for the requests that match no rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub route: Option<RouteName>,
    /// The index of the rule; absent for a route that forwards connections or datagrams.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<usize>,
    /// The name of the rule, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_name: Option<String>,
    /// The settings, filters and policies that apply to the rule.
    #[serde(flatten)]
    pub applied: Applied,
}

/// What applies to the requests of a rule on a listener.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize)]
pub struct Applied {
    /// The settings of TrafficPolicies, and the rule's own.
    pub settings: Vec<Setting>,
    /// The backends that have settings, including standbys, and those of filters and of error pages.
    pub backends: Vec<BackendEntry>,
    /// The HTTPFilters of the listener, the rule and its backendRefs, as `namespace/name`.
    pub filters: BTreeSet<String>,
    /// The AccessPolicies that cover the rule.
    #[serde(skip_serializing_if = "Access::is_empty")]
    pub access: Access,
    /// The limits of RateLimitPolicies.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub limits: Vec<CoveringLimit>,
}

/// A backend with the settings of its BackendPolicies.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct BackendEntry {
    /// The backend.
    pub backend: BackendKey,
    /// The settings of the backend.
    pub settings: Vec<Setting>,
}

impl Entry {
    /// Returns `shop/app rule 0`, the name of a route without rules, or `requests that match no rule`.
    pub fn label(&self) -> String {
        match (&self.route, self.rule) {
            (Some(route), Some(index)) => describe::rule(route, index),
            (Some(route), None) => route.to_string(),
            (None, _) => "requests that match no rule".into(),
        }
    }
}

impl Applied {
    /// Returns whether no setting, filter or policy applies.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the settings of the rule and of its backends.
    pub fn all_settings(&self) -> impl Iterator<Item = &Setting> {
        self.settings.iter().chain(self.backends.iter().flat_map(|it| &it.settings))
    }
}

/// Resets `access` if no AccessPolicy applies. Protection by filters or client certificates is not shown in entries, so listeners
/// that differ only in that protection must not get separate entries.
fn if_covered(access: Access) -> Access {
    if access.is_empty() { Access::default() } else { access }
}

impl Policies<'_> {
    /// Returns the entries for the requests that match no rule, if anything applies to them, and then those of all rules.
    pub fn entries(&self) -> Vec<Entry> {
        let config = self.config;
        let listeners = config.listeners.iter();
        let listeners =
            listeners.filter(|(_, it)| matches!(it.protocol, Protocol::Http | Protocol::Https { .. }));
        let mut entries =
            self.grouped(listeners.map(|(name, _)| name), None, None, |it| self.applied(it, None));
        entries.retain(|entry| !entry.applied.is_empty());
        for (name, route) in &config.routes {
            for rule in &route.rules {
                let listeners = route.attachments.iter().map(|it| &it.listener);
                let applied = |listener: &str| self.applied(listener, Some((name, rule)));
                entries.extend(self.grouped(listeners, Some(name), Some(rule), applied));
            }
        }
        for (name, route) in &config.layer4_routes {
            let listeners = route.attachments.iter().map(|it| &it.listener);
            entries.extend(
                self.grouped(listeners, Some(name), None, |it| self.applied_to_layer4(it, name, route)),
            );
        }
        entries
    }

    /// Returns what applies to the requests of a rule on a listener, or to those that match no rule.
    pub fn applied(&self, listener: &str, rule: Option<(&RouteName, &RouteRule)>) -> Applied {
        let settings = self.of_rule(listener, rule);
        let of_listener = self.config.listeners.get(listener).into_iter().flat_map(|it| &it.filters);
        let of_rule =
            rule.into_iter().flat_map(|(_, rule)| describe::with_indirect(self.config, rule.backends()));
        let errors = self.decider(&settings, TrafficField::ErrorResponses);
        let of_errors = errors.into_iter().flat_map(|(_, policy)| policy.backends());
        let backends =
            self.backend_entries(of_listener.filter_map(Filter::backend).chain(of_rule).chain(of_errors));
        let filters = self.filters(listener, rule.map(|(route, rule)| (route, rule.index)));
        let access = if_covered(self.access(listener, rule));
        let limits = limits::covering(self.config, listener, rule.map(|(route, rule)| (route, rule.index)));
        Applied { settings, backends, filters, access, limits }
    }

    /// Returns what applies to the connections or datagrams of a route on a listener.
    pub fn applied_to_layer4(&self, listener: &str, name: &RouteName, route: &Layer4Route) -> Applied {
        let access = if_covered(self.layer4_access(listener, name));
        Applied {
            backends: self.backend_entries(describe::with_indirect(self.config, route.backends())),
            access,
            ..Applied::default()
        }
    }

    /// Returns the backends among `keys` that have settings from BackendPolicies.
    pub fn backend_entries<'k>(&self, keys: impl Iterator<Item = &'k BackendKey>) -> Vec<BackendEntry> {
        let entry = |key: &BackendKey| BackendEntry { backend: key.clone(), settings: self.of_backend(key) };
        BTreeSet::from_iter(keys).into_iter().map(entry).filter(|it| !it.settings.is_empty()).collect()
    }

    /// Returns one entry for each group of listeners on which the same settings and policies apply.
    fn grouped<'l>(
        &self,
        listeners: impl Iterator<Item = &'l ListenerName>,
        route: Option<&RouteName>,
        rule: Option<&RouteRule>,
        applied: impl Fn(&str) -> Applied,
    ) -> Vec<Entry> {
        let mut entries: Vec<Entry> = Vec::new();
        for listener in listeners.filter(|name| self.config.listeners.contains_key(*name)) {
            let applied = applied(listener);
            match entries.iter_mut().find(|entry| entry.applied == applied) {
                Some(entry) => entry.listeners.push(listener.clone()),
                None => entries.push(Entry {
                    gateway: self.gateway.to_string(),
                    listeners: vec![listener.clone()],
                    route: route.cloned(),
                    rule: rule.map(|rule| rule.index),
                    rule_name: rule.and_then(|rule| rule.name.clone()),
                    applied,
                }),
            }
        }
        entries
    }
}
