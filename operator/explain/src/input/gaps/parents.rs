//! The Gateways and ListenerSets that objects attach to, and that were not read. No routing table has those objects.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_translate::api::{OWN_GROUP, ParentReference};
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::relations::Reference;
use serde_json::{Value, json};

use super::{Gap, Reach};
use crate::input::Input;

/// Reports each Gateway, ListenerSet or GatewayClass that objects in files name, and that the files lack.
pub fn of_files(objects: &ObjectSet) -> Vec<Gap> {
    let mut gaps =
        find(objects, "is not in the input", "add its manifest to the files, or add --assume-gateways");
    gaps.extend(classes(objects).chain(super::classes::of_files(objects)));
    gaps
}

/// Reports each Gateway whose class the files lack. Such a class can have any controller and parameters.
fn classes(objects: &ObjectSet) -> impl Iterator<Item = Gap> {
    objects.gateways.iter().filter_map(|(key, gateway)| {
        let class = ObjectKey::new("", &gateway.spec.gateway_class_name);
        let fact = format!("Gateway {key} moves from or to a GatewayClass that is not in the input");
        let gap = Gap::new(Reach::Class, fact, "add the manifests of both classes to the files");
        (!objects.gateway_classes.contains_key(&class))
            .then(|| Gap { parent: Some((Kind::Gateway, key.clone())), ..gap })
    })
}

/// Reports the parents of routes that the cluster's user may not read. One that may be read and is missing does not count.
pub fn of_cluster(objects: &ObjectSet, may_read: impl Fn(Kind, &str) -> bool) -> Vec<Gap> {
    let mut gaps =
        find(objects, "cannot be read", "get permission to list it, or use files that have its manifest");
    gaps.retain(|gap| gap.parent.as_ref().is_some_and(|(kind, key)| !may_read(*kind, &key.namespace)));
    gaps
}

fn find(objects: &ObjectSet, why: &str, hint: &'static str) -> Vec<Gap> {
    let mut gaps = BTreeMap::new();
    let mut add = |kind: Kind, key: &ObjectKey, parent: ObjectRef| {
        gaps.entry(parent.clone()).or_insert_with(|| {
            let fact = format!("{} {}, a parent of {kind} {key}, {why}", parent.0, parent.1);
            Gap { parent: Some(parent), ..Gap::new(Reach::Parent, fact, hint) }
        });
    };
    for (key, set) in &objects.listener_sets {
        if let Some(gateway) =
            set.spec.parent_ref.gateway(&key.namespace).filter(|it| !objects.gateways.contains_key(it))
        {
            add(Kind::ListenerSet, key, (Kind::Gateway, gateway));
        }
    }
    for route in objects.routes() {
        for parent in route.parent_refs.iter().filter_map(|it| missing(objects, it, &route.key.namespace)) {
            add(route.kind.into(), route.key, parent);
        }
    }
    gaps.into_values().collect()
}

/// Returns the ListenerSet or the Gateway that the objects lack on the way from a parentRef in `namespace`.
pub fn missing(objects: &ObjectSet, parent: &ParentReference, namespace: &str) -> Option<ObjectRef> {
    let key = parent.key(namespace);
    let (kind, key) = match objects.listener_sets.get(&key) {
        _ if parent.kind != Kind::ListenerSet => (Kind::Gateway, parent.gateway(namespace)?),
        Some(set) => (Kind::Gateway, set.spec.parent_ref.gateway(&key.namespace)?),
        None => (Kind::ListenerSet, key),
    };
    objects.get(kind, &key).is_none().then_some((kind, key))
}

/// Returns the unread parents that leave a comparison undecided. These are the Gateways and ListenerSets that both versions lack,
/// if the objects attached to them differ, and the unread classes of Gateways that change their class. A parent that only one
/// version lacks is not among them: it was really added or removed.
pub(super) fn edited([old, new]: [&Input; 2]) -> Vec<&Gap> {
    let sets = [old, new].map(|input| &input.snapshot.objects);
    let is_unknown = |(kind, key): &ObjectRef| sets.iter().all(|objects| objects.get(*kind, key).is_none());
    let has_moved = |(_, key): &ObjectRef| {
        let [before, after] = sets.map(|objects| objects.gateways.get(key));
        before
            .zip(after)
            .is_some_and(|(one, other)| one.spec.gateway_class_name != other.spec.gateway_class_name)
    };
    let all = new.gaps.iter().chain(&old.gaps);
    let mut gaps = Vec::from_iter(all.clone().filter(|gap| gap.parent.as_ref().is_some_and(is_unknown)));
    let parents = BTreeSet::from_iter(gaps.iter().filter_map(|gap| gap.parent.clone()));
    if !parents.is_empty() && below(sets[0], &parents) == below(sets[1], &parents) {
        gaps.clear();
    }
    gaps.extend(all.filter(|gap| gap.reach == Reach::Class && gap.parent.as_ref().is_some_and(has_moved)));
    gaps
}

/// Returns the content of the objects that depend on `parents`: the routes and ListenerSets that attach to them, the objects that
/// these refer to, and the policies for any of those.
fn below(objects: &ObjectSet, parents: &BTreeSet<ObjectRef>) -> BTreeMap<ObjectRef, Value> {
    let name = |reference: &Reference| (reference.kind, reference.key.clone());
    let all = Vec::from_iter(
        objects.names().into_iter().map(|(kind, key)| (objects.relations(kind, &key), (kind, key))),
    );
    let (mut reached, mut known) = (parents.clone(), 0);
    while reached.len() > known {
        known = reached.len();
        for (relations, own @ (kind, key)) in &all {
            let namespace = (Kind::Namespace, ObjectKey::new("", &*key.namespace));
            let may_select = *kind == Kind::ReferenceGrant || !relations.selected_kinds.is_empty();
            // An unread Gateway can have any class.
            if reached.contains(own)
                || relations.targets.iter().any(|it| it.kind == Kind::GatewayClass)
                || relations.parents.iter().chain(&relations.targets).any(|it| reached.contains(&name(it)))
                || may_select && reached.contains(&namespace)
            {
                reached.extend(relations.used().map(name).chain([own.clone(), namespace]));
            }
        }
    }
    let selected = BTreeSet::from_iter(all.iter().flat_map(|(relations, _)| &relations.labels));
    let content = |(kind, key): ObjectRef| {
        let object = objects.get(kind, &key)?;
        let (metadata, mut content) = (object.metadata(), json!(object));
        // Compare only the labels that some selector reads, but all labels of a Namespace: an unread listener may select by any
        // of them.
        let labels = metadata
            .labels
            .iter()
            .flatten()
            .filter(|(label, _)| kind == Kind::Namespace || selected.contains(label));
        let annotations = metadata.annotations.iter().flatten().filter(|(name, _)| name.contains(OWN_GROUP));
        content["metadata"] = json!(Vec::from_iter(labels.chain(annotations)));
        content["status"] = Value::Null;
        Some(((kind, key), content))
    };
    reached.into_iter().filter_map(content).collect()
}
