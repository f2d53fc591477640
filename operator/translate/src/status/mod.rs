//! Statuses: what authors are told of their objects.

mod classes;
mod conditions;
mod descendants;
mod gateways;
mod listener_sets;
mod parents;
mod routes;

pub(crate) use classes::status as class;
pub use conditions::CONDITION_TYPES;
pub(crate) use descendants::{
    backend_tls as backend_tls_policies, backend_traffic as backend_traffic_policies,
    telemetry as telemetry_policies, x_backends,
};
pub(crate) use parents::ParentStatuses;
pub(crate) use routes::{refuse as refuse_route, status as route, take_hosts, unserved as unserved_route};
