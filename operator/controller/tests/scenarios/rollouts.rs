//! Rollouts: a new release reaches a few Gateways at a time, and no further one of a namespace after a failure there.

use std::time::Duration;

use postern_controller_support::Cluster;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{SHOP, start, start_release};

const GATEWAYS: [&str; 5] = ["a", "b", "c", "d", "e"];

fn deployment(cluster: &Cluster, gateway: &str) -> Value {
    cluster.get("deployments", "shop", &format!("{gateway}-postern"))
}

fn set_status(cluster: &Cluster, gateway: &str, status: &Value) {
    cluster.change("deployments", "shop", &format!("{gateway}-postern"), |it| {
        let generation = it["metadata"]["generation"].clone();
        it["status"] = status.clone();
        it["status"]["observedGeneration"] = generation;
    });
}

/// Ends the rollout of a Deployment, as its controller does when the new pod is available.
fn complete(cluster: &Cluster, gateway: &str) {
    let all = deployment(cluster, gateway)["spec"]["replicas"].as_i64().unwrap_or(1);
    let status =
        json!({ "replicas": all, "updatedReplicas": all, "availableReplicas": all, "readyReplicas": all });
    set_status(cluster, gateway, &status);
}

/// Returns the Gateways whose Deployments have the second release.
fn upgraded(cluster: &Cluster) -> Vec<&'static str> {
    let has_it = |gateway: &&str| {
        let pod = &deployment(cluster, gateway)["spec"]["template"]["spec"];
        pod["containers"][0]["image"] == "example.com/postern:2"
    };
    GATEWAYS.into_iter().filter(has_it).collect()
}

fn put_gateway(cluster: &Cluster, name: &str) {
    cluster.put(&format!(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {{name: {name}, namespace: shop}}\n\
         spec: {{gatewayClassName: postern, listeners: [{{name: http, port: 80, protocol: HTTP}}]}}"
    ));
}

/// Runs all Gateways with the first release. The pods of those that `are_complete` are available.
async fn run_first_release(cluster: &Cluster, are_complete: &[&str]) {
    cluster.put(SHOP);
    cluster.remove("gateways", "shop", "web");
    GATEWAYS.iter().for_each(|gateway| put_gateway(cluster, gateway));
    let running = start(cluster);
    running
        .until("all of them run", |it| GATEWAYS.iter().all(|gateway| !deployment(it, gateway).is_null()))
        .await;
    are_complete.iter().for_each(|gateway| complete(cluster, gateway));
    running.at_rest().await;
}

#[tokio::test(start_paused = true)]
async fn upgrade_replaces_a_few_data_planes_at_a_time_and_stops_at_the_first_that_fails() {
    let cluster = Cluster::default();
    run_first_release(&cluster, &GATEWAYS).await;

    let running = start_release(&cluster, "example.com/postern:2");
    running.until("two are upgraded", |it| upgraded(it) == ["a", "b"]).await;
    running.at_rest().await;
    assert_eq!(upgraded(&cluster), ["a", "b"], "the others wait for them");
    complete(&cluster, "a");
    running.until("the next one is upgraded", |it| upgraded(it) == ["a", "b", "c"]).await;

    let stuck = json!({ "type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded" });
    set_status(&cluster, "b", &json!({ "replicas": 2, "updatedReplicas": 1, "conditions": [stuck] }));
    complete(&cluster, "c");
    put_gateway(&cluster, "late");
    running.until("a new Gateway waits for nobody", |it| !deployment(it, "late").is_null()).await;
    running.at_rest().await;
    assert_eq!(upgraded(&cluster), ["a", "b", "c"], "none follows after a failure");
    let metrics = running.telemetry.text();
    assert!(metrics.contains("postern_waiting_rollouts 2"), "{metrics}");

    complete(&cluster, "b");
    running.until("all are upgraded", |it| upgraded(it) == GATEWAYS).await;
}

#[tokio::test]
async fn gateway_that_was_broken_before_an_upgrade_comes_last_and_stops_no_other() {
    let cluster = Cluster::default();
    run_first_release(&cluster, &GATEWAYS[1..]).await;

    let running = start_release(&cluster, "example.com/postern:2");
    running.until("two others are upgraded", |it| upgraded(it) == ["b", "c"]).await;
    let all_but_the_first = |it: &Cluster| {
        GATEWAYS[1..].iter().for_each(|gateway| complete(it, gateway));
        upgraded(it) == GATEWAYS
    };
    running.until("all are upgraded", all_but_the_first).await;
}

