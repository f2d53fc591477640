//! Applies workloads: server-side apply of objects that drifted, by the leader only. Objects of others are never touched.

mod adopt;
mod budgets;
mod drift;
mod finalizer;
mod jobs;
mod load_balancers;
mod object;
mod probe;
mod prune;
mod record;
mod replicas;
mod rollout;
mod round;
mod settled;
mod stopwatches;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use budgets::Budgets;
use futures::FutureExt;
use jobs::Jobs;
use kube::api::{DeleteParams, DynamicObject, Preconditions};
use kube::core::discovery::ApiResource;
use kube::{Api, Client};
use load_balancers::LoadBalancers;
use object::{ApplyError, DesiredObject, Outcome, ca_bundle, desired_object};
use postern_config::ObjectKey;
use postern_translate::api::{GatewaySpec, Kind, XBackendSpec};
use prune::Prunes;
use record::ApplyRecord;
use rollout::{Queue, Turns};
use round::Round;
use serde_json::json;
use settled::Settled;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout};

use crate::object::{ObjectRef, is_made_by};
use crate::queue::RETRY_BACKOFF;
use crate::telemetry::{KindLabel, Telemetry, Write};
use crate::translate::DesiredState;
use crate::translate::daemon_sets::POD_KINDS;
use crate::translate::names::outdated_bundle;
use crate::translate::observe::WorkloadErrors;
use crate::watch::{ClusterState, MANAGED_KINDS, ManagedKind};

/// Time limit for one object; the next round tries again.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Creates, updates and prunes the objects of workloads.
#[derive(Clone)]
pub struct Applier {
    client: Client,
    controller: String,
    /// How many Deployments may get a new revision at the same time, and how many load balancers a change of their class.
    concurrent_rollouts: usize,
    telemetry: Telemetry,
    records: Arc<BTreeMap<ObjectRef, ApplyRecord>>,
    /// The Deployment whose rollout keeps others waiting.
    failed_rollout: Option<ObjectKey>,
    /// The default PodDisruptionBudgets that have to be deleted.
    withdrawn_budgets: Arc<BTreeSet<ObjectKey>>,
}

/// The objects of one owner with what came of each.
type Results = Vec<(ObjectRef, Result<Outcome, ApplyError>)>;

/// What is left of one round for the next.
#[derive(Default)]
struct Work {
    /// By owner.
    applies: Jobs<Results>,
    prunes: Prunes,
    /// The workloads that need nothing.
    settled: Settled,
    budgets: Budgets,
    turns: Turns,
    load_balancers: LoadBalancers,
}

impl Applier {
    /// Applies with this client, as the controller of this name. A new revision is rolled out to so many Gateways at the same time.
    pub fn new(client: Client, controller: &str, concurrent_rollouts: usize, telemetry: Telemetry) -> Self {
        Self {
            client,
            controller: controller.into(),
            concurrent_rollouts,
            telemetry,
            records: Arc::default(),
            failed_rollout: None,
            withdrawn_budgets: Arc::default(),
        }
    }

    /// Applies after every change while this replica leads. `ca` is the bundle that data planes trust.
    pub async fn run(
        mut self,
        mut desired: watch::Receiver<Option<Arc<DesiredState>>>,
        mut leads: watch::Receiver<bool>,
        mut ca: watch::Receiver<Option<String>>,
        errors: watch::Sender<WorkloadErrors>,
    ) {
        let (mut retries, mut retry_at) = (None::<u32>, None);
        let (mut work, mut found) = (Work::default(), WorkloadErrors::default());
        // The state of the last round, with its bundle.
        let mut last: Option<(Arc<DesiredState>, Option<String>)> = None;
        loop {
            tokio::select! {
                changed = desired.changed() => if changed.is_err() { return },
                changed = leads.changed() => if changed.is_err() { return },
                Ok(()) = ca.changed() => {}
                () = sleep_until(retry_at.unwrap_or_else(Instant::now)), if retry_at.is_some() => {}
                () = work.applies.ended_late() => retry_at = Some(Instant::now()),
                () = work.prunes.jobs.ended_late() => retry_at = Some(Instant::now()),
                () = work.budgets.shortages.next_deadline() => retry_at = Some(Instant::now()),
                () = work.load_balancers.next_turn() => retry_at = Some(Instant::now()),
                () = work.turns.under_way.next_deadline() => retry_at = Some(Instant::now()),
            }
            let newest = desired.borrow_and_update().clone();
            let Some(newest) = newest.filter(|_| *leads.borrow_and_update()) else {
                self.records = Arc::default();
                work = Work::default();
                (retries, retry_at, last) = (None, None, None);
                continue;
            };
            let bundle = ca.borrow_and_update().clone();
            let is_retry = retry_at.is_some_and(|at| at <= Instant::now());
            let is_same =
                last.as_ref().is_some_and(|(last, ca)| *ca == bundle && has_same_workloads(last, &newest));
            if !is_retry && is_same {
                self.count_contended();
                // The older state would keep objects in memory that are gone.
                last = Some((newest, bundle));
                continue;
            }
            let retry = self.apply(&newest, bundle.as_deref(), &mut work, &leads, &mut found).await;
            errors.send_if_modified(|known| std::mem::replace(known, found.clone()) != found);
            // A round that a change started does not lengthen the delay, or a busy cluster would reach the maximum at once.
            retries = retry.then(|| retries.map_or(0, |count| count.saturating_add(is_retry.into())));
            // An object that was deleted right after its creation must not wait for the backoff of earlier rounds.
            let longest =
                self.records.values().filter_map(ApplyRecord::time_to_appear).max().unwrap_or(Duration::MAX);
            retry_at = retries.map(|count| Instant::now() + RETRY_BACKOFF.delay(count).min(longest));
            last = Some((newest, bundle));
        }
    }

