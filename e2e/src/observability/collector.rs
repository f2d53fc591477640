//! What requests notice of a collector that hangs, is slow or is killed: nothing.

use std::time::Duration;

use tokio::time::sleep;

use super::program::Program;
use super::{Gateways, HOST, NAMESPACE};
use crate::cluster::{Cluster, Error};
use crate::latency::Usage;
use crate::load::{Load, Target};
use crate::loss::print_causes;
use crate::report::{Report, print_line};

/// What is wrong with the collector.
#[derive(Clone, Copy, Eq, PartialEq)]
enum Trouble {
    Nothing,
    /// It accepts connections and answers nothing.
    Hangs,
    /// It answers once a second.
    IsSlow,
    /// Nobody listens.
    IsGone,
}

/// How long the load lasts in each case. All of them together must not use up the ports of this machine: each new connection occupies one
/// for a minute.
const DURATION: Duration = Duration::from_secs(5);
/// The pause of a slow collector.
const PAUSE: Duration = Duration::from_secs(1);
/// How much later the slowest of 99 % of all requests may be answered than without trouble. One that waited for the collector would take
/// longer than this on any machine.
const MAX_DELAY: Duration = Duration::from_millis(500);
/// How much memory a data plane may need for spans that wait, in MiB. All spans of one case would take more than twice as much.
const MAX_GROWTH: f64 = 32.0;

/// Puts a load on `web` while the collector is in each state, and leaves it killed.
pub async fn run(
    cluster: &Cluster,
    report: &mut Report,
    collector: &Program,
    gateways: &Gateways,
    rate: f64,
) -> Result<(), Error> {
    let target = Target::new(gateways.web, HOST, NAMESPACE);
    let mut usual = (Duration::ZERO, None);
    for (trouble, state) in [
        (Trouble::Nothing, "works"),
        (Trouble::Hangs, "hangs"),
        (Trouble::IsSlow, "is slow"),
        // Show what comes of the place in this list alone.
        (Trouble::Nothing, "works again"),
        (Trouble::IsGone, "is gone"),
    ] {
        let load = Load::start(target.clone(), rate);
        let made = trouble.make(collector).await;
        let outcome = load.stop(1).await?;
        made?;
        let usage = Usage::of_gateway(cluster, NAMESPACE, "web").await?;
        print_causes(&outcome);
        print_line(format_args!("        the collector {state}: {outcome}; the data plane: {usage}"));
        report.equal(format_args!("no request is lost while the collector {state}"), outcome.lost.len(), 0);
        let (p99, _) = outcome.quantile(0.99);
        let memory = usage.resident_mib();
        if usual.0.is_zero() {
            usual = (p99, memory);
            continue;
        }
        let limit = usual.0 + MAX_DELAY;
        report.check(
            "no request waits for it",
            p99 < limit,
            format_args!("p99 {p99:.0?}, limit {limit:.0?}"),
        );
        // The processes may run on another machine.
        if let (Some(before), Some(now)) = (usual.1, memory) {
            let what = "the data plane needs no more memory than for the spans that may wait";
            report.check(what, now < before + MAX_GROWTH, format_args!("{before:.1} MiB became {now:.1}"));
        }
    }
    Ok(())
}

impl Trouble {
    /// Makes the trouble for as long as the load lasts. Only a killed collector stays as it is.
    async fn make(self, collector: &Program) -> Result<(), Error> {
        match self {
            Self::Nothing => sleep(DURATION).await,
            Self::Hangs => {
                collector.signal("STOP").await?;
                sleep(DURATION).await;
                collector.signal("CONT").await?;
            }
            Self::IsSlow => {
                for _ in 0..DURATION.as_secs() {
                    collector.signal("STOP").await?;
                    sleep(PAUSE).await;
                    collector.signal("CONT").await?;
                    // Long enough to answer what has come meanwhile.
                    sleep(PAUSE / 10).await;
                }
            }
            Self::IsGone => {
                collector.signal("KILL").await?;
                sleep(DURATION).await;
            }
        }
        Ok(())
    }
}
