//! Partitions hosts into classes, so that all hosts of one class have the same listeners and routes.

use std::collections::BTreeSet;

use http::header::HOST;
use postern_config::Hostname;
use postern_config::routing::compiled::Value;
use postern_config::routing::{Candidate, PortTable};

/// A set of hosts that all have the same listeners and routes, so that one sample host stands for all of them.
pub(crate) struct HostClass {
    /// The most specific hostname that matches these hosts; `*` for all other hosts.
    pub(crate) hostname: String,
    /// One host of the class.
    pub(crate) sample: String,
    /// Whether `sample` is the only host of the class.
    pub(crate) is_single: bool,
}

/// The hostnames by which listeners and routes distinguish hosts.
#[derive(Default)]
pub(crate) struct Hostnames<'a> {
    exact: BTreeSet<&'a str>,
    /// The suffixes of wildcards, each with its length as the sort key.
    wildcards: BTreeSet<(usize, &'a str)>,
}

impl<'a> Hostnames<'a> {
    /// Collects the hostnames of the listeners and routes of a port in several tables.
    pub(crate) fn of<A>(tables: &[&'a PortTable<A>]) -> Self {
        let mut hostnames = Self::default();
        for listener in tables.iter().flat_map(|table| table.listeners()) {
            // All route matches in one bucket of the routing table have the same hostname.
            let of_routes = listener.buckets().filter_map(|bucket| bucket.candidates().first()?.hostname());
            listener.hostname().into_iter().chain(of_routes).for_each(|hostname| hostnames.add(hostname));
            let candidates = listener.buckets().flat_map(|bucket| bucket.candidates());
            candidates.for_each(|candidate| hostnames.add_conditions(candidate));
        }
        hostnames
    }

    /// Adds the host that a match asks for in the header `Host`.
    pub(crate) fn add_conditions<A>(&mut self, candidate: &'a Candidate<A>) {
        for condition in candidate.other.iter().flat_map(|conditions| &conditions.headers) {
            if condition.name == Some(HOST)
                && let Value::Exact(host) = &condition.value
            {
                self.exact.insert(host);
            }
        }
    }

    /// Adds a hostname.
    pub(crate) fn add(&mut self, hostname: &'a Hostname) {
        match hostname {
            Hostname::Exact(name) => _ = self.exact.insert(name),
            Hostname::Wildcard(suffix) => _ = self.wildcards.insert((suffix.len(), suffix.as_str())),
        }
    }

    /// Returns the classes of hosts, starting with the most general one.
    pub(crate) fn classes(&self) -> Vec<HostClass> {
        let Self { exact, wildcards } = self;
        let class = |hostname: String, sample| HostClass { hostname, sample, is_single: false };
        let is_free = |host: &String| {
            !exact.contains(host.as_str()) && !wildcards.iter().any(|(_, suffix)| host.ends_with(suffix))
        };
        // The fallback is a single label, which no wildcard matches.
        let mut others = ["other.example", "other.test"].map(String::from).into_iter().chain(labels());
        let all = others.find(is_free).map(|sample| class("*".into(), sample));
        let below = wildcards.iter().filter_map(|(_, suffix)| {
            let mut hosts = labels().map(|label| label + suffix);
            Some(class(format!("*{suffix}"), hosts.find(|host| !exact.contains(host.as_str()))?))
        });
        let exact = exact.iter().map(|host| HostClass {
            hostname: (*host).into(),
            sample: (*host).into(),
            is_single: true,
        });
        all.into_iter().chain(below).chain(exact).collect()
    }
}

/// Returns an endless sequence of labels that are unlikely to be in use.
pub(crate) fn labels() -> impl Iterator<Item = String> {
    std::iter::once("other".into()).chain((2..).map(|number: usize| format!("other-{number}")))
}
