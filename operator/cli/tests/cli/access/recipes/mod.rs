//! Runs every YAML block of the access guides against `postern serve`, beside the routes of `world.yaml`: directly, and behind a
//! proxy that ends TLS. `cases.yaml` says what each recipe has to do.

mod browser;
mod mocks;
mod world;

use std::collections::BTreeMap;
use std::fs;

use serde::Deserialize;
use serde_json::Value;

use self::browser::Browser;
use self::world::{Entry, World};

const FOLDER: &str = "tests/cli/access/recipes";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Cases {
    /// What holds with every recipe.
    always: Vec<Step>,
    /// The cases by page and heading.
    pages: BTreeMap<String, BTreeMap<String, Case>>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Case {
    /// Replacements in the manifests, for what the page's text tells its reader to do.
    edits: Vec<(String, String)>,
    /// A part of each warning that `lint` may print.
    warnings: Vec<String>,
    steps: Vec<Step>,
}

/// A request, with what its transcript has to show.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Step {
    /// The method and the URL. `OPEN` is a navigation that follows redirects.
    send: String,
    headers: Vec<String>,
    body: String,
    /// The claims of a bearer token.
    token: Option<Value>,
    /// Starts a browser without cookies, whose user has these claims at the provider.
    user: Option<Value>,
    only: Option<Entry>,
    status: u16,
    has: Vec<String>,
    lacks: Vec<String>,
}

/// Returns the YAML below each heading of a guide that has some.
fn recipes(page: &str) -> BTreeMap<String, String> {
    let text = fs::read_to_string(format!("../../docs/guides/{page}")).expect("the page exists");
    let (mut recipes, mut heading) = (BTreeMap::<String, String>::new(), "");
    for (index, part) in text.split("```").enumerate() {
        if index % 2 == 0 {
            heading = part.lines().rfind(|line| line.starts_with('#')).unwrap_or(heading);
        } else if let Some(yaml) = part.strip_prefix("yaml\n") {
            recipes.entry(heading.trim_start_matches(['#', ' ']).into()).or_default().extend(["---\n", yaml]);
        }
    }
    recipes
}

fn check(page: &str) {
    let text = fs::read_to_string(format!("{FOLDER}/cases.yaml")).expect("the file exists");
    let Cases { always, pages } = serde_saphyr::from_str(&text).expect("valid cases");
    let recipes = recipes(page);
    assert_eq!(
        Vec::from_iter(recipes.keys()),
        Vec::from_iter(pages[page].keys()),
        "each recipe needs a case"
    );
    for (heading, case) in &pages[page] {
        for entry in [Entry::Direct, Entry::Proxy] {
            let world = World::start(page, &recipes[heading], case, entry);
            let mut browser = Browser::new(&world, Value::Null);
            for step in
                always.iter().chain(&case.steps).filter(|step| step.only.is_none_or(|only| only == entry))
            {
                if let Some(claims) = &step.user {
                    browser = Browser::new(&world, claims.clone());
                }
                let (status, transcript) = browser.take(step);
                let shows = |text: &String| transcript.contains(text);
                let is_right =
                    status == step.status && step.has.iter().all(shows) && !step.lacks.iter().any(shows);
                assert!(is_right, "{heading}, {entry:?}: {step:?}\n{transcript}");
            }
        }
    }
}

#[test]
fn of_access_control() {
    check("access.md");
}

#[test]
fn of_logins() {
    check("login.md");
}

#[test]
fn of_external_authorization() {
    check("external-auth.md");
}

#[test]
fn of_the_firewall() {
    check("firewall.md");
}
