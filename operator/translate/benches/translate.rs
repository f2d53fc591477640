//! How long translation takes, from nothing and after one change: one Gateway, a Service and an EndpointSlice for every ten
//! routes.

use divan::Bencher;
use postern_translate::kinds::{AnyObject, Kind};
use postern_translate::snapshot::{Claim, Snapshot};
use postern_translate::{Translator, translate};
use serde_json::{Value, json};

fn main() {
    divan::main();
}

/// Routes with a hostname and two rules each.
#[divan::bench(args = [100, 5_000, 40_000], sample_count = 20)]
fn routes(bencher: Bencher<'_, '_>, count: usize) {
    let snapshot = snapshot(count, 4);
    bencher.bench_local(|| translate(&snapshot));
}

/// 5,000 routes that attach to each of so many listeners.
#[divan::bench(args = [1, 16, 64], sample_count = 10)]
fn listeners(bencher: Bencher<'_, '_>, count: usize) {
    let snapshot = snapshot(5_000, count);
    bencher.bench_local(|| translate(&snapshot));
}

/// One route changes beside so many others.
#[divan::bench(args = [100, 5_000, 40_000], sample_count = 50)]
fn changed_route(bencher: Bencher<'_, '_>, count: usize) {
    changes(bencher, snapshot(count, 4), |revision| route(count / 2, revision));
}

/// One Service changes to which ten routes refer.
#[divan::bench(args = [100, 5_000, 40_000], sample_count = 50)]
fn changed_service(bencher: Bencher<'_, '_>, count: usize) {
    changes(bencher, snapshot(count, 4), |revision| service("s5", 81 + revision));
}

/// ListenerSets of 16 listeners, each with a route.
#[divan::bench(args = [250, 2_500], sample_count = 10)]
fn listener_sets(bencher: Bencher<'_, '_>, count: usize) {
    let snapshot = with_sets(count);
    bencher.bench_local(|| translate(&snapshot));
}

/// One ListenerSet changes beside so many others.
#[divan::bench(args = [250, 2_500], sample_count = 10)]
fn changed_listener_set(bencher: Bencher<'_, '_>, count: usize) {
    changes(bencher, with_sets(count), |revision| listener_set(count / 2, revision));
}

fn changes(bencher: Bencher<'_, '_>, mut snapshot: Snapshot, change: impl Fn(usize) -> Value) {
    let mut translator = Translator::default();
    translator.translate(&snapshot);
    let mut revision = 0;
    bencher.bench_local(|| {
        revision += 1;
        add(&mut snapshot, &change(revision));
        // An operator goes on collecting changes while it translates.
        translator.translate(&snapshot.clone())
    });
}

fn add(snapshot: &mut Snapshot, value: &Value) {
    let object = AnyObject::parse(value["kind"].as_str().and_then(Kind::find).expect("a known kind"), value);
    snapshot.objects.insert(object.expect("a valid object"));
}

fn snapshot(routes: usize, listeners: usize) -> Snapshot {
    let mut snapshot = Snapshot::default();
    snapshot.settings.claim = Claim::OurAndMissingClasses;
    let mut add = |value: Value| add(&mut snapshot, &value);
    let listeners: Vec<Value> = (0..listeners)
        .map(|index| json!({ "name": format!("l{index}"), "port": 8000 + index, "protocol": "HTTP" }))
        .collect();
    add(json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway",
        "metadata": { "name": "web", "namespace": "shop" },
        "spec": { "gatewayClassName": "postern", "listeners": listeners,
            "allowedListeners": { "namespaces": { "from": "Same" } } } }));
    for index in 0..routes {
        if index % 10 == 0 {
            let name = format!("s{}", index / 10);
            add(service(&name, 80));
            add(json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
                "metadata": { "name": name, "namespace": "shop", "labels": { "kubernetes.io/service-name": name } },
                "addressType": "IPv4", "ports": [{ "port": 8080 }],
                "endpoints": [{ "addresses": ["10.0.0.1"] }, { "addresses": ["10.0.0.2"] }] }));
        }
        add(route(index, 0));
    }
    snapshot
}

/// So many ListenerSets of one Gateway, and a route for each of their listeners.
fn with_sets(count: usize) -> Snapshot {
    let mut snapshot = snapshot(0, 1);
    add(&mut snapshot, &service("s0", 80));
    for index in 0..count {
        add(&mut snapshot, &listener_set(index, 0));
        for section in 0..LISTENERS {
            let mut route = route(index * LISTENERS + section, 0);
            route["spec"]["hostnames"] = json!([]);
            route["spec"]["parentRefs"] = json!([{ "kind": "ListenerSet", "name": format!("l{index}"),
                "sectionName": format!("h{section}") }]);
            add(&mut snapshot, &route);
        }
    }
    snapshot
}

/// Listeners of a ListenerSet.
const LISTENERS: usize = 16;

fn listener_set(index: usize, revision: usize) -> Value {
    let listener = |section: usize| {
        json!({ "name": format!("h{section}"), "port": 80, "protocol": "HTTP",
            "hostname": format!("h{section}.r{revision}.l{index}.example.com") })
    };
    json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "ListenerSet",
        "metadata": { "name": format!("l{index}"), "namespace": "shop", "generation": revision + 1 },
        "spec": { "parentRef": { "name": "web" }, "listeners": (0..LISTENERS).map(listener).collect::<Vec<_>>() } })
}

fn service(name: &str, port: usize) -> Value {
    json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": name, "namespace": "shop" },
        "spec": { "ports": [{ "port": 80 }, { "name": "other", "port": port }] } })
}

fn route(index: usize, revision: usize) -> Value {
    let service = format!("s{}", index / 10);
    json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute",
        "metadata": { "name": format!("r{index}"), "namespace": "shop", "generation": revision + 1 },
        "spec": { "parentRefs": [{ "name": "web" }], "hostnames": [format!("h{index}.example.com")], "rules": [
            { "matches": [{ "path": { "type": "PathPrefix", "value": "/api" } }],
              "filters": [{ "type": "RequestHeaderModifier",
                  "requestHeaderModifier": { "set": [{ "name": "x-route", "value": revision.to_string() }] } }],
              "backendRefs": [{ "name": service, "port": 80 }] },
            { "matches": [{ "path": { "type": "Exact", "value": "/health" } }],
              "backendRefs": [{ "name": service, "port": 80, "weight": 9 }, { "name": "s0", "port": 80, "weight": 1 }] },
        ] } })
}
