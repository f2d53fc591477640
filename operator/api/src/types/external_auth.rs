//! The settings of the filter `ExternalAuth` (experimental, GEP-1494).

use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::{ObjectReference, UnknownFields};

/// The settings of ExternalAuth.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExternalAuthFilter {
    /// The protocol of the authorization service.
    pub protocol: ExternalAuthProtocol,
    /// The authorization service.
    pub backend_ref: ObjectReference,
    /// The settings for the protocol `GRPC`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grpc: Option<GrpcAuthConfig>,
    /// The settings for the protocol `HTTP`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http: Option<HttpAuthConfig>,
    /// Whether the service gets the body of requests; not by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_body: Option<ForwardBody>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl ExternalAuthFilter {
    /// Returns whether the filter calls an HTTP service and has no `allowedResponseHeaders`. In that case, Gateway API v1.7.0
    /// copies all headers of the service's response, and v1.7.1 copies none.
    pub fn lists_no_response_headers(&self) -> bool {
        self.protocol == ExternalAuthProtocol::Http
            && self.http.as_ref().is_none_or(|http| http.allowed_response_headers.is_empty())
    }
}

open_enum! {
    /// The protocol of an authorization service.
    ExternalAuthProtocol {
        /// HTTP: the status 200 allows a request
        Http = "HTTP",
        /// Envoy's `ext_authz` protocol
        Grpc = "GRPC",
    }
}

/// What is sent to an authorization service over gRPC.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GrpcAuthConfig {
    /// The request headers that are sent to the service; all by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allowed_headers: Vec<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// What is sent to an authorization service over HTTP, and which headers of its response go to the backend.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpAuthConfig {
    /// The prefix that is added to the request's path for the service; none by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// The request headers that are sent to the service in addition to `Host`, `Content-Length` and `Authorization`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allowed_headers: Vec<String>,
    /// The headers of the service's response that the backend gets; none by default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allowed_response_headers: Vec<String>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// How much of a body an authorization service gets.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ForwardBody {
    /// The size of the largest body in bytes; 0, the default, sends none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_size: Option<u32>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}
