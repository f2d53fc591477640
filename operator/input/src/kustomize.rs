//! Builds a kustomization with the user's own Kustomize.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use postern_output::failure::Message;
use serde_json::Value;

use super::file::{InputFile, io_message, read_regular};
use super::program;

/// The suffix with which messages name the output of Kustomize after its folder, as in `overlays/prod (built)`.
pub const BUILT: &str = " (built)";
/// The programs that are tried, in order, each with its command.
const BUILDERS: [[&str; 2]; 2] = [["kustomize", "build"], ["kubectl", "kustomize"]];
/// The names that a kustomization can have.
const FILE_NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/// The most paths that `inputs` collects for one kustomization.
const MAX_INPUTS: usize = 10_000;
/// The fields of a kustomization whose strings are not paths. Taken for a path, such a string could match a log file that is
/// always open for writing, which would then count as an input that is still being written.
const TEXT_FIELDS: [&str; 8] =
    ["annotations", "commonAnnotations", "commonLabels", "images", "labels", "literals", "name", "namespace"];
/// The error message for a machine that has no program to build kustomizations.
pub const NOT_INSTALLED: &str = "neither kustomize nor kubectl is installed";

/// Returns the objects that the kustomization in a folder builds. Fails with the message of the program, or if none is installed.
pub fn build(folder: &Path) -> Result<InputFile, Message> {
    let shown = folder.display();
    // Kustomize would take anything but a local folder for a URL, and download it.
    if !folder.is_dir() {
        let fact = format!("cannot build `{shown}`: there is no such folder");
        return Err(Message::new(fact).hint("-k takes a local folder with a kustomization.yaml"));
    }
    let Some((command, text)) = run(folder, &[]) else {
        let hint = format!("install one of them, or read the folder without its patches: `-f {shown}`");
        return Err(Message::new(format!("cannot build `{shown}`: {NOT_INSTALLED}")).hint(hint));
    };
    let path = format!("{shown}{BUILT}").into();
    text.map(|text| InputFile { path, text: Ok(text) }).map_err(|error| {
        let hint = format!(
            "for options such as --enable-helm, run it yourself and pipe its output to `-f -`. `-f {shown}` needs no build"
        );
        Message::new(format!("`{command} {shown}` failed: {}", io_message(&error))).hint(hint)
    })
}

/// Builds a folder with `kustomize`, or else with `kubectl`. Returns the command and its result; `None` if both are missing.
pub fn run(folder: &Path, flags: &[&str]) -> Option<(String, io::Result<String>)> {
    BUILDERS.into_iter().find_map(|[name, verb]| {
        // The dot keeps a name from being taken for an option or a repository.
        let text =
            program::output(Command::new(name).arg(verb).arg(Path::new(".").join(folder)).args(flags))?;
        Some((format!("{name} {verb}"), text))
    })
}

/// The local files that a build may read, whether or not they exist.
pub struct Inputs {
    /// The paths of all files that the build may read.
    pub paths: BTreeSet<PathBuf>,
    /// The files that a `secretGenerator` reads.
    pub secrets: BTreeSet<PathBuf>,
}

/// Finds the inputs of a kustomization. Nearly every string is taken for a path, so that no field of any version of Kustomize is
/// overlooked.
pub fn inputs(folder: &Path) -> Inputs {
    let (mut paths, mut visited, mut pending) = (BTreeSet::new(), BTreeSet::new(), vec![folder.to_owned()]);
    let mut secrets = Vec::new();
    while let Some(path) = pending.pop().filter(|_| paths.len() < MAX_INPUTS) {
        let files = FILE_NAMES.map(|name| path.join(name));
        if path.is_dir() && visited.insert(path.canonicalize().ok()) {
            for kustomization in files.iter().flat_map(|file| documents(file)) {
                add_paths(&kustomization, &path, &mut pending);
                add_paths(&kustomization["secretGenerator"], &path, &mut secrets);
                // The files of plugins name further files, such as patches.
                let mut plugins = Vec::new();
                add_paths(&kustomization["generators"], &path, &mut plugins);
                add_paths(&kustomization["transformers"], &path, &mut plugins);
                for plugin in plugins.iter().flat_map(|file| documents(file)) {
                    add_paths(&plugin, &path, &mut pending);
                    if plugin["kind"] == "SecretGenerator" {
                        add_paths(&plugin, &path, &mut secrets);
                    }
                }
            }
        }
        // The path may be, or may later become, a folder with a kustomization, so the possible names of that file are inputs too.
        if !path.is_file() {
            paths.extend(files);
        }
        paths.insert(path);
    }
    Inputs { paths, secrets: BTreeSet::from_iter(secrets) }
}

fn documents(file: &Path) -> Vec<Value> {
    serde_saphyr::from_multiple(&read_regular(file).unwrap_or_default()).unwrap_or_default()
}

fn add_paths(value: &Value, folder: &Path, paths: &mut Vec<PathBuf>) {
    match value {
        Value::String(text) if !text.contains('\n') => {
            // Generators take `KEY=FILE`.
            paths.extend(text.split_once('=').map(|(_, file)| folder.join(file)));
            paths.push(folder.join(text));
        }
        Value::Array(items) => items.iter().for_each(|item| add_paths(item, folder, paths)),
        Value::Object(fields) => {
            let fields = fields.iter().filter(|(name, _)| !TEXT_FIELDS.contains(&name.as_str()));
            fields.for_each(|(_, field)| add_paths(field, folder, paths));
        }
        _ => {}
    }
}
