//! Postern's own policies: what they are attached to, what their statuses say, and what a change of them costs.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

mod access;
mod caches;
mod changes;
mod gep_713;
mod last_good;
mod limits;
mod logins;
mod reasons;
mod risks;

use postern_config::{Config, ObjectKey};
use postern_translate::Translation;
use postern_translate::api::Condition;
use postern_translate::snapshot::Snapshot;
use postern_translate_support::{given, object, traffic_policies};
use serde_json::{Value, json};

const GROUP: &str = "gateway.networking.k8s.io/v1";

/// Returns the objects of a golden input.
fn golden(name: &str) -> Snapshot {
    given::snapshot(&std::fs::read_to_string(format!("tests/golden/{name}.in.yaml")).expect("a golden input"))
}

/// Returns the Gateway `web` with the route `app`.
fn shop() -> Snapshot {
    let mut snapshot = given::snapshot("");
    add(&mut snapshot, gateway("web"));
    add(&mut snapshot, route("app"));
    snapshot
}

fn add(snapshot: &mut Snapshot, value: Value) {
    snapshot.objects.insert(object(value));
}

fn key(name: &str) -> ObjectKey {
    ObjectKey::new("shop", name)
}

fn resource(api_version: &str, kind: &str, name: &str, spec: Value) -> Value {
    json!({ "apiVersion": api_version, "kind": kind, "metadata": { "name": name, "namespace": "shop" }, "spec": spec })
}

fn gateway(name: &str) -> Value {
    let listeners = json!([{ "name": "http", "port": 80, "protocol": "HTTP" }]);
    resource(GROUP, "Gateway", name, json!({ "gatewayClassName": "postern", "listeners": listeners }))
}

fn route(name: &str) -> Value {
    resource(GROUP, "HTTPRoute", name, json!({ "parentRefs": [{ "name": "web" }], "rules": [{}] }))
}

/// Returns a TrafficPolicy for targets, each as `KIND/NAME` or `KIND/NAME/SECTION`.
fn policy(name: &str, targets: &[&str], mut spec: Value) -> Value {
    spec["targetRefs"] = targets.iter().map(|it| traffic_policies::target(it)).collect();
    resource("postern.dev/v1alpha1", "TrafficPolicy", name, spec)
}

fn config<'t>(translation: &'t Translation, gateway: &str) -> &'t Config {
    &translation.plans[&key(gateway)].config
}

/// Returns a condition as `STATUS/REASON: MESSAGE`; empty if it is missing.
fn line(conditions: &[Condition], kind: &str) -> String {
    let found = conditions.iter().find(|it| it.kind == kind);
    found.map(|it| format!("{:?}/{}: {}", it.status, it.reason, it.message)).unwrap_or_default()
}

/// Returns a condition of the last entry in the status of a policy.
fn said(translation: &Translation, policy: &str, condition: &str) -> String {
    let mut named = translation.statuses.descendants.iter().filter(|((_, other), _)| *other == key(policy));
    let entry = named.next().and_then(|(_, status)| status.ancestors.last());
    entry.map(|entry| line(&entry.conditions, condition)).unwrap_or_default()
}

/// Checks how a condition of a policy begins, and that its message has some parts.
#[track_caller]
fn assert_says(translation: &Translation, policy: &str, condition: &str, start: &str, parts: &[&str]) {
    let said = said(translation, policy, condition);
    assert!(said.starts_with(&format!("{start}:")), "{condition} of {policy} is not {start}: {said}");
    assert!(
        parts.iter().all(|part| said.contains(part)),
        "{condition} of {policy} lacks one of {parts:?}: {said}"
    );
}
