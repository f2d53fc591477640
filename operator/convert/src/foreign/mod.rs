//! Determines which policies and annotations of other implementations are guards, and what they are meant to protect.

pub mod annotations;
pub mod kinds;
pub mod policies;

pub use crate::ignored::IGNORE;

/// The annotation in which an adopted class keeps the name of its former controller, whose policies still cover its Gateways.
pub const ADOPTED_FROM: &str = "postern.dev/adopted-from";
