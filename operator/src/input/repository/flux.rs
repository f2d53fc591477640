//! Reads the variables of Flux Kustomizations.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Placement, Source, Variables};
use serde_json::Value;

use super::tree::{Tree, items};

/// The API group of Flux Kustomizations.
pub const GROUP: &str = "kustomize.toolkit.fluxcd.io";

/// The ConfigMaps of a repository by name, each with its file and its data.
pub struct ConfigMaps(BTreeMap<String, Vec<(PathBuf, Variables)>>);

impl ConfigMaps {
    /// Finds those that variables can come from. Secrets are left out, because their values would appear in the output.
    pub fn find(tree: &Tree) -> Self {
        let mut maps: BTreeMap<String, Vec<_>> = BTreeMap::new();
        let is_needed = tree.files().any(|(_, text)| text.contains("substituteFrom"));
        for (file, _) in tree.files().filter(|(_, text)| is_needed && text.contains("kind: ConfigMap")) {
            for map in tree.documents(file, &Placement::default()) {
                if let Some(name) =
                    map["metadata"]["name"].as_str().filter(|_| map["kind"] == Kind::ConfigMap)
                {
                    maps.entry(name.into()).or_default().push((file.to_owned(), values(&map["data"])));
                }
            }
        }
        Self(maps)
    }

    /// Returns the variables of a `postBuild`, or `None` if it has none. Where clusters have ConfigMaps of the same name, the one
    /// that is closest to `entry`, the file or folder from which the cluster is deployed, counts.
    pub fn variables(&self, post_build: &Value, entry: &Path) -> Option<Variables> {
        post_build.as_object()?;
        let closeness = |file: &Path| file.iter().zip(entry).take_while(|(a, b)| a == b).count();
        let mut variables = Variables::new();
        for source in items(&post_build["substituteFrom"]).iter().filter(|it| it["kind"] == Kind::ConfigMap) {
            let maps = source["name"].as_str().and_then(|name| self.0.get(name));
            let closest = maps.into_iter().flatten().max_by_key(|(file, _)| closeness(file));
            variables.extend(closest.into_iter().flat_map(|(_, data)| data.clone()));
        }
        variables.extend(values(&post_build["substitute"]));
        Some(variables)
    }

    /// Returns the variables that the patches of a Kustomization give to all Kustomizations that it deploys.
    pub fn for_children(&self, spec: &Value, entry: &Path) -> Option<Variables> {
        let is_for_all = |patch: &&Value| {
            let target = &patch["target"];
            // `notin` is the usual way to let single ones opt out.
            let selects_all = target["labelSelector"].as_str().is_none_or(|it| it.contains(" notin "));
            target["kind"] == "Kustomization" && target["name"].is_null() && selects_all
        };
        let texts = items(&spec["patches"]).iter().filter(is_for_all).filter_map(|it| it["patch"].as_str());
        let patches =
            texts.flat_map(|text| manifest::documents(&Source { name: String::new(), text: text.into() }));
        patches.filter_map(|patch| self.variables(&patch["spec"]["postBuild"], entry)).reduce(
            |mut all, more| {
                all.extend(more);
                all
            },
        )
    }
}

/// Returns whether a document is a Flux Kustomization.
pub fn is_kustomization(document: &Value) -> bool {
    document["kind"] == "Kustomization"
        && document["apiVersion"].as_str().is_some_and(|it| it.starts_with(GROUP))
}

/// Returns the entries of a mapping, except those that SOPS has encrypted.
fn values(mapping: &Value) -> Variables {
    let entries = mapping.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), String::from);
    entries
        .map(|(name, value)| (name.clone(), text(value)))
        .filter(|(_, it)| !it.starts_with("ENC["))
        .collect()
}
