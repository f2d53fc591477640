//! The quick tests of the data plane, most of them over real sockets. A test that takes more than ten seconds belongs in `soak`.

mod auth;
mod balancing;
mod bodies;
mod capacity;
mod compression;
mod endings;
mod endpoints;
mod forwarding;
mod generated;
mod guards;
mod http;
mod http3_streams;
mod identity;
mod last_good;
mod limits;
mod login;
mod messages;
mod models;
mod multiplexing;
mod observability;
mod own_filters;
mod plane;
#[cfg(target_os = "linux")]
mod quic;
mod repeated;
mod stalls;
mod tls_settings;
mod traffic;
