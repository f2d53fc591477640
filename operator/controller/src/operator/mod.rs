//! Starts the tasks of an operator and connects them with each other.

use std::sync::Arc;

use kube::Client;
use postern_common::file_limit;
use postern_translate::snapshot::Settings;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::apply::Applier;
use crate::channel::{self, CaRotator, KeySources, Limits, Standing, TicketSeeds, TicketStore};
use crate::leader::Election;
use crate::status::{Events, StatusWriter, no_endpoints, refusals, shadows, waiting};
use crate::telemetry::{self, Telemetry};
use crate::translate::cpu_share::CpuShare;
use crate::translate::observe::{Acknowledgements, WorkloadErrors};
use crate::translate::{self, DesiredState, Inputs};

/// What an operator is started with.
pub struct Options {
    /// The controller name, the kinds to watch, and the settings for workloads.
    pub translation: Settings,
    /// The unique name of this replica, for the Lease and for Events.
    pub replica: String,
    /// How many Deployments are rolled out at a time when a release or the parameters of a class change.
    pub concurrent_rollouts: usize,
    /// Decides when this replica writes.
    pub leadership: Leadership,
    /// Where acknowledgements of configuration come from.
    pub data_planes: DataPlanes,
    /// Where to serve `/metrics`, `/healthz` and `/readyz`.
    pub admin: Option<TcpListener>,
}

/// Decides when a replica writes to the cluster.
pub enum Leadership {
    /// The replica writes while it holds a Lease.
    Lease {
        /// The namespace of the Lease.
        namespace: String,
        /// The name of the Lease.
        name: String,
    },
    /// The replica writes while the caller sends `true`. It stops writing for good when the sender is dropped.
    External(watch::Receiver<bool>),
}

/// How an operator deals with data planes.
pub enum DataPlanes {
    /// The operator serves data planes their configuration, and keeps a CA by which they trust it.
    Served {
        /// Where data planes connect.
        listener: TcpListener,
        /// The host names that the operator's certificate must cover.
        names: Vec<String>,
        /// The namespace of the Secret that holds the CA, and the seeds of ticket keys.
        namespace: String,
        /// The name of the Secret that holds the CA.
        secret: String,
    },
    /// The caller simulates the data planes, so that a test needs no sockets and can pause the clock. Translation ends when the
    /// sender of `acknowledged` is dropped.
    External {
        /// The CA certificates for workloads, in PEM. No workload is applied while there are none.
        ca: watch::Receiver<Option<String>>,
        /// What the data planes of each Gateway have acknowledged.
        acknowledged: watch::Receiver<Acknowledgements>,
    },
}

/// The latest desired state; `None` until the objects of the cluster have been listed and translated.
type Desired = watch::Receiver<Option<Arc<DesiredState>>>;

/// A running operator. Its tasks run until their runtime ends.
pub struct Operator {
    desired: Desired,
    telemetry: Telemetry,
    stop: watch::Sender<bool>,
    election: Option<JoinHandle<()>>,
}

