//! Finds the protecting policies whose targets are missing, and which therefore cover other requests than their authors meant.

use std::collections::BTreeSet;

use postern_config::{ObjectKey, SharedMap};
use postern_explain::describe::shields;
use postern_translate::Plan;
use postern_translate::api::TargetSelector;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::relations::{Need, Protection, Reference};

use super::errors::{Cause, Errors, label};

pub(super) type Plans = SharedMap<ObjectKey, Plan>;

/// Returns each enforced policy that can refuse requests, such as an AccessPolicy, with each target that it names.
fn references(objects: &ObjectSet) -> impl Iterator<Item = (ObjectRef, Reference)> {
    let all = objects.descendants().map(|it| (it, objects.relations(it.kind, it.key)));
    let enforced = all.filter(|(_, relations)| relations.protection == Some(Protection::Guard));
    enforced.flat_map(|(guard, relations)| {
        relations.targets.into_iter().map(move |target| ((guard.kind, guard.key.clone()), target))
    })
}

/// Adds a fatal error for each access or rate limit policy that would cover more than its author meant: a whole Gateway, because
/// the listener that it names does not exist, or a whole namespace, because it has neither a check nor labels in its selector, as
/// when its file is cut off.
pub(super) fn add_widened(objects: &ObjectSet, plans: &Plans, errors: &mut Errors) {
    for (key, policy) in objects.access_policies.iter().filter(|(_, policy)| !policy.spec.has_check()) {
        let selects_all = |it: &TargetSelector| it.match_labels.is_none() && it.match_expressions.is_empty();
        let refuses = |plan: &Plan| {
            plan.config
                .access_policies
                .get(&key.to_string())
                .is_some_and(|it| it.fault.is_some() && !it.audits)
        };
        if policy.spec.target_selectors.iter().any(selects_all) && plans.values().any(refuses) {
            let guard = (Kind::AccessPolicy, key.clone());
            let sentence = format!(
                "{} has no check and a selector without labels, so it would close its namespace",
                label(&guard)
            );
            errors.add_fatal(guard, sentence, "complete the policy, or delete it");
        }
    }
    for (guard, Reference { kind, key, need }) in references(objects) {
        let gateway =
            objects.gateways.get(&key).filter(|_| kind == Kind::Gateway && plans.contains_key(&key));
        let (Some(gateway), Need::Section(section)) = (gateway, need) else { continue };
        if gateway.spec.listeners.iter().all(|listener| listener.name != section) {
            let sentence = format!(
                "{} would cover all of Gateway {key}, which has no listener named `{section}`",
                label(&guard)
            );
            errors.add_fatal(guard, sentence, "correct its `sectionName`, or add the listener");
        }
    }
}

/// Returns each protecting policy, such as an AccessPolicy, with each of its targets that does not exist.
pub(super) fn missing(objects: &ObjectSet) -> BTreeSet<(ObjectRef, ObjectRef)> {
    let all = references(objects).map(|(guard, target)| (guard, (target.kind, target.key)));
    all.filter(|(_, (kind, key))| objects.get(*kind, key).is_none()).collect()
}

/// Returns an error for each policy with a `missing` target, if requests that it protected `before` are `now` served without it.
pub(super) fn lost(missing: &BTreeSet<(ObjectRef, ObjectRef)>, before: &Plans, now: &Plans) -> Errors {
    let mut errors = Errors::default();
    for (gateway, old) in before {
        // A Gateway that is gone may have been renamed.
        let is_successor =
            |other: &ObjectKey| other == gateway || !now.contains_key(gateway) && !before.contains_key(other);
        for (_, new) in now.iter().filter(|(other, _)| is_successor(other)) {
            let is_lifted = shields::lifted_guards(&old.config, &new.config);
            for (guard, target) in missing.iter().filter(|((kind, key), _)| is_lifted(*kind, key)) {
                let sentence = format!(
                    "{} has lost its target {}, and its requests would be served without it: correct the target, or remove it",
                    label(guard),
                    label(target)
                );
                errors.add(guard.clone(), Cause::Unsafe, 1, sentence);
            }
        }
    }
    errors
}
