//! The commands that compare, check and test manifests, as users see them.

#[expect(dead_code, reason = "this test only writes files")]
#[path = "common/folder.rs"]
mod folder;
#[path = "common/run.rs"]
mod run;
#[expect(dead_code, reason = "this test only starts it")]
#[path = "common/server.rs"]
mod server;
#[path = "common/transcript.rs"]
mod transcript;
#[path = "changes/witnesses.rs"]
mod witnesses;

use std::fs;
use std::process::Command;

use folder::Folder;
use run::fixtures;
use transcript::{run, transcript};

/// Runs a command line and compares it with a snapshot.
fn check(name: &str, line: &str, input: &str) {
    insta::assert_snapshot!(name, transcript(line, &run(line, input)));
}

/// Returns a fixture with some of its text replaced.
fn changed(fixture: &str, replaced: &[(&str, &str)]) -> String {
    let text = fs::read_to_string(fixtures().join(fixture)).expect("the fixture is there");
    replaced.iter().fold(text, |text, (old, new)| {
        assert!(text.contains(old), "{fixture} has no `{old}`");
        text.replace(old, new)
    })
}

#[test]
fn diff_shows_requests_whose_answer_changes() {
    let new = changed(
        "shop.yaml",
        &[
            ("weight: 90", "weight: 50"),
            ("weight: 10", "weight: 50"),
            ("{type: PathPrefix, value: /v1}", "{type: PathPrefix, value: /v2}"),
            ("{name: x-version, value: v2}", "{name: x-version, value: v3}"),
        ],
    );
    check("diff", "diff shop.yaml -", &new);
    check("diff-json", "diff shop.yaml - -o json", &new);
    check("diff-markdown", "diff shop.yaml - --markdown", &new);
}

#[test]
fn diff_reads_files_and_folders_of_a_git_revision() {
    let folder = Folder::with_shop("revisions");
    let script = "mkdir -p a/k8s/.hidden && mv shop.yaml a/k8s && echo [ >a/k8s/.hidden/b.yaml && ln -s a/k8s/shop.yaml link.yaml \
        && git init -q && git add . && git write-tree";
    let made = Command::new("sh").args(["-c", script]).current_dir(&folder.0).output().expect("a shell");
    let revision = String::from_utf8_lossy(&made.stdout).trim().to_owned();
    fs::write(folder.0.join("a/k8s/shop.yaml"), changed("shop.yaml", &[("value: /v1}", "value: /v2}")]))
        .expect("a file");
    for (old, code, expected) in [
        ("k8s", 1, "/v2"),
        ("k8s/shop.yaml", 1, "/v2"),
        ("", 1, "/v2"),
        ("./k8s/", 1, "/v2"),
        ("missing", 3, "has no .yaml"),
        ("../link.yaml", 3, "is a link"),
    ] {
        let mut command = run::postern();
        command.current_dir(folder.0.join("a")).args(["diff", &format!("{revision}:{old}"), "k8s"]);
        let seen = transcript(old, &transcript::finish(command, ""));
        assert!(
            seen.contains(&format!("exit code: {code}"))
                && seen.contains(expected)
                && !seen.contains("hidden"),
            "{seen}"
        );
    }
}

#[test]
fn diff_names_what_precedes_a_match() {
    let rule = "  - matches: [{path: {type: Exact, value: /api/users}}]\n    backendRefs: [{name: green, port: 8080}]\n";
    let rules = "  hostnames: [\"app.shop.test\"]\n  rules:\n";
    let text = changed("shop.yaml", &[]);
    check("diff-precedence", "diff shop.yaml -", &text.replacen(rules, &format!("{rules}{rule}"), 1));
}

#[test]
fn diff_of_the_same_rules_is_empty() {
    check("diff-none", "diff shop.yaml shop.yaml", "");
    // The same shares, the rules in another order, and a comment.
    let same = changed(
        "shop.yaml",
        &[("weight: 90", "weight: 9"), ("weight: 10", "weight: 1"), ("# A shop", "# The shop")],
    );
    check("diff-same-shares", "diff shop.yaml -", &same);
}

