//! Checks the Service fields that decide which pods a load balancer sends to. Other fields are safe: the Service is never edited.

use k8s_openapi::api::core::v1::Service;
use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_translate::api::PortProtocol;

use super::address::ports_of;
use super::ports::{self, Purpose};
use super::replacement::Replacement;

/// The path on which both ingress-nginx and Postern report their health by default.
const HEALTH_PATH: &str = "/healthz";
/// The port on which kube-proxy reports the health of a node.
const KUBE_PROXY_PORT: i32 = 10_256;

/// Reports whether the health checks in the annotations of a Service keep working, whichever cloud they are for.
pub(super) fn examine(to: &mut Replacement<'_>, key: &ObjectKey, service: &Service) {
    let annotations = service.metadata.annotations.iter().flatten();
    let checks = Vec::from_iter(annotations.filter(|(name, _)| name.contains("health")));
    let port =
        |(name, value): &(&String, &String)| value.parse::<i32>().ok().filter(|_| name.ends_with("port"));
    let asks_metrics_port = checks
        .iter()
        .filter_map(port)
        .any(|number| ports::purpose(to, number, PortProtocol::Tcp) == Purpose::Metrics);
    for check @ (name, value) in &checks {
        let verdict = match port(check) {
            Some(number) => of_port(to, service, number),
            None if value.starts_with('/') => of_path(to, value, asks_metrics_port),
            None => Verdict::Kept,
        };
        to.judge(key, name.as_str(), verdict);
    }
    if service.spec.as_ref().is_some_and(|spec| spec.publish_not_ready_addresses == Some(true)) {
        let what =
            "a new pod of Postern refuses connections until it has its configuration: remove this field";
        to.judge(key, "publishNotReadyAddresses", Verdict::Changed(what.into()));
    }
}

fn of_port(to: &Replacement<'_>, service: &Service, number: i32) -> Verdict {
    let is_of_nodes = number == KUBE_PROXY_PORT
        || service.spec.as_ref().is_some_and(|spec| spec.health_check_node_port == Some(number))
        || ports_of(service).any(|port| port.port == number || port.node_port == Some(number));
    match ports::purpose(to, number, PortProtocol::Tcp) {
        _ if is_of_nodes => Verdict::Kept,
        Purpose::Metrics if to.controller.pod.host_network != Some(true) => Verdict::Changed(
            "Postern's pods respond on this port too, unless the chart value `networkPolicy.dataPlanes` closes it: then add the \
             load balancer's subnets to `networkPolicy.metricsFrom`"
                .into(),
        ),
        Purpose::Traffic(own) if own == number => Verdict::Kept,
        Purpose::Unknown => Verdict::Changed(
            "check that it is a node port, because Postern's pods do not listen there".into(),
        ),
        _ => Verdict::Unsupported(
            "Postern would fail this health check: check /healthz on the port of the traffic".into(),
        ),
    }
}

fn of_path(to: &Replacement<'_>, path: &str, is_on_metrics_port: bool) -> Verdict {
    let own = to.class.health_check_path.as_deref().unwrap_or(HEALTH_PATH);
    if is_on_metrics_port && path != HEALTH_PATH {
        Verdict::Unsupported(format!("Postern would fail this health check: on that port, use {HEALTH_PATH}"))
    } else if is_on_metrics_port || path == own {
        Verdict::Kept
    } else {
        Verdict::Changed(format!(
            "unless an Ingress without a host serves it, Postern responds with 404: use {own}"
        ))
    }
}
