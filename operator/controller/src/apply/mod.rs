//! Applies workloads: server-side apply of objects that drifted, by the leader only. Objects of others are never touched.
//!
//! [`orders`] decides what concerns several Gateways, such as whose rollout is next. A kube-runtime `Controller` then runs
//! [`reconcile`] for each Gateway, backend or class whose inputs have changed, and repeats it until nothing is left to do.

mod adopt;
mod budgets;
mod controllers;
mod drift;
mod finalizer;
mod image;
mod load_balancers;
mod object;
mod orders;
mod probe;
mod prune;
mod reconcile;
mod record;
mod replicas;
mod rollout;
mod slots;
mod stopwatches;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use controllers::Controllers;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use kube::api::{DeleteParams, DynamicObject, Preconditions};
use kube::core::discovery::ApiResource;
use kube::{Api, Client};
use orders::{Orders, Planner};
use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectRef};
use postern_translate::snapshot::{Infrastructure, Settings};
use reconcile::Attempts;
use record::ApplyRecord;
use slots::Slots;
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep_until};

use crate::object::ManagedRef;
use crate::sync::lock;
use crate::telemetry::{KindLabel, Telemetry, Write};
use crate::translate::DesiredState;
use crate::translate::observe::WorkloadErrors;
use crate::watch::{MANAGED_KINDS, ManagedKind};

/// Time limit for writing one object; the next reconciliation tries again.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Creates, updates and prunes the objects of workloads.
pub struct Applier {
    client: Client,
    controller: String,
    infrastructure: Infrastructure,
    /// How many Deployments may get a new revision at the same time, and how many load balancers may get a class-wide change.
    concurrent_rollouts: usize,
    telemetry: Telemetry,
    errors: watch::Sender<WorkloadErrors>,
    state: Mutex<State>,
    slots: Slots,
    /// Wakes the `Planner` after a reconciliation that may let the rollout of another Gateway begin.
    has_progressed: Notify,
}

/// The state that the planner and the reconciliations share while this replica leads.
#[derive(Default)]
struct State {
    orders: Option<Arc<Orders>>,
    records: BTreeMap<ManagedRef, ApplyRecord>,
    /// The Deployments and DaemonSets that are getting a new revision right now. They count as running rollouts.
    writing: BTreeSet<ManagedRef>,
    /// The retry state of each Gateway, backend or GatewayClass whose reconciliation is unfinished.
    attempts: BTreeMap<ObjectRef, Attempts>,
}

impl Applier {
    /// Creates an applier that reports to `errors`, and rolls out a new revision to `concurrent_rollouts` Gateways at a time.
    pub fn new(
        client: Client,
        settings: &Settings,
        concurrent_rollouts: usize,
        errors: watch::Sender<WorkloadErrors>,
        telemetry: Telemetry,
    ) -> Self {
        Self {
            client,
            controller: settings.controller_name.clone(),
            infrastructure: settings.infrastructure.clone().unwrap_or_default(),
            concurrent_rollouts,
            telemetry,
            errors,
            state: Mutex::default(),
            slots: Slots::default(),
            has_progressed: Notify::new(),
        }
    }

    /// Applies workloads after every change while this replica leads. `ca` is the CA bundle that data planes trust.
    pub async fn run(
        self,
        mut desired: watch::Receiver<Option<Arc<DesiredState>>>,
        mut leads: watch::Receiver<bool>,
        mut ca: watch::Receiver<Option<String>>,
    ) {
        let this = Arc::new(self);
        while leads.wait_for(|leads| *leads).await.is_ok() {
            // Dropping the controllers aborts their reconciliations, so nothing is written after the Lease is lost.
            let (mut controllers, running) = Controllers::start(&this);
            tokio::select! {
                biased;
                lost = leads.wait_for(|leads| !leads) => if lost.is_err() { return },
                () = this.plan(&mut desired, &mut ca, &mut controllers) => return,
                () = running => return,
            }
            *lock(&this.state) = State::default();
        }
    }

    /// Recomputes the [`Orders`] whenever they may be outdated, until translation ends.
    async fn plan(
        &self,
        desired: &mut watch::Receiver<Option<Arc<DesiredState>>>,
        ca: &mut watch::Receiver<Option<String>>,
        controllers: &mut Controllers,
    ) {
        let (mut planner, mut is_forced) = (Planner::default(), false);
        loop {
            let (newest, bundle) = (desired.borrow_and_update().clone(), ca.borrow_and_update().clone());
            if let Some(newest) = newest {
                planner.follow(self, newest, bundle, is_forced, controllers);
            }
            self.count_contended();
            let deadline = planner.next_deadline();
            is_forced = tokio::select! {
                changed = desired.changed() => if changed.is_ok() { false } else { return },
                Ok(()) = ca.changed() => false,
                () = self.has_progressed.notified() => true,
                () = sleep_until(deadline.unwrap_or_else(Instant::now)), if deadline.is_some() => true,
            };
        }
    }

    fn last_apply(&self, name: &ManagedRef) -> Option<ApplyRecord> {
        lock(&self.state).records.get(name).cloned()
    }

    fn remember(&self, name: ManagedRef, record: ApplyRecord) {
        let was_contended = self.last_apply(&name).is_some_and(|last| last.is_contended());
        let is_newly_contended = record.is_contended() && !was_contended;
        if is_newly_contended {
            let (kind, object) = &name;
            tracing::warn!(
                kind,
                %object,
                fields = record.repaired(),
                "another controller keeps reverting the operator's changes, backing off"
            );
        }
        lock(&self.state).records.insert(name, record);
        if is_newly_contended {
            self.count_contended();
        }
    }

    fn count_contended(&self) {
        let state = lock(&self.state);
        let contended = Vec::from_iter(state.records.iter().filter(|(_, record)| record.is_contended()));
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

/// Deletes an object in the background, and only the one with this uid.
fn delete_params(uid: Option<String>) -> DeleteParams {
    DeleteParams::background().preconditions(Preconditions { uid, resource_version: None })
}

/// Returns the name of the Gateway or backend that owns an object of a namespace.
fn owner_name(namespace: &str, owner: &OwnerReference) -> ObjectRef {
    let kind = Kind::find(&owner.kind).unwrap_or(Kind::Gateway);
    (kind, ObjectKey::new(namespace, owner.name.as_str()))
}
