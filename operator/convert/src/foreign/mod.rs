//! Tells which policies and annotations of other implementations are guards, and what they are meant to protect.

pub mod annotations;
pub mod kinds;
pub mod policies;

/// The annotation which says that Postern does not need a policy, or the other annotations of an object, if it is `"true"`.
pub const IGNORE: &str = "postern.dev/ignore-foreign";
/// The annotation in which an adopted class keeps the name of its controller, whose policies still cover its Gateways.
pub const ADOPTED_FROM: &str = "postern.dev/adopted-from";
