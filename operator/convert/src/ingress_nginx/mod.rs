//! Turns Ingresses into objects that respond as ingress-nginx does.
//!
//! `servers` merges the Ingresses as ingress-nginx does. `behavior` works out what nginx does with the requests of each location,
//! `rules` and `hosts` turn that into rules, and `objects` into routes, filters, policies and listeners. A location that cannot
//! be converted keeps its paths and responds with 500, so that no request gets past what an annotation demands.

mod admission;
pub mod annotations;
pub mod behavior;
mod canary;
mod capabilities;
pub mod catalog;
mod classes;
pub mod controller;
mod demands;
pub mod firewall;
mod gateway;
mod hosts;
mod matches;
mod objects;
mod options;
pub mod others;
pub mod paths;
pub mod proof;
mod report;
mod rules;
mod servers;
mod shape;
pub mod snippet;
mod source;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::{Ingress, IngressSpec};
use postern_api::kinds;
use postern_config::ObjectKey;

use self::admission::Admission;
pub use self::admission::FORBIDDEN;
pub use self::annotations::{annotation, is_set, reference, verify_depth};
pub use self::behavior::DENIED;
pub use self::capabilities::Capabilities;
pub use self::classes::{Classes, Skipped};
pub use self::controller::{config_map_findings, has_unclear_redirect, unapplied_keys};
pub use self::demands::{Demands, is_foreign_guard};
pub use self::gateway::{GatewaySettings, TlsSettings};
use self::objects::Objects;
pub use self::objects::{Converted, Stream, backends_of, streams};
pub use self::options::{CheckSettings, Cluster, Options, Target, allows_other_namespaces};
pub use self::report::Finding;
use self::report::Report;
pub use self::servers::MAX_ALIASES;
pub use self::shape::Shape;
use self::source::Source;
use crate::Verdict;

/// The result of converting Ingresses.
#[derive(Clone, Debug, Default)]
pub struct Conversion {
    /// The generated objects, in an order in which they can be applied while traffic flows.
    pub objects: Vec<Converted>,
    /// Whether each annotation is supported, and the other differences from ingress-nginx.
    pub findings: Vec<Finding>,
}

/// Converts Ingresses that one installation of ingress-nginx serves. Never fails: what cannot be converted is a finding.
pub fn convert(ingresses: &[&Ingress], options: &Options, cluster: &dyn Cluster) -> Conversion {
    let mut report = Report::default();
    let ingresses = oldest_first(ingresses, &mut report);
    let all = ingresses.into_iter().filter_map(|(key, ingress)| Source::new(key, ingress, options));
    let (ignored, sources): (Vec<_>, Vec<_>) = all.partition(|source| source.admission == Admission::Ignored);
    let mut servers = servers::servers(&sources, options);
    hosts::retain_valid(&mut servers, &mut report);
    behavior::mark_shared_ports(&servers, cluster, options.mode.separates_backends);
    let mut objects = Objects::new(options);
    hosts::add_all(&servers, options, cluster, &mut objects, &mut report);
    let objects = objects.finish(cluster, &mut report);
    sources.iter().chain(&ignored).for_each(|source| source.complete(&mut report));
    Conversion { objects, findings: report.into_findings() }
}

/// Returns Ingresses in the order in which ingress-nginx prefers them. Of several with one name, the last one counts, as with
/// `kubectl apply`.
fn oldest_first<'a>(ingresses: &[&'a Ingress], report: &mut Report) -> Vec<(ObjectKey, &'a Ingress)> {
    let mut latest: BTreeMap<ObjectKey, &Ingress> = BTreeMap::new();
    for ingress in ingresses {
        let key = kinds::key(&ingress.metadata);
        if latest.insert(key.clone(), ingress).is_some() {
            let verdict = Verdict::Unneeded("only the last Ingress with this name is converted".into());
            report.add(&key, "an earlier duplicate", verdict);
        }
    }
    let mut sorted: Vec<_> = latest.into_iter().collect();
    sorted.sort_by_cached_key(|(key, ingress)| preference(key, ingress));
    sorted
}

/// Returns the sort key for ingress-nginx's precedence of Ingresses: the oldest first, and then the last by name.
pub fn preference(key: &ObjectKey, ingress: &Ingress) -> impl Ord + use<> {
    // The names are compared as text: `shop-next/web` comes after `shop/web`.
    (ingress.metadata.creation_timestamp.as_ref().map(|time| time.0), Reverse(key.to_string()))
}

/// Lists the hosts of Ingresses, which are given oldest first, each with its Ingress. For each host, the first listed Ingress
/// that asks for client certificates supplies the CA.
///
/// ingress-nginx skips a rule with a host and without `http`, so such rules come last. They still count if no other Ingress asks
/// for certificates, because their authors expect the host to be protected.
pub fn by_right_to_client_ca<'a, T: Clone>(
    ingresses: impl Iterator<Item = (&'a IngressSpec, T)>,
) -> impl Iterator<Item = (String, T)> {
    let mut all = Vec::new();
    for (spec, ingress) in ingresses {
        for rule in spec.rules.iter().flatten() {
            let host = postern_api::ingress::host(rule);
            all.push((rule.http.is_none() && !host.is_empty(), host, ingress.clone()));
        }
    }
    all.sort_by_key(|(is_skipped, _, _)| *is_skipped);
    all.into_iter().map(|(_, host, ingress)| (host, ingress))
}
