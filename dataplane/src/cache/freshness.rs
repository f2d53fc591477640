//! Decides whether a response may be stored (RFC 9111 section 3), and for how long it may be used (section 4.2).

use std::time::{Duration, SystemTime};

use http::{HeaderMap, HeaderName, header};
use pingora::http::ResponseHeader;
use pingora::protocols::http::conditional_filter::resp_header_as_http_date;
use pingora_cache::cache_control::{CacheControl, InterpretCacheControl as _};
use pingora_cache::filters::calculate_expires_header_time;
use tokio::time::Instant;

use crate::telemetry::cache::Reason;

/// What the policy and the request mean for the response.
#[derive(Clone, Copy)]
pub(crate) struct Terms {
    /// In bytes.
    pub(crate) max_object: u64,
    pub(crate) default_ttl: Option<Duration>,
    pub(crate) max_ttl: Option<Duration>,
    /// Whether anything but cookies may have identified the client.
    pub(crate) is_identified: bool,
    pub(crate) has_cookies: bool,
    pub(crate) has_ignored_cookies: bool,
}

impl Terms {
    /// Returns whether the response is stored only if it says that it is for everyone.
    pub(crate) fn has_credentials(&self) -> bool {
        self.is_identified || self.has_cookies
    }
}

/// The ages up to which a response may be used.
#[derive(Clone, Copy)]
pub(crate) struct Freshness {
    received: Instant,
    /// Its age at that time.
    initial_age: Duration,
    fresh: Duration,
    while_revalidating: Duration,
    on_error: Duration,
    /// Whether the lifetime is `defaultTTL`.
    pub(super) is_default: bool,
}

/// Many servers add one `Cache-Control` to all responses, so it says nothing about an error. That may be caused by one client, or
/// by an old pod that lacks a new file.
const STORED_STATUSES: [u16; 9] = [200, 203, 204, 300, 301, 302, 307, 308, 410];
/// The age of a response whose `Age` cannot be read: the largest that RFC 9111 section 1.2.2 knows.
const UNKNOWN_AGE: Duration = Duration::from_secs(1 << 31);

impl Freshness {
    /// Judges a response that has just arrived for a request that was `sent` earlier. Fails if it may not be stored.
    pub(super) fn of(response: &ResponseHeader, terms: &Terms, sent: Instant) -> Result<Self, Reason> {
        let (headers, received, now) = (&response.headers, Instant::now(), SystemTime::now());
        let control = CacheControl::from_resp_headers(response)
            .unwrap_or_else(|| CacheControl { directives: Default::default(), allow_float_seconds: false });
        check(response, &control, terms)?;
        let date =
            resp_header_as_http_date(response, header::DATE).ok().flatten().map_or(now, SystemTime::from);
        let mut initial_age = stated_age(headers).map_or(Duration::ZERO, |age| age + (received - sent));
        let explicit = explicit_lifetime(response, &control, date);
        let lifetime = match explicit {
            // Express sends `public, max-age=0` with every file. A 304 for the next user would release the headers of this one,
            // and even the body if the tags of their files are equal.
            Some(Duration::ZERO) if terms.has_credentials() => return Err(Reason::Credentials),
            Some(lifetime) => {
                // `Date` has whole seconds, so a fraction is no sign of age.
                let apparent = now.duration_since(date).unwrap_or_default().as_secs();
                initial_age = initial_age.max(Duration::from_secs(apparent));
                lifetime
            }
            None => default_lifetime(response, terms).ok_or(Reason::NoLifetime)?,
        };
        let limit = terms.max_ttl.map_or(Duration::MAX, |max| initial_age.saturating_add(max));
        let fresh = lifetime.min(limit);
        let may_be_stale = !mentions(headers, header::CACHE_CONTROL, "no-cache");
        let with = |window: Option<Duration>| fresh + window.filter(|_| may_be_stale).unwrap_or_default();
        let while_revalidating = with(control.serve_stale_while_revalidate_duration()).min(limit);
        let on_error = with(control.serve_stale_if_error_duration());
        let has_validator = headers.contains_key(header::ETAG) || headers.contains_key(header::LAST_MODIFIED);
        let is_useless = !has_validator && initial_age >= while_revalidating.max(on_error);
        if is_useless {
            return Err(Reason::NoLifetime);
        }
        Ok(Self {
            received,
            initial_age,
            fresh,
            while_revalidating,
            on_error,
            is_default: explicit.is_none(),
        })
    }

    /// Returns that of a response which serves only the request that has fetched it.
    pub(super) fn none() -> Self {
        let zero = Duration::ZERO;
        Self {
            received: Instant::now(),
            initial_age: zero,
            fresh: zero,
            while_revalidating: zero,
            on_error: zero,
            is_default: false,
        }
    }

    /// Returns the present age.
    pub(crate) fn age(&self) -> Duration {
        self.initial_age + self.received.elapsed()
    }

