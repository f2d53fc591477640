//! Mistakes in the files of `postern serve`, over real sockets. The program's own tests try thousands more without sockets.

use std::fs::{self, File};
use std::io::Write;
use std::net::SocketAddr;
use std::time::{Duration, Instant, SystemTime};

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};

pub(super) const SITE: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: postern, listeners: [{name: main, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: open}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: app}
spec: {ports: [{name: plain, port: 80}]}
";
pub(super) const ROUTE: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: web, sectionName: main}]
  hostnames: [shop.test]
  rules: [{matches: [{path: {value: /admin}}], timeouts: {request: 30s}, backendRefs: [{name: app, port: 80}]}]
---
";
pub(super) const POLICY: &str = "
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  addresses: {allow: [192.0.2.0/24]}
";
const LIMIT: &str = "
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: once}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  limits: [{name: once, key: [client.address], requests: 1, per: 1h}]
";
const BODY_LIMIT: &str = "
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: small}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  requestBody: {max: 7Ki}
";
const TLS: &str = "
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: secure}
spec:
  targetRefs: [{group: '', kind: Service, name: app, sectionName: plain}]
  loadBalancing: {algorithm: RoundRobin}
  tls: {verify: None}
";
pub(super) const ARGUMENTS: [&str; 5] = ["-f", ".", "--dev", "--bind", "80=127.0.0.1:0"];

pub(super) fn serve(name: &str, admin: &str) -> (Folder, Server, SocketAddr) {
    let folder = Folder::with(name, &[("site.yaml", SITE), ("admin.yaml", admin)]);
    let mut server = Server::start_in(&folder.0, ARGUMENTS);
    let web = server.listener("default/web main");
    (folder, server, web)
}

/// Returns the statuses of the protected path, of the rest of its host, and of another host.
pub(super) fn statuses(web: SocketAddr) -> [u16; 3] {
    [("shop.test", "/admin"), ("shop.test", "/"), ("blog.test", "/")]
        .map(|(host, path)| get(web, host, path, &[]).status)
}

/// In place of statuses: `serve` exits, and names the place of the error.
const EXITS: [u16; 3] = [0; 3];

#[track_caller]
fn assert_first_start(name: &str, admin: &str, expected: [u16; 3]) {
    let folder = Folder::with(name, &[("site.yaml", SITE), ("admin.yaml", admin)]);
    let mut server = Server::start_in(&folder.0, ARGUMENTS);
    if expected == EXITS {
        server.says("error: the document with the error at ./admin.yaml:");
        assert_eq!(server.wait().code(), Some(3), "{admin}");
    } else {
        assert_eq!(statuses(server.listener("default/web main")), expected, "{admin}");
    }
}

