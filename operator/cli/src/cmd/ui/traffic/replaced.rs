//! Finds the rules that an edit has replaced. Metrics and logs name a rule by its index, which another rule can take over.

use std::collections::BTreeSet;

use postern_config::Config;

use super::metrics::RuleKey;

/// Returns the rules of `old` for which `new` has no rule with the same index and matches. A change of backends does not count.
pub fn rules(old: &Config, new: Option<&Config>) -> BTreeSet<RuleKey> {
    let mut replaced = BTreeSet::new();
    for (name, route) in old.routes.iter() {
        let successors = new.and_then(|config| config.routes.get(name)).map_or(&[][..], |it| &it.rules);
        for rule in &route.rules {
            if !successors.iter().any(|it| it.index == rule.index && it.matches == rule.matches) {
                replaced.insert((Some(name.clone()), Some(rule.index)));
            }
        }
    }
    replaced
}
