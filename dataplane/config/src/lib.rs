//! The configuration of one Gateway: the contract between translation and the data plane, and the routing table over it.
//!
//! A [`Config`] is plain data. Its resources mirror the objects that users write, each under its own key, and children
//! refer to parents (a route names its listeners), so that editing an object changes one resource.

pub mod access;
pub mod acme;
pub mod destination;
pub mod durations;
pub mod htpasswd;
#[cfg(feature = "wire")]
pub mod ledger;
pub mod lingering;
mod model;
pub mod parameters;
pub mod percent;
mod provenance;
mod resource;
pub mod routing;
mod secret;
mod shared_map;
pub mod spelling;
mod text;
#[cfg(feature = "wire")]
pub mod wire;

pub use model::*;
pub use provenance::{ConvertedObject, MadeUpIngress, Provenance};
pub use resource::{
    Delta, Digest, Inventory, MAX_RESOURCE_SIZE, Refusal, Resource, ResourceKey, TOO_LARGE, Version,
    VersionedConfig,
};
pub use secret::{Secret, SecretText, with_secrets_exposed};
pub use shared_map::{Change, SharedMap};
