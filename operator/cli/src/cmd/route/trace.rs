//! Renders the steps that a request has passed in the data plane's pipeline.

use postern_dataplane::dry_run::{BackendRequest, ClientSide, Step, StepTrace};
use postern_explain::describe::Forwarded;
use postern_explain::route::Trace;
use postern_output::columns::Columns;

/// Renders a trace for people.
pub fn text(trace: &Trace) -> String {
    let mut text = String::from("\n");
    if let Some(ClientSide { address, scheme, port }) = &trace.client {
        let address = address.map_or("unknown address".into(), |address| address.to_string());
        text += &format!("client: {address}, {scheme}, port {port}\n");
    }
    let mut columns = Columns::new(2);
    for StepTrace { step, removes, sets, rewrites } in &trace.steps {
        let changes = [
            list(removes).map(|names| format!("removes {names}")),
            list(sets).map(|names| format!("sets {names}")),
            Forwarded::new(rewrites.host.clone(), rewrites.path.clone()).map(|parts| parts.to_string()),
        ];
        columns.row([title(*step), &Vec::from_iter(changes.into_iter().flatten()).join("; ")]);
    }
    text += &format!("steps:\n{}", columns.render());
    text.extend(trace.reason.map(|reason| format!("reason in the access log: {reason}\n")));
    text.extend(trace.grpc_status.map(|status| format!("sent as: 200 with grpc-status {status}\n")));
    if let Some(BackendRequest { method, target, headers }) = &trace.backend_request {
        text += &format!("the backend receives:\n  {method} {target}\n");
        text.extend(headers.iter().map(|(name, value)| format!("  {name}: {value}\n")));
    }
    if !trace.assumptions.is_empty() {
        text += &format!("assumed:\n  {}\n", trace.assumptions.join("\n  "));
    }
    text
}

/// Joins names with commas; `None` if there are none.
pub fn list<'n>(names: impl IntoIterator<Item = &'n String>) -> Option<String> {
    names.into_iter().cloned().reduce(|list, name| format!("{list}, {name}"))
}

fn title(step: Step) -> &'static str {
    match step {
        Step::Head => "head",
        Step::ListenerFilters => "listener filters",
        Step::Model => "model",
        Step::Routing => "routing",
        Step::Guards => "guards",
        Step::GrpcWeb => "gRPC-Web",
        Step::BodyLimit => "body limit",
        Step::MaxForwards => "Max-Forwards",
        Step::RuleFilters => "rule filters",
        Step::BackendFilters => "backend filters",
    }
}
