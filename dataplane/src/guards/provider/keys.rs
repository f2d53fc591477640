//! The keys of an issuer, ready for verifying signatures.

use jsonwebtoken::DecodingKey;
use postern_config::access::key_set::{self, Key, Material};

/// One version of a key set.
pub(crate) struct Keys {
    /// Changes whenever the keys do, which revokes the tokens that are cached.
    pub(super) version: u64,
    pub(super) listed: Vec<Key>,
}

/// How many keys are tried for one token, since each try takes up to a millisecond.
const MAX_TRIED_KEYS: usize = 8;

impl Keys {
    pub(super) fn new(listed: Vec<Key>) -> Self {
        Self { version: super::unique_id(), listed }
    }

    /// Reads a set from a Secret. Fails if it has no usable key.
    pub(crate) fn given(json: &str) -> Result<Self, String> {
        key_set::parse(json.as_bytes(), true).map(Self::new)
    }

    /// Returns whether a key has this `kid`.
    pub(super) fn has(&self, id: &str) -> bool {
        self.listed.iter().any(|key| key.id.as_deref() == Some(id))
    }

    /// Returns the keys that may have signed a token with this `alg` and `kid`: all without a `kid`, else those that it names, else
    /// those without a name.
    pub(super) fn candidates(&self, algorithm: &str, id: Option<&str>) -> impl Iterator<Item = DecodingKey> {
        let named = id.filter(|id| self.has(id));
        let fits = move |key: &&Key| {
            key.algorithms.contains(&algorithm) && (id.is_none() || key.id.as_deref() == named)
        };
        self.listed.iter().filter(fits).take(MAX_TRIED_KEYS).filter_map(|key| match &key.material {
            Material::Rsa { modulus, exponent } => {
                Some(DecodingKey::from_rsa_raw_components(modulus, exponent))
            }
            Material::Point(point) => Some(DecodingKey::from_ec_der(point)),
            Material::Edwards(point) => Some(DecodingKey::from_ed_der(point)),
            Material::Symmetric(secret) => DecodingKey::from_secret(secret).ok(),
        })
    }
}
