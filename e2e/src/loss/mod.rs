//! `loss`: the requests that clients lose while Postern, what it depends on, or what it serves is disrupted.

mod chart;
mod class;
mod disruptions;
mod fixture;
mod slow;

use std::time::Duration;

use clap::{Args, ValueEnum};
use tokio::time::sleep;

use crate::cluster::{Cluster, Error};
use crate::load::{Load, Loss, Outcome};
use crate::report::{Report, print_line};
use fixture::{Fixture, Setup};

/// The cases to run, and the size of the load.
#[derive(Args)]
pub struct Options {
    /// The least number of requests during each case
    #[arg(long, default_value_t = 100_000)]
    requests: u32,
    /// For the cases behind the slow load balancer: `dataPlane.shutdownDelaySeconds` in place of its default
    #[arg(long, value_name = "SECONDS")]
    shutdown_delay: Option<u32>,
    #[command(flatten)]
    earlier: chart::Earlier,
    /// All when none is named
    cases: Vec<Case>,
}

/// A disruption.
#[derive(Clone, Copy, Debug, Eq, PartialEq, ValueEnum)]
enum Case {
    /// All replicas of the operator are killed
    OperatorKilled,
    /// The replica that holds the Lease is killed and deleted
    LeaderLost,
    /// The API server is killed, and restarted a minute later
    ApiServerStopped,
    /// The only data plane is killed while there is no operator
    DataPlaneKilled,
    /// One of two data planes is killed while there is no operator
    DataPlaneOfTwoKilled,
    /// Two data planes are replaced, twice
    DataPlaneRollout,
    /// The backend's pods are replaced, twice
    BackendRollout,
    /// The route is changed 30 times, and others are created
    RouteChanges,
    /// A listener is added and removed, 10 times
    ListenerChanges,
    /// The GatewayClass is deleted by force, and created again
    GatewayClassDeleted,
    /// The charts are upgraded from an earlier release, and rolled back
    ChartUpgraded,
    /// Behind the slow load balancer, two data planes are replaced
    SlowRollout,
    /// Behind the slow load balancer, three data planes are scaled down to one
    SlowScaleDown,
    /// Behind the slow load balancer, both data planes are evicted as fast as their budget allows
    SlowEviction,
    /// Behind the slow load balancer, the charts are upgraded and rolled back
    SlowChartUpgraded,
}

/// The time around the death of a container. Requests on its connections are lost with it, and so are those that came while
/// nobody could take them.
#[derive(Clone, Copy, Debug)]
struct Outage {
    /// The container was certainly alive until then.
    alive_until: Duration,
    /// The container was certainly dead from then on.
    dead_from: Duration,
    /// Connections were accepted again.
    back: Duration,
}

/// The shortest time of load before and after a disruption.
const MARGIN: Duration = Duration::from_secs(5);
/// The lowest and the highest rate, in requests per second.
const RATES: (f64, f64) = (500.0, 2_000.0);

/// Runs the cases.
///
/// Fails when the Gateway under load cannot be set up.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let cases = match &*options.cases {
        [] => Case::value_variants(),
        some => some,
    };
    for cases in cases.chunk_by(|one, next| one.setup(options) == next.setup(options)) {
        let fixture = Fixture::create(cluster, cases[0].setup(options)).await?;
        for case in cases {
            let result = run_case(*case, &fixture, report, options).await;
            if let Err(error) = result {
                report.check(format_args!("{} runs to its end", case.name()), false, error);
            }
        }
        fixture.delete().await?;
    }
    Ok(())
}

async fn run_case(
    case: Case,
    fixture: &Fixture,
    report: &mut Report,
    options: &Options,
) -> Result<(), Error> {
    print_line(format_args!("==> {}", case.name()));
    case.prepare(fixture).await?;
    let rate = (f64::from(options.requests) / case.expected_duration().as_secs_f64()).clamp(RATES.0, RATES.1);
    let load = Load::start(fixture.target(), rate);
    sleep(MARGIN).await;
    let start = load.elapsed().as_secs_f64();
    let disrupted = case.disrupt(fixture, &load, &options.earlier, report).await;
    let end = load.elapsed().as_secs_f64();
    let restored = case.restore(fixture).await;
    sleep(MARGIN).await;
    let outcome = load.stop(options.requests).await?;
    print_causes(&outcome);
    let outage = disrupted?;
    let (explained, lost): (Vec<_>, Vec<_>) =
        outcome.lost.iter().partition(|loss| outage.is_some_and(|outage| outage.explains(loss)));
    print_line(format_args!("        {outcome}; the disruption lasted from {start:.1} to {end:.1} s"));
    let claim = match outage {
        None => "loses no request".into(),
        Some(_) => format!(
            "loses the {} requests that were on the killed container or sent before it was back, and no other",
            explained.len()
        ),
    };
    report.equal(format_args!("{} {claim}", case.name()), lost.len(), 0);
    restored
}

/// Prints the lost requests by cause.
pub fn print_causes(outcome: &Outcome) {
    for ((cause, mode), losses) in outcome.causes() {
        let (first, last) = (losses[0], losses[losses.len() - 1]);
        let [first, last] = [first.sent, last.ended].map(|at| at.as_secs_f64());
        let count = losses.len();
        print_line(format_args!("        lost: {count} of {mode:?} from {first:.2} to {last:.2} s: {cause}"));
    }
}

impl Outage {
    /// Returns whether a request was on a connection of the killed container, or was sent before connections were accepted
    /// again.
    fn explains(self, loss: &Loss) -> bool {
        let was_connected = loss.connected.is_some_and(|connected| connected <= self.dead_from);
        loss.ended >= self.alive_until && (was_connected || loss.sent <= self.back)
    }
}

impl Case {
    fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }

    fn setup(self, options: &Options) -> Setup {
        match self {
            Self::SlowRollout | Self::SlowScaleDown | Self::SlowEviction | Self::SlowChartUpgraded => {
                Setup::Slow(options.shutdown_delay)
            }
            // An earlier release would refuse the quick parameters.
            Self::ChartUpgraded => Setup::Defaults,
            _ => Setup::Quick,
        }
    }

    /// Estimates the duration with both margins, from which the rate follows. The load lasts until the disruption has ended in any
    /// case, so with an estimate that is too short, more requests are sent.
    fn expected_duration(self) -> Duration {
        Duration::from_secs(match self {
            Self::ApiServerStopped => 100,
            Self::SlowRollout => 130,
            Self::ChartUpgraded | Self::SlowChartUpgraded => 200,
            _ => 55,
        })
    }
}
