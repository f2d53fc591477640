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
mod view;

use std::io;
use std::sync::Arc;

use postern_config::routing::PortTable;
use postern_config::{Config, ObjectKey, Port};
use postern_dataplane::explain::Explainer;
use postern_translate::Plan;

pub use self::cache::CacheView;
pub use self::connection::ExplainConnection;
use self::explain::{connection_refused, explain};
pub use self::guards::Judged;
pub use self::request::{ExplainRequest, Header, method};
pub use self::tokens::{Claim, payload};
pub use self::trace::Trace;
pub use self::view::{Asked, CandidateView, Explained, ListenerView, Replaced, RequestView, Winner};
use crate::describe::policy::Policies;
use crate::describe::service_of;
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
    enter(input, gateway, Asked::request(request), |entrance, start| explain(entrance, request, start))
}

/// Explains a connection or a datagram. Fails as [`ask`] does.
pub fn ask_connection(input: &Input, gateway: Option<&ObjectKey>, connection: &ExplainConnection) -> Outcome {
    enter(input, gateway, Asked::Connection(connection.clone()), |entrance, start| {
        connection.explain(entrance, start)
    })
}

/// Returns the pipeline of a Gateway of the input. Fails if it cannot be started.
pub(crate) fn explainer(input: &Input, gateway: &ObjectKey, plan: &Plan) -> io::Result<Arc<Explainer>> {
    input.tables.explainer(gateway, plan, |key| input.unknown_endpoints.contains(&service_of(key)))
}

/// Lets `explain` go on at the Gateway that was named, else the only one with the port and the host, else the only one with the port.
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
    let has_host = |(gateway, config): &(&ObjectKey, &Config)| {
        input.tables.of(gateway, config).port(port).is_some_and(|port| port.listener(host).is_some())
    };
    if found.iter().any(has_host) {
        found.retain(has_host);
    }
    match found[..] {
        [] => Ok(Explained { asked, ..Explained::default() }.refuse(connection_refused(&plans, port))),
        [(gateway, config)] => {
            let plan = &input.translation.plans[gateway];
            let failed = |error| GatewayError::Pipeline(gateway.clone(), error);
            let explainer = &explainer(input, gateway, plan).map_err(failed)?;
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
