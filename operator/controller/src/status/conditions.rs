//! Conditions: which are healthy, and when each last changed.

use std::time::{SystemTime, UNIX_EPOCH};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use k8s_openapi::jiff::Timestamp;
use postern_translate::api::{Condition, ConditionStatus};

/// The condition of an object whose changes are held back because the operator cannot read a kind that may affect them.
pub const WAITING: &str = "postern.dev/Waiting";

/// The condition types with negative polarity: healthy when `False`.
const NEGATIVE_POLARITY: [&str; 5] =
    ["Conflicted", "InsecureFrontendValidationMode", "OverlappingTLSConfig", "PartiallyInvalid", WAITING];

/// Returns whether the condition reports the desired state; `None` if its status is `Unknown`.
pub fn is_healthy(condition: &Condition) -> Option<bool> {
    let is_negative = NEGATIVE_POLARITY.contains(&condition.kind.as_str());
    match condition.status {
        ConditionStatus::True => Some(!is_negative),
        ConditionStatus::False => Some(is_negative),
        ConditionStatus::Unknown => None,
    }
}

/// Returns the time to stamp conditions with: now, in whole seconds, or `SOURCE_DATE_EPOCH` for reproducible
/// output.
pub fn now() -> Timestamp {
    let fixed = std::env::var("SOURCE_DATE_EPOCH").ok().and_then(|seconds| seconds.parse().ok());
    let clock =
        || SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs().cast_signed());
    Timestamp::from_second(fixed.unwrap_or_else(clock)).unwrap_or_default()
}

/// Sets `lastTransitionTime`: `now`, unless the status of the condition is the same as in `old`.
pub fn set_transition_times(conditions: &mut [Condition], old: &[Condition], now: Timestamp) {
    for condition in conditions {
        let same = |old: &&Condition| old.kind == condition.kind && old.status == condition.status;
        let kept = old.iter().find(same).and_then(|old| old.last_transition_time.clone());
        condition.last_transition_time = Some(kept.unwrap_or(Time(now)));
    }
}
