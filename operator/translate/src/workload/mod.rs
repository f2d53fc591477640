//! Generates the objects that run a Gateway on a cluster: its ServiceAccount, CA bundle, Deployment and Service.

mod address_services;
pub(crate) mod addresses;
pub(crate) mod client_addresses;
mod daemon_set;
pub mod existing;
mod network_policy;
pub mod orphans;
pub(crate) mod patches;
mod pod;
mod pod_selector;
mod rollout;
mod scaling;
mod service;

use std::collections::BTreeMap;

pub(crate) use address_services::private_address_warning;
pub use address_services::{addresses, other_services};
pub use addresses::Wanted;
pub use client_addresses::tells_about_clients;
use k8s_openapi::api::apps::v1::{DaemonSet, Deployment};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::core::v1::{ConfigMap, Service, ServiceAccount};
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
pub(crate) use pod::{admin_port, metrics_port, missing_request, sidecar_conflict};
pub(crate) use pod_selector::pod_selector;
pub use pod_selector::{add_pod_selectors, pod_selector_name, selecting_backends, sliced_service};
use postern_api::kinds::{Kind, parse};
use postern_api::names::{hash, hashed, short};
use postern_api::types::{
    Gateway, GatewayInfrastructure, Object, ObjectSpec, PosternParametersSpec, ServiceParameters,
};
use postern_config::Config;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use self::address_services::Services;
use crate::parameters::fields::Trait;
use crate::snapshot::{Infrastructure, ServiceType, Settings};

/// The label that names the Gateway of an object (GEP-1762).
pub const GATEWAY_LABEL: &str = "gateway.networking.k8s.io/gateway-name";
/// The label that names the GatewayClass of an object's Gateway (GEP-1762).
pub const CLASS_LABEL: &str = "gateway.networking.k8s.io/gateway-class-name";
/// The label on every generated object.
pub const MANAGED_BY: (&str, &str) = ("app.kubernetes.io/managed-by", "postern");
/// The annotation that tells several installations apart: the controller name.
pub const CONTROLLER_ANNOTATION: &str = "postern.dev/controller";
/// The annotation of a Deployment with a hash of the pod settings that many Gateways share: the release of the data planes, and
/// the parameters of the class.
pub const REVISION_ANNOTATION: &str = "postern.dev/revision";
/// The annotation of a PodDisruptionBudget that no parameters have asked for.
pub const DEFAULT_BUDGET_ANNOTATION: &str = "postern.dev/default-budget";
/// The annotation of a Deployment with the number of pods that it is created with, if that is not the usual one.
pub const INITIAL_REPLICAS_ANNOTATION: &str = "postern.dev/initial-replicas";
/// The key of the CA bundle in its ConfigMap.
pub const CA_KEY: &str = "ca.crt";
/// The audience of the tokens that data planes show to the operator.
pub const AUDIENCE: &str = "postern";

/// The objects that run one Gateway. All are in its namespace, and all but `other_services` have the same name.
#[derive(Clone, Debug, PartialEq)]
pub struct Workload {
    /// The identity of the data planes.
    pub service_account: ServiceAccount,
    /// The ConfigMap for the CA bundle with which data planes verify the operator. The operator fills in its data.
    pub ca: ConfigMap,
    /// The Deployment of the data planes. If there is a `daemon_set`, this is only its template, and is not applied.
    pub deployment: Deployment,
    /// The DaemonSet of the data planes, if the class asks for a pod on each node.
    pub daemon_set: Option<DaemonSet>,
    /// The autoscaler of the pods, if parameters ask for one.
    pub autoscaler: Option<HorizontalPodAutoscaler>,
    /// The PodDisruptionBudget that keeps the pods from being evicted all at once, if parameters ask for one.
    pub disruption_budget: Option<PodDisruptionBudget>,
    /// The PodDisruptionBudget for when parameters ask for none. The Gateway does not depend on it, and the operator leaves it
    /// out where it would block evictions.
    pub default_budget: Option<PodDisruptionBudget>,
    /// The policy that restricts who may connect to the pods, if the operator's settings ask for one.
    pub network_policy: Option<NetworkPolicy>,
    /// The Gateway's main Service. `None` while no listener has a port: an existing Service is then kept, with its address.
    pub service: Option<Service>,
    /// The Services for additional cluster IPs, by name. Each is `None` while no listener has a port.
    pub other_services: BTreeMap<String, Option<Service>>,
}

impl Workload {
    /// Returns the kind and the metadata of the object that runs the Gateway's pods.
    pub fn pods(&self) -> (&'static str, &ObjectMeta) {
        self.daemon_set
            .as_ref()
            .map_or(("Deployment", &self.deployment.metadata), |it| ("DaemonSet", &it.metadata))
    }

