//! The channel to data planes: authenticates them, pushes their configuration, and tracks what they acknowledge.

mod ca;
mod desired;
mod identity;
mod pending;
mod push;
mod session_keys;
mod tracker;

pub use ca::Authority;
pub(crate) use ca::CaRotator;
pub use push::{IDLE_TIMEOUT, serve};
