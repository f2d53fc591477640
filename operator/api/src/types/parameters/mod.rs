//! `PosternParameters`: settings for the data planes of a GatewayClass or a Gateway. Its CRD is generated
//! from these types.

mod backends;
mod checks;
mod data_plane;
mod listener_sets;
mod quantity;
mod rollout;
mod scaling;
mod schema;
mod service;
mod telemetry;
mod workload;

use std::collections::BTreeMap;

pub use backends::{BackendParameters, SendTo, ZoneBalancing};
pub use checks::{is_network, is_safe_for_pods};
pub use data_plane::{
    AccessLog, BufferedBodiesParameters, ClientAddressParameters, ClientAddressSource, DataPlaneParameters,
    ForwardClientCertificate, ProxyProtocolParameters, RequestIdParameters, TimeoutParameters,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube_derive::CustomResource;
pub use listener_sets::{ListenerProtocol, ListenerSetParameters};
pub use quantity::{Quantity, billionths};
pub use rollout::{RolloutParameters, RolloutStrategy};
pub use scaling::{AutoscalingParameters, DisruptionParameters};
pub use schema::{crd, has_field};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
pub use service::{
    ExternalTrafficPolicy, IpFamily, IpFamilyPolicy, NodePort, PortProtocol, ServiceKind, ServiceParameters,
};
pub use telemetry::{
    AccessLogFilter, AccessLogFormat, AccessLogParameters, LogLevel, MetricsParameters, OtlpProtocol,
    OtlpProvider, ParentBasedSampling, ParentBasedSamplingMode, RouteSampling, TelemetryParameters,
    TracePropagation, TracingMode, TracingParameters,
};
pub use workload::{DaemonSetParameters, PatchParameters};

/// The API group of our own kinds.
pub const OWN_GROUP: &str = "postern.dev";

/// A `PosternParameters` with an unparsed spec: errors in it are reported on the objects that refer to it.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub struct Parameters {
    /// Name, namespace and generation.
    #[serde(default)]
    pub metadata: ObjectMeta,
    /// A [`PosternParametersSpec`], if it is valid.
    #[serde(default)]
    pub spec: Value,
}

/// Settings for the data planes of Gateways. Every field is optional: an unset field takes its value from the
/// GatewayClass's parameters, or else its default. Lists, references and fractions are replaced as a whole,
/// everything else is merged field by field.
#[derive(Clone, CustomResource, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[kube(
    group = "postern.dev",
    version = "v1alpha1",
    kind = "PosternParameters",
    plural = "posternparameters",
    singular = "posternparameters",
    shortname = "pparams",
    category = "gateway-api",
    category = "postern",
    namespaced,
    doc = "Settings for the data planes of Gateways: for all Gateways of a GatewayClass that refers to it in `parametersRef`, or for one Gateway that refers to it in `infrastructure.parametersRef`. If both do, the fields of the Gateway's win.",
    crates(kube_core = "kube_core"),
    printcolumn(name = "Replicas", type_ = "integer", json_path = ".spec.replicas"),
    printcolumn(name = "Service", type_ = "string", json_path = ".spec.service.type"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp")
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "!has(self.replicas) || !has(self.autoscaling)", "message": "replicas cannot be set together with autoscaling" },
]))]
pub struct PosternParametersSpec {
    /// The number of pods per Gateway. Leave it out if something else scales them: then a new Gateway starts with
    /// two, and the number is never written again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub replicas: Option<i32>,
    /// Scales the pods by their load, with a HorizontalPodAutoscaler for each Gateway. Replaces `replicas` of the
    /// GatewayClass's parameters, as `replicas` replaces this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<AutoscalingParameters>,
    /// Limits how many pods may be evicted at a time, with a PodDisruptionBudget for each Gateway. Without this field
    /// the limit is one pod, unless another PodDisruptionBudget selects the pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disruption: Option<DisruptionParameters>,
    /// Runs each Gateway as a DaemonSet with host ports instead of a Deployment, if it is present. `replicas`, `autoscaling` and
    /// `disruption` then have no effect. Only the parameters of a GatewayClass may set it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub daemon_set: Option<DaemonSetParameters>,
    /// Patches for the generated objects, for what no other field sets. Only the parameters of a GatewayClass may set them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub patches: Option<PatchParameters>,
    /// How pods are replaced. A change restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rollout: Option<RolloutParameters>,
    /// The pods and their scheduling. A change replaces them one by one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pod: Option<PodParameters>,
    /// The Service through which a Gateway is reached. A change restarts no pod, unless a new type changes the
    /// default of `dataPlane.shutdownDelaySeconds`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<ServiceParameters>,
    /// Limits for the listeners of ListenerSets. Only the parameters of a GatewayClass may have this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listener_sets: Option<ListenerSetParameters>,
    /// The data plane in the pods. A change replaces them one by one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data_plane: Option<DataPlaneParameters>,
    /// How data planes reach Services and ServiceImports. A change restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backends: Option<BackendParameters>,
    /// What data planes tell about requests and themselves. A change restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub telemetry: Option<TelemetryParameters>,
    /// Fields that the parameters of single Gateways may not set, such as `replicas` or `service.type`. The entry
    /// `infrastructure` forbids the labels and annotations in that field of Gateways. This counts in the parameters of
    /// a GatewayClass only.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(max = 64), regex(pattern = r"^[A-Za-z]+(\.[A-Za-z]+)*$")))]
    pub locked: Vec<String>,
}

