//! The TCP and UDP services in the ConfigMaps of ingress-nginx, as listeners that a Gateway has in addition to its own.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::ServiceSpec;
use postern_api::types::{ConfigMap, Listener, PortProtocol, PosternParametersSpec, ProtocolType, Service};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{Cluster, Stream, streams};

use crate::inputs::Inputs;
use crate::installation;

/// The name prefix of the listeners that are generated for TCP and UDP services. No listener name in a spec can contain it.
const MARK: char = '_';
/// The most invalid entries of the TCP and UDP services ConfigMaps that the status of a Gateway names.
const SHOWN: usize = 8;

/// The entries of the TCP and UDP services ConfigMaps of one Gateway.
#[derive(Default)]
pub(crate) struct Streams {
    /// The well-formed entries.
    pub(crate) valid: Vec<Stream>,
    warnings: Vec<String>,
}

/// Returns whether a listener was generated for a TCP or UDP service.
pub(crate) fn is_listener(name: &str) -> bool {
    name.starts_with(MARK)
}

/// Returns the name of the listener for an entry of the TCP or UDP services ConfigMap.
pub(crate) fn listener_name(stream: &Stream) -> String {
    format!("{MARK}{}", stream.name())
}

impl Streams {
    /// Reads the TCP and UDP services ConfigMaps of a Gateway. As in ingress-nginx, one that is missing counts as empty.
    pub(crate) fn of(inputs: &Inputs<'_>, gateway: &ObjectKey) -> Self {
        let mut all = Self::default();
        let Some(class) = installation::of(inputs, gateway) else { return all };
        for (map, protocol) in
            [(&class.tcp_services, PortProtocol::Tcp), (&class.udp_services, PortProtocol::Udp)]
        {
            let Some(map) = map else { continue };
            for (subject, stream) in streams(map, protocol, &Everything(inputs)) {
                match stream {
                    Ok(stream) => all.valid.push(stream),
                    Err(fix) => {
                        all.warnings.push(format!("{subject} of ConfigMap `{map}` is not opened: {fix}"))
                    }
                }
            }
        }
        all
    }

    /// Adds the ports of the TCP services that expect the PROXY protocol to `derived`, the parameters from ingress-nginx's
    /// ConfigMap, if those already turn the protocol on. It is not turned on here, since it needs trusted proxies, which the HTTP
    /// ports would then trust too.
    pub(crate) fn add_proxy_ports(&self, derived: &mut PosternParametersSpec) {
        let ports = derived
            .data_plane
            .as_mut()
            .and_then(|data_plane| data_plane.proxy_protocol.as_mut()?.ports.as_mut());
        if let Some(ports) = ports {
            let expecting = self.valid.iter().filter(|stream| stream.expects_proxy_header);
            ports.extend(expecting.map(|stream| i32::from(stream.port)));
        }
    }

    /// Returns the listeners to add to a Gateway's `own` listeners, and warnings about the TCP and UDP services that do not work.
    pub(crate) fn listeners(
        mut self,
        inputs: &Inputs<'_>,
        own: &[Listener],
        parameters: Option<&PosternParametersSpec>,
    ) -> (Vec<Listener>, Vec<String>) {
        let mut listeners = Vec::new();
        for stream in &self.valid {
            let subject = format!("{} port {}", stream.protocol.as_str(), stream.port);
            if let Some(fix) = obstacle(stream, own, parameters) {
                self.warnings.push(format!("{subject} is not opened: {fix}"));
                continue;
            }
            let ports = Everything(inputs).service(&stream.service).and_then(|spec| spec.ports);
            if stream.external.is_none()
                && !ports.into_iter().flatten().any(|port| port.port == i32::from(stream.target))
            {
                let Stream { service, target, .. } = stream;
                self.warnings
                    .push(format!("{subject} has no backend: create Service `{service}` with port {target}"));
            }
            let protocol =
                if stream.protocol == PortProtocol::Udp { ProtocolType::Udp } else { ProtocolType::Tcp };
            listeners.push(Listener::new(&listener_name(stream), stream.port, protocol));
        }
        self.warnings.truncate(SHOWN);
        (listeners, self.warnings)
    }
}

/// Returns the fix if the port of a TCP or UDP service cannot be opened. `parameters` is `None` if they are invalid: the pods
/// then keep their old ones.
fn obstacle(
    stream: &Stream,
    own: &[Listener],
    parameters: Option<&PosternParametersSpec>,
) -> Option<&'static str> {
    let is_udp = stream.protocol == PortProtocol::Udp;
    if own
        .iter()
        .any(|listener| listener.port == stream.port && (listener.protocol == ProtocolType::Udp) == is_udp)
    {
        return Some(
            "a listener of the Gateway has that port: remove the listener or the entry of the ConfigMap",
        );
    }
    let protocol = parameters?.data_plane.as_ref().and_then(|data_plane| data_plane.proxy_protocol.as_ref());
    let reads_header = protocol.is_some_and(|protocol| {
        protocol.ports.as_ref().is_none_or(|ports| ports.contains(&stream.port.into()))
    });
    (stream.expects_proxy_header && !reads_header).then_some(
        "it expects the PROXY protocol: add it to `dataPlane.proxyProtocol.ports` in the parameters",
    )
}

/// A [`Cluster`] without namespace restrictions, because the administrator's ConfigMaps may name any Service.
struct Everything<'i, 'a>(&'i Inputs<'a>);

impl Cluster for Everything<'_, '_> {
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec> {
        self.0.get::<Service>(key)?.clone()
    }

    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>> {
        self.0.get::<ConfigMap>(key)?.clone()
    }
}
