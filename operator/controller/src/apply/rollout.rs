//! Rollouts of what is decided for many Gateways at once, such as a new release: a few Deployments at a time. What concerns a
//! single Gateway waits for nobody.
//!
//! A team can make its own rollouts fail or hang, so that stops further ones in its namespace only. A revision is stopped for
//! everybody when it has failed in several namespaces and works in none.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use postern_config::ObjectKey;
use postern_translate::kinds::key;
use postern_translate::workload::REVISION_ANNOTATION;
use serde_json::Value;

use super::drift::Drift;
use super::record::ApplyRecord;
use super::stopwatches::Stopwatches;
use crate::object::{ObjectRef, annotation};
use crate::translate::DesiredState;
use crate::translate::observe::WorkloadErrors;
use crate::watch::ManagedObject;

/// The annotation of a Deployment that was complete when it got its revision: if its rollout fails, the revision is to blame. An
/// apply that changes the pods for another reason removes it.
const WATCHED: &str = "postern.dev/watched";
/// How long a rollout may keep its turn. Whoever edits a Deployment can postpone the deadline of Kubernetes without limit, and a
/// DaemonSet has none.
const MAX_TURN: Duration = Duration::from_secs(15 * 60);
/// The least number of namespaces in which a revision has to fail before it is stopped for everybody.
const MIN_FAILURES: usize = 2;

/// Which Deployments may get a new revision.
#[derive(Debug, Default, PartialEq)]
pub struct Queue {
    /// Those whose turn has not come. Nothing of them is applied.
    pub waiting: BTreeSet<ObjectKey>,
    /// Those whose new revision was rejected. They hold no turn, so they are retried as dry runs, and queue again when one passes.
    pub dry_runs: BTreeSet<ObjectKey>,
    /// One whose rollout has failed or is overdue, and keeps others waiting.
    pub failed: Option<ObjectKey>,
}

/// What the leader remembers of rollouts from one round to the next.
#[derive(Default)]
pub struct Turns {
    /// The Deployments that are being rolled out.
    pub under_way: Stopwatches,
    /// The Deployments that have been complete with the revision that they should have.
    finished: BTreeSet<ObjectKey>,
}

impl Turns {
    /// Returns how many of the Deployments under way take no turn from other namespaces. Of those that lack pods again after their
    /// rollout, only one for each namespace does, or a team could hold all turns by scaling.
    fn excess<'a>(&self, under_way: impl Iterator<Item = &'a ObjectKey>) -> usize {
        let mut namespaces = BTreeSet::new();
        let relapsed =
            under_way.filter(|key| self.finished.contains(*key) && !self.under_way.is_overdue(key));
        relapsed.map(|key| namespaces.insert(&key.namespace)).filter(|is_first| !is_first).count()
    }
}

/// How far the rollout of a Deployment is.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Progress {
    Complete,
    UnderWay,
    /// It has made no progress for `progressDeadlineSeconds`.
    Failed,
}

/// A Deployment that does not have its revision yet.
struct Due<'a> {
    key: ObjectKey,
    revision: Option<&'a str>,
    is_complete: bool,
}

/// What the rollouts so far have shown about a revision.
#[derive(Default)]
struct Evidence {
    /// Whether the pods of any Deployment are available with it.
    works: bool,
    /// A Deployment of each namespace in which it has failed.
    failures: BTreeMap<String, ObjectKey>,
    under_way: usize,
}

/// The rollouts that have begun.
#[derive(Default)]
struct Begun<'a> {
    revisions: BTreeMap<Option<&'a str>, Evidence>,
    /// How many turns each namespace holds.
    turns: BTreeMap<String, usize>,
    /// The namespaces in which no further rollout begins, each with the Deployment that is the cause.
    stopped: BTreeMap<String, ObjectKey>,
}

