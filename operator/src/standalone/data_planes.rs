//! Runs one data plane per Gateway, started and drained as Gateways come and go.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::mem;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use postern_config::{ObjectKey, SharedMap};
use postern_dataplane::{AccessLogOutput, Applied, Binds, Plane, Settings};
use postern_translate::Plan;

use super::addresses::{Addresses, PortConflict};

/// How long open requests may take when a Gateway is removed or `serve` stops.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);

/// The running data planes by Gateway.
pub struct DataPlanes {
    planes: BTreeMap<ObjectKey, Plane>,
    addresses: Addresses,
    route_header: bool,
    access_log: bool,
}

/// The result of applying plans.
pub struct AppliedPlans {
    /// What each data plane opened, by Gateway.
    pub applied: BTreeMap<ObjectKey, Applied>,
    /// Ports for which another Gateway has the address.
    pub conflicts: Vec<PortConflict>,
}

impl DataPlanes {
    /// Creates an empty set.
    pub fn new(addresses: Addresses, route_header: bool, access_log: bool) -> Self {
        Self { planes: BTreeMap::new(), addresses, route_header, access_log }
    }

    /// Applies the plans. Data planes of Gateways that are gone are drained in the background.
    ///
    /// Fails if a thread cannot be started.
    pub async fn apply(&mut self, plans: &SharedMap<ObjectKey, Plan>) -> io::Result<AppliedPlans> {
        let gone = Vec::from_iter(self.planes.extract_if(.., |gateway, _| !plans.contains_key(gateway)));
        for (_, plane) in gone {
            tokio::spawn(plane.drain(DRAIN_TIMEOUT));
        }
        let ports = |(gateway, plan): (&ObjectKey, &Plan)| {
            let ports = plan.config.listeners.values().map(|listener| listener.port);
            BTreeSet::from_iter(ports.map(|port| (gateway.clone(), port)))
        };
        let conflicts = self.addresses.assign(&plans.iter().flat_map(ports).collect());
        let mut applied = BTreeMap::new();
        for (gateway, plan) in plans {
            if !self.planes.contains_key(gateway) {
                self.planes.insert(gateway.clone(), Plane::start(self.settings())?);
            }
            let plane = &self.planes[gateway];
            plane.rebind(Binds { overrides: self.addresses.for_gateway(gateway), ..Binds::default() }).await;
            applied.insert(gateway.clone(), plane.apply(Arc::clone(&plan.config)).await);
        }
        Ok(AppliedPlans { applied, conflicts })
    }

    /// Returns the metrics of each data plane by Gateway.
    pub fn metrics(&self) -> Vec<(String, String)> {
        self.planes.iter().map(|(gateway, plane)| (gateway.to_string(), plane.metrics())).collect()
    }

    /// Stops accepting connections, and returns once all requests are answered or the drain timeout is over.
    pub async fn drain(&mut self) {
        join_all(mem::take(&mut self.planes).into_values().map(|plane| plane.drain(DRAIN_TIMEOUT))).await;
    }

    fn settings(&self) -> Settings {
        Settings {
            route_header: self.route_header,
            access_log: if self.access_log { AccessLogOutput::Stdout } else { AccessLogOutput::Off },
            ..Settings::default()
        }
    }
}
