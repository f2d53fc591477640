//! What guards have to know about the rest of a Gateway: where it cannot see clients, and which headers its backends trust.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{Listener, ListenerName, Port};

/// The ports on which nodes or proxies appear in place of clients, although no user has asked for that.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct HiddenClients {
    /// The ports whose HTTP requests lack the client's address.
    pub of_requests: BTreeSet<Port>,
    /// The ports whose connections and datagrams lack it. No header can restore the address there.
    pub of_connections: BTreeSet<Port>,
}

impl HiddenClients {
    /// Returns whether the guards of a listener cannot see the client's address.
    pub fn affect(&self, listener: &Listener) -> bool {
        let ports = if listener.protocol.is_layer4() { &self.of_connections } else { &self.of_requests };
        ports.contains(&listener.port)
    }
}

/// The headers that a rule removes from the client's request, because its backend gets them from a guard of another rule.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct IdentityHeaders {
    /// The listener on which the rule lacks that guard.
    pub listener: ListenerName,
    /// The index of the rule.
    pub rule: usize,
    /// The names in lower case. A name that ends with `*` is a prefix.
    pub names: BTreeSet<String>,
}
