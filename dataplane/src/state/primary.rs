//! Follows a backend with a standby from state to state, for a request or a connection that may turn to that standby.

use std::sync::Arc;

use super::State;
use crate::backend::{Backend, BackendIndex, Protection};

/// The backend that a route has chosen. It keeps no version of that backend alive.
#[derive(Clone)]
pub(crate) struct Primary {
    /// Where it was then. Indices rarely change.
    index: BackendIndex,
    name: Arc<str>,
    /// What it had then, which still binds the request after the backend has left the configuration.
    protection: Protection,
}

impl Primary {
    /// Remembers a backend of this state.
    pub(crate) fn new(state: &State, index: BackendIndex) -> Self {
        let backend = state.backend(index);
        Self { index, name: Arc::clone(&backend.name), protection: backend.protection() }
    }

    /// Returns its version in this state, which may be a later one.
    pub(crate) fn find<'s>(&self, state: &'s State) -> Option<&'s Arc<Backend>> {
        let unmoved = state.backends.get(self.index.0).filter(|backend| backend.name == self.name);
        unmoved.or_else(|| state.backend_named(&self.name))
    }

    /// Returns whether its traffic may go to this version of its standby. It has to be asked after every wait, with the current
    /// state, since the TLS settings of either backend may have changed.
    #[cold]
    pub(crate) fn accepts(&self, standby: &Backend, state: &State) -> bool {
        let offered = standby.protection();
        offered >= self.protection && self.find(state).is_none_or(|current| offered >= current.protection())
    }
}
