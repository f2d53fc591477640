//! What a data plane logs about itself.

use serde::{Deserialize, Serialize};

/// The least important messages that a data plane logs.
///
/// It is a resource of its own, since nothing but messages is lost where an older data plane refuses it.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LogLevel {
    /// Failures.
    Error,
    /// Also what may need attention.
    Warn,
    /// Also changes.
    Info,
    /// Also details for debugging.
    Debug,
}
