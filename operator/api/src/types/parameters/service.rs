//! The Service of a Gateway.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::schema;

/// The Service of a Gateway.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "!has(self.externalTrafficPolicy) || !has(self.type) || self.type in ['LoadBalancer', 'NodePort']", "message": "externalTrafficPolicy needs the type LoadBalancer or NodePort" },
    { "rule": "!has(self.loadBalancerClass) || !has(self.type) || self.type == 'LoadBalancer'", "message": "loadBalancerClass needs the type LoadBalancer" },
    { "rule": "!has(self.loadBalancerSourceRanges) || !has(self.type) || self.type == 'LoadBalancer'", "message": "loadBalancerSourceRanges needs the type LoadBalancer" },
    { "rule": "!has(self.nodePorts) || !has(self.type) || self.type in ['LoadBalancer', 'NodePort']", "message": "nodePorts needs the type LoadBalancer or NodePort" },
    { "rule": "!has(self.externalIPs) || !has(self.type) || self.type != 'Headless'", "message": "externalIPs cannot be set for the type Headless" },
    { "rule": "!has(self.allocateLoadBalancerNodePorts) || !has(self.type) || self.type == 'LoadBalancer'", "message": "allocateLoadBalancerNodePorts needs the type LoadBalancer" },
]))]
pub struct ServiceParameters {
    /// The type of the Service.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<ServiceKind>,
    /// Annotations of the Service, such as those that a load balancer reads. Those of the Gateway's
    /// `infrastructure` win.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::annotations")]
    pub annotations: BTreeMap<String, String>,
    /// How nodes forward connections.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_traffic_policy: Option<ExternalTrafficPolicy>,
    /// The load balancer implementation; the cluster's default one by default. It cannot be changed while the
    /// type is LoadBalancer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(min = 1, max = 317),
        regex(
            pattern = r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$"
        )
    )]
    pub load_balancer_class: Option<String>,
    /// Client networks that the load balancer admits, such as 203.0.113.0/24; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 64), regex(pattern = r"^[0-9A-Fa-f:.]+/[0-9]{1,3}$")))]
    pub load_balancer_source_ranges: Option<Vec<String>>,
    /// Whether the Service has an address of one IP family or of both; SingleStack by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ip_family_policy: Option<IpFamilyPolicy>,
    /// The IP families of the Service, in the order of preference; those of the cluster by default. The first one
    /// cannot be changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 2))]
    pub ip_families: Option<Vec<IpFamily>>,
    /// Fixed ports of the nodes for the ports of listeners. Kubernetes chooses those of all other ports. An entry
    /// for a port without a listener has no effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub node_ports: Option<Vec<NodePort>>,
    /// Addresses that the network routes to the nodes, at which the Gateway is reached. Since they can capture the
    /// traffic of others, only Gateways in the namespace of their GatewayClass's parameters get them.
    #[serde(default, rename = "externalIPs", skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), inner(length(max = 45), regex(pattern = r"^[0-9A-Fa-f:.]+$")))]
    pub external_ips: Option<Vec<String>>,
    /// Whether a Service of the type LoadBalancer gets ports of the nodes; true by default. Load balancers that
    /// send to pods do not need them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allocate_load_balancer_node_ports: Option<bool>,
    /// Whether the address in `spec.addresses` of the Gateway is left out of `loadBalancerIP`; false by default.
    /// Set it for load balancers that are asked for addresses by annotations.
    #[serde(default, rename = "omitLoadBalancerIP", skip_serializing_if = "Option::is_none")]
    pub omit_load_balancer_ip: Option<bool>,
}

/// The port of the nodes that leads to a port of listeners.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodePort {
    /// The port of the listeners.
    #[schemars(range(min = 1, max = 65_535))]
    pub port: i32,
    /// The transport protocol of that port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<PortProtocol>,
    /// The port of the nodes. It has to be free, and in the cluster's range, which is 30000 to 32767 by default.
    #[schemars(range(min = 1, max = 65_535))]
    pub node_port: i32,
}

/// The transport protocol of a port; `TCP` by default.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum PortProtocol {
    /// For listeners of all protocols but UDP
    #[default]
    Tcp,
    /// For UDP listeners
    Udp,
}

/// `PreferDualStack` has both IP families where the cluster has them, `RequireDualStack` fails where it does not.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum IpFamilyPolicy {
    /// One IP family
    SingleStack,
    /// Both where the cluster has them
    PreferDualStack,
    /// Both
    RequireDualStack,
}

/// An IP family.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum IpFamily {
    /// IPv4
    #[serde(rename = "IPv4")]
    V4,
    /// IPv6
    #[serde(rename = "IPv6")]
    V6,
}

/// How the Gateway is reached: at addresses of a load balancer, at a cluster IP, at that and at ports of the
/// nodes, or at the IPs of the pods. The default is set when the operator is installed: LoadBalancer unless
/// changed.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ServiceKind {
    /// At addresses that a load balancer assigns
    LoadBalancer,
    /// At a cluster IP
    #[serde(rename = "ClusterIP")]
    ClusterIp,
    /// At a cluster IP and at ports of the nodes
    NodePort,
    /// At the IPs of the pods
    Headless,
}

/// Whether nodes forward connections to pods on other nodes (`Cluster`) or only to their own (`Local`), which
/// preserves client IPs. For the types LoadBalancer and NodePort.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ExternalTrafficPolicy {
    /// To pods on all nodes
    Cluster,
    /// To pods on the same node
    Local,
}
