//! DirectResponse.

use http::Request;
use postern_dataplane_support::blocking::{Gateway, filtered, h2c};
use serde_json::{Value, json};

fn gateway(status: u16, headers: Value, bodies: &[(&str, &str)]) -> Gateway {
    let bodies =
        Vec::from_iter(bodies.iter().map(|(kind, text)| json!({ "contentType": kind, "text": text })));
    let filter =
        json!({ "type": "directResponse", "statusCode": status, "headers": headers, "bodies": bodies });
    let mut rule = filtered("/", "shop/web:80", json!([filter]));
    rule["action"]["backends"] = json!([]);
    Gateway::start(&[rule], &[])
}

#[test]
fn accept_chooses_the_body_and_head_gets_only_its_length() {
    let headers = json!([{ "name": "set-cookie", "value": "a=1" }, { "name": "set-cookie", "value": "b=2" }]);
    let gateway = gateway(503, headers, &[("text/html", "<p>Closed"), ("application/json", "{}")]);
    let mut client = gateway.client();
    for (method, accept, kind, length, body) in [
        ("HEAD", "*/*", "text/html", "9", ""),
        ("GET", "image/png", "text/html", "9", "<p>Closed"),
        ("GET", "application/json", "application/json", "2", "{}"),
    ] {
        client.send(format!("{method} / HTTP/1.1\r\nHost: a\r\nAccept: {accept}\r\n\r\n"));
        let answer = client.answer_to(method);
        assert!(answer.head.starts_with("HTTP/1.1 503 "), "{answer:?}");
        let headers = ["content-type", "content-length", "vary"].map(|name| answer.header(name));
        assert_eq!((headers, &*answer.body), ([kind, length, "accept"].map(Some), body));
        assert_eq!(answer.headers("set-cookie"), ["a=1", "b=2"]);
    }
}

#[test]
fn only_statuses_that_can_have_a_body_have_a_length() {
    for (status, bodies, length) in [
        (200, &[("text/plain", "ok")][..], Some("2")),
        (200, &[], Some("0")),
        (204, &[], None),
        (304, &[], None),
    ] {
        let answer = gateway(status, json!([]), bodies).ask(&super::get("/"));
        assert_eq!(
            (answer.status, answer.header("content-length"), answer.header("vary")),
            (status, length, None)
        );
    }
}

#[test]
fn grpc_call_gets_a_grpc_status_and_no_body() {
    let own = json!([{ "name": "grpc-status", "value": "9" }, { "name": "grpc-message", "value": "moved" }]);
    for (headers, status, message) in [(json!([]), "14", "Service Unavailable"), (own, "9", "moved")] {
        let gateway = gateway(503, headers, &[("text/html", "<p>Closed")]);
        let reply = gateway.runtime().block_on(async {
            let call = Request::post("http://a/shop.Cart/Add").header("content-type", "application/grpc");
            let sender = h2c::connect(gateway.address(80)).await;
            h2c::ask(&sender, call.body("").expect("a request")).await.expect("a response")
        });
        assert!(reply.head.status == 200 && reply.body.is_empty(), "{reply:?}");
        let headers = ["content-type", "grpc-status", "grpc-message"].map(|name| &reply.head.headers[name]);
        assert_eq!(headers, ["application/grpc", status, message]);
    }
}
