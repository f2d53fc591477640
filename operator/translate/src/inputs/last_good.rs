//! Remembers the content of the ConfigMap keys that hold response bodies, so that a page outlives the loss of its ConfigMap.
//!
//! A translation depends only on its input, the `Snapshot`. So a caller that translates after each change, such as the operator,
//! keeps a [`LastGood`], and passes the remembered contents in `Snapshot::last_good`.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::{Kind, ObjectSet, Objects};
use postern_api::relations::{Need, Reference};
use postern_api::types::ConfigMap;
use postern_config::ObjectKey;

use crate::snapshot::LastContents;

/// The longest response body, in bytes.
pub const MAX_BODY: usize = 64 * 1024;
/// The most bytes that one namespace keeps for ConfigMap keys that are gone, which no Kubernetes quota covers any more.
const MAX_REMEMBERED: usize = 8 << 20;

/// A ConfigMap and a key in its data.
type Entry = (ObjectKey, String);

/// Keeps the last usable content of each ConfigMap key for as long as a policy or a filter refers to the key.
#[derive(Debug, Default)]
pub struct LastGood {
    /// The TrafficPolicies, the HTTPFilters and the ConfigMaps as of the last call.
    objects: ObjectSet,
    /// How many references there are to each ConfigMap key.
    references: BTreeMap<Entry, usize>,
    contents: LastContents,
    /// The sizes of the remembered contents whose ConfigMaps no longer have them.
    stale: BTreeMap<Entry, usize>,
}

impl LastGood {
    /// Applies the changes since the last call, and returns the contents for [`Snapshot::last_good`](crate::snapshot::Snapshot).
    pub fn follow(&mut self, objects: &ObjectSet) -> LastContents {
        let now = ObjectSet {
            traffic_policies: objects.traffic_policies.clone(),
            own_filters: objects.own_filters.clone(),
            config_maps: objects.config_maps.clone(),
            ..ObjectSet::default()
        };
        let before = std::mem::replace(&mut self.objects, now);
        let mut outdated = BTreeSet::new();
        for kind in [Kind::TrafficPolicy, Kind::OwnFilter] {
            for key in before.changed_keys(objects, kind) {
                for entry in bodies(objects, kind, &key) {
                    *self.references.entry(entry.clone()).or_default() += 1;
                    outdated.insert(entry);
                }
                for entry in bodies(&before, kind, &key) {
                    self.references.entry(entry.clone()).and_modify(|count| *count -= 1);
                    outdated.insert(entry);
                }
            }
        }
        for map in before.config_maps.changed_keys(&objects.config_maps) {
            let rest = self.references.range((map.clone(), String::new())..).map(|(entry, _)| entry);
            outdated.extend(rest.take_while(|(other, _)| other == map).cloned());
        }
        outdated.into_iter().for_each(|entry| self.update(entry, &objects.config_maps));
        self.contents.clone()
    }

    fn update(&mut self, entry: Entry, maps: &Objects<ConfigMap>) {
        self.stale.remove(&entry);
        if self.references.get(&entry) == Some(&0) {
            self.references.remove(&entry);
            self.contents.remove(&entry);
            return;
        }
        let present = maps.get(&entry.0).and_then(|map| map.data.as_ref()?.get(&entry.1));
        if let Some(text) = present.filter(|text| text.len() <= MAX_BODY) {
            self.contents.set(&entry, Some(text.as_str().into()));
        } else if let Some(size) = self.contents.get(&entry).map(|text| text.len()) {
            if self.stale_bytes(&entry.0.namespace) + size <= MAX_REMEMBERED {
                self.stale.insert(entry, size);
            } else {
                self.contents.remove(&entry);
            }
        }
    }

    fn stale_bytes(&self, namespace: &str) -> usize {
        let rest = self.stale.range((ObjectKey::new(namespace, ""), String::new())..);
        rest.take_while(|((map, _), _)| map.namespace == namespace).map(|(_, size)| size).sum()
    }
}

/// Returns the ConfigMap keys that an object takes bodies from.
fn bodies(objects: &ObjectSet, kind: Kind, key: &ObjectKey) -> impl Iterator<Item = Entry> {
    objects.relations(kind, key).references.into_iter().filter_map(|reference| match reference {
        Reference { kind: Kind::ConfigMap, key, need: Need::Text(entry) } => Some((key, entry)),
        _ => None,
    })
}
