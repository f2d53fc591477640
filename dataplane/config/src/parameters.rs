//! The values that settings of data planes may have. Translation refuses others, with which a data plane would not start.

use std::ops::RangeInclusive;

/// Concurrent streams of an HTTP/2 client connection.
pub const STREAMS_PER_CONNECTION: RangeInclusive<i64> = 1..=10_000;
/// The size of a request head, in bytes.
pub const HEAD_BYTES: RangeInclusive<i64> = 1024..=1024 * 1024;
/// Open connections to all backends together.
pub const BACKEND_CONNECTIONS: RangeInclusive<i64> = 1..=1_048_576;
/// External hostnames that are resolved at the same time.
pub const LOOKUPS: RangeInclusive<i64> = 1..=4096;
/// Mirrored requests that one worker has under way.
pub const MIRRORS: RangeInclusive<i64> = 1..=65_536;
/// Active health checks that are under way at the same time.
pub const HEALTH_CHECKS: RangeInclusive<i64> = 1..=65_536;
/// The memory for request bodies, compression or the cache, in bytes. Less would be a mistyped unit, such as 32m for 32Mi.
pub const BUFFERED_BYTES: RangeInclusive<i64> = 1024..=1 << 40;
/// The largest request body that is spooled to a file for an Ingress, in bytes. All such files together have at most twice as much.
pub const MAX_SPOOLED_BODY: u64 = 8 * 1024 * 1024 * 1024;
/// The default of `dataPlane.drainSeconds` where clients are refused during a drain, because the next pod has to wait for its end.
pub const SHORT_DRAIN: i32 = 10;

/// Headers that decide what a message is, where it goes or who has sent it.
const RESERVED_HEADERS: [&str; 19] = [
    "authorization",
    "client-cert",
    "client-cert-chain",
    "connection",
    "cookie",
    "expect",
    "forwarded",
    "host",
    "keep-alive",
    "location",
    "proxy-authorization",
    "proxy-connection",
    "set-cookie",
    "te",
    "traceparent",
    "trailer",
    "transfer-encoding",
    "upgrade",
    "via",
];

/// Returns whether a text is the name of a header that a request ID can be written to without changing what a message means.
pub fn can_carry_request_id(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    http::HeaderName::try_from(&name).is_ok()
        && !RESERVED_HEADERS.contains(&&*name)
        && !["content-", "x-forwarded-"].iter().any(|prefix| name.starts_with(prefix))
}
