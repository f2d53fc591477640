//! How the controller refers to objects, and how it marks and recognizes its own.

use k8s_openapi::api::core::v1::ObjectReference;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
use kube::api::ApiResource;
use postern_config::ObjectKey;
use postern_translate::kinds::Kind;
use postern_translate::workload::CONTROLLER_ANNOTATION;

/// The field manager of everything that we write.
pub const MANAGER: &str = "postern";

/// A part of a workload, by one of the [`crate::MANAGED_KINDS`] and its name.
pub type ManagedRef = (&'static str, ObjectKey);

/// The prefix of the API groups of the Gateway API. Other APIs have a kind `Gateway`, too.
const GATEWAY_API_GROUPS: &str = "gateway.networking.";

/// The kinds that own the objects that the controller manages.
pub const OWNER_KINDS: [Kind; 3] = [Kind::Gateway, Kind::XBackend, Kind::InferencePool];

/// Returns the Gateway, XBackend or InferencePool that owns an object. Every object that the controller manages has such an owner.
pub fn gateway_api_owner(metadata: &ObjectMeta) -> Option<&OwnerReference> {
    metadata.owner_references.iter().flatten().find(|owner| {
        let is_of_group = |kind: &Kind| match kind {
            Kind::InferencePool => owner.api_version.split('/').next() == Some(kind.group()),
            _ => owner.api_version.starts_with(GATEWAY_API_GROUPS),
        };
        OWNER_KINDS.iter().any(|kind| owner.kind == *kind && is_of_group(kind))
    })
}

/// Returns the value of an annotation.
pub fn annotation<'a>(metadata: &'a ObjectMeta, name: &str) -> Option<&'a str> {
    metadata.annotations.as_ref()?.get(name).map(String::as_str)
}

/// Returns whether the installation with this controller name has generated an object.
pub fn is_made_by(controller: &str, metadata: &ObjectMeta) -> bool {
    annotation(metadata, CONTROLLER_ANNOTATION) == Some(controller)
}

/// Returns the reference that Events about an object have.
pub fn regarding(resource: &ApiResource, metadata: &ObjectMeta) -> ObjectReference {
    ObjectReference {
        api_version: Some(resource.api_version.clone()),
        kind: Some(resource.kind.clone()),
        name: metadata.name.clone(),
        namespace: metadata.namespace.clone(),
        uid: metadata.uid.clone(),
        ..ObjectReference::default()
    }
}
