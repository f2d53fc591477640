//! Parts that several kinds share, with the defaults of the API.

use postern_config::ObjectKey;
use serde::{Deserialize, Serialize};

use super::{GROUP, UnknownFields};
use crate::kind::Kind;

/// The name of a part of an object, such as a listener.
pub type SectionName = String;

pub(super) fn gateway_group() -> String {
    GROUP.into()
}

pub(super) fn gateway_kind() -> String {
    "Gateway".into()
}

pub(super) fn service_kind() -> String {
    "Service".into()
}

fn secret_kind() -> String {
    "Secret".into()
}

/// A route's reference to a parent, which is also the key of the parent's entry in the route's status.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ParentReference {
    /// Group of the parent; `gateway.networking.k8s.io` by default.
    #[serde(default = "gateway_group")]
    pub group: String,
    /// Kind of the parent; `Gateway` by default.
    #[serde(default = "gateway_kind")]
    pub kind: String,
    /// Namespace of the parent; the route's own by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// Name of the parent.
    pub name: String,
    /// A listener of the parent; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub section_name: Option<SectionName>,
    /// A listener port of the parent; all by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl ParentReference {
    /// Returns a reference to all listeners of a Gateway.
    pub fn to_gateway(gateway: &ObjectKey) -> Self {
        Self {
            group: gateway_group(),
            kind: gateway_kind(),
            namespace: Some(gateway.namespace.clone()),
            name: gateway.name.clone(),
            section_name: None,
            port: None,
            unknown: UnknownFields::new(),
        }
    }

    /// Returns the namespace and name of the parent, for a reference in an object of `own_namespace`.
    pub fn key(&self, own_namespace: &str) -> ObjectKey {
        ObjectKey::new(self.namespace.as_deref().unwrap_or(own_namespace), &self.name)
    }

    /// Returns the same as [`Self::key`], or `None` if the parent is not a Gateway.
    pub fn gateway(&self, own_namespace: &str) -> Option<ObjectKey> {
        (self.group == GROUP && self.kind == Kind::Gateway).then(|| self.key(own_namespace))
    }
}

/// A reference to a Service or another kind of backend.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ObjectReference {
    /// Group of the target; core (empty) by default.
    #[serde(default)]
    pub group: String,
    /// Kind of the target; `Service` by default.
    #[serde(default = "service_kind")]
    pub kind: String,
    /// Name of the target.
    pub name: String,
    /// Namespace of the target; the referrer's own by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// Port of the target; required for Services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
}

/// A reference to CA certificates, which are in a ConfigMap.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AuthorityReference {
    /// Group of the target; empty is the core group.
    pub group: String,
    /// Kind of the target.
    pub kind: String,
    /// Name of the target.
    pub name: String,
    /// Namespace of the target; the referrer's own by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
}

/// A reference to a Secret.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SecretObjectReference {
    /// Group of the target; core (empty) by default.
    #[serde(default)]
    pub group: String,
    /// Kind of the target; `Secret` by default.
    #[serde(default = "secret_kind")]
    pub kind: String,
    /// Name of the target.
    pub name: String,
    /// Namespace of the target; the referrer's own by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
}

/// The spec of the kinds of routes that have hostnames. They differ only in their rules.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HostRouteSpec<Rule> {
    /// The parents to attach to.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parent_refs: Vec<ParentReference>,
    /// Whether the route attaches to default Gateways (experimental).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub use_default_gateways: Option<String>,
    /// The hostnames to match; empty means all hosts of the listener.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hostnames: Vec<String>,
    /// The rules.
    pub rules: Vec<Rule>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}
