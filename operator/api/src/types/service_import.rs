//! `ServiceImport` of the Multi-Cluster Services API: a Service whose endpoints may be in other clusters.

use k8s_openapi::api::core::v1::ServicePort;
use serde::{Deserialize, Serialize};

/// The fields of `ServiceImport.spec` that Postern reads. They are the same in all versions of the kind.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ServiceImportSpec {
    /// `ClusterSetIP` or `Headless`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The ports, with the fields `name`, `protocol`, `appProtocol` and `port` as in a Service.
    pub ports: Vec<ServicePort>,
    /// The virtual IPs of the type `ClusterSetIP`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ips: Vec<String>,
    /// The IP families, in the order of preference.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ip_families: Vec<String>,
}
