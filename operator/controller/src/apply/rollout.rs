//! Rolls out changes that affect many Gateways at once, such as a new release, a few Deployments at a time. A change to a single
//! Gateway never waits.
//!
//! A team can make its own rollouts fail or hang, so a failure stops further rollouts only in that namespace. A revision is
//! stopped for everybody when it has failed in several namespaces and works in none.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use postern_config::ObjectKey;
use postern_translate::Plan;
use postern_translate::kinds::key;
use postern_translate::workload::REVISION_ANNOTATION;
use serde_json::{Value, json};

use super::drift::Drift;
use super::stopwatches::Stopwatches;
use super::{Applier, State};
use crate::object::{ManagedRef, annotation};
use crate::translate::DesiredState;
use crate::translate::observe::WorkloadErrors;
use crate::watch::ManagedObject;

/// The annotation of a Deployment that was complete when it got its new pod template (revision): if its rollout fails, the
/// revision is to blame. An apply that changes the pods for another reason resets the annotation.
const WATCHED: &str = "postern.dev/watched";
/// How long a rollout may count as running before it is overdue. A user who edits a Deployment can postpone the deadline of
/// Kubernetes without limit, and a DaemonSet has none.
const MAX_TURN: Duration = Duration::from_secs(15 * 60);
/// The least number of namespaces in which a revision has to fail before it is stopped for everybody.
const MIN_FAILURES: usize = 2;

/// Which Deployments may get a new revision.
#[derive(Debug, Default, PartialEq)]
pub struct Queue {
    /// The Deployments whose rollout has to wait for others. They are not applied at all.
    pub waiting: BTreeSet<ObjectKey>,
    /// The Deployments whose new revision the API server has rejected. They block no other rollout, and are only applied as dry
    /// runs. When a dry run passes, the Deployment queues for its rollout again.
    pub dry_runs: BTreeSet<ObjectKey>,
    /// A Deployment whose rollout has failed or is overdue, and keeps others waiting.
    pub failed: Option<ObjectKey>,
}

/// Whether a Deployment may be written.
#[derive(Clone, Copy, Default, Eq, PartialEq)]
pub enum Turn {
    #[default]
    Now,
    /// The rollout waits for those of other Gateways: see [`Queue::waiting`].
    Waiting,
    /// The new revision was rejected, and is only validated again: see [`Queue::dry_runs`].
    DryRun,
}

/// The Deployment or DaemonSet that runs a Gateway.
pub struct Pods<'a> {
    pub name: ManagedRef,
    present: &'a ManagedObject,
    /// The identifier of the desired pod template, or the image for a Gateway that is not accepted and gets only image updates.
    revision: Option<&'a str>,
    is_accepted: bool,
    pub has_revision: bool,
}

impl<'a> Pods<'a> {
    /// Finds the Deployment or DaemonSet of a Gateway. `None` if there is none yet: creating it replaces no pods, so it never
    /// waits.
    pub fn of(
        applier: &'a Applier,
        desired: &'a DesiredState,
        gateway: &ObjectKey,
        plan: &'a Plan,
    ) -> Option<Self> {
        let Some(workload) = &plan.workload else {
            let (name, present) = applier.running_pods(&desired.cluster, gateway)?;
            let revision = Some(applier.infrastructure.image.as_str());
            return Some(Self {
                name,
                present,
                revision,
                is_accepted: false,
                has_revision: applier.has_image(present),
            });
        };
        let (kind, wanted) = workload.pods();
        let (name, revision) = ((kind, key(wanted)), annotation(wanted, REVISION_ANNOTATION));
        let present = desired.cluster.managed.get(&name)?;
        Some(Self {
            name,
            present,
            revision,
            is_accepted: true,
            has_revision: annotation(&present.metadata, REVISION_ANNOTATION) == revision,
        })
    }
}

/// The leader's record of running and finished rollouts.
#[derive(Default)]
pub struct Turns {
    /// The Deployments that are being rolled out.
    pub under_way: Stopwatches,
    /// The Deployments that have completed the rollout of their desired revision.
    finished: BTreeSet<ObjectKey>,
}

