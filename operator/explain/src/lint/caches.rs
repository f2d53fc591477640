//! Caches that share responses or authorization approvals among more requests than their authors may expect.

use std::collections::BTreeSet;

use postern_config::ObjectKey;
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};

/// Returns each warning about a cache once, however many Gateways a policy reaches.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let (mut with_lifetime, mut without_path) = (BTreeSet::new(), BTreeSet::new());
    for plan in linted.input.translation.plans.values() {
        let config = &plan.config;
        for name in config.listener_policies.values().flat_map(|levels| levels.iter().flatten()) {
            let cache = config.traffic_policies.get(name).and_then(|policy| policy.cache.as_ref());
            if cache.is_some_and(|cache| cache.is_on() && cache.default_ttl.is_some()) {
                with_lifetime.extend(name.parse::<ObjectKey>().ok());
            }
        }
        for (name, policy) in &config.access_policies {
            if policy.external_cache.is_some_and(|cache| cache.ignores_path) {
                without_path.extend(name.parse::<ObjectKey>().ok());
            }
        }
    }
    let lifetimes = with_lifetime.iter().map(|key| {
        let fact = "every route that inherits this setting shares responses that state no lifetime, also if its backend tells \
                    users apart by their address";
        let hint = "move `defaultTTL` to a policy for the routes whose responses are public";
        linted.finding(FindingKind::SharedResponses, Kind::TrafficPolicy, key, "spec.cache.defaultTTL", fact, hint)
    });
    let paths = without_path.iter().map(|key| {
        let fact = "a client that the service admits to one path can reach all paths of that host which the policy covers";
        let hint = "remove `Path` if the service has rules on paths, such as public pages";
        linted.finding(FindingKind::ReusedAdmission, Kind::AccessPolicy, key, "spec.external.cache.ignore", fact, hint)
    });
    lifetimes.chain(paths).collect()
}
