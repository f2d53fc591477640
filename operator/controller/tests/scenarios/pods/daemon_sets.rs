//! DaemonSets: their nodes are the Gateway's addresses, they replace Deployments without a gap, and their upgrades are paced.

use postern_config::ObjectKey;
use postern_controller::Acknowledged;
use postern_controller_support::Cluster;
use serde_json::{Value, json};

use super::{put_class, says};
use crate::{Running, SHOP, gateway_is, has_workload, start, start_release};

const NAME: &str = "web-postern";

async fn shop_on_nodes() -> (Cluster, Running) {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    put_class(&cluster, &json!({ "daemonSet": {} }));
    let running = start(&cluster);
    running.until("it has a DaemonSet", |it| has(it, "daemonsets")).await;
    (cluster, running)
}

fn has(cluster: &Cluster, plural: &str) -> bool {
    !cluster.get(plural, "shop", NAME).is_null()
}

/// Sets the status of a DaemonSet whose pods are up to date.
fn set_nodes(cluster: &Cluster, name: &str, desired: u32, ready: u32) {
    cluster.change("daemonsets", "shop", name, |it| {
        it["status"] = json!({
            "observedGeneration": it["metadata"]["generation"], "desiredNumberScheduled": desired,
            "updatedNumberScheduled": desired, "numberReady": ready, "numberAvailable": ready,
        });
    });
}

fn put_pod(cluster: &Cluster, name: &str, status: &Value) {
    let uid = cluster.get("daemonsets", "shop", NAME)["metadata"]["uid"].take();
    let owner = json!({ "apiVersion": "apps/v1", "kind": "DaemonSet", "name": NAME, "uid": uid });
    let labels = json!({ "app.kubernetes.io/managed-by": "postern" });
    let metadata = json!({ "name": name, "namespace": "shop", "labels": labels, "ownerReferences": [owner] });
    cluster.put_object(json!({ "apiVersion": "v1", "kind": "Pod", "metadata": metadata }));
    cluster.change("pods", "shop", name, |it| it["status"] = status.clone());
}

fn on_node(address: &str, ready: &str) -> Value {
    json!({ "hostIPs": [{ "ip": address }], "conditions": [{ "type": "Ready", "status": ready }] })
}

fn addresses(cluster: &Cluster) -> Vec<Value> {
    let gateway = cluster.get("gateways", "shop", "web");
    gateway["status"]["addresses"].as_array().into_iter().flatten().map(|it| it["value"].clone()).collect()
}

#[tokio::test(start_paused = true)]
async fn addresses_are_those_of_the_nodes_with_a_ready_pod() {
    let (cluster, running) = shop_on_nodes().await;
    cluster.run_controllers();
    put_pod(&cluster, "a", &on_node("192.0.2.11", "True"));
    put_pod(&cluster, "b", &on_node("192.0.2.12", "False"));
    set_nodes(&cluster, NAME, 2, 1);
    let generation = cluster.get("gateways", "shop", "web")["metadata"]["generation"].as_i64();
    let acknowledged = Acknowledged { generation, ..Acknowledged::default() };
    running.acknowledged.send_modify(|all| _ = all.insert(ObjectKey::new("shop", "web"), acknowledged));
    running.until("it is programmed", |it| gateway_is(it, "Programmed", "True/Programmed")).await;
    assert_eq!(addresses(&cluster), ["192.0.2.11"]);
    assert!(!has(&cluster, "deployments"));

    put_pod(&cluster, "b", &on_node("192.0.2.12", "True"));
    running.until("it has both", |it| addresses(it) == ["192.0.2.11", "192.0.2.12"]).await;
    cluster.remove("pods", "shop", "a");
    running.until("one is left", |it| addresses(it) == ["192.0.2.12"]).await;

    cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 443.into());
    running.at_rest().await;
    cluster.remove("pods", "shop", "b");
    running.at_rest().await;
    assert_eq!(addresses(&cluster), ["192.0.2.12"], "it stays while the only pod is replaced");
}

#[tokio::test(start_paused = true)]
async fn status_says_why_no_pod_runs() {
    let (cluster, running) = shop_on_nodes().await;
    set_nodes(&cluster, NAME, 0, 0);
    running.until("no node matches", |it| says(it, "No node matches")).await;
    set_nodes(&cluster, NAME, 1, 0);
    running.until("no pod is admitted", |it| says(it, "allow host ports")).await;
    let taken = json!({ "type": "PodScheduled", "status": "False", "message": "no free ports" });
    put_pod(&cluster, "a", &json!({ "conditions": [taken] }));
    running.until("the ports are taken", |it| says(it, "no free ports")).await;
}

#[tokio::test(start_paused = true)]
async fn workload_of_the_other_kind_is_pruned_when_its_successor_is_ready() {
    let (cluster, running) = shop_on_nodes().await;
    set_nodes(&cluster, NAME, 1, 1);
    put_class(&cluster, &json!({}));
    running.until("it has a Deployment", has_workload).await;
    running.at_rest().await;
    assert!(has(&cluster, "daemonsets"), "it serves until the Deployment does");
    cluster.run_controllers();
    running.until("the DaemonSet is gone", |it| !has(it, "daemonsets")).await;

    put_class(&cluster, &json!({ "daemonSet": {} }));
    running.until("it has a DaemonSet", |it| has(it, "daemonsets")).await;
    running.at_rest().await;
    assert!(has(&cluster, "deployments"), "it serves until the DaemonSet does");
    set_nodes(&cluster, NAME, 1, 1);
    running.until("the Deployment is gone", |it| !has(it, "deployments")).await;
    cluster.remove("gateways", "shop", "web");
    running.until("it goes with its Gateway", |it| !has(it, "daemonsets")).await;
}

/// Returns a cluster with three complete DaemonSets, and an operator of the second release that has upgraded two of them.
async fn upgrade() -> (Cluster, Running) {
    let (cluster, running) = shop_on_nodes().await;
    for name in ["a", "b"] {
        let mut gateway = cluster.get("gateways", "shop", "web");
        gateway["metadata"] = json!({ "name": name, "namespace": "shop" });
        cluster.put_object(gateway);
    }
    running.until("all run", |it| it.all("daemonsets").len() == 3).await;
    ["a-postern", "b-postern", NAME].iter().for_each(|name| set_nodes(&cluster, name, 2, 2));
    running.at_rest().await;
    drop(running);
    let running = start_release(&cluster, "example.com/postern:2");
    running.until("two are upgraded", |it| upgraded(it) == 2).await;
    ["a-postern", "b-postern"].iter().for_each(|name| set_nodes(&cluster, name, 2, 1));
    running.at_rest().await;
    assert_eq!(upgraded(&cluster), 2, "the third waits");
    (cluster, running)
}

fn upgraded(cluster: &Cluster) -> usize {
    cluster
        .all("daemonsets")
        .iter()
        .filter(|it| it["spec"].to_string().contains("example.com/postern:2"))
        .count()
}

#[tokio::test(start_paused = true)]
async fn upgrade_reaches_a_few_daemon_sets_at_a_time() {
    let (cluster, running) = upgrade().await;
    set_nodes(&cluster, "a-postern", 2, 2);
    running.until("the third follows", |it| upgraded(it) == 3).await;
}
