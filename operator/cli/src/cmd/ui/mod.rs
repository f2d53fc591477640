//! `postern ui`: a page that shows the routing, explains a request, and previews a change.
//!
//! `follow` turns files or a cluster into a `model`, and puts each new one on the `board`. The `server` responds to the page with
//! `views` of that model, which call `postern-explain` as other commands do, and with `traffic`. The page itself is in
//! `operator/page`.

mod board;
mod follow;
mod model;
pub mod served;
mod server;
mod traffic;
mod views;

use std::path::PathBuf;
use std::sync::Arc;

use clap::ArgGroup;
use postern_input::live::access::Access;
use postern_input::replay::LogOptions;
use postern_input::source::Files;
use postern_output::failure::{Failure, Message, Verdict};
use tokio::runtime::Runtime;

use self::board::{Board, Subject};
use self::follow::Reader;
use self::views::replay::Logs;

const HELP: &str = "\
Open the printed URL in a browser. The page is read-only, and follows edits of the files or the cluster. It is served only on \
127.0.0.1, and the URL contains a random token that keeps other users of this machine out.

With --cluster, the page also shows live traffic. That needs RBAC permissions to list pods, and to get pods/proxy and pods/log, \
in the namespaces of the Gateways. For the traffic of local files, use `postern serve --ui`.

Examples:
  postern ui -f quickstart.yaml
  # Mark what has changed since the Git branch main
  postern ui -f manifests --against main:manifests
  # Show what the manifests would do with logged requests
  postern ui -f manifests --replay access.log
  postern ui --cluster
  # Show what `kubectl apply -f gateway.yaml` would change
  postern ui --cluster -f gateway.yaml";

/// Show the routing in a browser, explain requests as you type them, and preview changes
#[derive(clap::Args)]
#[command(after_help = HELP)]
#[command(group(ArgGroup::new("origin").args(["filename", "kustomize", "cluster"]).required(true).multiple(true)))]
pub struct Args {
    #[command(flatten)]
    files: Files,
    /// Compare with these older manifests: a file, a folder, or REVISION:PATH in the current Git repository. With -k and no -f, a
    /// kustomization. Can be repeated
    #[arg(long, value_name = "FILE", conflicts_with = "cluster")]
    against: Vec<PathBuf>,
    /// Show what would happen to the requests of this access log, as `postern replay` does. Can be repeated
    #[arg(long, value_name = "LOG")]
    replay: Vec<PathBuf>,
    #[command(flatten)]
    log_options: LogOptions,
    /// Read the objects from the cluster of your kubeconfig, with your RBAC permissions. With -f or -k, show what
    /// `kubectl apply` of the manifests would change. Nothing is applied
    #[arg(long)]
    cluster: bool,
    #[command(flatten)]
    access: Access,
    /// Show only the Gateways of this namespace. With --cluster, it is also the namespace of manifests that have none
    #[arg(short, long, value_name = "NAMESPACE")]
    namespace: Option<String>,
    /// Show all namespaces, which is the default
    #[arg(short = 'A', long, conflicts_with = "namespace")]
    all_namespaces: bool,
    /// Port of the page on 127.0.0.1. 0 picks a free port
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    port: u16,
}

/// Serves the page until the process is stopped. Fails if the objects cannot be read the first time, or if the port is in use.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let logs = Logs::new(&args.replay, &args.log_options, &args.against, &args.files)?;
    let (mut reader, against) = args.reader()?;
    let name = if args.files.is_empty() { "cluster".into() } else { args.files.name() };
    let subject = Subject { name, against, is_read_once: reader.has_streams() };
    let traffic = match reader.is_plain_cluster() {
        // A log has pauses of any length, so it needs a connection without a timeout.
        true => Some(traffic::cluster::start(args.access.connect(None)?)),
        false => None,
    };
    let mut board = Board::new(subject, reader.read()?, traffic);
    board.logs = logs;
    let board = Arc::new(board);
    if let Some(logs) = &board.logs {
        let board = Arc::clone(&board);
        logs.follow(move || board.announce());
    }
    let runtime = Runtime::new()
        .map_err(|error| Failure::Failed(Message::new(format!("cannot start a runtime: {error}"))))?;
    let url = runtime.block_on(server::start(args.port, "--port", Arc::clone(&board)))?;
    postern_output::stdout(&format!("{url}\n"))?;
    postern_output::stderr("open this URL in a browser, and press Ctrl-C to stop");
    reader.follow(&board)
}

impl Args {
    /// Returns a reader for the files or the cluster of the command line, and the name of the older version to compare with, if
    /// any. Fails if the options do not go together.
    fn reader(&self) -> Result<(Reader, Option<String>), Failure> {
        let Self { files, against, access, .. } = self;
        let usage = |fact, hint| Err(Failure::Usage(Message::new(fact).hint(hint)));
        if files.is_empty() && !against.is_empty() {
            return usage("--against compares two versions of manifests", "add the newer one with -f or -k");
        }
        // Run as `kubectl postern`, the command reads the cluster if no files are given, even without `--cluster`.
        if self.cluster || files.is_empty() {
            files.options.refuse_for_cluster(!files.is_empty())?;
            let connection = access.connect_for(&files.options.ingresses)?;
            let against = (!files.is_empty()).then(|| "cluster".into());
            return Ok((Reader::of_cluster(connection, files, self.namespace.clone())?, against));
        }
        if access.is_set() {
            return usage(
                "--kubeconfig, --context and --controller-name apply to a cluster",
                "add --cluster",
            );
        }
        if files.filename.iter().chain(against).filter(|path| path.as_os_str() == "-").count() > 1 {
            return usage("`-` can be given only once", "save the other version in a file");
        }
        let older =
            (!against.is_empty()).then(|| Files::of(against, files.filename.is_empty(), &files.options));
        let against = older.as_ref().map(Files::name);
        Ok((Reader::of_files(older, files, self.namespace.clone())?, against))
    }
}
