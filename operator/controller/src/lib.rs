//! The controller: watches a cluster, translates its objects, and writes workloads, statuses and Events back.

pub mod apply;
pub mod channel;
pub mod client;
pub mod leader;
mod object;
mod queue;
#[cfg(test)]
mod scenarios;
pub mod status;
pub mod telemetry;
pub mod translate;
pub mod watch;
