//! The cookies of logins: takes them out of requests, reads them, and writes `Set-Cookie`.
//!
//! A name is `postern-login-ID-PART`, after a prefix on HTTPS. The parts are `0`, `1` and so on for the pieces of a session, `seen`
//! for the time of its latest request, `live` for its ID, and `flow-NAME` for each login in progress.

use std::time::Duration;

use http::{HeaderValue, header};
use postern_config::{Oidc, lingering};

use super::seal;
use crate::codec::RequestHeader;
use crate::codec::sanitize::remove_cookies;

/// The most bytes of a sealed value in one cookie. Browsers keep 4,096 bytes of name and value.
pub(super) const PIECE_SIZE: usize = 3800;
/// The most pieces of a session.
pub(super) const MAX_PIECES: usize = 10;

const STEM: &str = "postern-login-";
const HOST_PREFIX: &str = "__Host-";
const SECURE_PREFIX: &str = "__Secure-";
pub(super) const ID_LEN: usize = 12;
const OWNER_LEN: usize = 6;

/// The cookies of logins that a request came with, as the lines that held them.
#[derive(Clone, Default)]
pub(crate) struct Jar(Vec<HeaderValue>);

/// The cookies of one login that have the same attributes.
pub(crate) struct Cookies<'a> {
    jar: &'a Jar,
    /// The start of their names.
    start: String,
    is_secure: bool,
    domain: Option<&'a str>,
}

/// Returns what tells the cookies of a policy from those of others. A browser would send cookies of an earlier domain next to the
/// new ones, so these get other names.
pub(super) fn id(policy: &str, settings: &Oidc) -> String {
    owner(policy)
        + &hexadecimal(policy, settings.session.cookie_domain.as_deref().unwrap_or_default())[OWNER_LEN..]
}

/// Returns the start of every ID that a policy can have. It identifies the cookies of an earlier domain too, and those of a policy
/// that is broken for the moment.
pub(in crate::guards) fn owner(policy: &str) -> String {
    hexadecimal(policy, "")[..OWNER_LEN].into()
}

fn hexadecimal(policy: &str, domain: &str) -> String {
    seal::digest([lingering::original(policy), domain])[..ID_LEN / 2]
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect()
}

impl Jar {
    /// Removes the cookies of the logins whose [`owner`] `is_known` from a request. Returns `None` if it has none.
    ///
    /// Others stay, since they may belong to a gateway behind this one.
    pub(crate) fn take(request: &mut RequestHeader, is_known: impl Fn(&[u8]) -> bool) -> Option<Self> {
        let is_ours = |cookie: &[u8]| id_of(cookie).is_some_and(|id| is_known(&id[..OWNER_LEN]));
        let lines = request.headers.get_all(header::COOKIE).iter();
        let lines = Vec::from_iter(lines.filter(|line| split(line).any(is_ours)).cloned());
        if lines.is_empty() {
            return None;
        }
        remove_cookies(request, is_ours);
        Some(Self(lines))
    }

    /// Returns the cookies of a policy to a request.
    pub(crate) fn give_back(&self, policy: &str, request: &mut RequestHeader) {
        let owner = owner(policy);
        let is_wanted = |cookie: &&[u8]| id_of(cookie).is_some_and(|id| id.starts_with(owner.as_bytes()));
        let present = request.headers.get_all(header::COOKIE).iter().map(HeaderValue::as_bytes);
        let line =
            Vec::from_iter(present.chain(self.0.iter().flat_map(split).filter(is_wanted))).join(&b"; "[..]);
        if let Some(mut line) = HeaderValue::from_bytes(&line).ok().filter(|line| !line.is_empty()) {
            line.set_sensitive(true);
            // Inserting fails only for invalid names.
            let _ = request.insert_header(header::COOKIE, line);
        }
    }

    /// Returns those of the login `id`. On HTTPS, only names that a cleartext response cannot set count.
    pub(crate) fn of<'a>(&'a self, id: &str, is_secure: bool, domain: Option<&'a str>) -> Cookies<'a> {
        let prefix = match (is_secure, domain) {
            (false, _) => "",
            (true, None) => HOST_PREFIX,
            (true, Some(_)) => SECURE_PREFIX,
        };
        Cookies { jar: self, start: [prefix, STEM, id, "-"].concat(), is_secure, domain }
    }
}

