//! The numbers of objects by kind and state.

use std::collections::BTreeMap;

use postern_translate::api::{Condition, ConditionStatus};
use postern_translate::kinds::{Kind, Role};
use postern_translate::{Part, Statuses};

use super::{State, Telemetry};

/// Counts the objects of each kind that has a status.
pub(super) fn count(statuses: &Statuses, telemetry: &Telemetry) {
    let mut counts: BTreeMap<(Kind, &str), i64> = BTreeMap::new();
    let of_objects = statuses.conditions().filter(|it| !matches!(it.part, Part::Listener(_)));
    let of_objects = Vec::from_iter(of_objects);
    // An object has one set of conditions for each of its parents, and these sets are adjacent.
    for object in of_objects
        .chunk_by(|one, next| (one.kind, one.namespace, one.name) == (next.kind, next.namespace, next.name))
    {
        let is = |kind| object.iter().all(|it| is_true(it.conditions, kind));
        let accepted = if is("Accepted") { "accepted" } else { "refused" };
        let programmed = is("Programmed").then_some("programmed");
        for state in [accepted].into_iter().chain(programmed) {
            *counts.entry((object[0].kind, state)).or_default() += 1;
        }
    }
    // An Ingress has no conditions.
    for kind in Kind::all().filter(|kind| kind.has_status() && kind.role() != Role::Ingress) {
        let programmed = matches!(kind.role(), Role::Gateway | Role::ListenerSet).then_some("programmed");
        for state in ["accepted", "refused"].into_iter().chain(programmed) {
            let count = counts.get(&(kind, state)).copied().unwrap_or_default();
            telemetry.objects.get_or_create(&State { kind: kind.as_str(), state }).set(count);
        }
    }
}

fn is_true(conditions: &[Condition], kind: &str) -> bool {
    conditions.iter().any(|it| it.kind == kind && it.status == ConditionStatus::True)
}
