//! `HTTPRoute`: matches, filters and backends. The same filter type serves rules and backendRefs of HTTP and gRPC.

use postern_config::RouteKind;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::open::open_enum;
use super::{
    ExternalAuthFilter, HostRouteSpec, ObjectReference, ParentReference, ProtocolType, RouteSpec,
    SectionName, SessionPersistence, UnknownFields,
};

/// `HTTPRoute.spec`
pub type HttpRouteSpec = HostRouteSpec<HttpRouteRule>;

/// A rule of an HTTPRoute.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpRouteRule {
    /// The name, which is unique in the route.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<SectionName>,
    /// The matches, any of which is enough; empty matches the prefix `/`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub matches: Vec<HttpRouteMatch>,
    /// The filters for requests and responses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<HttpFilter>,
    /// The backends.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backend_refs: Vec<HttpBackendRef>,
    /// Timeouts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<HttpRouteTimeouts>,
    /// When and how often to retry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<HttpRouteRetry>,
    /// Session persistence (experimental).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<SessionPersistence>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Conditions on a request, all of which must hold.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpRouteMatch {
    /// The path; the prefix `/` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<HttpPathMatch>,
    /// The headers. Of entries with equivalent names, only the first counts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub headers: Vec<HttpHeaderMatch>,
    /// The query parameters. Of entries with the same name, only the first counts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub query_params: Vec<HttpHeaderMatch>,
    /// The method.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The methods that a match can name, as the Gateway API lists them.
pub const HTTP_METHODS: &[&str] =
    &["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"];

/// A condition on the path.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpPathMatch {
    /// The match type; `PathPrefix` by default.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<PathMatchType>,
    /// The path; `/` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// How to compare a path.
    PathMatchType {
        /// The path must equal the value.
        Exact = "Exact",
        /// The path must begin with the value's whole segments.
        PathPrefix = "PathPrefix",
        /// The path must match a regular expression.
        RegularExpression = "RegularExpression",
    }
}

/// A condition on a header or a query parameter.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpHeaderMatch {
    /// The match type; `Exact` by default.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<MatchType>,
    /// The name.
    pub name: String,
    /// The value or regular expression.
    pub value: String,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// How to compare a value.
    MatchType {
        /// The header or query parameter must equal the value.
        Exact = "Exact",
        /// The header or query parameter must match a regular expression.
        RegularExpression = "RegularExpression",
    }
}

/// A filter of a rule, of a backendRef or of a listener. The settings are boxed, so that unused types take little memory.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpFilter {
    /// The type; the field of the same name has its settings.
    #[serde(rename = "type")]
    pub kind: FilterType,
    /// The settings of a `RequestHeaderModifier` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_header_modifier: Option<Box<HeaderModifierFilter>>,
    /// The settings of a `ResponseHeaderModifier` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub response_header_modifier: Option<Box<HeaderModifierFilter>>,
    /// The settings of a `RequestRedirect` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_redirect: Option<Box<RequestRedirectFilter>>,
    /// The settings of a `URLRewrite` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url_rewrite: Option<Box<UrlRewriteFilter>>,
    /// The settings of a `RequestMirror` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_mirror: Option<Box<RequestMirrorFilter>>,
    /// The settings of a `CORS` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cors: Option<Box<CorsFilter>>,
    /// The settings of an `ExternalAuth` filter (experimental).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_auth: Option<Box<ExternalAuthFilter>>,
    /// The reference of an `ExtensionRef` filter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extension_ref: Option<Value>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// The type of a filter.
    FilterType {
        /// Modifies request headers
        RequestHeaderModifier = "RequestHeaderModifier",
        /// Modifies response headers
        ResponseHeaderModifier = "ResponseHeaderModifier",
        /// Mirrors requests to another backend
        RequestMirror = "RequestMirror",
        /// Responds with a redirect
        RequestRedirect = "RequestRedirect",
        /// Rewrites host and path
        UrlRewrite = "URLRewrite",
        /// Answers CORS preflight requests
        Cors = "CORS",
        /// Asks an authorization service
        ExternalAuth = "ExternalAuth",
        /// A filter of the implementation's own
        ExtensionRef = "ExtensionRef",
    }
}

