//! Finds the Applications of Argo CD, also those that ApplicationSets generate.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use postern_convert::json::{items, text};
use postern_translate::manifest::Placement;
use serde_json::{Value, json};

use super::patterns::Pattern;
use super::tree::Tree;

/// The prefix of the `apiVersion` of Argo CD's kinds.
pub const GROUP: &str = "argoproj.io/";
/// The most Applications of one `matrix` generator. A larger matrix is not evaluated.
const MAX_APPLICATIONS: usize = 10_000;

/// The values of the `{{...}}` expressions in the template of an ApplicationSet.
type Parameters = BTreeMap<String, String>;

/// Returns the document if it is an Application, or the Applications that an ApplicationSet generates. A generator that cannot be
/// evaluated gives one Application, in which its expressions stay as they are.
pub fn applications(tree: &Tree, file: &Path, document: &Value) -> Vec<Value> {
    if !text(&document["apiVersion"]).starts_with(GROUP) {
        return Vec::new();
    }
    match text(&document["kind"]) {
        "Application" => vec![document.clone()],
        "ApplicationSet" => {
            let all = items(&document["spec"]["generators"]).iter().flat_map(|it| generate(tree, file, it));
            all.map(|parameters| fill(&document["spec"]["template"], &parameters)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the sources of an Application.
pub fn sources(application: &Value) -> impl Iterator<Item = &Value> {
    application["spec"].get("source").into_iter().chain(items(&application["spec"]["sources"]))
}

/// Returns whether a source in a file is a Helm chart.
pub fn is_chart(tree: &Tree, file: &Path, source: &Value) -> bool {
    let chart = format!("{}/Chart.yaml", text(&source["path"]));
    source.get("chart").or(source.get("helm")).is_some()
        || source.get("path").is_some() && tree.file_from_top(file, &chart).is_some()
}

/// Returns the name that the release of a chart gets.
pub fn release_name<'a>(application: &'a Value, source: &'a Value) -> &'a str {
    text(source["helm"].get("releaseName").unwrap_or(&application["metadata"]["name"]))
}

/// Returns whether an Application's source, destination namespace and release name are fully known, which they are not if a
/// `{{...}}` of an ApplicationSet's template is left in them.
pub fn is_filled(application: &Value, source: &Value, is_chart: bool) -> bool {
    let name = is_chart.then(|| release_name(application, source));
    let deciding = json!([name, application["spec"]["destination"]["namespace"], source]);
    application["kind"] == "Application" || !deciding.to_string().contains("{{")
}

fn generate(tree: &Tree, file: &Path, generator: &Value) -> Vec<Parameters> {
    let found = if let Some(elements) = generator["list"]["elements"].as_array() {
        Some(elements.iter().map(|element| flatten("", element)).collect())
    } else if let [first, second] = items(&generator["matrix"]["generators"]) {
        let (first, second) = (generate(tree, file, first), generate(tree, file, second));
        let pairs = first.iter().flat_map(|one| second.iter().map(move |other| other.iter().chain(one)));
        let merged = pairs.map(|pair| pair.map(|(name, value)| (name.clone(), value.clone())).collect());
        (first.len() * second.len() <= MAX_APPLICATIONS).then(|| merged.collect())
    } else {
        of_git(tree, file, &generator["git"]).filter(|found| !found.is_empty())
    };
    found.unwrap_or_else(|| vec![Parameters::new()])
}

/// Returns the parameters of the `directories` or `files` of a Git generator, or `None` if some are not in the input.
fn of_git(tree: &Tree, file: &Path, git: &Value) -> Option<Vec<Parameters>> {
    let of_files = git.get("files");
    let entries = items(of_files.unwrap_or(&git["directories"]));
    let pattern = |entry: &Value| {
        let text = text(&entry["path"]).trim_start_matches("./");
        if of_files.is_some() { Pattern::of_paths(text) } else { Pattern::of_names(text) }
    };
    let excluded =
        entries.iter().filter(|entry| entry["exclude"] == true).map(pattern).collect::<Option<Vec<_>>>()?;
    let mut found = BTreeMap::<PathBuf, Vec<Parameters>>::new();
    for entry in entries.iter().filter(|entry| entry["exclude"] != true) {
        let (first, _) = text(&entry["path"]).trim_start_matches("./").split_once('/')?;
        let (folder, included) = (tree.folder_from_top(file, first)?, pattern(entry)?);
        let is_selected =
            |path: &&Path| included.matches(path) && !excluded.iter().any(|it| it.matches(path));
        for manifest in tree.below(&folder) {
            let path = manifest.strip_prefix(folder.parent()?).ok()?;
            if of_files.is_none() {
                let directories = path.ancestors().skip(1).filter(is_selected);
                found.extend(
                    directories.map(|directory| (directory.to_owned(), vec![of_directory(directory)])),
                );
            } else if is_selected(&path) {
                let (documents, own) =
                    (tree.documents(manifest, &Placement::default()), of_directory(path.parent()?));
                let each =
                    documents.iter().map(|it| flatten("", it).into_iter().chain(own.clone()).collect());
                found.insert(path.to_owned(), each.collect());
            }
        }
    }
    Some(found.into_values().flatten().collect())
}

/// Returns the parameters that a Git generator gives for a directory, under their names with and without `goTemplate`.
fn of_directory(directory: &Path) -> Parameters {
    let path = directory.to_string_lossy();
    let name = path.rsplit('/').next().unwrap_or_default();
    let whole =
        [("path", &*path), ("path.path", &*path), ("path.basename", name), ("path.basenameNormalized", name)];
    let mut all = Parameters::from(whole.map(|(parameter, value)| (parameter.into(), value.into())));
    for (index, segment) in path.split('/').enumerate() {
        all.extend(
            [format!("path[{index}]"), format!("index .path.segments {index}")]
                .map(|it| (it, segment.into())),
        );
    }
    all
}

/// Returns the scalars in a value by their paths.
fn flatten(path: &str, value: &Value) -> Parameters {
    let scalar = match value {
        Value::Object(fields) => {
            return fields
                .iter()
                .flat_map(|(name, field)| flatten(&format!("{path}.{name}"), field))
                .collect();
        }
        Value::Array(_) | Value::Null => return Parameters::new(),
        Value::String(text) => text.clone(),
        Value::Bool(_) | Value::Number(_) => value.to_string(),
    };
    Parameters::from([(path.trim_start_matches('.').into(), scalar)])
}

/// Fills parameters into all strings of a template. Other expressions stay as they are.
fn fill(template: &Value, parameters: &Parameters) -> Value {
    let filled = |part: &str| {
        let (before, expression) = part.strip_suffix("}}")?.rsplit_once("{{")?;
        Some(format!("{before}{}", parameters.get(expression.trim().trim_start_matches('.'))?))
    };
    match template {
        Value::String(text) => Value::String(
            text.split_inclusive("}}").map(|part| filled(part).unwrap_or_else(|| part.to_owned())).collect(),
        ),
        Value::Array(list) => list.iter().map(|item| fill(item, parameters)).collect(),
        Value::Object(fields) => Value::Object(
            fields.iter().map(|(name, value)| (name.clone(), fill(value, parameters))).collect(),
        ),
        other => other.clone(),
    }
}
