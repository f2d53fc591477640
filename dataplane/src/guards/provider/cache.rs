//! The tokens that were accepted, so that a signature is verified once and not for every request.

use std::hash::BuildHasher;
use std::ops::Range;
use std::sync::Arc;

use foldhash::fast::RandomState;
use postern_config::access::Claims;
use quick_cache::Weighter;
use quick_cache::sync::Cache;
use serde_json::{Map, Value};

/// The accepted tokens of all verifiers of a data plane. Refused ones are not kept, so that only an issuer can fill it.
pub(super) struct TokenCache {
    entries: Cache<u64, Arc<Entry>, BySize>,
    hasher: RandomState,
}

/// What has accepted a token: the ID of a verifier, and the version of its keys.
pub(super) type Judge = (u64, u64);

struct Entry {
    judge: Judge,
    token: Box<[u8]>,
    valid: Range<f64>,
    claims: Arc<Claims>,
    /// In bytes.
    size: usize,
}

#[derive(Clone)]
struct BySize;

/// The memory for accepted tokens and their claims, in bytes.
const MAX_CACHED_BYTES: u64 = 16 * 1024 * 1024;
/// The usual size of an entry, in bytes.
const USUAL_SIZE: u64 = 4096;
/// How many bytes at the end of a token choose its entry. They are part of its signature, and so as good as random.
const HASHED: usize = 64;

impl Weighter<u64, Arc<Entry>> for BySize {
    fn weight(&self, _: &u64, entry: &Arc<Entry>) -> u64 {
        entry.size as u64
    }
}

impl Default for TokenCache {
    fn default() -> Self {
        let entries =
            Cache::with_weighter((MAX_CACHED_BYTES / USUAL_SIZE) as usize, MAX_CACHED_BYTES, BySize);
        Self { entries, hasher: RandomState::default() }
    }
}

impl TokenCache {
    /// Returns the claims of a token that this judge has accepted, if it is still valid.
    pub(super) fn get(&self, judge: Judge, token: &[u8]) -> Option<Arc<Claims>> {
        let entry = self.entries.get(&self.key(judge, token))?;
        let is_accepted = entry.judge == judge
            && is_same(&entry.token, token)
            && entry.valid.contains(&super::token::now());
        is_accepted.then(|| Arc::clone(&entry.claims))
    }

    /// Keeps an accepted token, and returns its claims.
    pub(super) fn insert(
        &self,
        judge: Judge,
        token: &[u8],
        claims: Map<String, Value>,
        valid: Range<f64>,
    ) -> Arc<Claims> {
        let size = 2 * size_of::<Entry>() + token.len() + object_size(&claims);
        let claims = Arc::new(Claims::of_token(claims));
        let entry = Entry { judge, token: token.into(), valid, claims: Arc::clone(&claims), size };
        self.entries.insert(self.key(judge, token), Arc::new(entry));
        claims
    }

    fn key(&self, judge: Judge, token: &[u8]) -> u64 {
        self.hasher.hash_one((judge, &token[token.len().saturating_sub(HASHED)..]))
    }
}

/// Compares in a time that does not depend on where the bytes differ.
fn is_same(a: &[u8], b: &[u8]) -> bool {
    let ((a_blocks, a_rest), (b_blocks, b_rest)) = (a.as_chunks(), b.as_chunks());
    let blocks =
        a_blocks.iter().zip(b_blocks).map(|(a, b)| u128::from_ne_bytes(*a) ^ u128::from_ne_bytes(*b));
    let rest = a_rest.iter().zip(b_rest).map(|(a, b)| u128::from(a ^ b));
    a.len() == b.len() && std::hint::black_box(blocks.chain(rest).fold(0, |all, it| all | it)) == 0
}

/// Estimates the memory of an object, in bytes. A small token can have claims that take a hundred times as much.
pub(crate) fn object_size(object: &Map<String, Value>) -> usize {
    // A node of the tree has room for 11 entries, and at least 5 unless it is the only one.
    let nodes = object.len().div_ceil(5) * 12 * size_of::<(String, Value)>();
    nodes + object.iter().map(|(name, value)| name.len() + value_size(value)).sum::<usize>()
}

fn value_size(value: &Value) -> usize {
    match value {
        Value::String(text) => text.capacity(),
        Value::Array(items) => {
            items.capacity() * size_of::<Value>() + items.iter().map(value_size).sum::<usize>()
        }
        Value::Object(object) => object_size(object),
        Value::Null | Value::Bool(_) | Value::Number(_) => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cached_token_counts_only_unchanged_in_its_time_and_for_its_judge() {
        let (cache, token) = (TokenCache::default(), [b'a'; 200]);
        cache.insert((1, 2), &token, Map::new(), 0.0..f64::MAX);
        assert!(cache.get((1, 2), &token).is_some());
        assert!(cache.get((1, 3), &token).is_none() && cache.get((0, 2), &token).is_none());
        for at in 0..token.len() {
            let mut changed = token;
            changed[at] = b'b';
            assert!(
                cache.get((1, 2), &changed).is_none() && cache.get((1, 2), &token[..at]).is_none(),
                "{at}"
            );
        }
        cache.insert((1, 2), &token, Map::new(), 0.0..1.0);
        assert!(cache.get((1, 2), &token).is_none());
    }

    #[test]
    fn cached_tokens_are_bounded_by_the_memory_of_their_claims() {
        let cache = TokenCache::default();
        let claims = Map::from_iter([("a".into(), vec![serde_json::json!({"b": 0}); 100].into())]);
        for number in 0..1000u32 {
            cache.insert((1, 2), &number.to_be_bytes(), claims.clone(), 0.0..f64::MAX);
        }
        assert!((1..300).contains(&cache.entries.len()), "{}", cache.entries.len());
    }
}
