//! What a class has decided stays: entries that somebody adds to our lists are removed, and `infrastructure` can be locked.

use postern_controller_support::Cluster;
use serde_json::{Value, json};

use super::{message, service, shop_with};
use crate::gateway_is;

const SCHEME: &str = "service.beta.kubernetes.io/aws-load-balancer-scheme";

#[tokio::test(start_paused = true)]
async fn entries_that_are_added_to_atomic_lists_and_maps_are_removed() {
    let ranges = json!(["203.0.113.0/24"]);
    let (cluster, running) = shop_with(json!({ "service": { "loadBalancerSourceRanges": ranges } })).await;
    let before = service(&cluster)["spec"].clone();
    let edits: [fn(&mut Value); 2] = [
        |it| it["spec"]["loadBalancerSourceRanges"] = json!(["203.0.113.0/24", "0.0.0.0/0"]),
        |it| it["spec"]["selector"]["tier"] = "none".into(),
    ];
    for edit in edits {
        cluster.change("services", "shop", "web-postern", edit);
        running.until("the Service is repaired", |it| service(it)["spec"] == before).await;
        running.at_rest().await;
    }
}

#[tokio::test(start_paused = true)]
async fn defaults_and_fields_of_other_controllers_are_no_drift() {
    let parameters = json!({ "service": { "ipFamilyPolicy": "PreferDualStack", "ipFamilies": ["IPv4"] } });
    let (cluster, running) = shop_with(parameters).await;
    cluster.change("services", "shop", "web-postern", |it| {
        it["spec"]["ipFamilies"] = json!(["IPv4", "IPv6"]);
        it["spec"]["ports"][0]["nodePort"] = 31_000.into();
        it["spec"]["loadBalancerClass"] = "service.k8s.aws/nlb".into();
        it["metadata"]["annotations"]["cloud.google.com/neg-status"] = "{}".into();
    });
    assert_eq!(running.at_rest().await, Vec::<String>::new());
}

fn make_public(cluster: &Cluster) {
    cluster.change("gateways", "shop", "web", |it| {
        it["spec"]["infrastructure"] = json!({ "annotations": { SCHEME: "internet-facing" } });
    });
}

#[tokio::test(start_paused = true)]
async fn locked_infrastructure_keeps_the_annotations_of_the_class() {
    let internal = json!({ "annotations": { SCHEME: "internal" } });
    let parameters = json!({ "service": internal, "locked": ["service", "infrastructure"] });
    let (cluster, running) = shop_with(parameters).await;
    make_public(&cluster);
    running.until("it is refused", |it| gateway_is(it, "Accepted", "False/InvalidParameters")).await;
    running.at_rest().await;
    assert_eq!(service(&cluster)["metadata"]["annotations"][SCHEME], "internal");
}

#[tokio::test(start_paused = true)]
async fn gateway_that_overrides_an_annotation_of_a_locked_service_gets_a_warning() {
    let internal = json!({ "annotations": { SCHEME: "internal" } });
    let (cluster, running) = shop_with(json!({ "service": internal, "locked": ["service"] })).await;
    make_public(&cluster);
    running.until("its status warns", |it| message(it, "Accepted").contains(SCHEME)).await;
    assert!(gateway_is(&cluster, "Accepted", "True/Accepted"));
}
