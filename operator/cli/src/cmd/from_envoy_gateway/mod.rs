//! `postern from-envoy-gateway`: objects of Postern that do what the objects of Envoy Gateway do.

mod read;
mod refused;
mod report;

use std::collections::BTreeSet;

use postern_convert::envoy_gateway::{Conversion, Network, Options, convert};
use postern_convert::json::text;
use postern_input::origin::{Origin, hide_serving_options};
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};

use crate::views::conversion;

const HELP: &str = "\
The new and the changed manifests go to standard output. A report on each field goes to standard error: kept, not needed, changed \
or not supported. Where a guard cannot be converted, an AccessPolicy refuses all requests to its targets. The exit code is 1 if \
some requests would be handled differently than by Envoy Gateway.

Examples:
  postern from-envoy-gateway -f manifests > postern.yaml
  postern from-envoy-gateway --cluster -n shop -o json";

/// Convert the policies, filters and proxy settings of Envoy Gateway to those of Postern
#[derive(clap::Args)]
#[command(after_help = HELP, mut_args(hide_serving_options))]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// GatewayClass whose Gateways are converted. Repeat it for more. The default is each class of Envoy Gateway's controller
    #[arg(long, value_name = "NAME")]
    from_class: Vec<String>,
    /// GatewayClass of Postern that the Gateways get
    #[arg(long, value_name = "NAME", default_value = "postern")]
    to_class: String,
    /// Networks of the load balancers in front of the Gateways that use `numTrustedHops`, `customHeader` or the PROXY protocol.
    /// Envoy Gateway believes every peer, and Postern only these
    #[arg(long, value_name = "CIDR", value_delimiter = ',')]
    trusted_proxies: Vec<Network>,
    /// Output format. text and yaml print manifests, and json prints the objects, the verdicts and a summary
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// Prints the objects, and on standard error what becomes of each field. Returns `Findings` if some requests will not be handled
/// as before, or if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let input = read::read(&args.origin)?;
    let options = Options {
        classes: &args.from_class,
        new_class: &args.to_class,
        trusted_proxies: &args.trusted_proxies,
    };
    let Conversion { objects: mut written, mut findings } = convert(&input.objects, &input.sources, &options);
    findings.extend(refused::rules(&input.objects, &written));
    written.retain(|it| args.origin.shows(text(&it.value["metadata"]["namespace"])));
    let shown = BTreeSet::from_iter(written.iter().flat_map(|it| &it.sources));
    findings.retain(|it| args.origin.shows(&it.namespace) || shown.contains(&it.object));
    if findings.is_empty() {
        let message = Message::new("nothing to convert: the input has no Gateway or policy of Envoy Gateway");
        return Err(Failure::Unreadable(
            message.hint("check --namespace, or name the GatewayClass with --from-class"),
        ));
    }
    if args.output == Format::Json {
        postern_output::print(args.output, || report::json(&written, &findings), String::new)?;
    } else {
        postern_output::stdout(&report::yaml(&written, &findings)?)?;
        findings
            .iter()
            .for_each(|it| postern_output::stderr(&conversion::line(&it.object, &it.subject, &it.verdict)));
        postern_output::stderr(&report::Summary::new(&findings).line());
    }
    let is_same = !input.has_errors && findings.iter().all(|finding| finding.verdict.is_same());
    Ok(if input.is_incomplete { Verdict::Incomplete } else { Verdict::findings(!is_same) })
}
