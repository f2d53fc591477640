//! The controller: watches a cluster, translates its objects, and writes workloads, statuses and Events back.
//!
//! [`Operator::start`] starts the controller. A change passes through `watch` and `translate`, and then through `apply`
//! (workloads), `channel` (configuration of data planes) and `status` at the same time.

mod apply;
pub mod channel;
mod client;
mod leader;
mod object;
mod operator;
mod queue;
mod status;
mod sync;
mod telemetry;
mod time_share;
mod translate;
mod unauthenticated;
mod watch;

pub use client::{client, decodable, kubeconfig};
pub use operator::{DataPlanes, Leadership, Operator, Options};
pub use status::conditions;
pub use telemetry::Telemetry;
pub use translate::DesiredState;
pub use translate::observe::{Acknowledged, Acknowledgements, last_programmed_generation, listener_sets};
pub use watch::discover::{Discovered, discover};
pub use watch::{ClusterState, MANAGED_KINDS, ManagedKind, WatchTarget};
