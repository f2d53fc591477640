//! A data plane between clients and mock pods, all on loopback and in this process.

mod body;
mod clients;
mod handler;
pub mod identity;
pub mod journal;
mod pod;
mod quic;
mod rest;
pub mod setup;

use std::net::SocketAddr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use postern_config::{BackendSettings, Config};
use postern_dataplane::{AccessLogOutput, Limits, Plane, Settings};
use postern_dataplane_support::blocking::Log;
use postern_dataplane_support::http3::relay::upgrade_listeners;
use postern_dataplane_support::{report, settings};

use self::clients::Clients;
pub use self::handler::RESPONSE;
use self::journal::{Journal, Shared};
use self::pod::Pod;
use self::rest::Threads;
use self::setup::{PODS, Setup};
use crate::steps::{Order, Parameters, PodEvent, Service, Via};

/// A timeout that no history reaches.
pub const NEVER: Duration = Duration::from_secs(3600);
/// The part of the budget for bodies that filters and request buffers have, in bytes. It is half of the total.
pub const BODY_SHARE: usize = 2 << 20;
/// The memory for compression, in bytes. It has room for a few encoders.
pub const ENCODER_MEMORY: usize = 3 << 20;
/// How long everything has to be at rest before a state counts as lasting. The longest timer that the data plane needs to get
/// out of a state is that of 5 s between the attempts to reach an endpoint.
pub const PATIENCE: Duration = Duration::from_secs(12);

/// `RULE: DETAILS` for an invariant that does not hold.
pub type Verdict = Result<(), String>;

pub struct World {
    pub parameters: Parameters,
    pub journal: Shared,
    pub clients: Clients,
    pub log: Log,
    /// What [`Self::apply`] puts in force.
    pub setup: Setup,
    /// The settings of backends that have been replaced, each with the first version without it.
    pub replaced: Vec<(Service, usize, Weak<BackendSettings>)>,
    plane: Option<Plane>,
    config: Config,
    gateway: Option<SocketAddr>,
    http3_gateway: Option<SocketAddr>,
    pods: Vec<Pod>,
    threads: Threads,
}

impl World {
    /// Starts the pods, and a data plane without a configuration.
    pub async fn start(parameters: Parameters) -> Self {
        let (journal, log, mut pods) = (Shared::default(), Log::default(), Vec::new());
        for service in Service::ALL {
            for pod in 0..PODS {
                pods.push(Pod::start(service, pod, &journal).await);
            }
        }
        Self {
            parameters,
            clients: Clients::new(&journal, parameters.has_http3),
            plane: Some(Plane::start(settings_for(parameters, &log)).expect("threads")),
            journal,
            log,
            setup: Setup::new(),
            replaced: Vec::new(),
            config: Config::default(),
            gateway: None,
            http3_gateway: None,
            pods,
            threads: Threads::default(),
        }
    }

    pub fn plane(&self) -> &Plane {
        self.plane.as_ref().expect("it has not been shut down")
    }

    /// Begins the next step in the journal and the transcript.
    pub fn begin_step(&self, title: &str) {
        let journal = &mut *self.journal.borrow_mut();
        journal.step += 1;
        report(format!("{}. {title}", journal.step));
        let refusing = self.pods.iter().enumerate().filter(|(_, pod)| !pod.is_listening());
        journal
            .refusals
            .extend(refusing.map(|(index, _)| (journal.step, Service::ALL[index / PODS], index % PODS)));
    }

    /// Gives the data plane the setup, if that has changed.
    pub async fn apply(&mut self) {
        if self.journal.borrow().versions.last() == Some(&self.setup) {
            return;
        }
        self.add_version();
        let applied = self.plane().apply(Arc::new(self.config.clone())).await;
        self.gateway = applied.open.into_values().next();
        self.http3_gateway = applied.http3.into_values().next();
        self.threads.update();
    }

    fn add_version(&mut self) {
        let (versions, before) =
            (&mut self.journal.borrow_mut().versions, self.config.backend_settings.clone());
        let address = |service: Service, pod: usize| self.pods[service as usize * PODS + pod].address;
        self.setup.write(&mut self.config, versions.last(), address);
        if self.parameters.has_http3 {
            upgrade_listeners(&mut self.config, self.setup.port.into());
        }
        for (key, old) in &before {
            if self.config.backend_settings.get(key).is_none_or(|new| !Arc::ptr_eq(old, new)) {
                self.replaced.push((Service::of(key), versions.len(), Arc::downgrade(old)));
            }
        }
        versions.push(self.setup.clone());
    }

