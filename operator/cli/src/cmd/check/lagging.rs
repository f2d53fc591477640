//! Finds the ready pods that may serve an old configuration. The operator names them in the status of their Gateway.

use postern_input::Input;
use postern_translate::{LAGGING_PODS, warning_of};

use super::report::{Check, Problem, count};

/// Returns a failed check if a Gateway in the selected namespaces has pods that may serve an old configuration.
pub fn check(input: &Input, shows: impl Fn(&str) -> bool) -> Option<Check> {
    let gateways = input.translation.statuses.gateways.iter().filter(|(key, _)| shows(&key.namespace));
    let problems = Vec::from_iter(gateways.filter_map(|(key, status)| {
        let programmed = status.conditions.iter().find(|condition| condition.kind == "Programmed")?;
        let mut parts = warning_of(programmed).unwrap_or(&programmed.message).split("; ");
        let message = format!(
            "{}: check that they can reach the operator, and see `kubectl logs --namespace {} POD`",
            parts.find(|part| part.contains(LAGGING_PODS))?,
            key.namespace
        );
        Some(Problem::new(format!("Gateway {key}"), message))
    }));
    (!problems.is_empty())
        .then(|| Check::new("lagging pods", format!("at {}", count(problems.len(), "Gateway")), problems))
}
