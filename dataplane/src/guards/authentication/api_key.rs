//! Authentication by API keys, of which only the SHA-256 digests are known.

use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use foldhash::HashMap;
use http::{HeaderMap, Method};
use postern_config::{ApiKeys, CredentialSource};

use super::source::{Found, Source};
use super::{Attempt, is_subject};

/// The keys of one method.
pub(super) struct Keys {
    pub(super) sources: Vec<Source>,
    /// The time of a lookup depends on the digest, which tells nothing about a key.
    names: HashMap<[u8; 32], Arc<str>>,
}

impl Keys {
    pub(super) fn new(keys: &ApiKeys) -> Result<Self, String> {
        let entry = |(digest, name): (&String, &String)| match from_hexadecimal(digest) {
            Some(digest) if is_subject(name) => Ok((digest, name.as_str().into())),
            Some(_) => Err("the name of an API key is not valid in a header"),
            None => Err("the digest of an API key is not SHA-256 in hexadecimal"),
        };
        Ok(Self {
            sources: keys.from.iter().map(Source::new).collect::<Result<_, _>>()?,
            names: keys.names.expose().iter().map(entry).collect::<Result<_, _>>()?,
        })
    }

    /// Checks the key in the first place that has one. Returns `None` if there is none.
    pub(super) fn attempt(&self, headers: &HeaderMap, method: usize) -> Option<Attempt> {
        let name = match self.sources.iter().find_map(|source| source.find(headers))? {
            Found::One([]) | Found::Several => None,
            Found::One(key) => self.names.get(digest(&SHA256, key).as_ref()),
        };
        Some(Attempt::of(name.cloned(), method))
    }
}

/// Returns the challenge that RFC 9110 section 15.5.2 requires of a 401 response. It has the scheme of the keys, if they have one.
pub(super) fn challenge(keys: &ApiKeys) -> String {
    let scheme = keys.from.iter().find_map(|source| match source {
        CredentialSource::Header { name, prefix } if name == "authorization" => prefix.strip_suffix(' '),
        _ => None,
    });
    // A scheme is a token, like a method.
    let scheme = scheme.filter(|it| Method::from_bytes(it.as_bytes()).is_ok());
    format!("{} realm=\"Restricted\"", scheme.unwrap_or("ApiKey"))
}

fn from_hexadecimal(text: &str) -> Option<[u8; 32]> {
    let digits: &[u8; 64] = text.as_bytes().try_into().ok()?;
    let mut bytes = [0; 32];
    for (at, digit) in digits.iter().enumerate() {
        bytes[at / 2] = bytes[at / 2] << 4 | char::from(*digit).to_digit(16)? as u8;
    }
    Some(bytes)
}
