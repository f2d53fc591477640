//! `postern status`: the conditions that the operator would report for the objects, and where a cluster's statuses differ.

mod select;
mod view;
mod watch;

use postern_explain::lint::UnusedServices;
use postern_input::Input;
use postern_input::conditions::stamp;
use postern_input::conditions::{self, Finding};
use postern_input::examined::{Needs, conclude, unexamined};
use postern_input::name::Selector;
use postern_input::origin::Origin;
use postern_output::failure::{Failure, Verdict};
use postern_output::notice::Notice;
use postern_output::{Format, WARN, paint};
use postern_translate::kinds::Kind;

use crate::foreign;

const HELP: &str = "\
With -f, these are the conditions that the objects would get in a cluster. With --cluster, a last table lists the objects whose \
status in the cluster is out of date. The exit code is 1 if an object is invalid, a condition reports a problem, or a policy of another \
implementation may protect something that Postern serves.

Examples:
  postern status -f quickstart.yaml
  # Follow one route in a cluster
  postern status --cluster -n cafe httproute/menu --watch
  # Validate a chart in CI
  helm template ./chart | postern status -f - --quiet";

/// Show the conditions of Gateways, routes and policies, and explain each problem
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// Show only these objects. Each is a NAME, NAMESPACE/NAME, KIND, KIND/NAME or KIND/NAMESPACE/NAME
    #[arg(value_name = "OBJECT")]
    objects: Vec<Selector>,
    /// Keep running, and print the status again whenever it changes. A cluster is read every 2 seconds, or less often if that is slow
    #[arg(short, long)]
    watch: bool,
    /// Print only the problems, one per line
    #[arg(short, long, conflicts_with = "output")]
    quiet: bool,
    /// Output format. json and yaml print a `List` of the objects with their status
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// Prints the statuses. Returns `Findings` if an object did not load or a condition reports a problem.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    if args.watch {
        return watch::run(args);
    }
    let connection = args.origin.connect()?;
    let mut input = args.origin.load_all(connection.as_ref())?;
    input.mark_shadowed();
    let mut input = args.origin.narrow(input);
    let mut foreign = foreign::load(connection.as_ref(), &input, args.origin.namespace()).warn();
    let unexamined = unexamined(&input, Needs::Objects, args.origin.namespace());
    select::narrow(&mut input, &args.objects, &args.origin).map_err(Failure::Usage)?;
    let problems = args.problems(&input);
    foreign.retain(|finding| args.shows(&input, finding));
    args.print(&input, &foreign, || args.text(&input, &problems, &foreign))?;
    let unused = UnusedServices::new(&input.snapshot.objects, &input.translation);
    for Finding { subject, fact, .. } in &problems {
        if let Some(suggestion) = unused.suggest(fact) {
            postern_output::hint(&format!("{subject}: {suggestion}"));
        }
    }
    if input.is_partial && !input.is_live() && !problems.is_empty() && !args.origin.files().options.render {
        postern_output::hint(
            "Helm charts and Kustomize patches may resolve these problems: --render applies them, and --assume names an object that only the cluster has",
        );
    }
    let has_problems = !problems.is_empty() || foreign.iter().any(|it| it.is_guard);
    conclude(&input, unexamined, has_problems)
}

impl Args {
    /// Returns whether a finding is about an object that `--namespace` and the command's arguments select.
    fn shows(&self, input: &Input, finding: &foreign::Finding) -> bool {
        let is_selected = |it: &foreign::Target| {
            it.kind != Kind::Service && input.snapshot.objects.get(it.kind, &it.key).is_some()
        };
        finding.is_in(|namespace| self.origin.shows(namespace))
            && (self.objects.is_empty() || finding.served.iter().any(is_selected))
    }

    fn print(
        &self,
        input: &Input,
        foreign: &[foreign::Finding],
        text: impl FnOnce() -> String,
    ) -> Result<(), Failure> {
        // The `List` that JSON and YAML print cannot hold findings about other implementations, so those go to standard error.
        for finding in foreign.iter().filter(|_| self.output != Format::Text) {
            let line = format!("{}: {}", finding.object, finding.message());
            if finding.is_guard { Notice::error(line).print() } else { Notice::warning(line).print() }
        }
        let list = || {
            let Input { snapshot, translation, .. } = input;
            let objects = &snapshot.objects;
            let statuses =
                stamp::stamped(translation.statuses.clone(), &stamp::present(objects), stamp::now());
            stamp::list(objects, &snapshot.settings.controller_name, &statuses, |it| self.origin.shows(it))
        };
        postern_output::print(self.output, list, text)
    }

    /// Renders the conditions. If the input has a folder, a message's "does not exist" is reworded to "is not in the input",
    /// because the cluster that the folder is deployed to can have the object.
    fn text(&self, input: &Input, problems: &[Finding], foreign: &[foreign::Finding]) -> String {
        let text = self.conditions(input, problems, foreign);
        if !self.origin.files().filename.iter().any(|path| path.is_dir()) {
            return text;
        }
        text.replace("` does not exist: create it", "` is not in the input: add it")
    }

    fn conditions(&self, input: &Input, problems: &[Finding], foreign: &[foreign::Finding]) -> String {
        if self.quiet {
            let line =
                |Finding { subject, fact, .. }: &Finding| format!("{}: {fact}\n", paint(WARN, subject));
            let guards = foreign.iter().filter(|it| it.is_guard);
            let guards = guards.map(|it| format!("{}: {}\n", paint(WARN, &it.object), it.message()));
            return problems.iter().map(line).chain(guards).collect();
        }
        let Input { snapshot, translation, differences, .. } = input;
        view::text(&snapshot.objects, translation, differences, |namespace| self.origin.shows(namespace))
            + &view::foreign_table(foreign)
    }

    /// Returns the unhealthy conditions, and the statuses in a cluster that are out of date.
    fn problems(&self, input: &Input) -> Vec<Finding> {
        let mut problems = conditions::findings(&input.translation.statuses);
        problems.extend(input.differences.iter().map(Finding::out_of_date));
        problems.retain(|problem| self.origin.shows(&problem.namespace));
        problems
    }
}
