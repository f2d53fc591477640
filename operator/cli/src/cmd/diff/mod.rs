//! `postern diff`: the requests whose responses differ between two versions of manifests, or after applying some to a cluster.

mod markdown;
mod masking;
mod traffic;
mod view;

use std::path::PathBuf;

use postern_explain::diff::compare;
use postern_explain::gaps;
use postern_input::examined::{Needs, unexamined};
use postern_input::live::access::Access;
use postern_input::options::Options;
use postern_input::replay::{LogOptions, check_stdin};
use postern_input::source::Files;
use postern_input::{Input, live};
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::notice::Notice;
use postern_output::progress;

use self::masking::Mask;
use crate::views::undecided;

const HELP: &str = "\
Each change is shown with an example request, and with the rule and backends before and after. A changed policy setting \
is shown once, with the rules that it changes, and so is a change of protection by AccessPolicies, and a limit of a \
RateLimitPolicy that is added, removed or changed. Changed users and keys in Secrets are listed by name. As with diff(1), the \
exit code is 1 if there are differences. It is 3 if neither version has a Gateway of Postern, or if the result is \
undecided because of a patch, a chart or an Ingress that was not read.

Examples:
  postern diff old.yaml new.yaml
  # Compare a folder with its version on the Git branch main
  postern diff main:manifests manifests --markdown
  # Show what `kubectl apply -f gateway.yaml` would change
  postern diff --cluster -f gateway.yaml";

/// Show which requests are handled differently after a change to the manifests
#[derive(clap::Args)]
#[command(after_help = HELP)]
#[command(mut_arg("kubeconfig", |it| it.requires("cluster")))]
#[command(mut_arg("context", |it| it.requires("cluster")))]
#[command(mut_arg("controller_name", |it| it.requires("cluster")))]
#[command(mut_group("LogOptions", |group| group.requires("traffic")))]
pub struct Args {
    /// The manifests before the change: a file, a folder, REVISION:PATH in the current Git repository, or `-` for standard input.
    /// With --cluster, the manifests to apply
    #[arg(required_unless_present_any = ["filename", "kustomize"])]
    old: Option<PathBuf>,
    /// The manifests after the change, in the same forms. Leave it out with --cluster
    #[arg(required_unless_present_any = ["cluster", "filename", "kustomize"], conflicts_with = "cluster")]
    new: Option<PathBuf>,
    /// Another way to give OLD and NEW: `-f OLD -f NEW`. With --cluster, the manifests to apply; repeat -f for more
    #[arg(short, long, value_name = "FILE", conflicts_with_all = ["old", "new"])]
    filename: Vec<PathBuf>,
    /// Compare what Kustomize builds from two folders: `-k OLD -k NEW`. With --cluster, the kustomization to apply
    #[arg(short, long, value_name = "DIR", conflicts_with_all = ["old", "new", "filename"])]
    kustomize: Vec<PathBuf>,
    #[command(flatten)]
    options: Options,
    /// Show what `kubectl apply` of the manifests would change in the cluster of your kubeconfig. Nothing is applied
    #[arg(long)]
    cluster: bool,
    #[command(flatten)]
    access: Access,
    /// Show only the Gateways and routes of this namespace. With --cluster, it is also the namespace of manifests that have none
    #[arg(short, long, value_name = "NAMESPACE")]
    namespace: Option<String>,
    /// Show all namespaces, which is the default
    #[arg(short = 'A', long, conflicts_with = "namespace")]
    all_namespaces: bool,
    /// Output format. json and yaml print a list of Gateways with their changes
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
    /// Print Markdown for a pull request, with lost protection first, and with the names of variables instead of their values
    #[arg(long, conflicts_with = "output")]
    markdown: bool,
    /// Count the requests of this access log that each change affects, and list the largest changes first. Can be repeated
    #[arg(long, value_name = "LOG")]
    traffic: Vec<PathBuf>,
    #[command(flatten)]
    log_options: LogOptions,
}

/// Prints the differences. Returns `Findings` if there are any, if some requests could not be compared, or if an object did not
/// load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    check_stdin(args.traffic.iter().chain(&args.old).chain(&args.new).chain(&args.filename))?;
    let logs = (!args.traffic.is_empty()).then(|| args.log_options.open(&args.traffic)).transpose()?;
    let [old, new] = versions(args)?;
    let mut views = progress::during("comparing rules", || compare([&old, &new], args.namespace.as_deref()));
    let unexamined = [&old, &new].map(|input| unexamined(input, Needs::Gateways, args.namespace.as_deref()));
    if let ([Some(_), Some(unexamined)], []) = (unexamined, &views[..]) {
        postern_output::print(args.output, || &views, String::new)?;
        return unexamined.outcome(&new);
    }
    let has_read_logs = match &logs.map(|logs| logs.written_under(Some(&old))) {
        Some(logs) => traffic::rank(&mut views, [&old, &new], logs, args.log_options.given())?,
        None => true,
    };
    let is_incomplete = [&old, &new].iter().any(|input| input.has_errors || input.is_incomplete);
    let gaps = gaps::between([&old, &new]);
    let text = || {
        if args.markdown {
            markdown::render(
                &views,
                is_incomplete,
                &gaps,
                &Mask::new(&args.options.variables().unwrap_or_default()),
            )
        } else if gaps.is_empty() {
            view::text(&views)
        } else if views.is_empty() {
            undecided::text(&gaps)
        } else {
            format!("{}\n{}", view::text(&views), undecided::text(&gaps))
        }
    };
    postern_output::print(args.output, || &views, text)?;
    undecided::warn(args.output, &gaps);
    let has_findings = !views.is_empty() || old.has_errors || new.has_errors;
    Ok(if old.is_incomplete || !has_read_logs || !gaps.is_empty() {
        Verdict::Incomplete
    } else {
        Verdict::of(&new, has_findings)
    })
}

/// Loads the old and the new objects: two versions of manifests, or a cluster before and after manifests are applied.
fn versions(args: &Args) -> Result<[Input; 2], Failure> {
    let files = |paths: &[PathBuf]| Files::of(paths, !args.kustomize.is_empty(), &args.options);
    let paths = Vec::from_iter(
        args.old.iter().chain(&args.new).chain(&args.filename).chain(&args.kustomize).cloned(),
    );
    if args.cluster {
        args.options.refuse_for_cluster(true)?;
        let connection = args.access.connect_for(&args.options.ingresses)?;
        let namespace = args.namespace.as_ref().unwrap_or(&connection.namespace);
        let (manifests, unread) = postern_input::read(&files(&paths), namespace)?;
        let ([old, mut new], lines) = live::load_applied(&connection, namespace, &manifests.objects)?;
        lines.iter().for_each(Notice::print);
        new.has_errors |= !manifests.errors.is_empty();
        return Ok([old, unread.add_to(new)]);
    }
    if paths.len() != 2 {
        let hint = "give two versions with `-f OLD -f NEW`, or add --cluster to compare with a cluster";
        return Err(Failure::Usage(
            Message::new("diff compares exactly two versions of the manifests").hint(hint),
        ));
    }
    postern_input::load_versions([&files(&paths[..1]), &files(&paths[1..])])
}
