//! HTTP/3: its settings, and which listeners offer it.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{Config, Listener, Protocol, TlsVersion, Transport, listener_set_of};

/// Turns HTTP/3 on for a Gateway. It is a resource of its own, so that an older data plane refuses it and keeps serving TCP.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Http3 {
    /// The port in `Alt-Svc`; `None` is the one on which clients reach the listener. With one, only one port offers HTTP/3.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_port: Option<u16>,
    /// The ports of HTTPS listeners that accept the PROXY protocol.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub proxied_ports: BTreeSet<u16>,
}

/// Why a listener does not offer HTTP/3. It is printed as a clause that can follow "because".
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum NoHttp3 {
    /// The Gateway has not turned it on.
    Off,
    /// The listener has another protocol than HTTPS.
    NotHttps,
    /// A UDP listener has the same port number.
    UdpListener,
    /// Datagrams have no PROXY header, so address lists and limits would see the load balancer.
    ProxyProtocol,
    /// Clients of QUIC are not asked for certificates.
    ClientCertificates,
    /// QUIC needs TLS 1.3.
    NoTls13,
    /// The listener is limited to HTTP/1.
    OnlyHttp1,
    /// The advertised port stands for this other port, whose routes and guards would get the listener's clients.
    AdvertisedFor(u16),
    /// The advertised port is that of a UDP listener.
    AdvertisedUdpListener,
}

/// Decides which listeners of one configuration offer HTTP/3.
#[derive(Clone, Debug)]
pub struct Http3Offers<'a> {
    config: &'a Config,
    udp_ports: BTreeSet<u16>,
    /// The listener port that the advertised port stands for.
    only_port: Option<u16>,
}

impl Config {
    /// Returns what decides on HTTP/3. With HTTP/3 on, this visits all listeners.
    pub fn http3_offers(&self) -> Http3Offers<'_> {
        let ports = self.http3.values().flat_map(|_| self.listeners.values()).map(|listener| listener.port);
        let udp_ports =
            ports.filter(|port| port.transport == Transport::Udp).map(|port| port.number).collect();
        Http3Offers { config: self, udp_ports, only_port: self.port_behind_advertised() }
    }

    /// Chooses the one HTTPS port that an advertised port can lead to. A ListenerSet cannot take it from its Gateway.
    fn port_behind_advertised(&self) -> Option<u16> {
        let advertised = self.http3.values().next()?.advertised_port?;
        let https =
            self.listeners.iter().filter(|(_, listener)| matches!(listener.protocol, Protocol::Https { .. }));
        let ranked = https.map(|(name, listener)| {
            let port = listener.port.number;
            (listener_set_of(name).is_some(), port != advertised, port != 443, port)
        });
        ranked.min().map(|(.., port)| port)
    }

    /// Turns HTTP/3 on.
    pub fn set_http3(&mut self, settings: Http3) {
        self.http3.insert("data-plane".into(), settings.into());
    }
}

impl<'a> Http3Offers<'a> {
    /// Returns the settings with which a listener offers HTTP/3, or why it does not.
    pub fn of(&self, listener: &Listener) -> Result<&'a Http3, NoHttp3> {
        let settings: &Http3 = self.config.http3.values().next().ok_or(NoHttp3::Off)?;
        let Protocol::Https { client_validation, .. } = &listener.protocol else {
            return Err(NoHttp3::NotHttps);
        };
        if self.udp_ports.contains(&listener.port.number) {
            Err(NoHttp3::UdpListener)
        } else if settings.proxied_ports.contains(&listener.port.number) {
            Err(NoHttp3::ProxyProtocol)
        } else if client_validation.is_some() {
            Err(NoHttp3::ClientCertificates)
        } else if !listener.tls.usable_suites().any(|suite| suite.version() == TlsVersion::Tls13) {
            Err(NoHttp3::NoTls13)
        } else if !listener.protocols().contains(&"h2") {
            Err(NoHttp3::OnlyHttp1)
        } else if let Some(other) = self.only_port.filter(|port| *port != listener.port.number) {
            Err(NoHttp3::AdvertisedFor(other))
        } else if settings.advertised_port.is_some_and(|port| self.udp_ports.contains(&port)) {
            Err(NoHttp3::AdvertisedUdpListener)
        } else {
            Ok(settings)
        }
    }

    /// Returns the numbers of the UDP ports on which at least one listener offers HTTP/3.
    pub fn ports(&self) -> BTreeSet<u16> {
        let listeners = self.config.http3.values().flat_map(|_| self.config.listeners.values());
        listeners.filter(|listener| self.of(listener).is_ok()).map(|listener| listener.port.number).collect()
    }
}

impl NoHttp3 {
    /// Returns whether the user has asked for HTTP/3 on this listener, and so has to be told.
    pub fn is_obstacle(self) -> bool {
        !matches!(self, Self::Off | Self::NotHttps)
    }
}

impl fmt::Display for NoHttp3 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Off => "the parameters of the Gateway do not set `dataPlane.http3`",
            Self::NotHttps => "the listener's protocol is not HTTPS",
            Self::UdpListener => "a UDP listener has the same port",
            Self::ProxyProtocol => "the port uses the PROXY protocol, which QUIC cannot carry",
            Self::ClientCertificates => "the listener validates client certificates",
            Self::NoTls13 => "the listener allows no cipher suite of TLS 1.3",
            Self::OnlyHttp1 => "the listener's ALPN protocols allow only HTTP/1",
            Self::AdvertisedFor(port) => {
                return write!(
                    f,
                    "`dataPlane.http3.advertisedPort` can stand for only one port, which is {port}"
                );
            }
            Self::AdvertisedUdpListener => "`dataPlane.http3.advertisedPort` is the port of a UDP listener",
        })
    }
}
