//! Session persistence (GEP-1619): a client stays on the endpoint that it was sent to first, for as long as the endpoint is
//! there.
//!
//! It applies after a backend was chosen by weight, so a token has an endpoint for each backend of the rule. With `stickyBackend`
//! of a TrafficPolicy, the newest of them decides the backend, too.

mod cookie;
mod token;

use std::cmp::Reverse;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::SystemTime;

use http::{HeaderMap, HeaderName, HeaderValue, header};
use postern_config::{
    BackendChoice, BackendKey, CookieAttributes, CookieSites, Digest, Scheme, SessionPersistence,
    SessionToken,
};

pub(crate) use self::token::SessionKeys;
use self::token::{MAX_PINS, OpenedToken, Pin};
use crate::backend::Backend;

/// The session persistence of a backend or of a reference to it.
#[derive(Debug)]
pub(crate) struct Persistence {
    settings: SessionPersistence,
    /// See [`Pin::backend`].
    backend: [u8; 4],
    /// The header of requests that has the token, alone or among cookies.
    header: HeaderName,
    /// Seconds from the start of a session to its end.
    timeout: Option<u32>,
}

/// The session of the client that sent a request.
#[derive(Clone)]
pub(crate) struct Session {
    persistence: Arc<Persistence>,
    keys: Arc<SessionKeys>,
    scheme: Scheme,
    /// What the client holds, the newest first, and whether the token that says so needs to be replaced.
    pins: Vec<(Pin, bool)>,
    /// The one that decides; `None` if a session begins.
    held: Option<(Pin, bool)>,
    /// What TrafficPolicies say about sessions.
    choice: Option<Arc<BackendChoice>>,
    is_old_browser: bool,
}

/// How many tokens of a request are read. A client has several cookies of one name if their paths differ.
const MAX_TOKENS: usize = 4;

impl Persistence {
    /// Compiles settings that translation has validated, for a reference to `backend`.
    pub(crate) fn new(settings: &SessionPersistence, backend: &BackendKey) -> Option<Self> {
        let digest = Digest::of(backend.without_filter().to_string().as_bytes());
        let header = match &settings.token {
            SessionToken::Cookie { .. } => header::COOKIE,
            SessionToken::Header { name } => HeaderName::from_bytes(name.as_bytes()).ok()?,
        };
        let seconds = |timeout: std::time::Duration| timeout.as_millis().div_ceil(1000);
        Some(Self {
            settings: settings.clone(),
            backend: *digest.as_bytes().first_chunk()?,
            header,
            timeout: settings.absolute_timeout.map(|it| u32::try_from(seconds(it)).unwrap_or(u32::MAX)),
        })
    }

    /// Returns the settings that it was compiled from.
    pub(crate) fn settings(&self) -> &SessionPersistence {
        &self.settings
    }

    /// Returns the session that a request with these headers belongs to, or a new one.
    pub(crate) fn session(
        self: &Arc<Self>,
        keys: &Arc<SessionKeys>,
        backend: &Backend,
        headers: &HeaderMap,
        scheme: Scheme,
    ) -> Session {
        let opened = self.tokens(headers).take(MAX_TOKENS).filter_map(|token| keys.open(token));
        let pins = opened.flat_map(|OpenedToken { pins, is_outdated }| {
            pins.into_iter().map(move |pin| (pin, is_outdated))
        });
        let mut pins: Vec<_> = pins.collect();
        pins.sort_by_key(|(pin, _)| Reverse(pin.since));
        let now = now();
        pins.retain(|(pin, _)| self.seconds_left(pin, now) != Some(0));
        let is_held = |(pin, _): &&(Pin, bool)| pin.backend == self.backend && backend.has(pin.endpoint);
        let held = pins.iter().find(is_held).copied();
        Session {
            persistence: Arc::clone(self),
            keys: Arc::clone(keys),
            scheme,
            pins,
            held,
            choice: None,
            is_old_browser: false,
        }
    }

