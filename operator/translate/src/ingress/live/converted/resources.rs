//! Takes `resource` backends, such as XBackends, through the converter. ingress-nginx has none, but Postern serves them.
//!
//! For the conversion, each one is a Service whose name no real Service can have: `GROUP/KIND/NAME`.

use std::sync::Arc;

use crate::kinds::Kind;
use k8s_openapi::api::networking::v1::{IngressBackend, IngressServiceBackend, ServiceBackendPort};
use postern_api::types::{Ingress, MULTICLUSTER_GROUP, X_GROUP};
use serde_json::Value;

/// Returns an Ingress that has Services in place of its `resource` backends. With `skips_foreign`, it lacks the paths to
/// resources of other controllers, which ingress-nginx skips.
pub(super) fn disguised(ingress: &Arc<Ingress>, skips_foreign: bool) -> Arc<Ingress> {
    let rules = ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten());
    let of_paths = rules.flat_map(|rule| &rule.http).flat_map(|http| &http.paths).map(|path| &path.backend);
    if of_paths
        .chain(ingress.spec.iter().flat_map(|spec| &spec.default_backend))
        .all(|backend| backend.resource.is_none())
    {
        return ingress.clone();
    }
    let mut copy = Ingress::clone(ingress);
    let Some(spec) = &mut copy.spec else { return ingress.clone() };
    if skips_foreign {
        for http in spec.rules.iter_mut().flatten().flat_map(|rule| &mut rule.http) {
            http.paths.retain(|path| !is_foreign(&path.backend));
        }
    }
    let paths =
        spec.rules.iter_mut().flatten().flat_map(|rule| &mut rule.http).flat_map(|http| &mut http.paths);
    for IngressBackend { resource, service } in
        paths.map(|path| &mut path.backend).chain(&mut spec.default_backend)
    {
        if let Some(it) = resource.take().filter(|_| service.is_none()) {
            let name = format!("{}/{}/{}", it.api_group.unwrap_or_default(), it.kind, it.name);
            let port = Some(ServiceBackendPort { number: Some(80), name: None });
            *service = Some(IngressServiceBackend { name, port });
        }
    }
    Arc::new(copy)
}

fn is_foreign(backend: &IngressBackend) -> bool {
    let group = backend.resource.as_ref().and_then(|resource| resource.api_group.as_deref());
    group.is_some_and(|group| !["", X_GROUP, MULTICLUSTER_GROUP].contains(&group))
}

/// Restores the `resource` backends in the references of an object that was made from an Ingress.
pub(super) fn restore(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(restore),
        Value::Object(fields) => {
            for (name, field) in fields {
                if let ("backendRefs" | "targetRefs", Some(references)) =
                    (name.as_str(), field.as_array_mut())
                {
                    references.iter_mut().for_each(restore_reference);
                } else if name == "backendRef" {
                    restore_reference(field);
                }
                restore(field);
            }
        }
        _ => {}
    }
}

fn restore_reference(reference: &mut Value) {
    let Some(fields) = reference.as_object_mut() else { return };
    let text = fields.get("name").and_then(Value::as_str).unwrap_or_default().to_owned();
    let is_service = fields.get("kind").is_none_or(|kind| *kind == Kind::Service);
    if let (true, &[group, kind, name]) = (is_service, &Vec::from_iter(text.splitn(3, '/'))[..]) {
        fields.retain(|field, _| !["port", "sectionName"].contains(&field.as_str()));
        fields.extend(
            [("group", group), ("kind", kind), ("name", name)].map(|(field, it)| (field.into(), it.into())),
        );
    }
}
