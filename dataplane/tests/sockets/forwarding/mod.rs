//! What happens to bytes and datagrams on their way through: their delivery, TLS around them, and who accepts them.

mod certificates;
mod closing;
mod spliced;
mod tls_options;
mod udp_sessions;
