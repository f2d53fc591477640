//! Decides whether a response may be stored (RFC 9111 section 3), and for how long it may be used (section 4.2).

use std::time::{Duration, SystemTime};

use http::{HeaderMap, HeaderName, StatusCode, header};
use pingora::http::ResponseHeader;
use pingora::protocols::http::conditional_filter::resp_header_as_http_date;
use pingora_cache::cache_control::{CacheControl, DirectiveKey, InterpretCacheControl as _};
use pingora_cache::filters::calculate_expires_header_time;
use postern_config::ResponseCache;
use tokio::time::Instant;

use crate::telemetry::cache::Reason;

/// What the policy and the request mean for the response.
#[derive(Clone, Copy)]
pub(crate) struct Terms {
    pub(crate) settings: ResponseCache,
    pub(crate) has_credentials: bool,
    pub(crate) has_cookies: bool,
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
}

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
        let fresh = match explicit_lifetime(response, &control, date) {
            Some(lifetime) => {
                // `Date` has whole seconds, so a fraction is no sign of age.
                let apparent = now.duration_since(date).unwrap_or_default().as_secs();
                initial_age = initial_age.max(Duration::from_secs(apparent));
                lifetime
            }
            None => default_lifetime(response, terms).ok_or(Reason::NoLifetime)?,
        };
        let may_be_stale = !mentions(headers, header::CACHE_CONTROL, "no-cache");
        let with = |window: Option<Duration>| fresh + window.filter(|_| may_be_stale).unwrap_or_default();
        let while_revalidating = with(control.serve_stale_while_revalidate_duration());
        let on_error = with(control.serve_stale_if_error_duration());
        let has_validator = headers.contains_key(header::ETAG) || headers.contains_key(header::LAST_MODIFIED);
        let is_useless = !has_validator && initial_age >= while_revalidating.max(on_error);
        // Applications mark personal pages with `no-cache`, and their validators are often the same for all users.
        let may_be_personal = terms.has_cookies && fresh.is_zero() && !is_for_all(&control);
        if is_useless || may_be_personal {
            return Err(Reason::NoLifetime);
        }
        Ok(Self { received, initial_age, fresh, while_revalidating, on_error })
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
    let is_unknown =
        control.has_directive(&DirectiveKey::MustUnderstand) && status.canonical_reason().is_none();
    // The parser skips what follows a missing comma, and `private="name"` overwrites `private`. Neither may lift a ban.
    Err(if mentions(headers, header::CACHE_CONTROL, "no-store") || bans_gateways(headers) {
        Reason::NoStore
    } else if mentions(headers, header::CACHE_CONTROL, "private") {
        Reason::Private
    } else if headers.contains_key(header::SET_COOKIE) {
        Reason::SetCookie
    } else if terms.has_credentials && !is_for_all(control) {
        Reason::Credentials
    } else if is_about_request(status) || is_unknown {
        Reason::Status
    } else if ["text/event-stream", "multipart/x-mixed-replace"]
        .iter()
        .any(|stream| mentions(headers, header::CONTENT_TYPE, stream))
    {
        Reason::Stream
    } else {
        return Ok(());
    })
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
}

/// RFC 9111 section 3.5 also accepts `must-revalidate` and `s-maxage=0`, but applications send those with personal responses.
fn is_for_all(control: &CacheControl) -> bool {
    control.public() || matches!(control.s_maxage(), Ok(Some(1..)))
}

/// Returns whether a status describes one request or its client, and not the resource.
fn is_about_request(status: StatusCode) -> bool {
    matches!(status.as_u16(), ..200 | 206 | 226 | 304 | 401 | 407 | 408 | 411..=413 | 416 | 417 | 421 | 425..=431 | 511)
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
    let applies = !terms.has_credentials
        && !terms.has_cookies
        && matches!(response.status.as_u16(), 200 | 203 | 204 | 300 | 301 | 308 | 404 | 410)
        && !mentions(&response.headers, header::PRAGMA, "no-cache");
    terms.settings.default_ttl.filter(|lifetime| applies && !lifetime.is_zero())
}

fn stated_age(headers: &HeaderMap) -> Option<Duration> {
    let mut lines = headers.get_all(header::AGE).iter();
    let seconds = lines.next()?.to_str().ok().and_then(|text| text.parse::<u32>().ok());
    Some(
        seconds.filter(|_| lines.next().is_none()).map_or(UNKNOWN_AGE, |age| Duration::from_secs(age.into())),
    )
}
