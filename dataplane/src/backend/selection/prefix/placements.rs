//! What a data plane knows of the prompts that it and the other replicas of its Gateway have sent to model servers.

use std::collections::VecDeque;
use std::fmt;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::Mutex;
use std::time::Instant;

use aws_lc_rs::hmac;
use foldhash::HashMap;
use postern_common::lock;
use postern_config::SecretKey;
use postern_config::wire::Placement;
use tokio::sync::Notify;

use super::index::{Index, holder};
use super::prompt::{Prompt, size};
use crate::backend::version::WeakBackend;

/// The placements of all backends with the algorithm `Prefix`. Its lock may be taken under that of a queue, never the other way.
pub(crate) struct Placements {
    pub(in crate::backend) known: Mutex<Known>,
    /// Tells the exchange with the other replicas that it has news.
    pub(in crate::backend) changed: Notify,
}

#[derive(Default)]
pub(in crate::backend) struct Known {
    /// The key of the hashes. Without it, nobody can test a guess of a prompt against them.
    pub(super) key: [u64; 2],
    pub(in crate::backend) index: Index,
    /// By the ID of the backend.
    pub(in crate::backend) backends: HashMap<u64, Servers>,
    /// The placements that the other replicas have yet to be told; `None` while there are none to tell.
    pub(in crate::backend) untold: Option<VecDeque<Placement>>,
}

/// The model servers of one backend.
#[derive(Default)]
pub(in crate::backend) struct Servers {
    pub(in crate::backend) backend: WeakBackend,
    /// By the ID of the endpoint.
    pub(super) all: HashMap<u32, Server>,
    /// Since when the first requests in the queues of the other replicas wait.
    pub(in crate::backend) waiting_elsewhere: Vec<Instant>,
}

#[derive(Default)]
pub(super) struct Server {
    /// Its last prompts. They show that a popular beginning, such as a system prompt, is at more endpoints than the index can name.
    recent: VecDeque<Prompt>,
    /// The bytes of prompts that it had to compute, which is a measure of how full its cache is.
    pub(super) missed: u64,
}

/// So many prompts are in the cache of any server.
const RECENT: usize = 8;

impl Default for Placements {
    fn default() -> Self {
        // The standard library seeds this from the operating system.
        let random = RandomState::new();
        let known = Known { key: [random.hash_one(0), random.hash_one(1)], ..Known::default() };
        Self { known: Mutex::new(known), changed: Notify::new() }
    }
}

impl Placements {
    /// Derives the key of the hashes from one that all replicas of the Gateway have, and no other Gateway.
    pub(crate) fn derive_key(&self, secret: &SecretKey) {
        let derived = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret.expose()), b"postern prompts");
        for (half, bytes) in lock(&self.known).key.iter_mut().zip(derived.as_ref().as_chunks().0) {
            *half = u64::from_le_bytes(*bytes);
        }
    }

    /// Returns whether any backend has the algorithm.
    pub(crate) fn is_used(&self) -> bool {
        !lock(&self.known).backends.is_empty()
    }
}

impl Known {
    /// Returns a function that tells how many blocks of a prompt an endpoint of a backend probably has in its cache.
    pub(super) fn matches<'a>(&'a self, backend: u64, prompt: &'a Prompt) -> impl Fn(u32) -> usize + 'a {
        let mut deepest = HashMap::default();
        for (before, block) in prompt.0.iter().enumerate() {
            deepest.extend(self.index.holders(block ^ backend).map(|holder| (holder, before + 1)));
        }
        let servers = self.backends.get(&backend);
        move |endpoint| {
            let recent = servers.and_then(|it| it.all.get(&endpoint)).into_iter().flat_map(|it| &it.recent);
            let indexed = deepest.get(&holder(endpoint)).copied();
            recent.map(|sent| sent.common(prompt)).chain(indexed).max().unwrap_or(0)
        }
    }

    /// Records that an endpoint of a backend is sent a prompt. Returns how many bytes of it the endpoint was sent before.
    pub(in crate::backend) fn record(&mut self, backend: u64, endpoint: u32, prompt: &Prompt) -> usize {
        let matched = size(self.matches(backend, prompt)(endpoint));
        if let Some(server) = self.backends.get_mut(&backend).and_then(|it| it.all.get_mut(&endpoint)) {
            server.missed = server.missed.saturating_add((prompt.size() - matched) as u64);
            server.recent.truncate(RECENT - 1);
            server.recent.push_front(prompt.clone());
            prompt.0.iter().for_each(|block| self.index.insert(block ^ backend, endpoint));
        }
        matched
    }
}

impl fmt::Debug for Placements {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Placements")
    }
}
