//! `ListenerSet`: listeners that another team adds to a Gateway (GEP-1713).

use postern_config::ObjectKey;
use serde::{Deserialize, Serialize};

use super::shared::{gateway_group, gateway_kind};
use super::{GROUP, Listener, UnknownFields};
use crate::kind::Kind;

/// `ListenerSet.spec`
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListenerSetSpec {
    /// The Gateway that serves the listeners.
    pub parent_ref: ParentGatewayReference,
    /// The listeners, in the form that they have in a Gateway.
    pub listeners: Vec<Listener>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// A ListenerSet's reference to its Gateway.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ParentGatewayReference {
    /// Group of the parent; `gateway.networking.k8s.io` by default.
    #[serde(default = "gateway_group")]
    pub group: String,
    /// Kind of the parent; `Gateway` by default.
    #[serde(default = "gateway_kind")]
    pub kind: String,
    /// Namespace of the parent; the ListenerSet's own by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// Name of the parent.
    pub name: String,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl ParentGatewayReference {
    /// Returns the Gateway that a ListenerSet of `namespace` names, or `None` if the parent is of another kind.
    pub fn gateway(&self, namespace: &str) -> Option<ObjectKey> {
        let namespace = self.namespace.as_deref().unwrap_or(namespace);
        let is_gateway = self.group == GROUP && self.kind == Kind::Gateway;
        is_gateway.then(|| ObjectKey::new(namespace, &*self.name))
    }
}
