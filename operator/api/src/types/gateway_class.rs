//! `GatewayClass`: the controller of a set of Gateways.

use serde::{Deserialize, Serialize};

/// `GatewayClass.spec`
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GatewayClassSpec {
    /// The name of the controller that implements Gateways of this class.
    pub controller_name: String,
    /// Parameters for all Gateways of the class.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parameters_ref: Option<ParametersReference>,
    /// A description for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
}

impl GatewayClassSpec {
    /// Returns the only namespace whose policies count for the class: that of its parameters.
    pub fn policy_namespace(&self) -> Option<&str> {
        self.parameters_ref.as_ref()?.namespace.as_deref()
    }
}

/// A reference to an object with parameters.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ParametersReference {
    /// Group of the target.
    #[serde(default)]
    pub group: String,
    /// Kind of the target.
    pub kind: String,
    /// Name of the target.
    pub name: String,
    /// Namespace of the target, for a GatewayClass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
}
