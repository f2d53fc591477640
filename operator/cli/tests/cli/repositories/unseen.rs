//! What a repository leaves to Helm, to controllers and to scripts.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use super::{GATEWAY, ROUTE, app, expect};

const RELEASE: &str = "\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: orders}
spec:
  chart: {spec: {chart: app, version: 1.2.3, sourceRef: {kind: HelmRepository, name: charts}}}
  values: {route: {app: {parentRefs: [{name: web}]}}}
";

#[test]
fn lint_reports_a_foreign_guard_whose_target_it_cannot_see() {
    let folder = app("unseen-guard", &[("release.yaml", RELEASE)]);
    let named = "targetRefs: [{kind: HTTPRoute, name: orders}]";
    for (annotations, spec, code, text) in [
        ("", format!("{named}, oidc: {{}}"), 1, "the input lacks HTTPRoute default/orders"),
        (
            "",
            "targetSelectors: [{kind: HTTPRoute, matchLabels: {a: b}}], oidc: {}".into(),
            1,
            "its selectors may match",
        ),
        ("", format!("{named}, timeout: {{}}"), 0, "nothing found"),
        ("postern.dev/ignore-foreign: 'true'", format!("{named}, oidc: {{}}"), 0, "nothing found"),
    ] {
        let head = "apiVersion: gateway.envoyproxy.io/v1alpha1\nkind: SecurityPolicy";
        folder.write(
            "guard.yaml",
            format!("{head}\nmetadata: {{name: login, annotations: {{{annotations}}}}}\nspec: {{{spec}}}\n"),
        );
        expect(&folder, "lint -f .", code, &[text]);
    }
}

#[test]
fn helm_is_told_where_a_chart_is() {
    let folder = app("unseen-helm", &[("release.yaml", RELEASE)]);
    let source = |kind: &str, url: &str| {
        let head =
            format!("apiVersion: source.toolkit.fluxcd.io/v1\nkind: {kind}\nmetadata: {{name: charts}}");
        folder.write("source.yaml", format!("{head}\nspec: {{url: '{url}', ref: {{tag: 4.5.6}}}}\n"));
    };
    let fails = |text: &str| expect(&folder, "table -f . --render", 3, &[text, "app.test"]);
    fails("HelmRepository default/charts is not in the input");
    source("HelmRepository", "https://charts.test");
    fails("helm is not installed");
    folder.write("bin/helm", "#!/bin/sh\necho \"$*\" >&2; exit 1\n");
    fs::set_permissions(folder.0.join("bin/helm"), fs::Permissions::from_mode(0o755)).expect("it is ours");
    fails("--repo=https://charts.test --version=1.2.3 -- orders app");
    expect(&folder, "table -f . --render --chart app=bin", 3, &["--dependency-update -- orders "]);
    let optional = "valuesFiles: [values.yaml, open.yaml], ignoreMissingValuesFiles: true, version";
    folder.write("release.yaml", RELEASE.replace("version", optional));
    fails("the values file `open.yaml` is not in the input");
    folder.write("release.yaml", RELEASE);
    source("HelmRepository", "oci://charts.test/all/");
    fails("--version=1.2.3 -- orders oci://charts.test/all/app");
    source("HelmRepository", "file:///charts");
    fails("is in no HTTP repository or OCI registry");
    source("OCIRepository", "oci://charts.test/one");
    folder.write(
        "release.yaml",
        format!("{RELEASE}  chartRef: {{kind: OCIRepository, name: charts}}\n  targetNamespace: shop\n"),
    );
    fails("--version=4.5.6 -- shop-orders oci://charts.test/one");
    expect(&folder, "status -f .", 0, &[]);
    expect(&folder, "serve -f . --render", 2, &["cannot be served"]);
}

#[test]
fn secrets_can_be_copied_encrypted_or_assumed() {
    let gateway =
        GATEWAY.replace("web", "secure").replace("HTTP,", "HTTPS, tls: {certificateRefs: [{name: tls}]},");
    let folder = app("unseen-secret", &[("secure.yaml", &gateway)]);
    expect(
        &folder,
        "status -f . --assume secret/other/tls",
        1,
        &["Secret `default/tls` is not in the input"],
    );
    expect(&folder, "status -f . --assume secret/default/*", 0, &["1 Secret"]);
    expect(&folder, "status -f . --assume tls", 2, &["use KIND/NAMESPACE/NAME"]);
    let certificate = "apiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: all, namespace: other}\nspec: \
        {secretName: tls, secretTemplate: {annotations: {reflector.v1.k8s.emberstack.com/reflection-auto-enabled: 'true'}}}\n";
    folder.write("tls.yaml", certificate);
    expect(&folder, "status -f .", 0, &["1 Secret"]);
    folder.write("tls.yaml", certificate.replace("true", "false"));
    expect(&folder, "status -f .", 1, &[]);
    folder.write("tls.yaml", "\0GITCRYPT\0cipher");
    expect(&folder, "status -f .", 0, &["ignored 1 file that is encrypted with git-crypt"]);
    expect(&folder, "status -f tls.yaml", 3, &["git-crypt unlock"]);
}

#[test]
fn an_archive_can_be_excluded() {
    let folder = app("unseen-archive", &[("archive/old.yaml", &ROUTE.replace("app", "old"))]);
    expect(&folder, "status -f . --exclude arch", 1, &["default/old"]);
    expect(&folder, "status -f . --exclude archive", 0, &["default/app"]);
}
