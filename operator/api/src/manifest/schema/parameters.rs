//! The schema of `PosternParameters`. A test compares it with the CRD, which is generated from the Rust
//! types.

use postern_config::ACCESS_LOG_FIELDS;

use super::super::tree::Node;
use super::pattern::{
    AMOUNT, DNS_SUBDOMAIN, DURATION, FIELD, HEADER_NAME, IP_ADDRESS, LABEL_KEY, LABEL_VALUE, LOGGED_HEADER,
    NETWORK, PERCENTAGE, ROUTE_NAME, STATUS,
};
use super::references::{backend, fraction};
use super::rules::{WithinField, violated, violating_items, violating_keys};
use super::{
    Schema, amount, boolean, int32, list, map, object, open_object, optional, required, string, string_enum,
};
use crate::durations;
use crate::types::{is_network, is_safe_for_pods};

pub(super) fn spec() -> Schema {
    object([
        optional("replicas", int32().min(1).max(1000)),
        optional("autoscaling", autoscaling()),
        optional("disruption", object([optional("maxUnavailable", int32().min(1).max(1000))])),
        optional("daemonSet", daemon_set()),
        optional(
            "patches",
            object([optional("deployment", open_object()), optional("service", open_object())]),
        ),
        optional("rollout", rollout()),
        optional("pod", pod()),
        optional("service", service()),
        optional("listenerSets", listener_sets()),
        optional("dataPlane", data_plane()),
        optional("backends", backends()),
        optional("telemetry", telemetry()),
        optional("locked", list(string().max(64).pattern(&FIELD)).max(32)),
    ])
    .rule("replicas cannot be set together with autoscaling", |spec| {
        violated(spec.has("replicas") && spec.has("autoscaling")).within("replicas")
    })
}

fn autoscaling() -> Schema {
    object([
        optional("minReplicas", int32().min(1).max(1000)),
        optional("maxReplicas", int32().min(1).max(1000)),
        optional("cpu", amount(&AMOUNT)),
    ])
    .rule("minReplicas cannot be greater than maxReplicas", |autoscaling| {
        let [min, max] = ["minReplicas", "maxReplicas"].map(|field| autoscaling.integer(field));
        violated(max.is_some_and(|max| min > Some(max))).within("minReplicas")
    })
}

fn daemon_set() -> Schema {
    object([
        optional("ports", list(int32().min(1).max(65_535)).min(1).max(256)),
        optional("namespaces", list(string().min(1).max(63)).max(256)),
    ])
}

fn rollout() -> Schema {
    object([
        optional("strategy", string_enum(&["RollingUpdate", "Recreate"])),
        optional("maxSurge", amount(&PERCENTAGE)),
        optional("maxUnavailable", amount(&PERCENTAGE)),
        optional("minReadySeconds", int32().min(0).max(600)),
    ])
}

fn backends() -> Schema {
    object([
        optional("sendTo", string_enum(&["Endpoints", "ClusterIP"])),
        optional("zones", string_enum(&["Ignore", "FollowHints"])),
        optional("unverifiedTLS", string_enum(&["Allow", "Forbid"])),
    ])
}

fn pod() -> Schema {
    let annotations = annotations().rule(
        "AppArmor cannot be set here: pods run under the Pod Security Standard restricted",
        |annotations| violating_keys(annotations, |key| !is_safe_for_pods(key)),
    );
    let spread = object([
        required("topologyKey", string().min(1).max(317)),
        optional("maxSkew", int32().min(1)),
        optional("whenUnsatisfiable", string_enum(&["DoNotSchedule", "ScheduleAnyway"])),
    ]);
    let amounts = || map(amount(&AMOUNT)).max(8);
    object([
        optional("labels", labels()),
        optional("annotations", annotations),
        optional("resources", object([optional("requests", amounts()), optional("limits", amounts())])),
        optional("nodeSelector", labels()),
        optional("tolerations", list(toleration()).max(32)),
        optional("affinity", open_object()),
        optional("topologySpreadConstraints", list(spread).max(8)),
        optional("priorityClassName", string().min(1).max(253).pattern(&DNS_SUBDOMAIN)),
    ])
}

