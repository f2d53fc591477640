//! Builds the statuses of objects from the results of the other stages.

mod ancestors;
mod broken_guards;
mod classes;
mod descendants;
mod expiries;
mod gateways;
mod grants;
mod ingresses;
mod listener_sets;
mod marked;
mod own;
mod own_filters;
mod parents;
pub(crate) mod policies;
mod risks;
mod routes;
mod watched;

pub(crate) use broken_guards::BrokenGuards;
pub(crate) use classes::ClassStatuses;
pub(crate) use descendants::DescendantStatuses;
pub(crate) use expiries::Expiries;
pub(crate) use grants::GrantNotes;
pub(crate) use ingresses::{IngressOutcomes, WrittenStatuses};
pub(crate) use own::{AffectedTargets, BackendTlsMarks, OwnStatuses};
pub(crate) use own_filters::FilterStatuses;
pub(crate) use parents::ParentStatuses;
pub(crate) use risks::RouteRisks;
pub(crate) use routes::RouteTotals;
