//! `postern from-envoy-gateway`: objects of Postern that do what the objects of Envoy Gateway do.

mod authentication;
mod authorization;
mod backends;
mod balancing;
mod clients;
mod context;
mod fields;
mod gateways;
mod proxy;
mod rate_limits;
mod read;
mod report;
mod routes;
mod security;
mod traffic;

use std::collections::BTreeSet;

use postern_translate::ingress::Verdict as Fate;

use self::context::Context;
use self::fields::Fields;
use crate::foreign::targets::Index;
use crate::foreign::text;
use crate::input::origin::{Origin, hide_ingress_options};
use crate::output::failure::{Failure, Message, Verdict};
use crate::output::{self, Format, conversion};

const HELP: &str = "\
The new and the changed manifests go to standard output. A report on each field goes to standard error: kept, not needed, changed \
or not supported. Where a guard cannot be converted, an AccessPolicy refuses all requests to its targets. The exit code is 1 if \
some requests would be handled differently than by Envoy Gateway.

Examples:
  postern from-envoy-gateway -f manifests > postern.yaml
  postern from-envoy-gateway --cluster -n shop -o json";

/// Converts one object.
type Convert = fn(&mut Context<'_>, &mut Fields<'_>);

/// The kinds that others refer to, which are converted first.
const REFERRED: [(&str, Convert); 2] = [("Backend", backends::convert), ("HTTPRouteFilter", routes::filter)];
const POLICIES: [(&str, Convert); 5] = [
    ("SecurityPolicy", security::convert),
    ("BackendTrafficPolicy", traffic::convert),
    ("ClientTrafficPolicy", clients::convert),
    ("EnvoyExtensionPolicy", security::refuse),
    ("EnvoyPatchPolicy", security::refuse),
];

/// Convert the policies, filters and proxy settings of Envoy Gateway to those of Postern
#[derive(clap::Args)]
#[command(after_help = HELP, mut_args(hide_ingress_options))]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// GatewayClass whose Gateways are converted. Repeat it for more. The default is each class of Envoy Gateway's controller
    #[arg(long, value_name = "NAME")]
    from_class: Vec<String>,
    /// GatewayClass of Postern that the Gateways get
    #[arg(long, value_name = "NAME", default_value = "postern")]
    to_class: String,
    /// Output format. text and yaml print manifests, and json prints the objects, the verdicts and a summary
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// Prints the objects, and on standard error what becomes of each field. The verdict is `Findings` if some requests will not be
/// handled as before, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let input = read::read(&args.origin)?;
    let mut context = Context::new(Index::new(&input.objects), input.sources.iter());
    convert(&mut context, args);
    // Applied in this order, a Gateway never serves a route without its policies.
    let Context { mut written, edited, mut findings, .. } = context;
    written.extend(edited.into_values());
    written.retain(|it| args.origin.shows(text(&it.value["metadata"]["namespace"])));
    let shown = BTreeSet::from_iter(written.iter().flat_map(|it| &it.sources));
    findings.retain(|it| args.origin.shows(&it.namespace) || shown.contains(&it.object));
    if findings.is_empty() {
        let message = Message::new("nothing to convert: the input has no Gateway or policy of Envoy Gateway");
        return Err(Failure::Unreadable(
            message.hint("check --namespace, or name the GatewayClass with --from-class"),
        ));
    }
    findings.sort_by(|one, other| one.object.cmp(&other.object));
    if args.output == Format::Json {
        output::print(args.output, || report::json(&written, &findings), String::new)?;
    } else {
        output::stdout(&report::yaml(&written, &findings)?)?;
        findings
            .iter()
            .for_each(|it| output::stderr(&conversion::line(&it.object, &it.subject, &it.verdict)));
        output::stderr(&report::Summary::new(&findings).line());
    }
    let is_same = !input.has_errors && findings.iter().all(|finding| finding.verdict.is_same());
    Ok(if input.is_incomplete { Verdict::Incomplete } else { Verdict::findings(!is_same) })
}

fn convert(context: &mut Context<'_>, args: &Args) {
    let run = |context: &mut Context<'_>, kind: &str, convert: Convert| {
        for source in context.of_kind(kind) {
            let mut fields = Fields::new(source);
            convert(context, &mut fields);
            context.finish(&fields);
        }
    };
    REFERRED.iter().for_each(|(kind, convert)| run(context, kind, *convert));
    let incomplete = gateways::start(context, &args.from_class, &args.to_class);
    POLICIES.iter().for_each(|(kind, convert)| run(context, kind, *convert));
    let is_known = |kind: &str| {
        kind == "EnvoyProxy" || REFERRED.iter().chain(&POLICIES).any(|(known, _)| *known == kind)
    };
    let kinds = BTreeSet::from_iter(context.sources.iter().map(|(source, _)| source.kind.clone()));
    kinds.iter().filter(|kind| !is_known(kind)).for_each(|kind| run(context, kind, unknown));
    gateways::finish(context, &incomplete);
    security::grants(context);
    routes::convert(context);
}

/// Reports an object of a newer or misspelled kind, and closes its targets, because it may be a guard.
fn unknown(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    fields.judge_all(Fate::Unsupported("this kind is not known".into()));
    if !context.index.targets(fields.source).is_empty() {
        let attachments = context.attachments(fields);
        context.close(fields, &attachments, false);
    }
}
