//! The namespaces and variables of Kustomize, Flux and Argo CD.

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;

use super::{GATEWAY, ROUTE, SERVICE, app, expect};

fn kustomization(settings: &str) -> String {
    format!("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n{settings}\n")
}

fn flux(name: &str, spec: &str) -> String {
    format!(
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: {name}}}\nspec:\n{spec}\n"
    )
}

/// Returns a repository with a Gateway for the namespace `edge` in `apps/edge`, and a route to it in `apps/shop`.
fn repository(name: &str) -> Folder {
    let route = ROUTE.replace("{name: web}", "{name: web, namespace: edge}");
    let files = [
        ("apps/edge/gateway.yaml", GATEWAY),
        ("apps/shop/route.yaml", &route),
        ("apps/shop/service.yaml", SERVICE),
    ];
    Folder::with(&format!("repository-{name}"), &files)
}

#[test]
fn the_outermost_kustomization_gives_the_namespace_and_patches_are_no_objects() {
    let folder = repository("kustomize");
    folder.write("apps/edge/kustomization.yaml", "namespace: edge\nresources: [gateway.yaml]\n");
    folder.write(
        "apps/shop/kustomization.yaml",
        kustomization("namespace: base\nresources: [route.yaml, service.yaml]"),
    );
    folder.write("apps/shop/unlisted.yaml", ROUTE.replace("app", "unlisted"));
    for overlay in ["dev", "prod"] {
        let settings = format!(
            "namespace: {overlay}\nresources: [../apps/shop, ../{overlay}]\npatches: [{{path: patch.yaml}}]"
        );
        folder.write(&format!("{overlay}/kustomization.yaml"), kustomization(&settings));
        folder.write(&format!("{overlay}/patch.yaml"), GATEWAY.replace("  gatewayClassName: other\n", ""));
    }
    let parts = [
        "dev/app:80",
        "prod/app:80",
        "2 Kustomize patches (2 with",
        "1 file that no kustomization lists (1 with",
    ];
    let seen = expect(&folder, "table -f .", 0, &parts);
    assert!(!seen.contains("base/") && !seen.contains("unlisted"), "{seen}");
    assert!(
        !expect(&folder, "table -f . --root prod --root apps/edge", 0, &["prod/app:80"]).contains("dev/")
    );
    expect(&folder, "table -f . --root staging", 2, &["--root `staging` is not a folder"]);
    folder.write("apps/shop/unlisted.yaml", ROUTE.replace("app.test", "App"));
    expect(&folder, "table -f .", 1, &["unlisted.yaml:7"]);
    folder.write("apps/edge/kustomization.yaml", "namespace: [edge\n");
    expect(&folder, "table -f .", 1, &["error: ./apps/edge/kustomization.yaml"]);
}

#[test]
fn flux_gives_each_cluster_its_namespaces_and_variables() {
    let folder = repository("flux");
    let route =
        ROUTE.replace("{name: web}", "{name: web, namespace: edge}").replace("app.test", "${APP}.${DOMAIN}");
    folder.write("apps/shop/route.yaml", route);
    folder.write("apps/kustomization.yaml", kustomization("resources: [edge.yaml, shop.yaml]"));
    folder.write("apps/edge.yaml", flux("edge", "  path: ./apps/edge\n  targetNamespace: edge"));
    folder.write(
        "apps/shop.yaml",
        flux("shop", "  path: apps/shop\n  targetNamespace: shop\n  postBuild: {substitute: {APP: www}}"),
    );
    folder.write("apps/disabled.yaml", flux("disabled", "  path: apps/shop\n  targetNamespace: disabled"));
    let patch = "  path: ./apps\n  patches:\n  - target: {kind: Kustomization}\n    patch: |\n      kind: Kustomization\n      \
                 spec: {postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}}";
    for cluster in ["dev", "prod"] {
        let settings = format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: settings}}\ndata: {{DOMAIN: {cluster}.test}}\n"
        );
        folder.write(&format!("clusters/{cluster}/settings.yaml"), settings);
        folder.write(&format!("clusters/{cluster}/apps.yaml"), flux("apps", patch));
    }
    for cluster in ["dev", "prod"] {
        let line = format!("table -f . --root clusters/{cluster}");
        expect(&folder, &line, 0, &[&format!("www.{cluster}.test"), "shop/app:80"]);
    }
    expect(&folder, "table -f . --root clusters/dev --var APP=own", 0, &["own.dev.test"]);
    assert!(!expect(&folder, "table -f .", 0, &["shop/app:80", "replaces the one"]).contains("disabled"));
}

