//! Sets of objects of all kinds, generated from the table of kinds.

mod descendant;
mod foreign;
mod invalid;
mod origin;
mod specs;
mod table;

use std::collections::BTreeSet;
use std::sync::Arc;

pub use descendant::{AnyDescendant, DescendantObject};
pub use foreign::{Foreign, ForeignObjects};
pub use invalid::Invalid;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
pub use origin::Origin;
use postern_config::{ObjectKey, RouteKind, RouteName, SharedMap};
use serde::{Deserialize, Serialize};

use crate::types::{
    CERTIFICATES_GROUP, GROUP, INGRESS_GROUP, MULTICLUSTER_GROUP, OWN_GROUP, Object, ParentReference,
    ProtocolType, RouteSpec, RouteStatus, X_GROUP,
};
use crate::{kinds, plain, types};

/// Objects of one kind by name, in order.
pub type Objects<T> = SharedMap<ObjectKey, Arc<T>>;

/// An iterator over several kinds. Without the box, each loop over it would be compiled once for each kind.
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
            /// The objects that were left out because they are invalid, by kind and name. An entry has no meaning while the set has a
            /// valid object of that name.
            pub invalid: SharedMap<(&'static str, ObjectKey), Invalid>,
            /// The objects that may configure another implementation.
            pub foreign: ForeignObjects,
        }

        /// An object of a kind that we read.
        #[derive(Clone, Debug, PartialEq, Serialize)]
        #[serde(untagged)]
        pub enum AnyObject {
            $($(#[doc = concat!("A `", $kind, "`")] $type(Arc<types::$type>),)+)+
        }

        /// What a kind is for.
        #[derive(Clone, Copy, Debug, Eq, PartialEq)]
        pub enum Role {
            $(#[doc = concat!("`", stringify!($role), "` in the table of kinds")] $role,)+
        }

        /// Everything in an [`ObjectSet`].
        pub const KINDS: &[KindInfo] = &[$($(KindInfo {
            group: $group,
            kind: $kind,
            versions: &[$($version),+],
            role: Role::$role,
            scope: Scope::$scope,
        },)+)+];

        impl ObjectSet {
            /// Adds an object. Returns whether it replaced one of the same kind and name.
            pub fn insert(&mut self, object: AnyObject) -> bool {
                match object {
                    $($(AnyObject::$type(object) => self.$field.insert(key(&object.metadata), object).is_some(),)+)+
                }
            }

            /// Returns whether the set has the object already, statuses and the API server's own bookkeeping aside: both
            /// translate to the same. Supporting kinds are compared as a whole: the API server counts no generations of Secrets,
            /// Services or ConfigMaps, and keeps for ever the one that a manifest brings along.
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
            pub fn names(&self) -> Vec<(&'static KindInfo, ObjectKey)> {
                let mut names = Vec::new();
                let mut kinds = KINDS.iter();
                $($(names.extend(kinds.next().into_iter().flat_map(|info| {
                    self.$field.keys().map(move |key| (info, key.clone()))
                }));)+)+
                names
            }

            /// Returns an object.
            pub fn get(&self, kind: &str, key: &ObjectKey) -> Option<AnyObject> {
                match kind {
                    $($($kind => self.$field.get(key).cloned().map(AnyObject::$type),)+)+
                    _ => None,
                }
            }

            /// Returns the names of the objects of a kind that came, went or changed in a `newer` set, if only in their status.
            pub fn changed_keys(&self, newer: &Self, kind: &str) -> Vec<ObjectKey> {
                match kind {
                    $($($kind => self.$field.changed_keys(&newer.$field).cloned().collect(),)+)+
                    _ => Vec::new(),
                }
            }

            /// Takes an object over from another set, or removes it where that set has none.
            pub fn copy_from(&mut self, other: &Self, kind: &str, key: &ObjectKey) {
                match kind {
                    $($($kind => match other.$field.get(key) {
                        Some(object) => drop(self.$field.insert(key.clone(), object.clone())),
                        None => drop(self.$field.remove(key)),
                    },)+)+
                    _ => {}
                }
            }

            /// Makes the set share its memory with an earlier one where both have the very same objects, so that they are quick to
            /// compare.
            pub fn share_with(&mut self, earlier: &Self) {
                $($(self.$field = self.$field.rebased(&earlier.$field);)+)+
            }

            /// Removes an object.
            pub fn remove(&mut self, kind: &str, key: &ObjectKey) {
                match kind {
                    $($($kind => {
                        self.$field.remove(key);
                        self.invalid.remove(&($kind, key.clone()));
                    })+)+
                    _ => {}
                }
            }

            /// Removes all objects of a kind.
            pub fn clear(&mut self, kind: &str) {
                self.invalid.retain(|(other, _), _| *other != kind);
                match kind {
                    $($($kind => self.$field = Objects::default(),)+)+
                    _ => {}
                }
            }
        }

        impl AnyObject {
            /// Reads an object that has been found valid. Fails where `value` is not of the kind's shape; `None` for a kind
            /// that is not in the table.
            pub fn parse(group: &str, kind: &str, value: &serde_json::Value) -> Option<Result<Self, WrongShape>> {
                match (group, kind) {
                    $($(($group, $kind) => Some(parse::<types::$type>(value).map(|it| Self::$type(Arc::new(it)))),)+)+
                    _ => None,
                }
            }

            /// Its namespace and name.
            pub fn key(&self) -> ObjectKey {
                key(self.metadata())
            }

            /// Returns the object with other metadata.
            pub fn with_metadata(mut self, metadata: ObjectMeta) -> Self {
                *self.metadata_mut() = metadata;
                self
            }

            /// Returns its metadata for a change, which clones of the object do not get.
            pub fn metadata_mut(&mut self) -> &mut ObjectMeta {
                match self {
                    $($(Self::$type(object) => &mut Arc::make_mut(object).metadata,)+)+
                }
            }

            /// Its metadata.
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
    /// Reads an object like [`Self::parse`]. Controllers write the status: if that cannot be parsed, it is removed.
    pub(crate) fn parse_without_bad_status(
        info: &KindInfo,
        value: &mut serde_json::Value,
    ) -> Result<Self, WrongShape> {
        let unknown = || Err(WrongShape { path: "kind".into(), message: "is not supported".into() });
        match Self::parse(info.group, info.kind, value).unwrap_or_else(unknown) {
            Err(error) if error.path.starts_with("status") => {
                value.as_object_mut().and_then(|object| object.remove("status"));
                Self::parse(info.group, info.kind, value).unwrap_or_else(unknown)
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
        /// The kinds of routes with the protocols of the listeners that carry them.
        const CARRIED: &[(RouteKind, &[ProtocolType])] =
            &[$((types::$type::ROUTE_KIND, types::$type::PROTOCOLS)),+];

        /// A route as the object of its kind.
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

            /// The names of the routes that came, went or changed in a `newer` set, if only in their status.
            pub fn changed_routes(&self, newer: &Self) -> Vec<RouteName> {
                let mut names = Vec::new();
                $(names.extend(self.$field.changed_keys(&newer.$field).map(|key| {
                    RouteName { key: key.clone(), kind: types::$type::ROUTE_KIND }
                }));)+
                names
            }

            /// The route of a name.
            pub fn route(&self, name: &RouteName) -> Option<AnyRoute<'_>> {
                $(if name.kind.as_str() == $kind {
                    let (key, route) = self.$field.get_key_value(&name.key)?;
                    return Some(AnyRoute::new(key, route, RouteObject::$type(route)));
                })+
                None
            }
        }
    };
}
kinds!(routes);

/// Returns the kinds of routes that listeners of a protocol carry.
pub fn routes_over(protocol: &ProtocolType) -> BTreeSet<RouteKind> {
    CARRIED.iter().filter(|(_, protocols)| protocols.contains(protocol)).map(|(kind, _)| *kind).collect()
}

/// Returns the protocols of listeners that carry any route.
pub fn served_protocols() -> BTreeSet<&'static ProtocolType> {
    CARRIED.iter().flat_map(|(_, protocols)| *protocols).collect()
}

/// A route of any kind, for all that treats routes alike.
#[derive(Clone, Copy, Debug)]
pub struct AnyRoute<'a> {
    /// The kind.
    pub kind: RouteKind,
    /// Namespace and name.
    pub key: &'a ObjectKey,
    /// The object's metadata.
    pub metadata: &'a ObjectMeta,
    /// The parents that it wants to attach to.
    pub parent_refs: &'a [ParentReference],
    /// The hosts that it is for; empty is all of its listeners.
    pub hostnames: &'a [String],
    /// The status that the object came with.
    pub status: Option<&'a RouteStatus>,
    /// The whole object.
    pub object: RouteObject<'a>,
}

impl<'a> AnyRoute<'a> {
    /// Returns a route of a kind, which `object` is as well.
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

/// A kind of object.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct KindInfo {
    /// The API group; empty is core.
    pub group: &'static str,
    /// As in `kind:`
    pub kind: &'static str,
    /// The versions that we read, newest first.
    pub versions: &'static [&'static str],
    /// What the kind is for.
    pub role: Role,
    /// Whether its objects have a namespace.
    pub scope: Scope,
}

