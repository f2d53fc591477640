//! `postern lint`: finds settings in manifests or a cluster that are valid, but have no effect or a surprising one.

mod github;

use postern_explain::gaps::{self, Question};
use postern_explain::lint::{self, Examined, Finding, Linted, Opening};
use postern_input::Input;
use postern_input::conditions::is_unhealthy;
use postern_input::examined::{self, Needs};
use postern_input::origin::Origin;
use postern_output::BAD;
use postern_output::Format;
use postern_output::TITLE;
use postern_output::columns::Columns;
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::notice::Notice;
use postern_output::paint;
use postern_output::progress;
use serde::Serialize;

use crate::cmd::check::certificates;
use crate::foreign;
use crate::views::undecided;

const HELP: &str = "\
The exit code is 1 if there is a finding or an invalid object, and 3 if there is nothing of Postern to examine, or if the \
result is undecided because of a patch that was not applied. Warnings, \
such as those about unsafe settings or a Service that the files lack, go to standard error and do not change the exit code.

Examples:
  postern lint -f quickstart.yaml
  postern lint --cluster -n cafe
  # A repository that is written for another controller, in GitHub Actions
  postern lint -f . --adopt-class envoy -o github
  # What clients can reach without credentials
  postern lint --cluster --open";

/// Find likely mistakes in valid manifests, such as unreachable rules, certificates for the wrong hosts and unused ReferenceGrants
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// List the rules, routes and exemptions that are reachable without credentials, instead of findings. They do not change the
    /// exit code
    #[arg(long)]
    open: bool,
    /// Output format. json and yaml print a list of findings, and github prints annotations for GitHub Actions
    #[arg(short, long, value_enum, default_value_t)]
    output: Output,
}

/// The formats of all commands, and one more.
#[derive(Clone, Copy, Default, Eq, PartialEq, clap::ValueEnum)]
enum Output {
    #[default]
    Text,
    Json,
    Yaml,
    Github,
}

impl Output {
    fn format(self) -> Format {
        match self {
            Self::Text | Self::Github => Format::Text,
            Self::Json => Format::Json,
            Self::Yaml => Format::Yaml,
        }
    }
}

/// Prints the findings. Returns `Findings` if there are any, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    if args.open && args.output == Output::Github {
        let message = Message::new("--open lists no findings, so it has no annotations");
        return Err(Failure::Usage(message.hint("use -o text, json or yaml")));
    }
    let connection = args.origin.connect()?;
    let input = &args.origin.load_to_check(connection.as_ref())?;
    let shows = |namespace: &str| args.origin.shows(namespace);
    if args.open {
        let openings = lint::openings(input, shows);
        return args.finish(input, &openings, || open_text(&openings), false);
    }
    let linted = Linted { input, certificates: certificates::load(connection.as_ref(), input, shows) };
    if let Some(why) = linted.certificates.unread() {
        Notice::warning(format!("{why}, so some certificates are not checked")).print();
    }
    let foreign = foreign::load(connection.as_ref(), input, args.origin.namespace()).warn();
    let Examined { findings, warnings, unchecked } =
        progress::during("comparing rules", || examine(&linted, foreign, shows));
    unchecked.iter().for_each(|message| Notice::warning(message).print());
    for alike in warnings.chunk_by(|one, next| one.hint == next.hint) {
        for warning in alike {
            Notice::warning(format!("{}: {}", warning.place(), warning.fact)).print();
        }
        postern_output::hint(&alike[0].hint);
    }
    let text = || match args.output {
        Output::Github => github::annotations(input, findings.iter().chain(&warnings)),
        _ if findings.is_empty() && !warnings.is_empty() => "no findings, but see the warnings\n".into(),
        _ => text(&findings),
    };
    args.finish(input, &findings, text, !findings.is_empty())
}

/// Returns what the command prints, and what the page of `postern ui` lists. `shows` selects by namespace.
pub fn examine(
    linted: &Linted<'_>,
    settings: Vec<foreign::Finding>,
    shows: impl Fn(&str) -> bool + Copy,
) -> Examined {
    let mut examined = linted.examine(shows);
    examined.findings.extend(foreign::for_lint(linted.input, settings, shows));
    linted.add_statuses(&mut examined, is_unhealthy, shows);
    examined
}

impl Args {
    /// Prints the findings or the output of `--open`, and returns the command's outcome. If `list` is empty because the input had
    /// nothing to examine, the output does not claim that nothing was found.
    fn finish(
        &self,
        input: &Input,
        list: &[impl Serialize],
        text: impl FnOnce() -> String,
        has_findings: bool,
    ) -> Result<Verdict, Failure> {
        let unexamined = examined::unexamined(input, Needs::Attachments, self.origin.namespace());
        let unexamined = unexamined.filter(|_| list.is_empty());
        let gaps = gaps::of(input, if self.open { Question::Openings } else { Question::Objects });
        let is_silent = unexamined.is_some() || list.is_empty() && !gaps.is_empty();
        let text = || match self.output {
            Output::Github => text() + &github::undecided(&gaps),
            _ if is_silent => undecided::text(&gaps),
            _ => text() + &undecided::text(&gaps),
        };
        postern_output::print(self.output.format(), || list, text)?;
        undecided::warn(self.output.format(), &gaps);
        let fails = input.has_errors || has_findings;
        let verdict = if fails || gaps.is_empty() { Verdict::of(input, fails) } else { Verdict::Incomplete };
        // A team's repository can have only routes. They were validated, which is all that can be done without their Gateway.
        let is_validated = || {
            !self.open
                && !input.is_live()
                && examined::unexamined(input, Needs::Objects, self.origin.namespace()).is_none()
        };
        match unexamined {
            Some(_) if is_validated() => {
                let warning = "the objects were only validated, because the input lacks their Gateway: to examine the \
                               rules, add it with another -f, or add --assume-gateways";
                Notice::warning(warning).print();
                Ok(verdict)
            }
            Some(unexamined) => unexamined.outcome(input),
            None => Ok(verdict),
        }
    }
}

fn text(findings: &[Finding]) -> String {
    if findings.is_empty() {
        return "nothing found\n".into();
    }
    let lines = findings.iter().map(|it| {
        format!("{}: {}\n  {}: {}\n", paint(BAD, it.place()), it.fact, paint(TITLE, "hint"), it.hint)
    });
    lines.collect()
}

/// Renders what is reachable without credentials as a table.
fn open_text(openings: &[Opening]) -> String {
    if openings.is_empty() {
        return "nothing is reachable without credentials\n".into();
    }
    let mut columns = Columns::new(0);
    columns.row(["LISTENER", "HOST", "RULE", "MATCH", "ACCESS"]);
    for it in openings {
        let redirect = if it.is_redirect_to_https { ", redirects to HTTPS" } else { "" };
        let exemption = it.exemption.as_ref().map_or(String::new(), |it| format!(" if exempt from {it}"));
        let failure = match it.failing_open.join(" and ") {
            names if names.is_empty() => names,
            names => format!(" while the service of {names} fails"),
        };
        columns.row([
            &format!("{}/{}", it.gateway, it.listener),
            &it.hostnames.join(","),
            &it.rule,
            it.conditions.as_deref().unwrap_or("-"),
            &format!("{}{exemption}{failure}{redirect}", it.protection),
        ]);
    }
    columns.render()
}
