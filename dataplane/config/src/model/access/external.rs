//! The service that an AccessPolicy asks about each request.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::model::milliseconds;
use crate::{AppProtocol, AuthService, BackendKey, ExternalAuth, StatusRange, Template};

/// An authorization service.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ExternalCheck {
    /// It is asked in the same way as by the ExternalAuth filter.
    Service(ExternalAuth),
    /// It is asked for a fixed path.
    ForwardAuth(ForwardAuth),
    /// It is asked in the same way as by ingress-nginx.
    AuthRequest(AuthRequest),
}

impl ExternalCheck {
    /// Returns the backend that is asked.
    pub fn backend(&self) -> &BackendKey {
        match self {
            Self::Service(service) => &service.backend,
            Self::ForwardAuth(service) => &service.backend,
            Self::AuthRequest(service) => &service.backend,
        }
    }

    /// Returns the protocol that the endpoints of that backend speak.
    pub fn protocol(&self) -> AppProtocol {
        match self {
            Self::Service(service) => service.protocol,
            Self::ForwardAuth(service) => service.protocol,
            Self::AuthRequest(service) => service.protocol,
        }
    }

    /// Returns the listed headers of the request that the service gets, in lower case.
    pub fn request_headers(&self) -> &[String] {
        match self {
            Self::Service(ExternalAuth { service: AuthService::Http(service), .. }) => {
                &service.request_headers
            }
            Self::Service(ExternalAuth { service: AuthService::Grpc(service), .. }) => {
                &service.request_headers
            }
            Self::ForwardAuth(service) => &service.request_headers,
            Self::AuthRequest(service) => &service.request_headers,
        }
    }

    /// Returns the listed headers of the service's response that the backend gets, in lower case.
    pub fn response_headers(&self) -> &[String] {
        match self {
            Self::Service(ExternalAuth { service: AuthService::Http(service), .. }) => {
                &service.response_headers
            }
            Self::Service(_) => &[],
            Self::ForwardAuth(service) => &service.response_headers,
            Self::AuthRequest(service) => &service.response_headers,
        }
    }
}

/// Forward authentication: the service gets a GET that describes the request, and allows it with any 2xx status.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ForwardAuth {
    /// The backend that is asked.
    pub backend: BackendKey,
    /// The protocol that its endpoints speak.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// The path that is requested, with its query.
    pub path: String,
    /// The request headers that it gets besides `Authorization` and `Cookie`, in lower case; all if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub request_headers: Vec<String>,
    /// The headers of its response that the backend gets, in lower case.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub response_headers: Vec<String>,
    /// Where browsers are sent when the service responds with 401.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_in: Option<SignIn>,
}

/// A sign-in page.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignIn {
    /// An absolute URL or a path, which may have a query.
    pub url: String,
    /// The query parameter that gets the original URL.
    pub parameter: String,
}

/// Forward authentication as ingress-nginx does it with nginx's `auth_request`.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthRequest {
    /// The backend that is asked.
    pub backend: BackendKey,
    /// The protocol that its endpoints speak.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// The path that is requested, with its query.
    pub path: Template,
    /// The `Host` of the request; that of the backend if there is none, or if it is empty for a request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<Template>,
    /// The method of the request; GET if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// The request headers that it gets besides `Authorization` and `Cookie`, in lower case; all if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub request_headers: Vec<String>,
    /// The headers that are set last, by their names in lower case. An empty value removes the header.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub headers: BTreeMap<String, Template>,
    /// The headers of its response that the backend gets, in lower case.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub response_headers: Vec<String>,
    /// Where all clients are sent when the service responds with 401.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_in: Option<Template>,
    /// Whether the client gets the service's cookies with any status, and not only with a success or a redirect.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub always_sets_cookies: bool,
    /// Which of its responses are reused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache: Option<Box<AuthCache>>,
}

/// The cache for the responses of an authorization service.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthCache {
    /// What requests have to agree in, in addition to their host and their credentials.
    pub key: Template,
    /// The milliseconds for which a response is reused. The first entry with its status applies.
    pub lifetimes: Vec<(StatusRange, u64)>,
}

/// The cache for the admissions of a service. Requests share one if the service would get the same about them.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdmissionCache {
    /// How long an admission is reused at most.
    #[serde(with = "milliseconds")]
    pub ttl: Duration,
    /// Whether they may differ in their path.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ignores_path: bool,
    /// Whether they may differ in their query.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ignores_query: bool,
}
