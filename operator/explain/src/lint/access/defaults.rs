//! Gateways and rules at which a default decides which requests pass, or what a backend gets. None of them is a mistake.

use std::collections::BTreeSet;

use postern_config::{Config, ObjectKey};
use postern_translate::kinds::Kind;
use postern_translate::{Plan, client_address};

use crate::describe::access::Place;
use crate::describe::first_few;
use crate::lint::{Finding, FindingKind, Linted};

const CLIENT_CRL: &str = "postern.dev/client-crl";

/// Warns of each default that decides which requests pass. A Gateway gets no warning once it sets the field explicitly.
pub(in crate::lint) fn check(linted: &Linted) -> Vec<Finding> {
    let (mut warnings, mut removals) = (Vec::new(), BTreeSet::new());
    for (gateway, plan) in &linted.input.translation.plans {
        let found = [
            trusted_proxies(plan),
            changed_service(linted, gateway, plan),
            revocation(linted, gateway, &plan.config),
            connection_rules(&plan.config),
        ];
        warnings.extend(found.into_iter().flatten().map(|(path, fact, hint)| {
            linted.finding(FindingKind::DecidingDefault, Kind::Gateway, gateway, path, fact, hint)
        }));
        for (route, entries) in &plan.config.identity_headers {
            removals.extend(entries.iter().map(|entry| (route, entry.rule, &entry.names)));
        }
    }
    warnings.extend(removals.into_iter().map(|(route, rule, names)| {
        let names = first_few(names.iter().map(|name| format!("`{name}`")));
        let fact = format!("a client's own {names} is removed, because the backend gets that header from a guard of another rule");
        let hint = "if callers have to send the header, route them to a second Service for the same pods";
        match route.key.ingress() {
            Some(ingress) => linted.finding(FindingKind::RemovedIdentity, Kind::Ingress, &ingress, "spec.rules", fact, hint),
            None => linted.of_rule(FindingKind::RemovedIdentity, route, rule, fact, hint),
        }
    }));
    warnings
}

/// A default that a Gateway relies on: its field, the message and the hint.
type Reliance = (&'static str, String, &'static str);

fn trusted_proxies(plan: &Plan) -> Option<Reliance> {
    let parameters =
        plan.parameters.data_plane.as_ref().filter(|parameters| parameters.client_address.is_none())?;
    client_address(parameters)?;
    let config = &plan.config;
    let access = config.access_policies.iter();
    let by_address =
        access.filter(|(_, policy)| policy.refuses_by_address(false) || !policy.trusted_addresses.is_empty());
    let policies = first_few(by_address.map(|(name, _)| name).chain(config.rate_limit_policies.keys()));
    let fact =
        format!("the policies {policies} judge the client that `trustedProxies` name in `X-Forwarded-For`");
    let hint = "set `dataPlane.clientAddress: {from: TrustedProxies}`, or `{from: Connection}` for policies about the proxies";
    (!policies.is_empty()).then_some(("spec.infrastructure", fact, hint))
}

/// Finds a running load balancer that the operator is going to change.
fn changed_service(linted: &Linted, gateway: &ObjectKey, plan: &Plan) -> Option<Reliance> {
    let planned = plan.workload.as_ref()?.service.as_ref()?;
    let key = ObjectKey::new(&gateway.namespace, planned.metadata.name.as_deref()?);
    let running = linted.input.snapshot.objects.services.get(&key)?;
    let [planned, running] =
        [planned, &**running].map(|service| service.spec.as_ref()?.external_traffic_policy.as_deref());
    let is_written =
        plan.parameters.service.as_ref().is_some_and(|service| service.external_traffic_policy.is_some());
    let fact = format!(
        "Service {key} gets `externalTrafficPolicy: Local`, which is the default for a load balancer"
    );
    let hint = "to keep the load balancer as it is, set `service.externalTrafficPolicy: Cluster` in the PosternParameters";
    (!is_written && planned == Some("Local") && running == Some("Cluster")).then_some((
        "spec.infrastructure",
        fact,
        hint,
    ))
}

/// Finds listeners that check certificate revocation lists because of a default. The message is worded to be true even if the
/// CA's ConfigMap has no such list, because the placeholder for an unread ConfigMap always has one.
fn revocation(linted: &Linted, gateway: &ObjectKey, config: &Config) -> Option<Reliance> {
    let listeners = &linted.input.snapshot.objects.gateways.get(gateway)?.spec.listeners;
    let silent = listeners.iter().filter(|listener| {
        let mut options = listener.tls.iter().flat_map(|tls| tls.options.keys());
        !options.any(|name| name == CLIENT_CRL || name == "postern.dev/client-ca-secret")
    });
    let checking = first_few(silent.map(|listener| &listener.name).filter(|name| {
        let validation =
            config.listeners.get(name.as_str()).and_then(|listener| listener.protocol.termination()?.1);
        validation.is_some_and(|validation| !validation.revocation_lists.is_empty())
    }));
    let fact = format!(
        "listener {checking} checks any `ca.crl` beside its CAs, and then refuses all clients of a CA without a current list"
    );
    let hint = "set `postern.dev/client-crl` in its `tls.options`: `\"true\"` requires the lists, and `\"false\"` ignores them";
    (!checking.is_empty()).then_some(("spec.listeners", fact, hint))
}

/// Finds `authorization` that reaches TCP, TLS or UDP listeners through a policy for all listeners.
fn connection_rules(config: &Config) -> Option<Reliance> {
    let mut policies = BTreeSet::new();
    for (_, _, place) in
        Place::all(config).into_iter().filter(|(_, _, place)| place.listener.protocol.is_layer4())
    {
        let running = place.enforced().filter(|guard| guard.obstacle.is_none());
        policies.extend(
            running.filter(|guard| guard.policy.connection_rules().is_some()).map(|guard| guard.name),
        );
    }
    let fact = format!(
        "the rules of {} that have only addresses apply to TCP, TLS and UDP listeners too",
        first_few(&policies)
    );
    let hint = "move the networks to `addresses`, or let the policy name the listeners that it is meant for";
    (!policies.is_empty()).then_some(("spec.listeners", fact, hint))
}
