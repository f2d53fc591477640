//! `route-changes`: the requests that are lost while their route is changed.

use std::time::Duration;

use clap::Args;
use serde_json::Value;
use tokio::time::{Instant, sleep};

use super::fixture::{BACKEND, Fixture, NAMESPACE, backend, route};
use super::meter::Meter;
use super::results::Results;
use super::table::{Row, Traffic};
use crate::cluster::Error;
use crate::latency::{Expected, Percentiles};

/// The size of the test.
#[derive(Args, Clone)]
pub struct Options {
    /// Changes of the route
    #[arg(long, default_value_t = 100)]
    pub iterations: usize,
    /// Requests per second
    #[arg(long, default_value_t = 1_000.0)]
    pub rate: f64,
}

/// The backend that takes turns with the other one.
const ALTERNATIVE: &str = "alternative";
const PAUSE: Duration = Duration::from_millis(200);

/// Changes the backend and a filter of the route under traffic. None of the requests may be lost.
pub async fn run(fixture: &Fixture, results: &mut Results<'_>, options: &Options) -> Result<(), Error> {
    fixture.cluster.apply(NAMESPACE, &backend(ALTERNATIVE, 8080, 1)).await?;
    let mut client = fixture.client()?;
    // Both backends answer before the traffic begins, so that only changes of the route can lose a request.
    for revision in [1, 0] {
        fixture.apply_route(&changed(revision)).await?;
        client.wait_for("changed", Expected::Revision(&revision.to_string())).await?;
    }

    let meter = Meter::start(fixture).await?;
    let load = fixture.load("changed", options.rate)?;
    let measured = async {
        let mut times = Vec::with_capacity(options.iterations);
        for revision in 1..=options.iterations {
            sleep(PAUSE).await;
            let (start, wanted) = (Instant::now(), revision.to_string());
            let route = changed(revision);
            let served = client.wait_for("changed", Expected::Revision(&wanted));
            let (applied, served) = tokio::join!(fixture.apply_route(&route), served);
            applied?;
            times.push(served? - start);
        }
        sleep(PAUSE).await;
        Ok::<_, Error>(times)
    };
    let times = measured.await;
    let traffic = Traffic::report(&load.stop(1).await?);
    results.equal("route changes lose no request", traffic.lost, 0);
    let row = Row {
        test: "route changes under traffic".into(),
        size: format!("{} changes, {} requests a second", options.iterations, options.rate),
        propagation: Some(Percentiles::new(times?).into()),
        traffic: Some(traffic),
        ..Row::default()
    };
    meter.finish(results, row).await
}

fn changed(revision: usize) -> Value {
    let (service, port) = if revision.is_multiple_of(2) { (BACKEND, 80) } else { (ALTERNATIVE, 8080) };
    route("changed", &revision.to_string(), service, port)
}
