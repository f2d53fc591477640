//! The settings that TrafficPolicies and BackendPolicies give rules and backends, with their origins. All commands use this.

pub mod access;
mod backend;
pub mod entries;
pub mod limits;
mod targets;
mod traffic;
mod value;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::{
    BackendKey, BackendKind, Config, DefaultRetry, DefaultTimeouts, ObjectKey, PolicyName, RouteName,
    RouteRule, RuleAction, TrafficField, TrafficPolicy, inherit,
};
use postern_translate::kinds::{Kind, ObjectSet};
use serde::Serialize;

use self::access::Checked;

pub(crate) use self::backend::NAMES as BACKEND_SETTINGS;
pub(crate) use self::traffic::error_action;
pub use self::value::Described;
pub(crate) use self::value::size;

/// A setting that is in force.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Setting {
    /// The name of the setting's field in the API.
    pub name: &'static str,
    /// The value of the setting.
    #[serde(flatten)]
    pub described: Arc<Described>,
    /// The policy that decides the setting; absent for a field of the rule itself, and for the default of an InferencePool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub policy: Option<PolicyName>,
    /// What the deciding policy is attached to.
    pub level: Level,
    /// Whether the deciding policy locks the setting against policies at lower levels.
    pub is_enforced: bool,
    /// The policies that also have this setting for the rule or backend, but are overridden.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub overrides: BTreeSet<PolicyName>,
}

/// What a policy is attached to. TrafficPolicies have the first six levels, and BackendPolicies the last two.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Level {
    /// All Gateways of a class.
    GatewayClass,
    /// A whole Gateway.
    Gateway,
    /// A whole ListenerSet.
    ListenerSet,
    /// One listener.
    Listener,
    /// A whole route.
    Route,
    /// One rule.
    Rule,
    /// A whole backend.
    Backend,
    /// One port of a backend.
    Port,
}

impl Setting {
    /// Returns the kind of the policies that have this setting.
    pub fn kind(&self) -> Kind {
        if BACKEND_SETTINGS.contains(&self.name) { Kind::BackendPolicy } else { Kind::TrafficPolicy }
    }

    /// Returns whether a policy decides the setting, or is overridden in it.
    pub(crate) fn involves(&self, kind: Kind, policy: &str) -> bool {
        self.kind() == kind && (self.policy.as_deref() == Some(policy) || self.overrides.contains(policy))
    }

    /// Says where the setting comes from: `shop/defaults (Gateway, enforced)`, or `the rule's own field`.
    pub fn origin(&self) -> String {
        let Some(policy) = &self.policy else {
            return if self.level == Level::Backend { "the pool's default" } else { "the rule's own field" }
                .into();
        };
        let level = match self.level {
            Level::GatewayClass => "GatewayClass",
            Level::Gateway => "Gateway",
            Level::ListenerSet => "ListenerSet",
            Level::Listener => "listener",
            Level::Route => "route",
            Level::Rule => "rule",
            Level::Backend => "backend",
            Level::Port => "port",
        };
        format!("{policy} ({level}{})", if self.is_enforced { ", enforced" } else { "" })
    }

    /// Returns the origin, followed by the policies that it overrides.
    pub fn full_origin(&self) -> String {
        let overridden = Vec::from_iter(self.overrides.iter().map(String::as_str)).join(", ");
        let verb = if overridden.is_empty() { "" } else { ", overrides " };
        format!("from {}{verb}{overridden}", self.origin())
    }
}

/// Finds the settings in the configuration of one Gateway.
pub struct Policies<'a> {
    /// The Gateway.
    pub gateway: &'a ObjectKey,
    /// The configuration of the Gateway.
    pub config: &'a Config,
    objects: &'a ObjectSet,
    /// Caches each setting's description, since one policy can reach thousands of rules and hold whole error pages.
    described: RefCell<BTreeMap<(&'a str, TrafficField), Arc<Described>>>,
    backends: RefCell<BTreeMap<BackendKey, Vec<Setting>>>,
    /// Caches the description of each AccessPolicy's checks. The flags in the key say whether the listener is for TCP, TLS or
    /// UDP, and whether only the policy's address checks apply to the rule.
    checked: RefCell<BTreeMap<(PolicyName, bool, bool), Arc<Checked>>>,
}

impl<'a> Policies<'a> {
    /// Prepares to look up settings. `objects` are those that the configuration was translated from.
    pub fn new(objects: &'a ObjectSet, gateway: &'a ObjectKey, config: &'a Config) -> Self {
        let (described, backends, checked) = Default::default();
        Self { gateway, config, objects, described, backends, checked }
    }

