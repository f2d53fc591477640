//! The case of header names over HTTP/1.1.

use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered, h2c};
use serde_json::{Value, json};

/// Starts a gateway whose backend reads a request and sends `response`.
fn start(keeps_case: bool, filters: Value, response: &'static str) -> (Gateway, Backend) {
    let backend = Backend::start(move |mut peer| {
        while peer.request().is_some() {
            peer.send(response);
        }
    });
    let config = config(&[filtered("/a:b", "shop/web:80", filters)], &[("shop/web:80", backend.address())]);
    (Gateway::with(|settings| settings.preserve_header_case = keeps_case, config), backend)
}

fn assert_lines(head: &str, lines: &[&str]) {
    for line in lines {
        assert!(head.contains(line), "no {line:?} in {head:?}");
    }
}

const REQUEST: &str = "POST /a:b HTTP/1.1\r\nHOST: a\r\nSOAPAction: x:Y\r\nlower: 1\r\nx-A: 1\r\nX-a: 2\r\n\
                       Content-length: 2\r\n\r\nok";
const RESPONSE: &str =
    "HTTP/1.1 200 so: be it\r\nETag: 1\r\nX-b : 1\r\nx-B: 2\r\nCONTENT-LENGTH: 6\r\n\r\n\na: b\n";

#[test]
fn names_keep_their_case_and_added_ones_are_capitalized() {
    let filters = json!([
        { "type": "requestHeaderModifier", "set": [{ "name": "x-new", "value": "1" }, { "name": "soapaction", "value": "z" }] },
        { "type": "responseHeaderModifier", "add": [{ "name": "x-new", "value": "1" }] },
        { "type": "requestMirror", "backend": "shop/web:80", "numerator": 1, "denominator": 1 },
    ]);
    let (gateway, backend) = start(true, filters, RESPONSE);
    let mut client = gateway.client();
    client.send(REQUEST);
    let answer = client.head();
    assert_eq!(client.bytes(6), b"\na: b\n");
    assert_lines(
        &answer.head,
        &["200 so: be it\r\n", "ETag: 1", "X-b: 1\r\nx-B: 2", "CONTENT-LENGTH: 6", "X-New: 1", "Date: "],
    );
    for request in backend.await_received(2) {
        assert_lines(
            &request.head,
            &["POST /a:b HTTP/1.1\r\nHost: a", "SOAPAction: z", "lower: 1", "x-A: 1\r\nX-a: 2"],
        );
        assert_lines(&request.head, &["Content-Length: 2", "X-New: 1", "X-Forwarded-For: ", "Via: "]);
    }
}

#[test]
fn client_cannot_hide_framing_or_its_address_by_their_spelling() {
    for (framing, expected) in [
        ("content-LENGTH: 2\r\n\r\nok", "Content-Length: 2"),
        ("transfer-ENCODING: chunked\r\n\r\n0\r\n\r\n", "Transfer-Encoding: chunked"),
    ] {
        let (gateway, backend) = start(true, json!([]), RESPONSE);
        let mut client = gateway.client();
        client.send(format!("POST /a:b HTTP/1.1\r\nhOST: a\r\nx-forwarded-FOR: 192.0.2.1\r\n{framing}"));
        assert_lines(&backend.await_received(1)[0].head, &[expected, "Host: a", "X-Forwarded-For: 127."]);
    }
}

#[test]
fn names_are_in_lower_case_without_the_setting_and_for_http2_clients() {
    let (gateway, backend) = start(false, json!([]), RESPONSE);
    assert_lines(&gateway.ask(REQUEST).head, &["etag: 1", "x-b: 1\r\nx-b: 2", "date: "]);
    assert_lines(&backend.received()[0].head, &["host: a", "soapaction: x:Y", "via: "]);
    let (gateway, backend) = start(true, json!([]), RESPONSE);
    gateway.runtime().block_on(async {
        let reply = h2c::ask(&h2c::connect(gateway.address(80)).await, h2c::get("a", "/a:b"))
            .await
            .expect("an answer");
        assert_eq!(reply.head.headers["etag"], "1");
    });
    assert_lines(&backend.received()[0].head, &["host: a", "via: "]);
}

#[test]
fn interim_responses_and_trailers_keep_their_case() {
    let response = "HTTP/1.1 103 Early Hints\r\nLINK: </a>\r\n\r\n\
                    HTTP/1.1 200 OK\r\nTransfer-encoding: chunked\r\n\r\n5\r\n\na: b\r\n0\r\nX-MD5: 1\r\n\r\n";
    let (gateway, _backend) = start(true, json!([]), response);
    let mut client = gateway.client();
    client.send("GET /a:b HTTP/1.1\r\nHost: a\r\nTE: trailers\r\n\r\n");
    assert_lines(&client.head().head, &["LINK: </a>"]);
    assert_lines(&client.head().head, &["Transfer-encoding: chunked"]);
    let rest = b"5\r\n\na: b\r\n0\r\nX-MD5: 1\r\n\r\n";
    assert_eq!(client.bytes(rest.len()), rest);
}

#[test]
fn upgrade_keeps_the_case_of_its_names() {
    let response = "HTTP/1.1 101 Switching Protocols\r\nUPGRADE: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: x\r\n\r\n";
    let (gateway, backend) = start(true, json!([]), response);
    let answer =
        gateway.ask("GET /a:b HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nCONNECTION: Upgrade\r\nSec-WebSocket-Key: x\r\n\r\n");
    assert_lines(&answer.head, &["UPGRADE: websocket", "Connection: upgrade", "Sec-WebSocket-Accept: x"]);
    assert_lines(
        &backend.received()[0].head,
        &["Upgrade: websocket", "CONNECTION: upgrade", "Sec-WebSocket-Key: x"],
    );
}

#[test]
fn responses_of_the_gateway_have_capitalized_names() {
    let (gateway, _backend) = start(true, json!([]), RESPONSE);
    for request in ["GET /other HTTP/1.1\r\nHost: a\r\n\r\n", "nonsense\r\n\r\n"] {
        let mut client = gateway.client();
        client.send(request);
        assert_lines(&client.head().head, &["Content-Type: text/plain", "Content-Length: "]);
    }
}
