//! The kinds of objects that Postern reads, generated from the table of kinds.

pub(crate) mod groups;
#[macro_use]
mod table;

use std::cmp::Ordering;
use std::fmt;

use postern_config::{BackendKind, RouteKind};
use serde::{Serialize, Serializer};

use self::groups::{
    CERTIFICATES_GROUP, GROUP, INFERENCE_GROUP, INGRESS_GROUP, MULTICLUSTER_GROUP, OWN_GROUP, X_GROUP,
};

macro_rules! kind {
    (
        $($role:ident { $(
            $field:ident: $type:ident = $group:tt $kind:literal [$($version:literal),+] $scope:ident $($schema:ident)?,
        )+ })+
    ) => {
        /// A kind of object that Postern reads. Kinds are ordered by their names. A `kind` that a user wrote stays a string,
        /// which can be compared with a `Kind`.
        #[derive(Clone, Copy, Eq, Hash, PartialEq)]
        pub enum Kind {
            $($(#[doc = concat!("`", $kind, "`")] $type,)+)+
        }

        /// The role of a kind in translation, such as a route, a policy or a supporting object like a Secret.
        #[derive(Clone, Copy, Debug, Eq, PartialEq)]
        pub enum Role {
            $(#[doc = concat!("`", stringify!($role), "` in the table of kinds")] $role,)+
        }

        impl Kind {
            /// Returns all kinds, in the order of their table.
            pub fn all() -> impl Iterator<Item = Self> + Clone {
                [$($(Self::$type),+),+].into_iter()
            }

            /// Returns the kind of this name.
            pub fn find(name: &str) -> Option<Self> {
                match name {
                    $($($kind => Some(Self::$type),)+)+
                    _ => None,
                }
            }

            /// Returns the kind's name, as in `kind:`.
            pub const fn as_str(self) -> &'static str {
                match self { $($(Self::$type => $kind,)+)+ }
            }

            /// Returns the kind's API group, which is empty for the core group.
            pub const fn group(self) -> &'static str {
                match self { $($(Self::$type => $group,)+)+ }
            }

            /// Returns the versions that we read, newest first.
            pub const fn versions(self) -> &'static [&'static str] {
                match self { $($(Self::$type => &[$($version),+],)+)+ }
            }

            /// Returns the kind's role in translation, such as a route, a policy or a supporting object like a Secret.
            pub const fn role(self) -> Role {
                match self { $($(Self::$type => Role::$role,)+)+ }
            }

            /// Returns whether objects of the kind have a namespace.
            pub const fn scope(self) -> Scope {
                match self { $($(Self::$type => Scope::$scope,)+)+ }
            }
        }
    };
}
kinds!(kind);

/// Whether the objects of a kind are cluster-scoped or namespaced.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Scope {
    /// The objects are in no namespace.
    Cluster,
    /// Each object is in a namespace.
    Namespaced,
}

impl Kind {
    /// The kind that sorts first, as the lower bound of a range in a map.
    pub const FIRST: Self = Self::AccessPolicy;

    /// Returns the kind of this name, in any case.
    pub fn find_ignoring_case(name: &str) -> Option<Self> {
        Self::all().find(|kind| kind.as_str().eq_ignore_ascii_case(name))
    }

    /// Returns the kind of this API group and name.
    pub fn find_in(group: &str, name: &str) -> Option<Self> {
        Self::find(name).filter(|kind| kind.group() == group)
    }

    /// Returns whether a reference with this API group and kind refers to this kind.
    pub fn is_named(self, group: &str, name: &str) -> bool {
        self.group() == group && name == self
    }

    /// Returns the `apiVersion` for a version of the kind.
    pub fn api_version(self, version: &str) -> String {
        if self.group().is_empty() { version.into() } else { format!("{}/{version}", self.group()) }
    }

    /// Returns the newest `apiVersion` that we read.
    pub fn newest_api_version(self) -> String {
        self.api_version(self.versions()[0])
    }

