//! What `postern serve` makes of values that can be read in more than one way: variables, patterns, expressions and `Host`.

use std::net::SocketAddr;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::Server;

const HOST: &str = "app.shop.localhost";
const CHECK: &str = "csrf: {}";
const BACKEND: &str = "backendRefs: [{name: app, port: 80}]";

fn serve(name: &str, edits: &[(&str, &str)]) -> (Folder, Server, SocketAddr) {
    let folder = Folder::with(name, &[("site.yaml", &changed("logins.yaml", edits))]);
    let mut server =
        Server::start_in(&folder.0, ["-f", ".", "--dev", "--bind", "80=127.0.0.1:0", "--var", "SET=right"]);
    let web = server.listener("shop/web http");
    (folder, server, web)
}

#[test]
fn variable_without_a_value_is_no_key_and_no_condition() {
    let keys = "authentication: {anyOf: [{apiKey: {secretRefs: [{name: client}]}}]}";
    for (written, sent, status) in [
        ("${SET}", "right", 200),
        ("x${a}7", "x${a}7", 200),
        ("${key}", "${key}", 500),
        ("live-${KEY}", "live-${KEY}", 500),
        ("<path:shop#key>", "<path:shop#key>", 500),
    ] {
        let entry = format!("token: '{written}'");
        let allow =
            format!("authorization: {{allow: [{{headers: [{{name: X-Api-Key, anyOf: ['{written}']}}]}}]}}");
        let exempt = format!(
            "addresses: {{allow: []}}, exempt: [{{headers: [{{name: X-Api-Key, value: '{written}'}}]}}]"
        );
        for policy in [keys, &allow, &exempt] {
            let (_folder, _server, web) = serve("unset", &[(CHECK, policy), ("token: canary", &entry)]);
            assert_eq!(
                get(web, HOST, "/", &[&format!("X-Api-Key: {sent}")]).status,
                status,
                "{written} {policy}"
            );
        }
    }
}

#[test]
fn unsupported_expression_of_a_protected_route_closes_only_its_prefix() {
    for (expression, expected) in [
        ("(?i)/team/(?!public).*", [500, 500, 200]),
        (r"^\/team\/(?!public|open)[^|]*", [500, 200, 200]),
        ("/team/(?!public).*|/other", [500; 3]),
        ("/team/[(](?!public)|/other", [500; 3]),
        ("/team/(a|/other", [500; 3]),
        ("(?x)/te am/(?!public)", [500; 3]),
    ] {
        let path = format!("{{type: RegularExpression, value: '{expression}'}}");
        let edits = [
            ("kind: Gateway, name: web", "kind: HTTPRoute, name: auth"),
            ("auth.shop.localhost", HOST),
            ("{value: /oauth2}", &path),
        ];
        let (_folder, _server, web) = serve("prefix", &edits);
        assert_eq!(
            ["/team/a", "/TEAM/a", "/other"].map(|path| get(web, HOST, path, &[]).status),
            expected,
            "{expression}"
        );
    }
}

#[test]
fn header_pattern_for_responses_is_only_a_name() {
    let rule = format!(
        "filters: [{{type: CORS, cors: {{allowOrigins: ['https://a.test'], exposeHeaders: [x-amz-*]}}}}, \
         {{type: ResponseHeaderModifier, responseHeaderModifier: {{set: [{{name: X-Amz-Id, value: a}}], remove: [X-Amz-*]}}}}], {BACKEND}"
    );
    let (_folder, mut server, web) = serve("names", &[(BACKEND, &rule)]);
    let response = get(web, HOST, "/", &["Origin: https://a.test"]);
    assert_eq!(response.status, 200);
    assert_eq!(
        ["access-control-expose-headers", "x-amz-id"].map(|name| response.header(name)),
        ["x-amz-*", "a"]
    );
    server.says("is no pattern here");
}

#[test]
fn header_modifier_rewrites_the_host_after_policies_have_read_it() {
    let set = |host: &str| {
        format!(
            "{{type: RequestHeaderModifier, requestHeaderModifier: {{set: [{{name: Host, value: '{host}'}}]}}}}"
        )
    };
    let rewrite = "{type: URLRewrite, urlRewrite: {hostname: rewritten.test}}";
    let policy = "addresses: {allow: []}, exempt: [{hostnames: [inner.test]}, {hostnames: [app.shop.localhost], path: {value: /open}}]";
    for (of_rule, of_backend, expected) in [
        (set("inner.test"), String::new(), Some("inner.test")),
        (set("inner.test:8080"), String::new(), Some("inner.test:8080")),
        (format!("{rewrite}, {}", set("inner.test")), String::new(), Some("inner.test")),
        (format!("{}, {rewrite}", set("inner.test")), String::new(), Some("rewritten.test")),
        (rewrite.into(), set("[::1]:80"), Some("[::1]:80")),
        (set("a@inner.test"), String::new(), None),
        (set("inner.test:http"), String::new(), None),
        (set("*.test"), String::new(), None),
    ] {
        let rule =
            format!("filters: [{of_rule}], backendRefs: [{{name: app, port: 80, filters: [{of_backend}]}}]");
        let (_folder, _server, web) = serve("host", &[(BACKEND, &rule), (CHECK, policy)]);
        let response = get(web, HOST, "/open", &[]);
        match expected {
            Some(host) => assert_eq!(response.echo()["host"], host, "{rule}"),
            None => assert_eq!(response.status, 500, "{rule}"),
        }
        assert_eq!(get(web, HOST, "/", &[]).status, 403, "{rule}");
    }
}
