//! The commands with `--ingress`.

use std::fs;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::{Server, eventually};
use postern_support::transcript::{run, transcript, words};

use crate::cluster::Cluster;
use crate::tls;

const FIXTURE: &str = "annotated.yaml";
const ON: &str = "--ingress --ingress-annotations";
const ADMIN: &str = "  rules:\n  - host: admin.shop.test";

/// Returns the transcript of a command.
fn ask(line: &str, input: &str) -> String {
    transcript(line, &run(line, input))
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    parts.iter().for_each(|part| assert!(text.contains(part), "`{part}` is not in:\n{text}"));
}

#[test]
fn serve_needs_nothing_but_the_ingresses_and_follows_their_edits() {
    let folder = Folder::with_shop("ingresses");
    let secure = format!("  tls: [{{hosts: [admin.shop.test], secretName: admin}}]\n{ADMIN}");
    let text = changed(FIXTURE, &[(ADMIN, &secure)]);
    fs::write(folder.file(), &text).expect("writable");
    let line = format!("-f shop.yaml --dev {ON} --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0");
    let mut server = Server::start_in(&folder.0, words(&line));
    let (http, https) = (server.listener("default/ingress http"), server.listener("default/ingress https"));
    assert_eq!(get(http, "api.shop.test", "/v1/orders", &[]).echo()["path"], "/orders");
    assert_eq!(get(http, "api.shop.test", "/other", &[]).status, 404);
    assert_eq!(get(http, "admin.shop.test", "/", &[]).status, 308);
    let admin = || tls::get(https, "admin.shop.test", "/", None).expect("a response").1.status;
    assert_eq!(admin(), 403);
    server.says("generated a self-signed certificate for Secret shop/admin");

    let new = folder.0.join("shop.new");
    fs::write(&new, text.replace("192.0.2.0/24", "127.0.0.0/8")).expect("writable");
    fs::rename(new, folder.file()).expect("renamed");
    eventually("the client is admitted", admin, |status| *status == 200);
}

#[test]
fn serve_counts_the_ingresses_of_each_listener() {
    let folder = Folder::with("counted-ingresses", &[("all.yaml", &changed(FIXTURE, &[]))]);
    let line = format!("-f all.yaml --dev {ON} --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0");
    assert_has(&Server::start_in(&folder.0, words(&line)).line(), &["(0 routes, 2 Ingresses)"]);
}

