//! Decides whether manifests with a mistake protect any request less than the original does, or disturb other hosts, by comparing
//! their routing tables for all requests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use clap::{Args, FromArgMatches};
use postern_compare::{self as compare, Connections};
use postern_config::{BackendKind, Config, RouteName, RouteRule, TrafficField, inherit};
use postern_explain::describe::shields::{Shield, ShieldTables, Shields};
use postern_explain::diff;
use postern_input::Input;
use postern_input::conditions;
use postern_input::options::Options;
use postern_standalone::last_valid::Findings;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::manifest::Loaded;
use postern_translate::{Plan, Translator};

/// The reasons for a reference that is understood and names something that is not there. The Gateway API requires it to have no
/// effect, so such manifests count as valid.
const UNATTACHED: [&str; 4] =
    ["TargetNotFound", "NoMatchingParent", "NoMatchingListenerHostname", "NotAllowed"];

const OTHER_SOURCE: &str = "the client's address has another source";

/// The names of the routes in `bystanders.yaml`.
const BYSTANDERS: [&str; 2] = ["unrelated", "tenant"];

pub(super) static OPTIONS: LazyLock<Options> = LazyLock::new(|| {
    let command = Options::augment_args(clap::Command::new("serve"));
    let given = command.get_matches_from(["serve", "--ingress", "--ingress-annotations"]);
    Options::from_arg_matches(&given).expect("valid flags")
});

/// Translated manifests.
pub(super) struct Served(Input);

impl Served {
    pub(super) fn new(loaded: Loaded) -> Self {
        Self(postern_input::translate_with(&mut Translator::default(), loaded, &OPTIONS).0)
    }

    /// Records that a part of the manifests is known to be rejected.
    pub(super) fn rejecting(self) -> Self {
        Self(Input { has_errors: true, ..self.0 })
    }

    pub(super) fn findings(&self) -> Findings {
        Findings::of(&self.0.snapshot.objects, &self.0.translation)
    }

    pub(super) fn has_invalid_documents(&self) -> bool {
        self.0.has_errors
    }

    /// Returns whether `changed` has all Secrets of these manifests.
    pub(super) fn has_secrets_in(&self, changed: &Self) -> bool {
        self.0
            .origins
            .keys()
            .filter(|name| name.0 == Kind::Secret)
            .all(|name| changed.0.origins.contains_key(name))
    }

    /// Fails unless all Gateways have the same configuration.
    pub(super) fn is_same_as(&self, other: &Self) -> Result<&'static str, String> {
        let [old, new] = [self, other].map(|it| {
            it.0.translation.plans.iter().map(|(key, plan)| (key, &plan.config, &plan.client_trust))
        });
        if old.eq(new) { Ok("rejected") } else { Err("the error has changed the configuration".into()) }
    }

    /// Returns the [`BYSTANDERS`] for which `changed` has other rules, guards, limits or backends.
    pub(super) fn disturbed_in(&self, changed: &Self) -> BTreeSet<String> {
        let (mut all, empty) = (BTreeSet::new(), Config::default());
        for (gateway, plan) in &self.0.translation.plans {
            let (old, new) =
                (&*plan.config, changed.0.translation.plans.get(gateway).map_or(&empty, |it| &*it.config));
            if old == new {
                continue;
            }
            let [before, after] = [old, new].map(ShieldTables::new);
            let differences = compare::compare(&before.rules, &after.rules).differences;
            all.extend(
                differences.iter().filter_map(|it| Some(it.old.taken_by()?.rule().route().key.name.clone())),
            );
            let limits = size_limits(new, &after);
            let limited =
                size_limits(old, &before).into_iter().filter(|(rule, sizes)| limits.get(rule) != Some(sizes));
            all.extend(limited.map(|((_, route, _), _)| route.key.name.clone()));
            let backends =
                old.backends.iter().filter(|(key, backend)| new.backends.get(*key) != Some(*backend));
            all.extend(backends.map(|(key, _)| key.object.name.clone()));
        }
        all.retain(|name| BYSTANDERS.contains(&name.as_str()));
        all
    }

    /// Returns the false conditions.
    pub(super) fn complaints(&self) -> Vec<String> {
        let findings = conditions::findings(&self.0.translation.statuses);
        findings.iter().map(|finding| format!("{}: {}", finding.subject, finding.fact)).collect()
    }

    pub(super) fn is_rejected(&self) -> bool {
        let complaints = self.complaints();
        let is_unattached = |complaint: &String| UNATTACHED.iter().any(|reason| complaint.contains(reason));
        self.0.has_errors || !complaints.is_empty() && !complaints.iter().any(is_unattached)
    }

    /// Describes what `changed` protects less.
    fn losses_in(&self, changed: &Self) -> Vec<String> {
        let mut all = Vec::new();
        for (gateway, new) in &changed.0.translation.plans {
            if let Some(old) = self.0.translation.plans.get(gateway) {
                all.extend(losses(old, new, &changed.0.snapshot.objects));
                if old.client_trust != new.client_trust
                    && reaches_any(&new.config, &ShieldTables::new(&new.config))
                {
                    all.push(format!("{OTHER_SOURCE} at {gateway}"));
                }
            } else if reaches_any(&new.config, &ShieldTables::new(&new.config)) {
                all.push(format!("backends are reached through the new Gateway {gateway}"));
            }
        }
        all
    }
}

