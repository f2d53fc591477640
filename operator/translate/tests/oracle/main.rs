//! Our verdict on objects against the API server's, by upstream's CRDs: examples, invalid examples and mutations of them.
//!
//! `crds/fetch` brings the CRDs: it needs `go`, and the network once. These tests therefore run only when they are named:
//! `cargo t --features postern-translate-support/oracle --test oracle`. The tests of the chart's admission
//! policies are here because they need the same interpreter of CEL.

#![expect(clippy::print_stdout, reason = "counts and messages are what one reads a test's output for")]
#![expect(
    clippy::disallowed_methods,
    reason = "the bans are for translation: a test reads files and runs programs"
)]

mod admission;
mod fields;
mod mutate;
mod own;
mod own_policies;
mod policy;
mod sample;
mod schema;
mod seeds;
mod server;
mod tally;
mod upstream;

use std::collections::BTreeMap;

use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Source};
use sample::Sampler;
use serde_json::Value;
use server::Server;
use tally::Tally;
use upstream::Document;

/// The oracle itself: were it wrong about upstream's own files, its other verdicts would mean nothing.
#[test]
fn the_oracle_takes_every_example_and_refuses_every_invalid_one() {
    let server = Server::upstream();
    for document in upstream::documents("examples").iter().filter(|document| server.serves(&document.value)) {
        assert_eq!(server.refusals(&document.value), Vec::<String>::new(), "{}", document.name());
    }
    for document in
        upstream::documents("invalid-examples").iter().filter(|document| server.serves(&document.value))
    {
        let is_valid = document.file.ends_with(upstream::VALID_IN_STANDARD);
        assert_eq!(server.refusals(&document.value).is_empty(), is_valid, "{}", document.name());
    }
}

#[test]
fn our_verdict_on_mutations_is_the_oracles() {
    const MUTATIONS: usize = 30_000;
    let server = Server::upstream();
    let mut sampler = Sampler::new(1);
    let seeds = seeds::valid(&server, &mut sampler);
    let mut tally = Tally::default();
    for round in 0..MUTATIONS {
        let seed = &seeds[round % seeds.len()];
        let version = server.version(seed).expect("seeds are of versions that are served");
        if let Some(mutation) = mutate::mutate(seed, &version.schema, &mut sampler) {
            tally.compare(&server, &mutation.object, &format!("{} at {}", mutation.change, mutation.place));
        }
    }
    for (what, object) in seeds::wrong() {
        tally.compare(&server, &object, what);
    }
    tally.finish();
}

/// The admission policy is all that refuses these: the CRDs take any string.
#[test]
fn our_verdict_on_allowed_response_headers_is_that_of_the_admission_policy() {
    let server = Server::upstream();
    let long = ["a".repeat(256), "a".repeat(257)];
    let control = postern_config::HttpAuthService::CONTROL_HEADERS.map(str::to_uppercase);
    let refused = control.iter().map(String::as_str).chain(["", "a b", ":path", "ä", &long[1]]);
    let taken = ["X-User", "Content_Length", "Authorization", "Set-Cookie", &long[0]];
    for (name, is_valid) in refused.map(|name| (name, false)).chain(taken.map(|name| (name, true))) {
        for object in seeds::with_response_header(name) {
            let refusals = server.refusals(&object);
            assert_eq!(refusals.is_empty(), is_valid, "the oracle, {name:?}: {refusals:?}\n{object}");
            assert_eq!(manifest::validate(&object).is_empty(), is_valid, "we, {name:?}\n{object}");
        }
    }
}

