//! Clusters with older bundles of the Gateway API: other versions of kinds, and statuses with fewer fields.

use std::time::Duration;

use serde_json::json;
use tokio::time::sleep;

use crate::{Cluster, Running, SHOP, condition, parents, start};

const V1: &str = "gateway.networking.k8s.io/v1";
const ALPHA2: &str = "gateway.networking.k8s.io/v1alpha2";
const ALPHA3: &str = "gateway.networking.k8s.io/v1alpha3";
const ROUTES: [(&str, &str); 3] =
    [("TCPRoute", "tcproutes"), ("TLSRoute", "tlsroutes"), ("UDPRoute", "udproutes")];

/// Returns a cluster with a route of each kind of layer 4, which it serves in these versions.
fn cluster(versions: [&'static str; 3]) -> Cluster {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    cluster.change("gateways", "shop", "web", |gateway| {
        gateway["spec"]["listeners"] = json!([
            { "name": "tcp", "port": 81, "protocol": "TCP" },
            { "name": "tls", "port": 443, "protocol": "TLS", "tls": { "mode": "Passthrough" } },
            { "name": "udp", "port": 53, "protocol": "UDP" },
        ]);
    });
    for ((kind, plural), version) in ROUTES.into_iter().zip(versions) {
        cluster.serve_only(plural, version);
        cluster.put_object(json!({
            "apiVersion": version, "kind": kind, "metadata": { "name": "app", "namespace": "shop" },
            "spec": { "parentRefs": [{ "name": "web" }], "rules": [{ "backendRefs": [{ "name": "app", "port": 80 }] }] },
        }));
    }
    cluster
}

/// Returns whether all three routes are accepted in their current generation.
fn are_accepted(cluster: &Cluster) -> bool {
    ROUTES.iter().all(|(_, plural)| {
        let route = cluster.get(plural, "shop", "app");
        let conditions = &route["status"]["parents"][0]["conditions"];
        condition(conditions, "Accepted") == "True/Accepted"
            && conditions[0]["observedGeneration"] == route["metadata"]["generation"]
    })
}

fn served_routes(running: &Running) -> usize {
    let desired = running.desired.borrow();
    let plans = desired.iter().flat_map(|desired| desired.translation.plans.values());
    plans.map(|plan| plan.config.layer4_routes.len()).sum()
}

#[tokio::test(start_paused = true)]
async fn routes_are_served_and_get_a_status_in_the_version_that_the_cluster_has() {
    for versions in [[ALPHA2; 3], [ALPHA2, ALPHA3, ALPHA2], [ALPHA2, V1, ALPHA2]] {
        let running = start(&cluster(versions));
        running.until("the routes are accepted", are_accepted).await;
        assert_eq!(served_routes(&running), 3, "{versions:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn routes_stay_served_while_newer_crds_replace_their_version() {
    let cluster = cluster([ALPHA2; 3]);
    let running = start(&cluster);
    running.until("the routes are accepted", are_accepted).await;
    for (_, plural) in ROUTES {
        cluster.serve_only(plural, V1);
        cluster.change(plural, "shop", "app", |route| route["spec"]["rules"][0]["name"] = "edited".into());
    }
    // A minute is several rounds of discovery.
    for _ in 0..600 {
        assert_eq!(served_routes(&running), 3);
        sleep(Duration::from_millis(100)).await;
    }
    assert!(are_accepted(&cluster), "the edits are read, and statuses written, in the new version");
}

#[tokio::test(start_paused = true)]
async fn status_fields_that_older_crds_drop_are_not_written_endlessly() {
    let cluster = Cluster::default();
    cluster.prune("supportedFeatures");
    cluster.prune("attachedListenerSets");
    cluster.put(SHOP);
    cluster.change("gateways", "shop", "web", |gateway| {
        gateway["spec"]["allowedListeners"] = json!({ "namespaces": { "from": "Same" } });
    });
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    sleep(Duration::from_secs(10)).await;
    cluster.written();
    sleep(Duration::from_secs(120)).await;
    assert_eq!(cluster.written(), [""; 0]);
    let class = cluster.get("gatewayclasses", "", "postern");
    assert_eq!(condition(&class["status"]["conditions"], "Accepted"), "True/Accepted");
    assert!(class["status"]["supportedFeatures"].is_null(), "the field is dropped");
}
