//! The steady changes of a living cluster, at the pace of gateway-api-bench: a pod every two seconds, and a route every second.

use std::time::Duration;

use serde_json::Value;
use tokio::time::{MissedTickBehavior, interval};

use crate::cluster::{Cluster, Error};

/// The changes so far. The count goes on after a pause, so that none is made twice.
#[derive(Default)]
pub struct Churn {
    pods: usize,
    routes: usize,
}

/// The objects that change. Each is returned as it is after the change with this number.
pub trait Churning {
    /// Returns an EndpointSlice in which a pod has gone or come.
    fn with_other_pod(&self, change: usize) -> Value;
    /// Returns a route with another match.
    fn with_other_match(&self, change: usize) -> Value;
}

const POD_INTERVAL: Duration = Duration::from_secs(2);
const ROUTE_INTERVAL: Duration = Duration::from_secs(1);

impl Churn {
    /// Makes changes until `work` is done, and returns its result. Fails when the API server refuses a change.
    pub async fn during<T>(
        &mut self,
        cluster: &Cluster,
        objects: &impl Churning,
        work: impl Future<Output = T>,
    ) -> Result<T, Error> {
        let pods = repeat(cluster, POD_INTERVAL, &mut self.pods, |change| objects.with_other_pod(change));
        let routes =
            repeat(cluster, ROUTE_INTERVAL, &mut self.routes, |change| objects.with_other_match(change));
        tokio::select! {
            result = work => Ok(result),
            error = pods => Err(error),
            error = routes => Err(error),
        }
    }
}

/// Writes one change in each period, until one fails.
async fn repeat(
    cluster: &Cluster,
    period: Duration,
    count: &mut usize,
    changed: impl Fn(usize) -> Value,
) -> Error {
    let mut ticks = interval(period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        *count += 1;
        if let Err(error) = cluster.change_one(changed(*count)).await {
            return error;
        }
    }
}
