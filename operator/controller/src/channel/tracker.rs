//! The connected data planes, and what those of each Gateway have acknowledged or refused.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use postern_config::wire::ClientState;
use postern_config::{
    BackendKey, Config, Filter, Listener, ListenerName, ObjectKey, ResourceKey, RouteRule, TOO_LARGE,
    Version, VersionedConfig,
};
use postern_translate::snapshot::PolicyGenerations;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;

use crate::channel::desired::{DesiredConfig, SomeConfigs};
use crate::channel::ready_pods::{Progress, ReadyPods};
use crate::sync::lock;
use crate::telemetry::Telemetry;
use crate::translate::DesiredState;
use crate::translate::observe::{Acknowledged, Acknowledgements, Generations, is_of_policies};

/// Tracks the connected data planes and what they have acknowledged.
#[derive(Debug)]
pub struct Tracker {
    gateways: Mutex<Gateways>,
    acknowledged: watch::Sender<Acknowledgements>,
    /// The metrics and traces that record what data planes do.
    pub telemetry: Telemetry,
}

type Gateways = BTreeMap<ObjectKey, GatewayTracker>;

#[derive(Debug, Default)]
struct GatewayTracker {
    /// The data planes by number. A pod has one stream: an older one is left over from a broken connection.
    peers: BTreeMap<u64, TrackedPeer>,
    /// The latest versions of the Gateway's configuration, newest last.
    versions: VecDeque<KnownVersion>,
    /// The desired configuration.
    desired: VersionedConfig,
    /// How far the Gateway's ready pods have applied the configuration.
    progress: Progress,
    /// Whether the Gateway still exists and belongs to this controller.
    exists: bool,
    next: u64,
}

/// A data plane, as its reports describe it.
#[derive(Debug, Default)]
struct TrackedPeer {
    pod: String,
    state: ClientState,
    /// The last configuration version that the data plane reported and that is among the versions of this replica. A data plane
    /// with an unknown version most likely follows another replica, which has translated a change before this one.
    last_known: Option<Version>,
    /// Ends the data plane's stream when a newer one of the same pod joins.
    replaced: Arc<Notify>,
}

/// A version of a Gateway's configuration that is or was desired.
#[derive(Debug)]
struct KnownVersion {
    version: Version,
    /// The newest `metadata.generation` of the Gateway that translates to this configuration version.
    generation: Option<i64>,
    /// The newest generation of each ListenerSet that translates to this configuration version.
    listener_sets: Generations,
    /// The newest generation of each policy that translates to this configuration version.
    policies: PolicyGenerations,
    /// When the change that led to this version was observed; taken once all data planes have it.
    since: Option<Instant>,
}

/// A connected data plane. Dropping it ends the tracking.
#[derive(Debug)]
pub struct Peer {
    tracker: Arc<Tracker>,
    gateway: ObjectKey,
    number: u64,
    replaced: Arc<Notify>,
}

/// Maximum number of configuration versions that are remembered for a Gateway. A data plane with a forgotten version counts as
/// having an unknown one, unless its version has the same Gateway and ListenerSet generations as the oldest remembered one.
const MAX_VERSIONS: usize = 64;
/// How often the ready pods are compared with the connected ones.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);

impl Tracker {
    /// Creates a tracker that sends what data planes acknowledge to `acknowledged`.
    pub fn new(acknowledged: watch::Sender<Acknowledgements>, telemetry: Telemetry) -> Arc<Self> {
        Arc::new(Self { gateways: Mutex::default(), acknowledged, telemetry })
    }

    /// Adds a data plane of a Gateway, replacing an older stream of its pod.
    pub fn join(self: &Arc<Self>, gateway: &ObjectKey, pod: &str) -> Peer {
        let mut gateways = lock(&self.gateways);
        let tracked = gateways.entry(gateway.clone()).or_default();
        for (_, older) in tracked.peers.extract_if(.., |_, other| !pod.is_empty() && other.pod == pod) {
            older.replaced.notify_one();
        }
        let number = tracked.next;
        tracked.next += 1;
        let peer = TrackedPeer { pod: pod.into(), ..TrackedPeer::default() };
        let replaced = Arc::clone(&peer.replaced);
        tracked.peers.insert(number, peer);
        self.count(&gateways);
        drop(gateways);
        Peer { tracker: Arc::clone(self), gateway: gateway.clone(), number, replaced }
    }

