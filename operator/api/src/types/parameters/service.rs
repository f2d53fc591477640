//! The Service of a Gateway.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::schema;
use crate::pattern;

/// The Service of a Gateway.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "!has(self.externalTrafficPolicy) || !has(self.type) || self.type in ['LoadBalancer', 'NodePort'] || has(self.externalIPs)", "message": "externalTrafficPolicy needs the type LoadBalancer or NodePort, or externalIPs" },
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
    /// Annotations of the Service, such as settings for a load balancer. Annotations in the Gateway's `spec.infrastructure` take
    /// precedence. Default: none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::annotations")]
    pub annotations: BTreeMap<String, String>,
    /// How nodes forward connections.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_traffic_policy: Option<ExternalTrafficPolicy>,
    /// The load balancer implementation, for the type LoadBalancer. Kubernetes does not allow a change while the Service has this
    /// type, so change `type` first. Default: the cluster's default implementation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 317), regex(pattern = pattern::LABEL_KEY.text))]
    pub load_balancer_class: Option<String>,
    /// The client networks that the load balancer admits, such as `203.0.113.0/24`, for the type LoadBalancer. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(max = 64), regex(pattern = pattern::NETWORK.text)))]
    pub load_balancer_source_ranges: Option<Vec<String>>,
    /// Whether the Service has an address of one IP family or of both; SingleStack by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ip_family_policy: Option<IpFamilyPolicy>,
    /// The IP families of the Service, in order of preference. To change the first family, delete the Service: it is recreated
    /// with new addresses. Default: chosen by the cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 2))]
    pub ip_families: Option<Vec<IpFamily>>,
    /// Fixed node ports for listener ports, for the types NodePort and LoadBalancer. Only one Service can have a node port, so
    /// set them for a single Gateway. The condition `Programmed` reports a port that is taken. An entry for a port without a
    /// listener has no effect. Default: Kubernetes chooses the node ports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub node_ports: Option<Vec<NodePort>>,
    /// Addresses that your network routes to the nodes, for all types except Headless. Unless the type is LoadBalancer, they
    /// replace the cluster IP in the Gateway's status. They can capture the traffic of other Services, so only Gateways in the
    /// namespace of their GatewayClass's parameters get them, and the chart's admission policy must list them. Default: none.
    #[serde(default, rename = "externalIPs", skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), inner(length(max = 45), regex(pattern = pattern::IP_ADDRESS.text)))]
    pub external_ips: Option<Vec<String>>,
    /// Allocates node ports for a Service of type LoadBalancer. Load balancers that send traffic directly to pods do not need
    /// them. With `false`, existing ports keep their node ports. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allocate_load_balancer_node_ports: Option<bool>,
    /// Does not copy the address from the Gateway's `spec.addresses` to `loadBalancerIP` of the Service. Set it if an annotation
    /// requests the address. The Gateway is still programmed only if it gets that address. Default: `false`.
    #[serde(default, rename = "omitLoadBalancerIP", skip_serializing_if = "Option::is_none")]
    pub omit_load_balancer_ip: Option<bool>,
}

/// The port of the nodes that leads to a port of listeners.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodePort {
    /// The listener port.
    #[schemars(range(min = 1, max = 65_535))]
    pub port: i32,
    /// The transport protocol of that port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<PortProtocol>,
    /// The node port. It must be free and within the cluster's range, which is usually 30000 to 32767.
    #[schemars(range(min = 1, max = 65_535))]
    pub node_port: i32,
}

/// The transport protocol of the listener port. Default: `TCP`.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum PortProtocol {
    /// For listeners of all protocols but UDP
    #[default]
    Tcp,
    /// For UDP listeners
    Udp,
}

/// `SingleStack` gives the Service an address of one IP family. `PreferDualStack` gives it both families if the cluster has both.
/// `RequireDualStack` fails if the cluster does not. Default: `SingleStack`.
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

/// The type of the Service. `Headless` is a Service without a cluster IP, so clients reach the pods directly. A change to or from
/// `Headless` recreates the Service. A Gateway that requests only cluster-internal addresses always gets `ClusterIP`. Default:
/// the chart value `dataPlane.serviceType`, which is `LoadBalancer` unless changed, or `ClusterIP` with `daemonSet`.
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

/// With `Cluster`, nodes forward connections to pods on any node. With `Local`, they forward only to their own pods, which
/// preserves client addresses. It applies to the types LoadBalancer and NodePort, and to `externalIPs`. Behind the last two,
/// policies that refuse by address are invalid without this field. Default: `Local` for a LoadBalancer, otherwise `Cluster`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ExternalTrafficPolicy {
    /// To pods on all nodes
    Cluster,
    /// To pods on the same node
    Local,
}
