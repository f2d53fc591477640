//! The filter ExternalAuth: a service that decides which requests pass.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{AppProtocol, BackendKey};

/// A service that is asked about each request. Only what it allows is forwarded.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExternalAuth {
    /// The backend that is asked.
    pub backend: BackendKey,
    /// The protocol that its endpoints speak.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// How it is asked.
    pub service: AuthService,
    /// The largest request body, in bytes, that it is sent. Requests with a larger one are rejected. `None` sends no body.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_body: Option<u32>,
    /// Whether it is sent the first `max_body` bytes of a larger body, which is then not rejected.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sends_prefix: bool,
    /// Has no effect, and translation never sets it. Operators and saved configurations of 0.3.0 have it, so it is still accepted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub of_backend_ref: bool,
}

impl ExternalAuth {
    /// Returns the names and prefixes of the request headers that the service may write, or `None` if it may write any.
    pub fn written_request_headers(&self) -> Option<Vec<&String>> {
        match &self.service {
            AuthService::Http(service) => Some(service.response_headers.iter().collect()),
            AuthService::Grpc(_) => None,
        }
    }
}

/// The protocol of an authorization service.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase", deny_unknown_fields)]
pub enum AuthService {
    /// Gets a request like the client's, and allows it with the status 200.
    Http(HttpAuthService),
    /// Speaks Envoy's `ext_authz` protocol.
    Grpc(GrpcAuthService),
}

/// An authorization service that speaks HTTP. Names of headers are lower case.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct HttpAuthService {
    /// What the path of a request is prefixed with: empty, or a path without a slash at its end.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub path_prefix: String,
    /// The request headers that it gets besides `Host`, `Content-Length` and `Authorization`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub request_headers: Vec<String>,
    /// The headers of its response that the backend gets. If the list is empty, the backend gets none, and the request loses the
    /// headers that the response names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub response_headers: Vec<String>,
}

impl HttpAuthService {
    /// The headers that control a message or its connection, in lower case. Copying one from the service's response into the
    /// request would allow request smuggling, so the Gateway API forbids them in `allowedResponseHeaders`.
    pub const CONTROL_HEADERS: [&str; 15] = [
        ":authority",
        "authority",
        "connection",
        "content-length",
        "expect",
        "host",
        "http2-settings",
        "keep-alive",
        "proxy-authenticate",
        "proxy-authorization",
        "proxy-connection",
        "te",
        "trailer",
        "transfer-encoding",
        "upgrade",
    ];

    /// Returns whether a name is one of [`Self::CONTROL_HEADERS`] in any spelling that a backend could take for it: in another
    /// case, or with another sign in place of `-`, as in `Content_Length`.
    pub fn is_control_header(name: &str) -> bool {
        let fold = |byte: u8| if byte.is_ascii_alphanumeric() { byte.to_ascii_lowercase() } else { b'-' };
        Self::CONTROL_HEADERS.iter().any(|control| control.bytes().map(fold).eq(name.bytes().map(fold)))
    }
}

/// An authorization service that speaks gRPC. Names of headers are lower case.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct GrpcAuthService {
    /// The request headers that it gets; all if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub request_headers: Vec<String>,
}

/// Writes `asks shop/auth:9000 over gRPC`.
impl fmt::Display for ExternalAuth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let protocol = match &self.service {
            AuthService::Http(_) => "HTTP",
            AuthService::Grpc(_) => "gRPC",
        };
        write!(f, "asks {} over {protocol}", self.backend)
    }
}