#[test]
fn diff_shows_listeners_and_gateways_that_come_and_go() {
    check("diff-listener", "diff shop.yaml -", &changed("shop.yaml", &[("port: 80\n", "port: 8080\n")]));
    check("diff-gateways", "diff shop.yaml invalid.yaml", "");
}

#[test]
fn diff_shows_connections() {
    let new = changed("layer4.yaml", &[("a.db.example", "c.db.example"), ("weight: 3", "weight: 1")]);
    check("diff-connections", "diff layer4.yaml -", &new);
}

#[test]
fn diff_shows_settings_that_are_not_in_the_table() {
    let cors = |seconds| {
        format!(
            "    - {{type: CORS, cors: {{allowOrigins: [\"*\"], maxAge: {seconds}}}}}\n    - type: URLRewrite"
        )
    };
    let with = |seconds| changed("shop.yaml", &[("    - type: URLRewrite", &cors(seconds))]);
    let old = std::env::temp_dir().join(format!("postern-diff-{}.yaml", std::process::id()));
    fs::write(&old, with(5)).expect("a file can be written");
    let line = format!("diff {} -", old.display());
    let seen = transcript(&line, &run(&line, &with(10))).replace(&*old.to_string_lossy(), "old.yaml");
    fs::remove_file(&old).expect("the file can be removed");
    insta::assert_snapshot!("diff-hidden-settings", seen);
}

#[test]
fn diff_needs_two_different_inputs() {
    check("usage-diff-stdin-twice", "diff - -", "");
    check("usage-diff-one-file", "diff shop.yaml", "");
}

#[test]
fn lint_finds_what_does_nothing() {
    check("lint", "lint -f lint.yaml", "");
    check("lint-json", "lint -f lint.yaml -o json", "");
    check("lint-nothing", "lint -f shop.yaml", "");
}

#[test]
fn lint_finds_certificates_for_other_hosts() {
    let made = rcgen::generate_simple_self_signed(vec!["*.east.test".to_owned()]).expect("a certificate");
    let secret = |name| {
        serde_json::json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name, "namespace": "edge" },
            "type": "kubernetes.io/tls",
            "stringData": { "tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem() },
        })
    };
    let manifests = changed("edge.yaml", &[("hostname: secure.east.test", "hostname: secure.west.test")]);
    let manifests = format!("{manifests}---\n{}\n---\n{}\n", secret("east"), secret("other"));
    check("lint-certificates", "lint -f -", &manifests);
}

#[test]
fn from_ingress_prints_objects_and_what_becomes_of_annotations() {
    check("from-ingress", "from-ingress -f ../../translate/tests/ingress/unsupported.in.yaml", "");
    check(
        "from-ingress-other-class",
        "from-ingress -f ../../translate/tests/ingress/canary.in.yaml --class other",
        "",
    );
}

#[test]
fn test_compares_answers_with_what_is_expected() {
    check("test", "test -f shop.yaml requests.yaml", "");
    check("test-json", "test -f shop.yaml requests.yaml -o json", "");
    let passing = "[{request: GET http://app.shop.test/old, expect: {status: 301}}]";
    check("test-passing", "test -f shop.yaml -", passing);
    let junit = run("test -f shop.yaml requests.yaml --junit /dev/stdout -o json", "").stdout;
    assert!(String::from_utf8_lossy(&junit).contains(r#"tests="6" failures="2""#));
}

#[test]
fn test_reports_invalid_tests_with_their_place() {
    check("test-unknown-field", "test -f shop.yaml -", "- request: GET http://a.shop.test/\n  expects: {}\n");
    check("test-nothing-expected", "test -f shop.yaml -", "[{request: GET http://a.shop.test/, expect: {}}]");
    check(
        "test-invalid-request",
        "test -f shop.yaml -",
        "[{request: http://a.shop.test/, expect: {status: 404}}]",
    );
}
