//! The channel to data planes: authenticates them, pushes their configuration, tracks what they acknowledge, relays the
//! counts of their rate limits, and elects one of them for each refresh of a login session.

mod admission;
mod arbiter;
mod ca;
mod desired;
mod identity;
mod lifetime;
mod limits;
mod listener_groups;
mod push;
mod ready_pods;
mod relay;
mod report_rate;
mod session_keys;
mod ticket_keys;
mod ticket_store;
mod tracker;

pub use ca::Authority;
pub(crate) use ca::CaRotator;
pub use desired::KeySources;
pub use limits::Limits;
pub use push::{IDLE_TIMEOUT, Listener, Standing, serve};
pub use session_keys::{Keyless, SessionSecrets};
pub use ticket_keys::TicketSeeds;
pub use ticket_store::TicketStore;
