//! `postern test`: checks that requests are answered as expected.

mod file;
mod junit;

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use postern_explain::every::{Counterexample, Entry, Proof, Prover};
use postern_explain::expect::{self, Case, Difference};
use postern_explain::gaps::{self, Question};
use postern_explain::{describe, route};
use postern_input::file::io_message;
use postern_input::origin::Origin;
use postern_input::{Input, source};
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::notice::Notice;
use postern_output::plugin;
use postern_output::{BAD, Format, GOOD, TITLE, paint};
use serde::Serialize;

use self::file::{Test, parse};

const HELP: &str = "\
No request is sent. The exit code is 1 if a test fails. Files of tests in a folder that you pass with -f are skipped. A file of \
tests is a YAML list, and each test needs at least one field under `expect`:

  - request: GET http://cafe.localhost/menu  # method and URL
    headers: {x-beta: please}                # optional
    gateway: cafe/web                        # optional, if several Gateways match
    expect:
      route: cafe/menu rule 1                # a rule, or just the route: cafe/menu
      backend: cafe/menu-v2:8080             # one of the rule's backends
      path: /menu                            # the path and query that the backend gets
      host: cafe.localhost                   # the host that the backend gets
      settings: {requestBody: null}          # policy settings, such as {max: 1Mi}, or null for none
  - request: GET http://cafe.localhost/carte
    expect:
      status: 301                            # a redirect or error from the Gateway itself
      location: http://cafe.localhost/menu   # the target of the redirect

A test can have `proxy`, the IP address of the proxy that connects, and `http2: true` or `http3: true`, as with `postern route`. \
`expect.headers` has headers that the backend gets, or `null` for one that it must not get. In a split, `backend` says which \
backend `path`, `host` and `headers` are about. Without it, `headers` must hold for all backends, and `path` and `host` for one.

For AccessPolicies, a test can have `client`, an IP address, and `user`, whose credentials are assumed to be valid. `claims`, \
such as `{groups: [staff]}`, are those of a valid token or login. Under `expect`, `protection` is open, restricted, external, \
login or closed. `verdict` is admitted, refused, credentialsRequired, answeredByLogin, dependsOnAddress or dependsOnService. \
`policies` has the verdicts of single policies, such as `{cafe/staff: exempt}`; these can also be exempt, replaced, audit, \
notReached, or null for a policy that does not cover the request.

`limits` lists all limits of RateLimitPolicies that count the request, each as NAMESPACE/POLICY/LIMIT. `[]` expects none.

An entry with `every` states something about all requests that are served. It is proven, or fails with a request that shows the \
opposite. It also fails if it selects nothing, or cannot be decided:

  - every: {backend: cafe/orders}            # and/or class, gateway, port, host, method, path, pathPrefix
    except: [{path: /healthz}]               # optional, with the same fields
    exceptClients: [10.0.0.0/8]              # optional
    expect:
      protection: login                      # at least restricted, external or login
      policy: cafe/staff                     # this AccessPolicy checks them
      scheme: https                          # only on listeners with TLS
      namespace: cafe                        # only to backends in this namespace
      rateLimit: true                        # an enforced rate limit counts them

Examples:
  postern test -f quickstart.yaml quickstart.tests.yaml
  postern test --cluster tests/ --junit results.xml";

/// Check that requests are routed as a file of tests expects
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// File with a list of tests, a folder of such files, or `-` for standard input
    #[arg(required = true, value_name = "TESTS")]
    tests: Vec<PathBuf>,
    /// Also write the results to this file, as JUnit XML
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Output format
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// The results of all tests.
#[derive(Serialize)]
struct Report {
    tests: Vec<Outcome>,
    /// The route rules that serve the request of a test, or a request that an `every` test selects.
    covered: Vec<String>,
    /// The rules that no test covers.
    uncovered: Vec<String>,
    /// Whether there is a test of a single request, as opposed to only `every` tests. Coverage of rules is reported only then.
    #[serde(skip)]
    has_requests: bool,
}

