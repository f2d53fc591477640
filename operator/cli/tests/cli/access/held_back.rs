//! The errors for which a reload or a restart of `postern serve` waits, and what still applies meanwhile.

use std::fs;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};

use super::mistakes::{ARGUMENTS, POLICY, ROUTE, SITE, serve, statuses};

pub(super) const KEYS: &str = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}]}}]}
---
{apiVersion: v1, kind: Secret, metadata: {name: keys}, stringData: {ada: key}}";
const INGRESSES: &str = "
{apiVersion: v1, kind: ConfigMap, metadata: {name: nginx}, data: {hsts: 'true'}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: own}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: default, scope: Namespace}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24}}
spec:
  ingressClassName: own
  rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
";

pub(super) fn route(name: &str, host: &str) -> String {
    ROUTE.replace("name: admin", &format!("name: {name}")).replace("shop.test", host)
}

/// Returns the name of the route that takes `/admin` of a host.
pub(super) fn taker(web: SocketAddr, host: &str) -> String {
    get(web, host, "/admin", &[]).header("x-postern-route").replace("default/", "").replace(" rule 0", "")
}

fn block_list(addresses: &str) -> String {
    POLICY
        .replace("HTTPRoute, name: admin", "Gateway, name: web")
        .replace("allow: [192.0.2.0/24", &format!("deny: [{addresses}"))
}

pub(super) fn start(folder: &Folder) -> (Server, SocketAddr) {
    let mut server =
        Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["--state=state", "--admin=127.0.0.1:0"]));
    let web = server.listener("default/web main");
    server.admin();
    (server, web)
}

#[test]
fn error_that_only_translation_finds_is_held_back_and_named() {
    let folder =
        Folder::with("held-network", &[("site.yaml", SITE), ("block.yaml", &block_list("192.0.2.7"))]);
    let (mut server, web) = start(&folder);
    let admin = server.admin();
    let page = |path| get(admin, "admin", path, &[]).body;
    folder.write("block.yaml", block_list("192.0.2.7, 198.51.100.7/24"));
    server.says("AccessPolicy default/office has an error");
    assert_eq!(statuses(web), [200; 3]);
    assert!(
        page("/metrics").contains("\npostern_held_back{kind=\"AccessPolicy\",name=\"default/office\"} 1\n")
    );
    let status: serde_json::Value = serde_json::from_str(&page("/status")).expect("JSON");
    assert_eq!(status["heldBack"][0]["name"], "default/office");

    // Each further reload names the error again.
    server.said.clear();
    folder.write("blog.yaml", route("blog", "blog.test"));
    server.says("the reload waits: AccessPolicy default/office has an error");
    assert_eq!(taker(web, "blog.test"), "open");
    folder.write("block.yaml", block_list("127.0.0.1") + "  exempt: [{hostnames: [blog.test]}]");
    eventually("the metric", || page("/metrics"), |text| !text.contains("postern_held_back"));
    assert_eq!((statuses(web), taker(web, "blog.test")), ([403, 403, 200], "blog".into()));
}

#[test]
fn new_routes_apply_together_with_their_policy() {
    for (right, wrong) in [("allow", "alow"), ("0/24", "7/24")] {
        let (folder, mut server, web) = serve("held-new", "# nothing yet");
        let routes = [ROUTE, &route("wide", "'*.test'"), &route("blog", "blog.example")].concat();
        folder.write("new.yaml", routes.clone() + &POLICY.replace(right, wrong));
        server.says("the reload waits: AccessPolicy default/office has an error");
        assert_eq!(["shop.test", "blog.example"].map(|host| taker(web, host)), ["open", "open"]);
        folder.write("new.yaml", routes + POLICY);
        eventually("the routes", || taker(web, "blog.example"), |name| name == "blog");
        assert_eq!(statuses(web), [403, 200, 200]);
    }
}

#[test]
fn guard_stays_until_what_replaces_it_is_valid() {
    let blocking = ROUTE.replace(", backendRefs: [{name: app, port: 80}]", "");
    for (before, expected) in [([ROUTE, POLICY].concat(), 403), (blocking + "\n#\n", 500)] {
        for (right, wrong) in [("allow", "alow"), ("0/24", "7/24"), ("24]", "24")] {
            let (folder, mut server, web) = serve("held-successor", &before);
            server.paused(|| {
                folder.write("admin.yaml", ROUTE.to_owned() + &"#\n".repeat(9));
                folder.write("next.yaml", POLICY.replace("office", "next").replace(right, wrong));
            });
            server.says("the reload waits");
            assert_eq!(statuses(web), [expected, 200, 200], "{wrong}");
        }
    }
}

