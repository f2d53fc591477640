//! Every field of the published schemas of Flux and Argo CD is applied, is harmless for a stated reason, or is undecided.
//!
//! `ALL_FIELDS=1` also tries all fields of the parts that a schema repeats, which takes many minutes.

use postern_dataplane_support::grammar::items;
use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, words};
use serde_json::{Value, json};

use crate::render::PATH;

/// Without `ALL_FIELDS`, one in so many fields of a repeated part is tried.
const SAMPLE: usize = 97;

fn claims() -> Value {
    serde_saphyr::from_str(include_str!("fields.yaml")).expect("valid YAML")
}

/// Returns the paths and types of the fields below a path of the list, each without that path.
fn fields(below: &str, step: usize) -> Vec<(String, &'static str)> {
    let mut all = Vec::new();
    for line in include_str!("fields.txt").lines().skip(1).filter_map(|line| line.strip_prefix(below)) {
        match Vec::from_iter(line.split(' '))[..] {
            [path, "=", same] => {
                let repeated = fields(&format!("{same}."), 1).into_iter().step_by(step);
                all.extend(repeated.map(|(rest, kind)| (format!("{path}.{rest}"), kind)));
            }
            [path, kind] => all.push((path.into(), kind)),
            _ => panic!("invalid line: {line}"),
        }
    }
    all
}

/// Returns the kind and the name by which the claims and the messages know a field.
fn name_of<'k>(kind: &'k str, path: &str) -> (&'k str, String) {
    let name = path.replace("[]", "").replace("generators.matrix.generators.", "generators.");
    let (kind, name) = name
        .strip_prefix("spec.template.")
        .filter(|it| it.starts_with("spec."))
        .map_or((kind, &*name), |it| ("Application", it));
    (kind, name.replace("spec.sources.", "spec.source."))
}

fn is_within(name: &str, outer: &str) -> bool {
    name == outer || name.starts_with(&format!("{outer}."))
}

/// Sets a field, in the first item of each list on the way.
fn set(object: &mut Value, path: &str, value: Value) {
    let mut place = object;
    for key in path.split('.') {
        if key == "sources[]"
            && let Some(source) = place.as_object_mut().and_then(|spec| spec.remove("source"))
        {
            place["sources"] = json!([source]);
        }
        place = &mut place[key.trim_end_matches("[]")];
        if key.ends_with("[]") {
            if place.is_null() {
                *place = json!([null]);
            }
            place = &mut place[0];
        }
    }
    *place = value;
}

fn merge(into: &mut Value, other: &Value) {
    match other.as_object().filter(|_| into.is_object()) {
        Some(fields) => fields.iter().for_each(|(name, field)| merge(&mut into[name], field)),
        None => *into = other.clone(),
    }
}

fn versions(name: &str, claims: &Value) -> Folder {
    let folder = Folder::with(name, &[]);
    for (file, text) in claims["files"].as_object().expect("files") {
        for version in ["old", "new"] {
            folder.write(&format!("{version}/{file}"), text.as_str().expect("text"));
        }
    }
    folder
}

fn object(claims: &Value, kind: &str) -> Value {
    let mut object = claims["objects"][kind].clone();
    merge(&mut object, &json!({ "kind": kind, "metadata": { "name": "all" } }));
    object
}

/// Returns the exit code and the standard output of `diff` for two versions of an object.
fn diff(folder: &Folder, [old, new]: [&Value; 2], options: &str) -> (i32, String) {
    folder.write("old/deploy/all.yaml", format!("{old:#}"));
    folder.write("new/deploy/all.yaml", format!("{new:#}"));
    let mut command = postern();
    command
        .current_dir(&folder.0)
        .env("PATH", &*PATH)
        .args(words(&format!("diff old new --root deploy --root edge {options}")));
    let output = finish(command, "");
    (output.status.code().expect("it exits"), String::from_utf8_lossy(&output.stdout).into())
}

#[test]
fn a_field_that_is_not_applied_is_harmless_or_named_as_undecided() {
    let (claims, mut wrong, mut counts) = (claims(), Vec::new(), [0; 3]);
    let folder = versions("schemas", &claims);
    let step = if std::env::var_os("ALL_FIELDS").is_some() { 1 } else { SAMPLE };
    for kind in claims["objects"].as_object().expect("kinds").keys() {
        let old = object(&claims, kind);
        for (path, value_type) in fields(&format!("{kind}."), step) {
            let (owner, name) = name_of(kind, &path);
            let lists = |list: &Value| {
                items(list)
                    .iter()
                    .any(|it| is_within(&name, &format!("spec.{}", it.as_str().expect("a name"))))
            };
            if items(&claims["applied"][owner]).iter().any(|case| lists(&case["fields"])) {
                counts[0] += 1;
                continue;
            }
            let mut new = old.clone();
            let samples =
                json!({ "boolean": true, "integer": 1, "object": { "key": "value" }, "string": "HTTPRoute" });
            set(&mut new, &path, samples.get(value_type).expect("a known type").clone());
            let (code, text) = diff(&folder, [&old, &new], "");
            let is_harmless = claims["harmless"][owner].as_object().expect("reasons").values().any(lists);
            let is_named = text
                .split('`')
                .any(|field| field != "spec" && is_within(&name, field) || is_within(field, &name))
                || name.contains(".template.") && text.contains("`spec.generators.template`");
            counts[if is_harmless { 1 } else { 2 }] += 1;
            if (code, is_named) != if is_harmless { (0, false) } else { (3, true) } {
                wrong.push(format!("{kind} {path}: exit code {code}: {text}"));
            }
        }
    }
    assert!(wrong.is_empty() && counts.iter().all(|count| *count > 100), "{counts:?}\n{}", wrong.join("\n"));
}

#[test]
fn an_applied_field_changes_the_verdict() {
    let (claims, mut wrong) = (claims(), Vec::new());
    let folder = versions("schemas-applied", &claims);
    for (kind, cases) in claims["applied"].as_object().expect("kinds") {
        for case in items(cases) {
            let mut old = object(&claims, kind);
            merge(&mut old["spec"], case.get("both").unwrap_or(&json!({})));
            let mut new = old.clone();
            merge(&mut new["spec"], &case["new"]);
            let (code, text) = diff(&folder, [&old, &new], "--render");
            if i64::from(code) != case["code"].as_i64().unwrap_or(1) || text.contains("no request changes") {
                wrong.push(format!("{kind} {}: exit code {code}: {text}", case["fields"]));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
