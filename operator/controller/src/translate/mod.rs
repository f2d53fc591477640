//! Translates after every change, one translation at a time, off the event loop.

pub mod cpu_share;
pub mod daemon_sets;
mod failures;
pub mod guarded;
mod lingering;
pub mod names;
pub mod observe;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use postern_config::{Config, ObjectKey, SharedMap};
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::snapshot::{Observed, Settings, Snapshot};
use postern_translate::{LastGood, Notes, Translation, Translator};
use tokio::sync::watch;
use tokio::sync::watch::error::RecvError;
use tokio::time::{self, sleep_until, timeout};

use crate::telemetry::Telemetry;
use crate::translate::cpu_share::CpuShare;
use crate::translate::guarded::{Suspects, guarded};
use crate::translate::lingering::LingeringRoutes;
use crate::translate::observe::{Acknowledgements, Reports, WorkloadErrors};
use crate::watch::ClusterState;

/// The number of status-only updates after which a translation is forced. Such updates need no translation, but the last
/// translation keeps the old versions of the objects in memory.
const MAX_OUTDATED_VERSIONS: u64 = 500;

/// The desired state, with the state of the cluster that it was translated from.
#[derive(Clone, Debug, Default)]
pub struct DesiredState {
    /// The watched objects.
    pub cluster: Arc<ClusterState>,
    /// Configurations, workloads and statuses.
    pub translation: Arc<Translation>,
    /// The configurations of the Gateways that have just lost protected routes, with those routes added back. Statuses omit them.
    pub lingering: SharedMap<ObjectKey, Arc<Config>>,
}

impl DesiredState {
    /// Returns the configuration for the data planes of a Gateway.
    pub fn config(&self, gateway: &ObjectKey) -> Option<&Arc<Config>> {
        self.lingering.get(gateway).or_else(|| Some(&self.translation.plans.get(gateway)?.config))
    }
}

/// The inputs of translation. A change of any input starts a new translation.
pub struct Inputs {
    /// The controller name, and the settings for workloads.
    pub settings: Settings,
    /// The watched objects; `None` until all have been listed.
    pub cluster: watch::Receiver<Option<Arc<ClusterState>>>,
    /// Acknowledgements of data planes.
    pub acknowledged: watch::Receiver<Acknowledgements>,
    /// Errors of applying workloads.
    pub workload_errors: watch::Receiver<WorkloadErrors>,
}

/// Translates after every change until an input ends. Under load, changes are batched for as long as `cpu_share` says.
pub async fn run(
    mut inputs: Inputs,
    desired: watch::Sender<Option<Arc<DesiredState>>>,
    mut cpu_share: CpuShare,
    telemetry: Telemetry,
) {
    let (mut last, mut seen, mut observed) = (Last::default(), Reports::default(), SharedMap::default());
    let mut last_good = LastGood::default();
    let (mut lingering, mut deadline) = (LingeringRoutes::default(), None);
    while let Some(namespaces) = inputs.next(&seen, &cpu_share, deadline.take()).await {
        let Some(cluster) = inputs.cluster.borrow_and_update().clone() else { continue };
        let reports = Reports {
            cluster: cluster.clone(),
            acknowledged: inputs.acknowledged.borrow_and_update().clone(),
            workload_errors: inputs.workload_errors.borrow_and_update().clone(),
        };
        reports.observe(&inputs.settings.controller_name, &seen, &mut observed);
        last.outdated_versions += cluster.unchanged_versions.saturating_sub(seen.cluster.unchanged_versions);
        seen = reports;
        let snapshot = Snapshot {
            objects: cluster.objects.clone(),
            absent_kinds: cluster.absent_kinds(),
            settings: Settings {
                channel: cluster.channel,
                crds: Some(cluster.crds.clone()),
                ..inputs.settings.clone()
            },
            observed: Observed::Known(observed.clone()),
            obstacles: obstacles(&seen.workload_errors),
            last_good: last_good.follow(&cluster.objects),
        };
        // Our own status writes come back as changes; they need no new translation.
        if last.revision != cluster.revision || !last.can_be_kept(&snapshot) {
            // Measure with Tokio's clock, like the pauses: tests stop it, so that a slow machine causes no waiting.
            let (began, is_first) = (time::Instant::now(), last.translation.is_none());
            let (revision, telemetry) = (cluster.revision, telemetry.clone());
            let task = tokio::task::spawn_blocking(move || {
                last.translate(revision, snapshot, &telemetry);
                last
            });
            // A panic outside of `guarded` loses the state of the last translation, so the next one starts afresh.
            last = task.await.unwrap_or_default();
            // The first translation processes all objects, so its time is not charged to any namespace.
            if !is_first {
                cpu_share.spend(&namespaces, began.elapsed(), time::Instant::now());
            }
        }
        let Some(translation) = last.translation.clone() else { continue };
        deadline = lingering.follow(&translation.plans, &cluster);
        let lingering = lingering.configs.clone();
        desired.send_replace(Some(Arc::new(DesiredState { cluster, translation, lingering })));
    }
}