fn stays_protected(web: SocketAddr, milliseconds: u64) {
    let began = Instant::now();
    while began.elapsed() < Duration::from_millis(milliseconds) {
        assert_eq!(statuses(web), [403, 200, 200]);
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn mistake_at_the_start_refuses_only_its_own_requests_or_ends_the_program() {
    let exempting = POLICY.replace("HTTPRoute, name: admin", "Gateway, name: web")
        + "  exempt: [{hostnames: [shop.test]}]";
    for (policy, right, wrong, expected) in [
        (exempting.as_str(), "timeouts", "timeuots", [500, 200, 403]),
        (POLICY, "AccessPolicy", "AccesPolicy", [500, 200, 200]),
        (POLICY, "AccessPolicy", "AccessPolicies", [500, 200, 200]),
        (POLICY, "AccessPolicy", "Firewall", [500, 200, 200]),
        (POLICY, "{allow: [192.0.2.0/24]}", "", [500, 200, 200]),
        (POLICY, "[192.0.2.0/24]", "null, deny: [192.0.2.7]", [500, 200, 200]),
        (POLICY, "namespace", "namspace", EXITS),
        (POLICY, "---", "---\napiVersion: apps/v1\nkind: Deployment", EXITS),
        (POLICY, "{allow: [192.0.2.0/24]}", "{deny: [192.0.2.7]}\n---\n  authentication: metadata", EXITS),
        (POLICY, "30s", "'30'", [403, 200, 200]),
        (POLICY, "sectionName: main", "sectionName: mian", [403, 200, 200]),
        (POLICY, "sectionName: main", "kind: gateway", [403, 200, 200]),
        (POLICY, "sectionName", "sectionname", EXITS),
        (POLICY, "matches", "match", [403, 403, 200]),
        (POLICY, "hostnames", "hosts", EXITS),
        (LIMIT, "1h", "hour", [500, 200, 200]),
        (LIMIT, "client.address", "client.adress", [500, 200, 200]),
        (BODY_LIMIT, "port: 80", "prot: 80", [500, 200, 200]),
        (BODY_LIMIT, "7Ki}", "7Ki", EXITS),
        ("", "30s}, backendRefs: [", "30s}}, {backendRefs: ", EXITS),
        ("", "30s}, backendRefs: [", "30s}}, {name: rest, backendRefs: ", EXITS),
        // These cannot concern protection.
        (TLS, "RoundRobin}\n  tls: {verify: None}", "roundRobin}", [200, 200, 200]),
        ("", "hostnames", "hosts", [200, 200, 200]),
        ("", "/admin}", "/matches/externalAuth", [200, 200, 200]),
        (POLICY, "---", "---\napiVersion: v1\nkind: Service\n  metadata: 7\n---", [403, 200, 200]),
    ] {
        assert_first_start("mistaken-start", &[ROUTE, policy].concat().replace(right, wrong), expected);
    }
}

#[test]
fn losing_the_tls_of_a_backend_filter_is_reported() {
    let reference = ", filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: secure}}]";
    let tls = ", tls: {verify: false}";
    let secured = format!(
        "{}apiVersion: postern.dev/v1alpha1\nkind: HTTPFilter\nmetadata: {{name: secure}}\n\
         spec: {{type: Backend, backend: {{protocol: HTTP1{tls}}}}}\n",
        ROUTE.replace("port: 80", &format!("port: 80{reference}"))
    );
    for (old, new, is_lost) in [(reference, "", true), (tls, "", true), ("secure", "renamed", false)] {
        let (folder, mut server, _) = serve("filter-without-tls", &secured);
        let edited = secured.replace(old, new);
        let seen = super::seen(&format!("diff {} -", folder.0.display()), &[SITE, "---", &edited].concat());
        assert_eq!(seen.contains("backend default/app:80: unverified TLS -> cleartext"), is_lost, "{seen}");
        if is_lost {
            folder.write("admin.yaml", &edited);
            server.says("backend default/app:80 now gets requests in cleartext");
        }
    }
}

#[test]
fn route_predicts_the_response_of_an_invalid_limit() {
    let manifests = [SITE, "---", ROUTE, LIMIT].concat().replace("client.address", "client.adress");
    let seen = super::seen("route -f - GET http://shop.test/admin", &manifests);
    assert!(seen.contains("500 invalid_policy"), "{seen}");
}

#[test]
fn serve_does_not_start_with_a_file_that_it_cannot_read() {
    let folder = Folder::with("dangling-policy", &[("site.yaml", SITE)]);
    std::os::unix::fs::symlink("nowhere", folder.0.join("policy.yaml")).expect("a link can be made");
    let mut server = Server::start_in(&folder.0, ARGUMENTS);
    server.says("cannot read `./policy.yaml`");
    assert_eq!(server.wait().code(), Some(3));
}

#[test]
fn reload_keeps_the_gateway_route_and_limit_that_get_an_error() {
    let good = [ROUTE, LIMIT].concat();
    let (folder, mut server, web) = serve("mistaken-reload", &good);
    assert_eq!(statuses(web), [200, 200, 200]);
    folder.write("site.yaml", SITE.replace("listeners", "listener").replace("backendRefs", "backendRef"));
    server.says("the reload waits: Gateway default/web has an error at ./site.yaml:");
    // The objects also outlast further reloads.
    folder.write("admin.yaml", good.replace("1h", "hour"));
    server.says("RateLimitPolicy default/once has an error");
    assert_eq!(statuses(web), [429, 200, 200]);
    server.paused(|| {
        folder.write("site.yaml", SITE);
        folder.write("admin.yaml", good.replace("client.address", "client.adress"));
    });
    server.says("the reload waits: RateLimitPolicy default/once has an error: `limits[0]` is invalid");
    assert_eq!(statuses(web), [429, 200, 200]);
}

#[test]
fn file_that_is_empty_missing_or_half_written_opens_nothing() {
    let good = [ROUTE, POLICY].concat();
    let (folder, mut server, web) = serve("half-written", &good);
    let path = folder.0.join("admin.yaml");
    fs::remove_file(&path).expect("removable");
    stays_protected(web, 300);
    folder.write("admin.yaml", ROUTE);
    stays_protected(web, 300);
    folder.write("admin.yaml", "");
    server.says("`./admin.yaml` is empty");
    stays_protected(web, 100);
    if cfg!(target_os = "linux") {
        let mut file = File::create(&path).expect("writable");
        file.write_all(ROUTE.as_bytes()).expect("writable");
        server.says("`./admin.yaml` is still open for writing");
        stays_protected(web, 2_500);
    }
    // The file is complete, and has no policy.
    folder.write("admin.yaml", ROUTE);
    server.says("lost protection: AccessPolicy default/office no longer protects shop.test:80/admin");
    assert_eq!(statuses(web), [200, 200, 200]);
}

#[test]
fn empty_source_of_addresses_opens_nothing_and_its_removal_is_reported() {
    let reference =
        "infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: own}}";
    let site = [SITE, "---", ROUTE, POLICY]
        .concat()
        .replace("allow:", "deny:")
        .replace("listeners:", &format!("{reference}, listeners:"));
    let parameters = |fields: &str| {
        format!(
            "apiVersion: postern.dev/v1alpha1\nkind: PosternParameters\nmetadata: {{name: own}}\nspec: {{dataPlane: {{{fields}}}}}\n"
        )
    };
    let good = parameters("trustedProxies: [127.0.0.0/8], clientAddress: {from: TrustedProxies}");
    let folder = Folder::with("address-source", &[("site.yaml", &site), ("own.yaml", &good)]);
    let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["--all-parameters"]));
    let web = server.listener("default/web main");
    let status =
        |clients: &str| get(web, "shop.test", "/admin", &[&format!("x-forwarded-for: {clients}")]).status;
    for (field, fields) in [
        ("clientAddress", "trustedProxies: [127.0.0.0/8], clientAddress: "),
        ("trustedProxies", "trustedProxies: , clientAddress: {from: Hops, hops: 2}"),
    ] {
        folder.write("own.yaml", parameters(fields));
        server.says(&format!("spec.dataPlane.{field}"));
        assert_eq!(["203.0.113.1, 192.0.2.7", "203.0.113.1"].map(status), [403, 200], "{field}");
    }
    folder.write("own.yaml", parameters("trustedProxies: [127.0.0.0/8], clientAddress: {from: Connection}"));
    server.says("lost protection: its guards may see other client addresses, because of the change to `clientAddress`");
}

