//! PosternParameters: what a change of them writes, and what stays when they are missing or invalid.

use std::time::Duration;

use postern_controller_support::Cluster;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{Running, SHOP, gateway_is, has_workload, start};

/// Sets the `parametersRef` of the Gateway `shop/web`.
fn refer(cluster: &Cluster) {
    cluster.change("gateways", "shop", "web", |gateway| {
        let reference = json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "own" });
        gateway["spec"]["infrastructure"] = json!({ "parametersRef": reference });
        gateway["metadata"]["generation"] = 2.into();
    });
}

fn parameters(cluster: &Cluster, spec: &str) {
    cluster.put(&format!(
        "apiVersion: postern.dev/v1alpha1\nkind: PosternParameters\nmetadata: {{name: own, namespace: shop}}\nspec: {spec}"
    ));
}

#[tokio::test(start_paused = true)]
async fn parameters_ref_needs_the_crd_and_takes_effect_once_it_is_installed() {
    let cluster = Cluster::default();
    cluster.uninstall("posternparameters", true);
    cluster.put(SHOP);
    refer(&cluster);
    let running = start(&cluster);
    running.until("it is refused", |it| gateway_is(it, "Accepted", "False/InvalidParameters")).await;
    let says = cluster.get("gateways", "shop", "web").to_string();
    assert!(says.contains("helm install postern-crds"), "{says}");
    assert!(cluster.get("deployments", "shop", "web-postern").is_null(), "it runs without its parameters");

    cluster.uninstall("posternparameters", false);
    parameters(&cluster, "{replicas: 4}");
    sleep(Duration::from_secs(25)).await;
    running.until("it is accepted", |it| gateway_is(it, "Accepted", "True/Accepted")).await;
    running
        .until("it has its replicas", |it| {
            it.get("deployments", "shop", "web-postern")["spec"]["replicas"] == 4
        })
        .await;
}

fn service(cluster: &Cluster) -> Value {
    cluster.get("services", "shop", "web-postern")
}

async fn shop_with_cluster_ip() -> (Cluster, Running) {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    refer(&cluster);
    parameters(&cluster, "{service: {type: ClusterIP}}");
    let running = start(&cluster);
    running.until("it has a Service", |it| service(it)["spec"]["type"] == "ClusterIP").await;
    running.at_rest().await;
    (cluster, running)
}

#[tokio::test(start_paused = true)]
async fn service_parameters_update_the_service_and_no_pod() {
    let (cluster, running) = shop_with_cluster_ip().await;

    parameters(&cluster, "{service: {type: NodePort, annotations: {example.com/pool: public}}}");
    running.until("it has another type", |it| service(it)["spec"]["type"] == "NodePort").await;
    // The ServiceAccount records that such a Service hides clients.
    assert_eq!(
        running.at_rest().await,
        ["PATCH serviceaccounts/shop/web-postern", "PATCH services/shop/web-postern"]
    );
}

#[tokio::test(start_paused = true)]
async fn service_is_recreated_to_become_headless() {
    let (cluster, running) = shop_with_cluster_ip().await;

    parameters(&cluster, "{service: {type: Headless}}");
    running.until("it is headless", |it| service(it)["spec"]["clusterIP"] == "None").await;
    let mut written = running.at_rest().await;
    written.retain(|write| !write.ends_with("/status"));
    assert_eq!(written, ["DELETE services/shop/web-postern", "PATCH services/shop/web-postern"]);
}

#[tokio::test(start_paused = true)]
async fn invalid_parameters_leave_the_workload_as_it_is() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    refer(&cluster);
    parameters(&cluster, "{replicas: 3}");
    let running = start(&cluster);
    running
        .until("it has its replicas", |it| {
            it.get("deployments", "shop", "web-postern")["spec"]["replicas"] == 3
        })
        .await;
    running.at_rest().await;

    cluster.remove("posternparameters", "shop", "own");
    running.until("it is refused", |it| gateway_is(it, "Accepted", "False/InvalidParameters")).await;
    let written = running.at_rest().await;
    assert!(written.iter().all(|write| write.ends_with("/status")), "{written:?}");
}

