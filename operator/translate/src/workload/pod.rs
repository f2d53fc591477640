//! The Deployment of a Gateway: its pods under the Pod Security Standard *restricted*, as its parameters want them.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{
    PodParameters, PosternParametersSpec, Quantity, Resources, TopologySpread, is_safe_for_pods,
};
use postern_config::parameters::MAX_SPOOLED_BODY;
use serde_json::{Map, Value, json};

use super::{AUDIENCE, CA_KEY, laid_under, rollout, selector, typed};
use crate::parameters::variables::{self, Variables};
use crate::snapshot::Infrastructure;

/// The port for readiness and metrics of a data plane, unless parameters say otherwise.
const ADMIN_PORT: u16 = 15_021;
/// The label, or formerly the annotation, that turns Istio's sidecar on or off for a pod.
const ISTIO_INJECTION: &str = "sidecar.istio.io/inject";
/// The node label that keeps data planes off Windows nodes, where the image cannot run.
const NODE_OS: (&str, &str) = ("kubernetes.io/os", "linux");
/// The version of the default pod. Raise it with every change of the default pod, so that Gateways get it a few at a time even if
/// the image keeps its name.
pub(super) const TEMPLATE_VERSION: u32 = 3;

/// Returns the port for readiness and metrics of the data planes.
pub(crate) fn admin_port(parameters: &PosternParametersSpec) -> u16 {
    let chosen = parameters.data_plane.as_ref().and_then(|it| it.admin_port);
    chosen.and_then(|port| port.try_into().ok()).unwrap_or(ADMIN_PORT)
}

/// Returns the second port for metrics, if the data planes have one.
pub(crate) fn metrics_port(parameters: &PosternParametersSpec) -> Option<u16> {
    let port = u16::try_from(parameters.data_plane.as_ref()?.metrics_port?).ok()?;
    (port != admin_port(parameters)).then_some(port)
}

/// Returns the ports of the data planes that are not those of listeners, with their names.
pub(super) fn own_ports(parameters: &PosternParametersSpec) -> impl Iterator<Item = (&'static str, u16)> {
    [("admin", admin_port(parameters))]
        .into_iter()
        .chain(metrics_port(parameters).map(|port| ("metrics", port)))
}

/// Returns a warning if the pods ask for Istio's sidecar, and have their admin port among the ports of that sidecar.
pub(crate) fn sidecar_conflict(
    deployment: &Deployment,
    parameters: &PosternParametersSpec,
) -> Option<String> {
    let pod = deployment.spec.as_ref()?.template.metadata.as_ref()?;
    let wanted = pod.labels.iter().chain(&pod.annotations).find_map(|all| all.get(ISTIO_INJECTION))?;
    let port = admin_port(parameters);
    (wanted == "true" && (15_000..=15_090).contains(&port)).then(|| {
        format!(
            "its pods ask for Istio's sidecar, which needs port {port} for itself: set `dataPlane.adminPort` to a port \
             outside of 15000 to 15090"
        )
    })
}

/// Returns a warning if parameters set only one of CPU and memory, which drops the default request of the other.
pub(crate) fn missing_request(parameters: &PosternParametersSpec) -> Option<String> {
    let Resources { requests, limits } = parameters.pod.as_ref()?.resources.as_ref()?;
    let missing = match ["cpu", "memory"].map(|name| requests.contains_key(name) || limits.contains_key(name))
    {
        [false, true] => "cpu",
        [true, false] => "memory",
        _ => return None,
    };
    Some(format!(
        "`pod.resources` replaces the default requests, so its pods request no {missing} unless a LimitRange adds it: set \
         `pod.resources.requests.{missing}`"
    ))
}

pub(super) fn deployment(
    infrastructure: &Infrastructure,
    parameters: &PosternParametersSpec,
    metadata: ObjectMeta,
) -> Deployment {
    let name = metadata.name.clone().unwrap_or_default();
    let own = PodParameters::default();
    let of_pod = parameters.pod.as_ref().unwrap_or(&own);
    let mut annotations = laid_under(&of_pod.annotations, metadata.annotations.as_ref());
    annotations.retain(|key, _| is_safe_for_pods(key));
    let mut labels = laid_under(&of_pod.labels, metadata.labels.as_ref());
    // Istio's sidecar is turned off by a label, since it uses the same port as our default admin port. The label is not set if
    // the user has set the annotation of the same name, which it would override.
    if !annotations.contains_key(ISTIO_INJECTION) {
        labels.entry(ISTIO_INJECTION.into()).or_insert_with(|| "false".into());
    }
    let mut spec = json!({
        // If `replicas` is unset, an autoscaler or a user decides. The operator sets a number only when it creates the
        // Deployment.
        "replicas": parameters.replicas,
        "selector": { "matchLabels": selector(&name) },
        "template": {
            "metadata": {
                "labels": labels,
                "annotations": annotations,
            },
            "spec": pod(infrastructure, parameters, of_pod, &name),
        },
    });
    rollout::add_to(&mut spec, parameters);
    Deployment { metadata, spec: Some(typed(spec)), status: None }
}