#[test]
fn invalid_class_prevents_the_start_only_if_it_may_have_had_a_source_of_addresses() {
    for (class, controller, field, expected) in [
        ("second", "postern", "trustedProxies: [10.0.0.0/8]", EXITS),
        ("second", "adopted", "trustedProxies: [10.0.0.0/8]", EXITS),
        ("second", "postern", "trusted: [10.0.0.0/8]", EXITS),
        ("second", "postern", "workers: 1", [403, 200, 200]),
        ("unused", "postern", "trustedProxies: [10.0.0.0/8]", [403, 200, 200]),
    ] {
        let objects = format!(
            "{ROUTE}{POLICY}---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {{name: {class}}}
spec: {{controllerName: {controller}.dev/gateway-controller, params: {{name: own}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: without-routes}}
spec: {{gatewayClassName: second, listeners: [{{name: main, port: 80, protocol: HTTP}}]}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {{name: own}}
spec: {{dataPlane: {{{field}}}}}
"
        );
        assert_first_start("invalid-class", &objects, expected);
        if class == "unused" {
            serve("invalid-class", &objects).1.says("no Gateway uses PosternParameters default/own");
        }
    }
}

#[test]
fn invalid_class_of_the_gateway_for_ingresses_prevents_the_start() {
    let objects = "
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: second}
spec: {controllerName: postern.dev/gateway-controller, params: {name: own}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: own}
spec: {dataPlane: {trustedProxies: [127.0.0.0/8], clientAddress: {from: TrustedProxies}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, annotations: {nginx.ingress.kubernetes.io/denylist-source-range: 192.0.2.0/24}}
spec:
  ingressClassName: nginx
  rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
---
apiVersion: v1
kind: Service
metadata: {name: app}
spec: {ports: [{port: 80}]}
";
    let folder = Folder::with("invalid-class-of-ingresses", &[("shop.yaml", objects)]);
    let flags = ["--ingress", "--ingress-annotations", "--all-parameters", "--bind", "443=127.0.0.1:0"];
    let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(flags));
    server.says("its scope cannot be read");
    assert_eq!(server.wait().code(), Some(3));
}

#[test]
fn reloads_of_annotated_ingresses_keep_guards_and_report_their_loss() {
    let ingress = |name: &str, path: &str, annotations: &str| {
        format!(
            "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {{name: {name}, annotations: {{{annotations}}}}}\n\
             spec: {{ingressClassName: nginx, rules: [{{host: shop.test, http: {{paths: [{{path: {path}, pathType: Prefix, \
             backend: {{service: {{name: app, port: {{number: 80}}}}}}}}]}}}}]}}\n"
        )
    };
    let open = ingress("shop", "/", "");
    let admin =
        ingress("admin", "/admin", "nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24");
    let folder = Folder::with("ingress-reloads", &[("site.yaml", SITE), ("shop.yaml", open.as_str())]);
    let flags = ["--ingress", "--ingress-annotations", "--ingress-gateway=default/web"];
    let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(flags));
    let web = server.listener("default/web main");
    folder.write("shop.yaml", admin.clone() + &open);
    eventually("the guard", || statuses(web), |now| *now == [403, 200, 200]);
    folder.write("shop.yaml", admin.replace("80", "[]") + &open);
    server.says("the reload waits: Ingress default/admin has an error");
    stays_protected(web, 100);
    folder.write("shop.yaml", open);
    server.says("AccessPolicy default/ingress:admin::access no longer protects shop.test:80/admin");
    assert_eq!(statuses(web), [200, 200, 200]);
}

