//! The operator's two states of the cluster: the latest that the watches have delivered, and the one that it translates.

use std::collections::{BTreeMap, BTreeSet};

use postern_translate::kinds::{Kind, ObjectRef, ObjectSet, Role};

use super::lists::Lists;
use super::references::{Collection, Index};
use super::{ClusterState, WatchTarget};
use crate::telemetry::Telemetry;

/// What the operator knows of the cluster.
#[derive(Default)]
pub struct View {
    /// The objects as the watches have delivered them. Watches lag, so the cluster may never have had this combination.
    pub latest: ObjectSet,
    /// The state that is published to translation. It lacks the changes that are held back.
    pub served: ClusterState,
    /// The references of the objects in `served`.
    pub index: Index,
    /// The references of the latest objects, except for ConfigMaps and EndpointSlices.
    pub latest_index: Index,
    /// Tells how current `latest` is.
    pub lists: Lists,
    /// The watched namespaces that do not permit to read a kind.
    pub refused: BTreeMap<WatchTarget, BTreeSet<String>>,
    /// The `controllerName` of our GatewayClasses.
    pub controller: String,
    /// Gets a trace of each change that is passed to translation, once the operator has started.
    pub telemetry: Option<Telemetry>,
}

impl View {
    /// Copies an object from `objects` into the state for translation, or removes it if `objects` lacks it.
    pub fn serve(&mut self, objects: &ObjectSet, name @ (kind, key): &ObjectRef) {
        let served = &mut self.served;
        served.revision += 1;
        // A change of a Namespace counts for that namespace: its administrator may be able to label it, too.
        served.recent.add(&Collection::of(name).namespace);
        if let Some(Telemetry { traces, .. }) = &self.telemetry {
            match objects.get(*kind, key) {
                Some(object) => traces.changed(*kind, &object, &served.objects, served.revision),
                None => traces.deleted(*kind, key, &served.objects, served.revision),
            }
        }
        self.index.count(&served.objects, name, -1);
        self.index.count(objects, name, 1);
        copy(objects, &mut served.objects, name);
    }

    /// Copies the latest version of an object into the state for translation.
    pub fn serve_latest(&mut self, name: &ObjectRef) {
        self.serve(&self.latest.clone(), name);
    }

    /// Returns whether a watched namespace does not permit to read a collection.
    pub fn is_refused(&self, collection: &Collection) -> bool {
        let namespaces = self.refused.get(&WatchTarget::Input(collection.kind));
        namespaces.is_some_and(|namespaces| namespaces.contains(&collection.namespace))
    }

    /// Returns the kinds that the operator may not read in a namespace, and without which all changes there are held back:
    /// policies, and required kinds other than Secret (design/operator.md). For other kinds, only the objects that refer to them
    /// fail closed.
    pub fn freezing_kinds(&self, namespace: &str) -> BTreeSet<Kind> {
        let refused = self.refused.iter().filter(|(_, namespaces)| namespaces.contains(namespace));
        let freezes =
            |kind: &Kind| !kind.is_optional() && *kind != Kind::Secret || kind.role() == Role::Descendant;
        refused.filter_map(|(target, _)| target.input()).filter(freezes).collect()
    }
}

/// Makes one object of a set equal to that of another, including the reason for which it is left out.
pub fn copy(from: &ObjectSet, to: &mut ObjectSet, name: &ObjectRef) {
    to.copy_from(from, name.0, &name.1);
    to.invalid.set(name, from.invalid.get(name).cloned());
}