    /// Returns whether an object of this kind and name belongs to the workload.
    pub fn has(&self, kind: &str, name: &str) -> bool {
        let is_own = self.deployment.metadata.name.as_deref() == Some(name);
        match kind {
            "DaemonSet" | "Deployment" => is_own && kind == self.pods().0,
            "HorizontalPodAutoscaler" => is_own && self.autoscaler.is_some(),
            "PodDisruptionBudget" => {
                is_own && (self.disruption_budget.is_some() || self.default_budget.is_some())
            }
            "NetworkPolicy" => is_own && self.network_policy.is_some(),
            _ => is_own || self.other_services.contains_key(name),
        }
    }
}

/// Returns the objects that run a Gateway which serves `config` with `parameters`. `class` has the parameters of its class alone.
/// `kept_name` is the name that the objects have kept from an earlier class.
pub(crate) fn of(
    settings: &Settings,
    infrastructure: &Infrastructure,
    gateway: &Gateway,
    kept_name: Option<&str>,
    class: Option<&Value>,
    parameters: &PosternParametersSpec,
    config: &Config,
) -> Workload {
    let metadata = metadata(settings, gateway, kept_name);
    let own = |component: &str| {
        let mut metadata = metadata.clone();
        let labels = metadata.labels.get_or_insert_default();
        labels.insert("app.kubernetes.io/component".into(), component.into());
        metadata
    };
    let name = metadata.name.as_deref().unwrap_or_default();
    let mut of_service = parameters.service.clone().unwrap_or_default();
    let on_nodes = parameters.daemon_set.is_some();
    let existing = existing::of_gateway(parameters, &postern_api::kinds::key(&gateway.metadata));
    // Clients reach such a Gateway through host ports or through the existing Service, so by default it needs no load balancer.
    let default =
        if on_nodes || existing.is_some() { ServiceType::ClusterIp } else { infrastructure.service_type };
    let kind = of_service.kind.map_or(default, service::service_type);
    let requests = daemon_set::requests_to_services(&gateway.spec.addresses, on_nodes, kind);
    let Services { kind, balanced, others } =
        Services::new(name, kind, &requests).with_external_ips(&gateway.spec.addresses, &mut of_service);
    let other = |(other, address): (String, Option<String>)| {
        let metadata = ObjectMeta { name: Some(other.clone()), ..own("address") };
        let (kind, parameters) = (ServiceType::ClusterIp, ServiceParameters::default());
        (other, service::service(name, kind, address.as_deref(), &parameters, config, metadata))
    };
    // The rollout defaults depend on the Service type. An existing Service always counts as a load balancer, so that the pods are
    // not replaced when its owner changes it.
    let parameters =
        &rollout::with_defaults(parameters, existing.map_or(kind, |_| ServiceType::LoadBalancer));
    let metrics_from = infrastructure.metrics_from.as_ref();
    let PosternParametersSpec { autoscaling, disruption, .. } = parameters;
    let (autoscaling, disruption) = (autoscaling.as_ref(), disruption.as_ref());
    let own_ports = Vec::from_iter(pod::own_ports(parameters).map(|(_, port)| port));
    let mut deployment = pod::deployment(infrastructure, parameters, own("data-plane"));
    let annotations = deployment.metadata.annotations.get_or_insert_default();
    annotations.insert(REVISION_ANNOTATION.into(), revision(infrastructure, class));
    let mut workload = Workload {
        service_account: ServiceAccount {
            metadata: own("identity"),
            automount_service_account_token: Some(false),
            ..ServiceAccount::default()
        },
        ca: ConfigMap { metadata: own("trust"), ..ConfigMap::default() },
        deployment,
        daemon_set: None,
        autoscaler: autoscaling.map(|it| scaling::autoscaler(it, own("scaling"))),
        disruption_budget: disruption.map(|it| scaling::disruption_budget(it, own("disruption"))),
        default_budget: disruption.is_none().then(|| scaling::default_budget(own("disruption"))),
        network_policy: metrics_from
            .map(|it| network_policy::network_policy(it, &own_ports, config, own("network"))),
        service: service::service(name, kind, balanced.as_deref(), &of_service, config, own("address")),
        other_services: others.into_iter().map(other).collect(),
    };
    if let Some(existing) = existing {
        existing::join(&mut workload, existing);
    }
    let only = existing.map(|_| existing::host_ports(parameters));
    if on_nodes { daemon_set::on_nodes(workload, &gateway.spec.addresses, config, only) } else { workload }
}

