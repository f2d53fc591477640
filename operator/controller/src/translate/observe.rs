//! What the cluster reports back for each Gateway: addresses of its Service, ready pods, and acknowledgements of data planes.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::{Change, ObjectKey, Port, ResourceKey, RouteName, SharedMap};
use postern_translate::api::{Condition, ConditionStatus, Gateway, ListenerSet};
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::snapshot::{ObservedGateway, PolicyGenerations, RequestedAddresses};
use postern_translate::workload;

use super::daemon_sets::{self, OnNodes, POD_KINDS, has_ready_pod};
use super::failures;
use super::names::{gateway_of_orphan, workload_name};
use crate::object::{ManagedRef, is_made_by};
use crate::watch::{ClusterState, ManagedObject};

/// Acknowledgements of all data planes of one Gateway, combined.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Acknowledged {
    /// The generation of the Gateway that all data planes serve.
    pub generation: Option<i64>,
    /// The generations of the Gateway's ListenerSets that all data planes serve.
    pub listener_sets: Generations,
    /// The generations of the Gateway's policies that all data planes serve.
    pub policies: PolicyGenerations,
    /// Listeners that could not be opened, with the reason.
    pub failed_listeners: BTreeMap<String, String>,
    /// Ports that could not be opened, with the reason. A failed HTTP/3 port does not fail its listener.
    pub failed_ports: BTreeMap<Port, String>,
    /// Listeners of which a data plane has refused a part, with the reason.
    pub refused_listeners: BTreeMap<String, String>,
    /// Routes of which a data plane has refused a part or a backend, with the reason.
    pub refused_routes: BTreeMap<RouteName, String>,
    /// The configuration resources that data planes have refused, with the reason.
    pub refused: BTreeMap<ResourceKey, String>,
    /// Whether a ready pod is not connected. The acknowledged generations say nothing about such a pod.
    pub has_absent_pods: bool,
    /// The message that names the ready pods that have lagged for a while.
    pub lagging_pods: Option<String>,
}

/// Returns whether a resource of the data plane's configuration has only settings of TrafficPolicies, BackendPolicies or
/// RateLimitPolicies. If data planes refuse it, they serve everything else as before, and only those policies report it in
/// status.
pub fn is_of_policies(resource: &ResourceKey) -> bool {
    use ResourceKey::{
        BackendSettings, ListenerLimits, ListenerPolicies, RateLimitPolicy, RouteLimits, RoutePolicies,
        TrafficPolicy,
    };
    matches!(resource, BackendSettings(_) | ListenerPolicies(_) | RoutePolicies(_) | TrafficPolicy(_))
        || matches!(resource, ListenerLimits(_) | RateLimitPolicy(_) | RouteLimits(_))
}

/// Generations of the ListenerSets of a Gateway.
pub type Generations = Arc<BTreeMap<ObjectKey, i64>>;

/// Acknowledgements by Gateway.
pub type Acknowledgements = SharedMap<ObjectKey, Acknowledged>;

/// Errors of applying objects, by the Gateway or backend that they are for and by the object itself.
pub type WorkloadErrors = SharedMap<ObjectRef, BTreeMap<ManagedRef, String>>;

/// All that the cluster and data planes report at one instant.
#[derive(Default)]
pub struct Reports {
    /// The watched objects.
    pub cluster: Arc<ClusterState>,
    /// What data planes have acknowledged.
    pub acknowledged: Acknowledgements,
    /// Errors of applying workloads.
    pub workload_errors: WorkloadErrors,
}

impl Reports {
    /// Updates `observed`, which was computed from the reports `before`, for each Gateway whose reports may have changed.
    pub fn observe(
        &self,
        controller: &str,
        before: &Self,
        observed: &mut SharedMap<ObjectKey, ObservedGateway>,
    ) {
        let objects = &self.cluster.objects;
        let programmed = |set: &ListenerSet| last_programmed_generation(&set.status.as_ref()?.conditions);
        let sets = LazyCell::new(|| listener_sets(objects, programmed));
        let policies = LazyCell::new(|| programmed_policies(objects, controller));
        for key in self.concerned_gateways(before) {
            let now = objects.gateways.get(&key).map(|gateway| {
                let status = gateway.status.as_ref();
                let reported = self.acknowledged.get(&key);
                // If a ready pod is not connected, its version is unknown. Then report no newer generations than those that the
                // statuses already show as `Programmed`.
                let complete = reported.filter(|reported| !reported.has_absent_pods);
                let acknowledged = complete.cloned().unwrap_or_else(|| Acknowledged {
                    generation: status.and_then(|status| last_programmed_generation(&status.conditions)),
                    listener_sets: sets.get(&key).cloned().unwrap_or_default(),
                    policies: policies
                        .get(&Some(key.clone()))
                        .or(policies.get(&None))
                        .cloned()
                        .unwrap_or_default(),
                    ..reported.cloned().unwrap_or_default()
                });
                self.of_gateway(controller, &key, gateway, acknowledged)
            });
            observed.set(&key, now);
        }
    }

