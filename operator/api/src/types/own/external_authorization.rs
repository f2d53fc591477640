//! The service that an AccessPolicy asks about each request.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{StatusCodes, rules, values};
use crate::types::ObjectReference;

/// An authorization service. Exactly one of `forwardAuth`, `http` and `grpc` must be set.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::ONE_PROTOCOL, rules::BODY_OF_FORWARD_AUTH, rules::ONE_CACHE]))]
pub struct ExternalAuthorization {
    /// The service.
    pub backend_ref: ServiceReference,
    /// Asks as oauth2-proxy, Authelia and authentik expect: with a GET for a fixed path. Any 2xx status allows the request.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_auth: Option<ForwardAuthSettings>,
    /// Asks as the ExternalAuth filter does over HTTP: with the request's method and path. Only the status 200 allows the
    /// request. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http: Option<HttpAuthorizationSettings>,
    /// Asks with Envoy's `ext_authz` protocol. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grpc: Option<GrpcAuthorizationSettings>,
    /// Sends the request body to an `http` or `grpc` service. Default: no body.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_body: Option<ForwardedBody>,
    /// The time that the service has for its response. Default: `dataPlane.timeouts.callout` of the PosternParameters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::timeout")]
    pub timeout: Option<String>,
    /// What happens to requests while the service is down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<ExternalFailure>,
    /// Whether the service is an alternative to `authentication`: it is asked only about requests without valid credentials, and
    /// can admit them. It cannot be combined with `oidc`, `authorization` or `onFailure: Allow`. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alternative: Option<bool>,
    /// Reuses an admission for requests about which the service would get the same. With `forwardAuth.authRequest`, use its
    /// `cache` instead. Default: the service is asked about every request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache: Option<AdmissionCacheSettings>,
}

/// A cache for the admissions of an authorization service, in each replica.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::SHORT_ADMISSION]))]
pub struct AdmissionCacheSettings {
    /// How long an admission is reused, up to `1h`. A revoked credential keeps working for this time.
    #[schemars(schema_with = "values::timeout")]
    pub ttl: String,
    /// The parts of the URL that the service's decision does not depend on. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 2), extend("x-kubernetes-list-type" = "set"))]
    pub ignore: Vec<UrlPart>,
}

/// A part of a URL.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum UrlPart {
    /// The path
    Path,
    /// The query
    Query,
}

/// What happens to a request if the service is unreachable, too slow or responds with an error. `Deny` refuses it, and `Allow`
/// lets it pass unchecked. Default: `Deny`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ExternalFailure {
    /// It is refused
    Deny,
    /// It passes
    Allow,
}

/// A Service, ServiceImport or XBackend.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ServiceReference {
    /// The API group. Default: the empty group of Services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::group")]
    pub group: Option<String>,
    /// The kind. Default: `Service`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::kind")]
    pub kind: Option<String>,
    /// The name.
    #[schemars(schema_with = "values::object_name")]
    pub name: String,
    /// The namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::namespace")]
    pub namespace: Option<String>,
    /// The port, which a Service needs. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<u16>,
}

impl From<&ServiceReference> for ObjectReference {
    fn from(reference: &ServiceReference) -> Self {
        let ServiceReference { group, kind, name, namespace, port } = reference.clone();
        Self {
            group: group.unwrap_or_default(),
            kind: kind.unwrap_or_else(|| "Service".into()),
            name,
            namespace,
            port,
        }
    }
}

/// Forward authentication. The service gets the original request in `X-Forwarded-*` and `X-Original-*` headers.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [rules::COMPLETE_SIGN_IN]))]
pub struct ForwardAuthSettings {
    /// The path that is requested, with an optional query, such as `/oauth2/auth`. With `authRequest`, it is a template.
    #[schemars(schema_with = "values::request_target")]
    pub path: String,
    /// The request headers that the service gets besides `Authorization`, `Cookie` and the forwarding headers. An entry may
    /// end with `*`. Default: all headers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::header_names")]
    pub allowed_headers: Vec<String>,
    /// The headers of the service's response that the backend gets. Headers of these names from the client are always removed,
    /// but `Authorization` and `Cookie` only once the service has allowed the request. An entry may end with `*`, as in
    /// `X-Authentik-*`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::header_names")]
    pub allowed_response_headers: Vec<String>,
    /// Redirects browsers to a sign-in page when the service responds with 401. Default: the client gets the service's response,
    /// as a redirect if it is a 401 with `Location`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_in: Option<SignInSettings>,
    /// The prefix of the service's own pages, such as `/oauth2`. On all hosts that the policy covers, requests below it go to the
    /// service without a login, whichever rule matches them. An exemption with `hostnames` takes precedence.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::request_target")]
    pub own_path_prefix: Option<String>,
    /// Asks and responds as the annotation `auth-url` of ingress-nginx does. The client gets 401 or 403 without the service's body,
    /// and 500 if the service fails or sends another status than 2xx. With `signIn`, every 401 becomes a redirect. `{}` turns it
    /// on. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auth_request: Option<AuthRequestSettings>,
}

