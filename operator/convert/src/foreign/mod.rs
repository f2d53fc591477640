//! Determines which policies and annotations of other implementations restrict access, and what they are meant to protect.

pub mod annotations;
pub mod kinds;
pub mod policies;

pub use crate::ignored::IGNORE;

/// The annotation in which a GatewayClass keeps the name of its former controller, whose policies still cover its Gateways.
pub const ADOPTED_FROM: &str = "postern.dev/adopted-from";
