//! Consistent hashing of HTTP requests.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::num::NonZeroU8;
use std::sync::atomic::Ordering::SeqCst;

use postern_dataplane::ClientAddress;
use postern_dataplane_support::blocking::Gateway;
use postern_dataplane_support::reserved_address;
use serde_json::{Value, json};

use super::{
    EJECTIONS, WEB, action, addresses, check, config_to, counter, servers, set_backend, shares, start, until,
};

fn by_user() -> Value {
    json!({ "loadBalancing": { "algorithm": { "consistentHash": ["http.request.header.x-user"] } } })
}

/// Sends a request with each of these header lines, all of which have to succeed. Returns the endpoints that have responded.
fn ask(gateway: &Gateway, lines: impl Iterator<Item = String>) -> Vec<SocketAddr> {
    let mut client = gateway.client();
    let ask = |line| {
        client.send(format!("GET / HTTP/1.1\r\nHost: a\r\n{line}\r\n\r\n"));
        let answer = client.answer();
        assert_eq!(answer.status, 200);
        answer.body.parse().expect("an address")
    };
    lines.map(ask).collect()
}

/// Returns the endpoints of 100 users.
fn owners(gateway: &Gateway) -> Vec<SocketAddr> {
    ask(gateway, (0..100).map(|n| format!("X-User: user-{n}")))
}

#[test]
fn replicas_agree_on_every_key_and_a_new_endpoint_takes_only_its_own() {
    let servers = servers::<4>();
    let all = addresses(&servers);
    let mut grown = start(config_to(&by_user(), &all[..3]));
    let before = owners(&grown);
    grown.apply(config_to(&by_user(), &all));
    let after = owners(&grown);
    assert_eq!(BTreeSet::from_iter(&after).len(), 4);
    assert!(before.iter().zip(&after).all(|(old, new)| old == new || *new == all[3]));
    assert_eq!(owners(&start(config_to(&by_user(), &all))), after);
    assert!(shares(&grown, &servers, 100).iter().all(|it| *it > 0), "requests without the header are spread");
}

#[test]
fn keys_of_a_failing_endpoint_go_to_the_next_on_the_ring_and_come_back() {
    let servers = servers::<3>();
    let all = addresses(&servers);
    let rest = owners(&start(config_to(&by_user(), &all[1..])));
    let refusing = [reserved_address(), all[1], all[2]];
    assert_eq!(owners(&start(config_to(&by_user(), &refusing))), rest, "after a refused connection");

    let mut settings = by_user();
    settings["health"] = json!({ "active": check(), "passive": { "time": 20 } });
    let mut config = config_to(&settings, &all);
    action(&mut config)["retry"] = json!({ "attempts": 1, "codes": [503], "backoff": 1 });
    let gateway = start(config);
    let healthy = owners(&gateway);
    for (ejections, status) in [(1, &servers[0].ready), (2, &servers[0].status)] {
        status.store(503, SeqCst);
        until("an ejection", || owners(&gateway) == rest && counter(&gateway, EJECTIONS) >= ejections);
        assert_eq!(owners(&gateway), rest);
        status.store(200, SeqCst);
        until("the keys to come back", || owners(&gateway) == healthy);
    }
}

#[test]
fn hash_picks_the_backend_ref_only_if_all_backends_hash_alike() {
    let servers = servers::<4>();
    let all = addresses(&servers);
    let other = json!({ "loadBalancing": { "algorithm": { "consistentHash": ["url.path"] } } });
    for (canary, is_alike) in [(by_user(), true), (other, false), (json!({}), false)] {
        let mut config = config_to(&by_user(), &all[..2]);
        set_backend(&mut config, "shop/canary:80", &canary, &all[2..]);
        action(&mut config)["backends"] = json!([
            { "target": { "backend": WEB }, "weight": 3 },
            { "target": { "backend": "shop/canary:80" }, "weight": 1 },
        ]);
        let gateway = start(config);
        let (first, second) = (owners(&gateway), owners(&gateway));
        let is_canary = |endpoint: &SocketAddr| all[2..].contains(endpoint);
        assert!((15..=35).contains(&first.iter().filter(|it| is_canary(it)).count()));
        assert_eq!(first == second, is_alike);
        assert!(first.iter().zip(&second).all(|(a, b)| a == b || is_canary(a) || is_canary(b)));
    }
}

#[test]
fn attributes_are_read_before_the_filters_of_the_rule() {
    let servers = servers::<3>();
    let mut config = config_to(&by_user(), &addresses(&servers));
    let unfiltered = owners(&start(config.clone()));
    action(&mut config)["filters"] =
        json!([{ "type": "requestHeaderModifier", "set": [{ "name": "x-user", "value": "same" }] }]);
    assert_eq!(owners(&start(config)), unfiltered);
    assert_eq!(servers[0].backend.received().last().expect("a request").header("x-user"), ["same"]);
}

#[test]
fn client_address_is_the_one_that_believed_proxies_name() {
    let servers = servers::<3>();
    let settings = json!({ "loadBalancing": { "algorithm": { "consistentHash": ["client.address"] } } });
    for (source, endpoints) in [(ClientAddress::Connection, 1), (ClientAddress::Hops(NonZeroU8::MIN), 3)] {
        let gateway =
            Gateway::with(|it| it.client_address = source, config_to(&settings, &addresses(&servers)));
        let owners = || ask(&gateway, (0..60).map(|n| format!("X-Forwarded-For: 192.0.2.{n}")));
        assert_eq!(BTreeSet::from_iter(owners()).len(), endpoints);
        assert_eq!(owners(), owners());
    }
}

#[test]
fn session_and_login_win_over_the_hash() {
    let servers = servers::<3>();
    let mut config = config_to(&by_user(), &addresses(&servers));
    let login = (0..30).map(|n| format!("Authorization: NTLM abc\r\nX-User: user-{n}"));
    assert_eq!(BTreeSet::from_iter(ask(&start(config.clone()), login)).len(), 1);

    config["backends"][WEB]["sessionPersistence"] =
        json!({ "token": { "type": "header", "name": "x-session" } });
    let gateway = start(config);
    let first = gateway.ask("GET / HTTP/1.1\r\nHost: a\r\nX-User: user-0\r\n\r\n");
    assert_eq!(first.body, owners(&gateway)[0].to_string(), "the hash chooses for a new session");
    let token = first.header("x-session").expect("a token");
    let pinned = ask(&gateway, (0..30).map(|n| format!("X-Session: {token}\r\nX-User: user-{n}")));
    assert!(pinned.iter().all(|it| it.to_string() == first.body));
}
