//! `TrafficPolicy`: settings for the HTTP requests of Gateways, listeners, routes and rules.

use std::sync::Arc;

use kube_derive::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    BalancingSettings, BodyVariant, ComputedHeaderSettings, NamedValue, StatusCodes, TargetSelector, rules,
    values,
};
use crate::pattern::PATH_PREFIX;
use crate::types::{DescendantSpec, PolicyStatus, PolicyTargetReference, Quantity, UnknownFields};

/// Settings for HTTP requests. Each setting is inherited as a whole, and the policy at the lowest level that sets it decides.
#[derive(Clone, CustomResource, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[kube(
    group = "postern.dev",
    version = "v1alpha1",
    kind = "TrafficPolicy",
    root = "TrafficPolicyResource",
    plural = "trafficpolicies",
    category = "gateway-api",
    category = "postern",
    namespaced,
    status = "PolicyStatus",
    label("gateway.networking.k8s.io/policy", "Inherited"),
    doc = "Settings for the HTTP requests of Gateways, listeners, ListenerSets, routes and rules: timeouts, retries, body limits, compression, caching, response headers, error responses and routing by model.",
    crates(kube_core = "kube_core"),
    printcolumn(name = "Target", type_ = "string", json_path = ".spec.targetRefs[*].name")
)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::HAS_TARGET, rules::ONLY_CLASSES, rules::TRAFFIC_ENFORCE, rules::MODELS_OF_LISTENERS]))]
pub struct TrafficPolicySpec {
    /// The GatewayClasses, Gateways, ListenerSets, HTTPRoutes and GRPCRoutes that the policy applies to. `sectionName` names a
    /// listener or a rule. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::target_refs_with_classes", extend("x-kubernetes-validations" = [rules::TRAFFIC_TARGET_REFS]))]
    pub target_refs: Vec<PolicyTargetReference>,
    /// Further targets, selected by their labels in the policy's own namespace. A selector with only `kind` selects all objects
    /// of that kind. A policy needs `targetRefs`, `targetSelectors` or both. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-validations" = [rules::TRAFFIC_TARGETS]))]
    pub target_selectors: Vec<TargetSelector>,
    /// The settings of this policy that policies at lower levels cannot change. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-list-type" = "set"))]
    pub enforce: Vec<TrafficSetting>,
    /// The timeouts of rules that have no `timeouts` of their own. Default: inherited, or else none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<PolicyTimeouts>,
    /// The retries of rules that have no `retry` of their own. Like a rule's, they can repeat a POST. Default:
    /// inherited, or else as for a rule without `retry`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry: Option<PolicyRetry>,
    /// Limits the size of request bodies without buffering them. Default: inherited, or else no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_body: Option<RequestBodyLimit>,
    /// Reads the request body before the backend is contacted. Default: inherited, or else off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_buffer: Option<RequestBuffer>,
    /// Compresses responses. `{}` turns it on with the defaults. Default: inherited, or else off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compression: Option<CompressionSettings>,
    /// Changes the headers of all responses, including the Gateway's own. Default: inherited, or else no changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub response_headers: Option<Arc<ResponseHeaderSettings>>,
    /// Replaces error responses. The first entry that matches applies, and `[]` replaces none. Each entry has one of `bodies`,
    /// `backendRef` and `redirect`. Default: inherited, or else none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32))]
    pub error_responses: Option<Vec<ErrorResponseRule>>,
    /// Failover and sessions among the backendRefs of a rule. Default: inherited, or else only their weights decide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub balancing: Option<BalancingSettings>,
    /// Whether backends get each request of an HTTPRoute in its client's version of HTTP, whatever their `appProtocol` is.
    /// gRPC-Web calls, mirrors and standbys keep their protocol. Default: inherited, or else `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub use_client_protocol: Option<bool>,
    /// Caches responses in the memory of each pod, as far as their `Cache-Control` allows. `{}` turns it on with the defaults.
    /// Default: inherited, or else off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache: Option<CacheSettings>,
    /// Lets rules match the `model` of a JSON body as the header `X-Gateway-Model-Name`. Every request of the listener loses the
    /// header that its client has sent. A policy with this setting cannot target routes. Default: inherited, or else off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub model_routing: Option<ModelRoutingSettings>,
    /// Fields of a newer API.
    #[serde(flatten)]
    #[schemars(skip)]
    pub unknown: UnknownFields,
}

