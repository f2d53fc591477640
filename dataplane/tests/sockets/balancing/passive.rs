//! The settings for the ejection of endpoints whose requests fail.

use std::sync::atomic::Ordering::SeqCst;

use postern_dataplane_support::reserved_address;
use serde_json::json;

use super::{EJECTIONS, addresses, config_to, counter, in_turn, servers, shares, start, until};

#[test]
fn policy_says_how_many_failures_of_which_kind_eject_an_endpoint() {
    for (mut passive, status, expected) in [
        (json!({}), 500, 8),
        (json!({}), 501, 30),
        (json!({ "failures": 2 }), 500, 2),
        (json!({ "failures": 20 }), 500, 20),
        (json!({ "count": ["GatewayError"] }), 500, 30),
        (json!({ "count": ["GatewayError"] }), 503, 8),
        (json!({ "count": ["ServerError"] }), 501, 8),
        (json!({ "maxPercent": 40 }), 500, 30),
        (json!({ "isDisabled": true }), 500, 30),
    ] {
        let servers = servers::<2>();
        servers[0].status.store(status, SeqCst);
        passive["time"] = json!(3_600_000);
        let gateway = start(config_to(&in_turn(json!({ "passive": passive })), &addresses(&servers)));
        assert_eq!(shares(&gateway, &servers, 60)[0], expected, "{status} with {passive}");
    }
}

#[test]
fn refused_connection_ejects_only_if_it_counts_and_loses_no_request_either_way() {
    for (passive, ejections) in [
        (json!({ "count": ["ConnectFailure"] }), 1),
        (json!({ "count": ["ServerError"] }), 0),
        (json!({ "isDisabled": true }), 0),
    ] {
        let servers = servers::<1>();
        let endpoints = [servers[0].address(), reserved_address()];
        let gateway = start(config_to(&in_turn(json!({ "passive": passive })), &endpoints));
        assert_eq!(shares(&gateway, &servers, 10), [10]);
        assert_eq!(counter(&gateway, EJECTIONS), ejections, "{passive}");
    }
}

#[test]
fn ejection_ends_when_it_is_disabled_or_after_the_time_of_the_policy() {
    let servers = servers::<2>();
    let config = |passive| config_to(&in_turn(json!({ "passive": passive })), &addresses(&servers));
    servers[0].status.store(500, SeqCst);
    let mut gateway = start(config(json!({ "time": 3_600_000 })));
    assert_eq!(shares(&gateway, &servers, 40), [8, 32]);
    gateway.apply(config(json!({ "isDisabled": true })));
    assert_eq!(shares(&gateway, &servers, 40), [20, 20]);
    gateway.apply(config(json!({ "time": 20 })));
    until("another ejection", || shares(&gateway, &servers, 10)[0] < 5);
    servers[0].status.store(200, SeqCst);
    until("its share", || shares(&gateway, &servers, 40) == [20, 20]);
}
