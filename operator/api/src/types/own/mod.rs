//! Postern's own policies and filters, in `postern.dev/v1alpha1`. Their CRDs are generated from these types, and users read the
//! doc comments in `kubectl explain`.

mod backend_policy;
mod http_filter;
mod shared;
mod traffic_policy;

pub use backend_policy::*;
pub use http_filter::*;
pub use shared::*;
pub use traffic_policy::*;
