//! The Service that finds the pods of an XBackend or an InferencePool. Nobody connects to it: it is there for the EndpointSlices
//! that Kubernetes keeps for every Service with a selector.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds;
use postern_api::kinds::{Kind, ObjectSet};
use postern_api::types::{Object, PodSelectorSpec};
use postern_config::{BackendKind, ObjectKey};
use serde_json::json;

use super::{CONTROLLER_ANNOTATION, LONGEST, MANAGED_BY, hashed, owner_reference, typed};
use crate::snapshot::Settings;

/// Returns the name of the Service that selects the pods of a backend. A hash with the controller's name keeps it distinct from
/// the Services of users, and from that of another Postern installation, which deletes its Service once its own routes no longer
/// need it.
pub fn pod_selector_name(controller: &str, kind: Kind, backend: &ObjectKey) -> ObjectKey {
    let (namespace, name) = backend.parts();
    let start = format!("{}-{}", kind.as_str().to_lowercase(), name.replace('.', "-"));
    ObjectKey::new(namespace, hashed(&start, &format!("{controller}/{name}"), LONGEST))
}

/// Returns the Service or ServiceImport whose EndpointSlices have the endpoints of a backend.
pub fn sliced_service(controller: &str, kind: BackendKind, backend: &ObjectKey) -> (BackendKind, ObjectKey) {
    match kind.selects_pods() {
        true => (BackendKind::Service, pod_selector_name(controller, kind.into(), backend)),
        false => (kind, backend.clone()),
    }
}

/// Returns the backends that can select pods.
pub fn selecting_backends(objects: &ObjectSet) -> impl Iterator<Item = (Kind, &ObjectKey)> {
    let x_backends = objects.x_backends.keys().map(|key| (Kind::XBackend, key));
    x_backends.chain(objects.inference_pools.keys().map(|key| (Kind::InferencePool, key)))
}

/// Returns the Service that selects the pods of a backend; `None` if the backend selects no pods, or has no port.
pub(crate) fn pod_selector<S: PodSelectorSpec>(settings: &Settings, backend: &Object<S>) -> Option<Service> {
    let key = pod_selector_name(&settings.controller_name, S::KIND, &kinds::key(&backend.metadata));
    // For a Service without a selector, Kubernetes would let any other writer supply the endpoints.
    let (labels, ports) =
        backend.spec.pods().filter(|(labels, ports)| !labels.is_empty() && !ports.is_empty())?;
    let own = [
        (MANAGED_BY.0, MANAGED_BY.1),
        ("app.kubernetes.io/component", "pod-selector"),
        ("app.kubernetes.io/part-of", "postern"),
    ];
    let annotation = (CONTROLLER_ANNOTATION.into(), settings.controller_name.clone());
    let metadata = ObjectMeta {
        name: Some(key.name.clone()),
        namespace: Some(key.namespace.clone()),
        labels: Some(own.map(|(label, value)| (label.into(), value.into())).into()),
        annotations: Some([annotation].into()),
        owner_references: Some(vec![owner_reference(backend)]),
        ..ObjectMeta::default()
    };
    // A pool may get further ports, and then each needs a name. Renaming the first would leave it without endpoints for a moment.
    let name = |port: u16| (S::KIND == Kind::InferencePool).then(|| format!("port-{port}"));
    let port = |port| json!({ "name": name(port), "port": port, "targetPort": port, "protocol": "TCP" });
    let ports = Vec::from_iter(ports.into_iter().map(port));
    let spec = typed(json!({ "clusterIP": "None", "selector": labels, "ports": ports }));
    Some(Service { metadata, spec: Some(spec), status: None })
}

/// Adds the Services that an operator would make for the backends of a set, unless they are in it. Manifests do not have them.
pub fn add_pod_selectors(settings: &Settings, objects: &mut ObjectSet) {
    let of_x_backends = objects.x_backends.values().map(|backend| pod_selector(settings, backend));
    let of_pools = objects.inference_pools.values().map(|pool| pod_selector(settings, pool));
    for service in Vec::from_iter(of_x_backends.chain(of_pools).flatten()) {
        objects.services.entry(kinds::key(&service.metadata)).or_insert_with(|| service.into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_those_that_a_service_can_have_and_differ() {
        let name = |controller: &str, name: &str| {
            let service =
                pod_selector_name(controller, Kind::XBackend, &ObjectKey::new("shop", name)).name.clone();
            assert!(service.len() <= 63 && !service.contains('.'), "{service}");
            service
        };
        assert!(name("a/b", "1.cart").starts_with("xbackend-1-cart-"));
        let long = "x".repeat(250);
        let all = [("a/b", "a.b"), ("a/b", "a-b"), ("a/c", "a-b"), ("a/b", &*long), ("a/b", &long[1..])];
        let names = std::collections::BTreeSet::from(all.map(|(controller, of)| name(controller, of)));
        assert_eq!(names.len(), all.len());
    }
}
