//! The `postern` program as users run it.

mod changes;
mod cluster;
mod echo;
mod explain;
mod live;
mod metrics;
mod serve;
mod tls;
