//! `postern replay`: routes the requests of access logs with the given manifests, and compares the results with what was logged.

mod files;
mod view;

use std::path::PathBuf;

use postern_explain::replay::{Counts, Replay, Report, Shown, Tests};
use postern_input::Input;
use postern_input::examined::{Needs, unexamined};
use postern_input::name::GatewayName;
use postern_input::origin::Origin;
use postern_input::replay::{LogOptions, check_stdin, load_against};
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::{Format, progress};

use self::files::NewFile;
pub use self::view::advice;
use crate::views::undecided;

const HELP: &str = "\
No request is sent. A request is the same if it would go to the logged backend, or get the logged response from the gateway \
itself. With --against, its new rule also has to treat it as the old one did. It is undecided if that depends on something that \
was not logged. The logs of ingress-nginx, nginx, Envoy, Envoy Gateway, Istio, Traefik and Postern are detected. The exit code is \
1 if a request is different. Otherwise it is 3 if most lines could not be decided, or if a log was read only in part.

Examples:
  postern replay access.log -f manifests/
  # The log of ingress-nginx has no host, so take it from the Ingresses
  kubectl get ingress,service,configmap -A -o yaml > old.yaml
  kubectl logs -n ingress-nginx deploy/ingress-nginx-controller | postern replay - -f routes/ --against old.yaml
  # Write a test for each rule that has traffic
  postern replay access.log.1.gz access.log --cluster --write-tests traffic.tests.yaml";

/// Show which requests of an access log would be handled differently
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    /// Access log, which may be gzipped, or `-` for standard input. Several logs are merged by time
    #[arg(required = true, value_name = "LOG")]
    logs: Vec<PathBuf>,
    #[command(flatten)]
    origin: Origin,
    /// The Ingresses or routes under which the log was written, with their Services, in the forms of -f. They supply what it lacks,
    /// such as hosts, and their rules are compared with the new ones. Can be repeated
    #[arg(long, value_name = "FILE")]
    against: Vec<PathBuf>,
    /// Replay all requests at this Gateway, as NAME or NAMESPACE/NAME
    #[arg(long)]
    gateway: Option<GatewayName>,
    /// Write a test for each rule that was reached to this new file, for `postern test`
    #[arg(long, value_name = "FILE")]
    write_tests: Option<PathBuf>,
    /// Write the verdict on each request to this new file, as in `access.log:17 different`
    #[arg(long, value_name = "FILE")]
    write_verdicts: Option<PathBuf>,
    /// Include queries in examples and tests, and the headers that a rule matches with an expression. They can contain secrets
    #[arg(long)]
    show_queries: bool,
    /// Include the addresses of clients in examples and tests
    #[arg(long)]
    show_clients: bool,
    /// Print all entries of each list, not only the first 20
    #[arg(long)]
    all: bool,
    /// Output format
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
    #[command(flatten)]
    log_options: LogOptions,
}

/// Prints the report. Returns `Findings` if a request would be handled differently than logged, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    check_stdin(args.logs.iter().chain(&args.against).chain(&args.origin.files().filename))?;
    let logs = args.log_options.open(&args.logs)?;
    args.write_tests.iter().chain(&args.write_verdicts).try_for_each(|path| files::check_new(path))?;
    let input = load(args)?;
    let mut against = load_against(&args.against, &args.origin.files().options)?;
    if let (Some(old), Some(_)) = (&mut against, &args.gateway)
        && input.translation.plans.keys().any(|chosen| old.translation.plans.contains_key(chosen))
    {
        old.translation.plans.retain(|gateway, _| input.translation.plans.contains_key(gateway));
    }
    let shown = Shown { queries: args.show_queries, clients: args.show_clients };
    let mut replay = Replay::new(&input, against.as_ref(), args.log_options.given(), shown)?;
    let mut verdicts = args.write_verdicts.as_deref().map(NewFile::create).transpose()?;
    let incomplete = logs.written_under(against.as_ref()).read_with_progress(&mut |line, place| {
        let verdict = replay.add(line, place);
        if let Some(file) = &mut verdicts {
            file.add_verdict(place, line, verdict);
        }
    });
    let mut tests = args.write_tests.as_ref().map(|_| Tests::default());
    let report = Report { incomplete, ..progress::during("explaining", || replay.finish(tests.as_mut())) };
    verdicts.map_or(Ok(()), NewFile::close)?;
    if let Some((path, tests)) = args.write_tests.as_ref().zip(tests) {
        files::write_tests(path, &tests)?;
    }
    let gaps = report.gaps(against.as_ref(), &input);
    let gaps = Vec::from_iter(&gaps);
    postern_output::print(
        args.output,
        || &report,
        || view::text(&report, args.all) + &undecided::text(&gaps),
    )?;
    undecided::warn(args.output, &gaps);
    let advice = advice(&report, against.is_some());
    let Counts { same, different, undecided, unreadable, .. } = report.lines;
    let has_errors = input.has_errors || against.as_ref().is_some_and(|old| old.has_errors);
    if different == 0 && (same == 0 || (same < undecided + unreadable && !has_errors)) {
        let fact = if same == 0 { "no line could be decided" } else { "most lines could not be decided" };
        let hint = advice.unwrap_or("add the missing fields to the format of the log");
        return Err(Failure::Unreadable(Message::new(fact).hint(hint)));
    }
    advice.into_iter().for_each(postern_output::hint);
    let is_undecided = !gaps.is_empty() || report.lacks_old_rules() && !has_errors;
    if against.as_ref().is_some_and(|old| old.is_incomplete) || is_undecided && different == 0 {
        return Ok(Verdict::Incomplete);
    }
    Ok(Verdict::of(&input, has_errors || report.lines.different > 0))
}

/// Loads the Gateways that get the requests. Fails if there is none.
fn load(args: &Args) -> Result<Input, Failure> {
    let mut input = args.origin.load()?;
    if let Some(unexamined) = unexamined(&input, Needs::Gateways, args.origin.namespace()) {
        return Err(unexamined.into_failure());
    }
    if let Some(name) = &args.gateway {
        let chosen = name.find(&input, args.origin.namespace())?;
        input.plans(Some(&chosen))?;
        input.translation.plans.retain(|gateway, _| *gateway == chosen);
    }
    Ok(input)
}