#[test]
fn every_example_loads() {
    let mut objects = 0;
    for (file, documents) in files("examples") {
        let loaded = manifest::load(&[source(&documents[0])]);
        let (ours, earlier): (Vec<_>, Vec<_>) = documents
            .iter()
            .filter(|document| is_read(&document.value))
            .partition(|document| is_version_read(&document.value));
        let of_earlier_versions = loaded.errors.iter().filter(|error| error.path == "apiVersion").count();
        assert_eq!(of_earlier_versions, earlier.len(), "{file}: {:?}", loaded.errors);
        assert_eq!(loaded.errors.len(), earlier.len(), "{file}: {:?}", loaded.errors);
        let ours = ours.len();
        let twice = loaded.duplicates.iter().filter(|duplicate| duplicate.kind != Kind::Namespace).count();
        assert_eq!(
            loaded.origins.keys().filter(|(kind, _)| seeds::is_read(kind.as_str())).count() + twice,
            ours,
            "{file}"
        );
        objects += ours;
    }
    println!("{objects} objects of our kinds in the examples, all loaded");
}

/// The snapshot has the places alone: the messages are upstream's words.
#[test]
fn every_invalid_example_is_refused_with_its_line_and_field() {
    let mut table = String::new();
    for (file, documents) in files("invalid-examples") {
        let loaded = manifest::load(&[source(&documents[0])]);
        for ignored in &loaded.ignored {
            table += &format!("{file}:{} {} is not read\n", ignored.first.line, ignored.kind);
        }
        let is_valid = file.ends_with(upstream::VALID_IN_STANDARD);
        assert_eq!(loaded.errors.is_empty() && loaded.ignored.is_empty(), is_valid, "{file}");
        for error in &loaded.errors {
            println!("{error}");
            table +=
                &format!("{file}:{} {} {}\n", error.line, error.object.as_deref().unwrap_or("-"), error.path);
        }
    }
    insta::assert_snapshot!("invalid-examples", table);
}

#[test]
fn every_property_of_the_crds_is_in_our_types_or_on_the_list() {
    let expected = fields::expected();
    let mut found = BTreeMap::new();
    for ((_, kind), version) in Server::upstream().versions().filter(|((_, kind), _)| seeds::is_read(kind)) {
        for (path, fate) in fields::not_typed(kind, &version.whole) {
            found.insert(format!("{kind} {path}"), fate);
        }
    }
    assert_eq!(
        found, expected,
        "properties that are not read into a type of ours, and the list of them in fields.rs"
    );
}

/// v1.7.1 changes no schema, so nothing else here could show what it requires.
#[test]
fn changes_of_type_comments_are_shown() {
    let changes = |old, new| {
        let output =
            std::process::Command::new("../../crds/changes").args([old, new]).output().expect("it runs");
        (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8"))
    };
    let (code, text) = changes("v1.7.0", "v1.7.1");
    assert_eq!(code, Some(1), "{text}");
    for part in [
        "apis/v1 HTTPAuthConfig.AllowedResponseHeaders\n",
        "  + If this list is empty, then no headers are to be copied from the authorization response.\n",
        "_vap_externalauthheaders.yaml (added)\n",
        "pkg/features SupportHTTPRouteExternalAuthHTTP (added)\n",
        "\n7 of ",
    ] {
        assert!(text.contains(part), "{part:?} is missing:\n{text}");
    }
    assert_eq!(changes("v1.7.1", "v1.7.1").0, Some(0));
    assert_eq!(changes("v1.7.1", "latest").0, Some(2));
}

fn is_version_read(object: &Value) -> bool {
    let version = object["apiVersion"].as_str().and_then(|it| it.rsplit('/').next()).unwrap_or_default();
    object["kind"].as_str().is_some_and(|kind| seeds::is_version_read(kind, version))
}

fn is_read(object: &Value) -> bool {
    object["kind"].as_str().is_some_and(seeds::is_read)
}

/// The documents by file.
fn files(folder: &str) -> BTreeMap<String, Vec<Document>> {
    let mut files: BTreeMap<String, Vec<Document>> = BTreeMap::new();
    for document in upstream::documents(folder) {
        files.entry(document.file.display().to_string()).or_default().push(document);
    }
    files
}

fn source(document: &Document) -> Source {
    Source { name: document.file.display().to_string(), text: document.text.clone() }
}
