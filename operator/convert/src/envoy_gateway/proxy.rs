//! Converts an EnvoyProxy into the settings of PosternParameters.

use serde_json::{Value, json};

use super::context::Context;
use super::fields::Fixed::{Changed, Unneeded, Unsupported};
use super::fields::{Fields, Fixed, seconds, set};
use super::{access_log, backends};

const KUBERNETES: &str = "provider.kubernetes.";
const COPIED: [(&str, &str); 10] = [
    ("envoyDeployment.replicas", "replicas"),
    ("envoyHpa.maxReplicas", "autoscaling.maxReplicas"),
    ("envoyHpa.minReplicas", "autoscaling.minReplicas"),
    ("envoyPDB.maxUnavailable", "disruption.maxUnavailable"),
    ("envoyService.allocateLoadBalancerNodePorts", "service.allocateLoadBalancerNodePorts"),
    ("envoyService.annotations", "service.annotations"),
    ("envoyService.externalTrafficPolicy", "service.externalTrafficPolicy"),
    ("envoyService.loadBalancerClass", "service.loadBalancerClass"),
    ("envoyService.loadBalancerSourceRanges", "service.loadBalancerSourceRanges"),
    ("envoyService.type", "service.type"),
];
const OF_WORKLOAD: [(&str, &str); 10] = [
    ("container.resources", "pod.resources"),
    ("pod.affinity", "pod.affinity"),
    ("pod.annotations", "pod.annotations"),
    ("pod.labels", "pod.labels"),
    ("pod.nodeSelector", "pod.nodeSelector"),
    ("pod.priorityClassName", "pod.priorityClassName"),
    ("pod.tolerations", "pod.tolerations"),
    ("strategy.rollingUpdate.maxSurge", "rollout.maxSurge"),
    ("strategy.rollingUpdate.maxUnavailable", "rollout.maxUnavailable"),
    ("strategy.type", "rollout.strategy"),
];
const IMAGE: Fixed = Unneeded("data planes run the image that Postern's chart names");
const CONFINED: Fixed = Unneeded("Postern's pods need no privileges, and are always confined");
const NAMED: Fixed =
    Changed("Postern names its objects after the Gateway, so update what refers to this name");
const PATCH: Fixed =
    Unsupported("set the field in PosternParameters, or use `patches` in the parameters of a GatewayClass");
const WORKLOAD_OTHERS: [(&str, Fixed); 7] = [
    ("container.image", IMAGE),
    ("container.imageRepository", IMAGE),
    ("container.securityContext", CONFINED),
    ("name", NAMED),
    ("patch", PATCH),
    ("pod.imagePullSecrets", IMAGE),
    ("pod.securityContext", CONFINED),
];
const KUBERNETES_OTHERS: [(&str, Fixed); 9] = [
    ("envoyHpa.behavior", Changed("the autoscaler has the default behavior")),
    ("envoyHpa.metrics", Changed("the autoscaler aims at the CPU usage in `autoscaling.cpu`")),
    (
        "envoyPDB.minAvailable",
        Changed("the budget lets one pod be evicted at a time: see `disruption.maxUnavailable`"),
    ),
    (
        "envoyService.labels",
        Changed("the Service does not get them: set them in `spec.infrastructure.labels` of the Gateway"),
    ),
    ("envoyService.loadBalancerIP", Unsupported("request the address in `spec.addresses` of the Gateway")),
    ("envoyService.name", NAMED),
    ("envoyService.patch", PATCH),
    ("envoyServiceAccount", NAMED),
    ("useListenerPortAsContainerPort", Unneeded("Postern chooses the ports of its containers itself")),
];
const OTHERS: [(&str, Fixed); 5] = [
    ("logging.level", Unneeded("Postern has one level for all of its components")),
    (
        "mergeGateways",
        Changed(
            "each Gateway gets its own pods and address: to share them, turn the others into ListenerSets",
        ),
    ),
    (
        "telemetry.metrics.prometheus",
        Unneeded("data planes always serve Prometheus metrics, under Postern's own names"),
    ),
    (
        "telemetry.tracing.customTags",
        Changed("spans do not get them: add attributes with an XTelemetryPolicy"),
    ),
    ("telemetry.tracing.tags", Changed("spans do not get them: add attributes with an XTelemetryPolicy")),
];

