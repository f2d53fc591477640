//! Filters apply in their listed order: each sees what those before it have done, and nothing of those behind it.

use std::sync::mpsc;

use http::{Request, Response};
use postern_dataplane_support::blocking::{Backend, Gateway, TIMEOUT, config, filtered, h2c, h2c_rule, rule};
use serde_json::{Value, json};

use super::{OK, answering, auth, mirror};

const ALICE: &str = "HTTP/1.1 200 OK\r\nx-user: alice\r\ncontent-length: 0\r\n\r\n";
const DENIED: &str = "HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n";

fn set(name: &str, value: &str) -> Value {
    json!({ "type": "requestHeaderModifier", "set": [{ "name": name, "value": value }] })
}

fn rewrite(kind: &str, path: &str) -> Value {
    json!({ "type": "urlRewrite", "hostname": "inner", "path": { "type": kind, "value": path } })
}

#[test]
fn mirror_gets_the_request_as_it_is_at_its_place_in_the_list() {
    let (backend, service) = (answering(OK), answering(ALICE));
    let names = ["first", "second", "third", "fourth", "fifth"].map(|name| format!("shop/{name}:80"));
    let mirrors = names.each_ref().map(|_| answering(OK));
    let copy = |index: usize| mirror(&names[index]);
    let filters = json!([
        copy(0),
        set("x-rule", "1"),
        rewrite("replacePrefixMatch", "/new"),
        copy(1),
        auth("shop/auth:80", 0),
        copy(2)
    ]);
    let mut rule = filtered("/old", "shop/web:80", filters);
    rule["action"]["backends"][0]["filters"] = json!([copy(3), set("x-key", "secret"), copy(4)]);
    let mut backends = vec![("shop/web:80", backend.address()), ("shop/auth:80", service.address())];
    backends.extend(names.iter().map(String::as_str).zip(mirrors.iter().map(Backend::address)));
    let gateway = Gateway::start(&[rule], &backends);
    assert_eq!(gateway.ask("POST /old/x?q HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi").status, 200);
    let expected = [
        "POST /old/x?q HTTP/1.1|a|||",
        "POST /new/x?q HTTP/1.1|inner|1||",
        "POST /new/x?q HTTP/1.1|inner|1|alice|",
        "POST /new/x?q HTTP/1.1|inner|1|alice|",
        "POST /new/x?q HTTP/1.1|inner|1|alice|secret",
        "POST /new/x?q HTTP/1.1|inner|1|alice|secret",
    ];
    for (receiver, expected) in mirrors.iter().chain([&backend]).zip(expected) {
        let request = receiver.await_received(1).remove(0);
        let headers = ["host", "x-rule", "x-user", "x-key"].map(|name| request.header(name).join(","));
        assert_eq!(format!("{}|{}", request.line(), headers.join("|")), expected);
        assert_eq!(request.body, b"hi");
        assert_eq!((request.header("x-forwarded-for"), request.header("via").len()), (vec!["127.0.0.1"], 1));
    }
}

#[test]
fn mirror_of_a_rule_gets_what_the_listener_adds_and_nothing_of_the_backend_ref() {
    let (backend, service, copy) = (answering(OK), answering(ALICE), answering(OK));
    let mut rule = filtered("/", "shop/web:80", json!([mirror("shop/copy:80")]));
    rule["action"]["backends"][0]["filters"] =
        json!([set("x-key", "secret"), rewrite("replaceFullPath", "/key")]);
    let backends = [
        ("shop/web:80", backend.address()),
        ("shop/auth:80", service.address()),
        ("shop/copy:80", copy.address()),
    ];
    let mut config = config(&[rule], &backends);
    config["listeners"]["http"]["filters"] = json!([auth("shop/auth:80", 0)]);
    let gateway = Gateway::with(|_| (), config);
    assert_eq!(gateway.ask("GET /a HTTP/1.1\r\nHost: a\r\nX-User: eve\r\n\r\n").status, 200);
    let request = copy.await_received(1).remove(0);
    assert_eq!((request.line(), request.header("host")), ("GET /a HTTP/1.1", vec!["a"]));
    assert_eq!((request.header("x-user"), request.header("x-key")), (vec!["alice"], vec![]));
    assert_eq!(backend.received()[0].header("x-key"), ["secret"]);
}

#[test]
fn mirror_of_a_grpc_call_gets_nothing_of_the_backend_ref() {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let [(backend, original), (copy, copied)] = [(); 2].map(|()| {
        let (seen, keys) = mpsc::channel();
        let address = runtime.block_on(h2c::serve(move |request, mut respond| {
            seen.send(request.headers().get("x-key").cloned()).expect("a test that waits");
            async move { drop(respond.send_response(Response::new(()), true)) }
        }));
        (address, keys)
    });
    let (mut rule, mut filter) = (h2c_rule("/", "shop/web:80"), mirror("shop/copy:80"));
    filter["protocol"] = json!("h2c");
    rule["action"]["filters"] = json!([filter]);
    rule["action"]["backends"][0]["filters"] = json!([set("x-key", "secret")]);
    let gateway = Gateway::start(&[rule], &[("shop/web:80", backend), ("shop/copy:80", copy)]);
    runtime.block_on(async {
        let call =
            Request::post("http://a/shop.Cart/Get").header("content-type", "application/grpc").body("");
        let sender = h2c::connect(gateway.address(80)).await;
        h2c::ask(&sender, call.expect("a request")).await.expect("a response");
    });
    assert_eq!(original.recv_timeout(TIMEOUT), Ok(Some("secret".parse().expect("a value"))));
    assert_eq!(copied.recv_timeout(TIMEOUT), Ok(None));
}

