//! Lists and watches one kind, retries with backoff, and parses each object.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, BoxStream, Stream, StreamExt};
use kube::api::DynamicObject;
use kube::core::discovery::ApiResource;
use kube::runtime::watcher::{self, watcher};
use kube::{Api, Client};
use postern_common::Backoff;
use postern_config::ObjectKey;
use postern_translate::kinds::{AnyObject, Foreign, Kind, key};
use postern_translate::snapshot::{Absence, Scope};
use postern_translate::unread::{self, NotUnderstood};
use postern_translate::workload::MANAGED_BY;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};

use super::ManagedObject;
use super::WatchTarget;
use super::age::{Liveness, WATCH_SECONDS};
use super::foreign;
use super::source::{Source, version_number};
use super::trim::{LAST_APPLIED, trim};
use crate::telemetry::Telemetry;

/// The longest pause before the first retry of a watch, and before any retry. After an outage of any length, a change should not
/// take much longer than `MAX_BACKOFF` to take effect.
const FIRST_BACKOFF: Duration = Duration::from_millis(800);
const MAX_BACKOFF: Duration = Duration::from_secs(4);
/// Number of failures in a row after which a kind counts as unreadable, and how long they have to last. An API server that is
/// starting refuses for some seconds what it permits later.
const MAX_FAILURES: u32 = 3;
const MIN_FAILING_TIME: Duration = Duration::from_secs(10);
/// The shortest time between two restarts of a lagging watch. Each restart lists the whole kind, on a possibly overloaded server.
const RESTART_INTERVAL: Duration = Duration::from_secs(30);

/// Types of Secrets that are large or numerous, and never hold a certificate for a listener.
const EXCLUDED_SECRETS: &str = "type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token";
/// Maximum number of Secrets or ConfigMaps in a page of a list. Each may have 1 MiB, and a page is in memory before trimming.
const MAX_PAGE: u32 = 25;

/// An event of one watch.
pub struct WatchEvent {
    /// The kind that is watched.
    pub target: WatchTarget,
    /// The number of the watch that the event comes from; an earlier watch of the same kind has a smaller number.
    pub epoch: u64,
    /// What the watch has reported.
    pub event: Event,
}

/// The events of `kube::runtime::watcher`, with parsed objects.
pub enum Event {
    /// A list begins.
    Init,
    /// An object of the list.
    InitApply(Parsed),
    /// The list is complete: what it did not contain is gone.
    InitDone,
    /// An object was created or changed.
    Apply(Parsed),
    /// An object from a new list of one watched namespace, after the first list of the whole kind has ended.
    Relisted(Parsed),
    /// An object was deleted at a resource version, which is `None` if a list revealed the deletion.
    Delete(ObjectKey, Option<u64>),
    /// The API server does not permit to read the kind, or fails to list it. Another list is tried all the same.
    Unread(Absence),
    /// The complete set of watched namespaces in which we may not read the kind.
    Refused(BTreeSet<String>),
}

impl Event {
    /// Returns whether the event is an update of endpoints. There is one for each pod of the cluster that starts or ends.
    pub fn is_churn(&self) -> bool {
        let Self::Apply(Parsed::Input(AnyObject::EndpointSlice(slice))) = self else { return false };
        slice.metadata.generation > Some(1)
    }
}

/// An object as the store keeps it.
pub enum Parsed {
    /// An input of translation.
    Input(AnyObject),
    /// A part of a workload.
    Managed(ObjectKey, Arc<ManagedObject>),
    /// A policy of another implementation.
    Foreign(Arc<Foreign>),
    /// An object that does not have its kind's shape, and counts as missing. The number is its resource version.
    Malformed(ObjectKey, u64),
}

impl Parsed {
    /// Returns the object's namespace and name.
    pub fn key(&self) -> ObjectKey {
        match self {
            Self::Input(object) => object.key(),
            Self::Foreign(policy) => policy.key.clone(),
            Self::Managed(key, _) | Self::Malformed(key, _) => key.clone(),
        }
    }

    /// Returns the object's resource version, or 0 if its changes are not ordered.
    pub fn version(&self) -> u64 {
        match self {
            Self::Input(object) => version_number(object.metadata().resource_version.as_deref()),
            Self::Managed(_, object) => version_number(object.metadata.resource_version.as_deref()),
            Self::Malformed(_, version) => *version,
            Self::Foreign(_) => 0,
        }
    }
}

