//! The policies of other implementations: which of them may refuse requests, and what they target.

use std::collections::BTreeSet;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::{Kind, ObjectSet};
use postern_api::manifest::{Foreign, TARGET_FIELDS};
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::{ADOPTED_FROM, IGNORE};
use crate::json::{items, text};
use crate::targets::{Index, REPLACES, Target};

/// Policies that work with any implementation, because their controller only reads Gateways.
const INDEPENDENT: [(&str, &str); 2] = [("kuadrant.io", "DNSPolicy"), ("kuadrant.io", "TLSPolicy")];
/// The domains of service meshes, which enforce their policies on Services whichever gateway sends the requests.
const MESHES: [&str; 3] = ["istio.io", "kuma.io", "linkerd.io"];
/// The fields of other implementations' policies that refuse no request, as the various vendors spell them.
const TUNING: [&str; 33] = [
    "accessLog",
    "autoHostRewrite",
    "circuitBreaker",
    "buffering",
    "compression",
    "compressor",
    "connection",
    "connectionDraining",
    "cors",
    "dns",
    "enableProxyProtocol",
    "healthCheck",
    "http1",
    "http2",
    "http3",
    "httpUpgrade",
    "keepAlive",
    "loadBalancer",
    "logging",
    "mergeType",
    "proxyProtocol",
    "responseOverride",
    "retry",
    "routingType",
    "sessionAffinity",
    "tcpKeepalive",
    "telemetry",
    "timeout",
    "timeoutSec",
    "timeouts",
    "tracing",
    "urlRewrite",
    "useClientProtocol",
];
/// The kinds of other implementations' policies that refuse no request.
const TUNING_KINDS: [&str; 11] = [
    "AccessLogPolicy",
    "GCPSessionAffinityPolicy",
    "GCPTrafficDistributionPolicy",
    "HealthCheckPolicy",
    "KongUpstreamPolicy",
    "ObservabilityPolicy",
    "ProxySettingsPolicy",
    "RoutePolicy",
    "TargetGroupPolicy",
    "Telemetry",
    "UpstreamSettingsPolicy",
];
/// The fields of other implementations' access policies that can only check HTTP requests.
const OF_HTTP: [&str; 12] = [
    "apiKeyAuth",
    "basicAuth",
    "body",
    "csrf",
    "extAuth",
    "headers",
    "jwt",
    "jwtAuth",
    "oidc",
    "path",
    "rateLimit",
    "requestBuffer",
];
/// The kinds of other implementations' access policies that can only check HTTP requests, whatever their fields are.
const HTTP_KINDS: [&str; 13] = [
    "AuthPolicy",
    "ClientSettingsPolicy",
    "EnvoyExtensionPolicy",
    "HTTPListenerOption",
    "HTTPListenerPolicy",
    "RateLimitPolicy",
    "RequestAuthentication",
    "RouteOption",
    "TokenRateLimitPolicy",
    "TrafficPolicy",
    "VirtualHostOption",
    "WAFPolicy",
    "WebApplicationFirewallPolicy",
];
/// The fields of a foreign policy whose values are read, besides the [`TARGET_FIELDS`]. Of all other fields, only names are read.
const READ: [&str; 10] = [
    "action",
    "authorization",
    "clientIPDetection",
    "default",
    "defaults",
    "override",
    "overrides",
    "selector",
    "tls",
    "workloadSelector",
];

/// The namespace and the `KIND/NAME` of the policies that other objects say they replace.
pub struct Replaced(BTreeSet<(String, String)>);

