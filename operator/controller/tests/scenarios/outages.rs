//! Kinds that are missing, objects that are malformed, and an API server that is down.

use std::time::Duration;

use http::StatusCode;
use postern_controller_support::Cluster;
use serde_json::json;
use tokio::time::sleep;

use super::{Running, SHOP, condition, parents, shop, start};

#[tokio::test]
async fn missing_kind_stops_no_other() {
    let cluster = Cluster::default();
    cluster.uninstall("grpcroutes", true);
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
}

#[tokio::test(start_paused = true)]
async fn discovery_follows_kinds_that_are_installed_and_removed() {
    let cluster = Cluster::default();
    cluster.uninstall("grpcroutes", true);
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    cluster.uninstall("grpcroutes", false);
    cluster.put(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: GRPCRoute\nmetadata: {name: api, namespace: shop}\n\
         spec: {parentRefs: [{name: web}], rules: [{}]}",
    );
    let attached = |wanted: i64| {
        move |it: &Cluster| {
            it.get("gateways", "shop", "web")["status"]["listeners"][0]["attachedRoutes"] == wanted
        }
    };
    sleep(Duration::from_secs(25)).await;
    running.until("it is attached", attached(2)).await;
    cluster.uninstall("grpcroutes", true);
    sleep(Duration::from_secs(25)).await;
    running.until("it is detached", attached(1)).await;
}

/// Returns whether a kind is counted among those that may not be read.
fn is_forbidden(running: &Running, kind: &str) -> bool {
    running.telemetry.text().contains(&format!("postern_forbidden_kinds{{kind=\"{kind}\"}} 1"))
}

/// Changes the port of the Gateway, and waits until its Service has the new one.
async fn follows_the_gateway(cluster: &Cluster, running: &Running) {
    cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 8080.into());
    running
        .until("the Service follows", |it| {
            it.get("services", "shop", "web-postern")["spec"]["ports"][0]["port"] == 8080
        })
        .await;
}

#[tokio::test(start_paused = true)]
async fn optional_kind_that_may_not_be_read_stops_no_other() {
    let cluster = Cluster::default();
    cluster.forbid("xbackends", true);
    cluster.put(SHOP);
    cluster.put(
        "apiVersion: gateway.networking.x-k8s.io/v1alpha1\nkind: XBackend\nmetadata: {name: api, namespace: shop}\n\
         spec: {type: ExternalHostname, port: {number: 80}, externalHostname: {hostname: api.test}}",
    );
    cluster.change("httproutes", "shop", "app", |it| {
        let backend = json!({ "group": "gateway.networking.x-k8s.io", "kind": "XBackend", "name": "api" });
        it["spec"]["rules"] = json!([{ "backendRefs": [backend] }]);
    });
    let running = start(&cluster);
    let resolved = |wanted: &'static str| {
        move |it: &Cluster| {
            parents(it).first().is_some_and(|it| condition(&it["conditions"], "ResolvedRefs") == wanted)
        }
    };
    running.until("the route is refused", resolved("False/BackendNotFound")).await;
    assert!(is_forbidden(&running, "XBackend"));
    cluster.forbid("xbackends", false);
    running.until("the XBackend is found", resolved("True/ResolvedRefs")).await;
    assert!(!is_forbidden(&running, "XBackend"));
}

#[tokio::test(start_paused = true)]
async fn nothing_is_served_without_the_policies_that_keep_it_from_cleartext() {
    let cluster = Cluster::default();
    cluster.forbid("backendtlspolicies", true);
    cluster.put(SHOP);
    let running = start(&cluster);
    sleep(Duration::from_secs(60)).await;
    assert!(running.desired.borrow().is_none() && is_forbidden(&running, "BackendTLSPolicy"));
    cluster.forbid("backendtlspolicies", false);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
}

#[tokio::test(start_paused = true)]
async fn kind_that_is_installed_later_and_may_not_be_read_stops_no_other() {
    let cluster = Cluster::default();
    cluster.uninstall("grpcroutes", true);
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    cluster.forbid("grpcroutes", true);
    cluster.uninstall("grpcroutes", false);
    sleep(Duration::from_secs(60)).await;
    assert!(is_forbidden(&running, "GRPCRoute"));
    follows_the_gateway(&cluster, &running).await;
}