/// A setting of a TrafficPolicy.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum TrafficSetting {
    /// `timeouts`
    Timeouts,
    /// `retry`
    Retry,
    /// `requestBody`
    RequestBody,
    /// `requestBuffer`
    RequestBuffer,
    /// `compression`
    Compression,
    /// `responseHeaders`
    ResponseHeaders,
    /// `errorResponses`
    ErrorResponses,
    /// `balancing`
    Balancing,
    /// `useClientProtocol`
    UseClientProtocol,
    /// `cache`
    Cache,
    /// `modelRouting`
    ModelRouting,
}

/// Routing by the model that a request body names.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ModelRoutingSettings {
    /// The path prefixes, such as `/v1`, under which a body has to be JSON with a `model`. They match whole segments. Other bodies
    /// there get 400, 413 or 415.
    #[schemars(schema_with = "values::path_prefixes")]
    pub paths: Vec<String>,
}

impl ModelRoutingSettings {
    /// Returns what replaces an invalid setting: it covers all paths that the setting may have meant.
    pub fn everywhere() -> Self {
        Self { paths: vec!["/".into()] }
    }

    /// Returns whether there are paths, and each is a prefix of normalized paths.
    pub fn is_valid(&self) -> bool {
        !self.paths.is_empty() && self.paths.iter().all(|path| PATH_PREFIX.is_match(path))
    }
}

/// Timeouts. `0s` disables one.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::BACKEND_REQUEST_FITS]))]
pub struct PolicyTimeouts {
    /// The time for the whole request and its response. `0s` is no limit. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub request: Option<String>,
    /// The time for one attempt at a backend. It cannot be longer than `request`. `0s` is no limit. Default: no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub backend_request: Option<String>,
    /// The time for which neither the client nor the backend sends anything. A client that sends less than 20 bytes per second
    /// may count as idle. `0s` is no limit. Default: the `dataPlane.timeouts` of the PosternParameters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub idle: Option<String>,
}

/// Retries, as in a rule of an HTTPRoute.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyRetry {
    /// How often a request is retried. `0` disables retries. Default: `1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 20))]
    pub attempts: Option<u32>,
    /// The status codes of responses that are retried. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 200), inner(range(min = 400, max = 599)), extend("x-kubernetes-list-type" = "set"))]
    pub codes: Vec<u16>,
    /// The shortest pause before a retry. Default: `25ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub backoff: Option<String>,
    /// Retries as `proxy_next_upstream` of nginx does. `codes` then apply only to idempotent
    /// methods, and refused connections count as attempts. Default: as in a rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conditions: Option<RetryConditionSettings>,
}

/// Which attempts are retried although the backend may have processed them.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RetryConditionSettings {
    /// Whether a connection that breaks before the response is retried. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reset: Option<bool>,
    /// Whether the idle timeout or `timeouts.backendRequest` before the response is retried. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeout: Option<bool>,
    /// Whether an invalid response head is retried. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invalid_response: Option<bool>,
    /// Whether all methods are retried, so that a backend may process a POST twice. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub non_idempotent: Option<bool>,
}

/// The limit on request bodies.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestBodyLimit {
    /// The largest body, such as `10Mi`. Larger requests get 413. `0` is no limit.
    #[schemars(schema_with = "values::size")]
    pub max: Quantity,
}

/// The buffering of request bodies.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestBuffer {
    /// How much of a body is read first, such as `1Mi`. The rest of a larger body is streamed. `0` turns buffering off.
    #[schemars(schema_with = "values::size")]
    pub size: Quantity,
    /// Whether only bodies without `Content-Length` are buffered, for backends that need that header. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub only_without_length: Option<bool>,
}

/// The compression of responses.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CompressionSettings {
    /// The encodings in order of preference. `[]` turns compression off. Default: `[zstd, br, gzip]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 3), extend("x-kubernetes-list-type" = "set"))]
    pub encodings: Option<Vec<ContentEncoding>>,
    /// Responses with a smaller `Content-Length` are not compressed. Default: `1Ki`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::size")]
    pub min_bytes: Option<Quantity>,
    /// The media types that are compressed. `*` stands for any subtype. Default: `text/*`, `application/json`,
    /// `application/*+json`, `application/x-ndjson`, `application/javascript`, `application/x-javascript`, `application/xml`,
    /// `application/*+xml`, `application/yaml`, `application/wasm`, `image/svg+xml`, `font/otf` and `font/ttf`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::media_ranges")]
    pub types: Option<Vec<String>>,
    /// The clients that get no gzip although they accept it, like nginx's `gzip_disable`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without_gzip: Option<UserAgentSettings>,
}

