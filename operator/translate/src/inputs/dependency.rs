//! What a result depends on.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use postern_config::ObjectKey;

use super::grants::Reference;
use super::parents::ParentKey;
use super::targets::Target;
use crate::kinds::Kind;

/// Something that stages read, and that can change.
#[derive(Clone, Copy, Hash)]
pub(super) enum Subject<'a> {
    /// An object, by kind and name.
    Object(Kind, &'a ObjectKey),
    /// The objects of a kind in a namespace.
    Namespace(Kind, &'a str),
    /// All objects of a kind.
    Kind(Kind),
    /// The ListenerSets that name a Gateway.
    ListenerSets(&'a ObjectKey),
    /// The EndpointSlices of the Service and of the ServiceImport with this name.
    EndpointSlices(&'a ObjectKey),
    /// The policies of a kind that name a target.
    Policies(Kind, &'a Target),
    /// The objects that the selectors of a policy select. The fields are the policy's kind and name.
    Selected(Kind, &'a ObjectKey),
    /// Which Gateways serve a target, and how.
    Served(&'a Target),
    /// The listeners of a parent.
    Parent(&'a ParentKey),
    /// The translation of an Ingress, which may have thousands of hosts. Its routes depend on this, not on its dependencies.
    Ingress(&'a ObjectKey),
    /// Which workloads exist.
    Workloads,
    /// The name of a Gateway's workload.
    WorkloadName(&'a ObjectKey),
    /// The status of a Service.
    ServiceStatus(&'a ObjectKey),
    /// The listener limits that are recorded on a Gateway's workload.
    ListenerLimits(&'a ObjectKey),
}

/// The hash of a [`Subject`], which takes a fraction of its memory. A collision only recomputes a result needlessly.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct Topic(u64);

/// Something that a result depends on.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) enum Dependency {
    /// A subject as a whole: each change of it invalidates the result.
    About(Topic),
    /// Whether ReferenceGrants permit a reference, and the answer.
    Grant(Box<Reference>, bool),
    /// Whether the workload of a Gateway exists, and the answer.
    Workload(Box<ObjectKey>, bool),
}

impl Subject<'_> {
    pub(super) fn topic(self) -> Topic {
        Topic(BuildHasherDefault::<DefaultHasher>::new().hash_one(self))
    }
}

impl Dependency {
    /// Returns the topic that has to change before the dependency can.
    pub(super) fn topic(&self) -> Topic {
        match self {
            Self::About(topic) => *topic,
            Self::Grant(..) => Subject::Kind(Kind::ReferenceGrant).topic(),
            Self::Workload(..) => Subject::Workloads.topic(),
        }
    }
}
