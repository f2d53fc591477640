//! The inputs that a cached translation result depends on.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use postern_config::ObjectKey;

use super::grants::Reference;
use super::parents::ParentKey;
use super::targets::Target;
use crate::kinds::Kind;

/// An input that translation stages read, and that can change.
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
    /// Which Gateways serve the target of a policy, and how.
    Served(&'a Target),
    /// The listeners of a Gateway or ListenerSet.
    Parent(&'a ParentKey),
    /// The translation of an Ingress. It may have thousands of routes, so each records this one dependency instead of a copy of
    /// all dependencies of the Ingress.
    Ingress(&'a ObjectKey),
    /// Which Gateways have a workload on the cluster.
    Workloads,
    /// The name of a Gateway's workload.
    WorkloadName(&'a ObjectKey),
    /// The status of a Service.
    ServiceStatus(&'a ObjectKey),
    /// What is recorded on a Gateway's workload.
    Record(&'a ObjectKey),
    /// Which policies a Gateway inherits from its class, and what they demand of it.
    ClassPolicies(&'a ObjectKey),
}

/// The hash of a [`Subject`], which takes a fraction of its memory. A collision only recomputes a result needlessly.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct Topic(u64);

/// An input that a cached translation result depends on.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) enum Dependency {
    /// A dependency on a whole input, identified by its hash: each change of that input invalidates the result.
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
    /// Returns the hash of the input that this dependency is about. The dependency can be outdated only if that input has
    /// changed.
    pub(super) fn topic(&self) -> Topic {
        match self {
            Self::About(topic) => *topic,
            Self::Grant(..) => Subject::Kind(Kind::ReferenceGrant).topic(),
            Self::Workload(..) => Subject::Workloads.topic(),
        }
    }
}
