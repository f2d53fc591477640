//! The settings for the workloads of Gateways that only the parameters of a GatewayClass may set.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::schema;

/// One pod on each node, which takes the ports of the listeners on that node.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DaemonSetParameters {
    /// The TCP and UDP ports that listeners may use. A listener on another port is not accepted, because it could take over the
    /// traffic of a service on the nodes, such as SSH. The chart's admission policy must allow these ports too. The Gateway of
    /// `existingService` may have listeners on any port, and opens only these on the nodes. Default: `80` and `443`, and none for
    /// that Gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256), inner(range(min = 1, max = 65535)))]
    pub ports: Option<Vec<i32>>,
    /// The namespaces whose Gateways may use the GatewayClass. Set it if several teams can create Gateways, because the first
    /// Gateway that requests a host port gets it. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256), inner(length(min = 1, max = 63)))]
    pub namespaces: Option<Vec<String>>,
}

impl DaemonSetParameters {
    /// Returns the ports that listeners may have.
    pub fn ports(&self) -> &[i32] {
        self.ports.as_deref().unwrap_or(&[80, 443])
    }
}

/// Strategic merge patches for the generated objects, as `kubectl patch` takes them.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PatchParameters {
    /// The patch for the Deployment, or for the DaemonSet that replaces it. It cannot add containers or volumes, or change the
    /// image, the command, the ServiceAccount, the confinement of the pods, `replicas`, host ports, the admin port, names,
    /// selectors or owners. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::open_object")]
    pub deployment: Option<Map<String, Value>>,
    /// The patch for the Gateway's main Service. It cannot change the name, the type, the cluster IP, the external IPs, the
    /// selector or the owner. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "schema::open_object")]
    pub service: Option<Map<String, Value>>,
}
