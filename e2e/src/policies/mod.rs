//! `policies`: Postern's own policies and filters on a real API server, with their validation and their statuses.

mod access;
pub mod fixture;
mod fleet;
mod idle;
mod limits;
mod older;
pub mod provider;
mod references;
mod refreshes;
mod secrets;
mod status;
mod tokens;
mod upgrade;
mod validation;

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};

use crate::cluster::{Cluster, Error};
use crate::report::Report;

/// Options of the suite.
#[derive(Args)]
pub struct Options {
    /// The parts to run; all but `refreshes` and `upgrade` when none is named
    #[arg(value_enum)]
    parts: Vec<Part>,
    /// An image of the previous release, for the part `upgrade`
    #[arg(long, value_name = "NAME:TAG")]
    older: Option<String>,
    /// The folder with the charts of that release
    #[arg(long, value_name = "FOLDER", requires = "older")]
    older_charts: Option<PathBuf>,
}

/// One module each, in the order in which they run.
#[derive(Clone, Copy, Debug, Eq, PartialEq, ValueEnum)]
enum Part {
    /// The API server refuses what the CRDs forbid
    Validation,
    /// Policies take effect, and their conditions say so
    Status,
    /// A deleted ConfigMap keeps its last content
    References,
    /// A data plane refuses a policy
    Older,
    /// An AccessPolicy fails closed
    Access,
    /// The methods `jwt` and `oidc` fail closed
    Tokens,
    /// Events, statuses and logs have no secrets
    Secrets,
    /// Guards, sessions and Ingresses hold during an upgrade from the previous release, and the rollback
    Upgrade,
    /// Three replicas lose no session with single-use refresh tokens
    Refreshes,
    /// Three replicas share a rate limit
    Limits,
    /// Nothing is written beside 1,000 policies
    Idle,
    /// 40 Gateways under one policy
    Fleet,
}

/// For a pod to start, or a change to arrive, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(90);

/// Runs the suite. Each part has a namespace of its own, and its failure does not stop the others.
pub async fn run(cluster: &Cluster, report: &mut Report, options: &Options) -> Result<(), Error> {
    let is_wanted = |part: &&Part| {
        (options.parts.is_empty() && !matches!(part, Part::Refreshes | Part::Upgrade))
            || options.parts.contains(part)
    };
    let release = options.older.as_deref().zip(options.older_charts.as_deref());
    for part in Part::value_variants().iter().filter(is_wanted) {
        let namespace = &format!("policies-{part:?}").to_lowercase();
        let checks = async {
            match part {
                Part::Validation => validation::run(cluster, report, namespace).await,
                Part::Status => status::run(cluster, report, namespace).await,
                Part::References => references::run(cluster, report, namespace).await,
                Part::Older => older::run(cluster, report, namespace).await,
                Part::Access => access::run(cluster, report, namespace).await,
                Part::Tokens => tokens::run(cluster, report, namespace).await,
                Part::Secrets => secrets::run(cluster, report, namespace).await,
                Part::Upgrade => upgrade::run(cluster, report, namespace, release).await,
                Part::Refreshes => refreshes::run(cluster, report, namespace).await,
                Part::Limits => limits::run(cluster, report, namespace).await,
                Part::Idle => idle::run(cluster, report, namespace).await,
                Part::Fleet => fleet::run(cluster, report, namespace).await,
            }
        };
        if let Err(error) = cluster.with_namespace(namespace, checks).await {
            report.check(format_args!("the part in {namespace} runs to its end"), false, error);
        }
    }
    Ok(())
}
