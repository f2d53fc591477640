//! Clusters of many objects, and a change in each.

use std::error::Error;

use serde_json::{Value, json};

/// The objects of a cluster, and an object of it that changes again and again.
pub struct World {
    /// What there is, and what changes.
    pub name: String,
    /// Returns the objects. All have the Gateway `shop/web`, whose data plane follows.
    pub objects: Box<dyn Fn() -> Box<dyn Iterator<Item = Value>>>,
    /// Returns the object that changes, by its revision.
    pub change: Change,
}

const GROUP: &str = "gateway.networking.k8s.io/v1";
/// The Gateways of the worlds that have many, each with two certificates.
const GATEWAYS: usize = 500;
/// The namespaces of ListenerSets. In a single one, their first statuses would take a minute.
const TEAMS: usize = 13;

/// Returns an object by its revision.
type Change = fn(usize) -> Value;

impl World {
    fn new<I: Iterator<Item = Value> + 'static>(
        name: String,
        objects: impl Fn() -> I + 'static,
        change: Change,
    ) -> Self {
        Self { name, objects: Box::new(move || Box::new(objects())), change }
    }
}

/// Returns all worlds.
pub fn worlds() -> Result<Vec<World>, Box<dyn Error>> {
    let mut worlds = Vec::new();
    let edit: Change = |revision| route(5, revision, "backend-0");
    let changes: [(&str, Change); 4] = [
        ("a route", edit),
        ("an endpoint", |revision| slice("shop", "backend-5", revision)),
        ("an endpoint that no route leads to", |revision| slice("other", "backend", revision)),
        ("a ReferenceGrant that no route needs", grant),
    ];
    for (routes, services) in [(1_000, 1_000), (5_000, 5_000), (40_000, 5_000)] {
        for (what, change) in changes {
            let name = format!("{what} beside {routes} routes and {} endpoints", 10 * services);
            worlds.push(World::new(name, move || shop(routes, services), change));
        }
    }
    let orphans = || shop(10, 1).chain((10..5_010).map(|index| route_of("gone", index)));
    worlds.push(World::new("a route beside 5000 without their Gateway".into(), orphans, edit));
    let paths = || shop(0, 1).chain((0..5_000).map(|index| path_route(index, 0)));
    worlds.push(World::new("a route beside 5000 of its hostname".into(), paths, |it| path_route(5, it)));
    let ingresses = || shop(0, 1).chain([ingress_class()]).chain((0..5_000).map(|index| ingress(index, 0)));
    worlds.push(World::new("an Ingress beside 5000".into(), ingresses, |it| ingress(5, it)));
    let new: Change = |revision| route(100 + revision, 0, "backend-0");
    let port: Change =
        |it| gateway("web-5", &[json!({ "name": "a", "port": 1_000 + it, "protocol": "HTTP" })]);
    for (what, change) in [
        ("a route", edit),
        ("a new route", new),
        ("a port", port),
        ("a Secret that no listener names", secret),
    ] {
        let others = gateways()?;
        let objects = move || shop(10, 1).chain(others.clone());
        worlds.push(World::new(format!("{what} beside {GATEWAYS} Gateways"), objects, change));
    }
    for (what, change) in
        [("a route", edit), ("a ListenerSet", |it| listener_set(5, it)), ("their certificate", certificate)]
    {
        let objects = || shop(10, 1).chain(listener_sets());
        worlds.push(World::new(format!("{what} beside 4992 listeners"), objects, change));
    }
    Ok(worlds)
}

/// A Gateway with as many listeners as a namespace may have, which share a certificate.
fn listener_sets() -> impl Iterator<Item = Value> {
    let mut parent = gateway("large", &[json!({ "name": "http", "port": 80, "protocol": "HTTP" })]);
    parent["spec"]["allowedListeners"] = json!({ "namespaces": { "from": "All" } });
    let teams = (0..TEAMS).map(|team| json!({ "group": "gateway.networking.k8s.io", "kind": "ListenerSet", "namespace": format!("team-{team}") }));
    let grant = json!({ "apiVersion": GROUP, "kind": "ReferenceGrant", "metadata": { "name": "teams", "namespace": "shop" },
        "spec": { "from": Vec::from_iter(teams), "to": [{ "group": "", "kind": "Secret" }] } });
    [parent, grant, certificate(0)].into_iter().chain((0..78).map(|index| listener_set(index, 0)))
}

/// A ListenerSet whose hostnames name its revision.
fn listener_set(index: usize, revision: usize) -> Value {
    let listeners = (0..64).map(|place| {
        json!({ "name": format!("l-{place}"), "port": 443, "protocol": "HTTPS",
            "hostname": format!("{place}-{index}-{revision}.example.com"),
            "tls": { "certificateRefs": [{ "name": "shared", "namespace": "shop" }] } })
    });
    json!({ "apiVersion": GROUP, "kind": "ListenerSet",
        "metadata": { "name": format!("s-{index}"), "namespace": format!("team-{}", index % TEAMS), "generation": revision + 1 },
        "spec": { "parentRef": { "name": "large", "namespace": "shop" }, "listeners": Vec::from_iter(listeners) } })
}

/// Returns a self-signed certificate and its P-256 key, both in PEM.
fn self_signed(host: &str) -> Result<(String, String), rcgen::Error> {
    let key = postern_common::new_key_pair()?;
    let cert = rcgen::CertificateParams::new([host.to_owned()])?.self_signed(&key)?;
    Ok((cert.pem(), key.serialize_pem()))
}

fn certificate(revision: usize) -> Value {
    let (chain, key) = self_signed(&format!("{revision}.example.com")).expect("a certificate");
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "shared", "namespace": "shop" },
        "stringData": { "tls.crt": chain, "tls.key": key } })
}