#[test]
fn policy_that_moves_into_a_broken_file_stays_in_force() {
    let (folder, mut server, web) = serve("moved-policy", &[ROUTE, POLICY].concat());
    server.paused(|| {
        folder.write("site.yaml", [SITE, "---", &POLICY.replace("]}", "}")].concat());
        folder.write("admin.yaml", ROUTE);
    });
    server.says("the reload waits");
    stays_protected(web, 100);
}

#[test]
fn new_route_waits_for_a_file_that_cannot_be_read() {
    let (folder, mut server, web) = serve("waiting-route", "# nothing yet");
    server.paused(|| {
        folder.write("policy.yaml", "\0");
        folder.write("admin.yaml", ROUTE);
    });
    server.says("the reload waits: cannot read `./policy.yaml`");
    assert_eq!(get(web, "shop.test", "/admin", &[]).header("x-postern-route"), "default/open rule 0");
    folder.write("policy.yaml", POLICY);
    eventually("the route with its policy", || statuses(web), |now| *now == [403, 200, 200]);
}

#[test]
fn client_cannot_choose_a_rule_by_a_header_that_its_filter_writes() {
    let service =
        "{protocol: HTTP, backendRef: {name: app, port: 80}, http: {allowedResponseHeaders: [X-Role]}}";
    let rule = format!(
        "headers: [{{name: x-role, value: admin}}]}}], filters: [{{type: ExternalAuth, externalAuth: {service}}}]"
    );
    let (_folder, _server, web) = serve("own-identity", &ROUTE.replace("path: {value: /admin}}]", &rule));
    assert_eq!(get(web, "shop.test", "/", &["x-role: admin"]).status, 500);
}

#[test]
fn mistake_in_a_policy_with_tls_sends_nothing_to_its_backend() {
    let backend = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
    backend.set_nonblocking(true).expect("a socket");
    let slice = format!(
        "apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {{name: app, labels: {{kubernetes.io/service-name: app}}}}\n\
         addressType: IPv4\nendpoints: [{{addresses: [127.0.0.1]}}]\nports: [{{name: plain, port: {}}}]\n---",
        backend.local_addr().expect("bound").port()
    );
    for (right, wrong) in [("RoundRobin", "roundRobin"), ("{verify: None}", ""), ("plain", "https")] {
        let (_folder, _server, web) = serve("mistaken-tls", &(slice.clone() + &TLS.replace(right, wrong)));
        assert_eq!(statuses(web), [503; 3], "{wrong}");
        assert!(backend.accept().is_err(), "{wrong}");
    }
}