fn pod(
    infrastructure: &Infrastructure,
    parameters: &PosternParametersSpec,
    of_pod: &PodParameters,
    name: &str,
) -> Value {
    let constraints = spread(of_pod.topology_spread_constraints.as_deref(), name);
    let secrets =
        Vec::from_iter(infrastructure.image_pull_secrets.iter().map(|name| json!({ "name": name })));
    let mut node_selector = of_pod.node_selector.clone();
    node_selector.entry(NODE_OS.0.into()).or_insert_with(|| NODE_OS.1.into());
    let mut pod = json!({
        "serviceAccountName": name,
        "automountServiceAccountToken": false,
        "enableServiceLinks": false,
        "terminationGracePeriodSeconds": rollout::grace_period(parameters),
        // No user or group is set: OpenShift admits only those that it assigns, and elsewhere those of the image apply. Without
        // `fsGroup`, kubelet makes the token and the CA readable, and the state folder writable, for any user of the pod.
        "securityContext": {
            "runAsNonRoot": true,
            "seccompProfile": { "type": "RuntimeDefault" },
            // Listeners open their own ports, 80 and 443 among them.
            "sysctls": [{ "name": "net.ipv4.ip_unprivileged_port_start", "value": "0" }],
        },
        "containers": [container(infrastructure, parameters, of_pod.resources.as_ref())],
        "volumes": [
            { "name": "ca", "configMap": { "name": name, "items": [{ "key": CA_KEY, "path": CA_KEY }] } },
            { "name": "token", "projected": { "sources": [{ "serviceAccountToken": {
                "audience": AUDIENCE, "expirationSeconds": 3600, "path": "token",
            } }] } },
            // The state volume is in memory, so that private keys are never on a disk.
            { "name": "state", "emptyDir": { "medium": "Memory", "sizeLimit": "256Mi" } },
        ],
        "topologySpreadConstraints": (!constraints.is_empty()).then_some(constraints),
        "imagePullSecrets": (!secrets.is_empty()).then_some(secrets),
        "nodeSelector": node_selector,
        "tolerations": of_pod.tolerations.as_ref().filter(|all| !all.is_empty()),
        "affinity": affinity(of_pod, parameters.daemon_set.is_some(), name),
        "priorityClassName": of_pod.priority_class_name,
    });
    if parameters.data_plane.as_ref().is_some_and(|it| it.ingress_headers.is_some()) {
        add_spool(&mut pod, of_pod.resources.as_ref());
    }
    pod
}

/// Adds the volume for the large uploads of Ingresses. The data plane stays below the volume's size limit and the container's
/// storage limit, at which the kubelet would evict the pod.
fn add_spool(pod: &mut Value, resources: Option<&Resources>) {
    let limit = format!("{}Gi", ((2 * MAX_SPOOLED_BODY) >> 30) + 1);
    if let Some(volumes) = pod["volumes"].as_array_mut() {
        volumes.push(json!({ "name": "uploads", "emptyDir": { "sizeLimit": limit } }));
    }
    if let Some(mounts) = pod["containers"][0]["volumeMounts"].as_array_mut() {
        mounts.push(json!({ "name": "uploads", "mountPath": "/tmp" }));
    }
    if let Some(bytes) = resources.and_then(|it| it.limits.get("ephemeral-storage")?.rounded_up())
        && let Some(variables) = pod["containers"][0]["env"].as_array_mut()
    {
        variables.push(json!({ "name": "POSTERN_STORAGE_LIMIT", "value": bytes.to_string() }));
    }
}

/// Returns the spread constraints: by default, a Gateway's pods are spread over nodes. Pods of an earlier template do not count,
/// since they are about to be replaced.
fn spread(wanted: Option<&[TopologySpread]>, name: &str) -> Vec<Value> {
    let over_nodes = [TopologySpread {
        topology_key: "kubernetes.io/hostname".into(),
        max_skew: None,
        when_unsatisfiable: None,
    }];
    let constraint = |spread: &TopologySpread| {
        json!({
            "topologyKey": spread.topology_key,
            "maxSkew": spread.max_skew.unwrap_or(1),
            "whenUnsatisfiable": spread.when_unsatisfiable.unwrap_or_default(),
            "labelSelector": { "matchLabels": selector(name) },
            "matchLabelKeys": ["pod-template-hash"],
        })
    };
    wanted.unwrap_or(&over_nodes).iter().map(constraint).collect()
}

/// Returns `pod.affinity` of the parameters. Unless the parameters already place pods in relation to other pods, adds a
/// preference for different zones.
///
/// The default spread constraint over nodes turns off the scheduler's own spreading over zones. A second constraint for zones
/// cannot bring that back, because nodes without a zone label would then be left out of both constraints.
fn affinity(of_pod: &PodParameters, on_nodes: bool, name: &str) -> Option<Map<String, Value>> {
    let mut affinity = of_pod.affinity.clone();
    let is_placed = on_nodes
        || of_pod.topology_spread_constraints.is_some()
        || affinity.iter().flatten().any(|(kind, rules)| kind != "nodeAffinity" && !rules.is_null());
    if !is_placed {
        let term = json!({
            "topologyKey": "topology.kubernetes.io/zone",
            "labelSelector": { "matchLabels": selector(name) },
            "matchLabelKeys": ["pod-template-hash"],
        });
        let rules = json!({ "preferredDuringSchedulingIgnoredDuringExecution": [{ "weight": 100, "podAffinityTerm": term }] });
        affinity.get_or_insert_default().insert("podAntiAffinity".into(), rules);
    }
    affinity
}

