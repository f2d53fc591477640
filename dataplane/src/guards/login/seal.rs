//! Encrypts and authenticates what a login leaves with a browser.
//!
//! A sealed value is, in base64url: the byte 1, a random salt, and the output of AES-256-GCM. Cookies outlive upgrades, so every
//! later release has to open this format.
//!
//! Each value has a key of its own, derived from the salt. Anyone can make a data plane seal values by starting logins, and under
//! one key, random nonces would repeat too soon.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, MAX_TAG_LEN, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::digest::{Context, SHA256};
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use aws_lc_rs::rand::{SecureRandom, SystemRandom};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use postern_config::SecretKey;

use crate::codec::fault::Fault;

const VERSION: u8 = 1;
const SALT_LEN: usize = 24;

/// Seals and opens the values of one login.
#[derive(Clone, Copy)]
pub(crate) struct Sealer<'a> {
    /// The first one seals, and all open.
    pub(crate) keys: &'a [SecretKey],
    /// The digest of the settings under which values are valid.
    pub(crate) binding: &'a [u8; 32],
}

/// A value that one of the keys has sealed.
pub(crate) struct Opened {
    pub(crate) bytes: Vec<u8>,
    /// Tells it from all other sealed values.
    pub(super) salt: [u8; SALT_LEN],
    /// Whether its key will be gone.
    pub(super) is_outdated: bool,
}

impl Sealer<'_> {
    /// Returns text that opens only for the same `purpose`. Fails without a key or without random numbers.
    pub(crate) fn seal(self, purpose: &str, bytes: &[u8]) -> Result<String, Fault> {
        let salt = random()?;
        let mut sealed = [&[VERSION][..], &salt, bytes].concat();
        let key = self.keys.first().and_then(|key| self.derive(key, &salt, purpose));
        let tag = key.and_then(|key| {
            key.seal_in_place_separate_tag(nonce(), Aad::empty(), &mut sealed[1 + SALT_LEN..]).ok()
        });
        sealed.extend(tag.ok_or_else(|| Fault::Authorization("no key for cookies".into()))?.as_ref());
        Ok(BASE64_URL_SAFE_NO_PAD.encode(sealed))
    }

    /// Returns `None` unless the text was sealed for this purpose, with these settings and one of the keys.
    pub(crate) fn open(self, purpose: &str, text: &[u8]) -> Option<Opened> {
        let sealed = BASE64_URL_SAFE_NO_PAD.decode(text).ok()?;
        let (salt, sealed) = sealed.strip_prefix(&[VERSION])?.split_first_chunk()?;
        self.keys.iter().enumerate().find_map(|(index, key)| {
            let (key, mut bytes) = (self.derive(key, salt, purpose)?, sealed.to_vec());
            let length = key.open_in_place(nonce(), Aad::empty(), &mut bytes).ok()?.len();
            bytes.truncate(length);
            Some(Opened { bytes, salt: *salt, is_outdated: index > 0 })
        })
    }

    fn derive(self, key: &SecretKey, salt: &[u8; SALT_LEN], purpose: &str) -> Option<LessSafeKey> {
        let secret = Salt::new(HKDF_SHA256, salt).extract(key.expose());
        let info = [&b"postern login 1"[..], self.binding, purpose.as_bytes()];
        Some(LessSafeKey::new(UnboundKey::from(secret.expand(&info, &AES_256_GCM).ok()?)))
    }
}

/// Returns the length of the text for this many bytes.
pub(super) fn sealed_length(bytes: usize) -> usize {
    ((1 + SALT_LEN + bytes + MAX_TAG_LEN) * 4).div_ceil(3)
}

/// Returns a digest of a list, which differs for lists whose items join to the same text.
pub(super) fn digest<'a>(items: impl IntoIterator<Item = &'a str>) -> [u8; 32] {
    let mut context = Context::new(&SHA256);
    for item in items {
        context.update(&(item.len() as u64).to_be_bytes());
        context.update(item.as_bytes());
    }
    let mut digest = [0; 32];
    digest.copy_from_slice(context.finish().as_ref());
    digest
}

/// Returns the first 64 bits of [`digest`].
pub(super) fn short_digest<'a>(items: impl IntoIterator<Item = &'a str>) -> u64 {
    let digest = digest(items);
    u64::from_be_bytes(std::array::from_fn(|index| digest[index]))
}

/// Fails if the operating system provides no random numbers.
pub(super) fn random<const N: usize>() -> Result<[u8; N], Fault> {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).map_err(|_| Fault::Authorization("no random numbers".into()))?;
    Ok(bytes)
}

/// A key seals only once.
fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}
