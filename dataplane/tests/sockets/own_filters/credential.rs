//! Credential: the backend gets it, and nobody else.

use std::collections::BTreeMap;
use std::path::Path;

use postern_config::{Config, VersionedConfig};
use postern_dataplane::AccessLogOutput;
use postern_dataplane::last_good::Journal;
use postern_dataplane_support::blocking::collector::{Behavior, Collector};
use postern_dataplane_support::blocking::traces::traced;
use postern_dataplane_support::blocking::{Backend, Gateway, Log, config, filtered};
use serde_json::{Value, json};

use super::{answering, get, serve};

fn credential(header: &str, value: &str) -> Value {
    json!({ "type": "credential", "header": header, "value": value, "origin": "key token of Secret shop/api" })
}

#[test]
fn credential_replaces_the_header_of_the_client_and_that_of_a_backend_ref_wins() {
    let backend = Backend::echo();
    let mut rule =
        filtered("/", "shop/web:80", json!([credential("x-key", "canary"), credential("x-other", "rule")]));
    rule["action"]["backends"][0]["filters"] = json!([credential("x-other", "backend")]);
    let gateway = Gateway::start(&[rule], &[("shop/web:80", backend.address())]);
    gateway.ask("GET / HTTP/1.1\r\nHost: a\r\nx-key: forged\r\nx_key: forged\r\nConnection: x-other\r\n\r\n");
    let received = &backend.received()[0];
    assert_eq!(["x-key", "x-other"].map(|name| received.header(name)), [["canary"], ["backend"]]);
    assert!(!received.head.contains("forged"), "{received:?}");
}

#[test]
fn later_filters_mirrors_and_authorization_services_get_the_header_of_the_client() {
    let (backend, mirror, auth) = (answering("200 OK"), Backend::echo(), answering("200 OK"));
    let later = json!([
        { "type": "externalAuth", "backend": "shop/auth:80", "service": { "type": "http" } },
        { "type": "requestMirror", "backend": "shop/copy:80", "numerator": 1, "denominator": 1 },
        { "type": "setHeaders", "response": [{ "name": "x-seen", "from": "http.request.header.authorization" }] },
    ]);
    let mut rule = filtered("/", "shop/web:80", json!([credential("authorization", "canary"), later[0]]));
    rule["action"]["backends"][0]["filters"] = json!([later[1], later[2]]);
    let backends = [
        ("shop/web:80", backend.address()),
        ("shop/copy:80", mirror.address()),
        ("shop/auth:80", auth.address()),
    ];
    let gateway = Gateway::start(&[rule], &backends);
    let answer = gateway.ask("GET / HTTP/1.1\r\nHost: a\r\nauthorization: own\r\n\r\n");
    assert_eq!(answer.header("x-seen"), Some("own"));
    for (receiver, expected) in [(backend, "canary"), (mirror, "own"), (auth, "own")] {
        assert_eq!(receiver.await_received(1)[0].header("authorization"), [expected]);
    }
}

#[test]
fn trace_is_refused_because_the_backend_would_echo_the_credential() {
    let backend = Backend::echo();
    let gateway = serve(json!([credential("x-key", "canary")]), &backend);
    for (method, limit, status) in
        [("TRACE", "", 405), ("TRACE", "Max-Forwards: 0\r\n", 405), ("OPTIONS", "Max-Forwards: 0\r\n", 200)]
    {
        let answer = gateway.ask(&format!("{method} / HTTP/1.1\r\nHost: a\r\n{limit}\r\n"));
        assert!(answer.status == status && !format!("{answer:?}").contains("canary"), "{answer:?}");
    }
    assert!(backend.received().is_empty());
}

#[test]
fn access_log_and_spans_lack_the_credential_even_if_they_name_its_header() {
    let (backend, log, collector) = (Backend::echo(), Log::default(), Collector::start(Behavior::Take));
    let copied = json!({ "type": "setHeaders", "request": [{ "name": "x-path", "from": "url.path" }] });
    let rule = filtered("/", "shop/web:80", json!([credential("x-key", "canary"), copied]));
    let mut config = config(&[rule], &[("shop/web:80", backend.address())]);
    config["accessLog"] = json!({ "requests": { "requestHeaders": ["X-Key", "x-path"] } });
    let config = traced(config, &collector, json!({ "attributes": { "key": { "header": "x-key" } } }));
    let output = AccessLogOutput::Writer(Box::new(log.clone()));
    let gateway = Gateway::with(|it| it.access_log = output, config);
    assert!(gateway.ask(&get("/")).body.contains("canary"));
    let spans = format!("{:?}", collector.await_spans(2));
    drop(gateway);
    let lines = log.text();
    assert!(
        lines.contains("x-path") && !lines.contains("canary") && !spans.contains("canary"),
        "{lines} {spans}"
    );
}

#[test]
fn saved_configuration_keeps_no_credential_that_was_replaced() {
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("replaced-credential.json");
    let mut journal = Journal::new(file.clone());
    for value in ["canary", "fresh"] {
        let mut config = config(&[filtered("/", "shop/web:80", json!([credential("x-key", value)]))], &[]);
        // Makes the first line long enough for a change to be appended.
        config["certificates"] = json!({ "shop/web": { "chain": "a".repeat(4000), "key": "" } });
        let config: Config = serde_json::from_value(config).expect("a configuration");
        journal.save(&VersionedConfig::new(&config), &BTreeMap::new()).expect("saved");
        let saved = std::fs::read_to_string(&file).expect("a file");
        assert!(saved.contains(value) && saved.contains("canary") == (value == "canary"), "{saved}");
    }
}
