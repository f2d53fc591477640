//! The deployed objects of Flux and Argo CD, and those that they refer to.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_convert::json::text;
use postern_translate::manifest::{self, Placed, Source};
use serde_json::Value;

use super::argo;
use super::tree::{closeness, location};

/// One of these is in every text that has an object of Flux or Argo CD.
pub const MARKS: [&str; 2] = ["toolkit.fluxcd.io", argo::GROUP];

/// A deployed object with its file.
pub struct Document {
    /// The file.
    pub source: Arc<Source>,
    /// The object.
    pub value: Value,
}

/// Returns the documents of the loaded texts that can have such objects.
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

/// Returns the documents of a text that stands in a field or in a file that is not loaded.
pub fn parse(text: &str) -> Vec<Value> {
    manifest::documents(&Source { name: String::new(), text: text.into() })
}

impl Document {
    /// Returns the location of its file.
    pub fn file(&self) -> PathBuf {
        location(Path::new(&self.source.name))
    }

    /// Returns its name.
    pub fn name(&self) -> &str {
        text(&self.value["metadata"]["name"])
    }

    /// Returns its namespace.
    pub fn namespace(&self) -> &str {
        self.value["metadata"]["namespace"].as_str().unwrap_or(manifest::DEFAULT_NAMESPACE)
    }

    /// Follows one of its references. Where clusters have objects of the same name, the one whose file is closest counts.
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
