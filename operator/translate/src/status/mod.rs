//! Builds the statuses of objects from the results of the other stages.

mod classes;
mod descendants;
mod expiries;
mod gateways;
mod ingresses;
mod listener_sets;
mod parents;
mod routes;

pub(crate) use classes::status as class;
pub(crate) use descendants::{
    backend_tls as backend_tls_policies, backend_traffic as backend_traffic_policies,
    telemetry as telemetry_policies, x_backends,
};
pub(crate) use expiries::Expiries;
pub(crate) use ingresses::IngressOutcomes;
pub(crate) use parents::ParentStatuses;
pub(crate) use routes::RouteTotals;
