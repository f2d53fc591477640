//! Sessions, which live in the cookies of browsers: JSON, compressed with zstd, sealed, and split into pieces.

use std::sync::Arc;
use std::time::Duration;

use http::HeaderValue;
use postern_config::ForwardedToken;
use postern_config::access::Claims;
use quick_cache::Weighter;
use quick_cache::sync::Cache;
use serde::{Deserialize, Serialize};

use super::seal::sealed_length;
use super::user_info::UserInfo;
use super::visit::{Visit, millis, now};
use super::{Keys, Login};
use crate::codec::fault::Fault;
use crate::guards::provider::object_size;

/// The most bytes of a session before compression.
const MAX_INFLATED: usize = 128 * 1024;
/// The most bytes of a session in memory. Parsed claims can take a hundred times as much as their JSON.
pub(super) const MAX_WEIGHT: usize = 1024 * 1024;
/// The most bytes of opened sessions that a login keeps, so as not to parse them for each request.
const MAX_CACHED: u64 = 2 * 1024 * 1024;
/// The longest time after which a request is recorded in the cookie `seen`.
const MAX_UNSEEN: Duration = Duration::from_secs(60);

const PURPOSE: &str = "session";
const SEEN: &str = "seen";
/// The cookie with the ID of a session. Only a callback sets it, so no response that arrives after a logout restores the session.
const LIVE: &str = "live";

/// What a login has established. Times are milliseconds since 1970. It is not `Debug`, since it holds tokens.
///
/// Releases read each other's sessions: a field may be added with a default, but none may change. An earlier release drops
/// the fields that it does not know when it refreshes a session.
#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct Session {
    /// Random, and the same after a refresh.
    pub(super) id: u64,
    /// The time of the login.
    pub(super) began: u64,
    /// The time at which its tokens arrived.
    pub(super) issued: u64,
    /// The time at which the first of them expires.
    pub(super) expires: u64,
    #[serde(with = "claims")]
    pub(super) claims: Arc<Claims>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) refresh_token: Option<String>,
    /// Present if it is forwarded, or is short enough to be the hint of a logout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) id_token: Option<String>,
    /// Present if it is forwarded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) access_token: Option<String>,
    /// Always true. Without it, data planes of 0.3.0 would accept the session without the cookie [`LIVE`].
    pub(super) needs_mark: bool,
    /// The digest of the way to the provider by which its tokens came.
    pub(super) provider: u64,
    pub(super) user_info: Arc<UserInfo>,
    /// About the bytes that it takes in memory.
    #[serde(skip)]
    pub(super) weight: usize,
}

/// A session as a request has presented it.
pub(super) struct Presented {
    pub(super) session: Arc<Session>,
    /// The keys that have opened it. It stays under those, since other data planes may know no others.
    pub(super) keys: Keys,
    /// Whether the key of its cookie will be gone.
    pub(super) is_outdated: bool,
    /// The time of the latest request that is recorded.
    pub(super) seen: u64,
}

/// Opened sessions, by the salt of their cookie. A cookie is decrypted first, so one whose key is gone does not get here.
pub(super) type Opened = Cache<[u8; 24], Arc<Session>, ByWeight>;

#[derive(Clone)]
pub(super) struct ByWeight;

impl Weighter<[u8; 24], Arc<Session>> for ByWeight {
    fn weight(&self, _: &[u8; 24], session: &Arc<Session>) -> u64 {
        session.weight as u64
    }
}

impl Session {
    /// Fails with its size in bytes if it is too large to be unpacked.
    pub(crate) fn pack(&self) -> Result<Vec<u8>, usize> {
        let json = serde_json::to_vec(self).map_err(|_| self.weight)?;
        let packed = (json.len() <= MAX_INFLATED).then(|| zstd::bulk::compress(&json, 3).ok());
        packed.flatten().ok_or(json.len())
    }

    pub(crate) fn unpack(packed: &[u8]) -> Option<Self> {
        let json = zstd::bulk::decompress(packed, MAX_INFLATED).ok()?;
        let session: Self = serde_json::from_slice(&json).ok()?;
        let weight = json.len() + session.claims.all().map_or(0, object_size) + session.user_info.weight();
        (weight <= MAX_WEIGHT).then_some(Self { weight, ..session })
    }
}

impl Login {
    /// Returns the session in the cookies of a request, even if it is over.
    pub(super) fn open(&self, visit: &Visit) -> Option<Presented> {
        let cookies = self.session_cookies(visit);
        let (keys, opened) = self.unseal(visit, PURPOSE, &cookies.joined()?)?;
        let cache = self.opened.get_or_init(|| Cache::with_weighter(256, MAX_CACHED, ByWeight));
        let session = cache.get(&opened.salt).or_else(|| {
            let session = Arc::new(Session::unpack(&opened.bytes)?);
            cache.insert(opened.salt, Arc::clone(&session));
            Some(session)
        })?;
        if session.provider != self.provider_digest {
            return None;
        }
        let seen = self.settings.session.idle.and_then(|_| {
            let opened = self.sealer(visit, keys).open(&seen_purpose(&session), cookies.get(SEEN)?)?;
            Some(u64::from_be_bytes(opened.bytes.try_into().ok()?))
        });
        let seen = seen.unwrap_or_default().max(session.issued);
        Some(Presented { session, keys, is_outdated: opened.is_outdated, seen })
    }

