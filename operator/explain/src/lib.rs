//! Explains what Gateways do with requests. Every function takes an [`Input`] or a part of one, and returns data.
//!
//! The `postern` program reads the input from files or a cluster, and renders the results for a terminal or its page. The
//! serialized form of a result is the released output of `-o json`.

pub mod authority;
pub mod certificates;
pub mod conditions;
pub mod describe;
pub mod diff;
pub mod every;
pub mod expect;
mod input;
pub mod lint;
pub mod logs;
pub mod policy;
pub mod replay;
pub mod route;
pub mod table;

pub use self::input::{Assumed, Clusters, GatewayError, Input, Pods, ServiceKey, Tables, UNREAD_VALUE, gaps};
