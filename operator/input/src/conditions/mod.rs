//! Finds the conditions that report a problem, judging their health as the operator does.

pub mod reported;
pub mod stamp;

use postern_controller::conditions::is_healthy;
pub use postern_explain::conditions::{Finding, causes, parent_name, subject, summary, warnings};
use postern_translate::api::Condition;
use postern_translate::{Statuses, warning_of};

/// Returns all findings in the order of kinds and names.
pub fn findings(statuses: &Statuses) -> Vec<Finding> {
    postern_explain::conditions::findings(statuses, &|_, condition| is_unhealthy(condition))
}

/// Returns whether the condition reports a problem or is `Unknown`. A condition that is only a warning does not count.
pub fn is_unhealthy(condition: &Condition) -> bool {
    is_healthy(condition) != Some(true) && warning_of(condition).is_none()
}
