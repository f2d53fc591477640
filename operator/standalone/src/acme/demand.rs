//! Finds the hosts that need a certificate: those for which a missing Secret would be served if it existed.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use postern_config::{Hostname, ObjectKey, Port};
use postern_explain::describe::first_few;
use postern_output::notice::Notice;
use postern_translate::Translation;

use super::issued::Hosts;

const MAX_HOSTS: usize = 100;

/// The hosts and ports on which listeners would serve a missing Secret.
#[derive(Default)]
pub(super) struct Demand {
    pub(super) hosts: Hosts,
    /// The Gateways and ports whose listeners would serve the Secret.
    pub(super) ports: BTreeSet<(ObjectKey, Port)>,
}

/// Returns the hosts and ports on which each missing Secret would be served. `missing` has the hosts that the manifests name for
/// each Secret, and `expected` is a translation with placeholder certificates in those Secrets. Only what `expected` serves
/// counts, so an unattached route, an Ingress of another class or a reference without a ReferenceGrant orders no certificate.
pub(super) fn of(
    missing: &BTreeMap<ObjectKey, Hosts>,
    expected: &Translation,
) -> BTreeMap<ObjectKey, Demand> {
    let mut demands = BTreeMap::<ObjectKey, Demand>::new();
    for (gateway, plan) in &expected.plans {
        let mut routed = BTreeMap::<_, Vec<&Hostname>>::new();
        for attachment in plan.config.routes.values().flat_map(|route| route.attachments.iter()) {
            routed.entry(&attachment.listener).or_default().extend(&attachment.hostnames);
        }
        for (name, listener) in &plan.config.listeners {
            let Some((secrets, _)) = listener.protocol.termination() else { continue };
            for (secret, named) in secrets.iter().filter_map(|secret| missing.get_key_value(secret)) {
                let served = listener.hostname.iter().chain(routed.get(name).into_iter().flatten().copied());
                let served = served.map(ToString::to_string);
                let demand = demands.entry(secret.clone()).or_default();
                demand.hosts.extend(served.filter(|host| named.contains(host) && can_be_validated(host)));
                demand.ports.insert((gateway.clone(), listener.port));
            }
        }
    }
    demands
}

/// Returns whether a CA could validate a host: wildcards, IP addresses and localhost names cannot be validated.
fn can_be_validated(host: &str) -> bool {
    !host.starts_with('*') && host.parse::<IpAddr>().is_err() && host.rsplit('.').next() != Some("localhost")
}

impl Demand {
    /// Returns whether one order can cover the hosts.
    pub(super) fn can_be_ordered(&self) -> bool {
        (1..=MAX_HOSTS).contains(&self.hosts.len())
    }

    /// Returns a warning if some of the hosts that manifests name for the Secret get no certificate.
    pub(super) fn warning(&self, secret: &ObjectKey, named: &Hosts) -> Option<Notice> {
        let left_out = Vec::from_iter(named.iter().filter(|host| !can_be_validated(host)).cloned());
        let (fact, hint) = if self.hosts.len() > MAX_HOSTS {
            (
                format!("it has more than {MAX_HOSTS} hosts"),
                "divide them among listeners with different Secrets",
            )
        } else if !left_out.is_empty() {
            (
                format!("a CA cannot validate {} on port 443", first_few(&left_out)),
                "only exact hostnames of listeners and routes are ordered; pass a wildcard certificate with --secret",
            )
        } else if self.hosts.is_empty() && !self.ports.is_empty() {
            ("its listener and the routes there name no host".to_owned(), "give the listener a `hostname`")
        } else {
            return None;
        };
        let extent = if self.can_be_ordered() { "leaves out hosts of" } else { "orders nothing for" };
        Some(Notice::warning(format!("--acme {extent} Secret {secret}: {fact}")).hint(hint))
    }
}
