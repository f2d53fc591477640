//! An edit of a class reaches a few load balancers at a time, and a Gateway's own edit waits for none.

use std::time::Duration;

use postern_controller_support::Cluster;
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::{CONTROLLER, Running, start};

/// The first letter of each is its namespace.
const GATEWAYS: [&str; 6] = ["a1", "a2", "a3", "a4", "b1", "c1"];
const TURN: Duration = Duration::from_secs(120);
const MOMENT: Duration = Duration::from_secs(15);

fn put_parameters(cluster: &Cluster, namespace: &str, name: &str, spec: &Value) {
    cluster.put_object(json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters",
        "metadata": { "namespace": namespace, "name": name }, "spec": spec }));
}

async fn edit_class(cluster: &Cluster, spec: Value) {
    put_parameters(cluster, "platform", "class", &spec);
    sleep(MOMENT).await;
}

fn annotated() -> Value {
    json!({ "service": { "annotations": { "example.com/scheme": "new" } } })
}

fn service(cluster: &Cluster, gateway: &str) -> Value {
    cluster.get("services", &gateway[..1], &format!("{gateway}-postern"))
}

/// Returns the Gateways whose Services have the annotation.
fn changed(cluster: &Cluster) -> Vec<&'static str> {
    let has_it =
        |gateway: &&str| service(cluster, gateway)["metadata"]["annotations"]["example.com/scheme"] == "new";
    GATEWAYS.into_iter().filter(has_it).collect()
}

fn annotate_gateway(cluster: &Cluster, name: &str) {
    cluster.change("gateways", &name[..1], name, |gateway| {
        gateway["spec"]["infrastructure"]["annotations"] = json!({ "example.com/team": "own" });
    });
}

/// Runs all Gateways, with two turns. No load balancer ever reports anything.
async fn fleet(class: Value) -> (Cluster, Running) {
    let cluster = Cluster::default();
    let (api, kind) =
        ("apiVersion: gateway.networking.k8s.io/v1", "group: postern.dev, kind: PosternParameters");
    put_parameters(&cluster, "platform", "class", &class);
    cluster.put(&format!(
        "{api}\nkind: GatewayClass\nmetadata: {{name: postern}}\n\
         spec: {{controllerName: {CONTROLLER}, parametersRef: {{{kind}, name: class, namespace: platform}}}}"
    ));
    for name in GATEWAYS {
        let namespace = &name[..1];
        put_parameters(&cluster, namespace, name, &json!({}));
        cluster.put(&format!(
            "{api}\nkind: Gateway\nmetadata: {{name: {name}, namespace: {namespace}}}\n\
             spec: {{gatewayClassName: postern, listeners: [{{name: http, port: 80, protocol: HTTP}}], \
             allowedListeners: {{namespaces: {{from: Same}}}}, infrastructure: {{parametersRef: {{{kind}, name: {name}}}}}}}"
        ));
    }
    let running = start(&cluster);
    sleep(MOMENT).await;
    (cluster, running)
}

#[tokio::test(start_paused = true)]
async fn edit_of_a_class_changes_a_few_load_balancers_at_a_time() {
    let (cluster, running) = fleet(json!({})).await;
    // Earlier edits that have left the Services as they were give no right to go first.
    put_parameters(&cluster, "a", "a4", &json!({ "telemetry": { "logLevel": "Debug" } }));
    cluster.change("gateways", "a", "a3", |it| it["spec"]["listeners"][0]["hostname"] = "a.test".into());
    sleep(MOMENT).await;
    cluster.written();
    edit_class(&cluster, annotated()).await;
    assert_eq!(changed(&cluster), ["a1", "b1"]);
    assert!(running.telemetry.text().contains("postern_waiting_rollouts 4"));
    sleep(TURN).await;
    assert_eq!(changed(&cluster), ["a1", "a2", "b1", "c1"]);
    sleep(TURN).await;
    assert_eq!(changed(&cluster), GATEWAYS);
    assert!(running.telemetry.text().contains("postern_waiting_rollouts 0"));
    assert_eq!(cluster.written().iter().filter(|write| write.contains(" services/")).count(), GATEWAYS.len());
}

