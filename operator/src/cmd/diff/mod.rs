//! `postern diff`: the requests that two versions of manifests answer differently, or a cluster once it gets some manifests.

mod effect;
mod gateway;
mod view;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use postern_config::{Config, ObjectKey};

use self::view::GatewayView;
use crate::input::live::access::{Access, READ_TIMEOUT};
use crate::input::source::Files;
use crate::input::{self, Input, live};
use crate::output::failure::{Failure, Message, Verdict};
use crate::output::{self, Format};

/// Show which requests two versions of the manifests answer differently, and how
#[derive(clap::Args)]
#[command(mut_arg("kubeconfig", |it| it.requires("cluster")))]
#[command(mut_arg("context", |it| it.requires("cluster")))]
#[command(mut_arg("controller_name", |it| it.requires("cluster")))]
pub struct Args {
    /// The manifests as they were: file, folder, REVISION:PATH of Git, or `-` for standard input. With --cluster, those to apply
    old: PathBuf,
    /// The manifests as they are now
    #[arg(required_unless_present = "cluster", conflicts_with = "cluster")]
    new: Option<PathBuf>,
    /// Show what `kubectl apply` of the manifests would change in the cluster of your kubeconfig, read with your rights
    #[arg(long)]
    cluster: bool,
    #[command(flatten)]
    access: Access,
    /// Show only the Gateways of this namespace. With --cluster, manifests without a namespace belong to it
    #[arg(short, long, value_name = "NAMESPACE")]
    namespace: Option<String>,
    /// Output format; json and yaml give a list of Gateways
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
    /// Print Markdown, for a pull request
    #[arg(long, conflicts_with = "output")]
    markdown: bool,
}

/// Prints the differences. The verdict is `Findings` if there are any, if some requests could not be compared, or if an object did
/// not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let [old, new] = versions(args)?;
    let plans = [&old, &new].into_iter().flat_map(|input| input.translation.plans.keys());
    let shows = |gateway: &&ObjectKey| args.namespace.as_ref().is_none_or(|only| gateway.namespace == *only);
    let gateways: BTreeSet<&ObjectKey> = plans.filter(shows).collect();
    let none = Config::default();
    let compare = |gateway: &ObjectKey| {
        let [old, new] = [&old, &new].map(|input| {
            let plan = input.translation.plans.get(gateway);
            plan.map_or(&none, |plan| &*plan.config)
        });
        gateway::compare(gateway, old, new)
    };
    let views: Vec<GatewayView> = gateways.into_iter().map(compare).filter(|view| !view.is_empty()).collect();
    output::print(
        args.output,
        || &views,
        || if args.markdown { view::markdown(&views) } else { view::text(&views) },
    )?;
    let has_findings = !views.is_empty() || old.has_errors || new.has_errors;
    Ok(if old.is_incomplete { old.verdict(true) } else { new.verdict(has_findings) })
}

/// Loads the objects as they were and as they are now: two versions of manifests, or a cluster before and after it gets some.
fn versions(args: &Args) -> Result<[Input; 2], Failure> {
    let files = |path: &PathBuf| Files { filename: vec![path.clone()] };
    if args.cluster {
        let connection = args.access.connect(Some(READ_TIMEOUT))?;
        let namespace = args.namespace.as_ref().unwrap_or(&connection.namespace);
        let (manifests, is_incomplete) = input::read(&files(&args.old), namespace)?;
        let [old, mut new] = live::load_applied(&connection, namespace, &manifests.objects)?;
        new.has_errors |= !manifests.errors.is_empty();
        new.is_incomplete |= is_incomplete;
        return Ok([old, new]);
    }
    let new = args.new.as_ref().expect("clap requires it without --cluster");
    if args.old == *new && new == Path::new("-") {
        return Err(Failure::Usage(Message::new("`-` can be given only once")));
    }
    Ok([input::load(&files(&args.old))?, input::load(&files(new))?])
}
