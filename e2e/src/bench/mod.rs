//! `bench`: the load tests of <https://github.com/howardjohn/gateway-api-bench>, rebuilt from their description.

mod attached;
mod changes;
mod endpoint;
mod failover;
mod fixture;
mod propagation;
mod scale;
mod table;

use std::time::Duration;

use clap::{Args, Subcommand};

use crate::cluster::{Cluster, Error};
use crate::report::{Report, print_line};
use fixture::Fixture;

/// The test to run, and the patience with it.
#[derive(Args)]
pub struct Options {
    #[command(subcommand)]
    test: Option<Test>,
    /// Seconds after which a wait is given up
    #[arg(long, default_value_t = 900, global = true)]
    limit: u64,
}

/// One module each, but for those that only differ in their size.
#[derive(Subcommand)]
enum Test {
    /// Attach many routes to a Gateway and remove them, until attachedRoutes is right
    AttachedRoutes(attached::Options),
    /// Create routes one after the other, until each answers
    Propagation(propagation::Options),
    /// Change a route under traffic
    RouteChanges(changes::Options),
    /// Create many routes with a backend each, until the last one answers
    RouteScale(scale::Routes),
    /// Create many ListenerSets with a certificate and routes, until the last route answers
    ListenerSetScale(scale::ListenerSets),
    /// Let one of several endpoints fail under traffic, and recover
    BackendFailover(failover::Options),
}

/// Runs one test, or all of them with small sizes.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let limit = Duration::from_secs(options.limit);
    table::print_header();
    if let Some(test) = &options.test {
        return test.run(cluster, report, limit).await;
    }
    for test in Test::all_small() {
        let result = test.run(cluster, report, limit).await;
        if let Err(error) = result {
            report.check(format_args!("{} runs to its end", test.name()), false, error);
        }
    }
    Ok(())
}

impl Test {
    /// Returns every test with a size that takes about a minute.
    fn all_small() -> [Self; 6] {
        [
            Self::AttachedRoutes(attached::Options { routes: 100 }),
            Self::Propagation(propagation::Options { routes: 50 }),
            Self::RouteChanges(changes::Options { iterations: 20, rate: 500.0 }),
            Self::RouteScale(scale::Routes { namespaces: 5, routes: 40, changes: 20 }),
            Self::ListenerSetScale(scale::ListenerSets { namespaces: 5, sets: 4, routes: 4, changes: 20 }),
            Self::BackendFailover(failover::Options { rounds: 1, seconds: 8, rate: 200.0, attempts: 0 }),
        ]
    }

    fn name(&self) -> &'static str {
        match self {
            Self::AttachedRoutes(_) => "attached-routes",
            Self::Propagation(_) => "propagation",
            Self::RouteChanges(_) => "route-changes",
            Self::RouteScale(_) => "route-scale",
            Self::ListenerSetScale(_) => "listener-set-scale",
            Self::BackendFailover(_) => "backend-failover",
        }
    }

    /// Runs the test with a Gateway of its own, and deletes everything afterwards.
    async fn run(&self, cluster: &Cluster, report: &mut Report, limit: Duration) -> Result<(), Error> {
        print_line(format_args!("==> {}", self.name()));
        let result = self.measure(cluster, report, limit).await;
        let cleaned = fixture::clean(cluster, limit).await;
        result.and(cleaned)
    }

    async fn measure(&self, cluster: &Cluster, report: &mut Report, limit: Duration) -> Result<(), Error> {
        let namespaces = match self {
            Self::RouteScale(options) => options.namespaces,
            Self::ListenerSetScale(options) => options.namespaces,
            _ => 0,
        };
        let fixture = Fixture::create(cluster, namespaces, limit).await?;
        match self {
            Self::AttachedRoutes(options) => attached::run(&fixture, report, options).await,
            Self::Propagation(options) => propagation::run(&fixture, report, options).await,
            Self::RouteChanges(options) => changes::run(&fixture, report, options).await,
            Self::RouteScale(options) => options.run(&fixture, report).await,
            Self::ListenerSetScale(options) => options.run(&fixture, report).await,
            Self::BackendFailover(options) => failover::run(&fixture, report, options).await,
        }
    }
}
