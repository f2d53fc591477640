//! Makes the decisions that span several Gateways, such as the order of rollouts, and finds the owners to reconcile.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef, key};
use tokio::time::Instant;

use super::budgets::Budgets;
use super::controllers::Controllers;
use super::load_balancers::LoadBalancers;
use super::prune::Orphan;
use super::rollout::{Pods, Queue, Turn, Turns};
use super::{Applier, State};
use crate::object::{ManagedRef, gateway_api_owner};
use crate::sync::lock;
use crate::translate::DesiredState;

/// The inputs that the reconciliations of all Gateways, backends and GatewayClasses share.
pub struct Orders {
    /// The translated workloads to apply, with the state of the cluster that they come from.
    pub desired: Arc<DesiredState>,
    /// The CA bundle that data planes trust.
    pub ca: Option<String>,
    /// What to do for each Gateway, backend and GatewayClass that has to be reconciled.
    pub by_owner: Arc<BTreeMap<ObjectRef, Order>>,
}

/// What the reconciliation of one Gateway, backend or GatewayClass may do.
#[derive(Default, PartialEq)]
pub struct Order {
    /// Whether the Deployment or DaemonSet may be written.
    pub turn: Turn,
    /// The Deployment or DaemonSet, if it gets a new revision now.
    pub rollout: Option<ManagedRef>,
    /// The LoadBalancer Service that must not be written yet, because its change waits for those of other Gateways.
    pub waiting_service: Option<ObjectKey>,
    pub has_default_budget: bool,
    pub orphans: Vec<Orphan>,
    /// Whether a GatewayClass is to gain the finalizer, or to lose it.
    pub finalizer: Option<bool>,
}

/// Decides which Gateways may roll out, change their load balancer or have a default PodDisruptionBudget. Runs on the leader.
#[derive(Default)]
pub struct Planner {
    budgets: Budgets,
    turns: Turns,
    load_balancers: LoadBalancers,
    /// The Deployment whose rollout keeps others waiting.
    failed_rollout: Option<ObjectKey>,
}

impl Planner {
    /// Decides what each Gateway, backend and GatewayClass may do, publishes these orders, and triggers the affected
    /// reconciliations. Unless `is_forced`, the previous orders are kept if no workload or managed object has changed.
    pub fn follow(
        &mut self,
        applier: &Applier,
        desired: Arc<DesiredState>,
        ca: Option<String>,
        is_forced: bool,
        controllers: &mut Controllers,
    ) {
        let mut state = lock(&applier.state);
        let before = state.orders.take();
        let same = before
            .as_ref()
            .filter(|it| !is_forced && it.ca == ca && has_same_workloads(&it.desired, &desired));
        if let Some(same) = same {
            // Keep the orders, but store the new desired state: the old one would keep deleted objects in memory.
            state.orders = Some(Arc::new(Orders { desired, ca, by_owner: Arc::clone(&same.by_owner) }));
            return;
        }
        let by_owner = Arc::new(self.decide(applier, &desired, &state));
        let orders = Arc::new(Orders { desired, ca, by_owner });
        let is_known = |owner: &ObjectRef| orders.by_owner.contains_key(owner);
        let changed = before.as_ref().and_then(|before| changed_owners(before, &orders));
        for (owner, order) in orders.by_owner.iter() {
            let last = before.as_ref().and_then(|before| before.by_owner.get(owner));
            // After a rejection, the dry run waits for the backoff. Otherwise dry run and apply could alternate without a pause.
            let is_rejected = last.is_some_and(|last| (last.turn, order.turn) == (Turn::Now, Turn::DryRun));
            if last != Some(order) && !is_rejected
                || changed.as_ref().is_none_or(|changed| changed.contains(owner))
            {
                controllers.trigger(owner);
            }
        }
        let gone = before.iter().flat_map(|before| before.by_owner.keys()).filter(|owner| !is_known(owner));
        gone.for_each(|owner| controllers.forget(owner));
        applier.errors.send_if_modified(|errors| {
            let count = errors.len();
            errors.retain(|owner, _| is_known(owner));
            errors.len() != count
        });
        state.attempts.retain(|owner, _| is_known(owner));
        state
            .records
            .retain(|name, record| !record.is_obsolete(orders.desired.cluster.managed.contains_key(name)));
        state.orders = Some(orders);
    }

    /// Returns when a decision about rollouts, load balancers or disruption budgets can next change without any event.
    pub fn next_deadline(&self) -> Option<Instant> {
        let all = [
            self.budgets.shortages.next_deadline(),
            self.turns.under_way.next_deadline(),
            self.load_balancers.next_turn(),
        ];
        all.into_iter().flatten().min()
    }

