//! The state of the cluster: every kind that we read is watched, and a burst of changes is published as one.

mod age;
mod batch;
mod confirm;
mod contents;
mod debounce;
pub mod discover;
mod foreign;
mod guarded;
mod kinds;
mod lists;
mod managed;
mod order;
mod publish;
mod recent;
mod references;
mod reflector;
mod scopes;
mod source;
mod state;
mod store;
mod trim;
mod view;

use std::collections::BTreeMap;
use std::sync::Arc;

use contents::Contents;
use debounce::Debounce;
use kube::Client;
use kube::core::discovery::ApiResource;
pub use managed::ManagedObject;
pub use order::LINGER;
use order::Order;
use postern_config::ObjectKey;
use postern_convert::foreign::kinds::{WATCHED, WatchedKind};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Absence, Settings};
use references::Index;
use reflector::{Parsed, WatchEvent};
use source::Source;
pub use state::ClusterState;
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};
use view::View;

use crate::telemetry::Telemetry;

/// A kind that workloads consist of.
pub struct ManagedKind {
    /// The API group.
    pub group: &'static str,
    /// The version that we write.
    pub version: &'static str,
    /// The kind, as written in `kind:`.
    pub kind: &'static str,
    /// Whether Gateways can run without this kind.
    pub is_optional: bool,
}

/// The kinds that workloads consist of; only objects with our label are watched. Of Pods, only those of DaemonSets are watched,
/// and none is written. PodDisruptionBudgets are watched whatever their labels.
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

/// What one watch follows. Services and ConfigMaps are watched both as inputs and as parts of workloads.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum WatchTarget {
    /// An input of translation.
    Input(Kind),
    /// One of the [`MANAGED_KINDS`].
    Managed(&'static str),
    /// Another Gateway API implementation's policy kind that protects requests.
    Foreign(&'static WatchedKind),
}

impl WatchTarget {
    /// Returns the name of the watched kind. Another implementation's kind goes by its CRD's name, since kind names can collide.
    pub fn name(self) -> &'static str {
        match self {
            Self::Input(kind) => kind.as_str(),
            Self::Managed(kind) => kind,
            Self::Foreign(kind) => kind.crd,
        }
    }

    /// Returns the watched kind if it is an input of translation.
    pub fn input(self) -> Option<Kind> {
        if let Self::Input(kind) = self { Some(kind) } else { None }
    }
}

/// Returns how many watches these settings need at most, in addition to one of each kind.
pub fn extra_watches(settings: &Settings) -> usize {
    let kinds = Kind::all().map(Kind::as_str).chain(MANAGED_KINDS.iter().map(|managed| managed.kind));
    let kinds = kinds.chain(WATCHED.iter().map(|foreign| foreign.crd));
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
    let discovery = Arc::new(Notify::new());
    let mut discovered =
        discover::start(client.clone(), settings.hosts.ingresses, Arc::clone(&discovery), telemetry.clone());
    let mut store = Store {
        contents: Contents::new(client.clone(), &settings, telemetry.clone()),
        client,
        discovery,
        has_annotations: settings.annotations.is_some(),
        view: View {
            index: Index::new(&settings),
            controller: settings.controller_name.clone(),
            ..View::default()
        },
        settings,
        events: events_to,
        watches: BTreeMap::new(),
        order: Order::default(),
        has_edit: false,
        epoch: 0,
        has_started: false,
        had_outage: false,
        last_listed: None,
        telemetry,
    };
    let mut debounce = Debounce::default();
    loop {
        let deadline = debounce.deadline();
        let due = store.start_time().or(store.order.deadline).filter(|_| deadline.is_none());
        tokio::select! {
            () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => debounce.changed(Instant::now()),
            Some(found) = discovered.recv() => {
                store.follow(found);
                debounce.changed(Instant::now());
            }
            Some(event) = events.recv() => match (event.event.is_churn(), store.apply(event)) {
                (_, false) => {}
                (true, true) => debounce.churned(Instant::now()),
                (false, true) => debounce.changed(Instant::now()),
            },
            () = store.contents.progress(&mut store.view.latest) => debounce.changed(Instant::now()),
            is_last = store.view.lists.progress() => {
                store.has_edit |= is_last;
                if is_last { debounce.confirmed(Instant::now()) } else { debounce.churned(Instant::now()) }
            }
            () = debounce::until(deadline, store.has_edit) => {
                // Events that are queued already belong to this batch.
                for _ in 0..events.len() {
                    events.try_recv().into_iter().for_each(|event| _ = store.apply(event));
                }
                if let Some(state) = store.flush(debounce.flush(Instant::now())) {
                    sender.send_replace(Some(Arc::new(state)));
                }
            }
        }
    }
}

