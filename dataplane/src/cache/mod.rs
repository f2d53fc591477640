//! The response cache of a pod: what may be stored, under which key, and in how much memory (decision 115).
//!
//! It touches no socket. `pipeline/cache.rs` builds the key of a request, and `http/proxy/cached` does the I/O.

mod body;
mod collapse;
mod entry;
mod freshness;
mod key;
mod memory;
mod selection;
mod store;

use std::sync::{Arc, LazyLock};

pub(crate) use self::body::{Body, GrowingBody};
use self::collapse::Collapser;
pub(crate) use self::collapse::{Lead, Turn, Waited};
pub(crate) use self::entry::{Draft, Entry};
pub(crate) use self::freshness::Terms;
pub(crate) use self::key::{Forwarded, Key, KeyHasher};
pub(crate) use self::selection::{Selection, whole_length};
use self::store::Store;
pub(crate) use self::store::Ticket;

/// The cache that all workers share.
pub(crate) struct Cache {
    pub(crate) store: Arc<Store>,
    pub(crate) collapser: LazyLock<Arc<Collapser>>,
    /// Has the secret of this process, and no input yet.
    pub(crate) hasher: KeyHasher,
}

impl Cache {
    /// Creates an empty cache of `size` bytes. The default size depends on the process's `memory_limit`.
    pub(crate) fn new(size: Option<usize>, memory_limit: Option<u64>) -> Self {
        Self {
            store: Arc::new(Store::new(size, memory_limit)),
            collapser: LazyLock::new(|| Arc::new(Collapser::new())),
            hasher: KeyHasher::random(),
        }
    }
}
