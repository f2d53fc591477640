//! Versions of a configuration, which follow from its content alone.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::{Config, Delta, ResourceKey, SharedMap};

/// The digest of a resource: the first half of the SHA-256 of its JSON.
#[derive(Clone, Copy, Eq, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Digest([u8; 16]);

/// Why a resource that is too large is refused.
pub const TOO_LARGE: &str = "it is larger than 3 MiB";

/// The digest of each resource of a configuration.
pub type Inventory = SharedMap<ResourceKey, Digest>;

/// The version of a configuration: a digest of its content, so that all replicas of the operator agree on it.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Version(String);

/// A configuration with its version and the digests of its resources.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct VersionedConfig {
    /// The configuration.
    pub config: Arc<Config>,
    /// The digests of its resources.
    pub inventory: Inventory,
    /// Its version.
    pub version: Version,
    /// Resources that are too large to send, or whose list of policies is, and that fail instead.
    pub too_large: BTreeSet<ResourceKey>,
}

/// Maximum size in bytes of the JSON of a resource. Objects in a cluster are smaller, since etcd accepts 1.5 MiB.
pub const MAX_RESOURCE_SIZE: usize = 3 * 1024 * 1024;

impl VersionedConfig {
    /// Computes the version of a configuration.
    pub fn new(config: &Config) -> Self {
        Self::default().updated(config)
    }

    /// Returns a newer configuration with its version, hashing only the resources that differ from this one.
    pub fn updated(&self, newer: &Config) -> Self {
        let Delta { set, removed } = self.config.diff(newer);
        // What is still too large differs from its replacement, so it is found again.
        let (mut inventory, mut too_large) = (self.inventory.clone(), BTreeSet::new());
        for key in &removed {
            inventory.remove(key);
        }
        let mut failing = Vec::new();
        for resource in set {
            let (key, body) = (resource.key(), resource.body());
            if body.len() > MAX_RESOURCE_SIZE {
                failing.extend(key.policy_target().and_then(|target| newer.resource(&target)));
                failing.push(resource);
            } else {
                inventory.insert(key, Digest::of(body.as_bytes()));
            }
        }
        let mut replacements = Delta::default();
        for replacement in failing.iter().map(|resource| resource.failing(TOO_LARGE)) {
            inventory.insert(replacement.key(), Digest::of(replacement.body().as_bytes()));
            too_large.insert(replacement.key());
            replacements.set.push(replacement);
        }
        // Start from the newer one, which shares the most with the next.
        let mut config = newer.clone();
        config.apply(replacements);
        let version = self.version.updated(&self.inventory, &inventory);
        Self { config: Arc::new(config), inventory, version, too_large }
    }

    /// Returns the changes that bring a client that holds `held` to this configuration.
    pub fn delta_from(&self, held: &Inventory) -> Delta {
        let mut delta = Delta::default();
        for change in held.changes(&self.inventory) {
            match change.new {
                Some(_) => delta.set.extend(self.config.resource(change.key)),
                None => delta.removed.push(change.key.clone()),
            }
        }
        delta
    }
}

impl Default for Version {
    /// Returns the version of the configuration without resources.
    fn default() -> Self {
        Self(hex(&[0; 16]))
    }
}

impl Digest {
    /// The digest of a refused resource in the inventory of a data plane. It matches none that an operator computes, so the
    /// resource is sent again on the next stream.
    pub const REFUSED: Self = Self([0; 16]);

    /// Computes the digest of a body.
    pub fn of(body: &[u8]) -> Self {
        Self(first_half(Sha256::digest(body)))
    }

    /// Returns the bytes.
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns the digest with these bytes, or `None` unless there are 16.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self)
    }
}

impl Version {
    /// Returns the version of `new`, where this is that of `old`.
    ///
    /// A version is the sum of a hash for each resource, so that a change hashes only what it changes. Somebody who writes thousands
    /// of objects could make two sums equal, so digests decide what is sent, and versions do not.
    ///
    /// The keys of session tickets do not count. The replicas of the operator learn new ones at different times, and the leader has to
    /// recognize the versions that the others send meanwhile.
    fn updated(&self, old: &Inventory, new: &Inventory) -> Self {
        let term = |key: &ResourceKey, digest: Option<&Digest>| {
            let hash =
                digest.map(|digest| Sha256::new().chain_update(digest.0).chain_update(key.to_string()));
            hash.map_or(0, |hash| u128::from_be_bytes(first_half(hash.finalize())))
        };
        let mut sum = u128::from_str_radix(&self.0, 16).unwrap_or_default();
        for change in old.changes(new).filter(|it| !matches!(it.key, ResourceKey::TicketKeys(_))) {
            sum = sum.wrapping_sub(term(change.key, change.old)).wrapping_add(term(change.key, change.new));
        }
        Self(hex(&sum.to_be_bytes()))
    }

    /// Returns the version with this text, as received from a peer.
    pub fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }

    /// Returns the text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

fn first_half(hash: impl AsRef<[u8]>) -> [u8; 16] {
    hash.as_ref().first_chunk().copied().expect("SHA-256 has 32 bytes")
}

fn hex(bytes: &[u8; 16]) -> String {
    format!("{:032x}", u128::from_be_bytes(*bytes))
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex(&self.0))
    }
}

impl From<Digest> for String {
    fn from(digest: Digest) -> Self {
        hex(&digest.0)
    }
}

impl TryFrom<String> for Digest {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let number = u128::from_str_radix(&text, 16).ok().filter(|_| text.len() == 32);
        number.map(|number| Self(number.to_be_bytes())).ok_or_else(|| format!("`{text}` is not a digest"))
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
