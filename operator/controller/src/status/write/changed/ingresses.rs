//! Finds changed Ingresses. They have no conditions, so their parts that are not served are reported as Events.

use std::time::Duration;

use postern_translate::kinds::{Kind, ObjectRef};
use tokio::time::Instant;

use super::StatusWriter;
use crate::object::regarding;
use crate::status::events::Notice;
use crate::translate::DesiredState;

/// The pause before retrying warnings that exceeded the limit on Events.
const RETRY: Duration = Duration::from_secs(10);

/// Returns the Ingresses whose object or translation result differs between two states.
pub(super) fn changed<'a>(
    last: &'a DesiredState,
    desired: &'a DesiredState,
) -> impl Iterator<Item = ObjectRef> {
    let objects = last.cluster.objects.ingresses.changed_keys(&desired.cluster.objects.ingresses);
    let outcomes = last.translation.statuses.ingresses.changed_keys(&desired.translation.statuses.ingresses);
    objects.chain(outcomes).map(|key| (Kind::Ingress, key.clone()))
}

impl StatusWriter {
    /// Publishes an Ingress's new warnings as Events. Rate-limited ones are retried, since no status has them.
    pub(super) fn publish_warnings(&mut self, last: &DesiredState, desired: &DesiredState, name: &ObjectRef) {
        let waiting = self.unpublished.remove(name).unwrap_or_default();
        let (Some(outcome), Some(ingress), Some(resource)) = (
            desired.translation.statuses.ingresses.get(&name.1),
            desired.cluster.objects.ingresses.get(&name.1),
            desired.cluster.resources.get(Kind::Ingress.as_str()),
        ) else {
            return;
        };
        let before = last.translation.statuses.ingresses.get(&name.1);
        let notices = outcome.warnings.iter().filter_map(|warning| {
            let is_new = before.is_none_or(|before| !before.warnings.contains(warning));
            let notice = Notice::warning(&warning.reason, warning.message.clone());
            (is_new || waiting.contains(&notice)).then_some(notice)
        });
        let rest = self.patcher.events.publish(&regarding(resource, &ingress.metadata), notices.collect());
        if !rest.is_empty() {
            self.compare_again(name.clone(), Instant::now() + RETRY);
            self.unpublished.insert(name.clone(), rest);
        }
    }
}