fn split(line: &HeaderValue) -> impl Iterator<Item = &[u8]> {
    line.as_bytes().split(|byte| *byte == b';').map(<[u8]>::trim_ascii)
}

fn id_of(cookie: &[u8]) -> Option<&[u8]> {
    let mut unprefixed = [HOST_PREFIX, SECURE_PREFIX, ""].into_iter();
    let name = unprefixed.find_map(|prefix| cookie.trim_ascii_start().strip_prefix(prefix.as_bytes()))?;
    name.strip_prefix(STEM.as_bytes())?.get(..ID_LEN)
}

impl<'a> Cookies<'a> {
    /// Returns the part and the value of each one.
    pub(super) fn all(&self) -> impl Iterator<Item = (&'a str, &'a [u8])> {
        self.jar.0.iter().flat_map(split).filter_map(|cookie| {
            let rest = cookie.strip_prefix(self.start.as_bytes())?;
            let (part, value) = rest.split_at(rest.iter().take(64).position(|byte| *byte == b'=')?);
            // A part is written back to delete its cookie.
            let is_plain = part.iter().all(|byte| byte.is_ascii_alphanumeric() || *byte == b'-');
            Some((str::from_utf8(part).ok().filter(|_| is_plain)?, &value[1..]))
        })
    }

    /// Returns the value of the first cookie with this part.
    pub(super) fn get(&self, part: &str) -> Option<&'a [u8]> {
        self.all().find(|(it, _)| *it == part).map(|(_, value)| value)
    }

    /// Joins the pieces of a session. The first begins with their number, so that a stale one does no harm.
    pub(crate) fn joined(&self) -> Option<Vec<u8>> {
        let mut pieces = [None; MAX_PIECES];
        for (part, value) in self.all() {
            if let Some(piece) = part.parse().ok().and_then(|index: usize| pieces.get_mut(index)) {
                piece.get_or_insert(value);
            }
        }
        let first = pieces[0]?;
        let dot = first.iter().position(|byte| *byte == b'.')?;
        let count: usize = str::from_utf8(&first[..dot]).ok()?.parse().ok()?;
        let mut joined = Vec::new();
        for piece in [Some(&first[dot + 1..])].iter().chain(pieces.get(1..count)?) {
            joined.extend_from_slice(piece.filter(|it| it.len() <= PIECE_SIZE)?);
        }
        Some(joined)
    }

    /// Sets the pieces of a session, and deletes those that the browser has beyond them.
    pub(crate) fn set_pieces(&self, sealed: &str, lifetime: Duration, out: &mut Vec<HeaderValue>) {
        let count = sealed.len().div_ceil(PIECE_SIZE);
        for (index, piece) in sealed.as_bytes().chunks(PIECE_SIZE).enumerate() {
            let start = if index == 0 { format!("{count}.") } else { String::new() };
            self.set(&index.to_string(), &(start + &String::from_utf8_lossy(piece)), lifetime, out);
        }
        self.delete_pieces(count, out);
    }

    /// Deletes the pieces that the browser has from an index on.
    pub(super) fn delete_pieces(&self, from: usize, out: &mut Vec<HeaderValue>) {
        for part in (from..MAX_PIECES).map(|it| it.to_string()).filter(|it| self.get(it).is_some()) {
            self.delete(&part, out);
        }
    }

    /// Sets a cookie. `SameSite=Strict` would withhold it on the way back from the provider.
    pub(super) fn set(&self, part: &str, value: &str, lifetime: Duration, out: &mut Vec<HeaderValue>) {
        let (start, seconds) = (&self.start, lifetime.as_millis().div_ceil(1000));
        let mut cookie = format!("{start}{part}={value}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Lax");
        if self.is_secure {
            cookie += "; Secure";
        }
        if let Some(domain) = self.domain {
            cookie.extend(["; Domain=", domain]);
        }
        if let Ok(mut cookie) = HeaderValue::try_from(cookie.into_bytes()) {
            cookie.set_sensitive(true);
            out.push(cookie);
        }
    }

    pub(super) fn delete(&self, part: &str, out: &mut Vec<HeaderValue>) {
        self.set(part, "", Duration::ZERO, out);
    }
}