#[tokio::test]
async fn paused_deployments_keep_no_other_from_an_upgrade() {
    let cluster = Cluster::default();
    run_first_release(&cluster, &GATEWAYS).await;
    for gateway in ["a", "b"] {
        cluster.change("deployments", "shop", &format!("{gateway}-postern"), |it| {
            it["spec"]["paused"] = true.into()
        });
        complete(&cluster, gateway);
    }
    let running = start_release(&cluster, "example.com/postern:2");
    running.until("two that run are upgraded", |it| upgraded(it) == ["a", "b", "c", "d"]).await;
}

#[tokio::test(start_paused = true)]
async fn paused_deployment_waits_after_a_failed_rollout() {
    let cluster = Cluster::default();
    run_first_release(&cluster, &GATEWAYS).await;
    let running = start_release(&cluster, "example.com/postern:2");
    running.until("two are upgraded", |it| upgraded(it) == ["a", "b"]).await;
    let stuck = json!({ "type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded" });
    set_status(&cluster, "b", &json!({ "replicas": 2, "updatedReplicas": 1, "conditions": [stuck] }));
    running.at_rest().await;

    cluster.change("deployments", "shop", "e-postern", |it| it["spec"]["paused"] = true.into());
    running.at_rest().await;
    assert_eq!(upgraded(&cluster), ["a", "b"], "it would run the failed release as soon as it is resumed");
    let metrics = running.telemetry.text();
    assert!(metrics.contains("postern_waiting_rollouts 3"), "{metrics}");

    // `a` and `c` take both turns, and the paused one needs none.
    complete(&cluster, "b");
    running.until("it is upgraded before `d`", |it| upgraded(it) == ["a", "b", "c", "e"]).await;
}

#[tokio::test(start_paused = true)]
async fn rejected_deployments_hold_no_turn_and_need_one_when_they_are_admitted() {
    let cluster = Cluster::default();
    run_first_release(&cluster, &GATEWAYS).await;
    let is_rejected =
        |name: &str| cluster.get("gateways", "shop", name)["status"].to_string().contains("not signed");
    cluster.refuse_images(|_, image| image.ends_with(":2"));
    let _running = start_release(&cluster, "example.com/postern:2");
    sleep(Duration::from_secs(12)).await;
    assert_eq!(GATEWAYS.map(is_rejected), [true; 5]);

    cluster.refuse_images(|name, image| name == "a-postern" && image.ends_with(":2"));
    sleep(Duration::from_secs(90)).await;
    // The retries of all four are due together, and the controller runs them in any order.
    let upgraded = upgraded(&cluster);
    assert!(upgraded.len() == 2 && upgraded.iter().all(|name| *name != "a"), "{upgraded:?}");
    assert_eq!(GATEWAYS.map(is_rejected), [true, false, false, false, false]);
}

#[tokio::test(start_paused = true)]
async fn gateways_that_are_not_accepted_get_a_new_image_in_turns_and_nothing_else() {
    let cluster = Cluster::default();
    run_first_release(&cluster, &GATEWAYS).await;
    let missing =
        json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "gone" } });
    for gateway in ["a", "b", "d"] {
        cluster.change("gateways", "shop", gateway, |it| it["spec"]["infrastructure"] = missing.clone());
    }
    let mut expected = deployment(&cluster, "a")["spec"].take();
    expected["template"]["spec"]["containers"][0]["image"] = "example.com/postern:2".into();

    let running = start_release(&cluster, "example.com/postern:2");
    running.until("two are upgraded", |it| upgraded(it) == ["a", "b"]).await;
    running.at_rest().await;
    assert_eq!(upgraded(&cluster), ["a", "b"], "the others wait for them");
    assert_eq!(deployment(&cluster, "a")["spec"], expected);
    let all = |it: &Cluster| {
        upgraded(it).into_iter().for_each(|gateway| complete(it, gateway));
        upgraded(it) == GATEWAYS
    };
    running.until("all are upgraded", all).await;
}
