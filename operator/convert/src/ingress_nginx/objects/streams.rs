//! Reads ingress-nginx's ConfigMaps of TCP and UDP services, and converts them into listeners and routes.

use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::kinds::Kind;
use postern_api::types::{
    ExternalHostnameBackend, ObjectReference, PortProtocol, UnknownFields, XBackendPort, XBackendSpec,
    XBackendType,
};
use postern_config::ObjectKey;
use serde_json::json;

use super::Objects;
use crate::ingress_nginx::report::Report;
use crate::ingress_nginx::{Cluster, Verdict};

/// The most entries of a TCP or UDP ConfigMap that are served.
const MAX_STREAMS: usize = 1000;

/// An entry of ingress-nginx's `tcp-services` or `udp-services` ConfigMap: `PORT: NAMESPACE/SERVICE:PORT[:PROXY[:PROXY]]`.
#[derive(Clone, Debug)]
pub struct Stream {
    /// TCP or UDP, depending on which of the two ConfigMaps has the entry.
    pub protocol: PortProtocol,
    /// The port that clients connect to.
    pub port: u16,
    /// The Service that gets the connections or datagrams.
    pub service: ObjectKey,
    /// The port of the backend's Service.
    pub target: u16,
    /// Whether connections begin with a header of the PROXY protocol.
    pub expects_proxy_header: bool,
    /// The XBackend that replaces the Service, if that is an ExternalName for a host outside the cluster.
    pub external: Option<XBackendSpec>,
}

impl Stream {
    /// Returns the backendRef for this TCP or UDP service: to the XBackend named `x_backend` if there is
    /// one, or else to the Service.
    pub fn backend(&self, x_backend: Option<String>) -> ObjectReference {
        let Some(name) = x_backend else {
            return ObjectReference {
                group: String::new(),
                kind: Kind::Service.into(),
                name: self.service.name.clone(),
                namespace: Some(self.service.namespace.clone()),
                port: Some(self.target),
            };
        };
        ObjectReference {
            group: Kind::XBackend.group().into(),
            kind: Kind::XBackend.into(),
            name,
            namespace: None,
            port: None,
        }
    }

    /// Returns a name for the entry's listener and route, such as `tcp-5432`.
    pub fn name(&self) -> String {
        format!("{}-{}", self.protocol.as_str().to_ascii_lowercase(), self.port)
    }
}

/// Returns the entries of a TCP or UDP ConfigMap, each with its name in reports. An invalid entry yields advice for the user.
pub fn streams(
    map: &ObjectKey,
    protocol: PortProtocol,
    cluster: &dyn Cluster,
) -> Vec<(String, Result<Stream, String>)> {
    let entries = cluster.config_map(map).unwrap_or_default().into_iter().enumerate();
    let read = entries.map(|(index, (port, text))| {
        let stream = match index < MAX_STREAMS {
            true => entry(protocol, &port, text.trim(), cluster),
            false => Err(format!("use at most {MAX_STREAMS} entries")),
        };
        (format!("{} port {port}", protocol.as_str()), stream)
    });
    read.collect()
}

impl Objects<'_> {
    /// Adds a listener and a route for each entry of the TCP and UDP ConfigMaps, in the namespace of its Service.
    pub(super) fn add_streams(&mut self, cluster: &dyn Cluster, report: &mut Report) {
        let options = self.options;
        for (key, protocol, kind) in [
            (&options.tcp_services, PortProtocol::Tcp, Kind::TcpRoute),
            (&options.udp_services, PortProtocol::Udp, Kind::UdpRoute),
        ] {
            let Some(key) = key else { continue };
            for (subject, stream) in streams(key, protocol, cluster) {
                let verdict = match stream {
                    Ok(Stream { expects_proxy_header: true, .. }) => Verdict::Unsupported(
                        "the port is not opened: remove `PROXY`, and configure the PROXY protocol for the Gateway and the \
                         Service instead"
                            .into(),
                    ),
                    Ok(Stream { external: Some(_), .. }) => Verdict::Unsupported(
                        "the port is not opened: its Service names an external host, so write a TCPRoute to an XBackend".into(),
                    ),
                    Ok(stream) => {
                        let (name, Stream { port, service, target, .. }) = (stream.name(), stream);
                        let listener = json!({ "name": name, "port": port, "protocol": protocol });
                        let parent = self.add_listener(&service.namespace, listener);
                        let rule = json!({ "backendRefs": [{ "name": service.name, "port": target }] });
                        let route = self.free_name(kind, &service.namespace, &name);
                        self.push(None, kind, &route, json!({ "parentRefs": [parent], "rules": [rule] }));
                        Verdict::Kept
                    }
                    Err(fix) => Verdict::Unsupported(format!("the port is not opened: {fix}")),
                };
                report.add(key, &subject, verdict);
            }
        }
    }
}

