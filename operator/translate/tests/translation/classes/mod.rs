//! Policies for a GatewayClass. After each step of these tests, the incremental translation is compared with a fresh one.

mod guards;
mod levels;
mod parameters;

use std::collections::BTreeSet;

use postern_config::{Config, ObjectKey};
use postern_translate::api::Condition;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Observed, ObservedGateway, Snapshot};
use postern_translate::{Translation, Translator, recorded, translate};
use postern_translate_support::{given, object, pairs};
use serde_json::{Value, json};

/// The words that stand for longer parts of a spec.
const PARTS: [(&str, &str); 6] = [
    ("ON_CLASS", "targetRefs: [{CLASS}]"),
    ("ON_WEB", "targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]"),
    ("CLASS", "group: gateway.networking.k8s.io, kind: GatewayClass, name: internal"),
    ("OURS", "controllerName: postern.dev/gateway-controller"),
    ("PARAMETERS", "group: postern.dev, kind: PosternParameters"),
    ("WEB", "{name: http, port: 80, protocol: HTTP}"),
];

const ACCESS: &str = "AccessPolicy platform/p";
const LIMITS: &str = "RateLimitPolicy platform/p";
const OF_CLASS: &str = "PosternParameters platform/all";
const OF_RED: &str = "PosternParameters red/own";
const OFFICE: &str = "ON_CLASS, addresses: {allow: [198.51.100.0/24]}";
const LOGIN: &str =
    "ON_CLASS, authentication: {anyOf: [{oidc: {issuer: 'https://login.test', clientID: all}}]}";
const LIMIT: &str = "ON_CLASS, limits: [{name: all, concurrent: 9}]";

/// A cluster with the class `internal`, whose parameters are in `platform`. `red` and `blue` each have the Gateway `web`.
struct World {
    snapshot: Snapshot,
    translator: Translator,
    now: Translation,
}

impl World {
    fn new() -> Self {
        let snapshot = given::snapshot("given: {image: 'postern:test', claimMissingClasses: false}");
        let mut world = Self { now: translate(&snapshot), snapshot, translator: Translator::default() };
        world.put(OF_CLASS, "service: {externalTrafficPolicy: Local}");
        world.put(
            "GatewayClass /internal",
            "OURS, parametersRef: {PARAMETERS, name: all, namespace: platform}",
        );
        world.add_team("red");
        world.add_team("blue");
        world
    }

    fn add_team(&mut self, team: &str) {
        self.put(&format!("PosternParameters {team}/own"), "");
        self.listen(team, "internal", "WEB");
        self.put(&format!("HTTPRoute {team}/app"), "parentRefs: [{name: web}], rules: [{}]");
    }

    fn listen(&mut self, team: &str, class: &str, listeners: &str) {
        let rest = "allowedListeners: {namespaces: {from: Same}}, infrastructure: {parametersRef: {PARAMETERS, name: own}}";
        self.put(
            &format!("Gateway {team}/web"),
            &format!("gatewayClassName: {class}, listeners: [{listeners}], {rest}"),
        );
    }

    /// Creates or replaces the object `KIND NAMESPACE/NAME`.
    #[track_caller]
    fn put(&mut self, name: &str, spec: &str) {
        self.put_fields(name, &format!("spec: {{{spec}}}"));
    }

    #[track_caller]
    fn put_fields(&mut self, name: &str, fields: &str) {
        self.snapshot.objects.insert(object(manifest(name, fields)));
        self.follow();
    }

    fn add_certificate(&mut self, name: &str) {
        let fields =
            "type: kubernetes.io/tls, stringData: {tls.crt: '@certificate a.test', tls.key: '@key a.test'}";
        self.put_fields(&format!("Secret {name}"), fields);
    }

    #[track_caller]
    fn remove(&mut self, name: &str) {
        let (kind, key) = parsed(name);
        self.snapshot.objects.remove(kind, &key);
        self.follow();
    }

    /// Lets the cluster report the workloads, with their records.
    fn deploy(&mut self) {
        let running = self.now.plans.iter().map(|(key, plan)| {
            let record = recorded(&plan.workload.as_ref().expect("it runs").service_account.metadata);
            (key.clone(), ObservedGateway { has_workload: true, record, ..ObservedGateway::default() })
        });
        self.snapshot.observed = Observed::Known(running.collect());
        self.follow();
    }

    #[track_caller]
    fn follow(&mut self) {
        self.now = self.translator.translate(&self.snapshot);
        assert_eq!(
            self.now,
            translate(&self.snapshot),
            "the incremental translation differs from a fresh one"
        );
    }

    fn config(&self, team: &str) -> &Config {
        &self.now.plans[&web(team)].config
    }

    /// Returns the AccessPolicies of the listener `http`, from the highest level to the lowest.
    fn guards(&self, team: &str) -> String {
        let levels = self.config(team).listeners["http"].guards.levels.iter();
        let sorted = levels.map(|level| Vec::from_iter(BTreeSet::from_iter(level.iter().cloned())).join(" "));
        Vec::from_iter(sorted).join(" > ")
    }

    /// Returns the conditions of a policy, which must have one ancestor.
    fn status(&self, policy: &str) -> String {
        let ancestors = &self.now.statuses.descendants[&parsed(policy)].ancestors;
        assert_eq!(ancestors.len(), 1, "{ancestors:?}");
        let ancestor = &ancestors[0].ancestor_ref;
        format!("{} {}\n{}", ancestor.kind, ancestor.name, lines(&ancestors[0].conditions))
    }

    /// Returns the conditions of a team's Gateway and of its listeners.
    fn gateway_status(&self, team: &str) -> String {
        let status = &self.now.statuses.gateways[&web(team)];
        lines(&status.conditions)
            + &String::from_iter(status.listeners.iter().map(|it| lines(&it.conditions)))
    }
}

fn web(team: &str) -> ObjectKey {
    ObjectKey::new(team, "web")
}

fn parsed(name: &str) -> (Kind, ObjectKey) {
    let (kind, key) = name.split_once(' ').expect("a kind");
    let (namespace, name) = key.split_once('/').expect("a namespace");
    (Kind::find(kind).expect("a known kind"), ObjectKey::new(namespace, name))
}

fn manifest(name: &str, fields: &str) -> Value {
    let text = PARTS.iter().fold(format!("{{{fields}}}"), |text, (word, part)| text.replace(word, part));
    let mut value: Value = serde_saphyr::from_str(&text).unwrap_or_else(|error| panic!("{error} in {text}"));
    let (kind, key) = parsed(name);
    let version = match kind.group() {
        "" => "v1".to_owned(),
        "gateway.networking.k8s.io" => "gateway.networking.k8s.io/v1".to_owned(),
        group => format!("{group}/v1alpha1"),
    };
    (value["apiVersion"], value["kind"]) = (version.into(), kind.as_str().into());
    value["metadata"]["name"] = json!(key.name);
    value["metadata"]["generation"] = 1.into();
    if !key.namespace.is_empty() {
        value["metadata"]["namespace"] = json!(key.namespace);
    }
    pairs::fill(&mut value);
    value
}

fn lines(conditions: &[Condition]) -> String {
    let line = |it: &Condition| format!("{}={:?}/{}: {}\n", it.kind, it.status, it.reason, it.message);
    String::from_iter(conditions.iter().map(line))
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| text.contains(part)), "one of {parts:?} is not in:\n{text}");
}
