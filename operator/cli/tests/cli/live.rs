//! The commands that explain a cluster: what they say of it, with all rights and with few.

use std::os::unix::process::CommandExt;
use std::process::Command;

use crate::cluster::Cluster;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_support::run::{fixtures, postern};
use postern_support::transcript::{finish, run, transcript};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};

const EVERYTHING: fn(&str) -> bool = |_| true;

/// Returns the objects of the cluster.
fn manifests() -> String {
    std::fs::read_to_string(fixtures().join("cluster.yaml")).expect("the fixture is there")
}

/// Runs a command line against a cluster and compares it with a snapshot.
fn check(cluster: &Cluster, name: &str, line: &str) {
    check_input(cluster, name, line, "");
}

fn check_input(cluster: &Cluster, name: &str, line: &str, input: &str) {
    let output = run(&format!("{line} --kubeconfig {}", cluster.kubeconfig.display()), input);
    insta::assert_snapshot!(name, transcript(line, &output));
}

#[test]
fn commands_read_a_cluster_in_place_of_files() {
    let cluster = Cluster::start("live", &manifests(), EVERYTHING);
    check(&cluster, "status", "status --cluster");
    check(&cluster, "status-namespace", "status --cluster -n other");
    check(&cluster, "table", "table --cluster shop/web");
    check(&cluster, "route", "route --cluster GET http://app.shop.test/");
    check(&cluster, "route-without-endpoints", "route --cluster GET http://app.shop.test/new");
}

#[test]
fn test_asks_the_routes_of_a_cluster() {
    let cluster = Cluster::start("live-test", &manifests(), EVERYTHING);
    let tests = "[{request: GET http://app.shop.test/cart, expect: {backend: shop/blue:8080}}]";
    check_input(&cluster, "test", "test --cluster -", tests);
}

