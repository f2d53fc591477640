//! Resolves the names of backends periodically, with the system's resolver, so that `/etc/hosts` and search domains count.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use postern_output::notice::Notice;
use tokio::net::lookup_host;
use tokio::sync::watch::{Receiver, Sender, channel};
use tokio::time::{Instant, sleep, timeout_at};

use crate::poller::Trigger;

/// The time between two lookups of a name. The system's resolver does not report a TTL.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(5);
/// How long a reload waits for the addresses of new names.
const FIRST_LOOKUP: Duration = Duration::from_secs(2);
/// The most addresses of one name that get requests.
const ADDRESSES_PER_NAME: usize = 64;

/// The hosts that are resolved periodically. Dropping a host's receiver ends its lookups.
pub struct Names {
    hosts: BTreeMap<String, Receiver<Resolved>>,
    trigger: Trigger,
}

/// The result of a host's DNS lookups. It has neither addresses nor a problem before its first lookup has ended.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
struct Resolved {
    addresses: BTreeSet<IpAddr>,
    problem: Option<String>,
}

impl Names {
    /// Creates an empty set. Each later change of a host's addresses asks `trigger` for a reload.
    pub fn new(trigger: Trigger) -> Self {
        Self { hosts: BTreeMap::new(), trigger }
    }

    /// Resolves exactly these names and addresses from now on. Returns warnings about those that cannot be resolved.
    pub async fn follow(&mut self, hosts: BTreeSet<&str>) -> Vec<Notice> {
        self.hosts.retain(|host, _| hosts.contains(host.as_str()));
        let mut new = Vec::new();
        for host in hosts {
            if self.hosts.contains_key(host) {
                continue;
            }
            let literal = literal(host);
            let (sender, receiver) =
                channel(Resolved { addresses: BTreeSet::from_iter(literal), problem: None });
            if literal.is_none() {
                new.push(receiver.clone());
                tokio::spawn(keep_resolving(host.to_owned(), sender, self.trigger.clone()));
            }
            self.hosts.insert(host.to_owned(), receiver);
        }
        let deadline = Instant::now() + FIRST_LOOKUP;
        for mut receiver in new {
            // A DNS answer after the deadline causes another reload.
            let _ = timeout_at(deadline, receiver.changed()).await;
        }
        self.hosts.iter().filter_map(|(host, resolved)| resolved.borrow().warning(host)).collect()
    }

    /// Returns the addresses from the latest DNS lookups of a host.
    pub fn addresses(&self, host: &str, port: u16) -> Vec<SocketAddr> {
        let known =
            self.hosts.get(host).map(|resolved| resolved.borrow().addresses.clone()).unwrap_or_default();
        known.into_iter().take(ADDRESSES_PER_NAME).map(|ip| SocketAddr::new(ip, port)).collect()
    }
}

impl Resolved {
    /// Returns a host's addresses after a lookup. A DNS failure keeps them. An unknown name drops them, as they may be reused.
    fn after(&self, lookup: io::Result<BTreeSet<IpAddr>>) -> Self {
        let why = match lookup {
            Ok(addresses) => return Self { addresses, problem: None },
            Err(error) => error.to_string().to_lowercase(),
        };
        // The standard library passes on only the text of `getaddrinfo`. These are the words of glibc, macOS and musl.
        let is_gone = ["not known", "no address", "does not resolve", "no usable address"]
            .iter()
            .any(|words| why.contains(words));
        let addresses = if is_gone { BTreeSet::new() } else { self.addresses.clone() };
        Self { addresses, problem: why.rsplit(": ").next().map(String::from) }
    }

    fn warning(&self, host: &str) -> Option<Notice> {
        let (why, effect) = match self.addresses.is_empty() {
            true => (self.problem.as_deref().unwrap_or("no response yet"), "it gets no requests"),
            false => (self.problem.as_deref()?, "it keeps its last addresses"),
        };
        let hint = format!("the name is looked up again every {} s", LOOKUP_INTERVAL.as_secs());
        Some(Notice::warning(format!("cannot resolve the backend `{host}`, so {effect}: {why}")).hint(hint))
    }
}

/// Parses a host that is an IP address; `None` for a name.
pub fn literal(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

async fn keep_resolving(host: String, known: Sender<Resolved>, trigger: Trigger) {
    while !known.is_closed() {
        let lookup =
            lookup_host((host.as_str(), 0)).await.map(|found| found.map(|address| address.ip()).collect());
        let next = known.borrow().after(lookup);
        let last = known.send_replace(next.clone());
        if next != last {
            if last != Resolved::default() && next.problem.is_none() {
                let addresses = Vec::from_iter(next.addresses.iter().map(ToString::to_string)).join(", ");
                Notice::note(format!("the backend `{host}` is now at {addresses}")).print();
            }
            trigger.reload();
        }
        sleep(LOOKUP_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_outlast_a_failure_of_dns_but_not_their_name() {
        let known = Resolved::default().after(Ok(BTreeSet::from([IpAddr::from([127, 0, 0, 2])])));
        let after = |why: &str| known.after(Err(io::Error::other(why))).addresses;
        assert_eq!(after("Temporary failure in name resolution"), known.addresses);
        assert!(after("Name or service not known").is_empty());
    }
}
