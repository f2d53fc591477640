//! Safe replacements for an invalid TrafficPolicy's settings that limit request bodies, or buffer them to learn their length.

use super::Unread;
use super::policies::Targets;
use crate::kinds::parse;
use crate::relations::restricts_bodies;
use crate::types::{Quantity, RequestBodyLimit, TrafficPolicySpec, TrafficSetting};

/// The body limit in bytes that replaces an unreadable limit. A limit of 0 would permit every size.
pub const SMALLEST_BODY_LIMIT: u8 = 1;

/// Returns the request body settings of an invalid TrafficPolicy. If an error hides those settings or the policy's targets,
/// returns settings that refuse bodies. Returns `None` if the policy certainly restricts no bodies.
pub(super) fn stand_in(policy: &Unread) -> Option<TrafficPolicySpec> {
    if !policy.keys.has_any(&["requestBody", "requestBuffer"])
        && !has_stray_size(policy)
        && !policy.has_lost_spec()
    {
        return None;
    }
    match body_settings(policy) {
        Some(settings) if Targets::of(policy).is_some() && policy.namespace().is_some() => Some(settings),
        Some(settings) if !restricts_bodies(&settings) => None,
        _ => Some(refusal(policy.keys.has_any(&["enforce"]) || policy.has_stray_in("spec"))),
    }
}

/// Returns whether a policy that is not understood may limit or buffer bodies.
pub(super) fn may_restrict(policy: &Unread) -> bool {
    stand_in(policy).is_some_and(|settings| restricts_bodies(&settings))
}

/// Returns whether an unknown setting has `max` or `size`, and so may be a misspelled `requestBody` or `requestBuffer`.
fn has_stray_size(policy: &Unread) -> bool {
    policy.strays_in("spec").any(|stray| stray.has_any(&["max", "size"]))
}

fn refusal(is_enforced: bool) -> TrafficPolicySpec {
    TrafficPolicySpec {
        request_body: Some(RequestBodyLimit { max: Quantity::Number(SMALLEST_BODY_LIMIT.into()) }),
        enforce: Vec::from_iter(is_enforced.then_some(TrafficSetting::RequestBody)),
        ..TrafficPolicySpec::default()
    }
}

fn body_settings(policy: &Unread) -> Option<TrafficPolicySpec> {
    let spec = &policy.value["spec"];
    let is_doubtful = |field: &str| {
        policy.doubts(&format!("spec.{field}"), &[field, "onlyWithoutLength"])
            || spec[field].is_null() && policy.keys.has_any(&[field])
    };
    if !spec.is_object()
        || has_stray_size(policy)
        || ["enforce", "requestBody", "requestBuffer"].into_iter().any(is_doubtful)
    {
        return None;
    }
    let mut enforce: Vec<_> = parse::<Option<_>>(&spec["enforce"]).ok()?.unwrap_or_default();
    enforce.retain(|setting| matches!(setting, TrafficSetting::RequestBody | TrafficSetting::RequestBuffer));
    // `enforce` is the only field that is a list of strings, so any other such list may be a misspelled `enforce`.
    if spec["enforce"].is_null() && spec.as_object()?.values().any(|setting| setting[0].is_string()) {
        return None;
    }
    Some(TrafficPolicySpec {
        request_body: parse(&spec["requestBody"]).ok()?,
        request_buffer: parse(&spec["requestBuffer"]).ok()?,
        enforce,
        ..TrafficPolicySpec::default()
    })
}
