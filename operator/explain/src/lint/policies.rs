//! Policies and HTTPFilters that have no effect, or less than they seem to have.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{BackendKey, ObjectKey};
use postern_translate::kinds::{AnyDescendant, Kind};

use super::{Finding, FindingKind, Linted};
use crate::describe::first_few;
use crate::describe::policy::{Policies, Setting};

/// Whether the settings of each policy are in force or overridden, by its kind and name and then by the name of the setting.
type Fates = BTreeMap<(Kind, String), BySetting>;
type BySetting = BTreeMap<&'static str, Fate>;

/// Whether one setting of one policy is in force anywhere, and what overrides it.
#[derive(Default)]
struct Fate {
    is_in_force: bool,
    /// The origins of the values that override the setting.
    overridden_by: BTreeSet<String>,
    /// Whether the setting is overridden somewhere by a value without `enforce`, as when a route's policy overrides a Gateway's
    /// default.
    yields: bool,
    /// The rules whose own field overrides the setting.
    own_fields: BTreeSet<String>,
}

/// Finds the policies and HTTPFilters that have no effect at any Gateway, or less than they seem to have.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let (objects, plans) = (&linted.input.snapshot.objects, &linted.input.translation.plans);
    let kinds = [Kind::TrafficPolicy, Kind::BackendPolicy, Kind::OwnFilter];
    let ours = Vec::from_iter(objects.descendants().filter(|it| kinds.contains(&it.kind)));
    if ours.is_empty() {
        return Vec::new();
    }
    let (mut fates, mut findings) = (Fates::new(), Vec::new());
    for (gateway, plan) in plans {
        let policies = Policies::new(objects, gateway, &plan.config);
        for entry in policies.entries() {
            entry.applied.settings.iter().for_each(|setting| record(&mut fates, setting, &entry.label()));
            for filter in entry.applied.filters {
                fates.entry((Kind::OwnFilter, filter)).or_default();
            }
        }
        for backend in plan.config.backend_settings.keys() {
            let is_cluster_ip = plan.config.balancing.get(backend).is_some_and(|it| it.is_cluster_ip);
            for setting in policies.of_backend(backend) {
                record(&mut fates, &setting, "");
                findings.extend(
                    is_cluster_ip.then(|| behind_cluster_ip(linted, gateway, backend, &setting)).flatten(),
                );
            }
        }
    }
    for object in &ours {
        let fates = fates.get(&(object.kind, object.key.to_string()));
        findings.extend(fates.into_iter().flat_map(|fates| unenforced(linted, object, fates)));
        if is_all_known(linted, object) {
            findings.extend(
                fates.map_or_else(|| vec![unused(linted, object)], |it| overridden(linted, object, it)),
            );
        }
    }
    findings
}

fn record(fates: &mut Fates, setting: &Setting, rule: &str) {
    for policy in setting.policy.iter().chain(&setting.overrides) {
        let fate =
            fates.entry((setting.kind(), policy.clone())).or_default().entry(setting.name).or_default();
        if setting.policy.as_ref() == Some(policy) {
            fate.is_in_force = true;
            continue;
        }
        fate.overridden_by.insert(setting.origin());
        fate.yields |= !setting.is_enforced;
        fate.own_fields.extend(setting.policy.is_none().then(|| rule.to_owned()));
    }
}

/// Returns whether every possible user of a policy or filter was read. Objects that may not be read, Gateways outside the files
/// and another installation could use it.
fn is_all_known(linted: &Linted, object: &AnyDescendant<'_>) -> bool {
    let input = &linted.input;
    let mut ancestors = object.status.into_iter().flat_map(|status| &status.ancestors);
    !input.is_partial
        && !input.translation.plans.is_empty()
        && ancestors.all(|it| it.controller_name == input.snapshot.settings.controller_name)
}

