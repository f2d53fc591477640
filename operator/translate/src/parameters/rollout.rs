//! Checks that the limits of a rollout let it replace pods, and chooses the drain that suits it.

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::types::{PosternParametersSpec, RolloutParameters, RolloutStrategy};
use postern_config::ObjectKey;
use postern_config::parameters::SHORT_DRAIN;

use crate::workload::existing;

/// Sets `dataPlane.drainSeconds` where the usual default does not suit. `of_replaced` is that of the proxy that the Gateway replaces.
pub(crate) fn choose_drain(
    spec: &mut PosternParametersSpec,
    gateway: &ObjectKey,
    has_pods: bool,
    of_replaced: Option<i32>,
) {
    let has_host_ports = spec.daemon_set.is_some()
        && (existing::of_gateway(spec, gateway).is_none() || !existing::host_ports(spec).is_empty());
    let is_recreated = spec.rollout.as_ref().is_some_and(|it| it.strategy == Some(RolloutStrategy::Recreate));
    let default = if has_pods && (has_host_ports || is_recreated) { Some(SHORT_DRAIN) } else { of_replaced };
    if let Some(seconds) = default {
        spec.data_plane.get_or_insert_default().drain_seconds.get_or_insert(seconds);
    }
}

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
