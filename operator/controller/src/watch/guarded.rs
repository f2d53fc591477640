//! Infers from statuses whether policies are in force, for an operator that may not read the policies themselves.

use postern_translate::api::{Condition, ListenerStatus};
use postern_translate::kinds::ObjectSet;

/// Returns whether the status of a Gateway, ListenerSet or route has the condition `mark`.
pub(super) fn has_marked_objects(objects: &ObjectSet, mark: &str) -> bool {
    has_condition(objects, |it| it.kind == mark)
}

/// Returns whether a status says that requests are refused because of another implementation's policy.
pub(super) fn has_closed_objects(objects: &ObjectSet) -> bool {
    has_condition(objects, |it| it.reason == "ForeignGuard")
}

fn has_condition(objects: &ObjectSet, is_wanted: impl Fn(&Condition) -> bool) -> bool {
    let is_marked = |conditions: &[Condition]| conditions.iter().any(&is_wanted);
    let is_parent_marked = |own: &[Condition], listeners: &[ListenerStatus]| {
        is_marked(own) || listeners.iter().any(|it| is_marked(&it.conditions))
    };
    let mut gateways = objects.gateways.values().filter_map(|it| it.status.as_ref());
    let mut sets = objects.listener_sets.values().filter_map(|it| it.status.as_ref());
    let mut parents = objects.routes().filter_map(|it| it.status).flat_map(|it| &it.parents);
    gateways.any(|it| is_parent_marked(&it.conditions, &it.listeners))
        || sets.any(|it| is_parent_marked(&it.conditions, &it.listeners))
        || parents.any(|it| is_marked(&it.conditions))
}