    /// Brings all workloads, and the Services that find pods, to the desired state. Renews the errors, which are by the object that
    /// they are for, and returns whether to retry without a change.
    async fn apply(
        &mut self,
        desired: &Arc<DesiredState>,
        ca: Option<&str>,
        work: &mut Work,
        leads: &watch::Receiver<bool>,
        errors: &mut WorkloadErrors,
    ) -> bool {
        self.withdrawn_budgets = Arc::new(work.budgets.follow(desired));
        let (pruned, mut retry) = self.prune(desired, &mut work.prunes, leads).await;
        for name in pruned {
            // When it is needed again, nobody has undone our last apply of it.
            Arc::make_mut(&mut self.records).remove(&name);
        }
        let rollouts = Queue::new(desired, &self.records, errors, self.concurrent_rollouts, &mut work.turns);
        let waiting_services = work.load_balancers.follow(desired, &rollouts, self.concurrent_rollouts);
        self.report(&rollouts, &waiting_services);
        let round = Round { desired: desired.clone(), ca: ca.map(String::from), rollouts, waiting_services };
        self.enqueue(&Arc::new(round), work, leads);
        errors.retain(|owner, _| work.applies.queue.contains(owner));
        for (owner, results) in work.applies.results().await {
            retry |= self.record(&owner, results, errors);
        }
        retry |= work.applies.is_busy();
        let still_leads = *leads.borrow();
        retry |= still_leads && self.sync_finalizers(desired).await;
        let managed = &desired.cluster.managed;
        Arc::make_mut(&mut self.records)
            .retain(|name, record| !record.is_obsolete(managed.contains_key(name)));
        self.count_contended();
        retry
    }

    /// Queues the objects of each owner, unless they are known to be as desired.
    fn enqueue(&self, round: &Arc<Round>, work: &mut Work, leads: &watch::Receiver<bool>) {
        let (desired, ca) = (&round.desired, round.ca.as_deref());
        // What waits was meant for an older state.
        work.applies.queue.clear();
        work.settled.follow(desired, ca);
        let apply = |objects| {
            let (this, desired, leads) = (self.clone(), desired.clone(), leads.clone());
            async move { this.objects(&desired.cluster, objects, &leads).await }.boxed()
        };
        for (key, plan) in &desired.translation.plans {
            // The pods of a Gateway that is not accepted keep running, and have to trust the next CA.
            if let (None, Some(bundle)) = (&plan.workload, ca)
                && let Some(present) = outdated_bundle(&desired.cluster, key, bundle)
                && is_made_by(&self.controller, present)
            {
                work.applies
                    .queue
                    .push((GatewaySpec::KIND, key.clone()), apply(vec![ca_bundle(present, bundle)]));
            }
            let Some(workload) = plan.workload.as_ref().filter(|it| !work.settled.contains(key, it)) else {
                continue;
            };
            let owner = (GatewaySpec::KIND, key.clone());
            // An earlier apply that is still under way must not have the last word.
            if !work.applies.queue.contains(&owner)
                && round.objects(workload).iter().all(|it| self.is_in_sync(&desired.cluster, it))
            {
                work.settled.insert(key, workload);
                continue;
            }
            // The objects are built when the job begins, since they take 50 KiB, and every Gateway can be waiting.
            let (this, round, workload, leads) =
                (self.clone(), round.clone(), workload.clone(), leads.clone());
            let job = async move {
                this.objects(&round.desired.cluster, round.due_objects(&workload), &leads).await
            };
            work.applies.queue.push(owner, job.boxed());
        }
        for budget in work.budgets.due(desired, |it| self.is_in_sync(&desired.cluster, it)) {
            // As its own owner, so that no error of it reaches the status of the Gateway.
            work.applies.queue.push((budgets::KIND, budget.key.clone()), apply(vec![budget]));
        }
        for (key, service) in &desired.translation.pod_selectors {
            let service = desired_object("Service", "v1", json!(service));
            work.applies.queue.push((XBackendSpec::KIND, key.clone()), apply(vec![service]));
        }
    }

