//! Backups of the fake cluster, as etcd makes and restores them.

use std::collections::BTreeMap;

use serde_json::Value;

use super::owners::FieldOwners;
use super::{Cluster, Key};

/// All objects of a cluster, and its revision.
pub struct Backup {
    objects: BTreeMap<Key, Value>,
    owners: FieldOwners,
    version: u64,
}

impl Cluster {
    /// Saves all objects and the revision.
    pub fn save(&self) -> Backup {
        let state = self.state();
        Backup { objects: state.objects.clone(), owners: state.owners.clone(), version: state.version }
    }

    /// Returns to a backup without raising the revision (kubernetes#107457). Watches get no event about it. They stay open, and can be
    /// resumed from the versions that are lost.
    pub fn restore(&self, backup: Backup) {
        let mut state = self.state();
        (state.objects, state.owners, state.version) = (backup.objects, backup.owners, backup.version);
        state.watches.forget_after(backup.version);
    }
}
