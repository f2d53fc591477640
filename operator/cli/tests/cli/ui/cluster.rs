//! `postern ui --cluster` with an API server that has fixed objects.

use std::sync::atomic::{AtomicBool, Ordering};

use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::eventually;
use postern_support::transcript::run;
use serde_json::{Value, json};

use super::{Page, rules};
use crate::cluster::Cluster;

/// Starts a cluster whose Gateway has a pod with one request in its log, and its page.
fn start(name: &str, arguments: &str, permits: fn(&str) -> bool) -> (Cluster, Page) {
    let log = json!({
        "time": "2025-11-29T00:00:00.123Z", "http.request.method": "GET", "url.scheme": "http", "url.path": "/logged",
        "server.address": "app.shop.test", "server.port": 80, "http.response.status_code": 200, "client.address": "192.0.2.9",
        "route": "HTTPRoute/shop/app", "rule": 0, "duration": 0.003,
    });
    let labels =
        json!({ "app.kubernetes.io/managed-by": "postern", "gateway.networking.k8s.io/gateway-name": "web" });
    let pod = json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": { "name": "web-1", "namespace": "shop", "labels": labels, "annotations": { "log": log.to_string() } },
        "spec": { "containers": [{ "name": "postern", "ports": [{ "name": "admin", "containerPort": 15021 }] }] },
        "status": { "phase": "Running" },
    });
    let cluster = Cluster::start(name, &format!("{}\n---\n{pod}\n", changed("cluster.yaml", &[])), permits);
    let page = Page::start(&format!("--cluster --kubeconfig {} {arguments}", cluster.kubeconfig.display()));
    (cluster, page)
}

fn traffic(page: &Page) -> Value {
    let rule = json!({ "gateway": "shop/web", "route": "HTTPRoute/shop/app", "rule": 0 });
    page.ask("traffic", &json!({ "charts": { "rule": rule }, "selected": rule }))
}

#[test]
fn cluster_is_explained_as_by_route_and_no_secret_is_requested() {
    static ASKED_FOR_SECRETS: AtomicBool = AtomicBool::new(false);
    let (cluster, page) = start("ui-cluster", "", |path| {
        ASKED_FOR_SECRETS.fetch_or(path.contains("secrets"), Ordering::Relaxed);
        true
    });
    assert!(rules(&page.get("topology")).iter().any(|rule| rule["route"] == "HTTPRoute/shop/app"));
    assert!(page.get("lint")["problems"].is_array());
    let line = format!(
        "route --cluster --kubeconfig {} http://app.shop.test/ -o json",
        cluster.kubeconfig.display()
    );
    let expected: Value = serde_json::from_slice(&run(&line, "").stdout).expect("JSON");
    assert_eq!(page.ask("route", &json!({ "url": "http://app.shop.test/" }))["now"]["explained"], expected);
    let found = eventually("the log is read", || traffic(&page), |it| it["requests"][0]["path"] == "/logged");
    assert_eq!((&found["notices"], &found["logFailure"]), (&json!([]), &Value::Null));
    assert!(!ASKED_FOR_SECRETS.load(Ordering::Relaxed));
}

#[test]
fn missing_permissions_are_named() {
    let (_cluster, page) = start("ui-forbidden", "", |path| {
        !["/log", "/metrics", "endpointslices"].iter().any(|it| path.ends_with(it))
    });
    let topology = page.get("topology");
    assert_eq!(topology["isPartial"], true);
    let notices = topology["notices"].to_string();
    assert!(notices.contains("you lack permission") && notices.contains("EndpointSlice"), "{notices}");
    let is_complete = |it: &Value| it["notices"][0].is_object() && it["logFailure"].is_object();
    let found = eventually("both failures are known", || traffic(&page), is_complete);
    let fact = "traffic is missing: you lack permission to get `pods/proxy` in namespace shop";
    assert_eq!(found["notices"][0]["fact"], fact);
    assert_eq!(
        found["logFailure"]["hint"],
        "ask your administrator for the RBAC permission `get` on `pods/log`"
    );

    let (_cluster, page) = start("ui-no-pods", "", |path| !path.ends_with("/pods"));
    let fact = "traffic is missing: you lack permission to list `pods` in namespace shop";
    eventually("the failure is known", || traffic(&page), |it| it["notices"][0]["fact"] == fact);
}

#[test]
fn last_model_stays_while_the_api_server_is_gone() {
    let (cluster, page) = start("ui-gone", "", |_| true);
    drop(cluster);
    let state = page.ask("state", &json!({ "version": 1 }));
    assert!(state["failure"]["fact"].as_str().is_some_and(|it| it.contains("from the cluster")), "{state}");
    assert!(!rules(&page.get("topology")).is_empty());
}

#[test]
fn manifests_are_compared_with_the_cluster_as_by_diff() {
    let route = |path: &str| {
        format!(
            "{{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {{name: added}},
              spec: {{parentRefs: [{{name: web}}], hostnames: [app.shop.test],
                rules: [{{matches: [{{path: {{value: {path}}}}}]}}]}}}}"
        )
    };
    let folder = Folder::with("ui-apply", &[("route.yaml", &route("/first"))]);
    let files = format!("-f {}", folder.0.display());
    let (cluster, page) = start("ui-apply", &files, |_| true);
    assert_eq!(page.ask("state", &json!({ "version": 0 }))["hasTraffic"], false);
    for path in ["/first", "/second"] {
        folder.write("route.yaml", route(path));
        let line = format!("diff --cluster --kubeconfig {} {files} -o json", cluster.kubeconfig.display());
        let expected: Value = serde_json::from_slice(&run(&line, "").stdout).expect("JSON");
        assert!(expected.to_string().contains(path), "{expected}");
        eventually(
            "the page has the difference",
            || page.get("diff")["gateways"].take(),
            |found| *found == expected,
        );
    }
}
