//! The PodDisruptionBudget of a Gateway whose parameters ask for none.

use std::time::Duration;

use postern_controller_support::Cluster;
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::{Running, SHOP, gateway_is, has_workload, shop, start};

fn budget(cluster: &Cluster) -> Value {
    cluster.get("poddisruptionbudgets", "shop", "web-postern")
}

fn has_budget(cluster: &Cluster) -> bool {
    budget(cluster)["spec"]["maxUnavailable"] == 1
}

fn put_budget(cluster: &Cluster, namespace: &str, name: &str, selector: &Value) {
    cluster.put_object(json!({
        "apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": { "name": name, "namespace": namespace },
        "spec": { "minAvailable": 1, "selector": selector },
    }));
}

async fn shop_with_budget() -> (Cluster, Running) {
    let (cluster, running) = shop().await;
    running.until("its workload exists", has_workload).await;
    cluster.run_controllers();
    running.until("it has a budget", has_budget).await;
    running.at_rest().await;
    (cluster, running)
}

#[tokio::test(start_paused = true)]
async fn default_budget_gives_way_to_one_of_the_user_for_the_same_pods() {
    let (cluster, running) = shop_with_budget().await;
    put_budget(&cluster, "shop", "backend", &json!({ "matchLabels": { "app": "backend" } }));
    put_budget(&cluster, "shop", "nothing", &Value::Null);
    put_budget(&cluster, "bank", "everything", &json!({}));
    running.at_rest().await;
    assert!(has_budget(&cluster), "these select other pods");

    let label = "gateway.networking.k8s.io/gateway-name";
    for selector in [
        json!({ "matchLabels": { label: "web" } }),
        json!({ "matchExpressions": [{ "key": "pod-template-hash", "operator": "Exists" }] }),
        json!({}),
    ] {
        put_budget(&cluster, "shop", "own", &selector);
        running.until("ours is deleted", |it| budget(it).is_null()).await;
        cluster.remove("poddisruptionbudgets", "shop", "own");
        running.until("ours is back", has_budget).await;
    }
}

#[tokio::test(start_paused = true)]
async fn default_budget_is_withdrawn_while_a_pod_cannot_be_replaced() {
    let (cluster, running) = shop_with_budget().await;
    cluster.change("deployments", "shop", "web-postern", |it| it["status"]["readyReplicas"] = 1.into());
    sleep(Duration::from_secs(590)).await;
    assert!(has_budget(&cluster), "a new node may take minutes");
    sleep(Duration::from_secs(20)).await;
    assert!(budget(&cluster).is_null(), "it would block the drain for ever");
    drop(running);

    let running = start(&cluster);
    running.at_rest().await;
    assert!(budget(&cluster).is_null(), "another leader does not block the drain again");
    cluster.run_controllers();
    running.until("it is back with the pod", has_budget).await;
}

#[tokio::test(start_paused = true)]
async fn gateway_does_not_depend_on_its_default_budget() {
    let obstacles: [fn(&Cluster); 3] = [
        |it| it.forbid("poddisruptionbudgets", true),
        |it| it.deny(Some("poddisruptionbudgets")),
        |it| put_budget(it, "shop", "web-postern", &json!({ "matchLabels": { "app": "backend" } })),
    ];
    for obstruct in obstacles {
        let cluster = Cluster::default();
        cluster.put(SHOP);
        obstruct(&cluster);
        let before = budget(&cluster);
        let running = start(&cluster);
        running.until("its workload exists", has_workload).await;
        cluster.run_controllers();
        sleep(Duration::from_secs(10)).await;
        assert!(gateway_is(&cluster, "Programmed", "False/Pending"), "it only waits for data planes");
        assert_eq!(budget(&cluster), before);
    }
}
