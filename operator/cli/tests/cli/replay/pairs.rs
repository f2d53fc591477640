//! With `--against`, the new rule of a request has to be like the old one.

use postern_support::folder::Folder;
use postern_support::run::postern;

use super::{TO_API, expect, guarded, line, object, route, shop};

const COMMAND: &str = "replay log -f new.yaml --against old.yaml --assume-secrets FORMAT";

/// Annotations, and what a route without them is reported with. Nothing is reported where the log decides.
const ANNOTATIONS: &[(&str, &str)] = &[
    ("affinity: cookie", "another affinity"),
    ("affinity: cookie & session-cookie-name: s & session-cookie-max-age: '60'", "another affinity"),
    ("app-root: /start", ""),
    ("auth-type: basic & auth-secret: users", "weaker protection"),
    ("auth-url: 'http://next.shop.svc.cluster.local/' & auth-response-headers: X-User", "weaker protection"),
    ("auth-url: 'https://login.test/a' & auth-signin: 'https://login.test/b'", "weaker protection"),
    ("backend-protocol: GRPC", "another transport"),
    ("backend-protocol: GRPCS", "another transport"),
    ("backend-protocol: HTTPS", "another transport"),
    (
        "backend-protocol: HTTPS & proxy-ssl-secret: shop/ca & proxy-ssl-verify: 'on' & proxy-ssl-name: api.test",
        "another transport",
    ),
    ("configuration-snippet: 'more_set_headers \"X-Frame-Options: DENY\";'", "other headers"),
    ("configuration-snippet: 'proxy_set_header X-Team shop;'", "other headers"),
    ("custom-http-errors: '404' & default-backend: next", "another destination"),
    ("default-backend: next", "another destination"),
    ("denylist-source-range: 192.0.2.0/24", "weaker protection"),
    ("enable-cors: 'true'", "other CORS settings"),
    ("enable-cors: 'true' & cors-allow-origin: 'https://a.test,https://b.test'", "other CORS settings"),
    ("limit-connections: '5'", "weaker limits"),
    ("limit-rps: '5'", "weaker limits"),
    ("load-balance: round_robin", "another affinity"),
    ("mirror-target: 'http://next.shop.svc.cluster.local$request_uri'", "other filters"),
    ("proxy-body-size: '0'", ""),
    ("proxy-body-size: 8m", "weaker limits"),
    ("proxy-connect-timeout: '3'", "other settings"),
    ("proxy-cookie-path: /a /b", "other filters"),
    ("proxy-next-upstream: error http_503", "other settings"),
    ("proxy-read-timeout: '600'", ""),
    ("proxy-request-buffering: 'off'", ""),
    ("rewrite-target: /b & x-forwarded-prefix: /a", "another path"),
    ("ssl-redirect: 'false'", ""),
    ("upstream-hash-by: $request_uri", "another affinity"),
    ("upstream-vhost: inner.test", "another host"),
    ("use-regex: 'true'", ""),
    ("whitelist-source-range: 203.0.113.0/24", "weaker protection"),
];

/// Returns an Ingress for `/a`, with annotations that are separated by ` & `.
fn ingress(annotations: &str) -> String {
    let each = annotations.split(" & ").map(|annotation| format!("nginx.ingress.kubernetes.io/{annotation}"));
    let path = "{path: /a, pathType: Prefix, backend: {service: {name: api, port: {number: 80}}}}";
    let spec = format!("ingressClassName: nginx, rules: [{{host: shop.test, http: {{paths: [{path}]}}}}]");
    object("Ingress", &format!("a, annotations: {{{}}}", Vec::from_iter(each).join(", ")), &spec)
}

/// Returns the Services, and a ConfigMap that allows snippets.
fn surroundings() -> String {
    let services = ["api", "next"].map(|name| object("Service", name, "ports: [{port: 80}]")).concat();
    services + &config_map("allow-snippet-annotations: 'true', annotations-risk-level: Critical")
}

fn config_map(data: &str) -> String {
    format!(
        "---\n{{apiVersion: v1, kind: ConfigMap, metadata: {{name: ingress-nginx-controller}}, data: {{{data}}}}}\n"
    )
}

fn with_plain_route(name: &str) -> Folder {
    Folder::with(name, &[("new.yaml", &shop(&[route("a", "", TO_API)])), ("log", &line("/a"))])
}

#[test]
#[expect(clippy::print_stdout, reason = "the last line names the case that fails")]
fn lost_annotation_is_named() {
    let folder = with_plain_route("replay-lost-annotation");
    for (annotations, difference) in ANNOTATIONS {
        println!("{annotations}");
        folder.write("old.yaml", ingress(annotations) + &surroundings());
        if difference.is_empty() {
            expect(&folder, COMMAND, 0, &["1 same"]);
        } else {
            expect(&folder, COMMAND, 1, &[&format!("would go to shop/api:80 with {difference}")]);
        }
    }
}

