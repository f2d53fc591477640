//! `InferencePool`: model servers, and the service that picks one for each request (Gateway API Inference Extension).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::open::open_enum;
use super::shared::service_kind;
use super::{
    DescendantSpec, EndpointSelectorBackend, ObjectReference, PodSelectorSpec, UnknownFields, XBackendPort,
};

/// `InferencePool.spec`
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InferencePoolSpec {
    /// The pods of the model servers.
    pub selector: EndpointSelectorBackend,
    /// The ports of each pod. Each of them is an endpoint.
    pub target_ports: Vec<XBackendPort>,
    /// The protocol of the ports; `http` by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub app_protocol: Option<PoolProtocol>,
    /// The service that picks the endpoint of each request; the Gateway picks by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub endpoint_picker_ref: Option<PickerReference>,
    /// The fields that Postern does not know, such as those of a newer version of the extension.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// The protocol of model servers.
    PoolProtocol {
        /// HTTP/1.1
        Http = "http",
        /// HTTP/2 in cleartext
        H2c = "kubernetes.io/h2c",
    }
}

/// A reference to the endpoint picker, in the pool's namespace.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PickerReference {
    /// Group of the picker; core (empty) by default.
    #[serde(default)]
    pub group: String,
    /// Kind of the picker; `Service` by default.
    #[serde(default = "service_kind")]
    pub kind: String,
    /// Name of the picker.
    pub name: String,
    /// Port of the picker; required for Services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<XBackendPort>,
    /// What happens while the picker fails; `FailClose` by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure_mode: Option<PickerFailureMode>,
    /// The fields that Postern does not know, such as those of a newer version of the extension.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

open_enum! {
    /// What happens to the requests of a pool while its picker fails.
    PickerFailureMode {
        /// The Gateway picks the endpoint.
        FailOpen = "FailOpen",
        /// The requests fail.
        FailClose = "FailClose",
    }
}

impl From<&PickerReference> for ObjectReference {
    fn from(PickerReference { group, kind, name, port, .. }: &PickerReference) -> Self {
        let port = port.as_ref().and_then(|port| port.number);
        Self { group: group.clone(), kind: kind.clone(), name: name.clone(), namespace: None, port }
    }
}

impl DescendantSpec for InferencePoolSpec {}

impl PodSelectorSpec for InferencePoolSpec {
    fn pods(&self) -> Option<(&BTreeMap<String, String>, Vec<u16>)> {
        let ports = self.target_ports.iter().map(|port| port.number).collect::<Option<_>>()?;
        Some((&self.selector.match_labels, ports))
    }
}
