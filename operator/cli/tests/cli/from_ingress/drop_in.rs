//! The commands with `--ingress-drop-in`, on the manifests of an installation.

use std::fs;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::{Server, eventually};
use postern_support::transcript::{run, transcript, words};

const FIXTURE: &str = "installation.yaml";

#[track_caller]
fn assert_says(command: &str, edits: &[(&str, &str)], parts: &[&str]) {
    let line = format!("{command} -f -");
    let text = transcript(&line, &run(&line, &changed(FIXTURE, edits)));
    parts.iter().for_each(|part| assert!(text.contains(part), "`{part}` is not in:\n{text}"));
}

#[test]
fn serve_finds_the_config_map_and_keeps_it_when_the_controller_is_gone() {
    let folder = Folder::with("drop-in", &[("all.yaml", &changed(FIXTURE, &[]))]);
    let line = "-f all.yaml --dev --ingress-drop-in --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0";
    let mut server = Server::start_in(&folder.0, words(line));
    let http = server.listener("default/ingress http");
    let status = |path: &str, client: &str| {
        get(http, "shop.test", path, &[&format!("X-Forwarded-For: {client}")]).status
    };
    assert_eq!([status("/admin", "192.0.2.1"), status("/admin", "198.51.100.1")], [200, 403]);
    assert_eq!([status("/", "198.51.100.1"), status("/", "203.0.113.1")], [200, 403]);

    folder.write(
        "all.new",
        changed(FIXTURE, &[("kind: Deployment", "kind: ReplicaSet"), ("192.0.2.0", "198.51.100.0")]),
    );
    fs::rename(folder.0.join("all.new"), folder.0.join("all.yaml")).expect("renamed");
    eventually("the edit is served", || status("/admin", "198.51.100.1"), |status| *status == 200);
    assert_eq!(status("/", "203.0.113.1"), 403);
}

#[test]
fn status_reports_what_becomes_of_the_config_map() {
    assert_says(
        "status --ingress-drop-in --ingress --ingress-annotations",
        &[],
        &["exit code: 0", "team/admin"],
    );
    let line = "status --ingress-drop-in";
    assert_says(
        line,
        &[("TLSv1.3", "TLSv1 TLSv1.3")],
        &["exit code: 0", "versions before TLS 1.2 are never accepted"],
    );
    assert_says(line, &[("name: settings", "name: setings")], &["exit code: 1", "ConfigMap `edge/settings`"]);
    assert_says(line, &[("\ndata:", "\ndta:")], &["exit code: 1", "return 500"]);
    assert_says(
        &format!("{line} --ingress-class public,config=a/b"),
        &[],
        &["exit code: 2", "`config`: use one of the keys"],
    );
}

#[test]
fn default_certificate_has_to_cover_only_the_hosts_that_ask_for_tls() {
    let pair = rcgen::generate_simple_self_signed(["other.test".to_owned()]).expect("a certificate");
    let data = serde_json::json!({ "tls.crt": pair.cert.pem(), "tls.key": pair.signing_key.serialize_pem() });
    let secret = format!(
        "{{apiVersion: v1, kind: Secret, metadata: {{name: default, namespace: edge}}, type: kubernetes.io/tls, stringData: {data}}}\n---\n"
    );
    for (tls, is_reported) in [("", false), ("\n  tls: [{ hosts: [shop.test] }]", true)] {
        let spec = format!("ingressClassName: public{tls}");
        let manifests = secret.clone() + &changed(FIXTURE, &[("ingressClassName: public", &spec)]);
        for command in ["check", "lint"] {
            let line = format!("{command} -f - --ingress-drop-in --ingress-default-certificate edge/default");
            let text = transcript(&line, &run(&line, &manifests));
            assert_eq!(text.contains(" covers "), is_reported, "{text}");
        }
    }
}

#[test]
fn assumed_secret_of_another_namespace_has_passwords() {
    let login =
        "nginx.ingress.kubernetes.io/auth-type: basic, nginx.ingress.kubernetes.io/auth-secret: edge/users";
    let login = ("nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24", login);
    let line = "from-ingress --ingress-drop-in --assume-secrets";
    assert_says(line, &[login], &["exit code: 1"]);
    let opened = ("\ndata: { ", "\ndata: { allow-cross-namespace-resources: 'true', ");
    assert_says(line, &[login, opened], &["exit code: 0", "whole: 2 of 2"]);
}

#[test]
fn verdicts_are_those_of_serving() {
    let line = "from-ingress --ingress-drop-in";
    assert_says(
        line,
        &[],
        &[
            "exit code: 0",
            "ssl-protocols: kept",
            "whitelist-source-range: kept",
            "all Ingresses: paths: changed",
            "whole: 2 of 2",
        ],
    );
    assert_says(
        line,
        &[("service: { name: admin, port: { number: 80", "service: { name: admin, port: { number: 81")],
        &["exit code: 1", "whole: 1 of 2"],
    );
    let of_nginx = [("controller: example.com/public", "controller: k8s.io/ingress-nginx")];
    assert_says("from-ingress --live", &of_nginx, &["exit code: 1", "PathConflict: not supported"]);
}

#[test]
fn config_map_with_the_usual_name_needs_no_controller_and_opens_nothing_when_damaged() {
    let line = "route --ingress-drop-in GET http://shop.test/ --client 203.0.113.1";
    for (damage, answer) in [
        (("data:", "data:"), "answer: 403"),
        (("\ndata:", "\nspec:"), "answer: 500"),
        (("\"true\"", "true"), "answer: 500"),
        (("TLSv1.3 }", "TLSv1.3"), "`serve` does not start"),
    ] {
        let edits = [
            ("kind: Deployment", "kind: ReplicaSet"),
            ("name: settings", "name: ingress-nginx-controller"),
            ("controller: example.com/public", "controller: k8s.io/ingress-nginx"),
            damage,
        ];
        assert_says(line, &edits, &[answer]);
    }
}