    /// Returns the Gateways whose addresses, pods, acknowledgements or errors may differ from those in `before`.
    fn concerned_gateways(&self, before: &Self) -> BTreeSet<ObjectKey> {
        let (old, new) = (&before.cluster.objects, &self.cluster.objects);
        let mut keys = BTreeSet::from_iter(old.gateways.changed_keys(&new.gateways).cloned());
        if old.gateway_classes != new.gateway_classes {
            keys.extend(new.gateways.keys().cloned());
        }
        keys.extend(old.listener_sets.changes(&new.listener_sets).flat_map(parents));
        let services = old.services.changes(&new.services).flat_map(|change| change.values());
        let managed =
            before.cluster.managed.changes(&self.cluster.managed).flat_map(|change| change.values());
        let managed = managed.map(|it| daemon_sets::of_pod(&self.cluster, it).unwrap_or(it));
        keys.extend(services.map(|it| &it.metadata).chain(managed.map(|it| &it.metadata)).flat_map(owners));
        let managed = before.cluster.managed.changes(&self.cluster.managed).flat_map(|it| it.values());
        keys.extend(managed.filter_map(|it| gateway_of_orphan(&self.cluster, &it.metadata)).cloned());
        keys.extend(before.acknowledged.changed_keys(&self.acknowledged).cloned());
        if old.changed_descendants(new).next().is_some() {
            // A Gateway with unconnected pods takes its policies' generations from their statuses. Recompute it when a policy
            // changes, or a recreated policy would count as programmed because the deleted one was.
            let incomplete = self.acknowledged.iter().filter(|(_, reported)| reported.has_absent_pods);
            keys.extend(incomplete.map(|(key, _)| key.clone()));
        }
        keys.extend(before.workload_errors.changed_keys(&self.workload_errors).map(|(_, key)| key.clone()));
        keys
    }

    fn of_gateway(
        &self,
        controller: &str,
        key: &ObjectKey,
        gateway: &Gateway,
        acknowledged: Acknowledged,
    ) -> ObservedGateway {
        let name = workload_name(&self.cluster, key, gateway);
        let pod_owners = || pod_owners(&self.cluster, &name, gateway);
        let is_ready = pod_owners().any(has_ready_pod);
        let (mut addresses, mut further) = workload::addresses(&self.cluster.objects, &name, gateway);
        let on_nodes = OnNodes::find(&self.cluster, &name, gateway);
        on_nodes.iter().for_each(|it| it.replace_addresses(&mut addresses, &mut further));
        let errors = self.workload_errors.get(&(Kind::Gateway, key.clone()));
        let (obstacles, obstacle) = address_obstacles(errors, &workload::other_services(&name, gateway));
        let service =
            self.cluster.objects.services.get(&name).filter(|it| workload::is_of(&it.metadata, gateway));
        let is_usual = name.name == workload::name(&key.name, &gateway.spec.gateway_class_name);
        ObservedGateway {
            workload_name: (!is_usual).then(|| name.name.clone()),
            record: self
                .cluster
                .managed
                .get(&("ServiceAccount", name.clone()))
                .filter(|account| workload::is_of(&account.metadata, gateway))
                .and_then(|account| postern_translate::recorded(&account.metadata)),
            pod_failure: pod_owners().find_map(failures::of_pods),
            load_balancer_failure: service.and_then(|service| failures::of_load_balancer(service)),
            has_workload: pod_owners().any(|owner| is_made_by(controller, &owner.metadata)),
            addresses,
            requested: Some(RequestedAddresses { further, obstacles }),
            acknowledged_generation: acknowledged.generation.filter(|_| is_ready),
            acknowledged_listener_sets: acknowledged.listener_sets,
            acknowledged_policies: Some(if is_ready {
                acknowledged.policies
            } else {
                PolicyGenerations::default()
            }),
            lagging_pods: acknowledged.lagging_pods,
            refused: acknowledged.refused,
            failed_listeners: acknowledged.failed_listeners,
            failed_ports: acknowledged.failed_ports,
            refused_listeners: acknowledged.refused_listeners,
            refused_routes: acknowledged.refused_routes,
            obstacle: obstacle.or_else(|| on_nodes?.problem()),
        }
    }
}

