//! The errors of a request, each with its response to the client and its reason in the access log.

use std::{fmt, io};

use h2::Reason;
use http::StatusCode;
use rustls::AlertDescription;
use tonic::Code;

/// Why a request was not served as its rule says.
#[derive(Clone, Debug)]
pub(crate) enum Fault {
    /// 400. The connection closes, because the start of the next request is unknown.
    Malformed(&'static str),
    /// 431: the head exceeds the limit.
    HeadTooLarge,
    /// 408: the head did not arrive in time, or the body arrives below the minimum rate.
    ClientTooSlow,
    /// 408: the body has stopped arriving.
    ClientSilent,
    /// 405: the method is not supported.
    Method,
    /// 501: the transfer coding is not supported.
    TransferCoding,
    /// 505: the HTTP version is not supported.
    Version,
    /// 503: there is too little memory left.
    Overload,
    /// 421: the host belongs to another listener than the TLS server name.
    Misdirected,
    /// 403: the listener has stopped trusting the certificate of the client while the request was in progress.
    CertificateRevoked,
    /// 508: the request has passed this gateway again and again.
    Loop,
    /// 404: no rule matches.
    NoRoute,
    /// 413: the body is larger than a TrafficPolicy or a filter allows.
    BodyTooLarge,
    /// 400: the listener routes by model, and the request names none beyond doubt, for this reason.
    NoModel(&'static str),
    /// 415: the same for a body that is encoded, or not declared as JSON.
    NotJson,
    /// 503: the endpoint picker of an InferencePool has given no usable answer.
    Picker(String),
    /// 503: the budget for buffered bodies has no room for one that a filter or a TrafficPolicy needs.
    BufferFull,
    /// 503: there is no decision of the authorization service of the rule.
    Authorization(String),
    /// 500: the same for a service that is asked as by nginx's `auth_request`.
    AuthRequest(String),
    /// 403: an AccessPolicy does not admit the address of the client.
    AddressDenied,
    /// 403: a browser has sent the request from another origin.
    CsrfDenied,
    /// 401: the credential that an AccessPolicy asks for is absent or wrong.
    Unauthenticated,
    /// 503: the keys or the configuration of an identity provider cannot be fetched.
    ProviderUnavailable,
    /// 403: the authorization rules of an AccessPolicy refuse the request.
    Forbidden,
    /// 500: an AccessPolicy is invalid or missing, or a required one is not in force.
    InvalidPolicy,
    /// 429, or the status that the policy names: the request is over a rate of a RateLimitPolicy.
    RateLimited(StatusCode),
    /// The same if a RateLimitPolicy allows no more requests in progress.
    ConcurrencyLimited(StatusCode),
    /// 503: there is no decision of a rate limit service, and its policy denies requests then.
    LimitService,
    /// 500: a limit is invalid, or the reference to such a service cannot be resolved.
    InvalidLimit,
    /// 500: the session of a login does not fit into cookies.
    SessionTooLarge,
    /// 500: a filter of the listener is invalid.
    InvalidListener,
    /// 500: the rule is invalid.
    InvalidRule,
    /// 500: the backendRef that was chosen is invalid, or there is none to choose from.
    InvalidBackend,
    /// 503: the backend has no ready endpoint.
    NoEndpoint,
    /// 503: the request failed, and the backend gets no more retries for now.
    RetryBudget,
    /// 503: there are too many connections to this endpoint, or to all of them.
    ConnectionLimit,
    /// A stream of HTTP/2 or HTTP/3 was refused before it was served. It gets no response of ours.
    StreamRefused,
    /// 503: the backend is at the `limits` of its BackendPolicy, and no more requests may wait.
    BackendLimit,
    /// 502: no connection to the endpoint could be made.
    Connect(String),
    /// 502: the TLS handshake with the endpoint failed.
    Tls(String),
    /// A pooled connection was closed before a byte of the response arrived. Retried once if that is safe,
    /// else 502.
    Stale(String),
    /// The endpoint reported that it has not processed the request. Retried several times, else 502.
    Unprocessed(String),
    /// 502: the endpoint closed the connection or violated the protocol.
    Upstream(String),
    /// 502: the endpoint has responded, but the head is invalid, incomplete or too large.
    Unreadable(String),
    /// 502: the endpoint has reset the stream with this code. A gRPC call is reset with the same.
    Reset(Reason),
    /// 502: the `X-Accel-Redirect` of the endpoint is not followed, for this reason.
    InternalRedirect(&'static str),
    /// 504: a timeout of the rule expired, that of the request or that of an attempt.
    Timeout,
    /// 504: no data moved for too long while the endpoint was expected to act.
    Idle,
    /// The client has disconnected, so there is nobody to respond to.
    ClientGone,
}

impl Fault {
    /// The request would get past what another rule demands.
    pub(crate) const AMBIGUOUS_PATH: Self =
        Self::Malformed("the path is ambiguous: a backend could interpret it as a path of another rule");

    /// Returns whether there was no connection, so that the endpoint has read nothing of the request.
    pub(crate) fn is_refused(&self) -> bool {
        matches!(self, Self::Connect(_) | Self::Tls(_))
    }

    /// Returns whether either side has taken too long.
    pub(crate) fn is_timeout(&self) -> bool {
        matches!(self, Self::Timeout | Self::Idle | Self::ClientTooSlow | Self::ClientSilent)
    }

    /// Returns the status of the response; `None` if the client is gone.
    pub(crate) fn status(&self) -> Option<StatusCode> {
        Some(match self {
            Self::Malformed(_) | Self::NoModel(_) => StatusCode::BAD_REQUEST,
            Self::NotJson => StatusCode::UNSUPPORTED_MEDIA_TYPE,
            Self::HeadTooLarge => StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
            Self::ClientTooSlow | Self::ClientSilent => StatusCode::REQUEST_TIMEOUT,
            Self::Method => StatusCode::METHOD_NOT_ALLOWED,
            Self::TransferCoding => StatusCode::NOT_IMPLEMENTED,
            Self::Version => StatusCode::HTTP_VERSION_NOT_SUPPORTED,
            Self::Misdirected => StatusCode::MISDIRECTED_REQUEST,
            Self::CertificateRevoked => StatusCode::FORBIDDEN,
            Self::Loop => StatusCode::LOOP_DETECTED,
            Self::NoRoute => StatusCode::NOT_FOUND,
            Self::Unauthenticated => StatusCode::UNAUTHORIZED,
            Self::AddressDenied | Self::CsrfDenied | Self::Forbidden => StatusCode::FORBIDDEN,
            Self::InvalidListener | Self::InvalidRule | Self::InvalidBackend | Self::InvalidPolicy => {
                StatusCode::INTERNAL_SERVER_ERROR
            }
            Self::SessionTooLarge | Self::AuthRequest(_) => StatusCode::INTERNAL_SERVER_ERROR,
            Self::BodyTooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Self::RateLimited(status) | Self::ConcurrencyLimited(status) => *status,
            Self::InvalidLimit => StatusCode::INTERNAL_SERVER_ERROR,
            Self::BufferFull | Self::ProviderUnavailable | Self::LimitService | Self::Picker(_) => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            // BackendTrafficPolicySpec.retryConstraint: "After the retry budget has been exceeded, additional retries to the
            // backend MUST return a 503 response to the client."
            Self::NoEndpoint | Self::RetryBudget | Self::Authorization(_) => StatusCode::SERVICE_UNAVAILABLE,
            Self::Overload | Self::StreamRefused | Self::ConnectionLimit | Self::BackendLimit => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            Self::Connect(_) | Self::Tls(_) | Self::Reset(_) | Self::InternalRedirect(_) => {
                StatusCode::BAD_GATEWAY
            }
            Self::Stale(_) | Self::Unprocessed(_) | Self::Upstream(_) | Self::Unreadable(_) => {
                StatusCode::BAD_GATEWAY
            }
            Self::Timeout | Self::Idle => StatusCode::GATEWAY_TIMEOUT,
            Self::ClientGone => return None,
        })
    }

    /// Returns the status for gRPC clients: that of gRPC's "HTTP to gRPC Status Code Mapping", unless there is a more
    /// precise one.
    pub(crate) fn grpc_status(&self) -> u8 {
        let code = match self {
            Self::Unauthenticated | Self::CertificateRevoked => Code::Unauthenticated,
            Self::AddressDenied | Self::CsrfDenied | Self::Forbidden => Code::PermissionDenied,
            Self::ClientGone => Code::Cancelled,
            Self::ClientTooSlow | Self::ClientSilent | Self::Timeout | Self::Idle => Code::DeadlineExceeded,
            Self::HeadTooLarge | Self::BodyTooLarge => Code::ResourceExhausted,
            Self::RateLimited(_) | Self::ConcurrencyLimited(_) => Code::ResourceExhausted,
            Self::NoRoute | Self::Method | Self::TransferCoding | Self::Version => Code::Unimplemented,
            Self::NoModel(_) | Self::NotJson => Code::InvalidArgument,
            // Not one of those that clients retry.
            Self::Malformed(_) | Self::Loop | Self::InvalidListener | Self::InvalidRule => Code::Internal,
            Self::InvalidPolicy | Self::InvalidLimit | Self::SessionTooLarge => Code::Internal,
            // GRPCRouteRule.backendRefs: "`UNAVAILABLE` statuses MUST be returned for requests that would have
            // otherwise been routed to an invalid backend."
            Self::InvalidBackend | Self::NoEndpoint | Self::Misdirected | Self::RetryBudget => {
                Code::Unavailable
            }
            Self::Overload
            | Self::StreamRefused
            | Self::ConnectionLimit
            | Self::Authorization(_)
            | Self::AuthRequest(_) => Code::Unavailable,
            Self::BufferFull | Self::BackendLimit | Self::ProviderUnavailable | Self::LimitService => {
                Code::Unavailable
            }
            Self::Connect(_) | Self::Tls(_) | Self::InternalRedirect(_) | Self::Picker(_) => {
                Code::Unavailable
            }
            Self::Stale(_) | Self::Unprocessed(_) | Self::Upstream(_) | Self::Unreadable(_) => {
                Code::Unavailable
            }
            // "gRPC over HTTP2", section "Errors".
            Self::Reset(Reason::CANCEL) => Code::Cancelled,
            Self::Reset(Reason::ENHANCE_YOUR_CALM) => Code::ResourceExhausted,
            Self::Reset(Reason::INADEQUATE_SECURITY) => Code::PermissionDenied,
            Self::Reset(_) => Code::Internal,
        };
        code as u8
    }

    /// Returns the reason for the access log and metrics.
    pub(crate) fn reason(&self) -> &'static str {
        match self {
            Self::Malformed(_) => "malformed_request",
            Self::HeadTooLarge => "head_too_large",
            Self::ClientTooSlow => "client_too_slow",
            Self::ClientSilent => "client_silent",
            Self::Method => "method_not_served",
            Self::TransferCoding => "coding_not_served",
            Self::Version => "version_not_served",
            Self::Overload => "overload",
            Self::Misdirected => "misdirected",
            Self::CertificateRevoked => "certificate_revoked",
            Self::Loop => "loop",
            Self::NoRoute => "no_route",
            Self::BodyTooLarge => "body_too_large",
            Self::NoModel(_) | Self::NotJson => "no_model",
            Self::Picker(_) => "picker_failed",
            Self::BufferFull => "buffer_full",
            Self::Authorization(_) | Self::AuthRequest(_) => "auth_failed",
            Self::AddressDenied => "address_denied",
            Self::CsrfDenied => "csrf_denied",
            Self::Unauthenticated => "unauthenticated",
            Self::ProviderUnavailable => "provider_unavailable",
            Self::Forbidden => "forbidden",
            Self::InvalidPolicy | Self::InvalidLimit => "invalid_policy",
            Self::RateLimited(_) => "rate_limited",
            Self::ConcurrencyLimited(_) => "concurrency_limited",
            Self::LimitService => "rate_limit_failed",
            Self::SessionTooLarge => "session_too_large",
            Self::InvalidListener => "listener_not_served",
            Self::InvalidRule | Self::InvalidBackend => "rule_not_served",
            Self::NoEndpoint => "no_endpoint",
            Self::RetryBudget => "retry_budget",
            Self::ConnectionLimit => "connection_limit",
            Self::StreamRefused => "stream_refused",
            Self::BackendLimit => "backend_limit",
            Self::Connect(_) => "connect",
            Self::Tls(_) => "backend_tls",
            Self::Stale(_)
            | Self::Unprocessed(_)
            | Self::Upstream(_)
            | Self::Unreadable(_)
            | Self::Reset(_) => "upstream",
            Self::InternalRedirect(_) => "internal_redirect",
            Self::Timeout => "timeout",
            Self::Idle => "idle",
            Self::ClientGone => "client_gone",
        }
    }

    /// Returns the underlying error for whoever runs the gateway. Clients never see it.
    pub(crate) fn cause(&self) -> Option<&str> {
        match self {
            Self::Authorization(cause)
            | Self::AuthRequest(cause)
            | Self::Picker(cause)
            | Self::Connect(cause)
            | Self::Tls(cause)
            | Self::Stale(cause)
            | Self::Unprocessed(cause)
            | Self::Upstream(cause)
            | Self::Unreadable(cause) => Some(cause),
            Self::InternalRedirect(cause) => Some(cause),
            Self::Reset(reason) => Some(reason.description()),
            _ => None,
        }
    }

    /// Returns its message with the underlying error, for the log.
    pub(crate) fn with_cause(&self) -> String {
        self.cause().map_or_else(|| self.to_string(), |cause| format!("{self}: {cause}"))
    }

    /// Returns whether the connection has to close, because what follows on it may not be the next request.
    pub(crate) fn closes_connection(&self) -> bool {
        matches!(
            self,
            Self::Malformed(_)
                | Self::HeadTooLarge
                | Self::ClientTooSlow
                | Self::ClientSilent
                | Self::Method
                | Self::TransferCoding
                | Self::Version
                | Self::ClientGone
        )
    }
}

/// The message in the body of the response.
impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Malformed(what) | Self::NoModel(what) => what,
            Self::NotJson => "the request body has to be application/json in UTF-8, without a content coding",
            Self::Picker(_) => "the endpoint picker is unavailable",
            Self::HeadTooLarge => "the request line or headers are too large",
            Self::ClientTooSlow | Self::ClientSilent => "the request did not arrive in time",
            Self::Method => "the method is not supported",
            Self::TransferCoding => "the transfer coding is not supported",
            Self::Version => "the HTTP version is not supported",
            Self::Overload => "the gateway is overloaded",
            Self::RateLimited(_) => "there are too many requests",
            Self::ConcurrencyLimited(_) => "too many requests are in progress",
            Self::LimitService => "the rate limit service is unavailable",
            Self::InvalidLimit => "a rate limit policy is invalid",
            Self::Misdirected => "this host is not served on this connection",
            Self::CertificateRevoked => "the client certificate is no longer trusted",
            Self::Loop => "the request is looping through this gateway",
            Self::NoRoute => "no route for this request",
            Self::BodyTooLarge => "the request body is too large",
            Self::BufferFull => "the gateway has no buffer space for the request body",
            Self::Authorization(_) | Self::AuthRequest(_) => "the request could not be authorized",
            Self::AddressDenied | Self::Forbidden => "access is denied",
            Self::CsrfDenied => "requests from other origins are not allowed",
            Self::Unauthenticated => "authentication is required",
            Self::ProviderUnavailable => "the identity provider is not available",
            Self::InvalidPolicy => "the access policy for this request is not valid",
            Self::SessionTooLarge => "the session of this login is too large for cookies",
            Self::InvalidListener => "the listener for this request is not valid",
            Self::InvalidRule | Self::InvalidBackend => "the route for this request is not valid",
            Self::NoEndpoint => "no endpoint is ready",
            Self::RetryBudget => "the backend's retry budget is exhausted",
            Self::StreamRefused | Self::ConnectionLimit | Self::BackendLimit => {
                "too many requests are in progress"
            }
            Self::Connect(_) | Self::Tls(_) => "the backend cannot be reached",
            Self::Stale(_) | Self::Unprocessed(_) | Self::Upstream(_) | Self::Unreadable(_) => {
                "the backend sent an invalid response"
            }
            Self::InternalRedirect(_) => "the backend named a path that cannot be served",
            Self::Reset(_) => "the backend reset the request",
            Self::Timeout | Self::Idle => "the backend did not respond in time",
            Self::ClientGone => "the client has disconnected",
        })
    }
}

