//! What an implementation spends from the start of a measurement until it is at rest again: CPU time, memory and status writes.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::fixture::Fixture;
use super::implementation::Pods;
use super::results::Results;
use super::table::{Cost, Costs, Row};
use crate::cluster::Error;
use crate::convergence::operator;
use crate::latency::Usage;

/// A measurement that has begun.
pub struct Meter<'a> {
    fixture: &'a Fixture,
    before: Reading,
}

struct Reading {
    pods: Pods,
    writes: StatusWrites,
    /// All writes that Postern's operator has attempted, also of workloads. Others have no such count.
    own_writes: Option<f64>,
}

/// The attempts to write a status of the Gateway API, as the API server has counted them.
#[derive(Debug, Default, PartialEq)]
struct StatusWrites {
    gateways: f64,
    all: f64,
}

/// A control plane is at rest when it has written nothing for this time, and has used no more CPU time than [`IDLE`].
const QUIET: Duration = Duration::from_secs(3);
const IDLE: Duration = Duration::from_millis(300);

impl<'a> Meter<'a> {
    /// Waits until the control plane is at rest, and begins to measure.
    pub async fn start(fixture: &'a Fixture) -> Result<Self, Error> {
        wait_for_rest(fixture).await?;
        Ok(Self { fixture, before: Reading::take(fixture).await? })
    }

    /// Waits until the control plane is at rest, and adds the row. It is also added if that fails, with the costs until then.
    pub async fn finish(self, results: &mut Results<'_>, row: Row) -> Result<(), Error> {
        let rest = wait_for_rest(self.fixture).await;
        let after = Reading::take(self.fixture).await?;
        results.add(Row { costs: after.costs_since(&self.before), ..row })?;
        results.equal("none of its pods has restarted", after.pods.restarts, self.before.pods.restarts);
        rest
    }
}

/// Waits until the control plane has done everything that follows from the changes so far.
///
/// Fails at the limit of the fixture.
pub async fn wait_for_rest(fixture: &Fixture) -> Result<(), Error> {
    let (start, limit) = (Instant::now(), fixture.limit);
    let mut last = Reading::take(fixture).await;
    loop {
        sleep(QUIET).await;
        let now = Reading::take(fixture).await;
        let why = match (&last, &now) {
            (Ok(last), Ok(now)) if now.has_rested_since(last) => return Ok(()),
            // A busy operator or API server may answer late.
            (_, Err(error)) => format!("cannot read the metrics: {error}"),
            _ => format!("the control plane is still busy after {limit:?}"),
        };
        if start.elapsed() > limit {
            return Err(why.into());
        }
        last = now;
    }
}

impl Reading {
    async fn take(fixture: &Fixture) -> Result<Self, Error> {
        let Fixture { cluster, implementation, .. } = fixture;
        let metrics = cluster.client.request_text(http::Request::get("/metrics").body(Vec::new())?).await?;
        let own_writes =
            if implementation.is_postern() { Some(operator::attempted_writes(cluster).await?) } else { None };
        Ok(Self {
            pods: implementation.read(cluster).await?,
            writes: StatusWrites::sum(&metrics),
            own_writes,
        })
    }

    fn has_rested_since(&self, earlier: &Self) -> bool {
        self.writes == earlier.writes
            && self.own_writes == earlier.own_writes
            && self.pods.control_plane.cpu_time_since(&earlier.pods.control_plane) <= IDLE
    }

    fn costs_since(&self, earlier: &Self) -> Costs {
        let (now, then) = (&self.pods, &earlier.pods);
        let restarts = now.restarts_since(then);
        let cost = |now: Usage, then: Usage| {
            Some(Cost {
                cpu_seconds: (restarts == 0).then(|| now.cpu_time_since(&then).as_secs_f64()),
                mib: now.resident_mib()?,
                anonymous_mib: now.anonymous_mib()?,
                peak_mib: now.peak_mib()?,
            })
        };
        let first = cost(now.control_plane, then.control_plane);
        let mut costs = Costs {
            gateway_writes: self.writes.gateways - earlier.writes.gateways,
            status_writes: self.writes.all - earlier.writes.all,
            restarts,
            together: first,
            ..Costs::default()
        };
        if let Some((now, then)) = now.data_plane.zip(then.data_plane) {
            costs.control_plane = first;
            costs.data_plane = cost(now, then);
            costs.together = first.zip(costs.data_plane).map(|(control, data)| control.plus(data));
        }
        costs
    }
}

impl StatusWrites {
    /// Reads them from the metrics of the API server.
    fn sum(metrics: &str) -> Self {
        let mut sum = Self::default();
        for (name, value) in operator::parse_metrics(metrics) {
            let is_write = name.starts_with("apiserver_request_total{")
                && name.contains("group=\"gateway.networking.k8s.io\"")
                && name.contains("subresource=\"status\"")
                && !name.contains("verb=\"GET\"");
            if is_write {
                sum.all += value;
                if name.contains("resource=\"gateways\"") {
                    sum.gateways += value;
                }
            }
        }
        sum
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_writes_are_summed_by_kind() {
        let line = |group: &str, resource: &str, subresource: &str, verb: &str, count: u32| {
            let labels = format!(r#"group="{group}",resource="{resource}",subresource="{subresource}""#);
            format!("apiserver_request_total{{{labels},verb=\"{verb}\"}} {count}\n")
        };
        let group = "gateway.networking.k8s.io";
        let metrics = [
            line(group, "gateways", "status", "PUT", 3),
            line(group, "gateways", "status", "PATCH", 1),
            line(group, "gateways", "status", "GET", 20),
            line(group, "gatewayclasses", "status", "PUT", 1),
            line(group, "httproutes", "status", "PUT", 100),
            line(group, "httproutes", "", "POST", 50),
            line("apps", "deployments", "status", "PUT", 7),
        ];
        assert_eq!(StatusWrites::sum(&metrics.concat()), StatusWrites { gateways: 4.0, all: 105.0 });
    }
}
