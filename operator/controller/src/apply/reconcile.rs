//! One reconciliation: it brings the objects of a Gateway, a backend or a GatewayClass to the desired state.

use std::collections::BTreeMap;
use std::sync::Arc;

use kube::runtime::controller::Action;
use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef};
use serde_json::json;
use tokio::time::{Instant, timeout};

use super::object::{ApplyError, DesiredObject, Outcome, ca_bundle, desired_object, objects};
use super::orders::{Order, Orders};
use super::record::ApplyRecord;
use super::rollout::Turn;
use super::{Applier, TIMEOUT, budgets};
use crate::object::{ManagedRef, is_made_by};
use crate::queue::RETRY_BACKOFF;
use crate::sync::lock;
use crate::translate::daemon_sets::POD_KINDS;
use crate::translate::names::outdated_bundle;
use crate::watch::ClusterState;

/// Asks for a retry of the reconciliation: a write has failed, or the watch has not shown it yet. Waiting for a watch event is
/// not enough, because an object that is deleted right after its creation may cause none.
#[derive(Debug, thiserror::Error)]
#[error("some objects are not known to be as desired")]
pub struct Unfinished;

/// The retry state of a Gateway, backend or GatewayClass since all of its objects were last as desired.
#[derive(Default)]
pub struct Attempts {
    retries: u32,
    retry_at: Option<Instant>,
    /// When the watch should have returned the objects that the last reconciliation created.
    appear_by: Option<Instant>,
    /// Why the default PodDisruptionBudget is missing. It is logged once, and stays out of the status.
    budget_error: Option<String>,
}

/// The objects of one Gateway or backend, each with the result of its apply.
pub type Results = Vec<(ManagedRef, Result<Outcome, ApplyError>)>;

impl Applier {
    /// Reconciles a Gateway, backend or GatewayClass according to its newest [`Order`].
    pub(super) async fn reconcile(self: Arc<Self>, owner: ObjectRef) -> Result<Action, Unfinished> {
        let _slot = self.slots.take(&owner.1.namespace).await;
        let orders = {
            let mut state = lock(&self.state);
            let orders = state.orders.clone();
            state
                .writing
                .extend(orders.as_ref().and_then(|orders| orders.by_owner.get(&owner)?.rollout.clone()));
            orders
        };
        let Some((orders, order)) =
            orders.as_ref().and_then(|orders| Some((orders, orders.by_owner.get(&owner)?)))
        else {
            return Ok(Action::await_change());
        };
        // The future is boxed to save memory, because every Gateway can be waiting for its reconciliation at once.
        let is_done = Box::pin(self.follow(&owner, orders, order)).await;
        let mut state = lock(&self.state);
        if order.rollout.as_ref().is_some_and(|pods| state.writing.remove(pods)) {
            self.has_progressed.notify_one();
        }
        if !is_done {
            return Err(Unfinished);
        }
        state.attempts.remove(&owner);
        Ok(Action::await_change())
    }

    /// Returns when to repeat a reconciliation that has not finished its work.
    pub(super) fn retry(&self, owner: ObjectRef) -> Action {
        let (now, mut state) = (Instant::now(), lock(&self.state));
        let attempts = state.attempts.entry(owner).or_default();
        // Count only runs whose retry was due. If runs that changes trigger counted too, a busy Gateway would soon reach the
        // longest delay.
        if attempts.retry_at.is_some_and(|at| at <= now) {
            attempts.retries = attempts.retries.saturating_add(1);
        }
        let mut at = now + RETRY_BACKOFF.delay(attempts.retries);
        // Retry no later than when the watch should show the objects just created. One that was deleted at once is then recreated
        // without the long backoff from earlier failures.
        at = attempts.appear_by.filter(|by| *by > now).map_or(at, |by| by.min(at));
        attempts.retry_at = Some(at);
        Action::requeue(at - now)
    }

    /// Applies and prunes the objects of an owner, or sets its finalizer, as `order` says. Returns whether nothing is left to do.
    async fn follow(&self, owner: &ObjectRef, orders: &Orders, order: &Order) -> bool {
        let cluster = &*orders.desired.cluster;
        if let Some(is_used) = order.finalizer {
            return self.set_finalizer(cluster, &owner.1, is_used).await;
        }
        let applied = async {
            let mut results = self.apply(cluster, self.due_objects(owner, orders, order)).await;
            let plan = orders.desired.translation.plans.get(&owner.1).filter(|_| owner.0 == Kind::Gateway);
            let workload = plan.and_then(|plan| plan.workload.as_deref());
            if workload.is_none() && order.turn != Turn::Waiting {
                results.extend(
                    self.update_image(cluster, plan.map(|_| &owner.1), order.turn == Turn::DryRun).await,
                );
            }
            let is_done = self.record(owner, results);
            let budget = workload
                .and_then(|workload| workload.default_budget.as_ref())
                .filter(|_| order.has_default_budget);
            let budget = budget.map(|budget| desired_object(budgets::KIND, "policy/v1", json!(budget)));
            self.record_budget(owner, self.apply(cluster, Vec::from_iter(budget)).await) && is_done
        };
        let (is_pruned, is_applied) = tokio::join!(self.prune(cluster, &order.orphans), applied);
        is_pruned && is_applied
    }

