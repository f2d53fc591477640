//! Lists the warnings of Gateways, such as an annotation that overrides one of a locked Service. They fail no check.

use postern_translate::api::{GatewaySpec, Kind};
use postern_translate::{Part, warning_of};

use super::report::{Check, CheckResult, Problem, count};
use crate::input::Input;
use crate::status::conditions::subject;

/// Returns the warnings of the Gateways in the namespaces that are shown, if there are any.
pub fn check(input: &Input, shows: impl Fn(&str) -> bool) -> Option<Check> {
    let gateways = input.translation.statuses.conditions();
    let gateways = gateways
        .filter(|it| it.kind == GatewaySpec::KIND && matches!(it.part, Part::Whole) && shows(it.namespace));
    let problems = Vec::from_iter(gateways.flat_map(|of| {
        of.conditions.iter().filter_map(warning_of).map(move |warning| Problem::new(subject(&of), warning))
    }));
    let seen = format!("{} on Gateways", count(problems.len(), "warning"));
    (!problems.is_empty())
        .then(|| Check { result: CheckResult::Warning, ..Check::new("warnings", seen, problems) })
}
