//! Explains how a request, a connection or a datagram is routed.

mod answer;
mod cache;
mod connection;
mod explain;
mod guards;
mod request;
mod settings;
mod tokens;
mod trace;
mod unattached;
mod view;

use postern_config::routing::{Candidate, ListenerTable, PortTable};
use postern_config::{Config, ObjectKey, Port};
use postern_dataplane::dry_run::Explainer;

pub use self::cache::CacheView;
pub use self::connection::ExplainConnection;
use self::explain::{connection_refused, explain};
pub use self::guards::Judged;
pub use self::request::{ExplainRequest, Header, method};
pub use self::tokens::{Claim, payload};
pub use self::trace::Trace;
pub use self::unattached::Unattached;
pub use self::view::{Asked, CandidateView, Explained, ListenerView, Replaced, RequestView, Winner};
use crate::describe::policy::Policies;
use crate::input::{GatewayError, Input};

/// What `postern serve` adds to a listener port unless `--bind` gives an address: ports below 1024 need privileges.
pub const SERVE_OFFSET: u16 = 8000;

/// The port of a Gateway at which a request, a connection or a datagram arrives.
struct Entrance<'a> {
    input: &'a Input,
    policies: Policies<'a>,
    port: &'a PortTable<()>,
    explainer: &'a Explainer,
}

type Outcome = Result<Explained, GatewayError>;

/// Explains a request. Fails if several Gateways could get it, and none of them is named.
pub fn ask(input: &Input, gateway: Option<&ObjectKey>, request: &ExplainRequest) -> Outcome {
    let explained =
        enter(input, gateway, Asked::request(request), |entrance, start| explain(entrance, request, start))?;
    // A route of an unreadable Gateway may take a request that no rule takes.
    let is_undecided = explained.winner.is_none() && !input.unreadable_gateways().is_empty();
    if request.lists_candidates || is_undecided {
        return Ok(explained.with(unattached::find(input, &request.host)));
    }
    Ok(explained)
}

/// Explains a connection or a datagram. Fails if several Gateways could get it, and none of them is named.
pub fn ask_connection(input: &Input, gateway: Option<&ObjectKey>, connection: &ExplainConnection) -> Outcome {
    let asked = Asked::Connection(connection.clone());
    let explained = enter(input, gateway, asked, |entrance, start| connection.explain(entrance, start))?;
    Ok(explained.with(unattached::find(input, &connection.server_name)))
}

/// Chooses the Gateway that gets a request or connection, and calls `explain` for it. Unless one is `named`, the Gateways with
/// the port are narrowed down to those with a listener for the host. If a namespace is selected, they are narrowed down further:
/// to those where that namespace has a route for the host, and then to those in that namespace.
fn enter(
    input: &Input,
    named: Option<&ObjectKey>,
    asked: Asked,
    explain: impl FnOnce(&Entrance<'_>, Explained) -> Explained,
) -> Outcome {
    let (port, host) = match &asked {
        Asked::Request(request) => (Port::from(request.port), &request.host),
        Asked::Connection(connection) => (connection.port, &connection.server_name),
    };
    let plans = input.plans(named)?;
    let has_port = |config: &Config| config.listeners.values().any(|listener| listener.port == port);
    let mut found = Vec::from_iter(plans.iter().copied().filter(|(_, config)| has_port(config)));
    let mut prefer = |is_wanted: &dyn Fn(&ObjectKey, Option<&ListenerTable<()>>) -> bool| {
        let fits = |&(gateway, config): &(&ObjectKey, &Config)| {
            is_wanted(
                gateway,
                input.tables.of(gateway, config).port(port).and_then(|port| port.listener(host)),
            )
        };
        if found.len() > 1 && found.iter().any(fits) {
            found.retain(fits);
        }
    };
    prefer(&|_, listener| listener.is_some());
    if let Some(only) = &input.namespace {
        let names_host = |candidate: &Candidate<()>| {
            candidate.route().key.namespace == *only
                && candidate.hostname().is_some_and(|name| name.matches(host))
        };
        prefer(&|_, listener| listener.is_some_and(|listener| listener.candidates().any(names_host)));
        prefer(&|gateway, _| gateway.namespace == *only);
    }
    match found[..] {
        [] => Ok(Explained { asked, ..Explained::default() }.refuse(connection_refused(&plans, port))),
        [(gateway, config)] => {
            let explainer = &*input.tables.explainer(input, gateway)?;
            let policies = Policies::new(&input.snapshot.objects, gateway, config);
            let start = Explained { asked, gateway: Some(gateway.to_string()), ..Explained::default() };
            Ok(match input.tables.of(gateway, config).port(port) {
                Some(port) => explain(&Entrance { input, policies, port, explainer }, start),
                None => start.refuse(connection_refused(&found, port)),
            })
        }
        _ => {
            let names = Vec::from_iter(found.iter().map(|(gateway, _)| format!("`--gateway {gateway}`")));
            let fact = format!("several Gateways have a listener on port {port} for host `{host}`");
            Err(GatewayError::Choice { fact, hint: format!("select one with {}", names.join(" or ")) })
        }
    }
}
