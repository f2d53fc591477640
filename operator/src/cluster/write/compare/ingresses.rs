//! Compares Ingresses. They have no conditions, so what is not served of one is published as Events.

use std::collections::BTreeSet;
use std::sync::Arc;

use k8s_openapi::api::networking::v1::IngressStatus;

use super::{StatusWriter, Target, regarding};
use crate::cluster::events::Notice;
use crate::cluster::translation::DesiredState;
use crate::cluster::write::orphan::is_written_by_us;

const KIND: &str = "Ingress";

impl StatusWriter {
    /// Queues the writes of statuses that differ, and publishes what was not said of the last state.
    pub(super) fn ingresses(&mut self, last: &DesiredState, desired: &DesiredState) {
        let (former, outcomes) =
            (&last.translation.statuses.ingresses, &desired.translation.statuses.ingresses);
        let changed = last.cluster.objects.ingresses.changed_keys(&desired.cluster.objects.ingresses);
        let due = self.due().filter(|(kind, _)| *kind == KIND).map(|(_, key)| key);
        let keys: BTreeSet<_> = changed.chain(former.changed_keys(outcomes)).chain(due).cloned().collect();
        for (key, outcome) in keys.iter().filter_map(|key| outcomes.get_key_value(key)) {
            let ingress = desired.cluster.objects.ingresses.get(key);
            let resource = desired.cluster.resources.get(KIND);
            let (Some(ingress), Some(resource)) = (ingress, resource) else { continue };
            let before = former.get(key);
            let warnings = outcome.warnings.iter();
            let new = warnings.filter(|it| before.is_none_or(|before| !before.warnings.contains(*it)));
            let notices = new.map(|it| Notice::warning(&it.reason, it.message.clone())).collect();
            self.patcher.events.publish(&regarding(resource, KIND, &ingress.metadata), notices);
            let (metadata, status) = (&ingress.metadata, ingress.status.as_ref());
            // The addresses of another controller are replaced, and never just removed.
            let is_ours = outcome.status != IngressStatus::default() || is_written_by_us(metadata);
            let wanted = is_ours.then(|| Arc::new(outcome.status.clone()));
            self.add(desired, Target { kind: KIND, key, metadata, status }, wanted);
        }
    }
}
