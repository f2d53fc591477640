//! `PosternParameters`: settings for the data planes of a GatewayClass or a Gateway. Its CRD and
//! `docs/reference/parameters.md` are generated from these types.
//!
//! Users read the doc comments in `kubectl explain`. The comment of an optional field ends with a sentence that begins with
//! `Default:`. For an optional enum, the CRD has the comment of the type instead of that of the field.

mod backends;
mod checks;
mod data_plane;
mod existing_service;
mod ingress_metrics;
mod listener_sets;
mod migration;
mod quantity;
mod rollout;
mod scaling;
pub(super) mod schema;
mod service;
mod telemetry;
mod tls;
mod workload;

use std::collections::BTreeMap;

pub use backends::*;
pub use checks::*;
pub use data_plane::*;
pub use existing_service::*;
pub use ingress_metrics::*;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube_derive::CustomResource;
pub use listener_sets::*;
pub use quantity::*;
pub use rollout::*;
pub use scaling::*;
pub use schema::{crd, has_parameter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
pub use service::*;
pub use telemetry::*;
pub use tls::*;
pub use workload::*;

use crate::pattern;

/// A `PosternParameters` with an unparsed spec: errors in it are reported on the objects that refer to it.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub struct Parameters {
    /// Name, namespace and generation.
    #[serde(default)]
    pub metadata: ObjectMeta,
    /// A [`PosternParametersSpec`], if it is valid. Deprecated fields are replaced by their successors.
    #[serde(default, deserialize_with = "migration::migrated")]
    pub spec: Value,
}

impl Parameters {
    /// Returns whether the parameters set a field that says where the address of a client comes from.
    pub fn has_address_source(&self) -> bool {
        ["clientAddress", "proxyProtocol", "trustedProxies"]
            .iter()
            .any(|field| !self.spec["dataPlane"][field].is_null())
    }
}

/// Settings for the data planes of Gateways. Every field is optional. A field that is not set takes its value from the parameters
/// of the GatewayClass, or else has its default. Lists, `backendRef`, `samplingRate` and `clientAddress` are replaced as a whole.
/// Everything else is merged field by field. `postern serve` applies `dataPlane`, `backends`, `telemetry`, `listenerSets`, `tls`
/// and `locked`, and of the other fields only those that restrict its addresses, its clients and its CPU.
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
    doc = "Settings for the data planes of Gateways. A GatewayClass refers to them in `parametersRef` for all of its Gateways, and a Gateway in `infrastructure.parametersRef` for itself. If both set a field, the Gateway's value takes precedence.",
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
    /// The number of pods per Gateway. Leave it out if you scale with `kubectl scale` or your own autoscaler. If you remove it,
    /// the running pods stay. It cannot be set together with `autoscaling`. Default: a new Gateway starts with `2` pods, and the
    /// operator never changes the number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub replicas: Option<i32>,
    /// Creates a HorizontalPodAutoscaler for each Gateway, which scales the pods by CPU usage. `{}` turns it on with the
    /// defaults. The cluster needs a metrics server. In a Gateway's parameters, it replaces `replicas` of the GatewayClass, and
    /// the other way round. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub autoscaling: Option<AutoscalingParameters>,
    /// Sets the PodDisruptionBudget of each Gateway, which limits how many pods are evicted at a time. The operator never
    /// withdraws a budget that this field asks for. A change restarts no pod. Default: a budget of one pod, which the operator
    /// deletes while another budget selects the pods or while it would block node drains.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disruption: Option<DisruptionParameters>,
    /// Runs each Gateway as a DaemonSet with host ports instead of a Deployment. `{}` turns it on. `replicas`, `autoscaling`,
    /// `disruption`, `rollout.maxSurge` and `pod.topologySpreadConstraints` then have no effect. Adding or removing it replaces
    /// the pods. Only the parameters of a GatewayClass may set it. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub daemon_set: Option<DaemonSetParameters>,
    /// Strategic merge patches for the generated objects, for settings that have no field here. They are applied after all other
    /// parameters. A patch that changes the pod template replaces the pods. Only the parameters of a GatewayClass may set them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub patches: Option<PatchParameters>,
    /// The strategy and pace of rollouts. A change restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rollout: Option<RolloutParameters>,
    /// The labels, resources and scheduling of the pods. A change replaces the pods in a rollout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pod: Option<PodParameters>,
    /// The Service through which clients reach a Gateway. A field that does not apply to the Service's type has no effect. A
    /// change restarts no pod, unless a new `type` changes the default of `dataPlane.shutdownDelaySeconds`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<ServiceParameters>,
    /// Puts the pods of one Gateway behind a Service that already exists, such as that of ingress-nginx. Its own Service then has
    /// the type ClusterIP, unless `service.type` is set. Adding or removing it replaces all of its pods at once. Only the
    /// parameters of a GatewayClass may set it. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub existing_service: Option<ExistingServiceParameters>,
    /// Limits the listeners that ListenerSets may add to a Gateway. Other listeners of ListenerSets are not accepted, and the
    /// Gateway's own listeners are not limited. A change restarts no pod. Only the parameters of a GatewayClass may set it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listener_sets: Option<ListenerSetParameters>,
    /// Requirements for all listeners that terminate TLS, including those of ListenerSets. A change restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<ListenerTlsParameters>,
    /// Settings of the proxy that runs in the pods. A change replaces the pods in a rollout, except for `logLevel` and, in a
    /// Deployment, `http3`. `postern serve` ignores `adminPort`, `metricsPort`, `logLevel` and `shutdownDelaySeconds`. It needs
    /// `--production` or `--all-parameters` for `workers`, `accessLog`, `drainSeconds`, `connections`, `connectionsPerClient`,
    /// `trustedProxies`, `proxyProtocol`, and a `clientAddress` that relies on `trustedProxies`. It always applies the other
    /// fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data_plane: Option<DataPlaneParameters>,
    /// Selects the addresses of Services and ServiceImports that receive traffic. A change restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backends: Option<BackendParameters>,
    /// Logs, traces and metrics of the data planes. A change applies at once and restarts no pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub telemetry: Option<TelemetryParameters>,
    /// Fields that the parameters of a Gateway may not set, such as `replicas` or `service.type`. A Gateway that sets a locked
    /// field, or a field inside it, is not accepted. The entries `infrastructure`, `infrastructure.labels` and
    /// `infrastructure.annotations` forbid labels and annotations in the Gateway's `spec.infrastructure`. A lock also covers the
    /// field that could bypass it: `replicas` and `autoscaling` cover each other, `rollout.maxUnavailable` covers
    /// `rollout.strategy`, `dataPlane.trustedProxies` covers `dataPlane.clientAddress.hops`, `dataPlane.proxyProtocol.ports`
    /// covers `dataPlane.proxyProtocol.optional`, and `telemetry.tracing.samplingRate` covers `telemetry.tracing.routes`. It has
    /// an effect only in the parameters of a GatewayClass. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(max = 64), regex(pattern = pattern::FIELD.text)))]
    pub locked: Vec<String>,
}

