//! Translates the settings `limits` and `connection`.

use postern_api::types::{BackendConnectionSettings, BackendLimitSettings, LimitScope};
use postern_config::{BackendLimits, ConnectionSettings};

use super::values::{duration, positive_count, positive_duration};

const DEFAULT_PENDING: u32 = 1024;

/// Translates `limits`. An error names the invalid field and the fix.
pub(super) fn limits(wanted: &BackendLimitSettings) -> Result<BackendLimits, String> {
    Ok(BackendLimits {
        connections: positive_count("limits.connections", wanted.connections)?,
        requests: positive_count("limits.requests", wanted.requests)?,
        pending: wanted.pending.unwrap_or(DEFAULT_PENDING),
        pending_timeout: positive_duration("limits.pendingTimeout", wanted.pending_timeout.as_deref())?,
        is_per_endpoint: wanted.per == Some(LimitScope::Endpoint),
    })
}

/// Translates `connection`. An error names the invalid field and the fix.
pub(super) fn connection(wanted: &BackendConnectionSettings) -> Result<ConnectionSettings, String> {
    Ok(ConnectionSettings {
        connect_timeout: positive_duration("connection.connectTimeout", wanted.connect_timeout.as_deref())?,
        idle_timeout: duration("connection.idleTimeout", wanted.idle_timeout.as_deref())?,
        max_requests: positive_count("connection.maxRequests", wanted.max_requests)?,
        max_age: positive_duration("connection.maxAge", wanted.max_age.as_deref())?,
    })
}