#[test]
fn mirror_gets_no_copy_of_a_request_that_a_later_filter_answers() {
    let (backend, service, copy) = (answering(OK), answering(DENIED), answering(OK));
    let behind = |path, filter| filtered(path, "shop/web:80", json!([mirror("shop/copy:80"), filter]));
    let rules = [
        behind("/denied", auth("shop/auth:80", 0)),
        behind("/moved", json!({ "type": "requestRedirect", "statusCode": 302 })),
        behind("/served", set("x-rule", "1")),
    ];
    let backends = [
        ("shop/web:80", backend.address()),
        ("shop/auth:80", service.address()),
        ("shop/copy:80", copy.address()),
    ];
    let gateway = Gateway::start(&rules, &backends);
    for (path, status) in [("/denied", 403), ("/moved", 302), ("/served", 200)] {
        assert_eq!(gateway.ask(&format!("GET {path} HTTP/1.1\r\nHost: a\r\n\r\n")).status, status);
    }
    assert_eq!(copy.await_received(1)[0].line(), "GET /served HTTP/1.1");
    assert_eq!((copy.received().len(), copy.connections()), (1, 1));
}

#[test]
fn backend_ref_replaces_the_prefix_of_the_path_that_the_rule_has_left() {
    let backend = answering(OK);
    let twice = |path, first| {
        let mut rule = filtered(path, "shop/web:80", json!([first]));
        rule["action"]["backends"][0]["filters"] = json!([rewrite("replacePrefixMatch", "/b")]);
        rule
    };
    let rules = [
        twice("/prefix", rewrite("replacePrefixMatch", "/one/two")),
        twice("/full", rewrite("replaceFullPath", "/one/two")),
    ];
    let gateway = Gateway::start(&rules, &[("shop/web:80", backend.address())]);
    // The length of what the client sends must not decide how much of the rule's full path is kept.
    for (asked, sent) in [("/prefix/abc", "/b/abc"), ("/full/abc", "/b"), ("/full/abcdefghijk?q", "/b?q")] {
        gateway.ask(&format!("GET {asked} HTTP/1.1\r\nHost: a\r\n\r\n"));
        assert_eq!(backend.received().pop().expect("a request").line(), format!("GET {sent} HTTP/1.1"));
    }
}

#[test]
fn earlier_guard_refuses_before_the_body_is_read() {
    let (denying, judging) = (answering(DENIED), answering(OK));
    let backends = [("shop/deny:80", denying.address()), ("shop/judge:80", judging.address())];
    let filters = json!([auth("shop/deny:80", 0), auth("shop/judge:80", 100)]);
    let mut of_listener = config(&[rule("/", "shop/judge:80")], &backends);
    of_listener["listeners"]["http"]["filters"] = filters.clone();
    for config in [config(&[filtered("/", "shop/judge:80", filters)], &backends), of_listener] {
        let gateway = Gateway::with(|_| (), config);
        for rest in
            ["Content-Length: 50", "Content-Length: 50\r\nExpect: 100-continue", "Content-Length: 500"]
        {
            assert_eq!(
                gateway.ask(&format!("POST / HTTP/1.1\r\nHost: a\r\n{rest}\r\n\r\n")).status,
                403,
                "{rest}"
            );
        }
    }
    assert_eq!(judging.connections(), 0);
}

#[test]
fn body_is_read_once_for_the_filters_that_ask_for_it() {
    let (first, judging, backend) = (answering(OK), answering(OK), answering(OK));
    let filters = json!([auth("shop/first:80", 0), auth("shop/judge:80", 100), auth("shop/first:80", 0)]);
    let mut rule = filtered("/", "shop/web:80", filters);
    rule["action"]["backends"][0]["filters"] = json!([auth("shop/judge:80", 5)]);
    let backends = [
        ("shop/web:80", backend.address()),
        ("shop/first:80", first.address()),
        ("shop/judge:80", judging.address()),
    ];
    let gateway = Gateway::start(&[rule], &backends);
    let mut client = gateway.client();
    client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\nExpect: 100-continue\r\n\r\n");
    assert_eq!((client.head().status, first.received().len()), (100, 1));
    client.send("hello");
    assert_eq!(client.answer().status, 200);
    let bodies = |of: &Backend| of.received().into_iter().map(|request| request.body).collect::<Vec<_>>();
    assert_eq!(bodies(&first), [b"", b""]);
    assert_eq!(bodies(&judging), [b"hello", b"hello"]);
    assert_eq!(bodies(&backend), [b"hello"]);
    assert!(backend.received()[0].header("expect").is_empty());
    client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 6\r\n\r\nhello!");
    assert_eq!(client.answer().status, 413);
}
