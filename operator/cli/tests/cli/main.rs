//! The `postern` program as users run it.

mod access;
mod agreement;
mod backends;
mod changes;
mod cluster;
mod echo;
mod every;
mod explain;
mod explanations;
mod first_steps;
mod foreign;
mod from_ingress;
mod http3;
mod ingresses;
mod installations;
mod live;
mod metrics;
mod mutations;
mod own_filters;
mod parameters;
mod platforms;
mod policies;
#[cfg(target_os = "linux")]
mod private_gateways;
mod proxy;
mod replay;
mod repositories;
mod serve;
#[cfg(target_os = "linux")]
mod sockets;
mod teams;
mod tls;
mod ui;
mod watches;
