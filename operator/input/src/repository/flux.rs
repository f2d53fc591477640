//! Reads the variables of Flux Kustomizations.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use postern_convert::json::{items, text};
use postern_translate::kinds::Kind;
use postern_translate::manifest::{Placement, Variables};
use serde_json::Value;

use super::documents::parse;
use super::tree::{Tree, closeness};

/// The API group of Flux Kustomizations.
pub const GROUP: &str = "kustomize.toolkit.fluxcd.io";

/// The variables of a `postBuild`, or of one of its sources.
#[derive(Clone, Default, Eq, Ord, PartialEq, PartialOrd)]
pub struct Substitution {
    /// The variables that are substituted.
    pub values: Variables,
    /// The variables that are encrypted or in Secrets, with their undecoded values. They are not substituted, so that no output
    /// of a command shows them.
    pub hidden: Variables,
    /// Whether a ConfigMap or Secret of `substituteFrom` is missing from the files, so that unlisted variables may have values.
    pub is_partial: bool,
}

impl Substitution {
    /// Returns a substitution with these values.
    pub fn new(values: Variables) -> Self {
        Self { values, ..Self::default() }
    }

    /// Merges in the variables of `later`, which override those of `self`.
    pub fn then(mut self, later: Self) -> Self {
        if later.is_partial {
            // A ConfigMap or Secret of `later` is missing from the files and may override any earlier variable, so
            // each is in doubt.
            self.hidden.extend(self.values.keys().map(|name| (name.clone(), String::new())));
        }
        self.hidden.retain(|name, _| !later.values.contains_key(name));
        self.values.extend(later.values);
        self.hidden.extend(later.hidden);
        Self { is_partial: self.is_partial || later.is_partial, ..self }
    }
}

/// The ConfigMaps and Secrets of a repository by kind and name, each with its file and its variables.
pub struct VariableSources(BTreeMap<[String; 2], Vec<(PathBuf, Substitution)>>);

impl VariableSources {
    /// Finds the ConfigMaps and Secrets that variables can come from.
    pub fn find(tree: &Tree) -> Self {
        let mut sources: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let is_needed = tree.files().any(|(_, text)| text.contains("substituteFrom"));
        let may_have = |text: &str| is_needed && (text.contains("ConfigMap") || text.contains("Secret"));
        for (file, _) in tree.files().filter(|(_, text)| may_have(text)) {
            for source in tree.documents(file, &Placement::default()) {
                let entries = values(&source["data"]).into_iter().chain(values(&source["stringData"]));
                let (hidden, values) =
                    entries.partition(|(_, it)| source["kind"] == Kind::Secret || it.starts_with("ENC["));
                let name = [&source["kind"], &source["metadata"]["name"]].map(|part| text(part).to_owned());
                sources
                    .entry(name)
                    .or_default()
                    .push((file.to_owned(), Substitution { values, hidden, is_partial: false }));
            }
        }
        Self(sources)
    }

    /// Returns the variables of a `postBuild`, or `None` if it has none. Where clusters have sources of the same name, the one
    /// that is closest to `entry`, the file or folder from which the cluster is deployed, counts.
    pub fn variables(&self, post_build: &Value, entry: &Path) -> Option<Substitution> {
        post_build.as_object()?;
        let of_source = |source: &Value| {
            let all = self.0.get(&["kind", "name"].map(|field| text(&source[field]).to_owned()));
            match all.into_iter().flatten().max_by_key(|(file, _)| closeness(file, entry)) {
                Some((_, closest)) => closest.clone(),
                None => Substitution { is_partial: true, ..Substitution::default() },
            }
        };
        let own = Substitution::new(values(&post_build["substitute"]));
        items(&post_build["substituteFrom"]).iter().map(of_source).chain([own]).reduce(Substitution::then)
    }

    /// Returns the variables that the patches of a Kustomization give to all Kustomizations that it deploys.
    pub fn for_children(&self, spec: &Value, entry: &Path) -> Option<Substitution> {
        let is_for_all = |patch: &&Value| {
            let target = &patch["target"];
            // A `notin` selector counts as selecting all: it is the usual way to let single Kustomizations opt out.
            let selects_all = target["labelSelector"].as_str().is_none_or(|it| it.contains(" notin "));
            target["kind"] == "Kustomization" && target["name"].is_null() && selects_all
        };
        let texts = items(&spec["patches"]).iter().filter(is_for_all).filter_map(|it| it["patch"].as_str());
        texts
            .flat_map(parse)
            .filter_map(|patch| self.variables(&patch["spec"]["postBuild"], entry))
            .reduce(Substitution::then)
    }
}

/// Returns whether a document is a Flux Kustomization.
pub fn is_kustomization(document: &Value) -> bool {
    document["kind"] == "Kustomization"
        && document["apiVersion"].as_str().is_some_and(|it| it.starts_with(GROUP))
}

/// Returns the entries of a mapping as texts.
fn values(mapping: &Value) -> Variables {
    let entries = mapping.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), String::from);
    entries.map(|(name, value)| (name.clone(), text(value))).collect()
}
