//! Basic authentication (RFC 7617) against the hashes of an htpasswd file.

use std::sync::Arc;

use aws_lc_rs::digest::{Context, SHA256};
use base64::Engine;
use http::HeaderMap;
use postern_config::BasicUsers;
use postern_config::htpasswd::{Hash, MAX_USER_LENGTH};

use super::hashes::{self, BASE64};
use super::pool::Pool;
use super::source::{Found, Source};
use super::{Attempt, Verified, is_subject};

/// The longest password, in bytes, as in the program `htpasswd`. The time of SHA-crypt and MD5-crypt grows with the length.
const MAX_PASSWORD_LENGTH: usize = 256;

/// Where requests carry the credential.
pub(crate) static SOURCE: Source = Source::Scheme("basic");

/// The users of one method.
pub(super) struct Users {
    /// Sorted by name.
    users: Vec<User>,
    /// A digest of the file, which clients cannot know. It is the same in all pods and after a change of something else.
    file: [u8; 32],
    pool: &'static Pool,
}

struct User {
    name: Arc<str>,
    hash: Arc<str>,
    is_slow: bool,
}

impl Users {
    pub(super) fn new(settings: &BasicUsers) -> Result<Self, String> {
        let (mut users, mut file) = (Vec::new(), Context::new(&SHA256));
        for (name, hash) in settings.users.expose() {
            if !is_subject(name) {
                return Err("the name of a user is not valid in a header".into());
            }
            let is_slow = !matches!(Hash::parse(hash)?, Hash::Sha1(_));
            [name, ":", hash, "\n"].iter().for_each(|part| file.update(part.as_bytes()));
            users.push(User { name: name.as_str().into(), hash: hash.as_str().into(), is_slow });
        }
        Ok(Self { users, file: hashes::finish(file), pool: Pool::shared()? })
    }

    /// Returns `None` if the request has no credential of this scheme.
    pub(super) fn attempt(&self, headers: &HeaderMap, method: usize) -> Option<Attempt> {
        let Found::One(encoded) = SOURCE.find(headers)? else { return Some(Attempt::Refused) };
        let checked = decode(encoded).and_then(|(name, password)| self.check(&name, password, method));
        Some(checked.unwrap_or(Attempt::Refused))
    }

    fn check(&self, name: &[u8], password: Vec<u8>, method: usize) -> Option<Attempt> {
        // An unknown user takes the same steps with the hash of another, so that the time does not show who exists.
        let stand_in = self.stand_in(name)?;
        let known = self.users.binary_search_by(|user| user.name.as_bytes().cmp(name)).ok();
        let (user, is_known) = (&self.users[known.unwrap_or(stand_in)], known.is_some());
        let verdict = |is_right: bool| Attempt::of(is_right.then(|| user.name.clone()), method);
        if !user.is_slow {
            return Some(verdict(hashes::verify(&user.hash, &password) & is_known));
        }
        // The key has all that the verdict depends on, so a verdict never becomes stale.
        let key = self.pool.key(&[&[is_known.into()], user.hash.as_bytes(), name, &password]);
        if let Some(is_right) = self.pool.verdict(&key) {
            return Some(verdict(is_right));
        }
        let (pool, file, hash, subject) = (self.pool, self.file, user.hash.clone(), user.name.clone());
        Some(Attempt::Pending(Box::pin(async move {
            let is_right =
                pool.verify(file, key, move || hashes::verify(&hash, &password) & is_known).await?;
            Ok(is_right.then(|| Verified::named(subject, method)))
        })))
    }

    /// Chooses a user by a name, always the same one. In a file with hashes of several costs, unknown names then have all of them.
    fn stand_in(&self, name: &[u8]) -> Option<usize> {
        let mut digest = Context::new(&SHA256);
        digest.update(&self.file);
        digest.update(name);
        usize::from_le_bytes(*hashes::finish(digest).first_chunk()?).checked_rem(self.users.len())
    }
}

/// Returns the user name and the password in a credential.
pub(crate) fn decode(encoded: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    if encoded.len() > (MAX_USER_LENGTH + 1 + MAX_PASSWORD_LENGTH).div_ceil(3) * 4 {
        return None;
    }
    let mut name = BASE64.decode(encoded).ok()?;
    let password = name.split_off(memchr::memchr(b':', &name)? + 1);
    name.pop();
    // bcrypt repeats a password with a NUL in between, so it would take `a\0a` for `a`.
    (password.len() <= MAX_PASSWORD_LENGTH && !password.contains(&0)).then_some((name, password))
}

/// Returns the value of `WWW-Authenticate`.
pub(super) fn challenge(realm: &str) -> String {
    format!("Basic realm=\"{}\", charset=\"UTF-8\"", realm.replace('\\', "\\\\").replace('"', "\\\""))
}
