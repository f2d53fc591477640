//! Routes of layer 4: connections and datagrams are forwarded as they are, whatever they carry.

use serde::{Deserialize, Serialize};

use crate::{Attachment, BackendKey, Guards, Target};

/// A TCPRoute, TLSRoute or UDPRoute that is attached to at least one listener of the Gateway. These kinds have one rule.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Layer4Route {
    /// `metadata.creationTimestamp` in seconds since 1970; the older route wins a tie. Files without one count as 0.
    pub created: i64,
    /// The listeners it is attached to, each once. The hostnames are those of TLS server names (SNI).
    pub attachments: Vec<Attachment>,
    /// The backends, in the order of the object. A connection is closed, or a datagram dropped, if none of them has a weight.
    pub backends: Vec<WeightedTarget>,
    /// The AccessPolicies of the route and of its rule. Those of the listener come before them.
    #[serde(default, skip_serializing_if = "Guards::is_empty")]
    pub guards: Guards,
}

/// A backend with its share of the connections.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct WeightedTarget {
    /// The target. Connections for an invalid one are closed.
    pub target: Target,
    /// The weight: the share of connections is `weight` over the sum of all weights of the route.
    pub weight: u32,
}

impl Layer4Route {
    /// Returns the backends that it sends connections to. Some may be there twice.
    pub fn backends(&self) -> impl Iterator<Item = &BackendKey> {
        self.backends.iter().filter_map(|backend| backend.target.backend())
    }
}
