//! The workloads that are as desired. None is rendered and compared again before it changes, or one of its objects does.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use postern_config::{ObjectKey, SharedMap};
use postern_translate::workload::Workload;

use crate::object::ObjectRef;
use crate::translate::DesiredState;
use crate::translate::observe::owners;
use crate::watch::ManagedObject;

/// Workloads by Gateway, with the objects and the bundle that they were compared with.
#[derive(Default)]
pub struct Settled {
    workloads: BTreeMap<ObjectKey, Weak<Workload>>,
    managed: SharedMap<ObjectRef, Arc<ManagedObject>>,
    ca: Option<String>,
}

impl Settled {
    /// Forgets the workloads that are gone, and those whose objects have changed.
    pub fn follow(&mut self, desired: &DesiredState, ca: Option<&str>) {
        if self.ca.as_deref() != ca {
            *self = Self { ca: ca.map(Into::into), ..Self::default() };
        }
        let before = std::mem::replace(&mut self.managed, desired.cluster.managed.clone());
        for object in before.changes(&self.managed).filter_map(|change| change.old) {
            owners(&object.metadata).for_each(|gateway| _ = self.workloads.remove(&gateway));
        }
        self.workloads.retain(|_, workload| workload.strong_count() > 0);
    }

    /// Returns whether a workload is known to be as desired.
    pub fn contains(&self, gateway: &ObjectKey, workload: &Arc<Workload>) -> bool {
        self.workloads.get(gateway).is_some_and(|known| known.as_ptr() == Arc::as_ptr(workload))
    }

    /// Adds a workload all of whose objects are as desired in the state that was followed last.
    pub fn insert(&mut self, gateway: &ObjectKey, workload: &Arc<Workload>) {
        self.workloads.insert(gateway.clone(), Arc::downgrade(workload));
    }
}
