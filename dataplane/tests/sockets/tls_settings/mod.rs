//! The TLS settings that options and policies add: algorithms of listeners, revocation lists, and backends without a CA.

mod algorithms;
mod revocation;
mod without_ca;