#[test]
fn mistake_in_the_edit_that_renames_a_protected_route_opens_nothing() {
    for (right, wrong) in
        [("targetRefs", "targetRef"), ("port:", "prot:"), ("[shop.test]", "[shop.test"), ("24]", "24")]
    {
        let files = [("site.yaml", SITE), ("route.yaml", ROUTE), ("policy.yaml", POLICY)];
        let folder = Folder::with("mistaken-rename", &files);
        let mut server = Server::start_in(&folder.0, ARGUMENTS);
        let web = server.listener("default/web main");
        server.paused(|| {
            for (name, text) in &files[1..] {
                folder.write(name, text.replace("name: admin", "name: staff").replace(right, wrong));
            }
        });
        server.says("the reload waits");
        stays_protected(web, 200);
    }
}

#[cfg(target_os = "linux")]
#[test]
fn serve_waits_for_a_generator_that_has_written_nothing_yet() {
    let folder = Folder::with("slow-generator", &[("site.yaml", SITE), ("route.yaml", ROUTE)]);
    let mut file = File::create(folder.0.join("policy.yaml")).expect("writable");
    let mut server = Server::start_in(&folder.0, ARGUMENTS);
    server.says("waiting for `./policy.yaml`");
    file.write_all(POLICY.as_bytes()).expect("writable");
    drop(file);
    assert_eq!(statuses(server.listener("default/web main")), [403, 200, 200]);
}

#[test]
fn route_for_a_missing_sibling_listener_takes_no_request() {
    let (_folder, _server, web) = serve("sibling", &[&ROUTE.replace("main", "main2"), POLICY].concat());
    assert_eq!(get(web, "shop.test", "/admin", &[]).header("x-postern-route"), "default/open rule 0");
}

#[test]
fn file_with_only_null_keeps_its_last_version() {
    let (folder, mut server, web) = serve("only-null", &[ROUTE, POLICY].concat());
    folder.write("admin.yaml", "null\n");
    server.says("`./admin.yaml` is empty");
    stays_protected(web, 100);
}

#[test]
fn new_modification_time_does_not_count_as_an_unfinished_write() {
    let (folder, _server, web) = serve("touched", &[ROUTE, POLICY].concat());
    let file = File::open(folder.0.join("admin.yaml")).expect("readable");
    file.set_modified(SystemTime::now()).expect("the time can be set");
    // A reload waits while a file is being written.
    folder.write(
        "blog.yaml",
        ROUTE.replace("name: admin", "name: blog").replace("shop.test", "blog.test").replace("app", "none"),
    );
    eventually("the new route", || get(web, "blog.test", "/admin", &[]).status, |status| *status == 500);
}

#[test]
fn protected_rule_may_have_an_escaped_character_in_its_path() {
    let (_folder, _server, web) =
        serve("escaped-rule", &[ROUTE, POLICY].concat().replace("/admin", "/%40scope"));
    assert_eq!(
        ["/%40scope/a", "/@scope/a", "/other"].map(|path| get(web, "shop.test", path, &[]).status),
        [403, 400, 200]
    );
}

#[test]
fn lint_fails_for_a_misspelled_target_of_tls() {
    let seen = super::seen("lint -f -", &[SITE, "---", &TLS.replace("name: app", "name: apq")].concat());
    assert!(seen.contains("exit code: 1") && seen.contains("did you mean `app`?"), "{seen}");
}

#[test]
fn mistake_in_a_traffic_policy_keeps_what_protects() {
    let (start, _) = BODY_LIMIT.split_once("requestBody:").expect("a field");
    for (settings, expected) in [
        ("requestBody: {max: 7Ki}\n  timeouts: {request: soon}", " 7Ki\n"),
        ("requestBody: {max: 7KB}", "at most 1 byte"),
        ("requestBody: {max: 7Ki}\n  retry: {max: 3}", " 7Ki\n"),
        ("requestBuffer: {size: 7Ki}\n  timeouts: {request: soon}", " 7Ki\n"),
        ("requestBuffer: {size: 99999999999Gi}", "at most 1 byte"),
        ("requestBody: {max: 7Ki", "`serve` does not start"),
        ("requestBdy: {max: 7Ki}", "at most 1 byte"),
        ("responseHeaders: {remove: ['x-*-id', x-secret]}", "x-secret"),
    ] {
        let seen = super::seen(
            "route -f - POST http://shop.test/admin",
            &[SITE, "---", ROUTE, start, settings].concat(),
        );
        assert!(seen.contains(expected), "{seen}");
    }
}
