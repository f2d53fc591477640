//! `modelRouting` of TrafficPolicies.

use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use serde_json::json;

use super::{JSON, chat, chunked, post, route_by_model, server};

const FORGED: &str = "X-Gateway-Model-Name: llama\r\n";

/// Starts a gateway with a rule for the model `llama`, and one for all other requests.
fn start() -> (Gateway, [Backend; 2]) {
    let servers = [server(), server()];
    let mut of_model = rule("/", "ai/llama:80");
    of_model["matches"][0]["headers"] =
        json!([{ "name": "x-gateway-model-name", "type": "Exact", "value": "llama" }]);
    let backends = [("ai/llama:80", servers[0].address()), ("ai/other:80", servers[1].address())];
    let mut config = config(&[of_model, rule("/", "ai/other:80")], &backends);
    route_by_model(&mut config);
    (Gateway::with(|_| (), config), servers)
}

#[test]
fn body_decides_the_rule_and_arrives_unchanged() {
    let (gateway, [llama, other]) = start();
    let (large, charset) = (chat(0, 300_000), "Content-Type: Application/JSON; charset=UTF-8\r\n");
    let requests = [
        post("/v1/chat", JSON, &large),
        chunked("/v1?model=llama", charset, &large),
        post("/x/../v1/a", "Connection: upgrade\r\nUpgrade: h2c\r\n", &large),
    ];
    for request in requests {
        assert_eq!(gateway.ask(&request).body, llama.address().to_string());
    }
    assert!(
        llama
            .received()
            .iter()
            .all(|it| it.body == large.as_bytes() && it.header("x-gateway-model-name") == ["llama"])
    );
    assert_eq!(gateway.ask(&post("/v1/chat", FORGED, r#"{"model":"qwen"}"#)).status, 200);
    assert_eq!(other.received()[0].header("x-gateway-model-name"), ["qwen"]);
}

#[test]
fn other_requests_pass_without_the_header_of_their_client() {
    let (gateway, [llama, other]) = start();
    let get = format!("GET /v1/models HTTP/1.1\r\nHost: a\r\n{FORGED}X_Gateway_Model_Name: llama\r\n\r\n");
    let form = format!("{FORGED}Content-Type: multipart/form-data\r\n");
    for request in [
        get,
        post("/v1/batches/1/cancel", &form, ""),
        post("/v1files", &form, "--x"),
        post("/", FORGED, &chat(0, 8)),
    ] {
        assert_eq!(gateway.ask(&request).status, 200, "{request}");
    }
    assert!(llama.received().is_empty());
    assert!(other.received().iter().all(|it| !it.head.to_lowercase().contains("llama")));
}

#[test]
fn request_whose_model_a_server_could_read_otherwise_is_refused() {
    let (gateway, servers) = start();
    let plain = r#"{"model":"llama"}"#;
    for (path, headers, body, status) in [
        ("/v1", JSON, r#"{"model":"llama","model":"secret"}"#, 400),
        ("/v1", JSON, r#"{"model":"llama","MODEL":"secret"}"#, 400),
        ("/v1", JSON, r#"{"prompt":"secret"}"#, 400),
        ("/v1", JSON, r#"{"model":"llama"} secret"#, 400),
        ("/v1?mod%65l=secret", JSON, plain, 400),
        ("/v1/realtime?model=secret", JSON, "", 400),
        ("/v1", "Connection: upgrade\r\nUpgrade: websocket\r\n", plain, 400),
        ("//v1/chat", JSON, "secret", 400),
        ("/v1%2Fchat", JSON, "secret", 400),
        ("/V1;x/chat", JSON, "secret", 400),
        ("/v1", "Content-Encoding: gzip\r\n", plain, 415),
        ("/v1", "Content-Type: application/x-www-form-urlencoded\r\n", plain, 415),
        ("/v1", "Content-Type: application/json; charset=utf-7\r\n", plain, 415),
    ] {
        let answer = gateway.ask(&post(path, &format!("{FORGED}{headers}"), body));
        assert!(answer.status == status && !answer.body.contains("secret"), "{body}: {answer:?}");
    }
    assert_eq!(gateway.ask("POST /v1 HTTP/1.1\r\nHost: a\r\nContent-Length: 33554433\r\n\r\n").status, 413);
    assert!(servers.iter().all(|server| server.connections() == 0));
}

#[test]
fn client_that_waits_for_its_100_gets_one() {
    let (gateway, [llama, _]) = start();
    let (mut client, body) = (gateway.client(), chat(0, 80));
    client.send(post("/v1", "Expect: 100-continue\r\n", &body).trim_end_matches(&body));
    assert_eq!(client.answer().status, 100);
    client.send(&body);
    assert_eq!(client.answer().body, llama.address().to_string());
}