fn unused(linted: &Linted, &AnyDescendant { kind, key, .. }: &AnyDescendant<'_>) -> Finding {
    if kind == Kind::OwnFilter {
        let fact = "no rule or listener that Postern serves refers to this HTTPFilter";
        let hint = "refer to it with a filter of type ExtensionRef in the same namespace, or remove it";
        return linted.finding(FindingKind::NoEffect, kind, key, "spec", fact, hint);
    }
    let reached = if kind == Kind::BackendPolicy { "backend" } else { "rule" };
    let fact = format!("no setting of this policy reaches a {reached} that Postern serves");
    let hint = "check that its targets are in its namespace and in use, and that `postern status` accepts its settings";
    linted.finding(FindingKind::NoEffect, kind, key, "spec", fact, hint)
}

/// Finds a policy whose settings are all overridden everywhere, or single settings that an enforced setting overrides everywhere.
/// A single default that all current routes override is not reported, since future routes may use it.
fn overridden(linted: &Linted, object: &AnyDescendant<'_>, fates: &BySetting) -> Vec<Finding> {
    let hint = format!(
        "remove it, or use `postern policy --affected-by {}/{}` to see what overrides it",
        object.kind, object.key
    );
    let finding = |path: String, subject: &str, origins: BTreeSet<&String>| {
        let fact = format!("{subject} is overridden wherever it applies, by {}", first_few(origins));
        linted.finding(FindingKind::NoEffect, object.kind, object.key, path, fact, &hint)
    };
    if !fates.is_empty() && fates.values().all(|fate| !fate.is_in_force) {
        let origins = fates.values().flat_map(|fate| &fate.overridden_by).collect();
        return vec![finding("spec".into(), "every setting of this policy", origins)];
    }
    let locked_out = fates.iter().filter(|(_, fate)| !fate.is_in_force && !fate.yields);
    locked_out
        .map(|(name, fate)| {
            finding(format!("spec.{name}"), "this setting", fate.overridden_by.iter().collect())
        })
        .collect()
}

/// Finds the settings in a TrafficPolicy's `enforce` that rules still override with their own `timeouts` or `retry`.
fn unenforced(linted: &Linted, object: &AnyDescendant<'_>, fates: &BySetting) -> Vec<Finding> {
    let policy = linted.input.snapshot.objects.traffic_policies.get(object.key);
    let enforced = policy.filter(|_| object.kind == Kind::TrafficPolicy).into_iter();
    let enforced = enforced.flat_map(|policy| &policy.spec.enforce).enumerate();
    let findings = enforced.filter_map(|(index, setting)| {
        let (name, fate) = fates.get_key_value(serde_json::json!(setting).as_str()?)?;
        (!fate.own_fields.is_empty()).then(|| {
            let rules = first_few(&fate.own_fields);
            let fact =
                format!("`{name}` is enforced, but the own `{name}` of a rule still wins, as in {rules}");
            let hint = format!("remove `{name}` from those rules: `enforce` only locks out other policies");
            linted.finding(
                FindingKind::NoEffect,
                object.kind,
                object.key,
                format!("spec.enforce[{index}]"),
                fact,
                hint,
            )
        })
    });
    findings.collect()
}

/// Finds a BackendPolicy setting that works on individual endpoints, such as load balancing, and so has no effect because the
/// Gateway sends the backend's requests to the cluster IP.
fn behind_cluster_ip(
    linted: &Linted,
    gateway: &ObjectKey,
    backend: &BackendKey,
    setting: &Setting,
) -> Option<Finding> {
    let value = &setting.described.value;
    let loss = match setting.name {
        _ if setting.described.is_neutral => return None,
        "loadBalancing" => "cannot choose the endpoints",
        "health" if *value != serde_json::json!({ "passive": { "enabled": false } }) => {
            "cannot judge the single endpoints"
        }
        "fallback" => "cannot see the readiness of the endpoints",
        "limits" if value["per"] == "Endpoint" => "cannot count for each endpoint",
        _ => return None,
    };
    let fact = format!(
        "this setting {loss} of {backend}, because Gateway {gateway} sends requests to its cluster IP"
    );
    let hint =
        "remove `backends.sendTo: ClusterIP` from the Gateway's PosternParameters, or use a headless Service";
    let policy = setting.policy.as_ref()?.parse().ok()?;
    Some(linted.finding(
        FindingKind::NoEffect,
        Kind::BackendPolicy,
        &policy,
        format!("spec.{}", setting.name),
        fact,
        hint,
    ))
}
