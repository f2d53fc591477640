//! The sources of Flux and Argo CD are compared with the remotes and the branches of a checkout. Needs git.

use std::process::Command;

use postern_support::folder::Folder;

use crate::render::expect;

const APP: &str = "\
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web}, spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: app}, spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{port: 80}]}}
";
const OWN: &str = "https://git.test/team/own.git";
const PROOF: &str = "test -f . proof.yaml";

fn git(folder: &Folder, script: &str) {
    let script =
        format!("git() {{ command git -c user.name=test -c user.email=test@example.com \"$@\"; }}; {script}");
    let mut shell = Command::new("sh");
    let output =
        shell.args(["-ec", &script]).env("GIT_CONFIG_GLOBAL", "/dev/null").current_dir(&folder.0).output();
    assert!(output.as_ref().is_ok_and(|output| output.status.success()), "{output:?}");
}

fn checkout(name: &str) -> Folder {
    let files = [("k8s/app.yaml", APP), ("proof.yaml", "- {every: {}, expect: {namespace: default}}")];
    let folder = Folder::with(&format!("sources-{name}"), &files);
    git(&folder, "git init -qb main; git add .; git commit -qm first; git branch live; git tag v1");
    folder
}

fn argo(url: &str, revision: &str, path: &str) -> String {
    let source = format!("{{repoURL: '{url}', targetRevision: {revision}, path: {path}}}");
    format!(
        "{{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {{name: all}}, spec: {{destination: {{}}, source: {source}}}}}"
    )
}

fn flux(url: &str, revision: &str, path: &str) -> String {
    let field = if revision == "v1" { "tag" } else { "branch" };
    format!(
        "{{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {{name: all}}, \
         spec: {{path: {path}, sourceRef: {{kind: GitRepository, name: own}}}}}}\n---\n\
         {{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {{name: own}}, \
         spec: {{url: '{url}', ref: {{{field}: {revision}}}}}}}"
    )
}

#[test]
fn a_proof_needs_the_source_to_be_a_branch_of_a_remote() {
    const OTHER: &str = "https://token@git.test/team/other";
    for deployer in [argo, flux] {
        let folder = checkout("remotes");
        folder.write("deploy/all.yaml", deployer(OTHER, "v1", "k8s"));
        expect(&folder, PROOF, 0, &[]);
        git(&folder, &format!("git remote add origin {OWN}"));
        for (url, revision, path, code, part) in [
            (OWN, "main", "k8s", 0, "passed"),
            ("git@git.test:Team/own", "live", "k8s", 0, "passed"),
            ("ssh://git@git.test:22/team/own/", "master", "./", 0, "passed"),
            (OWN, "v1", "k8s", 1, "no known branch"),
            (OTHER, "main", "./", 1, "no remote of the input"),
            (OTHER, "main", "k8s", 1, "no remote of the input"),
        ] {
            folder.write("deploy/all.yaml", deployer(url, revision, path));
            assert!(!expect(&folder, PROOF, code, &[part]).contains("token"));
        }
        expect(&folder, &format!("{PROOF} --exclude {OTHER}"), 0, &[]);
        expect(&folder, "diff . .", 0, &[]);
        folder.write("deploy/all.yaml", deployer(OWN, "main", "./"));
        expect(&folder, &format!("{PROOF} --root deploy --root k8s"), 1, &["add `--root .`"]);
        expect(&folder, &format!("{PROOF} --root ."), 0, &[]);
    }
}

#[test]
fn only_the_source_of_the_bootstrap_may_be_missing() {
    let folder = checkout("missing");
    git(&folder, &format!("git remote add origin {OWN}"));
    let both = flux(OWN, "main", "k8s");
    let (alone, _) = both.split_once("---").expect("two objects");
    for (name, code) in [("own", 1), ("flux-system", 0)] {
        folder.write("deploy/all.yaml", alone.replace("own", name));
        expect(&folder, PROOF, code, &[]);
    }
}

#[test]
fn a_revision_is_rendered_and_searched_as_it_was() {
    let folder = checkout("render");
    let patch = |host: &str| {
        format!(
            "resources: [../k8s]\npatches: [{{target: {{kind: HTTPRoute}}, patch: '- {{op: add, path: /spec/hostnames, value: [{host}]}}'}}]"
        )
    };
    folder.write("k8s/kustomization.yaml", "resources: [app.yaml]");
    folder.write("live/kustomization.yaml", patch("one.test"));
    folder.write("chart/Chart.yaml", "{apiVersion: v2, name: app, version: 1.0.0}");
    folder.write("chart/templates/_host.tpl", "{{ define \"host\" }}old.test{{ end }}");
    let route = APP
        .split("---\n")
        .nth(1)
        .expect("a route")
        .replace("name: app}, spec: {", "name: chart}, spec: {hostnames: [ {{ include \"host\" . }} ], ");
    folder.write("chart/templates/route.yaml", route);
    folder.write("deploy/all.yaml", [flux(OWN, "main", "live"), argo(OWN, "main", "chart")].join("\n---\n"));
    git(&folder, "git add .; git commit -qm second");
    expect(&folder, "diff HEAD:. . --render", 0, &["no request changes"]);
    folder.write("live/kustomization.yaml", patch("two.test"));
    expect(&folder, "diff HEAD:live live --render", 1, &["one.test", "two.test"]);
    git(&folder, "git commit -qam third");
    folder.write("chart/templates/_host.tpl", "{{ define \"host\" }}new.test{{ end }}");
    expect(&folder, "diff HEAD:. . --render", 1, &["old.test", "new.test"]);
    folder.write(".sourceignore", "app.yaml");
    git(&folder, "git add .; git commit -qm fourth; rm .sourceignore; test -z \"$(git diff --cached)\"");
    expect(&folder, "diff HEAD:. . --render", 3, &["a `.sourceignore` may leave out `k8s/app.yaml`"]);
}

#[test]
fn only_a_link_that_may_hide_manifests_keeps_a_revision_from_being_read() {
    for (target, link, code) in
        [("README.md", "NOTES.md", 0), ("k8s", "more", 3), ("README.md", "more.yaml", 3)]
    {
        let folder = checkout("links");
        folder.write("README.md", "notes");
        git(&folder, &format!("ln -s {target} {link}; git add .; git commit -qm link"));
        let seen = expect(&folder, "diff HEAD:. .", code, &[]);
        assert_eq!(seen.contains("is a link or a submodule"), code == 3, "{seen}");
    }
}
