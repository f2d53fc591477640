//! What policies of all kinds share: their targets, and their status.

pub(super) mod backend_tls;
pub(super) mod backend_traffic;
pub(super) mod telemetry;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Condition, ParentReference, ParentStatus, RouteStatus, SectionName, UnknownFields};
use crate::kind::Kind;

/// The target of a policy: an object in the policy's own namespace, or a GatewayClass.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyTargetReference {
    /// Group of the target; empty is the core group.
    pub group: String,
    /// Kind of the target.
    pub kind: String,
    /// Name of the target.
    pub name: String,
    /// A listener, rule or port of the target; all of it by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub section_name: Option<SectionName>,
    /// The namespaces whose Gateways a policy for a GatewayClass does not cover.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exempt_namespaces: Option<ExemptNamespaces>,
    /// The fields that Postern does not know, such as those of a newer Gateway API version.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

/// Selects namespaces by the labels that they have. There is no way to select by a missing label, since a namespace whose labels are
/// not known yet must not be exempt.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExemptNamespaces {
    /// The labels, all of which a namespace must have. No namespace is selected if there are none.
    pub match_labels: BTreeMap<String, String>,
}

impl PolicyTargetReference {
    /// Returns whether the target is a GatewayClass.
    pub fn is_class(&self) -> bool {
        Kind::GatewayClass.is_named(&self.group, &self.kind)
    }

    /// Returns whether the target is clearly meant to be a Service, but is misspelled, as in `group: core` or `kind: service`.
    pub fn is_misspelled_service(&self) -> bool {
        self.service().is_none()
            && !self.group.contains('.')
            && crate::nearest::is_typo_of(&self.kind, "Service")
    }

    /// Returns the kind and the name of the target, if it is a Service or ServiceImport.
    pub fn service(&self) -> Option<(Kind, &str)> {
        let kind = Kind::find_in(&self.group, &self.kind)?;
        kind.is_service().then_some((kind, &self.name))
    }

    /// Returns the `sectionName`; `None` means the whole target.
    pub fn section(&self) -> Option<&str> {
        self.section_name.as_deref().filter(|name| !name.is_empty())
    }
}

/// `status` of all policies. That of an InferencePool is read into it too, although it has the field names of a route's status
/// and may lack the controller's name. It is written as a [`RouteStatus`].
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PolicyStatus {
    /// One entry for each ancestor and controller, at most [`MAX_ANCESTORS`].
    #[serde(alias = "parents")]
    pub ancestors: Vec<AncestorStatus>,
}

impl From<PolicyStatus> for RouteStatus {
    fn from(status: PolicyStatus) -> Self {
        let parent = |AncestorStatus { ancestor_ref, controller_name, conditions }| ParentStatus {
            parent_ref: ancestor_ref,
            controller_name,
            conditions,
        };
        Self { parents: status.ancestors.into_iter().map(parent).collect() }
    }
}

/// The most entries that the API server accepts in the status of a policy.
pub const MAX_ANCESTORS: usize = 16;

/// What one controller reports about the effect of a policy on one ancestor, which is a Gateway.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AncestorStatus {
    /// The ancestor, with its namespace set.
    #[serde(alias = "parentRef")]
    pub ancestor_ref: ParentReference,
    /// The name of the controller.
    #[serde(default)]
    pub controller_name: String,
    /// The conditions `Accepted` and `ResolvedRefs`.
    #[serde(default)]
    pub conditions: Vec<Condition>,
}
