//! Lists the warnings in statuses, such as a policy that cannot see the addresses of clients. They fail no check.

use postern_input::Input;
use postern_input::conditions;
use postern_translate::kinds::Kind;

use super::report::{Check, CheckResult, Problem, count};

/// Returns the warnings of the objects in the namespaces that are shown, if there are any.
pub fn check(input: &Input, shows: impl Fn(&str) -> bool) -> Option<Check> {
    let mut warnings = conditions::warnings(&input.translation.statuses);
    warnings.retain(|warning| shows(&warning.namespace));
    let are_of_gateways = warnings.iter().all(|warning| warning.kind == Kind::Gateway);
    let place = if are_of_gateways { "on Gateways" } else { "in statuses" };
    let seen = format!("{} {place}", count(warnings.len(), "warning"));
    let problems =
        Vec::from_iter(warnings.into_iter().map(|warning| Problem::new(warning.subject, warning.fact)));
    (!problems.is_empty())
        .then(|| Check { result: CheckResult::Warning, ..Check::new("warnings", seen, problems) })
}