#[test]
#[expect(clippy::print_stdout, reason = "the last line names the case that fails")]
fn faithful_conversion_is_the_same() {
    let folder = Folder::with("replay-converted", &[("log", &line("/a").replace(" http ", " https "))]);
    let certificates = "auth-tls-secret: shop/ca & auth-tls-verify-client: 'on'";
    let authority =
        rcgen::generate_simple_self_signed(["ca.test".to_owned()]).expect("the name is valid").cert.pem();
    let rest = format!(
        "{}---\n{{apiVersion: v1, kind: Secret, metadata: {{name: ca, namespace: shop}}, stringData: {{ca.crt: {authority:?}}}}}",
        surroundings()
    );
    for annotations in ANNOTATIONS.iter().map(|(annotations, _)| *annotations).chain([certificates]) {
        println!("{annotations}");
        let old =
            ingress(annotations).replace("rules:", "tls: [{hosts: [shop.test], secretName: tls}], rules:");
        folder.write("old.yaml", old + &rest);
        let convert =
            "from-ingress -f old.yaml --assume-secrets --config-map default/ingress-nginx-controller";
        let converted = postern().current_dir(&folder.0).args(convert.split(' ')).output().expect("it runs");
        folder.write("new.yaml", String::from_utf8(converted.stdout).expect("UTF-8") + &rest);
        // No log has credentials, or the number of requests in progress.
        if annotations.starts_with("auth-") || annotations.starts_with("limit-connections") {
            expect(&folder, COMMAND, 3, &["0 different, 1 undecided", "the log lacks", "or be refused"]);
        } else {
            expect(&folder, COMMAND, 0, &["1 same"]);
        }
    }
}

#[test]
fn services_of_old_ingresses_are_assumed_like_those_of_routes() {
    let folder = with_plain_route("replay-assumed-services");
    folder.write("old.yaml", ingress("rewrite-target: /b"));
    expect(&folder, COMMAND, 1, &["would go to shop/api:80 with another path"]);
    folder.write("old.yaml", ingress("ssl-redirect: 'false'"));
    expect(&folder, COMMAND, 0, &["1 same"]);
}

#[test]
fn unusable_old_rule_is_undecided_and_its_problem_is_named() {
    let folder = with_plain_route("replay-unusable");
    let firewall = "enable-modsecurity: 'true' & modsecurity-snippet: SecRuleEngine On";
    for (old, problem) in [
        (ingress("custom-headers: shop/gone") + &surroundings(), "custom-headers"),
        (ingress(firewall) + &surroundings(), "modsecurity"),
        (shop(&[route("b", "", TO_API)]), "no old rule matches"),
    ] {
        folder.write("old.yaml", old);
        let seen = expect(&folder, COMMAND, 3, &["the old manifests do not show how", "1 undecided"]);
        assert!(
            seen.lines().any(|line| line.contains("may go to") && line.contains(problem)),
            "{problem}:\n{seen}"
        );
    }
}

#[test]
fn few_requests_without_an_old_rule_leave_the_replay_undecided() {
    let folder = with_plain_route("replay-minority");
    folder.write("old.yaml", shop(&[route("a", "", TO_API)]));
    folder.write("new.yaml", shop(&[route("a", "", TO_API), route("b", "", TO_API)]));
    expect(&folder, COMMAND, 0, &["1 same"]);
    folder.write("log", ["/a", "/a", "/b"].map(line).concat());
    expect(&folder, COMMAND, 3, &["2 same", "1 undecided"]);
}

#[test]
fn edit_of_routes_differs_unless_the_log_decides_it() {
    let folder = with_plain_route("replay-edited");
    let selecting = |app: &str| {
        shop(&[route("a", "", TO_API)]).replace("ports:", &format!("selector: {{app: {app}}}, ports:"))
    };
    let allowing = |more: &str| {
        shop(&[guarded("a", "AccessPolicy", &format!("addresses: {{allow: [203.0.113.0/24, {more}]}}"))])
    };
    let limiting =
        |max: &str| shop(&[guarded("a", "TrafficPolicy", &format!("requestBody: {{max: {max}}}"))]);
    let running = |settings: &str| {
        let reference = "infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: p}}, listeners";
        shop(&[
            route("a", "", TO_API),
            object("PosternParameters", "p", &format!("dataPlane: {{{settings}}}")),
        ])
        .replace("listeners", reference)
    };
    for (old, new, code, part) in [
        (
            selecting("blue"),
            selecting("green"),
            1,
            r#"was backend.selector.app: "blue"; now backend.selector.app: "green""#,
        ),
        (
            selecting("blue"),
            selecting("blue").replace("web", "edge").replace("name: a,", "name: b,"),
            0,
            "1 same",
        ),
        (allowing(""), allowing("10.0.0.0/8"), 1, "weaker protection"),
        (allowing("10.0.0.0/8"), allowing(""), 0, "1 same"),
        (allowing("10.0.0.0/8"), allowing("10.0.0.0/9"), 0, "1 same"),
        (allowing("10.0.0.0/9"), allowing("10.0.0.0/8"), 1, "weaker protection"),
        (
            allowing("10.0.0.0/8], deny: [10.1.0.0/16"),
            allowing("10.1.1.0/24], deny: [10.1.0.0/16"),
            1,
            "weaker protection",
        ),
        (limiting("1Mi"), limiting("2Mi"), 1, "weaker limits"),
        (limiting("2Mi"), limiting("1Mi"), 0, "1 same"),
        (running(""), running("trustedProxies: [10.0.0.0/8]"), 1, "other parameters"),
        (running(""), running("workers: 3"), 0, "1 same"),
    ] {
        folder.write("old.yaml", old);
        folder.write("new.yaml", new);
        expect(&folder, COMMAND, code, &[part]);
    }
}

