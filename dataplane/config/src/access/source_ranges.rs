//! The peers that may reach a data plane that has no load balancer to keep the others away.

use std::net::IpAddr;

use super::addresses::Addresses;

/// Compiled `loadBalancerSourceRanges`. Unlike the addresses of a policy, they judge the peer of a socket, whichever client its
/// headers name. The default admits every peer.
#[derive(Debug, Default)]
pub struct SourceRanges(Option<Addresses>);

impl SourceRanges {
    /// Compiles networks in CIDR notation. Without any, every peer is admitted, as by a Service.
    pub fn new(networks: &[String]) -> Result<Self, String> {
        Addresses::only("service.loadBalancerSourceRanges", networks).map(Self)
    }

    /// Returns whether a peer may connect or send datagrams.
    pub fn admit(&self, peer: IpAddr) -> bool {
        self.0.as_ref().is_none_or(|networks| networks.admit(peer))
    }
}
