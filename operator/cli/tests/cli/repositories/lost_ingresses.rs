//! A mistake that keeps a protected Ingress from being served gives its requests to no other object.

use postern_support::folder::Folder;

use super::supplied::{CLASS, INGRESS};
use super::{GATEWAY, ROUTE, SERVICE, expect, seen};

const GUARD: &str = "nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24";
const COMMON_GUARD: &str = "whitelist-source-range: 192.0.2.0/24";
const ALIAS: &str = "nginx.ingress.kubernetes.io/server-alias: blog.test";
const WWW_REDIRECT: &str = "nginx.ingress.kubernetes.io/from-to-www-redirect: 'true'";
const NO_REDIRECT: &str = "nginx.ingress.kubernetes.io/ssl-redirect: 'false'";
const REDIRECT: &str = "nginx.ingress.kubernetes.io/ssl-redirect: 'true'";
const CANARY: &str = "nginx.ingress.kubernetes.io/canary: 'true'";
const DEFAULT_BACKEND: &str = "--ingress-default-backend default/app:80";
const CONFIG_MAP: &str = "--ingress-config-map default/nginx";
const WITH_ANNOTATIONS: &str = "--ingress --ingress-annotations";
/// The edits that leave an Ingress valid, but hide its Gateway.
const WRONG_CLASSES: [(&str, &str); 2] = [("inner", "astray"), ("inner", "torn")];
/// An unknown field, a wrong type, a syntax error, and a missing kind.
const ERRORS: [(&str, &str); 4] = [
    ("number", "nmber"),
    ("name: admin", "labels: {version: 1.0}, name: admin"),
    ("port: {", "port: ["),
    ("kind: Ingress\n", ""),
];

fn folder(name: &str) -> Folder {
    let classes = [
        CLASS.replace("inner", "a-first").replace("web", "public"),
        CLASS.replace("shop", "default"),
        CLASS.replace("inner", "astray"),
        CLASS.replace("inner", "torn").replace("kind: Gateway", "kind: Gatway"),
        CLASS.replace("inner", "traefik").replace("postern.dev", "traefik.io"),
    ];
    let files = [("classes.yaml", &*classes.join("---\n")), ("web.yaml", GATEWAY), ("app.yaml", SERVICE)];
    Folder::with(&format!("repository-lost-{name}"), &files)
}

fn ingress(name: &str, host: &str, path: &str, annotations: &[&str]) -> String {
    INGRESS
        .replace("blog.test", &format!("'{host}'"))
        .replace("path: /,", &format!("path: {path},"))
        .replace("name: blog", &format!("name: {name}, annotations: {{{}}}", annotations.join(", ")))
}

fn admin(host: &str, annotations: &[&str]) -> String {
    ingress("admin", host, "/admin", annotations)
}

fn other(host: &str, annotations: &[&str]) -> String {
    ingress("other", host, "/", annotations)
}

fn with_tls(ingress: String, host: &str) -> String {
    format!("{ingress}  tls: [{{hosts: ['{host}'], secretName: blog}}]\n")
}

fn with_config_map(objects: String, entry: &str) -> String {
    format!("{objects}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: nginx}}\ndata: {{{entry}}}\n")
}

fn hostless_route() -> String {
    ROUTE.replace("  hostnames:\n  - app.test\n", "")
}

/// Returns whether `serve` starts and a request reaches a backend, and the explanation.
fn is_forwarded(folder: &Folder, flags: &str, url: &str) -> (bool, String) {
    let seen = seen(folder, &format!("route -f . {flags} --client 198.51.100.1 GET {url}"));
    let is_forwarded = seen.contains("\nforward:");
    assert_ne!(is_forwarded, seen.contains("\nanswer: "), "{seen}");
    (is_forwarded && !seen.contains("`serve` does not start"), seen)
}