impl Replaced {
    /// Collects the policies that these objects replace, according to their annotations.
    pub fn by<'a>(objects: impl Iterator<Item = (&'a ObjectKey, &'a ObjectMeta)>) -> Self {
        let mut replaced = BTreeSet::new();
        for (key, metadata) in objects {
            let names = metadata.annotations.iter().filter_map(|all| all.get(REPLACES));
            let names = names.flat_map(|names| names.split(','));
            replaced.extend(names.map(|name| (key.namespace.clone(), name.trim().to_owned())));
        }
        Self(replaced)
    }

    /// Collects the foreign policies that are marked as replaced, by an annotation on a Postern policy or on an object
    /// that policies can target.
    pub fn of_all(index: &Index<'_>) -> Self {
        let policies = index.objects.descendants().map(|it| (it.key, it.metadata));
        Self::by(policies.chain(index.candidates()))
    }
}

/// Returns whether a foreign policy needs no action: it is marked as ignored, is replaced, or works with any implementation.
pub fn is_resolved(Foreign { group, kind, key, value, .. }: &Foreign, replaced: &Replaced) -> bool {
    value["metadata"]["annotations"][IGNORE] == "true"
        || replaced.0.contains(&(key.namespace.clone(), format!("{kind}/{}", key.name)))
        || INDEPENDENT.contains(&(group.as_str(), kind.as_str()))
}

/// Returns whether a policy may refuse requests. Every unknown field is assumed to do so.
pub fn is_guard(policy: &Foreign) -> bool {
    let spec = &policy.value["spec"];
    match policy.kind.as_str() {
        // Even an AuthorizationPolicy without rules restricts access: it refuses everything.
        "AuthorizationPolicy" => spec["action"] != "AUDIT",
        kind => !TUNING_KINDS.contains(&kind) && !is_tuning(spec),
    }
}

/// Returns whether a foreign access policy has no effect on connections and datagrams that are forwarded as they are.
pub fn needs_http(policy: &Foreign) -> bool {
    let spec = &policy.value["spec"];
    let mut names = spec.as_object().into_iter().flat_map(|it| it.keys()).map(String::as_str);
    // Next to authentication, authorization rules are about HTTP users, unless they name networks.
    let has_networks = items(&spec["authorization"]["rules"])
        .iter()
        .any(|rule| rule["principal"].get("clientCIDRs").is_some());
    let is_http = |name: &str| OF_HTTP.contains(&name);
    let is_neutral = |name: &str| {
        TUNING.contains(&name) || TARGET_FIELDS.contains(&name) || name == "authorization" && !has_networks
    };
    HTTP_KINDS.contains(&policy.kind.as_str())
        || names.clone().any(is_http) && names.all(|name| is_http(name) || is_neutral(name))
}

/// Returns the objects on which a gateway would apply a policy. Some may not exist.
pub fn targets(policy: &Foreign, index: &Index<'_>) -> Vec<Target> {
    let mut targets = named_targets(policy, index);
    targets.extend(implicit_targets(policy, index.objects));
    targets
}

/// Returns the targets that a policy names, or selects by the targets' own labels.
pub fn named_targets(policy: &Foreign, index: &Index<'_>) -> Vec<Target> {
    let is_for_backends =
        policy.kind.ends_with("Policy") && !MESHES.iter().any(|mesh| policy.group.ends_with(mesh));
    let mut targets = index.targets(policy);
    targets.retain(|target| is_for_backends || !target.kind.is_service());
    targets
}

/// Returns whether a foreign access policy may block a target's traffic. That is allowed only in the policy's own namespace, or
/// any tenant could stop the traffic of others.
pub fn may_close(policy: &Foreign, target: &Target) -> bool {
    // Cluster-scoped kinds are recognized by name, because the loader gives every foreign object a namespace.
    let is_of_cluster = policy.group == "cilium.io" || policy.kind == "KongClusterPlugin";
    !is_of_cluster && target.key.namespace == policy.key.namespace
}

/// Removes the parts of a namespaced policy that this module does not read, because a tenant can make them large.
pub fn trim(policy: &mut Value) {
    let is_ignored = policy["metadata"]["annotations"][IGNORE] == "true";
    policy["metadata"] = json!({ "annotations": { IGNORE: is_ignored.to_string() } });
    for (name, value) in policy["spec"].as_object_mut().into_iter().flatten() {
        if !TARGET_FIELDS.contains(&name.as_str()) && !READ.contains(&name.as_str()) {
            *value = Value::Null;
        }
    }
}

