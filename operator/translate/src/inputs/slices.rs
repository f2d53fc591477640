//! EndpointSlices by the Service or ServiceImport that they are for.

use postern_api::kinds::Objects;
use postern_api::relations::services_of;
use postern_api::types::EndpointSlice;
use postern_config::{BackendKind, ObjectKey, SharedMap};

/// The names of all EndpointSlices, each after the kind and the name of what it is for. One may be for both kinds.
#[derive(Clone, Debug, Default)]
pub(super) struct Slices(SharedMap<(BackendKind, ObjectKey, String), ()>);

impl Slices {
    /// Follows the changes between two states. Returns the names of what changed EndpointSlices are for, or were before.
    pub(super) fn refresh(&mut self, [old, new]: [&Objects<EndpointSlice>; 2]) -> Vec<ObjectKey> {
        let mut services = Vec::new();
        for change in old.changes(new) {
            for (slice, entry) in [(change.old, None), (change.new, Some(()))] {
                for (kind, _, name) in slice.into_iter().flat_map(|slice| services_of(slice)) {
                    let service = ObjectKey::new(&change.key.namespace, name);
                    self.0.set(&(kind, service.clone(), change.key.name.clone()), entry);
                    services.push(service);
                }
            }
        }
        services
    }

    /// Returns the names of those of a Service or a ServiceImport.
    pub(super) fn of(&self, kind: BackendKind, service: &ObjectKey) -> impl Iterator<Item = ObjectKey> {
        let rest = self.0.range((kind, service.clone(), String::new())..).map(|(names, ())| names);
        rest.take_while(move |(of_kind, other, _)| *of_kind == kind && other == service)
            .map(|(.., name)| ObjectKey::new(&service.namespace, name))
    }
}
