//! The parts of Ingresses that are not served. An Ingress has no conditions that could report them.

use super::{Finding, Linted};

/// Returns a finding for each problem that a cluster would publish as an Event.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let outcomes = linted.input.translation.statuses.ingresses.iter();
    let findings = outcomes.flat_map(|(key, outcome)| {
        outcome.warnings.iter().filter(|it| it.is_problem()).map(move |warning| {
            let is_of_annotations =
                ["annotation", "ingress.kubernetes.io/"].iter().any(|it| warning.message.contains(it));
            let path = if is_of_annotations { "metadata.annotations" } else { "spec" };
            let hint = format!("see the reason {} in the troubleshooting guide", warning.reason);
            linted.finding("Ingress", key, path, &warning.message, hint)
        })
    });
    findings.collect()
}
