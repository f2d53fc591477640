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

/// Returns the Gateway or XBackend that owns an object. Every object that the controller manages has such an owner.
pub fn gateway_api_owner(metadata: &ObjectMeta) -> Option<&OwnerReference> {
    metadata.owner_references.iter().flatten().find(|owner| {
        owner.api_version.starts_with(GATEWAY_API_GROUPS)
            && (owner.kind == Kind::Gateway || owner.kind == Kind::XBackend)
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
