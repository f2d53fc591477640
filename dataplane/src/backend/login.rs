//! Logins that authenticate a connection instead of a request: NTLM and Negotiate (RFC 4559 section 6).
//!
//! After such a login, a backend serves every request on the connection as that user, with or without credentials. So the
//! connection belongs to the client that has logged in, and that client keeps using it.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use http::{HeaderMap, HeaderValue, header};
use ring::digest;

use super::balance::Backend;
use super::dial::Caller;
use super::pool::{self, OwnConnections, Owner, PoolKey};
use super::upstream::Upstream;
use crate::codec::headers::list;
use crate::net::Conn;

/// The logins of one client connection. Dropping this closes their connections to endpoints.
pub(crate) struct Logins {
    /// Whether the client is a proxy, which may send the requests of many users on one connection.
    is_shared: bool,
    /// Spares the requests of all other clients the lock.
    has_any: AtomicBool,
    /// The most recently used one is last.
    list: Mutex<Vec<Arc<Login>>>,
}

/// Why a request is sent. A copy or a callout must not disturb the login of the request itself, even at the same backend.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Purpose {
    Request,
    Callout,
    Mirror,
}

/// A login of one user at one backend, complete or not.
struct Login {
    backend: Arc<str>,
    purpose: Purpose,
    /// A digest of the addresses with which a proxy has named its client.
    user: Option<[u8; 32]>,
    /// The endpoint that got its last request.
    endpoint: Mutex<Option<SocketAddr>>,
    /// The owner of its connections that take any request of the user.
    ready: Owner,
    /// The owner of its connections on which the endpoint waits for the next step. Over HTTP/2, the client may send other
    /// requests meanwhile, which would take such a connection away or restart the login.
    challenged: Owner,
    connections: OwnConnections,
}

/// A request that belongs to a login.
pub(crate) struct LoginRequest {
    login: Arc<Login>,
    has_credentials: bool,
}

/// The authentication schemes that may be bound to a connection.
const SCHEMES: [&[u8]; 4] = [b"ntlm", b"negotiate", b"nego2", b"kerberos"];
/// The most logins of one client connection. Only a proxy has more than a few.
const MAX_LOGINS: usize = 32;
/// The headers in which proxies name their client.
const CLIENT_HEADERS: [&str; 3] = ["x-forwarded-for", "forwarded", "x-real-ip"];

impl Logins {
    /// Starts without a login. `is_shared` says that the client is a proxy whose headers name its users.
    pub(crate) fn new(is_shared: bool) -> Self {
        Self { is_shared, has_any: AtomicBool::new(false), list: Mutex::default() }
    }

    /// Returns whether the client has ever begun a login.
    #[inline]
    pub(crate) fn has_any(&self) -> bool {
        self.has_any.load(Relaxed)
    }

    /// Returns whether requests of the client have a login at this backend.
    pub(crate) fn is_at(&self, backend: &Backend) -> bool {
        lock(&self.list)
            .iter()
            .any(|login| login.purpose == Purpose::Request && login.backend == backend.name)
    }
}

