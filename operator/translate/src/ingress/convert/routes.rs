//! Makes the objects, and compares what they do with ingress-nginx.

use std::cmp::Reverse;

use k8s_openapi::api::core::v1::Service;
use postern_api::kinds::Objects;
use postern_config::{ObjectKey, PathMatch};
use serde_json::Value;

use super::gateways::{Gateways, section};
use super::proof::{Served, differences};
use super::rules::Rules;
use super::servers::{Location, Server};
use super::{Finding, Verdict, paths};

/// Returns the objects, and what else than the annotations is not as before.
pub(super) fn objects(
    class: &str,
    servers: &[Server<'_>],
    services: &Objects<Service>,
) -> (Vec<Value>, Vec<Finding>) {
    let mut gateways = Gateways::new(class);
    let mut findings = Vec::new();
    for server in servers {
        let mut locations: Vec<(&Location<'_>, Rules)> = server
            .locations
            .iter()
            .map(|location| (location, Rules::new(server, location, services)))
            .collect();
        // The order in which ingress-nginx asks them.
        locations.sort_by_key(|(location, rules)| {
            let is_exact = matches!(rules.matched, PathMatch::Exact(_));
            (location.place(), Reverse(is_exact))
        });
        findings.extend(locations.iter().flat_map(|(location, rules)| obstacles(server, location, rules)));
        findings.extend(refusal(server));
        findings.extend(changes(server, &locations).into_iter().map(|it| server.finding(it)));
        if let Some(location) = &server.start
            && let Some(path) = &location.source.settings.app_root
        {
            locations.insert(0, (location, Rules::app_root(path)));
        }
        // Of two equal matches, the second takes nothing.
        let mut seen: Vec<PathMatch> = Vec::new();
        locations.retain(|(_, rules)| {
            let is_new = !seen.iter().any(|earlier| paths::is_same(earlier, &rules.matched));
            seen.push(rules.matched.clone());
            is_new
        });
        gateways.add(server, &locations);
    }
    (gateways.objects(), findings)
}

/// Reports why a path answers 500.
fn obstacles(server: &Server<'_>, location: &Location<'_>, rules: &Rules) -> Vec<Finding> {
    let finding = |(part, fix): &(&str, String)| Finding {
        ingress: location.source.key.clone(),
        subject: format!("{part} of {}{}", server.host, location.path),
        verdict: Verdict::Unsupported(fix.clone()),
    };
    rules.obstacles.iter().map(finding).collect()
}

/// Reports that an Ingress keeps others of its host from being served.
fn refusal(server: &Server<'_>) -> Option<Finding> {
    let by = server.refused_by?;
    let keeps_others = server.locations.iter().any(|location| !location.source.settings.is_refused);
    let what = format!(
        "all of its paths return 500, because an unsupported annotation of Ingress {} applies to the whole host",
        by.key
    );
    keeps_others.then(|| server.finding(Verdict::Unsupported(what)))
}

/// Returns what changes for the requests of a host, whatever the annotations ask for.
fn changes(server: &Server<'_>, locations: &[(&Location<'_>, Rules)]) -> Vec<Verdict> {
    let mut changes = Vec::new();
    if server.host.starts_with("*.") {
        changes.push("the wildcard now also matches nested subdomains".to_owned());
    }
    if server.secret.is_none() && server.has_tls {
        changes.push(
            "it is no longer served over HTTPS, because it relied on the default certificate of ingress-nginx: add a \
             secretName for it in spec.tls"
                .into(),
        );
    }
    if server.secret.is_none() && locations.iter().any(|(it, _)| it.source.settings.forces_https) {
        changes.push(
            "requests are not redirected to HTTPS, because the host has no certificate: add its Secret to spec.tls, or \
             redirect in the load balancer that terminates TLS"
                .into(),
        );
    }
    if server.has_expressions {
        let is_narrower = |rules: &Rules| matches!(&rules.matched, PathMatch::PathPrefix(it) if it != "/");
        if locations.iter().any(|(_, rules)| is_narrower(rules)) {
            changes.push(
                "ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match \
                 whole path segments"
                    .into(),
            );
        }
        let answers: Vec<usize> = locations
            .iter()
            .map(|(_, rules)| {
                let is_same = |(_, other): &(&Location<'_>, Rules)| other.actions == rules.actions;
                locations.iter().position(is_same).unwrap_or_default()
            })
            .collect();
        // What is no expression here has been reported, and answers 500.
        let is_known = |((_, rules), _): &(&(&Location<'_>, Rules), usize)| {
            rules.obstacles.iter().all(|(part, _)| *part != "path")
        };
        let served = locations.iter().zip(answers).filter(is_known);
        let served = served.map(|((location, rules), answer)| Served {
            path: &location.path,
            matched: &rules.matched,
            route: ObjectKey::new(
                &*location.source.key.namespace,
                section(&location.source.key.name, server),
            ),
            answer,
        });
        let host =
            if server.host.is_empty() { "other.example".into() } else { server.host.replace('*', "other") };
        changes.extend(differences(&host, &served.collect::<Vec<_>>()));
    }
    changes.into_iter().map(Verdict::Changed).collect()
}
