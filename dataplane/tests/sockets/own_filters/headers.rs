//! SetHeaders and ResponseRewrite.

use postern_dataplane_support::blocking::{Backend, Gateway, filtered};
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