#[tokio::test]
async fn replicas_that_parameters_no_longer_set_stay_as_they_are() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    refer(&cluster);
    parameters(&cluster, "{replicas: 3}");
    let running = start(&cluster);
    let spec = |it: &Cluster| it.get("deployments", "shop", "web-postern")["spec"].clone();
    running.until("it has its replicas", |it| spec(it)["replicas"] == 3).await;
    running.at_rest().await;

    parameters(&cluster, "{pod: {priorityClassName: edge}}");
    let has_class = |it: &Cluster| spec(it)["template"]["spec"]["priorityClassName"] == "edge";
    running.until("the rest is applied", has_class).await;
    assert_eq!(spec(&cluster)["replicas"], 3);

    cluster.change("deployments", "shop", "web-postern", |it| it["spec"]["replicas"] = 5.into());
    parameters(&cluster, "{pod: {priorityClassName: core}}");
    let has_class = |it: &Cluster| spec(it)["template"]["spec"]["priorityClassName"] == "core";
    running.until("the rest is applied again", has_class).await;
    assert_eq!(spec(&cluster)["replicas"], 5, "it is for others to change");
}

#[tokio::test(start_paused = true)]
async fn replicas_that_somebody_sets_during_the_hand_over_stay() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    refer(&cluster);
    parameters(&cluster, "{replicas: 3}");
    let running = start(&cluster);
    let spec = |it: &Cluster| it.get("deployments", "shop", "web-postern")["spec"].clone();
    running.until("it has its replicas", |it| spec(it)["replicas"] == 3).await;
    running.at_rest().await;

    // The next write to the Deployment hands over the three replicas that the watch has shown.
    cluster.interfere("deployments", |it| it["spec"]["replicas"] = 7.into());
    parameters(&cluster, "{pod: {priorityClassName: edge}}");
    let has_class = |it: &Cluster| spec(it)["template"]["spec"]["priorityClassName"] == "edge";
    running.until("the rest is applied", has_class).await;
    assert_eq!(spec(&cluster)["replicas"], 7);
}

#[tokio::test(start_paused = true)]
async fn autoscaler_and_disruption_budget_come_and_go_with_their_parameters() {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    refer(&cluster);
    parameters(&cluster, "{replicas: 3}");
    let running = start(&cluster);
    let spec = |it: &Cluster, plural: &str| it.get(plural, "shop", "web-postern")["spec"].clone();
    running.until("it has its replicas", |it| spec(it, "deployments")["replicas"] == 3).await;
    running.at_rest().await;

    parameters(&cluster, "{autoscaling: {minReplicas: 2, cpu: \"0.8\"}, disruption: {maxUnavailable: 2}}");
    let maximum = |it: &Cluster| spec(it, "horizontalpodautoscalers")["maxReplicas"].clone();
    running.until("it is scaled", |it| maximum(it) == 10).await;
    running.until("it has a budget", |it| spec(it, "poddisruptionbudgets")["maxUnavailable"] == 2).await;
    running.at_rest().await;
    assert_eq!(spec(&cluster, "deployments")["replicas"], 3, "the pods that run stay");
    let mut desired = running.desired.clone();
    desired.mark_unchanged();
    cluster.change("horizontalpodautoscalers", "shop", "web-postern", |it| {
        it["status"] = json!({ "currentReplicas": 3 });
    });
    sleep(Duration::from_millis(300)).await;
    assert!(!desired.has_changed().expect("it runs"), "nothing follows from the status of an autoscaler");

    parameters(&cluster, "{}");
    let is_gone = |it: &Cluster, plural: &str| it.get(plural, "shop", "web-postern").is_null();
    running.until("the autoscaler is gone", |it| is_gone(it, "horizontalpodautoscalers")).await;
    running
        .until("the budget is the default", |it| spec(it, "poddisruptionbudgets")["maxUnavailable"] == 1)
        .await;
    assert!(has_workload(&cluster));
}

#[tokio::test]
async fn autoscalers_that_may_not_be_read_keep_nobody_from_serving() {
    let cluster = Cluster::default();
    cluster.forbid("horizontalpodautoscalers", true);
    cluster.put(SHOP);
    refer(&cluster);
    parameters(&cluster, "{}");
    let running = start(&cluster);
    running.until("its workload exists", has_workload).await;

    parameters(&cluster, "{autoscaling: {}}");
    running
        .until("the Gateway says so", |it| {
            it.get("gateways", "shop", "web")["status"]["conditions"]
                .to_string()
                .contains("lacks RBAC permission to list and watch")
        })
        .await;
}
