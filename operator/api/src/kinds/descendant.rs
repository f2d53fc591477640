//! A common view of descendants: policies and XBackends, whose status lists Gateways as ancestors.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use serde::Serialize;

use super::{Kind, ObjectRef, ObjectSet, OfKinds};
use crate::types::{DescendantSpec, Object, PolicyStatus, PolicyTargetReference, TargetSelector};
use crate::{kinds, types};

macro_rules! descendants {
    (
        Class { $($class:tt)* }
        Gateway { $($gateway:tt)* }
        ListenerSet { $($listener_set:tt)* }
        Route { $($route:tt)* }
        Descendant { $($field:ident: $type:ident = $group:tt $kind:literal $versions:tt $scope:ident $schema:ident,)+ }
        $($rest:tt)*
    ) => {
        /// A reference to a policy or an XBackend, with one variant for each kind.
        #[derive(Clone, Copy, Debug, Serialize)]
        #[serde(untagged)]
        pub enum DescendantObject<'a> {
            $(#[doc = concat!("`", $kind, "`")] $type(&'a types::$type),)+
        }

        impl ObjectSet {
            /// Returns all policies and XBackends, by kind and name.
            pub fn descendants(&self) -> OfKinds<'_, AnyDescendant<'_>> {
                Box::new(std::iter::empty()$(.chain(self.$field.iter().map(|(key, descendant)| {
                    AnyDescendant::new(key, descendant, DescendantObject::$type(descendant))
                })))+)
            }

            /// Returns the policies and XBackends that are different in `newer`, by kind and name.
            pub fn changed_descendants<'a>(&'a self, newer: &'a Self) -> OfKinds<'a, ObjectRef> {
                Box::new(std::iter::empty()$(.chain(self.$field.changed_keys(&newer.$field).map(|key| (Kind::$type, key.clone()))))+)
            }

            /// Returns the policy or XBackend of a kind and name.
            pub fn descendant(&self, kind: Kind, key: &ObjectKey) -> Option<AnyDescendant<'_>> {
                $(if kind == Kind::$type {
                    let (key, descendant) = self.$field.get_key_value(key)?;
                    return Some(AnyDescendant::new(key, descendant, DescendantObject::$type(descendant)));
                })+
                None
            }
        }
    };
}
kinds!(descendants);

/// A policy or an XBackend: an object whose status has an entry for each ancestor, that is, each Gateway that it affects.
#[derive(Clone, Copy, Debug)]
pub struct AnyDescendant<'a> {
    /// The kind of the policy or XBackend.
    pub kind: Kind,
    /// Namespace and name.
    pub key: &'a ObjectKey,
    /// The object's metadata.
    pub metadata: &'a ObjectMeta,
    /// The `targetRefs` of a policy. An XBackend has none.
    pub target_refs: &'a [PolicyTargetReference],
    /// The `targetSelectors` of a policy, which select targets by their labels.
    pub target_selectors: &'a [TargetSelector],
    /// The status that the object had when it was read from a cluster or a file.
    pub status: Option<&'a PolicyStatus>,
    /// The whole object.
    pub object: DescendantObject<'a>,
}

impl<'a> AnyDescendant<'a> {
    fn new<S: DescendantSpec>(
        key: &'a ObjectKey,
        descendant: &'a Object<S>,
        object: DescendantObject<'a>,
    ) -> Self {
        Self {
            kind: S::KIND,
            key,
            metadata: &descendant.metadata,
            target_refs: descendant.spec.target_refs(),
            target_selectors: descendant.spec.target_selectors(),
            status: descendant.status.as_ref(),
            object,
        }
    }
}

impl AnyDescendant<'_> {
    /// Returns whether the policy targets a GatewayClass.
    pub fn is_for_class(&self) -> bool {
        self.target_refs.iter().any(PolicyTargetReference::is_class)
    }

    /// Returns whether the policy names an object in `targetRefs`, or has a selector for the object's kind and namespace.
    pub fn may_target(&self, kind: Kind, key: &ObjectKey) -> bool {
        self.key.namespace == key.namespace
            && (self.target_refs.iter().any(|target| target.kind == kind && target.name == key.name)
                || self.target_selectors.iter().any(|selector| selector.kind == kind))
    }
}
