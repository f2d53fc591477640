//! Scenarios: the whole operator against an API server in memory.

mod addresses;
mod classes;
mod contention;
mod convergence;
mod election;
mod ingresses;
mod memory;
mod outages;
mod parameters;
mod policies;
mod refused;
mod rollouts;
mod status;
mod storms;
mod traces;
mod workloads;
mod x_backends;

use std::sync::Arc;
use std::time::Duration;

use kube::Client;
pub use postern_controller_support::shop::{
    CONTROLLER, SHOP, condition, gateway_is, has_no_workload, has_workload, parents,
};
use postern_translate::snapshot::{Hosts, Infrastructure, Settings};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::apply::Applier;
use crate::status::events::Events;
use crate::status::refusals;
use crate::status::write::StatusWriter;
use crate::telemetry::Telemetry;
use crate::translate::cpu_share::Budget;
use crate::translate::observe::{Acknowledgements, WorkloadErrors};
use crate::translate::{self, DesiredState, Inputs, Outputs};
use postern_controller_support::Cluster;

/// A running operator, with the inputs that a test controls.
pub struct Running {
    /// Its metrics.
    pub telemetry: Telemetry,
    desired: watch::Receiver<Option<Arc<DesiredState>>>,
    cluster: Cluster,
    leads: watch::Sender<bool>,
    acknowledged: watch::Sender<Acknowledgements>,
    _ca: watch::Sender<Option<String>>,
}

/// Starts an operator that leads.
pub fn start(cluster: &Cluster) -> Running {
    start_release(cluster, "example.com/postern:1")
}

/// Starts an operator that leads, with this image for data planes. It rolls out two Deployments at a time.
pub fn start_release(cluster: &Cluster, image: &str) -> Running {
    start_with(cluster, cluster.client(), image, Hosts::default())
}

/// The same with a client that a test has made, and rules for hosts.
fn start_with(cluster: &Cluster, client: Client, image: &str, hosts: Hosts) -> Running {
    let telemetry = Telemetry::default();
    let (state_to, state) = watch::channel(None);
    let (desired_to, desired) = watch::channel(None);
    let (translations_to, _) = watch::channel(None);
    let (errors_to, workload_errors) = watch::channel(WorkloadErrors::default());
    let (acknowledged_to, acknowledged) = watch::channel(Acknowledgements::default());
    let (leads_to, leads) = watch::channel(true);
    let (ca_to, ca) = watch::channel(Some("bundle".to_owned()));
    let settings = Settings {
        infrastructure: Some(Infrastructure { image: image.into(), ..Infrastructure::default() }),
        hosts,
        ..Settings::default()
    };
    let events = Events::new(client.clone(), CONTROLLER, "test");
    tokio::spawn(crate::watch::run(client.clone(), settings.clone(), state_to, telemetry.clone()));
    let refusals = refusals::run(acknowledged.clone(), desired.clone(), leads.clone(), events.clone());
    tokio::spawn(refusals);
    let inputs = Inputs { settings, cluster: state, acknowledged, workload_errors };
    let outputs = Outputs { desired: desired_to, translations: translations_to };
    tokio::spawn(translate::run(inputs, outputs, Budget::default(), telemetry.clone()));
    let applier = Applier::new(client.clone(), CONTROLLER, 2, telemetry.clone());
    tokio::spawn(applier.run(desired.clone(), leads.clone(), ca, errors_to));
    let writer = StatusWriter::new(client, CONTROLLER, events, telemetry.clone());
    tokio::spawn(writer.run(desired.clone(), leads));
    Running {
        telemetry,
        desired,
        cluster: cluster.clone(),
        leads: leads_to,
        acknowledged: acknowledged_to,
        _ca: ca_to,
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
    pub async fn until(&self, what: &str, holds: impl Fn(&Cluster) -> bool) {
        let wait = async {
            while !holds(&self.cluster) {
                sleep(Duration::from_millis(10)).await;
            }
        };
        assert!(timeout(Duration::from_secs(20), wait).await.is_ok(), "timed out waiting until {what}");
    }

    /// Waits until nothing is written any more; returns what was written until then.
    pub async fn at_rest(&self) -> Vec<String> {
        let mut all = Vec::new();
        loop {
            sleep(Duration::from_millis(400)).await;
            let new = self.cluster.written();
            if new.is_empty() {
                return all;
            }
            all.extend(new);
        }
    }
}