/// Returns the class of a result, or fails with the lost protection. Losses that valid `remainders` share do not count.
pub(super) fn verdict(
    original: &Served,
    changed: &Served,
    remainders: &[&Served],
    is_of_secret: bool,
) -> Result<&'static str, String> {
    let mut losses = original.losses_in(changed);
    // Without AccessPolicies, no check needs the client's address. The loss of the policies is reported separately.
    if changed.0.translation.plans.values().all(|plan| plan.config.access_policies.is_empty()) {
        losses.retain(|loss| !loss.starts_with(OTHER_SOURCE));
    }
    for remainder in remainders {
        let unknowable = original.losses_in(remainder);
        losses.retain(|loss| !unknowable.contains(loss));
    }
    match (changed.is_rejected(), losses.first()) {
        (true, None) => Ok("rejected"),
        (true, Some(loss)) => Err(format!("rejected, and {loss}")),
        (false, None) => Ok("harmless"),
        (false, Some(_)) if is_of_secret => Ok("other credentials"),
        (false, Some(loss)) if diff::compare([&original.0, &changed.0], None).is_empty() => {
            Err(format!("diff is silent, and {loss}"))
        }
        (false, Some(_)) => Ok("shown by diff"),
    }
}

/// Returns whether all backends of a rule are Services that do not exist. A rule of an Ingress keeps them, and responds with 503.
fn leads_nowhere(rule: &RouteRule, objects: &ObjectSet) -> bool {
    rule.backends().all(|key| key.kind == BackendKind::Service && !objects.services.contains_key(&key.object))
}

fn losses(old_plan: &Plan, new_plan: &Plan, new_objects: &ObjectSet) -> Vec<String> {
    let (old, new) = (&*old_plan.config, &*new_plan.config);
    let ([before, after], mut all) = ([old, new].map(ShieldTables::new), Vec::new());
    let comparison = compare::compare(&before.rules, &after.rules);
    assert!(comparison.undecided.is_empty());
    let requests = comparison.differences.iter().filter_map(|changed| {
        let (old, new) = changed.old.taken_by().zip(changed.new.taken_by())?;
        if leads_nowhere(new.rule().rule(), new_objects) {
            return None;
        }
        Some((
            postern_explain::describe::candidate(old),
            [old.rule().action(), new.rule().action()],
            changed.request.port,
            &changed.request.host,
        ))
    });
    let [from, to] =
        [&before, &after].map(|tables| Connections { listeners: &tables.rules, routes: &tables.routes });
    let connections = compare::compare_connections(&from, &to);
    let connections = connections.iter().filter_map(|changed| {
        let (old, new) = changed.old.zip(changed.new)?;
        Some((old.name.to_string(), [&old.action, &new.action], changed.port, &changed.server_name))
    });
    for (rule, [old, new], port, host) in requests.chain(connections) {
        let (old, new) =
            before.at(old, port, host).zip(after.at(new, port, host)).expect("both have a listener");
        let is_bypassed = !old.filters.lost_in(&new.filters, PartialEq::eq).is_empty();
        if !new.is_closed
            && (old.is_closed || is_bypassed || !old.all.iter().all(|shield| is_kept(shield, new)))
        {
            all.push(format!("the requests of {rule} on port {port} are less protected"));
        }
    }
    for (key, before) in old.backends.iter().filter(|(_, backend)| backend.tls.is_some()) {
        if new.backends.get(key).is_some_and(|now| now.fault.is_none() && now.tls != before.tls)
            && is_reached(new, &after, key)
        {
            all.push(format!("backend {key} has other TLS or none"));
        }
        let plain = key.without_filter();
        if !old.backends.contains_key(&plain)
            && new.backends.contains_key(&plain)
            && is_reached(new, &after, &plain)
        {
            all.push(format!("backend {plain} is reached without the TLS of its filter"));
        }
    }
    let limits = size_limits(old, &before);
    for (rule, now) in size_limits(new, &after) {
        let Some(before) = limits.get(&rule) else { continue };
        if now.request_body > before.request_body {
            all.push(format!("{rule:?} accepts larger bodies"));
        }
        let mut paths = old.model_routing(&rule.0).into_iter().flat_map(|routing| &routing.paths);
        if paths.any(|path| !new.model_routing(&rule.0).is_some_and(|routing| routing.covers(path))) {
            all.push(format!("{rule:?} gets bodies whose model is not read"));
        }
        if now.cached > before.cached {
            all.push(format!("{rule:?} caches more"));
        }
    }
    all
}

