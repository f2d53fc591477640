//! Filters of rules and of backendRefs.

use std::io::Write;

use postern_dataplane_support::blocking::{
    self, Backend, Gateway, answering, certificate, config, filtered, handshake, rule,
};
use serde_json::{Value, json};

fn gateway(filters: Value) -> (Gateway, Backend) {
    under("/", filters)
}

fn under(path: &str, filters: Value) -> (Gateway, Backend) {
    let backend = Backend::echo();
    let gateway =
        Gateway::start(&[filtered(path, "shop/web:80", filters)], &[("shop/web:80", backend.address())]);
    (gateway, backend)
}

#[test]
fn request_header_modifier_sets_adds_and_removes() {
    let (gateway, backend) = gateway(json!([{
        "type": "requestHeaderModifier",
        "set": [{ "name": "x-set", "value": "new" }, { "name": "x-set-new", "value": "new" }, { "name": "host", "value": "no" }],
        "add": [{ "name": "x-add", "value": "two" }, { "name": "x-add-new", "value": "new" }],
        "remove": ["x-gone", "x-never"],
    }]));
    gateway.ask("GET / HTTP/1.1\r\nHost: a\r\nX-Set: old\r\nX-Set: older\r\nX-Add: one\r\nX-Gone: 1\r\nX-Kept: 1\r\n\r\n");
    let received = &backend.received()[0];
    for (name, values) in [
        ("x-set", &["new"][..]),
        ("x-set-new", &["new"]),
        ("x-add", &["one", "two"]),
        ("x-add-new", &["new"]),
        ("x-gone", &[]),
        ("x-kept", &["1"]),
        ("host", &["a"]),
    ] {
        assert_eq!(received.header(name), values, "{name}");
    }
}

#[test]
fn utf8_in_the_value_of_a_header_modifier_reaches_the_backend() {
    let (gateway, backend) = gateway(json!([{
        "type": "requestHeaderModifier",
        "set": [{ "name": "x-set", "value": "jürgen" }],
        "add": [{ "name": "x-add", "value": "jürgen" }],
    }]));
    assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 200);
    // The backend reads the bytes of UTF-8 as Latin-1.
    for name in ["x-set", "x-add"] {
        assert_eq!(backend.received()[0].header(name), ["j\u{c3}\u{bc}rgen"], "{name}");
    }
}

#[test]
fn connection_header_cannot_remove_what_a_filter_sets() {
    let (gateway, backend) = gateway(
        json!([{ "type": "requestHeaderModifier", "set": [{ "name": "x-user", "value": "alice" }] }]),
    );
    assert_eq!(
        gateway.ask("GET / HTTP/1.1\r\nHost: a\r\nConnection: x-user\r\nX-User: bob\r\n\r\n").status,
        200
    );
    assert_eq!(backend.received()[0].header("x-user"), ["alice"]);
}

#[test]
fn response_header_modifier_sets_adds_and_removes() {
    let backend =
        answering("HTTP/1.1 200 OK\r\nX-Set: old\r\nX-Add: one\r\nX-Gone: 1\r\nContent-Length: 2\r\n\r\nok");
    let filters = json!([{
        "type": "responseHeaderModifier",
        "set": [{ "name": "x-set", "value": "new" }],
        "add": [{ "name": "x-add", "value": "two" }],
        "remove": ["x-gone"],
    }]);
    let gateway =
        Gateway::start(&[filtered("/", "shop/web:80", filters)], &[("shop/web:80", backend.address())]);
    let answer = gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    assert_eq!(answer.body, "ok");
    for (name, values) in [("x-set", &["new"][..]), ("x-add", &["one", "two"]), ("x-gone", &[])] {
        assert_eq!(answer.headers(name), values, "{name}");
    }
}

#[test]
fn response_header_modifier_applies_to_redirects_but_not_to_faults() {
    let modifier = json!({ "type": "responseHeaderModifier", "set": [{ "name": "cache-control", "value": "max-age=60" }] });
    let mut redirect =
        filtered("/old", "shop/web:80", json!([modifier, { "type": "requestRedirect", "statusCode": 301 }]));
    redirect["action"]["backends"] = json!([]);
    let mut config = config(&[redirect, filtered("/", "shop/none:80", json!([modifier]))], &[]);
    config["backends"] = json!({ "shop/none:80": { "endpoints": [] } });
    let gateway = Gateway::with(|_| (), config);
    for (path, status, header) in [("/old", 301, Some("max-age=60")), ("/", 503, None)] {
        let answer = gateway.ask(&format!("GET {path} HTTP/1.1\r\nHost: a\r\n\r\n"));
        assert_eq!((answer.status, answer.header("cache-control")), (status, header), "{path}");
    }
}

