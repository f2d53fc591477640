//! EndpointSlices by the Service that they are for.

use postern_api::kinds::Objects;
use postern_api::types::EndpointSlice;
use postern_config::{ObjectKey, SharedMap};

/// The label by which an EndpointSlice names its Service.
const SERVICE_NAME_LABEL: &str = "kubernetes.io/service-name";

/// The names of all EndpointSlices, each after that of its Service.
#[derive(Clone, Debug, Default)]
pub(super) struct Slices(SharedMap<(ObjectKey, String), ()>);

impl Slices {
    /// Follows the changes between two states. Returns the Services that changed EndpointSlices are for, or were before.
    pub(super) fn refresh(&mut self, [old, new]: [&Objects<EndpointSlice>; 2]) -> Vec<ObjectKey> {
        let mut services = Vec::new();
        for change in old.changes(new) {
            for (slice, entry) in [(change.old, None), (change.new, Some(()))] {
                let name = slice.and_then(|slice| slice.metadata.labels.as_ref()?.get(SERVICE_NAME_LABEL));
                let Some(service) = name.map(|name| ObjectKey::new(&change.key.namespace, name)) else {
                    continue;
                };
                self.0.set(&(service.clone(), change.key.name.clone()), entry);
                services.push(service);
            }
        }
        services
    }

    /// Returns the names of those of a Service.
    pub(super) fn of(&self, service: &ObjectKey) -> impl Iterator<Item = ObjectKey> {
        let rest = self.0.range((service.clone(), String::new())..).map(|(names, ())| names);
        rest.take_while(move |(other, _)| other == service)
            .map(|(_, name)| ObjectKey::new(&service.namespace, name))
    }
}
