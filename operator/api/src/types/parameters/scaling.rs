//! How many pods a Gateway has, and how many of them may be evicted at a time.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Quantity, schema};

/// Lets a HorizontalPodAutoscaler set the number of pods. `{}` takes all defaults.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "!has(self.minReplicas) || !has(self.maxReplicas) || self.minReplicas <= self.maxReplicas", "message": "minReplicas cannot be greater than maxReplicas" },
]))]
pub struct AutoscalingParameters {
    /// The minimum number of pods. Default: `1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub min_replicas: Option<i32>,
    /// The maximum number of pods. Default: `10`, or `minReplicas` if that is more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub max_replicas: Option<i32>,
    /// The target for the average CPU usage of a pod. The autoscaler adds pods when the usage is higher. Default: `500m`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::quantity")]
    pub cpu: Option<Quantity>,
}

/// Makes a PodDisruptionBudget, which keeps pods from being evicted all at once, such as when nodes are drained.
/// `{}` takes all defaults.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DisruptionParameters {
    /// How many pods may be unavailable because of evictions, such as during a node drain. A Gateway's only pod can always be
    /// evicted. Default: `1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub max_unavailable: Option<i32>,
}

impl AutoscalingParameters {
    /// Returns the smallest number of pods.
    pub fn min(&self) -> i32 {
        self.min_replicas.unwrap_or(1)
    }

    /// Returns the greatest number of pods.
    pub fn max(&self) -> i32 {
        self.max_replicas.unwrap_or_else(|| self.min().max(10))
    }
}
