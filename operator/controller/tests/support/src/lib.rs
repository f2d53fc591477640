//! Test doubles for the controller: an API server in memory, and a collector of traces.

mod api_server;
pub mod collector;
pub mod process;
pub mod shop;

pub use api_server::{Answer, Backup, Cluster, Key, failure, is_managed};
