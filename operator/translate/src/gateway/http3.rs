//! HTTP/3 of a Gateway: its settings for the data planes, and what the status of a listener says about it.

use postern_api::types::PosternParametersSpec;
use postern_config::{Config, Http3, Port, Protocol, ResourceKey};

use super::listeners::OurListener;
use crate::conditions::with_warning;
use crate::inputs::Inputs;
use crate::parameters::without_cluster;
use crate::snapshot::ObservedGateway;

/// The message of a listener that is programmed.
const SERVED: &str = "the data plane is serving the listener";

/// Turns HTTP/3 on in a configuration that has its listeners, if the parameters ask for it.
pub(super) fn add_to(config: &mut Config, inputs: &Inputs<'_>, parameters: &PosternParametersSpec) {
    let Some(data_plane) = &parameters.data_plane else { return };
    let Some(wanted) = data_plane.http3 else { return };
    let proxied = data_plane.proxy_protocol.as_ref().filter(|_| without_cluster::is_deployed(inputs));
    let https =
        config.listeners.values().filter(|listener| matches!(listener.protocol, Protocol::Https { .. }));
    let ports = https.map(|listener| listener.port.number);
    let proxied_ports = ports.filter(|port| proxied.is_some_and(|protocol| protocol.covers(*port))).collect();
    let advertised_port = wanted.advertised_port.and_then(|port| port.try_into().ok());
    config.set_http3(Http3 { advertised_port, proxied_ports });
}

/// Returns a function that gives each listener its message for `Programmed=True`. Clients can still use TCP, so unavailable
/// HTTP/3 is only a warning.
pub(crate) fn served_messages(config: &Config) -> impl Fn(&OurListener, &ObservedGateway) -> String {
    let offers = config.http3_offers();
    move |listener, observed| {
        let Some(resource) = config.http3.keys().next() else { return SERVED.into() };
        let Some(listener) = config.listeners.get(&listener.offer.key.config_name()) else {
            return SERVED.into();
        };
        let problem = match offers.of(listener) {
            Err(why) if why.is_obstacle() => Some(format!("HTTP/3 is not offered, because {why}")),
            Err(_) => return SERVED.into(),
            Ok(_) => {
                let refused = observed.refused.get(&ResourceKey::Http3(resource.clone()));
                let failed = observed.failed_ports.get(&Port::udp(listener.port.number));
                refused.or(failed).map(|why| format!("a data plane does not offer HTTP/3: {why}"))
            }
        };
        match problem {
            Some(problem) => with_warning(SERVED, Some(&problem)),
            None => format!("{SERVED}, also over HTTP/3"),
        }
    }
}