impl KindInfo {
    /// Returns the kind of this name.
    pub fn find(kind: &str) -> Option<&'static Self> {
        KINDS.iter().find(|info| info.kind == kind)
    }

    /// Returns whether an operator that may not read the kind can serve everything else as if there were no object of it. What
    /// refers to one is refused then, and nothing is let through that one would have kept out.
    ///
    /// This holds for experimental kinds, ClusterTrustBundles, ServiceImports and our own. Without a BackendTLSPolicy, its backends would get
    /// cleartext, and without a ListenerSet or a route, its requests would go to others. AccessPolicy is optional only as long as
    /// nobody uses it, which the operator tells from the statuses of the targets.
    pub fn is_optional(&self) -> bool {
        [CERTIFICATES_GROUP, MULTICLUSTER_GROUP, OWN_GROUP, X_GROUP].contains(&self.group)
    }

    /// Returns whether a CustomResourceDefinition brings the kind. The others are built into Kubernetes.
    pub fn has_crd(&self) -> bool {
        !["", "discovery.k8s.io", CERTIFICATES_GROUP, INGRESS_GROUP].contains(&self.group)
    }

    /// Returns the name of the kind's collection, such as `backendtlspolicies`.
    pub fn plural(&self) -> String {
        let kind = self.kind.to_lowercase();
        match kind.strip_suffix('y') {
            Some(stem) if !stem.ends_with(['a', 'e', 'o']) => format!("{stem}ies"),
            _ if kind.ends_with("ss") => format!("{kind}es"),
            _ if kind.ends_with('s') => kind,
            _ => format!("{kind}s"),
        }
    }

    /// Returns whether only those read the kind who serve Ingresses. In files, Ingresses are there to be converted.
    pub fn is_of_ingresses(&self) -> bool {
        self.group == INGRESS_GROUP
    }

    /// Returns whether its objects have a status that we write.
    pub fn has_status(&self) -> bool {
        self.role != Role::Support
    }
}

/// Returns whether a kind is a route or an Ingress.
pub fn is_route(kind: &str) -> bool {
    KindInfo::find(kind).is_some_and(|info| matches!(info.role, Role::Route | Role::Ingress))
}

/// Where the objects of a kind are.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Scope {
    /// In no namespace.
    Cluster,
    /// Each in a namespace.
    Namespaced,
}

/// Returns whether all that a user can change is the same: a spec does not change without the generation.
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

/// A value that is not of its kind's shape.
#[derive(Clone, Debug, Eq, PartialEq, thiserror::Error)]
#[error("{path}: {message}")]
pub struct WrongShape {
    /// The field: `spec.ports[0].port`.
    pub path: String,
    /// What is wrong with it.
    pub message: String,
}

/// Gives a value its type. Fails with the field that is not of the type's shape.
///
/// Use it for all large types: serde compiles a type and everything in it once more for each other way of reading it.
pub fn parse<'a, T: Deserialize<'a>>(value: &'a serde_json::Value) -> Result<T, WrongShape> {
    serde_path_to_error::deserialize(value).map_err(|error| {
        let path = error.path().to_string();
        WrongShape {
            path: if path == "." { String::new() } else { path },
            message: plain::message(error.inner()),
        }
    })
}
