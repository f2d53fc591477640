//! What the cache has done with a request, as the log, the metrics and `Cache-Status` name it.

use std::sync::Arc;

use http::{HeaderValue, StatusCode};

/// How a request under a cache policy was served.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum CacheOutcome {
    Hit,
    /// A hit after a wait for the fetch of another request.
    Collapsed,
    /// A stale response without a request to the backend: another fetch renews it, or has just failed to.
    Stale,
    /// A stale response in place of the backend's error with this status, or of no response.
    StaleOnError(Option<StatusCode>),
    /// The backend has confirmed the stored response.
    Revalidated,
    /// The backend was asked. Its response is stored unless there is a `reason`.
    Miss {
        was_stale: bool,
        reason: Option<Reason>,
    },
    Bypass(Reason),
    /// A fetch that no client has waited for. Its response is stored unless there is a reason.
    Background(Option<Reason>),
}

/// Why a response is not stored. `docs/reference/cache.md` explains each.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Reason {
    Method,
    Request,
    ConnectionLogin,
    Status,
    NoStore,
    Private,
    Credentials,
    SetCookie,
    Vary,
    NoLifetime,
    TooLarge,
    Stream,
    Partial,
    Incomplete,
    Invalidated,
    NoRoom,
}

/// What the cache holds.
pub(crate) struct CacheUsage {
    pub(crate) namespaces: Vec<NamespaceUsage>,
    /// Its present size in bytes.
    pub(crate) limit: usize,
    pub(crate) evictions: u64,
}

/// What it holds for the routes of one namespace.
pub(crate) struct NamespaceUsage {
    pub(crate) name: Arc<str>,
    pub(crate) bytes: usize,
    pub(crate) objects: usize,
}

impl CacheOutcome {
    /// Returns the value of the log field `cache`.
    pub(crate) fn result(self) -> &'static str {
        match self {
            Self::Hit | Self::Collapsed => "hit",
            Self::Stale | Self::StaleOnError(_) => "stale",
            Self::Revalidated => "revalidated",
            Self::Miss { .. } => "miss",
            Self::Bypass(_) => "bypass",
            Self::Background(_) => "background",
        }
    }

    /// Returns the value of the log field `cache_reason`.
    pub(crate) fn reason(self) -> Option<&'static str> {
        match self {
            Self::Miss { reason: Some(reason), .. }
            | Self::Bypass(reason)
            | Self::Background(Some(reason)) => Some(reason.name()),
            _ => None,
        }
    }

    /// Returns whether the client has got a stored response that the backend has not just confirmed.
    pub(crate) fn is_hit(self) -> bool {
        matches!(self, Self::Hit | Self::Collapsed | Self::Stale | Self::StaleOnError(_))
    }

    /// Returns the value of nginx's `$upstream_cache_status`.
    pub(crate) fn as_in_nginx(self) -> String {
        match self {
            Self::Miss { was_stale: true, .. } => "EXPIRED".into(),
            _ => self.result().to_ascii_uppercase(),
        }
    }

    /// Returns the value of `Cache-Status` (RFC 9211).
    pub(crate) fn header(self) -> HeaderValue {
        let fixed = match self {
            // Checked by the compiler, not by each hit.
            Self::Hit => return const { HeaderValue::from_static("postern; hit") },
            Self::Collapsed => "postern; fwd=miss; collapsed",
            Self::Stale => "postern; hit; detail=stale",
            Self::StaleOnError(status) => {
                let status =
                    status.map(|status| format!("; fwd-status={}", status.as_u16())).unwrap_or_default();
                let value =
                    HeaderValue::try_from(format!("postern; fwd=stale{status}; detail=stale_if_error"));
                return value.unwrap_or_else(|_| HeaderValue::from_static("postern; fwd=stale"));
            }
            Self::Revalidated => "postern; fwd=stale; fwd-status=304",
            Self::Miss { was_stale: false, reason: None } => "postern; fwd=miss; stored",
            Self::Miss { was_stale: true, reason: None } => "postern; fwd=stale; stored",
            Self::Miss { was_stale: false, .. } | Self::Background(_) => "postern; fwd=miss",
            Self::Miss { was_stale: true, .. } => "postern; fwd=stale",
            Self::Bypass(_) => "postern; fwd=bypass",
        };
        let detailed = self.reason().and_then(|reason| [fixed, "; detail=", reason].concat().try_into().ok());
        detailed.unwrap_or_else(|| HeaderValue::from_static(fixed))
    }
}

impl Reason {
    /// Returns its name for users.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Method => "method",
            Self::Request => "request",
            Self::ConnectionLogin => "connection_login",
            Self::Status => "status",
            Self::NoStore => "no_store",
            Self::Private => "private",
            Self::Credentials => "credentials",
            Self::SetCookie => "set_cookie",
            Self::Vary => "vary",
            Self::NoLifetime => "no_lifetime",
            Self::TooLarge => "too_large",
            Self::Stream => "stream",
            Self::Partial => "partial",
            Self::Incomplete => "incomplete",
            Self::Invalidated => "invalidated",
            Self::NoRoom => "no_room",
        }
    }
}
