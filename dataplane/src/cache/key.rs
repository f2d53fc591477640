//! The keys of stored responses. They are hashes with a secret, so clients cannot search for collisions.

use std::hash::{BuildHasher as _, Hasher as _, RandomState};
use std::ops::RangeInclusive;

use http::{HeaderName, header};
use pingora_cache::VarianceBuilder;
use postern_config::routing;
use siphasher::sip128::{Hasher128 as _, SipHasher24};

use crate::codec::forwarding::{Forwarding, is_forwarding_header};
use crate::codec::{RequestHeader, sanitize, target, via};

/// A URL within a namespace. It groups the responses that an unsafe request invalidates, and decides no hit.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct Resource(pub(super) u64);

/// Identifies a response. The order keeps the responses of a resource together, and within it those of a request.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct Key {
    pub(super) resource: Resource,
    /// All that counts before the response is known.
    pub(super) request: [u8; 16],
    /// The headers that `Vary` names; zero if it names none.
    pub(super) variance: [u8; 16],
}

/// Hashes the parts of a key.
#[derive(Clone, Copy)]
pub(crate) struct KeyHasher(SipHasher24);

/// A request as its backend gets it.
#[derive(Clone, Copy)]
pub(crate) struct Forwarded<'a> {
    pub(crate) head: &'a RequestHeader,
    /// `None` if the forwarding headers are part of the head.
    pub(crate) forwarding: Option<&'a Forwarding>,
}

impl KeyHasher {
    pub(super) fn random() -> Self {
        let secret = RandomState::new();
        Self(SipHasher24::new_with_keys(secret.hash_one(0), secret.hash_one(1)))
    }

    /// Adds a number.
    pub(crate) fn number(&mut self, number: u64) {
        self.0.write_u64(number);
    }

    /// Adds bytes with their length, so that they cannot run into the next part.
    pub(crate) fn bytes(&mut self, bytes: &[u8]) {
        self.0.write_u32(bytes.len() as u32);
        self.0.write(bytes);
    }

    /// Returns the resource at a host and a target, as a client writes them.
    pub(crate) fn resource(mut self, namespace: &str, authority: &str, path_and_query: &str) -> Resource {
        let (path, query) = path_and_query.split_once('?').unwrap_or((path_and_query, ""));
        for part in [namespace, &*routing::host(authority), &*target::normalize(path), query] {
            self.bytes(part.as_bytes());
        }
        Resource(self.0.finish())
    }

    /// Returns the key of the parts that were added.
    pub(crate) fn finish(mut self, resource: Resource) -> Key {
        self.number(resource.0);
        Key { resource, request: self.0.finish128().as_bytes(), variance: [0; 16] }
    }
}

impl Resource {
    /// Returns the range of all its keys.
    pub(super) fn keys(self) -> RangeInclusive<Key> {
        let filled = |byte| Key { resource: self, request: [byte; 16], variance: [byte; 16] };
        filled(0)..=filled(u8::MAX)
    }
}

impl Key {
    /// Returns the range of the keys that differ from it only in their variance.
    pub(super) fn variants(self) -> RangeInclusive<Self> {
        Self { variance: [0; 16], ..self }..=Self { variance: [u8::MAX; 16], ..self }
    }

    /// Returns the key of a request among responses that vary by these headers.
    pub(super) fn varied(self, names: &[HeaderName], request: Forwarded<'_>) -> Self {
        let mut variance = VarianceBuilder::new();
        for name in names {
            variance.add_owned_value(name.as_str(), request.value(name));
        }
        Self { variance: variance.finalize().unwrap_or_default(), ..self }
    }
}

impl Forwarded<'_> {
    /// Returns the lines of a header. Each follows a separator, so that an empty header differs from a missing one.
    fn value(self, name: &HeaderName) -> Vec<u8> {
        let mut value = Vec::new();
        let is_list = !matches!(*name, header::COOKIE | header::AUTHORIZATION);
        let mut add = |line: &[u8]| {
            value.extend_from_slice(if is_list { b", " } else { b"\r\n" });
            value.extend_from_slice(line);
        };
        match self.forwarding.filter(|_| is_forwarding_header(name)) {
            Some(forwarding) => forwarding.for_each(self.head, target::authority(self.head), |own, line| {
                if own == name {
                    add(line.as_bytes());
                }
            }),
            None => self.head.headers.get_all(name).iter().for_each(|line| add(line.as_bytes())),
        }
        // A backend may read `X_User` as `X-User`. No value has the line feed that sets these apart.
        for (other, line) in &self.head.headers {
            if other != name && sanitize::is_same(other, name) {
                add(&[b"\n".as_slice(), other.as_str().as_bytes(), b":", line.as_bytes()].concat());
            }
        }
        match *name {
            header::VIA => add(via::entry(self.head.version).as_bytes()),
            // RFC 9111 section 4.1 permits this where the syntax is known. The order may express a preference.
            header::ACCEPT_ENCODING | header::ACCEPT_LANGUAGE => {
                let elements = Vec::from_iter(value.split(|byte| *byte == b',').map(<[u8]>::trim_ascii));
                return elements.join(&b',').to_ascii_lowercase();
            }
            _ => {}
        }
        value
    }
}