fn is_tuning(spec: &Value) -> bool {
    spec.as_object().is_some_and(|fields| {
        fields.iter().all(|(name, value)| match name.as_str() {
            "default" | "defaults" | "override" | "overrides" => is_tuning(value),
            "clientIPDetection" => value["customHeader"]["failClosed"] != true,
            "tls" => is_usual_tls(value),
            name => TUNING.contains(&name) || TARGET_FIELDS.contains(&name),
        })
    })
}

/// Returns whether TLS settings refuse no client that Postern's defaults accept.
fn is_usual_tls(tls: &Value) -> bool {
    tls.as_object().is_some_and(|fields| {
        fields.iter().all(|(name, value)| match name.as_str() {
            "minVersion" => ["Auto", "1.0", "1.1", "1.2"].contains(&text(value)),
            "maxVersion" => *value == "1.3",
            name => ["alpnProtocols", "session"].contains(&name),
        })
    })
}

/// Returns the Gateways that a policy selects by pod labels, or that it covers because their class is of the same vendor.
fn implicit_targets(Foreign { group, kind, key, value, .. }: &Foreign, objects: &ObjectSet) -> Vec<Target> {
    let of_vendor = |vendor: &str| -> Vec<Target> {
        let gateways = objects.gateways.iter().filter(|(_, gateway)| {
            let name = &gateway.spec.gateway_class_name;
            let class = objects.gateway_classes.get(&ObjectKey::new("", name));
            let adopted = class.and_then(|it| it.metadata.annotations.as_ref()?.get(ADOPTED_FROM));
            let names = [Some(name), class.map(|it| &it.spec.controller_name), adopted];
            names.into_iter().flatten().any(|name| name.contains(vendor))
        });
        gateways.map(|(key, _)| Target::new(Kind::Gateway, key)).collect()
    };
    let guards_ingress = |rule: &Value| {
        let selector = &rule["endpointSelector"];
        let is_ingress = selector["matchLabels"].get("reserved:ingress").is_some()
            || items(&selector["matchExpressions"])
                .iter()
                .any(|it| it["key"] == "reserved:ingress" && it["operator"] == "Exists");
        is_ingress && ["ingress", "ingressDeny"].iter().any(|it| rule.get(it).is_some())
    };
    match (group.as_str(), kind.as_str()) {
        ("cilium.io", _) if items(&value["specs"]).iter().chain([&value["spec"]]).any(guards_ingress) => {
            of_vendor("cilium")
        }
        (_, "KongClusterPlugin") if value["metadata"]["labels"]["global"] == "true" => of_vendor("kong"),
        (_, "AuthorizationPolicy" | "EnvoyFilter" | "RequestAuthentication" | "WasmPlugin")
            if group.ends_with("istio.io") =>
        {
            let spec = &value["spec"];
            let labels = spec["selector"].get("matchLabels").unwrap_or(&spec["workloadSelector"]["labels"]);
            // Without a selector, the policy covers the pods of its namespace, or all pods if it is in `istio-system`.
            if labels.is_null() && TARGET_FIELDS.iter().all(|it| spec.get(it).is_none()) {
                let is_covered =
                    |it: &Target| [&*it.key.namespace, "istio-system"].contains(&&*key.namespace);
                return of_vendor("istio").into_iter().filter(is_covered).collect();
            }
            let names = ["gateway.networking.k8s.io/gateway-name", "istio.io/gateway-name"]
                .map(|it| text(&labels[it]));
            let names = names.into_iter().filter(|name| !name.is_empty());
            names.map(|name| Target::new(Kind::Gateway, &ObjectKey::new(&key.namespace, name))).collect()
        }
        _ => Vec::new(),
    }
}