#[test]
fn stand_in_of_the_first_start_outlasts_reloads_until_its_error_is_fixed() {
    let (folder, mut server, web) =
        serve("held-stand-in", &[ROUTE, &POLICY.replace("allow", "alow")].concat());
    folder.write("blog.yaml", route("blog", "blog.test"));
    eventually("a valid route", || taker(web, "blog.test"), |name| name == "blog");
    assert_eq!(statuses(web), [500, 200, 200]);
    folder.write("admin.yaml", [ROUTE, &POLICY.replace("24]", "24")].concat());
    server.says("the reload waits");
    assert_eq!(statuses(web), [500, 200, 200]);
    folder.write("admin.yaml", [ROUTE, POLICY].concat());
    eventually("the policy", || statuses(web), |now| *now == [403, 200, 200]);
}

#[test]
fn restart_with_a_state_folder_serves_the_last_good_input() {
    let folder = Folder::with("held-restart", &[("site.yaml", SITE), ("route.yaml", ROUTE)]);
    for policy in [
        POLICY,
        &POLICY.replace("  addresses", "\taddresses"),
        &POLICY.replace("0/24", "7/24"),
        "\0",
        "",
        "null",
        "# policies",
        "a: b",
    ] {
        folder.write("policy.yaml", policy);
        let (mut server, web) = start(&folder);
        assert_eq!(statuses(web), [403, 200, 200], "{policy}");
        assert_eq!(get(server.admin(), "admin", "/status", &[]).body.contains("heldBack"), policy != POLICY);
    }
    let saved = fs::metadata(folder.0.join("state/input.state")).expect("it was saved");
    assert_eq!(saved.permissions().mode() & 0o777, 0o600);
    fs::remove_file(folder.0.join("policy.yaml")).expect("removable");
    assert_eq!(statuses(start(&folder).1), [200; 3]);
}

#[test]
fn server_whose_rules_all_fail_is_not_ready() {
    for addresses in ["198.51.100.7/24", "[]"] {
        let folder =
            Folder::with("all-failing", &[("site.yaml", SITE), ("block.yaml", &block_list(addresses))]);
        let mut production =
            Server::start_in(&folder.0, ["-f", ".", "--production", "--bind", "80=127.0.0.1:0"]);
        production.says("every request would fail");
        assert_eq!(production.wait().code(), Some(1));
        let (mut server, web) = start(&folder);
        let admin = server.admin();
        assert_eq!((statuses(web), get(admin, "admin", "/readyz", &[]).status), ([500; 3], 503));
        folder.write("block.yaml", block_list("192.0.2.7/24") + "  exempt: [{hostnames: [blog.test]}]");
        eventually("readiness", || get(admin, "admin", "/readyz", &[]).status, |status| *status == 200);
    }
}

#[test]
fn stray_files_change_no_response_and_hold_nothing_back() {
    let strays = include_str!("strays.txt").split("\n==> ").skip(1);
    let strays = Vec::from_iter(strays.map(|file| file.split_once('\n').expect("a path and a text")));
    assert!(strays.len() > 30);
    // These are objects of our kinds with errors. A reload waits for them, and a start leaves them out.
    let invalid = ["secret.sops.yaml", "other-class.yaml", "skeleton.yaml"];
    let ingress = "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: wiki}, spec: {rules: [{host: wiki.test,
        http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]}}";
    for flags in [&[][..], &["--ingress", "--ingress-annotations", "--ingress-gateway=default/web"]] {
        let files = [("site.yaml", SITE), ("admin.yaml", &[ROUTE, POLICY].concat()), ("wiki.yaml", ingress)];
        let folder = Folder::with("strays", &files);
        let start = || Server::start_in(&folder.0, ARGUMENTS.iter().chain(flags));
        let mut running = start();
        let web = running.listener("default/web main");
        let responses = |web| (statuses(web), taker(web, "wiki.test"));
        let expected = responses(web);
        assert_eq!(expected.0, [403, 200, 200]);
        for (index, (path, text)) in strays.iter().enumerate() {
            let name = format!("new{index}");
            folder.write(path, text);
            folder.write("new.yaml", route(&name, "new.test"));
            assert_eq!(responses(start().listener("default/web main")), expected, "a start with {path}");
            if invalid.contains(path) {
                running.says(&format!("has an error at ./{path}:"));
                assert_eq!(responses(web), expected, "a reload that waits for {path}");
                folder.write(path, "# Nothing is left.");
            }
            eventually(path, || taker(web, "new.test"), |now| *now == name);
            assert_eq!(responses(web), expected, "a reload with {path}");
        }
    }
}