    /// Returns the session of a request unless it is over. Its tokens may have to be refreshed.
    pub(super) fn current(&self, visit: &Visit) -> Option<Presented> {
        let (presented, now) = (self.open(visit)?, now());
        let Presented { session, seen, .. } = &presented;
        let is_idle =
            self.settings.session.idle.is_some_and(|idle| now.saturating_sub(*seen) >= millis(idle));
        let goes_on = match self.settings.session.never_refreshes {
            true => !visit.navigates,
            false => session.refresh_token.is_some(),
        };
        let live =
            self.session_cookies(visit).get(LIVE).and_then(|id| str::from_utf8(id).ok()?.parse::<u64>().ok());
        let is_live = live == Some(session.id);
        let is_valid = is_live && !is_idle && (now < session.expires || goes_on);
        (is_valid && !self.time_left(session).is_zero()).then_some(presented)
    }

    /// Gives the session of a new login to the browser. Fails if it is too large.
    pub(super) fn establish(
        &self,
        session: &Session,
        visit: &Visit,
        out: &mut Vec<HeaderValue>,
    ) -> Result<(), Fault> {
        self.store(session, self.widest_keys(visit), visit, out)?;
        self.session_cookies(visit).set(LIVE, &session.id.to_string(), self.time_left(session), out);
        Ok(())
    }

    /// Gives a session to the browser. Fails if it is too large.
    pub(super) fn store(
        &self,
        session: &Session,
        keys: Keys,
        visit: &Visit,
        out: &mut Vec<HeaderValue>,
    ) -> Result<(), Fault> {
        let fitting = |session: &Session| {
            let packed = session.pack()?;
            let size = sealed_length(packed.len());
            if size <= visit.room { Ok(packed) } else { Err(size) }
        };
        let shortened = |session: &Session| {
            fitting(session).or_else(|size| match self.settings.forwards {
                Some(ForwardedToken::Id) => Err(size),
                _ => fitting(&Session { id_token: None, ..session.clone() }),
            })
        };
        let packed = shortened(session).or_else(|size| {
            if self.log_limits.permits("size") {
                tracing::warn!(
                    policy = &*self.name,
                    size,
                    limit = visit.room,
                    "session is too large for cookies; request fewer scopes or claims, or forward no token"
                );
            }
            // A large claim that one route uses must not lock its user out of all others.
            session.without_user_info().and_then(|bare| shortened(&bare).ok()).ok_or(Fault::SessionTooLarge)
        })?;
        let sealed = self.sealer(visit, keys).seal(PURPOSE, &packed)?;
        self.session_cookies(visit).set_pieces(&sealed, self.time_left(session), out);
        Ok(())
    }

    /// Records a request for the idle timeout, unless a recent one is recorded.
    ///
    /// The time has a cookie of its own. If the session were written again, a slow response could bring back tokens that a refresh
    /// has replaced.
    pub(super) fn touch(
        &self,
        presented: &Presented,
        visit: &Visit,
        out: &mut Vec<HeaderValue>,
    ) -> Result<(), Fault> {
        let now = now();
        if let Some(idle) = self.settings.session.idle
            && now.saturating_sub(presented.seen) >= millis(MAX_UNSEEN.min(idle / 10))
        {
            let sealed = self
                .sealer(visit, presented.keys)
                .seal(&seen_purpose(&presented.session), &now.to_be_bytes())?;
            self.session_cookies(visit).set(SEEN, &sealed, idle, out);
        }
        Ok(())
    }

    /// Deletes the cookies of a session.
    pub(crate) fn forget(&self, visit: &Visit, out: &mut Vec<HeaderValue>) {
        let cookies = self.session_cookies(visit);
        cookies.delete_pieces(1, out);
        if cookies.get(SEEN).is_some() {
            cookies.delete(SEEN, out);
        }
        // Also if they were not sent, as with a POST from another site. curl 7.88 honors only the last deletion.
        cookies.delete(LIVE, out);
        cookies.delete("0", out);
    }

    fn time_left(&self, session: &Session) -> Duration {
        self.settings.session.ttl.saturating_sub(Duration::from_millis(now().saturating_sub(session.began)))
    }
}

fn seen_purpose(session: &Session) -> String {
    format!("{SEEN} {}", session.id)
}

mod claims {
    use std::sync::Arc;

    use postern_config::access::Claims;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(super) fn serialize<S: Serializer>(claims: &Arc<Claims>, to: S) -> Result<S::Ok, S::Error> {
        claims.all().serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Arc<Claims>, D::Error> {
        Deserialize::deserialize(from).map(|it| Arc::new(Claims::of_token(it)))
    }
}
