//! Decides whether the data planes of a Gateway see the addresses of their clients, or those of nodes, a load balancer or proxies,
//! or any that a client names.

use std::net::IpAddr;

use k8s_openapi::api::core::v1::Service;
use postern_api::types::{ClientAddressSource, DataPlaneParameters, PosternParametersSpec};
use postern_config::access::has_everybody;
use postern_config::{self as config, Config, Listener, ObjectKey, Port, RouteName, Transport};

use super::Workload;
use crate::conditions::FOREIGN_ADDRESS;
use crate::parameters::client_trust::client_address;
use crate::risks::{Risk, RiskKind};

const AWS: &str = "service.beta.kubernetes.io/aws-load-balancer";

/// Returns whether an annotation of a Service says if its load balancer hides the addresses of clients.
pub fn tells_about_clients(annotation: &str) -> bool {
    let name = annotation.strip_prefix(AWS).unwrap_or_default();
    ["-nlb-target-type", "-target-group-attributes", "-type"].contains(&name)
}

/// Returns whether the Gateway replaces ingress-nginx, whose allowlists and denylists check the connecting address even if that
/// is a proxy's.
fn follows_nginx(parameters: &PosternParametersSpec) -> bool {
    parameters.data_plane.as_ref().is_some_and(|data_plane| data_plane.ingress_headers.is_some())
}

fn trusts_only_for_ingresses(data_plane: &DataPlaneParameters) -> bool {
    data_plane.ingress_headers.as_ref().is_some_and(|headers| headers.trust_only_for_ingresses == Some(true))
}

/// A reason why a Gateway sees another address than the client's.
#[derive(Debug, PartialEq)]
pub struct HiddenClients {
    /// Whether it is only assumed from defaults that client addresses are hidden, because the manifests lack the Gateway's class
    /// settings.
    pub(crate) is_assumed: bool,
    /// Whether client addresses are certainly hidden, and only because of a default that the user has not confirmed. Policies
    /// then treat the client's address as unknown.
    pub(crate) is_unintended: bool,
    peer: Peer,
    data_plane: DataPlaneParameters,
}

/// What connects to the data planes in place of the clients.
#[derive(Debug, PartialEq)]
enum Peer {
    /// Nodes, for the Gateway's own Service.
    Nodes,
    /// Nodes, for a Service that the operator does not manage.
    NodesOfExistingService,
    /// An AWS load balancer that connects directly to the pods.
    LoadBalancer,
    /// The HTTP proxies of `trustedProxies`.
    TrustedProxies,
    /// Trusted HTTP proxies whose headers name the client only for Ingresses. Other routes see the proxy's address.
    ProxiesOfIngresses,
    /// Any peer: all addresses count as trusted proxies, so anyone can set the header that names the client.
    AnyByHeader,
    /// Any peer, whose PROXY protocol is trusted to name the client.
    AnyByProtocol,
}

impl HiddenClients {
    /// Returns why the `existing` Service, or else the workload's, hides client addresses; `None` if it does not or is not
    /// exposed.
    pub(crate) fn of(
        workload: &Workload,
        existing: Option<&Service>,
        parameters: &PosternParametersSpec,
        is_assumed: bool,
    ) -> Option<Self> {
        let service = existing.or(workload.service.as_ref())?;
        let spec = service.spec.as_ref()?;
        let annotation =
            |name: &str| Some(service.metadata.annotations.as_ref()?.get(&format!("{AWS}-{name}"))?.as_str());
        let kind = spec.type_.as_deref().unwrap_or_default();
        let has_pod_targets = kind == "LoadBalancer"
            && (annotation("nlb-target-type") == Some("ip") || annotation("type") == Some("nlb-ip"));
        let attributes = annotation("target-group-attributes").unwrap_or_default().split(',');
        let preserves = attributes
            .map(str::trim)
            .find_map(|attribute| attribute.strip_prefix("preserve_client_ip.enabled="));
        let hides = if has_pod_targets {
            preserves != Some("true")
        } else {
            let has_external_ips = spec.external_ips.iter().flatten().next().is_some();
            (["LoadBalancer", "NodePort"].contains(&kind) || has_external_ips)
                && spec.external_traffic_policy.as_deref() != Some("Local")
        };
        let peer = match (has_pod_targets, existing) {
            (true, _) => Peer::LoadBalancer,
            (false, Some(_)) => Peer::NodesOfExistingService,
            (false, None) => Peer::Nodes,
        };
        let is_default = match peer {
            Peer::LoadBalancer => existing.is_none() && preserves.is_none(),
            Peer::Nodes => spec.external_traffic_policy.is_none(),
            _ => false,
        };
        hides.then(|| Self {
            is_assumed,
            is_unintended: is_default && !is_assumed && !follows_nginx(parameters),
            peer,
            data_plane: parameters.data_plane.clone().unwrap_or_default(),
        })
    }

