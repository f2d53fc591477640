//! Defaults that keep a Gateway available while its pods are replaced or evicted.

mod budgets;
mod load_balancers;
mod teams;

use postern_controller_support::Cluster;
use serde_json::Value;

use super::{has_workload, shop, start_release};

fn spec(cluster: &Cluster) -> Value {
    cluster.get("deployments", "shop", "web-postern")["spec"].clone()
}

fn has_second_release(cluster: &Cluster) -> bool {
    spec(cluster)["template"]["spec"]["containers"][0]["image"] == "example.com/postern:2"
}

#[tokio::test(start_paused = true)]
async fn default_rollout_outlasts_a_load_balancer_that_needs_30_seconds() {
    let (cluster, running) = shop().await;
    running.until("its workload exists", has_workload).await;
    let spec = spec(&cluster);
    let pod = &spec["template"]["spec"];
    let variables = pod["containers"][0]["env"].as_array().expect("variables");
    let delay = variables.iter().find(|it| it["name"] == "POSTERN_LEAVE").expect("a delay");
    let delay: i64 = delay["value"].as_str().and_then(|it| it.parse().ok()).expect("a number");
    assert!(delay > 30, "a pod refuses connections {delay} s after it is told to stop");
    assert!(pod["terminationGracePeriodSeconds"].as_i64() > Some(delay + 10), "{pod}");
    assert!(spec["minReadySeconds"].as_i64() > Some(30), "{spec}");
}

#[tokio::test(start_paused = true)]
async fn new_gateway_has_two_pods_and_no_upgrade_changes_their_number() {
    for scaled_to in [None, Some(0), Some(1), Some(5)] {
        let (cluster, running) = shop().await;
        running.at_rest().await;
        assert_eq!(spec(&cluster)["replicas"], 2);
        if let Some(replicas) = scaled_to {
            cluster
                .change("deployments", "shop", "web-postern", |it| it["spec"]["replicas"] = replicas.into());
        }
        drop(running);

        let running = start_release(&cluster, "example.com/postern:2");
        running.until("it is upgraded", has_second_release).await;
        running.at_rest().await;
        assert_eq!(spec(&cluster)["replicas"].as_i64().unwrap_or(1), scaled_to.unwrap_or(2));
    }
}

#[tokio::test(start_paused = true)]
async fn deployment_that_the_watch_does_not_show_keeps_its_pods() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    let label = "app.kubernetes.io/managed-by";
    cluster
        .change("deployments", "shop", "web-postern", |it| it["metadata"]["labels"][label] = "helm".into());
    let is_ours =
        |it: &Cluster| it.get("deployments", "shop", "web-postern")["metadata"]["labels"][label] == "postern";
    running.until("the label is put back", is_ours).await;
    assert_eq!(spec(&cluster)["replicas"], 2);
}
