//! Loading through a cache gives what loading without one gives.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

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

#[test]
fn same_text_in_another_file_is_not_parsed_again_and_has_that_name() {
    let others = "{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: login}, spec: {}}";
    let place = |name: &str, text: &str, namespace: &str| {
        let placement = Placement {
            treatment: Treatment::Found,
            namespace: Some(namespace.into()),
            ..Placement::default()
        };
        [Placed { source: Arc::new(source(name, text)), placement }]
    };
    let (mut cache, manifests) = (Cache::default(), format!("---\n{}\n---\n{others}\n", service(80)));
    for text in [&*manifests, "a: b\n", "a: [\n"] {
        for (name, namespace) in
            [("old/f", "a"), ("new/f", "a"), ("new/kustomization.yaml", "a"), ("other/f", "b")]
        {
            let texts = place(name, text, namespace);
            assert_eq!(shown(&cache.load_into(&texts, "default")), shown(&load(&texts)), "{name}: {text}");
        }
    }
    let [one, other] = ["one", "other"]
        .map(|name| cache.load_into(&place(name, &manifests, "c"), "default").objects.services);
    assert!(one.values().zip(other.values()).map(|(one, other)| Arc::ptr_eq(one, other)).eq([true]));
}

#[test]
fn only_an_edited_document_is_parsed_again_and_the_others_move() {
    let mut cache = Cache::default();
    let mut last = |comment: &str, port| {
        cache.sweep();
        let text = format!("{comment}---\n{}\n---\n{}\n", service(port).replace("app", "other"), service(80));
        let loaded = cache.load_into(&[source("f", &text)], "default");
        let line = loaded.origins.values().next().expect("the Service is valid").line;
        (Arc::clone(loaded.objects.services.values().next().expect("the Service is valid")), line)
    };
    let (first, second) = (last("", 80), last("# more\n", 81));
    assert!(Arc::ptr_eq(&first.0, &second.0));
    assert_eq!((first.1, second.1), (4, 5));
}

#[test]
fn any_sequence_of_documents_loads_alike() {
    let pieces = [
        "---\n",
        "--- # comment\r\n",
        "...\n",
        "%YAML 1.2\n",
        "# comment\r",
        "\u{feff}",
        "a: b\n",
        "a: |\n  ---\n---b: \"open\n",
        "{\"a\": 1}{\"b\": 2}\n",
        "apiVersion: v1\nkind: Service\nmetadata: {name: app}\nspec: {ports: [{port: 80}]}\n",
        "apiVersion: v1\nkind: Namespace\nmetadata: {name: &name app}\n",
        "apiVersion: v1\nkind: Namespace\nmetadata: {name: *name}\n",
        "apiVersion: cilium.io/v2\nkind: Other\nmetadata: {name: app}\n",
        "apiVersion: v1\nkind: List\nitems:\n- {apiVersion: apps/v1, kind: Deployment, metadata: {name: app}}\n",
    ];
    let mut cache = Cache::default();
    for (first, second, third) in
        pieces.iter().flat_map(|a| pieces.iter().flat_map(move |b| pieces.map(|c| (a, b, c))))
    {
        for (between, treatment) in
            [("", Treatment::Found), ("---\n", Treatment::Found), ("---\n", Treatment::Strict)]
        {
            let text = format!("{first}{between}{second}---\n{third}");
            let placement = Placement { treatment, ..Placement::default() };
            let texts = [Placed { source: Arc::new(source("f", &text)), placement }];
            assert_eq!(shown(&cache.load_into(&texts, "default")), shown(&load(&texts)), "{text:?}");
        }
    }
}

#[test]
fn objects_that_move_between_texts_load_alike() {
    let (mut cache, mut random) = (Cache::default(), fastrand::Rng::with_seed(1));
    let mut texts = ["a", "b", "c"].map(|name| source(name, ""));
    for _ in 0..200 {
        // The port 0 is invalid.
        let object = service(random.u16(0..8)).replace("app", &format!("app-{}", random.u8(0..6)));
        texts[random.usize(0..3)].text = "\n".repeat(random.usize(0..3)) + &object;
        let given = &texts[random.usize(0..2)..];
        cache.sweep();
        assert_eq!(shown(&cache.load_into(given, "default")), shown(&load(given)));
    }
}
