//! What each port of the controller's pods is for.

use postern_convert::ingress_nginx::streams;
use postern_translate::api::PortProtocol;

use super::replacement::Replacement;

/// What a port of ingress-nginx's pods is for.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Purpose {
    /// The port takes client traffic. The number is that of Postern's matching port, such as 443 for `--https-port`.
    Traffic(i32),
    /// A server of `http-snippet` that only redirects to HTTPS.
    Redirect(u16),
    /// Metrics and health checks.
    Metrics,
    Webhook,
    Unknown,
}

/// Reads the `protocol` of a port of a Service or a container.
pub(super) fn protocol(name: Option<&str>) -> PortProtocol {
    if name == Some("UDP") { PortProtocol::Udp } else { PortProtocol::Tcp }
}

/// Returns the ports that the arguments and the ConfigMaps of TCP and UDP services open.
fn all(to: &Replacement<'_>) -> Vec<(i32, PortProtocol, Purpose)> {
    let flags = [
        ("http-port", "80", Purpose::Traffic(80)),
        ("https-port", "443", Purpose::Traffic(443)),
        ("healthz-port", "10254", Purpose::Metrics),
        ("validating-webhook", "", Purpose::Webhook),
    ];
    let mut all = Vec::from_iter(flags.into_iter().filter_map(|(flag, default, purpose)| {
        let value = to.controller.arguments.get(flag).unwrap_or(default);
        Some((value.rsplit(':').next()?.parse().ok()?, PortProtocol::Tcp, purpose))
    }));
    for (map, protocol) in
        [(&to.class.tcp_services, PortProtocol::Tcp), (&to.class.udp_services, PortProtocol::Udp)]
    {
        let entries = map.iter().flat_map(|map| streams(map, protocol, to.found));
        let numbers = entries.filter_map(|(_, stream)| Some(i32::from(stream.ok()?.port)));
        all.extend(numbers.map(|number| (number, protocol, Purpose::Traffic(number))));
    }
    all
}

/// Returns the controller's ports that take traffic.
pub(super) fn of_traffic(to: &Replacement<'_>) -> Vec<(i32, PortProtocol)> {
    let traffic = all(to).into_iter().filter(|(.., purpose)| matches!(purpose, Purpose::Traffic(_)));
    traffic.map(|(number, protocol, _)| (number, protocol)).collect()
}

/// Returns what a port is for.
pub(super) fn purpose(to: &Replacement<'_>, number: i32, protocol: PortProtocol) -> Purpose {
    let known =
        all(to).into_iter().find(|(other, its_protocol, _)| (*other, *its_protocol) == (number, protocol));
    let redirect = || {
        u16::try_from(number).ok().filter(|port| protocol == PortProtocol::Tcp && only_redirects(to, *port))
    };
    known
        .map(|(.., purpose)| purpose)
        .or_else(|| redirect().map(Purpose::Redirect))
        .unwrap_or(Purpose::Unknown)
}

/// Returns whether `http-snippet` has a `server` block for this port that only redirects to HTTPS. ingress-nginx recommends such
/// a block behind a load balancer that terminates TLS.
fn only_redirects(to: &Replacement<'_>, port: u16) -> bool {
    let data = to.settings();
    let snippet: String =
        data.get("http-snippet").into_iter().flat_map(|text| text.split_whitespace()).collect();
    snippet.contains(&format!("server{{listen{port};return308https://$host$request_uri;}}"))
}
