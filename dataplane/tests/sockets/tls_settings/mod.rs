//! The TLS settings that options and policies add: algorithms of listeners, revocation lists, and backends without a CA. Also the
//! session tickets that replicas share.

mod algorithms;
mod backend_groups;
mod revocation;
mod shared_tickets;
mod without_ca;
