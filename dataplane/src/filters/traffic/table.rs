//! Finds the settings for a request.
//!
//! Compiled rules know nothing of policies, so that an edit of a policy compiles only that policy, however many rules it reaches.

use std::sync::Arc;

use foldhash::HashMap;
use postern_config::{BackendKey, Config, DefaultRetry, PolicyName, RouteName, SharedMap};

use super::Traffic;
use crate::backend::BackendIndex;

/// The compiled TrafficPolicies of a configuration that has any.
pub(crate) struct TrafficTable {
    config: Arc<Config>,
    policies: SharedMap<PolicyName, Arc<Traffic>>,
    /// What the requests of each listener inherit, unless their route has policies.
    listeners: Arc<HashMap<Box<str>, Arc<Traffic>>>,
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
        for change in before.changes(&config.traffic_policies) {
            match change.new {
                Some(policy) => {
                    policies.insert(change.key.clone(), Arc::new(Traffic::compile(policy, backend)))
                }
                None => policies.remove(change.key),
            };
        }
        let mut table = Self { config: Arc::clone(config), policies, listeners: Arc::default() };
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

    /// Returns the settings for the requests of a listener that match no rule; `None` if no policy covers them.
    pub(crate) fn of_listener(&self, listener: &str) -> Option<Arc<Traffic>> {
        self.listeners.get(listener).cloned()
    }

    /// Returns the settings for the requests of a rule; `None` if they are those of its listener.
    pub(crate) fn of_rule(&self, listener: &str, route: &RouteName, index: usize) -> Option<Arc<Traffic>> {
        let policies = self.config.route_policies.get(route)?;
        let mut traffic = self.inherited(listener, Some((route, index)));
        if policies.without_retries.contains(&index) {
            traffic.retry = Some(DefaultRetry::Off);
        }
        Some(Arc::new(traffic))
    }

    fn inherited(&self, listener: &str, rule: Option<(&RouteName, usize)>) -> Traffic {
        // A policy that this data plane has refused is missing, and the others still hold.
        let compiled = |name: &PolicyName| self.policies.get(name).map(Arc::as_ref);
        let levels = self.config.traffic_levels(listener, rule);
        Traffic::inherited(&Vec::from_iter(levels.map(|level| level.iter().filter_map(compiled).collect())))
    }
}
