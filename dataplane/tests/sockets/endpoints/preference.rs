//! Endpoints that are preferred for their IP family or their zone, and what happens when those fail.

use std::net::SocketAddr;
use std::sync::atomic::Ordering::SeqCst;

use postern_dataplane::Location;
use postern_dataplane_support::blocking::Gateway;
use serde_json::{Value, json};

use super::{GET, Server, config_to, refusing, until};

const IPV6: &str = "[::1]:0";

/// Returns a configuration for the endpoints of these zones. The pod `in-ZONE` is in each of the zones `a`, `b` and `c`.
fn zoned(action: Value, zones: &[(&str, &[SocketAddr])]) -> Value {
    let all: Vec<_> = zones.iter().flat_map(|(_, endpoints)| *endpoints).copied().collect();
    let mut config = config_to(action, &all);
    for (zone, endpoints) in zones {
        let mut endpoints = endpoints.to_vec();
        endpoints.sort_unstable();
        config["balancing"]["shop/web:80"]["zones"][zone] = json!(endpoints);
    }
    config["zones"] = json!({ "pods": { "in-a": "a", "in-b": "b", "in-c": "c" } });
    config
}

fn dual_stack(family: &str, endpoints: &[SocketAddr]) -> Gateway {
    let mut config = config_to(json!({}), endpoints);
    config["balancing"] = json!({ "shop/web:80": { "family": family } });
    Gateway::with(|_| (), config)
}

fn pod(name: &str, config: Value) -> Gateway {
    Gateway::with(|settings| settings.location = Location::Pod(name.into()), config)
}

/// Sends 40 requests, all of which have to succeed. Returns which of the servers got any.
fn reached<const N: usize>(gateway: &Gateway, servers: [&Server; N]) -> [bool; N] {
    let before = servers.map(Server::requests);
    (0..40).for_each(|number| assert_eq!(gateway.ask(GET).status, 200, "request {number}"));
    std::array::from_fn(|at| servers[at].requests() > before[at])
}

#[test]
fn dual_stack_backend_is_reached_by_its_first_family() {
    let (ipv4, ipv6) = (Server::start(200), Server::start_at(IPV6, 200));
    let both = [ipv4.address(), ipv6.address()];
    assert_eq!(reached(&dual_stack("IPv4", &both), [&ipv4, &ipv6]), [true, false]);
    assert_eq!(reached(&dual_stack("IPv6", &both), [&ipv4, &ipv6]), [false, true]);
}

#[test]
fn pods_that_listen_only_in_the_second_family_lose_no_request() {
    let closed = [(); 6].map(|()| refusing());
    let ipv6 = Server::start_at(IPV6, 200);
    let all: Vec<_> = closed.iter().map(|(_, address)| *address).chain([ipv6.address()]).collect();
    assert_eq!(reached(&dual_stack("IPv4", &all), [&ipv6]), [true]);
}

#[test]
fn idle_addresses_of_the_second_family_make_no_endpoint_an_outlier() {
    let servers =
        [Server::start(200), Server::start(200), Server::start_at(IPV6, 200), Server::start_at(IPV6, 200)];
    let gateway = dual_stack("IPv4", &servers.each_ref().map(Server::address));
    (0..100).for_each(|_| assert_eq!(gateway.ask("GET /bad HTTP/1.1\r\nHost: a\r\n\r\n").status, 500));
    assert_eq!(gateway.counter("postern_endpoint_ejections_total{backend=\"shop/web:80\"}"), 0);
    assert_eq!((servers[2].requests(), servers[3].requests()), (0, 0));
}

#[test]
fn pods_of_one_gateway_each_stay_in_their_zone() {
    let servers = [(); 3].map(|()| Server::start(200));
    let [a1, a2, b] = servers.each_ref().map(Server::address);
    let config = zoned(json!({}), &[("a", &[a1, a2]), ("b", &[b])]);
    for (name, expected) in [
        ("in-a", [true, true, false]),
        ("in-b", [false, false, true]),
        ("in-c", [true; 3]),
        ("not-listed", [true; 3]),
    ] {
        assert_eq!(reached(&pod(name, config.clone()), servers.each_ref()), expected, "{name}");
    }
}

