//! How the controller refers to objects, and how it marks and recognizes its own.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference};
use postern_config::ObjectKey;
use postern_translate::api::{GatewaySpec, Kind, XBackendSpec};

/// The field manager of everything that we write.
pub const MANAGER: &str = "postern";

/// An object by kind, namespace and name; cluster-scoped objects have an empty namespace.
pub type ObjectRef = (&'static str, ObjectKey);

/// The prefix of the API groups of the Gateway API. Other APIs have a kind `Gateway`, too.
const GATEWAY_API_GROUPS: &str = "gateway.networking.";

/// Returns the Gateway or XBackend that owns an object. Every object that the controller manages has such an owner.
pub fn gateway_api_owner(metadata: &ObjectMeta) -> Option<&OwnerReference> {
    metadata.owner_references.iter().flatten().find(|owner| {
        owner.api_version.starts_with(GATEWAY_API_GROUPS)
            && [GatewaySpec::KIND, XBackendSpec::KIND].contains(&owner.kind.as_str())
    })
}
