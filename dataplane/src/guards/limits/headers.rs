//! The headers `RateLimit` and `RateLimit-Policy` of draft-ietf-httpapi-ratelimit-headers, and `Retry-After`.

use std::time::Duration;

use http::header::RETRY_AFTER;
use http::{HeaderName, HeaderValue};
use postern_config::Quota;

use super::policy::CompiledLimit;

const RATE_LIMIT: HeaderName = HeaderName::from_static("ratelimit");
const RATE_LIMIT_POLICY: HeaderName = HeaderName::from_static("ratelimit-policy");

/// What a client is told about one limit.
pub(super) struct Standing<'t> {
    pub(super) limit: &'t CompiledLimit,
    /// Replaces [`CompiledLimit::described`] if a service has numbers of its own.
    pub(super) described: Option<HeaderValue>,
    /// The number of requests that are left, if it is known.
    pub(super) remaining: Option<u32>,
    /// The time until all of the quota is back, or after a refusal until the next request is admitted.
    pub(super) reset: Option<Duration>,
}

/// Returns the item of `RateLimit-Policy` for a quota; `None` if the name would need escapes.
pub(super) fn describe(name: &str, quota: Quota) -> Option<HeaderValue> {
    let item = match quota {
        Quota::Rate { requests, per, .. } => {
            // A window has whole seconds, so the rate of any other period is converted.
            let window = seconds(per).max(1);
            let requests = u128::from(requests) * u128::from(window) * 1000 / per.as_millis().max(1);
            format!("\"{name}\";q={requests};w={window}")
        }
        Quota::Concurrent(requests) => format!("\"{name}\";q={requests};qu=\"concurrent-requests\""),
    };
    let is_plain = name.bytes().all(|it| it.is_ascii_graphic() && it != b'"' && it != b'\\');
    HeaderValue::try_from(item).ok().filter(|_| is_plain)
}

/// Returns the headers for limits that have admitted a request. Of limits with the same name, the one with the least left is named.
pub(super) fn of_admission<'s>(
    all: impl Iterator<Item = &'s Standing<'s>> + Clone,
) -> Vec<(HeaderName, HeaderValue)> {
    let mut headers = Vec::new();
    for (at, standing) in all.clone().enumerate() {
        let rank = |at, it: &Standing<'_>| (it.remaining.unwrap_or(u32::MAX), at);
        let is_stricter = |(other_at, other): (usize, &Standing<'_>)| {
            rank(other_at, other) < rank(at, standing) && other.limit.name == standing.limit.name
        };
        if !all.clone().enumerate().any(is_stricter) {
            standing.add_to(&mut headers);
        }
    }
    headers
}

/// Returns the headers for the limit that has refused a request.
pub(super) fn of_refusal(standing: &Standing<'_>) -> Vec<(HeaderName, HeaderValue)> {
    let mut headers = vec![(RETRY_AFTER, standing.reset.map_or(0, seconds).max(1).into())];
    standing.add_to(&mut headers);
    headers
}

impl Standing<'_> {
    /// Adds its items.
    fn add_to(&self, headers: &mut Vec<(HeaderName, HeaderValue)>) {
        let item = self.remaining.and_then(|remaining| {
            let mut item = Vec::with_capacity(self.limit.name.len() + 40);
            for part in ["\"", &self.limit.name, "\";r=", itoa::Buffer::new().format(remaining)] {
                item.extend_from_slice(part.as_bytes());
            }
            if let Some(reset) = self.reset {
                item.extend_from_slice(b";t=");
                item.extend_from_slice(itoa::Buffer::new().format(seconds(reset)).as_bytes());
            }
            HeaderValue::try_from(item).ok()
        });
        add(headers, RATE_LIMIT_POLICY, self.described.as_ref().unwrap_or(&self.limit.described).clone());
        if let Some(item) = item {
            add(headers, RATE_LIMIT, item);
        }
    }
}

/// Adds an item to a list. It stays on one line, since many clients read only the first.
fn add(headers: &mut Vec<(HeaderName, HeaderValue)>, name: HeaderName, item: HeaderValue) {
    match headers.iter_mut().find(|(known, _)| *known == name) {
        Some((_, list)) => {
            *list =
                HeaderValue::try_from([list.as_bytes(), item.as_bytes()].join(&b", "[..])).unwrap_or(item);
        }
        None => headers.push((name, item)),
    }
}

/// Rounds up, so that a client that waits this long is not too early.
fn seconds(duration: Duration) -> u64 {
    duration.as_secs().saturating_add((duration.subsec_nanos() > 0).into())
}
