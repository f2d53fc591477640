//! Encrypts session tickets: with the keys that the replicas of a Gateway share, or else with those of this process.

use std::fmt;
use std::sync::Arc;

use arc_swap::ArcSwap;
use aws_lc_rs::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::digest::{Context, Digest, SHA256};
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use aws_lc_rs::rand::{SecureRandom, SystemRandom};
use postern_config::wire::RELEASE;
use postern_config::{TicketKey, TicketKeys};
use rustls::Error;
use rustls::pki_types::UnixTime;
use rustls::server::ProducesTickets;

/// Maximum number of shared keys that are used. The operator sends three.
const MAX_KEYS: usize = 8;
/// The length of the name of a key in bytes. It starts each ticket, so that only one key has to be tried.
const NAME_LEN: usize = 16;

/// The keys that all replicas have. Handshakes read them here, so replacing them changes no TLS configuration.
#[derive(Default)]
pub(crate) struct SharedTicketKeys(ArcSwap<Vec<Arc<Key>>>);

/// A [`TicketKey`], ready for use.
struct Key {
    name: [u8; NAME_LEN],
    cipher: LessSafeKey,
    since: u64,
    until: u64,
    expires: u64,
}

/// The session tickets of the listeners that validate their clients in one way. A ticket of other such listeners is not accepted.
pub(super) struct Tickets {
    shared: Arc<SharedTicketKeys>,
    /// Authenticated with each ticket of a shared key. Equal in all replicas that validate clients in the same way.
    scope: Digest,
    /// Used while no shared key is current. rustls rotates its keys.
    own: Arc<dyn ProducesTickets>,
}

impl SharedTicketKeys {
    /// Replaces the keys. Tickets of those that are left out no longer resume.
    pub(crate) fn replace(&self, keys: &TicketKeys) {
        let now = now();
        let live = keys.keys.iter().filter(|key| now < key.expires);
        self.0.store(Arc::new(live.take(MAX_KEYS).filter_map(Key::new).map(Arc::new).collect()));
    }

    /// Drops the keys that have expired. They are not used anyway, but whoever reads the memory later must not find them.
    pub(crate) fn drop_expired(&self) {
        let now = now();
        self.0.rcu(|keys| keys.iter().filter(|key| now < key.expires).cloned().collect::<Vec<_>>());
    }

    /// Returns whether one of the keys encrypts new tickets now.
    pub(crate) fn has_current(&self) -> bool {
        let now = now();
        self.0.load().iter().any(|key| key.encrypts_at(now))
    }

    /// Returns the name of the key, a nonce and the encrypted session; `None` if no key is current.
    fn encrypt(&self, scope: &Digest, session: &[u8]) -> Option<Vec<u8>> {
        let (keys, now) = (self.0.load(), now());
        let key = keys.iter().find(|key| key.encrypts_at(now))?;
        // Random, because replicas cannot share a counter.
        let mut nonce = [0; NONCE_LEN];
        SystemRandom::new().fill(&mut nonce).ok()?;
        let head = NAME_LEN + NONCE_LEN;
        let mut ticket = Vec::with_capacity(head + session.len() + CHACHA20_POLY1305.tag_len());
        ticket.extend_from_slice(&key.name);
        ticket.extend_from_slice(&nonce);
        ticket.extend_from_slice(session);
        let nonce = Nonce::assume_unique_for_key(nonce);
        let tag = key.cipher.seal_in_place_separate_tag(nonce, Aad::from(scope), &mut ticket[head..]).ok()?;
        ticket.extend_from_slice(tag.as_ref());
        Some(ticket)
    }

    /// Returns the session; `None` unless the ticket is intact, of this scope, and of a key that has not expired.
    fn decrypt(&self, scope: &Digest, ticket: &[u8]) -> Option<Vec<u8>> {
        let (name, rest) = ticket.split_first_chunk::<NAME_LEN>()?;
        let (nonce, sealed) = rest.split_first_chunk::<NONCE_LEN>()?;
        let keys = self.0.load();
        let key = keys.iter().find(|key| key.name == *name && now() < key.expires)?;
        let (nonce, mut session) = (Nonce::assume_unique_for_key(*nonce), sealed.to_vec());
        let length = key.cipher.open_in_place(nonce, Aad::from(scope), &mut session).ok()?.len();
        session.truncate(length);
        Some(session)
    }
}