impl Inputs {
    /// Waits for changes or a deadline, and then until `cpu_share` allows a translation. Returns the namespaces that changed, or
    /// `None` once an input has ended.
    async fn next(
        &mut self,
        seen: &Reports,
        cpu_share: &CpuShare,
        deadline: Option<time::Instant>,
    ) -> Option<BTreeSet<String>> {
        tokio::select! {
            changed = self.changed() => changed.ok()?,
            () = sleep_until(deadline.unwrap_or_else(time::Instant::now)), if deadline.is_some() => {}
        }
        loop {
            let namespaces = self.changed_namespaces(seen);
            let wait = cpu_share.wait(&namespaces, time::Instant::now());
            // Even the shortest sleep takes up to a millisecond.
            if wait.is_zero() {
                return Some(namespaces);
            }
            // A change that arrives meanwhile may be in a namespace that can be translated sooner.
            match timeout(wait, self.changed()).await {
                Ok(changed) => changed.ok()?,
                Err(_) => return Some(namespaces),
            }
        }
    }

    async fn changed(&mut self) -> Result<(), RecvError> {
        tokio::select! {
            changed = self.cluster.changed() => changed,
            changed = self.acknowledged.changed() => changed,
            changed = self.workload_errors.changed() => changed,
        }
    }

    /// Returns the namespaces whose objects, acknowledgements or workload errors have changed since `seen`.
    fn changed_namespaces(&self, seen: &Reports) -> BTreeSet<String> {
        let cluster = self.cluster.borrow();
        let (acknowledged, errors) = (self.acknowledged.borrow(), self.workload_errors.borrow());
        let of_objects = cluster.iter().flat_map(|cluster| cluster.recent.since(&seen.cluster.recent));
        let of_gateways = acknowledged.changed_keys(&seen.acknowledged).map(|gateway| &gateway.namespace);
        let of_workloads = errors.changed_keys(&seen.workload_errors).map(|(_, owner)| &owner.namespace);
        of_objects.chain(of_gateways).chain(of_workloads).cloned().collect()
    }
}

/// The last translation, and what it was made from.
#[derive(Default)]
struct Last {
    /// The revision of the cluster's state that was translated.
    revision: u64,
    observed: Observed,
    obstacles: BTreeMap<ObjectRef, String>,
    objects: ObjectSet,
    /// How many objects have been replaced since the translation by versions that need no translation.
    outdated_versions: u64,
    translator: Translator,
    suspects: Suspects,
    translation: Option<Arc<Translation>>,
    /// The notes of translation that were logged.
    logged: Notes,
}

impl Last {
    /// Returns whether the last translation stays valid, provided that no object has changed.
    fn can_be_kept(&self, snapshot: &Snapshot) -> bool {
        self.translation.is_some()
            && self.observed == snapshot.observed
            && self.obstacles == snapshot.obstacles
            && self.outdated_versions < MAX_OUTDATED_VERSIONS
    }

