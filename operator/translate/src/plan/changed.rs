//! Finds the routes whose rules may have other access checks, or reach other backends, after a change of a configuration.

use std::collections::BTreeSet;

use postern_config::{AccessPolicy, BackendKey, Config, RouteName, RouteRule};

/// Returns the routes that differ between two configurations, themselves or in their listeners, policies or fallback backends. An
/// edit of a policy counts if `matters` says so. A route may appear twice.
pub(crate) fn changed_routes<'c>(
    old: &'c Config,
    new: &'c Config,
    matters: fn(&AccessPolicy, &AccessPolicy) -> bool,
) -> Vec<&'c RouteName> {
    let mut changed = Vec::from_iter(old.routes.changed_keys(&new.routes));
    // A policy is added or removed only with a change of the routes or listeners that name it.
    let mut edited =
        old.access_policies.changes(&new.access_policies).filter_map(|change| change.old.zip(change.new));
    let concerns_all = edited.any(|(old, new)| matters(old, new));
    let listeners = BTreeSet::from_iter(old.listeners.changed_keys(&new.listeners));
    let fallback = |config: &'c Config, key: &BackendKey| config.backend_settings.get(key)?.fallback.as_ref();
    let mut backends = BTreeSet::from_iter(old.backend_settings.changed_keys(&new.backend_settings));
    backends.retain(|key| fallback(old, key) != fallback(new, key));
    if concerns_all || !listeners.is_empty() || !backends.is_empty() {
        let concerned = new.routes.iter().filter(|(_, route)| {
            concerns_all
                || route.attachments.iter().any(|attachment| listeners.contains(&attachment.listener))
                || route.rules.iter().flat_map(RouteRule::backends).any(|key| backends.contains(key))
        });
        changed.extend(concerned.map(|(name, _)| name));
    }
    changed
}
