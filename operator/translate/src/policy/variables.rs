//! Finds unsubstituted variables, such as `${API_KEY}`, in access and rate limit policies and their Secrets.
//!
//! The literal text of a variable is no secret and matches no real client, so it is never served as a key or a condition.
//! Commands that only analyze files, such as `postern route`, just warn, because the variables may still be substituted on
//! deployment.

use postern_api::manifest::has_unset_variable;
use serde::Serialize;
use serde_json::Value;

use crate::inputs::Inputs;
use crate::risks::{Risk, RiskKind};

/// The most variables that are reported for one policy.
const FEW: usize = 4;

/// The message about an unsubstituted variable. It omits the variable's name, which is a part of a value that may be secret.
pub(super) const FACT: &str = "has a variable without a value";
pub(super) const HINT: &str = "substitute it, for example with --var NAME=VALUE";

/// Returns whether a policy with an unsubstituted variable in a key or a condition refuses requests. It does, unless the files
/// are only analyzed.
pub(super) fn are_refused(inputs: &Inputs<'_>) -> bool {
    !inputs.settings.predicts_cluster
}

/// Fails if the value of a condition has an unsubstituted variable, unless the files are only analyzed.
pub(super) fn check(inputs: &Inputs<'_>, field: &str, value: &str) -> Result<(), String> {
    if are_refused(inputs) && has_unset_variable(value) {
        return Err(format!("`{field}` {FACT}: {HINT}"));
    }
    Ok(())
}

/// Returns the warning about an unsubstituted variable in `place`, which is a field or something that the field refers to.
pub(super) fn risk(field: &str, place: &str) -> Risk {
    let is_condition = ["authorization", "exempt", "limits"].iter().any(|list| field.starts_with(list));
    Risk {
        path: format!("spec.{field}"),
        fact: format!("{place} {FACT}"),
        hint: HINT,
        kind: if is_condition { RiskKind::VariableInCondition } else { RiskKind::VariableInValue },
    }
}

/// Returns the warnings about unsubstituted variables in all fields of a spec.
pub(super) fn risks(spec: &impl Serialize) -> Vec<Risk> {
    let mut found = Vec::new();
    search("", &serde_json::to_value(spec).unwrap_or_default(), &mut found);
    found.sort_by_key(|risk| risk.kind);
    found.truncate(FEW);
    found
}

fn search(field: &str, value: &Value, found: &mut Vec<Risk>) {
    match value {
        Value::String(text) if has_unset_variable(text) => found.push(risk(field, &format!("`{field}`"))),
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                search(&format!("{field}[{index}]"), item, found);
            }
        }
        Value::Object(entries) => {
            for (name, inner) in entries {
                search(format!("{field}.{name}").trim_start_matches('.'), inner, found);
            }
        }
        _ => {}
    }
}
