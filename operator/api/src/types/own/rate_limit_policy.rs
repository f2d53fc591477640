//! `RateLimitPolicy`: how many requests clients may send to Gateways, listeners, routes and rules.
//!
//! A limit with a field of a newer API refuses all requests, since the field could change what it counts. The other limits hold.

use kube_derive::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{GuardMode, Part, RequestMatch, ServiceReference, TargetSelector, rules, values};
use crate::types::{DescendantSpec, PolicyStatus, PolicyTargetReference, UnknownFields};

/// Limits on requests. Policies add up: every limit from the GatewayClass down to the rule must admit a request.
#[derive(Clone, CustomResource, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[kube(
    group = "postern.dev",
    version = "v1alpha1",
    kind = "RateLimitPolicy",
    root = "RateLimitPolicyResource",
    plural = "ratelimitpolicies",
    category = "gateway-api",
    category = "postern",
    namespaced,
    status = "PolicyStatus",
    label("gateway.networking.k8s.io/policy", "Inherited"),
    doc = "How many requests clients may send to Gateways, listeners, ListenerSets, routes and rules, per period and at the same time.",
    crates(kube_core = "kube_core"),
    printcolumn(name = "Target", type_ = "string", json_path = ".spec.targetRefs[*].name")
)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::HAS_TARGET, rules::ONLY_CLASSES, rules::COUNTS_DESPITE_OUTAGE]))]
pub struct RateLimitPolicySpec {
    /// The GatewayClasses, Gateways, ListenerSets and routes that the policy limits. Each target has its own counters at each
    /// Gateway, which all of its rules share. `sectionName` names a listener or a rule. If the target has no section of that name,
    /// the policy covers the whole target. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::target_refs_with_classes", extend("x-kubernetes-validations" = [rules::TRAFFIC_TARGET_REFS]))]
    pub target_refs: Vec<PolicyTargetReference>,
    /// Further targets, selected by their labels in the policy's own namespace. A selector with only `kind` selects all objects
    /// of that kind. A policy needs `targetRefs`, `targetSelectors` or both. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-validations" = [rules::TRAFFIC_TARGETS]))]
    pub target_selectors: Vec<TargetSelector>,
    /// Whether requests over a limit are refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<GuardMode>,
    /// The limits. A request that one of them refuses uses up none of the others. What a `service` has counted stays counted,
    /// though. It is asked about the limits with a key first, and about those without one only if these admit the request.
    #[schemars(with = "Vec<LimitSettings>", length(min = 1, max = 16), extend("x-kubernetes-validations" = [rules::UNIQUE_LIMITS]))]
    pub limits: Vec<Part<LimitSettings>>,
    /// What the numbers of the limits apply to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scope: Option<RateLimitScope>,
    /// A service with Envoy's rate limit protocol, which counts the limits with `requests` instead of the data planes.
    /// It is told the numbers only of limits without a key and with a period of 1s, 1m, 1h or 24h. The others need a descriptor in
    /// its configuration, or the data planes count them. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<LimitServiceSettings>")]
    pub service: Option<Part<LimitServiceSettings>>,
    /// The headers that tell clients about the limits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub headers: Option<LimitHeaders>,
    /// The status of the response to a request that is over a limit. Default: `429`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 400, max = 599))]
    pub status_code: Option<u16>,
    /// Whether all targets of the policy at one Gateway count together, instead of each having its own counters. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shared_counters: Option<bool>,
    /// Fields of a newer API.
    #[serde(flatten)]
    #[schemars(skip)]
    pub unknown: UnknownFields,
}

/// One limit. It has either `requests` and `per`, or `concurrent`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_QUOTA, rules::PERIOD_OF_REQUESTS, rules::BURST_OF_REQUESTS]))]
pub struct LimitSettings {
    /// Its name in headers, logs and metrics. It must be unique in the policy.
    #[schemars(schema_with = "values::namespace")]
    pub name: String,
    /// The requests that it counts, which match one of these entries. Default: all requests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub r#match: Vec<RequestMatch>,
    /// Networks such as `10.0.0.0/8`, or single addresses, whose requests it does not count. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 1024), inner(length(min = 2, max = 49)))]
    pub exempt_addresses: Vec<String>,
    /// What requests are counted by: request attributes such as `client.address` or `http.request.header.NAME`, `client.id` for the
    /// name that an AccessPolicy has verified, or `claim.NAME`. Requests that lack a value share one counter.
    /// So do those that repeat a header, cookie or query parameter with different values. Default: one counter
    /// for all requests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), inner(length(min = 1, max = 512)))]
    pub key: Vec<String>,
    /// How much of `client.address` is part of the key. Default: that of each field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address_prefix: Option<AddressPrefix>,
    /// The number of requests that each key may send in the period `per`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub requests: Option<u32>,
    /// The period of `requests`, such as `1s` or `24h`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub per: Option<String>,
    /// The number of requests that a key may send at once after a pause. A `service` ignores it. Default: `requests`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub burst: Option<u32>,
    /// The number of requests that each key may have in progress. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub concurrent: Option<u32>,
    /// The number of keys that each data plane remembers, at 16 bytes each. Beyond it, the keys that are furthest from the limit are
    /// forgotten. The limits of one namespace may have 4194304 keys in total at each Gateway.
    /// Each limit counts as at least 32768. Default: `65536`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 64, max = 4_194_304))]
    pub max_keys: Option<u32>,
}

/// The lengths of the prefixes by which addresses are counted together.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AddressPrefix {
    /// The length for IPv4, in bits. Default: `32`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 32))]
    pub ipv4: Option<u8>,
    /// The length for IPv6, in bits. Default: `64`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 128))]
    pub ipv6: Option<u8>,
}

/// `Gateway` applies a limit to all replicas of a Gateway together, and `Replica` to each of them. Default: `Gateway`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum RateLimitScope {
    /// All replicas together
    Gateway,
    /// Each replica
    Replica,
}

/// `Standard` adds `RateLimit` and `RateLimit-Policy` to responses, and `Retry-After` to refusals. `None` adds none of them.
/// Default: `Standard`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum LimitHeaders {
    /// All three
    Standard,
    /// No header
    None,
}

/// A service with Envoy's rate limit protocol.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LimitServiceSettings {
    /// The service, which speaks gRPC.
    pub backend_ref: ServiceReference,
    /// The domain in the service's configuration.
    #[schemars(length(min = 1, max = 253))]
    pub domain: String,
    /// The time that a request waits for the service. Default: `100ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub timeout: Option<String>,
    /// What happens to a request if the service does not respond.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<LimitFailureMode>,
}

/// `Local` lets the data planes count the request, `Allow` admits it, and `Deny` responds with 503. Default: `Local`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum LimitFailureMode {
    /// The data planes count it
    Local,
    /// It is admitted
    Allow,
    /// It gets 503
    Deny,
}

impl DescendantSpec for RateLimitPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }

    fn target_selectors(&self) -> &[TargetSelector] {
        &self.target_selectors
    }
}
