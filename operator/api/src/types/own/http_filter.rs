//! `HTTPFilter`: a filter that rules and listeners refer to with `ExtensionRef`.

use serde::{Deserialize, Serialize};

use super::{BodyVariant, KeyReference, NamedValue};
use crate::types::{DescendantSpec, Kind, OWN_GROUP, PolicyStatus, UnknownFields};

/// One filter. `type` names the one other field that is set.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OwnFilterSpec {
    /// The kind of filter.
    pub r#type: OwnFilterType,
    /// Rewrites the path with a regular expression.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub regex_rewrite: Option<RegexRewriteSettings>,
    /// Redirects requests whose path matches a regular expression.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub regex_redirect: Option<RegexRedirectSettings>,
    /// Responds without a backend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub direct_response: Option<DirectResponseSettings>,
    /// Sets headers from attributes of the request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub set_headers: Option<SetHeadersSettings>,
    /// Rewrites `Location` and the domain and path of cookies in responses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub response_rewrite: Option<ResponseRewriteSettings>,
    /// Sends a credential from a Secret to the backend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credential: Option<CredentialSettings>,
    /// Fields of a newer API.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// The kind of filter.
#[derive(Clone, Copy, Debug, Deserialize, Eq, PartialEq, Serialize)]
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
}

/// A rewrite of the path. The query is kept.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RegexRewriteSettings {
    /// The regular expression. Every match in the path is replaced.
    pub pattern: String,
    /// The replacement, in which `\1` to `\9` stand for the captures.
    pub substitution: String,
}

/// A redirect. Requests whose path does not match go on to the next filter.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RegexRedirectSettings {
    /// The regular expression that is searched in the path.
    pub pattern: String,
    /// An absolute URL or a path, in which `\1` to `\9` stand for the captures.
    pub location: String,
    /// 301, 302, 303, 307 or 308. Default: `302`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_code: Option<u16>,
    /// Whether the query of the request is appended. Default: `true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_query: Option<bool>,
}

/// A fixed response.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DirectResponseSettings {
    /// The status code, from 200 to 599. Default: `200`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_code: Option<u16>,
    /// The headers of the response.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub headers: Vec<NamedValue>,
    /// The body in one or more formats. `Accept` chooses among them, and the first is the fallback. Default: no body.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bodies: Vec<BodyVariant>,
}

/// Headers from attributes of the request. A header is removed if the request lacks the attribute.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SetHeadersSettings {
    /// Headers of the request to the backend.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub request: Vec<HeaderFromAttribute>,
    /// Headers of the response.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub response: Vec<HeaderFromAttribute>,
}

/// A header whose value is an attribute of the request.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HeaderFromAttribute {
    /// The name of the header.
    pub name: String,
    /// The attribute, such as `client.address` or `url.path`.
    pub from: String,
}

/// Rewrites of response headers. In each list, the first entry that matches applies.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResponseRewriteSettings {
    /// Replaces a prefix of the URL in `Location` and `Refresh`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub location: Vec<TextReplacement>,
    /// Replaces the `Domain` of cookies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cookie_domain: Vec<TextReplacement>,
    /// Replaces a prefix of the `Path` of cookies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cookie_path: Vec<TextReplacement>,
}

/// A text and its replacement.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TextReplacement {
    /// The text to replace.
    pub from: String,
    /// The replacement.
    pub to: String,
}

/// A credential for the backend. It replaces the client's header of that name.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CredentialSettings {
    /// The Secret key that holds the credential.
    pub secret_ref: KeyReference,
    /// The name of the header. Default: `Authorization`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub header: Option<String>,
    /// Text in front of the credential, such as `Bearer ` with its space. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prefix: Option<String>,
}

impl Kind for OwnFilterSpec {
    const GROUP: &'static str = OWN_GROUP;
    const KIND: &'static str = "HTTPFilter";
    const VERSION: &'static str = "v1alpha1";
    type Status = PolicyStatus;
}

impl DescendantSpec for OwnFilterSpec {}