/// A Gateway with so many routes, which share so many Services.
pub fn shop(routes: usize, services: usize) -> impl Iterator<Item = Value> {
    let listener = json!({ "name": "http", "port": 80, "protocol": "HTTP" });
    let first = [
        json!({ "apiVersion": GROUP, "kind": "GatewayClass", "metadata": { "name": "postern", "generation": 1 },
            "spec": { "controllerName": "postern.dev/gateway-controller" } }),
        gateway("web", &[listener]),
    ];
    let backends = (0..services).flat_map(|index| {
        let name = format!("backend-{index}");
        let service = json!({ "apiVersion": "v1", "kind": "Service",
            "metadata": { "name": name, "namespace": "shop" }, "spec": { "ports": [{ "port": 80 }] } });
        [service, slice("shop", &name, 0)]
    });
    let routes = (0..routes).map(move |index| route(index, 0, &format!("backend-{}", index % services)));
    first.into_iter().chain(backends).chain(routes)
}

/// Many Gateways with a route and two certificates each.
fn gateways() -> Result<Vec<Value>, Box<dyn Error>> {
    let (chain, key) = self_signed("a.example.com")?;
    let mut all = Vec::new();
    for index in 0..GATEWAYS {
        let name = format!("web-{index}");
        let listeners = ["a", "b"].map(|host| {
            let secret = format!("{name}-{host}");
            all.push(json!({ "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
                "metadata": { "name": secret, "namespace": "shop" },
                "stringData": { "tls.crt": chain, "tls.key": key } }));
            json!({ "name": host, "port": 443, "protocol": "HTTPS", "hostname": format!("{host}.example.com"),
                "tls": { "certificateRefs": [{ "name": secret }] } })
        });
        all.push(gateway(&name, &listeners));
        all.push(route_of(&name, 1_000 + index));
    }
    Ok(all)
}

/// A route for all hosts of another Gateway.
fn route_of(gateway: &str, index: usize) -> Value {
    let mut route = route(index, 0, "backend-0");
    route["spec"]["parentRefs"] = json!([{ "name": gateway }]);
    route["spec"]["hostnames"] = json!([]);
    route
}

fn gateway(name: &str, listeners: &[Value]) -> Value {
    json!({ "apiVersion": GROUP, "kind": "Gateway",
        "metadata": { "name": name, "namespace": "shop", "generation": 1 },
        "spec": { "gatewayClassName": "postern", "listeners": listeners } })
}

/// A route whose answers name its revision.
fn route(index: usize, revision: usize, backend: &str) -> Value {
    let set = json!({ "set": [{ "name": "x-revision", "value": revision.to_string() }] });
    json!({ "apiVersion": GROUP, "kind": "HTTPRoute",
        "metadata": { "name": format!("r-{index}"), "namespace": "shop", "generation": revision + 1,
            "creationTimestamp": "2026-01-01T00:00:00Z" },
        "spec": { "parentRefs": [{ "name": "web" }], "hostnames": [format!("r-{index}.example.com")], "rules": [{
            "backendRefs": [{ "name": backend, "port": 80 }],
            "filters": [{ "type": "ResponseHeaderModifier", "responseHeaderModifier": set }] }] } })
}

/// The EndpointSlice of a Service. One of its ten addresses changes with the revision.
fn slice(namespace: &str, service: &str, revision: usize) -> Value {
    let number = service.rsplit('-').next().and_then(|number| number.parse().ok()).unwrap_or(0_usize);
    let hosts = (1..10).chain([10 + revision % 240]);
    let endpoints =
        hosts.map(|host| json!({ "addresses": [format!("10.{}.{}.{host}", number / 256, number % 256)] }));
    json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
        "metadata": { "name": service, "namespace": namespace, "labels": { "kubernetes.io/service-name": service } },
        "addressType": "IPv4", "ports": [{ "port": 8080 }],
        "endpoints": Vec::from_iter(endpoints) })
}

fn grant(revision: usize) -> Value {
    json!({ "apiVersion": GROUP, "kind": "ReferenceGrant",
        "metadata": { "name": "grant", "namespace": "other", "generation": revision + 1 },
        "spec": { "from": [{ "group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "shop" }],
            "to": [{ "group": "", "kind": "Service", "name": format!("s-{revision}") }] } })
}

fn secret(revision: usize) -> Value {
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "password", "namespace": "other" },
        "stringData": { "tls.crt": revision.to_string() } })
}

/// A route with a path of its own, under the hostname of all others.
fn path_route(index: usize, revision: usize) -> Value {
    let mut route = route(index, revision, "backend-0");
    route["spec"]["hostnames"] = json!(["example.com"]);
    route["spec"]["rules"][0]["matches"] = json!([{ "path": { "value": format!("/{index}") } }]);
    route
}

fn ingress_class() -> Value {
    json!({ "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", "metadata": { "name": "postern" },
        "spec": { "controller": "postern.dev/ingress-controller", "parameters": { "apiGroup": "gateway.networking.k8s.io",
            "kind": "Gateway", "name": "web", "namespace": "shop", "scope": "Namespace" } } })
}

/// An Ingress whose path names its revision.
fn ingress(index: usize, revision: usize) -> Value {
    let backend = json!({ "service": { "name": "backend-0", "port": { "number": 80 } } });
    json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
        "metadata": { "name": format!("i-{index}"), "namespace": "shop", "generation": revision + 1 },
        "spec": { "ingressClassName": "postern", "rules": [{ "host": format!("i-{index}.example.com"),
            "http": { "paths": [{ "path": format!("/{revision}"), "pathType": "Prefix", "backend": backend }] } }] } })
}
