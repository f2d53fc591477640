//! IP families, zones, cluster IPs and ServiceImports in files: what the commands say of them, and where `serve` sends requests.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;

use postern_dataplane_support::blocking::Backend;
use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::fixtures;
use postern_support::server::Server;
use postern_support::transcript::{run, transcript};
use serde_json::{Value, json};

fn fixture() -> String {
    fs::read_to_string(fixtures().join("backends.yaml")).expect("readable")
}

fn with_cluster_ips() -> String {
    fixture().replace("zones: FollowHints", "sendTo: ClusterIP")
}

fn check(name: &str, line: &str, input: &str) {
    insta::assert_snapshot!(name, transcript(line, &run(line, input)));
}

#[test]
fn route_diff_and_lint_know_how_backends_are_reached() {
    check("route-zones", "route -f backends.yaml GET http://a.test/", "");
    check("route-zones-json", "route -f backends.yaml GET http://a.test/ -o json", "");
    check("route-cluster-ip", "route -f - GET http://a.test/", &with_cluster_ips());
    check("lint-cluster-ip", "lint -f -", &with_cluster_ips());
    check("diff-cluster-ip", "diff backends.yaml -", &with_cluster_ips());
}

#[test]
fn table_and_lint_name_tls_without_a_ca() {
    let manifests = format!(
        "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: web}}
spec: {{gatewayClassName: postern, listeners: [{{name: http, port: 80, protocol: HTTP}}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {{name: nas}}
spec: {{parentRefs: [{{name: web}}], rules: [{{backendRefs: [{{name: nas, port: 443}}, {{name: nas, port: 8443}}]}}]}}
---
{{apiVersion: v1, kind: Service, metadata: {{name: nas}}, spec: {{ports: [{{name: web, port: 443}}, {{name: admin, port: 8443}}]}}}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {{name: web}}
spec: {{targetRefs: [{{group: '', kind: Service, name: nas}}], tls: {{verify: None}}}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {{name: admin}}
spec: {{targetRefs: [{{group: '', kind: Service, name: nas, sectionName: admin}}], tls: {{verify: Pinned, fingerprints: [{}]}}}}
",
        "ab".repeat(32)
    );
    check("lint-unverified-tls", "lint -f -", &manifests);
    check("table-unverified-tls", "table -f -", &manifests);
}

/// Starts a backend that responds with its name in the header `x-name`.
fn backend(name: &'static str, address: &str) -> SocketAddr {
    Backend::responding(address, move |_| format!("200 OK\r\nX-Name: {name}")).address()
}

fn object(api_version: &str, kind: &str, spec: Value) -> Value {
    json!({ "apiVersion": api_version, "kind": kind, "metadata": { "name": "app" }, "spec": spec })
}

/// Returns an EndpointSlice of the Service `app` with one endpoint, which is hinted for a zone.
fn slice(address: SocketAddr, zone: &str) -> Value {
    json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
        "metadata": { "name": format!("app-{zone}"), "labels": { "kubernetes.io/service-name": "app" } },
        "addressType": if address.is_ipv4() { "IPv4" } else { "IPv6" }, "ports": [{ "port": address.port() }],
        "endpoints": [{ "addresses": [address.ip()], "hints": { "forZones": [{ "name": zone }] } }] })
}

/// Serves a Gateway with these `backends` parameters, whose route leads to the first of the objects. Returns who gets its requests.
fn reached(name: &str, backends: Value, objects: &[Value], flags: &[&str]) -> Vec<String> {
    const GATEWAY_API: &str = "gateway.networking.k8s.io/v1";
    let group = objects[0]["apiVersion"].as_str().and_then(|it| it.split_once('/')).unwrap_or_default().0;
    let reference = json!({ "group": group, "kind": objects[0]["kind"], "name": "app", "port": objects[0]["spec"]["ports"][0]["port"] });
    let gateway = json!({ "gatewayClassName": "postern", "listeners": [{ "name": "http", "port": 80, "protocol": "HTTP" }],
        "infrastructure": { "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "app" } } });
    let route = json!({ "parentRefs": [{ "name": "app" }], "rules": [{ "backendRefs": [reference] }] });
    let own = [
        object(GATEWAY_API, "Gateway", gateway),
        object(GATEWAY_API, "HTTPRoute", route),
        object("postern.dev/v1alpha1", "PosternParameters", json!({ "backends": backends })),
    ];
    let folder = Folder::with_shop(name);
    fs::write(folder.file(), own.iter().chain(objects).map(|it| format!("---\n{it}\n")).collect::<String>())
        .expect("writable");
    let mut server = Server::start_in(&folder.0, ["-f", ".", "--bind", "80=127.0.0.1:0"].iter().chain(flags));
    let web = server.listener("default/app http");
    let names = (0..40).map(|_| get(web, "a.test", "/", &[]).header("x-name").to_owned());
    Vec::from_iter(names.collect::<BTreeSet<_>>())
}

#[test]
fn serve_reaches_a_dual_stack_service_by_its_first_family() {
    let slices = [slice(backend("IPv4", "127.0.0.1:0"), "a"), slice(backend("IPv6", "[::1]:0"), "b")];
    for families in [["IPv4", "IPv6"], ["IPv6", "IPv4"]] {
        let service = object("v1", "Service", json!({ "ipFamilies": families, "ports": [{ "port": 80 }] }));
        assert_eq!(reached("dual-stack", json!({}), &[&[service], &slices[..]].concat(), &[]), families[..1]);
    }
}

#[test]
fn serve_follows_hints_for_the_zone_that_it_is_given() {
    let service = object("v1", "Service", json!({ "ports": [{ "port": 80 }] }));
    let objects = [service, slice(backend("a", "127.0.0.1:0"), "a"), slice(backend("b", "127.0.0.1:0"), "b")];
    let follow = json!({ "zones": "FollowHints" });
    assert_eq!(reached("zones", follow.clone(), &objects, &["--zone", "b"]), ["b"]);
    assert_eq!(reached("zones", follow, &objects, &[]), ["a", "b"]);
    assert_eq!(reached("zones", json!({}), &objects, &["--zone", "b"]), ["a", "b"]);
}

#[test]
fn serve_sends_to_cluster_ips_unless_the_backend_flag_replaces_them() {
    let (virtual_ip, other) = (backend("virtual", "127.0.0.1:0"), backend("flag", "127.0.0.1:0"));
    let ports = json!([{ "port": virtual_ip.port() }]);
    let service = object("v1", "Service", json!({ "clusterIP": "127.0.0.1", "ports": ports }));
    let spec = json!({ "type": "ClusterSetIP", "ips": ["127.0.0.1"], "ports": ports });
    let import = object("multicluster.x-k8s.io/v1alpha1", "ServiceImport", spec);
    for (object, prefix) in [(service, ""), (import, "ServiceImport/")] {
        let (objects, send_to) = ([object], json!({ "sendTo": "ClusterIP" }));
        assert_eq!(reached("cluster-ip", send_to.clone(), &objects, &[]), ["virtual"]);
        let flag = format!("{prefix}default/app=http://{other}");
        assert_eq!(reached("cluster-ip", send_to, &objects, &["--backend", &flag]), ["flag"]);
    }
}