#[tokio::test(start_paused = true)]
async fn optional_kind_that_cannot_be_listed_stops_no_other() {
    let cluster = Cluster::default();
    cluster.hide("posternparameters", Some(StatusCode::INTERNAL_SERVER_ERROR));
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    let unread = || running.desired.borrow().as_ref().is_some_and(|it| !it.cluster.failing_kinds.is_empty());
    assert!(unread());
    cluster.hide("posternparameters", None);
    running.until("it is listed", |_| !unread()).await;
}

#[tokio::test(start_paused = true)]
async fn nothing_is_served_while_the_list_of_backend_policies_fails() {
    let cluster = Cluster::default();
    cluster.hide("backendpolicies", Some(StatusCode::INTERNAL_SERVER_ERROR));
    cluster.put(SHOP);
    let running = start(&cluster);
    sleep(Duration::from_secs(60)).await;
    assert!(running.desired.borrow().is_none());
    cluster.hide("backendpolicies", None);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
}

#[tokio::test(start_paused = true)]
async fn kind_that_is_installed_later_and_cannot_be_listed_stops_no_other() {
    let cluster = Cluster::default();
    cluster.uninstall("grpcroutes", true);
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    cluster.hide("grpcroutes", Some(StatusCode::INTERNAL_SERVER_ERROR));
    cluster.uninstall("grpcroutes", false);
    sleep(Duration::from_secs(60)).await;
    follows_the_gateway(&cluster, &running).await;
}

#[tokio::test(start_paused = true)]
async fn outage_at_the_start_leaves_out_no_kind() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    let hide = |error| ["httproutes", "posternparameters"].map(|plural| cluster.hide(plural, error));
    hide(Some(StatusCode::INTERNAL_SERVER_ERROR));
    let running = start(&cluster);
    sleep(Duration::from_secs(60)).await;
    hide(None);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    let desired = running.desired.borrow().clone().expect("a translation");
    assert!(desired.cluster.failing_kinds.is_empty(), "{:?}", desired.cluster.failing_kinds);
}

#[tokio::test(start_paused = true)]
async fn kind_that_may_not_be_read_any_more_is_served_as_it_was() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.forbid("httproutes", true);
    sleep(Duration::from_secs(60)).await;
    assert!(is_forbidden(&running, "HTTPRoute"));
    let service = |cluster: &Cluster| cluster.get("services", "shop", "web-postern");
    cluster.change("gateways", "shop", "web", |it| {
        it["spec"]["infrastructure"]["labels"]["team"] = "shop".into()
    });
    running.until("the Service follows", |it| service(it)["metadata"]["labels"]["team"] == "shop").await;
    assert_eq!(cluster.get("gateways", "shop", "web")["status"]["listeners"][0]["attachedRoutes"], 1);

    // A new port could expose a route that has been deleted meanwhile.
    cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 8080.into());
    sleep(Duration::from_secs(10)).await;
    assert_eq!(service(&cluster)["spec"]["ports"][0]["port"], 80);
    cluster.forbid("httproutes", false);
    follows_the_gateway(&cluster, &running).await;
}

#[tokio::test]
async fn malformed_object_stops_no_other() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    cluster.put("apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: odd, namespace: shop}\nspec: {rules: 7}");
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
}

#[tokio::test]
async fn reference_to_a_malformed_object_says_that_it_is_invalid_until_it_is_deleted() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    cluster.put(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: odd, namespace: shop}\n\
         spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: odd, port: 80}]}]}",
    );
    cluster.put("apiVersion: v1\nkind: Service\nmetadata: {name: odd, namespace: shop}\nspec: {ports: 7}");
    let running = start(&cluster);
    let says =
        |it: &Cluster, text: &str| it.get("httproutes", "shop", "odd")["status"].to_string().contains(text);
    running
        .until("the Service is invalid", |it| says(it, "`shop/odd` is invalid: it cannot be parsed"))
        .await;
    cluster.remove("services", "shop", "odd");
    running.until("the Service is missing", |it| says(it, "`shop/odd` does not exist")).await;
}

#[tokio::test(start_paused = true)]
async fn api_server_outage_loses_no_change() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.down(true);
    cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 8080.into());
    cluster.remove("httproutes", "shop", "app");
    sleep(Duration::from_secs(60)).await;
    assert_eq!(cluster.written(), Vec::<String>::new());
    cluster.down(false);
    sleep(Duration::from_secs(60)).await;
    running
        .until("the Service follows", |it| {
            it.get("services", "shop", "web-postern")["spec"]["ports"][0]["port"] == 8080
        })
        .await;
    running
        .until("the route is detached", |it| {
            it.get("gateways", "shop", "web")["status"]["listeners"][0]["attachedRoutes"] == 0
        })
        .await;
}