/// Returns the probe that restarts a process which has not responded for a minute, and so has long been out of its Service.
/// Returns `None` if a patch brings a whole probe: merged with this one, it could have two handlers, which is invalid.
fn liveness_probe(parameters: &PosternParametersSpec) -> Option<Value> {
    let patch = parameters.patches.as_ref().and_then(|patches| patches.deployment.as_ref()?.get("spec"));
    let containers = patch.and_then(|spec| spec["template"]["spec"]["containers"].as_array());
    let is_replaced = containers.into_iter().flatten().any(|container| {
        ["grpc", "httpGet", "tcpSocket"]
            .iter()
            .any(|handler| !container["livenessProbe"][handler]["port"].is_null())
    });
    (!is_replaced).then(|| {
        json!({
            "httpGet": { "path": "/healthz/live", "port": "admin", "scheme": "HTTP" },
            "periodSeconds": 10, "timeoutSeconds": 5, "failureThreshold": 6,
        })
    })
}

fn container(
    infrastructure: &Infrastructure,
    parameters: &PosternParametersSpec,
    resources: Option<&Resources>,
) -> Value {
    let ports = own_ports(parameters)
        .map(|(name, port)| json!({ "name": name, "containerPort": port, "protocol": "TCP" }));
    json!({
        "name": "postern",
        "image": infrastructure.image,
        "imagePullPolicy": infrastructure.image_pull_policy,
        "command": ["/postern-dataplane"],
        "env": environment(infrastructure, parameters),
        // Ports of listeners are not named here: that would restart pods when they change.
        "ports": Vec::from_iter(ports),
        // No startupProbe: kubelet probes as soon as the container runs, and the data plane is ready as soon as it has its
        // configuration. A pod that waits long for the operator must keep waiting, and not be restarted.
        "readinessProbe": {
            "httpGet": { "path": "/healthz/ready?serving", "port": "admin", "scheme": "HTTP" },
            "periodSeconds": 1, "failureThreshold": 3,
        },
        "livenessProbe": liveness_probe(parameters),
        "resources": resources.map_or_else(|| json!({ "requests": { "cpu": "20m", "memory": "32Mi" } }), amounts),
        "securityContext": {
            "allowPrivilegeEscalation": false,
            "readOnlyRootFilesystem": true,
            "capabilities": { "drop": ["ALL"] },
        },
        "volumeMounts": [
            { "name": "ca", "mountPath": "/etc/postern", "readOnly": true },
            { "name": "token", "mountPath": "/var/run/secrets/postern", "readOnly": true },
            { "name": "state", "mountPath": "/var/lib/postern" },
        ],
    })
}

fn environment(infrastructure: &Infrastructure, parameters: &PosternParametersSpec) -> Vec<Value> {
    let own = [
        ("POSTERN_CHANNEL", infrastructure.channel.clone()),
        ("POSTERN_CA", format!("/etc/postern/{CA_KEY}")),
        ("POSTERN_TOKEN", "/var/run/secrets/postern/token".into()),
        ("POSTERN_STATE", "/var/lib/postern/config.json".into()),
    ];
    // A pod finds its CPU limit in its control group.
    let chosen = variables::of(parameters).into_iter().filter(|(name, _)| *name != variables::CPU_LIMIT);
    // The order of the variables must stay the same, since changing it would replace all pods.
    let (workers, others): (Variables, Variables) = chosen.partition(|(name, _)| *name == variables::WORKERS);
    let delay = ("POSTERN_LEAVE", rollout::shutdown_delay(parameters).to_string());
    let all = own.into_iter().chain(workers).chain([delay]).chain(others);
    let admin = Some(admin_port(parameters)).filter(|port| *port != ADMIN_PORT);
    all.chain(admin.map(|port| ("POSTERN_ADMIN", format!("[::]:{port}"))))
        .chain(metrics_port(parameters).map(|port| ("POSTERN_METRICS", format!("[::]:{port}"))))
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| json!({ "name": name, "value": value }))
        .collect()
}

fn amounts(resources: &Resources) -> Value {
    let parts = [("requests", &resources.requests), ("limits", &resources.limits)];
    let given = parts.into_iter().filter(|(_, amounts)| !amounts.is_empty());
    let texts = |amounts: &BTreeMap<String, Quantity>| {
        amounts.iter().map(|(name, amount)| (name.clone(), amount.to_string().into())).collect()
    };
    Value::Object(given.map(|(name, amounts)| (name.to_owned(), Value::Object(texts(amounts)))).collect())
}
