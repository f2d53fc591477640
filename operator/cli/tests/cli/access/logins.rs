//! Logins on a whole Gateway in `lint`, `diff`, `route` and `policy`. The cases are in `logins.yaml`.

use std::collections::BTreeMap;
use std::fs;

use postern_support::folder::Folder;
use postern_support::run::changed;
use serde::Deserialize;

use super::cluster::serving;
use super::{json, seen};

type Edits = Vec<(String, String)>;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Case {
    /// The fields of the fixture's policy.
    policy: String,
    /// Replacements in the fixture with that policy.
    edits: Edits,
    /// Further replacements, which the old version of a `diff` lacks.
    change: Edits,
    has: Vec<String>,
    lacks: Vec<String>,
}

impl Case {
    fn manifests(&self, change: &[(String, String)]) -> String {
        let edits = self.edits.iter().chain(change).map(|(old, new)| (old.as_str(), new.as_str()));
        changed("logins.yaml", &Vec::from_iter([("csrf: {}", self.policy.as_str())].into_iter().chain(edits)))
    }
}

/// Returns the cases by their command line.
fn cases() -> BTreeMap<String, Vec<Case>> {
    let text = fs::read_to_string("tests/cli/access/logins.yaml").expect("the file exists");
    serde_saphyr::from_str(&text).expect("valid cases")
}

#[test]
fn commands_say_what_each_case_expects() {
    let (folder, mut failures) = (Folder::with_shop("logins"), Vec::new());
    for (line, cases) in cases() {
        for case in cases {
            folder.write("shop.yaml", case.manifests(&[]));
            let seen = seen(
                &line.replace("OLD", &folder.file().display().to_string()),
                &case.manifests(&case.change),
            );
            let shows = |text: &String| seen.contains(text);
            if !case.has.iter().all(shows) || case.lacks.iter().any(shows) || seen.contains("error") {
                failures.push(format!("{case:?}\n{seen}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn cluster_has_the_same_policies_without_a_look_at_secrets() {
    for case in &cases()["policy -f -"] {
        let manifests = case.manifests(&[]);
        let (_cluster, options) = serving("logins", &manifests, |path| !path.contains("secrets"));
        assert_eq!(json(&format!("policy {options}"), ""), json("policy -f -", &manifests));
    }
}