/// Watches one kind, or one namespace or Secret of it, and returns what is read and the events. The stream never ends. Ingresses
/// keep their annotations whole if the operator `has_annotations` turned on.
pub fn reflect(
    client: Client,
    target: WatchTarget,
    resource: &ApiResource,
    scope: Option<&Scope>,
    has_annotations: bool,
    telemetry: &Telemetry,
) -> (Arc<Source>, impl Stream<Item = Event> + use<>) {
    // RBAC permits lists and watches by `resourceNames` only with this selector.
    let config = match scope.and_then(|scope| scope.name.as_ref()) {
        Some(name) => config(target).fields(&format!("metadata.name={name},{EXCLUDED_SECRETS}")),
        None => config(target),
    };
    let source = Arc::new(Source {
        client: client.clone(),
        resource: resource.clone(),
        namespace: scope.map(|scope| scope.namespace.clone()),
        field_selector: config.field_selector.clone(),
        is_failing: false.into(),
        restart: Notify::new(),
    });
    let liveness = Liveness::new(telemetry.watch_ages.add(target.name()), Arc::clone(&source));
    let api = match scope {
        Some(scope) => Api::namespaced_with(liveness.observe(client), &scope.namespace, resource),
        None => Api::all_with(liveness.observe(client), resource),
    };
    let events = watcher(api.clone(), config.clone()).boxed();
    let reflector = Reflector {
        target,
        api,
        config,
        events,
        liveness,
        is_scoped: scope.is_some(),
        keeps_annotations: has_annotations && target == WatchTarget::Input(Kind::Ingress),
        failures: 0,
        refusals: 0,
        failing_since: Instant::now(),
        pause: None,
        is_listing: true,
        next_restart: Instant::now(),
    };
    (source, stream::unfold(reflector, |mut reflector| async { Some((reflector.next().await?, reflector)) }))
}

struct Reflector {
    target: WatchTarget,
    api: Api<DynamicObject>,
    config: watcher::Config,
    events: BoxStream<'static, watcher::Result<watcher::Event<DynamicObject>>>,
    liveness: Liveness,
    /// Whether the watch covers only one namespace or one Secret, and not the whole cluster.
    is_scoped: bool,
    keeps_annotations: bool,
    /// Failures in a row, how many of the last were refusals, and when the first happened.
    failures: u32,
    refusals: u32,
    failing_since: Instant,
    /// How long the next attempt has to wait.
    pause: Option<Duration>,
    is_listing: bool,
    /// The earliest time at which the watch may be restarted again.
    next_restart: Instant,
}

impl Reflector {
    async fn next(&mut self) -> Option<Event> {
        loop {
            if let Some(pause) = self.pause.take() {
                sleep(pause).await;
            }
            let event = tokio::select! {
                event = self.events.next() => event?,
                () = self.liveness.source.restart.notified(), if !self.is_listing => {
                    if Instant::now() >= self.next_restart {
                        tracing::info!(kind = self.target.name(), "a list does not confirm the watch, restarting it");
                        self.next_restart = Instant::now() + RESTART_INTERVAL;
                        self.liveness.failed();
                        self.events = watcher(self.api.clone(), self.config.clone()).boxed();
                    }
                    continue;
                }
            };
            if let Ok(event) = &event {
                self.is_listing = matches!(event, watcher::Event::Init | watcher::Event::InitApply(_));
            }
            // `Init` does not reset the count of failures, because kube sends it before each list, even one that then fails.
            if !matches!(event, Err(_) | Ok(watcher::Event::Init)) {
                (self.failures, self.refusals) = (0, 0);
            }
            if !matches!(event, Err(_) | Ok(watcher::Event::Init | watcher::Event::InitApply(_))) {
                self.liveness.age.reset();
            }
            return Some(match event {
                Ok(watcher::Event::Init) => Event::Init,
                Ok(watcher::Event::InitApply(object)) => Event::InitApply(self.parse(object)),
                Ok(watcher::Event::InitDone) => Event::InitDone,
                Ok(watcher::Event::Apply(object)) => Event::Apply(self.parse(object)),
                Ok(watcher::Event::Delete(object)) => Event::Delete(
                    key(&object.metadata),
                    Some(version_number(object.metadata.resource_version.as_deref())),
                ),
                Err(error) => match self.fail(&error) {
                    Some(absence) => Event::Unread(absence),
                    None => continue,
                },
            });
        }
    }

    fn parse(&self, mut object: DynamicObject) -> Parsed {
        // Keep annotations untrimmed: a list of addresses or a snippet that is cut short would mean something else.
        let annotations = object.metadata.annotations.take_if(|_| self.keeps_annotations);
        let mut parsed = parse(self.target, object);
        if let (Parsed::Input(AnyObject::Ingress(ingress)), Some(mut annotations)) =
            (&mut parsed, annotations)
        {
            annotations.remove(LAST_APPLIED);
            Arc::make_mut(ingress).metadata.annotations = Some(annotations);
        }
        parsed
    }

