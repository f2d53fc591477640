//! The common mistakes on OpenShift, k3s and kind, and with MetalLB or host ports. The pages in `docs/platforms/` name the sources.

use std::collections::BTreeSet;

use k8s_openapi::api::apps::v1::{DaemonSet, Deployment};
use kube::ResourceExt;
use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, key};
use postern_translate::minor_version;

use super::{Balancer, Review};
use crate::cmd::check::report::Problem;

const EXCLUDED: &str = "node.kubernetes.io/exclude-from-external-load-balancers";
const POD_SECURITY: &str = "pod-security.kubernetes.io/enforce";

impl Review<'_> {
    pub(super) fn openshift(&mut self) {
        let release = self.input.snapshot.settings.crds.as_ref().and_then(|crds| crds.get(&Kind::Gateway));
        if let Some(release) = release.filter(|it| minor_version(it).is_some_and(|minor| minor < 3)) {
            let message = format!(
                "its Gateway API {release} is too old, and OpenShift does not let you replace its CRDs: upgrade to OpenShift 4.21 or newer"
            );
            self.faults.push(Problem::new("the cluster", message));
        }
        for operator in
            self.facts.workloads.operators.iter().filter(|it| names_a_user(it) && cannot_create_pods(it))
        {
            let message = "it sets runAsUser or fsGroup, which the SCC restricted-v2 rejects: remove them from the \
                           chart value `operator.podSecurityContext`";
            self.faults.push(Problem::new(format!("Deployment {}", key(&operator.metadata)), message));
        }
    }

    pub(super) fn k3s(&mut self) {
        // MetalLB needs ServiceLB to be off, and gives each Service an address of its own.
        if self.facts.metallb.is_some() {
            return;
        }
        let services = &self.input.snapshot.objects.services;
        for balancer in self.balancers.iter().filter(|it| it.is_pending() && it.class().is_none()) {
            let served = services.values().filter_map(|it| Balancer::new(it)).filter(|it| !it.is_pending());
            for other in served.filter(|it| it.class().is_none()) {
                let Some((port, _)) = balancer.ports().intersection(&other.ports()).next().copied() else {
                    continue;
                };
                let other = key(&other.service.metadata);
                let fix = match other == ObjectKey::new("kube-system", "traefik") {
                    true => "start all servers with `--disable=traefik`, or use another port",
                    false => "use another port, or add the listeners to one Gateway with ListenerSets",
                };
                self.faults.push(balancer.problem(format!(
                    "it has no address, because Service {other} already uses port {port} and k3s gives each port of a node to only one Service: {fix}"
                )));
            }
        }
    }

    pub(super) fn kind(&mut self) {
        for balancer in self.balancers.iter().filter(|it| it.is_pending() && self.facts.metallb.is_none()) {
            self.faults.push(balancer.problem(
                "it has no address, because kind has no built-in load balancer: run cloud-provider-kind, or install with \
                 the values in platforms/kind.yaml of Postern's documentation",
            ));
        }
    }

    pub(super) fn metallb(&mut self) {
        let Some(metallb) = &self.facts.metallb else { return };
        for balancer in &self.balancers {
            // The annotation prefix `metallb.universe.tf` is deprecated, but MetalLB still reads it.
            let annotation = |name: &str| {
                ["metallb.io", "metallb.universe.tf"]
                    .iter()
                    .find_map(|it| balancer.annotation(&format!("{it}/{name}")))
            };
            if annotation("loadBalancerIPs").is_some() && balancer.spec.load_balancer_ip.is_some() {
                self.faults.push(balancer.problem(
                    "it has both `loadBalancerIP` and the annotation `loadBalancerIPs`, which MetalLB rejects: remove \
                     the annotation, or `spec.addresses` of the Gateway",
                ));
            }
            if let Some(pools) = metallb.pools.as_ref().filter(|_| balancer.is_pending()) {
                let missing = match annotation("address-pool") {
                    Some(pool) if !pools.contains(pool) => Some(format!("no IPAddressPool `{pool}`")),
                    _ => pools.is_empty().then(|| "no IPAddressPool".to_owned()),
                };
                let problem = |missing| {
                    balancer
                        .problem(format!("it has no address, because MetalLB has {missing}: create the pool"))
                };
                self.faults.extend(missing.map(problem));
            }
            if annotation("ip-allocated-from-pool").is_some() && metallb.advertises == Some(false) {
                // This is only a warning, because static routes to the nodes work without an advertisement.
                self.warnings.push(balancer.problem(
                    "MetalLB does not announce its address: create an L2Advertisement or a BGPAdvertisement",
                ));
            }
        }
    }

    /// Looks for a cluster whose Nodes are all labelled as excluded from load balancers, as control plane nodes are by default.
    pub(super) fn excluded_nodes(&mut self) {
        let nodes = self.facts.nodes();
        let are_excluded = !nodes.is_empty() && nodes.iter().all(|node| node.labels().contains_key(EXCLUDED));
        if are_excluded && self.facts.has_all_nodes && !self.balancers.is_empty() {
            let message =
                format!("load balancers skip all of its nodes: run `kubectl label nodes --all {EXCLUDED}-`");
            self.warnings.push(Problem::new("the cluster", message));
        }
    }

    pub(super) fn host_ports(&mut self, shows: impl Fn(&str) -> bool) {
        let all = &self.facts.workloads.daemon_sets;
        for set in all.iter().filter(|set| shows(&set.namespace().unwrap_or_default())) {
            let name = key(&set.metadata);
            let mut fault =
                |message: String| self.faults.push(Problem::new(format!("DaemonSet {name}"), message));
            let namespace =
                self.input.snapshot.objects.namespaces.get(&ObjectKey::new("", name.namespace.as_str()));
            let level =
                namespace.and_then(|it| it.labels().get(POD_SECURITY)).filter(|it| *it != "privileged");
            // A DaemonSet can have no host ports, if it gets its traffic through `existingService`. The standard then allows it.
            if let Some(level) = level.filter(|_| !host_ports(set).is_empty()) {
                fault(format!(
                    "its namespace enforces the Pod Security Standard {level}, which forbids host ports: run \
                     `kubectl label namespace {} --overwrite {POD_SECURITY}=privileged`",
                    name.namespace
                ));
            }
            // DaemonSets on different nodes may have the same port, and then all of their pods are ready.
            if set.status.as_ref().is_none_or(|it| it.number_ready >= it.desired_number_scheduled) {
                continue;
            }
            let has_pods = |other: &&DaemonSet| other.status.as_ref().is_some_and(|it| it.number_ready > 0);
            for other in all.iter().filter(has_pods).filter(|other| key(&other.metadata) != name) {
                if let Some((port, _)) = host_ports(set).intersection(&host_ports(other)).next() {
                    fault(format!(
                        "some of its pods are not ready, and DaemonSet {} also uses host port {port}: use another port, \
                         or select other nodes with `pod.nodeSelector`",
                        key(&other.metadata)
                    ));
                }
            }
        }
    }
}

fn host_ports(set: &DaemonSet) -> BTreeSet<(i32, &str)> {
    let containers = set.spec.iter().flat_map(|spec| &spec.template.spec).flat_map(|pod| &pod.containers);
    let ports = containers.flat_map(|container| container.ports.iter().flatten());
    ports.filter_map(|port| Some((port.host_port?, port.protocol.as_deref().unwrap_or("TCP")))).collect()
}

fn names_a_user(deployment: &Deployment) -> bool {
    let mut pod =
        deployment.spec.iter().flat_map(|spec| &spec.template.spec).flat_map(|pod| &pod.security_context);
    pod.any(|context| context.run_as_user.is_some() || context.fs_group.is_some())
}

fn cannot_create_pods(deployment: &Deployment) -> bool {
    let mut conditions = deployment.status.iter().flat_map(|status| status.conditions.iter().flatten());
    conditions.any(|condition| condition.type_ == "ReplicaFailure" && condition.status == "True")
}