#[tokio::test(start_paused = true)]
async fn reverted_edit_is_taken_back_at_once_and_reaches_no_other_load_balancer() {
    let (cluster, _running) = fleet(json!({})).await;
    let untouched = service(&cluster, "c1");
    edit_class(&cluster, annotated()).await;
    edit_class(&cluster, json!({})).await;
    assert!(changed(&cluster).is_empty());
    sleep(3 * TURN).await;
    assert_eq!(service(&cluster, "c1"), untouched);
}

#[tokio::test(start_paused = true)]
async fn own_edit_does_not_wait_and_brings_that_of_the_class_along() {
    let (cluster, _running) = fleet(json!({})).await;
    edit_class(&cluster, annotated()).await;
    annotate_gateway(&cluster, "a2");
    put_parameters(&cluster, "a", "a3", &json!({ "service": { "externalTrafficPolicy": "Local" } }));
    cluster.put(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: ListenerSet\nmetadata: {name: more, namespace: a}\n\
         spec: {parentRef: {name: a4}, listeners: [{name: more, port: 81, protocol: HTTP}]}",
    );
    sleep(MOMENT).await;
    assert_eq!(changed(&cluster), GATEWAYS[..5]);
    cluster.remove("services", "c", "c1-postern");
    sleep(MOMENT).await;
    assert_eq!(changed(&cluster), GATEWAYS, "a deleted Service comes back");
}

#[tokio::test(start_paused = true)]
async fn new_leader_tells_edits_of_the_class_from_those_of_a_gateway() {
    let (cluster, running) = fleet(json!({})).await;
    drop(running);
    edit_class(&cluster, annotated()).await;
    annotate_gateway(&cluster, "a4");
    let _running = start(&cluster);
    sleep(MOMENT).await;
    assert_eq!(changed(&cluster), ["a1", "a4", "b1"]);
}

#[tokio::test(start_paused = true)]
async fn namespace_whose_writes_hang_stops_no_other() {
    let (cluster, _running) = fleet(json!({})).await;
    cluster.hang("a");
    edit_class(&cluster, annotated()).await;
    sleep(TURN).await;
    assert_eq!(changed(&cluster), ["b1", "c1"]);
}

#[tokio::test(start_paused = true)]
async fn source_ranges_and_services_without_a_load_balancer_do_not_wait() {
    for (kind, ranges) in [("LoadBalancer", Some(["192.0.2.0/24"])), ("ClusterIP", None)] {
        let (cluster, _running) = fleet(json!({ "service": { "type": kind } })).await;
        let mut class = annotated();
        class["service"]["type"] = kind.into();
        if let Some(ranges) = ranges {
            class["service"]["loadBalancerSourceRanges"] = json!(ranges);
        }
        edit_class(&cluster, class).await;
        assert_eq!(changed(&cluster), GATEWAYS, "{kind}");
    }
}

#[tokio::test(start_paused = true)]
async fn service_changes_together_with_its_pods() {
    let (cluster, _running) = fleet(json!({})).await;
    let complete = |gateway: &str| {
        cluster.change("deployments", &gateway[..1], &format!("{gateway}-postern"), |it| {
            let all = it["spec"]["replicas"].as_i64().unwrap_or(1);
            it["status"] = json!({ "observedGeneration": it["metadata"]["generation"], "replicas": all,
                "updatedReplicas": all, "availableReplicas": all, "readyReplicas": all });
        });
    };
    GATEWAYS.into_iter().for_each(complete);
    sleep(MOMENT).await;
    let mut class = annotated();
    class["pod"] = json!({ "labels": { "tier": "edge" } });
    edit_class(&cluster, class).await;
    assert_eq!(changed(&cluster), ["a1", "b1"]);
    complete("b1");
    sleep(MOMENT).await;
    assert_eq!(changed(&cluster), ["a1", "b1", "c1"]);
    sleep(2 * TURN).await;
    assert_eq!(
        changed(&cluster),
        ["a1", "b1", "c1"],
        "a Service that expects the PROXY protocol needs pods that do"
    );
    for _ in GATEWAYS {
        changed(&cluster).into_iter().for_each(complete);
        sleep(MOMENT).await;
    }
    assert_eq!(changed(&cluster), GATEWAYS);
}