/// Forward authentication as in ingress-nginx. In a template, `%{ATTRIBUTE}` is the value of a request attribute, and
/// `%{ATTRIBUTE|escape}` is that value percent-encoded.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthRequestSettings {
    /// A template for the `Host` header that the service gets. Default: the name of the Service, or the hostname of the XBackend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub host: Option<String>,
    /// The method of the request to the service, which never has a body. If this is set, the service also gets `X-Original-URI`
    /// and `X-Scheme`. Default: `GET`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::auth_method")]
    pub method: Option<String>,
    /// Headers that the service gets in place of any others of these names. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub headers: Vec<AuthRequestHeader>,
    /// Whether the client gets the service's cookies with any response, instead of only with a success or a redirect. Default:
    /// `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub always_set_cookie: Option<bool>,
    /// Reuses the responses of the service. Default: it is asked about every request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache: Option<AuthCacheSettings>,
}

/// A cache for the responses of an authorization service, in each replica.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthCacheSettings {
    /// A template with all that the decision depends on. Requests share a response if they agree in it, in their host, and in
    /// the `Authorization` and `Cookie` that the service gets.
    #[schemars(length(max = 4096))]
    pub key: String,
    /// How long responses are reused. The first entry with the status applies.
    #[schemars(length(min = 1, max = 16))]
    pub lifetimes: Vec<AuthCacheLifetime>,
}

/// How long some responses are reused.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthCacheLifetime {
    /// The status codes, such as `401` or `200-299`.
    #[schemars(schema_with = "values::statuses")]
    pub statuses: Vec<StatusCodes>,
    /// The time. The response's `Cache-Control` can shorten it.
    #[schemars(schema_with = "values::duration")]
    pub duration: String,
}

/// A header for an authorization service.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthRequestHeader {
    /// The name of the header.
    #[schemars(schema_with = "values::header_name")]
    pub name: String,
    /// A template for its value. An empty result removes the header.
    #[schemars(schema_with = "values::header_text")]
    pub value: String,
}

/// A sign-in page.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignInSettings {
    /// An absolute URL, or a path on the requested host, such as `/oauth2/start`. With `authRequest`, it is a template for the
    /// whole `Location`, to which no parameter is added. It reads the headers in `allowedResponseHeaders` from the service's
    /// response.
    #[schemars(schema_with = "values::sign_in_url")]
    pub url: String,
    /// The query parameter in which the page gets the original URL. Default: `rd`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::data_key")]
    pub redirect_parameter: Option<String>,
}

/// A service that gets a request like the client's.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HttpAuthorizationSettings {
    /// A prefix for the paths of requests. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::request_target")]
    pub path: Option<String>,
    /// The request headers that the service gets besides `Host`, `Content-Length` and `Authorization`. An entry may end with `*`,
    /// and `*` alone stands for all headers. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::header_names")]
    pub allowed_headers: Vec<String>,
    /// The headers of the service's response that the backend gets. Headers of these names from the client are always removed,
    /// but `Authorization` and `Cookie` only once the service has allowed the request. An entry may end with `*`, as in
    /// `X-Authentik-*`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::header_names")]
    pub allowed_response_headers: Vec<String>,
}

/// A service that speaks `ext_authz`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GrpcAuthorizationSettings {
    /// The request headers that the service gets. An entry may end with `*`. Default: all headers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::header_names")]
    pub allowed_headers: Vec<String>,
}

/// How much of a request body the service gets.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ForwardedBody {
    /// The most bytes of a body that the service gets.
    #[schemars(range(min = 1, max = 4_194_304))]
    pub max_size: u32,
    /// What happens to a larger body.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_larger: Option<LargerBody>,
}

/// `Refuse` responds to a larger body with 413. With `SendPrefix`, the service gets its first `maxSize` bytes and the header
/// `x-envoy-auth-partial-body: true`, and the rest passes unchecked. Default: `Refuse`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum LargerBody {
    /// The request gets 413
    Refuse,
    /// The service gets its start
    SendPrefix,
}
