//! The ID of a request: who gets it, and whose is kept.

use std::collections::HashSet;

use http::HeaderName;
use opentelemetry_proto::tonic::collector::logs::v1::ExportLogsServiceRequest;
use postern_dataplane::{ClientAddress, Settings};
use postern_dataplane_support::blocking::collector::{Behavior, Collector, attribute};
use postern_dataplane_support::blocking::traces::traced;
use postern_dataplane_support::blocking::{Backend, h2c};
use prost::Message as _;
use serde_json::json;

use super::world::{World, get, trust};

const ID: &str = "x-request-id";

fn with_ids(settings: &mut Settings) {
    settings.request_id = Some(HeaderName::from_static(ID));
}

fn is_uuid(id: &str) -> bool {
    let shape = id.replace(|digit: char| digit.is_ascii_hexdigit(), "x");
    shape == "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" && &id[14..15] == "4" && "89ab".contains(&id[19..20])
}

#[test]
fn one_id_reaches_backend_mirror_services_client_log_and_span() {
    let collector = Collector::start(Behavior::Take);
    let world = World::with(with_ids, |config| *config = traced(config.clone(), &collector, json!({})));
    let answer = world.get("/all", "X-Request-ID: forged\r\nX_Request_ID: forged\r\n");
    let [id] = answer.headers(ID)[..] else { panic!("{}", answer.head) };
    assert!(answer.status == 200 && is_uuid(id), "{}", answer.head);
    for server in [&world.backend, &world.mirror, &world.http_service] {
        let request = &server.await_received(1)[0];
        assert!(request.header(ID) == [id] && !request.head.contains("forged"), "{}", request.head);
    }
    let http = world.check().request.and_then(|request| request.http).expect("a request");
    assert_eq!((&*http.id, &*http.headers[ID]), (id, id));
    assert_eq!(world.lines(1)[0]["request_id"], id);
    assert_eq!(attribute(&collector.await_spans(5)[0], "postern.request_id").as_deref(), Some(id));
}

#[test]
fn local_replies_upgrades_and_http2_have_an_id() {
    let world = World::start(with_ids);
    let mut ids = Vec::new();
    for (path, lines, status) in [
        ("/nowhere", "", 404),
        ("/plain", "Connection: cookie\r\n", 400),
        ("/plain", "Connection: x-request-id\r\n", 200),
        ("/plain", "Connection: upgrade\r\nUpgrade: chat\r\n", 101),
    ] {
        let answer = world.get(path, lines);
        assert_eq!(answer.status, status);
        ids.push(answer.header(ID).unwrap_or_else(|| panic!("{}", answer.head)).to_owned());
    }
    assert_eq!(world.backend.received()[0].header(ID), [&ids[2]]);
    let reply = world.gateway.runtime().block_on(async {
        h2c::ask(&h2c::connect(world.gateway.address(80)).await, h2c::get("a.test", "/plain")).await
    });
    assert_eq!(reply.expect("a response").head.headers[ID], world.forwarded(ID)[0]);
    let lines = world.lines(4);
    assert!(ids[..3].iter().all(|id| lines.iter().any(|line| line["request_id"] == **id)), "{lines:?}");
}

#[test]
fn each_request_of_a_connection_has_an_id_of_its_own() {
    let world = World::start(with_ids);
    let mut client = world.gateway.client();
    let ids = (0..200).map(|_| {
        client.send(get("/nowhere", ""));
        client.answer().header(ID).expect("an ID").to_owned()
    });
    assert_eq!(ids.filter(|id| is_uuid(id)).collect::<HashSet<_>>().len(), 200);
}

#[test]
fn id_of_a_trusted_proxy_is_kept_if_it_is_sane() {
    let world = World::start(|settings| {
        with_ids(settings);
        trust(settings, &["127.0.0.0/8"]);
    });
    let (longest, too_long) = ("a".repeat(128), "a".repeat(129));
    for (sent, is_kept) in [
        ("Root=1-67891233-abcdef012345678912345678;Sampled=1", true),
        (&longest, true),
        (&too_long, false),
        ("", false),
        ("a b", false),
        ("a\"b", false),
        ("a,b", false),
        ("é", false),
        ("a\r\nX-Request-ID: b", false),
    ] {
        let answer = world.get("/plain", &format!("X-Request-ID: {sent}\r\n"));
        let id = answer.header(ID).expect("an ID");
        assert!(if is_kept { id == sent } else { is_uuid(id) }, "{sent} became {id}");
        assert_eq!(world.forwarded(ID), [id]);
    }
}

#[test]
fn without_the_setting_the_header_is_like_any_other() {
    let world = World::start(|_| ());
    assert_eq!(world.get("/plain", "X-Request-ID: own\r\n").headers(ID), ["own"]);
    assert_eq!(world.get("/nowhere", "").header(ID), None);
    assert!(world.lines(2).iter().all(|line| line.get("request_id").is_none()));
}

#[test]
fn id_and_peer_can_be_chosen_as_fields_and_are_exported() {
    let collector = Backend::echo();
    let settings = |settings: &mut Settings| {
        with_ids(settings);
        trust(settings, &["127.0.0.0/8"]);
        settings.client_address = ClientAddress::TrustedProxies;
    };
    let world = World::with(settings, |config| {
        let export =
            json!({ "gateway": "shop/web", "collector": "shop/otel:4318", "otlp": { "isHttp": true } });
        let fields = ["request_id", "network.peer.address", "tls.client.subject"];
        config["backends"]["shop/otel:4318"] = json!({ "endpoints": [collector.address()] });
        config["accessLog"] = json!({ "requests": { "fields": fields, "export": export } });
    });
    world.get("/plain", "X-Request-ID: abc\r\nX-Forwarded-For: 203.0.113.7\r\n");
    assert_eq!(world.lines(1), [json!({ "request_id": "abc", "network.peer.address": "127.0.0.1" })]);
    let logs = ExportLogsServiceRequest::decode(&*collector.await_received(1)[0].body).expect("OTLP");
    let attributes = &logs.resource_logs[0].scope_logs[0].log_records[0].attributes;
    assert_eq!(Vec::from_iter(attributes.iter().map(|it| &*it.key)), ["request_id", "network.peer.address"]);
}
