//! A Service that leads to the data planes of a Gateway.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{ExternalTrafficPolicy, PortProtocol, ServiceKind, ServiceParameters};
use postern_config::{Config, Port, Transport};
use serde_json::{Value, json};

use super::{laid_under, selector, typed};
use crate::snapshot::ServiceType;

/// Returns a Service of this type, with this address unless it is `None`; nothing while no listener has a port. `own` is the name of
/// the Gateway's own Service.
pub(super) fn service(
    own: &str,
    kind: ServiceType,
    address: Option<&str>,
    parameters: &ServiceParameters,
    config: &Config,
    mut metadata: ObjectMeta,
) -> Option<Service> {
    let of_http3 = config.http3_offers().ports();
    let all = ports(config);
    // Kubernetes would reject the whole Service for a node port that two UDP ports have.
    let udp = all.iter().filter(|port| port.transport == Transport::Udp);
    let taken = BTreeSet::from_iter(udp.filter_map(|port| node_port(*port, parameters)));
    let ports = Vec::from_iter(all.into_iter().map(|port| {
        // HTTP/3 gets the same node port as HTTPS, so that a forwarder to that port needs no second number.
        let of_https = || {
            node_port(port.number.into(), parameters)
                .filter(|fixed| of_http3.contains(&port.number) && !taken.contains(fixed))
        };
        entry(port, kind, node_port(port, parameters).or_else(of_https))
    }));
    if ports.is_empty() {
        return None;
    }
    metadata.annotations = Some(laid_under(&parameters.annotations, metadata.annotations.as_ref()));
    let mut spec = json!({
        "type": kind.as_str(),
        "selector": selector(own),
        "ports": ports,
        "ipFamilyPolicy": parameters.ip_family_policy,
        "ipFamilies": parameters.ip_families,
        "externalIPs": parameters.external_ips,
    });
    match kind {
        ServiceType::Headless => spec["clusterIP"] = "None".into(),
        ServiceType::ClusterIp => {
            spec["clusterIP"] = json!(address);
            let is_external = parameters.external_ips.iter().flatten().next().is_some();
            spec["externalTrafficPolicy"] = json!(parameters.external_traffic_policy.filter(|_| is_external));
        }
        ServiceType::LoadBalancer => {
            spec["loadBalancerIP"] =
                json!(address.filter(|_| parameters.omit_load_balancer_ip != Some(true)));
            spec["allocateLoadBalancerNodePorts"] = json!(parameters.allocate_load_balancer_node_ports);
            spec["loadBalancerClass"] = json!(parameters.load_balancer_class);
            spec["loadBalancerSourceRanges"] = json!(parameters.load_balancer_source_ranges);
            // `Local` is the default: policies need the client's address, and the health checks of a load balancer avoid the
            // nodes without a pod.
            spec["externalTrafficPolicy"] =
                json!(parameters.external_traffic_policy.unwrap_or(ExternalTrafficPolicy::Local));
        }
        ServiceType::NodePort => spec["externalTrafficPolicy"] = json!(parameters.external_traffic_policy),
    }
    Some(Service { metadata, spec: Some(typed(spec)), status: None })
}

/// Returns the ports of the listeners that data planes open, with those of HTTP/3.
pub(super) fn ports(config: &Config) -> BTreeSet<Port> {
    let of_http3 = config.http3_offers().ports().into_iter().map(Port::udp);
    config.listeners.values().map(|listener| listener.port).chain(of_http3).collect()
}

/// Returns the protocol of a port, as Kubernetes spells it.
pub(super) fn protocol(port: Port) -> PortProtocol {
    if port.transport == Transport::Udp { PortProtocol::Udp } else { PortProtocol::Tcp }
}

/// Returns the node port that parameters give a port.
fn node_port(port: Port, parameters: &ServiceParameters) -> Option<i32> {
    let wanted = (i32::from(port.number), protocol(port));
    let mut fixed = parameters.node_ports.iter().flatten();
    fixed
        .find(|entry| (entry.port, entry.protocol.unwrap_or_default()) == wanted)
        .map(|entry| entry.node_port)
}

/// Returns the entry of a port in `spec.ports`.
fn entry(port: Port, kind: ServiceType, node_port: Option<i32>) -> Value {
    let (number, protocol) = (port.number, protocol(port));
    let name = format!("{}-{number}", port.transport.as_str());
    let mut entry = json!({ "name": name, "port": number, "targetPort": number, "protocol": protocol });
    if let (Some(fixed), ServiceType::LoadBalancer | ServiceType::NodePort) = (node_port, kind) {
        entry["nodePort"] = fixed.into();
    }
    entry
}

pub(super) fn service_type(kind: ServiceKind) -> ServiceType {
    match kind {
        ServiceKind::LoadBalancer => ServiceType::LoadBalancer,
        ServiceKind::ClusterIp => ServiceType::ClusterIp,
        ServiceKind::NodePort => ServiceType::NodePort,
        ServiceKind::Headless => ServiceType::Headless,
    }
}
