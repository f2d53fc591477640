//! The whole operator with objects that make translation panic. Only a build for unit tests has such objects.

use postern_controller_support::Cluster;
use postern_controller_support::shop::{condition, gateway_is};
use postern_translate::snapshot::Infrastructure;
use serde_json::Value;

use super::*;
use crate::translate::guarded::tests::{PANICS, route, shop};

/// An operator that leads until this is dropped.
struct Running {
    telemetry: Telemetry,
    _inputs: (watch::Sender<bool>, watch::Sender<Option<String>>, watch::Sender<Acknowledgements>),
}

fn start(cluster: &Cluster) -> Running {
    let (leads, acknowledged) = (watch::Sender::new(true), watch::Sender::default());
    let ca = watch::Sender::new(Some("bundle".to_owned()));
    let infrastructure =
        Infrastructure { image: "example.com/postern:1".into(), ..Infrastructure::default() };
    let options = Options {
        translation: Settings { infrastructure: Some(infrastructure), ..Settings::default() },
        replica: "test".into(),
        concurrent_rollouts: 2,
        leadership: Leadership::External(leads.subscribe()),
        data_planes: DataPlanes::External { ca: ca.subscribe(), acknowledged: acknowledged.subscribe() },
        admin: None,
    };
    let telemetry = Telemetry::default();
    Operator::start(cluster.client(), options, &telemetry);
    Running { telemetry, _inputs: (leads, ca, acknowledged) }
}

#[tokio::test]
async fn poisoned_route_is_reported_and_all_others_converge() {
    let cluster = Cluster::default();
    cluster.put(&shop());
    let running = start(&cluster);
    let of = |it: &Cluster, number: u32| {
        let route = it.get("httproutes", "shop", &format!("web-{number}"));
        let parent = &route["status"]["parents"][0]["conditions"];
        let is_current = parent[0]["observedGeneration"] == route["metadata"]["generation"];
        (condition(parent, "Accepted"), is_current)
    };
    let is_fine = |it: &Cluster, number: u32| of(it, number) == ("True/Accepted".into(), true);
    cluster.until("all are accepted", |it| (0..100).all(|number| is_fine(it, number))).await;
    cluster.put(&route("web", 42, ", generateName: panics").replace("h42.test", "changed.test"));
    cluster.until("it is named", |it| of(it, 42) == ("False/InternalError".into(), true)).await;
    assert!(running.telemetry.panics.get() > 0);
    for number in (0..100).filter(|number| *number != 42) {
        cluster.put(&route("web", number, "").replace(".test", ".changed"));
    }
    cluster
        .until("the others converge", |it| (0..100).filter(|it| *it != 42).all(|number| is_fine(it, number)))
        .await;
    cluster.at_rest().await;
    // A Gateway that makes translation panic keeps its workload.
    cluster.change("gateways", "shop", "web", |it| {
        it["metadata"]["generateName"] = PANICS.into();
        it["spec"]["listeners"][0]["port"] = 81.into();
    });
    cluster.until("it is named, too", |it| gateway_is(it, "Accepted", "False/InternalError")).await;
    cluster.at_rest().await;
    assert!(!cluster.get("deployments", "shop", "web-postern").is_null());
    cluster.change("gateways", "shop", "web", |it| {
        it["metadata"]["generateName"] = Value::Null;
        it["spec"]["listeners"][0]["port"] = 80.into();
    });
    cluster.put(&route("web", 42, ""));
    cluster
        .until("all is well again", |it| is_fine(it, 42) && gateway_is(it, "Accepted", "True/Accepted"))
        .await;
}

#[tokio::test]
async fn poisoned_gateway_keeps_its_workload_when_the_operator_restarts() {
    let cluster = Cluster::default();
    cluster.put(&shop());
    let running = start(&cluster);
    let is_there = |it: &Cluster| !it.get("deployments", "shop", "other-postern").is_null();
    cluster.until("there is a Deployment", is_there).await;
    cluster.at_rest().await;
    drop(running);
    cluster.change("gateways", "shop", "other", |it| {
        it["metadata"]["generateName"] = PANICS.into();
    });
    let _running = start(&cluster);
    let told =
        |it: &Cluster| condition(&it.get("gateways", "shop", "other")["status"]["conditions"], "Accepted");
    cluster.until("it is named", |it| told(it) == "False/InternalError").await;
    cluster.at_rest().await;
    assert!(is_there(&cluster));
}