/// The pods of a Gateway. They comply with the Pod Security Standard *restricted*, and no field here can change that.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PodParameters {
    /// Labels of the pods. Labels in the Gateway's `spec.infrastructure` take precedence, and Postern's own labels take
    /// precedence over both. Default: none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::labels")]
    pub labels: BTreeMap<String, String>,
    /// Annotations of the pods. Annotations in the Gateway's `spec.infrastructure` take precedence. AppArmor annotations are
    /// rejected. Default: none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::pod_annotations")]
    pub annotations: BTreeMap<String, String>,
    /// CPU and memory of the data plane's container. The CPU also decides the default of `dataPlane.workers`, also in
    /// `postern serve --all-parameters`. Default: requests of `20m` CPU and `32Mi` memory, and no limits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resources: Option<Resources>,
    /// Labels that a node must have to run the pods. Default: none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::labels")]
    pub node_selector: BTreeMap<String, String>,
    /// Taints that the pods tolerate, as in `tolerations` of a pod. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32))]
    pub tolerations: Option<Vec<Toleration>>,
    /// Scheduling by the labels of nodes and of other pods, as in `affinity` of a pod. Default: the pods prefer different zones,
    /// unless `podAffinity`, `podAntiAffinity` or `topologySpreadConstraints` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::open_object")]
    pub affinity: Option<Map<String, Value>>,
    /// Spreads the pods of a Gateway over nodes or zones. A constraint has no label selector: it counts the pods of its Gateway.
    /// An empty list leaves the placement to the scheduler. Default: the pods are spread over nodes where possible.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 8))]
    pub topology_spread_constraints: Option<Vec<TopologySpread>>,
    /// The PriorityClass of the pods. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = pattern::DNS_SUBDOMAIN.text))]
    pub priority_class_name: Option<String>,
}

/// CPU and memory of a container.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Resources {
    /// The resources that a node reserves for each pod. If a resource has a limit and no request, Kubernetes requests the limit.
    /// Default: none if `resources` is set.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(schema_with = "schema::quantities")]
    pub requests: BTreeMap<String, Quantity>,
    /// The maximum resources that a pod may use. A pod that exceeds its memory limit is killed, and loses all of its connections.
    /// Default: none.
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
    /// The key of the taint. Default: all keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 317))]
    pub key: Option<String>,
    /// How the taint is compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operator: Option<TolerationOperator>,
    /// The value of the taint, for the operator `Equal`. Default: empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 63))]
    pub value: Option<String>,
    /// The effect of the taint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effect: Option<TaintEffect>,
    /// How long a pod stays on a node after the node gets a `NoExecute` taint, in seconds. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0))]
    pub toleration_seconds: Option<i32>,
}

/// `Equal` compares the key and the value of the taint. `Exists` compares only the key. Default: `Equal`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum TolerationOperator {
    /// The key alone
    Exists,
    /// The key and the value
    Equal,
}

/// The effect of the taint. Default: all effects.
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
    /// The node label whose values are the domains to spread over, such as `topology.kubernetes.io/zone`.
    #[schemars(length(min = 1, max = 317))]
    pub topology_key: String,
    /// The maximum difference in the number of pods between two domains. Default: `1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub max_skew: Option<i32>,
    /// What to do if the constraint cannot be met.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when_unsatisfiable: Option<WhenUnsatisfiable>,
}

/// What happens to a pod that cannot satisfy the constraint. With `DoNotSchedule` it stays pending, and with `ScheduleAnyway` it
/// is placed as evenly as possible. Default: `ScheduleAnyway`.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum WhenUnsatisfiable {
    /// The pod waits
    DoNotSchedule,
    /// The pod is placed as well as possible
    #[default]
    ScheduleAnyway,
}