/// Reads an entry of a TCP or UDP ConfigMap. The error tells the user what to do.
fn entry(protocol: PortProtocol, key: &str, text: &str, cluster: &dyn Cluster) -> Result<Stream, String> {
    // Refuse a leading `0` or `+`, or two ConfigMap keys such as `53` and `053` could name the same port.
    let port =
        key.parse::<u16>().ok().filter(|port| ![80, 443].contains(port) && !key.starts_with(['0', '+']));
    let port = port.ok_or("use a port from 1 to 65535 other than 80 and 443")?;
    let mut parts = text.split(':');
    let is_name = |name: &str| {
        (1..=63).contains(&name.len())
            && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
    };
    let service = parts.next().and_then(|service| service.split_once('/'));
    let service = service.filter(|(namespace, name)| is_name(namespace) && is_name(name));
    let ((namespace, name), target) = service.zip(parts.next()).ok_or("write `NAMESPACE/SERVICE:PORT`")?;
    let [expects_proxy_header, sends_proxy_header] = [parts.next(), parts.next()].map(|part| {
        protocol == PortProtocol::Tcp && part.is_some_and(|part| part.eq_ignore_ascii_case("PROXY"))
    });
    let service = ObjectKey::new(namespace, name);
    let spec = cluster.service(&service).unwrap_or_default();
    let ports = spec.ports.as_deref().unwrap_or_default();
    let found =
        ports.iter().find(|port| port.name.as_deref() == Some(target) || port.port.to_string() == target);
    let number =
        target.parse::<u16>().ok().filter(|number| *number > 0).or_else(|| u16::try_from(found?.port).ok());
    let target = number.ok_or_else(|| {
        format!("add Service {service} with that port to the input, or use the port's number")
    })?;
    let app_protocol = found.and_then(|port| port.app_protocol.as_deref()).unwrap_or_default();
    // If Postern sent no PROXY protocol header, the backend would trust one that the client sends.
    if sends_proxy_header && !app_protocol.starts_with("postern.dev/proxy-") {
        return Err(format!("set `appProtocol: postern.dev/proxy-v1` on port {target} of Service {service}"));
    }
    let external = external(&spec, found, target);
    if external.is_some() && (sends_proxy_header || protocol == PortProtocol::Udp) {
        return Err(
            "external hosts get neither UDP nor the PROXY protocol: use a Service with an EndpointSlice"
                .into(),
        );
    }
    Ok(Stream { protocol, port, service, target, expects_proxy_header, external })
}

/// Returns the XBackend for a port of an ExternalName Service. Returns `None` if the external name is that of another Service in
/// the cluster, because translation resolves such names itself.
fn external(service: &ServiceSpec, port: Option<&ServicePort>, number: u16) -> Option<XBackendSpec> {
    let host =
        service.external_name.as_deref().filter(|_| service.type_.as_deref() == Some("ExternalName"))?;
    let hostname = host.trim_end_matches('.').to_ascii_lowercase();
    let number = match port.and_then(|port| port.target_port.as_ref()) {
        Some(IntOrString::Int(target @ 1..)) => u16::try_from(*target).ok(),
        _ => Some(number),
    };
    (hostname.split('.').nth(2) != Some("svc")).then(|| XBackendSpec {
        kind: XBackendType::ExternalHostname,
        port: XBackendPort { number, unknown: UnknownFields::new() },
        external_hostname: Some(ExternalHostnameBackend { hostname, unknown: UnknownFields::new() }),
        endpoint_selector: None,
        session_persistence: None,
        protocol: None,
        tls: None,
        unknown: UnknownFields::new(),
    })
}
