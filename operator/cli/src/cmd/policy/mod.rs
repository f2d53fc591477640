//! `postern policy`: the settings that are in force for each rule, and the rules that one policy reaches.

mod view;

use postern_config::{ObjectKey, RouteName};
use postern_explain::policy;
use postern_input::Input;
use postern_input::examined::{Needs, conclude, unexamined};
use postern_input::name::{GatewayName, Selector};
use postern_input::origin::Origin;
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_translate::kinds::Kind;

/// The kinds that `--affected-by` takes.
const KINDS: [Kind; 5] =
    [Kind::AccessPolicy, Kind::RateLimitPolicy, Kind::TrafficPolicy, Kind::BackendPolicy, Kind::OwnFilter];

const HELP: &str = "\
For each rule, the output has the settings of its TrafficPolicies, those of the BackendPolicies of its backends, its \
HTTPFilters, the checks of its AccessPolicies, and the limits of its RateLimitPolicies. Each setting names the policy that decides \
it, and the policies that it overrides. Listeners with equal settings are shown together. A setting that is invalid is \
left out or fails closed: `postern status` says why.

Examples:
  postern policy -f manifests/
  # One route of one Gateway in a cluster
  postern policy --cluster cafe/web --route cafe/orders
  # The rules that a policy reaches, and where it is overridden
  postern policy --cluster --affected-by trafficpolicy/cafe/defaults";

/// Show the policy settings that are in force for each rule, and where each comes from
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// Show only this Gateway, as NAME or NAMESPACE/NAME
    gateway: Option<GatewayName>,
    /// Show only the rules of this route
    #[arg(long, value_name = "[KIND/][NAMESPACE/]NAME")]
    route: Option<Selector>,
    /// Show only the rules that this policy or HTTPFilter reaches, with the settings that it has
    #[arg(long, value_name = "[KIND/][NAMESPACE/]NAME")]
    affected_by: Option<Selector>,
    /// Output format. json and yaml print a list of rules
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// The object that `--affected-by` names.
struct Asked {
    kind: Kind,
    /// The object as `namespace/name`.
    name: String,
}

/// Prints the policy settings of each rule. Returns `Findings` if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let input = args.origin.load()?;
    let gateway = args.gateway.as_ref().map(|name| name.find(&input, args.origin.namespace())).transpose()?;
    let asked = args.affected_by.as_ref().map(|selector| Asked::find(&input, selector)).transpose()?;
    let mut entries = policy::entries(&input, gateway.as_ref())?;
    if let Some(selector) = &args.route {
        let is_wanted = |RouteName { kind, key }: &RouteName| selector.matches((*kind).into(), key);
        entries.retain(|entry| entry.route.as_ref().is_some_and(is_wanted));
        if entries.is_empty() {
            let fact = format!("no route `{selector}` is attached to the Gateways that are shown");
            return Err(Failure::Usage(Message::new(fact).hint(see_status())));
        }
    }
    if let Some(asked) = &asked {
        entries = policy::affected_by(entries, asked.kind, &asked.name);
    }
    postern_output::print(args.output, || &entries, || view::text(&entries, asked.as_ref()))?;
    conclude(&input, unexamined(&input, Needs::Gateways, args.origin.namespace()), false)
}

fn see_status() -> String {
    format!("`{} status` lists the objects with their problems", postern_output::plugin::program())
}

impl Asked {
    /// Finds the one policy or filter that a selector matches. Fails if there is none, or more than one.
    fn find(input: &Input, selector: &Selector) -> Result<Self, Failure> {
        let matches = |(kind, key): &(Kind, &ObjectKey)| KINDS.contains(kind) && selector.matches(*kind, key);
        let objects = &input.snapshot.objects;
        let all = objects.descendants().map(|it| (it.kind, it.key));
        let message = match &Vec::from_iter(all.filter(matches))[..] {
            [(kind, key)] => return Ok(Self { kind: *kind, name: key.to_string() }),
            [] => {
                let access = if objects.access_policies.is_empty() { "" } else { ", AccessPolicy" };
                let limits = if objects.rate_limit_policies.is_empty() { "" } else { ", RateLimitPolicy" };
                let fact = format!(
                    "no valid TrafficPolicy, BackendPolicy{access}{limits} or HTTPFilter `{selector}`"
                );
                Message::new(format!("{fact} in the {}", input.place())).hint(see_status())
            }
            several => {
                let names = Vec::from_iter(several.iter().map(|(kind, key)| format!("`{kind}/{key}`")));
                Message::new(format!("`{selector}` names several objects"))
                    .hint(format!("choose one of {}", names.join(", ")))
            }
        };
        Err(Failure::Usage(message))
    }
}
