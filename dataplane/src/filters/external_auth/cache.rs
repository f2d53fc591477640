//! Reuses the responses of authorization services.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use aws_lc_rs::digest::{Context, SHA256};
use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Method, header};
use postern_config::AuthCache;
use quick_cache::Weighter;
use quick_cache::sync::Cache;

use super::{FilteredRequest, grpc_service};
use crate::codec::attributes::Attributes;
use crate::codec::headers::identifies_client;
use crate::codec::target;
use crate::filters::callout::{Callout, CalloutResponse};

/// The bytes for the responses of all services. A response that is evicted only costs another request.
const MAX_CACHED_BYTES: u64 = 8 << 20;

static RESPONSES: LazyLock<Cache<[u8; 32], Arc<Entry>, Size>> =
    LazyLock::new(|| Cache::with_weighter(8192, MAX_CACHED_BYTES, Size));

/// The clients that policies have authenticated, in the extensions of a request. Their credentials may be gone from its head.
#[derive(Clone)]
pub(crate) struct VerifiedClients(pub(crate) Vec<String>);

/// The part of the cache that belongs to one version of one policy.
#[derive(Debug)]
pub(super) struct Partition(u64);

/// A key that is being built.
pub(super) struct Key(Context);

/// The setting `authRequest.cache`.
#[derive(Debug)]
pub(super) struct ResponseCache {
    partition: Partition,
    settings: AuthCache,
}

/// Which responses are reused, and for how long at most.
pub(super) enum Lifetimes<'c> {
    OfStatuses(&'c AuthCache),
    OfAdmissions(Duration),
}

/// The place of the response for one request.
pub(super) struct Slot<'c> {
    lifetimes: Lifetimes<'c>,
    key: [u8; 32],
}

/// A response that can be reused.
pub(super) struct Entry {
    response: CalloutResponse,
    until: Instant,
}

#[derive(Clone)]
struct Size;

impl Weighter<[u8; 32], Arc<Entry>> for Size {
    fn weight(&self, _: &[u8; 32], entry: &Arc<Entry>) -> u64 {
        let CalloutResponse { headers, body, trailers, .. } = &entry.response;
        let lines = headers.iter().chain(trailers.iter().flatten());
        let lines = lines.map(|(name, value)| name.as_str().len() + value.len() + 128);
        (384 + body.len() + lines.sum::<usize>()) as u64
    }
}

impl Partition {
    pub(super) fn new() -> Self {
        static NEXT: AtomicU64 = AtomicU64::new(0);
        Self(NEXT.fetch_add(1, Relaxed))
    }

    /// Starts a key with the parts that no setting can remove: the policy, the host and the verified identities.
    pub(super) fn key(&self, request: &FilteredRequest<'_>) -> Key {
        let mut key = Key(Context::new(&SHA256));
        key.add(&self.0.to_le_bytes());
        key.add(target::authority(request.head).as_bytes());
        let certificate = request.identity().and_then(|identity| identity.certificate.as_ref());
        key.add(certificate.map_or("", |certificate| certificate.sha256.as_str()).as_bytes());
        let clients = request.extensions.get::<VerifiedClients>().map_or(&[][..], |all| all.0.as_slice());
        key.add(&clients.len().to_le_bytes());
        clients.iter().for_each(|client| key.add(client.as_bytes()));
        key
    }
}

impl Key {
    pub(super) fn add(&mut self, part: &[u8]) {
        self.0.update(&part.len().to_le_bytes());
        self.0.update(part);
    }

    pub(super) fn into_slot(self, lifetimes: Lifetimes<'_>) -> Option<Slot<'_>> {
        Some(Slot { lifetimes, key: self.0.finish().as_ref().try_into().ok()? })
    }
}

impl ResponseCache {
    pub(super) fn new(settings: &AuthCache) -> Self {
        Self { partition: Partition::new(), settings: settings.clone() }
    }

