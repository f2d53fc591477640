//! Adds the condition `postern.dev/Shadowed`, which is computed apart from translation, to the statuses of routes.

use std::sync::Arc;

use postern_config::RouteName;
use postern_translate::api::{ParentReference, RouteStatus};
use postern_translate::{SHADOWED, shadows};

use super::StatusWriter;

impl StatusWriter {
    /// Adds the condition `postern.dev/Shadowed` to the `wanted` status of a route. Until a new leader has analyzed all routes,
    /// it copies the condition from the `present` status, so that a restart causes no writes.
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

    /// Returns the messages of the condition `postern.dev/Shadowed` that we have written into a status.
    pub(in crate::status::write) fn written_shadows(
        &self,
        status: Option<&RouteStatus>,
    ) -> Vec<(ParentReference, String)> {
        let parents = status.into_iter().flat_map(|status| &status.parents);
        let messages =
            parents.filter(|parent| parent.controller_name == self.controller).filter_map(|parent| {
                let condition = parent.conditions.iter().find(|condition| condition.kind == SHADOWED)?;
                Some((parent.parent_ref.clone(), condition.message.clone()))
            });
        messages.collect()
    }
}
