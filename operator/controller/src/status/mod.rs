//! Reports to the users of a cluster: writes statuses and publishes Events.

pub mod conditions;
mod events;
mod merge;
pub mod no_endpoints;
pub mod refusals;
pub mod shadows;
pub mod waiting;
mod write;

pub use events::Events;
pub use write::StatusWriter;

#[cfg(test)]
mod tests;
