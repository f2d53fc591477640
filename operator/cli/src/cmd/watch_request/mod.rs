//! `postern watch-request`: the requests of a Gateway in a cluster as they are served, each with the rule that takes it and why.
//!
//! The requests come from the access log, which data planes write anyway: watching costs them nothing, and shows nothing that the
//! log does not have. No query and no cookie is among it, and only those headers that the owner of the Gateway has named.

mod decision;
mod record;
mod throttle;

use std::cell::RefCell;
use std::time::Duration;

use postern_config::monitoring::{Part, parts};
use postern_config::routing::RouteTable;
use postern_config::{AccessLogSettings, ObjectKey};
use postern_input::access_log::decoder::Decoder;
use postern_input::access_log::follow::{self, Lines};
use postern_input::live::access::{Access, Connection};
use postern_input::name::GatewayName;
use postern_input::{Input, live};
use postern_output::Format;
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::notice::Notice;
use tokio::sync::mpsc::{Receiver, channel};
use tokio::time::{Instant, sleep};

use self::record::Filter;
use self::throttle::Throttle;

const HELP: &str = "\
The requests come from the access log of the Gateway's pods, so you need RBAC permissions to list Gateways and pods and to get \
pods/log in its namespace. Queries, cookies and authorization headers are never shown.

Examples:
  postern watch-request cafe/web
  postern watch-request -n cafe web --path /menu --status 5xx";

/// Show the live requests of a Gateway in a cluster, each with the rule that matched it and why
#[derive(clap::Args)]
#[command(after_help = HELP)]
pub struct Args {
    /// The Gateway, as NAME or NAMESPACE/NAME
    gateway: GatewayName,
    /// Namespace of the Gateway. The default is the namespace of your kubeconfig's context
    #[arg(short, long, value_name = "NAMESPACE")]
    namespace: Option<String>,
    #[command(flatten)]
    filter: Filter,
    /// Maximum requests to show per second. Further requests are only counted
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..))]
    rate: u32,
    /// Maximum log lines to read per second from each pod, since they pass through the API server. Raise it to find rare requests
    /// on a busy Gateway
    #[arg(long, value_name = "N", default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..))]
    scan: u32,
    /// Exit after showing this many requests
    #[arg(long, value_name = "N")]
    requests: Option<u64>,
    #[command(flatten)]
    access: Access,
}

/// The longest time for which requests are explained with the same routes, before these are read again.
const MAX_AGE: Duration = Duration::from_secs(10);

/// Prints requests until there have been enough, or the process is told to end.
///
/// Fails if there is no such Gateway, if it has no access log, or if that may not be read.
pub fn run(args: &Args) -> Result<Verdict, Failure> {
    let named = args.gateway.key(args.namespace.as_deref())?;
    // The connection has no read timeout, because the log is silent while there are no requests.
    let connection = args.access.connect(None)?;
    let gateway = &named.unwrap_or_else(|| ObjectKey::new(&connection.namespace, args.gateway.to_string()));
    let input = live::load(&connection, Some(&gateway.namespace))?;
    for (_, config) in input.plans(Some(gateway))? {
        check_log(
            args,
            gateway,
            config.access_log.values().next().map(|it| (**it).clone()).unwrap_or_default(),
        )?;
    }
    let current = RefCell::new(routes(&input, gateway)?);
    let client = &connection.client;
    connection.runtime.block_on(async {
        let (sender, receiver) = channel(follow::MAX_WAITING);
        let lines = Lines::new(client, gateway, args.scan, sender);
        tokio::select! {
            failure = lines.follow() => Err(failure),
            () = refresh(&connection, gateway, &current) => Ok(Verdict::Success),
            shown = show(args, receiver, &lines, &current) => shown.map(|()| Verdict::Success),
        }
    })
}

/// Warns of a log that may lack requests. Fails if it lacks a header that is asked for.
fn check_log(args: &Args, gateway: &ObjectKey, mut log: AccessLogSettings) -> Result<(), Failure> {
    let mut logged = std::mem::take(&mut log.request_headers);
    let mut field = "requestHeaders";
    if let Some(template) = log.template.take() {
        let header = |part| if let Part::RequestHeader(name) = part { Some(name) } else { None };
        logged = parts(&template.request).into_iter().filter_map(header).collect();
        field = "template";
    }
    if let Some(header) = args.filter.headers.iter().find(|header| !logged.contains(&header.name)) {
        let message = Message::new(format!("Gateway `{gateway}` does not log the header `{}`", header.name));
        let hint = format!(
            "add it to `telemetry.accessLog.{field}` in its PosternParameters. You also need permission to list PosternParameters"
        );
        return Err(Failure::Unreadable(message.hint(hint)));
    }
    if (AccessLogSettings { export: None, is_text: false, ..log }) != AccessLogSettings::default() {
        Notice::warning(
            "`telemetry.accessLog` is customized, so requests may be missing: only those that are logged with their path are shown",
        ).print();
    }
    Ok(())
}

/// The routing table and the log decoder with which lines are read and explained.
struct Routes {
    table: RouteTable<()>,
    decoder: Decoder,
}

fn routes(input: &Input, gateway: &ObjectKey) -> Result<Routes, Failure> {
    input.plans(Some(gateway))?;
    let config =
        &input.translation.plans.get(gateway).expect("`plans` fails if there is no such Gateway").config;
    let decoder = Decoder::new(config);
    if let Some(failure) = &decoder.failure {
        let message = Message::new(format!("cannot read the access log of Gateway `{gateway}`: {failure}"));
        return Err(Failure::Unreadable(
            message.hint("set `telemetry.accessLog.format: JSON` in its PosternParameters"),
        ));
    }
    Ok(Routes { table: RouteTable::build(config, |_, _, _| ()), decoder })
}

/// Reads the routes again and again. While they cannot be read, the last ones stay.
async fn refresh(connection: &Connection, gateway: &ObjectKey, current: &RefCell<Routes>) {
    loop {
        sleep(MAX_AGE).await;
        let input = live::read_again(connection, &gateway.namespace).await;
        if let Ok(now) = input.and_then(|input| routes(&input, gateway)) {
            current.replace(now);
        }
    }
}

async fn show(
    args: &Args,
    mut receiver: Receiver<String>,
    lines: &Lines<'_>,
    current: &RefCell<Routes>,
) -> Result<(), Failure> {
    let mut throttle = Throttle::new(args.rate);
    let mut left = args.requests.unwrap_or(u64::MAX);
    while left > 0 {
        let Some(line) = receiver.recv().await else { break };
        if let lost @ 1.. = lines.take_lost() {
            Notice::warning(format!("about {lost} requests were not read: raise --scan to read more"))
                .print();
        }
        let record = current.borrow_mut().decoder.read(line.as_bytes());
        let Some(record) = record.filter(|record| args.filter.wants(record)) else { continue };
        let Some(skipped) = throttle.admit(Instant::now()) else { continue };
        if skipped > 0 {
            Notice::warning(format!("{skipped} requests are not shown: raise --rate to see more")).print();
        }
        let text = record::text(
            &record,
            &args.filter.headers,
            decision::explain(&record, &current.borrow().table).as_ref(),
        );
        postern_output::print(Format::Text, || (), || text)?;
        left -= 1;
    }
    Ok(())
}
