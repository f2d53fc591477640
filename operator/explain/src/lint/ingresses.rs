//! The parts of Ingresses that are not served, or are left to other namespaces. Ingresses have no conditions to report them.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::acme::{CHALLENGES, is_challenge};
use postern_config::routing::{Candidate, ListenerTable, Request, RouteTable};
use postern_config::{Hostname, ObjectKey, PathMatch, Scheme};
use postern_translate::ingress::unapplied_keys;
use postern_translate::kinds::Kind;
use postern_translate::listener_set_of;

use super::{Finding, FindingKind, Linted};
use crate::describe::first_few;

/// The ACME challenge token in the example of RFC 8555, section 8.3.
const TOKEN: &str = "LoqXcYV8q5ONbJQxbmR7SCTNo3tiAXDfowyjxAjEuX0";

/// Returns a finding for each problem that a cluster would publish as an Event.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let outcomes = linted.input.translation.statuses.ingresses.iter();
    let findings = outcomes.flat_map(|(key, outcome)| {
        outcome.warnings.iter().filter(|it| it.is_problem()).map(move |warning| {
            let is_of_annotations =
                ["annotation", "ingress.kubernetes.io/"].iter().any(|it| warning.message.contains(it));
            let path = if is_of_annotations { "metadata.annotations" } else { "spec" };
            let hint = format!("see the reason {} in the troubleshooting guide", warning.reason);
            linted.finding(FindingKind::Status, Kind::Ingress, key, path, &warning.message, hint)
        })
    });
    findings.chain(of_config_maps(linted)).collect()
}

/// Returns a finding for each key of ingress-nginx's ConfigMaps that Postern does not apply, unless `--ingress-waive` names it.
fn of_config_maps(linted: &Linted) -> Vec<Finding> {
    let snapshot = &linted.input.snapshot;
    let Some(settings) = &snapshot.settings.annotations else { return Vec::new() };
    let hint = if settings.is_drop_in {
        "set its counterpart if you need one, and then remove the key, or waive it with --ingress-waive"
    } else {
        "set its counterpart if you need one, and then remove the key. Keep those for forwarded headers, and add \
         `postern-trusts-proxies: \"true\"`"
    };
    let mut findings = Vec::new();
    for (name, class) in
        BTreeMap::from_iter(settings.all().filter_map(|class| Some((class.config_map.as_ref()?, class))))
    {
        let data = snapshot.objects.config_maps.get(name).and_then(|map| map.data.clone());
        let options = settings.options(class, data.unwrap_or_default());
        for (key, what) in unapplied_keys(&options).filter(|(key, _)| !settings.waived.contains(*key)) {
            let fact = format!("the key is not applied: {what}");
            findings.push(linted.finding(
                FindingKind::UnappliedKey,
                Kind::ConfigMap,
                name,
                format!("data.{key}"),
                fact,
                hint,
            ));
        }
    }
    findings
}

/// Finds the wildcard hosts whose ACME challenges go on to a wider route of another namespace.
pub(super) fn lost_challenges(linted: &Linted) -> Vec<Finding> {
    let Linted { input, .. } = linted;
    // The namespaces are declared to trust each other.
    if input.snapshot.settings.hosts.cross_namespace_paths {
        return Vec::new();
    }
    let mut lost = BTreeMap::<_, BTreeSet<String>>::new();
    for (gateway, plan) in &input.translation.plans {
        let table = input.tables.of(gateway, &plan.config);
        for (name, route) in &plan.config.routes {
            let Some(ingress) = name.key.ingress() else { continue };
            let hostnames = route.attachments.iter().flat_map(|attachment| &attachment.hostnames);
            for wildcard in BTreeSet::from_iter(hostnames.filter(|hostname| hostname.is_wildcard())) {
                for stranger in strangers(&table, gateway, &ingress, wildcard) {
                    lost.entry((ingress.clone(), wildcard)).or_default().insert(stranger);
                }
            }
        }
    }
    let hint = "set the chart value `hosts.haveOwners`, which files do not show, or give the Ingress the Prefix path \
                `/.well-known/acme-challenge`, or narrow the other route's hostnames";
    Vec::from_iter(lost.into_iter().map(|((ingress, wildcard), strangers)| {
        let fact = format!(
            "the ACME challenges for hosts below `{wildcard}` go to {}, so another namespace can get certificates for them",
            first_few(strangers)
        );
        linted.finding(FindingKind::LostChallenges, Kind::Ingress, &ingress, "spec.rules", fact, hint)
    }))
}

/// Returns the routes and Ingresses of other namespaces that would get the ACME challenges for the hosts of an Ingress's
/// `wildcard`. The namespaces of that Ingress and of its listeners do not count as other namespaces.
fn strangers(
    table: &RouteTable<()>,
    gateway: &ObjectKey,
    ingress: &ObjectKey,
    wildcard: &Hostname,
) -> Vec<String> {
    let host = &wildcard.to_string().replace('*', "qzjx");
    let [plain, secure] =
        [Scheme::Http, Scheme::Https].map(|scheme| table.port(scheme.port())?.listener(host));
    let mut takers = challenge_takers(plain, host);
    // An ACME server follows a redirect.
    if takers.iter().any(|taker| taker.rule().rule().only_redirects_to_https()) {
        takers.extend(challenge_takers(secure, host));
    }
    let listeners = plain.into_iter().chain(secure);
    let parents = listeners
        .map(|listener| listener_set_of(&listener.name().to_string()).unwrap_or_else(|| gateway.clone()));
    let entitled =
        Vec::from_iter(parents.map(|parent| parent.namespace.clone()).chain([ingress.namespace.clone()]));
    let routes =
        takers.into_iter().map(Candidate::route).filter(|route| !entitled.contains(&route.key.namespace));
    Vec::from_iter(routes.map(|route| match route.key.ingress() {
        Some(other) => format!("Ingress {other}"),
        None => format!("{} {}", route.kind, route.key),
    }))
}

/// Returns the matches that take the ACME challenge for any token, or for one that a route names.
fn challenge_takers<'t>(listener: Option<&'t ListenerTable<()>>, host: &str) -> Vec<&'t Candidate<()>> {
    let Some(listener) = listener else { return Vec::new() };
    let named = listener.candidates().filter_map(|candidate| match &candidate.matches().path {
        PathMatch::Exact(path) | PathMatch::PathPrefix(path) if is_challenge(path) => Some(path.clone()),
        _ => None,
    });
    let (method, headers) = (&http::Method::GET, &http::HeaderMap::new());
    Vec::from_iter(named.chain([format!("{CHALLENGES}/{TOKEN}")]).filter_map(|path| {
        Some(listener.select(&Request { host, path: &path, query: None, method, headers }).ok()??.candidate)
    }))
}
