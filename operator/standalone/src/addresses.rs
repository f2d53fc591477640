//! Assigns a local address to every listener port.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::str::FromStr;

use postern_config::{ObjectKey, Port};
use postern_explain::route::SERVE_OFFSET;

/// A `--bind [NAMESPACE/NAME:]PORT=ADDRESS:PORT` argument.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Bind {
    /// The Gateway; `None` means every Gateway.
    pub gateway: Option<ObjectKey>,
    /// The listener port.
    pub port: Port,
    /// The local address; port 0 picks a free port.
    pub address: SocketAddr,
}

impl FromStr for Bind {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let form =
            "use [NAMESPACE/NAME:]PORT=ADDRESS:PORT, for example 80=127.0.0.1:8080 or 53/udp=127.0.0.1:5353";
        let (listener, address) = text.split_once('=').ok_or(form)?;
        let (gateway, port) = match listener.rsplit_once(':') {
            Some((gateway, port)) => (Some(gateway.parse().map_err(|_| form)?), port),
            None => (None, listener),
        };
        let port = port.parse().map_err(|_| form)?;
        let loopback = || address.parse().ok().map(|port| SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port));
        let address = address.parse().ok().or_else(loopback).ok_or(form)?;
        Ok(Self { gateway, port, address })
    }
}

/// Assigns addresses to the ports of all Gateways. An assignment lasts for as long as the Gateway has the port and, in
/// production, requests the same address.
#[derive(Debug, Default)]
pub struct Addresses {
    binds: Vec<Bind>,
    /// Whether ports are opened as they are, at the addresses that Gateways ask for, and never moved to a free port.
    pub is_production: bool,
    assigned: BTreeMap<(ObjectKey, Port), SocketAddr>,
}

/// A port that another Gateway already has, so a free one is used instead.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct PortConflict {
    /// The Gateway that has to use another port.
    pub gateway: ObjectKey,
    /// The Gateway's listener port.
    pub port: Port,
    /// The address that is taken.
    pub taken: SocketAddr,
}

impl Addresses {
    /// Creates an empty assignment with the `--bind` arguments.
    pub fn new(binds: Vec<Bind>) -> Self {
        Self { binds, ..Self::default() }
    }

    /// Returns the first `--bind` that has no effect, because an earlier one gives its port another address.
    pub fn ignored_bind(&self) -> Option<&Bind> {
        self.binds.iter().find(|bind| {
            let first =
                self.binds.iter().find(|other| other.gateway == bind.gateway && other.port == bind.port);
            first != Some(*bind)
        })
    }

    /// Assigns addresses to the `wanted` ports, and returns the conflicts. Outside production, a port keeps its earlier address.
    /// In production, `requested` has the address that each Gateway asks for, and the ports of a Gateway that is not in it get no
    /// address unless they have a `--bind`.
    pub fn assign(
        &mut self,
        wanted: &BTreeSet<(ObjectKey, Port)>,
        requested: &BTreeMap<ObjectKey, IpAddr>,
    ) -> Vec<PortConflict> {
        // In production, all ports are assigned afresh, so that their addresses do not depend on earlier reloads.
        self.assigned.retain(|key, _| wanted.contains(key) && !self.is_production);
        let mut conflicts = Vec::new();
        for key in wanted {
            if self.assigned.contains_key(key) {
                continue;
            }
            let Some(mut address) = self.preferred(key, requested.get(&key.0).copied()) else { continue };
            let of_transport = |(_, port): &(ObjectKey, Port)| port.transport == key.1.transport;
            let mut others = self.assigned.iter().filter(|(key, _)| of_transport(key));
            let taken = others.any(|(_, other)| overlap(*other, address));
            if taken && !self.is_production {
                conflicts.push(PortConflict { gateway: key.0.clone(), port: key.1, taken: address });
                address.set_port(0);
            }
            self.assigned.insert(key.clone(), address);
        }
        conflicts
    }

    /// Returns the addresses of a Gateway by listener port.
    pub fn for_gateway(&self, gateway: &ObjectKey) -> BTreeMap<Port, SocketAddr> {
        let own = self.assigned.iter().filter(|((owner, _), _)| owner == gateway);
        own.map(|((_, port), address)| (*port, *address)).collect()
    }

