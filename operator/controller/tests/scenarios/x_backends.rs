//! XBackends that select pods: the Service of each is made while a route needs it, and only if its name is free.

use std::time::Duration;

use postern_config::ObjectKey;
use postern_controller_support::Cluster;
use postern_translate::kinds::Kind;
use postern_translate::workload::pod_selector_name;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::{CONTROLLER, Running, SHOP, condition, gateway_is, shop, start};

const X_BACKEND: &str = "
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: pods, namespace: shop}
spec: {type: EndpointSelector, endpointSelector: {matchLabels: {app: web}}, port: {number: 8080}}
";

/// Lets the route `shop/app` refer to the XBackend, or to a Service.
fn refer(cluster: &Cluster, to_x_backend: bool) {
    let reference = match to_x_backend {
        true => json!({ "group": "gateway.networking.x-k8s.io", "kind": "XBackend", "name": "pods" }),
        false => json!({ "name": "app", "port": 80 }),
    };
    cluster.change("httproutes", "shop", "app", |it| {
        it["spec"]["rules"] = json!([{ "backendRefs": [reference] }]);
    });
}

fn name() -> String {
    pod_selector_name(CONTROLLER, Kind::XBackend, &ObjectKey::new("shop", "pods")).name.clone()
}

fn service(cluster: &Cluster) -> Value {
    cluster.get("services", "shop", &name())
}

/// Returns the condition `Accepted` of the XBackend as `STATUS/REASON`.
fn accepted(cluster: &Cluster) -> String {
    let status = &cluster.get("xbackends", "shop", "pods")["status"];
    condition(&status["ancestors"][0]["conditions"], "Accepted")
}

fn is_made(cluster: &Cluster) -> bool {
    let uid = &cluster.get("xbackends", "shop", "pods")["metadata"]["uid"];
    service(cluster)["metadata"]["ownerReferences"][0]["uid"] == *uid
        && service(cluster)["spec"]["selector"] == json!({ "app": "web" })
}

async fn shop_with_pods() -> (Cluster, Running) {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    cluster.put(X_BACKEND);
    refer(&cluster, true);
    let running = start(&cluster);
    running.until("the Service is made", is_made).await;
    running.at_rest().await;
    (cluster, running)
}

#[tokio::test]
async fn pods_are_followed_by_a_service_that_is_restored() {
    let (cluster, running) = shop_with_pods().await;
    assert_eq!(accepted(&cluster), "True/Accepted");
    cluster.put(&format!(
        "{{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, ports: [{{port: 8080}}],
           metadata: {{name: pods-1, namespace: shop, labels: {{kubernetes.io/service-name: {}}}}},
           endpoints: [{{addresses: [10.0.0.1]}}]}}",
        name()
    ));
    let endpoints = |running: &Running| {
        let state = running.desired.borrow().clone().expect("a state");
        let plan = state.translation.plans.values().next().expect("the Gateway");
        plan.config.backends.values().flat_map(|backend| backend.endpoints.clone()).collect::<Vec<_>>()
    };
    running.until("the pod is an endpoint", |_| endpoints(&running).len() == 1).await;

    cluster.change("services", "shop", &name(), |it| it["spec"]["selector"] = json!({ "app": "other" }));
    running.until("its selector is put back", is_made).await;
    cluster.remove("services", "shop", &name());
    running.until("it is made again", is_made).await;
    assert_eq!(accepted(&cluster), "True/Accepted");
}

#[tokio::test]
async fn service_of_an_x_backend_goes_when_no_route_needs_it() {
    let (cluster, running) = shop_with_pods().await;
    let is_gone = |it: &Cluster| service(it).is_null();
    refer(&cluster, false);
    running.until("no route refers to the XBackend", is_gone).await;
    refer(&cluster, true);
    running.until("one does again", is_made).await;
    running.at_rest().await;
    cluster.change("xbackends", "shop", "pods", |it| {
        it["spec"] = json!({ "type": "ExternalHostname", "externalHostname": { "hostname": "api.example.com" },
            "port": { "number": 443 } });
    });
    running.until("it is an external host", is_gone).await;
    cluster.put(X_BACKEND);
    running.until("it selects pods again", is_made).await;
    running.at_rest().await;
    // Another XBackend of the same name is not its owner.
    cluster.remove("xbackends", "shop", "pods");
    cluster.put(X_BACKEND);
    running.until("the new XBackend has its own", is_made).await;
    running.at_rest().await;
    cluster.remove("xbackends", "shop", "pods");
    running.until("the XBackend is gone", is_gone).await;
}

#[tokio::test(start_paused = true)]
async fn service_of_an_x_backend_is_made_at_once_however_often_routes_change() {
    let (cluster, running) = shop_with_pods().await;
    for round in 0..10 {
        refer(&cluster, false);
        running.until("no route refers to the XBackend", |it| service(it).is_null()).await;
        refer(&cluster, true);
        // By the clock of the test, which stands still while anybody works.
        let began = Instant::now();
        running.until("one does again", is_made).await;
        assert!(began.elapsed() < Duration::from_secs(3), "{:?} in round {round}", began.elapsed());
    }
}

#[tokio::test(start_paused = true)]
async fn missing_gateway_kind_keeps_the_service_of_an_x_backend() {
    let (cluster, running) = shop_with_pods().await;
    cluster.uninstall("gateways", true);
    sleep(Duration::from_secs(60)).await;
    running.at_rest().await;
    assert!(is_made(&cluster));
}

#[tokio::test]
async fn service_of_somebody_else_is_not_adopted_by_an_x_backend() {
    let cluster = Cluster::default();
    let foreign = format!(
        "{{apiVersion: v1, kind: Service, metadata: {{name: {}, namespace: shop}}, spec: {{ports: [{{port: 80}}]}}}}",
        name()
    );
    [SHOP, X_BACKEND, &foreign].into_iter().for_each(|yaml| cluster.put(yaml));
    refer(&cluster, true);
    let before = service(&cluster);
    let running = start(&cluster);
    running.until("the XBackend says so", |it| accepted(it) == "False/Invalid").await;
    running.at_rest().await;
    assert_eq!(service(&cluster), before);
    // Nor does our label make it ours.
    cluster.change("services", "shop", &name(), |it| {
        it["metadata"]["labels"] = json!({ "app.kubernetes.io/managed-by": "postern" });
    });
    let before = service(&cluster);
    running.at_rest().await;
    assert_eq!((service(&cluster), accepted(&cluster).as_str()), (before, "False/Invalid"));
    cluster.remove("services", "shop", &name());
    running.until("the name is free", is_made).await;
    running.until("it is accepted", |it| accepted(it) == "True/Accepted").await;
}

#[tokio::test]
async fn service_that_the_api_server_refuses_is_in_the_status_of_the_x_backend_alone() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.deny(Some("services"));
    cluster.put(X_BACKEND);
    refer(&cluster, true);
    running.until("the XBackend says so", |it| accepted(it) == "False/Invalid").await;
    let status = cluster.get("xbackends", "shop", "pods")["status"].to_string();
    assert!(
        status.contains("exceeded quota") && !gateway_is(&cluster, "Programmed", "False/Invalid"),
        "{status}"
    );
    cluster.deny(None);
    running.until("it is tried again", is_made).await;
    running.until("it is accepted", |it| accepted(it) == "True/Accepted").await;
}