#[test]
fn cors_preflight_is_answered_and_responses_name_the_allowed_origin() {
    let cors = json!({
        "type": "cors", "allowOrigins": ["https://www.foo.com", "https://*.bar.com"], "allowCredentials": true,
        "allowMethods": ["GET", "OPTIONS"], "allowHeaders": ["*"], "exposeHeaders": ["x-a", "x-b"], "maxAge": 3600,
    });
    // The backend does not see the origin, and the filter still knows it.
    let modifier = json!({ "type": "requestHeaderModifier", "remove": ["origin"] });
    let (gateway, backend) = gateway(json!([cors, modifier]));
    let ask = |method: &str, origin: &str| {
        gateway.ask(&format!(
            "{method} / HTTP/1.1\r\nHost: a\r\nOrigin: {origin}\r\nAccess-Control-Request-Method: GET\r\n\
             Access-Control-Request-Headers: x-1, x-2\r\n\r\n"
        ))
    };
    let preflight = ask("OPTIONS", "https://www.foo.com");
    assert_eq!((preflight.status, &*preflight.body), (200, ""));
    for (name, value) in [
        ("access-control-allow-origin", "https://www.foo.com"),
        ("access-control-allow-credentials", "true"),
        ("access-control-allow-methods", "GET, OPTIONS"),
        ("access-control-allow-headers", "x-1, x-2"),
        ("access-control-expose-headers", "x-a, x-b"),
        ("access-control-max-age", "3600"),
        ("vary", "origin"),
    ] {
        assert_eq!(preflight.headers(name), [value], "{name}");
    }
    assert!(backend.received().is_empty());
    for (method, origin, allowed) in [
        ("GET", "https://www.bar.com", Some("https://www.bar.com")),
        ("GET", "https://foobar.com", None),
        ("OPTIONS", "https://foobar.com", None),
    ] {
        let answer = ask(method, origin);
        assert_eq!(
            (answer.status, answer.header("access-control-allow-origin")),
            (200, allowed),
            "{method} {origin}"
        );
        assert_eq!(
            answer.header("access-control-allow-credentials"),
            allowed.map(|_| "true"),
            "{method} {origin}"
        );
    }
    assert!(backend.received().iter().all(|received| received.header("origin").is_empty()));
}

#[test]
fn cors_headers_replace_those_of_the_backend_and_are_on_faults() {
    let backend =
        answering("HTTP/1.1 200 OK\r\nAccess-Control-Allow-Origin: https://b\r\nContent-Length: 0\r\n\r\n");
    let cors = |origins: Value| json!([{ "type": "cors", "allowOrigins": origins, "maxAge": 5 }]);
    let rules = [
        filtered("/public", "shop/web:80", cors(json!(["*"]))),
        filtered("/private", "shop/web:80", cors(json!(["https://a"]))),
        filtered("/none", "shop/none:80", cors(json!(["https://a"]))),
    ];
    let mut config = config(&rules, &[("shop/web:80", backend.address())]);
    config["backends"]["shop/none:80"] = json!({ "endpoints": [] });
    let gateway = Gateway::with(|_| (), config);
    for (path, origin, status, allowed) in [
        ("/public", "", 200, &["*"][..]),
        ("/private", "Origin: https://a\r\n", 200, &["https://a"]),
        ("/private", "Origin: https://b\r\n", 200, &[]),
        ("/private", "", 200, &[]),
        ("/none", "Origin: https://a\r\n", 503, &["https://a"]),
    ] {
        let answer = gateway.ask(&format!("GET {path} HTTP/1.1\r\nHost: a\r\n{origin}\r\n"));
        assert_eq!(answer.status, status, "{path} {origin}");
        assert_eq!(answer.headers("access-control-allow-origin"), allowed, "{path} {origin}");
    }
}

fn mirror_to(backend: &str, numerator: u32) -> Value {
    json!({ "type": "requestMirror", "backend": backend, "numerator": numerator, "denominator": 100 })
}

