//! SetHeaders and ResponseRewrite.

use postern_config::{HeaderMatch, ValueMatch};
use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered, h2c};
use serde_json::{Value, json};

use super::{answering, get, serve};

fn from(headers: &[(&str, &str)]) -> Value {
    headers.iter().map(|(name, from)| json!({ "name": name, "from": from })).collect()
}

#[test]
fn request_headers_come_from_attributes_and_never_from_the_client() {
    let (backend, mirror) = (Backend::echo(), Backend::echo());
    let request = from(&[
        ("x-client", "client.address"),
        ("x-user", "url.query.user"),
        ("x-session", "http.request.cookie.id"),
        ("x-a", "http.request.header.x-b"),
        ("x-b", "http.request.header.x-a"),
        ("x-chain", "http.request.header.x-forwarded-for"),
        ("x-forwarded-host", "url.query.host"),
    ]);
    let copy =
        json!({ "type": "requestMirror", "backend": "shop/copy:80", "numerator": 1, "denominator": 1 });
    let rule = filtered("/", "shop/web:80", json!([copy, { "type": "setHeaders", "request": request }]));
    let gateway =
        Gateway::start(&[rule], &[("shop/web:80", backend.address()), ("shop/copy:80", mirror.address())]);
    gateway.ask(
        "GET /?host=b%0D%0Ac HTTP/1.1\r\nHost: a\r\nX-Client: forged\r\nX-User: forged\r\nX_User: forged\r\n\
         X-Forwarded-For: forged\r\nCookie: id= 7\r\nX-A: 1\r\nX-B: 2\r\n\r\n",
    );
    let received = &backend.received()[0];
    let head = received.head.to_ascii_lowercase();
    for line in [
        "x-client: 127.0.0.1",
        "x-session: 7",
        "x-a: 2",
        "x-b: 1",
        "x-chain: 127.0.0.1",
        "x-forwarded-host: b%0d%0ac",
    ] {
        assert!(head.contains(&format!("\r\n{line}\r\n")), "{line} in {head}");
    }
    for head in [&received.head, &mirror.await_received(1)[0].head] {
        assert!(!head.contains("forged"), "{head}");
    }
}

#[test]
fn each_filter_sets_its_response_headers_from_the_request() {
    let set = |headers: &[(&str, &str)]| json!({ "type": "setHeaders", "response": from(headers) });
    let filters = json!([
        set(&[("x-path", "url.path")]),
        set(&[("x-id", "url.query.id"), ("x-host", "server.address")])
    ]);
    let answer = serve(filters, &answering("200 OK\r\nX-Id: own\r\nX-Path: own")).ask(&get("/menu"));
    assert_eq!(
        ["x-path", "x-id", "x-host"].map(|name| answer.headers(name)),
        [vec!["/menu"], vec![], vec!["a"]]
    );
}

fn response_rewrite() -> Value {
    let entries = |pairs: &[(&str, &str)]| {
        Value::from_iter(pairs.iter().map(|(from, to)| json!({ "from": from, "to": to })))
    };
    json!({
        "type": "responseRewrite",
        "location": entries(&[("http://app:8080/", "/"), ("/", "/shop/")]),
        "cookieDomain": entries(&[("app.internal", "shop.test"), ("localhost", "")]),
        "cookiePath": entries(&[("/", "/shop/")]),
    })
}

#[test]
fn response_rewrite_changes_urls_and_the_scope_of_each_cookie() {
    let cases = [
        ("location", "http://app:8080/a?b", "/a?b"),
        ("location", "http://app:8080//evil.test", "/evil.test"),
        ("location", "http://app:8080/\\evil.test", "/evil.test"),
        ("location", "/login", "/shop/login"),
        ("location", "https://other.test/", "https://other.test/"),
        ("refresh", "5; URL='/next'", "5; URL='/shop/next'"),
        ("refresh", "5", "5"),
        (
            "set-cookie",
            "a=1; Domain=.APP.internal; path=/cart; Secure",
            "a=1; Domain=.shop.test; path=/shop/cart; Secure",
        ),
        ("set-cookie", "path=/; Domain=localhost; HttpOnly", "path=/; HttpOnly"),
        ("set-cookie", "b=2;Domain=my.app.internal;Path;", "b=2;Domain=my.app.internal;Path;"),
    ];
    let lines: String = cases.iter().map(|(name, sent, _)| format!("\r\n{name}: {sent}")).collect();
    let answer = serve(json!([response_rewrite()]), &answering(format!("302 Found{lines}"))).ask(&get("/"));
    let received = ["location", "refresh", "set-cookie"].map(|name| answer.headers(name)).concat();
    assert_eq!(received, cases.map(|(.., expected)| expected));
}

#[test]
fn response_rewrite_leaves_the_redirect_of_a_filter_alone() {
    let redirect = json!({ "type": "regexRedirect", "pattern": "^/$", "location": "/shop/", "statusCode": 302, "keepQuery": true });
    let answer = serve(json!([response_rewrite(), redirect]), &Backend::echo()).ask(&get("/"));
    assert_eq!(answer.header("location"), Some("/shop/"));
}

