//! `HTTPFilter`: a filter that rules and listeners refer to with `ExtensionRef`.

use std::sync::Arc;

use kube_derive::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    BackendFilterSettings, BodyVariant, JwtSettings, KeyReference, NamedValue, StatusCodes, rules, values,
};
use crate::types::{DescendantSpec, PolicyStatus, UnknownFields};

/// One filter. `type` names the one other field that is set.
#[derive(Clone, CustomResource, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[kube(
    group = "postern.dev",
    version = "v1alpha1",
    kind = "HTTPFilter",
    root = "OwnFilterResource",
    plural = "httpfilters",
    category = "gateway-api",
    category = "postern",
    namespaced,
    status = "PolicyStatus",
    doc = "A filter that the rules of routes and listeners refer to with `ExtensionRef`, in their own namespace.",
    crates(kube_core = "kube_core"),
    printcolumn(name = "Type", type_ = "string", json_path = ".spec.type")
)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::REGEX_REWRITE, rules::REGEX_REDIRECT, rules::DIRECT_RESPONSE, rules::SET_HEADERS, rules::RESPONSE_REWRITE, rules::CREDENTIAL, rules::CLAIMS, rules::BACKEND]))]
pub struct OwnFilterSpec {
    /// The kind of filter.
    pub r#type: OwnFilterType,
    /// Rewrites the path with a regular expression. The query is kept. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub regex_rewrite: Option<RegexRewriteSettings>,
    /// Redirects requests whose path matches a regular expression. Other requests go on to the next filter. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub regex_redirect: Option<RegexRedirectSettings>,
    /// Responds without a backend. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub direct_response: Option<DirectResponseSettings>,
    /// Sets headers from attributes of the request. The entries of each list apply in order. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub set_headers: Option<Arc<SetHeadersSettings>>,
    /// Rewrites `Location` and the domain and path of cookies in responses. In each list, the first entry that matches applies.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub response_rewrite: Option<ResponseRewriteSettings>,
    /// Sends a credential from a Secret to the backend. It replaces the client's header of that name. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credential: Option<CredentialSettings>,
    /// Verifies a JSON Web Token, and writes its claims into headers. In the `filters` of a listener, rules can match those
    /// headers. It is not allowed in a backendRef. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub claims: Option<ClaimsSettings>,
    /// Sets the protocol and TLS of one backendRef. It is allowed only in the `filters` of a backendRef. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backend: Option<BackendFilterSettings>,
    /// Fields of a newer API.
    #[serde(flatten)]
    #[schemars(skip)]
    pub unknown: UnknownFields,
}

/// The kind of filter.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum OwnFilterType {
    /// `regexRewrite`
    RegexRewrite,
    /// `regexRedirect`
    RegexRedirect,
    /// `directResponse`
    DirectResponse,
    /// `setHeaders`
    SetHeaders,
    /// `responseRewrite`
    ResponseRewrite,
    /// `credential`
    Credential,
    /// `claims`
    Claims,
    /// `backend`
    Backend,
}

/// A rewrite of the path. The query is kept.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RegexRewriteSettings {
    /// The regular expression. Every match in the path is replaced.
    #[schemars(length(min = 1, max = 1024))]
    pub pattern: String,
    /// The replacement, in which `\1` to `\9` stand for the captures.
    #[schemars(length(max = 1024))]
    pub substitution: String,
}

/// A redirect. Requests whose path does not match go on to the next filter.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RegexRedirectSettings {
    /// The regular expression that is searched in the path.
    #[schemars(length(min = 1, max = 1024))]
    pub pattern: String,
    /// An absolute URL or a path, in which `\1` to `\9` stand for the captures.
    #[schemars(length(min = 1, max = 4096))]
    pub location: String,
    /// The status code of the redirect. Default: `302`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::redirect_status")]
    pub status_code: Option<u16>,
    /// Whether the query of the request is appended. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_query: Option<bool>,
    /// Whether `location` is also a template, as `value` in `setHeaders` is. It may then begin with `%{url.scheme}://`. Set
    /// `keepQuery: false` if it has `%{url.target}`, which includes the query. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub template: Option<bool>,
    /// Whether one `/` is removed from the end of the whole location, unless that is just `/`. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trim_slash: Option<bool>,
}

/// A fixed response.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DirectResponseSettings {
    /// The status code. Default: `200`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 200, max = 599))]
    pub status_code: Option<u16>,
    /// The headers of the response. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub headers: Vec<NamedValue>,
    /// The body in one or more formats. `Accept` chooses among them, and the first is the fallback. Default: no body.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub bodies: Vec<BodyVariant>,
}

