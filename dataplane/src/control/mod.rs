//! The control side: receives configurations from the operator, compiles them, and applies them to a running plane.

mod channel;
mod compile;
pub mod last_good;
pub(crate) mod plane;
mod retire;
mod subscribe;

pub(crate) use self::channel::root_cause;
pub use self::channel::{Channel, ChannelError};
pub use self::plane::{Applied, Plane, install_crypto};
pub use self::subscribe::Subscriber;