    /// Returns why client addresses are hidden if the parameters trust proxies, but routes do not read the proxies' headers.
    pub(crate) fn behind_proxies(parameters: &PosternParametersSpec) -> Option<Self> {
        let data_plane = parameters.data_plane.as_ref()?;
        data_plane.trusted_proxies.as_ref()?.first()?;
        let peer = match client_address(data_plane).map(|address| address.from) {
            None => Peer::TrustedProxies,
            Some(source)
                if source != ClientAddressSource::Connection && trusts_only_for_ingresses(data_plane) =>
            {
                Peer::ProxiesOfIngresses
            }
            Some(_) => return None,
        };
        // If some ports use the PROXY protocol, the proxies may use only those, and clients may connect to the other ports
        // directly. It is then not certain that their addresses are hidden.
        let is_unintended =
            peer == Peer::TrustedProxies && data_plane.proxy_protocol.is_none() && !follows_nginx(parameters);
        Some(Self { is_assumed: false, is_unintended, peer, data_plane: data_plane.clone() })
    }

    /// Returns the ways in which any peer can forge the client's address, because the parameters trust all peers.
    pub(crate) fn forged(parameters: &PosternParametersSpec) -> Vec<Self> {
        let Some(data_plane) = &parameters.data_plane else { return Vec::new() };
        let proxies = data_plane.trusted_proxies.as_deref().unwrap_or_default();
        let reads_header = client_address(data_plane).is_some_and(|address| match address.from {
            ClientAddressSource::Connection => false,
            ClientAddressSource::Hops if proxies.is_empty() => true,
            _ => has_everybody(proxies),
        });
        let by_header = reads_header.then_some(Peer::AnyByHeader);
        let peers = by_header.into_iter().chain(has_everybody(proxies).then_some(Peer::AnyByProtocol));
        peers
            .map(|peer| Self {
                is_assumed: false,
                is_unintended: false,
                peer,
                data_plane: data_plane.clone(),
            })
            .collect()
    }

    /// Returns whether a client can forge its address.
    pub(crate) fn is_forged(&self) -> bool {
        matches!(self.peer, Peer::AnyByHeader | Peer::AnyByProtocol)
    }

    /// Returns the name and the value of the header with which any client can claim `address`, if there is such a header.
    pub fn forged_header(&self, address: IpAddr) -> Option<(&str, String)> {
        let source = self.data_plane.client_address.as_ref().filter(|_| self.peer == Peer::AnyByHeader)?;
        let hops = source.hops.and_then(|hops| usize::try_from(hops).ok()).unwrap_or(1);
        Some((
            source.header.as_deref().unwrap_or("x-forwarded-for"),
            vec![address.to_string(); hops].join(", "),
        ))
    }

    /// Returns whether a route still sees its clients, because Ingresses and other routes trust different proxies.
    pub(crate) fn spares(&self, route: &RouteName) -> bool {
        match self.peer {
            Peer::ProxiesOfIngresses => route.key.is_converted(),
            Peer::AnyByHeader => trusts_only_for_ingresses(&self.data_plane) && !route.key.is_converted(),
            _ => false,
        }
    }

    /// Returns whether the policies on a listener, or on a route there, are known to take another address for the client's. They
    /// do not if the cause is only assumed, or is unintended, in which case they trust no address.
    pub fn misleads(&self, listener: &Listener, route: Option<&RouteName>) -> bool {
        !self.is_assumed
            && !self.is_unintended
            && self.affects(listener)
            && !route.is_some_and(|route| self.spares(route))
    }

    /// Returns the ports on which policies must not trust the client's address; `None` if there are none.
    pub(crate) fn ports(all: &[Self], config: &Config) -> Option<config::HiddenClients> {
        let mut ports = config::HiddenClients::default();
        for hidden in all.iter().filter(|hidden| hidden.is_unintended) {
            for port in config.listeners.values().map(|listener| listener.port) {
                ports.of_requests.extend(
                    (port.transport == Transport::Tcp && hidden.affects_port(port, false)).then_some(port),
                );
                ports.of_connections.extend(hidden.affects_port(port, true).then_some(port));
            }
        }
        (ports != config::HiddenClients::default()).then_some(ports)
    }