#[test]
fn templates_replace_append_and_remove_in_order() {
    let backend = Backend::echo();
    let when = |pattern| json!({ "attribute": "url.query.v", "pattern": pattern });
    let request = json!([
        { "name": "x-url", "value": "%{url.scheme}://%{http.request.header.host}%{url.target|escape} %%{" },
        { "name": "x-gone", "value": "%{url.query.missing}" },
        { "name": "x-list", "value": "%{url.query.missing}", "append": true },
        { "name": "x-list", "value": "two", "append": true },
        { "name": "x-version", "value": "any" },
        { "name": "x-version", "value": "whole", "when": when("1.") },
        { "name": "x-version", "value": "part", "when": when("1") },
    ]);
    let rewrite = json!({ "type": "regexRewrite", "pattern": "a", "substitution": "b" });
    let gateway = serve(json!([rewrite, { "type": "setHeaders", "request": request }]), &backend);
    gateway.ask("GET /a?v=12 HTTP/1.1\r\nHost: A:80\r\nX-Gone: 1\r\nX-List: one\r\n\r\n");
    let received = &backend.received()[0];
    assert_eq!(
        ["x-url", "x-gone", "x-list", "x-version"].map(|name| received.header(name).join(",")),
        ["http://A:80%2Fa%3Fv%3D12 %{", "", "one,two", "whole"]
    );
    assert_eq!(gateway.ask(&get(&format!("/?v={}", "1".repeat(9000)))).status, 431);
}

#[test]
fn backend_gets_the_headers_of_proxies_as_the_filter_sets_them() {
    let backend = Backend::echo();
    let names = [
        "x-forwarded-for",
        "x-forwarded-host",
        "x-forwarded-port",
        "x-forwarded-proto",
        "x-real-ip",
        "x-scheme",
        "x-request-id",
    ];
    let mut request = Vec::from_iter(names.map(|name| json!({ "name": name, "value": "set" })));
    request.push(json!({ "name": "forwarded", "value": "" }));
    let rule = filtered("/", "shop/web:80", json!([{ "type": "setHeaders", "request": request }]));
    let config = config(&[rule], &[("shop/web:80", backend.address())]);
    Gateway::with(|it| it.request_id = "x-request-id".parse().ok(), config).ask(&get("/"));
    let received = &backend.received()[0];
    assert_eq!(names.map(|name| received.header(name).join(",")), ["set"; 7]);
    assert!(received.header("forwarded").is_empty(), "{}", received.head);
}

#[test]
fn response_entry_applies_to_its_statuses() {
    let entry = |name, statuses| json!({ "name": name, "value": "set", "statuses": [statuses] });
    let filter = json!({ "type": "setHeaders", "response": [entry("x-a", "200-299"), entry("x-b", "404")] });
    let answer = serve(json!([filter]), &answering("404 Not Found\r\nX-A: own")).ask(&get("/"));
    assert_eq!(["x-a", "x-b"].map(|name| answer.headers(name)), [["own"], ["set"]]);
}

#[test]
fn host_is_matched_and_read_in_http2_and_in_absolute_form() {
    let backend = Backend::echo();
    let request = json!([{ "name": "x-host", "value": "%{http.request.header.host} %{server.address}" }]);
    let mut rule = filtered("/", "shop/web:80", json!([{ "type": "setHeaders", "request": request }]));
    let one_label =
        HeaderMatch { name: "host".into(), value: ValueMatch::RegularExpression(r"[^.]+\.test".into()) };
    rule["matches"][0]["headers"] = json!([one_label]);
    let gateway = Gateway::start(&[rule], &[("shop/web:80", backend.address())]);
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let sender = runtime.block_on(h2c::connect(gateway.address(80)));
    for (host, status) in [("A.test:80", 200), ("b.a.test", 404)] {
        assert_eq!(
            runtime.block_on(h2c::ask(&sender, h2c::get(host, "/"))).expect("a response").head.status,
            status
        );
        assert_eq!(
            gateway.ask(&format!("GET http://{host}/ HTTP/1.1\r\nHost: {host}\r\n\r\n")).status,
            status
        );
    }
    let hosts = Vec::from_iter(backend.received().iter().map(|it| it.header("x-host").join(",")));
    assert_eq!(hosts, ["A.test:80 a.test"; 2]);
}

#[test]
fn no_spelling_of_a_path_evades_or_meets_a_condition() {
    let backend = Backend::echo();
    let request = json!([
        { "name": "x-path", "from": "url.path" },
        { "name": "x-admin", "value": "path", "when": { "attribute": "url.path", "pattern": "/admin.*" } },
        { "name": "x-admin", "value": "target", "append": true, "when": { "attribute": "url.target", "pattern": "/admin.q" } },
    ]);
    let gateway = serve(json!([{ "type": "setHeaders", "request": request }]), &backend);
    let cases = [
        ("/%61dmin?q", "/admin", "path,target"),
        ("/x/../admin?q", "/admin", "path,target"),
        ("//admin?q", "//admin", "path,target"),
        ("/admin/../x?q", "/x", ""),
    ];
    for (index, (target, path, met)) in cases.into_iter().enumerate() {
        gateway.ask(&get(target));
        let received = &backend.received()[index];
        assert_eq!(
            ["x-path", "x-admin"].map(|name| received.header(name).join(",")),
            [path, met],
            "{target}"
        );
    }
}

#[test]
fn filters_cannot_multiply_a_header_without_bound() {
    let backend = Backend::echo();
    let entry = json!({ "name": "x-a", "from": "http.request.header.x-a", "append": true });
    let filter = json!({ "type": "setHeaders", "request": vec![entry; 64] });
    let answer = serve(json!([filter, filter]), &backend)
        .ask(&format!("GET / HTTP/1.1\r\nHost: a\r\nX-A: {}\r\n\r\n", "a".repeat(100)));
    assert_eq!((answer.status, backend.connections()), (431, 0));
}