#[test]
fn route_takes_no_further_requests_while_its_new_guard_waits() {
    for policy in [POLICY.replace("24]", "24"), block_list("192.0.2.7/24")] {
        let (folder, mut server, web) = serve("held-wider", &ROUTE.replace("/admin", "/public"));
        server.paused(|| {
            folder.write("site.yaml", [SITE, &policy].join("---"));
            folder.write("admin.yaml", ROUTE);
        });
        server.says("the reload waits");
        assert_eq!(taker(web, "shop.test"), "open");
    }
}

#[test]
fn error_in_a_gateway_or_in_what_it_uses_changes_no_response() {
    let site = [SITE, &block_list("192.0.2.7").replace("addresses: {deny: [192.0.2.7]}", KEYS), INGRESSES]
        .join("---");
    let faulty = site.replace("HTTP}]", "HTTP}, {name: odd, port: 81, protocol: example.com/odd}]");
    for (site, right, wrong, message) in [
        (
            &site,
            "listeners: [",
            "listeners: [{name: raw, port: 80, protocol: TCP}, ",
            "Gateway default/web has an error",
        ),
        (&faulty, "protocol: HTTP}", "protocol: HTPP}", "Gateway default/web has an error"),
        (
            &site,
            "{name: web}",
            "{name: renamed}",
            "the reload waits: the class of Ingress default/shop names no Gateway",
        ),
        (&site, "{ada: key}", "{ada: [key]}", "Secret default/keys has an error"),
        (
            &site,
            "hsts: 'true'",
            "force-ssl-redirect: 'yes'",
            "the reload waits: Ingress default/shop has an error",
        ),
    ] {
        let folder = Folder::with("held-gateway", &[("site.yaml", site)]);
        let flags = ["--ingress", "--ingress-annotations", "--ingress-config-map=default/nginx"];
        let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(flags));
        let web = server.listener("default/web main");
        folder.write("site.yaml", site.replace(right, wrong));
        server.says(message);
        assert_eq!(
            ["shop.test", "blog.test"].map(|host| get(web, host, "/", &["x-api-key: key"]).status),
            [403, 200],
            "{wrong}"
        );
    }
}

#[test]
fn changed_key_stops_working_beside_an_invalid_one() {
    let policy = POLICY.replace("addresses: {allow: [192.0.2.0/24]}", KEYS);
    let (folder, _server, web) = serve("held-key", &[ROUTE, &policy].concat());
    let status = || get(web, "shop.test", "/admin", &["x-api-key: key"]).status;
    assert_eq!(status(), 200);
    folder.write("admin.yaml", [ROUTE, &policy.replace("ada: key", "ada: key2, bob: ''")].concat());
    eventually("the refusal", status, |status| *status == 500);
}

#[test]
fn lint_fails_for_a_copy_that_replaces_a_protected_ingress() {
    let open = INGRESSES.replace("nginx.ingress.kubernetes.io/whitelist-source-range", "note");
    for (first, fails) in [(INGRESSES, true), (&open, false)] {
        let copy = first.rsplit("---").next().expect("a document").replace("shop.test", "blog.test");
        let seen =
            super::seen("lint -f - --ingress --ingress-annotations", &[SITE, first, &copy].join("---"));
        assert_eq!(seen.contains("replaces a different definition"), fails, "{seen}");
    }
}

