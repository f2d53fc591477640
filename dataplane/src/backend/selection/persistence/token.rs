//! Encrypts and authenticates the tokens of session persistence, so that data planes need to store nothing.
//!
//! A token names an endpoint for each backend that the client was sent to. Since it is decrypted rather than compared with
//! the endpoints that there are, their number does not matter.

use std::io;
use std::net::{Ipv6Addr, SocketAddr};
use std::sync::Arc;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, MAX_TAG_LEN, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::rand::{SecureRandom, SystemRandom};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use postern_config::{SecretKey, SessionKey, SessionKeyName, SharedMap};

/// The keys of a configuration.
#[derive(Debug, Default)]
pub(crate) struct SessionKeys {
    /// New tokens are made with the first one.
    keys: Box<[LessSafeKey]>,
    /// The same keys, from which logins derive theirs.
    pub(crate) secrets: Box<[SecretKey]>,
}

/// The endpoint of a backend on which a client stays.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct Pin {
    /// The start of the digest of the backend's name.
    pub(crate) backend: [u8; 4],
    pub(crate) endpoint: SocketAddr,
    /// When the session began, in seconds since 1970.
    pub(crate) since: u32,
}

/// What a valid token says.
#[derive(Debug, Eq, PartialEq)]
pub(crate) struct OpenedToken {
    pub(super) pins: Vec<Pin>,
    /// Whether it was made with a key that will be gone.
    pub(super) is_outdated: bool,
}

/// Maximum number of pins in a token. A rule has at most 16 backendRefs.
pub(crate) const MAX_PINS: usize = 16;
/// Backend, time, address and port.
const PIN_LEN: usize = 4 + 4 + 16 + 2;
/// Maximum length of a token in base64.
const MAX_TOKEN_LEN: usize = (NONCE_LEN + MAX_PINS * PIN_LEN + MAX_TAG_LEN).div_ceil(3) * 4;

impl SessionKeys {
    /// Loads the keys of a configuration.
    pub(crate) fn new(keys: &SharedMap<SessionKeyName, Arc<SessionKey>>) -> Self {
        let (current, former): (Vec<_>, Vec<_>) = keys.values().partition(|key| key.is_current);
        Self::of(current.into_iter().chain(former).map(|key| key.secret.clone()).collect())
    }

    fn of(secrets: Box<[SecretKey]>) -> Self {
        Self { keys: secrets.iter().filter_map(|key| load(key.expose())).collect(), secrets }
    }

    /// Makes a key that only this process knows.
    ///
    /// Fails if the operating system provides no random numbers.
    pub(crate) fn random() -> io::Result<Self> {
        let mut key = [0; 32];
        SystemRandom::new().fill(&mut key).map_err(|_| io::Error::other("no random numbers"))?;
        Ok(Self::of([SecretKey::new(key)].into()))
    }

    /// Makes a token. Returns `None` without a key, and if the operating system provides no random numbers.
    pub(super) fn seal(&self, pins: &[Pin]) -> Option<String> {
        // Random nonces repeat once in 2^48 tokens. That would let a client choose its endpoint, and no more.
        let mut nonce = [0; NONCE_LEN];
        SystemRandom::new().fill(&mut nonce).ok()?;
        let mut token = Vec::with_capacity(NONCE_LEN + pins.len() * PIN_LEN + MAX_TAG_LEN);
        token.extend_from_slice(&nonce);
        pins.iter().for_each(|pin| token.extend_from_slice(&pin.to_bytes()));
        let (nonce, key) = (Nonce::assume_unique_for_key(nonce), self.keys.first()?);
        let tag = key.seal_in_place_separate_tag(nonce, Aad::empty(), &mut token[NONCE_LEN..]).ok()?;
        token.extend_from_slice(tag.as_ref());
        Some(URL_SAFE_NO_PAD.encode(token))
    }

    /// Reads a token. Returns `None` if it was not made with one of these keys.
    pub(crate) fn open(&self, token: &[u8]) -> Option<OpenedToken> {
        if token.len() > MAX_TOKEN_LEN {
            return None;
        }
        let token = URL_SAFE_NO_PAD.decode(token).ok()?;
        let (nonce, sealed) = token.split_first_chunk::<NONCE_LEN>()?;
        self.keys.iter().enumerate().find_map(|(index, key)| {
            let mut sealed = sealed.to_vec();
            let opened = key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), &mut sealed);
            let pins = opened.ok()?.as_chunks().0.iter().map(Pin::from_bytes).collect();
            Some(OpenedToken { pins, is_outdated: index > 0 })
        })
    }
}