    /// Begins to send a request, and returns its ID.
    pub async fn open(&mut self, order: Order) -> usize {
        self.apply().await;
        if self.parameters.connection_age.is_some() {
            // A request could cross the GOAWAY of an old connection, and these clients do not retry.
            self.clients.retire_connection();
        }
        let gateway = if self.is_http3(order) { self.http3_gateway } else { self.gateway };
        self.clients.open(gateway.expect("an open port"), order).await
    }

    pub async fn change_pod(&mut self, service: Service, index: usize, event: PodEvent) {
        let pod = &mut self.pods[service as usize * PODS + index];
        match event {
            PodEvent::Add | PodEvent::Remove => {}
            PodEvent::AddRefusing | PodEvent::Refuse => pod.stop_listening().await,
            PodEvent::Crash => pod.crash().await,
            PodEvent::Freeze => _ = pod.is_frozen.send_replace(true),
            PodEvent::Heal => pod.heal().await,
        }
        if matches!(event, PodEvent::Add | PodEvent::AddRefusing | PodEvent::Remove) {
            self.setup.services[service as usize].is_endpoint[index] = event != PodEvent::Remove;
        }
        let journal = &mut *self.journal.borrow_mut();
        if matches!(event, PodEvent::AddRefusing | PodEvent::Refuse | PodEvent::Crash) {
            journal.outages.push((journal.step, service));
            journal.refusals.push((journal.step, service, index));
        }
        if (service, index) == (Service::Provider, 0) {
            journal.provider.is_frozen = *pod.is_frozen.borrow();
        }
        journal.frozen.extend((event == PodEvent::Freeze).then_some(service));
    }

    /// Notes that the open requests are about to be aborted.
    pub fn cut_requests(&self) {
        self.journal
            .borrow_mut()
            .requests
            .iter_mut()
            .for_each(|request| request.is_cut |= request.end.is_none());
    }

    /// Notes the same for requests over HTTP/3 that still drain on the port of the setup. A port that is opened again needs their socket.
    pub fn cut_http3_on_reopened_port(&self) {
        let Journal { requests, versions, .. } = &mut *self.journal.borrow_mut();
        for request in
            requests.iter_mut().filter(|request| self.is_http3(request.order) && request.end.is_none())
        {
            request.is_cut |= versions[request.began.version].port == self.setup.port;
        }
    }

    fn is_http3(&self, order: Order) -> bool {
        self.parameters.has_http3 && order.via == Via::Http2
    }

    /// Shuts the data plane down at once, which also flushes its log.
    pub async fn shut_down(&mut self) {
        self.cut_requests();
        self.plane.take().expect("it has not been shut down").drain(Duration::ZERO).await;
    }

    /// Waits until everything is at rest and `check` passes. Panics with its verdict once that has lasted for [`PATIENCE`].
    ///
    /// Only the pauses between two rests count, so a slow machine uses up no patience.
    pub async fn until(&self, check: impl Fn(&Journal) -> Verdict) {
        let mut waited = Duration::ZERO;
        loop {
            self.threads.rest().await;
            let version = self.journal.borrow().now().version;
            self.journal.borrow_mut().rested_version = version;
            let Err(violation) = check(&self.journal.borrow()) else { return };
            assert!(waited < PATIENCE, "{violation}");
            let pause = waited.clamp(Duration::from_millis(10), Duration::from_millis(500));
            tokio::time::sleep(pause).await;
            waited += pause;
        }
    }
}

/// Returns settings with small budgets, under which only the timeouts of policies expire.
fn settings_for(parameters: Parameters, log: &Log) -> Settings {
    let limits = Limits {
        buffered_total: Some(2 * BODY_SHARE),
        compression_memory: Some(ENCODER_MEMORY),
        health_checks: 2,
        connection_age: parameters.connection_age.map(Duration::from_millis),
        handshake: NEVER,
        head_time: NEVER,
        keep_alive: NEVER,
        client_idle: NEVER,
        backend_idle: NEVER,
        buffer_wait: NEVER,
        connect: NEVER,
        callout: NEVER,
        ..Limits::default()
    };
    Settings {
        workers: 1 + usize::from(parameters.has_two_workers),
        drain: if parameters.drain_aborts { Duration::ZERO } else { NEVER },
        access_log: AccessLogOutput::Writer(Box::new(log.clone())),
        limits,
        ..settings([80, 81])
    }
}