    /// Records what came of the objects of an owner, and renews its errors. Returns whether to retry.
    fn record(&mut self, owner: &ObjectRef, results: Results, errors: &mut WorkloadErrors) -> bool {
        // Retry after an apply, too. An object that is deleted right afterwards never comes back: no event would start a round.
        let retry = results.iter().any(|(_, result)| !matches!(result, Ok(Outcome::InSync)));
        let mut found = BTreeMap::new();
        for (name, result) in results {
            let (kind, object) = &name;
            let message = match result {
                Ok(Outcome::InSync | Outcome::Waiting) => continue,
                Ok(Outcome::Applied(record)) => {
                    self.remember(name, record);
                    continue;
                }
                Err(ApplyError::Foreign) => Some(format!(
                    "{kind} `{object}` exists and does not belong to this {}: delete or rename it",
                    owner.0
                )),
                // With an error of its own, it takes no turn from the rollouts of others.
                Err(ApplyError::NoAccount) => found.get(&("ServiceAccount", object.clone())).cloned(),
                Err(ApplyError::Rejected(why)) => {
                    Some(format!("the API server rejects {kind} `{object}`: {why}"))
                }
                Err(ApplyError::Transient) => {
                    tracing::warn!(kind, %object, "cannot apply, will retry");
                    // No answer does not take back the last one.
                    errors.get(owner).and_then(|before| before.get(&name)).cloned()
                }
            };
            found.extend(message.map(|message| (name, message)));
        }
        if let Some(error) = found.get(owner).filter(|_| errors.get(owner) != Some(&found)) {
            tracing::warn!(error, "a Gateway runs without its default PodDisruptionBudget");
        }
        errors.set(owner, Some(found).filter(|found| !found.is_empty()));
        retry
    }

    /// Says how many Gateways wait for a turn, and once which Deployment has stopped them.
    fn report(&mut self, rollouts: &Queue, waiting_services: &BTreeSet<ObjectKey>) {
        // The pods and the Service of a Gateway have the same name.
        let waiting = i64::try_from(rollouts.waiting.union(waiting_services).count()).unwrap_or(i64::MAX);
        self.telemetry.waiting_rollouts.set(waiting);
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

    /// Applies the objects of one owner, as long as this replica `leads`.
    async fn objects(
        &self,
        cluster: &ClusterState,
        objects: Vec<DesiredObject>,
        leads: &watch::Receiver<bool>,
    ) -> Results {
        let (mut results, mut has_account) = (Vec::new(), false);
        for object in objects {
            let may_write = *leads.borrow();
            if !may_write {
                break;
            }
            // Pods would have the rights of whichever ServiceAccount has the name.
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

    fn remember(&mut self, name: ObjectRef, record: ApplyRecord) {
        let was_contended = self.records.get(&name).is_some_and(ApplyRecord::is_contended);
        if record.is_contended() && !was_contended {
            let (kind, object) = &name;
            tracing::warn!(
                kind,
                %object,
                fields = record.repaired(),
                "another controller keeps reverting the operator's changes, backing off"
            );
        }
        Arc::make_mut(&mut self.records).insert(name, record);
    }

    fn count_contended(&self) {
        let contended = Vec::from_iter(self.records.iter().filter(|(_, record)| record.is_contended()));
        for ManagedKind { kind, .. } in MANAGED_KINDS.into_iter().filter(|it| it.kind != "Pod") {
            let records = contended.iter().filter(|((of, _), _)| *of == kind);
            let count = i64::try_from(records.count()).unwrap_or(i64::MAX);
            self.telemetry.contended.get_or_create(&KindLabel { kind }).set(count);
        }
    }

    fn api(&self, resource: &ApiResource, namespace: &str) -> Api<DynamicObject> {
        Api::namespaced_with(self.client.clone(), namespace, resource)
    }

    fn count(&self, kind: &'static str, result: &'static str) {
        self.telemetry.workload_writes.get_or_create(&Write { kind, result }).inc();
    }
}

/// Returns whether workloads and all that they are compared with are the same. Most changes are of routes.
///
/// Each edit of a Gateway or of parameters needs a round, or [`LoadBalancers`] would attribute a later change of the class to it.
fn has_same_workloads(before: &DesiredState, after: &DesiredState) -> bool {
    let (old, new) = (&before.cluster, &after.cluster);
    let mut gateways = old.objects.gateways.changes(&new.objects.gateways);
    let mut plans = before.translation.plans.changes(&after.translation.plans);
    old.resources == new.resources
        && old.managed.is_identical(&new.managed)
        && old.objects.gateway_classes.is_identical(&new.objects.gateway_classes)
        && old.objects.parameters.is_identical(&new.objects.parameters)
        && is_same(&before.translation.pod_selectors, &after.translation.pod_selectors)
        && !gateways.any(|change| {
            change.differs_in(|it| (&it.metadata.uid, &it.metadata.generation, &it.spec.gateway_class_name))
        })
        && !plans.any(|change| change.differs_in(|plan| &plan.workload))
}

fn is_same<K: PartialEq, V>(one: &BTreeMap<K, Arc<V>>, other: &BTreeMap<K, Arc<V>>) -> bool {
    let mut pairs = one.iter().zip(other);
    one.len() == other.len() && pairs.all(|((a, old), (b, new))| a == b && Arc::ptr_eq(old, new))
}

/// Deletes an object in the background, and only the one with this uid.
fn delete_params(uid: Option<String>) -> DeleteParams {
    DeleteParams::background().preconditions(Preconditions { uid, resource_version: None })
}
