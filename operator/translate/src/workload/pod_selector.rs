//! The Service that finds the pods of an XBackend. Nobody connects to it: it is there for the EndpointSlices that Kubernetes keeps
//! for every Service with a selector.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds;
use postern_api::kinds::ObjectSet;
use postern_api::types::XBackend;
use postern_config::ObjectKey;
use serde_json::json;

use super::{CONTROLLER_ANNOTATION, LONGEST, MANAGED_BY, hashed, owner_reference, typed};
use crate::snapshot::Settings;

/// Returns the name of the Service that selects the pods of an XBackend. A hash with the controller's name keeps it distinct from
/// the Services of users, and from that of another Postern installation, which deletes its Service once its own routes no longer
/// need it.
pub fn pod_selector_name(controller: &str, x_backend: &ObjectKey) -> ObjectKey {
    let (namespace, name) = x_backend.parts();
    let service =
        hashed(&format!("xbackend-{}", name.replace('.', "-")), &format!("{controller}/{name}"), LONGEST);
    ObjectKey::new(namespace, service)
}

/// Returns the Service that selects the pods of an XBackend; `None` if the XBackend selects no pods, or has no port.
pub(crate) fn pod_selector(settings: &Settings, x_backend: &XBackend) -> Option<Service> {
    let key = pod_selector_name(&settings.controller_name, &kinds::key(&x_backend.metadata));
    let port = x_backend.spec.port.number?;
    // For a Service without a selector, Kubernetes would let any other writer supply the endpoints.
    let labels = &x_backend.spec.endpoint_selector.as_ref()?.match_labels;
    if labels.is_empty() {
        return None;
    }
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
        owner_references: Some(vec![owner_reference(x_backend)]),
        ..ObjectMeta::default()
    };
    let ports = json!([{ "port": port, "targetPort": port, "protocol": "TCP" }]);
    let spec = typed(json!({ "clusterIP": "None", "selector": labels, "ports": ports }));
    Some(Service { metadata, spec: Some(spec), status: None })
}

/// Adds the Services that an operator would make for the XBackends of a set, unless they are in it. Manifests do not have them.
pub fn add_pod_selectors(settings: &Settings, objects: &mut ObjectSet) {
    let missing = objects.x_backends.values().filter_map(|x_backend| pod_selector(settings, x_backend));
    for service in missing.collect::<Vec<_>>() {
        objects.services.entry(kinds::key(&service.metadata)).or_insert_with(|| service.into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_those_that_a_service_can_have_and_differ() {
        let name = |controller: &str, name: &str| {
            let service = pod_selector_name(controller, &ObjectKey::new("shop", name)).name.clone();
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
