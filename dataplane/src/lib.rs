//! One Gateway's data plane: takes a [`postern_config::Config`] at any time and serves it on real sockets.
//!
//! A [`Plane`] owns a few worker threads, each with a single-threaded runtime. [`Plane::apply`] compiles a
//! configuration on the caller's thread, opens and closes ports, and swaps one pointer. Requests in flight
//! finish on the configuration they started with. [`Plane::drain`] shuts down gracefully.
//!
//! The modules are layers, and each imports only from earlier ones: `settings`, `net`, `telemetry`, `codec`, `tls`, `backend`,
//! `filters`, `guards`, `cache`, `state`, `pipeline`, `http` and `layer4`, `listen`, `control`, `explain`, `admin`. `fuzz` is for
//! tests only.

pub mod admin;
mod backend;
mod cache;
mod codec;
mod control;
pub mod dry_run;
mod filters;
#[cfg(any(test, feature = "fuzz"))]
pub mod fuzz;
mod guards;
mod http;
mod layer4;
mod listen;
mod net;
mod pipeline;
mod settings;
mod state;
mod telemetry;
mod tls;

pub use self::control::{Applied, Channel, ChannelError, OpenRequests, Plane, Subscriber, last_good};
pub use self::listen::DrainingSocket;
pub use self::net::{memory_limit, own_cgroups};
pub use self::settings::{
    AccessLogOutput, Arguments, Binds, BoundPorts, Challenges, ClientAddress, Dns, ForwardedCertificate,
    IngressHeaders, Limits, Location, Options, ProxyProtocolPorts, Settings,
};
pub use self::state::ProcessBudgets;
pub use self::telemetry::log_level::{LogHandle, log_filter, without_packet_warnings};
pub use self::tls::{check_certificate, system_root_store};
