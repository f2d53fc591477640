//! `bench`: the load tests of <https://github.com/howardjohn/gateway-api-bench>, rebuilt from their description.

mod attached;
mod changes;
mod churn;
mod endpoint;
mod failover;
mod fixture;
mod implementation;
mod meter;
mod propagation;
mod results;
mod scale;
mod table;
mod traffic;

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Parser, Subcommand};

use crate::cluster::{Cluster, Error};
use crate::report::{Report, print_line};
use fixture::Fixture;
use implementation::Implementation;
use results::Results;

/// The test to run, what it measures, and the patience with it.
#[derive(Args)]
pub struct Options {
    #[command(subcommand)]
    test: Option<Test>,
    /// Seconds after which a wait is given up
    #[arg(long, default_value_t = 900, global = true)]
    limit: u64,
    /// Run at this share of the published sizes. If no test is named, the default is small sizes, and otherwise 100
    #[arg(long, global = true, value_parser = clap::value_parser!(u8).range(1..=100))]
    percent: Option<u8>,
    /// Also write the figures of the named test to this file, as JSON
    #[arg(long, global = true)]
    record: Option<PathBuf>,
    #[command(flatten)]
    implementation: Implementation,
}

/// One module each, but for those that only differ in their size.
#[derive(Clone, Subcommand)]
enum Test {
    /// Attach many routes to a Gateway and remove them, until attachedRoutes is right
    AttachedRoutes(attached::Options),
    /// Create routes one after the other, until each answers
    Propagation(propagation::Options),
    /// Change a route under traffic
    RouteChanges(changes::Options),
    /// Create many routes with a backend each, and go on to change routes and endpoints
    RouteScale(scale::Routes),
    /// Create many ListenerSets with a certificate and routes, and go on to change routes and endpoints
    ListenerSetScale(scale::ListenerSets),
    /// Let one of several endpoints fail under traffic, and recover
    BackendFailover(failover::Options),
    /// Send requests as fast as they are answered, and at fixed rates
    Traffic(traffic::Options),
}

/// A test with the defaults of its options, which are the published sizes.
#[derive(Parser)]
struct Published {
    #[command(subcommand)]
    test: Test,
}

/// Runs one test, or all of them.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    table::print_header();
    if let Some(test) = &options.test {
        return test.clone().shrunk(options.percent.unwrap_or(100)).run(cluster, report, options).await;
    }
    if options.record.is_some() {
        return Err("--record takes the figures of one test: name it".into());
    }
    for mut test in Test::all_small() {
        if let Some(percent) = options.percent {
            test = test.published()?.shrunk(percent);
        }
        let result = test.run(cluster, report, options).await;
        if let Err(error) = result {
            report.check(format_args!("{} runs to its end", test.name()), false, error);
        }
    }
    Ok(())
}

impl Test {
    /// Returns every test with a size that takes about a minute.
    fn all_small() -> [Self; 7] {
        let after = scale::Afterwards { seconds: 4, changes: 20, max_operator: None };
        [
            Self::AttachedRoutes(attached::Options { routes: 100 }),
            Self::Propagation(propagation::Options { routes: 50 }),
            Self::RouteChanges(changes::Options { iterations: 20, rate: 500.0 }),
            Self::RouteScale(scale::Routes { namespaces: 5, routes: 40, after }),
            Self::ListenerSetScale(scale::ListenerSets { namespaces: 5, sets: 4, routes: 4, after }),
            Self::BackendFailover(failover::Options { rounds: 1, seconds: 8, rate: 200.0, attempts: 0 }),
            Self::Traffic(traffic::Options { connections: vec![16], rates: vec![500], seconds: 2 }),
        ]
    }

    /// Returns the same test with its published size.
    fn published(&self) -> Result<Self, clap::Error> {
        Ok(Published::try_parse_from(["bench", self.name()])?.test)
    }

    /// Lowers the numbers of objects and of repetitions, and the times of steady load. None becomes zero.
    fn shrunk(mut self, percent: u8) -> Self {
        let sizes = match &mut self {
            Self::AttachedRoutes(options) => vec![&mut options.routes],
            Self::Propagation(options) => vec![&mut options.routes],
            Self::RouteChanges(options) => vec![&mut options.iterations],
            Self::RouteScale(scale::Routes { namespaces, after, .. })
            | Self::ListenerSetScale(scale::ListenerSets { namespaces, after, .. }) => {
                vec![namespaces, &mut after.seconds, &mut after.changes]
            }
            Self::BackendFailover(options) => vec![&mut options.rounds],
            Self::Traffic(options) => vec![&mut options.seconds],
        };
        for size in sizes {
            *size = size.saturating_mul(usize::from(percent)).div_ceil(100);
        }
        self
    }

    fn name(&self) -> &'static str {
        match self {
            Self::AttachedRoutes(_) => "attached-routes",
            Self::Propagation(_) => "propagation",
            Self::RouteChanges(_) => "route-changes",
            Self::RouteScale(_) => "route-scale",
            Self::ListenerSetScale(_) => "listener-set-scale",
            Self::BackendFailover(_) => "backend-failover",
            Self::Traffic(_) => "traffic",
        }
    }

    /// Runs the test with a Gateway of its own, and deletes everything afterwards.
    async fn run(&self, cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
        print_line(format_args!("==> {}", self.name()));
        let result = self.measure(cluster, report, options).await;
        let cleaned = fixture::clean(cluster, Duration::from_secs(options.limit)).await;
        result.and(cleaned)
    }

    async fn measure(&self, cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
        let namespaces = match self {
            Self::RouteScale(options) => options.namespaces,
            Self::ListenerSetScale(options) => options.namespaces,
            _ => 0,
        };
        let (implementation, limit) = (&options.implementation, Duration::from_secs(options.limit));
        let fixture = Fixture::create(cluster, implementation, namespaces, limit).await?;
        implementation.check_pods(cluster, report).await?;
        let mut results = Results::begin(report, implementation.is_postern(), options.record.clone())?;
        let outcome = match self {
            Self::AttachedRoutes(options) => attached::run(&fixture, &mut results, options).await,
            Self::Propagation(options) => propagation::run(&fixture, &mut results, options).await,
            Self::RouteChanges(options) => changes::run(&fixture, &mut results, options).await,
            Self::RouteScale(options) => options.run(&fixture, &mut results).await,
            Self::ListenerSetScale(options) => options.run(&fixture, &mut results).await,
            Self::BackendFailover(options) => failover::run(&fixture, &mut results, options).await,
            Self::Traffic(options) => traffic::run(&fixture, &mut results, options).await,
        };
        // A pod that was killed for its memory is the likeliest cause of a failure.
        if outcome.is_err()
            && let Ok(pods) = implementation.read(cluster).await
        {
            results.equal("restarts of its pods until then", pods.restarts.values().sum::<i32>(), 0);
        }
        results.finish(outcome)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_a_share_of_the_published_ones() {
        let listener_sets = |percent| {
            let all = Test::all_small().map(|test| test.published().expect("its name").shrunk(percent));
            all.into_iter().find_map(|test| match test {
                Test::ListenerSetScale(it) => Some((it.namespaces * it.sets * it.routes, it.after.changes)),
                _ => None,
            })
        };
        assert_eq!(listener_sets(100), Some((40_000, 100)));
        assert_eq!(listener_sets(50), Some((20_000, 50)));
        assert_eq!(listener_sets(1), Some((800, 1)));
    }
}
