//! Converts the settings of a BackendTrafficPolicy that are about backends. Postern attaches them to Services, not to routes.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::Kind;
use postern_api::names::quoted;
use serde_json::{Value, json};

use super::context::{Attachments, Context};
use super::fields::Fixed::{Changed, Unneeded};
use super::fields::{Fields, Fixed, nonempty, set};
use super::{backends, standbys};
use crate::Verdict;
use crate::json::{items, text};

const COPIED: [(&str, &str); 15] = [
    ("circuitBreaker.maxConnections", "limits.connections"),
    ("circuitBreaker.maxParallelRequests", "limits.requests"),
    ("circuitBreaker.maxPendingRequests", "limits.pending"),
    ("circuitBreaker.maxRequestsPerConnection", "connection.maxRequests"),
    ("healthCheck.active.healthyThreshold", "health.active.successes"),
    ("healthCheck.active.http.expectedStatuses", "health.active.http.statuses"),
    ("healthCheck.active.http.hostname", "health.active.http.host"),
    ("healthCheck.active.http.path", "health.active.http.path"),
    ("healthCheck.active.interval", "health.active.interval"),
    ("healthCheck.active.overrides.port", "health.active.port"),
    ("healthCheck.active.timeout", "health.active.timeout"),
    ("healthCheck.active.unhealthyThreshold", "health.active.failures"),
    ("timeout.http.connectionIdleTimeout", "connection.idleTimeout"),
    ("timeout.http.maxConnectionDuration", "connection.maxAge"),
    ("timeout.tcp.connectTimeout", "connection.connectTimeout"),
];
const OTHERS: [(&str, Fixed); 6] = [
    (
        "circuitBreaker.maxParallelRetries",
        Changed("to limit retries, set a budget in an XBackendTrafficPolicy"),
    ),
    (
        "healthCheck.passive",
        Changed(
            "Postern ejects failing endpoints by its own rules, which `health.passive` of a BackendPolicy tunes",
        ),
    ),
    ("loadBalancer.consistentHash.cookie.attributes", SETS_NO_COOKIE),
    ("loadBalancer.consistentHash.cookie.ttl", SETS_NO_COOKIE),
    ("loadBalancer.consistentHash.tableSize", Unneeded("Postern chooses the size of its table itself")),
    ("loadBalancer.zoneAware", Changed("to prefer a zone, set `backends.zones` in PosternParameters")),
];
const SETS_NO_COOKIE: Fixed =
    Changed("Postern hashes the cookie, but does not set it: use `sessionPersistence` in the rule");

/// Returns the BackendPolicies for the backends of the policy's routes.
pub fn convert(context: &Context<'_>, fields: &mut Fields<'_>) -> Vec<Value> {
    let mut spec = Value::Null;
    // Start with Envoy Gateway's defaults where Postern's differ.
    if ["HTTP", "TCP", "GRPC"].into_iter().any(|kind| fields.accept("healthCheck.active.type", kind)) {
        set(&mut spec, "health.active", json!({ "interval": "3s", "successes": 1 }));
        set(
            &mut spec,
            "health.active.http.statuses",
            fields.has("healthCheck.active.http").then(|| json!([200])),
        );
    }
    if fields.accept("healthCheck.active.type", "GRPC") {
        fields.accept("healthCheck.active.grpc", json!({}));
        set(&mut spec, "health.active.grpc", json!({}));
        set(&mut spec, "health.active.grpc.service", fields.take("healthCheck.active.grpc.service"));
    }
    fields.accept("healthCheck.active.http.method", "GET");
    fields.copy("", &mut spec, &COPIED);
    set(
        &mut spec,
        "health.minHealthy",
        fields.take("healthCheck.panicThreshold").as_u64().map(|share| format!("{share}%")),
    );
    set(&mut spec, "loadBalancing", load_balancing(fields));
    fields.fixed("", &OTHERS);
    if spec.is_null() {
        return Vec::new();
    }
    let (source, attachments) = (fields.source, backends_of(context, fields));
    let settings = quoted(spec.as_object().into_iter().flat_map(|it| it.keys()));
    let verdict = if attachments.is_empty() {
        Verdict::Unsupported(format!(
            "the input has no route of this policy: write a BackendPolicy with {settings} for each Service"
        ))
    } else {
        Verdict::Changed(format!(
            "a BackendPolicy sets {settings} on the backends that the input names, for every route that uses them"
        ))
    };
    fields.remark("settings of backends", verdict);
    Context::policies(source, Kind::BackendPolicy, &attachments, &spec)
}

fn load_balancing(fields: &mut Fields<'_>) -> Value {
    let mut settings = Value::Null;
    for algorithm in ["ConsistentHash", "LeastRequest", "RoundRobin"] {
        set(&mut settings, "algorithm", fields.accept("loadBalancer.type", algorithm).then_some(algorithm));
    }
    if fields.accept("loadBalancer.type", "Random") {
        set(&mut settings, "algorithm", "RoundRobin");
        fields.changed("loadBalancer.type", "the endpoints take turns");
    }
    fields.copy("loadBalancer.", &mut settings, &[("slowStart.window", "slowStart")]);
    let hash = |name: &str| format!("loadBalancer.consistentHash.{name}");
    let mut attributes =
        Vec::from_iter((fields.text(&hash("type")) == Some("SourceIP")).then(|| "client.address".to_owned()));
    for header in fields.list(&hash("headers")).into_iter().chain([hash("header")]) {
        attributes.extend(
            fields
                .text(&format!("{header}.name"))
                .map(|name| format!("http.request.header.{}", name.to_lowercase())),
        );
    }
    for parameter in fields.list(&hash("queryParams")) {
        attributes.extend(fields.text(&format!("{parameter}.name")).map(|name| format!("url.query.{name}")));
    }
    attributes.extend(fields.text(&hash("cookie.name")).map(|name| format!("http.request.cookie.{name}")));
    set(&mut settings, "hashOn", nonempty(attributes));
    settings
}

fn backends_of(context: &Context<'_>, fields: &Fields<'_>) -> Attachments {
    let mut found = BTreeMap::<String, BTreeSet<[String; 3]>>::new();
    for route in context.routes(fields.source) {
        let object = json!(context.index.objects.get(route.kind, &route.key));
        let rules = items(&object["spec"]["rules"]).iter();
        let rules = rules.filter(|rule| route.section.as_ref().is_none_or(|name| rule["name"] == *name));
        for backend in rules.flat_map(|rule| items(&rule["backendRefs"])) {
            let mut backend =
                standbys::replacement(context, backend, &route.key.namespace).unwrap_or(backend).clone();
            if backends::redirect(context, &mut backend, &route.key.namespace) {
                let namespace = backend["namespace"].as_str().unwrap_or(&route.key.namespace);
                let kind = backend["kind"].as_str().unwrap_or("Service");
                found
                    .entry(namespace.into())
                    .or_default()
                    .insert([text(&backend["group"]), kind, text(&backend["name"])].map(String::from));
            }
        }
    }
    let references = |all: BTreeSet<[String; 3]>| {
        let all =
            all.into_iter().map(|[group, kind, name]| json!({ "group": group, "kind": kind, "name": name }));
        json!({ "targetRefs": Vec::from_iter(all) })
    };
    found.into_iter().map(|(namespace, all)| (namespace, references(all))).collect()
}
