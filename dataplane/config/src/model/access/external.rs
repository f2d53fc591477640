//! The service that an AccessPolicy asks about each request.

use serde::{Deserialize, Serialize};

use crate::{AppProtocol, BackendKey, ExternalAuth};

/// An authorization service.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ExternalCheck {
    /// It is asked in the same way as by the ExternalAuth filter.
    Service(ExternalAuth),
    /// It is asked for a fixed path.
    ForwardAuth(ForwardAuth),
}

impl ExternalCheck {
    /// Returns the backend that is asked.
    pub fn backend(&self) -> &BackendKey {
        match self {
            Self::Service(service) => &service.backend,
            Self::ForwardAuth(service) => &service.backend,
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