impl Turns {
    /// Returns how many of the Deployments `under_way` are exempt from the limit on concurrent rollouts. A Deployment that has
    /// finished its rollout looks unfinished again when it lacks pods, as after scaling up. Only one such Deployment per
    /// namespace counts against the limit, or a team could block all rollouts by scaling.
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
    /// The rollout has made no progress for `progressDeadlineSeconds`.
    Failed,
}

/// A Deployment that does not have the desired revision of its pods yet.
struct Due<'a> {
    key: ObjectKey,
    revision: Option<&'a str>,
    is_accepted: bool,
    is_complete: bool,
}

/// What the rollouts so far have shown about whether a revision of the data plane's pods works.
#[derive(Default)]
struct Evidence {
    /// Whether the pods of any Deployment are available with the revision.
    works: bool,
    /// A Deployment of each namespace in which the revision has failed.
    failures: BTreeMap<String, ObjectKey>,
    under_way: usize,
}

/// The rollouts that have begun.
#[derive(Default)]
struct Begun<'a> {
    revisions: BTreeMap<Option<&'a str>, Evidence>,
    /// How many of the limited concurrent rollouts each namespace occupies.
    turns: BTreeMap<String, usize>,
    /// The namespaces in which no further rollout begins, each with the Deployment that is the cause.
    stopped: BTreeMap<String, ObjectKey>,
}

