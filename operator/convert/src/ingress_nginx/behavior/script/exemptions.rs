//! Converts `if (..) { return 200; }` in an `auth-snippet`, which admits requests without calling the authorization service.

use postern_api::types::{ExemptionSettings, ValueCondition, ValueConditionType};
use postern_compare::RegexCombiner;
use serde_json::Value;

use super::inexact::is_of_proxies;
use super::to_value;
use crate::ingress_nginx::behavior::{Draft, variables};
use crate::ingress_nginx::paths;
use crate::ingress_nginx::snippet::{Step, Test};

/// Converts an `if` that only returns a 2xx status into an AccessPolicy exemption. Returns `None` if the `if` does anything else,
/// or if the exemption would admit more requests than nginx does.
pub(in crate::ingress_nginx::behavior) fn of_step(step: &Step) -> Option<ExemptionSettings> {
    let Step::If { condition, body } = step else { return None };
    if condition.is_negated || !matches!(body.steps[..], [Step::Return { status: 200..300, .. }]) {
        return None;
    }
    let value = match &condition.test {
        Test::Equals(text) if !text.contains('$') => paths::quoted(text),
        Test::Matches(pattern) => paths::searched(pattern).ok()?,
        _ => return None,
    };
    let mut exemption = ExemptionSettings {
        hostnames: Vec::new(),
        path: None,
        method: None,
        headers: Vec::new(),
        query_params: Vec::new(),
    };
    match (variables::only_name(&condition.subject)?, &condition.test) {
        ("request_method", Test::Equals(method)) => exemption.method = Some(method.clone()),
        (name, _) => {
            let name = name.strip_prefix("http_")?.replace('_', "-").to_ascii_lowercase();
            if ["host", "x-request-id"].contains(&name.as_str())
                || is_of_proxies(&name)
                || RegexCombiner::default().is_match(&value, "")?
            {
                return None;
            }
            exemption.headers.push(ValueCondition {
                r#type: Some(ValueConditionType::RegularExpression),
                name,
                value,
            });
        }
    }
    Some(exemption)
}

/// Adds an `auth-snippet`'s exemptions to the AccessPolicy that calls the authorization service. Exempt requests must still pass
/// the policy's other checks unless `satisfy` is `any`, so the policy may be split in two.
pub(in crate::ingress_nginx::behavior) fn apply(draft: &mut Draft<'_>) {
    if draft.of_service.exemptions.is_empty() {
        return;
    }
    let (exempt, is_enough) = (to_value(&draft.of_service.exemptions), draft.peek("satisfy") == Some("any"));
    let mut policies = draft.policies.access.iter_mut().filter_map(Value::as_object_mut);
    let Some(policy) = policies.find(|policy| policy.contains_key("external")) else { return };
    if is_enough || policy.len() == 1 {
        policy.insert("exempt".into(), exempt);
    } else if let Some(service) = policy.remove("external") {
        draft.policies.access.push(Value::from_iter([("external", service), ("exempt", exempt)]));
    }
}
