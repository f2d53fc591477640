//! Forwards TCP connections and UDP datagrams without reading them.

pub(crate) mod tcp;
pub(crate) mod udp;
