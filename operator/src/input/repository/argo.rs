//! Finds the folders that the Applications and ApplicationSets of Argo CD deploy.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::tree::{Tree, items};

/// How the API version of its kinds begins.
pub const GROUP: &str = "argoproj.io/";

/// Returns the folders of a document in a file, each with the namespace for objects that name none, if that can be told.
pub fn folders(tree: &Tree, file: &Path, document: &Value) -> Vec<(PathBuf, Option<String>)> {
    let spec = &document["spec"];
    let kind = document["kind"]
        .as_str()
        .filter(|_| document["apiVersion"].as_str().is_some_and(|it| it.starts_with(GROUP)));
    let (application, directories) = match kind {
        Some("Application") => (spec, BTreeSet::from([String::new()])),
        Some("ApplicationSet") => (&spec["template"]["spec"], directories(tree, file, &spec["generators"])),
        _ => return Vec::new(),
    };
    let sources = std::iter::once(&application["source"]).chain(items(&application["sources"]));
    let mut folders = Vec::new();
    for path in sources.filter_map(|source| source["path"].as_str()) {
        for directory in &directories {
            let folder = render(path, directory).and_then(|path| tree.folder_from_top(file, &path));
            let namespace =
                application["destination"]["namespace"].as_str().and_then(|it| render(it, directory));
            folders.extend(folder.map(|folder| (folder, namespace.filter(|it| !it.is_empty()))));
        }
    }
    folders
}

/// Returns the directories of the Git generators, as paths from the top of the repository.
fn directories(tree: &Tree, file: &Path, generators: &Value) -> BTreeSet<String> {
    let (mut included, mut excluded) = (BTreeSet::new(), BTreeSet::new());
    let nested = items(generators).iter().flat_map(|it| items(&it["matrix"]["generators"]));
    for entry in items(generators).iter().chain(nested).flat_map(|it| items(&it["git"]["directories"])) {
        let found = if entry["exclude"] == true { &mut excluded } else { &mut included };
        found.extend(
            entry["path"].as_str().and_then(|pattern| matching(tree, file, pattern)).unwrap_or_default(),
        );
    }
    &included - &excluded
}

/// Returns the directories that match a pattern in which whole segments can be `*`.
fn matching(tree: &Tree, file: &Path, pattern: &str) -> Option<BTreeSet<String>> {
    let segments = Vec::from_iter(pattern.split('/').filter(|it| !["", "."].contains(it)));
    let (fixed, rest) =
        segments.split_at(segments.iter().position(|it| *it == "*").unwrap_or(segments.len()));
    let folder = tree.folder_from_top(file, &fixed.join("/"))?;
    let directory = |path: &Path| {
        let names = path.parent()?.strip_prefix(&folder).ok()?.iter().take(rest.len());
        let names = names.map(|name| name.to_str()).collect::<Option<Vec<_>>>()?;
        let fits =
            names.len() == rest.len() && names.iter().zip(rest).all(|(name, it)| *it == "*" || it == name);
        fits.then(|| [fixed, &names[..]].concat().join("/"))
    };
    Some(tree.below(&folder).filter_map(directory).collect())
}

/// Fills in the parameters of a directory. Returns `None` for any other template expression.
fn render(template: &str, directory: &str) -> Option<String> {
    let mut parts = template.split("{{");
    let mut text = parts.next()?.to_owned();
    for part in parts {
        let (expression, after) = part.split_once("}}")?;
        text += match expression.trim().trim_start_matches('.') {
            "path" | "path.path" => directory,
            "path.basename" | "path.basenameNormalized" => directory.rsplit('/').next()?,
            other => {
                let old = other.strip_prefix("path[").and_then(|it| it.strip_suffix(']'));
                directory
                    .split('/')
                    .nth(old.or(other.strip_prefix("index .path.segments "))?.parse().ok()?)?
            }
        };
        text += after;
    }
    Some(text)
}