const ADMIN: &str = "route --ingress-drop-in GET http://shop.test/admin --client 192.0.2.1";
const ARGUMENTS: &str = "args: [/nginx-ingress-controller,";

#[test]
fn only_the_namespaces_that_the_controller_watches_are_served() {
    for flag in ["--watch-namespace=team", "--watch-namespace-selector=kubernetes.io/metadata.name!=shop"] {
        let arguments = format!("{ARGUMENTS} {flag},");
        let edits = [(ARGUMENTS, arguments.as_str())];
        assert_says(ADMIN, &edits, &["exit code: 0"]);
        assert_says(&ADMIN.replace("/admin", "/"), &edits, &["answer: 404"]);
    }
}

#[test]
fn release_of_the_controller_decides_the_default_risk_level() {
    let snippet = (
        "annotations: {",
        "annotations: { nginx.ingress.kubernetes.io/configuration-snippet: 'return 418;',",
    );
    for (tag, level, answer) in [
        ("v1.11.5", "", "answer: 418"),
        ("v1.12.0@sha256:00", "", "answer: 404"),
        ("nginx-1.13.1-hardened", "", "answer: 404"),
        ("v1.15.0", "annotations-risk-level: Critical,", "answer: 418"),
    ] {
        let image = format!("image: registry.test:5000/controller:{tag}\n        {ARGUMENTS}");
        let data = format!("\ndata: {{ allow-snippet-annotations: 'true', {level}");
        assert_says(ADMIN, &[snippet, (ARGUMENTS, image.as_str()), ("\ndata: {", data.as_str())], &[answer]);
    }
}

#[test]
fn mounted_configuration_of_modsecurity_counts_as_blocking() {
    for (path, is_on, answer) in [
        ("/etc/nginx/modsecurity/modsecurity.conf", true, "answer: 500"),
        ("/etc/nginx/modsecurity/modsecurity.conf", false, "exit code: 0"),
        ("/var/log/modsecurity", true, "exit code: 0"),
    ] {
        let mounts = format!("volumeMounts: [{{ name: files, mountPath: {path} }}]\n        {ARGUMENTS}");
        let data = format!("\ndata: {{ enable-modsecurity: '{is_on}',");
        assert_says(ADMIN, &[(ARGUMENTS, mounts.as_str()), ("\ndata: {", data.as_str())], &[answer]);
    }
}

#[test]
fn redirects_of_a_server_precede_guards_and_the_body_limit_or_have_a_verdict() {
    let request = "route --ingress-drop-in POST http://shop.test/admin/0 -H content-length:2000000";
    let arguments = format!("{ARGUMENTS} --enable-ssl-passthrough,");
    for (is_passed_through, answer, verdict) in
        [(false, "answer: 302", "server-snippet: kept"), (true, "answer: 403", "server-snippet: changed")]
    {
        let annotations = format!(
            "annotations: {{ nginx.ingress.kubernetes.io/server-snippet: 'rewrite ^/admin/0$ /new redirect;', \
             nginx.ingress.kubernetes.io/ssl-passthrough: '{is_passed_through}',"
        );
        let edits = [
            ("annotations: {", annotations.as_str()),
            ("\ndata: {", "\ndata: { allow-snippet-annotations: 'true',"),
            (ARGUMENTS, arguments.as_str()),
        ];
        assert_says(&format!("{request} --client 198.51.100.1"), &edits, &[answer]);
        assert_says("from-ingress --ingress-drop-in", &edits, &[verdict]);
        let other = request.replace("/0", "/other");
        assert_says(&format!("{other} --client 198.51.100.1"), &edits, &["answer: 403"]);
        assert_says(&format!("{other} --client 192.0.2.1"), &edits, &["answer: 413"]);
    }
}

#[test]
fn redirect_to_a_final_slash_has_the_headers_of_a_path_that_its_server_redirects() {
    let edits = [
        (
            "annotations: {",
            "annotations: { nginx.ingress.kubernetes.io/server-snippet: 'rewrite ^/admin/ /new redirect;',",
        ),
        ("\ndata: {", "\ndata: { allow-snippet-annotations: 'true',"),
        ("path: /admin,", "path: /admin/,"),
    ];
    assert_says(ADMIN, &edits, &["answer: 301", "strict-transport-security"]);
}

#[test]
fn route_says_what_a_rule_was_generated_for() {
    for (url, origin) in [
        ("shop.test/admin/users", "path /admin of Ingress team/admin"),
        ("shop.test/none", "paths that no Ingress has"),
        ("other.test/healthz", "the controller's own responses"),
    ] {
        let line = format!("route --ingress-drop-in GET http://{url}");
        assert_says(&line, &[("path: /,", "path: /web,")], &[&format!("generated for {origin}")]);
    }
}

#[test]
fn server_snippet_of_a_rule_without_a_host_redirects_paths_that_no_ingress_has() {
    let edits = [
        (
            "annotations: {",
            "annotations: { nginx.ingress.kubernetes.io/server-snippet: 'rewrite ^/old /new redirect;',",
        ),
        ("\ndata: {", "\ndata: { allow-snippet-annotations: 'true',"),
        ("host: shop.test\n    http: { paths: [{ path: /admin", "http: { paths: [{ path: /admin"),
    ];
    for (path, status) in [("old", 302), ("none", 404), ("admin", 403), ("healthz", 200)] {
        let line = format!("route --ingress-drop-in GET http://other.test/{path} --client 198.51.100.1");
        assert_says(&line, &edits, &[&format!("answer: {status}")]);
    }
}
