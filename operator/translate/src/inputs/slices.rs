//! EndpointSlices by the Service or ServiceImport that they are for.

use postern_api::kinds::Objects;
use postern_api::relations::services_of;
use postern_api::types::EndpointSlice;
use postern_config::{BackendKind, ObjectKey, SharedMap};

/// A set of (backend kind, backend name, EndpointSlice name). A slice may belong to both a Service and a ServiceImport.
#[derive(Clone, Debug, Default)]
pub(super) struct Slices(SharedMap<(BackendKind, ObjectKey, String), ()>);

impl Slices {
    /// Updates the index. Returns the Services and ServiceImports that the changed EndpointSlices belong or belonged to.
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

    /// Returns the names of the EndpointSlices of a Service or a ServiceImport.
    pub(super) fn of(&self, kind: BackendKind, service: &ObjectKey) -> impl Iterator<Item = ObjectKey> {
        let rest = self.0.range((kind, service.clone(), String::new())..).map(|(names, ())| names);
        rest.take_while(move |(of_kind, other, _)| *of_kind == kind && other == service)
            .map(|(.., name)| ObjectKey::new(&service.namespace, name))
    }
}
