//! Other writers that want our fields to be different: webhooks have their way, and controllers are not fought without end.

use std::time::Duration;

use postern_controller_support::Cluster;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{gateway_is, shop};

fn set_image(deployment: &mut Value, image: &str) {
    deployment["spec"]["template"]["spec"]["containers"][0]["image"] = image.into();
}

fn image(cluster: &Cluster) -> Value {
    let deployment = cluster.get("deployments", "shop", "web-postern");
    deployment["spec"]["template"]["spec"]["containers"][0]["image"].clone()
}

/// Changes something that makes the operator write the Deployment.
fn annotate(cluster: &Cluster, annotations: Value) {
    cluster.change("gateways", "shop", "web", |gateway| {
        gateway["spec"]["infrastructure"] = json!({ "annotations": annotations });
    });
}

#[tokio::test(start_paused = true)]
async fn reserved_annotation_is_refused_and_names_the_key() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.contest("deployments", |it| {
        it["metadata"]["annotations"]["deployment.kubernetes.io/revision"] = "1".into();
    });
    annotate(&cluster, json!({ "deployment.kubernetes.io/revision": "0" }));
    running.until("it is refused", |it| gateway_is(it, "Accepted", "False/Invalid")).await;
    let conditions = cluster.get("gateways", "shop", "web")["status"]["conditions"].to_string();
    assert!(conditions.contains("`deployment.kubernetes.io/revision`"), "{conditions}");
    let written = running.at_rest().await;
    assert!(written.iter().all(|write| write.ends_with("/status")), "{written:?}");
}

#[tokio::test(start_paused = true)]
async fn drift_that_another_controller_causes_is_repaired_with_backoff() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.contest("deployments", |it| set_image(it, "example.com/theirs"));
    annotate(&cluster, json!({ "example.com/team": "edge" }));
    let mut applies = 0;
    for _ in 0..600 {
        sleep(Duration::from_secs(1)).await;
        applies += cluster.written().iter().filter(|it| it.contains("deployments")).count();
    }
    assert!((5..=20).contains(&applies), "{applies} in ten minutes");
    let metrics = running.telemetry.text();
    assert!(metrics.contains("postern_contended_objects{kind=\"Deployment\"} 1"), "{metrics}");

    // A new desired state is applied at once.
    cluster.contest("deployments", |_| {});
    annotate(&cluster, json!({ "example.com/team": "core" }));
    running.until("the image is ours", |it| image(it) == "example.com/postern:1").await;
}

#[tokio::test(start_paused = true)]
async fn field_that_an_admission_webhook_rewrites_is_no_drift() {
    let (cluster, running) = shop().await;
    running.at_rest().await;
    cluster.admit("deployments", |it| set_image(it, "mirror.example.com/postern:1"));
    annotate(&cluster, json!({ "example.com/team": "edge" }));
    running.until("the image is rewritten", |it| image(it) == "mirror.example.com/postern:1").await;
    running.at_rest().await;
    sleep(Duration::from_secs(60)).await;
    assert_eq!(cluster.written(), Vec::<String>::new());

    // Whatever else becomes of the field is drift.
    cluster.change("deployments", "shop", "web-postern", |it| set_image(it, "example.com/evil"));
    running.until("the image is repaired", |it| image(it) == "mirror.example.com/postern:1").await;
}