/// The result of a test.
#[derive(Serialize)]
struct Outcome {
    file: String,
    /// The test's request, or the requests that an `every` test selects.
    request: String,
    /// The rule that takes the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<String>,
    /// What is not as expected. Empty if the test passes.
    differences: Vec<Difference>,
    /// The requests that make an `every` test fail.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    counterexamples: Vec<Counterexample>,
    /// The access checks on which a passing `every` test depends.
    #[serde(rename = "restsOn", skip_serializing_if = "BTreeSet::is_empty")]
    grounds: BTreeSet<String>,
}

/// Runs the tests. Returns `Findings` if one of them fails, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let mut cases = Vec::new();
    for path in &args.tests {
        source::refuse_url(path)?;
        for file in source::read(path, &args.origin.files().options)
            .map_err(|error| Failure::Unreadable(Message::new(error)))?
        {
            let name = file.path.display().to_string();
            let text =
                file.text.map_err(|error| Failure::Unreadable(Message::new(format!("{name}: {error}"))))?;
            let parsed = parse(&text).map_err(|error| not_tests(&name, &text, &error))?;
            cases.extend(parsed.into_iter().map(|case| (name.clone(), case)));
        }
    }
    if cases.is_empty() {
        let hint = format!("`{} test --help` shows the format of tests", plugin::program());
        return Err(Failure::Unreadable(Message::new("nothing was examined: there is no test").hint(hint)));
    }
    // A Gateway in any namespace can lead to a backend, so `every` tests need all Gateways.
    let whole = args.origin.load_to_check(args.origin.connect()?.as_ref())?;
    let input = args.origin.narrow(whole.clone());
    let has_requests = cases.iter().any(|(_, case)| matches!(case, Test::Request(_)));
    if cases.iter().any(|(_, case)| matches!(case, Test::Every(_))) {
        warn_of_risks(&whole);
    }
    let (prover, mut tests, mut tested) = (Prover::new(&whole), Vec::new(), BTreeSet::new());
    for (file, case) in cases {
        tests.push(match case {
            Test::Request(case) => judge(&input, file, &case)?,
            Test::Every(entry) => {
                // Finding the rules that an `every` test covers takes as long as running the test, and coverage is shown only if
                // there is also a test of a single request.
                if has_requests {
                    tested.extend(prover.rules(&entry));
                }
                prove(&prover, file, &entry)?
            }
        });
    }
    tested.extend(tests.iter().filter_map(|test| test.rule.clone()));
    let (covered, uncovered) = rules(&input).into_iter().partition(|rule| tested.contains(rule));
    let report = Report { tests, covered, uncovered, has_requests };
    if let Some(path) = &args.junit {
        let failed = |error| format!("cannot write `{}`: {}", path.display(), io_message(&error));
        let written = fs::write(path, junit::report(&report.tests));
        written.map_err(|error| Failure::Failed(Message::new(failed(error))))?;
    }
    postern_output::print(args.output, || &report, || report.text())?;
    Ok(Verdict::of(&input, input.has_errors || report.failed().next().is_some()))
}

/// Returns the error for a file that is not a list of tests. Often it is a manifest: the shell expands `-f *.yaml` to several
/// files, and all but the first are taken for tests.
fn not_tests(file: &str, text: &str, error: &str) -> Failure {
    let hint = if text.contains("apiVersion") {
        format!("this looks like a manifest: put -f before each one, as in `-f {file}`")
    } else {
        format!("`{} test --help` shows the format of tests", plugin::program())
    };
    Failure::Unreadable(Message::new(format!("{file}: {error}")).hint(hint))
}

