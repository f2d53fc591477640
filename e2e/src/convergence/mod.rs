//! `convergence`: the operator writes nothing at rest, respects other controllers, and converges beside hostile manifests.

mod coexistence;
pub mod idle;
pub mod operator;
mod poison;

use clap::{Args, ValueEnum};

use crate::cluster::{Cluster, Error};
use crate::report::Report;

/// The parts of the suite to run.
#[derive(Args)]
pub struct Options {
    /// All when none is named
    #[arg(value_enum)]
    parts: Vec<Part>,
}

/// One module each.
#[derive(Clone, Copy, Eq, PartialEq, ValueEnum)]
enum Part {
    /// Nothing is written at rest
    Idle,
    /// Another controller writes to the same objects
    Coexistence,
    /// The worst manifests that the API server accepts, beside healthy routes
    Poison,
}

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    for part in [Part::Idle, Part::Coexistence, Part::Poison] {
        if !options.parts.is_empty() && !options.parts.contains(&part) {
            continue;
        }
        let (result, namespaces) = match part {
            Part::Idle => (idle::run(cluster, report).await, idle::NAMESPACES),
            Part::Coexistence => (coexistence::run(cluster, report).await, coexistence::NAMESPACES),
            Part::Poison => (poison::run(cluster, report).await, poison::NAMESPACES),
        };
        for namespace in namespaces {
            cluster.delete_namespace(namespace).await?;
        }
        result?;
    }
    Ok(())
}
