//! How the data planes of a Gateway reach their backends.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How data planes reach Services and ServiceImports.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BackendParameters {
    /// Where requests and connections are sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub send_to: Option<SendTo>,
    /// Whether endpoints in the zone of a data plane are preferred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zones: Option<ZoneBalancing>,
}

/// `Endpoints` (the default) balances over the pods of a Service. `ClusterIP` sends to its cluster IP and leaves the
/// balancing to the cluster, which service meshes need. Headless Services are always reached at their endpoints.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum SendTo {
    /// To the addresses in EndpointSlices
    Endpoints,
    /// To the cluster IP and the port of the Service
    #[serde(rename = "ClusterIP")]
    ClusterIp,
}

/// `Ignore` (the default) balances over all endpoints. `FollowHints` prefers those that EndpointSlices hint for the
/// zone of the data plane, and uses all where there are no such hints or those endpoints fail.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ZoneBalancing {
    /// All endpoints are equal
    Ignore,
    /// Those for the own zone come first
    FollowHints,
}