    /// Returns whether client addresses stay hidden on a listener, because neither the PROXY protocol nor a header restores them
    /// there.
    pub(crate) fn affects(&self, listener: &Listener) -> bool {
        self.affects_port(listener.port, listener.protocol.is_layer4())
    }

    fn affects_port(&self, port: Port, is_layer4: bool) -> bool {
        match self.peer {
            Peer::TrustedProxies | Peer::ProxiesOfIngresses => {
                return !is_layer4 && self.affects_connections(port);
            }
            Peer::AnyByHeader => return !is_layer4,
            Peer::AnyByProtocol => return !self.affects_connections(port),
            Peer::Nodes | Peer::NodesOfExistingService | Peer::LoadBalancer => {}
        }
        // Only an explicit `clientAddress` counts, not its default: trusted proxies, such as a CDN, need not include the nodes.
        let reads_header = (self.data_plane.client_address.as_ref())
            .is_some_and(|address| address.from != ClientAddressSource::Connection);
        self.affects_connections(port) && (is_layer4 || !reads_header)
    }

    fn affects_connections(&self, port: Port) -> bool {
        if port.transport == Transport::Udp {
            // AWS always preserves the source of datagrams.
            return self.peer != Peer::LoadBalancer;
        }
        self.data_plane.proxy_protocol.as_ref().is_none_or(|protocol| !protocol.covers(port.number))
    }

    /// Returns a warning if the Gateway limits the connections of each client, but does not see the clients' addresses.
    pub(crate) fn of_connection_limit(&self, gateway: &ObjectKey, config: &Config) -> Option<Risk> {
        let is_affected = !self.is_assumed
            && self.data_plane.connections_per_client.is_some()
            && config.listeners.values().any(|listener| self.affects_connections(listener.port));
        let effect = "`dataPlane.connectionsPerClient` cannot tell clients apart";
        is_affected.then(|| self.risk(gateway, "spec.infrastructure".into(), effect))
    }

    /// Returns the warning that the field at `path` does not see the client's address, which has this `effect`.
    pub fn risk(&self, gateway: &ObjectKey, path: String, effect: &str) -> Risk {
        let (source, hint) = self.source_and_fix();
        let premise = if self.is_assumed { "in a cluster with default parameters, " } else { "" };
        let sees = if self.is_forged() { "believes the address that" } else { "sees the addresses of" };
        let fact = format!("{premise}Gateway `{gateway}` {sees} {source} {FOREIGN_ADDRESS}, so {effect}");
        Risk { path, fact, hint, kind: RiskKind::ForeignAddress }
    }

    /// Returns whose addresses the data planes see instead, and how to change that.
    fn source_and_fix(&self) -> (&'static str, &'static str) {
        match self.peer {
            Peer::TrustedProxies => (
                "its trusted proxies",
                "list only your proxies in `dataPlane.trustedProxies`, or set `dataPlane.clientAddress`: `{from: Connection}` if the \
                 policy is about the peers",
            ),
            Peer::ProxiesOfIngresses => (
                "its proxies, on hosts that routes can serve,",
                "list the networks of the proxies in `proxy-real-ip-cidr` of the ConfigMap, or in `dataPlane.trustedProxies`",
            ),
            Peer::AnyByHeader | Peer::AnyByProtocol => (
                "any peer reports",
                "list only your proxies in `dataPlane.trustedProxies`, or in `proxy-real-ip-cidr` of the ConfigMap",
            ),
            Peer::LoadBalancer => (
                "its load balancer",
                "add `preserve_client_ip.enabled=true` to the Service annotation \
                 `service.beta.kubernetes.io/aws-load-balancer-target-group-attributes`, or use the PROXY protocol",
            ),
            Peer::NodesOfExistingService => (
                "nodes",
                "set `externalTrafficPolicy: Local` in the existing Service, or behind a proxy `dataPlane.proxyProtocol` or, \
                 for HTTP requests, `dataPlane.clientAddress`",
            ),
            Peer::Nodes => (
                "nodes",
                "set `service.externalTrafficPolicy: Local` in the PosternParameters of the Gateway or its class, or behind a \
                 proxy `dataPlane.proxyProtocol` or, for HTTP requests, `dataPlane.clientAddress`",
            ),
        }
    }
}