#[test]
fn request_mirror_sends_copies_whose_responses_are_ignored() {
    let backend = Backend::echo();
    let mirror = answering("HTTP/1.1 500 Internal Server Error\r\nContent-Length: 2\r\n\r\nno");
    let filters = json!([
        { "type": "requestHeaderModifier", "set": [{ "name": "x-set", "value": "1" }] },
        { "type": "urlRewrite", "path": { "type": "replaceFullPath", "value": "/new" } },
        mirror_to("shop/copy:80", 100),
        mirror_to("shop/web:80", 0),
    ]);
    let gateway = Gateway::start(
        &[filtered("/", "shop/web:80", filters)],
        &[("shop/web:80", backend.address()), ("shop/copy:80", mirror.address())],
    );
    let mut client = gateway.client();
    for (framing, sent, body) in [
        ("Content-Length: 5", "hello", "hello"),
        ("Transfer-Encoding: chunked", "5\r\nhello\r\n0\r\n\r\n", "hello"),
        ("X: 1", "", ""),
    ] {
        client.send(format!("POST /old?q HTTP/1.1\r\nHost: a\r\n{framing}\r\n\r\n{sent}"));
        assert_eq!(client.answer().status, 200, "{framing}");
        let copy = mirror.await_received(backend.received().len()).pop().expect("a copy");
        let original = backend.received().pop().expect("the original");
        assert_eq!((copy.line(), &*copy.body), ("POST /new?q HTTP/1.1", body.as_bytes()), "{framing}");
        for name in ["host", "x-set", "x-forwarded-for", "forwarded", "content-length", "transfer-encoding"] {
            assert_eq!(copy.header(name), original.header(name), "{framing}: {name}");
        }
    }
    assert_eq!((backend.received().len(), mirror.connections()), (3, 1));
}

#[test]
fn request_mirror_that_fails_does_not_affect_the_request() {
    let backend = Backend::echo();
    let stuck = Backend::start(|mut peer| {
        peer.head();
        std::thread::sleep(std::time::Duration::from_secs(2));
    });
    let gone = postern_dataplane_support::reserved_address();
    let filters = json!([mirror_to("shop/stuck:80", 100), mirror_to("shop/gone:80", 100)]);
    let backends =
        [("shop/web:80", backend.address()), ("shop/stuck:80", stuck.address()), ("shop/gone:80", gone)];
    let gateway = Gateway::start(&[filtered("/", "shop/web:80", filters)], &backends);
    let body = "x".repeat(16 << 20);
    let answer =
        gateway.ask(&format!("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {}\r\n\r\n{body}", body.len()));
    assert_eq!((answer.status, answer.whole), (200, true));
    // The copy was too slow, and is cut off instead of ending like a whole request.
    stuck.await_closed(1);
}

#[test]
fn request_mirror_reads_no_more_than_is_worth_a_connection() {
    let backend = Backend::echo();
    // One announces a gigabyte and waits, the other one sends until it is stopped.
    let large = Backend::start(|mut peer| {
        peer.head();
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n");
        assert!(peer.closed());
    });
    let endless = Backend::start(|mut peer| {
        peer.head();
        peer.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
        let chunk = format!("10000\r\n{}\r\n", "x".repeat(0x10000));
        while peer.stream.write_all(chunk.as_bytes()).is_ok() {}
    });
    let filters = json!([mirror_to("shop/large:80", 100), mirror_to("shop/endless:80", 100)]);
    let backends = [
        ("shop/web:80", backend.address()),
        ("shop/large:80", large.address()),
        ("shop/endless:80", endless.address()),
    ];
    let gateway = Gateway::start(&[filtered("/", "shop/web:80", filters)], &backends);
    assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 200);
    large.await_closed(1);
    endless.await_closed(1);
}

#[test]
fn request_mirror_leaves_out_an_endpoint_that_has_just_refused() {
    let backend = Backend::echo();
    let gone = postern_dataplane_support::reserved_address();
    let backends = [("shop/web:80", backend.address()), ("shop/gone:80", gone)];
    let filters = json!([mirror_to("shop/gone:80", 100)]);
    let gateway = Gateway::start(&[filtered("/", "shop/web:80", filters)], &backends);
    for _ in 0..50 {
        assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 200);
    }
    let failed = gateway.counter("postern_endpoint_connects_failed_total");
    assert!((1..10).contains(&failed), "{failed} attempts for 50 requests");
}

