//! The HorizontalPodAutoscaler and the PodDisruptionBudget of a Gateway.

use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{AutoscalingParameters, DisruptionParameters};
use serde_json::json;

use super::{DEFAULT_BUDGET_ANNOTATION, selector, typed};

/// The autoscaler's default target for the average CPU use of a pod.
const CPU: &str = "500m";

/// Returns the autoscaler for the Deployment of the same name.
pub(super) fn autoscaler(
    parameters: &AutoscalingParameters,
    metadata: ObjectMeta,
) -> HorizontalPodAutoscaler {
    let cpu = parameters.cpu.as_ref().map_or_else(|| CPU.into(), ToString::to_string);
    // The target is an absolute amount instead of a percentage of the request, because the default request is tiny.
    let target = json!({ "type": "AverageValue", "averageValue": cpu });
    let spec = json!({
        "scaleTargetRef": { "apiVersion": "apps/v1", "kind": "Deployment", "name": metadata.name },
        "minReplicas": parameters.min(),
        "maxReplicas": parameters.max(),
        "metrics": [{ "type": "Resource", "resource": { "name": "cpu", "target": target } }],
    });
    HorizontalPodAutoscaler { metadata, spec: Some(typed(spec)), status: None }
}

/// Returns the PodDisruptionBudget for a Gateway whose parameters ask for none.
pub(super) fn default_budget(mut metadata: ObjectMeta) -> PodDisruptionBudget {
    metadata.annotations.get_or_insert_default().insert(DEFAULT_BUDGET_ANNOTATION.into(), "true".into());
    disruption_budget(&DisruptionParameters::default(), metadata)
}

/// Returns the PodDisruptionBudget for the pods of the Deployment of the same name.
pub(super) fn disruption_budget(
    parameters: &DisruptionParameters,
    metadata: ObjectMeta,
) -> PodDisruptionBudget {
    let name = metadata.name.as_deref().unwrap_or_default();
    let spec = json!({
        "maxUnavailable": parameters.max_unavailable.unwrap_or(1),
        "selector": { "matchLabels": selector(name) },
        // A pod that never gets ready must not keep a node from being drained.
        "unhealthyPodEvictionPolicy": "AlwaysAllow",
    });
    PodDisruptionBudget { metadata, spec: Some(typed(spec)), status: None }
}
