//! The pods that get the traffic of each Gateway, whether or not they are connected, and which of them lag.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use postern_config::{ObjectKey, Version};
use postern_translate::LAGGING_PODS;
use postern_translate::api::EndpointSlice;
use postern_translate::workload::GATEWAY_LABEL;
use tokio::time::Instant;

use crate::translate::names::workload_name;
use crate::watch::ClusterState;

/// How long a pod may be disconnected, or stay at an old version, before the Gateway's status names it.
const GRACE: Duration = Duration::from_secs(30);
/// How long a new operator replica reports no pod as lagging. Its readiness probe and DNS caches hide it from pods at first.
const FIRST_GRACE: Duration = Duration::from_secs(60);
/// How many lagging pods the status of a Gateway names at most.
const NAMED_PODS: usize = 5;

/// The names of the ready pods of each Gateway, from the EndpointSlices of its Service.
#[derive(Default)]
pub struct ReadyPods {
    /// The pod names, by Gateway.
    pub names: BTreeMap<ObjectKey, BTreeSet<String>>,
    first_update: Option<Instant>,
    cluster: Arc<ClusterState>,
    /// The Service and the ready pods of each EndpointSlice of data planes.
    slices: BTreeMap<ObjectKey, (ObjectKey, Vec<String>)>,
}

impl ReadyPods {
    /// Returns whether pods have had the time to find this replica.
    pub fn can_be_expected(&self) -> bool {
        self.first_update.is_some_and(|first| first.elapsed() >= FIRST_GRACE)
    }

    /// Follows the changes of the cluster.
    pub fn update(&mut self, cluster: &Arc<ClusterState>) {
        self.first_update.get_or_insert_with(Instant::now);
        let before = std::mem::replace(&mut self.cluster, Arc::clone(cluster));
        let mut has_changed = before.objects.gateways != cluster.objects.gateways;
        for change in before.objects.endpoint_slices.changes(&cluster.objects.endpoint_slices) {
            let pods = change.new.and_then(|slice| of_slice(change.key, slice));
            has_changed |= self.slices.remove(change.key) != pods;
            self.slices.extend(pods.map(|pods| (change.key.clone(), pods)));
        }
        if !has_changed {
            return;
        }
        let mut of_services: BTreeMap<&ObjectKey, BTreeSet<String>> = BTreeMap::new();
        for (service, pods) in self.slices.values() {
            of_services.entry(service).or_default().extend(pods.iter().cloned());
        }
        let names = cluster.objects.gateways.iter().filter_map(|(key, gateway)| {
            Some((key.clone(), of_services.get(&workload_name(cluster, key, gateway))?.clone()))
        });
        self.names = names.collect();
    }
}

fn of_slice(key: &ObjectKey, slice: &EndpointSlice) -> Option<(ObjectKey, Vec<String>)> {
    let labels = slice.metadata.labels.as_ref().filter(|labels| labels.contains_key(GATEWAY_LABEL))?;
    let service = ObjectKey::new(&key.namespace, labels.get("kubernetes.io/service-name")?);
    let pods = slice.endpoints.iter().filter_map(|endpoint| {
        // With `publishNotReadyAddresses`, every endpoint is `ready`.
        let is_ready = endpoint.conditions.as_ref().is_none_or(|state| {
            state.serving.or(state.ready) != Some(false) && state.terminating != Some(true)
        });
        endpoint.target_ref.as_ref().filter(|_| is_ready)?.name.clone()
    });
    Some((service, pods.collect()))
}

/// How far the ready pods of one Gateway have applied its configuration.
#[derive(Debug, Default)]
pub struct Progress {
    /// The last configuration version of each pod, and when the pod last had the desired version or advanced.
    pods: BTreeMap<String, (Option<Version>, Instant)>,
    /// The message that names the pods that lag, if any do.
    pub lagging: Option<String>,
}

impl Progress {
    /// Compares the `ready` pods with the versions of connected pods in `served`. Returns whether ready or lagging pods changed.
    pub fn sample(
        &mut self,
        ready: &BTreeSet<String>,
        served: &BTreeMap<&str, &Version>,
        desired: &Version,
        may_name: bool,
    ) -> bool {
        let (now, has_other_pods) = (Instant::now(), !self.pods.keys().eq(ready));
        if has_other_pods {
            self.pods.retain(|pod, _| ready.contains(pod));
            ready.iter().for_each(|pod| _ = self.pods.entry(pod.clone()).or_insert((None, now)));
        }
        for (pod, (last, since)) in &mut self.pods {
            let Some(&version) = served.get(pod.as_str()) else { continue };
            if last.as_ref() != Some(version) {
                (*last, *since) = (Some(version.clone()), now);
            } else if version == desired {
                *since = now;
            }
        }
        let late = self.pods.iter().filter(|(_, (_, since))| now >= *since + GRACE);
        let late = Vec::from_iter(late.map(|(pod, _)| pod));
        let lagging = (may_name && !late.is_empty()).then(|| {
            let names = Vec::from_iter(late.iter().take(NAMED_PODS).map(|pod| format!("`{pod}`"))).join(", ");
            let others = if late.len() > NAMED_PODS { " and others" } else { "" };
            format!("{} of {} {LAGGING_PODS}: {names}{others}", late.len(), ready.len())
        });
        std::mem::replace(&mut self.lagging, lagging) != self.lagging || has_other_pods
    }

    /// Returns whether a ready pod is not among the `connected` ones, in which no name repeats.
    pub fn has_absent_pods<'a>(&self, connected: impl Iterator<Item = &'a str>) -> bool {
        connected.filter(|pod| self.pods.contains_key(*pod)).count() < self.pods.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn connected_pod_lags_only_if_it_stays_at_an_old_version() {
        let ready = BTreeSet::from(["current", "slow", "stuck"].map(String::from));
        let (mut progress, [first, second, desired]) =
            (Progress::default(), ["1", "2", "3"].map(Version::new));
        for slow in [&first, &second] {
            let served = BTreeMap::from([("current", &desired), ("slow", slow), ("stuck", &first)]);
            progress.sample(&ready, &served, &desired, true);
            tokio::time::sleep(GRACE).await;
        }
        assert_eq!(progress.lagging, Some(format!("1 of 3 {LAGGING_PODS}: `stuck`")));
    }
}
