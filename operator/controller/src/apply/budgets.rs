//! Default PodDisruptionBudgets, for Gateways whose parameters configure none. No user asked for them, so they must do no harm:
//!
//! - The API server refuses to evict a pod that two budgets select, so ours gives way to any other.
//! - A budget blocks a drain for as long as an evicted pod cannot be replaced, so ours is deleted when that takes too long. It is
//!   created only while all pods are ready.
//! - A failure to apply one is logged, and does not appear in the status of the Gateway.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::core::{Selector, SelectorExt};
use postern_config::ObjectKey;
use postern_translate::kinds::key;
use postern_translate::workload::orphans::orphaned_by;
use postern_translate::workload::{CONTROLLER_ANNOTATION, DEFAULT_BUDGET_ANNOTATION, Workload};
use serde::Deserialize;

use super::stopwatches::Stopwatches;
use crate::translate::DesiredState;
use crate::watch::{ClusterState, ManagedObject};

/// The kind of a PodDisruptionBudget, as written in `kind:`.
pub const KIND: &str = "PodDisruptionBudget";
/// How long a Gateway may lack a pod before its default budget is deleted. That is enough to start a new node.
const MAX_SHORTAGE: Duration = Duration::from_secs(600);

/// Decides which Gateways have a default budget.
#[derive(Default)]
pub struct Budgets {
    /// The Deployments that have fewer ready pods than they should, each with a time limit.
    pub shortages: Stopwatches,
    /// The Deployments that may have a default budget.
    allowed: BTreeSet<ObjectKey>,
}

impl Budgets {
    /// Decides for a new desired state which Gateways get a default PodDisruptionBudget. Returns those that have to be deleted.
    pub fn follow(&mut self, desired: &DesiredState) -> BTreeSet<ObjectKey> {
        let cluster = &desired.cluster;
        let deployments =
            || cluster.managed_of("Deployment", None).filter(|(_, it)| has(it, CONTROLLER_ANNOTATION));
        let short = deployments().filter(|(_, it)| lacks_pods(it));
        self.shortages.follow(short.map(|(key, _)| key.clone()), MAX_SHORTAGE);
        let mut others = BTreeMap::<&str, Vec<Selector>>::new();
        for (key, budget) in cluster.managed_of(KIND, None).filter(|(_, it)| !has(it, CONTROLLER_ANNOTATION))
        {
            others.entry(key.namespace.as_str()).or_default().extend(selector(budget));
        }
        let allowed = deployments().filter(|(key, deployment)| {
            let others = others.get(key.namespace.as_str());
            !self.shortages.is_overdue(key) && !others.is_some_and(|others| is_selected(deployment, others))
        });
        self.allowed = allowed.map(|(key, _)| key.clone()).collect();
        // A budget without an owner, as after a restore, counts as a default one: the watch drops the annotation that would tell.
        let defaults = cluster.managed_of(KIND, None).filter(|(_, budget)| {
            has(budget, DEFAULT_BUDGET_ANNOTATION) || orphaned_by(&budget.metadata).is_some()
        });
        defaults.map(|(key, _)| key).filter(|key| !self.allowed.contains(key)).cloned().collect()
    }

    /// Returns whether the default PodDisruptionBudget of a workload is to be applied, according to the last [`Self::follow`].
    pub fn allows(&self, cluster: &ClusterState, workload: &Workload) -> bool {
        let Some(key) = workload.default_budget.as_ref().map(|budget| key(&budget.metadata)) else {
            return false;
        };
        let may_apply = match cluster.managed.get(&(KIND, key.clone())) {
            Some(present) => has(present, CONTROLLER_ANNOTATION),
            None => !self.shortages.contains(&key),
        };
        // Without a list of all PodDisruptionBudgets, the default one might select the same pods as a user's.
        let knows_others = !cluster.forbidden_kinds.contains(KIND) && !cluster.failing_kinds.contains(KIND);
        may_apply && knows_others && self.allowed.contains(&key)
    }
}

fn has(object: &ManagedObject, annotation: &str) -> bool {
    object.metadata.annotations.as_ref().is_some_and(|all| all.contains_key(annotation))
}

fn lacks_pods(deployment: &ManagedObject) -> bool {
    let ready = deployment.data["status"]["readyReplicas"].as_i64().unwrap_or_default();
    ready < deployment.data["spec"]["replicas"].as_i64().unwrap_or(1)
}

/// Returns the selector of a budget. A missing selector matches no pod, and an empty one all pods of the namespace.
fn selector(budget: &ManagedObject) -> Option<Selector> {
    LabelSelector::deserialize(&budget.data["spec"]["selector"]).ok()?.try_into().ok()
}

/// Returns whether any of the selectors matches the pods of a Deployment.
fn is_selected(deployment: &ManagedObject, selectors: &[Selector]) -> bool {
    let labels = &deployment.data["spec"]["template"]["metadata"]["labels"];
    let mut labels = BTreeMap::<String, String>::deserialize(labels).unwrap_or_default();
    // Kubernetes adds this label to the pods of every Deployment.
    labels.insert("pod-template-hash".into(), String::new());
    selectors.iter().any(|selector| selector.matches(&labels))
}
