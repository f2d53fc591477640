//! Checks that the limits of a rollout let it replace pods.

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::types::{RolloutParameters, RolloutStrategy};

/// Checks the merged parameters of a class and a Gateway. Fails with a message if no pod could ever be replaced.
pub(super) fn check(rollout: &RolloutParameters) -> Result<(), &'static str> {
    let is_rolling = rollout.strategy.unwrap_or_default() == RolloutStrategy::RollingUpdate;
    let limits = [&rollout.max_surge, &rollout.max_unavailable];
    if is_rolling && limits.iter().all(|limit| limit.as_ref().is_some_and(is_zero)) {
        return Err(
            "`spec.rollout` of PosternParameters has 0 for both `maxSurge` and `maxUnavailable`, so no pod could be replaced: raise one of them",
        );
    }
    Ok(())
}

/// Returns whether a number or percentage of pods is zero.
pub(crate) fn is_zero(pods: &IntOrString) -> bool {
    match pods {
        IntOrString::Int(number) => *number == 0,
        IntOrString::String(percentage) => percentage == "0%",
    }
}