#[test]
fn argo_gives_the_namespace_of_objects_that_name_none() {
    let folder = repository("argo");
    let set = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: all}\nspec:\n  \
               generators: [{git: {directories: [{path: apps/*}, {path: apps/edge, exclude: true}]}}]\n  template:\n    \
               spec: {source: {path: '{{ .path.path }}'}, destination: {namespace: 'team-{{index .path.segments 1}}'}}\n";
    let one = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: edge}\n\
               spec: {source: {path: apps/edge}, destination: {namespace: edge}}\n";
    folder.write("argo.yaml", format!("{set}---\n{one}"));
    assert!(!expect(&folder, "status -f .", 0, &["team-shop/app  edge/web"]).contains("team-edge"));
}

#[test]
fn a_folder_that_works_as_written_keeps_its_namespaces_and_serve_always_does() {
    let tests = "- request: GET http://app.test/\n  expect: {route: default/app}\n";
    let settings = kustomization("namespace: shop\nresources: [app.yaml]");
    let folder = app("written", &[("kustomization.yaml", &settings), ("tests.yaml", tests)]);
    expect(&folder, "test -f . tests.yaml", 0, &["read as they are written"]);
    expect(&folder, "table -f . --root .", 0, &["shop/app:80"]);
    folder.write("values.yaml", "replicas: 2\n");
    expect(&folder, "table -f .", 0, &["shop/app:80"]);
    // Both versions are read in the same way, although only one has the other file.
    let before = app("written-before", &[("kustomization.yaml", &settings)]);
    expect(&folder, &format!("diff {} .", before.0.display()), 0, &["no request changes"]);
    let mut server = Server::start_in(&folder.0, ["-f", ".", "--dev", "--bind", "80=127.0.0.1:0"]);
    assert_eq!(get(server.listener("default/web"), "app.test", "/", &[]).status, 200);
    expect(&folder, "serve -f . --root .", 2, &["-k DIR"]);
}

#[test]
fn kustomizations_that_nest_too_deep_are_refused() {
    let folder = app("deep", &[]);
    for level in 0..70 {
        folder.write(&format!("{level}/kustomization.yaml"), format!("resources: [../{}]\n", level + 1));
    }
    expect(&folder, "table -f .", 3, &["more manifests than can be read"]);
    // Nothing but objects: the folder works without its kustomizations.
    for level in 0..70 {
        let settings = kustomization(&format!("resources: [../{}]", level + 1));
        folder.write(&format!("{level}/kustomization.yaml"), settings);
    }
    expect(&folder, "table -f .", 0, &["read as they are written", "app.test"]);
}

#[test]
fn argo_reads_namespaces_from_parameter_files_and_enters_subfolders_only_on_request() {
    let folder = repository("argo-files");
    let set = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: all}\nspec:\n  generators:\n  \
               - git:\n      files:\n      - path: apps/*/config.json\n  template:\n    spec:\n      source: {path: '{{ .path.path }}'}\n      destination:\n        \
               namespace: '{{ .namespace }}'\n";
    let top = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: top}\n\
               spec: {source: {path: apps}, destination: {namespace: argocd}}\n";
    folder.write("argo.yaml", format!("{set}---\n{top}"));
    folder.write("apps/edge/config.json", "{\"namespace\": \"edge\"}");
    folder.write("apps/shop/config.json", "{\"namespace\": \"store\"}");
    assert!(!expect(&folder, "table -f .", 0, &["store/app:80"]).contains("argocd"));
    folder.write(
        "argo.yaml",
        format!("{set}---\n{}", top.replace("apps}", "apps, directory: {recurse: true}}")),
    );
    expect(&folder, "table -f .", 0, &["argocd/app:80"]);
}

#[test]
fn routes_of_different_clusters_do_not_conflict() {
    let (other, same) =
        (ROUTE.replace("{name: app}", "{name: other}"), ROUTE.replace("{name: app}", "{name: same}"));
    let files = [
        ("dev/gateway.yaml", GATEWAY),
        ("dev/route.yaml", ROUTE),
        ("prod/gateway.yaml", GATEWAY),
        ("prod/shop/route.yaml", &other),
        ("service.yaml", SERVICE),
    ];
    let folder = Folder::with("repository-clusters", &files);
    expect(&folder, "lint -f .", 0, &["nothing found", "replaces the one"]);
    folder.write("dev/same.yaml", same);
    expect(&folder, "lint -f .", 1, &["HTTPRoute default/same: spec.rules[0]: no request reaches it"]);
}

#[test]
fn a_base_can_leave_the_name_of_its_namespace_to_overlays() {
    let folder =
        app("base", &[("base/namespace.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: _}\n")]);
    expect(&folder, "lint -f .", 1, &["metadata.name"]);
    folder.write("base/kustomization.yaml", kustomization("resources: [namespace.yaml]"));
    expect(&folder, "lint -f .", 0, &["1 Namespace for an overlay to rename"]);
}

#[test]
fn nothing_is_proven_about_a_folder_that_serve_reads_differently() {
    let placed = |object: &str| object.replace("metadata: {", "metadata: {namespace: shop, ");
    let policy = "apiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {name: office}\n\
                  spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}], addresses: {allow: [10.0.0.1]}}";
    let folder = Folder::with(
        "repository-unlike-serve",
        &[
            ("app.yaml", &placed(&[GATEWAY, ROUTE, SERVICE].join("---\n"))),
            ("kustomization.yaml", "namespace: shop\nresources: [app.yaml, policy.yaml]"),
            ("tests.yaml", "- {every: {host: app.test}, expect: {protection: restricted}}"),
        ],
    );
    for (policy, differs) in [(placed(policy), false), (policy.into(), true)] {
        folder.write("policy.yaml", policy);
        for (line, code) in [("test -f . tests.yaml", differs.into()), ("lint -f .", 0)] {
            let seen = expect(&folder, line, code, &[]);
            assert_eq!(seen.contains("would read AccessPolicy shop/office"), differs, "{seen}");
        }
        expect(&folder, "test -f . --root . tests.yaml", 0, &[]);
    }
}