    /// Sets the desired configurations of some Gateways.
    pub fn set_desired(&self, some: &SomeConfigs) {
        if some.is_empty() {
            return;
        }
        let mut gateways = lock(&self.gateways);
        for (key, desired) in some {
            let tracked = gateways.entry(key.clone()).or_default();
            tracked.exists = desired.is_some();
            let Some(desired) = desired else {
                tracked.progress = Progress::default();
                self.publish(&gateways, key);
                continue;
            };
            if tracked.add_version(desired) {
                self.telemetry.traces.pushed(key, &desired.config.version, tracked.serving_pods());
            }
            // Data planes may have this version already, from another operator replica that has translated the change sooner.
            self.observe_acknowledgements(key, tracked);
            self.publish(&gateways, key);
        }
        gateways.retain(|_, tracked| tracked.exists || !tracked.peers.is_empty());
    }

    /// Compares the ready pods of all Gateways with the connected ones, for ever.
    pub async fn follow_ready_pods(&self, current: watch::Receiver<Option<Arc<DesiredState>>>) {
        let mut ready = ReadyPods::default();
        loop {
            tokio::time::sleep(SAMPLE_INTERVAL).await;
            let Some(state) = current.borrow().clone() else { continue };
            ready.update(&state.cluster);
            self.sample(&ready);
        }
    }

    fn sample(&self, ready: &ReadyPods) {
        let (mut gateways, none) = (lock(&self.gateways), BTreeSet::new());
        let changed = gateways.iter_mut().filter_map(|(key, tracked)| {
            let pods = ready.names.get(key).filter(|_| tracked.exists).unwrap_or(&none);
            let served = tracked
                .peers
                .values()
                .filter_map(|peer| Some((peer.pod.as_str(), peer.state.version.as_ref()?)));
            tracked
                .progress
                .sample(pods, &served.collect(), &tracked.desired.version, ready.can_be_expected())
                .then(|| key.clone())
        });
        for key in Vec::from_iter(changed) {
            self.publish(&gateways, &key);
        }
    }

    fn count(&self, gateways: &Gateways) {
        let count: usize = gateways.values().map(|tracked| tracked.peers.len()).sum();
        self.telemetry.data_planes.set(i64::try_from(count).unwrap_or(i64::MAX));
    }

    /// Records which versions the data planes of a Gateway have by now, and tells metrics and traces.
    fn observe_acknowledgements(&self, gateway: &ObjectKey, tracked: &mut GatewayTracker) {
        tracked.update_known();
        self.telemetry.traces.acknowledged(gateway, |pod, version| tracked.has_had(pod, version));
        for took in tracked.take_propagation_times() {
            self.telemetry.propagation.observe(took.as_secs_f64());
        }
    }

    /// Publishes what the data planes of a Gateway have acknowledged, if it changed.
    ///
    /// The caller holds the lock on `gateways`, so that an older state never overwrites a newer one.
    fn publish(&self, gateways: &Gateways, key: &ObjectKey) {
        let now = gateways.get(key).and_then(GatewayTracker::acknowledged);
        self.acknowledged.send_if_modified(|published| {
            let is_changed = published.get(key) != now.as_ref();
            published.set(key, now);
            is_changed
        });
    }
}