/// Returns the Gateways that a ListenerSet names before a change and after it.
pub fn parents(change: Change<'_, ObjectKey, Arc<ListenerSet>>) -> impl Iterator<Item = ObjectKey> {
    change.values().filter_map(move |set| set.spec.parent_ref.gateway(&change.key.namespace))
}

/// Returns the names of an object's owners.
pub fn owners(metadata: &ObjectMeta) -> impl Iterator<Item = ObjectKey> {
    let namespace = metadata.namespace.as_deref().unwrap_or_default();
    metadata.owner_references.iter().flatten().map(move |owner| ObjectKey::new(namespace, &owner.name))
}

/// Splits the errors of a Gateway's workload into those of per-address Services, by index, and the first other error.
fn address_obstacles(
    errors: Option<&BTreeMap<ManagedRef, String>>,
    services: &[ObjectKey],
) -> (BTreeMap<usize, String>, Option<String>) {
    let (mut of_addresses, mut other) = (BTreeMap::new(), None);
    for ((kind, object), error) in errors.into_iter().flatten() {
        match services.iter().position(|service| *kind == Kind::Service && service == object) {
            Some(index) => _ = of_addresses.insert(index, error.clone()),
            None => _ = other.get_or_insert_with(|| error.clone()),
        }
    }
    (of_addresses, other)
}

/// Returns what `generation` returns for each ListenerSet, grouped by the Gateway in its `parentRef`.
pub fn listener_sets(
    objects: &ObjectSet,
    generation: impl Fn(&ListenerSet) -> Option<i64>,
) -> BTreeMap<ObjectKey, Generations> {
    let mut by_gateway: BTreeMap<ObjectKey, Generations> = BTreeMap::new();
    for (key, set) in &objects.listener_sets {
        let gateway = set.spec.parent_ref.gateway(&key.namespace);
        if let (Some(gateway), Some(generation)) = (gateway, generation(set)) {
            Arc::make_mut(by_gateway.entry(gateway).or_default()).insert(key.clone(), generation);
        }
    }
    by_gateway
}

/// Returns, by Gateway, the generation of each policy that the policy's status shows as `Programmed`. The key `None` is for all
/// Gateways without an entry of their own in a status: the entry for the GatewayClass stands for them.
fn programmed_policies(
    objects: &ObjectSet,
    controller: &str,
) -> BTreeMap<Option<ObjectKey>, PolicyGenerations> {
    let (mut of_classes, mut of_gateways) = (PolicyGenerations::default(), Vec::new());
    for policy in objects.descendants() {
        let entries = policy.status.into_iter().flat_map(|status| &status.ancestors);
        for entry in entries.filter(|entry| entry.controller_name == controller) {
            let (name, ancestor) = ((policy.kind, policy.key.clone()), &entry.ancestor_ref);
            let generation = last_programmed_generation(&entry.conditions);
            match &ancestor.namespace {
                _ if ancestor.kind == Kind::GatewayClass => of_classes.set(&name, generation),
                Some(namespace) => {
                    of_gateways.push((ObjectKey::new(namespace, &ancestor.name), name, generation))
                }
                None => {}
            }
        }
    }
    let mut all = BTreeMap::from([(None, of_classes.clone())]);
    for (gateway, name, generation) in of_gateways {
        all.entry(Some(gateway)).or_insert_with(|| of_classes.clone()).set(&name, generation);
    }
    all
}

/// Returns the generation that was programmed when the status was written. It applies while no data plane is connected: data
/// planes keep serving, so an operator that restarts marks no Gateway as down.
pub fn last_programmed_generation(conditions: &[Condition]) -> Option<i64> {
    let programmed = conditions.iter().find(|condition| condition.kind == "Programmed")?;
    programmed.observed_generation.filter(|_| programmed.status == ConditionStatus::True)
}

/// Returns the number of ready pods of a Gateway.
pub fn ready_pods(cluster: &ClusterState, key: &ObjectKey) -> u32 {
    let Some(gateway) = cluster.objects.gateways.get(key) else { return 0 };
    let name = workload_name(cluster, key, gateway);
    let ready =
        pod_owners(cluster, &name, gateway).map(daemon_sets::ready_count).fold(0, u64::saturating_add);
    u32::try_from(ready).unwrap_or(u32::MAX)
}

/// Returns the Deployment or the DaemonSet of a Gateway; both while one replaces the other.
fn pod_owners<'a>(
    cluster: &'a ClusterState,
    name: &'a ObjectKey,
    gateway: &'a Gateway,
) -> impl Iterator<Item = &'a ManagedObject> {
    let all = POD_KINDS.into_iter().filter_map(|kind| cluster.managed.get(&(kind, name.clone())));
    all.map(|it| &**it).filter(|it| workload::is_of(&it.metadata, gateway))
}
