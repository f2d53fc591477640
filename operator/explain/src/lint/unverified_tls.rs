//! BackendPolicies, HTTPFilters and InferencePools with which a backend's certificate is not verified.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{LeafCheck, ObjectKey};
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};

/// Finds the policies with `verify: None` and the filters with `verify: false` that apply to a backend of a Gateway, and the pools
/// whose picker has no TLS policy.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let (mut backends, mut filters) = (BTreeMap::<ObjectKey, BTreeSet<String>>::new(), BTreeSet::new());
    let mut pools = BTreeSet::new();
    for config in linted.input.translation.plans.values().map(|plan| &plan.config) {
        for (key, backend) in &config.backends {
            if backend.tls.as_ref().is_none_or(|tls| tls.verify != Some(LeafCheck::None)) {
                continue;
            }
            let policy = config.backend_settings.get(key).and_then(|settings| settings.origins.get("tls"));
            match policy.and_then(|name| name.parse().ok()) {
                Some(policy) => _ = backends.entry(policy).or_default().insert(key.to_string()),
                None if key.is_picker() => {
                    let users = config
                        .backends
                        .keys()
                        .filter(|pool| config.picker(pool).is_some_and(|it| it.backend == *key));
                    pools.extend(users.map(|pool| &pool.object));
                }
                None => filters.extend(key.filter.as_deref()),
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
    let fact = "the backend's certificate is not verified, so an attacker on the network can read and change the requests";
    let hint = "use `verify: true` with the CA in `secretRef`, or a BackendTLSPolicy";
    let of_filters = filters.into_iter().map(|filter| {
        linted.finding(
            FindingKind::UnverifiedBackend,
            Kind::OwnFilter,
            filter,
            "spec.backend.tls.verify",
            fact,
            hint,
        )
    });
    let fact =
        "the picker's certificate is not verified, so an attacker on the network can read the requests";
    let hint = "give the picker's Service a BackendTLSPolicy, or pin its certificate with a BackendPolicy";
    let of_pools = pools.into_iter().map(|pool| {
        linted.finding(
            FindingKind::UnverifiedBackend,
            Kind::InferencePool,
            pool,
            "spec.endpointPickerRef",
            fact,
            hint,
        )
    });
    findings.chain(of_filters).chain(of_pools).collect()
}
