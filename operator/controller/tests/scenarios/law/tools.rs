//! The orders in which deployment tools write the objects of a release.

use super::objects::Object;

/// The kinds that the tools apply before all others, in this order. EndpointSlices are written next to their Services.
const FIRST: [&str; 7] =
    ["Namespace", "Secret", "ConfigMap", "EndpointSlice", "Service", "IngressClass", "Ingress"];

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Tool {
    /// Applies custom kinds by their names, and then deletes in the same order.
    Helm,
    /// Applies custom kinds by their groups, and then prunes in reverse order.
    Kustomize,
    /// Prunes first, and applies objects of custom kinds by their names.
    Argo,
    /// The same with `PruneLast=true`.
    ArgoPruneLast,
    /// The same as `Argo` with `Force=true,Replace=true`, which deletes and recreates changed objects.
    ArgoReplace,
}

#[derive(Clone, Debug)]
pub enum Write {
    Put(Object),
    Delete(Object),
}

impl Write {
    pub fn object(&self) -> &Object {
        let (Self::Put(object) | Self::Delete(object)) = self;
        object
    }
}

impl Tool {
    /// Returns the writes that lead from one set of objects to another.
    pub fn writes(self, old: &[Object], new: &[Object]) -> Vec<Write> {
        let mut applied = Vec::from_iter(new.iter().filter(|object| !old.contains(object)).cloned());
        let mut pruned = Vec::from_iter(old.iter().filter(|object| !has(new, object)).cloned());
        self.sort(&mut applied);
        self.sort(&mut pruned);
        if self == Self::Kustomize {
            pruned.reverse();
        } else if self == Self::Helm && new.is_empty() {
            // `helm uninstall` reverses only the kinds that it knows.
            let known = pruned.iter().filter(|object| FIRST.contains(&object.kind.as_str())).count();
            pruned[..known].reverse();
        }
        let mut puts = Vec::new();
        for object in applied {
            // Recreating these would need a garbage collector.
            let is_owner = ["Gateway", "GatewayClass", "Namespace"].contains(&object.kind.as_str());
            if self == Self::ArgoReplace && has(old, &object) && !is_owner {
                puts.push(Write::Delete(object.clone()));
            }
            puts.push(Write::Put(object));
        }
        let deletions = Vec::from_iter(pruned.into_iter().map(Write::Delete));
        if matches!(self, Self::Argo | Self::ArgoReplace) {
            [deletions, puts].concat()
        } else {
            [puts, deletions].concat()
        }
    }

    fn sort(self, objects: &mut [Object]) {
        objects.sort_by_cached_key(|Object { kind, key, .. }| {
            let known = if self == Self::Kustomize { &FIRST[..5] } else { &FIRST[..] };
            let rank = known.iter().position(|it| *it == *kind).unwrap_or(FIRST.len());
            let first = match self {
                Self::Helm => kind.as_str(),
                Self::Kustomize => kind.group(),
                Self::Argo | Self::ArgoPruneLast | Self::ArgoReplace => &key.name,
            };
            (rank, first.to_owned(), *kind, key.clone())
        });
    }
}

/// Returns whether there is an object of the same kind and name.
pub fn has(objects: &[Object], object: &Object) -> bool {
    objects.iter().any(|other| other.key == object.key && other.kind == object.kind)
}