    /// Returns how many seconds a session has left; `None` if it has no limit.
    fn seconds_left(&self, pin: &Pin, now: u32) -> Option<u32> {
        self.timeout.map(|timeout| timeout.saturating_sub(now.saturating_sub(pin.since)))
    }

    /// Returns what may be tokens in the headers of a request.
    fn tokens<'a>(&'a self, headers: &'a HeaderMap) -> impl Iterator<Item = &'a [u8]> {
        let cookie = match &self.settings.token {
            SessionToken::Cookie { name, .. } => Some(name.as_bytes()),
            SessionToken::Header { .. } => None,
        };
        let values = headers.get_all(&self.header).iter().map(HeaderValue::as_bytes);
        let parts = values.flat_map(move |value| value.split(move |byte| *byte == b';' && cookie.is_some()));
        parts.filter_map(move |part| match cookie {
            Some(name) => part.trim_ascii().strip_prefix(name)?.strip_prefix(b"="),
            None => Some(part),
        })
    }
}

impl Session {
    /// Applies the settings of a TrafficPolicy to the session of a request with these headers.
    pub(crate) fn configure(&mut self, choice: &Arc<BackendChoice>, request: &HeaderMap) {
        let is_conditional = |cookie: &CookieAttributes| cookie.same_site == CookieSites::NoneIfSupported;
        self.is_old_browser =
            choice.session_cookie.as_ref().is_some_and(is_conditional) && cookie::is_old_browser(request);
        self.choice = Some(Arc::clone(choice));
    }

    /// Returns how many newer sessions the client has with other backends; `None` if it has none with this one.
    pub(crate) fn rank(&self) -> Option<usize> {
        self.pins.iter().position(|(pin, _)| pin.backend == self.persistence.backend)
    }

    /// Returns whether a retry goes to another endpoint.
    pub(crate) fn moves_on_retry(&self) -> bool {
        self.choice.as_ref().is_some_and(|choice| choice.move_session_on_retry)
    }

    /// Returns the endpoint on which the client stays; `None` if a session begins.
    pub(crate) fn endpoint(&self) -> Option<SocketAddr> {
        self.held.map(|(pin, _)| pin.endpoint)
    }

    /// Returns whether the request has a valid token in a header of its own, and not in a cookie.
    pub(crate) fn is_in_header(&self) -> bool {
        self.held.is_some() && self.persistence.header != header::COOKIE
    }

    /// Returns whether the client needs a new token to stay on `endpoint`.
    pub(crate) fn needs_token(&self, endpoint: SocketAddr) -> bool {
        self.held.is_none_or(|(pin, is_outdated)| is_outdated || pin.endpoint != endpoint)
    }

    /// Adds a token for `endpoint` to the headers of its response.
    pub(crate) fn insert_token(&self, headers: &mut HeaderMap, endpoint: SocketAddr) {
        let now = now();
        let pins = self.pins_with(endpoint, now);
        let Some(token) = self.keys.seal(&pins) else { return };
        let default = CookieAttributes::default();
        let attributes =
            self.choice.as_ref().and_then(|choice| choice.session_cookie.as_ref()).unwrap_or(&default);
        let (name, value) = match &self.persistence.settings.token {
            SessionToken::Header { .. } => (&self.persistence.header, token),
            SessionToken::Cookie { name, path, permanent } => {
                let further = cookie::attributes(attributes, self.scheme, self.is_old_browser, now);
                let mut cookie = format!("{name}={token}; Path={path}{further}");
                let left = pins.iter().filter_map(|pin| self.persistence.seconds_left(pin, now)).max();
                if let Some(left) = left.filter(|_| *permanent) {
                    cookie += &format!("; Max-Age={left}");
                }
                (&header::SET_COOKIE, cookie)
            }
        };
        let Ok(value) = HeaderValue::try_from(value.into_bytes()) else { return };
        if *name != header::SET_COOKIE {
            headers.remove(name);
        }
        headers.append(name, value);
        // RFC 9111 section 7.3: a shared cache may store the header with the response, and give it to other clients.
        if !attributes.is_cacheable
            && let Ok(private) = HeaderValue::try_from(format!("private=\"{name}\""))
        {
            headers.append(header::CACHE_CONTROL, private);
        }
    }