impl Queue {
    /// Lets as many Deployments have their new revision as fill up `limit`. The namespace with the fewest rollouts under way is
    /// next. Deployments that are not complete come last: their pods would prove nothing about the revision.
    ///
    /// While one namespace holds all of several turns, the others share an additional one.
    pub fn new(
        desired: &DesiredState,
        records: &BTreeMap<ObjectRef, ApplyRecord>,
        errors: &WorkloadErrors,
        limit: usize,
        turns: &mut Turns,
    ) -> Self {
        let rejected: BTreeSet<&ObjectRef> = errors.values().flat_map(BTreeMap::keys).collect();
        let (mut begun, mut under_way, mut due, mut paused) =
            (Begun::default(), Vec::new(), Vec::new(), Vec::new());
        let (mut dry_runs, finished) = (BTreeSet::new(), std::mem::take(&mut turns.finished));
        for workload in desired.translation.plans.values().filter_map(|plan| plan.workload.as_ref()) {
            let (kind, wanted) = workload.pods();
            let name = (kind, key(wanted));
            // One that is created replaces no pods.
            let Some(present) = desired.cluster.managed.get(&name) else { continue };
            let (progress, revision) = (Progress::of(present), annotation(wanted, REVISION_ANNOTATION));
            let has_revision = annotation(&present.metadata, REVISION_ANNOTATION) == revision;
            let is_complete = progress == Progress::Complete;
            if has_revision && (is_complete || finished.contains(&name.1)) {
                turns.finished.insert(name.1.clone());
            }
            if !has_revision && rejected.contains(&name) {
                dry_runs.insert(name.1);
            } else if present.data["spec"]["paused"] == true {
                // It replaces no pods and has no deadline, so it needs no turn.
                paused.extend((!has_revision).then_some(Due { key: name.1, revision, is_complete }));
            } else if has_revision {
                match progress {
                    Progress::Complete => {
                        begun.revisions.entry(revision).or_default().works |= wants_pods(present);
                    }
                    _ if annotation(&present.metadata, WATCHED).is_none() => {}
                    Progress::UnderWay => under_way.push((name.1, revision)),
                    Progress::Failed => begun.fail(name.1, revision),
                }
            } else if records.get(&name).is_some_and(|it| it.is_awaited(&present.metadata)) {
                under_way.push((name.1, revision));
            } else {
                due.push(Due { key: name.1, revision, is_complete });
            }
        }
        turns.under_way.follow(under_way.iter().map(|(key, _)| key.clone()), MAX_TURN);
        let excess = turns.excess(under_way.iter().map(|(key, _)| key));
        for (key, revision) in under_way {
            match turns.under_way.is_overdue(&key) {
                true => begun.fail(key, revision),
                false => begun.add(&key, revision),
            }
        }
        for _ in begun.turns.values().sum::<usize>() - excess..limit {
            let Some(next) = begun.next(&due, limit) else { break };
            let Due { key, revision, .. } = due.swap_remove(next);
            begun.add(&key, revision);
        }
        // A team can keep rollouts under way without end, such as by scaling its Deployments one after the other.
        if limit > 1 && begun.turns.len() == 1 {
            let (own, mut others): (Vec<_>, Vec<_>) =
                due.into_iter().partition(|it| begun.turns.contains_key(&it.key.namespace));
            if let Some(next) = begun.next(&others, limit) {
                let Due { key, revision, .. } = others.swap_remove(next);
                begun.add(&key, revision);
            }
            others.extend(own);
            due = others;
        }
        due.extend(paused.into_iter().filter(|it| begun.obstacle(it, limit).is_some()));
        let failed = due.iter().filter_map(|it| begun.obstacle(it, limit)).min().cloned();
        Self { failed, dry_runs, waiting: due.into_iter().map(|it| it.key).collect() }
    }
}

impl<'a> Begun<'a> {
    /// Gives a Deployment a turn.
    fn add(&mut self, key: &ObjectKey, revision: Option<&'a str>) {
        *self.turns.entry(key.namespace.clone()).or_default() += 1;
        self.revisions.entry(revision).or_default().under_way += 1;
    }

    /// Notes a rollout that has failed or is overdue.
    fn fail(&mut self, key: ObjectKey, revision: Option<&'a str>) {
        self.revisions.entry(revision).or_default().failures.insert(key.namespace.clone(), key.clone());
        self.stopped.insert(key.namespace.clone(), key);
    }