impl Caller<'_> {
    /// Returns the login that a request begins or continues, if any. `headers` are those that the backend gets.
    #[inline]
    pub(crate) fn login_for(
        &self,
        backend: &Backend,
        purpose: Purpose,
        headers: &HeaderMap,
    ) -> Option<LoginRequest> {
        let has_credentials = headers.contains_key(header::AUTHORIZATION) && has_credentials(headers);
        if !has_credentials && !self.logins.has_any() {
            return None;
        }
        let login = self.find_login(backend, purpose, headers, has_credentials)?;
        Some(LoginRequest { login, has_credentials })
    }

    /// Handles a 401 to a request with these headers. If it asks for a login, the client gets the endpoint and the connection for
    /// its next step.
    #[cold]
    pub(crate) fn unauthorized(
        &self,
        backend: &Backend,
        endpoint: SocketAddr,
        headers: &HeaderMap,
        upstream: &mut Upstream,
    ) {
        if let Some(request) = self.login {
            if let Some(key) = upstream.pool_key().filter(|_| request.has_credentials) {
                key.owner = Some(request.login.challenged);
            }
            return;
        }
        let challenges = upstream.head().headers.get_all(header::WWW_AUTHENTICATE);
        if challenges.iter().flat_map(list).any(is_bound_to_connection)
            && let Some(login) = self.find_login(backend, Purpose::Request, headers, true)
        {
            *lock(&login.endpoint) = Some(endpoint);
            if let Some(key) = upstream.pool_key() {
                *key = login.own(*key);
            }
        }
    }

    /// Returns the login of the user of a request. If there is none and `begins` is set, begins one.
    #[cold]
    fn find_login(
        &self,
        backend: &Backend,
        purpose: Purpose,
        headers: &HeaderMap,
        begins: bool,
    ) -> Option<Arc<Login>> {
        let is_shared = self.logins.is_shared;
        let user = is_shared.then(|| user(headers));
        let begin = || begins.then(|| Arc::new(Login::new(backend, purpose, user)));
        if is_shared && purpose == Purpose::Callout {
            // Its headers need not name the user, so its connection is closed after this one request.
            return begin();
        }
        let mut logins = lock(&self.logins.list);
        let is_same =
            |it: &Arc<Login>| it.backend == backend.name && it.purpose == purpose && it.user == user;
        let login = match logins.iter().position(is_same) {
            Some(at) => logins.remove(at),
            None => begin()?,
        };
        if logins.len() == MAX_LOGINS {
            logins.remove(0);
        }
        logins.push(Arc::clone(&login));
        self.logins.has_any.store(true, Relaxed);
        Some(login)
    }
}

impl Login {
    fn new(backend: &Backend, purpose: Purpose, user: Option<[u8; 32]>) -> Self {
        Self {
            backend: Arc::clone(&backend.name),
            purpose,
            user,
            endpoint: Mutex::default(),
            ready: Owner::unique(),
            challenged: Owner::unique(),
            connections: OwnConnections::default(),
        }
    }

    /// Returns the key under which such connections are kept for this login, until it is dropped.
    fn own(&self, key: PoolKey) -> PoolKey {
        let ready = PoolKey { owner: Some(self.ready), ..key };
        self.connections.insert(ready);
        self.connections.insert(PoolKey { owner: Some(self.challenged), ..key });
        ready
    }
}

impl LoginRequest {
    /// Returns the endpoint of the login; `None` before its first request.
    pub(crate) fn endpoint(&self) -> Option<SocketAddr> {
        *lock(&self.login.endpoint)
    }

    /// Moves the login to the endpoint of `key`. Returns the key of its own connections to that endpoint.
    pub(super) fn bind(&self, key: PoolKey) -> PoolKey {
        *lock(&self.login.endpoint) = Some(key.address);
        self.login.own(key)
    }

    /// Takes an idle connection like [`pool::check_out`]: one of the login if there is one, else a common one, which then becomes
    /// its own.
    pub(super) fn check_out(&self, key: PoolKey) -> Option<(Conn, u32)> {
        let of = |owner| pool::check_out(&PoolKey { owner, ..key });
        let challenged = if self.has_credentials { of(Some(self.login.challenged)) } else { None };
        challenged.or_else(|| of(Some(self.login.ready))).or_else(|| of(None))
    }
}

fn has_credentials(headers: &HeaderMap) -> bool {
    let values = headers.get_all(header::AUTHORIZATION);
    values.iter().map(HeaderValue::as_bytes).any(is_bound_to_connection)
}

/// Returns whether credentials or a challenge have one of the [`SCHEMES`]. Whatever follows the name is accepted, as it is by
/// some servers: a false match only costs a connection.
fn is_bound_to_connection(value: &[u8]) -> bool {
    let value = value.trim_ascii_start();
    SCHEMES.iter().any(|scheme| value.get(..scheme.len()).is_some_and(|it| it.eq_ignore_ascii_case(scheme)))
}

/// Returns a digest of the headers that tell the clients of a proxy apart.
fn user(headers: &HeaderMap) -> [u8; 32] {
    let mut context = digest::Context::new(&digest::SHA256);
    for name in CLIENT_HEADERS {
        for value in headers.get_all(name) {
            context.update(value.as_bytes());
            context.update(b"\r");
        }
        context.update(b"\n");
    }
    let mut user = [0; 32];
    user.copy_from_slice(context.finish().as_ref());
    user
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
