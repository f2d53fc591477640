//! How the pods of a Gateway are replaced.

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use crate::pattern;

/// How the pods of a Gateway are replaced.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RolloutParameters {
    /// The strategy of the Deployment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub strategy: Option<RolloutStrategy>,
    /// How many additional pods may run during a rolling update: a number, or a percentage that is rounded up. Set it to 0 if the
    /// cluster has no room for another pod. Default: `25%`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "pods")]
    pub max_surge: Option<IntOrString>,
    /// How many pods may be unavailable during a rolling update: a number, or a percentage that is rounded down. It cannot be 0
    /// together with `maxSurge`. A DaemonSet replaces at least one pod at a time. Default: zero, or one if `maxSurge` is zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "pods")]
    pub max_unavailable: Option<IntOrString>,
    /// How long a new pod must be ready before an old pod is stopped, in seconds. Set it above the time that your load balancer
    /// needs to add a pod. Default: `40` for a Service of type LoadBalancer or with `existingService`, and otherwise zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600))]
    pub min_ready_seconds: Option<i32>,
}

/// `RollingUpdate` replaces a few pods at a time. `Recreate` stops all pods before it starts new ones, so the Gateway is down in
/// between. Default: `RollingUpdate`.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum RolloutStrategy {
    /// A few pods at a time
    #[default]
    RollingUpdate,
    /// All pods at once
    Recreate,
}

/// Returns the schema of a number or percentage of pods.
fn pods(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "x-kubernetes-int-or-string": true, "minimum": 0, "pattern": pattern::PERCENTAGE.text })
}
