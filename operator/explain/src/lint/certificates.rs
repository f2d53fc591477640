//! Listeners whose certificates are not for the hosts that they serve.

use std::collections::BTreeSet;

use postern_config::{Config, Hostname, Listener, ListenerName, ObjectKey};
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};
use crate::certificates::{SUPPLIED_CERTIFICATE, covers, is_unasked};

pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (gateway, plan) in &linted.input.translation.plans {
        for (name, listener) in &plan.config.listeners {
            findings.extend(finding(linted, gateway, &plan.config, name, listener));
        }
    }
    findings
}

fn finding(
    linted: &Linted,
    gateway: &ObjectKey,
    config: &Config,
    name: &ListenerName,
    listener: &Listener,
) -> Option<Finding> {
    let (keys, _) = listener.protocol.termination()?;
    if keys.iter().all(|key| key.name == SUPPLIED_CERTIFICATE) {
        return None;
    }
    // Without certificates, the listener has a condition that says so.
    let leaves = linted.certificates.of_listener(keys)?;
    let hostnames = hostnames(config, name, listener);
    let has_own = |hostname: &Hostname| {
        let own = config.wildcard_certificates.get(&format!("{name}:{hostname}"));
        own.and_then(|keys| linted.certificates.of_listener(keys))
            .is_some_and(|own| own.iter().any(|leaf| covers(leaf, hostname)))
    };
    let uncovered = hostnames
        .iter()
        .filter(|hostname| !leaves.iter().any(|leaf| covers(leaf, hostname)) && !has_own(hostname));
    let uncovered = Vec::from_iter(uncovered.map(|hostname| format!("`{hostname}`"))).join(", ");
    (!uncovered.is_empty() && !is_unasked(linted.input, name)).then(|| {
        let fact = format!("no certificate of listener {name} covers {uncovered}");
        let hint = "add these names to the certificate, or add another certificate that covers them";
        let specs =
            linted.input.snapshot.objects.gateways.get(gateway).map(|gateway| &gateway.spec.listeners);
        let index = specs.and_then(|specs| specs.iter().position(|spec| spec.name == *name));
        // A listener without an index belongs to a ListenerSet.
        let path = index.map_or("spec".into(), |index| format!("spec.listeners[{index}]"));
        linted.finding(FindingKind::UncoveredHost, Kind::Gateway, gateway, path, fact, hint)
    })
}

/// Returns the hostnames of the routes on a listener, as far as it serves them; its own if the routes have none.
fn hostnames(config: &Config, name: &ListenerName, listener: &Listener) -> BTreeSet<Hostname> {
    let http = config.routes.values().flat_map(|route| &route.attachments);
    let layer4 = config.layer4_routes.values().flat_map(|route| &route.attachments);
    let attachments = http.chain(layer4).filter(|attachment| attachment.listener == *name);
    let narrowed = |hostname: &Hostname| match &listener.hostname {
        Some(own) => own.intersect(hostname),
        None => Some(hostname.clone()),
    };
    let mut hostnames = BTreeSet::new();
    for attachment in attachments {
        hostnames.extend(attachment.hostnames.iter().filter_map(narrowed));
        hostnames.extend(listener.hostname.clone().filter(|_| attachment.hostnames.is_empty()));
    }
    hostnames
}