/// Returns the `spec` of PosternParameters.
pub fn convert(context: &Context<'_>, fields: &mut Fields<'_>) -> Value {
    let mut spec = json!({});
    fields.accept("provider.type", "Kubernetes");
    fields.text("mergeType");
    fields.copy(KUBERNETES, &mut spec, &COPIED);
    for workload in ["envoyDeployment", "envoyDaemonSet"] {
        let prefix = format!("{KUBERNETES}{workload}.");
        fields.copy(&prefix, &mut spec, &OF_WORKLOAD);
        let constraints = fields.list(&format!("{prefix}pod.topologySpreadConstraints"));
        let constraints = Vec::from_iter(constraints.iter().map(|path| spread(fields, path)));
        set(&mut spec, "pod.topologySpreadConstraints", Some(constraints).filter(|all| !all.is_empty()));
        fields.fixed(&prefix, &WORKLOAD_OTHERS);
    }
    let effect =
        "the pods run as a Deployment, because only the parameters of a GatewayClass may set `daemonSet`";
    fields.changed(&format!("{KUBERNETES}envoyDaemonSet"), effect);
    if let Some(spec) = spec.as_object_mut().filter(|spec| spec.contains_key("autoscaling")) {
        spec.remove("replicas");
    }
    fields.copy("", &mut spec, &[("concurrency", "dataPlane.workers")]);
    for (path, to) in [
        ("shutdown.drainTimeout", "dataPlane.drainSeconds"),
        ("shutdown.minDrainDuration", "dataPlane.shutdownDelaySeconds"),
    ] {
        set(&mut spec, to, seconds(fields.peek(path)).inspect(|_| _ = fields.take(path)));
    }
    for (level, own) in
        [("trace", "Debug"), ("debug", "Debug"), ("info", "Info"), ("warn", "Warn"), ("error", "Error")]
    {
        set(&mut spec, "telemetry.logLevel", fields.accept("logging.level.default", level).then_some(own));
    }
    set(&mut spec, "dataPlane.accessLog", fields.flag("telemetry.accessLog.disable").then_some("None"));
    set(&mut spec, "backends.sendTo", fields.accept("routingType", "Service").then_some("ClusterIP"));
    fields.accept("routingType", "Endpoint");
    for family in ["IPv4", "IPv6"] {
        set(&mut spec, "service.ipFamilies", fields.accept("ipFamily", family).then(|| json!([family])));
    }
    set(
        &mut spec,
        "service.ipFamilyPolicy",
        fields.accept("ipFamily", "DualStack").then_some("RequireDualStack"),
    );
    let log = access_log::convert(fields);
    // Envoy gives every request an ID.
    let has_id = log.iter().flat_map(|log| &log.template).any(|template| template.contains("${req_id}"));
    set(&mut spec, "dataPlane.requestId.header", has_id.then_some("x-request-id"));
    set(&mut spec, "telemetry.accessLog", serde_json::to_value(log).unwrap_or_default());
    set(&mut spec, "telemetry.tracing", tracing(context, fields));
    fields.accept("mergeGateways", false);
    fields.fixed(KUBERNETES, &KUBERNETES_OTHERS);
    let has_components = fields
        .peek("logging.level")
        .as_object()
        .is_some_and(|levels| levels.keys().any(|it| it != "default"));
    fields.fixed("", &OTHERS[usize::from(!has_components)..]);
    spec
}

fn spread(fields: &mut Fields<'_>, path: &str) -> Value {
    let (mut constraint, prefix) = (Value::Null, format!("{path}."));
    fields.copy(
        &prefix,
        &mut constraint,
        &["maxSkew", "topologyKey", "whenUnsatisfiable"].map(|name| (name, name)),
    );
    let own_pods = Unneeded("a constraint counts the pods of its Gateway");
    fields.fixed(&prefix, &[("labelSelector", own_pods), ("matchLabelKeys", own_pods)]);
    constraint
}

fn tracing(context: &Context<'_>, fields: &mut Fields<'_>) -> Value {
    const PROVIDER: &str = "telemetry.tracing.provider";
    let kind = format!("{PROVIDER}.type");
    let mut collector = backends::reference(context, fields, PROVIDER);
    if collector.is_null() || fields.has(&kind) && !fields.accept(&kind, "OpenTelemetry") {
        fields.unsupported("telemetry.tracing", "Postern needs an OpenTelemetry collector in `backendRefs`");
        return Value::Null;
    }
    // The new parameters are in the Gateway's namespace, so the reference must name the EnvoyProxy's namespace.
    if collector["namespace"].is_null() {
        set(&mut collector, "namespace", fields.source.key.namespace.as_str());
    }
    fields.accept(&format!("{PROVIDER}.port"), 4317);
    let mut tracing =
        json!({ "provider": { "backendRef": collector }, "samplingRate": { "numerator": 100 } });
    let names = [("samplingRate", "samplingRate.numerator"), ("samplingFraction", "samplingRate")];
    fields.copy("telemetry.tracing.", &mut tracing, &names);
    tracing
}
