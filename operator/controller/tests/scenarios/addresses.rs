//! Addresses: those that a Gateway asks for, with Services of their own where they need one, and their routability where it exists.

use postern_controller_support::Cluster;
use serde_json::{Value, json};

use super::{SHOP, condition, gateway_is, has_workload, shop, start};

/// The CRD of Gateways with experimental fields.
pub(super) const EXPERIMENTAL: &str = r#"
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gateways.gateway.networking.k8s.io
  annotations:
    gateway.networking.k8s.io/bundle-version: v1.7.0
    gateway.networking.k8s.io/channel: experimental
"#;

fn addresses(cluster: &Cluster) -> Value {
    cluster.get("gateways", "shop", "web")["status"]["addresses"].clone()
}

/// Gives the Service of `shop/web` an address of a load balancer.
fn balance(cluster: &Cluster) {
    cluster.change("services", "shop", "web-postern", |service| {
        service["spec"]["clusterIPs"] = json!(["10.96.0.1"]);
        service["status"] = json!({ "loadBalancer": { "ingress": [{ "ip": "192.0.2.1" }] } });
    });
}

fn claims_routability(cluster: &Cluster) -> bool {
    let features = cluster.get("gatewayclasses", "", "postern")["status"]["supportedFeatures"].to_string();
    assert!(features.contains("GatewayStaticAddresses"), "{features}");
    features.contains("GatewayAddressRoutability")
}

#[tokio::test]
async fn routability_is_neither_claimed_nor_written_with_the_standard_channel() {
    let (cluster, running) = shop().await;
    running.until("its workload exists", has_workload).await;
    balance(&cluster);
    running
        .until("it has the address", |it| gateway_is(it, "AddressesAssigned", "True/AddressesAssigned"))
        .await;
    assert_eq!(addresses(&cluster), json!([{ "type": "IPAddress", "value": "192.0.2.1" }]));
    assert!(!claims_routability(&cluster));
}

#[tokio::test]
async fn routability_of_requested_addresses_is_reported_separately() {
    let cluster = Cluster::default();
    cluster.put(EXPERIMENTAL);
    cluster.put(SHOP);
    let running = start(&cluster);
    running
        .until("there is a Service", |it| !it.get("services", "shop", "web-postern")["spec"].is_null())
        .await;
    balance(&cluster);
    let public = json!({ "type": "IPAddress", "value": "192.0.2.1", "routability": "" });
    running.until("it has the address", |it| addresses(it) == json!([public])).await;
    assert!(claims_routability(&cluster));

    let inside = |address: &str| json!({ "type": "IPAddress", "value": address, "routability": "Cluster" });
    let ask =
        |requests: Value| cluster.change("gateways", "shop", "web", |it| it["spec"]["addresses"] = requests);
    ask(json!([{}, { "routability": "Cluster" }]));
    running
        .until("the load balancer brings an address of the cluster", |it| {
            addresses(it) == json!([public, inside("10.96.0.1")])
        })
        .await;
    assert_eq!(cluster.all("services").len(), 2, "that of the Gateway and that of the backend");

    // The API server refuses an address that is not one of the cluster.
    running.at_rest().await;
    cluster.deny(Some("services"));
    ask(json!([{}, { "value": "10.96.0.9", "routability": "Cluster" }]));
    running
        .until("one is missing", |it| gateway_is(it, "AddressesAssigned", "False/PartiallyAssigned"))
        .await;
    let conditions = &cluster.get("gateways", "shop", "web")["status"]["conditions"];
    assert!(conditions.to_string().contains("`addresses[1]`: "), "{conditions}");
    assert_ne!(condition(conditions, "Programmed"), "False/AddressNotAssigned");
    cluster.deny(None);
    let other = |it: &Cluster| {
        let mut services = it.all("services").into_iter();
        services.find(|service| service["spec"]["clusterIP"] == "10.96.0.9")
    };
    running.until("it has a Service", |it| other(it).is_some()).await;
    let name = other(&cluster).expect("seen before")["metadata"]["name"].as_str().expect("a name").to_owned();
    cluster.change("services", "shop", &name, |it| it["spec"]["clusterIPs"] = json!(["10.96.0.9"]));
    running.until("all are there", |it| addresses(it) == json!([public, inside("10.96.0.9")])).await;

    ask(json!([{ "routability": "Cluster" }]));
    running.until("the other Service is gone", |it| other(it).is_none()).await;
    running
        .until("the load balancer is gone", |it| {
            it.get("services", "shop", "web-postern")["spec"]["type"] == "ClusterIP"
        })
        .await;
    running.until("the public address is gone", |it| addresses(it) == json!([inside("10.96.0.1")])).await;
}
