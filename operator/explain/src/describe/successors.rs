//! Pairs the backends of two configurations, so that their connections can be compared.

use std::collections::BTreeMap;

use postern_config::{Backend, BackendKey, Config, RouteRule};

/// The new key of a backend, with its old and its new version.
pub type Succession<'c> = (&'c BackendKey, [&'c Backend; 2]);

/// Returns the backends that have changed, and those that take the place of another with other TLS settings.
pub fn backends<'c>(old: &'c Config, new: &'c Config) -> Vec<Succession<'c>> {
    let changed = old.backends.changed_keys(&new.backends);
    let mut pairs = Vec::from_iter(
        changed.filter_map(|key| Some((key, [&**old.backends.get(key)?, &**new.backends.get(key)?]))),
    );

    // A backend's key includes the Backend filter of its backendRef, so adding or removing that filter changes the key. Pair the
    // keys that lose references with those that gain some, if they are equal without the filter.
    let added = added_references(old, new);
    let mut left: BTreeMap<BackendKey, Vec<&Backend>> = BTreeMap::new();
    for (key, _) in added.iter().filter(|(_, count)| **count < 0) {
        left.entry(key.without_filter())
            .or_default()
            .extend(old.backends.get(*key).map(|backend| &**backend));
    }
    for (key, _) in added.into_iter().filter(|(_, count)| *count > 0) {
        let Some((earlier, now)) = left.get(&key.without_filter()).zip(new.backends.get(key)) else {
            continue;
        };
        // If the TLS settings are the same, a filter was only renamed.
        if earlier.iter().all(|before| before.tls != now.tls) {
            pairs.extend(earlier.iter().map(|before| (key, [*before, &**now])));
        }
    }
    pairs
}

/// Returns how many more references the new rules have to each backend than the old ones.
fn added_references<'c>(old: &'c Config, new: &'c Config) -> BTreeMap<&'c BackendKey, isize> {
    let mut added = BTreeMap::new();
    for name in old.routes.changed_keys(&new.routes) {
        for (config, sign) in [(old, -1), (new, 1)] {
            let rules = config.routes.get(name).into_iter().flat_map(|route| &route.rules);
            for key in rules.flat_map(RouteRule::backends) {
                *added.entry(key).or_default() += sign;
            }
        }
    }
    added
}
