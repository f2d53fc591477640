//! Every `tests/golden/NAME.in.yaml` translates to `tests/golden/NAME.out.yaml`. `UPDATE=1` rewrites those.
#![expect(clippy::disallowed_methods, reason = "a test reads its cases from files")]

use std::path::{Path, PathBuf};

use postern_translate::snapshot::{Observed, ObservedGateway};
use postern_translate::translate;
use postern_translate_support::{given, pairs, render};

#[test]
fn inputs_translate_to_outputs() {
    let wrong = inputs().into_iter().filter_map(|input| {
        difference(&input, Path::new(&input.to_string_lossy().replace(".in.yaml", ".out.yaml")))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "these differ:\n{}", wrong.join("\n"));
}

#[test]
fn defaults_that_the_api_server_writes_change_nothing() {
    for input in inputs() {
        let text = std::fs::read_to_string(&input).expect("readable");
        let written = render::yaml(&translate(&given::snapshot_with_defaults(&text)));
        assert_eq!(written, render::yaml(&translate(&given::snapshot(&text))), "{}", input.display());
    }
}

/// The fixture of the command line's tests, too.
#[test]
fn the_shop_translates_to_its_output() {
    let input = Path::new("../cli/tests/fixtures/shop.yaml");
    assert_eq!(difference(input, &folder().join("shop.out.yaml")), None);
}

#[test]
fn secret_holds_as_many_revocation_lists_as_a_config_map() {
    let mut secret =
        serde_json::json!({ "kind": "Secret", "stringData": { "ca.crl": "@crl listed.example" } });
    pairs::fill(&mut secret);
    let list = secret["stringData"]["ca.crl"].as_str().expect("PEM");
    let text = std::fs::read_to_string(folder().join("listener-client-ca-secret.in.yaml")).expect("readable");
    for (bytes, is_served) in [(100_000, true), (1_100_000, false)] {
        let text = text.replace("\"@crl listed.example\"", &format!("{:?}", list.repeat(bytes / list.len())));
        let plans = translate(&given::snapshot(&text)).plans;
        let mut names = plans.values().flat_map(|plan| plan.config.authorities.keys());
        assert_eq!(names.any(|name| name.ends_with("listed/ca.crl")), is_served, "{bytes} bytes");
    }
}

#[test]
fn http3_stays_on_while_parameters_are_invalid() {
    let text = std::fs::read_to_string(folder().join("http3-ports.in.yaml")).expect("readable");
    let key = postern_config::ObjectKey::new("edge", "web");
    let before = translate(&given::snapshot(&text)).plans;
    let workload = before.get(&key).and_then(|plan| plan.workload.as_ref()).expect("it runs");
    let record = postern_translate::recorded(&workload.service_account.metadata);
    let running = ObservedGateway { has_workload: true, record, ..ObservedGateway::default() };
    let mut snapshot = given::snapshot(&text.replace("{http3: {}}", "{http3: {}, maxHeadBytes: 1}"));
    snapshot.observed = Observed::Known([(key.clone(), running)].into_iter().collect());
    let after = translate(&snapshot).plans;
    let plan = after.get(&key).filter(|plan| plan.workload.is_none()).expect("it is left as it is");
    assert_eq!(Vec::from_iter(plan.config.http3_offers().ports()), [443, 444, 446]);
}

fn inputs() -> Vec<PathBuf> {
    let files = std::fs::read_dir(folder()).expect("the folder is there");
    let mut files: Vec<PathBuf> = files.map(|entry| entry.expect("readable").path()).collect();
    files.retain(|path| path.to_string_lossy().ends_with(".in.yaml"));
    files.sort();
    assert!(files.len() > 40, "only {} inputs were found", files.len());
    files
}

fn folder() -> PathBuf {
    PathBuf::from("tests/golden")
}

/// What came out where it is not what `output` holds, which `UPDATE` rewrites.
fn difference(input: &Path, output: &Path) -> Option<String> {
    let text = std::fs::read_to_string(input).expect("readable");
    let actual = render::yaml(&translate(&given::snapshot(&text)));
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(output, actual).expect("writable");
        return None;
    }
    let expected = std::fs::read_to_string(output).unwrap_or_default();
    (expected != actual).then(|| format!("{}\n{actual}", output.display()))
}