#[test]
fn lint_finds_in_a_cluster_what_it_finds_in_files() {
    let odd = "
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: secure, namespace: shop, generation: 1}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  hostnames: [secure.shop.test]
  rules:
  - matches: [{path: {type: PathPrefix, value: /}}]
    backendRefs: [{group: \"\", kind: Service, name: blue, port: 8080, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: unused, namespace: shop, generation: 1}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: other}]
  to: [{group: \"\", kind: Service}]
";
    let manifests = manifests() + odd + &secret("web", "other.shop.test");
    let cluster = Cluster::start("lint", &manifests, EVERYTHING);
    check(&cluster, "lint", "lint --cluster");
    check(&cluster, "lint-other-namespace", "lint --cluster -n other");
    let cluster = Cluster::start("lint-secrets", &manifests, |path| !path.contains("secrets"));
    check(&cluster, "lint-without-secrets", "lint --cluster -n shop");
    let others = "
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: theirs, namespace: other, generation: 1}
spec: {gatewayClassName: nginx, listeners: [{name: http, port: 80, protocol: HTTP}]}
";
    let cluster = Cluster::start("lint-others", &(manifests.clone() + others), EVERYTHING);
    let output = run(&format!("lint --cluster --kubeconfig {}", cluster.kubeconfig.display()), "");
    let found = String::from_utf8_lossy(&output.stdout);
    assert!(found.starts_with("Gateway shop/web: ") && !found.contains("ReferenceGrant"), "{output:?}");
    // Routes of other namespaces may need the grant.
    let cluster = Cluster::start("lint-namespace", &manifests, |path| path.contains("/namespaces/shop/"));
    let output = run(&format!("lint --cluster --kubeconfig {}", cluster.kubeconfig.display()), "");
    let found = String::from_utf8_lossy(&output.stdout);
    assert!(found.starts_with("Gateway shop/web: ") && !found.contains("ReferenceGrant"), "{output:?}");
}

#[test]
fn diff_shows_what_manifests_would_change_in_a_cluster() {
    let cluster = Cluster::start("live-diff", &manifests(), EVERYTHING);
    let cart = "
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: cart, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [cart.shop.test]
  rules: [{backendRefs: [{name: blue, port: 8080}]}]
";
    check_input(&cluster, "diff", "diff --cluster -", cart);
    check_input(&cluster, "diff-other-namespace", "diff --cluster - -n other", cart);
    let diff = |arguments: &str| {
        run(&format!("diff --cluster {arguments} --kubeconfig {}", cluster.kubeconfig.display()), cart)
    };
    assert_eq!(diff("-f -"), diff("-"));
    // The route that is there is older, so the same match of a new one takes nothing.
    let newer = cart.replace("name: cart,", "name: a-cart,");
    check_input(&cluster, "diff-newer-route", "diff --cluster -", &newer);
}

#[test]
fn diff_is_undecided_about_a_route_whose_gateway_cannot_be_read() {
    let route = "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: team, namespace: shop}, \
                 spec: {parentRefs: [{name: shared, namespace: edge}], rules: [{backendRefs: [{name: blue, port: 8080}]}]}}";
    let own: fn(&str) -> bool = |path| path.contains("/namespaces/shop/");
    let rights = [
        (EVERYTHING, 0, "no request changes"),
        (own, 3, "undecided: Gateway edge/shared, a parent of HTTPRoute shop/team, cannot be read"),
    ];
    for (permits, code, start) in rights {
        let cluster = Cluster::start("live-parent", &manifests(), permits);
        let output = run(&format!("diff --cluster - --kubeconfig {}", cluster.kubeconfig.display()), route);
        assert!(
            output.status.code() == Some(code) && output.stdout.starts_with(start.as_bytes()),
            "{output:?}"
        );
    }
}

#[test]
fn manifests_without_a_namespace_go_where_kubectl_puts_them() {
    let cluster = Cluster::start("live-diff-namespace", &manifests(), EVERYTHING);
    let gateway = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: added}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
";
    for (option, changed) in [("", "Gateway shop/added\n"), (" -n other", "Gateway other/added\n")] {
        let line = format!("diff --cluster -{option} --kubeconfig {}", cluster.kubeconfig.display());
        let output = run(&line, gateway);
        assert!(String::from_utf8_lossy(&output.stdout).starts_with(changed), "{output:?}");
    }
}

#[test]
fn manifests_that_a_cluster_has_change_nothing_whatever_may_be_read() {
    let rights: [fn(&str) -> bool; 4] = [
        EVERYTHING,
        |path| !path.contains("services"),
        |path| !path.contains("gatewayclasses"),
        |path| path.contains("/namespaces/shop/"),
    ];
    let manifests = manifests() + &secret("web", "secure.shop.test");
    for permits in rights {
        let cluster = Cluster::start("live-same", &manifests, permits);
        let line = format!("diff --cluster - --kubeconfig {}", cluster.kubeconfig.display());
        let output = run(&line, &manifests);
        assert_eq!(String::from_utf8_lossy(&output.stdout), "no request changes its answer\n", "{output:?}");
    }
}

#[test]
fn manifests_of_kinds_that_a_cluster_does_not_have_change_nothing() {
    let cluster = Cluster::start("live-kinds", "{}", EVERYTHING);
    let line = format!("diff --cluster - --kubeconfig {}", cluster.kubeconfig.display());
    let output = run(&line, &manifests());
    assert_eq!((output.status.code(), &output.stdout[..]), (Some(1), &b""[..]), "{output:?}");
    let refused = "error: GatewayClass postern: the cluster does not serve this kind";
    assert!(String::from_utf8_lossy(&output.stderr).contains(refused), "{output:?}");
}

#[test]
fn from_ingress_converts_a_cluster_like_its_manifests() {
    let manifests = fixtures().join("../../../translate/tests/ingress/paths.in.yaml");
    let manifests = std::fs::read_to_string(manifests).expect("the manifests are there");
    let read = |permits: fn(&str) -> bool| {
        let cluster = Cluster::start("live-ingresses", &manifests, permits);
        run(&format!("from-ingress --cluster --kubeconfig {}", cluster.kubeconfig.display()), "")
    };
    assert_eq!(read(EVERYTHING), run("from-ingress -f -", &manifests));
    let says = read(|path| path.contains("/namespaces/shop/")).stderr;
    let limit = "warning: you have permission to list Ingress objects only in namespace shop: other Ingresses are not";
    assert!(String::from_utf8_lossy(&says).starts_with(limit), "{}", String::from_utf8_lossy(&says));
}

#[test]
fn secrets_are_never_read_to_explain_a_route() {
    let cluster = Cluster::start("live-secrets", &manifests(), |path| {
        assert!(!path.contains("secrets"), "{path}");
        true
    });
    check(&cluster, "route-tls", "route --cluster GET https://secure.shop.test/");
}

#[test]
fn route_believes_the_cluster_about_an_invalid_certificate() {
    let invalid = "{name: https, attachedRoutes: 0, supportedKinds: [], conditions: [{type: ResolvedRefs, status: \"False\", \
                   reason: InvalidCertificateRef, message: No key, observedGeneration: 2}]}";
    let manifests = manifests()
        .replace("{name: https, attachedRoutes: 0, supportedKinds: [], conditions: *served}", invalid);
    let cluster = Cluster::start("live-invalid", &manifests, EVERYTHING);
    check(&cluster, "route-invalid-certificate", "route --cluster GET https://secure.shop.test/");
}

#[test]
fn missing_rights_are_not_taken_for_missing_objects() {
    let cluster = Cluster::start("live-services", &manifests(), |path| !path.contains("services"));
    check(&cluster, "route-without-services", "route --cluster GET http://app.shop.test/");
    // Nobody in the namespace may see who permits this, or whether there is such a Service.
    let shared = "
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: search, namespace: shop, generation: 1}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: new}]
  rules:
  - matches: [{path: {type: PathPrefix, value: /search}}]
    backendRefs: [{group: \"\", kind: Service, name: search, namespace: platform, port: 80, weight: 1}]
";
    let manifests = manifests() + shared;
    let only_one = Cluster::start("live-namespace", &manifests, |path| path.contains("/namespaces/shop/"));
    check(&only_one, "table-of-one-namespace", "table --cluster");
}

#[test]
fn kind_that_cannot_be_listed_stops_no_other() {
    let route = "\n---\napiVersion: gateway.networking.k8s.io/v1\nkind: GRPCRoute\n\
                 metadata: {name: odd, namespace: shop, annotations: {unconvertible: \"\"}}\n";
    let cluster = Cluster::start("live-failing", &(manifests() + route), EVERYTHING);
    check(&cluster, "table-without-a-kind", "table --cluster shop/new");
}

#[test]
fn status_needs_a_cluster_that_answers() {
    let cluster = Cluster::start("live-nothing", "{}", EVERYTHING);
    check(&cluster, "status-without-gateway-api", "status --cluster");
    let line = "status --cluster --kubeconfig no-such-file.yaml";
    insta::assert_snapshot!("status-without-kubeconfig", transcript(line, &run(line, "")));
}

/// Returns a data plane of a Gateway with the lines of its log.
fn data_plane(environment: &str, log: &[String]) -> String {
    let pod = serde_json::json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": {
            "name": "web-postern-1", "namespace": "shop", "annotations": { "log": log.join("\n") },
            "labels": {
                "app.kubernetes.io/managed-by": "postern", "gateway.networking.k8s.io/gateway-name": "web",
            },
        },
        "spec": { "containers": [{ "name": "postern", "env": [{ "name": environment, "value": "true" }] }] },
    });
    format!("\n---\n{pod}\n")
}

