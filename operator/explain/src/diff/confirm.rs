//! Confirms the example requests of a comparison with the pipeline. The examples come from routing tables, which know nothing of
//! the steps before routing.

use postern_config::ObjectKey;
use postern_dataplane::dry_run::{Assumption, Step};

use super::view::{Example, GatewayView};
use crate::describe::sample::Sample;
use crate::describe::{self, first_few};
use crate::input::Input;
use crate::route::ExplainRequest;

/// Adds a caveat to each example that does not reach its rule in one of the versions.
pub fn examples(view: &mut GatewayView, [old, new]: [&Input; 2], gateway: &ObjectKey) {
    let examples = (view.changes.iter_mut().flat_map(|change| &mut change.examples))
        .chain(view.settings.iter_mut().flat_map(|change| &mut change.reach.example))
        .chain(view.access.iter_mut().flat_map(|change| &mut change.reach.example))
        .chain(view.limits.iter_mut().flat_map(|change| &mut change.reach.example));
    for example in examples {
        if let Example::Request(sample) = example {
            let before = || caveat(sample, old, gateway).map(|caveat| format!("before the change, {caveat}"));
            sample.caveat = caveat(sample, new, gateway).or_else(before);
        }
    }
}

/// Returns what happens to a request instead, if it does not get to the rule that the routing table has for it.
fn caveat(sample: &Sample, input: &Input, gateway: &ObjectKey) -> Option<String> {
    let request =
        ExplainRequest::with_headers(sample.method.parse().ok()?, &sample.url, &sample.headers).ok()?;
    // Assume an authenticated user, so that a Claims filter of the listener does not refuse the request before routing.
    let request = ExplainRequest { user: Some("user".into()), ..request };
    let plan = input.translation.plans.get(gateway)?;
    let table = input.tables.of(gateway, &plan.config);
    let listener = table.port(request.port)?.listener(&request.host)?;
    let target = request.target();
    let as_sent = request.routed(&target, &request.headers);
    let expected = listener.select(&as_sent).ok()?.map(|selected| selected.candidate);
    let expected = expected.filter(|candidate| !listener.is_ambiguous(&as_sent, candidate));
    let run = input.tables.explainer(input, gateway).ok()?.request(&request.question());
    if run.assumptions.contains(&Assumption::ServiceSetsHeaders) {
        return Some("the listener's service has to set its headers".into());
    }
    if run.rule == expected.map(|candidate| (candidate.route().clone(), candidate.rule().rule().index)) {
        return None;
    }
    if run.routed.is_none() {
        return Some(format!("it gets {} before routing", run.reply?.status));
    }
    let before_routing = run.steps.iter().filter(|step| step.step < Step::Routing);
    let change = match first_few(before_routing.flat_map(|step| &step.removes)) {
        names if names.is_empty() => "is changed".to_owned(),
        names => format!("loses {names}"),
    };
    let rule = run.rule.map_or("no rule".into(), |(route, index)| describe::rule(&route, index));
    Some(format!("it {change} before routing, so {rule} takes it"))
}
