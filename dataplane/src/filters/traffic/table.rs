//! Finds the settings for a request.
//!
//! Compiled rules know nothing of policies, so that an edit of a policy compiles only that policy, however many rules it reaches.

use std::num::NonZeroU64;
use std::sync::{Arc, PoisonError, RwLock};

use foldhash::HashMap;
use postern_config::lingering::is_lingering;
use postern_config::{
    BackendKey, Config, PolicyName, Protocol, RouteName, SharedMap, TrafficField, TrafficPolicy,
};

use super::Traffic;
use crate::backend::BackendIndex;
use crate::filters::next_edition;

/// The compiled TrafficPolicies of a configuration that has any.
pub(crate) struct TrafficTable {
    config: Arc<Config>,
    policies: SharedMap<PolicyName, Arc<Traffic>>,
    /// What the requests of each listener inherit, unless their route has policies.
    listeners: Arc<HashMap<Box<str>, Arc<Traffic>>>,
    /// The largest limit on request bodies that any policy has, in bytes. A policy that lifts the limit counts as `u64::MAX`.
    largest_body: u64,
    /// Whether the GatewayClass has guards, which then cover every listener.
    pub(crate) has_class_guards: bool,
    /// What the rules with policies inherit, once it was needed. The configuration bounds their number.
    of_rules: RwLock<HashMap<RuleKey, Arc<Traffic>>>,
}

/// What decides the settings of a rule. The addresses are of values that the table keeps.
#[derive(Eq, Hash, PartialEq)]
struct RuleKey {
    /// The address of the listener's settings, if it has any.
    listener: Option<usize>,
    /// The address of the route's policies.
    route: usize,
    index: usize,
}

impl TrafficTable {
    /// Compiles the policies of a configuration; `None` if it has none. What `previous` has compiled is reused, so its indices of
    /// backends have to be valid still.
    pub(crate) fn new(
        config: &Arc<Config>,
        previous: Option<&Self>,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Option<Self> {
        if config.traffic_policies.is_empty() {
            return None;
        }
        let before = previous.map(|it| it.config.traffic_policies.clone()).unwrap_or_default();
        let mut policies = previous.map(|it| it.policies.clone()).unwrap_or_default();
        let mut compiled = HashMap::<usize, Arc<Traffic>>::default();
        for change in before.changes(&config.traffic_policies) {
            let kept = policies.get(change.key).map(|compiled| compiled.edition);
            let edition = |policy: &TrafficPolicy| {
                let keyed = without_tuning(policy);
                if keyed == TrafficPolicy::default() {
                    return 0;
                }
                kept.filter(|_| change.old.is_some_and(|old| without_tuning(old) == keyed))
                    .unwrap_or_else(next_edition)
            };
            match change.new {
                // Translation gives equal policies one value. Those with a cache need an edition each.
                Some(policy) if policy.cache.is_none() => {
                    let entry = compiled.entry(Arc::as_ptr(policy).addr());
                    let shared =
                        entry.or_insert_with(|| Arc::new(Traffic::compile(policy, edition(policy), backend)));
                    policies.insert(change.key.clone(), Arc::clone(shared))
                }
                Some(policy) => policies
                    .insert(change.key.clone(), Arc::new(Traffic::compile(policy, edition(policy), backend))),
                None => policies.remove(change.key),
            };
        }
        let largest_body = match previous {
            Some(previous) if before == config.traffic_policies => previous.largest_body,
            _ => (policies.values().filter_map(|it| it.request_body))
                .fold(0, |largest, limit| if limit == 0 { u64::MAX } else { largest.max(limit) }),
        };
        let first = config
            .listeners
            .iter()
            .find(|(_, it)| matches!(it.protocol, Protocol::Http | Protocol::Https { .. }));
        let mut table = Self {
            config: Arc::clone(config),
            policies,
            listeners: Arc::default(),
            largest_body,
            has_class_guards: first.is_some_and(|(name, _)| config.has_class_guard(name)),
            of_rules: RwLock::default(),
        };
        let is_same = |it: &&Self| {
            before == config.traffic_policies && it.config.listener_policies == config.listener_policies
        };
        table.listeners = previous.filter(is_same).map(|it| Arc::clone(&it.listeners)).unwrap_or_else(|| {
            let names = config.listener_policies.keys();
            Arc::new(
                names.map(|name| (name.as_str().into(), Arc::new(table.inherited(name, None)))).collect(),
            )
        });
        Some(table)
    }

    /// Returns whether any listener routes by model.
    pub(crate) fn routes_by_model(&self) -> bool {
        self.listeners.values().any(|traffic| traffic.model_routing.is_some())
    }

    /// Returns the settings for the requests of a listener that match no rule; `None` if no policy covers them.
    pub(crate) fn of_listener(&self, listener: &str) -> Option<Arc<Traffic>> {
        self.listeners.get(listener).cloned()
    }

    /// Returns the settings for the requests of a rule; `None` if they are those of its listener.
    pub(crate) fn of_rule(&self, listener: &str, route: &RouteName, index: usize) -> Option<Arc<Traffic>> {
        let policies = self.config.route_policies.get(route)?;
        let is_without_retries = policies.without_retries.contains(&index);
        if policies.route.is_empty() && !policies.rules.contains_key(&index) && !is_without_retries {
            return None;
        }
        let key = RuleKey {
            listener: self.listeners.get(listener).map(|settings| Arc::as_ptr(settings).addr()),
            route: Arc::as_ptr(policies).addr(),
            index,
        };
        if let Some(traffic) = self.of_rules.read().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return Some(Arc::clone(traffic));
        }
        let mut traffic = self.inherited(listener, Some((route, index)));
        if is_without_retries {
            traffic.retry = None;
        }
        let traffic = Arc::new(traffic);
        self.of_rules.write().unwrap_or_else(PoisonError::into_inner).insert(key, Arc::clone(&traffic));
        Some(traffic)
    }