/// The settings of RequestHeaderModifier and ResponseHeaderModifier.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HeaderModifierFilter {
    /// Headers to replace.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub set: Vec<HttpHeader>,
    /// Headers to append.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub add: Vec<HttpHeader>,
    /// Headers to remove.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remove: Vec<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A header.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
pub struct HttpHeader {
    /// The name, which is case-insensitive.
    pub name: String,
    /// The value.
    pub value: String,
}

/// The settings of RequestRedirect.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RequestRedirectFilter {
    /// `http` or `https`; that of the request by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scheme: Option<String>,
    /// The hostname; that of the request by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hostname: Option<String>,
    /// The path; that of the request by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<HttpPathModifier>,
    /// The port in the redirect's URL. The Gateway API defines the default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// The status code; 302 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_code: Option<u16>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The settings of URLRewrite.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct UrlRewriteFilter {
    /// The host that the backend sees.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hostname: Option<String>,
    /// The path that the backend sees.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<HttpPathModifier>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Settings of the `RequestMirror` filter.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestMirrorFilter {
    /// The backend that gets the copies.
    pub backend_ref: ObjectReference,
    /// How many of 100 requests are copied; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent: Option<u32>,
    /// The share of requests that are copied, instead of `percent`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fraction: Option<Fraction>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A share of requests.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
pub struct Fraction {
    /// The number of requests out of every `denominator`.
    pub numerator: u32,
    /// The total that `numerator` is a part of; 100 by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub denominator: Option<u32>,
}

/// The settings of CORS.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CorsFilter {
    /// The allowed origins; none by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allow_origins: Vec<String>,
    /// Whether credentials are allowed; false by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allow_credentials: Option<bool>,
    /// The allowed methods.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allow_methods: Vec<String>,
    /// The allowed request headers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allow_headers: Vec<String>,
    /// The response headers that pages may read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub expose_headers: Vec<String>,
    /// How long a preflight response may be cached, in seconds; 5 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_age: Option<u32>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// How to rewrite a path.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpPathModifier {
    /// Whether the whole path or the matched prefix is replaced.
    #[serde(rename = "type")]
    pub kind: PathModifierType,
    /// The new path, for the type `ReplaceFullPath`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replace_full_path: Option<String>,
    /// The new prefix, for the type `ReplacePrefixMatch`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replace_prefix_match: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// Which part of a path to replace.
    PathModifierType {
        /// The whole path
        ReplaceFullPath = "ReplaceFullPath",
        /// The matched prefix
        ReplacePrefixMatch = "ReplacePrefixMatch",
    }
}

/// A backend with its weight and filters. GRPCRoute uses this type too.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HttpBackendRef {
    /// The referenced object.
    #[serde(flatten)]
    pub reference: ObjectReference,
    /// The weight; 1 by default, at most 1,000,000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weight: Option<u32>,
    /// Filters for requests to this backend.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<HttpFilter>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Timeouts in the GEP-2257 format; `0s` disables one.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpRouteTimeouts {
    /// The timeout for the whole exchange with the client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The timeout for each exchange with a backend.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend_request: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// When to send a request to a backend again.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpRouteRetry {
    /// The statuses of responses to retry.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub codes: Vec<u16>,
    /// The number of retries, in addition to the first attempt; 1 by default, and 0 disables retries.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attempts: Option<u64>,
    /// The base interval of the backoff between attempts, in the GEP-2257 format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backoff: Option<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl RouteSpec for HttpRouteSpec {
    const ROUTE_KIND: RouteKind = RouteKind::Http;
    const PROTOCOLS: &[ProtocolType] = &[ProtocolType::Http, ProtocolType::Https];

    fn parent_refs(&self) -> &[ParentReference] {
        &self.parent_refs
    }

    fn hostnames(&self) -> &[String] {
        &self.hostnames
    }
}

impl HttpFilter {
    /// Returns a filter without its settings.
    pub fn of_type(kind: FilterType) -> Self {
        Self {
            kind,
            request_header_modifier: None,
            response_header_modifier: None,
            request_redirect: None,
            url_rewrite: None,
            request_mirror: None,
            cors: None,
            external_auth: None,
            extension_ref: None,
            unknown: UnknownFields::new(),
        }
    }
}
