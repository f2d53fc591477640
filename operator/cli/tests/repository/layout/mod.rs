//! The layout of the sources: imports go one way, folders stay small, and modules have one style.

mod imports;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use self::imports::{cyclic, imports};
use crate::files::{ROOT, files, read};

/// The top-level modules of the data plane, lowest first. Each imports only from those before it.
const DATA_PLANE_LAYERS: &[&str] = &[
    "settings",
    "net",
    "telemetry",
    "codec",
    "tls",
    "backend",
    "filters",
    "guards",
    "cache",
    "state",
    "pipeline",
    "layer4",
    "http",
    "listen",
    "control",
    "dry_run",
    "admin",
    "fuzz",
    "lib",
];

/// The modules of the data plane's `backend`, in the same way. `lib` is its `mod.rs`.
const BACKEND_LAYERS: &[&str] = &[
    "resolver",
    "endpoints",
    "selection",
    "admission",
    "connections",
    "lineage",
    "peers",
    "picker",
    "version",
    "lib",
];

/// Maximum number of source files directly in one folder.
const MAX_FILES: usize = 20;

/// Returns the folders of the workspace's crates.
fn crates() -> Vec<String> {
    let manifest = read("Cargo.toml");
    let (_, members) = manifest.split_once("members = [").expect("the workspace lists its members");
    let members = members.split(']').next().unwrap_or_default();
    members.split('"').skip(1).step_by(2).map(str::to_owned).collect()
}

fn package_name(folder: &str) -> String {
    let manifest = read(format!("{folder}/Cargo.toml"));
    let name = manifest.lines().find_map(|line| line.strip_prefix("name = "));
    name.expect("a package has a name").trim_matches('"').to_owned()
}

/// Returns the sources of a crate, with their paths below `src`.
fn sources(folder: &str) -> Vec<(String, String)> {
    let folder = format!("{folder}/src");
    let inside = |path: &PathBuf| path.strip_prefix(&folder).expect("it is below").display().to_string();
    files(&folder, "rs").iter().map(|path| (inside(path), read(path))).collect()
}

#[test]
fn libraries_whose_tests_never_run_have_none() {
    let is_untested = |folder: &String| {
        let manifest = read(format!("{folder}/Cargo.toml"));
        let section = manifest.lines().skip_while(|line| *line != "[lib]").skip(1);
        section.take_while(|line| !line.starts_with('[')).any(|line| line == "test = false")
    };
    let is_test = |line: &str| ["#[test]", "#[tokio::test"].iter().any(|it| line.trim().starts_with(it));
    let folders = Vec::from_iter(crates().into_iter().filter(is_untested));
    assert!(!folders.is_empty(), "no library with `test = false` was found");
    let folders = folders.iter().map(|folder| format!("{folder}/src"));
    let folders = folders.filter(|folder| Path::new(ROOT).join(folder).is_dir());
    let mut found = Vec::from_iter(folders.flat_map(|folder| files(&folder, "rs")));
    found.retain(|path| read(path).lines().any(is_test));
    assert!(
        found.is_empty(),
        "these libraries have `test = false`, so move their tests to a test executable: {found:?}"
    );
}

#[test]
fn modules_have_no_import_circle() {
    let with_sources = crates().into_iter().filter(|it| Path::new(ROOT).join(it).join("src").is_dir());
    let graphs: BTreeMap<_, _> = with_sources.map(|it| (it.clone(), imports(&sources(&it)))).collect();
    let count = graphs.values().flat_map(BTreeMap::values).flatten().count();
    assert!(count > 100, "only {count} imports were found");
    let mut cycles: BTreeMap<_, _> = graphs.into_iter().map(|(name, graph)| (name, cyclic(graph))).collect();
    cycles.retain(|_, modules| !modules.is_empty());
    assert!(cycles.is_empty(), "there is a cycle of imports among these modules: {cycles:?}");
}

