//! `propagation`: how long a new route takes until it answers, beside more and more others.

use clap::Args;
use tokio::time::Instant;

use super::fixture::{BACKEND, Fixture, route};
use super::meter::Meter;
use super::results::Results;
use super::table::Row;
use crate::cluster::Error;
use crate::latency::{Expected, Percentiles};

/// The size of the test.
#[derive(Args, Clone)]
pub struct Options {
    /// Routes to create, one after the other
    #[arg(long, default_value_t = 3_000)]
    pub routes: usize,
}

/// Creates the routes and prints the times.
pub async fn run(fixture: &Fixture, results: &mut Results<'_>, options: &Options) -> Result<(), Error> {
    let meter = Meter::start(fixture).await?;
    let start = Instant::now();
    let (times, errors) = measure(fixture, "new", options.routes).await?;
    results.equal("a new route answers 404 and then 200, nothing else", errors, 0);
    let row = Row {
        test: "propagation: until the last one answers".into(),
        size: format!("{} routes, one after the other", options.routes),
        seconds: Some(start.elapsed().as_secs_f64()),
        errors: Some(errors),
        propagation: Some(times.into()),
        ..Row::default()
    };
    meter.finish(results, row).await
}

/// Creates the routes `PREFIX-0` and so on, each after the one before has answered; returns the times from each write to the first
/// right response, and the number of requests that were neither answered with 404 nor with 200.
pub async fn measure(fixture: &Fixture, prefix: &str, count: usize) -> Result<(Percentiles, usize), Error> {
    let mut client = fixture.client()?;
    let mut times = Vec::with_capacity(count);
    for number in 0..count {
        let name = format!("{prefix}-{number}");
        let start = Instant::now();
        // Polled during the write, since the route may be served before the API server answers.
        let created = fixture.cluster.create_one(route(&name, "0", BACKEND, 80));
        let (created, served) = tokio::join!(created, client.wait_for(&name, Expected::Revision("0")));
        created?;
        times.push(served? - start);
    }
    Ok((Percentiles::new(times), client.errors))
}
