//! Stages read objects only through `Inputs`, so that incremental translation knows what each result depends on.
#![expect(clippy::disallowed_methods, reason = "a test reads the sources")]

use std::path::{Path, PathBuf};

/// Stages read objects through `Inputs`, which records what they ask: nothing else may get at them.
#[test]
fn stages_read_objects_through_inputs() {
    let allowed = ["inputs", "snapshot", "workload"];
    for (module, text) in sources(Path::new("src")) {
        let reads = text.contains("ObjectSet") || text.contains("snapshot.objects");
        assert!(!reads || allowed.contains(&module.as_str()), "{module} reads objects past Inputs");
    }
}

/// The sources below a folder, each with its module of the crate's root, without comments.
fn sources(root: &Path) -> Vec<(String, String)> {
    let mut files = vec![root.to_owned()];
    let mut sources = Vec::new();
    while let Some(path) = files.pop() {
        if path.is_dir() {
            let entries = std::fs::read_dir(&path).expect("a folder of sources");
            files.extend(entries.map(|entry| entry.expect("readable").path()));
        } else if path.extension().is_some_and(|extension| extension == "rs") && !is_test(&path) {
            let inside: PathBuf = path.strip_prefix(root).expect("below it").with_extension("");
            let module = inside.iter().next().expect("a file").to_string_lossy().into_owned();
            let text = std::fs::read_to_string(&path).expect("readable");
            let code = text.lines().filter(|line| !line.trim_start().starts_with("//"));
            sources.push((module, code.collect::<Vec<_>>().join("\n")));
        }
    }
    sources
}

/// Returns whether a file holds only unit tests, which build the objects that they translate.
fn is_test(path: &Path) -> bool {
    path.to_string_lossy().ends_with("_tests.rs")
}
