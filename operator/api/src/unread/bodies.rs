//! What stands in for the settings of a TrafficPolicy that limit request bodies, or give them the length that a backend needs.

use serde::Deserialize;

use super::Unread;
use super::policies::{Targets, traffic_policy};
use crate::kinds::AnyObject;
use crate::types::{Quantity, RequestBodyLimit, TrafficPolicySpec, TrafficSetting};

/// The words that show that a TrafficPolicy has such a setting.
const BODY_WORDS: &[&str] = &["requestBody", "requestBuffer"];
/// The body limit in bytes that stands for one which cannot be read. A limit of 0 would permit every size.
pub const SMALLEST_BODY_LIMIT: u8 = 1;

/// Returns the same body settings, or ones that refuse bodies if those settings or the targets cannot be told. `None` if the policy
/// certainly restricts nothing.
pub(super) fn stand_in(policy: &Unread) -> Option<TrafficPolicySpec> {
    if !policy.words.has_any(BODY_WORDS) && policy.value["spec"].is_object() {
        return None;
    }
    match body_settings(policy) {
        Some(settings) if Targets::of(policy).is_some() && policy.namespace().is_some() => Some(settings),
        Some(settings) if !restricts(&settings) => None,
        _ => Some(refusal(policy.words.has_any(&["enforce"]))),
    }
}

/// Returns a TrafficPolicy that refuses all bodies at these targets because of `cause`.
pub(super) fn refusing_bodies(cause: &Unread, targets: Targets) -> AnyObject {
    traffic_policy(cause, targets, refusal(true))
}

/// Returns whether a policy limits or buffers bodies.
pub(super) fn restricts(policy: &TrafficPolicySpec) -> bool {
    let limit = policy.request_body.iter().map(|limit| &limit.max);
    limit
        .chain(policy.request_buffer.iter().map(|buffer| &buffer.size))
        .any(|size| size.rounded_up() != Some(0))
}

/// Returns whether a document of which only the words are known could be such a policy.
pub(super) fn may_restrict(Unread { words, .. }: &Unread) -> bool {
    words.has_any(&["TrafficPolicy", "targetRefs", "targetSelectors"]) && words.has_any(BODY_WORDS)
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
            || spec[field].is_null() && policy.words.has_exactly(field)
    };
    if !spec.is_object() || ["enforce", "requestBody", "requestBuffer"].into_iter().any(is_doubtful) {
        return None;
    }
    let mut enforce: Vec<_> = Option::deserialize(&spec["enforce"]).ok()?.unwrap_or_default();
    enforce.retain(|setting| matches!(setting, TrafficSetting::RequestBody | TrafficSetting::RequestBuffer));
    Some(TrafficPolicySpec {
        request_body: Option::deserialize(&spec["requestBody"]).ok()?,
        request_buffer: Option::deserialize(&spec["requestBuffer"]).ok()?,
        enforce,
        ..TrafficPolicySpec::default()
    })
}
