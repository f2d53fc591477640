//! A Service that the operator does not manage, and that selects the pods of a Gateway.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{PortProtocol, schema};
use crate::pattern;

/// A Service of another proxy, behind which the pods of one Gateway stand too.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExistingServiceParameters {
    /// The namespace of the Service and of the Gateway.
    #[schemars(length(min = 1, max = 63), regex(pattern = pattern::DNS_LABEL.text))]
    pub namespace: String,
    /// The name of the Service. The Gateway has its addresses, and the operator never changes it.
    #[schemars(length(min = 1, max = 63), regex(pattern = pattern::DNS_LABEL.text))]
    pub name: String,
    /// The name of the Gateway. Other Gateways of the class are not affected.
    #[schemars(length(min = 1, max = 253), regex(pattern = pattern::DNS_SUBDOMAIN.text))]
    pub gateway: String,
    /// The selector of the Service. The pods get these labels, even in place of their usual `app.kubernetes.io` labels, except
    /// for `managed-by`.
    #[schemars(schema_with = "schema::labels")]
    pub selector: BTreeMap<String, String>,
    /// The names that the Service has in `targetPort`, each with the port of a listener. Default: `http` for port 80 and `https`
    /// for port 443.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub ports: Option<Vec<NamedPort>>,
    /// The number of pods with which the Deployment is created, unless `replicas` or `autoscaling` is set. With `0`, the Gateway
    /// takes no traffic until you scale it. Default: as for any Gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 1000))]
    pub initial_replicas: Option<i32>,
}

/// A name for a port of listeners.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NamedPort {
    /// The name of the container port.
    #[schemars(length(min = 1, max = 15), regex(pattern = pattern::DNS_LABEL.text))]
    pub name: String,
    /// The listener port.
    #[schemars(range(min = 1, max = 65_535))]
    pub port: i32,
    /// The transport protocol of that port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<PortProtocol>,
}

impl ExistingServiceParameters {
    /// Returns the named ports, which are `http` and `https` by default.
    pub fn ports(&self) -> Vec<NamedPort> {
        let usual = |(name, port): (&str, i32)| NamedPort { name: name.into(), port, protocol: None };
        self.ports.clone().unwrap_or_else(|| [("http", 80), ("https", 443)].map(usual).into())
    }
}

impl PortProtocol {
    /// Returns the name as in `protocol` of a Service's or a container's port.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Tcp => "TCP",
            Self::Udp => "UDP",
        }
    }
}
