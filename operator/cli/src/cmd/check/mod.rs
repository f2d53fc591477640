//! `postern check`: diagnoses an installation and suggests fixes.

pub mod certificates;
mod foreign;
mod installation;
mod lagging;
mod objects;
mod platforms;
mod report;
mod rights;
mod warnings;
mod watches;

use postern_input::conditions::stamp;
use postern_input::examined::{Needs, conclude, unexamined};
use postern_input::live::access::Connection;
use postern_input::origin::Origin;
use postern_output::Format;
use postern_output::failure::{Failure, Verdict};

use self::report::{Check, CheckResult};

const HELP: &str = "\
With --cluster, it checks the CRDs, the operator and its RBAC permissions, the data planes, common mistakes on your platform, \
conditions, endpoints, policies of other implementations and certificates. With -f, it makes only the last four checks. Checks for \
which you lack permissions are skipped. The exit code is 1 if a check fails.

Examples:
  postern check --cluster
  postern check --cluster -n cafe -o json";

/// Diagnose an installation and suggest fixes
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// Output format. json and yaml print a list of checks
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// Prints the checks. Returns `Findings` if one has failed or an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let shows = |namespace: &str| args.origin.shows(namespace);
    let connection = args.origin.connect()?;
    let input = args.origin.narrow(args.origin.load_all(connection.as_ref())?);
    let mut checks = Vec::new();
    if let Some(Connection { runtime, client, .. }) = &connection {
        let workloads = runtime.block_on(installation::Workloads::list(client));
        checks.extend(runtime.block_on(installation::checks(client, &input, &workloads)));
        checks.extend(runtime.block_on(platforms::checks(client, &input, workloads, shows)));
    }
    let certificates = certificates::load(connection.as_ref(), &input, shows);
    checks.extend(objects::checks(&input, shows));
    checks.extend(lagging::check(&input, shows));
    checks.extend(warnings::check(&input, shows));
    checks.extend(foreign::check(
        crate::foreign::load(connection.as_ref(), &input, args.origin.namespace()),
        shows,
    ));
    checks.push(certificates::check(&certificates, &input, stamp::now()));
    postern_output::print(args.output, || &checks, || report::text(&checks))?;
    let has_failed = |check: &Check| check.result == CheckResult::Failed;
    let has_failed = checks.iter().any(has_failed);
    conclude(&input, unexamined(&input, Needs::Objects, args.origin.namespace()), has_failed)
}
