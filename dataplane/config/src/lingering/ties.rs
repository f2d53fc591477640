//! Decides between a lingering rule and a current one with an equally specific match.

use crate::routing::Rank;
use crate::{Config, Filter, Guards};

/// Returns whether the current rule of a request has replaced the lingering one, as in a rename. Clients may be unable to pass the
/// checks of both. A rule of another namespace never has, because its own guards may be served later than the loss.
pub fn replaces(config: &Config, current: Rank<'_>, lingering: Rank<'_>) -> bool {
    let (old, new) = (&lingering.name.key, &current.name.key);
    let Rank { created, name, rule, match_index, .. } = lingering;
    // A rule that has dropped a guard lingers one second before its own successor.
    let is_weakened = super::original(&old.name) == new.name && created.saturating_add(1) == current.created;
    old.namespace == new.namespace
        && lingering == Rank { created, name, rule, match_index, ..current }
        && !is_weakened
        && checks(config, current) >= checks(config, lingering)
}

/// Counts the policies and filters of a rule that refuse clients for who they are.
fn checks(config: &Config, Rank { name, rule, .. }: Rank<'_>) -> usize {
    let enforced = |guards: &Guards| {
        let policies = guards.levels.iter().flatten().filter_map(|name| config.access_policies.get(name));
        policies.filter(|policy| !policy.audits).count()
    };
    if let Some(route) = config.layer4_routes.get(name) {
        return enforced(&route.guards);
    }
    let mut rules = config.routes.get(name).into_iter().flat_map(|route| &route.rules);
    let Some(rule) = rules.find(|it| it.index == rule) else { return 0 };
    let filters = rule.all_filters().filter(|it| matches!(it, Filter::ExternalAuth(_) | Filter::Claims(_)));
    enforced(&rule.guards) + filters.count()
}
