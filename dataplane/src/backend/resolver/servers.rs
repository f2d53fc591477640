//! The name servers of `resolv.conf`, which are asked in their order.
//!
//! A later server is for when the earlier ones fail. It is often a public one, whose "no such name" must not remove an internal
//! host. The crate `domain` would prefer the fastest server, so each one gets a resolver of its own.

use std::net::IpAddr;
use std::pin::pin;
use std::time::Duration;

use domain::base::iana::{Rcode, Rtype};
use domain::base::name::Name;
use domain::base::wire::ParseError;
use domain::rdata::{A, Aaaa, Soa};
use domain::resolv::StubResolver;
use domain::resolv::stub::Answer;
use domain::resolv::stub::conf::ResolvConf;
use futures::FutureExt;
use futures::future::BoxFuture;
use tokio::time::timeout;

use super::NO_ADDRESS_TTL;

/// How long a server has to itself before the next one is asked as well. It is the same after a missed query, or a slow
/// server would never be heard again.
const PATIENCE: Duration = Duration::from_secs(2);

/// The addresses of a name in one family, with their TTL, or why there is no answer.
type Outcome = Result<(Vec<IpAddr>, Duration), String>;

/// A name server.
pub(super) struct Server {
    resolver: StubResolver,
}

/// Reads the text of a `resolv.conf`. Like the system's resolver, it skips what it does not understand.
pub(super) fn configuration(text: &str) -> ResolvConf {
    let mut config = ResolvConf::new();
    // The parser stops at its first error, so it gets one setting at a time.
    let mut parse = |setting: &str| _ = config.parse(&mut setting.as_bytes());
    for line in text.lines().filter_map(|line| line.split(['#', ';']).next()) {
        match line.trim_start().strip_prefix("options") {
            Some(options) => options.split_whitespace().for_each(|it| parse(&format!("options {it}"))),
            None => parse(line),
        }
    }
    config.options.timeout = config.options.timeout.max(Duration::from_secs(1));
    config.finalize();
    config
}

impl Server {
    /// Returns the servers of a configuration, in its order.
    pub(super) fn all(config: &ResolvConf) -> Vec<Self> {
        let alone = |server| ResolvConf { servers: vec![server], options: config.options.clone() };
        let resolvers = config.servers.iter().cloned().map(alone).map(StubResolver::from_conf);
        resolvers.map(|resolver| Self { resolver }).collect()
    }

    async fn ask(&self, name: &Name<Vec<u8>>, family: Rtype) -> Outcome {
        let answer = self.resolver.query((name, family)).await.map_err(|error| error.to_string())?;
        match answer.header().rcode() {
            Rcode::NOERROR | Rcode::NXDOMAIN => read(&answer).map_err(|error| error.to_string()),
            code => Err(format!("the DNS server responded with {code}")),
        }
    }
}

/// Returns the answer of the first server that has one. That a name has no address counts only once all earlier servers have failed.
pub(super) fn ask<'a>(
    servers: &'a [Server],
    name: &'a Name<Vec<u8>>,
    family: Rtype,
) -> BoxFuture<'a, Outcome> {
    async move {
        let (first, rest) = servers.split_first().ok_or("there is no further DNS server")?;
        let (mut own, mut others) = (pin!(first.ask(name, family)), ask(rest, name, family));
        let outcome = match timeout(PATIENCE, &mut own).await {
            Ok(outcome) => outcome,
            Err(_) => {
                tokio::select! {
                    outcome = &mut own => outcome,
                    later = &mut others => return match later {
                        Ok((addresses, ttl)) if !addresses.is_empty() => Ok((addresses, ttl)),
                        later => own.await.or_else(|error| later.map_err(|_| error)),
                    },
                }
            }
        };
        match outcome {
            Err(error) => others.await.map_err(|_| error),
            found => found,
        }
    }
    .boxed()
}

/// Returns the addresses in an answer, and its TTL.
fn read(answer: &Answer) -> Result<(Vec<IpAddr>, Duration), ParseError> {
    let (mut addresses, mut ttl) = (Vec::new(), Duration::MAX);
    for record in answer.answer()? {
        let record = record?;
        ttl = ttl.min(record.ttl().into_duration());
        if let Ok(Some(a)) = record.to_record::<A>() {
            addresses.push(a.data().addr().into());
        } else if let Ok(Some(aaaa)) = record.to_record::<Aaaa>() {
            addresses.push(aaaa.data().addr().into());
        }
    }
    if addresses.is_empty() {
        // RFC 2308 section 5: the TTL of a negative answer is the lower of the SOA record's TTL and its field MINIMUM.
        let soa = answer.authority()?.limit_to::<Soa<_>>().find_map(Result::ok);
        let negative = soa.map(|soa| soa.ttl().min(soa.data().minimum()).into_duration());
        ttl = ttl.min(negative.unwrap_or(NO_ADDRESS_TTL));
    }
    Ok((addresses, ttl))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_unknown_settings_hide_no_later_line() {
        let config = configuration(
            "  # indented\nnameserver 192.0.2.1 # first\nlookup file bind\n \r\noptions ndots:many timeout:0\n\
             nameserver 192.0.2.2;second\nsearch lan.test # home\n",
        );
        let servers = Vec::from_iter(config.servers.iter().map(|server| server.addr.to_string()));
        assert_eq!(servers, ["192.0.2.1:53", "192.0.2.2:53"]);
        assert_eq!(config.options.timeout, Duration::from_secs(1));
        assert_eq!(config.options.search.as_slice()[0].to_string(), "lan.test");
    }
}
