//! BackendPolicies and HTTPFilters that turn off the verification of a backend's certificate.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{LeafCheck, ObjectKey};
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};

/// Finds the policies whose `verify: None` applies to a backend that a Gateway uses.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let mut backends: BTreeMap<ObjectKey, BTreeSet<String>> = BTreeMap::new();
    for config in linted.input.translation.plans.values().map(|plan| &plan.config) {
        for (key, settings) in &config.backend_settings {
            let tls = config.backends.get(key).and_then(|backend| backend.tls.as_ref());
            if tls.is_some_and(|tls| tls.verify == Some(LeafCheck::None))
                && let Some(Ok(policy)) = settings.origins.get("tls").map(|name| name.parse())
            {
                backends.entry(policy).or_default().insert(key.to_string());
            }
        }
    }
    let findings = backends.into_iter().map(|(policy, backends)| {
        let fact = format!(
            "the certificate of {} is not verified, so an attacker on the network can read and change the requests",
            Vec::from_iter(backends).join(", ")
        );
        let hint = "use `verify: Pinned` with the fingerprint of the certificate, or a BackendTLSPolicy";
        linted.finding(FindingKind::UnverifiedBackend, Kind::BackendPolicy, &policy, "spec.tls.verify", fact, hint)
    });
    findings.chain(of_filters(linted)).collect()
}

/// Finds the HTTPFilters with `verify: false` that alone turn on TLS for such a backend.
fn of_filters(linted: &Linted) -> Vec<Finding> {
    let mut filters = BTreeSet::<&ObjectKey>::new();
    for config in linted.input.translation.plans.values().map(|plan| &plan.config) {
        for (key, backend) in &config.backends {
            let has_policy =
                config.backend_settings.get(key).is_some_and(|settings| settings.origins.contains_key("tls"));
            if !has_policy && backend.tls.as_ref().is_some_and(|tls| tls.verify == Some(LeafCheck::None)) {
                filters.extend(key.filter.as_deref());
            }
        }
    }
    let fact = "the backend's certificate is not verified, so an attacker on the network can read and change the requests";
    let hint = "use `verify: true` with the CA in `secretRef`, or a BackendTLSPolicy";
    filters
        .into_iter()
        .map(|filter| {
            linted.finding(
                FindingKind::UnverifiedBackend,
                Kind::OwnFilter,
                filter,
                "spec.backend.tls.verify",
                fact.to_owned(),
                hint,
            )
        })
        .collect()
}
