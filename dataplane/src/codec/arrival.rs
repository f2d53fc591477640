//! What the client of a request used: its address, the scheme and the port. Behind a proxy, they differ from the connection's.

use std::net::IpAddr;

use http::{HeaderMap, HeaderName};
use memchr::memrchr;
use postern_config::Scheme;

use super::forwarding::{HOST, PORT, PROTO};
use super::headers::list;
use super::{RequestHeader, forwarded, target};
use crate::net::{Client, Inbound};
use crate::settings::Settings;

/// How a request has arrived. It is determined before anything reads the request, and no feature asks the connection instead.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Arrival {
    /// The address of the client, from where `Settings::client_address` says.
    pub(crate) client: Client,
    /// Whether `client` is a node or a proxy that stands for a client with an unknown address. No list of addresses admits that.
    pub(crate) is_stand_in: bool,
    /// The scheme of the client's URL.
    pub(crate) scheme: Scheme,
    /// The port that the client has connected to.
    pub(crate) port: u16,
    /// The scheme and the port of the listener.
    listener: (Scheme, u16),
}

impl Arrival {
    /// Describes a client that has connected to a listener itself.
    #[inline]
    pub(crate) fn direct(client: Client, scheme: Scheme, port: u16) -> Self {
        Self { client, is_stand_in: false, scheme, port, listener: (scheme, port) }
    }

    /// Describes the peer of a connection as the client.
    #[inline]
    pub(crate) fn of(inbound: &Inbound) -> Self {
        Self::direct(inbound.client.into(), inbound.scheme(), inbound.port)
    }

    /// Takes over the scheme and the port in forwarding headers, which a trusted proxy or a filter has to have written. Values
    /// that are not valid are ignored. So is a port that `Host` does not have: many proxies pass on what their client has written
    /// there, and a cache would give the redirect to that port to all other clients.
    pub(crate) fn reported_in(self, head: &RequestHeader) -> Self {
        let scheme = reported_scheme(&head.headers).unwrap_or(self.scheme);
        let port = port_of_host(head, scheme);
        let is_reported = scheme != self.scheme || reported_port(&head.headers, scheme) == Some(port);
        if is_reported { Self { scheme, port, ..self } } else { self }
    }

    /// Returns the port of a client that has used `scheme`. With another scheme, it is that of the host, or the well-known one.
    pub(crate) fn port_with(self, scheme: Scheme, head: &RequestHeader) -> u16 {
        if scheme == self.scheme { self.port } else { port_of_host(head, scheme) }
    }

    /// Returns the address for which a guard may spare the client a check; `None` if it is not known.
    pub(crate) fn own_address(&self) -> Option<IpAddr> {
        (!self.is_stand_in).then_some(self.client.ip)
    }

    /// Changes the number that other services are told for the listener. URLs keep the client's port.
    pub(crate) fn renumber_listener(&mut self, port: u16) {
        self.listener.1 = port;
    }

    /// Returns it with the scheme and the port of the listener, which are nginx's `$scheme` and `$server_port`.
    pub(crate) fn at_listener(self) -> Self {
        Self { scheme: self.listener.0, port: self.listener.1, ..self }
    }
}

/// Returns whether a connection without TLS comes from a load balancer that names port 443 in its PROXY protocol header.
pub(crate) fn is_decrypted_by_proxy(inbound: &Inbound, settings: &Settings) -> bool {
    let https = Scheme::Https.port();
    inbound.tls.is_none()
        && inbound.local.port() == https
        && inbound.port != https
        && settings.proxy_protocol.contains(inbound.port)
}

/// Returns the port that `X-Forwarded-Port` names, if it fits the scheme.
pub(super) fn reported_port(headers: &HeaderMap, scheme: Scheme) -> Option<u16> {
    port_for(scheme, first(headers, &PORT)?)
}

fn port_of_host(head: &RequestHeader, scheme: Scheme) -> u16 {
    let host = target::authority(head);
    let port = memrchr(b':', host.as_bytes()).and_then(|colon| port_for(scheme, &host[colon + 1..]));
    port.unwrap_or(scheme.port())
}

/// Returns the scheme that forwarding headers name.
pub(crate) fn reported_scheme(headers: &HeaderMap) -> Option<Scheme> {
    // Traefik reports the schemes of WebSocket URLs.
    const NAMES: [(&str, Scheme); 4] =
        [("https", Scheme::Https), ("http", Scheme::Http), ("wss", Scheme::Https), ("ws", Scheme::Http)];
    let text = first(headers, &PROTO).or_else(|| forwarded::values(headers, "proto").next())?;
    NAMES.into_iter().find_map(|(name, scheme)| text.eq_ignore_ascii_case(name).then_some(scheme))
}

/// Returns the host that forwarding headers name, with its port if it has one. Many proxies pass on what their client has written
/// there, so it must decide nothing, and must not get into a response that a cache could keep.
pub(crate) fn reported_host(headers: &HeaderMap) -> Option<&str> {
    let standard = || forwarded::values(headers, "host").next().filter(|_| forwarded::is_alone(headers));
    first(headers, &HOST).or_else(standard).filter(|host| target::is_authority(host.as_bytes()))
}

/// Returns the first element of a list, which is that of the proxy next to the client.
pub(super) fn first<'h>(headers: &'h HeaderMap, name: &HeaderName) -> Option<&'h str> {
    str::from_utf8(list(headers.get(name)?).next()?).ok()
}

/// Parses a port. The well-known port of the other scheme is that of a later hop: ingress-nginx reports 80 with `https`.
fn port_for(scheme: Scheme, text: &str) -> Option<u16> {
    text.parse().ok().filter(|port| *port == scheme.port() || ![0, 80, 443].contains(port))
}
