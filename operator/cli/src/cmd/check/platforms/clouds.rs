//! The common mistakes on EKS, GKE and AKS. The pages in `docs/platforms/` name the source of each.

use k8s_openapi::api::core::v1::EnvVar;
use kube::ResourceExt;
use postern_config::ObjectKey;
use postern_translate::kinds::key;

use super::{Balancer, Review};

const AWS: &str = "service.beta.kubernetes.io/aws-load-balancer";
/// The `loadBalancerClass` of the AWS Load Balancer Controller.
const AWS_CLASS: &str = "service.k8s.aws/nlb";
const READINESS_GATES: &str = "elbv2.k8s.aws/pod-readiness-gate-inject";
const AZURE: &str = "service.beta.kubernetes.io/azure-load-balancer";
const MIXED_PROTOCOLS: &str = "it has both TCP and UDP ports, which the cloud provider does not support: move the UDP listeners to a separate Gateway, and leave `dataPlane.http3` unset";

impl Review<'_> {
    pub(super) fn eks(&mut self) {
        for balancer in self.balancers.clone() {
            let annotation = |name: &str| balancer.annotation(&format!("{AWS}-{name}"));
            let is_of_controller = match balancer.class() {
                Some(class) => class == AWS_CLASS,
                None => matches!(annotation("type"), Some("external" | "nlb-ip")),
            };
            if is_of_controller {
                self.aws_controller(balancer);
            } else if balancer.class().is_none() && balancer.mixes_protocols() {
                self.faults.push(balancer.problem(MIXED_PROTOCOLS));
            }
            let mut attributes = annotation("target-group-attributes").unwrap_or_default().split(',');
            let sends_proxy_protocol = annotation("proxy-protocol") == Some("*")
                || is_of_controller
                    && attributes.any(|entry| entry.trim() == "proxy_protocol_v2.enabled=true");
            if sends_proxy_protocol && self.expects_proxy_protocol(balancer) == Some(false) {
                self.faults.push(balancer.problem(
                    "its load balancer sends the PROXY protocol, which its data planes do not expect: \
                     set `dataPlane.proxyProtocol` and `dataPlane.trustedProxies`",
                ));
            }
        }
    }

    /// Checks a Service that is meant for the AWS Load Balancer Controller.
    fn aws_controller(&mut self, balancer: Balancer<'_>) {
        let annotation = |name: &str| balancer.annotation(&format!("{AWS}-{name}"));
        if balancer.is_pending() && self.facts.has_aws_controller == Some(false) {
            let message =
                "it needs the AWS Load Balancer Controller, which is not installed: install the controller";
            self.faults.push(balancer.problem(message));
        }
        if let Some(address) = &balancer.spec.load_balancer_ip {
            self.faults.push(balancer.problem(format!(
                "it requests the address {address}, which AWS ignores: remove the address from the Gateway, and use the annotation \
                 `{AWS}-eip-allocations`"
            )));
        }
        if annotation("scheme").is_none() && annotation("internal").is_none() {
            self.warnings.push(balancer.problem(format!(
                "it sets no scheme, so its load balancer is internal by default: set the annotation `{AWS}-scheme` to \
                 `internet-facing` or `internal`"
            )));
        }
        let has_pod_targets =
            annotation("nlb-target-type") == Some("ip") || annotation("type") == Some("nlb-ip");
        let ports = balancer.ports();
        let udp = ports.iter().filter(|(_, protocol)| *protocol == "UDP").map(|(port, _)| *port);
        let (shared, udp_only): (Vec<i32>, Vec<i32>) = udp.partition(|port| ports.contains(&(*port, "TCP")));
        if let Some(port) = shared.first().filter(|_| annotation("enable-tcp-udp-listener").is_none()) {
            self.warnings.push(balancer.problem(format!(
                "it has TCP and UDP on port {port}, which the controller does not combine by default: set the annotation \
                 `{AWS}-enable-tcp-udp-listener` to `true`"
            )));
        }
        let checks_traffic_port = annotation("healthcheck-port").is_none_or(|port| port == "traffic-port");
        if let Some(port) = udp_only.first().filter(|_| has_pod_targets && checks_traffic_port) {
            self.warnings.push(balancer.problem(format!(
                "its pods fail the TCP health check on UDP port {port}: set the annotation `{AWS}-healthcheck-port` to their \
                 admin port"
            )));
        }
        let name = balancer.service.namespace().unwrap_or_default();
        let namespace = self.input.snapshot.objects.namespaces.get(&ObjectKey::new("", name.as_str()));
        let lacks_gates =
            namespace.is_some_and(|it| it.labels().get(READINESS_GATES).is_none_or(|it| it != "enabled"));
        if has_pod_targets && lacks_gates {
            self.warnings.push(balancer.problem(format!(
                "a rollout may stop the old pods before the load balancer uses the new ones: run \
                 `kubectl label namespace {name} {READINESS_GATES}=enabled`"
            )));
        }
    }

    /// Returns whether the data planes behind a Service expect the PROXY protocol on any port; `None` if they cannot be seen.
    fn expects_proxy_protocol(&self, balancer: Balancer<'_>) -> Option<bool> {
        let name = key(&balancer.service.metadata);
        let workloads = &self.facts.workloads;
        let deployment = workloads.deployments.iter().find(|deployment| key(&deployment.metadata) == name);
        let template = match workloads.daemon_sets.iter().find(|set| key(&set.metadata) == name) {
            Some(set) => &set.spec.as_ref()?.template,
            None => &deployment?.spec.as_ref()?.template,
        };
        let containers = &template.spec.as_ref()?.containers;
        let is_set = |variable: &EnvVar| variable.name == "POSTERN_PROXY_PROTOCOL";
        Some(containers.iter().flat_map(|container| container.env.iter().flatten()).any(is_set))
    }

    pub(super) fn gke(&mut self) {
        const TYPE: &str = "networking.gke.io/load-balancer-type";
        for balancer in self.balancers.iter().filter(|it| it.class().is_none()) {
            // GKE's newer controllers support TCP and UDP together, so only a Service without an address is known to be refused.
            if balancer.mixes_protocols() && balancer.is_pending() {
                self.faults.push(balancer.problem(MIXED_PROTOCOLS));
            }
            if let Some(value) = balancer.annotation(TYPE)
                && !["Internal", "internal", "External"].contains(&value)
            {
                self.faults.push(balancer.problem(format!(
                    "its annotation `{TYPE}` is `{value}`, so its load balancer is public: set it to `Internal`, or remove it"
                )));
            }
        }
    }

    pub(super) fn aks(&mut self) {
        for balancer in self.balancers.iter().filter(|it| it.class().is_none()) {
            let [internal, timeout] = ["internal", "tcp-idle-timeout"].map(|name| format!("{AZURE}-{name}"));
            if let Some(value) = balancer.annotation(&internal).filter(|it| !["true", "false"].contains(it)) {
                self.faults.push(balancer.problem(format!(
                    "its annotation `{internal}` is `{value}`, so its load balancer is public: set it to `true` or `false`"
                )));
            }
            let is_valid =
                |minutes: &str| minutes.parse::<u32>().is_ok_and(|minutes| (4..=100).contains(&minutes));
            if let Some(value) = balancer.annotation(&timeout).filter(|it| !is_valid(it)) {
                self.faults.push(balancer.problem(format!(
                    "its annotation `{timeout}` is `{value}`, which Azure rejects: set it to a whole number of minutes from 4 to 100"
                )));
            }
        }
    }
}
