//! The channel to data planes: authenticates them, pushes their configuration, and tracks what they acknowledge.

pub mod ca;
pub mod desired;
pub mod identity;
mod pending;
pub mod push;
pub mod session_keys;
pub mod tracker;
