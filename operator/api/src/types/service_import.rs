//! `ServiceImport` of the Multi-Cluster Services API: a Service whose endpoints may be in other clusters.

use k8s_openapi::api::core::v1::ServicePort;
use serde::{Deserialize, Serialize};

use super::{Kind, MULTICLUSTER_GROUP};

/// `ServiceImport.spec`, as far as it is read. All versions of the kind have it in common.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ServiceImportSpec {
    /// `ClusterSetIP` or `Headless`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The ports. They have the fields `name`, `protocol`, `appProtocol` and `port` of those of a Service.
    pub ports: Vec<ServicePort>,
    /// The virtual IPs of the type `ClusterSetIP`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ips: Vec<String>,
    /// The IP families, in the order of preference.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ip_families: Vec<String>,
}

impl Kind for ServiceImportSpec {
    const GROUP: &'static str = MULTICLUSTER_GROUP;
    const KIND: &'static str = "ServiceImport";
    const VERSION: &'static str = "v1beta1";
    /// It belongs to the controller that imports the Service, and is not read.
    type Status = serde_json::Value;
}