    /// Returns the settings for the requests of a rule on a listener, including the rule's own `timeouts` and `retry`. Without a
    /// rule, they are those for requests that match none.
    pub(crate) fn of_rule(&self, listener: &str, rule: Option<(&RouteName, &RouteRule)>) -> Vec<Setting> {
        let config = self.config;
        let mut kinds = self.listener_levels(listener);
        kinds.extend([Level::Route, Level::Rule]);
        let named = config.traffic_levels(listener, rule.map(|(route, rule)| (route, rule.index)));
        let levels = Vec::from_iter(named.zip(kinds).map(|(names, level)| {
            let found = names.iter().filter_map(|name| config.traffic_policies.get_key_value(name));
            Vec::from_iter(found.map(|(name, policy)| (level, name, &**policy)))
        }));
        let own = rule.map(|(route, rule)| own_fields(config, route, rule)).unwrap_or_default();
        let setting = |field: TrafficField| {
            // The model is read before a rule is selected.
            let applies = |(level, ..): &&(Level, _, _)| {
                field != TrafficField::ModelRouting || ![Level::Route, Level::Rule].contains(level)
            };
            let levels = levels.iter().map(|level| level.iter().filter(applies));
            let setters = levels.clone().flatten().filter(|(.., policy)| policy.sets(field));
            let mut overrides = BTreeSet::from_iter(setters.map(|(_, name, _)| (*name).clone()));
            let name = field.as_str();
            if let Some(described) = traffic::describe(&own, field) {
                let (described, level) = (Arc::new(described), Level::Rule);
                return Some(Setting { name, described, policy: None, level, is_enforced: false, overrides });
            }
            let found = inherit(levels, |(_, name, policy)| {
                Some((self.describe(name, policy, field)?, policy.enforce.contains(&field)))
            })?;
            let (level, policy, _) = *found.policy;
            overrides.remove(policy);
            let (described, is_enforced) = (found.value, found.is_enforced);
            Some(Setting { name, described, policy: Some(policy.clone()), level, is_enforced, overrides })
        };
        // Requests that match no rule get only the Gateway's own error response. Compression applies to it only if a policy
        // replaces it with an error page.
        let has_pages = || setting(TrafficField::ErrorResponses).is_some_and(|it| !it.described.is_neutral);
        let applies = |field: &TrafficField| match field {
            TrafficField::ResponseHeaders | TrafficField::ErrorResponses | TrafficField::ModelRouting => true,
            TrafficField::Compression => rule.is_some() || has_pages(),
            _ => rule.is_some(),
        };
        TrafficField::ALL.into_iter().filter(applies).filter_map(&setting).collect()
    }

    /// Returns the TrafficPolicy that decides `field` among `settings`; `None` if none does.
    pub(crate) fn decider(
        &self,
        settings: &[Setting],
        field: TrafficField,
    ) -> Option<(&'a str, &'a TrafficPolicy)> {
        let name = settings.iter().find(|it| it.name == field.as_str())?.policy.as_ref()?;
        self.config.traffic_policies.get_key_value(name).map(|(name, policy)| (name.as_str(), &**policy))
    }

    /// Returns the settings of a backend.
    pub(crate) fn of_backend(&self, key: &BackendKey) -> Vec<Setting> {
        let Some(settings) = self.config.backend_settings.get(key) else { return Vec::new() };
        let find = || {
            let covering = self.backend_policies(key);
            let setting = |name: &'static str| {
                let policy = settings.origins.get(name);
                if policy.is_none() && (key.kind, name) != (BackendKind::InferencePool, "loadBalancing") {
                    return None;
                }
                let decider = covering.iter().find(|it| Some(&it.name) == policy);
                let others =
                    covering.iter().filter(|it| Some(&it.name) != policy && !it.spec[name].is_null());
                let enforced = decider.and_then(|it| it.spec["enforce"].as_array());
                let backend = self.config.backends.get(key).map(Arc::as_ref);
                let described =
                    backend::describe(settings, backend, decider.map(|policy| &policy.spec), name)?;
                Some(Setting {
                    name,
                    described: Arc::new(described),
                    policy: policy.cloned(),
                    level: decider.map_or(Level::Backend, |it| it.level),
                    is_enforced: enforced.is_some_and(|names| names.iter().any(|it| it == name)),
                    overrides: others.map(|it| it.name.clone()).collect(),
                })
            };
            BACKEND_SETTINGS.into_iter().filter_map(setting).collect()
        };
        self.backends.borrow_mut().entry(key.clone()).or_insert_with(find).clone()
    }

    /// Describes the prefixes of a rule's Credential filters, which the configuration has only as a part of their secret values.
    pub(crate) fn credential_prefixes(&self, route: &RouteName, rule: usize) -> Vec<String> {
        let prefix = |name: String| {
            let filter = self.objects.own_filters.get(&name.parse::<ObjectKey>().ok()?)?;
            let credential = filter.spec.credential.as_ref()?;
            let prefix = credential.prefix.as_deref().unwrap_or_default().trim_ascii_start();
            Some(format!("prefix of key {}: {prefix:?}", credential.secret_ref.key))
        };
        self.filters("", Some((route, rule))).into_iter().filter_map(prefix).collect()
    }

    fn describe(&self, name: &'a str, policy: &TrafficPolicy, field: TrafficField) -> Option<Arc<Described>> {
        let mut known = self.described.borrow_mut();
        if let Some(described) = known.get(&(name, field)) {
            return Some(Arc::clone(described));
        }
        let described = Arc::new(traffic::describe(policy, field)?);
        known.insert((name, field), Arc::clone(&described));
        Some(described)
    }
}

/// Returns the fields of a rule that win over all policies, in the form of a policy.
fn own_fields(config: &Config, route: &RouteName, rule: &RouteRule) -> TrafficPolicy {
    let RuleAction::Forward { timeouts, retry, .. } = &rule.action else { return TrafficPolicy::default() };
    let is_off = config.route_policies.get(route).is_some_and(|it| it.without_retries.contains(&rule.index));
    TrafficPolicy {
        timeouts: timeouts.is_set().then_some(DefaultTimeouts { of_rule: *timeouts, idle: None }),
        retry: retry.clone().map(DefaultRetry::On).or(is_off.then_some(DefaultRetry::Off)),
        ..TrafficPolicy::default()
    }
}
