//! For each field of a kustomization, a verdict without `--render` is that on the output of the real Kustomize, or undecided.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use postern_dataplane_support::grammar::items;
use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, words};
use serde_json::{Value, json};

use crate::render::PATH;

const COMMANDS: [&str; 6] = [
    "diff OLD NEW",
    "lint -f NEW",
    "lint -f NEW --open",
    "replay access.log -f NEW --against OLD",
    "test -f NEW proof.yaml",
    "test -f NEW request.yaml",
];

const FILES: [(&str, &str); 4] = [
    ("proof.yaml", "- {every: {backend: shop/app}, exceptClients: [10.0.0.1], expect: {protection: login}}"),
    (
        "request.yaml",
        "- {request: 'GET https://app.test/', client: 192.0.2.1, expect: {verdict: credentialsRequired}}",
    ),
    ("access.log", "10.0.0.1 - ada [02/Jan/2026:10:00:00 +0000] \"GET / HTTP/1.1\" 200 2 \"-\" \"curl\"\n"),
    // Older releases of Kustomize refuse Helm 4.
    ("helm3", "#!/bin/sh\n[ $1 = version ] && echo v3.19.0 || exec helm \"$@\"\n"),
];

/// Writes a version of the repository into the folder `name`, and its build into `name.yaml`.
fn build(folder: &Folder, name: &str, common: &Value, case: &Value) {
    let _ = fs::remove_dir_all(folder.0.join(name));
    let mut settings = case.as_object().expect("settings").clone();
    for (place, files) in [("", common), ("prod/", &settings.remove("files").unwrap_or_default())] {
        for (file, text) in files.as_object().into_iter().flatten() {
            folder.write(&format!("{name}/{place}{file}"), text.as_str().expect("text"));
        }
    }
    settings.entry("resources").or_insert(json!(["../base"]));
    settings.entry("apiVersion").or_insert(json!("kustomize.config.k8s.io/v1beta1"));
    settings.entry("kind").or_insert(json!("Kustomization"));
    folder.write(&format!("{name}/prod/kustomization.yaml"), json!(settings).to_string());
    let mut command = Command::new("kubectl");
    command.current_dir(&folder.0).env("PATH", &*PATH);
    command.args(["kustomize", name, "--enable-helm", "--helm-command"]).arg(folder.0.join("helm3"));
    let built = finish(command, "");
    assert!(built.status.success(), "{case}: {}", String::from_utf8_lossy(&built.stderr));
    folder.write(&format!("{name}.yaml"), built.stdout);
}

/// Returns the exit code, or `None` if the command fails and says that its input leaves it undecided.
fn verdict(folder: &Folder, line: &str, [old, new]: [&str; 2]) -> Option<i32> {
    let mut command = postern();
    command.current_dir(&folder.0).args(words(&line.replace("OLD", old).replace("NEW", new)));
    command.args(["--assume", "secret/shop/tls"]);
    let output = finish(command, "");
    let (code, text) = (output.status.code().expect("it exits"), String::from_utf8_lossy(&output.stdout));
    let is_undecided = text.lines().any(|line| line.contains("undecided: ") && line.contains(" --r"));
    (code == 0 || !is_undecided).then_some(code)
}

#[test]
fn verdicts_are_those_of_the_build_or_undecided() {
    let file: Value = serde_saphyr::from_str(include_str!("kustomizations.yaml")).expect("valid YAML");
    let cases = || {
        ["harmless", "harmful"]
            .into_iter()
            .flat_map(|list| items(&file[list]).iter().map(move |case| (list, case)))
    };
    for field in items(&file["fields"]).iter().filter_map(Value::as_str) {
        assert!(cases().any(|(_, case)| case.get(field).is_some()), "`{field}` has no case");
    }
    let folder = Folder::with("kustomizations", &FILES);
    fs::set_permissions(folder.0.join("helm3"), Permissions::from_mode(0o700)).expect("it exists");
    build(&folder, "old", &file["files"], &json!({}));
    let mut wrong = Vec::new();
    for (list, case) in cases() {
        build(&folder, "new", &file["files"], case);
        let real = COMMANDS.map(|line| verdict(&folder, line, ["old.yaml", "new.yaml"]));
        if real.iter().all(|code| *code == Some(0)) != (list == "harmless") {
            wrong.push(format!("{case} is not {list}: {real:?}"));
        }
        for (line, real) in COMMANDS.into_iter().zip(real) {
            let own = verdict(&folder, line, ["old", "new"]);
            if own != real && (own.is_some() || list == "harmless") {
                wrong.push(format!("{case}: `{line}` gives {own:?}, and {real:?} for the build"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
