//! Checks AccessPolicies that have no check. Such a policy is meant to cancel a `replaceable` one, or else its check had a
//! misspelled field name, which the API server has dropped.

use postern_api::types::{AccessPolicy, AccessPolicySpec, ListenerSet};
use postern_config::ObjectKey;

use super::Draft;
use crate::inputs::Inputs;
use crate::inputs::parents::ParentKey;
use crate::inputs::targets::{ObjectKind, Target};
use crate::kinds::Kind;

/// Refuses a policy that has no check, unless it cancels a `replaceable` policy on one of its targets or on their parents.
pub(super) fn check(draft: &mut Draft<'_, '_>, key: &ObjectKey, spec: &AccessPolicySpec) {
    if spec.has_check() || key.is_converted() {
        return;
    }
    let inputs = draft.inputs;
    let mut above =
        inputs.targets_of::<AccessPolicy>(key).into_iter().flat_map(|target| at_and_above(inputs, target));
    let can_replace = spec.additive != Some(true)
        && above.any(|(target, listener)| {
            inputs.policies_of::<AccessPolicy>(&target).into_iter().any(|(entry, other)| {
                let is_apart =
                    listener.is_some_and(|own| entry.section.as_deref().is_some_and(|theirs| theirs != own));
                other.spec.replaceable == Some(true) && entry.policy != *key && !is_apart
            })
        });
    if !can_replace {
        draft.refuse(
            "the policy has no check, and no `replaceable` policy to replace: add `addresses`, `csrf`, `authentication`, \
             `authorization` or `external`, correct the spelling of that field, or delete the policy"
                .into(),
        );
    }
}

/// Returns a target with its parent ListenerSets and Gateways, each with the listener that the parentRef names, if any.
fn at_and_above<'a>(inputs: &Inputs<'a>, target: &Target) -> Vec<(Target, Option<&'a str>)> {
    let mut all = vec![(target.clone(), None)];
    if let Some(route) = target.route_name().and_then(|name| inputs.route(&name)) {
        for reference in route.parent_refs {
            let Some(ParentKey { kind, key }) = ParentKey::named(reference, &route.key.namespace) else {
                continue;
            };
            let kind = if kind == Kind::Gateway { ObjectKind::Gateway } else { ObjectKind::ListenerSet };
            all.push((Target { kind, key }, reference.section_name.as_deref()));
        }
    }
    let sets = all.iter().filter(|(target, _)| target.kind == ObjectKind::ListenerSet);
    let gateways = Vec::from_iter(sets.filter_map(|(set, _)| {
        let spec = inputs.get::<ListenerSet>(&set.key)?;
        Some((Target::gateway(&spec.parent_ref.gateway(&set.key.namespace)?), None))
    }));
    all.extend(gateways);
    all
}
