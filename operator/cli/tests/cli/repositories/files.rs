//! What is skipped, decoded or refused.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;

use super::{GATEWAY, ROUTE, SERVICE, app, expect, seen};

const RELEASE: &str = "\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop}
spec: {values: {route: {main: {parentRefs: [{name: web}]}}}}
";

#[test]
fn other_files_of_a_folder_take_one_line() {
    let folder = app(
        "other",
        &[
            ("renovate.json", "{\"extends\": [\"config:base\"]}"),
            ("playbook.yml", "- hosts: all\n- 7\n"),
            ("settings.json", "{\n  // not YAML\n  \"a\": [\n"),
            ("deployment.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}\n"),
            ("release.yaml", RELEASE),
            ("chart/Chart.yaml", "apiVersion: v2\nname: chart\n"),
            ("chart/templates/route.yaml", &ROUTE.replace("app.test", "{{ .Values.host }}")),
        ],
    );
    insta::assert_snapshot!(
        "other-files",
        seen(&folder, "lint -f .") + &seen(&folder, "lint -f . --show-ignored")
    );
    expect(&folder, "lint -f app.yaml -f renovate.json", 1, &["kind: is required"]);
}

#[test]
fn a_malformed_document_that_looks_like_one_of_our_kinds_is_never_skipped() {
    let folder = app("malformed", &[("values.yaml", "replicas: 2\n")]);
    for text in [
        ROUTE.replace("kind: HTTPRoute\n", ""),
        ROUTE.replace("apiVersion: gateway.networking.k8s.io/v1\n", ""),
        ROUTE.replace("apiVersion", "apiversion").replace("kind", "Kind"),
        ROUTE.replace("HTTPRoute", "HTTPRout"),
        ROUTE.replace("k8s.io", "k8s.oi"),
        ROUTE.replace("  rules:", "---\nrules:"),
        ROUTE.replace("app.test", "[app.test"),
        ROUTE.replace("app.test", "{{ .Values.host }}"),
        ROUTE.lines().skip(2).collect::<Vec<_>>().join("\n"),
        "apiVersion: gateway.envoyproxy.io/v1alpha1\nkind: SecurityPolicy\nspec: {basicAuth: [\n".into(),
        "{\n  \"kind\": \"HTTPRoute\",\n  \"spec\": {\n".into(),
    ] {
        folder.write("broken.yaml", &text);
        expect(&folder, "status -f .", 1, &["error: ./broken.yaml:"]);
    }
}

#[test]
fn encodings_that_kubectl_reads_are_read() {
    let folder = app("encodings", &[]);
    let wanted = seen(&folder, "table -f app.yaml");
    let text = format!("\u{feff}# caf\u{e9}\r\n{}", [GATEWAY, ROUTE, SERVICE].join("---\n"));
    for bytes in [
        Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes)),
        Vec::from_iter(text.encode_utf16().flat_map(u16::to_be_bytes)),
        Vec::from_iter(text.chars().skip(1).map(|it| u8::try_from(it).expect("it is Latin-1"))),
        text.replace("---\n", "---\n\u{feff}").into(),
        text.replace("---\n", "\u{feff}---\n").into(),
    ] {
        folder.write("app.yaml", bytes);
        assert_eq!(seen(&folder, "table -f app.yaml"), wanted);
    }
    folder.write("app.yaml", Vec::from_iter(ROUTE.encode_utf16().flat_map(u16::to_le_bytes)));
    expect(&folder, "table -f .", 3, &["or as UTF-16 with a byte order mark"]);
}

#[test]
fn tests_can_lie_beside_the_manifests() {
    let folder =
        app("tests", &[("tests.yaml", "- request: GET http://app.test/\n  expect: {route: default/app}\n")]);
    expect(&folder, "test -f . tests.yaml", 0, &["1 of 1 tests passed"]);
}

#[test]
fn encrypted_secrets_count_for_analysis_and_are_never_served() {
    let policy = "apiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {name: keys}\nspec:\n  \
                  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]\n  \
                  authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}]}}]}\n";
    let cipher = "ENC[AES256_GCM,data:c2VjcmV0,iv:aXY=,tag:dGFn,type:str]";
    let folder = app("sops", &[("policy.yaml", policy)]);
    expect(&folder, "status -f .", 1, &["Secret `default/keys` is not in the input"]);
    for field in ["data", "stringData"] {
        let secret =
            format!("apiVersion: v1\nkind: Secret\nmetadata: {{name: keys}}\n{field}:\n  shop: {cipher}\n");
        folder.write("secret.yaml", secret + "sops: {mac: a}\n");
        expect(&folder, "status -f .", 0, &["assumed that Helm, SOPS or a controller provides 1 Secret"]);
        let mut server = Server::start_in(&folder.0, ["-f", ".", "--dev", "--bind", "80=127.0.0.1:0"]);
        let address = server.listener("default/web");
        server.says("is encrypted with SOPS");
        assert_eq!(get(address, "app.test", "/", &[&format!("x-api-key: {cipher}")]).status, 500);
    }
}