    /// Returns the index of the Deployment that gets the next turn, if any may.
    fn next(&self, due: &[Due<'a>], limit: usize) -> Option<usize> {
        let allowed = due.iter().enumerate().filter(|(_, it)| self.obstacle(it, limit).is_none());
        let turns = |key: &ObjectKey| self.turns.get(&key.namespace).copied();
        let allowed = allowed.filter(|(_, due)| turns(&due.key) < Some(limit));
        allowed.min_by_key(|(_, it)| (!it.is_complete, turns(&it.key), &it.key)).map(|(index, _)| index)
    }

    /// Returns the Deployment whose rollout keeps this one from beginning.
    ///
    /// Until a revision works somewhere, its failures keep their turns. So a broken release reaches no more namespaces than the
    /// first rollouts did.
    fn obstacle(&self, due: &Due<'a>, limit: usize) -> Option<&ObjectKey> {
        let is_used_up =
            |it: &&Evidence| !it.works && it.failures.len() + it.under_way >= limit.max(MIN_FAILURES);
        let of_revision = || self.revisions.get(&due.revision).filter(is_used_up)?.failures.values().next();
        self.stopped.get(&due.key.namespace).or_else(of_revision)
    }
}

impl Progress {
    fn of(deployment: &ManagedObject) -> Self {
        let status = &deployment.data["status"];
        if status["observedGeneration"].as_i64() < deployment.metadata.generation {
            return Self::UnderWay;
        }
        // Only a DaemonSet has this field.
        if let Some(nodes) = status["desiredNumberScheduled"].as_i64() {
            let has_all = |field: &str| status[field].as_i64().unwrap_or_default() >= nodes;
            return if has_all("updatedNumberScheduled") && has_all("numberAvailable") {
                Self::Complete
            } else {
                Self::UnderWay
            };
        }
        let wanted = deployment.data["spec"]["replicas"].as_i64().unwrap_or(1);
        let has_all = |field: &str| status[field].as_i64().unwrap_or_default() == wanted;
        let mut conditions = status["conditions"].as_array().into_iter().flatten();
        if ["replicas", "updatedReplicas", "availableReplicas"].into_iter().all(has_all) {
            Self::Complete
        } else if conditions.any(|it| it["type"] == "Progressing" && it["status"] == "False") {
            Self::Failed
        } else {
            Self::UnderWay
        }
    }
}

/// Returns whether a Deployment or a DaemonSet should have any pod. One without is complete whatever its revision.
fn wants_pods(object: &ManagedObject) -> bool {
    object.data["spec"]["replicas"] != 0 && object.data["status"]["desiredNumberScheduled"] != 0
}

/// Marks a Deployment that is about to be applied, if a failure of its rollout is to stop those of others.
pub fn mark(present: &ManagedObject, drift: &[Drift], desired: &mut Value) {
    let annotations = &mut desired["metadata"]["annotations"];
    let is_new =
        annotation(&present.metadata, REVISION_ANNOTATION) != annotations[REVISION_ANNOTATION].as_str();
    let is_watched = if is_new {
        Progress::of(present) == Progress::Complete
    } else {
        let changes_pods = drift.iter().any(|drift| drift.field.starts_with("spec.template"));
        annotation(&present.metadata, WATCHED).is_some() && !changes_pods
    };
    if is_watched {
        annotations[WATCHED] = "true".into();
    }
}

#[cfg(test)]
mod tests {
    use kube::api::DynamicObject;
    use serde_json::json;

    use super::*;

    #[test]
    fn object_without_pods_proves_nothing_about_a_revision() {
        for (object, expected) in [
            (json!({ "metadata": {}, "spec": { "replicas": 0 } }), false),
            (json!({ "metadata": {}, "spec": { "replicas": 2 } }), true),
            (json!({ "metadata": {}, "status": { "desiredNumberScheduled": 0 } }), false),
            (json!({ "metadata": {}, "status": { "desiredNumberScheduled": 3 } }), true),
        ] {
            let object: DynamicObject = serde_json::from_value(object).expect("an object");
            let object = ManagedObject::from(object);
            assert_eq!(wants_pods(&object), expected, "{}", object.data);
        }
    }
}
