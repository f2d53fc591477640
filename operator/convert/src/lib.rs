//! Converts the objects of other implementations into objects that Postern reads, and reports whether each setting is supported.
//!
//! The crate is pure, like translation: it has no clock, file, client or channel.

pub mod accepted;
pub mod envoy_gateway;
pub mod foreign;
mod ignored;
pub mod ingress_nginx;
pub mod json;
pub mod targets;
mod verdict;

pub use crate::verdict::Verdict;