#[test]
fn no_other_object_gets_the_requests_of_a_protected_ingress() {
    let folder = folder("protected");
    let (guarded, secured) = (admin("blog.test", &[GUARD]), with_tls(admin("blog.test", &[]), "blog.test"));
    let foreign = with_tls(ingress("third", "blog.test", "/", &[]), "blog.test").replace("inner", "traefik");
    let guarded_sibling = ingress("third", "wiki.example", "/admin", &[GUARD]);
    let beside_tls = |host, annotations: &[&str]| {
        [other("blog.test", &[]), with_tls(ingress("third", host, "/", annotations), "blog.test")]
            .join("---\n")
    };
    let plain = admin("blog.test", &[]);
    let annotated = admin("blog.test", &[GUARD, "kubernetes.io/ingress.class: inner"])
        .replace("  ingressClassName: inner\n", "");
    let catch_all =
        guarded.replace("rules:", "defaultBackend: {service: {name: app, port: {number: 80}}}\n#");
    let mut opened = Vec::new();
    for (lost, others, flags) in [
        (&guarded, other("blog.test", &[]), ""),
        (&guarded, other("*.test", &[]), ""),
        (&guarded, other("", &[]), ""),
        (&guarded, other("wiki.example", &[ALIAS]), ""),
        (&guarded, hostless_route(), ""),
        (&guarded, other("wiki.example", &[]), DEFAULT_BACKEND),
        (&secured, other("wiki.example", &[]), DEFAULT_BACKEND),
        (&secured, beside_tls("wiki.example", &[]), ""),
        (&secured, beside_tls("blog.test", &[CANARY]), ""),
        (&plain, with_tls(other("blog.test", &[NO_REDIRECT]), "blog.test"), ""),
        (
            &with_tls(admin("blog.test", &[REDIRECT]), "blog.test"),
            with_config_map(with_tls(other("blog.test", &[]), "blog.test"), "ssl-redirect: 'false'"),
            CONFIG_MAP,
        ),
        (
            &plain,
            with_config_map(other("blog.test", &[&GUARD.replace("192.0.2.0/24", "0.0.0.0/0")]), COMMON_GUARD),
            CONFIG_MAP,
        ),
        (&plain, with_config_map(hostless_route(), COMMON_GUARD), CONFIG_MAP),
        (
            &admin("blog.test", &["nginx.ingress.kubernetes.io/permanent-redirect: 'https://wiki.example/'"]),
            other("blog.test", &[]),
            "",
        ),
        (&admin("wiki.example", &[GUARD, ALIAS]), other("*.test", &[]), ""),
        (&admin("www.blog.test", &[GUARD, WWW_REDIRECT]), other("*.test", &[]), ""),
        (
            &ingress("admin", "wiki.example", "/", &[ALIAS]),
            [other("*.test", &[]), guarded_sibling].join("---\n"),
            "",
        ),
        (
            &admin("blog.test", &["traefik.ingress.kubernetes.io/router.middlewares: a"]),
            other("blog.test", &[]),
            "",
        ),
        (&admin("blog.test", &["konghq.com/plugins: a"]), other("blog.test", &[]), ""),
        (&secured, other("blog.test", &[]), ""),
        (&secured, other("wiki.example", &[ALIAS]), ""),
        (&secured, with_tls(other("blog.test", &[NO_REDIRECT]), "blog.test"), ""),
        (&secured, [other("blog.test", &[]), foreign].join("---\n"), ""),
        (&secured, hostless_route(), ""),
        (
            &plain,
            with_config_map(hostless_route(), "http-snippet: 'allow 192.0.2.0/24; deny all;'"),
            CONFIG_MAP,
        ),
        (
            &admin("blog.test", &["nginx.ingress.kubernetes.io/temporal-redirect: 'http://wiki.example/'"]),
            other("blog.test", &[]),
            "",
        ),
        (&annotated, other("blog.test", &[]), ""),
        (&catch_all, hostless_route(), ""),
        (&with_tls(admin("*.test", &[]), "*.test"), other("blog.test", &[]), ""),
    ] {
        folder.write("other.yaml", &others);
        let ask = |text: &str| {
            folder.write("admin.yaml", text);
            is_forwarded(&folder, &format!("{WITH_ANNOTATIONS} {flags}"), "http://blog.test/admin").0
        };
        assert!(ask("# deleted\n") && !ask(lost), "{lost}protects nothing beside\n{others}");
        let edited = WRONG_CLASSES.iter().chain(&ERRORS).map(|(right, wrong)| lost.replace(right, wrong));
        opened.extend(edited.filter(|text| ask(text)).map(|text| format!("{text}beside\n{others}")));
    }
    assert!(opened.is_empty(), "{} mistakes admit the request:\n{}", opened.len(), opened.join("\n"));
}

#[test]
fn other_hosts_stay_open_if_no_request_loses_protection() {
    let folder = folder("unrelated");
    folder.write("wiki.yaml", ingress("wiki", "wiki.example", "/", &[]));
    let (guarded, secured) = (admin("blog.test", &[GUARD]), with_tls(admin("blog.test", &[]), "blog.test"));
    let redirect = "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]";
    for (lost, others) in [
        (&guarded, ROUTE.into()),
        (&with_tls(admin("blog.test", &[]), "*.test"), with_tls(other("shop.test", &[]), "*.test")),
        (&admin("blog.test", &["konghq.com/plugins: a"]), ROUTE.replace("app.test", "shop.test")),
        (&admin("blog.test", &[]), with_config_map(other("blog.test", &[]), COMMON_GUARD)),
        (&guarded, hostless_route().replace("HTTPRoute", "TCPRoute")),
        (&guarded, other("blog.test", &[]).replace("inner", "traefik")),
        (&admin("blog.test", &["helm.sh/resource-policy: keep"]), other("blog.test", &[])),
        (&secured, with_tls(other("blog.test", &[]), "blog.test")),
        (&secured, hostless_route().replace("backendRefs: [{name: app, port: 80}]", redirect)),
    ] {
        folder.write("other.yaml", &others);
        // Without its Gateway or its hosts, a protected Ingress prevents the start if another object may have the same host.
        let is_protected = !lost.contains("helm.sh");
        let shares_host = others.contains("blog.test") && !others.contains("traefik");
        let classes = if is_protected && shares_host { &[][..] } else { &WRONG_CLASSES };
        let errors = if is_protected { &ERRORS[..2] } else { &ERRORS };
        for (right, wrong) in classes.iter().chain(errors) {
            folder.write("admin.yaml", lost.replace(right, wrong));
            let (is_open, seen) = is_forwarded(&folder, WITH_ANNOTATIONS, "http://wiki.example/");
            assert!(is_open, "{wrong} in {lost}beside\n{others}{seen}");
        }
    }
}