    /// Returns what a token for `endpoint` says: a pin for this backend, and those for others that the client has.
    fn pins_with(&self, endpoint: SocketAddr, now: u32) -> Vec<Pin> {
        let kept = self.held.map(|(pin, _)| pin).filter(|pin| pin.endpoint == endpoint);
        let pin = kept.unwrap_or(Pin { backend: self.persistence.backend, endpoint, since: now });
        let mut pins = vec![pin];
        for (other, _) in &self.pins {
            if pins.len() < MAX_PINS && pins.iter().all(|pin| pin.backend != other.backend) {
                pins.push(*other);
            }
        }
        pins
    }
}

/// Returns the seconds since 1970.
fn now() -> u32 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    since.map_or(0, |since| u32::try_from(since.as_secs()).unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use postern_config::{SecretKey, SessionKey};

    use super::*;
    use crate::backend::Endpoint;

    fn backend(name: &str, endpoints: &BTreeSet<SocketAddr>) -> Backend {
        let endpoints = endpoints.iter().map(|address| Arc::new(Endpoint::new(*address)));
        Backend::new(&key(name), endpoints, None, None, None, None)
    }

    fn key(name: &str) -> BackendKey {
        format!("shop/{name}:80").parse().expect("a key")
    }

    fn persistence(backend: &str, token: SessionToken, timeout: Option<u64>) -> Arc<Persistence> {
        let absolute_timeout = timeout.map(std::time::Duration::from_secs);
        let settings = SessionPersistence { token, absolute_timeout };
        Arc::new(Persistence::new(&settings, &key(backend)).expect("it is valid"))
    }

    fn cookie() -> SessionToken {
        SessionToken::Cookie { name: "id".into(), path: "/".into(), permanent: true }
    }

    /// Returns keys made of one byte each, of which the one with this index is current.
    fn keys(current: usize) -> Arc<SessionKeys> {
        let key = |index: usize| {
            let key = SessionKey { secret: SecretKey::new([index as u8; 32]), is_current: index == current };
            (index.to_string(), Arc::new(key))
        };
        Arc::new(SessionKeys::new(&(0..2).map(key).collect()))
    }

    /// Sends a request with what the client holds, and returns the endpoint that it is served by.
    fn serve(
        persistence: &Arc<Persistence>,
        keys: &Arc<SessionKeys>,
        backend: &Backend,
        held: &mut HeaderMap,
    ) -> SocketAddr {
        let session = persistence.session(keys, backend, held, Scheme::Http);
        let endpoint =
            session.endpoint().or_else(|| Some(backend.choose(&[])?.address)).expect("an endpoint");
        if session.needs_token(endpoint) {
            let mut response = HeaderMap::new();
            session.insert_token(&mut response, endpoint);
            let cookie = response[header::SET_COOKIE].to_str().expect("text");
            let pair = cookie.split(';').next().unwrap_or_default();
            held.insert(header::COOKIE, format!("theme=dark; {pair}").parse().expect("a value"));
        }
        endpoint
    }

    #[test]
    fn no_session_moves_while_its_endpoint_is_there() {
        let address = |n: u8| SocketAddr::from(([10, 0, 0, n], 80));
        let names = ["web", "canary"];
        let rule = names.map(|name| persistence(name, cookie(), Some(3600)));
        // A key is being replaced: data planes differ in which one is current.
        let planes = [keys(0), keys(1)];
        for seed in 0..40 {
            let mut random = fastrand::Rng::with_seed(seed);
            let mut endpoints = names.map(|_| BTreeSet::from([address(0), address(1)]));
            let mut clients = vec![(HeaderMap::new(), [None; 2]); 5];
            for step in 0..500 {
                let at = random.usize(..2);
                if random.u8(..4) == 0 {
                    // A client whose endpoint goes may be sent anywhere, even if it comes back.
                    let changed = address(random.u8(..9));
                    if !endpoints[at].remove(&changed) {
                        endpoints[at].insert(changed);
                    }
                    for (_, stays) in &mut clients {
                        stays[at] = stays[at].filter(|endpoint| *endpoint != changed);
                    }
                }
                if endpoints[at].is_empty() {
                    continue;
                }
                let (held, stays) = &mut clients[random.usize(..5)];
                let backend = backend(names[at], &endpoints[at]);
                let served = serve(&rule[at], &planes[random.usize(..2)], &backend, held);
                assert!(endpoints[at].contains(&served));
                assert_eq!(served, stays[at].unwrap_or(served), "seed {seed}, step {step}");
                stays[at] = Some(served);
            }
        }
    }

    #[test]
    fn session_ends_after_its_absolute_timeout() {
        let endpoint = SocketAddr::from(([10, 0, 0, 1], 80));
        let (keys, backend) = (keys(0), backend("web", &BTreeSet::from([endpoint])));
        let begun = Pin { backend: persistence("web", cookie(), None).backend, endpoint, since: now() - 100 };
        let token = keys.seal(&[begun]).expect("a token");
        let held = HeaderMap::from_iter([(header::COOKIE, format!("id={token}").parse().expect("a value"))]);
        for (timeout, is_valid) in [(None, true), (Some(90), false), (Some(200), true)] {
            let persistence = persistence("web", cookie(), timeout);
            let session = persistence.session(&keys, &backend, &held, Scheme::Https);
            assert_eq!(session.endpoint().is_some(), is_valid, "{timeout:?}");
            let mut response = HeaderMap::new();
            session.insert_token(&mut response, endpoint);
            let cookie = response[header::SET_COOKIE].to_str().expect("text");
            let max_age = cookie.split("; Max-Age=").nth(1).map(|age| age.parse().expect("seconds"));
            let expected = timeout.map(|timeout| if is_valid { timeout - 100 } else { timeout });
            // Time goes on meanwhile.
            assert!(max_age == expected || max_age.map(|age: u64| age + 1) == expected, "{cookie}");
        }
    }

    #[test]
    fn session_is_found_among_several_cookies_and_headers() {
        let endpoints = BTreeSet::from([1, 2].map(|n| SocketAddr::from(([10, 0, 0, n], 80))));
        let (keys, backend) = (keys(0), backend("web", &endpoints));
        let id = persistence("web", cookie(), None).backend;
        let token = |n, since| {
            let pin = Pin { backend: id, endpoint: ([10, 0, 0, n], 80).into(), since };
            keys.seal(&[pin]).expect("a token")
        };
        let (old, new, gone) = (token(1, 7), token(2, 8), token(3, 9));
        for (lines, expected) in [
            (vec![format!("id={old}")], Some(1)),
            (vec![format!("a=b; id={old};id={new}")], Some(2)),
            (vec![format!("id={new}"), format!("id={old}")], Some(2)),
            (vec![format!("id={gone}; id={old}")], Some(1)),
            (vec![format!("id=JSESSIONID.1; id={old}")], Some(1)),
            (vec![format!("xid={old}; ID={old}; id ={old}; id"), String::new()], None),
        ] {
            let values = lines.iter().map(|line| (header::COOKIE, line.parse().expect("a value")));
            let persistence = persistence("web", cookie(), None);
            let found = persistence.session(&keys, &backend, &values.collect(), Scheme::Http).endpoint();
            assert_eq!(found, expected.map(|n| ([10, 0, 0, n], 80).into()), "{lines:?}");
        }
    }
}
