//! What all listeners of a Gateway require of TLS.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Requirements for the listeners that terminate TLS.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListenerTlsParameters {
    /// The oldest version of TLS that clients can use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_version: Option<MinTlsVersion>,
}

/// The oldest version of TLS that clients can use, in quotes. The options of a listener or an Ingress can only raise it. Default:
/// `1.2`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum MinTlsVersion {
    /// TLS 1.2
    #[serde(rename = "1.2")]
    Tls12,
    /// TLS 1.3
    #[serde(rename = "1.3")]
    Tls13,
}