impl Key {
    fn new(key: &TicketKey) -> Option<Self> {
        let secret = Salt::new(HKDF_SHA256, b"postern session tickets").extract(key.secret.expose());
        let mut name = [0; 32];
        secret.expand(&[b"name"], HKDF_SHA256).and_then(|it| it.fill(&mut name)).ok()?;
        let cipher = UnboundKey::from(secret.expand(&[b"cipher"], &CHACHA20_POLY1305).ok()?);
        let TicketKey { since, until, expires, .. } = *key;
        Some(Self { name: *name.first_chunk()?, cipher: LessSafeKey::new(cipher), since, until, expires })
    }

    fn encrypts_at(&self, now: u64) -> bool {
        (self.since..self.until.min(self.expires)).contains(&now)
    }
}

impl Tickets {
    /// `validation` has to contain everything that decides which clients are let in, and is empty if all are.
    ///
    /// Fails if the operating system provides no random numbers.
    pub(super) fn new<'a>(
        shared: &Arc<SharedTicketKeys>,
        validation: impl IntoIterator<Item = &'a str>,
    ) -> Result<Self, Error> {
        let mut scope = Context::new(&SHA256);
        // rustls does not promise that another of its versions reads a session in the same way.
        for part in [RELEASE].into_iter().chain(validation) {
            scope.update(&(part.len() as u64).to_be_bytes());
            scope.update(part.as_bytes());
        }
        let own = rustls::crypto::aws_lc_rs::Ticketer::new()?;
        Ok(Self { shared: Arc::clone(shared), scope: scope.finish(), own })
    }
}

impl ProducesTickets for Tickets {
    fn enabled(&self) -> bool {
        true
    }

    /// Shared keys last as long as those of rustls.
    fn lifetime(&self) -> u32 {
        self.own.lifetime()
    }

    fn encrypt(&self, session: &[u8]) -> Option<Vec<u8>> {
        self.shared.encrypt(&self.scope, session).or_else(|| self.own.encrypt(session))
    }

    fn decrypt(&self, ticket: &[u8]) -> Option<Vec<u8>> {
        self.shared.decrypt(&self.scope, ticket).or_else(|| self.own.decrypt(ticket))
    }
}

impl fmt::Debug for Tickets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Tickets")
    }
}

fn now() -> u64 {
    UnixTime::now().as_secs()
}

#[cfg(test)]
mod tests {
    use postern_config::SecretKey;

    use super::*;

    fn shared(expires: u64) -> Arc<SharedTicketKeys> {
        let key = TicketKey { secret: SecretKey::new([1; 32]), since: 0, until: u64::MAX, expires };
        Arc::new(SharedTicketKeys(ArcSwap::from_pointee(Vec::from_iter(Key::new(&key).map(Arc::new)))))
    }

    #[test]
    fn changed_and_truncated_tickets_and_those_of_other_scopes_are_rejected() {
        let tickets = |scope: &[&str]| Tickets::new(&shared(u64::MAX), scope.iter().copied()).expect("keys");
        let (ticket, other) =
            (tickets(&["a", "b"]).encrypt(b"session").expect("a ticket"), tickets(&["a", "b"]));
        assert_eq!(other.decrypt(&ticket), Some(b"session".into()));
        for at in 0..ticket.len() {
            let mut changed = ticket.clone();
            changed[at] ^= 1;
            assert_eq!((other.decrypt(&changed), other.decrypt(&ticket[..at])), (None, None), "{at}");
        }
        for scope in [&[][..], &["ab"], &["ab", ""], &["b", "a"]] {
            assert_eq!(tickets(scope).decrypt(&ticket), None, "{scope:?}");
        }
    }

    #[test]
    fn expired_ticket_key_is_not_used_and_is_dropped() {
        let (live, expired) = (shared(u64::MAX), shared(now()));
        let ticket = Tickets::new(&live, []).expect("keys").encrypt(b"session").expect("a ticket");
        assert_eq!(Tickets::new(&expired, []).expect("keys").decrypt(&ticket), None);
        for (keys, left) in [(live, 1), (expired, 0)] {
            assert_eq!(keys.has_current(), left == 1);
            keys.drop_expired();
            assert_eq!(keys.0.load().len(), left);
        }
    }
}
