//! Reads the ConfigMaps that the annotations of a cluster's Ingresses name, and adds placeholders for the Secrets that they name.

use std::collections::BTreeSet;

use futures::{StreamExt, stream};
use kube::Client;
use kube::api::{Api, DynamicObject};
use postern_config::ObjectKey;
use postern_output::failure::Failure;
use postern_translate::Referred;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::relations::{Need, Reference};
use postern_translate::snapshot::{Settings, Snapshot};
use serde_json::json;

use super::access::unanswered;
use super::{MAX_CONCURRENT, Reading, credentials, is_forbidden, stand_ins};
use crate::ingresses;

/// Returns the objects of a kind that Ingresses or their settings name, and that `objects` lacks.
fn missing(kind: Kind, objects: &ObjectSet, settings: &Settings) -> BTreeSet<ObjectKey> {
    let (ingresses, reference_grants) = (objects.ingresses.clone(), objects.reference_grants.clone());
    let referrers = ObjectSet {
        ingresses,
        reference_grants,
        config_maps: objects.config_maps.clone(),
        ..ObjectSet::default()
    };
    let named = Referred::new(settings).refresh(&referrers).into_iter();
    named.filter(|(of, key)| *of == kind && objects.get(kind, key).is_none()).map(|(_, key)| key).collect()
}

impl Reading {
    /// Gets the ConfigMaps that Ingresses or their settings name. A ConfigMap that the user may not read counts as empty.
    pub(super) async fn follow_annotations(&mut self, client: &Client) -> Result<(), Failure> {
        let Some(resource) = self.config_maps.clone().filter(|_| self.settings.annotations.is_some()) else {
            return Ok(());
        };
        let (kind, mut asked) = (Kind::ConfigMap, BTreeSet::new());
        // Two rounds are needed, because the ConfigMap of ingress-nginx can name further ConfigMaps.
        for _ in 0..2 {
            let mut keys = missing(kind, &self.objects, &self.settings);
            keys.retain(|key| asked.insert(key.clone()));
            let gets = keys.into_iter().map(|key| {
                let api = Api::<DynamicObject>::namespaced_with(client.clone(), &key.namespace, &resource);
                async move { (api.get_opt(&key.name).await, key) }
            });
            for (found, key) in stream::iter(gets).buffered(MAX_CONCURRENT).collect::<Vec<_>>().await {
                match found {
                    Ok(object) => object.into_iter().for_each(|object| self.insert(kind, object)),
                    Err(error) if is_forbidden(&error) => {
                        let empty = json!({ "metadata": { "namespace": key.namespace, "name": key.name } });
                        stand_ins::insert(&mut self.objects, kind, &empty);
                        self.operator_warnings.push(format!(
                            "you lack permission to read ConfigMap {key}: Ingresses are shown without its settings"
                        ));
                    }
                    Err(error) => return Err(unanswered(kind.as_str(), &error)),
                }
            }
        }
        Ok(())
    }
}

/// Adds placeholders for the Secrets that annotations name and for which `exists` holds, and returns their names.
pub fn add_secrets(snapshot: &mut Snapshot, exists: &dyn Fn(&ObjectKey) -> bool) -> BTreeSet<ObjectKey> {
    if snapshot.settings.annotations.is_none() {
        return BTreeSet::new();
    }
    let mut keys = missing(Kind::Secret, &snapshot.objects, &snapshot.settings);
    keys.retain(exists);
    if keys.is_empty() {
        return keys;
    }
    // A placeholder Secret needs the right entries, such as the one with the passwords. Only the policies that are generated from
    // the annotations name those entries, so a copy of the objects is translated first.
    let mut converted = snapshot.clone();
    // With `--ingress-drop-in`, an Ingress whose Secret is missing gets no policy.
    add_missing_secrets(&mut converted.objects, &keys);
    ingresses::translate(&mut converted);
    converted.objects.secrets = snapshot.objects.secrets.clone();
    let mut needed = credentials::Needed::find(&converted.objects);
    needed.retain_secrets(exists);
    needed.add(&mut snapshot.objects);
    add_missing_secrets(&mut snapshot.objects, &keys);
    keys
}

fn add_missing_secrets(objects: &mut ObjectSet, keys: &BTreeSet<ObjectKey>) {
    let rest = keys.iter().filter(|key| objects.get(Kind::Secret, key).is_none()).cloned();
    let rest = Vec::from_iter(rest.map(|key| Reference { kind: Kind::Secret, key, need: Need::Whole }));
    stand_ins::add(objects, rest.iter());
}
