//! The state of the cluster: every kind that we read is watched, and a burst of changes is published as one.

mod age;
mod batch;
mod confirm;
mod contents;
mod debounce;
pub mod discover;
mod frozen;
mod gate;
mod guarded;
mod kinds;
mod order;
mod publish;
mod recent;
mod reflector;
mod scopes;
mod state;
mod trim;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use contents::Contents;
use debounce::Debounce;
use frozen::Frozen;
use gate::Change;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Client;
use kube::api::DynamicObject;
use kube::core::discovery::ApiResource;
use order::Order;
use postern_config::ObjectKey;
use postern_translate::kinds::{Invalid, KINDS};
use postern_translate::snapshot::{Absence, Settings};
use reflector::{Event, Parsed, WatchEvent};
pub use state::ClusterState;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

use crate::telemetry::Telemetry;

/// A kind that workloads consist of.
pub struct ManagedKind {
    /// The API group.
    pub group: &'static str,
    /// The version that we write.
    pub version: &'static str,
    /// As in `kind:`
    pub kind: &'static str,
    /// Whether Gateways can run without it.
    pub is_optional: bool,
}

/// The kinds that workloads consist of; only objects with our label are watched. Of Pods, only those of DaemonSets are watched, and
/// none is written. PodDisruptionBudgets are watched whatever their labels.
pub const MANAGED_KINDS: [ManagedKind; 9] = [
    ManagedKind { group: "apps", version: "v1", kind: "Deployment", is_optional: false },
    ManagedKind { group: "", version: "v1", kind: "ConfigMap", is_optional: false },
    ManagedKind { group: "", version: "v1", kind: "Service", is_optional: false },
    ManagedKind { group: "", version: "v1", kind: "ServiceAccount", is_optional: false },
    ManagedKind { group: "autoscaling", version: "v2", kind: "HorizontalPodAutoscaler", is_optional: true },
    ManagedKind { group: "policy", version: "v1", kind: "PodDisruptionBudget", is_optional: true },
    ManagedKind { group: "networking.k8s.io", version: "v1", kind: "NetworkPolicy", is_optional: true },
    ManagedKind { group: "apps", version: "v1", kind: "DaemonSet", is_optional: true },
    ManagedKind { group: "", version: "v1", kind: "Pod", is_optional: true },
];

/// A kind, watched either as an input of translation or as a part of workloads.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct WatchTarget {
    /// As in `kind:`
    pub kind: &'static str,
    /// Whether only objects with our label are watched.
    pub managed: bool,
}

/// Returns how many watches these settings need at most, in addition to one of each kind.
pub fn extra_watches(settings: &Settings) -> usize {
    let kinds = KINDS.iter().map(|info| info.kind).chain(MANAGED_KINDS.iter().map(|managed| managed.kind));
    kinds.filter_map(|kind| settings.scopes(kind)).map(|scopes| scopes.len()).sum()
}

/// Watches what the settings ask for until the runtime ends. The first [`ClusterState`] is published when every kind has been
/// listed; those that are optional and that we may not read are left out.
pub async fn run(
    client: Client,
    settings: Settings,
    sender: watch::Sender<Option<Arc<ClusterState>>>,
    telemetry: Telemetry,
) {
    let (events_to, mut events) = mpsc::channel(1024);
    let mut discovered = discover::start(client.clone(), settings.hosts.ingresses, telemetry.clone());
    let mut store = Store {
        contents: Contents::new(client.clone(), &settings, telemetry.clone()),
        client,
        has_annotations: settings.annotations.is_some(),
        settings,
        frozen: Frozen::default(),
        events: events_to,
        watches: BTreeMap::new(),
        state: ClusterState::default(),
        order: Order::default(),
        deletions: BTreeSet::new(),
        epoch: 0,
        has_started: false,
        had_outage: false,
        last_listed: None,
        telemetry,
    };
    let mut debounce = Debounce::default();
    let mut has_edit = false;
    loop {
        let deadline = debounce.deadline();
        let start = store.start_time().filter(|_| deadline.is_none());
        tokio::select! {
            () = sleep_until(start.unwrap_or_else(Instant::now)), if start.is_some() => debounce.changed(Instant::now()),
            Some(found) = discovered.recv() => {
                store.follow(found);
                debounce.changed(Instant::now());
            }
            Some(event) = events.recv() => {
                let (is_route, before) = (order::is_route(event.target.kind), store.state.revision);
                match (event.event.is_churn(), store.apply(event)) {
                    (_, false) => {}
                    (true, true) => debounce.churned(Instant::now()),
                    (false, true) => debounce.changed(Instant::now()),
                }
                has_edit |= is_route && store.has_started && store.state.revision > before;
            }
            () = store.contents.progress(&mut store.state) => debounce.changed(Instant::now()),
            () = store.order.progress() => debounce.changed(Instant::now()),
            () = debounce::until(deadline, has_edit) => {
                // Events that are queued already belong to this batch.
                for _ in 0..events.len() {
                    events.try_recv().into_iter().for_each(|event| _ = store.apply(event));
                }
                let arrived = debounce.flush(Instant::now());
                has_edit = false;
                store.has_started |= store.start_time().is_some_and(|start| start <= Instant::now());
                if store.has_started {
                    store.release_waiting();
                }
                store.follow_references();
                if store.order.may_publish() {
                    store.release_batches();
                    if let Some(state) = store.contents.publish(&mut store.state, arrived) {
                        sender.send_replace(Some(Arc::new(store.publishable(state))));
                    }
                    if !store.deletions.is_empty() && !store.contents.may_hold_edits() {
                        debounce.changed(Instant::now());
                    }
                }
            }
        }
    }
}

