//! Compares the statuses that translation computes from a cluster's objects with the statuses stored in the cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_controller::conditions::WAITING;
use postern_controller::{last_programmed_generation, listener_sets};
use postern_translate::api::{Condition, Gateway, GatewayStatusAddress};
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::snapshot::{Observed, ObservedGateway, Snapshot};
use postern_translate::{Part, SHADOWED, Statuses};

use super::stamp;
use super::{Finding, subject, summary};

/// The condition types that are copied from the cluster instead of computed. Most depend on data planes, networks or the
/// operator's release. `SHADOWED` depends on other routes, which may be in a namespace that the user cannot read.
const OBSERVED: [&str; 5] = ["AddressesAssigned", "Programmed", "SupportedVersion", SHADOWED, WAITING];

/// Reads the addresses and the served generations of Gateways from their statuses. The `supplied` Gateways, which the command has
/// added for Ingresses, count as served.
pub fn observed(objects: &ObjectSet, supplied: &[ObjectRef]) -> Observed {
    let sets = listener_sets(objects, |set| last_programmed_generation(&set.status.as_ref()?.conditions));
    let observe = |(key, gateway): (&ObjectKey, &Arc<Gateway>)| {
        let mut status = gateway.status.clone().unwrap_or_default();
        let is_supplied = supplied.contains(&(Kind::Gateway, key.clone()));
        status.addresses.extend(is_supplied.then(|| GatewayStatusAddress::ip("127.0.0.1")));
        let observed = ObservedGateway {
            has_workload: !status.addresses.is_empty(),
            acknowledged_generation: last_programmed_generation(&status.conditions)
                .or(is_supplied.then_some(1)),
            acknowledged_listener_sets: sets.get(key).cloned().unwrap_or_default(),
            addresses: status.addresses,
            ..ObservedGateway::default()
        };
        (key.clone(), observed)
    };
    Observed::Known(objects.gateways.iter().map(observe).collect())
}

/// Returns the statuses in the cluster, without the entries of other controllers.
pub fn ours(snapshot: &Snapshot) -> Statuses {
    let ours = &snapshot.settings.controller_name;
    let mut reported = stamp::present(&snapshot.objects);
    reported.routes.for_each_mut(|_, it| Arc::make_mut(it).parents.retain(|it| it.controller_name == *ours));
    reported
        .descendants
        .for_each_mut(|_, it| Arc::make_mut(it).ancestors.retain(|it| it.controller_name == *ours));
    reported
}

/// Adds the conditions that only the cluster knows to `wanted`, the statuses that the command has computed. Returns a finding for
/// each status in the cluster that is outdated or differs from the computed one.
pub fn compare(wanted: &mut Statuses, snapshot: &Snapshot) -> Vec<Finding> {
    let reported = ours(snapshot);
    stamp::pair(wanted, &reported, &mut complete);
    let reported: BTreeMap<String, &[Condition]> =
        reported.conditions().map(|it| (subject(&it), it.conditions)).collect();
    let differences = wanted.conditions().filter_map(|it| {
        let reported = reported.get(&subject(&it)).copied().unwrap_or_default();
        let fact = match behind(it.conditions, reported) {
            // An outdated status is reported for the Gateway or ListenerSet, not again for each listener.
            Some(_) if matches!(it.part, Part::Listener(_)) => return None,
            Some(behind) => behind,
            None => disagreement(it.conditions, reported)?,
        };
        Some(Finding::new(&it, fact))
    });
    differences.collect()
}

/// Copies conditions from the cluster (`reported`) into the computed ones (`wanted`): those that cannot be computed, and those
/// that agree anyway, so that the cluster's message is shown. Conditions of another generation of the object are left out.
fn complete(wanted: &mut Vec<Condition>, reported: &[Condition]) {
    let generation = wanted.first().and_then(|condition| condition.observed_generation);
    for said in reported.iter().filter(|said| said.observed_generation == generation) {
        // Commands read no Secrets from a cluster, so they cannot detect overlapping certificates or a policy's missing Secret.
        let is_observed = OBSERVED.contains(&said.kind.as_str())
            || ["InvalidPolicy", "OverlappingCertificates"].contains(&said.reason.as_str());
        match wanted.iter_mut().find(|condition| condition.kind == said.kind) {
            Some(condition) if is_observed || is_same(condition, said) => *condition = said.clone(),
            None if is_observed => wanted.push(said.clone()),
            Some(_) | None => {}
        }
    }
    wanted.sort_by(|a, b| a.kind.cmp(&b.kind));
}

/// Describes how the reported status lags behind the generation of its object, if it does.
fn behind(wanted: &[Condition], reported: &[Condition]) -> Option<String> {
    let generation =
        |conditions: &[Condition]| conditions.iter().filter_map(|it| it.observed_generation).max();
    let now = generation(wanted)?;
    match generation(reported) {
        None => Some("not written yet".into()),
        Some(then) => (then < now)
            .then(|| format!("written for generation {then}, but the object is at generation {now}")),
    }
}

/// Describes the first condition in the cluster that differs from the computed condition of the same type.
fn disagreement(wanted: &[Condition], reported: &[Condition]) -> Option<String> {
    let differs = |said: &&Condition| {
        wanted.iter().any(|condition| condition.kind == said.kind && !is_same(condition, said))
    };
    reported.iter().find(differs).map(|said| format!("{}: {}", summary(said), said.message))
}

fn is_same(one: &Condition, other: &Condition) -> bool {
    (one.status, &one.reason) == (other.status, &other.reason)
}

#[cfg(test)]
mod tests {
    use postern_translate::api::ConditionStatus;

    use super::*;

    fn condition(kind: &str, is_true: bool, reason: &str, generation: i64) -> Condition {
        Condition {
            kind: kind.into(),
            status: if is_true { ConditionStatus::True } else { ConditionStatus::False },
            reason: reason.into(),
            message: format!("{reason} of {generation}"),
            observed_generation: Some(generation),
            last_transition_time: None,
        }
    }

    #[test]
    fn programmed_is_the_word_of_the_cluster_for_the_current_generation_alone() {
        let pending = condition("Programmed", false, "Pending", 2);
        for (generation, reason) in [(2, "AddressNotAssigned"), (1, "Pending")] {
            let mut wanted = vec![pending.clone()];
            complete(&mut wanted, &[condition("Programmed", false, "AddressNotAssigned", generation)]);
            assert_eq!(wanted[0].reason, reason, "generation {generation}");
        }
    }

    #[test]
    fn conditions_that_follow_from_objects_are_compared() {
        let wanted = [condition("ResolvedRefs", false, "BackendNotFound", 2)];
        assert_eq!(behind(&wanted, &[]).as_deref(), Some("not written yet"));
        let before = condition("ResolvedRefs", false, "BackendNotFound", 1);
        let said = behind(&wanted, &[before]);
        assert_eq!(said.as_deref(), Some("written for generation 1, but the object is at generation 2"));
        assert_eq!((behind(&wanted, &wanted), disagreement(&wanted, &wanted)), (None, None));
        let said = disagreement(&wanted, &[condition("ResolvedRefs", true, "ResolvedRefs", 2)]);
        assert_eq!(said.as_deref(), Some("ResolvedRefs is True (ResolvedRefs): ResolvedRefs of 2"));
    }
}
