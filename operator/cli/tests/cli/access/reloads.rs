//! Edits whose objects are all valid and that still count as errors, and the changes that an error does not delay.

use std::fs;
use std::net::SocketAddr;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};

use super::held_back::{KEYS, route, start, taker};
use super::mistakes::{ARGUMENTS, POLICY, ROUTE, SITE, serve, statuses};

const BROKEN: &str = "{apiVersion: v1, kind: Service, metadata: {name: broken}, spec: {ports: 7}}";

/// Returns the protected route with a guard that wants a key, and the Secret with the key `key`.
fn keyed() -> (String, String) {
    let policy = POLICY.replace("addresses: {allow: [192.0.2.0/24]}", KEYS);
    let (policy, secret) = policy.split_once("---").expect("two documents");
    ([ROUTE, policy].concat(), secret.into())
}

fn with_key(web: SocketAddr, key: &str) -> u16 {
    get(web, "shop.test", "/admin", &[&format!("x-api-key: {key}")]).status
}

#[test]
fn copy_of_a_guard_holds_back_a_reload_and_closes_both_targets_at_a_start() {
    let copy = route("blog", "blog.test") + &POLICY.replace("name: admin", "name: blog");
    let (folder, mut server, web) = serve("copied-guard", &[ROUTE, POLICY].concat());
    let of_blog = |web| get(web, "blog.test", "/admin", &[]).status;
    folder.write("blog.yaml", &copy);
    server
        .says("AccessPolicy default/office has different definitions at ./admin.yaml:11 and ./blog.yaml:11");
    assert_eq!((statuses(web), taker(web, "blog.test")), ([403, 200, 200], "open".into()));

    let (_started, other) = start(&folder);
    assert_eq!((statuses(other), of_blog(other)), ([500, 200, 200], 500));
    folder.write("news.yaml", route("news", "news.test"));
    eventually("an edit beside the known error", || taker(other, "news.test"), |name| name == "news");
    assert_eq!((statuses(other), of_blog(other)), ([500, 200, 200], 500));

    folder.write("blog.yaml", copy.replace("office", "blog"));
    for web in [web, other] {
        eventually("both guards", || (statuses(web), of_blog(web)), |now| *now == ([403, 200, 200], 403));
    }
}

#[test]
fn later_argument_may_replace_a_guard_and_an_equal_copy_is_no_error() {
    let (admin, wider) = ([ROUTE, POLICY].concat(), POLICY.replace("192.0.2.0/24", "127.0.0.0/8"));
    for (file, text, expected) in [("wider.txt", &*wider, 200), ("copy.yaml", POLICY, 403)] {
        let folder =
            Folder::with("replaced-guard", &[("site.yaml", SITE), ("admin.yaml", &admin), (file, text)]);
        let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["-f", file]));
        assert_eq!(statuses(server.listener("default/web main")), [expected, 200, 200]);
    }
}

#[test]
fn copy_of_an_old_secret_brings_back_no_key() {
    let (admin, secret) = keyed();
    let folder =
        Folder::with("copied-secret", &[("site.yaml", SITE), ("admin.yaml", &admin), ("keys.yaml", &secret)]);
    let (mut server, web) = start(&folder);
    folder.write("keys_old.yaml", secret.replace("ada: key", "ada: old"));
    server.says("the reload waits: Secret default/keys has different definitions");
    assert_eq!(["key", "old"].map(|key| with_key(web, key)), [200, 401]);
    let mut first = Server::start_in(&folder.0, ARGUMENTS);
    let web = first.listener("default/web main");
    assert_eq!((["key", "old"].map(|key| with_key(web, key)), statuses(web)), ([500; 2], [500, 200, 200]));
    let seen = super::seen(&format!("lint -f {}", folder.0.display()), "");
    assert!(seen.contains("exit code: 1") && seen.contains("replaces a different definition"), "{seen}");
}

#[test]
fn guard_must_not_lose_its_target_while_its_requests_are_served() {
    let of_gateway = POLICY.replace("HTTPRoute, name: admin", "Gateway, name: web");
    let renamed = |text: &str| text.replace("name: admin", "name: staff");
    for (policy, edited, expected) in [
        (POLICY, [SITE, "---", &renamed(ROUTE), POLICY].concat(), [403, 200, 200]),
        (POLICY, [SITE, "---", ROUTE, &renamed(POLICY)].concat(), [403, 200, 200]),
        (POLICY, [SITE, "---", POLICY].concat(), [403, 200, 200]),
        (
            &of_gateway,
            [SITE, "---", ROUTE].concat().replace("name: web", "name: edge") + &of_gateway,
            [403; 3],
        ),
    ] {
        let folder = Folder::with("lost-target", &[("site.yaml", &[SITE, "---", ROUTE, policy].concat())]);
        let (mut server, web) = start(&folder);
        folder.write("site.yaml", &edited);
        server.says("the reload waits: AccessPolicy default/office has lost its target");
        assert_eq!(statuses(web), expected, "{edited}");
        drop(server);
        assert_eq!(statuses(start(&folder).1), expected, "after a restart: {edited}");
    }
}

#[test]
fn guard_may_outlast_a_target_whose_requests_are_gone() {
    let site = SITE.replace("rules:", "hostnames: [blog.test], rules:");
    let folder =
        Folder::with("gone-target", &[("site.yaml", &site), ("admin.yaml", &[ROUTE, POLICY].concat())]);
    let (_server, web) = start(&folder);
    folder.write("admin.yaml", POLICY);
    eventually("the deletion", || statuses(web), |now| *now == [404, 404, 200]);
}

