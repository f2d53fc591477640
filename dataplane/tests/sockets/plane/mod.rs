//! Everything but HTTP itself over real sockets: ports, TLS, limits, connection pools and shutdown.

pub mod backend_tls;
mod backend_tls_connections;
mod bind;
mod client_hello;
mod client_validation;
mod disconnects;
mod drain;
mod file_descriptors;
mod flow_control;
mod layer4;
mod limits;
mod overload;
mod pool;
#[cfg(target_os = "linux")]
mod program;
mod proxy_protocol;
mod proxy_protocol_backends;
mod tls;
mod udp;
