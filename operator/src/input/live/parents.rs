//! The Gateways that a user may not read. What is attached to them cannot be translated, so it keeps its status in the cluster.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_explain::gaps::Gap;
use postern_translate::api::ParentReference;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::snapshot::Snapshot;
use postern_translate::{Note, Statuses};

use crate::input::Input;
use crate::status::reported;

/// Tells whether the objects of a kind in a namespace may be read.
type MayRead<'a> = &'a dyn Fn(Kind, &str) -> bool;

/// Returns the Gateways and ListenerSets that gaps stand for.
pub fn named_by(gaps: &[Gap]) -> BTreeSet<ObjectKey> {
    gaps.iter().filter_map(|gap| Some(gap.parent.clone()?.1)).collect()
}

/// Returns the Gateway that a parentRef leads to, if that cannot be read. An unreadable ListenerSet stands for its Gateway.
fn behind(
    objects: &ObjectSet,
    parent: &ParentReference,
    namespace: &str,
    may_read: MayRead<'_>,
) -> Option<ObjectKey> {
    let key = parent.key(namespace);
    let (kind, key) = match objects.listener_sets.get(&key) {
        _ if parent.kind != Kind::ListenerSet => (Kind::Gateway, parent.gateway(namespace)?),
        Some(set) => (Kind::Gateway, set.spec.parent_ref.gateway(&key.namespace)?),
        None => (Kind::ListenerSet, key),
    };
    (!may_read(kind, &key.namespace) && objects.get(kind, &key).is_none()).then_some(key)
}

/// Returns whether a note says that one of those Gateways does not exist.
pub fn is_about_unreadable(note: &Note, input: &Input) -> bool {
    let named = note.message.split('`').nth(1).and_then(|name| name.parse().ok());
    note.message.contains("parentRef")
        && named.is_some_and(|key: ObjectKey| input.unreadable_gateways.contains(&key))
}

/// Adds the entries that the cluster has for such Gateways to the statuses that follow from the objects.
pub fn keep_statuses(wanted: &mut Statuses, snapshot: &Snapshot, may_read: MayRead<'_>) {
    let (objects, stored) = (&snapshot.objects, reported::ours(snapshot));
    let is_unreadable = |parent: &ParentReference, key: &ObjectKey| {
        behind(objects, parent, &key.namespace, may_read).is_some()
    };
    for (name, status) in &stored.routes {
        let mut all = wanted.routes.get(name).map(|it| it.as_ref().clone()).unwrap_or_default();
        all.parents
            .extend(status.parents.iter().filter(|it| is_unreadable(&it.parent_ref, &name.key)).cloned());
        wanted.routes.set(name, (!all.parents.is_empty()).then(|| Arc::new(all)));
    }
    for policy in objects.descendants() {
        let name = (policy.kind, policy.key.clone());
        let mut all = wanted.descendants.get(&name).map(|it| it.as_ref().clone()).unwrap_or_default();
        let entries = stored.descendants.get(&name).into_iter().flat_map(|it| &it.ancestors);
        if policy.target_refs.iter().any(|target| target.kind == Kind::Gateway)
            && !may_read(Kind::Gateway, &policy.key.namespace)
        {
            all.ancestors = entries.cloned().collect();
        } else {
            all.ancestors.extend(entries.filter(|it| is_unreadable(&it.ancestor_ref, policy.key)).cloned());
        }
        wanted.descendants.set(&name, (!all.ancestors.is_empty()).then(|| Arc::new(all)));
    }
    for (key, set) in &objects.listener_sets {
        if set
            .spec
            .parent_ref
            .gateway(&key.namespace)
            .is_some_and(|it| !may_read(Kind::Gateway, &it.namespace))
        {
            wanted.listener_sets.set(key, stored.listener_sets.get(key).cloned());
        }
    }
}
