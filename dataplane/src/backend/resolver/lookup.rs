//! Resolves a host when a connection to it is needed, with the same servers and restrictions as for external hostnames.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use futures::stream::{FuturesUnordered, StreamExt};
use postern_config::Hostname;
use tokio::sync::watch;
use tokio::time::timeout;

use super::address::{has_route, is_allowed};
use super::{Context, FAMILIES, RESOLUTION_DELAY};
use crate::settings::Dns;

/// Resolves hosts that are asked for rarely. It keeps no answers.
pub(crate) struct Lookup(Context);

/// Returns whether a host in lower case stands for this machine, whatever DNS says.
pub(crate) fn is_local(host: &str) -> bool {
    fixed_addresses(host).is_some_and(|addresses| addresses.iter().all(|it| it.to_canonical().is_loopback()))
}

/// Returns the addresses of a host that is an address, or a name of the loopback interface (RFC 6761 section 6.3).
fn fixed_addresses(host: &str) -> Option<Vec<IpAddr>> {
    if host == "localhost" || host.ends_with(".localhost") {
        return Some(vec![Ipv4Addr::LOCALHOST.into(), Ipv6Addr::LOCALHOST.into()]);
    }
    host.parse().ok().map(|address| vec![address])
}

impl Lookup {
    pub(crate) fn new(dns: &Dns) -> Self {
        Self(Context::new(dns, watch::Sender::default()))
    }

    /// Returns the addresses that may be used for a name in lower case, or for an address. Fails if there is none.
    pub(crate) async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, String> {
        if let Some(addresses) = fixed_addresses(host) {
            let are_allowed = addresses.iter().all(|it| is_allowed(*it, self.0.allow_loopback));
            return are_allowed
                .then_some(addresses)
                .ok_or_else(|| format!("{host} is not an external address"));
        }
        let hostname = host.trim_end_matches('.').parse::<Hostname>().map_err(|error| error.to_string())?;
        let mut queries =
            FuturesUnordered::from_iter(FAMILIES.map(|family| self.0.resolve(&hostname, family)));
        let (mut addresses, mut cause) = (Vec::new(), "it has no usable address".to_owned());
        loop {
            let answer = match addresses.is_empty() {
                true => queries.next().await,
                // Some servers ignore the queries for one family.
                false => timeout(RESOLUTION_DELAY, queries.next()).await.unwrap_or_default(),
            };
            match answer {
                Some(Ok((found, _))) => addresses.extend(found.into_iter().filter(|it| has_route(*it))),
                Some(Err(error)) => cause = error,
                None if addresses.is_empty() => return Err(format!("cannot resolve {host}: {cause}")),
                None => return Ok(addresses),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This test opens no socket, so that a broken guard cannot send anything to these addresses.
    #[test]
    fn host_that_is_an_address_has_the_restrictions_of_an_answer() {
        let is_usable = |host, allow_loopback| {
            let lookup = Lookup::new(&Dns { server: Some((Ipv4Addr::LOCALHOST, 9).into()), allow_loopback });
            assert!(fixed_addresses(host).is_some(), "{host} would be resolved");
            futures::FutureExt::now_or_never(lookup.addresses(host)).is_some_and(|it| it.is_ok())
        };
        let hosts = ["192.0.2.1", "localhost", "a.localhost", "::ffff:127.0.0.1", "169.254.0.1", "0.0.0.0"];
        assert_eq!(hosts.map(|it| is_usable(it, true)), [true, true, true, true, false, false]);
        assert_eq!(hosts.map(|it| is_usable(it, false)), [true, false, false, false, false, false]);
        assert_eq!(hosts.map(is_local), [false, true, true, true, false, false]);
    }
}
