//! Entries with `every` in `postern test`, and shadowed routes in `postern status`.

mod generated;

use std::process::Output;

use postern_dataplane_support::grammar::items;
use postern_support::folder::Folder;
use postern_support::transcript::run;
use serde_json::{Value, json};

/// Returns a folder with the manifests of objects that are written as `{kind, name, namespace, created, spec}`, and with their Services.
fn folder(name: &str, objects: &[Value]) -> Folder {
    let services = [("shop", "admin"), ("shop", "web"), ("pay", "cards")].map(|(namespace, name)| {
        json!({ "kind": "Service", "name": name, "namespace": namespace, "spec": { "ports": [{ "port": 80 }] } })
    });
    let from = json!([{ "group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "shop" }]);
    let spec = json!({ "from": from, "to": [{ "group": "", "kind": "Service" }] });
    let grant = json!({ "kind": "ReferenceGrant", "name": "shop", "namespace": "pay", "spec": spec });
    let mut text =
        "{apiVersion: v1, kind: Secret, metadata: {name: keys, namespace: shop}, stringData: {ada: KEY}}"
            .replace("KEY", KEY);
    for object in objects.iter().chain(&services).chain([&grant]).filter(|object| object["spec"].is_object())
    {
        let version = match object["kind"].as_str().expect("a kind") {
            "Service" => "v1",
            "InferencePool" => "inference.networking.k8s.io/v1",
            "Ingress" => "networking.k8s.io/v1",
            kind if kind.ends_with("Policy") || kind == "HTTPFilter" => "postern.dev/v1alpha1",
            _ => "gateway.networking.k8s.io/v1",
        };
        let namespace = object["namespace"].as_str().unwrap_or("shop");
        let metadata =
            json!({ "name": object["name"], "namespace": namespace, "creationTimestamp": object["created"] });
        let manifest = json!({ "apiVersion": version, "kind": object["kind"], "metadata": metadata, "spec": object["spec"] });
        text += &format!("\n---\n{manifest}");
    }
    Folder::with(&format!("every-{name}"), &[("all.yaml", &text)])
}

const KEY: &str = "a-key-for-tests-with-32-bytes-or-more";

/// Reads a file of this folder.
fn yaml(name: &str) -> Value {
    let text = std::fs::read_to_string(format!("tests/cli/every/{name}")).expect(name);
    serde_saphyr::from_str(&text).expect(name)
}

fn postern(line: &str, folder: &Folder, input: &str) -> Output {
    run(&format!("{line} -f '{}'", folder.0.display()), input)
}

fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stdout[..], &output.stderr].concat()).into()
}

#[test]
fn cases_print_what_they_should() {
    let file = yaml("cases.yaml");
    let mut wrong = Vec::new();
    for (index, case) in items(&file["cases"]).iter().enumerate() {
        let mut objects = items(&case["objects"]).to_vec();
        for usual in items(&file["objects"]) {
            if !objects.iter().any(|own| own["kind"] == usual["kind"] && own["name"] == usual["name"]) {
                objects.push(usual.clone());
            }
        }
        let folder = folder(&format!("case-{index}"), &objects);
        for (name, text) in case["files"].as_object().into_iter().flatten() {
            folder.write(name, text.as_str().expect("text"));
        }
        let output = match case.get("test") {
            Some(test) => {
                let tests = json!([test]).to_string();
                // Among the manifests, it has to be skipped.
                folder.write("tests.yaml", &tests);
                postern(&format!("test - {}", case["options"].as_str().unwrap_or_default()), &folder, &tests)
            }
            None => postern("status", &folder, ""),
        };
        let text = printed(&output);
        let has = |part: &Value| text.contains(part.as_str().expect("text"));
        let is_right = items(&case["prints"]).iter().all(has) && !items(&case["omits"]).iter().any(has);
        if !is_right || json!(output.status.code()) != case["code"] {
            wrong.push(format!("{}: {}\n{text}", case["name"], output.status));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
