//! The schemas of policies, one module a kind.

pub(super) mod backend_tls_policy;
pub(super) mod backend_traffic_policy;
pub(super) mod telemetry_policy;
