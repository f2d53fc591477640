//! Status helpers for all of Postern's own kinds: waiting for data planes, and the limit of sixteen ancestors.

use std::collections::BTreeSet;

use postern_api::types::{
    AncestorStatus, Condition, ConditionStatus, Gateway, MAX_ANCESTORS, ParentReference,
};
use postern_config::{ObjectKey, ResourceKey};

use crate::conditions::ConditionType;
use crate::inputs::Inputs;
use crate::kinds::{Kind, ObjectRef};
use crate::refusal::{Reason, Refusal, sentence};
use crate::snapshot::{Observed, ObservedGateway};
use crate::stage::Context;
use crate::translation::Translation;

/// Returns why the data planes of a Gateway do not apply this generation of an object yet. `carriers` returns the keys of the
/// configuration resources that contain the object, which data planes may have refused. Objects made from Ingresses are not
/// tracked, since nobody sees their statuses.
pub(in crate::status) fn reconciling(
    observed: &Observed,
    gateway: &ObjectKey,
    name: &ObjectRef,
    generation: i64,
    carriers: impl FnOnce() -> Vec<ResourceKey>,
) -> Option<Refusal> {
    let observed @ ObservedGateway { acknowledged_policies, refused, .. } =
        observed.of(gateway).filter(|_| !name.1.is_converted())?;
    let carriers = if refused.is_empty() { Vec::new() } else { carriers() };
    if let Some(why) = carriers.iter().find_map(|key| refused.get(key)) {
        return Some(Reason::Reconciling.because(format!(
            "data plane pods of the Gateway cannot apply the {} until they run the operator's release: {why}",
            name.0
        )));
    }
    (acknowledged_policies.as_ref()?.get(name) != Some(&generation)).then(|| {
        let message = format!("waiting for the data plane pods to load the current {} spec", name.0);
        Reason::Reconciling.because(observed.with_lagging_pods(message))
    })
}

/// Returns the objects of a kind for which [`reconciling`] may give another answer now than with `before`, the earlier reports of
/// the data planes.
pub(in crate::status) fn concerned(
    context: &Context<'_>,
    kind: Kind,
    before: &Observed,
) -> BTreeSet<ObjectKey> {
    let reached = &context.translation.policy_generations;
    let gateways = match (before, context.observed) {
        (Observed::Assumed, Observed::Assumed) => Vec::new(),
        (Observed::Known(before), Observed::Known(now)) => before.changed_keys(now).collect(),
        _ => reached.keys().collect(),
    };
    let mut names: Vec<&ObjectRef> = Vec::new();
    for (gateway, all) in gateways.into_iter().filter_map(|key| reached.get_key_value(key)) {
        let [old, new] = [before, context.observed].map(|it| {
            it.of(gateway).map(|it| ((&it.refused, &it.lagging_pods), it.acknowledged_policies.as_ref()))
        });
        match (old, new) {
            (Some((old_faults, Some(old))), Some((faults, Some(new)))) if old_faults == faults => {
                names.extend(old.changed_keys(new));
            }
            _ if old == new => {}
            _ => names.extend(all.keys()),
        }
    }
    names.into_iter().filter(|name| name.0 == kind).map(|name| name.1.clone()).collect()
}

/// Records which `generation` of an object is in the configurations of these Gateways; `None` if the object is no longer in them.
pub(in crate::status) fn set_generation(
    translation: &mut Translation,
    name: &ObjectRef,
    gateways: &[ObjectKey],
    generation: Option<i64>,
) {
    for gateway in gateways.iter().filter(|_| !name.1.is_converted()) {
        let mut all = translation.policy_generations.get(gateway).cloned().unwrap_or_default();
        all.set(name, generation);
        translation.policy_generations.set(gateway, (!all.is_empty()).then_some(all));
    }
}

/// Limits the ancestors of a policy to what a status has room for. If they do not fit, the last entry names the GatewayClass and
/// sums up the remaining Gateways: each of its conditions is the worst of theirs.
pub(in crate::status) fn within_bounds(
    inputs: &Inputs<'_>,
    mut entries: Vec<AncestorStatus>,
) -> Vec<AncestorStatus> {
    if entries.len() <= MAX_ANCESTORS {
        return entries;
    }
    let rest = entries.split_off(MAX_ANCESTORS - 1);
    let gateway = |entry: &AncestorStatus| {
        let ParentReference { namespace, name, .. } = &entry.ancestor_ref;
        ObjectKey::new(namespace.clone().unwrap_or_default(), name.as_str())
    };
    let worst = |kind: ConditionType| {
        let all = rest.iter().flat_map(|entry| entry.conditions.iter().map(move |it| (entry, it)));
        let of_kind = all.filter(|(_, it)| it.kind == kind.as_str());
        // The worst condition is a False one, or else one with a special reason. A fully healthy condition has its type as its
        // reason.
        let (entry, worst) =
            of_kind.min_by_key(|(_, it)| (it.status == ConditionStatus::True, it.reason == it.kind))?;
        let place = if worst.reason == worst.kind {
            String::new()
        } else {
            format!(", such as `{}`", gateway(entry))
        };
        let message = sentence(format!(
            "this entry stands for {} further Gateways{place}. {}",
            rest.len(),
            worst.message
        ));
        Some(Condition { message, ..worst.clone() })
    };
    let accepted = worst(ConditionType::Accepted);
    let programmed = worst(ConditionType::Programmed)
        .filter(|_| accepted.as_ref().is_some_and(|it| it.status == ConditionStatus::True));
    let conditions =
        [accepted, programmed, worst(ConditionType::ResolvedRefs)].into_iter().flatten().collect();
    let first = rest[0].clone();
    let class = inputs.get::<Gateway>(&gateway(&first)).map(|spec| spec.gateway_class_name.clone());
    let ancestor_ref = ParentReference {
        kind: Kind::GatewayClass.into(),
        namespace: None,
        name: class.unwrap_or_default(),
        ..first.ancestor_ref
    };
    entries.push(AncestorStatus { ancestor_ref, controller_name: first.controller_name, conditions });
    entries
}
