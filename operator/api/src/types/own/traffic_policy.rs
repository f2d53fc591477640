//! `TrafficPolicy`: settings for the HTTP requests of Gateways, listeners, routes and rules.

use serde::{Deserialize, Serialize};

use super::{BodyVariant, NamedValue, StatusCodes, TargetSelector};
use crate::types::{
    DescendantSpec, Kind, OWN_GROUP, PolicyStatus, PolicyTargetReference, Quantity, UnknownFields,
};

/// Settings for HTTP requests. Each setting is inherited as a whole, and the policy at the lowest level that sets it decides.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TrafficPolicySpec {
    /// The Gateways, ListenerSets, HTTPRoutes and GRPCRoutes that the policy applies to. `sectionName` names a listener or a
    /// rule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub target_refs: Vec<PolicyTargetReference>,
    /// Further targets, selected by their labels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub target_selectors: Vec<TargetSelector>,
    /// The settings of this policy that policies at lower levels cannot change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub enforce: Vec<TrafficSetting>,
    /// The timeouts of rules that have no `timeouts` of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<PolicyTimeouts>,
    /// The retries of rules that have no `retry` of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry: Option<PolicyRetry>,
    /// Limits the size of request bodies without buffering them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_body: Option<RequestBodyLimit>,
    /// Reads the request body before the backend is contacted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_buffer: Option<RequestBuffer>,
    /// Compresses responses. `{}` turns it on with the defaults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compression: Option<CompressionSettings>,
    /// Changes the headers of all responses, including the Gateway's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub response_headers: Option<ResponseHeaderSettings>,
    /// Replaces error responses. The first entry that matches applies, and `[]` replaces none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error_responses: Option<Vec<ErrorResponseRule>>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A setting of a TrafficPolicy.
#[derive(Clone, Copy, Debug, Deserialize, Eq, PartialEq, Serialize)]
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
}

/// Timeouts. `0s` disables one.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyTimeouts {
    /// The time for the whole request and its response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The time for one attempt at a backend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend_request: Option<String>,
    /// The time for which neither the client nor the backend sends anything.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idle: Option<String>,
}

/// Retries, as in a rule of an HTTPRoute.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyRetry {
    /// How often a request is retried. `0` disables retries. Default: `1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempts: Option<u32>,
    /// The status codes of responses that are retried.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub codes: Vec<u16>,
    /// The shortest pause before a retry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backoff: Option<String>,
}

/// The limit on request bodies.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestBodyLimit {
    /// The largest body, such as `10Mi`. Larger requests get 413. `0` is no limit.
    pub max: Quantity,
}

/// The buffering of request bodies.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestBuffer {
    /// How much of a body is read first, such as `1Mi`. The rest of a larger body is streamed. `0` turns buffering off.
    pub size: Quantity,
}

/// The compression of responses.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CompressionSettings {
    /// The encodings in order of preference. `[]` turns compression off. Default: `[zstd, br, gzip]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encodings: Option<Vec<ContentEncoding>>,
    /// Responses with a smaller `Content-Length` are not compressed. Default: `1Ki`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_bytes: Option<Quantity>,
    /// The media types that are compressed, such as `text/*`, `application/json` or `application/*+json`. Default: common text
    /// formats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub types: Option<Vec<String>>,
}

/// A content encoding.
#[derive(Clone, Copy, Debug, Deserialize, Eq, PartialEq, Serialize)]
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

/// Changes of response headers, in the order `set`, `add`, `remove`.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResponseHeaderSettings {
    /// Headers that replace those of the same name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub set: Vec<NamedValue>,
    /// Headers that are added to those of the same name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub add: Vec<NamedValue>,
    /// The names of headers that are removed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remove: Vec<String>,
}

/// A replacement for error responses. It has one of `bodies`, `backendRef` and `redirect`.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ErrorResponseRule {
    /// The status codes from 400 to 599 that it replaces, such as `404` or `500-599`.
    pub statuses: Vec<StatusCodes>,
    /// Whose responses it replaces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<ErrorOrigin>,
    /// The new body in one or more formats. `Accept` chooses among them, and the first is the fallback.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bodies: Vec<BodyVariant>,
    /// The Service that provides the new body.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend_ref: Option<ErrorPageService>,
    /// Redirects the client instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub redirect: Option<ErrorRedirect>,
    /// The status code for `bodies` and `backendRef`. Default: that of the replaced response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_code: Option<u16>,
}

/// `Gateway` replaces Postern's own error responses, `Backend` those of backends, and `Any` both. Default: `Gateway`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, PartialEq, Serialize)]
pub enum ErrorOrigin {
    /// Postern's own
    Gateway,
    /// A backend's
    Backend,
    /// Both
    Any,
}

/// A Service that provides error pages.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ErrorPageService {
    /// The name of the Service.
    pub name: String,
    /// The namespace of the Service, which needs a ReferenceGrant. Default: the policy's namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The port of the Service.
    pub port: u16,
    /// The path that is requested. Default: `/`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
}

/// A redirect in place of an error.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ErrorRedirect {
    /// An absolute URL, or a path that begins with `/`.
    pub location: String,
    /// 301, 302, 303, 307 or 308. Default: `302`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_code: Option<u16>,
}

impl Kind for TrafficPolicySpec {
    const GROUP: &'static str = OWN_GROUP;
    const KIND: &'static str = "TrafficPolicy";
    const VERSION: &'static str = "v1alpha1";
    type Status = PolicyStatus;
}

impl DescendantSpec for TrafficPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }

    fn target_selectors(&self) -> &[TargetSelector] {
        &self.target_selectors
    }
}
