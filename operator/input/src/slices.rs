//! Matches EndpointSlices to Services, ServiceImports and the backends that select pods, each of which has a generated Service.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1::Service;
use postern_config::{BackendKind, ObjectKey};
pub use postern_explain::ServiceKey;
use postern_translate::api::SLICE_LABELS;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::relations::services_of;
use postern_translate::snapshot::CONTROLLER_NAME;
use postern_translate::workload::{pod_selector_name, selecting_backends};

/// Returns the label with which an EndpointSlice names a ServiceImport, or else a Service.
pub fn label(kind: BackendKind) -> &'static str {
    let [(_, of_service), (import, of_import)] = SLICE_LABELS;
    if kind == import { of_import } else { of_service }
}

/// Returns the Services and ServiceImports that have ports but no EndpointSlice. One whose endpoints are all unready is not among
/// them: its 503 is the right answer.
pub fn services_without_slices(objects: &ObjectSet) -> Vec<ServiceKey> {
    let has_ports =
        |service: &Service| service.spec.iter().any(|spec| spec.ports.iter().flatten().next().is_some());
    let services = objects.services.iter().filter(|(_, service)| has_ports(service));
    let imports = objects.service_imports.iter().filter(|(_, import)| !import.spec.ports.is_empty());
    let services = services.map(|(key, _)| (BackendKind::Service, key));
    let all = services.chain(imports.map(|(key, _)| (BackendKind::ServiceImport, key)));
    let sliced = BTreeSet::from_iter(objects.endpoint_slices.values().flat_map(|slice| services_of(slice)));
    let lacking = all.filter(|(kind, key)| !sliced.contains(&(*kind, &*key.namespace, &*key.name)));
    lacking.map(|(kind, key)| (kind, key.clone())).collect()
}

/// Returns the XBackends and InferencePools that select pods without any EndpointSlice.
pub fn selectors_without_slices(objects: &ObjectSet) -> Vec<(Kind, &ObjectKey)> {
    let lacking = LazyCell::new(|| services_without_slices(objects));
    let service = |kind, key| (BackendKind::Service, pod_selector_name(CONTROLLER_NAME, kind, key));
    selecting_backends(objects).filter(|(kind, key)| lacking.contains(&service(*kind, key))).collect()
}

/// The names of the EndpointSlices of each Service and ServiceImport.
pub type SliceIndex = BTreeMap<ServiceKey, BTreeSet<ObjectKey>>;

/// Finds the EndpointSlices of all Services and ServiceImports.
pub fn by_service(objects: &ObjectSet) -> SliceIndex {
    let mut index = SliceIndex::new();
    for (key, slice) in &objects.endpoint_slices {
        for (kind, namespace, name) in services_of(slice) {
            index.entry((kind, ObjectKey::new(namespace, name))).or_default().insert(key.clone());
        }
    }
    index
}
