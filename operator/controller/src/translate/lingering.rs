//! Keeps the protection of the routes that were removed from a Gateway in force for [`LINGER`], next to the new configuration.
//!
//! Tools may delete a protected route just before an unprotected route that also matches its requests, which would briefly expose
//! them.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::lingering::LostRoute;
use postern_config::{Config, ObjectKey, RouteName, SharedMap};
use postern_translate::Plan;
use tokio::time::Instant;

use crate::watch::{ClusterState, LINGER};

/// How many removed versions of one protected route are kept in force at a time.
const MAX_VERSIONS: usize = 8;

/// The protected routes that Gateways have just lost, and that stay in force for a few seconds ("linger").
#[derive(Default)]
pub struct LingeringRoutes {
    /// The configuration and the workload of each Gateway in the last translation.
    plans: SharedMap<ObjectKey, Plan>,
    by_gateway: BTreeMap<ObjectKey, Versions>,
    /// The configurations of the Gateways that have just lost protected routes, with those routes added back.
    pub configs: SharedMap<ObjectKey, Arc<Config>>,
}

/// Removed protected routes by name and number, each with the time until which it stays in force.
type Versions = BTreeMap<(RouteName, usize), (LostRoute, Instant)>;

impl LingeringRoutes {
    /// Updates which removed protected routes stay in force, for a new translation and the time. Returns when the next expires.
    pub fn follow(&mut self, plans: &SharedMap<ObjectKey, Plan>, cluster: &ClusterState) -> Option<Instant> {
        let (before, now) = (std::mem::replace(&mut self.plans, plans.clone()), Instant::now());
        for change in before.changes(plans) {
            self.configs.remove(change.key);
            let Some((old, new)) = change.old.zip(change.new) else { continue };
            for route in LostRoute::between(&old.config, &new.config) {
                let versions = self.by_gateway.entry(change.key.clone()).or_default();
                let mut names = (1..=MAX_VERSIONS).map(|number| (route.name.clone(), number));
                if let Some(name) = names.find(|name| !versions.contains_key(name)) {
                    versions.insert(name, (route, now + LINGER));
                }
            }
        }
        self.by_gateway.retain(|gateway, versions| {
            let count = versions.len();
            // Keep a removed route past its expiry while a change of its namespace from before then is held back: that change may
            // restore the protection.
            versions.retain(|(route, _), (_, end)| {
                *end > now || cluster.waiting_since.get(&route.key.namespace).is_some_and(|since| since < end)
            });
            let Some(plan) = plans.get(gateway).filter(|_| !versions.is_empty()) else {
                self.configs.remove(gateway);
                return false;
            };
            if versions.len() < count || !self.configs.contains_key(gateway) {
                let mut config = Config::clone(&plan.config);
                versions.iter().for_each(|((_, number), (route, _))| route.add_to(&mut config, *number));
                self.configs.insert(gateway.clone(), Arc::new(config));
            }
            true
        });
        let ends = self.by_gateway.values().flat_map(BTreeMap::values).map(|(_, end)| *end);
        ends.filter(|end| *end > now).min()
    }
}