/// Returns a line of the access log.
fn served(path: &str, status: u16, rest: &str) -> String {
    format!(
        r#"{{"time":"2025-11-29T00:00:00.123Z","http.request.method":"GET","url.scheme":"http","server.address":"app.shop.test","server.port":80,"url.path":"{path}","network.protocol.version":"1.1","http.response.status_code":{status},"client.address":"192.0.2.9","client.port":4000,"listener":"http",{rest}"duration":0.0031}}"#
    )
}

#[test]
fn watch_request_explains_what_is_in_the_access_log() {
    let to_blue = r#""route":"HTTPRoute/shop/app","rule":0,"backend":"shop/blue:8080","endpoint":"10.0.0.7:8080","tries":2,"duration.connect":0.0011,"duration.first_byte":0.0029,"#;
    let log = [
        r#"{"timestamp":"2025-11-29T00:00:00Z","level":"INFO","fields":{"message":"a message is no request"}}"#.into(),
        served("/cart", 200, to_blue),
        served("/other", 200, to_blue),
        served("/new/cart", 503, r#""reason":"no_endpoint","route":"HTTPRoute/shop/app","rule":1,"backend":"shop/green:8080","#),
        served("/cart", 404, r#""reason":"no_route","#),
        served("/cart", 200, r#""route":"HTTPRoute/shop/deleted","rule":0,"#),
    ];
    let cluster = Cluster::start("watch", &(manifests() + &data_plane("RUST_LOG", &log)), EVERYTHING);
    check(&cluster, "watch-request", "watch-request shop/web --requests 5");
    check(&cluster, "watch-request-filtered", "watch-request shop/web --requests 1 --path /new --status 5xx");
    check(
        &cluster,
        "watch-request-of-a-header-that-is-not-logged",
        "watch-request shop/web --header x-tenant",
    );
    check(&cluster, "watch-request-of-cookies", "watch-request shop/web --header Cookie");
    check(&cluster, "watch-request-of-no-gateway", "watch-request shop/wbe");
    let first = |name: &str| {
        run(&format!("watch-request {name} --requests 1 --kubeconfig {}", cluster.kubeconfig.display()), "")
    };
    assert!(first("shop/web").status.success());
    assert_eq!([first("web"), first("-n shop web")], [first("shop/web"), first("shop/web")]);
    assert_eq!(first("-n other web").status.code(), Some(2));
}

#[test]
fn watch_request_infers_the_rules_of_lines_in_the_format_of_ingress_nginx() {
    let twins = "
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: twin, namespace: shop, generation: 1}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  hostnames: [twin.shop.test]
  rules:
  - matches: [{path: {type: PathPrefix, value: /both}}]
    backendRefs: [{group: '', kind: Service, name: blue, port: 8080, weight: 1}]
";
    let log = [
        ("/cart?secret=1", 200, "shop-blue-8080", "10.0.0.7:8080"),
        ("/both", 200, "shop-blue-8080", "10.0.0.7:8080"),
        ("/new", 503, "shop-green-8080", "-"),
        ("/cart", 404, "upstream-default-backend", "-"),
        (r"/\x0A\x1B[31m", 200, "shop-deleted-80", "10.0.0.8:80"),
    ];
    let log = log.map(|(target, status, backend, endpoint)| {
        format!(r#"192.0.2.9 - ann [29/Nov/2025:00:00:00 +0000] "GET {target} HTTP/1.1" {status} 5 "-" "curl" 80 0.003 [{backend}] [] {endpoint} - - - 1f"#)
    });
    let cluster =
        Cluster::start("watch-nginx", &(manifests() + twins + &data_plane("RUST_LOG", &log)), EVERYTHING);
    check(&cluster, "watch-request-nginx", "watch-request shop/web --requests 5");
    check(&cluster, "watch-request-nginx-host", "watch-request shop/web --requests 1 --host twin.shop.test");
}

#[test]
fn watch_request_needs_the_access_log_and_the_right_to_read_it() {
    let silent = data_plane("POSTERN_NO_ACCESS_LOG", &[]);
    let cluster = Cluster::start("watch-silent", &(manifests() + &silent), EVERYTHING);
    check(&cluster, "watch-request-without-a-log", "watch-request shop/web");
    let manifests = manifests() + &data_plane("RUST_LOG", &[]);
    let cluster = Cluster::start("watch-rights", &manifests, |path| !path.ends_with("/log"));
    check(&cluster, "watch-request-without-rights", "watch-request shop/web");
}

#[test]
fn plugin_of_kubectl_reads_the_cluster_unless_it_gets_files() {
    let plugin = |arguments: &[&str]| {
        let mut command = postern();
        command.arg0("/usr/local/bin/kubectl-postern").args(arguments);
        command
    };
    let cluster = Cluster::start("live-plugin", &manifests(), EVERYTHING);
    let seen = |mut command: Command| {
        command.env("KUBECONFIG", &cluster.kubeconfig);
        finish(command, "")
    };
    let table = seen(plugin(&["table", "shop/new"]));
    assert!(String::from_utf8_lossy(&table.stdout).starts_with("Gateway shop/new"), "{table:?}");
    let table = seen(plugin(&["table", "-f", "edge.yaml", "edge/west"]));
    assert!(String::from_utf8_lossy(&table.stdout).starts_with("Gateway edge/west"), "{table:?}");
    let help = seen(plugin(&["route", "--help"]));
    let usage = "Usage: kubectl postern route [OPTIONS] [METHOD] [URL]";
    assert!(String::from_utf8_lossy(&help.stdout).contains(usage), "{help:?}");
    assert!(String::from_utf8_lossy(&help.stdout).contains("\n  kubectl postern route -f "), "{help:?}");
}

#[test]
fn plugin_without_a_kubeconfig_suggests_files() {
    let mut command = postern();
    command.arg0("kubectl-postern").arg("lint").env_clear().env("HOME", "/no-such-home");
    let seen = transcript("", &finish(command, ""));
    let error = "error: cannot read the kubeconfig `/no-such-home/.kube/config`: no such file or directory\n";
    assert!(
        seen.contains(error) && seen.contains("hint: read manifests with `-f FILE`, or select"),
        "{seen}"
    );
}

/// Returns a Secret with a certificate that is valid for a week after the time of the tests.
fn secret(name: &str, hostname: &str) -> String {
    let key = KeyPair::generate().expect("a key");
    let mut certificate = CertificateParams::new([hostname.to_owned()]).expect("a valid name");
    certificate.not_after = date_time_ymd(2025, 12, 5);
    // Some exports begin with the root, whose dates and names do not count.
    let root = rcgen::generate_simple_self_signed(["root.test".to_owned()]).expect("a certificate");
    let pem = root.cert.pem() + &certificate.self_signed(&key).expect("a certificate").pem();
    let secret = serde_json::json!({
        "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
        "metadata": { "name": name, "namespace": "shop" },
        "data": { "tls.crt": STANDARD.encode(pem), "tls.key": STANDARD.encode(key.serialize_pem()) },
    });
    format!("---\n{secret}\n")
}

#[test]
fn check_finds_what_keeps_an_installation_from_working() {
    let manifests = manifests() + &secret("web", "other.shop.test");
    let cluster = Cluster::start("check", &manifests, |action| {
        action != "system:serviceaccount:postern-system:postern watch tlsroutes"
    });
    check(&cluster, "check", "check --cluster");
    check(&cluster, "check-json", "check --cluster -o json");
    insta::assert_snapshot!("check-files", transcript("check -f -", &run("check -f -", &manifests)));
}

#[test]
fn check_asks_for_the_rights_on_policies_only_where_there_are_some() {
    let policy = "\n---\napiVersion: postern.dev/v1alpha1\nkind: TrafficPolicy\nmetadata: {name: small, namespace: shop}\n\
                  spec: {targetSelectors: [{kind: Gateway}], compression: {}}\n";
    for (manifests, is_needed) in [(manifests(), false), (manifests() + policy, true)] {
        let cluster =
            Cluster::start("check-policies", &manifests, |action| !action.ends_with(" trafficpolicies"));
        let output = run(&format!("check --cluster --kubeconfig {}", cluster.kubeconfig.display()), "");
        let says = String::from_utf8_lossy(&output.stdout);
        for right in ["list and watch `trafficpolicies`", "patch `trafficpolicies/status`"] {
            assert_eq!(says.contains(&format!("lacks permission to {right}")), is_needed, "{right}: {says}");
        }
    }
}

#[test]
fn check_names_the_pods_that_lag() {
    let pods = "1 of 2 ready pods have not confirmed the current configuration: `web-2`";
    let manifests = manifests()
        .replace("Programmed, message: Served", &format!("Programmed, message: 'Served. Warning: {pods}'"));
    let cluster = Cluster::start("check-lagging", &manifests, EVERYTHING);
    let output = run(&format!("check --cluster -o json --kubeconfig {}", cluster.kubeconfig.display()), "");
    let says = String::from_utf8_lossy(&output.stdout);
    assert!(says.contains("lagging pods") && says.contains(&format!("\"{pods}: check that")), "{says}");
}

#[test]
fn check_says_what_it_may_not_see() {
    let only_one = Cluster::start("check-rights", &manifests(), |path| {
        path.contains("/namespaces/shop/") && !path.contains("secrets")
    });
    check(&only_one, "check-of-one-namespace", "check --cluster");
    let nothing = Cluster::start("check-nothing", "{}", EVERYTHING);
    check(&nothing, "check-without-gateway-api", "check --cluster");
}