    /// Returns a size in bytes that no rule of a listener with these settings lets a request body exceed. The listener's own limit
    /// is not such a size, since a policy of the route may raise it.
    pub(crate) fn body_limit_of_any_rule(&self, listener: &Traffic) -> Option<NonZeroU64> {
        listener.body_limit().and(NonZeroU64::new(self.largest_body))
    }

    /// Returns the editions of the policies that have the setting `cache`.
    pub(crate) fn cache_editions(&self) -> impl Iterator<Item = u64> {
        self.policies.values().filter_map(|policy| Some(policy.cache.as_ref()?.edition))
    }

    fn inherited(&self, listener: &str, rule: Option<(&RouteName, usize)>) -> Traffic {
        // A policy that this data plane has refused is missing, and the others still hold.
        let compiled = |name: &PolicyName| self.policies.get(name).map(Arc::as_ref);
        let of = |is_wanted: fn(&&PolicyName) -> bool| {
            let mut policies = Vec::new();
            for (level, names) in self.config.traffic_levels(listener, rule).enumerate() {
                policies.extend(
                    names.iter().filter(is_wanted).filter_map(compiled).map(|policy| (level, policy)),
                );
            }
            Traffic::inherited(&policies)
        };
        let mut traffic = of(|_| true);
        // A lingering policy only refuses, so it raises no limit.
        if self.config.traffic_levels(listener, rule).flatten().any(|name| is_lingering(name)) {
            let limits = [traffic.body_limit(), of(|name| !is_lingering(name)).body_limit()];
            traffic.request_body = limits.into_iter().flatten().min().map(NonZeroU64::get);
        }
        traffic
    }
}

/// Returns a policy without the settings whose edits keep the stored responses.
fn without_tuning(policy: &TrafficPolicy) -> TrafficPolicy {
    let mut policy = TrafficPolicy { timeouts: None, retry: None, ..policy.clone() };
    policy.enforce.retain(|field| !matches!(field, TrafficField::Timeouts | TrafficField::Retry));
    policy
}