    /// Translates a snapshot, unless no change since the last translation can affect the result.
    fn translate(&mut self, revision: u64, snapshot: Snapshot, telemetry: &Telemetry) {
        self.revision = revision;
        if self.can_be_kept(&snapshot) && !self.translator.is_affected(&snapshot) {
            telemetry.traces.ignored(revision);
            return;
        }
        (self.observed, self.obstacles) = (snapshot.observed.clone(), snapshot.obstacles.clone());
        self.outdated_versions = 0;
        let began = Instant::now();
        let guarded = guarded(&mut self.translator, snapshot, &self.objects, &self.suspects);
        telemetry.translations.observe(began.elapsed().as_secs_f64());
        telemetry.traces.translated(revision, began);
        for (kind, object) in &guarded.suspects.names {
            telemetry.panics.inc();
            if !self.suspects.names.contains(&(*kind, object.clone())) {
                tracing::error!(
                    kind = kind.as_str(),
                    %object,
                    "translation panicked on this object, keeping its last working version: please report this bug"
                );
            }
        }
        self.suspects = guarded.suspects;
        // If there is no new translation, the last one stays in force.
        let Some(translation) = guarded.translation else { return };
        self.objects = guarded.objects;
        log_notes(&translation.notes, &mut self.logged);
        if self.translation.as_ref().is_none_or(|before| before.expiries != translation.expiries) {
            telemetry.set_expiries(&translation.expiries);
        }
        let translation = Arc::new(translation);
        telemetry.count_objects_of(translation.clone());
        self.translation = Some(translation);
    }
}

/// Returns the first error of applying each backend's Service, by backend.
fn obstacles(errors: &WorkloadErrors) -> BTreeMap<ObjectRef, String> {
    let of_backends = errors.iter().filter(|((kind, _), _)| *kind != Kind::Gateway);
    of_backends.filter_map(|(owner, errors)| Some((owner.clone(), errors.values().next()?.clone()))).collect()
}

/// Logs each note of the translation once for as long as it holds.
fn log_notes(notes: &Notes, logged: &mut Notes) {
    for note in notes.since(logged) {
        tracing::info!(kind = note.kind.as_str(), object = %note.object, "{}", note.message);
    }
    logged.clone_from(notes);
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use postern_controller_support::Cluster;
    use postern_controller_support::shop::{SHOP, route, route_in};
    use tokio::time::sleep;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn change_is_translated_at_once_while_another_namespace_storms() {
        let cluster = Cluster::default();
        cluster.put(SHOP);
        let (state_to, state) = watch::channel(None);
        tokio::spawn(crate::watch::run(cluster.client(), Default::default(), state_to, Telemetry::default()));
        let (desired_to, mut desired) = watch::channel(None);
        let (_acknowledged_to, acknowledged) = watch::channel(Acknowledgements::default());
        let (_errors_to, workload_errors) = watch::channel(WorkloadErrors::default());
        let inputs = Inputs { settings: Settings::default(), cluster: state, acknowledged, workload_errors };
        // By the test's clock, translations take no time. After the one charged here, changes of its namespace wait for a second.
        let mut cpu_share = CpuShare::default();
        let stormy = BTreeSet::from(["stormy".to_owned()]);
        cpu_share.spend(&stormy, Duration::from_millis(200), time::Instant::now());
        tokio::spawn(run(inputs, desired_to, cpu_share, Telemetry::default()));
        let limit = Duration::from_secs(20);
        let has = |routes: usize| {
            move |it: &Option<Arc<DesiredState>>| {
                it.as_ref().is_some_and(|it| it.cluster.objects.http_routes.len() == routes)
            }
        };
        timeout(limit, desired.wait_for(has(1)))
            .await
            .expect("in time")
            .expect("the first state is translated");

        cluster.put(&route_in("stormy", 0));
        sleep(Duration::from_millis(300)).await;
        assert!(has(1)(&desired.borrow()), "a change in the storm waits");
        let began = time::Instant::now();
        cluster.put(&route(0));
        timeout(limit, desired.wait_for(has(3)))
            .await
            .expect("in time")
            .expect("both changes are translated");
        assert!(began.elapsed() < Duration::from_millis(100), "{:?}", began.elapsed());
    }
}