/// The cache of responses.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CacheSettings {
    /// The largest body that is stored, up to `1Gi`. `0` turns the cache off. Default: `1Mi`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::size")]
    pub max_object: Option<Quantity>,
    /// The lifetime of responses that state none. It never applies to requests with credentials or cookies. Default: none.
    #[serde(rename = "defaultTTL", default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub default_ttl: Option<String>,
    /// The longest time for which a response is used without asking the backend, whatever it states. Default: no limit.
    #[serde(rename = "maxTTL", default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::duration")]
    pub max_ttl: Option<String>,
    /// Cookies that are no credentials, such as `_ga*`. They are removed from requests that use the cache. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::cookie_names")]
    pub ignore_cookies: Vec<String>,
    /// A counter or a timestamp. Changing it drops the responses of this policy in all pods. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 100_000_000_000_000_i64))]
    pub generation: Option<i64>,
    /// Fields of a newer API.
    #[serde(flatten)]
    #[schemars(skip)]
    pub unknown: UnknownFields,
}

/// Some clients, by their `User-Agent`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct UserAgentSettings {
    /// The regular expression that has to match the whole `User-Agent`.
    #[schemars(length(max = 4096))]
    pub user_agent: String,
    /// A regular expression that must not match it. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 4096))]
    pub except: Option<String>,
}

/// A content encoding.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ContentEncoding {
    /// Zstandard
    #[serde(rename = "zstd")]
    Zstd,
    /// Brotli
    #[serde(rename = "br")]
    Brotli,
    /// gzip
    #[serde(rename = "gzip")]
    Gzip,
}

/// Changes of response headers, in the order `set`, `add`, `remove`, `computed`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResponseHeaderSettings {
    /// Headers that replace those of the same name. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub set: Vec<NamedValue>,
    /// Headers that are added to those of the same name. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub add: Vec<NamedValue>,
    /// The names of headers that are removed. An entry may end with `*`, as in `X-Debug-*`, which never removes the headers that
    /// frame a response. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::header_names")]
    pub remove: Vec<String>,
    /// Headers that depend on the request or on the status of the response, as in `setHeaders` of an HTTPFilter. They apply in
    /// order, after `set`, `add` and `remove`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub computed: Vec<ComputedHeaderSettings>,
}

/// A replacement for error responses. It has one of `bodies`, `backendRef` and `redirect`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_REPLACEMENT, rules::STATUS_OF_REDIRECT, rules::STATUS_OF_SERVICE]))]
pub struct ErrorResponseRule {
    /// The status codes from 400 to 599 that it replaces, such as `404` or `500-599`.
    #[schemars(schema_with = "values::error_statuses")]
    pub statuses: Vec<StatusCodes>,
    /// Whose responses it replaces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<ErrorOrigin>,
    /// The new body in one or more formats. `Accept` chooses among them, and the first is the fallback. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub bodies: Vec<BodyVariant>,
    /// The Service that provides the new body. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend_ref: Option<ErrorPageService>,
    /// Redirects the client instead. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub redirect: Option<ErrorRedirect>,
    /// The status code for `bodies` and `backendRef`. Default: that of the replaced response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 200, max = 599))]
    pub status_code: Option<u16>,
}

/// `Gateway` replaces Postern's own error responses, `Backend` those of backends, and `Any` both. Default: `Gateway`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ErrorOrigin {
    /// Postern's own
    Gateway,
    /// A backend's
    Backend,
    /// Both
    Any,
}

/// A Service that provides error pages.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ErrorPageService {
    /// The name of the Service.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
    /// The namespace of the Service. Another namespace needs a ReferenceGrant. Default: the policy's namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::namespace")]
    pub namespace: Option<String>,
    /// The port of the Service.
    #[schemars(range(min = 1, max = 65535))]
    pub port: u16,
    /// The path that is requested. Default: `/`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::request_target")]
    pub path: Option<String>,
    /// Further headers of the request to the Service. They replace Postern's own of the same name, and an empty value removes the
    /// header. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub headers: Vec<NamedValue>,
    /// Whether the client gets the status of the Service's response, whatever it is. Otherwise, the page is used only if that
    /// status is 200 or the status of the error. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub use_status: Option<bool>,
    /// Whether the Service also gets the method, the query and the headers of the request, and the client gets the Service's
    /// headers in place of the backend's. Of a request that was refused before its backendRef, the Service gets no headers that
    /// may be credentials. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transparent: Option<bool>,
}

/// A redirect in place of an error.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ErrorRedirect {
    /// An absolute URL, or a path that begins with `/`.
    #[schemars(schema_with = "values::location")]
    pub location: String,
    /// The status code of the redirect. Default: `302`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::redirect_status")]
    pub status_code: Option<u16>,
}

impl DescendantSpec for TrafficPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }

    fn target_selectors(&self) -> &[TargetSelector] {
        &self.target_selectors
    }
}