impl Queue {
    /// Starts rollouts until `limit` of them are under way. The namespace with the fewest rollouts under way is next. Deployments
    /// that already lack pods or are still rolling out come last: a failure there would not show that the new revision is at
    /// fault.
    ///
    /// While one namespace has all running rollouts and `limit` is above one, the other namespaces share one extra rollout.
    pub(super) fn new<'a>(
        all: impl Iterator<Item = &'a Pods<'a>>,
        State { records, writing, .. }: &State,
        errors: &WorkloadErrors,
        limit: usize,
        turns: &mut Turns,
    ) -> Self {
        let rejected: BTreeSet<&ManagedRef> = errors.values().flat_map(BTreeMap::keys).collect();
        let (mut begun, mut under_way, mut due, mut paused) =
            (Begun::default(), Vec::new(), Vec::new(), Vec::new());
        let (mut dry_runs, finished) = (BTreeSet::new(), std::mem::take(&mut turns.finished));
        for &Pods { ref name, present, revision, is_accepted, has_revision } in all {
            let (name, progress) = (name.clone(), Progress::of(present));
            let is_complete = progress == Progress::Complete;
            if has_revision && (is_complete || finished.contains(&name.1)) {
                turns.finished.insert(name.1.clone());
            }
            if !has_revision && rejected.contains(&name) {
                dry_runs.insert(name.1);
            } else if present.data["spec"]["paused"] == true {
                // A paused Deployment replaces no pods and has no deadline, so it does not count against the limit on rollouts.
                paused.extend((!has_revision).then_some(Due {
                    key: name.1,
                    revision,
                    is_accepted,
                    is_complete,
                }));
            } else if has_revision {
                match progress {
                    Progress::Complete => {
                        begun.revisions.entry(revision).or_default().works |= wants_pods(present);
                    }
                    _ if !is_watched(present) => {}
                    Progress::UnderWay => under_way.push((name.1, revision)),
                    Progress::Failed => begun.fail(name.1, revision),
                }
            } else if writing.contains(&name)
                || records.get(&name).is_some_and(|it| it.is_awaited(&present.metadata))
            {
                under_way.push((name.1, revision));
            } else {
                due.push(Due { key: name.1, revision, is_accepted, is_complete });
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
        // If one namespace has all running rollouts, allow one more elsewhere: a team can keep its rollouts running forever, such
        // as by scaling its Deployments one after the other.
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

    /// Returns whether a Deployment may be written now, has to wait, or gets only a dry run.
    pub fn turn(&self, key: &ObjectKey) -> Turn {
        if self.waiting.contains(key) {
            Turn::Waiting
        } else if self.dry_runs.contains(key) {
            Turn::DryRun
        } else {
            Turn::Now
        }
    }
}

impl<'a> Begun<'a> {
    /// Counts the rollout of a Deployment as running, for its namespace and for its revision.
    fn add(&mut self, key: &ObjectKey, revision: Option<&'a str>) {
        *self.turns.entry(key.namespace.clone()).or_default() += 1;
        self.revisions.entry(revision).or_default().under_way += 1;
    }

    /// Notes a rollout that has failed or is overdue.
    fn fail(&mut self, key: ObjectKey, revision: Option<&'a str>) {
        self.revisions.entry(revision).or_default().failures.insert(key.namespace.clone(), key.clone());
        self.stopped.insert(key.namespace.clone(), key);
    }

    /// Returns the index of the Deployment whose rollout begins next, if any may.
    fn next(&self, due: &[Due<'a>], limit: usize) -> Option<usize> {
        let allowed = due.iter().enumerate().filter(|(_, it)| self.obstacle(it, limit).is_none());
        let turns = |key: &ObjectKey| self.turns.get(&key.namespace).copied();
        let allowed = allowed.filter(|(_, due)| turns(&due.key) < Some(limit));
        allowed.min_by_key(|(_, it)| (!it.is_complete, turns(&it.key), &it.key)).map(|(index, _)| index)
    }

    /// Returns the Deployment whose failed rollout keeps the rollout of `due` from beginning, if there is one.
    ///
    /// Until a revision works in some Deployment, its failed rollouts keep counting against `limit`. So a broken release reaches
    /// no more namespaces than its first round of rollouts did.
    fn obstacle(&self, due: &Due<'a>, limit: usize) -> Option<&ObjectKey> {
        let is_used_up =
            |it: &&Evidence| !it.works && it.failures.len() + it.under_way >= limit.max(MIN_FAILURES);
        // A Gateway that is not accepted gets only the new image. Every revision has that image, so the failures of all revisions
        // count for such a Gateway.
        let related =
            self.revisions.iter().filter(|(revision, _)| **revision == due.revision || !due.is_accepted);
        let of_revision = || {
            related
                .map(|(_, evidence)| evidence)
                .filter(is_used_up)
                .find_map(|it| it.failures.values().next())
        };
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

/// Returns whether a Deployment or a DaemonSet should have any pod. Without pods, it is complete with any revision.
fn wants_pods(object: &ManagedObject) -> bool {
    object.data["spec"]["replicas"] != 0 && object.data["status"]["desiredNumberScheduled"] != 0
}

/// Sets [`WATCHED`] on a Deployment that is about to be applied, if a failure of its rollout should stop other rollouts.
pub fn mark(present: &ManagedObject, drift: &[Drift], desired: &mut Value) {
    let annotations = &mut desired["metadata"]["annotations"];
    let is_new =
        annotation(&present.metadata, REVISION_ANNOTATION) != annotations[REVISION_ANNOTATION].as_str();
    let stays_watched = if is_new {
        Progress::of(present) == Progress::Complete
    } else {
        let changes_pods = drift.iter().any(|drift| drift.field.starts_with("spec.template"));
        is_watched(present) && !changes_pods
    };
    // Write `false` explicitly: leaving the annotation out of the apply would not remove it if `update_image` has set it by a
    // patch.
    if stays_watched || is_watched(present) {
        annotations[WATCHED] = stays_watched.to_string().into();
    }
}

/// Returns the annotations for a Deployment of which only the image is updated. The image is recorded as its revision, so the
/// Deployment queues for another rollout when its whole pod template can be applied again.
pub fn marks(present: &ManagedObject, image: &str) -> Value {
    json!({ REVISION_ANNOTATION: image, WATCHED: (Progress::of(present) == Progress::Complete).then_some("true") })
}

fn is_watched(present: &ManagedObject) -> bool {
    annotation(&present.metadata, WATCHED) == Some("true")
}

#[cfg(test)]
mod tests {
    use kube::api::DynamicObject;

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
