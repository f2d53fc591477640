//! The deployed objects of Flux and Argo CD, and those that they refer to.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_convert::json::text;
use postern_translate::manifest::{self, Placed, Source};
use serde_json::Value;

use super::argo;
use super::tree::closeness;
use crate::location::location;

/// Strings of which every text with an object of Flux or Argo CD contains at least one.
pub const MARKS: [&str; 2] = ["toolkit.fluxcd.io", argo::GROUP];

/// A deployed object with its file.
pub struct Document {
    /// The file that contains the object.
    pub source: Arc<Source>,
    /// The object.
    pub value: Value,
}

/// Parses the loaded files that may contain objects of Flux or Argo CD. If any file has `valuesFrom`, the files with ConfigMaps
/// and Secrets are parsed too, since those can hold Helm values.
pub fn of(placed: &[Placed]) -> Vec<Document> {
    let has_values = placed.iter().any(|file| file.source.text.contains("valuesFrom"));
    let marks = [&MARKS[..], if has_values { &["ConfigMap", "Secret"] } else { &[] }].concat();
    let mut documents = Vec::new();
    for file in placed.iter().filter(|file| file.placement.treatment.is_loaded()) {
        if marks.iter().any(|mark| file.source.text.contains(mark)) {
            let values = manifest::documents(file).into_iter();
            documents.extend(values.map(|value| Document { source: file.source.clone(), value }));
        }
    }
    documents
}

/// Parses the YAML documents of a text that is embedded in a field, or is in a file that is not loaded as a manifest.
pub fn parse(text: &str) -> Vec<Value> {
    manifest::documents(&Source { name: String::new(), text: text.into() })
}

impl Document {
    /// Returns the location of the object's file.
    pub fn file(&self) -> PathBuf {
        location(Path::new(&self.source.name))
    }

    /// Returns the object's name.
    pub fn name(&self) -> &str {
        text(&self.value["metadata"]["name"])
    }

    /// Returns the object's namespace.
    pub fn namespace(&self) -> &str {
        self.value["metadata"]["namespace"].as_str().unwrap_or(manifest::DEFAULT_NAMESPACE)
    }

    /// Returns the object that a reference names. If several clusters have one of that name, the one in the closest file counts.
    pub fn follow<'a>(&self, reference: &Value, all: &'a [Self]) -> Option<&'a Self> {
        let namespace = reference["namespace"].as_str().unwrap_or(self.namespace());
        let found = all.iter().filter(|other| {
            other.value["kind"] == reference["kind"]
                && reference["name"] == other.name()
                && other.namespace() == namespace
        });
        found.max_by_key(|other| closeness(&other.file(), &self.file()))
    }
}
