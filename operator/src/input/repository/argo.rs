//! Finds the folders that the Applications and ApplicationSets of Argo CD deploy.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use postern_translate::manifest::Placement;
use serde_json::Value;

use super::tree::{Tree, items};

/// How the API version of its kinds begins.
pub const GROUP: &str = "argoproj.io/";

/// Returns the folders and files that a document in a file deploys, each with the namespace for objects that name none, if that can be told.
pub fn paths(tree: &Tree, file: &Path, document: &Value) -> Vec<(PathBuf, Option<String>)> {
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
    for (source, path) in sources.filter_map(|source| Some((source, source["path"].as_str()?))) {
        let is_recursive = source["directory"]["recurse"] == true || !source["plugin"].is_null();
        for directory in &directories {
            let folder = render(path, directory).and_then(|path| tree.folder_from_top(file, &path));
            let namespace =
                application["destination"]["namespace"].as_str().and_then(|it| render(it, directory));
            let namespace = namespace.filter(|it| !it.is_empty());
            let paths = folder.into_iter().flat_map(|folder| content(tree, folder, is_recursive));
            folders.extend(paths.map(|path| (path, namespace.clone())));
        }
    }
    folders
}

/// Returns the folders of the files that the Git `files` generators in a file match, each with the `namespace` that its file sets.
///
/// The text is searched, because an ApplicationSet with templates is often a Helm template itself.
pub fn of_parameter_files(tree: &Tree, file: &Path) -> Vec<(PathBuf, Option<String>)> {
    let text =
        tree.text(file).filter(|text| text.contains("kind: ApplicationSet") && text.contains("files:"));
    let lines = || text.into_iter().flat_map(str::lines).map(str::trim);
    let mut namespaces = lines().filter_map(|line| line.strip_prefix("namespace:"));
    if !namespaces.any(|value| value.contains("{{") && value.contains("namespace")) {
        return Vec::new();
    }
    let mut found = Vec::new();
    for pattern in lines().filter_map(|line| line.strip_prefix("- path:")) {
        let pattern = pattern.trim_matches([' ', '"', '\'']);
        let Some((top, name)) = pattern.split_once("/*").map(|it| it.0).zip(pattern.rsplit('/').next())
        else {
            continue;
        };
        let Some(top) = tree.folder_from_top(file, top) else { continue };
        for parameters in tree.below(&top).filter(|it| it.ends_with(name)) {
            let documents = tree.documents(parameters, &Placement::default());
            let namespace = documents.first().and_then(|it| it["namespace"].as_str());
            let both = parameters.parent().zip(namespace);
            found.extend(both.map(|(folder, namespace)| (folder.to_owned(), Some(namespace.into()))));
        }
    }
    found
}

/// Returns what is deployed of a folder. Without a kustomization or a chart, Argo CD enters subfolders only if it is told to.
fn content(tree: &Tree, folder: PathBuf, is_recursive: bool) -> Vec<PathBuf> {
    if is_recursive
        || tree.kustomization(&folder).is_some()
        || tree.text(&folder.join("Chart.yaml")).is_some()
    {
        return vec![folder];
    }
    tree.below(&folder).filter(|file| file.parent() == Some(&folder)).map(Path::to_owned).collect()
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