/// Headers from attributes of the request. The entries of each list apply in order.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SetHeadersSettings {
    /// Headers of the request to the backend. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), extend("x-kubernetes-validations" = [rules::STATUSES_OF_RESPONSES]))]
    pub request: Vec<ComputedHeaderSettings>,
    /// Headers of the response. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub response: Vec<ComputedHeaderSettings>,
}

/// A header whose value is computed from the request. It has either `from` or `value`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_VALUE]))]
pub struct ComputedHeaderSettings {
    /// The name of the header.
    #[schemars(schema_with = "values::header_name")]
    pub name: String,
    /// The attribute that is the value: `client.address`, `client.port`, `server.address`, `server.port`, `url.scheme`,
    /// `url.path`, `url.query`, `url.target` (the path with the query), `url.query.NAME`, `http.request.method`,
    /// `http.request.header.NAME`, `http.request.cookie.NAME`, `url.domain`, `listener.scheme`, `tls.client.subject`,
    /// `tls.client.issuer`, `tls.client.certificate` or `tls.client.verify`.
    /// Values are not percent-decoded. The header is removed if the
    /// request lacks the attribute. Exactly one of `from` and `value` must be set. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::attribute")]
    pub from: Option<String>,
    /// The value as a template, in which `%{ATTRIBUTE}` is an attribute as in `from`, `%{ATTRIBUTE|escape}` is the attribute
    /// percent-encoded, and `%%{` is the text `%{`. A missing attribute is empty. The header is removed if the result is empty.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16384))]
    pub value: Option<String>,
    /// Whether the value is added to the headers of this name instead of replacing them. An empty or missing value then changes
    /// nothing. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub append: Option<bool>,
    /// The status codes of the responses that are changed, such as `404` or `200-299`. It is not allowed for request headers.
    /// Default: all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::statuses")]
    pub statuses: Vec<StatusCodes>,
    /// A condition on the request. If it does not hold, the header stays as it is. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when: Option<HeaderCondition>,
}

/// A condition on an attribute of the request.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HeaderCondition {
    /// The attribute, as in `from`. A missing attribute is empty.
    #[schemars(schema_with = "values::attribute")]
    pub attribute: String,
    /// The regular expression that has to match the whole attribute.
    #[schemars(length(max = 4096))]
    pub pattern: String,
}

/// Rewrites of responses. In each list, the first entry that matches applies.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResponseRewriteSettings {
    /// Replaces a prefix of the URL in `Location` and `Refresh`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub location: Vec<TextReplacement>,
    /// Replaces the `Domain` of cookies. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub cookie_domain: Vec<TextReplacement>,
    /// Replaces a prefix of the `Path` of cookies. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub cookie_path: Vec<TextReplacement>,
    /// Replaces texts in bodies that are not compressed, like nginx's `sub_filter`. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub body: Option<BodyRewriteSettings>,
}

/// Replacements in the body of a response.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BodyRewriteSettings {
    /// The texts. Of those that begin at the same place, the first is replaced.
    #[schemars(length(min = 1, max = 32))]
    pub replace: Vec<BodyReplacement>,
    /// Whether only the first occurrence of each text is replaced. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub once: Option<bool>,
    /// The media types of the responses. `*` stands for any subtype. Default: `text/html`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::media_ranges")]
    pub types: Option<Vec<String>>,
    /// Whether responses keep `Last-Modified` and a weak `ETag`, instead of losing both. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_validators: Option<bool>,
}

/// A text in a body, and its replacement.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BodyReplacement {
    /// The text to replace. ASCII letters match in either case.
    #[schemars(length(min = 1, max = 255))]
    pub from: String,
    /// The replacement.
    #[schemars(length(max = 4096))]
    pub to: String,
}

/// A text and its replacement.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TextReplacement {
    /// The text to replace.
    #[schemars(schema_with = "values::header_text", extend("minLength" = 1, "maxLength" = 4096))]
    pub from: String,
    /// The replacement.
    #[schemars(schema_with = "values::header_text", extend("maxLength" = 4096))]
    pub to: String,
}

/// A credential for the backend. It replaces the client's header of that name.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CredentialSettings {
    /// The Secret key that holds the credential.
    pub secret_ref: KeyReference,
    /// The name of the header. Default: `Authorization`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_name")]
    pub header: Option<String>,
    /// Text in front of the credential, such as `Bearer ` with its space. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::header_text", extend("maxLength" = 4096))]
    pub prefix: Option<String>,
}

/// The verification of a JSON Web Token. A request with a bad token gets 401.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClaimsSettings {
    /// The tokens that are accepted, and the headers for their claims. AccessPolicies and other Claims filters can verify the
    /// same token. The backend gets it only if none of them removes it.
    pub jwt: JwtSettings,
    /// Whether a request without a token passes, without the headers, instead of getting 401. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

impl DescendantSpec for OwnFilterSpec {}
