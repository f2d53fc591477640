//! Loading through a cache gives what loading without one gives.

use std::sync::Arc;

use postern_translate::manifest::{Cache, Loaded, Placed, Placement, Source, Treatment, load};

/// Returns all of a result in a form that can be compared.
fn shown(loaded: &Loaded) -> String {
    format!("{loaded:?}")
}

fn source(name: &str, text: &str) -> Source {
    Source { name: name.into(), text: text.into() }
}

fn service(port: u16) -> String {
    format!("{{apiVersion: v1, kind: Service, metadata: {{name: app}}, spec: {{ports: [{{port: {port}}}]}}}}")
}

#[test]
fn golden_inputs_load_alike_whatever_was_loaded_before() {
    let entries = std::fs::read_dir("tests/golden").expect("the folder is there");
    let mut names = Vec::from_iter(entries.map(|it| it.expect("an entry").path().display().to_string()));
    names.retain(|name| name.ends_with(".in.yaml"));
    names.sort();
    assert!(names.len() > 50, "{names:?}");
    let others = "\n---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: chart}}\n---\na: b\n";
    let place = |name: &String| Placed {
        source: Arc::new(source(name, &(std::fs::read_to_string(name).expect("readable") + others))),
        placement: Placement { treatment: Treatment::Found, announces: true, ..Placement::default() },
    };
    let mut texts = Vec::from_iter(names.iter().map(place));
    // Every second text keeps the document without a kind, which is an error.
    for text in texts.iter_mut().step_by(2) {
        text.source = Arc::new(source(&text.source.name, text.source.text.trim_end_matches("---\na: b\n")));
    }
    let mut cache = Cache::default();
    // Neighbors have objects of the same names, which replace each other.
    for window in texts.windows(3) {
        cache.sweep();
        assert_eq!(
            shown(&cache.load_into(window, "default")),
            shown(&load(window)),
            "{}",
            window[0].source.name
        );
    }
}

#[test]
fn only_an_edited_text_is_parsed_again() {
    let mut cache = Cache::default();
    let mut object = |port| {
        cache.sweep();
        let loaded = cache.load_into(&[source("f", &service(port))], "default");
        Arc::clone(loaded.objects.services.values().next().expect("the Service is valid"))
    };
    let (first, same, edited, restored) = (object(80), object(80), object(81), object(80));
    assert!(Arc::ptr_eq(&first, &same));
    assert!(!Arc::ptr_eq(&first, &edited));
    assert!(!Arc::ptr_eq(&first, &restored), "a sweep forgets what is no longer loaded");
}
