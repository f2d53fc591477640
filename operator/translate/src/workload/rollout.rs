//! How the pods of a Gateway are replaced, and how long a pod keeps serving after it is told to stop.
//!
//! The defaults suit a load balancer that needs 30 seconds to add a pod and 30 seconds to drop one.

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::types::{PosternParametersSpec, RolloutStrategy};
use serde_json::{Value, json};

use crate::parameters::rollout::is_zero;
use crate::snapshot::ServiceType;

/// The default of `dataPlane.shutdownDelaySeconds` where only kube-proxy has to drop the pod.
const DELAY: i32 = 3;
/// The default of `dataPlane.shutdownDelaySeconds` behind a load balancer.
const BALANCED_DELAY: i32 = 45;
/// The default of `rollout.minReadySeconds` behind a load balancer.
const BALANCED_MIN_READY: i32 = 40;
/// The default of `rollout.maxSurge`. With a percentage, a rollout has at most four steps however many pods there are.
const SURGE: &str = "25%";
/// The default of `dataPlane.drainSeconds`.
const DRAIN: i32 = 60;
/// How long a pod may take to exit after the drain, in seconds.
const SPARE: i32 = 2;
/// After how many seconds without progress Kubernetes regards a rollout as failed by default.
const PROGRESS_DEADLINE: i32 = 600;

/// Returns the parameters with the defaults that depend on the type of the Gateway's Service.
pub(super) fn with_defaults(parameters: &PosternParametersSpec, kind: ServiceType) -> PosternParametersSpec {
    let mut parameters = parameters.clone();
    if kind == ServiceType::LoadBalancer {
        parameters.data_plane.get_or_insert_default().shutdown_delay_seconds.get_or_insert(BALANCED_DELAY);
        parameters.rollout.get_or_insert_default().min_ready_seconds.get_or_insert(BALANCED_MIN_READY);
    }
    parameters
}

/// Returns how long a pod keeps accepting connections after it is told to stop, in seconds.
pub(super) fn shutdown_delay(parameters: &PosternParametersSpec) -> i32 {
    parameters.data_plane.as_ref().and_then(|it| it.shutdown_delay_seconds).unwrap_or(DELAY)
}

/// Returns how long a pod may take to stop, in seconds.
pub(super) fn grace_period(parameters: &PosternParametersSpec) -> i32 {
    let drain = parameters.data_plane.as_ref().and_then(|it| it.drain_seconds).unwrap_or(DRAIN);
    shutdown_delay(parameters).saturating_add(drain).saturating_add(SPARE)
}

/// Adds the fields about rollouts to the spec of a Deployment.
pub(super) fn add_to(spec: &mut Value, parameters: &PosternParametersSpec) {
    let rollout = parameters.rollout.clone().unwrap_or_default();
    spec["strategy"] = match rollout.strategy.unwrap_or_default() {
        RolloutStrategy::Recreate => json!({ "type": "Recreate" }),
        RolloutStrategy::RollingUpdate => {
            let surge = rollout.max_surge.unwrap_or_else(|| IntOrString::String(SURGE.into()));
            let unavailable = rollout.max_unavailable.unwrap_or(IntOrString::Int(is_zero(&surge).into()));
            json!({ "type": "RollingUpdate", "rollingUpdate": { "maxSurge": surge, "maxUnavailable": unavailable } })
        }
    };
    // The API server does not store a zero, which would then look like drift.
    let min_ready = rollout.min_ready_seconds.unwrap_or_default();
    if min_ready > 0 {
        spec["minReadySeconds"] = min_ready.into();
    }
    // A healthy rollout may show no progress while an old pod stops, and again while the new one is not available yet.
    let pause = grace_period(parameters).saturating_add(min_ready);
    if pause > PROGRESS_DEADLINE / 2 {
        spec["progressDeadlineSeconds"] = pause.saturating_add(PROGRESS_DEADLINE).into();
    }
}