fn load(key: &[u8; 32]) -> Option<LessSafeKey> {
    UnboundKey::new(&AES_256_GCM, key).ok().map(LessSafeKey::new)
}

impl Pin {
    fn to_bytes(self) -> [u8; PIN_LEN] {
        let address = match self.endpoint {
            SocketAddr::V4(v4) => v4.ip().to_ipv6_mapped(),
            SocketAddr::V6(v6) => *v6.ip(),
        };
        let mut bytes = [0; PIN_LEN];
        bytes[..4].copy_from_slice(&self.backend);
        bytes[4..8].copy_from_slice(&self.since.to_be_bytes());
        bytes[8..24].copy_from_slice(&address.octets());
        bytes[24..].copy_from_slice(&self.endpoint.port().to_be_bytes());
        bytes
    }

    fn from_bytes(bytes: &[u8; PIN_LEN]) -> Self {
        let [b0, b1, b2, b3, s0, s1, s2, s3, address @ .., p0, p1] = *bytes;
        let address = Ipv6Addr::from(address).to_canonical();
        Self {
            backend: [b0, b1, b2, b3],
            endpoint: (address, u16::from_be_bytes([p0, p1])).into(),
            since: u32::from_be_bytes([s0, s1, s2, s3]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Loads keys made of one byte each, of which the first is current.
    fn keys(bytes: &[u8]) -> SessionKeys {
        let key = |(index, byte): (usize, &u8)| {
            let key = SessionKey { secret: SecretKey::new([*byte; 32]), is_current: index == 0 };
            // In the reverse order of names, which must not matter.
            (format!("{}", 9 - index), Arc::new(key))
        };
        SessionKeys::new(&bytes.iter().enumerate().map(key).collect())
    }

    fn pins() -> Vec<Pin> {
        let pin = |n: u8, endpoint: &str| {
            let endpoint = endpoint.parse().expect("an address");
            Pin { backend: [n; 4], endpoint, since: 1_800_000_000 + u32::from(n) }
        };
        vec![pin(1, "10.0.0.1:8080"), pin(2, "[fd00::2]:80")]
    }

    #[test]
    fn session_token_is_read_by_all_data_planes_with_the_key() {
        let token = keys(&[1]).seal(&pins()).expect("a token");
        let opened = |keys: SessionKeys| keys.open(token.as_bytes());
        assert_eq!(opened(keys(&[1])), Some(OpenedToken { pins: pins(), is_outdated: false }));
        assert_eq!(opened(keys(&[2, 1])), Some(OpenedToken { pins: pins(), is_outdated: true }));
        assert_eq!(opened(keys(&[2])), None);
        assert_eq!(opened(SessionKeys::random().expect("random numbers")), None);
        assert_eq!(opened(SessionKeys::default()), None);
    }

    #[test]
    fn forged_and_truncated_session_tokens_are_rejected() {
        let keys = keys(&[1]);
        let token = keys.seal(&pins()).expect("a token").into_bytes();
        for at in 0..token.len() {
            let mut forged = token.clone();
            forged[at] = if forged[at] == b'A' { b'B' } else { b'A' };
            assert_eq!(keys.open(&forged), None, "byte {at}");
            assert_eq!(keys.open(&token[..at]), None, "{at} bytes");
        }
        assert_eq!(keys.open(&[b'A'; 100_000]), None);
    }

    #[test]
    fn session_token_does_not_reveal_the_endpoint() {
        let keys = keys(&[1]);
        let (one, other) = (keys.seal(&pins()).expect("a token"), keys.seal(&pins()).expect("a token"));
        assert!(one != other && one.len() <= MAX_TOKEN_LEN);
        let bytes = URL_SAFE_NO_PAD.decode(one).expect("base64");
        assert!(!bytes.windows(4).any(|part| part == [10, 0, 0, 1]));
    }

    #[test]
    fn largest_session_token_can_be_read() {
        let keys = keys(&[1]);
        let pins = vec![pins()[0]; MAX_PINS];
        let token = keys.seal(&pins).expect("a token");
        assert_eq!(keys.open(token.as_bytes()).map(|opened| opened.pins), Some(pins));
    }
}