impl GatewayTracker {
    /// Makes a configuration the desired one. Returns whether its version has changed.
    fn add_version(&mut self, desired: &DesiredConfig) -> bool {
        let version = &desired.config.version;
        let is_new = self.versions.back().is_none_or(|newest| newest.version != *version);
        let before = self.versions.back().and_then(|newest| newest.since).filter(|_| !is_new);
        self.versions.retain(|old| old.version != *version);
        // `since` starts the measurement of how long the change takes to reach all data planes, so it is not set if none is
        // connected.
        let since = desired.since.filter(|_| is_new && self.serving().next().is_some()).or(before);
        self.versions.push_back(KnownVersion {
            version: version.clone(),
            generation: desired.generation,
            listener_sets: desired.listener_sets.clone(),
            policies: desired.policies.clone(),
            since,
        });
        if self.versions.len() > MAX_VERSIONS {
            self.forget_oldest();
        }
        self.desired = desired.config.clone();
        is_new
    }

    /// Returns the state of each data plane that serves a configuration.
    fn serving(&self) -> impl Iterator<Item = &ClientState> {
        self.peers.values().map(|peer| &peer.state).filter(|it| it.version.is_some())
    }

    /// Returns the pod of each data plane that serves a configuration.
    fn serving_pods(&self) -> impl Iterator<Item = &str> + Clone {
        let serving = self.peers.values().filter(|peer| peer.state.version.is_some());
        serving.map(|peer| peer.pod.as_str())
    }

    /// Returns whether the data plane of a pod has, or had, this version or a later one.
    fn has_had(&self, pod: &str, version: &Version) -> bool {
        let place = |wanted: &Version| self.versions.iter().position(|known| known.version == *wanted);
        let peer = self.peers.values().find(|peer| peer.pod == pod);
        let latest = peer.and_then(|peer| place(peer.last_known.as_ref()?));
        // If `version` is no longer remembered, it is older than the remembered version of the pod.
        latest.is_some_and(|latest| place(version).is_none_or(|wanted| wanted <= latest))
    }

    /// Forgets the oldest version. Data planes that still serve it count as serving the next version if both have the same
    /// Gateway and ListenerSet generations. Where endpoints change fast, a data plane can be many versions behind and yet serve
    /// the current spec.
    fn forget_oldest(&mut self) {
        let Some(oldest) = self.versions.pop_front() else { return };
        let Some(next) = self.versions.front_mut() else { return };
        if (next.generation, &next.listener_sets) == (oldest.generation, &oldest.listener_sets) {
            // The next version now also stands for data planes that lack it, so the time until all have it can no longer be
            // measured.
            next.since = None;
            let had_it = |peer: &&mut TrackedPeer| peer.last_known.as_ref() == Some(&oldest.version);
            for peer in self.peers.values_mut().filter(had_it) {
                peer.last_known = Some(next.version.clone());
                // This data plane lacks any policy edits of the next version, so they must not count as acknowledged.
                next.policies = oldest.policies.clone();
            }
        }
    }

    /// Updates `last_known` of each data plane whose current version this replica knows.
    fn update_known(&mut self) {
        for peer in self.peers.values_mut() {
            // This runs for all pods on each report, and most of them have one of the newest versions.
            let is_known =
                self.versions.iter().rev().any(|known| Some(&known.version) == peer.state.version.as_ref());
            if is_known && peer.last_known != peer.state.version {
                peer.last_known.clone_from(&peer.state.version);
            }
        }
    }