fn toleration() -> Schema {
    object([
        optional("key", string().min(1).max(317)),
        optional("operator", string_enum(&["Exists", "Equal"])),
        optional("value", string().max(63)),
        optional("effect", string_enum(&["NoSchedule", "PreferNoSchedule", "NoExecute"])),
        optional("tolerationSeconds", int32().min(0)),
    ])
    .rule("a toleration without a key must have the operator Exists", |toleration| {
        violated(!toleration.has("key") && toleration.text("operator") != Some("Exists"))
    })
    .rule("a toleration with the operator Exists must have no value", |toleration| {
        violated(toleration.has("value") && toleration.text("operator") == Some("Exists")).within("value")
    })
    .rule("tolerationSeconds needs the effect NoExecute", |toleration| {
        violated(toleration.has("tolerationSeconds") && toleration.text("effect") != Some("NoExecute"))
            .within("tolerationSeconds")
    })
}

fn listener_sets() -> Schema {
    object([
        optional("protocols", list(string_enum(&["HTTP", "HTTPS", "TLS", "TCP", "UDP"])).max(5)),
        optional("ports", list(int32().min(1).max(65_535)).max(256)),
    ])
}

fn service() -> Schema {
    let node_port = object([
        required("port", int32().min(1).max(65_535)),
        optional("protocol", string_enum(&["TCP", "UDP"])),
        required("nodePort", int32().min(1).max(65_535)),
    ]);
    object([
        optional("type", string_enum(&["LoadBalancer", "ClusterIP", "NodePort", "Headless"])),
        optional("annotations", annotations()),
        optional("externalTrafficPolicy", string_enum(&["Cluster", "Local"])),
        optional("loadBalancerClass", string().min(1).max(317).pattern(&LABEL_KEY)),
        optional("loadBalancerSourceRanges", networks()),
        optional("ipFamilyPolicy", string_enum(&["SingleStack", "PreferDualStack", "RequireDualStack"])),
        optional("ipFamilies", list(string_enum(&["IPv4", "IPv6"])).max(2)),
        optional("nodePorts", list(node_port).max(256)),
        optional("externalIPs", list(string().max(45).pattern(&IP_ADDRESS)).max(16)),
        optional("allocateLoadBalancerNodePorts", boolean()),
        optional("omitLoadBalancerIP", boolean()),
    ])
    .rule("externalTrafficPolicy needs the type LoadBalancer or NodePort", |service| {
        needs(service, "externalTrafficPolicy", &["LoadBalancer", "NodePort"])
    })
    .rule("loadBalancerClass needs the type LoadBalancer", |service| {
        needs(service, "loadBalancerClass", &["LoadBalancer"])
    })
    .rule("loadBalancerSourceRanges needs the type LoadBalancer", |service| {
        needs(service, "loadBalancerSourceRanges", &["LoadBalancer"])
    })
    .rule("nodePorts needs the type LoadBalancer or NodePort", |service| {
        needs(service, "nodePorts", &["LoadBalancer", "NodePort"])
    })
    .rule("externalIPs cannot be set for the type Headless", |service| {
        violated(service.has("externalIPs") && service.text("type") == Some("Headless")).within("externalIPs")
    })
    .rule("allocateLoadBalancerNodePorts needs the type LoadBalancer", |service| {
        needs(service, "allocateLoadBalancerNodePorts", &["LoadBalancer"])
    })
}

/// Returns the field if the Service has a type other than these.
fn needs(service: &Node, field: &'static str, types: &[&str]) -> Vec<super::RelativePath> {
    let is_other = service.text("type").is_some_and(|kind| !types.contains(&kind));
    violated(service.has(field) && is_other).within(field)
}

fn data_plane() -> Schema {
    let proxy_protocol = object([
        optional("ports", list(int32().min(1).max(65_535)).max(64)),
        optional("optional", boolean()),
    ]);
    object([
        optional("workers", int32().min(1).max(256)),
        optional("adminPort", int32().min(1).max(65_535)),
        optional("accessLog", string_enum(&["JSON", "None"])),
        optional("logLevel", log_level()),
        optional("shutdownDelaySeconds", int32().min(0).max(600)),
        optional("drainSeconds", int32().min(1).max(3600)),
        optional("connections", int32().min(1)),
        optional("connectionsPerClient", int32().min(1)),
        optional("trustedProxies", networks()),
        optional("proxyProtocol", proxy_protocol),
        optional("clientAddress", client_address()),
        optional("requestId", object([optional("header", string().min(1).max(256).pattern(&HEADER_NAME))])),
        optional("forwardClientCertificate", string_enum(&["None", "Leaf", "Chain"])),
        optional("preserveHeaderCase", boolean()),
        optional("grpcWeb", boolean()),
        optional("timeouts", timeouts()),
        optional("streamsPerConnection", int32().min(1).max(10_000)),
        optional("maxHeadBytes", int32().min(1024).max(1_048_576)),
        optional(
            "bufferedBodies",
            object([optional("perConnection", amount(&AMOUNT)), optional("total", amount(&AMOUNT))]),
        ),
    ])
}

