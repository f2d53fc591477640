//! Which responses and faults count for an endpoint, and which against it.

use std::time::{Duration, Instant};

use http::StatusCode;

use crate::codec::fault::Fault;

/// What one request or connection says about the health of its endpoint.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Outcome {
    /// The endpoint has served it.
    Success,
    /// The endpoint has begun to serve it, and a success or a failure follows later.
    Begun,
    /// The endpoint has reported an error of its own, broken off, or not responded in time.
    Failure,
    /// A success or a failure of a request whose session has decided the endpoint. Its client could aim bad requests there, so this
    /// only decides whether sessions leave an endpoint that other requests have ejected.
    InSession { has_failed: bool },
    /// The endpoint has refused the connection, or not accepted it in time.
    NoConnection,
    /// The request has ended while there was no connection yet, which may or may not be the fault of the endpoint.
    AbandonedConnect,
    /// Nothing: the client or the gateway was at fault, or the failure is recorded elsewhere.
    Inconclusive,
}

/// A forwarded connection that lasts this long has served its purpose, also if the endpoint has sent nothing.
const SHORT_CONNECTION: Duration = Duration::from_secs(1);

impl Outcome {
    /// Returns what the outcome counts as. `is_pinned` says whether the client's session has decided the endpoint.
    #[inline]
    pub(crate) fn pinned_if(self, is_pinned: bool) -> Self {
        match self {
            _ if !is_pinned => self,
            Self::Success | Self::Failure => Self::InSession { has_failed: self == Self::Failure },
            Self::Begun => Self::Inconclusive,
            _ => self,
        }
    }

    /// Judges a forwarded connection that has just ended, by the bytes that the endpoint has sent since it was `connected`, and by
    /// whether it has reset the connection.
    ///
    /// Who has closed it makes no difference: clients that close at once do so with all endpoints alike.
    pub(crate) fn of_connection(bytes: u64, connected: Instant, is_reset: bool) -> Self {
        if bytes == 0 && (is_reset || connected.elapsed() < SHORT_CONNECTION) {
            Self::Failure
        } else {
            Self::Success
        }
    }

    /// Judges a response by its status, and by its gRPC status if it has one.
    #[inline]
    pub(crate) fn of_response(status: StatusCode, grpc_status: Option<u8>) -> Self {
        // 501 and 505 say that the request is not supported.
        let is_server_error = matches!(status.as_u16(), 500 | 502..=504 | 506..=599);
        // UNKNOWN, DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE and DATA_LOSS, which correspond to the same statuses of HTTP.
        let is_grpc_error = matches!(grpc_status, Some(2 | 4 | 13..=15));
        if is_server_error || is_grpc_error { Self::Failure } else { Self::Success }
    }

    /// Judges a fault before the response head. `is_connected` says whether there was a connection for the request.
    ///
    /// Failed connection attempts are inconclusive here, because [`crate::backend::record_failure`] has recorded them.
    pub(crate) fn of_fault(fault: &Fault, is_connected: bool) -> Self {
        match fault {
            Fault::Timeout | Fault::Idle if !is_connected => Self::NoConnection,
            Fault::ClientGone if !is_connected => Self::AbandonedConnect,
            Fault::Timeout | Fault::Idle | Fault::Reset(_) => Self::Failure,
            Fault::Stale(_) | Fault::Unprocessed(_) | Fault::Upstream(_) => Self::Failure,
            _ => Self::Inconclusive,
        }
    }
}