#[test]
fn data_plane_follows_when_its_zone_becomes_known_and_when_hints_change_or_go() {
    let (a, b) = (Server::start(200), Server::start(200));
    let mut config = zoned(json!({}), &[("a", &[a.address()]), ("b", &[b.address()])]);
    let mut gateway = pod("new", config.clone());
    assert_eq!(reached(&gateway, [&a, &b]), [true, true]);
    config["zones"]["pods"]["new"] = "b".into();
    gateway.apply(config.clone());
    assert_eq!(reached(&gateway, [&a, &b]), [false, true]);
    config["balancing"]["shop/web:80"]["zones"] = json!({ "b": [a.address()] });
    gateway.apply(config.clone());
    assert_eq!(reached(&gateway, [&a, &b]), [true, false]);
    config["balancing"] = json!({});
    gateway.apply(config);
    assert_eq!(reached(&gateway, [&a, &b]), [true, true]);
}

#[test]
fn zone_whose_endpoints_all_refuse_loses_no_request() {
    let (closed, b) = ([(); 8].map(|()| refusing()), Server::start(200));
    let a = closed.each_ref().map(|(_, address)| *address);
    let gateway = pod("in-a", zoned(json!({}), &[("a", &a), ("b", &[b.address()])]));
    assert_eq!(reached(&gateway, [&b]), [true]);
}

#[test]
fn zone_keeps_its_requests_while_half_of_its_endpoints_work() {
    let (a, (_socket, closed), b) = (Server::start(200), refusing(), Server::start(200));
    let gateway = pod("in-a", zoned(json!({}), &[("a", &[a.address(), closed]), ("b", &[b.address()])]));
    until("the endpoint that refuses is found", || gateway.ask(GET).status == 200 && b.requests() > 0);
    assert_eq!(reached(&gateway, [&a, &b]), [true, false]);
}

#[test]
fn requests_leave_a_zone_that_fails_and_return_when_it_works() {
    let (a, b) = (Server::start(503), Server::start(200));
    let gateway = pod("in-a", zoned(json!({}), &[("a", &[a.address()]), ("b", &[b.address()])]));
    let failures = |count: usize| (0..count).filter(|_| gateway.ask(GET).status != 200).count();
    assert!(failures(50) < 15);
    assert!(failures(50) <= 5);
    a.status.store(200, SeqCst);
    until("all requests stay in the zone", || reached(&gateway, [&a, &b]) == [true, false]);
}

#[test]
fn zone_that_is_too_large_to_be_ejected_shares_its_requests_when_it_fails() {
    let (a, b) = ([(); 3].map(|()| Server::start(503)), Server::start(200));
    let zones = [("a", &a.each_ref().map(Server::address)[..]), ("b", &[b.address()])];
    let gateway = pod("in-a", zoned(json!({}), &zones));
    (0..200).for_each(|_| drop(gateway.ask(GET)));
    assert!(b.requests() > 20, "{} of 200", b.requests());
}

#[test]
fn session_stays_on_its_endpoint_in_another_zone() {
    let (a, b) = (Server::start(200), Server::start(200));
    let backends = json!([{
        "target": { "backend": "shop/web:80" }, "weight": 1,
        "sessionPersistence": { "token": { "type": "header", "name": "x-session" } },
    }]);
    let mut config = zoned(json!({ "backends": backends }), &[("a", &[a.address()]), ("b", &[b.address()])]);
    config["sessionKeys"] = json!({ "a": { "secret": vec![1; 32], "isCurrent": true } });
    let token = pod("in-a", config.clone()).ask(GET).header("x-session").expect("a token").to_owned();
    let other = pod("in-b", config);
    let pinned = format!("GET / HTTP/1.1\r\nHost: a\r\nX-Session: {token}\r\n\r\n");
    (0..10).for_each(|_| assert_eq!(other.ask(&pinned).status, 200));
    assert_eq!((a.requests(), b.requests()), (11, 0));
}

#[test]
fn cluster_ip_that_refuses_is_tried_three_times() {
    let (_socket, closed) = refusing();
    let mut config = config_to(json!({}), &[closed]);
    config["balancing"] = json!({ "shop/web:80": { "isClusterIp": true } });
    let gateway = Gateway::with(|_| (), config);
    assert_eq!(gateway.ask(GET).status, 502);
    assert_eq!(gateway.counter("postern_endpoint_connects_failed_total"), 3);
}
