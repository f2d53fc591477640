//! Limits the reconciliations that write at the same time, so that a namespace with a slow admission webhook delays no other.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};

use tokio::sync::Semaphore;

use crate::queue::{MAX_BUSY, MAX_BUSY_IN_NAMESPACE};
use crate::sync::lock;

/// Limits concurrent reconciliations, in total and per namespace. A reconciliation takes its namespace's permit first, so one
/// namespace has only a few waiters in the first-come, first-served queue of the total limit.
pub struct Slots {
    all: Semaphore,
    namespaces: Mutex<BTreeMap<String, Weak<Semaphore>>>,
}

impl Default for Slots {
    fn default() -> Self {
        Self { all: Semaphore::new(MAX_BUSY), namespaces: Mutex::default() }
    }
}

impl Slots {
    /// Waits until a reconciliation in this namespace may run. It counts against the limits until the result is dropped.
    pub async fn take(&self, namespace: &str) -> impl Sized + use<'_> {
        let own = self.of(namespace).acquire_owned().await;
        (own, self.all.acquire().await)
    }

    fn of(&self, namespace: &str) -> Arc<Semaphore> {
        let mut namespaces = lock(&self.namespaces);
        namespaces.get(namespace).and_then(Weak::upgrade).unwrap_or_else(|| {
            let new = Arc::new(Semaphore::new(MAX_BUSY_IN_NAMESPACE));
            namespaces.retain(|_, slots| slots.strong_count() > 0);
            namespaces.insert(namespace.into(), Arc::downgrade(&new));
            new
        })
    }
}
