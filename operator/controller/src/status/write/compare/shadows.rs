//! Adds the condition `postern.dev/Shadowed`, which is computed apart from translation, to the statuses of routes.

use std::sync::Arc;

use postern_config::RouteName;
use postern_translate::api::{ParentReference, RouteStatus};
use postern_translate::{SHADOWED, shadows};

use super::StatusWriter;
use crate::translate::DesiredState;

impl StatusWriter {
    /// Returns the routes whose condition may have changed since the last call.
    pub(in crate::status::write) fn changed_shadows(&mut self, desired: &DesiredState) -> Vec<RouteName> {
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

    /// Adds the condition. A new leader keeps the present one until it has analyzed all routes, so that a restart writes nothing.
    pub(super) fn with_shadows(
        &self,
        name: &RouteName,
        mut wanted: Arc<RouteStatus>,
        present: Option<&RouteStatus>,
    ) -> Arc<RouteStatus> {
        let messages = match &self.shadowed {
            Some(shadowed) => shadowed.get(name).map(|messages| messages.to_vec()).unwrap_or_default(),
            None => self.written_shadows(present),
        };
        if !messages.is_empty() {
            shadows::mark(Arc::make_mut(&mut wanted), &messages);
        }
        wanted
    }

    fn written_shadows(&self, status: Option<&RouteStatus>) -> Vec<(ParentReference, String)> {
        let parents = status.into_iter().flat_map(|status| &status.parents);
        let messages =
            parents.filter(|parent| parent.controller_name == self.controller).filter_map(|parent| {
                let condition = parent.conditions.iter().find(|condition| condition.kind == SHADOWED)?;
                Some((parent.parent_ref.clone(), condition.message.clone()))
            });
        messages.collect()
    }
}