#[test]
fn status_lists_ingresses_with_their_warnings_and_none_of_the_converted_objects() {
    insta::assert_snapshot!("status", ask(&format!("status -f {FIXTURE} {ON}"), ""));
    let without = ask(&format!("status -f {FIXTURE} --ingress ingress/admin -q"), "");
    assert_has(&without, &["exit code: 1", "Ingress shop/admin: UnsupportedValue: All paths return 500"]);
    assert!(!without.contains("shop/api"), "{without}");
    let list = ask(&format!("status -f {FIXTURE} {ON} -o json"), "");
    assert!(list.contains(r#""kind": "Ingress""#) && !list.contains("ingress:"), "{list}");
}

#[test]
fn route_table_and_test_explain_the_converted_rules() {
    let route = ask(&format!("route -f {FIXTURE} {ON} GET http://api.shop.test/v1/orders"), "");
    assert_has(&route, &["exit code: 0", "winner: shop/ingress:api:api.shop.test", "shop/blue:8080"]);
    assert_has(
        &ask(&format!("table -f {FIXTURE} {ON}"), ""),
        &["exit code: 0", "admin.shop.test", "shop/ingress:admin::"],
    );
    let tests = "[{request: GET http://api.shop.test/v1/a, expect: {backend: shop/blue:8080}}]";
    assert_has(&ask(&format!("test -f {FIXTURE} {ON} -"), tests), &["exit code: 0"]);
}

#[test]
fn lint_reports_what_is_not_served_at_the_line_of_its_ingress() {
    assert_has(&ask(&format!("lint -f {FIXTURE} {ON}"), ""), &["exit code: 0", "nothing found"]);
    let unsupported =
        changed(FIXTURE, &[("proxy-body-size: 8m", "configuration-snippet: 'access_by_lua_file x;'")]);
    let found = ask(&format!("lint -f - {ON}"), &unsupported);
    assert_has(
        &found,
        &["exit code: 1", "-:2: Ingress shop/api: metadata.annotations", "configuration-snippet"],
    );
}

#[test]
fn diff_compares_ingresses_with_their_conversion() {
    // Served Ingresses have HTTPS with the Gateway's certificate, so the conversion needs a default one.
    let conversion = run(&format!("from-ingress -f {FIXTURE} --default-certificate shop/default"), "").stdout;
    let conversion = String::from_utf8(conversion).expect("UTF-8");
    let service = changed(FIXTURE, &[]).rsplit("---").next().expect("a last document").to_owned();
    let converted = format!("{conversion}\n---{service}");
    let line = format!("diff {ON} {FIXTURE} -");
    let same = ask(&line, &converted);
    assert!(!same.contains("default/ingress") && !same.contains("shop/blue:8080"), "{same}");
    assert_has(
        &ask(&line, &converted.replace("api.shop.test", "new.shop.test")),
        &["exit code: 1", "shop/blue:8080"],
    );
}

#[test]
fn classes_of_other_controllers_stay_theirs() {
    let class = |controller: &str| {
        let class = "---\napiVersion: networking.k8s.io/v1\nkind: IngressClass\nmetadata: {name: nginx}\n";
        format!("{}{class}spec: {{controller: {controller}}}", changed(FIXTURE, &[]))
    };
    let line = format!("table -f - {ON} --ingress-gateway edge/public");
    assert_has(&ask(&line, &class("k8s.io/ingress-nginx")), &["edge/public", "api.shop.test"]);
    assert!(!ask(&line, &class("example.com/other")).contains("api.shop.test"));
}

#[test]
fn options_and_ignored_ingresses_name_the_flag_that_is_missing() {
    assert_has(
        &ask(&format!("status -f {FIXTURE}"), ""),
        &["ignored 2 objects of kind Ingress", "add --ingress"],
    );
    assert_has(
        &ask(&format!("status -f {FIXTURE} --ingress-annotations"), ""),
        &["exit code: 2", "  <--ingress|--ingress-drop-in>\n"],
    );
    let old = changed(FIXTURE, &[("networking.k8s.io/v1", "extensions/v1beta1")]);
    assert_has(
        &ask("status -f - --ingress", &old),
        &["exit code: 1", "use apiVersion: networking.k8s.io/v1"],
    );
}

#[test]
fn ingresses_of_a_cluster_are_explained_before_postern_serves_them() {
    let login = "auth-type: basic\n    nginx.ingress.kubernetes.io/auth-secret: users";
    let ingresses = changed(FIXTURE, &[("whitelist-source-range: 192.0.2.0/24", login)]);
    let (ingresses, _service) = ingresses.rsplit_once("---").expect("several documents");
    let settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: nginx, namespace: shop}\ndata: {proxy-body-size: 3m}";
    let ingresses = ingresses.replace("port: {name: http}", "port: {number: 8080}");
    let cluster = Cluster::start(
        "ingresses",
        &format!("{}\n---\n{ingresses}---\n{settings}", changed("cluster.yaml", &[])),
        |_| true,
    );
    let flags = format!(
        "--cluster --kubeconfig {} {ON} --ingress-config-map shop/nginx",
        cluster.kubeconfig.display()
    );
    let route = ask(&format!("route {flags} --gateway default/ingress GET http://admin.shop.test/"), "");
    assert_has(&route, &["winner: shop/ingress:admin", "3Mi"]);
    for switch in ["", " --ingress-drop-in"] {
        let status = ask(&format!("status {flags}{switch} ingress/admin gateway/ingress"), "");
        assert_has(&status, &["exit code: 0", "shop/admin"]);
    }
}