/// Applies the events of all watches to one state.
struct Store {
    client: Client,
    /// Makes discovery look for new kinds at once.
    discovery: Arc<Notify>,
    settings: Settings,
    /// Whether the annotations of Ingresses are applied.
    has_annotations: bool,
    events: mpsc::Sender<WatchEvent>,
    watches: BTreeMap<WatchTarget, Watch>,
    view: View,
    contents: Contents,
    order: Order,
    /// Whether the next flush should skip the timer's small delay, because a route has changed or the last running list request
    /// has ended since the previous flush.
    has_edit: bool,
    epoch: u64,
    /// Whether all kinds that the first published state needs have been listed.
    has_started: bool,
    /// Whether a required kind could not be read while the operator was starting.
    had_outage: bool,
    /// When the last kind was listed for the first time.
    last_listed: Option<Instant>,
    telemetry: Telemetry,
}

struct Watch {
    resource: ApiResource,
    epoch: u64,
    /// The objects that the list under way has returned so far. They replace the known objects when the list is complete. `None`
    /// marks a Secret or ConfigMap, which is processed as soon as it arrives.
    listed: BTreeMap<ObjectKey, Option<Parsed>>,
    sources: Vec<Arc<Source>>,
    is_synced: bool,
    /// The number of the group of kinds whose CRDs were installed together with this one. The objects of a group are held back
    /// until all its kinds are listed, and then this becomes `None`.
    batch: Option<u64>,
    /// Why the kind cannot be listed. What was listed before is kept.
    unread: Option<Absence>,
    task: JoinHandle<()>,
}

impl Store {
    /// Passes the changes that no longer have to be held back on to translation, and returns the state to publish; `None` until
    /// the first state is complete. `arrived` is when the first change since the last call arrived.
    fn flush(&mut self, arrived: Option<Instant>) -> Option<ClusterState> {
        self.has_edit = false;
        let unlisted = self.watches.iter().filter(|(_, watch)| !watch.is_synced).map(|(target, _)| *target);
        let required = Vec::from_iter(unlisted.filter(|target| !self.can_do_without(*target)));
        self.contents.follow_references(&mut self.view.latest, required.into_iter());
        self.pass_on_contents();
        if self.start_time().is_some_and(|start| start <= Instant::now()) {
            (self.has_started, self.view.telemetry) = (true, Some(self.telemetry.clone()));
            self.order.begin(&mut self.view);
        }
        self.release_batches();
        self.note_missing_guards();
        self.order.release(&mut self.view, &self.contents);
        if self.contents.has_unused() {
            self.contents.drop_unused(&self.order.contents_in_use(&self.view), &mut self.view.latest);
            self.pass_on_contents();
            self.order.release(&mut self.view, &self.contents);
        }
        self.order.export(&self.view.latest, &self.telemetry);
        self.view.served.waiting_since = self.order.waiting_since();
        self.view.served.add_arrival(arrived);
        self.order.is_serving.then(|| self.publishable(self.view.served.clone()))
    }

    /// Notes that a kind has been listed, so that changes wait for it from now on.
    fn set_synced(&mut self, target: WatchTarget) {
        let Some(watch) = self.watches.get_mut(&target) else { return };
        if !std::mem::replace(&mut watch.is_synced, true) {
            self.last_listed = Some(Instant::now());
        }
        if let Some(kind) = target.input() {
            self.view.lists.sources.insert(kind, watch.sources.clone());
        }
        if watch.unread.take().is_some() {
            tracing::info!(kind = target.name(), "can read the kind now");
            self.take_back(target);
        }
    }

    /// Returns whether the operator can safely serve everything else while this kind cannot be read. That holds for optional
    /// kinds, and for input kinds that are installed after the start, since the operator has worked without them so far.
    fn can_do_without(&self, target: WatchTarget) -> bool {
        target.is_optional() || self.has_started && target.input().is_some()
    }
}
