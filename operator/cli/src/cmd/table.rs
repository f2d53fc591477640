//! `postern table`: the routing table of each listener in order of precedence.

use std::collections::BTreeSet;

use postern_explain::describe::access::Protection;
use postern_explain::describe::{self, split};
use postern_explain::table::{Entry, Table, tables};
use postern_input::examined::{Needs, conclude, unexamined};
use postern_input::name::GatewayName;
use postern_input::origin::Origin;
use postern_output::columns::Columns;
use postern_output::failure::{Failure, Verdict};
use postern_output::{Format, TITLE, paint};

const HELP: &str = "\
Examples:
  postern table -f quickstart.yaml
  # One Gateway of a cluster
  postern table --cluster -n cafe web";

/// Show the routing table of each listener, in order of precedence
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    #[command(flatten)]
    origin: Origin,
    /// Show only this Gateway, as NAME or NAMESPACE/NAME
    gateway: Option<GatewayName>,
    /// Output format. json and yaml print a list of tables
    #[arg(short, long, value_enum, default_value_t)]
    output: Format,
}

/// Prints the routing tables. Returns `Findings` if an object did not load.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let input = args.origin.load()?;
    let gateway = args.gateway.as_ref().map(|name| name.find(&input, args.origin.namespace())).transpose()?;
    let plans = input.plans(gateway.as_ref())?;
    let tables: Vec<_> = plans.iter().flat_map(|(gateway, config)| tables(&input, gateway, config)).collect();
    postern_output::print(
        args.output,
        || &tables,
        || Vec::from_iter(tables.iter().map(table_text)).join("\n"),
    )?;
    conclude(&input, unexamined(&input, Needs::Gateways, args.origin.namespace()), false)
}

fn table_text(Table { gateway, listener, facts, entries, connections }: &Table) -> String {
    let mut title = format!("Gateway {gateway}, listener {listener}: {}", facts.summary());
    title.extend((!facts.filters.is_empty()).then(|| format!(", filters {}", facts.filters.join("; "))));
    let mut columns = Columns::new(2);
    if !connections.is_empty() {
        columns.row(["#", "HOST", "ROUTE", "FORWARDED TO"]);
        for (entry, number) in connections.iter().zip(1_usize..) {
            let target = split(&entry.backends) + &marks(entry.protection, &entry.policies);
            columns.row([&number.to_string(), &entry.hostname, &entry.route.to_string(), &target]);
        }
    } else if entries.is_empty() {
        columns.row(["no routes"]);
    } else {
        columns.row(["#", "HOST", "MATCH", "RULE", "FILTERS", "ANSWERED BY"]);
        for (entry, number) in entries.iter().zip(1_usize..) {
            let filters = if entry.filters.is_empty() { "-".into() } else { entry.filters.join("; ") };
            let conditions = describe::conditions(&entry.matches);
            let target = target(entry) + &marks(entry.protection, &entry.policies);
            columns.row([&number.to_string(), &entry.hostname, &conditions, &entry.label, &filters, &target]);
        }
    }
    format!("{}\n{}", paint(TITLE, title), columns.render())
}

/// Returns `; login required; policies shop/defaults, shop/login`, or nothing if there are none.
fn marks(protection: Option<Protection>, policies: &BTreeSet<String>) -> String {
    let protection = protection.map_or(String::new(), |it| format!("; {it}"));
    let names = BTreeSet::from_iter(policies.iter().filter_map(|it| Some(it.split_once('/')?.1)));
    match names.len() {
        0 => protection,
        1 => format!("{protection}; policy {}", describe::first_few(names)),
        _ => format!("{protection}; policies {}", describe::first_few(names)),
    }
}

/// Formats the backends with their shares and timeouts, or the response that Postern sends itself.
fn target(entry: &Entry) -> String {
    if let Some(answer) = &entry.answer {
        return answer.short();
    }
    let timeouts = entry.timeouts.iter().cloned();
    std::iter::once(split(&entry.backends)).chain(timeouts).collect::<Vec<_>>().join("; ")
}