/// Alerts with which a server refuses a client in the handshake (RFC 8446 section 6.2).
const REFUSALS: [AlertDescription; 10] = [
    AlertDescription::AccessDenied,
    AlertDescription::BadCertificate,
    AlertDescription::CertificateExpired,
    AlertDescription::CertificateRequired,
    AlertDescription::CertificateRevoked,
    AlertDescription::CertificateUnknown,
    AlertDescription::DecryptError,
    AlertDescription::HandshakeFailure,
    AlertDescription::UnknownCA,
    AlertDescription::UnsupportedCertificate,
];

/// Returns whether an endpoint has refused the handshake after our part of it, so that it has read nothing of the request.
/// In TLS 1.3, that is how a client learns that its certificate, or the lack of one, is not accepted.
pub(crate) fn is_handshake_refused(cause: &io::Error) -> bool {
    // Compared as text, because that is all that h2 keeps of an error.
    let cause = cause.to_string();
    REFUSALS.iter().any(|alert| rustls::Error::AlertReceived(*alert).to_string() == cause)
}

/// Returns `fault`, and logs why translation has rejected a rule or a backendRef. The status of the route says that, too.
pub(crate) fn invalid(fault: Fault, cause: &postern_config::Fault) -> Fault {
    tracing::debug!(reason = cause.reason, message = cause.message, "rule or backendRef is invalid");
    fault
}
