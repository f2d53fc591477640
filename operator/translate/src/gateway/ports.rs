//! Checks the ports of listeners against the admin port, the metrics port and the allowed host ports of a Gateway.

use std::sync::Arc;

use postern_api::types::PosternParametersSpec;
use postern_config::ObjectKey;

use super::listeners::OurListener;
use crate::inputs::parents::Exposure;
use crate::refusal::{Reason, Refusal};
use crate::workload::{admin_port, existing, metrics_port};

/// Returns a listener, with a refusal if the `parameters` reserve or forbid its port.
pub(super) fn judge(
    gateway: &ObjectKey,
    listener: &Arc<OurListener>,
    parameters: Option<&PosternParametersSpec>,
) -> Arc<OurListener> {
    let is_served = listener.offer.exposure != Exposure::None;
    match parameters.filter(|_| is_served).and_then(|it| refusal(gateway, listener.offer.port, it)) {
        Some(refusal) => Arc::new(OurListener { refusal: Some(refusal), ..listener.withdrawn() }),
        None => listener.clone(),
    }
}

fn refusal(gateway: &ObjectKey, port: u16, parameters: &PosternParametersSpec) -> Option<Refusal> {
    // The Gateway's Service must never expose the metrics.
    if port == admin_port(parameters) {
        return Some(Reason::PortUnavailable.because(format!(
            "port {port} is the data plane's admin port for probes and metrics: use another port, or change \
             `dataPlane.adminPort` in the parameters"
        )));
    }
    if Some(port) == metrics_port(parameters) {
        return Some(Reason::PortUnavailable.because(format!(
            "port {port} is the data plane's port for metrics: use another port, or change `dataPlane.metricsPort` in the parameters"
        )));
    }
    let on_nodes =
        parameters.daemon_set.as_ref().filter(|_| existing::of_gateway(parameters, gateway).is_none())?;
    (!on_nodes.ports().contains(&port.into())).then(|| {
        Reason::PortUnavailable.because(format!(
            "the GatewayClass does not allow host port {port}: use another port, or add it to `daemonSet.ports` in the \
             parameters of the class"
        ))
    })
}