/// Returns the name of a new Gateway's objects: `<gateway>-<class>`, adjusted and hashed if that is no valid Service name.
pub fn name(gateway: &str, class: &str) -> String {
    let wanted = format!("{gateway}-{class}");
    let mut name = wanted.replace('.', "-");
    if name.starts_with(|first: char| !first.is_ascii_lowercase()) {
        name.insert_str(0, "gw-");
    }
    if name == wanted && name.len() <= LONGEST { name } else { hashed(&name, &wanted, LONGEST) }
}

/// The most characters in the name of a Service, and in the value of a label.
const LONGEST: usize = 63;

/// Returns the hash of what the infrastructure and the parameters of a class say about pods.
fn revision(infrastructure: &Infrastructure, class: Option<&Value>) -> String {
    let Infrastructure { image, image_pull_policy, image_pull_secrets, channel, .. } = infrastructure;
    // The default of the shutdown delay depends on whether the Service has a load balancer.
    let is_balanced = match class.and_then(|class| class.pointer("/service/type")?.as_str()) {
        Some(kind) => kind == "LoadBalancer",
        None => infrastructure.service_type == ServiceType::LoadBalancer,
    };
    let class = class.and_then(Value::as_object).into_iter().flatten();
    let of_pods = class.filter(|(field, _)| !Trait::KeepsPods.is_of(field));
    let mut of_pods: BTreeMap<_, _> = of_pods.map(|(field, value)| (field.as_str(), value.clone())).collect();
    // `dataPlane.http3` is left out of the hash, since it changes the pod spec only in a DaemonSet, which has host ports.
    if !of_pods.contains_key("daemonSet")
        && let Some(Value::Object(fields)) = of_pods.get_mut("dataPlane")
        && fields.remove("http3").is_some()
        && fields.is_empty()
    {
        of_pods.remove("dataPlane");
    }
    if let Some(patch) =
        of_pods.remove("patches").and_then(|mut it| it.get_mut("deployment").map(Value::take))
    {
        of_pods.insert("patches", patch);
    }
    let all = json!([
        image,
        image_pull_policy,
        image_pull_secrets,
        channel,
        of_pods,
        is_balanced,
        pod::TEMPLATE_VERSION
    ]);
    format!("{:016x}", hash(&all.to_string()))
}

/// Returns a name, shortened if it is too long for the value of a label.
pub fn label(name: &str) -> String {
    short(name, LONGEST)
}

/// Labels that choose the pods of a workload. They can never change.
fn selector(name: &str) -> BTreeMap<String, String> {
    [(orphans::INSTANCE_LABEL, name), ("app.kubernetes.io/name", "postern-dataplane")]
        .map(|(key, value)| (key.into(), value.into()))
        .into()
}

fn metadata(settings: &Settings, gateway: &Gateway, kept_name: Option<&str>) -> ObjectMeta {
    let of = &gateway.metadata;
    let (gateway_name, class) = (of.name.clone().unwrap_or_default(), &gateway.spec.gateway_class_name);
    let name = kept_name.map_or_else(|| name(&gateway_name, class), Into::into);
    let infrastructure = gateway.spec.infrastructure.clone().unwrap_or_default();
    // Our labels override the user's, because the operator finds its objects by them.
    let mut labels = infrastructure.labels;
    labels.extend(selector(&name));
    labels.extend([
        (GATEWAY_LABEL.into(), label(&gateway_name)),
        (CLASS_LABEL.into(), label(class)),
        (MANAGED_BY.0.into(), MANAGED_BY.1.into()),
        ("app.kubernetes.io/part-of".into(), "postern".into()),
    ]);
    let mut annotations = infrastructure.annotations;
    annotations.insert(CONTROLLER_ANNOTATION.into(), settings.controller_name.clone());
    ObjectMeta {
        name: Some(name),
        namespace: of.namespace.clone(),
        labels: Some(labels),
        annotations: Some(annotations),
        owner_references: Some(vec![owner_reference(gateway)]),
        ..ObjectMeta::default()
    }
}

fn owner_reference<S: ObjectSpec>(owner: &Object<S>) -> OwnerReference {
    OwnerReference {
        api_version: S::KIND.newest_api_version(),
        kind: S::KIND.into(),
        name: owner.metadata.name.clone().unwrap_or_default(),
        uid: owner.metadata.uid.clone().unwrap_or_default(),
        controller: Some(true),
        block_owner_deletion: None,
    }
}

/// Merges two maps. An entry of `above` overrides that of `below`.
fn laid_under(
    below: &BTreeMap<String, String>,
    above: Option<&BTreeMap<String, String>>,
) -> BTreeMap<String, String> {
    let mut all = below.clone();
    all.extend(above.into_iter().flatten().map(|(key, value)| (key.clone(), value.clone())));
    all
}

