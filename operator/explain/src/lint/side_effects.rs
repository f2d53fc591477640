//! Settings of policies that are often intended, and have an effect that is easy to overlook.

use std::collections::{BTreeMap, BTreeSet};

use postern_compare::protection::Kind as ExitKind;
use postern_config::{Config, DefaultRetry, ErrorAction, ObjectKey, TrafficPolicy};
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted, is_converted};
use crate::describe::access::weakest_ways;
use crate::describe::first_few;

/// The total size of a Gateway's error pages that causes a warning. A hard limit would let one tenant displace others' pages.
const LARGE_BODIES: usize = 16 * 1024 * 1024;

/// Returns each warning about a side effect once, however many Gateways a policy reaches.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let mut warnings = Vec::new();
    for (gateway, plan) in &linted.input.translation.plans {
        let config: &Config = &plan.config;
        let of_listeners =
            BTreeSet::from_iter(config.listener_policies.values().flat_map(|levels| levels.iter().flatten()));
        for (name, policy) in config.traffic_policies.iter().filter(|(name, _)| !is_converted(name)) {
            let Ok(key) = name.parse::<ObjectKey>() else { continue };
            warnings.extend(weak_etags(linted, &key, policy));
            warnings.extend(repeated_posts(linted, &key, policy).filter(|_| of_listeners.contains(name)));
        }
        warnings.extend(large_bodies(linted, gateway, config));
        warnings.extend(exposed_standbys(linted, config));
    }
    let mut seen = BTreeSet::new();
    warnings.retain(|warning| seen.insert((warning.object.clone(), warning.fact.clone())));
    warnings
}

/// Finds compression without `types`. The default types include JSON, whose ETags then become weak and fail `If-Match`.
fn weak_etags(linted: &Linted, key: &ObjectKey, policy: &TrafficPolicy) -> Option<Finding> {
    let written = linted.input.snapshot.objects.traffic_policies.get(key)?.spec.compression.as_ref()?;
    let fact = "JSON is compressed by default, which makes its ETag weak, so a later request with `If-Match` gets 412";
    let hint = "list the `types` to compress, without those of APIs that use `If-Match`";
    (written.types.is_none() && !policy.compression.as_ref()?.encodings.is_empty()).then(|| {
        linted.finding(FindingKind::SideEffect, Kind::TrafficPolicy, key, "spec.compression", fact, hint)
    })
}

/// Finds a TrafficPolicy that retries on status codes. The routes that inherit it repeat even a POST, which their authors may not
/// know.
fn repeated_posts(linted: &Linted, key: &ObjectKey, policy: &TrafficPolicy) -> Option<Finding> {
    let Some(DefaultRetry::On(retry)) = &policy.retry else { return None };
    let fact = format!(
        "every route that inherits this setting repeats requests after {}, also a POST that the backend has processed",
        first_few(&retry.codes)
    );
    let hint = "move `codes` to a policy for the routes whose requests are safe to repeat";
    (!retry.codes.is_empty()).then(|| {
        linted.finding(FindingKind::SideEffect, Kind::TrafficPolicy, key, "spec.retry.codes", fact, hint)
    })
}

fn large_bodies(linted: &Linted, gateway: &ObjectKey, config: &Config) -> Option<Finding> {
    let mut by_namespace = BTreeMap::<&str, usize>::new();
    for (name, policy) in &config.traffic_policies {
        let bytes = by_namespace.entry(name.split('/').next().unwrap_or_default()).or_default();
        for response in policy.error_responses.iter().flatten() {
            if let ErrorAction::Bodies(bodies) = &response.action {
                *bytes += bodies.iter().map(|body| body.text.len()).sum::<usize>();
            }
        }
    }
    let total = Some(by_namespace.values().sum::<usize>()).filter(|total| *total > LARGE_BODIES)?;
    let (namespace, _) = by_namespace.into_iter().max_by_key(|(_, bytes)| *bytes)?;
    let fact = format!(
        "the error pages of its TrafficPolicies take {} MiB in each pod, and namespace {namespace} has the largest part",
        total >> 20
    );
    let hint =
        "serve the pages with `backendRef`, or limit the number of TrafficPolicies with a ResourceQuota";
    Some(linted.finding(FindingKind::SideEffect, Kind::Gateway, gateway, "spec", fact, hint))
}

/// Finds standby backends that a failover exposes with less protection than all of their own rules give them.
fn exposed_standbys(linted: &Linted, config: &Config) -> Vec<Finding> {
    if config.backend_settings.values().all(|settings| settings.fallback.is_none()) {
        return Vec::new();
    }
    let weakest = weakest_ways(config, |exit| exit.kind == ExitKind::Backend);
    let exposed = config.backend_settings.iter().filter_map(|(target, settings)| {
        let standby = &settings.fallback.as_ref()?.backend;
        let policy: ObjectKey = settings.origins.get("fallback")?.parse().ok()?;
        let fact = format!(
            "requests for {target} can reach {standby} without the checks of the rules that name {standby}"
        );
        let hint = "protect the rules of both backends alike, or use another standby";
        (weakest.get(target)? < weakest.get(standby)?).then(|| {
            linted.finding(
                FindingKind::ExposedStandby,
                Kind::BackendPolicy,
                &policy,
                "spec.fallback",
                fact,
                hint,
            )
        })
    });
    exposed.collect()
}