/// The pods of a Gateway. They comply with the Pod Security Standard *restricted*, and nothing here can
/// change that.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PodParameters {
    /// Labels of the pods. Those of the Gateway's `infrastructure` win, and Postern's own win over all.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::labels")]
    pub labels: BTreeMap<String, String>,
    /// Annotations of the pods. Those of the Gateway's `infrastructure` win.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::pod_annotations")]
    pub annotations: BTreeMap<String, String>,
    /// CPU and memory of the data plane's container. By default it requests cpu 20m and memory 32Mi, without
    /// limits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resources: Option<Resources>,
    /// Labels that a node must have to run the pods.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::labels")]
    pub node_selector: BTreeMap<String, String>,
    /// Taints that the pods tolerate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32))]
    pub tolerations: Option<Vec<Toleration>>,
    /// Scheduling by the labels of nodes and of other pods: the `affinity` of a pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::open_object")]
    pub affinity: Option<Map<String, Value>>,
    /// How the pods of a Gateway are spread. By default they are spread over nodes as far as possible; an
    /// empty list leaves it to the scheduler.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 8))]
    pub topology_spread_constraints: Option<Vec<TopologySpread>>,
    /// The PriorityClass of the pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(min = 1, max = 253),
        regex(pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$")
    )]
    pub priority_class_name: Option<String>,
}

/// CPU and memory of a container.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Resources {
    /// What a node must have free for a pod. Resources with a limit but no request are requested up to the
    /// limit.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::quantities")]
    pub requests: BTreeMap<String, Quantity>,
    /// What a pod may use. A pod that uses more memory is killed, with all of its connections.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::quantities")]
    pub limits: BTreeMap<String, Quantity>,
}

/// A taint that pods tolerate.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    { "rule": "has(self.key) || (has(self.operator) && self.operator == 'Exists')", "message": "a toleration without a key must have the operator Exists" },
    { "rule": "!has(self.value) || !has(self.operator) || self.operator != 'Exists'", "message": "a toleration with the operator Exists must have no value" },
    { "rule": "!has(self.tolerationSeconds) || (has(self.effect) && self.effect == 'NoExecute')", "message": "tolerationSeconds needs the effect NoExecute" },
]))]
pub struct Toleration {
    /// The key of the taint; all keys by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 317))]
    pub key: Option<String>,
    /// How the taint is compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operator: Option<TolerationOperator>,
    /// The value of the taint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 63))]
    pub value: Option<String>,
    /// The effect of the taint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effect: Option<TaintEffect>,
    /// How long a pod stays on a node that gets the taint; forever by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0))]
    pub toleration_seconds: Option<i32>,
}

/// `Equal` (the default) compares the value, `Exists` only the key.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum TolerationOperator {
    /// The key alone
    Exists,
    /// The key and the value
    Equal,
}

/// The effect of the taint; all effects by default.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum TaintEffect {
    /// New pods stay away
    NoSchedule,
    /// New pods stay away if possible
    PreferNoSchedule,
    /// All pods leave
    NoExecute,
}

/// A spread constraint for the pods of one Gateway, which needs no label selector.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TopologySpread {
    /// The node label whose values are the domains to spread over, such as topology.kubernetes.io/zone.
    #[schemars(length(min = 1, max = 317))]
    pub topology_key: String,
    /// By how many pods two domains may differ; 1 by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub max_skew: Option<i32>,
    /// What to do if the constraint cannot be met.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when_unsatisfiable: Option<WhenUnsatisfiable>,
}

/// What happens to a pod that cannot satisfy the constraint; `ScheduleAnyway` by default.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum WhenUnsatisfiable {
    /// The pod waits
    DoNotSchedule,
    /// The pod is placed as well as possible
    #[default]
    ScheduleAnyway,
}
