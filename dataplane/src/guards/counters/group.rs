//! What a replica knows about the other replicas of its Gateway, as requests read it.
//!
//! Replicas that hear each other have as much of a shared limit as they are of all replicas. So the shares of separate groups add
//! up to the limit, and a replica that is alone is a group of one.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU32, AtomicU64};
use std::time::{Duration, Instant};

use aws_lc_rs::hmac;
use postern_config::SecretKey;

/// More replicas count as this many, so that the cost of a request fits into 64 bits.
const LARGEST_COUNT: u32 = 1 << 13;
/// Clocks and periods stop here, after 71 years. With it, no time in a table needs more than 82 bits.
const LARGEST_MICROS: u64 = 1 << 51;

/// Turns instants into microseconds.
#[derive(Clone, Copy)]
pub(super) struct Clock(Instant);

impl Clock {
    pub(super) fn read(self, now: Instant) -> u64 {
        micros(now.saturating_duration_since(self.0))
    }
}

pub(super) fn micros(duration: Duration) -> u64 {
    duration.as_micros().min(LARGEST_MICROS.into()) as u64
}

/// The replicas of a Gateway.
pub(crate) struct Group {
    pub(super) clock: Clock,
    /// A request that reads half of a new key is counted under a key of its own, which does no harm.
    key: [AtomicU64; 2],
    replicas: AtomicU32,
    present: AtomicU32,
    /// When `present` expires. Requests check it, since the thread that talks to the operator may be busy compiling.
    present_until: AtomicU64,
}

/// This replica and those that it hears, out of all. Neither number is zero.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct Share {
    pub(crate) present: u32,
    pub(crate) replicas: u32,
}

impl Share {
    /// That of an only replica.
    pub(crate) const WHOLE: Self = Self { present: 1, replicas: 1 };
}

impl Group {
    /// Creates the group of an only replica.
    pub(super) fn new(key: [u64; 2]) -> Self {
        Self {
            clock: Clock(Instant::now()),
            key: key.map(AtomicU64::new),
            replicas: AtomicU32::new(1),
            present: AtomicU32::new(1),
            present_until: AtomicU64::new(0),
        }
    }

    pub(super) fn key(&self) -> [u64; 2] {
        self.key.each_ref().map(|half| half.load(Relaxed))
    }

    /// Derives the key of hashes from one that all replicas have. It tells nothing about that one.
    pub(super) fn derive_key(&self, secret: &SecretKey) {
        let derived = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret.expose()), b"postern rate limits");
        for (half, bytes) in self.key.iter().zip(derived.as_ref().as_chunks().0) {
            half.store(u64::from_le_bytes(*bytes), Relaxed);
        }
    }

    /// Returns the last known number of replicas, which is at least 1.
    pub(crate) fn replicas(&self) -> u32 {
        self.replicas.load(Relaxed)
    }

    /// Sets the number of replicas of the Gateway.
    pub(crate) fn set_replicas(&self, replicas: u32) {
        self.replicas.store(replicas.clamp(1, LARGEST_COUNT), Relaxed);
    }

    /// Sets the number of replicas that hear each other, this one included. After `until`, this one is alone.
    pub(crate) fn set_present(&self, present: u32, until: Instant) {
        self.present.store(present.max(1), Relaxed);
        self.present_until.store(self.clock.read(until), Relaxed);
    }

    /// Makes this replica count alone.
    pub(crate) fn leave(&self) {
        self.present_until.store(0, Relaxed);
    }

    /// Returns the share of the limits that this replica counts against.
    pub(crate) fn share(&self, now: Instant) -> Share {
        self.share_at(self.clock.read(now))
    }

    pub(super) fn share_at(&self, micros: u64) -> Share {
        let replicas = self.replicas();
        let is_heard = micros < self.present_until.load(Relaxed);
        Share { present: if is_heard { self.present.load(Relaxed).min(replicas) } else { 1 }, replicas }
    }
}