/// Applies the events of all watches to one state.
struct Store {
    client: Client,
    settings: Settings,
    frozen: Frozen,
    /// Whether the annotations of Ingresses are applied.
    has_annotations: bool,
    events: mpsc::Sender<WatchEvent>,
    watches: BTreeMap<WatchTarget, Watch>,
    state: ClusterState,
    contents: Contents,
    order: Order,
    /// The deleted policies that only wait for `contents`.
    deletions: BTreeSet<(WatchTarget, ObjectKey)>,
    epoch: u64,
    /// Whether the kinds for the first state have been listed.
    has_started: bool,
    /// Whether a required kind could not be read before that.
    had_outage: bool,
    /// When the last kind was listed for the first time.
    last_listed: Option<Instant>,
    telemetry: Telemetry,
}

struct Watch {
    resource: ApiResource,
    epoch: u64,
    /// The objects of a list that is under way; they replace the known ones once it is complete.
    listed: BTreeMap<ObjectKey, Parsed>,
    is_synced: bool,
    /// The kinds that were installed at the same time have the same number, until they are published together.
    batch: Option<u64>,
    /// Why it cannot be listed. What was listed before is kept.
    unread: Option<Absence>,
    task: JoinHandle<()>,
}

impl Store {
    /// Applies an event; returns whether the state has changed.
    fn apply(&mut self, event: WatchEvent) -> bool {
        let WatchEvent { target, epoch, event } = event;
        // A watch that has ended may have left events in the queue.
        let Some(watch) = self.watches.get_mut(&target).filter(|watch| watch.epoch == epoch) else {
            return false;
        };
        if let Some(has_changed) = self.contents.apply(target, &event, &mut self.state) {
            return has_changed;
        }
        match event {
            Event::Init => watch.listed.clear(),
            Event::InitApply(object) => _ = watch.listed.insert(object.key(), object),
            Event::InitDone => {
                if !std::mem::replace(&mut watch.is_synced, true) {
                    self.last_listed = Some(Instant::now());
                }
                let listed = std::mem::take(&mut watch.listed);
                if watch.unread.take().is_some() {
                    tracing::info!(kind = target.kind, "can read the kind now");
                    self.take_back(target);
                }
                self.receive_list(target, listed);
                return true;
            }
            Event::Apply(object) => {
                return self.receive(Change { target, key: object.key(), object: Some(object) });
            }
            Event::Delete(key) => {
                // The list of another namespace may still be under way.
                watch.listed.remove(&key);
                return self.receive(Change { target, key, object: None });
            }
            Event::Refused(namespaces) => {
                self.order.doubts.excuse(target.kind, &namespaces);
                self.refuse(target, namespaces);
                return true;
            }
            Event::Unread(absence) => return self.leave_out(target, absence),
        }
        false
    }

    /// Adds an object; returns whether the state has changed.
    fn insert(&mut self, target: WatchTarget, object: Parsed) -> bool {
        match object {
            Parsed::Input(object) => {
                let is_unchanged = self.state.objects.is_unchanged(&object);
                if !is_unchanged {
                    self.state.revision += 1;
                    self.state.recent.add(target.kind, &object.key());
                }
                self.state.objects.insert(object);
            }
            Parsed::Managed(key, object) => {
                let before = self.state.managed.insert((target.kind, key.clone()), object.clone());
                // Their controllers write them every few seconds. Others are applied by their version, which has to be known.
                let is_busy = ["HorizontalPodAutoscaler", "PodDisruptionBudget"].contains(&target.kind);
                if is_busy && before.is_some_and(|before| is_same(&before, &object)) {
                    return false;
                }
                self.state.recent.add(target.kind, &key);
            }
            Parsed::Malformed(key) => {
                self.remove(target, key.clone());
                self.state.objects.invalid.insert((target.kind, key), Invalid::InCluster);
            }
        }
        true
    }

    fn remove(&mut self, target: WatchTarget, key: ObjectKey) {
        self.state.recent.add(target.kind, &key);
        if target.managed {
            self.state.managed.remove(&(target.kind, key));
        } else {
            self.state.revision += 1;
            self.telemetry.traces.deleted(target.kind, &key, &self.state.objects, self.state.revision);
            self.state.objects.remove(target.kind, &key);
        }
    }

    /// Tells which Secrets and ConfigMaps are needed.
    fn follow_references(&mut self) {
        let unlisted = self.watches.iter().filter(|(_, watch)| !watch.is_synced).map(|(target, _)| *target);
        let required = Vec::from_iter(unlisted.filter(|target| !self.can_do_without(*target)));
        self.contents.follow_references(&mut self.state, required.into_iter());
    }

    /// Returns whether everything else can be served safely where a kind cannot be read. A kind that has been installed since the
    /// first state was published is no more needed than before.
    fn can_do_without(&self, target: WatchTarget) -> bool {
        target.is_optional() || self.has_started && !target.managed
    }
}

/// Returns whether two states of an object have nothing but their versions apart.
fn is_same(one: &DynamicObject, other: &DynamicObject) -> bool {
    let unversioned = |it: &DynamicObject| ObjectMeta { resource_version: None, ..it.metadata.clone() };
    one.data == other.data && unversioned(one) == unversioned(other)
}
