//! Reports to the users of a cluster: writes statuses and publishes Events.

pub mod conditions;
pub mod events;
mod merge;
pub mod refusals;
pub mod write;