#[test]
fn protection_counts_between_ingresses_that_lose_their_gateway_together() {
    let folder = folder("together");
    folder.write("route.yaml", ROUTE.replace("app.test", "'*.test'"));
    for class in ["inner", "astray"] {
        let both = [admin("wiki.example", &[GUARD]), other("wiki.example", &[ALIAS])].join("---\n");
        folder.write("wiki.yaml", both.replace("inner", class));
        let (is_open, seen) = is_forwarded(&folder, WITH_ANNOTATIONS, "http://blog.test/admin");
        assert!(!is_open, "{seen}");
    }
}

#[test]
fn requests_for_a_backend_with_tls_do_not_go_to_one_without() {
    let folder = folder("backend-tls");
    folder.write("other.yaml", other("blog.test", &[]));
    let lost = admin("blog.test", &["nginx.ingress.kubernetes.io/backend-protocol: HTTPS"]);
    for (right, wrong) in WRONG_CLASSES.iter().chain(&ERRORS) {
        folder.write("admin.yaml", lost.replace(right, wrong));
        let (is_open, seen) = is_forwarded(&folder, WITH_ANNOTATIONS, "http://blog.test/admin");
        assert!(!is_open, "{seen}");
    }
}

#[test]
fn an_error_in_place_of_the_host_may_concern_any_host() {
    let folder = folder("hidden-host");
    folder.write(
        "other.yaml",
        [with_tls(other("blog.test", &[NO_REDIRECT]), "blog.test"), hostless_route()].join("---\n"),
    );
    for rest in ["rules: [{host: 1}]", "rules: {http: {paths: []}}", "  tls: [{hosts: [blog.test]}]"] {
        folder.write("admin.yaml", admin("", &[]).replace("rules:", &format!("{rest}\n#")));
        let (is_open, seen) = is_forwarded(&folder, WITH_ANNOTATIONS, "http://blog.test/admin");
        assert!(!is_open, "{rest}: {seen}");
    }
}

#[test]
fn helm_values_and_patches_are_not_taken_for_ingresses() {
    let folder = folder("values");
    folder.write("other.yaml", hostless_route());
    for text in [
        "ingress: {hosts: [{host: blog.test, paths: [{path: /, pathType: Prefix}]}], tls: []}",
        "- {op: add, path: /spec, value: {tls: [], rules: [{http: {paths: [{pathType: Prefix}]}}]}}",
    ] {
        folder.write("named.txt", text);
        let (is_open, seen) = is_forwarded(&folder, "--ingress -f named.txt", "http://blog.test/");
        assert!(is_open && seen.contains("error: named.txt"), "{seen}");
    }
}

#[test]
fn a_warning_names_the_ingress_for_which_serve_does_not_start() {
    let folder = folder("warning");
    folder.write("other.yaml", ROUTE.replace("app.test", "blog.test"));
    folder.write("admin.yaml", admin("blog.test", &[GUARD]).replace("inner", "astray"));
    let (_, seen) = is_forwarded(&folder, WITH_ANNOTATIONS, "http://blog.test/admin");
    assert!(seen.contains("the class of Ingress default/admin"), "{seen}");
    expect(
        &folder,
        &format!("serve -f . {WITH_ANNOTATIONS} --bind 80=0"),
        3,
        &["the class of Ingress default/admin"],
    );
}

#[test]
fn an_invalid_ingress_refuses_only_its_own_paths() {
    let folder = folder("own-paths");
    folder.write("other.yaml", other("blog.test", &[]));
    let flags = format!("{WITH_ANNOTATIONS} {DEFAULT_BACKEND}");
    for (right, wrong) in &ERRORS[..2] {
        folder.write("admin.yaml", admin("blog.test", &[GUARD]).replace(right, wrong));
        let urls = ["http://blog.test/admin", "http://blog.test/", "http://unknown.example/"];
        assert_eq!(urls.map(|url| is_forwarded(&folder, &flags, url).0), [false, true, true], "{wrong}");
    }
}

#[test]
fn a_broken_ingress_closes_nothing_if_ingresses_are_turned_off() {
    let folder = folder("off");
    folder.write("other.yaml", hostless_route());
    for (right, wrong) in ERRORS {
        folder.write("admin.yaml", with_tls(admin("blog.test", &[GUARD]), "blog.test").replace(right, wrong));
        let (is_open, seen) = is_forwarded(&folder, "", "http://blog.test/admin");
        assert!(is_open, "{seen}");
    }
}
