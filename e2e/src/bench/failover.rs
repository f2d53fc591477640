//! `backend-failover`: the requests that are lost while one of several endpoints fails, though Kubernetes holds it for ready.

use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::time::sleep;

use super::endpoint::{Endpoint, Fault};
use super::fixture::{Fixture, NAMESPACE, POD_PORT, endpoint_slice, route, service};
use super::meter::Meter;
use super::results::Results;
use super::table::{Row, Traffic};
use crate::cluster::{Error, poll};
use crate::latency::Expected;
use crate::load::Load;
use crate::report::print_line;

/// The size of the test.
#[derive(Args, Clone)]
pub struct Options {
    /// How often the endpoint fails in each way
    #[arg(long, default_value_t = 5)]
    pub rounds: usize,
    /// Seconds between a failure and a recovery
    #[arg(long, default_value_t = 22)]
    pub seconds: u64,
    /// Requests per second
    #[arg(long, default_value_t = 200.0)]
    pub rate: f64,
    /// Retries of the route's rule, with a second for each attempt. They need CRDs of the experimental channel
    #[arg(long, default_value_t = 0)]
    pub attempts: u32,
}

/// The Service, and its route.
const NAME: &str = "failover";

/// Lets the endpoint die and recover, and then hang and recover.
pub async fn run(fixture: &Fixture, results: &mut Results<'_>, options: &Options) -> Result<(), Error> {
    let mut endpoint = Endpoint::beside_pods(fixture).await?;
    let objects = [
        service(NAMESPACE, NAME),
        endpoint_slice(NAMESPACE, NAME, "healthy", &fixture.pods, POD_PORT),
        endpoint.slice(NAME, "failing"),
    ];
    fixture.cluster.create_all(objects.into_iter()).await?;
    let mut route = route(NAME, "0", NAME, 80);
    if options.attempts > 0 {
        route["spec"]["rules"][0]["retry"] = json!({ "attempts": options.attempts });
        route["spec"]["rules"][0]["timeouts"] = json!({ "backendRequest": "1s" });
    }
    fixture.apply_route(&route).await?;
    fixture.client()?.wait_for(NAME, Expected::Revision("0")).await?;
    for fault in [Fault::Dies, Fault::Hangs] {
        measure(fixture, results, options, &mut endpoint, fault).await?;
    }
    Ok(())
}

async fn measure(
    fixture: &Fixture,
    results: &mut Results<'_>,
    options: &Options,
    endpoint: &mut Endpoint,
    fault: Fault,
) -> Result<(), Error> {
    let meter = Meter::start(fixture).await?;
    let load = fixture.load(NAME, options.rate)?;
    let failures = fail_and_recover(results, options, endpoint, fault, &load).await;
    let outcome = load.stop(1).await?;
    let (faults, back) = failures?;
    let lost: Vec<Duration> = outcome.lost.iter().map(|loss| loss.sent).collect();
    // The requests that wait for the failing endpoint are lost, so a p99 of the others would reward losing them.
    let traffic = Traffic { p99_ms: None, ..Traffic::report(&outcome) };
    print_line(format_args!("        the endpoint got requests again after {back:.1?}"));
    let row = Row {
        test: format!("backend failover, an endpoint {}: until the last error", name(fault)),
        size: format!("{} failures, {} requests a second", options.rounds, options.rate),
        seconds: Some(longest_outage(&faults, &lost).as_secs_f64()),
        traffic: Some(traffic),
        ..Row::default()
    };
    meter.finish(results, row).await
}

/// Lets the endpoint fail and recover under a load; returns when it failed, and after how long it got requests again.
async fn fail_and_recover(
    results: &mut Results<'_>,
    options: &Options,
    endpoint: &mut Endpoint,
    fault: Fault,
    load: &Load,
) -> Result<(Vec<Duration>, Vec<Duration>), Error> {
    let pause = Duration::from_secs(options.seconds);
    let (mut faults, mut back) = (Vec::new(), Vec::new());
    for _ in 0..options.rounds {
        sleep(pause).await;
        faults.push(load.elapsed());
        endpoint.fail(fault).await;
        sleep(pause).await;
        endpoint.recover()?;
        let (recovered, before) = (load.elapsed(), endpoint.requests());
        let is_used = poll(pause, async || Ok(endpoint.requests() > before)).await?;
        results.equal(format_args!("an endpoint that {} gets requests again", name(fault)), is_used, true);
        back.push(load.elapsed() - recovered);
    }
    Ok((faults, back))
}

fn name(fault: Fault) -> &'static str {
    match fault {
        Fault::Dies => "dies",
        Fault::Hangs => "hangs",
    }
}

/// Returns the longest time from a fault until the last lost request before the next one was sent; zero without any.
fn longest_outage(faults: &[Duration], lost: &[Duration]) -> Duration {
    let since_fault = |sent: &Duration| Some(*sent - *faults.iter().rfind(|fault| *fault <= sent)?);
    lost.iter().filter_map(since_fault).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn longest_outage_counts_from_the_fault_before_each_loss() {
        let seconds = |all: &[u64]| Vec::from_iter(all.iter().copied().map(Duration::from_secs));
        let faults = seconds(&[10, 50]);
        assert_eq!(longest_outage(&faults, &seconds(&[9, 11, 13, 52])), Duration::from_secs(3));
        assert_eq!(longest_outage(&faults, &seconds(&[9])), Duration::ZERO);
        assert_eq!(longest_outage(&faults, &[]), Duration::ZERO);
    }
}