    /// Returns what all data planes of the Gateway have acknowledged; `None` while none is connected or ready.
    fn acknowledged(&self) -> Option<Acknowledged> {
        let has_absent_pods = self.progress.has_absent_pods(self.serving_pods());
        if !has_absent_pods {
            self.serving().next()?;
        }
        let oldest = self.oldest_served().map(|place| &self.versions[place]);
        let failed: BTreeMap<_, _> = self.serving().flat_map(|peer| &peer.failed).collect();
        let config = &*self.desired.config;
        let Config { listeners, routes, layer4_routes, .. } = config;
        let failed_listeners = listeners
            .iter()
            .take_while(|_| !failed.is_empty())
            .filter_map(|(name, listener)| Some((name.clone(), (*failed.get(&listener.port)?).clone())));
        let refused = self.refused();
        let reason = |keys: Vec<ResourceKey>| {
            keys.into_iter().find_map(|key| Some(format!("{key}: {}", refused.get(&key)?)))
        };
        // Refusals are rare, and there may be thousands of routes and listeners, so look at those only if something was refused.
        let has_refusals = !refused.keys().all(is_of_policies);
        let of_listeners = listeners.iter().take_while(|_| has_refusals);
        let refused_listeners = of_listeners.filter_map(|(name, listener)| {
            Some((name.clone(), reason(listener_resources(config, name, listener))?))
        });
        let http = routes.iter().map(|(name, route)| {
            let backends = route.rules.iter().flat_map(RouteRule::backends);
            (name, with_backends(config, ResourceKey::Route(name.clone()), backends))
        });
        let layer4 = layer4_routes.iter().map(|(name, route)| {
            (name, with_backends(config, ResourceKey::Layer4Route(name.clone()), route.backends()))
        });
        let routes = has_refusals.then(|| http.chain(layer4)).into_iter().flatten();
        let refused_routes = routes.filter_map(|(name, keys)| Some((name.clone(), reason(keys)?)));
        Some(Acknowledged {
            generation: oldest.and_then(|oldest| oldest.generation),
            listener_sets: oldest.map(|oldest| oldest.listener_sets.clone()).unwrap_or_default(),
            policies: oldest.map(|oldest| oldest.policies.clone()).unwrap_or_default(),
            failed_listeners: failed_listeners.collect(),
            failed_ports: failed.iter().map(|(port, why)| (**port, (*why).clone())).collect(),
            refused_listeners: refused_listeners.collect(),
            refused_routes: refused_routes.collect(),
            refused,
            has_absent_pods,
            lagging_pods: self.progress.lagging.clone(),
        })
    }

    /// Returns the resources that data planes refuse, with the reason and their release, and those that are too large to send.
    fn refused(&self) -> BTreeMap<ResourceKey, String> {
        let too_large = self.desired.too_large.iter().map(|key| (key.clone(), TOO_LARGE.to_owned()));
        let refused = self.serving().flat_map(|peer| {
            let release = match peer.release.as_str() {
                "" => String::new(),
                release => format!(" (data plane {release})"),
            };
            peer.refused.iter().map(move |(key, why)| (key.clone(), format!("{why}{release}")))
        });
        too_large.chain(refused).collect()
    }

    /// Returns the index in `versions` of the oldest version that any data plane serves. All data planes have it or a newer one.
    fn oldest_served(&self) -> Option<usize> {
        let serving = self.peers.values().filter(|peer| peer.state.version.is_some());
        let place = |peer: &TrackedPeer| {
            self.versions.iter().rposition(|known| Some(&known.version) == peer.last_known.as_ref())
        };
        // A data plane that never had a known version may be arbitrarily far behind: `None` is less than any index.
        serving.map(place).min().flatten()
    }

    /// Returns the propagation times of the changes that all data planes now have. Each time is returned only once.
    fn take_propagation_times(&mut self) -> Vec<Duration> {
        let Some(oldest) = self.oldest_served() else { return Vec::new() };
        let all_have = self.versions.iter_mut().take(oldest + 1);
        all_have.filter_map(|known| Some(known.since.take()?.elapsed())).collect()
    }
}

/// Returns the resource keys of a listener, its certificates, the CAs that it trusts, and what its filters need.
fn listener_resources(config: &Config, name: &ListenerName, listener: &Listener) -> Vec<ResourceKey> {
    let (certificates, validation) = listener.protocol.termination().unwrap_or_default();
    let certificates = certificates.iter().cloned().map(ResourceKey::Certificate);
    let authorities = validation.into_iter().flat_map(|it| it.authorities.iter().chain(&it.revocation_lists));
    let authorities = authorities.cloned().map(ResourceKey::Authority);
    let backends = listener.filters.iter().filter_map(Filter::backend);
    let mut keys = with_backends(config, ResourceKey::Listener(name.clone()), backends);
    keys.extend(certificates.chain(authorities));
    keys
}

