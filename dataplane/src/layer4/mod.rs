//! Forwards TCP connections and UDP datagrams without reading them.

mod route;
pub(crate) mod tcp;
pub(crate) mod udp;
