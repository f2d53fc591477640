//! Resolves a host when a connection to it is needed, with the same servers and restrictions as for external hostnames.

use std::net::IpAddr;

use futures::stream::{FuturesUnordered, StreamExt};
use postern_config::destination::Destination;
use tokio::sync::watch;
use tokio::time::timeout;

use super::address::has_route;
use super::{Context, FAMILIES, RESOLUTION_DELAY};
use crate::settings::Dns;

/// Resolves hosts that are asked for rarely. It keeps no answers.
pub(crate) struct Lookup(Context);

impl Lookup {
    pub(crate) fn new(dns: &Dns) -> Self {
        Self(Context::new(dns, watch::Sender::default()))
    }

    /// Returns the addresses that may be used for a name in lower case, or for an address. Fails if there is none.
    pub(crate) async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, String> {
        let hostname = match Destination::of(host, self.0.allow_loopback)? {
            Destination::Addresses(addresses) => return Ok(addresses),
            Destination::Name(hostname) => hostname,
        };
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
