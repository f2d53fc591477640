//! Every rule that spans several fields, broken once: line, path and upstream's message.

mod gateway;
mod policy;
mod route;

use std::collections::BTreeSet;

use postern_translate::api::OWN_GROUP;
use postern_translate::kinds::Kind;
use postern_translate::manifest::openapi;
use serde_json::Value;

use super::{loaded, rule};
use gateway::{GATEWAYS, LISTENER_LISTS};
use policy::{TLS_POLICIES, TRAFFIC_POLICIES};
use route::{GRPC_SPECS, HTTP_RULES, HTTP_SPECS, TLS_SPECS};

/// What breaks a rule, then the line of the error, its path below `spec` and its message.
type Broken = (&'static str, usize, &'static str, &'static str);

#[test]
fn rules_of_http_routes() {
    broken(HTTP_RULES, rule, "rules[0]");
    broken(HTTP_SPECS, |lines| spec("HTTPRoute", lines), "");
}

#[test]
fn rules_of_grpc_routes() {
    broken(GRPC_SPECS, |lines| spec("GRPCRoute", lines), "");
}

#[test]
fn rules_of_tls_routes() {
    broken(TLS_SPECS, |lines| spec("TLSRoute", lines), "");
}

#[test]
fn rules_of_backend_tls_policies() {
    broken(TLS_POLICIES, |lines| spec("BackendTLSPolicy", lines), "");
}

#[test]
fn rules_of_backend_traffic_policies() {
    let manifest = |lines: &str| {
        let text = spec("XBackendTrafficPolicy", lines);
        text.replace("gateway.networking.k8s.io/v1", "gateway.networking.x-k8s.io/v1alpha1")
    };
    broken(TRAFFIC_POLICIES, manifest, "");
}

const POOLS: &[Broken] = &[
    (
        "selector: {matchLabels: {}}\ntargetPorts: [{number: 1}]",
        6,
        "selector.matchLabels",
        "must have at least one label",
    ),
    (
        "selector: {matchLabels: {a: b}}\ntargetPorts: [{number: 1}, {number: 1}]",
        7,
        "targetPorts[1]",
        "port number must be unique",
    ),
    (
        "selector: {matchLabels: {a: b}}\ntargetPorts: [{number: 1}]\nendpointPickerRef: {name: a}",
        8,
        "endpointPickerRef",
        "port is required when kind is 'Service' or unspecified (defaults to 'Service')",
    ),
];

#[test]
fn rules_of_inference_pools() {
    broken(
        POOLS,
        |lines| spec("InferencePool", lines).replace("gateway.networking", "inference.networking"),
        "",
    );
}

#[test]
fn rules_of_gateways() {
    broken(GATEWAYS, |lines| super::gateway(&(lines.to_owned() + LISTENERS)), "");
    broken(LISTENER_LISTS, super::gateway, "");
}

#[test]
fn each_message_of_the_schemas_has_a_case_here() {
    let mut messages = BTreeSet::new();
    // Those of XBackends and XTelemetryPolicies are tested by the oracle alone.
    let others = [Kind::XBackend, Kind::TelemetryPolicy];
    for kind in Kind::all().filter(|kind| kind.group() != OWN_GROUP && !others.contains(kind)) {
        openapi(kind).iter().for_each(|schema| collect(schema, &mut messages));
    }
    let cases = [
        HTTP_RULES,
        HTTP_SPECS,
        GRPC_SPECS,
        TLS_SPECS,
        GATEWAYS,
        LISTENER_LISTS,
        TLS_POLICIES,
        TRAFFIC_POLICIES,
        POOLS,
    ]
    .concat();
    let tested: BTreeSet<String> = cases.iter().map(|(_, _, _, message)| (*message).to_owned()).collect();
    // The list key says it first, and a list that has a double is asked no more.
    let said_before = |message: &String| {
        message == "Listener name must be unique within the Gateway"
            || message == "Port for TLS configuration must be unique within the Gateway"
    };
    let missing: Vec<_> = messages.difference(&tested).filter(|message| !said_before(message)).collect();
    assert_eq!(missing, Vec::<&String>::new());
}

fn collect(schema: &Value, messages: &mut BTreeSet<String>) {
    match schema {
        Value::Object(fields) => {
            if let Some(rules) = fields.get("x-kubernetes-validations").and_then(Value::as_array) {
                messages.extend(rules.iter().filter_map(|rule| Some(rule["message"].as_str()?.to_owned())));
            }
            fields.values().for_each(|value| collect(value, messages));
        }
        Value::Array(values) => values.iter().for_each(|value| collect(value, messages)),
        _ => {}
    }
}

fn broken(cases: &[Broken], manifest: impl Fn(&str) -> String, below: &str) {
    for (lines, line, path, message) in cases {
        let text = manifest(lines);
        let wanted = (
            *line,
            ["spec", below, path].into_iter().filter(|it| !it.is_empty()).collect::<Vec<_>>().join("."),
        );
        let found = loaded(&text).errors;
        let shown: Vec<String> = found.iter().map(ToString::to_string).collect();
        let same =
            found.iter().any(|error| (error.line, error.path.clone()) == wanted && error.message == *message);
        assert!(same, "{text}\nwanted {wanted:?} {message}\nfound {shown:#?}");
    }
}

/// A route with these lines below `spec`; the first of them is line 6.
fn spec(kind: &str, lines: &str) -> String {
    let lines: String = lines.lines().map(|line| format!("  {line}\n")).collect();
    format!("apiVersion: gateway.networking.k8s.io/v1\nkind: {kind}\nmetadata:\n  name: app\nspec:\n{lines}")
}

const LISTENERS: &str = "\nlisteners: [{name: a, port: 80, protocol: HTTP}]";