#[test]
fn data_plane_modules_import_only_from_lower_layers() {
    let layer = |module: &str| {
        let place = DATA_PLANE_LAYERS.iter().position(|it| *it == module);
        place.unwrap_or_else(|| panic!("add `{module}` to DATA_PLANE_LAYERS and to docs/architecture.md"))
    };
    for (module, used) in imports(&sources("dataplane")) {
        let upward: Vec<_> = used.iter().filter(|it| layer(it) > layer(&module)).collect();
        assert!(upward.is_empty(), "`{module}` imports from higher layers: {upward:?}");
    }
}

#[test]
fn backend_modules_import_only_from_lower_layers() {
    let as_crate = |(path, text): (String, String)| {
        let path = path.strip_prefix("backend/").filter(|path| !path.ends_with("/tests.rs"))?;
        let text = text.replace("crate::", "outside::").replace("outside::backend::", "crate::");
        Some((if path == "mod.rs" { "lib.rs" } else { path }.to_owned(), text))
    };
    let graph = imports(&Vec::from_iter(sources("dataplane").into_iter().filter_map(as_crate)));
    assert!(graph["connections"].contains("admission"), "imports were not found: {graph:?}");
    let layer = |module: &str| {
        let place = BACKEND_LAYERS.iter().position(|layer| *layer == module);
        place.unwrap_or_else(|| panic!("add `{module}` to BACKEND_LAYERS and to docs/architecture.md"))
    };
    for (module, used) in graph {
        // `version` has the record `Backend`, in which each layer keeps its part of a configuration.
        let upward =
            Vec::from_iter(used.iter().filter(|used| *used != "version" && layer(used) > layer(&module)));
        assert!(upward.is_empty(), "`backend::{module}` imports from higher layers: {upward:?}");
    }
}

#[test]
fn conversion_and_explanation_have_no_arguments_terminal_files_or_cluster() {
    for folder in ["operator/convert", "operator/explain"] {
        // kube-core has only types, which `postern-api` uses too.
        let manifest = read(format!("{folder}/Cargo.toml")).replace("\nkube-core.", "");
        for name in ["anstream", "clap", "kube", "postern-controller", "tokio"] {
            assert!(
                !manifest.contains(&format!("\n{name}")),
                "`{name}` belongs in `postern-input` or `postern`"
            );
        }
        for (path, text) in sources(folder) {
            assert!(!text.contains("fs::") && !text.contains("env::"), "{path} reads its surroundings");
        }
    }
}

#[test]
fn folders_have_few_loose_source_files() {
    let mut counts = BTreeMap::<PathBuf, usize>::new();
    for file in files("", "rs") {
        *counts.entry(file.parent().expect("a file is in a folder").to_owned()).or_default() += 1;
    }
    counts.retain(|_, count| *count > MAX_FILES);
    assert!(counts.is_empty(), "group the files of these folders by topic: {counts:?}");
}

#[test]
fn module_with_a_folder_is_its_mod_rs() {
    let all = files("", "rs");
    let folders = BTreeSet::from_iter(all.iter().flat_map(|file| file.ancestors()));
    let has_folder = |file: &PathBuf| folders.contains(file.with_extension("").as_path());
    let has_path = |file: &PathBuf| read(file).lines().any(|line| line.trim_start().starts_with("#[path"));
    let wrong: Vec<_> = all.iter().filter(|file| has_folder(file) || has_path(file)).collect();
    assert!(wrong.is_empty(), "use NAME/mod.rs, and a support crate in place of #[path]: {wrong:#?}");
}

#[test]
fn loop_compiles_every_crate_unoptimized() {
    let manifest = read("Cargo.toml");
    let (settings, _) = manifest.split_once("[profile.release]").expect("a profile after `dev`");
    let mut names: Vec<_> = crates().iter().map(|folder| package_name(folder)).collect();
    names.retain(|name| settings.contains(&format!("\n{name}.opt-level")));
    assert!(names.is_empty(), "optimizing these crates would slow down the first build: {names:?}");
}
