//! Which peers may reach a Gateway. On a cluster, the Gateway's Service enforces that. In `serve`, its sockets have to.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};

use postern_config::access::SourceRanges;
use postern_config::{ObjectKey, Port};
use postern_output::notice::Notice;
use postern_translate::api::{GatewaySpec, ServiceKind};
use postern_translate::workload::Wanted;
use postern_translate::{Plan, SOURCE_RANGES_ANNOTATION};

/// A network that no peer is in.
const NO_PEER: &str = "0.0.0.0/32";
/// Stands for all addresses of IPv4 and IPv6.
const EVERYWHERE: IpAddr = IpAddr::V6(Ipv6Addr::UNSPECIFIED);
/// The substitute for a cluster IP: only local processes can reach it.
const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// The addresses and the source ranges that the manifests give a Gateway.
#[derive(Debug)]
pub struct Reach {
    /// The addresses that the Gateway requests. A port has one address, so only the first is used.
    requests: Vec<Request>,
    /// The networks that peers have to be in; empty if all are admitted.
    pub source_ranges: Vec<String>,
    /// Whether an annotation names something else than networks, so that no peer is admitted.
    has_invalid_ranges: bool,
}

/// An address that a field asks for.
#[derive(Debug)]
struct Request {
    field: String,
    /// The IP address; `None` if the request is for a kind of address that no machine has.
    ip: Option<IpAddr>,
}

impl Reach {
    /// Finds the addresses and the source ranges of a Gateway.
    pub fn new(spec: Option<&GatewaySpec>, plan: &Plan) -> Self {
        let addresses = spec.map_or(&[][..], |spec| &spec.addresses);
        let service = plan.parameters.service.clone().unwrap_or_default();
        let parse = |text: &str| text.parse().ok().map(|ip: IpAddr| ip.to_canonical());
        // Host ports and an existing Service lead to a Gateway whatever the type of its own Service is.
        let is_internal = matches!(service.kind, Some(ServiceKind::ClusterIp | ServiceKind::Headless))
            && !plan.has_lasting_address;
        let any = |field: String| match service.external_ips.iter().flatten().next() {
            _ if !is_internal => Request { field, ip: Some(EVERYWHERE) },
            Some(external) => {
                Request { field: "`service.externalIPs[0]` of its parameters".into(), ip: parse(external) }
            }
            None => Request { field: "`service.type` of its parameters".into(), ip: Some(LOOPBACK) },
        };
        let mut wanted = Vec::from_iter(addresses.iter().map(Wanted::new).enumerate());
        // A specific address goes first, because a wildcard address would otherwise replace it unnoticed.
        wanted.sort_by_key(|(_, wanted)| match wanted {
            Wanted::Default(Some(_)) => 0,
            Wanted::Default(None) | Wanted::Hostname => 1,
            Wanted::Cluster(_) => 2,
            Wanted::Unsupported => 3,
        });
        let request = |(index, wanted): &(usize, Wanted<'_>)| {
            let field = format!("`spec.addresses[{index}]`");
            match wanted {
                Wanted::Default(Some(value)) => Request { field, ip: parse(value) },
                Wanted::Default(None) | Wanted::Hostname => any(field),
                Wanted::Cluster(value) => Request {
                    field,
                    ip: value.and_then(parse).filter(IpAddr::is_loopback).or(Some(LOOPBACK)),
                },
                Wanted::Unsupported => Request { field, ip: None },
            }
        };
        let mut requests = Vec::from_iter(wanted.iter().map(request));
        if requests.is_empty() {
            requests.push(any("`spec.addresses`".into()));
        }
        let mut source_ranges = service.load_balancer_source_ranges.clone().unwrap_or_default();
        if source_ranges.is_empty() {
            let of_gateway =
                spec.and_then(|it| it.infrastructure.as_ref()?.annotations.get(SOURCE_RANGES_ANNOTATION));
            let annotation = of_gateway.or(service.annotations.get(SOURCE_RANGES_ANNOTATION));
            let networks = annotation.into_iter().flat_map(|list| list.split(',')).map(str::trim);
            source_ranges.extend(networks.filter(|network| !network.is_empty()).map(String::from));
        }
        // Nothing has validated the Service annotation with the source ranges.
        let has_invalid_ranges = SourceRanges::new(&source_ranges).is_err();
        if has_invalid_ranges {
            source_ranges = vec![NO_PEER.into()];
        }
        // No load balancer is in front of a cluster IP, so the source ranges of a class must not lock out local clients.
        let has_cluster_ip = wanted.first().map_or(is_internal, |(_, it)| matches!(it, Wanted::Cluster(_)));
        if has_cluster_ip && !source_ranges.is_empty() {
            source_ranges.extend(["127.0.0.0/8".into(), "::1/128".into()]);
        }
        Self { requests, source_ranges, has_invalid_ranges }
    }

    /// Returns an error if the annotation with the Gateway's source ranges is invalid, unless `serve` ignores source ranges
    /// anyway.
    pub fn invalid_ranges(&self, gateway: &ObjectKey) -> Option<Notice> {
        (self.has_invalid_ranges && !self.source_ranges.is_empty()).then(|| {
            Notice::error(format!(
                "Gateway {gateway} admits no peer, because `{SOURCE_RANGES_ANNOTATION}` is invalid"
            ))
            .hint("write networks such as `192.0.2.0/24`, with commas between them")
        })
    }

    /// Returns the address for the Gateway's ports; `None` if they have to stay closed.
    pub fn ip(&self) -> Option<IpAddr> {
        self.requests[0].ip
    }

    /// Returns why a port cannot be opened and what to do, if the reason is that this machine lacks the address.
    pub fn obstacle(&self, gateway: &ObjectKey, port: Port) -> Option<String> {
        let Request { field, ip } = &self.requests[0];
        let why = match *ip {
            Some(EVERYWHERE) => return None,
            Some(ip) => format!("asks for {ip}: {}: add the address to this machine", probe(ip).err()?),
            None => {
                "asks for an address that no machine has: use an IP address or `routability: Cluster`".into()
            }
        };
        let bind = format!("--bind {gateway}:{port}=ADDRESS:{}", port.number);
        Some(format!(
            "port {port} stays closed, because {field} {why}, or choose a local address with {bind}"
        ))
    }

    /// Returns a warning if the Gateway requests addresses at which it is not served.
    pub fn unserved(&self, gateway: &ObjectKey) -> Option<Notice> {
        let ip = self.ip().filter(|ip| *ip != EVERYWHERE)?;
        let others = self.requests.iter().filter(|other| other.ip != Some(ip));
        let fields = Vec::from_iter(others.map(|other| other.field.as_str())).join(", ");
        let fact = format!(
            "Gateway {gateway} listens only on {ip}, and not at {fields}, because a port has one address"
        );
        let hint = format!(
            "use one Gateway for each address, or open all addresses with --bind {gateway}:PORT=[::]:PORT"
        );
        (!fields.is_empty()).then(|| Notice::warning(fact).hint(hint))
    }
}

/// Fails unless `ip` is an address of this machine.
pub fn probe(ip: IpAddr) -> io::Result<()> {
    UdpSocket::bind((ip, 0)).map(drop)
}