    /// Counts a failure. Returns why the kind cannot be read, once the failures have lasted long enough.
    fn fail(&mut self, error: &watcher::Error) -> Option<Absence> {
        let kind = self.target.name();
        self.liveness.failed();
        // A quiet watch may have worked since the last failure, without an event.
        if self.failures == 0 || self.liveness.age.since() > Some(self.failing_since) {
            (self.failures, self.refusals, self.failing_since) = (0, 0, Instant::now());
        }
        let lasts = self.failing_since.elapsed() >= MIN_FAILING_TIME;
        self.failures = self.failures.saturating_add(1);
        // These codes mean a missing permission, a missing CRD, and a broken conversion webhook.
        self.liveness.age.set_refused(lasts && matches!(status_code(error), Some(403 | 404 | 500)));
        self.refusals = if status_code(error) == Some(403) { self.refusals.saturating_add(1) } else { 0 };
        // A 410 (resource version expired) after an outage shows that the API server is back, so list again after the shortest
        // pause.
        let has_expired = status_code(error) == Some(410);
        self.pause = Some(backoff(if has_expired { 1 } else { self.failures }));
        tracing::debug!(kind, %error, failures = self.failures, "cannot watch, will retry");
        if self.refusals > 0 {
            // After a 403, start over with a list instead of resuming the watch. The end of the list shows that reading is
            // permitted again, whereas a resumed watch may deliver no event.
            self.events = watcher(self.api.clone(), self.config.clone()).boxed();
            let is_final = lasts && self.refusals >= MAX_FAILURES;
            if is_final && self.is_scoped {
                // Stop exporting this watch's age, or a tenant could trigger a cluster-wide alert by deleting its RoleBinding.
                self.liveness.age.forget();
            }
            return is_final.then_some(Absence::Forbidden);
        }
        if self.failures == 2 {
            // Watches end now and then and are resumed at once; only a failure that lasts is worth a warning.
            tracing::warn!(kind, %error, "cannot watch, will retry");
        }
        (lasts && self.failures >= MAX_FAILURES).then_some(Absence::Failing)
    }
}

fn status_code(error: &watcher::Error) -> Option<u16> {
    let status = match error {
        watcher::Error::InitialListFailed(kube::Error::Api(status))
        | watcher::Error::WatchStartFailed(kube::Error::Api(status))
        | watcher::Error::WatchError(status) => status,
        _ => return None,
    };
    Some(status.code)
}

/// Returns the pause after this many failures in a row: exponentially longer, with jitter, so that all watches do not reconnect
/// at once.
fn backoff(failures: u32) -> Duration {
    Backoff::new(FIRST_BACKOFF, MAX_BACKOFF).with_jitter(0.5..1.0).delay(failures.saturating_sub(1))
}

/// Returns the selectors and the time limit that the API server applies for us.
fn config(target: WatchTarget) -> watcher::Config {
    let config = watcher::Config::default().timeout(WATCH_SECONDS);
    let ours = format!("{}={}", MANAGED_BY.0, MANAGED_BY.1);
    match target {
        // No label selector: users' PodDisruptionBudgets decide whether a Gateway gets a default one.
        WatchTarget::Managed("PodDisruptionBudget") => config,
        // Kubernetes gives this label to the pods of DaemonSets, and not to those of Deployments.
        WatchTarget::Managed("Pod") => config.labels(&format!("{ours},controller-revision-hash")),
        WatchTarget::Managed(_) => config.labels(&ours),
        WatchTarget::Input(Kind::Secret) => config.fields(EXCLUDED_SECRETS).page_size(MAX_PAGE),
        WatchTarget::Input(Kind::ConfigMap) => config.page_size(MAX_PAGE),
        _ => config,
    }
}

/// Parses an object. A malformed one is logged, and is left out or replaced by a placeholder that fails closed.
pub fn parse(target: WatchTarget, mut object: DynamicObject) -> Parsed {
    if let WatchTarget::Foreign(kind) = target {
        return foreign::parse(kind, object);
    }
    trim(target, &mut object);
    let key = key(&object.metadata);
    let WatchTarget::Input(kind) = target else { return Parsed::Managed(key, Arc::new(object.into())) };
    let DynamicObject { metadata, data: mut value, .. } = object;
    value["metadata"] = serde_json::json!({});
    match unread::read_stored(kind, value) {
        Ok(object) => Parsed::Input(object.with_metadata(metadata)),
        Err(NotUnderstood { error, stand_in: Some(object) }) => {
            tracing::warn!(kind = target.name(), object = %key, %error, "malformed object refuses all of its requests");
            Parsed::Input(object.with_metadata(metadata))
        }
        Err(NotUnderstood { error, stand_in: None }) => {
            tracing::warn!(kind = target.name(), object = %key, %error, "ignoring malformed object");
            Parsed::Malformed(key, version_number(metadata.resource_version.as_deref()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_of_watches_stays_within_seconds_after_any_number_of_failures() {
        assert!(backoff(1) <= FIRST_BACKOFF);
        for pause in (1..5_000).chain([u32::MAX]).map(backoff) {
            assert!(pause <= MAX_BACKOFF && pause >= FIRST_BACKOFF / 2, "{pause:?}");
        }
    }
}
