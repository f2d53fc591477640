//! How the pods of a Gateway are replaced.

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

/// How the pods of a Gateway are replaced.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RolloutParameters {
    /// The strategy of the Deployment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub strategy: Option<RolloutStrategy>,
    /// How many additional pods may run during a RollingUpdate: a number, or a percentage that is rounded up; 25% by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "pods")]
    pub max_surge: Option<IntOrString>,
    /// How many pods may be missing during a RollingUpdate: a number, or a percentage that is rounded down. The default is 0,
    /// and 1 if `maxSurge` is 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "pods")]
    pub max_unavailable: Option<IntOrString>,
    /// How long a new pod has to be ready before an old one is stopped, in seconds. It has to cover the time that the load
    /// balancer needs to add a pod. The default is 40 for a Service of type LoadBalancer, and 0 for others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600))]
    pub min_ready_seconds: Option<i32>,
}

/// `RollingUpdate`, the default, replaces a few pods at a time. `Recreate` stops all pods before it starts new ones, so the
/// Gateway is down in between.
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
    json_schema!({ "x-kubernetes-int-or-string": true, "minimum": 0, "pattern": r"^(100|[1-9]?[0-9])%$" })
}
