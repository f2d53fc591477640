//! Fetches without a client count for limits, and have a line in the access log.

use postern_dataplane::AccessLogOutput;
use postern_dataplane_support::blocking::guards::limiting_listener;
use postern_dataplane_support::blocking::{Log, Peer};
use serde_json::{Value, json};

use super::stale::store_stale;
use super::{ACTIVE, FRESH, Scene, last};
use crate::traffic::{get, until};

fn one_at_a_time(config: &mut Value) {
    let quota = json!({ "concurrent": 1 });
    let limit = json!({ "name": "one", "key": [], "ipv4Prefix": 32, "ipv6Prefix": 64, "quota": quota, "maxKeys": 1024 });
    *config = limiting_listener(config.take(), "shop/limit", json!({ "limits": [limit] }));
}

fn after_stale_hit(scene: &Scene) -> Peer {
    store_stale(scene, "/", "stale-while-revalidate=3600");
    until("a stale hit", || scene.gateway.ask(&get("/", "")).body == "old");
    scene.next()
}

fn after_head_request(scene: &Scene) -> Peer {
    scene.exchange("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n", &last(200, FRESH, ""));
    scene.next()
}

fn after_client_has_left(scene: &Scene) -> Peer {
    let _client = scene.send(&get("/", ""));
    scene.next()
}

/// Waits for the only line about a background fetch.
fn line_of_fetch(log: &Log) -> Value {
    let lines = || {
        let text = log.text();
        let all = text.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        Vec::from_iter(all.filter(|line| line["cache"] == "background"))
    };
    until("the line of the fetch", || !lines().is_empty());
    assert_eq!(lines().len(), 1);
    lines().remove(0)
}

#[test]
fn fetch_keeps_the_place_of_its_request_and_is_logged() {
    for begin in [after_stale_hit, after_head_request, after_client_has_left] {
        for (response, expected) in [
            (last(200, FRESH, "new"), json!([200, null, null])),
            (last(200, "cache-control: private\r\n", "new"), json!([200, null, "private"])),
            (last(200, FRESH, "new").replace("new", "n"), json!([200, "upstream", "incomplete"])),
        ] {
            let log = Log::default();
            let output = || AccessLogOutput::Writer(Box::new(log.clone()));
            let scene = Scene::with_settings(&|settings| settings.access_log = output(), one_at_a_time);
            // The gateway responds to it by itself, after the limits.
            let is_full = || {
                scene.gateway.ask("OPTIONS / HTTP/1.1\r\nHost: a\r\nMax-Forwards: 0\r\n\r\n").status == 429
            };
            let mut peer = begin(&scene);
            scene.gateway.await_value(ACTIVE, 0);
            assert!(is_full());
            peer.send(response);
            drop(peer);
            let line = line_of_fetch(&log);
            assert_eq!(
                json!([line["http.response.status_code"], line["reason"], line["cache_reason"]]),
                expected
            );
            assert_eq!(
                json!([line["route"], line["endpoint"]]),
                json!(["HTTPRoute/shop/web", scene.backend.address()])
            );
            until("a free place", || !is_full());
        }
    }
}
