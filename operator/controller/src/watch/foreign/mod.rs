//! Watches other implementations' policies that protect requests. Their changes are served at once, without ordering.

pub(super) mod discover;

use std::sync::Arc;

use kube::api::DynamicObject;
use postern_config::ObjectKey;
use postern_convert::foreign::kinds::WatchedKind;
use postern_convert::foreign::policies;
use postern_translate::kinds::key;
use postern_translate::manifest::Foreign;
use serde_json::json;

use super::Store;
use super::reflector::Parsed;

/// Keeps what translation reads of another implementation's policy.
pub(super) fn parse(kind: &WatchedKind, DynamicObject { metadata, mut data, .. }: DynamicObject) -> Parsed {
    let mut value = json!({ "metadata": { "annotations": metadata.annotations } });
    value["spec"] = data.get_mut("spec").map(serde_json::Value::take).unwrap_or_default();
    policies::trim(&mut value);
    let (group, kind, key) = (kind.group().into(), kind.kind.into(), key(&metadata));
    Parsed::Foreign(Arc::new(Foreign { group, kind, key, origin: None, value, flaw: None }))
}

impl Store {
    /// Returns the names of the known objects of a kind.
    pub(super) fn foreign_keys(&self, kind: &WatchedKind) -> impl Iterator<Item = ObjectKey> {
        let all = self.view.served.objects.foreign.values();
        all.filter(|it| it.kind == kind.kind && it.group == kind.group()).map(|it| it.key.clone())
    }

    /// Records a new version of an object, or its deletion. Returns whether translation has to see it.
    pub(super) fn receive_foreign(
        &mut self,
        kind: &WatchedKind,
        key: ObjectKey,
        object: Option<Parsed>,
    ) -> bool {
        let guard = match object {
            Some(Parsed::Foreign(policy)) if policies::is_guard(&policy) => Some(policy),
            _ => None,
        };
        let (served, name) = (&mut self.view.served, Foreign::name_of(kind.group(), kind.kind, key));
        if served.objects.foreign.get(&name) == guard.as_ref() {
            return false;
        }
        served.objects.foreign.set(&name, guard);
        served.revision += 1;
        served.recent.add(&name.0.namespace);
        true
    }
}