#[test]
fn each_old_rule_is_compared_with_the_one_that_replaces_it() {
    let office = guarded("b", "AccessPolicy", "addresses: {allow: [203.0.113.0/24]}");
    let old = shop(&[route("a", "", TO_API), office.replace("value: /b", "value: /a/b")]);
    let folder = with_plain_route("replay-merged");
    folder.write("old.yaml", old);
    folder.write("log", ["/a", "/a/b", "/a/c", "/a/b/c"].map(line).concat());
    expect(&folder, COMMAND, 1, &["2 requests under /a/b", "restricted -> open", "2 same, 2 different"]);
}

#[test]
fn certificate_has_to_stay_valid_for_the_host() {
    let serving = |secret: &str, host: Option<&str>| {
        let listener = format!("port: 443, protocol: HTTPS, tls: {{certificateRefs: [{{name: {secret}}}]}}");
        let manifests = shop(&[route("a", "", TO_API)]).replace("port: 80, protocol: HTTP", &listener);
        let Some(host) = host else { return manifests };
        let pair = rcgen::generate_simple_self_signed([host.to_owned()]).expect("the name is valid");
        format!(
            "{manifests}---\n{{apiVersion: v1, kind: Secret, metadata: {{name: {secret}, namespace: shop}}, \
            type: kubernetes.io/tls, stringData: {{tls.crt: {:?}, tls.key: {:?}}}}}",
            pair.cert.pem(),
            pair.signing_key.serialize_pem()
        )
    };
    let folder = Folder::with("replay-certificates", &[("log", &line("/a").replace(" http ", " https "))]);
    let (right, wrong) = (Some("shop.test"), Some("other.test"));
    for (old, secret, new, code) in [
        (right, "tls", right, 0),
        (right, "tls", wrong, 1),
        (None, "tls", None, 0),
        (None, "next", right, 0),
        (None, "next", wrong, 1),
        (None, "next", None, 1),
    ] {
        folder.write("old.yaml", serving("tls", old));
        folder.write("new.yaml", serving(secret, new));
        expect(&folder, COMMAND, code, &[if code == 0 { "1 same" } else { "with another certificate" }]);
    }
}

#[test]
fn forgotten_host_is_the_example_and_a_minority_does_not_pass() {
    let folder = with_plain_route("replay-forgotten");
    folder
        .write("old.yaml", shop(&[route("a", "", TO_API).replace("shop.test", "shop.test, www.shop.test")]));
    let without_host = line("/a").replace("shop.test", "-");
    folder.write("log", without_host.repeat(2) + &line("/a"));
    expect(
        &folder,
        COMMAND,
        3,
        &["GET http://www.shop.test/a", "may get 404", "most lines could not be decided"],
    );
    folder.write("log", "what?\n".repeat(2) + &line("/a"));
    expect(&folder, COMMAND, 3, &["most lines could not be decided", "unreadable lines with --log-format"]);
    folder.write("log", without_host + &line("/a"));
    expect(&folder, COMMAND, 0, &["1 same, 0 different, 1 undecided"]);
}

#[test]
fn log_format_comes_from_the_config_map() {
    let folder = with_plain_route("replay-config-map");
    let format = "log-format-upstream: '$scheme|$host|$request|$status|$proxy_upstream_name|$geoip2_city'";
    let service = object("Service", "api", "ports: [{port: 80}]");
    folder.write("old.yaml", [ingress("ssl-redirect: 'false'"), service, config_map(format)].concat());
    folder.write("log", line("/a") + "http|shop.test|GET /a HTTP/1.1|200|shop-api-80|Bern\n");
    expect(&folder, COMMAND, 0, &["2 same"]);
}