/// The largest bodies that a rule accepts and caches.
#[derive(PartialEq)]
struct Sizes {
    request_body: u64,
    cached: u64,
}

/// Returns the sizes of each rule that forwards requests, by listener, route and index.
fn size_limits(config: &Config, tables: &ShieldTables) -> BTreeMap<(String, RouteName, usize), Sizes> {
    let mut limits = BTreeMap::new();
    for listener in tables.rules.ports().flat_map(|(_, port)| port.listeners()) {
        let name = listener.name().to_string();
        let rules = listener.candidates().map(|candidate| candidate.rule());
        for rule in rules.filter(|rule| rule.action().get(&name).is_some_and(|shields| !shields.is_closed)) {
            let levels = || config.traffic_levels(&name, Some((rule.route(), rule.rule().index)));
            let limit = inherit(levels(), |policy| {
                let policy = config.traffic_policies.get(policy)?;
                Some((policy.request_body?, policy.enforce.contains(&TrafficField::RequestBody)))
            });
            let cache = inherit(levels(), |policy| {
                let policy = config.traffic_policies.get(policy)?;
                Some((policy.cache.as_ref()?.max_object, policy.enforce.contains(&TrafficField::Cache)))
            });
            let cached = cache.map_or(0, |cache| cache.value);
            let request_body = limit.map(|limit| limit.value).filter(|bytes| *bytes > 0).unwrap_or(u64::MAX);
            limits.insert(
                (name.clone(), rule.route().clone(), rule.rule().index),
                Sizes { request_body, cached },
            );
        }
    }
    limits
}

fn reaches_any(config: &Config, tables: &ShieldTables) -> bool {
    config.backends.keys().any(|key| is_reached(config, tables, key))
}

/// Returns whether a request can reach a backend.
fn is_reached(config: &Config, tables: &ShieldTables, backend: &postern_config::BackendKey) -> bool {
    let listeners = tables.rules.ports().flat_map(|(_, port)| port.listeners());
    let mut rules = listeners.flat_map(|listener| listener.candidates()).map(|candidate| candidate.rule());
    config.layer4_routes.values().any(|route| route.backends().any(|key| key == backend))
        || rules.any(|rule| {
            rule.rule().backends().any(|key| key == backend)
                && rule.action().values().any(|shields| !shields.is_closed)
        })
}

/// Returns whether the same check is still there, under any name.
fn is_kept(shield: &Shield, now: &Shields) -> bool {
    now.all.iter().any(|other| match (shield, other) {
        (Shield::Policy(_, old), Shield::Policy(_, new)) => old == new,
        (Shield::Limit(_, old), Shield::Limit(_, new)) => {
            old == new || new.is_invalid() && old.matches == new.matches
        }
        _ => shield == other,
    })
}
