//! Verdicts about what a client can really do, and the commands as a team on a shared Gateway uses them.

mod class_traffic;
mod cluster;
mod messages;

use postern_dataplane_support::grammar::items;
use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, transcript, words};
use serde_json::{Value, json};

/// Returns the manifests of objects that have `name`, `namespace`, `annotations` and `labels` in place of their metadata. Of two
/// with the same kind and name, the last one counts.
fn manifests<'o>(objects: impl IntoIterator<Item = &'o Value>) -> String {
    let mut all = Vec::<Value>::new();
    for mut object in objects.into_iter().cloned() {
        let mut take = |field: &str| object.as_object_mut().expect("an object").remove(field);
        let mut metadata =
            json!({ "name": take("name"), "namespace": take("namespace").unwrap_or("shop".into()) });
        for field in ["annotations", "labels"] {
            if let Some(entries) = take(field) {
                metadata[field] = entries;
            }
        }
        object["apiVersion"] = match object["kind"].as_str().expect("a kind") {
            "ConfigMap" | "Namespace" | "Secret" | "Service" => "v1",
            "Deployment" => "apps/v1",
            "Ingress" => "networking.k8s.io/v1",
            kind if kind.ends_with("Policy") || ["HTTPFilter", "PosternParameters"].contains(&kind) => {
                "postern.dev/v1alpha1"
            }
            _ => "gateway.networking.k8s.io/v1",
        }
        .into();
        all.retain(|known| known["kind"] != object["kind"] || known["metadata"]["name"] != metadata["name"]);
        object["metadata"] = metadata;
        // An object without content removes the usual one.
        all.extend((object.as_object().expect("an object").len() > 3).then_some(object));
    }
    Vec::from_iter(all.iter().map(Value::to_string)).join("\n---\n")
}

/// Runs the cases of a file in this folder. Each has `old.yaml` with the usual objects and its own, and `new.yaml` with its `edits`.
fn run_cases(name: &str) {
    let read = |name: &str| -> Value {
        let text = std::fs::read_to_string(format!("tests/cli/teams/{name}.yaml")).expect(name);
        let parts = std::fs::read_to_string("tests/cli/teams/parts.yaml").expect("the parts");
        serde_saphyr::from_str(&(parts + &text)).expect(name)
    };
    let (file, mut wrong) = (read(name), Vec::new());
    for (index, case) in items(&file["cases"]).iter().enumerate() {
        let old = || items(&file["objects"]).iter().chain(items(&case["objects"]));
        let files =
            [("old.yaml", manifests(old())), ("new.yaml", manifests(old().chain(items(&case["edits"]))))];
        let folder = Folder::with(
            &format!("teams-{name}-{index}"),
            &files.each_ref().map(|(name, text)| (*name, &**text)),
        );
        let line = case["run"].as_str().expect("a command line");
        let mut command = postern();
        command.current_dir(&folder.0).args(words(line));
        let input = case["input"].as_str().map_or_else(|| json!([case["input"]]).to_string(), String::from);
        let output = finish(command, &input);
        let text = transcript(line, &output);
        let has = |part: &Value| text.contains(part.as_str().expect("text"));
        let is_right = items(&case["prints"]).iter().all(has) && !items(&case["omits"]).iter().any(has);
        if !is_right || json!(output.status.code()) != case["code"] {
            wrong.push(format!("{}:\n{text}", case["name"]));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn proofs_judge_what_a_client_can_do() {
    run_cases("proofs");
}

#[test]
fn diff_finds_other_classes_pods_and_ways_in() {
    run_cases("changes");
}

#[test]
fn replay_decides_requests_behind_checks() {
    run_cases("replays");
}

#[test]
fn commands_explain_the_routes_of_a_team() {
    run_cases("explanations");
}

#[test]
fn commands_know_the_policies_of_a_class() {
    run_cases("classes");
}