#[test]
fn guard_of_a_missing_listener_holds_back_a_reload_and_prevents_a_start() {
    let policy = POLICY.replace("HTTPRoute, name: admin", "Gateway, name: web, sectionName: wiki");
    let error = "AccessPolicy default/office would cover all of Gateway default/web, which has no listener named `wiki`";
    let (folder, mut server, web) = serve("widened", "# nothing yet");
    folder.write("admin.yaml", &policy);
    server.says(&format!("the reload waits: {error}"));
    assert_eq!(statuses(web), [200; 3]);
    let mut first = Server::start_in(&folder.0, ARGUMENTS);
    first.says(&format!("error: {error}"));
    assert_eq!(first.wait().code(), Some(3));

    let listener = "listeners: [{name: wiki, port: 80, protocol: HTTP, hostname: shop.test}, ";
    folder.write("site.yaml", SITE.replace("listeners: [", listener));
    eventually("the listener with its guard", || statuses(web), |now| *now == [403, 403, 200]);
}

#[test]
fn secret_follows_its_file_beside_an_error_unless_that_file_is_unreadable() {
    let (admin, secret) = keyed();
    let folder =
        Folder::with("revoked", &[("site.yaml", SITE), ("admin.yaml", &admin), ("keys.yaml", &secret)]);
    let (mut server, web) = start(&folder);
    folder.write("other.yaml", POLICY.replace("  addresses", "\taddresses"));
    server.says("the reload waits");
    folder.write("keys.yaml", secret.replace("ada: key", "ada: next"));
    eventually("the next key", || ["key", "next"].map(|key| with_key(web, key)), |now| *now == [401, 200]);
    for (text, message) in
        [("apiVersion: v1\nkind: [Secret", "an error at ./keys.yaml"), ("", "`./keys.yaml` is empty")]
    {
        folder.write("keys.yaml", text);
        server.says(message);
        assert_eq!(with_key(web, "next"), 200, "{text}");
    }
    fs::remove_file(folder.0.join("keys.yaml")).expect("removable");
    eventually("the revocation", || with_key(web, "next"), |status| *status == 500);
    server.terminate();
    server.wait();
    assert_eq!(with_key(start(&folder).1, "next"), 500);
}

/// Returns the Service `app` with its endpoint in an annotation, and the same with an EndpointSlice.
fn services(port: u16) -> [String; 2] {
    let service = SITE.rsplit("---").next().expect("a document");
    let slice = format!(
        "{service}---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {{name: app, labels: {{kubernetes.io/service-name: app}}}}
addressType: IPv4
endpoints: [{{addresses: [127.0.0.1]}}]
ports: [{{name: plain, port: {port}}}]
"
    );
    let annotated = format!("{{name: app, annotations: {{postern.dev/serve-at: '127.0.0.1:{port}'}}}}");
    [service.replace("{name: app}", &annotated), slice]
}

/// Starts a server whose Service is in a file of its own. Returns a function that tells whether the Service has an endpoint's port.
fn serve_service(name: &str, service: &str) -> (Folder, Server, impl Fn(u16) -> bool + use<>) {
    let (site, _) = SITE.rsplit_once("---").expect("documents");
    let folder = Folder::with(name, &[("site.yaml", site), ("app.yaml", service)]);
    let (mut server, _) = start(&folder);
    let admin = server.admin();
    (folder, server, move |port| {
        get(admin, "admin", "/config", &[]).body.contains(&format!("127.0.0.1:{port}"))
    })
}

#[test]
fn endpoints_follow_the_files_beside_an_error_unless_their_service_is_gone() {
    for ((first, second), third) in services(7001).into_iter().zip(services(7002)).zip(services(7003)) {
        let (folder, mut server, has_port) = serve_service("moved-endpoints", &first);
        folder.write("broken.yaml", BROKEN);
        server.says("the reload waits");
        folder.write("app.yaml", &second);
        eventually("the endpoint", || [7001, 7002].map(&has_port), |now| *now == [false, true]);
        for edited in [third.replace("name: app", "name: renamed"), third.replace("plain", "renamed")] {
            server.said.clear();
            folder.write("app.yaml", &edited);
            server.says("the reload waits");
            assert!(has_port(7002), "{edited}");
        }
    }
}

#[test]
fn mistake_in_a_service_changes_no_endpoint() {
    let [good, _] = services(7001);
    let (folder, mut server, has_port) = serve_service("mistaken-service", &good);
    for (right, wrong, message) in [
        ("127.0.0.1:7001", "http://127.0.0.1:7002", "the annotation postern.dev/serve-at is invalid"),
        ("annotations", "annotation", "did you mean `annotations`?"),
        ("port: 80", "port: 80, targetport: 3000", "did you mean `targetPort`?"),
        ("kind: Service", " kind: Service", "a document has an error at ./app.yaml:3"),
    ] {
        server.said.clear();
        folder.write("app.yaml", good.replace(right, wrong));
        server.says("the reload waits");
        server.says(message);
        assert!(has_port(7001), "{wrong}");
    }
    folder
        .write("app.yaml", good.replace("7001", "7002").replace("spec: {", "spec: {ofNewerKubernetes: 1, "));
    eventually("a field that is no near miss", || has_port(7002), |has_it| *has_it);
}

#[test]
fn lint_names_a_broken_kind_line() {
    for line in [" kind: Service", "kind: [Service"] {
        let service = format!("apiVersion: v1\n{line}\nmetadata: {{name: x}}\n");
        let folder = Folder::with("broken-kind", &[("site.yaml", SITE), ("x.yaml", &service)]);
        let seen = super::seen(&format!("lint -f {}", folder.0.display()), "");
        assert!(seen.contains("x.yaml:") && !seen.contains("exit code: 0"), "{seen}");
    }
}
