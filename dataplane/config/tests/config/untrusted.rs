//! Requests and messages that others write: whatever is in them, they are read alike everywhere, or refused.

use std::sync::LazyLock;

use http::{HeaderName, HeaderValue, Method};
use postern_config::routing::{self, path::normalize};
use postern_config::wire::{self, ClientState, HeldResources, IncomingUpdate, Report, Update};
use postern_config::{Config, Hostname, Inventory, VersionedConfig};
use proptest::prelude::*;
use proptest::sample::{Index, select as one_of};
use prost::Message;
use serde_json::json;

use crate::support::{Ask, Table, explain, listener, table};

/// A configuration with each kind of match, and most kinds of resources.
static CONFIG: LazyLock<Config> = LazyLock::new(|| {
    let matches = json!([
        { "path": { "type": "Exact", "value": "/a/b" }, "method": "GET" },
        { "path": { "type": "PathPrefix", "value": "/a" } },
        { "path": { "type": "RegularExpression", "value": "/[^/]+/b.*" } },
        { "headers": [{ "name": "x", "type": "RegularExpression", "value": "a+" }],
          "query": [{ "name": "a", "type": "Exact", "value": "é" }] },
    ]);
    let action = json!({
        "type": "forward", "filters": [], "timeouts": {},
        "backends": [{ "target": { "backend": "shop/web:80" }, "weight": 1 }],
    });
    let config = json!({
        "listeners": {
            "all": { "port": 80, "protocol": { "type": "http" } },
            "one": { "port": 80, "protocol": { "type": "http" }, "hostname": "*.a" },
        },
        "routes": { "HTTPRoute/shop/web": {
            "created": 0,
            "attachments": [{ "listener": "all" }, { "listener": "one", "hostnames": ["b.a"] }],
            "rules": [{ "index": 0, "matches": matches, "action": action }],
        } },
        "backends": { "shop/web:80": { "endpoints": ["10.0.0.1:80", "[fd00::1]:80"] } },
        "certificates": { "shop/web": { "chain": "chain", "key": "key" } },
    });
    serde_json::from_value(config).expect("a configuration")
});
static TABLE: LazyLock<Table> = LazyLock::new(|| table(&CONFIG));

/// Returns text that is made of these parts.
fn text(parts: &'static [&'static str]) -> impl Strategy<Value = String> {
    prop::collection::vec(one_of(parts), 0..10).prop_map(|parts| parts.concat())
}

fn path() -> impl Strategy<Value = String> {
    text(&[
        "/", "/", "a", "b", ".", "..", "%2e", "%2F", "%5c", "%", "%6", "%61", "%C3%A9", "é", "\\", ";", "\0",
    ])
}

fn ask() -> impl Strategy<Value = Ask> {
    let host = text(&["a", "b", ".", ":", "80", "[", "]", "A", "é", "*", "-", "@"]);
    let query = prop::option::of(text(&["a", "=", "&", "%", "%C3", "%A9", "+", "é", "?"]));
    let header = prop::collection::vec(any::<u8>(), 0..4);
    (host, path(), query, header).prop_map(|(host, path, query, header)| {
        let value = HeaderValue::from_bytes(&header).ok();
        let headers = value.map(|value| (HeaderName::from_static("x"), value)).into_iter().collect();
        Ask { host, path: format!("/{path}"), query, method: Method::GET, headers }
    })
}

/// Returns changes to some bytes of a message, and how many of its last bytes are missing.
fn damage() -> impl Strategy<Value = (Vec<(Index, u8)>, usize)> {
    (prop::collection::vec((any::<Index>(), any::<u8>()), 0..6), prop_oneof![4 => Just(0), 1 => 0..200_usize])
}

fn damaged(message: &impl Message, (changes, missing): (Vec<(Index, u8)>, usize)) -> Vec<u8> {
    let mut bytes = message.encode_to_vec();
    for (index, byte) in changes {
        *index.get_mut(&mut bytes) = byte;
    }
    bytes.truncate(bytes.len().saturating_sub(missing));
    bytes
}

proptest! {
    #![proptest_config(crate::support::cases(2000))]

    #[test]
    fn every_request_is_selected_as_it_is_explained(ask in ask()) {
        let Some(listener) = listener(&TABLE, 80, &ask) else { return Ok(()) };
        let explained = explain(listener, &ask).winner().map(std::ptr::from_ref);
        let selected = ask.with(|request| {
            let selected = listener.select(request).expect("nothing is too long")?;
            // Finds other readings of the path.
            listener.is_ambiguous(request, selected.candidate);
            Some(std::ptr::from_ref(selected.candidate))
        });
        prop_assert_eq!(selected, explained, "{:?}", ask);
    }

    #[test]
    fn normalized_hosts_and_paths_stay_as_they_are(ask in ask()) {
        let (host, path) = (routing::host(&ask.host), normalize(&ask.path));
        prop_assert_eq!(normalize(&path), &*path);
        if let Ok(hostname) = host.parse::<Hostname>() {
            prop_assert_eq!(hostname.to_string(), &*host);
        }
    }

    #[test]
    fn damaged_update_is_refused_or_can_be_served(damage in damage()) {
        let update = wire::update(&Inventory::default(), &VersionedConfig::new(&CONFIG)).remove(0);
        prop_assert!(!update.more, "only a complete update is served");
        let Ok(update) = Update::decode(&*damaged(&update, damage)) else { return Ok(()) };
        if let Ok(Some(received)) = IncomingUpdate::default().add(update) {
            let mut config = Config::default();
            config.apply(received.delta);
            table(&config);
        }
    }

    #[test]
    fn damaged_report_is_refused_or_can_be_read(damage in damage()) {
        let state = ClientState { failed: [(80.into(), "port 80 is taken".into())].into(), ..ClientState::default() };
        let held = VersionedConfig::new(&CONFIG).inventory;
        let report = wire::hello(&state, &held).remove(0);
        let Ok(report) = Report::decode(&*damaged(&report, damage)) else { return Ok(()) };
        let read = wire::client_state(&report);
        prop_assert!(read.failed.values().all(|why| !why.contains(char::is_control)));
        // Whether it is complete does not matter.
        let _ = HeldResources::default().add(&report);
    }
}