impl Operator {
    /// Starts all tasks. Each request has a deadline, and failed ones are retried, so the API server need not be available.
    ///
    /// Panics outside of a Tokio runtime.
    pub fn start(client: Client, options: Options, telemetry: &Telemetry) -> Self {
        let Options { translation: settings, replica, concurrent_rollouts, leadership, data_planes, admin } =
            options;
        let client = crate::client::decodable(crate::client::limited(client));
        let (cluster_to, cluster) = watch::channel(None);
        let (desired_to, desired) = watch::channel(None);
        let (errors_to, workload_errors) = watch::channel(WorkloadErrors::default());
        let stop = watch::Sender::new(false);

        let (relays, leads, election) = match leadership {
            Leadership::External(leads) => (leads.clone(), leads, None),
            Leadership::Lease { namespace, name } => {
                let (leads_to, leads) = watch::channel(false);
                let candidate = Election::new(client.clone(), &namespace, &name, &replica);
                let relays = candidate.is_last_holder();
                let election = candidate.run(has_state(desired.clone()), leads_to, stop.subscribe());
                (relays, leads, Some(tokio::spawn(election)))
            }
        };
        let limits = Limits::for_files(file_limit(), crate::watch::extra_watches(&settings));
        let (ca, acknowledged) = data_planes.start(limits, &client, &desired, &leads, relays, telemetry);
        if let Some(listener) = admin {
            let desired = desired.clone();
            tokio::spawn(telemetry::serve(listener, telemetry.clone(), move || desired.borrow().is_some()));
        }

        let controller = settings.controller_name.clone();
        let events = Events::new(client.clone(), &controller, &replica);
        tokio::spawn(crate::watch::run(client.clone(), settings.clone(), cluster_to, telemetry.clone()));
        tokio::spawn(refusals::run(acknowledged.clone(), desired.clone(), leads.clone(), events.clone()));
        let annotations = settings.annotations.clone().unwrap_or_default();
        tokio::spawn(waiting::run(desired.clone(), leads.clone(), events.clone(), annotations));
        let applier =
            Applier::new(client.clone(), &settings, concurrent_rollouts, errors_to, telemetry.clone());
        let inputs = Inputs { settings, cluster, acknowledged, workload_errors };
        tokio::spawn(translate::run(inputs, desired_to, CpuShare::default(), telemetry.clone()));
        tokio::spawn(applier.run(desired.clone(), leads.clone(), ca));
        let writer = StatusWriter::new(client, &controller, events.clone(), telemetry.clone());
        let (shadowed_to, shadowed) = watch::channel(None);
        tokio::spawn(shadows::run(desired.clone(), leads.clone(), shadowed_to));
        tokio::spawn(writer.run(desired.clone(), leads.clone(), shadowed));
        tokio::spawn(no_endpoints::run(desired.clone(), leads.clone(), events));
        tokio::spawn(export_leadership(leads, telemetry.clone()));
        Self { desired, telemetry: telemetry.clone(), stop, election }
    }

    /// Subscribes to the desired state, which is `None` until the objects of the cluster have been listed and translated.
    pub fn desired(&self) -> Desired {
        self.desired.clone()
    }

    /// Releases the Lease and sends the remaining traces. Takes a few seconds at most.
    pub async fn stop(self) {
        self.stop.send_replace(true);
        if let Some(election) = self.election {
            let _ = election.await;
        }
        self.telemetry.traces.stop().await;
    }
}

impl DataPlanes {
    /// Starts serving data planes, unless they are simulated. Returns the CA bundle and the acknowledgements of data planes.
    fn start(
        self,
        limits: Limits,
        client: &Client,
        desired: &Desired,
        leads: &watch::Receiver<bool>,
        relays: watch::Receiver<bool>,
        telemetry: &Telemetry,
    ) -> (watch::Receiver<Option<String>>, watch::Receiver<Acknowledgements>) {
        match self {
            Self::External { ca, acknowledged } => (ca, acknowledged),
            Self::Served { listener, names, namespace, secret } => {
                let (ca_to, ca) = watch::channel(None);
                let (tls_to, tls) = watch::channel(None);
                let (sessions_to, sessions) = watch::channel(None);
                let (acknowledged_to, acknowledged) = watch::channel(Acknowledgements::default());
                let rotator = CaRotator::new(
                    client.clone(),
                    &namespace,
                    &secret,
                    names,
                    leads.clone(),
                    desired.clone(),
                );
                tokio::spawn(rotator.run(tls_to, ca_to, sessions_to));
                let (tickets_to, tickets) = watch::channel(TicketSeeds::default());
                tokio::spawn(
                    TicketStore::new(client.clone(), &namespace, &secret, leads.clone()).run(tickets_to),
                );
                let (client, desired, telemetry) = (client.clone(), desired.clone(), telemetry.clone());
                let standing =
                    Standing { leads: leads.clone(), relays, age: telemetry.watch_ages.follow_oldest() };
                tracing::info!(?limits, "accepting connections from data planes");
                tokio::spawn(channel::serve(
                    channel::Listener { socket: listener, limits, standing },
                    tls,
                    client,
                    desired,
                    KeySources { sessions, tickets },
                    acknowledged_to,
                    telemetry,
                ));
                (ca, acknowledged)
            }
        }
    }
}

/// Waits until the objects of the cluster have been listed and translated.
async fn has_state(mut desired: Desired) {
    // The sender is gone when the operator ends.
    let _ = desired.wait_for(Option::is_some).await;
}

/// Keeps the metric of leadership up to date.
async fn export_leadership(mut leads: watch::Receiver<bool>, telemetry: Telemetry) {
    loop {
        telemetry.leads.set(i64::from(*leads.borrow_and_update()));
        if leads.changed().await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests;
