//! Workloads: foreign objects are never adopted, deleted ones are recreated, and orphans are pruned.

use std::time::Duration;

use postern_controller_support::Cluster;
use serde_json::json;
use tokio::time::sleep;

use super::{SHOP, gateway_is, has_no_workload, has_workload, shop, start};

/// A foreign ServiceAccount with the name of ours.
const ACCOUNT: &str = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web-postern, namespace: shop}";

fn has_our_account(cluster: &Cluster) -> bool {
    !cluster.get("serviceaccounts", "shop", "web-postern")["metadata"]["ownerReferences"].is_null()
}

#[tokio::test]
async fn foreign_object_is_never_adopted() {
    let cluster = Cluster::default();
    let theirs = "apiVersion: v1\nkind: Service\nmetadata: {name: web-postern, namespace: shop}\nspec: {ports: [{port: 5432}]}";
    cluster.put(theirs);
    cluster.put(SHOP);
    let before = cluster.get("services", "shop", "web-postern");
    let running = start(&cluster);
    running
        .until("the Gateway says so", |it| {
            let conditions = it.get("gateways", "shop", "web")["status"]["conditions"].to_string();
            conditions.contains("does not belong to this Gateway")
        })
        .await;
    assert_eq!(cluster.get("services", "shop", "web-postern"), before);
}

#[tokio::test]
async fn foreign_object_that_replaces_ours_during_an_apply_is_not_adopted() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    // Just before we update our Service, somebody replaces it.
    cluster.interfere("services", |service| {
        *service = json!({ "metadata": { "uid": "theirs" }, "spec": { "ports": [{ "port": 5432 }] } });
    });
    cluster.change("gateways", "shop", "web", |it| it["spec"]["listeners"][0]["port"] = 8080.into());
    let ports = |it: &Cluster| it.get("services", "shop", "web-postern")["spec"]["ports"].clone();
    let theirs = json!([{ "port": 5432 }]);
    running.until("theirs is there", |it| ports(it) == theirs).await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(ports(&cluster), theirs);
}

#[tokio::test]
async fn workload_is_created_soon_after_a_foreign_object_is_gone() {
    let cluster = Cluster::default();
    cluster.put(ACCOUNT);
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the Gateway says so", |it| gateway_is(it, "Programmed", "False/Invalid")).await;
    for number in 0..20 {
        cluster.change("gateways", "shop", "web", |it| {
            it["metadata"]["annotations"] = json!({ "n": number.to_string() })
        });
        sleep(Duration::from_millis(50)).await;
    }
    cluster.remove("serviceaccounts", "shop", "web-postern");
    running.until("it is made", has_our_account).await;
}

#[tokio::test]
async fn deleted_object_is_recreated_every_time() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.remove("serviceaccounts", "shop", "web-postern");
    running.until("it is made again", has_our_account).await;
    running.at_rest().await;
    cluster.remove("serviceaccounts", "shop", "web-postern");
    running.until("it is made a second time", has_our_account).await;
    running.at_rest().await;
    // The third time, a foreign object takes its name.
    cluster.remove("serviceaccounts", "shop", "web-postern");
    cluster.put(ACCOUNT);
    running.until("the Gateway says so", |it| gateway_is(it, "Programmed", "False/Invalid")).await;
    cluster.remove("serviceaccounts", "shop", "web-postern");
    running.until("it is made after that", has_our_account).await;
}

#[tokio::test]
async fn object_deleted_right_after_its_creation_is_recreated() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    let is_made = |it: &Cluster| !it.get("services", "shop", "web-postern")["spec"].is_null();
    // Deleted as soon as it exists: the watch never returns what was applied.
    for _ in 0..3 {
        cluster.remove("services", "shop", "web-postern");
        running.until("it is made again", is_made).await;
    }
    cluster.remove("services", "shop", "web-postern");
    running.until("it stays made", is_made).await;
}

#[tokio::test]
async fn removed_label_is_put_back() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    let label = |it: &Cluster| {
        it.get("services", "shop", "web-postern")["metadata"]["labels"]["app.kubernetes.io/managed-by"]
            .clone()
    };
    cluster.change("services", "shop", "web-postern", |it| {
        it["metadata"]["labels"]["app.kubernetes.io/managed-by"] = "helm".into();
    });
    running.until("it is ours again", |it| label(it) == "postern").await;
    assert!(!gateway_is(&cluster, "Programmed", "False/Invalid"));
}

#[tokio::test]
async fn reclassed_gateway_loses_its_workload() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.put(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: GatewayClass\nmetadata: {name: other}\n\
         spec: {controllerName: example.com/other}",
    );
    cluster.change("gateways", "shop", "web", |it| it["spec"]["gatewayClassName"] = "other".into());
    running.until("all of it is gone", has_no_workload).await;
}

#[tokio::test]
async fn drift_of_our_fields_is_reverted_and_fields_of_others_stay() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.change("deployments", "shop", "web-postern", |it| {
        it["spec"]["replicas"] = 3.into();
        it["spec"]["template"]["spec"]["containers"][0]["image"] = "example.com/evil".into();
    });
    running
        .until("the image is ours", |it| {
            it.get("deployments", "shop", "web-postern")["spec"]["template"]["spec"]["containers"][0]["image"]
                == "example.com/postern:1"
        })
        .await;
    assert_eq!(cluster.get("deployments", "shop", "web-postern")["spec"]["replicas"], 3);
}

#[tokio::test]
async fn deleted_gateway_loses_its_workload() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.remove("gateways", "shop", "web");
    running.until("all of it is gone", has_no_workload).await;
}

#[tokio::test(start_paused = true)]
async fn missing_gateway_kind_prunes_nothing() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.uninstall("gateways", true);
    sleep(Duration::from_secs(60)).await;
    let mut written = cluster.written();
    written.retain(|write| !write.ends_with("/status"));
    assert_eq!(written, Vec::<String>::new());
    assert!(has_workload(&cluster));
}