fn judge(input: &Input, file: String, case: &Case) -> Result<Outcome, Failure> {
    let invalid = |error: String| Failure::Unreadable(Message::new(format!("{file}: {error}")));
    let mut request = case.request().map_err(invalid)?;
    request.lists_candidates = false;
    let explained = route::ask(input, case.gateway.as_ref(), &request)?;
    let mut differences = case.expect.differences(&request, &explained);
    let gaps = gaps::of(input, Question::Requests(request.host.parse().ok().as_ref()));
    differences.extend(gaps.first().map(|gap| Difference {
        part: "input".into(),
        expected: "a result".into(),
        found: format!("that it is undecided: {gap}"),
    }));
    Ok(Outcome {
        request: case.request.clone(),
        rule: expect::rule(&explained).map(String::from),
        differences,
        counterexamples: Vec::new(),
        grounds: BTreeSet::new(),
        file,
    })
}

/// Warns of risks that a passing `every` test can overlook, such as an open route that rewrites to a protected path.
fn warn_of_risks(input: &Input) {
    let risks = input.translation.risks.iter().map(|found| (found.kind, &found.object, &found.risk));
    for (kind, object, risk) in BTreeSet::from_iter(risks) {
        Notice::warning(format!("{kind} {object}: {}", risk.fact)).hint(risk.hint).print();
    }
}

fn prove(prover: &Prover<'_>, file: String, entry: &Entry) -> Result<Outcome, Failure> {
    let Proof { differences, counterexamples, grounds } = prover.prove(entry)?;
    Ok(Outcome { file, request: entry.to_string(), rule: None, differences, counterexamples, grounds })
}

/// Returns all rules that requests can reach.
fn rules(input: &Input) -> BTreeSet<String> {
    let routes = input.translation.plans.iter().flat_map(|(gateway, plan)| {
        plan.config.routes.iter().filter(move |(name, _)| input.shows(gateway, name))
    });
    let rules = routes.flat_map(|(name, route)| route.rules.iter().map(move |rule| (name, rule.index)));
    rules.map(|(name, index)| describe::rule(name, index)).collect()
}

impl Outcome {
    /// Returns a command that sends a request which refutes `part`, a field of an `every` test's `expect`. Conditions that the
    /// request must also meet follow as a shell comment.
    fn command(&self, part: &str) -> Option<String> {
        let Counterexample { command, conditions, .. } =
            self.counterexamples.iter().find(|example| example.part == part)?;
        Some(if conditions.is_empty() {
            command.clone()
        } else {
            format!("{command}  # {}", conditions.join(", "))
        })
    }
}

impl Report {
    fn failed(&self) -> impl Iterator<Item = &Outcome> {
        self.tests.iter().filter(|test| !test.differences.is_empty())
    }

    fn text(&self) -> String {
        let mut text = String::new();
        for Outcome { request, grounds, .. } in self.tests.iter().filter(|test| !test.grounds.is_empty()) {
            let grounds = Vec::from_iter(grounds.iter().map(String::as_str)).join(", ");
            text += &format!("{} {request}: it rests on {grounds}\n", paint(GOOD, "proven"));
        }
        for test @ Outcome { file, request, differences, .. } in self.failed() {
            text += &format!("{} {file}: {request}\n", paint(BAD, "failed"));
            for Difference { part, expected, found } in differences {
                text += &format!("  {part}: expected {expected}, found {found}\n");
                text.extend(test.command(part).map(|command| format!("    {command}\n")));
            }
        }
        let (failed, all) = (self.failed().count(), self.tests.len());
        let passed = format!("{} of {all} tests passed", all - failed);
        text += &format!("{}\n", paint(if failed == 0 { GOOD } else { BAD }, passed));
        if !self.has_requests {
            return text;
        }
        text += &format!(
            "{} of {} rules tested\n",
            self.covered.len(),
            self.covered.len() + self.uncovered.len()
        );
        let uncovered = self.uncovered.iter().map(|rule| format!("  {rule}\n")).collect::<String>();
        if !uncovered.is_empty() {
            text += &format!("{}\n{uncovered}", paint(TITLE, "not tested:"));
        }
        text
    }
}
