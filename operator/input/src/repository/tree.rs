//! The files of a repository by their paths. Nothing here touches the file system, so Git revisions work as folders do.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_translate::manifest::{self, Placed, Placement, Source};
use serde_json::Value;

use crate::location::{join, location};

/// The names of the file that makes a folder a kustomization.
const KUSTOMIZATION: [&str; 2] = ["kustomization.yaml", "kustomization.yml"];
/// The largest file that is searched for objects that deploy others, or that have variables.
const MAX_SEARCHED_BYTES: usize = 16 << 20;

/// Files by their [`location`].
pub struct Tree {
    files: BTreeMap<PathBuf, Arc<Source>>,
    /// The kustomization of each folder that has one. Few have, so this is much quicker to search than all files.
    kustomizations: BTreeMap<PathBuf, PathBuf>,
}

impl Tree {
    /// Indexes files, which are named by their paths.
    pub fn new<'a>(sources: impl Iterator<Item = &'a Arc<Source>>) -> Self {
        let files = BTreeMap::from_iter(sources.map(|it| (location(Path::new(&it.name)), it.clone())));
        let mut kustomizations = BTreeMap::new();
        for file in files.keys().filter(|file| is_kustomization(file)) {
            // `.yaml` comes before `.yml`, and counts.
            kustomizations.entry(file.parent().unwrap_or(file).to_owned()).or_insert_with(|| file.clone());
        }
        Self { files, kustomizations }
    }

    /// Returns all files with their texts.
    pub fn files(&self) -> impl Iterator<Item = (&Path, &str)> {
        self.files.iter().map(|(path, source)| (path.as_path(), source.text.as_str()))
    }

    /// Returns a file.
    pub fn source(&self, file: &Path) -> Option<&Arc<Source>> {
        self.files.get(file)
    }

    /// Returns the text of a file.
    pub fn text(&self, file: &Path) -> Option<&str> {
        self.files.get(file).map(|source| source.text.as_str())
    }

    /// Returns the path of a file as messages show it.
    pub fn name(&self, file: &Path) -> Option<&str> {
        self.files.get(file).map(|source| source.name.as_str())
    }

    /// Parses the YAML documents of a file, with the namespace and the variables in `placement` applied.
    pub fn documents(&self, file: &Path, placement: &Placement) -> Vec<Value> {
        let source = self.files.get(file).filter(|it| it.text.len() <= MAX_SEARCHED_BYTES);
        let placed = source.map(|it| Placed { source: it.clone(), placement: placement.clone() });
        placed.as_ref().map(manifest::documents).unwrap_or_default()
    }

    /// Returns the files at any depth below a folder.
    pub fn below<'a>(&'a self, folder: &'a Path) -> impl Iterator<Item = &'a Path> {
        let later = self.files.range::<Path, _>((Bound::Excluded(folder), Bound::Unbounded));
        later.map(|(path, _)| path.as_path()).take_while(move |path| path.starts_with(folder))
    }

    /// Returns whether there are files below a path.
    pub fn has_folder(&self, path: &Path) -> bool {
        self.below(path).next().is_some()
    }

    /// Returns the kustomization.yaml of a folder.
    pub fn kustomization(&self, folder: &Path) -> Option<PathBuf> {
        self.kustomizations.get(folder).cloned()
    }

    /// Returns the folder of the Helm chart of which a file is a template.
    pub fn chart_of<'a>(&self, file: &'a Path) -> Option<&'a Path> {
        let charts = file
            .ancestors()
            .filter(|it| it.file_name() == Some("templates".as_ref()))
            .filter_map(Path::parent);
        charts.into_iter().find(|chart| self.is_chart(chart))
    }

    /// Returns whether a folder is a Helm chart.
    pub fn is_chart(&self, folder: &Path) -> bool {
        self.files.contains_key(&folder.join("Chart.yaml"))
    }

    /// Returns whether a folder has manifests that are deployed as they are.
    pub fn is_plain(&self, folder: &Path) -> bool {
        !self.is_chart(folder) && self.kustomization(folder).is_none()
    }

    /// Finds the folder that `file` names by a `path` from the top of its repository. Any folder above `file` can be that top.
    ///
    /// The top itself is not returned, because such a path more likely means another repository.
    pub fn folder_from_top(&self, file: &Path, path: &str) -> Option<PathBuf> {
        let path = Path::new(path.trim_start_matches('/'));
        path.file_name()?;
        let tops = Vec::from_iter(file.ancestors().skip(1));
        tops.into_iter().rev().map(|top| join(top, path)).find(|folder| self.has_folder(folder))
    }

    /// Finds the file that `file` names by a `path` from the top of its repository, like [`Self::folder_from_top`] for folders.
    pub fn file_from_top(&self, file: &Path, path: &str) -> Option<PathBuf> {
        let candidates = file.ancestors().skip(1).map(|top| join(top, path.trim_start_matches('/')));
        candidates.filter(|candidate| self.files.contains_key(candidate)).last()
    }
}

/// Returns whether a file is named like a kustomization.
pub fn is_kustomization(file: &Path) -> bool {
    file.file_name().is_some_and(|name| KUSTOMIZATION.iter().any(|known| name == *known))
}

/// Returns how many leading names two paths share.
pub fn closeness(one: &Path, other: &Path) -> usize {
    one.iter().zip(other).take_while(|(own, theirs)| own == theirs).count()
}
