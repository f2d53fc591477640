//! Names of Kubernetes objects, which everything served, logged or explained carries.

use std::cmp::Ordering;
use std::fmt;
use std::ops::Deref;
use std::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::text::{named, serde_as_text};

/// Namespace and name of a namespaced object, printed as `namespace/name` and ordered like that text, which decides between
/// objects of the same age: `a-b/c` comes before `a/c`.
///
/// Clones share their text, since dozens of maps and sets can have the key of one route.
#[derive(Clone, Eq, Hash, PartialEq)]
pub struct ObjectKey(Arc<KeyParts>);

/// The fields of an [`ObjectKey`].
#[derive(Eq, Hash, PartialEq)]
pub struct KeyParts {
    /// The first bytes of `namespace/` and of the name. They decide most comparisons without reading the texts.
    heads: (u64, u64),
    /// The object's namespace.
    pub namespace: String,
    /// The object's name.
    pub name: String,
}

impl ObjectKey {
    /// Creates the key `namespace/name`.
    pub fn new(namespace: impl Into<String>, name: impl Into<String>) -> Self {
        let (namespace, name): (String, String) = (namespace.into(), name.into());
        let heads = (head(namespace.bytes().chain(*b"/")), head(name.bytes()));
        Self(Arc::new(KeyParts { heads, namespace, name }))
    }

    /// Returns the namespace and the name.
    pub fn parts(&self) -> (&str, &str) {
        (&self.namespace, &self.name)
    }
}

/// Returns the first eight bytes of a text as a number. Texts with different numbers have the order of these.
fn head(text: impl Iterator<Item = u8>) -> u64 {
    let mut bytes = [0; size_of::<u64>()];
    bytes.iter_mut().zip(text).for_each(|(place, byte)| *place = byte);
    u64::from_be_bytes(bytes)
}

impl Deref for ObjectKey {
    type Target = KeyParts;

    fn deref(&self) -> &KeyParts {
        &self.0
    }
}

impl fmt::Debug for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ObjectKey").field("namespace", &self.namespace).field("name", &self.name).finish()
    }
}

impl Ord for ObjectKey {
    fn cmp(&self, other: &Self) -> Ordering {
        let (ours, theirs) = (&*self.0, &*other.0);
        let namespaces = ours.heads.0.cmp(&theirs.heads.0).then_with(|| {
            let is_short =
                ours.namespace.len() < size_of::<u64>() && ours.namespace.len() == theirs.namespace.len();
            if is_short {
                Ordering::Equal
            } else {
                compare_namespaces(ours.namespace.as_bytes(), theirs.namespace.as_bytes())
            }
        });
        namespaces.then(ours.heads.1.cmp(&theirs.heads.1)).then_with(|| ours.name.cmp(&theirs.name))
    }
}

fn compare_namespaces(ours: &[u8], theirs: &[u8]) -> Ordering {
    let common = ours.len().min(theirs.len());
    // Where one namespace ends, its text goes on with the slash.
    let next = |namespace: &[u8]| namespace.get(common).copied().unwrap_or(b'/');
    ours[..common]
        .cmp(&theirs[..common])
        .then_with(|| next(ours).cmp(&next(theirs)))
        .then_with(|| ours.len().cmp(&theirs.len()))
}

impl PartialOrd for ObjectKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

// In the order of their names.
named! {
    /// The kind of a route.
    RouteKind {
        Grpc = "GRPCRoute",
        Http = "HTTPRoute",
        Tcp = "TCPRoute",
        Tls = "TLSRoute",
        Udp = "UDPRoute",
    }
}

/// Kind, namespace and name of a route, printed as `HTTPRoute/namespace/name`.
///
/// Ordered by `namespace/name` first, which is the specification's last tie-breaker between routes.
#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub struct RouteName {
    /// Namespace and name.
    pub key: ObjectKey,
    /// The kind of the route.
    pub kind: RouteKind,
}

/// A name of the wrong form.
#[derive(Clone, Debug, thiserror::Error, Eq, PartialEq)]
#[error("`{0}` is not of the form {1}")]
pub struct InvalidName(String, &'static str);

impl InvalidName {
    pub(crate) fn new(text: &str, form: &'static str) -> Self {
        Self(text.into(), form)
    }
}

impl fmt::Display for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.namespace, self.name)
    }
}

impl FromStr for ObjectKey {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        match text.split_once('/') {
            Some((namespace, name)) if !namespace.is_empty() && !name.is_empty() && !name.contains('/') => {
                Ok(Self::new(namespace, name))
            }
            _ => Err(InvalidName::new(text, "NAMESPACE/NAME")),
        }
    }
}

impl FromStr for RouteKind {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let found = Self::ALL.iter().find(|kind| kind.as_str() == text);
        found.copied().ok_or_else(|| InvalidName::new(text, "KIND of a route"))
    }
}

impl fmt::Display for RouteName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.kind, self.key)
    }
}

impl FromStr for RouteName {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let wrong = || InvalidName::new(text, "KIND/NAMESPACE/NAME");
        let (kind, key) = text.split_once('/').ok_or_else(wrong)?;
        Ok(Self { key: key.parse()?, kind: kind.parse().map_err(|_| wrong())? })
    }
}

serde_as_text!(ObjectKey);

serde_as_text!(RouteName);
