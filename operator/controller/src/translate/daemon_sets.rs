//! What the cluster reports about a Gateway that runs as a DaemonSet: the addresses of its nodes, and why it has no pods.

use std::collections::BTreeSet;
use std::net::IpAddr;

use postern_config::ObjectKey;
use postern_translate::api::{Gateway, GatewayStatusAddress};
use postern_translate::kinds::key;
use postern_translate::workload;
use serde_json::Value;

use crate::watch::{ClusterState, ManagedObject};

/// The kinds that run the pods of a Gateway.
pub const POD_KINDS: [&str; 2] = ["Deployment", "DaemonSet"];

/// Returns whether a Deployment or a DaemonSet has a pod that is ready.
pub fn has_ready_pod(object: &ManagedObject) -> bool {
    ready_count(object) > 0
}

/// Returns the number of ready pods of a Deployment or a DaemonSet.
pub fn ready_count(object: &ManagedObject) -> u64 {
    ["readyReplicas", "numberReady"]
        .iter()
        .find_map(|field| object.data["status"][field].as_u64())
        .unwrap_or(0)
}

/// Returns the DaemonSet that owns a pod, if it is one of ours.
pub fn of_pod<'a>(cluster: &'a ClusterState, pod: &ManagedObject) -> Option<&'a ManagedObject> {
    let owner = pod.metadata.owner_references.iter().flatten().find(|it| it.kind == "DaemonSet")?;
    let name = ObjectKey::new(pod.metadata.namespace.as_deref()?, &owner.name);
    cluster.managed.get(&("DaemonSet", name)).map(|it| &**it)
}

/// The DaemonSet of a Gateway, with its pods.
pub struct OnNodes<'a> {
    cluster: &'a ClusterState,
    gateway: &'a Gateway,
    daemon_set: &'a ManagedObject,
    pods: Vec<&'a ManagedObject>,
}

impl<'a> OnNodes<'a> {
    /// Finds the DaemonSet of this name, if it was made for the Gateway.
    pub fn find(cluster: &'a ClusterState, name: &ObjectKey, gateway: &'a Gateway) -> Option<Self> {
        let daemon_set = cluster.managed.get(&("DaemonSet", name.clone()));
        let daemon_set = daemon_set.filter(|it| workload::is_of(&it.metadata, gateway))?;
        let pods = cluster.managed_of("Pod", Some(&name.namespace));
        let uid = daemon_set.metadata.uid.as_ref();
        let is_its = |pod: &&ManagedObject| {
            pod.metadata.owner_references.iter().flatten().any(|it| Some(&it.uid) == uid)
        };
        Some(Self {
            cluster,
            gateway,
            daemon_set,
            pods: pods.map(|(_, pod)| &**pod).filter(is_its).collect(),
        })
    }

    /// Makes the nodes the Gateway's `own` addresses, and moves those of its Service to the `further` ones. Changes nothing if
    /// the Gateway has a load balancer or external IPs, or no host ports.
    pub fn replace_addresses(
        &self,
        own: &mut Vec<GatewayStatusAddress>,
        further: &mut Vec<GatewayStatusAddress>,
    ) {
        let name = key(&self.daemon_set.metadata);
        let service = self.cluster.objects.services.get(&name).and_then(|it| it.spec.as_ref());
        let has_public_service = service.is_some_and(|it| {
            it.type_.as_deref() == Some("LoadBalancer")
                || it.external_ips.as_ref().is_some_and(|all| !all.is_empty())
        });
        let ports = &self.daemon_set.pod_spec()["containers"][0]["ports"];
        if has_public_service || !entries(ports).any(|port| !port["hostPort"].is_null()) {
            return;
        }
        let nodes = self.nodes();
        // The Deployment that the DaemonSet replaces still serves behind the Service.
        if nodes.is_empty() && self.cluster.managed.contains_key(&("Deployment", name)) {
            return;
        }
        further.extend(std::mem::replace(own, nodes).into_iter().filter(is_of_cluster));
    }

    /// Returns the addresses of the nodes with a ready pod, in ascending order. While there is none, it returns those of the
    /// nodes with any pod, or in a rollout the last ones: DNS records must not vanish because the only pod is being replaced.
    fn nodes(&self) -> Vec<GatewayStatusAddress> {
        let is_ready = |pod: &&&ManagedObject| {
            pod.metadata.deletion_timestamp.is_none() && condition(pod, "Ready")["status"] == "True"
        };
        let mut nodes: BTreeSet<IpAddr> =
            self.pods.iter().filter(is_ready).flat_map(|pod| host_ips(pod)).collect();
        if nodes.is_empty() {
            nodes.extend(self.pods.iter().flat_map(|pod| host_ips(pod)));
        }
        if nodes.is_empty() && self.daemon_set.metadata.generation > Some(1) {
            let last =
                self.gateway.status.iter().flat_map(|it| &it.addresses).filter(|it| !is_of_cluster(it));
            nodes.extend(last.filter_map(|it| it.value.parse::<IpAddr>().ok()));
        }
        nodes.into_iter().map(|it| GatewayStatusAddress::ip(it.to_string())).collect()
    }

    /// Returns why no pod is ready and what to do, if that is known. Unlike a Deployment, a DaemonSet has no condition for it.
    pub fn problem(&self) -> Option<String> {
        let name = key(&self.daemon_set.metadata);
        if self.cluster.forbidden_kinds.contains("Pod") {
            return Some(format!(
                "the operator lacks RBAC permission to list and watch pods, so it cannot find the nodes of DaemonSet \
                 `{name}`: grant it in a ClusterRole"
            ));
        }
        let status = &self.daemon_set.data["status"];
        if has_ready_pod(self.daemon_set)
            || status["observedGeneration"].as_i64() < self.daemon_set.metadata.generation
        {
            return None;
        }
        if status["desiredNumberScheduled"] == 0 {
            return Some(format!(
                "no node matches DaemonSet `{name}`: check `pod.nodeSelector`, `pod.affinity` and `pod.tolerations` in the parameters"
            ));
        }
        if self.pods.is_empty() {
            return Some(format!(
                "DaemonSet `{name}` has no pod. If this persists, run `kubectl describe daemonset` to see why. Its namespace \
                 must allow host ports, which the Pod Security Standards baseline and restricted forbid"
            ));
        }
        let unscheduled =
            self.pods.iter().map(|pod| condition(pod, "PodScheduled")).find(|it| it["status"] == "False")?;
        Some(format!(
            "a pod of DaemonSet `{name}` cannot be scheduled on its node: {}",
            unscheduled["message"].as_str()?
        ))
    }
}

fn is_of_cluster(address: &GatewayStatusAddress) -> bool {
    address.routability.as_deref().is_some_and(|it| !it.is_empty())
}

fn entries(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns a condition of a pod; null if it is missing.
fn condition<'a>(pod: &'a ManagedObject, kind: &str) -> &'a Value {
    entries(&pod.data["status"]["conditions"]).find(|it| it["type"] == kind).unwrap_or(&Value::Null)
}

/// Returns the addresses of a pod's node, one of each family. The first may come twice.
fn host_ips(pod: &ManagedObject) -> impl Iterator<Item = IpAddr> {
    let status = &pod.data["status"];
    let all = entries(&status["hostIPs"]).map(|it| &it["ip"]).chain([&status["hostIP"]]);
    all.filter_map(|it| it.as_str()?.parse().ok())
}
