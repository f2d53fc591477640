//! Reads, checks and writes HTTP messages. It knows nothing of routes and backends.
//!
//! [`http1`], [`http2`] and [`http3`] have what is specific to a version, and the other files hold for all. Besides it, only `cache`
//! names the crate `pingora`: the types of it that other modules need are re-exported here and in [`http2`].

pub(crate) mod arrival;
pub(crate) mod attributes;
pub(crate) mod body;
pub(crate) mod client_address;
pub(crate) mod deadlines;
pub(crate) mod downstream;
pub(crate) mod fault;
mod forwarded;
pub(crate) mod forwarding;
pub(crate) mod headers;
pub(crate) mod http1;
pub(crate) mod http2;
pub(crate) mod http3;
pub(crate) mod identity;
pub(crate) mod local_reply;
pub(crate) mod max_forwards;
pub(crate) mod model_request;
pub(crate) mod raw_target;
pub(crate) mod refused;
pub(crate) mod request_id;
pub(crate) mod sanitize;
pub(crate) mod target;
pub(crate) mod transform;
pub(crate) mod upgrade;
pub(crate) mod via;

pub(crate) use pingora::http::RequestHeader;

/// Returns whether a status is that of an interim response, after which another one follows.
pub(crate) fn is_interim(status: http::StatusCode) -> bool {
    status.is_informational() && status != http::StatusCode::SWITCHING_PROTOCOLS
}