    /// Returns whether a response of this age needs no revalidation.
    pub(crate) fn is_fresh(&self, age: Duration) -> bool {
        age < self.fresh
    }

    /// Returns whether a response of this age may be sent at once: it is fresh, or within `stale-while-revalidate`.
    pub(crate) fn is_usable(&self, age: Duration) -> bool {
        age < self.while_revalidating
    }

    /// Returns whether it may replace an error at present.
    pub(crate) fn covers_errors(&self) -> bool {
        self.age() < self.on_error
    }
}

/// Fails if something other than its lifetime keeps a response from being stored.
fn check(response: &ResponseHeader, control: &CacheControl, terms: &Terms) -> Result<(), Reason> {
    let (status, headers) = (response.status, &response.headers);
    Err(if let Some(reason) = ban(headers) {
        reason
    } else if headers.contains_key(header::SET_COOKIE) {
        Reason::SetCookie
    } else if !STORED_STATUSES.contains(&status.as_u16()) {
        Reason::Status
    } else if terms.has_credentials() && !(is_for_all(control) && status.is_success()) {
        // A redirect may lead to the login, because these credentials are not valid.
        Reason::Credentials
    } else if ["text/event-stream", "multipart/x-mixed-replace"]
        .iter()
        .any(|stream| mentions(headers, header::CONTENT_TYPE, stream))
    {
        Reason::Stream
    } else {
        return Ok(());
    })
}

/// Returns why the headers of a response forbid storing it, if they do.
pub(crate) fn ban(headers: &HeaderMap) -> Option<Reason> {
    // The parser skips what follows a missing comma, and `private="name"` overwrites `private`. Neither may lift a ban.
    if mentions(headers, header::CACHE_CONTROL, "no-store") || bans_gateways(headers) {
        return Some(Reason::NoStore);
    }
    mentions(headers, header::CACHE_CONTROL, "private").then_some(Reason::Private)
}

/// Returns whether a header for CDNs or nginx forbids reuse. The lifetime in `Cache-Control` is then meant for the browser.
fn bans_gateways(headers: &HeaderMap) -> bool {
    let bans = |name: &'static str| {
        ["max-age=0", "no-cache", "no-store", "private"]
            .iter()
            .any(|word| mentions(headers, HeaderName::from_static(name), word))
    };
    bans("cdn-cache-control")
        || bans("surrogate-control")
        || headers.get_all("x-accel-expires").iter().any(|seconds| seconds == "0")
        // Its body is not the resource, and each request has to ask whether it may have that.
        || headers.contains_key("x-accel-redirect")
}

/// RFC 9111 section 3.5 also accepts `must-revalidate`, but applications send that with personal responses.
fn is_for_all(control: &CacheControl) -> bool {
    control.public() || matches!(control.s_maxage(), Ok(Some(_)))
}

fn mentions(headers: &HeaderMap, name: HeaderName, word: &str) -> bool {
    occurrences(headers, name, word) > 0
}

fn occurrences(headers: &HeaderMap, name: HeaderName, word: &str) -> usize {
    let parts = headers.get_all(name).into_iter().flat_map(|line| line.as_bytes().windows(word.len()));
    parts.filter(|part| part.eq_ignore_ascii_case(word.as_bytes())).count()
}

/// Returns the lifetime that the backend states. One that cannot be read is zero.
fn explicit_lifetime(
    response: &ResponseHeader,
    control: &CacheControl,
    date: SystemTime,
) -> Option<Duration> {
    let count = |word: &str| occurrences(&response.headers, header::CACHE_CONTROL, word);
    let lifetimes = count("s-maxage").max(count("max-age"));
    // The parser takes the last of two lifetimes, which RFC 9111 section 4.2.1 does not permit.
    if count("no-cache") > 0 || lifetimes > 1 {
        return Some(Duration::ZERO);
    }
    if lifetimes == 1 {
        return Some(control.fresh_duration().unwrap_or_default());
    }
    let until_expiry = || calculate_expires_header_time(response)?.duration_since(date).ok();
    response.headers.contains_key(header::EXPIRES).then(|| until_expiry().unwrap_or_default())
}

fn default_lifetime(response: &ResponseHeader, terms: &Terms) -> Option<Duration> {
    let applies = !terms.has_credentials()
        && !matches!(response.status.as_u16(), 302 | 307)
        && !mentions(&response.headers, header::PRAGMA, "no-cache");
    terms.default_ttl.filter(|lifetime| applies && !lifetime.is_zero())
}

fn stated_age(headers: &HeaderMap) -> Option<Duration> {
    let mut lines = headers.get_all(header::AGE).iter();
    let seconds = lines.next()?.to_str().ok().and_then(|text| text.parse::<u32>().ok());
    Some(
        seconds.filter(|_| lines.next().is_none()).map_or(UNKNOWN_AGE, |age| Duration::from_secs(age.into())),
    )
}