fn client_address() -> Schema {
    object([
        required("from", string_enum(&["Connection", "TrustedProxies", "Hops"])),
        optional("hops", int32().min(1).max(255)),
    ])
    .rule("hops must be set if from is Hops, and only then", |address| {
        violated(address.has("hops") != (address.text("from") == Some("Hops")))
    })
}

fn timeouts() -> Schema {
    let duration = || string().max(28).pattern(&DURATION);
    let timeout = || {
        duration().rule("this timeout must be longer than 0s", |timeout| {
            violated(timeout.as_text().and_then(durations::parse).is_some_and(|time| time.is_zero()))
        })
    };
    object([
        optional("keepAlive", timeout()),
        optional("clientIdle", timeout()),
        optional("backendIdle", duration()),
        optional("tunnelIdle", duration()),
        optional("connect", timeout()),
        optional("callout", timeout()),
        optional("udpSession", timeout()),
    ])
}

fn log_level() -> Schema {
    string_enum(&["Error", "Warn", "Info", "Debug"])
}

fn telemetry() -> Schema {
    let metrics = object([
        optional("nativeHistograms", boolean()),
        optional("exemplars", boolean()),
        optional("maxSeries", int32().min(1).max(100_000)),
    ]);
    object([
        optional("logLevel", log_level()),
        optional("tracing", tracing()),
        optional("accessLog", access_log()),
        optional("metrics", metrics),
    ])
}

fn access_log() -> Schema {
    let filter = object([
        optional("statuses", list(string().pattern(&STATUS)).max(32)),
        optional("minMilliseconds", int32().min(0)),
        optional("routes", list(route()).max(64)),
    ]);
    object([
        optional("format", string_enum(&["JSON", "Text"])),
        optional("fields", list(string_enum(ACCESS_LOG_FIELDS)).set()),
        optional("requestHeaders", list(string().max(256).pattern(&LOGGED_HEADER)).max(16)),
        optional("filter", filter),
        optional("samplingRate", fraction()),
        optional("provider", provider()),
    ])
}

fn route() -> Schema {
    string().max(600).pattern(&ROUTE_NAME)
}

fn provider() -> Schema {
    object([
        required("backendRef", backend()),
        optional("protocol", string_enum(&["GRPC", "HTTP"])),
        optional("headersSecretName", string().min(1).max(253)),
    ])
}

fn tracing() -> Schema {
    let mode = || optional("mode", string_enum(&["Enabled", "Disabled"]));
    let format = string_enum(&["W3C", "B3", "B3Multi", "Jaeger"]);
    object([
        mode(),
        optional("provider", provider()),
        optional("samplingRate", fraction()),
        optional("parentBasedSampling", object([mode()])),
        optional("propagation", list(format).min(1).max(4)),
        optional(
            "routes",
            list(object([required("route", route()), required("samplingRate", fraction())])).max(64),
        ),
    ])
}

fn networks() -> Schema {
    list(string().max(64).pattern(&NETWORK)).max(64).rule(
        "must be a network such as 10.0.0.0/8",
        |networks| {
            violating_items(networks, |_, network| network.as_text().is_some_and(|text| !is_network(text)))
        },
    )
}

fn labels() -> Schema {
    with_keys(map(string().max(63).pattern(&LABEL_VALUE)).max(64))
}

fn annotations() -> Schema {
    with_keys(map(string().max(4096)).max(64))
}

fn with_keys(map: Schema) -> Schema {
    map.rule(
        "a key must be at most 63 letters, digits, '-', '_' and '.', with an optional domain and '/' in front",
        |map| violating_keys(map, |key| !LABEL_KEY.is_match(key)),
    )
}