    /// Returns the objects of a Gateway or backend to apply now, without those that wait for the rollouts of other Gateways.
    fn due_objects(
        &self,
        owner @ (kind, key): &ObjectRef,
        Orders { desired, ca, .. }: &Orders,
        order: &Order,
    ) -> Vec<DesiredObject> {
        let (cluster, translation) = (&desired.cluster, &desired.translation);
        if *kind != Kind::Gateway {
            return Vec::from_iter(
                translation.pod_selectors.get(owner).map(|it| desired_object("Service", "v1", json!(it))),
            );
        }
        let Some(plan) = translation.plans.get(key) else { return Vec::new() };
        let Some(workload) = &plan.workload else {
            return Vec::from_iter(self.renewed_bundle(cluster, key, ca.as_deref()));
        };
        let mut objects = objects(workload, ca.as_deref());
        objects.retain(|it| it.kind != "Service" || order.waiting_service.as_ref() != Some(&it.key));
        // An adoption replaces no pods, so it does not wait for the rollouts of other Gateways.
        objects.retain(|it| {
            !POD_KINDS.contains(&it.kind) || order.turn != Turn::Waiting || it.is_orphan(cluster)
        });
        for object in objects.iter_mut().filter(|object| POD_KINDS.contains(&object.kind)) {
            object.keep_foreign_probe(cluster);
            object.is_dry_run = order.turn == Turn::DryRun;
        }
        objects
    }

    /// Returns the updated CA ConfigMap of a Gateway that is not accepted: its pods keep running, and must trust the next CA.
    fn renewed_bundle(
        &self,
        cluster: &ClusterState,
        gateway: &ObjectKey,
        ca: Option<&str>,
    ) -> Option<DesiredObject> {
        let present =
            outdated_bundle(cluster, gateway, ca?).filter(|present| is_made_by(&self.controller, present))?;
        Some(ca_bundle(present, ca?))
    }

    /// Applies objects in their order.
    async fn apply(&self, cluster: &ClusterState, objects: Vec<DesiredObject>) -> Results {
        let (mut results, mut has_account) = (Vec::new(), false);
        for object in objects {
            // Without our own ServiceAccount, pods would run with the rights of somebody else's that has the same name.
            if POD_KINDS.contains(&object.kind) && !has_account {
                results.push(((object.kind, object.key), Err(ApplyError::NoAccount)));
                continue;
            }
            let applied = timeout(TIMEOUT, self.object(cluster, &object)).await;
            let result = applied.unwrap_or(Err(ApplyError::Transient));
            if object.kind == "ServiceAccount" {
                has_account = matches!(result, Ok(Outcome::Applied(_))) || object.exists(cluster);
            }
            results.push(((object.kind, object.key), result));
        }
        results
    }

    /// Records the results for the objects of an owner, and updates its errors. Returns whether all are as desired.
    fn record(&self, owner: &ObjectRef, results: Results) -> bool {
        let before = self.errors.borrow().get(owner).cloned();
        let (is_done, found) = self.messages(owner, results, before.as_ref());
        let found = Some(found).filter(|found| !found.is_empty());
        // Hold the lock until the errors are stored, or the `Planner` could drop the owner in between and leave its errors
        // behind.
        let state = lock(&self.state);
        if found != before && state.orders.as_ref().is_some_and(|orders| orders.by_owner.contains_key(owner))
        {
            self.errors.send_modify(|errors| errors.set(owner, found));
            self.has_progressed.notify_one();
        }
        is_done
    }

    /// Records the result for the default PodDisruptionBudget, whose error is only logged. Returns whether it is as desired.
    fn record_budget(&self, owner: &ObjectRef, results: Results) -> bool {
        let (is_done, mut found) = self.messages(owner, results, None);
        if let Some((_, error)) = found.pop_first() {
            let before = lock(&self.state)
                .attempts
                .entry(owner.clone())
                .or_default()
                .budget_error
                .replace(error.clone());
            if before.as_ref() != Some(&error) {
                tracing::warn!(error, "a Gateway runs without its default PodDisruptionBudget");
            }
        }
        is_done
    }

    /// Stores a record of each apply in `results`. Returns whether all objects are as desired, and the errors by object.
    fn messages(
        &self,
        owner: &ObjectRef,
        results: Results,
        before: Option<&BTreeMap<ManagedRef, String>>,
    ) -> (bool, BTreeMap<ManagedRef, String>) {
        let is_done = results.iter().all(|(_, result)| matches!(result, Ok(Outcome::InSync)));
        let mut found = BTreeMap::new();
        for (name, result) in results {
            let (kind, object) = &name;
            let message = match result {
                Ok(Outcome::InSync | Outcome::Waiting) => continue,
                Ok(Outcome::Applied(record)) => {
                    self.await_creation(owner, &record);
                    self.remember(name, record);
                    continue;
                }
                Err(ApplyError::Foreign) => Some(format!(
                    "{kind} `{object}` exists and does not belong to this {}: delete or rename it",
                    owner.0
                )),
                // Give the Deployment the error of its ServiceAccount. With an error, the Deployment does not count against the
                // limit on concurrent rollouts.
                Err(ApplyError::NoAccount) => found.get(&("ServiceAccount", object.clone())).cloned(),
                Err(ApplyError::Rejected(why)) => {
                    Some(format!("the API server rejects {kind} `{object}`: {why}"))
                }
                Err(ApplyError::Transient) => {
                    tracing::warn!(kind, %object, "cannot apply, will retry");
                    // A transient failure keeps the previous error of the object.
                    before.and_then(|before| before.get(&name)).cloned()
                }
            };
            found.extend(message.map(|message| (name, message)));
        }
        (is_done, found)
    }

    fn await_creation(&self, owner: &ObjectRef, record: &ApplyRecord) {
        if let Some(by) = record.appears_by() {
            lock(&self.state).attempts.entry(owner.clone()).or_default().appear_by = Some(by);
        }
    }
}