    fn decide(
        &mut self,
        applier: &Applier,
        desired: &DesiredState,
        state: &State,
    ) -> BTreeMap<ObjectRef, Order> {
        let limit = applier.concurrent_rollouts;
        let withdrawn_budgets = self.budgets.follow(desired);
        let plans = &desired.translation.plans;
        let pods = BTreeMap::from_iter(
            plans.iter().filter_map(|(key, plan)| Some((key, Pods::of(applier, desired, key, plan)?))),
        );
        let rollouts = Queue::new(pods.values(), state, &applier.errors.borrow(), limit, &mut self.turns);
        let waiting_services = self.load_balancers.follow(desired, &rollouts, limit);
        self.report(applier, &rollouts, &waiting_services);

        let mut orders = BTreeMap::<ObjectRef, Order>::new();
        for (gateway, plan) in plans {
            let (pods, workload) = (pods.get(gateway), plan.workload.as_deref());
            let turn = pods.map(|pods| rollouts.turn(&pods.name.1)).unwrap_or_default();
            let service = workload.and_then(|workload| Some(key(&workload.service.as_ref()?.metadata)));
            let order = Order {
                turn,
                rollout: pods
                    .filter(|pods| turn == Turn::Now && !pods.has_revision)
                    .map(|pods| pods.name.clone()),
                waiting_service: service.filter(|service| waiting_services.contains(service)),
                has_default_budget: workload
                    .is_some_and(|workload| self.budgets.allows(&desired.cluster, workload)),
                ..Order::default()
            };
            orders.insert((Kind::Gateway, gateway.clone()), order);
        }
        orders
            .extend(desired.translation.pod_selectors.keys().map(|owner| (owner.clone(), Order::default())));
        for (owner, orphan) in applier.orphans(desired, &withdrawn_budgets) {
            orders.entry(owner).or_default().orphans.push(orphan);
        }
        for (class, is_used) in applier.outdated_finalizers(&desired.cluster) {
            orders.insert(
                (Kind::GatewayClass, class.clone()),
                Order { finalizer: Some(is_used), ..Order::default() },
            );
        }
        orders
    }

    /// Exports how many Gateways wait for their rollout, and logs once which Deployment blocks them.
    fn report(&mut self, applier: &Applier, rollouts: &Queue, waiting_services: &BTreeSet<ObjectKey>) {
        // A Gateway's Deployment and Service have the same name, so the union counts each Gateway once.
        let waiting = i64::try_from(rollouts.waiting.union(waiting_services).count()).unwrap_or(i64::MAX);
        applier.telemetry.waiting_rollouts.set(waiting);
        if let Some(failed) =
            rollouts.failed.as_ref().filter(|failed| self.failed_rollout.as_ref() != Some(*failed))
        {
            tracing::warn!(
                deployment = %failed,
                waiting,
                "a rollout has failed or is stuck: further rollouts are paused until it succeeds, or until the image or the \
                 class parameters change"
            );
        }
        self.failed_rollout.clone_from(&rollouts.failed);
    }
}

/// Returns the Gateways and backends whose object, translation or generated objects have changed; `None` if all are affected.
fn changed_owners(before: &Orders, after: &Orders) -> Option<BTreeSet<ObjectRef>> {
    let (old, new) = (&before.desired, &after.desired);
    if before.ca != after.ca || !has_same_kinds(old, new) {
        return None;
    }
    let mut changed = BTreeSet::new();
    let plans = old.translation.plans.changes(&new.translation.plans);
    let plans = plans.filter(|change| change.differs_in(|plan| &plan.workload)).map(|change| change.key);
    changed.extend(plans.chain(changed_gateways(old, new)).map(|key| (Kind::Gateway, key.clone())));
    let classes = old.cluster.objects.gateway_classes.changed_keys(&new.cluster.objects.gateway_classes);
    changed.extend(classes.map(|key| (Kind::GatewayClass, key.clone())));
    let selectors = new.translation.pod_selectors.iter();
    let selectors =
        selectors.filter(|(key, service)| old.translation.pod_selectors.get(*key) != Some(service));
    changed.extend(selectors.map(|(owner, _)| owner.clone()));
    for change in old.cluster.managed.changes(&new.cluster.managed) {
        let owners = change.values().filter_map(|object| gateway_api_owner(&object.metadata));
        changed.extend(owners.map(|owner| super::owner_name(&change.key.1.namespace, owner)));
    }
    Some(changed)
}

/// Returns whether the desired workloads and their objects in the cluster are unchanged, as they are after an edit of a route.
///
/// Any edit of a Gateway or of parameters counts as a change, even if the workload stays the same. [`LoadBalancers`] has to see
/// the edit now, or it would mistake the next class-wide change of the Service for the result of that edit.
fn has_same_workloads(before: &DesiredState, after: &DesiredState) -> bool {
    let (old, new) = (&before.cluster, &after.cluster);
    let mut plans = before.translation.plans.changes(&after.translation.plans);
    has_same_kinds(before, after)
        && old.managed.is_identical(&new.managed)
        && old.objects.gateway_classes.is_identical(&new.objects.gateway_classes)
        && old.objects.parameters.is_identical(&new.objects.parameters)
        && is_same(&before.translation.pod_selectors, &after.translation.pod_selectors)
        && changed_gateways(before, after).next().is_none()
        && !plans.any(|change| change.differs_in(|plan| &plan.workload))
}

fn has_same_kinds(before: &DesiredState, after: &DesiredState) -> bool {
    let (old, new) = (&before.cluster, &after.cluster);
    old.resources == new.resources
        && old.forbidden_kinds == new.forbidden_kinds
        && old.failing_kinds == new.failing_kinds
}

/// Returns the Gateways that were created, edited or deleted. A new status is no edit.
fn changed_gateways<'a>(
    before: &'a DesiredState,
    after: &'a DesiredState,
) -> impl Iterator<Item = &'a ObjectKey> {
    let changes = before.cluster.objects.gateways.changes(&after.cluster.objects.gateways);
    let edits = changes.filter(|change| {
        change.differs_in(|it| (&it.metadata.uid, &it.metadata.generation, &it.spec.gateway_class_name))
    });
    edits.map(|change| change.key)
}

fn is_same<K: PartialEq, V>(one: &BTreeMap<K, Arc<V>>, other: &BTreeMap<K, Arc<V>>) -> bool {
    let mut pairs = one.iter().zip(other);
    one.len() == other.len() && pairs.all(|((a, old), (b, new))| a == b && Arc::ptr_eq(old, new))
}
