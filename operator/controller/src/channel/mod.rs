//! The channel to data planes: authenticates them, pushes their configuration, tracks what they acknowledge, and relays
//! the counts of their rate limits.

mod admission;
mod ca;
mod desired;
mod identity;
mod limits;
mod push;
mod relay;
mod report_rate;
mod session_keys;
mod tracker;

pub use ca::Authority;
pub(crate) use ca::CaRotator;
pub use limits::Limits;
pub use push::{IDLE_TIMEOUT, Listener, serve};
