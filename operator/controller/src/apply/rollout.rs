//! Rollouts of what is decided for many Gateways at once, such as a new release: a few Deployments at a time, and no further one
//! once a rollout has failed. What concerns a single Gateway waits for nobody.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::api::DynamicObject;
use postern_config::ObjectKey;
use postern_translate::kinds::key;
use postern_translate::workload::REVISION_ANNOTATION;
use serde_json::Value;

use super::drift::Drift;
use super::record::ApplyRecord;
use crate::object::ObjectRef;
use crate::translate::DesiredState;
use crate::translate::observe::WorkloadErrors;

/// The annotation of a Deployment that was complete when it got its revision: if its rollout fails, the revision is to blame. An
/// apply that changes the pods for another reason removes it.
const WATCHED: &str = "postern.dev/watched";

/// Which Deployments may get a new revision.
#[derive(Debug, Default, PartialEq)]
pub struct Queue {
    /// Those whose turn has not come. Nothing of them is applied.
    pub waiting: BTreeSet<ObjectKey>,
    /// The one whose rollout has failed. While it is there, all others wait.
    pub failed: Option<ObjectKey>,
}

/// How far the rollout of a Deployment is.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Progress {
    Complete,
    UnderWay,
    /// It has made no progress for `progressDeadlineSeconds`.
    Failed,
}

impl Queue {
    /// Lets as many Deployments have their new revision as fill up `limit`. Those that are not complete come last: their pods would
    /// prove nothing about the revision.
    pub fn new(
        desired: &DesiredState,
        records: &BTreeMap<ObjectRef, ApplyRecord>,
        errors: &WorkloadErrors,
        limit: usize,
    ) -> Self {
        let rejected: BTreeSet<&ObjectRef> = errors.values().flat_map(BTreeMap::keys).collect();
        let (mut under_way, mut failed, mut due, mut paused) = (0, None, Vec::new(), Vec::new());
        for workload in desired.translation.plans.values().filter_map(|plan| plan.workload.as_ref()) {
            let (kind, wanted) = workload.pods();
            let name = (kind, key(wanted));
            // One that is created replaces no pods, and one that cannot be applied must not keep others waiting.
            let present = desired.cluster.managed.get(&name).filter(|_| !rejected.contains(&name));
            let Some(present) = present else { continue };
            let progress = Progress::of(present);
            let has_revision =
                annotation(&present.metadata, REVISION_ANNOTATION) == annotation(wanted, REVISION_ANNOTATION);
            if present.data["spec"]["paused"] == true {
                // It replaces no pods and has no deadline, so it would keep its turn for ever.
                paused.extend((!has_revision).then_some(name.1));
            } else if has_revision {
                match progress {
                    _ if annotation(&present.metadata, WATCHED).is_none() => {}
                    Progress::Complete => {}
                    Progress::UnderWay => under_way += 1,
                    Progress::Failed => failed = failed.or(Some(name.1)),
                }
            } else if records.get(&name).is_some_and(|it| it.is_awaited(&present.metadata)) {
                under_way += 1;
            } else {
                due.push((progress != Progress::Complete, name.1));
            }
        }
        due.sort();
        let free = if failed.is_some() { 0 } else { limit.saturating_sub(under_way) };
        let mut waiting: BTreeSet<ObjectKey> = due.into_iter().skip(free).map(|(_, key)| key).collect();
        waiting.extend(paused.into_iter().filter(|_| failed.is_some()));
        Self { failed: failed.filter(|_| !waiting.is_empty()), waiting }
    }
}

impl Progress {
    fn of(deployment: &DynamicObject) -> Self {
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

/// Marks a Deployment that is about to be applied, if a failure of its rollout is to stop those of others.
pub fn mark(present: &DynamicObject, drift: &[Drift], desired: &mut Value) {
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

fn annotation<'a>(metadata: &'a ObjectMeta, name: &str) -> Option<&'a str> {
    metadata.annotations.as_ref()?.get(name).map(String::as_str)
}