#[test]
fn services_of_charts_and_secrets_of_certificates_are_assumed_in_their_namespace_only() {
    let https =
        GATEWAY.replace("80, protocol: HTTP", "443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}");
    let certificate =
        "apiVersion: cert-manager.io/v1\nkind: Certificate\nmetadata: {name: a}\nspec: {secretName: tls}\n";
    let files = [
        ("gateway.yaml", &*https),
        ("route.yaml", ROUTE),
        ("tls.yaml", certificate),
        ("release.yaml", RELEASE),
    ];
    let folder = Folder::with("repository-assumed", &files);
    expect(
        &folder,
        "status -f . --show-ignored",
        0,
        &["Secret default/tls exists", "Service default/app exists"],
    );
    expect(&folder, "lint -f .", 0, &["nothing found", "some certificates are not checked"]);
    expect(&folder, "diff . .", 0, &["no request changes"]);
    folder.write("release.yaml", RELEASE.replace("{name: shop}", "{name: shop, namespace: other}"));
    expect(&folder, "status -f .", 1, &["Service `default/app` is not in the input"]);
}

#[test]
fn variables_are_substituted_or_named() {
    let route = ROUTE
        .replace("app.test", "${APP:=app}.${DOMAIN}")
        .replace("[{name: app, port: 80}]", "\n    - name: app\n      port: ${PORT}");
    let second = ROUTE.replace("{name: app}", "{name: second}").replace("app.test", "b.${DOMAIN}");
    let files =
        [("gateway.yaml", GATEWAY), ("a.yaml", &route), ("b.yaml", &second), ("service.yaml", SERVICE)];
    let folder = Folder::with("repository-variables", &files);
    let named =
        "the variable `DOMAIN` has no value, so HTTPRoute default/app and 1 other object are left out";
    expect(&folder, "table -f . --var PORT=80", 1, &[named, "--var DOMAIN=VALUE"]);
    folder.write("prod.env", "# production\nexport PORT=80\nDOMAIN=\"file.test\"\n");
    expect(&folder, "table -f . --var-file prod.env", 0, &["app.file.test", "default/app:80"]);
    expect(&folder, "table -f . --var-file prod.env --var DOMAIN=flag.test", 0, &["app.flag.test"]);
    expect(&folder, "table -f . --var DOMAIN", 2, &["use NAME=VALUE"]);
    folder.write("prod.env", "PORT=80\nhunter2\n");
    assert!(!expect(&folder, "table -f . --var-file prod.env", 2, &["line 2"]).contains("hunter2"));
}

#[test]
fn kustomizations_are_built_by_kustomize_or_else_by_kubectl() {
    let folder = app("built", &[("overlay/kustomization.yaml", "")]);
    let install = |name: &str, script: &str| {
        folder.write(name, format!("#!/bin/sh\n{script}\n"));
        fs::set_permissions(folder.0.join(name), fs::Permissions::from_mode(0o755)).expect("it is ours");
    };
    expect(&folder, "table -k overlay", 3, &["neither kustomize nor kubectl is installed"]);
    install("bin/kubectl", "[ \"$*\" = 'kustomize ./overlay' ] && /bin/cat app.yaml");
    expect(&folder, "table -k overlay", 0, &["app.test"]);
    expect(&folder, "diff -k overlay -k overlay", 0, &["no request changes"]);
    expect(&folder, "table -k github.com/shop/app", 3, &["there is no such folder"]);
    install("bin/kustomize", "/bin/cat app.yaml; echo \"no $1 today\" >&2; exit 1");
    expect(&folder, "table -k overlay", 3, &["`kustomize build overlay` failed: no build today"]);
}

#[test]
fn an_ingress_of_an_old_version_or_with_an_unknown_field_is_an_error() {
    let ingress = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: a\n  annotations: {a: b}\n\
                   spec:\n  rules:\n  - host: a.test\n    http:\n      paths:\n      \
                   - {path: /, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}\n";
    let folder = Folder::with("repository-ingress", &[]);
    for (old, new, message) in [
        (
            "annotations",
            "annotation",
            "5:3: Ingress default/a: metadata.annotation: unknown field `annotation`",
        ),
        ("host", "hots", "did you mean `host`?"),
        ("/v1", "/v1beta1", "version networking.k8s.io/v1beta1 of Ingress is not supported"),
        ("networking.k8s.io/v1", "extensions/v1beta1", "use networking.k8s.io/v1"),
    ] {
        folder.write("a.yaml", ingress.replace(old, new));
        let seen = seen(&folder, "from-ingress -f a.yaml");
        assert!(
            seen.contains(message) && !seen.contains("exit code: 0") && !seen.contains("HTTPRoute"),
            "{seen}"
        );
    }
}

#[test]
fn a_placeholder_of_a_plugin_for_secrets_is_a_variable() {
    let folder = app("placeholder", &[("shop.yaml", &ROUTE.replace("app.test", "shop.<path:dns#domain>"))]);
    expect(
        &folder,
        "table -f .",
        1,
        &["`<path:dns#domain>` has no value", "--var '<path:dns#domain>=VALUE'"],
    );
    expect(&folder, "table -f . --var '<path:dns#domain>=example.test'", 0, &["shop.example.test"]);
}

#[test]
fn the_target_of_a_backend_tls_policy_can_be_the_service_of_a_chart() {
    let policy = "apiVersion: gateway.networking.k8s.io/v1\nkind: BackendTLSPolicy\nmetadata: {name: tls}\nspec:\n  \
                  targetRefs: [{group: '', kind: Service, name: shop, sectionName: https}]\n  \
                  validation: {hostname: shop.test, wellKnownCACertificates: System}\n";
    let folder = app("backend-tls", &[("policy.yaml", policy), ("release.yaml", RELEASE)]);
    assert!(!expect(&folder, "status -f .", 0, &["1 Service"]).contains("does not exist"));
    folder.write("route.yaml", ROUTE.replace("app", "shop"));
    assert!(!expect(&folder, "status -f .", 0, &["default/tls"]).contains("does not exist"));
}