/// Keys whose values a controller of Kubernetes, kubectl or this operator sets on the objects that it manages.
const RESERVED: [&str; 5] = [
    "controller-revision-hash",
    "deployment.kubernetes.io/",
    "kubectl.kubernetes.io/",
    "pod-template-hash",
    "postern.dev/",
];

/// Returns the first label or annotation of a Gateway's `infrastructure` that is not for users to set. The controller that owns
/// it and the operator would overwrite each other endlessly.
pub(crate) fn reserved_key(infrastructure: &GatewayInfrastructure) -> Option<(&'static str, &str)> {
    let labels = infrastructure.labels.keys().map(|key| ("labels", key.as_str()));
    let annotations = infrastructure.annotations.keys().map(|key| ("annotations", key.as_str()));
    labels.chain(annotations).find(|(_, key)| is_reserved(key))
}

fn is_reserved(key: &str) -> bool {
    RESERVED.iter().any(|reserved| match reserved.ends_with('/') {
        true => key.starts_with(reserved),
        false => key == *reserved,
    })
}

/// Deserializes JSON into a Kubernetes type. A field that is null is left out.
fn typed<T: DeserializeOwned>(value: Value) -> T {
    parse(&value).expect("what is written here is of the API's shape")
}

/// Returns whether an object was made for this very Gateway or XBackend, and not for one that had the same name before. Objects in
/// manifests need no uid.
///
/// Labels do not count: anybody may remove one by mistake, and it is put back.
pub fn is_of<S: ObjectSpec>(metadata: &ObjectMeta, owner: &Object<S>) -> bool {
    is_of_any_kind(metadata, S::KIND, &owner.metadata)
}

/// Like [`is_of`], for an owner whose kind is known only at run time.
pub fn is_of_any_kind(metadata: &ObjectMeta, kind: Kind, owner: &ObjectMeta) -> bool {
    let uid = owner.uid.as_deref().unwrap_or_default();
    metadata.owner_references.iter().flatten().any(|owner| owner.kind == kind && owner.uid == uid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn revision_depends_on_what_replaces_the_pods_of_many_gateways() {
        let revision = |image: &str, class: Value| {
            revision(&Infrastructure { image: image.into(), ..Infrastructure::default() }, Some(&class))
        };
        let before = revision("a:1", json!({ "pod": { "labels": { "tier": "edge" } } }));
        assert_ne!(revision("a:2", json!({ "pod": { "labels": { "tier": "edge" } } })), before);
        assert_ne!(revision("a:1", json!({ "pod": { "labels": { "tier": "core" } } })), before);
        let scaled = json!({ "replicas": 2, "pod": { "labels": { "tier": "edge" } }, "service": { "type": "LoadBalancer" },
            "rollout": { "maxSurge": 2 } });
        assert_eq!(revision("a:1", scaled), before);
        let of_type = |kind: &str| revision("a:1", json!({ "service": { "type": kind } }));
        assert_eq!(of_type("NodePort"), of_type("ClusterIP"));
        assert_ne!(of_type("NodePort"), of_type("LoadBalancer"));
        let traced = json!({ "pod": { "labels": { "tier": "edge" } }, "telemetry": { "tracing": {} } });
        assert_eq!(revision("a:1", traced), before);
        let patched = |patches: Value| revision("a:1", json!({ "patches": patches }));
        assert_eq!(patched(json!({ "service": { "spec": {} } })), revision("a:1", json!({})));
        assert_ne!(patched(json!({ "deployment": { "spec": {} } })), revision("a:1", json!({})));
        let of_data_plane = |fields: Value| revision("a:1", json!({ "dataPlane": fields }));
        assert_eq!(of_data_plane(json!({ "http3": {} })), revision("a:1", json!({})));
        let on_nodes = json!({ "daemonSet": {}, "dataPlane": { "http3": {} } });
        assert_ne!(revision("a:1", on_nodes), revision("a:1", json!({ "daemonSet": {} })));
    }

    #[test]
    fn names_are_those_that_a_service_can_have() {
        assert_eq!(name("web", "postern"), "web-postern");
        for (gateway, start) in
            [("a.b", "a-b-postern-"), ("1st", "gw-1st-postern-"), (&"x".repeat(70), "xxxxxxxxxx")]
        {
            let name = name(gateway, "postern");
            assert!(name.starts_with(start) && name.len() <= 63, "{name}");
        }
        assert_ne!(name("a.b", "postern"), name("a-b", "postern"));
        assert_ne!(name(&"x".repeat(70), "postern"), name(&"x".repeat(71), "postern"));
    }
}
