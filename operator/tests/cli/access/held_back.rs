//! What a running or restarted `postern serve` holds back because of an error, and what still applies.

use std::fs;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};

use super::mistakes::{ARGUMENTS, POLICY, ROUTE, SITE, serve, statuses};

const KEYS: &str = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}]}}]}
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

fn route(name: &str, host: &str) -> String {
    ROUTE.replace("name: admin", &format!("name: {name}")).replace("shop.test", host)
}

/// Returns the name of the route that takes `/admin` of a host.
fn taker(web: SocketAddr, host: &str) -> String {
    get(web, host, "/admin", &[]).header("x-postern-route").replace("default/", "").replace(" rule 0", "")
}

fn block_list(addresses: &str) -> String {
    POLICY
        .replace("HTTPRoute, name: admin", "Gateway, name: web")
        .replace("allow: [192.0.2.0/24", &format!("deny: [{addresses}"))
}

fn start(folder: &Folder) -> (Server, SocketAddr) {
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

    folder.write("blog.yaml", route("blog", "blog.test"));
    eventually("a valid route", || taker(web, "blog.test"), |name| name == "blog");
    folder.write("block.yaml", block_list("127.0.0.1"));
    eventually("the metric", || page("/metrics"), |text| !text.contains("postern_held_back"));
    assert_eq!(statuses(web), [403; 3]);
}

#[test]
fn new_policy_with_an_error_holds_back_only_the_routes_that_could_get_its_requests() {
    for (right, wrong) in [("allow", "alow"), ("0/24", "7/24")] {
        let (folder, mut server, web) = serve("held-new", "# nothing yet");
        let routes = [ROUTE, &route("wide", "'*.test'"), &route("blog", "blog.example")].concat();
        folder.write("new.yaml", routes + &POLICY.replace(right, wrong));
        server.says("HTTPRoute default/wide is new");
        assert_eq!(["shop.test", "blog.example"].map(|host| taker(web, host)), ["open", "blog"]);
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
            server.says("still using");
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
    server.says("still using its last good version");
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
            eventually(path, || taker(web, "new.test"), |now| *now == name);
            assert_eq!(responses(web), expected, "a reload with {path}");
            assert_eq!(responses(start().listener("default/web main")), expected, "a start with {path}");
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
        server.says("HTTPRoute default/admin has changed");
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
        (&site, "{name: web}", "{name: renamed}", "Gateway default/web is gone"),
        (&site, "{ada: key}", "{ada: key, bob: ''}", "Secret default/keys has an error"),
        (&site, "hsts: 'true'", "force-ssl-redirect: 'yes'", "ConfigMap default/nginx has an error"),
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
fn broken_policy_of_a_gateway_keeps_only_the_policies_below_that_gateway() {
    let gateway =
        SITE.split("---").next().expect("a document").replace("{name: web}", "{name: edge, namespace: edge}");
    let gateway = gateway.replace("port: 80,", "port: 81, allowedRoutes: {namespaces: {from: All}},");
    let broken = block_list("192.0.2.7/24").replace("default", "edge").replace("web", "edge");
    for (parents, expected) in [("", 200), ("{name: edge, namespace: edge}, ", 403)] {
        let route = ROUTE.replace("parentRefs: [", &format!("parentRefs: [{parents}"));
        let files =
            [("site.yaml", SITE), ("edge.yaml", &gateway), ("route.yaml", &route), ("own.yaml", POLICY)];
        let folder = Folder::with("held-gateways", &files);
        let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["--bind=81=127.0.0.1:0"]));
        let web = server.listener("default/web main");
        server.paused(|| {
            folder.write("broken.yaml", &broken);
            fs::remove_file(folder.0.join("own.yaml")).expect("removable");
        });
        server.says(if expected == 403 { "default/office is gone" } else { "edge/office is new" });
        eventually("the status", || statuses(web), |now| *now == [expected, 200, 200]);
    }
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
fn edits_of_other_routes_apply_beside_a_broken_policy() {
    let (folder, mut server, web) = serve("held-neighbor", &[ROUTE, POLICY].concat());
    folder.write("blog.yaml", route("blog", "blog.test"));
    eventually("the route", || taker(web, "blog.test"), |name| name == "blog");
    folder.write("admin.yaml", [ROUTE, &POLICY.replace("24]", "24")].concat());
    server.says("still using");
    folder.write("blog.yaml", route("blog", "news.test"));
    eventually("its edit", || taker(web, "news.test"), |name| name == "blog");
    assert_eq!(statuses(web), [403, 200, 200]);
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
