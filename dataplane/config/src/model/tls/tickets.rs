//! The keys of TLS session tickets that the data planes of a Gateway share.

use serde::{Deserialize, Serialize};

use crate::SecretKey;

/// The keys of a Gateway's session tickets. Each has its times, so that all data planes change keys together without being told, and
/// drop them without an operator.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TicketKeys {
    /// Usually the previous key, the current one and the next.
    pub keys: Vec<TicketKey>,
}

/// A key of session tickets. Times are in seconds since 1970.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TicketKey {
    /// The key itself.
    pub secret: SecretKey,
    /// From when it encrypts new tickets. It decrypts them before that too, since clocks differ.
    pub since: u64,
    /// From when it no longer encrypts.
    pub until: u64,
    /// From when it no longer decrypts, and is dropped.
    pub expires: u64,
}
