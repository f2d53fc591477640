//! Finds the routes whose condition `postern.dev/Shadowed` may have changed.

use postern_config::RouteName;

use super::StatusWriter;
use crate::translate::DesiredState;

impl StatusWriter {
    /// Returns the routes whose condition `postern.dev/Shadowed` may have changed since the last call.
    pub(super) fn changed_shadows(&mut self, desired: &DesiredState) -> Vec<RouteName> {
        let before = std::mem::replace(&mut self.last_shadowed, self.shadowed.clone());
        let Some(now) = &self.shadowed else { return Vec::new() };
        if let Some(before) = &before {
            return before.changed_keys(now).cloned().collect();
        }
        let has_condition = |name: &&RouteName| {
            desired
                .cluster
                .objects
                .route(name)
                .is_some_and(|route| !self.written_shadows(route.status).is_empty())
        };
        desired.translation.statuses.routes.keys().filter(has_condition).chain(now.keys()).cloned().collect()
    }
}
