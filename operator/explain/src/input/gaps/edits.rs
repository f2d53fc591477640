//! Tells whether the edits between two versions of the manifests touch an unread part that both versions have.

use std::collections::BTreeSet;

use postern_config::ObjectKey;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::relations::Reference;

use super::Gap;
use super::words::{self, Words};
use crate::input::Input;

/// The objects that differ between the old and the new manifests.
#[derive(Default)]
pub(super) struct Edits {
    /// The names and hosts of the edited objects, and the names of the targets of edited policies.
    subjects: Words,
    /// The names of the objects that the edited objects refer to, and of the edited objects' namespaces.
    references: Words,
    /// Whether an edit can affect objects that were not loaded without naming them, as the edit of a Gateway or a class can.
    is_wide: bool,
}

impl Edits {
    pub fn new(inputs: [&Input; 2]) -> Self {
        let (mut edits, sets) = (Self::default(), inputs.map(|input| &input.snapshot.objects));
        let written = inputs.iter().flat_map(|input| input.origins.keys());
        for (kind, key) in BTreeSet::from_iter(written) {
            let versions = sets.map(|objects| objects.get(*kind, key));
            if versions[0] == versions[1] {
                continue;
            }
            for (object, objects) in versions.iter().zip(sets) {
                if object.is_some() && (*kind != Kind::Namespace || selects_namespaces(objects)) {
                    edits.add(*kind, key, objects);
                }
            }
        }
        edits
    }

    fn add(&mut self, kind: Kind, key: &ObjectKey, objects: &ObjectSet) {
        let relations = objects.relations(kind, key);
        let (parents, targets) = (&relations.parents, &relations.targets);
        self.subjects.insert(key.name.clone());
        self.subjects.extend(words::hosts(&relations).into_iter().chain(words::of_references(targets)));
        if ![Kind::ConfigMap, Kind::EndpointSlice, Kind::Secret, Kind::Service].contains(&kind) {
            self.references.insert(words::of_namespace(&key.namespace));
            self.references.extend(words::of_references(relations.used().chain(parents).chain(targets)));
        }
        let is_parent = |kind: Kind| [Kind::Gateway, Kind::ListenerSet].contains(&kind);
        let is_missing = |it: &Reference| objects.get(it.kind, &it.key).is_none();
        self.is_wide |= is_parent(kind)
            || words::is_wide(kind, &relations)
            || targets.iter().any(|it| is_parent(it.kind) || is_missing(it))
            || kind.as_route().is_some() && parents.iter().any(is_missing);
    }

    pub fn touch(&self, gap: &Gap) -> bool {
        self.is_wide
            || gap.is_wide && !self.references.is_empty()
            || !self.subjects.is_disjoint(&gap.words)
            || !self.subjects.is_disjoint(&gap.objects)
            || !self.references.is_disjoint(&gap.objects)
    }
}

fn selects_namespaces(objects: &ObjectSet) -> bool {
    let gateways = objects.gateways.keys().map(|key| (Kind::Gateway, key));
    let mut parents = gateways.chain(objects.listener_sets.keys().map(|key| (Kind::ListenerSet, key)));
    parents.any(|(kind, key)| !objects.relations(kind, key).labels.is_empty())
        || objects
            .descendants()
            .flat_map(|it| it.target_refs)
            .any(|target| target.exempt_namespaces.is_some())
}
