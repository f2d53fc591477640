//! Chooses the drain time that suits the way in which the pods of a Gateway are replaced.

use postern_api::types::{PosternParametersSpec, RolloutStrategy};
use postern_config::ObjectKey;
use postern_config::parameters::SHORT_DRAIN;

use crate::workload::existing;

/// Sets a default for `dataPlane.drainSeconds`. It is short if a new pod has to wait until the old one has ended, as with host
/// ports or the strategy Recreate. Otherwise it is `of_replaced`, the drain time of the proxy that the Gateway replaces, if any.
pub(super) fn choose(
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
