//! `attached-routes`: how long `attachedRoutes` of a Gateway's status lags behind, and how often it is written.

use clap::Args;
use tokio::time::Instant;

use super::fixture::{BACKEND, Fixture, NAMESPACE, route};
use super::meter::Meter;
use super::results::Results;
use super::table::Row;
use crate::cluster::{Error, observe};
use crate::report::print_line;

/// The size of the test.
#[derive(Args, Clone)]
pub struct Options {
    /// Routes to attach to the Gateway
    #[arg(long, default_value_t = 1_000)]
    pub routes: usize,
}

/// Attaches all routes and deletes them again. The time counts from the last write until the status has the right number.
pub async fn run(fixture: &Fixture, results: &mut Results<'_>, options: &Options) -> Result<(), Error> {
    let name = |number| format!("attached-{number}");
    let size = format!("{} routes", options.routes);

    let meter = Meter::start(fixture).await?;
    let start = Instant::now();
    fixture
        .cluster
        .create_all((0..options.routes).map(|number| route(&name(number), "0", BACKEND, 80)))
        .await?;
    print_line(format_args!("        {size} are created in {:.1?}", start.elapsed()));
    let seconds = wait_for_count(fixture, results, options.routes).await?;
    let test = "attached routes: until all are counted".into();
    meter.finish(results, Row { test, size: size.clone(), seconds, ..Row::default() }).await?;

    let meter = Meter::start(fixture).await?;
    let start = Instant::now();
    fixture.delete_routes((0..options.routes).map(name)).await?;
    print_line(format_args!("        they are deleted in {:.1?}", start.elapsed()));
    let seconds = wait_for_count(fixture, results, 0).await?;
    let test = "attached routes: until none is counted".into();
    meter.finish(results, Row { test, size, seconds, ..Row::default() }).await
}

/// Waits until the Gateway has this number of attached routes; returns the seconds that it took, unless it never has.
async fn wait_for_count(
    fixture: &Fixture,
    results: &mut Results<'_>,
    count: usize,
) -> Result<Option<f64>, Error> {
    let start = Instant::now();
    let gateways = fixture.cluster.gateway_api("Gateway", NAMESPACE);
    let expected = Some(count as u64);
    let look = async || -> Result<Option<u64>, Error> {
        Ok(gateways.get("web").await?.data["status"]["listeners"][0]["attachedRoutes"].as_u64())
    };
    let found = observe(fixture.limit, |found: &Option<u64>| *found == expected, look).await?;
    let seconds = start.elapsed().as_secs_f64();
    results.equal(format_args!("attachedRoutes becomes {count}"), found, expected);
    Ok((found == expected).then_some(seconds))
}
