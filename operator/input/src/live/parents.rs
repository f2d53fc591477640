//! Handles the Gateways that the user may not read. No status can be computed for the routes and policies that are attached to
//! such a Gateway, so the status that they have in the cluster is shown. The same holds for a Gateway whose class has policies
//! that the user may not read.

use std::sync::Arc;

use postern_config::ObjectKey;
use postern_explain::gaps::classes;
use postern_explain::gaps::parents::missing;
use postern_translate::api::ParentReference;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Snapshot;
use postern_translate::{Note, Statuses};

use crate::Input;
use crate::conditions::reported;

/// Returns whether a note of translation reports a Gateway as missing only because the user may not read it.
pub fn is_about_unreadable(note: &Note, input: &Input) -> bool {
    let named = note.message.split('`').nth(1).and_then(|name| name.parse().ok());
    note.message.contains("parentRef")
        && named.is_some_and(|key: ObjectKey| input.unreadable_gateways().contains(&key))
}

/// Copies the cluster's status entries for unreadable Gateways into the computed statuses.
pub fn keep_statuses(wanted: &mut Statuses, snapshot: &Snapshot, may_read: impl Fn(Kind, &str) -> bool) {
    let (objects, stored) = (&snapshot.objects, reported::ours(snapshot));
    let is_unreadable = |parent: &ParentReference, key: &ObjectKey| {
        missing(objects, parent, &key.namespace).is_some_and(|(kind, key)| !may_read(kind, &key.namespace))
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
    let is_covered = |key: &ObjectKey| {
        objects
            .gateways
            .get(key)
            .is_some_and(|gateway| classes::unreadable(gateway, &may_read).next().is_some())
    };
    for key in objects.gateways.keys().filter(|key| is_covered(key)) {
        wanted.gateways.set(key, stored.gateways.get(key).cloned());
    }
    for (key, set) in &objects.listener_sets {
        let gateway = set.spec.parent_ref.gateway(&key.namespace);
        if gateway.is_some_and(|it| !may_read(Kind::Gateway, &it.namespace) || is_covered(&it)) {
            wanted.listener_sets.set(key, stored.listener_sets.get(key).cloned());
        }
    }
}
