//! The Kubernetes objects that Postern reads: their types, the table of kinds, their relations, and the loader of manifests.
//!
//! The crate is pure, like translation: it has no clock, file, client or channel.

pub mod annotations;
pub mod ingress;
mod kind;
pub mod kinds;
pub mod manifest;
pub mod names;
pub mod nearest;
pub mod pattern;
pub mod plain;
pub mod relations;
pub mod types;
pub mod unread;

pub use postern_config::durations;