    /// Returns whether an operator without RBAC permissions for the kind can run as if no object of the kind existed. References
    /// to such objects then fail, and no request passes that one of them would have refused.
    ///
    /// This holds for experimental kinds, ClusterTrustBundles, ServiceImports, InferencePools and Postern's kinds. Ignoring a
    /// BackendTLSPolicy would send cleartext to its backends, and ignoring a ListenerSet or a route would give its requests to
    /// other routes. AccessPolicy is optional only while none is in use, which the operator detects from the statuses of the
    /// targets.
    pub fn is_optional(self) -> bool {
        [CERTIFICATES_GROUP, INFERENCE_GROUP, MULTICLUSTER_GROUP, OWN_GROUP, X_GROUP].contains(&self.group())
    }

    /// Returns whether a CustomResourceDefinition defines the kind. The others are built into Kubernetes.
    pub fn has_crd(self) -> bool {
        !["", "discovery.k8s.io", CERTIFICATES_GROUP, INGRESS_GROUP].contains(&self.group())
    }

    /// Returns the name of the kind's collection, such as `backendtlspolicies`.
    pub fn plural(self) -> String {
        let kind = self.as_str().to_lowercase();
        match kind.strip_suffix('y') {
            Some(stem) if !stem.ends_with(['a', 'e', 'o']) => format!("{stem}ies"),
            _ if kind.ends_with("ss") => format!("{kind}es"),
            _ if kind.ends_with('s') => kind,
            _ => format!("{kind}s"),
        }
    }

    /// Returns whether the kind is read only if Postern serves Ingresses. Otherwise, Ingresses in files are input for conversion.
    pub fn is_of_ingresses(self) -> bool {
        self.group() == INGRESS_GROUP
    }

    /// Returns whether Postern writes a status to objects of the kind.
    pub fn has_status(self) -> bool {
        self.role() != Role::Support
    }

    /// Returns whether this is a kind of route, or Ingress.
    pub fn is_route(self) -> bool {
        matches!(self.role(), Role::Route | Role::Ingress)
    }

    /// Returns whether this is Secret or ConfigMap. Their objects are read only when another object refers to them.
    pub fn is_content(self) -> bool {
        matches!(self, Self::ConfigMap | Self::Secret)
    }

    /// Returns whether this is Service or ServiceImport.
    pub fn is_service(self) -> bool {
        matches!(self, Self::Service | Self::ServiceImport)
    }

    /// Returns the kind as a `BackendKind`, if requests can be sent to it.
    pub fn as_backend(self) -> Option<BackendKind> {
        BackendKind::ALL.iter().copied().find(|kind| Self::from(*kind) == self)
    }

    /// Returns the kind as a `RouteKind`, if it is a route of the Gateway API.
    pub fn as_route(self) -> Option<RouteKind> {
        self.as_str().parse().ok()
    }
}

impl From<RouteKind> for Kind {
    fn from(kind: RouteKind) -> Self {
        match kind {
            RouteKind::Grpc => Self::GrpcRoute,
            RouteKind::Http => Self::HttpRoute,
            RouteKind::Tcp => Self::TcpRoute,
            RouteKind::Tls => Self::TlsRoute,
            RouteKind::Udp => Self::UdpRoute,
        }
    }
}

impl From<BackendKind> for Kind {
    fn from(kind: BackendKind) -> Self {
        match kind {
            BackendKind::Service => Self::Service,
            BackendKind::ServiceImport => Self::ServiceImport,
            BackendKind::XBackend => Self::XBackend,
            BackendKind::InferencePool => Self::InferencePool,
        }
    }
}

impl From<Kind> for serde_json::Value {
    fn from(kind: Kind) -> Self {
        kind.as_str().into()
    }
}

impl From<Kind> for String {
    fn from(kind: Kind) -> Self {
        kind.as_str().into()
    }
}

impl Ord for Kind {
    fn cmp(&self, other: &Self) -> Ordering {
        self.as_str().cmp(other.as_str())
    }
}

impl PartialOrd for Kind {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq<Kind> for String {
    fn eq(&self, kind: &Kind) -> bool {
        self == kind.as_str()
    }
}

impl PartialEq<Kind> for &str {
    fn eq(&self, kind: &Kind) -> bool {
        *self == kind.as_str()
    }
}

impl PartialEq<Kind> for serde_json::Value {
    fn eq(&self, kind: &Kind) -> bool {
        self == kind.as_str()
    }
}

impl fmt::Debug for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.as_str().fmt(f)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Serialize for Kind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}
