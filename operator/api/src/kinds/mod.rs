//! Sets of objects of all kinds, generated from the table of kinds.

mod descendant;
mod foreign;
mod invalid;
mod origin;
mod specs;

use std::collections::BTreeSet;
use std::sync::Arc;

pub use descendant::{AnyDescendant, DescendantObject};
pub use foreign::{Foreign, ForeignObjects};
pub use invalid::Invalid;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
pub use origin::Origin;
use postern_config::{ObjectKey, RouteKind, RouteName, SharedMap};
use serde::{Deserialize, Serialize};

pub use crate::kind::{Kind, Role, Scope};
use crate::types::{Object, ParentReference, ProtocolType, RouteSpec, RouteStatus};
use crate::{kinds, plain, types};

/// An object by kind, namespace and name; cluster-scoped objects have an empty namespace.
pub type ObjectRef = (Kind, ObjectKey);

/// Objects of one kind by name, in order.
pub type Objects<T> = SharedMap<ObjectKey, Arc<T>>;

/// An iterator over the objects of several kinds. Without the box, each loop over it would be compiled once for each kind.
pub type OfKinds<'a, T> = Box<dyn Iterator<Item = T> + 'a>;

macro_rules! objects {
    (
        $($role:ident { $(
            $field:ident: $type:ident = $group:tt $kind:literal [$($version:literal),+] $scope:ident $($schema:ident)?,
        )+ })+
    ) => {
        /// All objects at one instant. Cluster-scoped objects have an empty namespace.
        #[derive(Clone, Debug, Default)]
        pub struct ObjectSet {
            $($(#[doc = concat!("Every `", $kind, "`")] pub $field: Objects<types::$type>,)+)+
            /// The objects that were left out because they are invalid, by kind and name. An entry has no meaning while the set
            /// has a valid object of that name.
            pub invalid: SharedMap<ObjectRef, Invalid>,
            /// The objects that may configure another implementation.
            pub foreign: ForeignObjects,
        }

        /// An object of a kind that we read.
        #[derive(Clone, Debug, PartialEq, Serialize)]
        #[serde(untagged)]
        pub enum AnyObject {
            $($(#[doc = concat!("A `", $kind, "`")] $type(Arc<types::$type>),)+)+
        }

        impl ObjectSet {
            /// Adds an object. Returns whether it replaced one of the same kind and name.
            pub fn insert(&mut self, object: AnyObject) -> bool {
                match object {
                    $($(AnyObject::$type(object) => self.$field.insert(key(&object.metadata), object).is_some(),)+)+
                }
            }

            /// Returns whether the set already has the object, apart from its status and the API server's bookkeeping, so that
            /// translation would not change. Supporting kinds are compared in full: the API server never increments the
            /// generation of a Secret, Service or ConfigMap, and keeps any generation that the manifest sets.
            pub fn is_unchanged(&self, object: &AnyObject) -> bool {
                match object {
                    $($(AnyObject::$type(object) => {
                        let Some(before) = self.$field.get(&key(&object.metadata)) else { return false };
                        let is_counted = Role::$role != Role::Support && object.metadata.generation.is_some();
                        let is_equal = || {
                            let mut object = types::$type::clone(object);
                            object.metadata.resource_version = before.metadata.resource_version.clone();
                            **before == object
                        };
                        is_same(&before.metadata, &object.metadata) && (is_counted || is_equal())
                    })+)+
                }
            }

            /// The names of all objects, by kind.
            pub fn names(&self) -> Vec<ObjectRef> {
                let mut names = Vec::new();
                $($(names.extend(self.$field.keys().map(|key| (Kind::$type, key.clone())));)+)+
                names
            }

            /// Returns an object.
            pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<AnyObject> {
                match kind {
                    $($(Kind::$type => self.$field.get(key).cloned().map(AnyObject::$type),)+)+
                }
            }

            /// Returns the names of a kind's objects that were added, removed or changed in `newer`. A changed status counts.
            pub fn changed_keys(&self, newer: &Self, kind: Kind) -> Vec<ObjectKey> {
                match kind {
                    $($(Kind::$type => self.$field.changed_keys(&newer.$field).cloned().collect(),)+)+
                }
            }

            /// Copies an object from another set, or removes the object if that set lacks it.
            pub fn copy_from(&mut self, other: &Self, kind: Kind, key: &ObjectKey) {
                match kind {
                    $($(Kind::$type => match other.$field.get(key) {
                        Some(object) => drop(self.$field.insert(key.clone(), object.clone())),
                        None => drop(self.$field.remove(key)),
                    },)+)+
                }
            }

            /// Makes the set share memory with an earlier set for the objects that both have, so that the two are quick to
            /// compare.
            pub fn share_with(&mut self, earlier: &Self) {
                $($(self.$field = self.$field.rebased(&earlier.$field);)+)+
            }

            /// Removes an object.
            pub fn remove(&mut self, kind: Kind, key: &ObjectKey) {
                match kind {
                    $($(Kind::$type => {
                        self.$field.remove(key);
                        self.invalid.remove(&(kind, key.clone()));
                    })+)+
                }
            }

            /// Removes all objects of a kind.
            pub fn clear(&mut self, kind: Kind) {
                self.invalid.retain(|(other, _), _| *other != kind);
                match kind {
                    $($(Kind::$type => self.$field = Objects::default(),)+)+
                }
            }
        }

        impl AnyObject {
            /// Parses an object that has passed validation. Fails if `value` does not fit the kind's type.
            pub fn parse(kind: Kind, value: &serde_json::Value) -> Result<Self, WrongShape> {
                match kind {
                    $($(Kind::$type => parse::<types::$type>(value).map(|it| Self::$type(Arc::new(it))),)+)+
                }
            }

            /// The object's kind.
            pub fn kind(&self) -> Kind {
                match self {
                    $($(Self::$type(_) => Kind::$type,)+)+
                }
            }

            /// The object's namespace and name.
            pub fn key(&self) -> ObjectKey {
                key(self.metadata())
            }

            /// Returns the object with other metadata.
            pub fn with_metadata(mut self, metadata: ObjectMeta) -> Self {
                *self.metadata_mut() = metadata;
                self
            }

            /// Returns the metadata for editing. Clones of the object do not see the edits.
            pub fn metadata_mut(&mut self) -> &mut ObjectMeta {
                match self {
                    $($(Self::$type(object) => &mut Arc::make_mut(object).metadata,)+)+
                }
            }

            /// The object's metadata.
            pub fn metadata(&self) -> &ObjectMeta {
                match self {
                    $($(Self::$type(object) => &object.metadata,)+)+
                }
            }
        }
    };
}
kinds!(objects);

impl AnyObject {
    /// Like [`Self::parse`], but drops a status that cannot be parsed, because controllers write it, not the user.
    pub(crate) fn parse_without_bad_status(
        kind: Kind,
        value: &mut serde_json::Value,
    ) -> Result<Self, WrongShape> {
        match Self::parse(kind, value) {
            Err(error) if error.path.starts_with("status") => {
                value.as_object_mut().and_then(|object| object.remove("status"));
                Self::parse(kind, value)
            }
            other => other,
        }
    }
}

macro_rules! routes {
    (
        Class { $($class:tt)* }
        Gateway { $($gateway:tt)* }
        ListenerSet { $($listener_set:tt)* }
        Route { $($field:ident: $type:ident = $group:tt $kind:literal $versions:tt $scope:ident $schema:ident,)+ }
        $($rest:tt)*
    ) => {
        /// Each kind of route, with the listener protocols that it can attach to.
        const CARRIED: &[(RouteKind, &[ProtocolType])] =
            &[$((types::$type::ROUTE_KIND, types::$type::PROTOCOLS)),+];

        /// A reference to a route, with one variant for each kind.
        #[derive(Clone, Copy, Debug, Serialize)]
        #[serde(untagged)]
        pub enum RouteObject<'a> {
            $(#[doc = concat!("`", $kind, "`")] $type(&'a types::$type),)+
        }

        impl ObjectSet {
            /// The routes of all kinds, by kind and name.
            pub fn routes(&self) -> OfKinds<'_, AnyRoute<'_>> {
                Box::new(std::iter::empty()$(.chain(self.$field.iter().map(|(key, route)| {
                    AnyRoute::new(key, route, RouteObject::$type(route))
                })))+)
            }

            /// The names of the routes that were added, removed or changed in `newer`. A changed status counts.
            pub fn changed_routes(&self, newer: &Self) -> Vec<RouteName> {
                let mut names = Vec::new();
                $(names.extend(self.$field.changed_keys(&newer.$field).map(|key| {
                    RouteName { key: key.clone(), kind: types::$type::ROUTE_KIND }
                }));)+
                names
            }

            /// The route of a name.
            pub fn route(&self, name: &RouteName) -> Option<AnyRoute<'_>> {
                $(if name.kind == types::$type::ROUTE_KIND {
                    let (key, route) = self.$field.get_key_value(&name.key)?;
                    return Some(AnyRoute::new(key, route, RouteObject::$type(route)));
                })+
                None
            }
        }
    };
}
kinds!(routes);

/// Returns the kinds of routes that can attach to listeners of a protocol.
pub fn routes_over(protocol: &ProtocolType) -> BTreeSet<RouteKind> {
    CARRIED.iter().filter(|(_, protocols)| protocols.contains(protocol)).map(|(kind, _)| *kind).collect()
}

/// Returns the listener protocols that some kind of route can attach to.
pub fn served_protocols() -> BTreeSet<&'static ProtocolType> {
    CARRIED.iter().flat_map(|(_, protocols)| *protocols).collect()
}

/// A route of any kind, for code that treats all routes alike.
#[derive(Clone, Copy, Debug)]
pub struct AnyRoute<'a> {
    /// The kind of the route.
    pub kind: RouteKind,
    /// Namespace and name.
    pub key: &'a ObjectKey,
    /// The object's metadata.
    pub metadata: &'a ObjectMeta,
    /// The parents that the route asks to attach to.
    pub parent_refs: &'a [ParentReference],
    /// The route's `hostnames`. An empty list means all hosts of its listeners.
    pub hostnames: &'a [String],
    /// The status that the route had when it was read from a cluster or a file.
    pub status: Option<&'a RouteStatus>,
    /// The whole object.
    pub object: RouteObject<'a>,
}

impl<'a> AnyRoute<'a> {
    /// Returns the common view of a route. `route` and `object` refer to the same object.
    pub fn new<S: RouteSpec>(key: &'a ObjectKey, route: &'a Object<S>, object: RouteObject<'a>) -> Self {
        Self {
            kind: S::ROUTE_KIND,
            key,
            metadata: &route.metadata,
            parent_refs: route.spec.parent_refs(),
            hostnames: route.spec.hostnames(),
            status: route.status.as_ref(),
            object,
        }
    }

    /// Kind, namespace and name.
    pub fn name(&self) -> RouteName {
        RouteName { key: self.key.clone(), kind: self.kind }
    }
}

/// Returns whether everything that a user can edit is unchanged. The generation stands for the spec, since it changes with it.
fn is_same(before: &ObjectMeta, after: &ObjectMeta) -> bool {
    before.generation == after.generation
        && before.uid == after.uid
        && before.labels == after.labels
        && before.annotations == after.annotations
}

/// The key of an object by its metadata.
pub fn key(metadata: &ObjectMeta) -> ObjectKey {
    ObjectKey::new(metadata.namespace.clone().unwrap_or_default(), metadata.name.clone().unwrap_or_default())
}

/// The error for a JSON value that does not fit the type of its kind.
#[derive(Clone, Debug, Eq, PartialEq, thiserror::Error)]
#[error("{path}: {message}")]
pub struct WrongShape {
    /// The path of the field that does not fit, such as `spec.ports[0].port`.
    pub path: String,
    /// What is wrong with the field.
    pub message: String,
}

/// Deserializes a JSON value. The error names the field that does not fit the type.
///
/// Use this function for all large types: serde compiles a type and all its fields again for each further deserializer.
pub fn parse<'a, T: Deserialize<'a>>(value: &'a serde_json::Value) -> Result<T, WrongShape> {
    serde_path_to_error::deserialize(value).map_err(|error| {
        let path = error.path().to_string();
        WrongShape {
            path: if path == "." { String::new() } else { path },
            message: plain::message(error.inner()),
        }
    })
}
