//! What one round of the applier has decided, and the objects of a workload that follow from it.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_translate::workload::Workload;

use super::object::{DesiredObject, objects};
use super::rollout::Queue;
use crate::translate::DesiredState;
use crate::translate::daemon_sets::POD_KINDS;

/// The inputs that all jobs of a round share.
pub struct Round {
    /// The state to apply.
    pub desired: Arc<DesiredState>,
    /// The bundle that data planes trust.
    pub ca: Option<String>,
    /// The Deployments and DaemonSets that may not get a new revision now.
    pub rollouts: Queue,
    /// The Services whose load balancers wait for a turn.
    pub waiting_services: BTreeSet<ObjectKey>,
}

impl Round {
    /// Returns all objects of a workload.
    pub fn objects(&self, workload: &Workload) -> Vec<DesiredObject> {
        let mut objects = objects(workload, self.ca.as_deref());
        objects.iter_mut().for_each(|object| object.keep_foreign_probe(&self.desired.cluster));
        objects
    }

    /// Returns the objects of a workload that do not wait for a turn.
    pub fn due_objects(&self, workload: &Workload) -> Vec<DesiredObject> {
        let mut objects = self.objects(workload);
        objects.retain(|it| it.kind != "Service" || !self.waiting_services.contains(&it.key));
        // An adoption replaces no pods, so it does not wait for a turn.
        objects.retain(|it| {
            !POD_KINDS.contains(&it.kind)
                || !self.rollouts.waiting.contains(&it.key)
                || it.is_orphan(&self.desired.cluster)
        });
        for object in objects.iter_mut().filter(|object| POD_KINDS.contains(&object.kind)) {
            object.is_dry_run = self.rollouts.dry_runs.contains(&object.key);
        }
        objects
    }
}