#[test]
fn request_mirror_may_cost_few_connections_by_responses_that_are_cut_off() {
    let backend = Backend::echo();
    let large = Backend::start(|mut peer| {
        peer.head();
        peer.send("HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n");
        assert!(peer.closed());
    });
    let backends = [("shop/web:80", backend.address()), ("shop/large:80", large.address())];
    let gateway =
        Gateway::start(&[filtered("/", "shop/web:80", json!([mirror_to("shop/large:80", 100)]))], &backends);
    let began = std::time::Instant::now();
    for _ in 0..200 {
        assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 200);
    }
    let skipped = gateway.counter("postern_mirrors_skipped_total");
    // 4 at once, one each 250 ms, and some that were under way.
    let most = 4 + began.elapsed().as_millis() as u64 / 250 + 10;
    let sent = 200 - skipped;
    assert!((4..=most).contains(&sent), "{sent} copies in {:?}", began.elapsed());
}

#[test]
fn request_mirror_gets_no_copy_of_a_request_for_an_invalid_backend_ref() {
    let mirror = Backend::echo();
    let mut rule = filtered("/", "shop/web:80", json!([mirror_to("shop/copy:80", 100)]));
    rule["action"]["backends"][0]["target"] =
        json!({ "invalid": { "reason": "BackendNotFound", "message": "none" } });
    let gateway = Gateway::start(&[rule], &[("shop/copy:80", mirror.address())]);
    assert_eq!(gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n").status, 500);
    std::thread::sleep(std::time::Duration::from_millis(100));
    assert_eq!(mirror.connections(), 0);
}

#[test]
fn backend_ref_filters_run_after_those_of_the_rule() {
    let backend = Backend::echo();
    let set = |kind: &str, value: &str| json!({ "type": kind, "set": [{ "name": "x-who", "value": value }] });
    let both =
        |value: &str| json!([set("requestHeaderModifier", value), set("responseHeaderModifier", value)]);
    let mut rule = filtered("/", "shop/web:80", both("rule"));
    rule["action"]["backends"][0]["filters"] = both("backend");
    let gateway = Gateway::start(&[rule], &[("shop/web:80", backend.address())]);
    let answer = gateway.ask("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
    assert_eq!(backend.received()[0].header("x-who"), ["backend"]);
    // On a response, the filters of the rule run last.
    assert_eq!(answer.headers("x-who"), ["rule"]);
}

#[test]
fn url_rewrite_changes_host_and_path_and_keeps_the_query() {
    let prefix = |value: &str| json!({ "type": "replacePrefixMatch", "value": value });
    let full = |value: &str| json!({ "type": "replaceFullPath", "value": value });
    for (path, change, asked, line) in [
        ("/", json!({ "hostname": "b.example" }), "/x?q", "GET /x?q HTTP/1.1"),
        ("/a", json!({ "path": full("/one") }), "/a/b?q=1", "GET /one?q=1 HTTP/1.1"),
        ("/a", json!({ "path": prefix("/one") }), "/a/b?q=1", "GET /one/b?q=1 HTTP/1.1"),
        ("/a", json!({ "path": prefix("/one/") }), "/a/b", "GET /one/b HTTP/1.1"),
        ("/a", json!({ "path": prefix("/") }), "/a/b", "GET /b HTTP/1.1"),
        ("/a", json!({ "path": prefix("/") }), "/a", "GET / HTTP/1.1"),
        ("/a", json!({ "path": prefix("/") }), "/a/", "GET / HTTP/1.1"),
        ("/a/", json!({ "path": prefix("/one") }), "/a/b", "GET /one/b HTTP/1.1"),
        ("/a", json!({ "path": prefix("") }), "/a?q", "GET /?q HTTP/1.1"),
        ("/", json!({ "path": prefix("/one") }), "/a", "GET /one/a HTTP/1.1"),
        ("/a", json!({ "path": prefix("/one") }), "/x/../a/b//c", "GET /one/b//c HTTP/1.1"),
    ] {
        let mut filter = change.clone();
        filter["type"] = json!("urlRewrite");
        let (gateway, backend) = under(path, json!([filter]));
        assert_eq!(gateway.ask(&format!("GET {asked} HTTP/1.1\r\nHost: a.example\r\n\r\n")).status, 200);
        let received = &backend.received()[0];
        assert_eq!(received.line(), line, "{change}");
        let host = if change.get("hostname").is_some() { "b.example" } else { "a.example" };
        assert_eq!(received.header("host"), [host], "{change}");
        assert_eq!(received.header("x-forwarded-host"), ["a.example"], "{change}");
    }
}

#[test]
fn backend_ref_url_rewrite_replaces_the_prefix_that_the_rule_matched() {
    let backend = Backend::echo();
    let mut rule = rule("/a", "shop/web:80");
    rule["action"]["backends"][0]["filters"] =
        json!([{ "type": "urlRewrite", "path": { "type": "replacePrefixMatch", "value": "/b" } }]);
    let gateway = Gateway::start(&[rule], &[("shop/web:80", backend.address())]);
    gateway.ask("GET /a/x HTTP/1.1\r\nHost: a\r\n\r\n");
    assert_eq!(backend.received()[0].line(), "GET /b/x HTTP/1.1");
}

#[test]
fn request_redirect_changes_status_scheme_hostname_port_and_path() {
    let path = |kind: &str, value: &str| json!({ "type": kind, "value": value });
    for (redirect, location) in [
        (json!({ "statusCode": 302 }), "http://a.example/p/x?q=1"),
        (json!({ "statusCode": 301, "hostname": "b.example" }), "http://b.example/p/x?q=1"),
        (json!({ "statusCode": 303, "scheme": "https" }), "https://a.example/p/x?q=1"),
        (json!({ "statusCode": 307, "scheme": "https", "port": 8443 }), "https://a.example:8443/p/x?q=1"),
        (json!({ "statusCode": 308, "scheme": "https", "port": 443 }), "https://a.example/p/x?q=1"),
        (json!({ "statusCode": 302, "scheme": "https", "port": 80 }), "https://a.example:80/p/x?q=1"),
        (json!({ "statusCode": 302, "port": 8083 }), "http://a.example:8083/p/x?q=1"),
        (json!({ "statusCode": 302, "port": 80 }), "http://a.example/p/x?q=1"),
        (json!({ "statusCode": 302, "path": path("replaceFullPath", "/n") }), "http://a.example/n?q=1"),
        (json!({ "statusCode": 302, "path": path("replacePrefixMatch", "/n") }), "http://a.example/n/x?q=1"),
        (json!({ "statusCode": 302, "path": path("replacePrefixMatch", "/") }), "http://a.example/x?q=1"),
    ] {
        let mut filter = redirect.clone();
        filter["type"] = json!("requestRedirect");
        let mut rule = filtered("/p", "shop/web:80", json!([filter]));
        rule["action"]["backends"] = json!([]);
        let gateway = Gateway::start(&[rule], &[]);
        let mut client = gateway.client();
        for _ in 0..2 {
            client.send("GET /p/x?q=1 HTTP/1.1\r\nHost: a.example:8000\r\n\r\n");
            let answer = client.answer();
            assert_eq!(
                u64::from(answer.status),
                redirect["statusCode"].as_u64().expect("a number"),
                "{redirect}"
            );
            assert_eq!(answer.header("location"), Some(location), "{redirect}");
            assert_eq!(answer.body, "");
        }
    }
}

#[test]
fn request_redirect_uses_the_listener_port() {
    for (port, protocol, scheme, location) in [
        (8080, json!({ "type": "http" }), None, "http://a.example:8080/x"),
        (8080, json!({ "type": "http" }), Some("https"), "https://a.example/x"),
        (80, json!({ "type": "http" }), None, "http://a.example/x"),
        (443, json!({ "type": "https", "certificates": ["shop/cert"] }), None, "https://a.example/x"),
        (443, json!({ "type": "https", "certificates": ["shop/cert"] }), Some("http"), "http://a.example/x"),
        (8443, json!({ "type": "https", "certificates": ["shop/cert"] }), None, "https://a.example:8443/x"),
    ] {
        let mut filter = json!({ "type": "requestRedirect", "statusCode": 302 });
        if let Some(scheme) = scheme {
            filter["scheme"] = json!(scheme);
        }
        let mut config = config(&[filtered("/", "shop/web:80", json!([filter]))], &[]);
        config["listeners"]["http"] = json!({ "port": port, "protocol": protocol });
        config["certificates"] = json!({ "shop/cert": certificate(&["a.example"]) });
        let gateway = Gateway::with(|_| (), config);
        let request = "GET /x HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n\r\n";
        let answer = if protocol["type"] == "https" {
            use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
            gateway.runtime().block_on(async {
                let mut tls = handshake(gateway.address(port), "a.example", &["http/1.1"]).await;
                tls.write_all(request.as_bytes()).await.expect("a connection");
                let mut answer = String::new();
                let _ = tls.read_to_string(&mut answer).await;
                answer
            })
        } else {
            let mut client = blocking::Client::connect(gateway.address(port));
            client.send(request);
            client.answer().head
        };
        assert!(answer.contains(&format!("location: {location}\r\n")), "{port} {scheme:?}: {answer}");
    }
}
