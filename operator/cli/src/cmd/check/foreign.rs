//! Checks for settings of other implementations on something that Postern serves.

use super::report::{Check, CheckResult, Problem, count};
use crate::foreign::Report;

const NAME: &str = "other implementations";

/// Returns the check of other implementations' settings, or `None` if there is nothing to report. The check fails only if a
/// setting may keep requests out, and is otherwise a warning.
pub fn check(Report { mut findings, unread }: Report, shows: impl Fn(&str) -> bool) -> Option<Check> {
    findings.retain(|finding| finding.is_in(&shows));
    if findings.is_empty() {
        return (!unread.is_empty()).then(|| Check::skipped(NAME, unread.join("; ")));
    }
    let seen = std::iter::once(format!("{} that Postern does not apply", count(findings.len(), "setting")));
    let problems = findings.iter().map(|it| Problem::new(&it.object, it.message())).collect();
    let result =
        if findings.iter().any(|it| it.is_guard) { CheckResult::Failed } else { CheckResult::Warning };
    Some(Check { result, ..Check::new(NAME, Vec::from_iter(seen.chain(unread)).join("; "), problems) })
}
