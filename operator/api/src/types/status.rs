//! The statuses of all kinds.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde::{Deserialize, Serialize};

use super::{AncestorStatus, ParentReference, RouteGroupKind, SectionName};

/// A condition. Translation leaves `last_transition_time` empty; it is set when the status is written.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Condition {
    /// The type: CamelCase, unique in its list.
    #[serde(rename = "type")]
    pub kind: String,
    /// True, False or Unknown.
    pub status: ConditionStatus,
    /// The reason: CamelCase, from the API if it names one.
    pub reason: String,
    /// A message for people: the fact, then what to do.
    pub message: String,
    /// The generation of the object that the condition refers to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// When `status` last changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_transition_time: Option<Time>,
}

/// The status of a condition.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
pub enum ConditionStatus {
    /// The condition holds.
    True,
    /// The condition does not hold.
    False,
    /// It is not known whether the condition holds.
    Unknown,
}

impl ConditionStatus {
    /// Returns the status as objects spell it.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::True => "True",
            Self::False => "False",
            Self::Unknown => "Unknown",
        }
    }
}

/// `GatewayClass.status`
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayClassStatus {
    /// The conditions `Accepted` and `SupportedVersion`.
    pub conditions: Vec<Condition>,
    /// The supported features, in ascending order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub supported_features: Vec<SupportedFeature>,
}

/// A feature name of the conformance suite.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
pub struct SupportedFeature {
    /// The name.
    pub name: String,
}

/// `Gateway.status`
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayStatus {
    /// The addresses that are bound to the Gateway.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<GatewayStatusAddress>,
    /// The conditions `Accepted`, `AddressesAssigned`, `InsecureFrontendValidationMode`, `Programmed` and `ResolvedRefs`.
    pub conditions: Vec<Condition>,
    /// One entry for each listener of the spec.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub listeners: Vec<ListenerStatus>,
    /// The number of accepted ListenerSets; `None` unless the Gateway has `allowedListeners`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attached_listener_sets: Option<i32>,
}

/// `ListenerSet.status`
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ListenerSetStatus {
    /// The conditions `Accepted` and `Programmed`.
    pub conditions: Vec<Condition>,
    /// One entry for each listener of the spec; none while the Gateway does not accept the ListenerSet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub listeners: Vec<ListenerStatus>,
}

/// An address that is bound to a Gateway.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GatewayStatusAddress {
    /// `IPAddress` or `Hostname`
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// The address.
    pub value: String,
    /// Where the address is reachable from: `Cluster`, or empty where nothing is guaranteed (experimental).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub routability: Option<String>,
}

impl GatewayStatusAddress {
    /// An address without a guarantee of where it is reachable from.
    pub fn ip(address: impl ToString) -> Self {
        Self { kind: Some("IPAddress".into()), value: address.to_string(), routability: Some(String::new()) }
    }
}

/// The status of one listener.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ListenerStatus {
    /// The name of the listener.
    pub name: SectionName,
    /// The kinds of routes that may attach.
    pub supported_kinds: Vec<RouteGroupKind>,
    /// The number of accepted routes that are attached.
    pub attached_routes: i32,
    /// The conditions `Accepted`, `Conflicted`, `Programmed` and `ResolvedRefs`.
    pub conditions: Vec<Condition>,
}

/// `status` of all routes.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RouteStatus {
    /// One entry for each parentRef and controller.
    pub parents: Vec<ParentStatus>,
}

/// What one controller reports about one parentRef.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ParentStatus {
    /// The parentRef, with its namespace set.
    pub parent_ref: ParentReference,
    /// The name of the controller. In the status of an InferencePool, other controllers may leave it out.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub controller_name: String,
    /// The conditions `Accepted`, `ResolvedRefs` and `PartiallyInvalid`.
    #[serde(default)]
    pub conditions: Vec<Condition>,
}

/// An entry of a status list that controllers share: what one controller reports about one parent or ancestor of an object.
pub trait StatusEntry: Clone {
    /// The parent or ancestor.
    fn reference(&self) -> &ParentReference;

    /// The name of the controller.
    fn controller_name(&self) -> &str;

    /// The conditions that the controller reports.
    fn conditions(&self) -> &[Condition];

    /// The conditions, for editing.
    fn conditions_mut(&mut self) -> &mut Vec<Condition>;
}

macro_rules! entries {
    ($($type:ident by $reference:ident,)+) => {
        $(impl StatusEntry for $type {
            fn reference(&self) -> &ParentReference {
                &self.$reference
            }

            fn controller_name(&self) -> &str {
                &self.controller_name
            }

            fn conditions(&self) -> &[Condition] {
                &self.conditions
            }

            fn conditions_mut(&mut self) -> &mut Vec<Condition> {
                &mut self.conditions
            }
        })+
    };
}

entries! {
    AncestorStatus by ancestor_ref,
    ParentStatus by parent_ref,
}