#[test]
fn error_that_the_served_input_has_blocks_no_edit_but_a_further_one_does() {
    let faulty = route("faulty", "faulty.test").replace("timeouts", "timeuots");
    let nameless = "{apiVersion: v1, kind: Service, metadata: {namespace: default}}\n---\n";
    let (folder, mut server, web) = serve("held-known", &[&faulty, nameless].concat());
    folder.write("admin.yaml", [&route("blog", "blog.test"), &faulty, nameless].concat());
    eventually("the route", || taker(web, "blog.test"), |name| name == "blog");
    folder.write("admin.yaml", [&route("blog", "news.test"), &faulty, nameless, nameless].concat());
    server.says("the reload waits: a document has an error at ./admin.yaml:");
    assert_eq!(["blog.test", "news.test"].map(|host| taker(web, host)), ["blog", "open"]);
}

#[test]
fn new_guard_refuses_requests_until_its_secret_is_there() {
    let (folder, _server, web) = serve("held-secret", ROUTE);
    let policy = POLICY.replace("addresses: {allow: [192.0.2.0/24]}", KEYS);
    for (text, status) in
        [(policy.replace("metadata: {name: keys}", "metadata: {name: other}"), 500), (policy, 401)]
    {
        folder.write("policy.yaml", text);
        eventually("the guard", || statuses(web), |now| *now == [status, 200, 200]);
    }
}

#[test]
fn file_that_moves_and_breaks_keeps_its_objects() {
    for broken in [ROUTE.replace("[shop.test]", "[shop.test"), "null".into()] {
        let folder = Folder::with("held-moved", &[("site.yaml", SITE), ("old/admin.yaml", ROUTE)]);
        drop(start(&folder));
        fs::remove_dir_all(folder.0.join("old")).expect("removable");
        folder.write("new/admin.yaml", &broken);
        assert_eq!(taker(start(&folder).1, "shop.test"), "admin", "{broken}");
    }
}

#[test]
fn no_route_is_served_without_its_guard_in_a_chart() {
    let (valid, unrendered) =
        (format!("{POLICY}# {{{{ a }}}}"), POLICY.replace("[192.0.2.0/24]", "'{{ a }}'"));
    for (route, policy, status) in [("route.yaml", valid, 403), ("templates/route.yaml", unrendered, 500)] {
        let files = [
            ("site.yaml", SITE),
            ("Chart.yaml", "name: a"),
            (route, ROUTE),
            ("templates/policy.yaml", &policy),
        ];
        assert_eq!(statuses(start(&Folder::with("chart-guard", &files)).1), [status, 200, 200]);
    }
}

#[test]
fn rename_in_two_saves_opens_nothing() {
    let site = SITE.to_owned() + "---" + &POLICY.replace("name: admin", "name: blog");
    let only_for_blog = site.replace(
        "spec: {parentRefs: [{name: web}], rules",
        "spec: {parentRefs: [{name: web}], hostnames: [shop.test], rules",
    );
    let folder = Folder::with(
        "held-rename",
        &[("site.yaml", &only_for_blog), ("blog.yaml", &route("blog", "blog.test"))],
    );
    let (mut server, web) = start(&folder);
    let status = || get(web, "blog.test", "/admin", &[]).status;
    assert_eq!(status(), 403);
    fs::remove_file(folder.0.join("blog.yaml")).expect("removable");
    eventually("the deletion", status, |status| *status == 404);
    folder.write("news.yaml", route("news", "blog.test"));
    server.says("has lost its target HTTPRoute default/blog");
    assert_eq!(status(), 404);
    folder.write("site.yaml", only_for_blog.replace("name: blog", "name: news"));
    eventually("the new target", status, |status| *status == 403);
}

#[test]
fn revoked_key_stops_working_beside_a_broken_document_and_blocks_no_later_edit() {
    let keys = POLICY.replace("addresses: {allow: [192.0.2.0/24]}", KEYS);
    let (folder, _server, web) = serve("held-revoked", &[ROUTE, &keys].concat());
    let status = || get(web, "shop.test", "/admin", &["x-api-key: key"]).status;
    assert_eq!(status(), 200);
    let nameless = "\n---\n{apiVersion: v1, kind: Service, metadata: {}}\n";
    folder.write("admin.yaml", [ROUTE, &keys.replace("ada: key", "bob: other"), nameless].concat());
    eventually("the revocation", status, |status| *status == 401);
    folder.write("admin.yaml", [ROUTE, &keys.replace("ada: key", "")].concat());
    eventually("the last key", status, |status| *status == 500);
    folder.write("blog.yaml", route("blog", "blog.test"));
    eventually("a valid route", || taker(web, "blog.test"), |name| name == "blog");
}
