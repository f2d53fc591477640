//! Scenarios: the whole operator against an API server in memory.

mod addresses;
mod api_server;
mod availability;
mod backends;
mod bundles;
mod channel;
mod classes;
mod contention;
mod convergence;
mod election;
mod generated;
mod inference_pools;
mod ingresses;
mod law;
mod memory;
mod outages;
mod own_policies;
mod parameters;
mod pods;
mod policies;
mod refused;
mod rollouts;
mod shadows;
mod status;
mod storms;
mod traces;
mod workloads;
mod x_backends;

use std::sync::Arc;

use kube::Client;
use postern_controller::{
    Acknowledgements, DataPlanes, DesiredState, Leadership, Operator, Options, Telemetry,
};
use postern_controller_support::Cluster;
use postern_controller_support::shop::{
    CONTROLLER, SHOP, condition, gateway_is, has_no_workload, has_workload, parents,
};
use postern_translate::snapshot::{Hosts, Infrastructure, Settings};
use tokio::sync::watch;

/// A running operator, with the inputs that a test controls. Dropping it stops translation and all writes.
struct Running {
    /// Its metrics.
    telemetry: Telemetry,
    desired: watch::Receiver<Option<Arc<DesiredState>>>,
    cluster: Cluster,
    leads: watch::Sender<bool>,
    acknowledged: watch::Sender<Acknowledgements>,
    _ca: watch::Sender<Option<String>>,
    /// Its election ends when it is dropped.
    _operator: Operator,
}

/// Starts an operator that leads.
fn start(cluster: &Cluster) -> Running {
    start_release(cluster, "example.com/postern:1")
}

/// Starts an operator that leads, with this image for data planes. It rolls out two Deployments at a time.
fn start_release(cluster: &Cluster, image: &str) -> Running {
    start_with(cluster, cluster.client(), image, Hosts::default())
}

/// The same with a client that a test has made, and rules for hosts.
fn start_with(cluster: &Cluster, client: Client, image: &str, hosts: Hosts) -> Running {
    start_adjusted(cluster, client, image, hosts, |_| {})
}

/// The same with an operator that leads only while it holds the Lease `postern-system/postern`.
fn start_candidate(cluster: &Cluster, client: Client, replica: &str, hosts: Hosts) -> Running {
    start_adjusted(cluster, client, "example.com/postern:1", hosts, |options| {
        options.replica = replica.into();
        options.leadership = Leadership::Lease { namespace: "postern-system".into(), name: "postern".into() };
    })
}

/// Starts an operator whose options a test has changed.
fn start_adjusted(
    cluster: &Cluster,
    client: Client,
    image: &str,
    hosts: Hosts,
    adjust: impl FnOnce(&mut Options),
) -> Running {
    let telemetry = Telemetry::default();
    let (leads, acknowledged) = (watch::Sender::new(true), watch::Sender::default());
    let ca = watch::Sender::new(Some("bundle".to_owned()));
    let data_planes = DataPlanes::External { ca: ca.subscribe(), acknowledged: acknowledged.subscribe() };
    let mut options = options(image, hosts, &leads, data_planes);
    adjust(&mut options);
    let operator = Operator::start(client, options, &telemetry);
    Running {
        telemetry,
        desired: operator.desired(),
        cluster: cluster.clone(),
        leads,
        acknowledged,
        _ca: ca,
        _operator: operator,
    }
}

/// Returns the options of an operator that writes while `leads` is true.
fn options(image: &str, hosts: Hosts, leads: &watch::Sender<bool>, data_planes: DataPlanes) -> Options {
    let infrastructure = Some(Infrastructure { image: image.into(), ..Infrastructure::default() });
    Options {
        translation: Settings { infrastructure, hosts, ..Settings::default() },
        replica: "test".into(),
        concurrent_rollouts: 2,
        leadership: Leadership::External(leads.subscribe()),
        data_planes,
        admin: None,
    }
}

/// Returns a cluster with [`SHOP`], and an operator that has accepted its route.
async fn shop() -> (Cluster, Running) {
    let cluster = Cluster::default();
    cluster.put(SHOP);
    let running = start(&cluster);
    running.until("the route is accepted", |it| parents(it).len() == 1).await;
    (cluster, running)
}

impl Running {
    /// Waits until the cluster satisfies a condition, and fails the test if it never does.
    async fn until(&self, what: &str, holds: impl Fn(&Cluster) -> bool) {
        self.cluster.until(what, holds).await;
    }

    /// Waits until nothing is written any more; returns what was written until then.
    async fn at_rest(&self) -> Vec<String> {
        self.cluster.at_rest().await
    }
}
