//! What ListenerSets may add to the Gateways of a class.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Limits for the listeners of ListenerSets, whose ports are opened on the load balancer of their Gateway.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListenerSetParameters {
    /// The protocols that listeners of ListenerSets may use. An empty list allows none. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 5))]
    pub protocols: Option<Vec<ListenerProtocol>>,
    /// The ports that listeners of ListenerSets may use. An empty list allows none. Default: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256), inner(range(min = 1, max = 65_535)))]
    pub ports: Option<Vec<i32>>,
}

/// The protocol of a listener.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum ListenerProtocol {
    /// HTTP without TLS
    Http,
    /// HTTP over TLS
    Https,
    /// TLS, terminated or passed through
    Tls,
    /// TCP
    Tcp,
    /// UDP
    Udp,
}

impl ListenerProtocol {
    /// Returns the name as in `protocol` of a listener.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Http => "HTTP",
            Self::Https => "HTTPS",
            Self::Tls => "TLS",
            Self::Tcp => "TCP",
            Self::Udp => "UDP",
        }
    }
}