    /// Returns the place for the response to `callout`; `None` if that is never cached. The usual credentials are always part of
    /// the key, so that a careless one does not share a login.
    pub(super) fn slot(
        &self,
        request: &FilteredRequest<'_>,
        attributes: Attributes<'_>,
        callout: &Callout,
    ) -> Option<Slot<'_>> {
        if !matches!(callout.head.method, Method::GET | Method::HEAD) {
            return None;
        }
        let mut key = self.partition.key(request);
        key.add(&attributes.expand(&self.settings.key)?);
        let is_personal = |name: &HeaderName| name == header::COOKIE || identifies_client(name);
        let mut personal = Vec::from_iter(callout.head.headers.iter().filter(|(name, _)| is_personal(name)));
        personal.sort_by(|(left, _), (right, _)| left.as_str().cmp(right.as_str()));
        for (name, value) in personal {
            key.add(name.as_str().as_bytes());
            key.add(value.as_bytes());
        }
        key.into_slot(Lifetimes::OfStatuses(&self.settings))
    }
}

impl Slot<'_> {
    pub(super) fn get(&self) -> Option<CalloutResponse> {
        RESPONSES
            .get(&self.key)
            .filter(|entry| entry.until > Instant::now())
            .map(|entry| entry.response.clone())
    }

    /// Returns the entry for a response, unless it forbids that. Only a gRPC service has its decision in the body.
    pub(super) fn entry(&self, response: &CalloutResponse, is_grpc: bool) -> Option<Entry> {
        if is_grpc && grpc_service::sets_cookies(response) {
            return None;
        }
        let until = Instant::now().checked_add(self.lifetime(response)?)?;
        let response = CalloutResponse {
            status: response.status,
            headers: copy(&response.headers)?,
            body: if is_grpc { Bytes::copy_from_slice(&response.body) } else { Bytes::new() },
            trailers: response.trailers.as_ref().and_then(copy),
        };
        Some(Entry { response, until })
    }

    pub(super) fn store(&self, entry: Entry, is_admission: bool) {
        if is_admission || matches!(self.lifetimes, Lifetimes::OfStatuses(_)) {
            RESPONSES.insert(self.key, Arc::new(entry));
        }
    }

    /// Returns how long a response may be reused, if at all.
    fn lifetime(&self, CalloutResponse { status, headers, .. }: &CalloutResponse) -> Option<Duration> {
        let mut time = match self.lifetimes {
            Lifetimes::OfAdmissions(time) => time,
            Lifetimes::OfStatuses(settings) => {
                let (_, milliseconds) =
                    settings.lifetimes.iter().find(|(range, _)| range.contains(status.as_u16()))?;
                Duration::from_millis(*milliseconds)
            }
        };
        for directive in items(headers, header::CACHE_CONTROL) {
            match directive.split_once('=').unwrap_or((directive.as_str(), "")) {
                ("no-cache" | "no-store" | "private", _) => return None,
                ("max-age" | "s-maxage", seconds) => {
                    time = time.min(Duration::from_secs(seconds.parse().ok()?))
                }
                _ => {}
            }
        }
        let is_in_key = |name: &String| match self.lifetimes {
            Lifetimes::OfAdmissions(_) => name != "*",
            Lifetimes::OfStatuses(_) => {
                ["accept-encoding", "authorization", "cookie"].contains(&name.as_str())
            }
        };
        let is_special =
            ["set-cookie", "expires", "x-accel-expires"].iter().any(|name| headers.contains_key(*name));
        (!is_special && items(headers, header::VARY).iter().all(is_in_key)).then_some(time)
    }
}

/// Copies headers, whose values would otherwise keep the buffer of their connection alive.
fn copy(headers: &HeaderMap) -> Option<HeaderMap> {
    headers
        .iter()
        .map(|(name, value)| Some((name.clone(), HeaderValue::from_bytes(value.as_bytes()).ok()?)))
        .collect()
}

/// Returns the items of a list header, in lower case.
fn items(headers: &HeaderMap, name: HeaderName) -> Vec<String> {
    let items =
        headers.get_all(name).into_iter().flat_map(|line| line.as_bytes().split(|byte| *byte == b','));
    items.map(|item| String::from_utf8_lossy(item.trim_ascii()).to_ascii_lowercase()).collect()
}