/// Returns the resource keys of a route or listener, its backends, and what TLS with them needs.
fn with_backends<'a>(
    config: &Config,
    parent: ResourceKey,
    backends: impl Iterator<Item = &'a BackendKey>,
) -> Vec<ResourceKey> {
    let mut keys = vec![parent];
    for key in backends {
        keys.push(ResourceKey::Backend(key.clone()));
        if let Some(tls) = config.backends.get(key).and_then(|backend| backend.tls.as_ref()) {
            keys.extend(tls.authorities.iter().cloned().map(ResourceKey::Authority));
            keys.extend(tls.client_certificate.iter().cloned().map(ResourceKey::Certificate));
        }
    }
    keys
}

impl Peer {
    /// Completes once a newer stream of the same pod has joined.
    pub fn replaced(&self) -> impl Future<Output = ()> + use<> {
        let replaced = Arc::clone(&self.replaced);
        async move { replaced.notified().await }
    }

    /// Counts an update that was sent.
    pub fn count_update(&self) {
        self.tracker.telemetry.pushes.inc();
    }

    /// Records the state that the data plane reported.
    pub fn report(&self, state: ClientState) {
        let mut gateways = lock(&self.tracker.gateways);
        if let Some(tracked) = gateways.get_mut(&self.gateway) {
            if let Some(peer) = tracked.peers.get_mut(&self.number) {
                let is_new = |key: &&ResourceKey| !peer.state.refused.contains_key(key);
                let rejects = state.refused.keys().filter(is_new).count();
                self.tracker.telemetry.rejects.inc_by(rejects as u64);
                peer.state = state;
            }
            self.tracker.observe_acknowledgements(&self.gateway, tracked);
        }
        self.tracker.publish(&gateways, &self.gateway);
    }
}

impl Drop for Peer {
    fn drop(&mut self) {
        let mut gateways = lock(&self.tracker.gateways);
        if let Some(tracked) = gateways.get_mut(&self.gateway) {
            tracked.peers.remove(&self.number);
        }
        self.tracker.count(&gateways);
        self.tracker.publish(&gateways, &self.gateway);
    }
}

#[cfg(test)]
mod tests {
    use postern_config::{Backend, BackendKind, Port, Transport};
    use postern_translate::kinds::Kind;

    use super::*;

    #[test]
    fn data_plane_that_lags_behind_changes_of_endpoints_still_has_the_generation() {
        let gateway = ObjectKey::new("shop", "web");
        let desired = |number: usize, generation| {
            let object = ObjectKey::new("shop", number.to_string());
            let port = Port { number: 80, transport: Transport::Tcp };
            let key = BackendKey { kind: BackendKind::Service, object, port, filter: None };
            let config =
                Config { backends: [(key, Arc::new(Backend::default()))].into(), ..Config::default() };
            let config = VersionedConfig::new(&config);
            let policies = [((Kind::TrafficPolicy, gateway.clone()), 1 + number as i64)].into();
            DesiredConfig { config, generation: Some(generation), policies, ..DesiredConfig::default() }
        };
        let (sender, acknowledged) = watch::channel(Acknowledgements::default());
        let tracker = Tracker::new(sender, Telemetry::default());
        let generation = || acknowledged.borrow().get(&gateway).and_then(|it| it.generation);
        let first = desired(0, 1);
        let version = Some(first.config.version.clone());
        tracker.set_desired(&vec![(gateway.clone(), Some(Arc::new(first)))]);
        let peer = tracker.join(&gateway, "web-1");
        peer.report(ClientState { version, ..ClientState::default() });
        for number in 1..3 * MAX_VERSIONS {
            tracker.set_desired(&vec![(gateway.clone(), Some(Arc::new(desired(number, 1))))]);
            assert_eq!(generation(), Some(1), "after {number} changes");
            let policy = acknowledged.borrow()[&gateway].policies.values().next().copied();
            assert_eq!(policy, Some(1), "it has not followed the edits of the policy");
        }
        for number in 1_000..=1_000 + MAX_VERSIONS {
            tracker.set_desired(&vec![(gateway.clone(), Some(Arc::new(desired(number, 2))))]);
        }
        assert_eq!(generation(), None, "it has not followed an edit");
    }
}