    /// Returns whether a port is opened at the address that its Gateway requests.
    pub fn follows_gateway(&self, gateway: &ObjectKey, port: Port) -> bool {
        self.is_production && self.bind(gateway, port).is_none()
    }

    fn bind(&self, gateway: &ObjectKey, port: Port) -> Option<&Bind> {
        let find = |owner| self.binds.iter().find(|bind| bind.gateway.as_ref() == owner && bind.port == port);
        find(Some(gateway)).or_else(|| find(None))
    }

    fn preferred(
        &self,
        (gateway, port): &(ObjectKey, Port),
        requested: Option<IpAddr>,
    ) -> Option<SocketAddr> {
        match self.bind(gateway, *port) {
            Some(bind) => Some(bind.address),
            None if self.is_production => Some(SocketAddr::new(requested?, port.number)),
            None => Some((Ipv4Addr::LOCALHOST, port.number.checked_add(SERVE_OFFSET).unwrap_or(0)).into()),
        }
    }
}

/// Returns whether the two addresses of one transport cannot be bound at the same time.
fn overlap(a: SocketAddr, b: SocketAddr) -> bool {
    let any = |address: IpAddr| address.is_unspecified();
    a.port() != 0 && a.port() == b.port() && (a.ip() == b.ip() || any(a.ip()) || any(b.ip()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bind(text: &str) -> Bind {
        text.parse().expect(text)
    }

    fn ports(list: &[(&str, u16)]) -> BTreeSet<(ObjectKey, Port)> {
        list.iter().map(|(gateway, port)| (gateway.parse().expect("a key"), Port::from(*port))).collect()
    }

    #[test]
    fn bind_takes_a_port_and_an_address() {
        assert_eq!(bind("80=127.0.0.1:0").address, "127.0.0.1:0".parse().expect("an address"));
        assert_eq!(bind("80=9000").address, "127.0.0.1:9000".parse().expect("an address"));
        assert_eq!(bind("shop/web:80=0.0.0.0:80").gateway, Some(ObjectKey::new("shop", "web")));
        assert_eq!(bind("shop/dns:53/udp=5353").port, Port::udp(53));
        for wrong in ["80", "x=127.0.0.1:1", "53/sctp=1", "80=localhost", "web:80=127.0.0.1:1"] {
            assert!(wrong.parse::<Bind>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn bind_for_a_gateway_wins_over_bind_for_all_and_over_the_offset() {
        let mut binds = Addresses::new(vec![bind("80=127.0.0.1:9000"), bind("shop/web:80=127.0.0.1:9001")]);
        let wanted = ports(&[("shop/web", 80), ("shop/web", 443), ("shop/other", 80)]);
        assert_eq!(binds.assign(&wanted, &BTreeMap::new()), []);
        let port = |gateway, port: u16| {
            binds.for_gateway(&ObjectKey::new("shop", gateway)).get(&port.into()).map(SocketAddr::port)
        };
        assert_eq!(port("web", 80), Some(9001));
        assert_eq!(port("other", 80), Some(9000));
        assert_eq!(port("web", 443), Some(8443));
    }

    #[test]
    fn tcp_and_udp_have_ports_of_their_own() {
        let mut binds = Addresses::default();
        let wanted = [Port::from(53), Port::udp(53)].map(|port| (ObjectKey::new("shop", "dns"), port));
        assert_eq!(binds.assign(&wanted.into(), &BTreeMap::new()), []);
        let addresses = binds.for_gateway(&ObjectKey::new("shop", "dns"));
        assert_eq!(addresses.values().map(SocketAddr::port).collect::<Vec<_>>(), [8053, 8053]);
    }

    #[test]
    fn port_conflict_moves_the_second_gateway_to_a_free_port() {
        let mut binds = Addresses::default();
        binds.assign(&ports(&[("shop/b", 80)]), &BTreeMap::new());
        let conflicts = binds.assign(&ports(&[("shop/a", 80), ("shop/b", 80)]), &BTreeMap::new());
        assert_eq!(conflicts.len(), 1);
        assert_eq!(conflicts[0].gateway, ObjectKey::new("shop", "a"));
        assert_eq!(
            binds.for_gateway(&ObjectKey::new("shop", "a")).get(&80.into()).map(SocketAddr::port),
            Some(0)
        );
        assert_eq!(
            binds.for_gateway(&ObjectKey::new("shop", "b")).get(&80.into()).map(SocketAddr::port),
            Some(8080)
        );
    }
}
