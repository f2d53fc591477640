//! The memory for the encoders that compress responses. A response that finds none left is sent uncompressed.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};

/// The memory of all encoders in bytes, unless the container has little memory.
const MAX_ENCODER_MEMORY: usize = 128 * 1024 * 1024;

/// The memory that all encoders of a data plane may use.
#[derive(Debug)]
pub(crate) struct EncoderBudget {
    total: usize,
    used: AtomicUsize,
    refused: AtomicU64,
}

/// Bytes of the budget, which are returned when this is dropped.
#[derive(Debug)]
pub(crate) struct EncoderClaim {
    budget: Arc<EncoderBudget>,
    bytes: usize,
}

impl EncoderBudget {
    /// Creates the budget. `memory_limit` is that of the container in bytes, if it has one.
    pub(super) fn new(memory_limit: Option<u64>) -> Arc<Self> {
        let eighth = memory_limit.and_then(|limit| usize::try_from(limit / 8).ok());
        let total = eighth.unwrap_or(usize::MAX).min(MAX_ENCODER_MEMORY);
        Arc::new(Self { total, used: AtomicUsize::new(0), refused: AtomicU64::new(0) })
    }

    /// Claims bytes; `None` if too few are left.
    ///
    /// A response without a length may last for hours. Such responses leave a quarter of the budget to the others.
    pub(crate) fn claim(self: &Arc<Self>, bytes: usize, has_length: bool) -> Option<EncoderClaim> {
        let limit = if has_length { self.total } else { self.total / 4 * 3 };
        if self
            .used
            .fetch_update(Relaxed, Relaxed, |used| Some(used + bytes).filter(|it| *it <= limit))
            .is_err()
        {
            self.refused.fetch_add(1, Relaxed);
            return None;
        }
        Some(EncoderClaim { budget: Arc::clone(self), bytes })
    }

    /// Returns the bytes that are claimed now.
    pub(crate) fn used(&self) -> usize {
        self.used.load(Relaxed)
    }

    /// Returns how many claims were refused so far.
    pub(crate) fn refused(&self) -> u64 {
        self.refused.load(Relaxed)
    }
}

impl Drop for EncoderClaim {
    fn drop(&mut self) {
        self.budget.used.fetch_sub(self.bytes, Relaxed);
    }
}
