//! Sessions whose tokens expire, with a provider that accepts each refresh token once.

use std::thread::sleep;
use std::time::{Duration, Instant};

use postern_dataplane_support::blocking::guards::on_listener;
use postern_dataplane_support::blocking::{Gateway, config, filtered, rule};
use serde_json::{Value, json};

use super::{Browser, WEB, World, location, policy, url};
use crate::stalls::repeat_after_stalls;

/// Returns a browser whose tokens have expired. Later ones last.
fn expired(world: &World, gateway: &Gateway) -> Browser {
    world.provider.state().lifetime = 1;
    let browser = world.logged_in(gateway);
    world.provider.state().lifetime = 300;
    sleep(Duration::from_millis(1050));
    browser
}

#[test]
fn parallel_requests_and_late_ones_share_a_refresh() {
    let world = World::new();
    let gateway = world.gateway(json!({ "forwards": "access" }));
    let old = expired(&world, &gateway);
    world.provider.state().delay = Duration::from_millis(200);
    world.provider.state().claims = json!({ "groups": ["admins"] });
    let clients = Vec::from_iter((0..20).map(|_| old.start(gateway.address(80), "GET /a", "")));
    let mut answers = Vec::from_iter(clients.into_iter().map(|mut it| it.answer()));
    answers.push(old.clone().fetch(&gateway));
    for answer in answers {
        assert_eq!((answer.status, answer.header("cache-control")), (200, Some("private")));
        let mut browser = old.clone();
        browser.keep(&answer);
        assert_eq!(browser.fetch(&gateway).header("set-cookie"), None);
        assert_eq!(
            [world.got("authorization"), world.got("x-groups")],
            [["Bearer marked-access-3"], ["admins"]]
        );
    }
    assert_eq!(world.provider.state().refreshes, 1);
}

#[test]
fn data_planes_that_lose_a_race_leave_the_cookie_of_the_winner() {
    let world = World::new();
    let gateways = [(); 3].map(|()| world.gateway(json!({})));
    let mut browser = expired(&world, &gateways[0]);
    let clients = Vec::from_iter((0..21).map(|it| browser.start(gateways[it % 3].address(80), "GET /a", "")));
    let mut answers = Vec::from_iter(clients.into_iter().map(|mut it| it.answer()));
    answers.sort_by_key(|it| it.status);
    assert_eq!((answers[6].status, answers[7].status, world.provider.state().refreshes), (200, 401, 3));
    answers.iter().for_each(|it| browser.keep(it));
    assert_eq!(gateways.each_ref().map(|it| browser.fetch(it).status), [200; 3]);
}

#[test]
fn session_in_steady_use_is_refreshed_before_it_expires() {
    repeat_after_stalls(|| {
        let world = World::new();
        world.provider.state().lifetime = 2;
        let gateways = [(); 3].map(|()| world.gateway(json!({})));
        let (mut browser, began) = (world.logged_in(&gateways[0]), Instant::now());
        for gateway in gateways.iter().cycle().take_while(|_| began.elapsed() < Duration::from_secs(4)) {
            assert_eq!(browser.fetch(gateway).status, 200);
            sleep(Duration::from_millis(20));
        }
        assert!((2..=3).contains(&world.provider.state().refreshes));
    });
}

#[test]
fn valid_tokens_serve_while_their_refresh_fails() {
    let world = World::new();
    world.provider.state().lifetime = 5;
    let gateway = world.gateway(json!({}));
    let began = Instant::now();
    let mut browser = world.logged_in(&gateway);
    let logged_in = Instant::now();
    world.provider.state().refresh_tokens.clear();
    loop {
        let least_age = logged_in.elapsed();
        let answer = browser.fetch(&gateway);
        assert_eq!(answer.header("set-cookie"), None);
        if answer.status != 200 {
            assert!(answer.status == 401 && began.elapsed() >= Duration::from_secs(5), "{answer:?}");
            break;
        }
        assert!(least_age < Duration::from_secs(6), "tokens serve after {least_age:?}");
        sleep(Duration::from_millis(50));
    }
    assert_eq!(world.provider.state().refreshes, 1);
}

#[test]
fn refresh_completes_after_its_client_has_left() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    let mut browser = expired(&world, &gateway);
    world.provider.state().delay = Duration::from_millis(300);
    let (client, began) = (browser.start(gateway.address(80), "GET /a", ""), Instant::now());
    while world.provider.state().refreshes == 0 && began.elapsed() < Duration::from_secs(5) {
        sleep(Duration::from_millis(5));
    }
    drop(client);
    sleep(Duration::from_millis(500));
    assert_eq!((browser.fetch(&gateway).status, world.provider.state().refreshes), (200, 1));
}

#[test]
fn session_outlasts_an_outage_of_the_provider() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    let mut browser = expired(&world, &gateway);
    world.provider.state().garbage = Some("");
    let answer = browser.fetch(&gateway);
    assert_eq!((answer.status, answer.header("set-cookie")), (503, None));
    world.provider.state().garbage = None;
    sleep(Duration::from_millis(1050));
    assert_eq!(browser.fetch(&gateway).status, 200);
}

#[test]
fn refresh_waits_as_long_as_the_provider_asks() {
    repeat_after_stalls(|| {
        let world = World::new();
        let gateway = world.gateway(json!({}));
        let mut browser = expired(&world, &gateway);
        world.provider.state().garbage =
            Some("HTTP/1.1 429 -\r\nRetry-After: 3\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
        let began = Instant::now();
        assert_eq!(browser.fetch(&gateway).status, 503);
        world.provider.state().garbage = None;
        // Other users are not affected.
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, 200);
        super::until(|| browser.fetch(&gateway).status == 200);
        assert!(began.elapsed() >= Duration::from_secs(3));
    });
}

#[test]
fn request_keeps_waiting_for_a_refresh_if_its_tokens_expire_meanwhile() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    world.provider.state().lifetime = 3;
    let mut browser = world.logged_in(&gateway);
    world.provider.state().lifetime = 300;
    // Longer than a request with valid tokens waits.
    world.provider.state().delay = Duration::from_millis(2300);
    sleep(Duration::from_millis(2750));
    assert_eq!((browser.fetch(&gateway).status, world.provider.state().refreshes), (200, 1));
}

#[test]
fn provider_that_is_too_slow_counts_as_down() {
    repeat_after_stalls(|| {
        let (world, mut other) = (World::new(), Browser::default());
        let gateway = Gateway::with(|it| it.limits.callout = Duration::from_secs(1), world.config(json!({})));
        let mut browser = expired(&world, &gateway);
        let callback = world.begin(&mut other, &gateway, "/a");
        world.provider.state().delay = Duration::from_secs(4);
        for answer in [browser.fetch(&gateway), other.open(&gateway, &callback)] {
            assert_eq!((answer.status, answer.header("set-cookie")), (503, None));
        }
    });
}

#[test]
fn session_ends_without_a_refresh_token_or_with_another_subject() {
    for (response, refreshes) in [(json!({ "refresh_token": null }), 0), (Value::Null, 1)] {
        let world = World::new();
        world.provider.state().response = response;
        let gateway = world.gateway(json!({}));
        let mut browser = expired(&world, &gateway);
        world.provider.state().claims = json!({ "sub": "bob" });
        assert_eq!((browser.fetch(&gateway).status, world.provider.state().refreshes), (401, refreshes));
        assert_eq!(location(&world.attempt(&mut browser, &gateway)), url("/a"));
    }
}

#[test]
fn refresh_without_an_id_token_keeps_the_claims_but_forwards_no_expired_token() {
    for (forwards, status) in [("access", 200), ("id", 401)] {
        let world = World::new();
        let gateway = world.gateway(json!({ "forwards": forwards }));
        let mut browser = expired(&world, &gateway);
        world.provider.state().response =
            json!({ "id_token": null, "refresh_token": null, "expires_in": "60" });
        let answer = browser.fetch(&gateway);
        assert_eq!((answer.status, answer.body.contains("staff")), (status, status == 200));
    }
}

#[test]
fn renewed_cookie_comes_with_any_response() {
    let world = World::new();
    let removing = json!([{ "type": "responseHeaderModifier", "remove": ["set-cookie"] }]);
    let moving = json!([{ "type": "requestRedirect", "hostname": "b", "statusCode": 301 }]);
    let rules = [
        filtered("/a", WEB, removing),
        filtered("/moved", WEB, moving),
        rule("/down", "shop/down:80"),
        rule("/closed", WEB),
    ];
    let mut login = policy(json!({}));
    login["authorization"] = json!({ "deny": [{ "paths": [rules[3]["matches"][0]["path"]] }] });
    let mut config = on_listener(config(&rules, &[]), "shop/login", login);
    config["backends"] = world.open()["backends"].take();
    config["backends"]["shop/down:80"] = json!({ "endpoints": [] });
    let gateway = Gateway::with(|_| (), config);
    let old = expired(&world, &gateway);
    for (target, status) in [("/a", 200), ("/moved", 301), ("/down", 503), ("/closed", 403), ("/none", 404)] {
        let mut browser = old.clone();
        let answer = browser.open(&gateway, target);
        // The page of a refusal names the user.
        let caching = if status == 403 { "no-store" } else { "private" };
        assert_eq!((answer.status, answer.header("cache-control")), (status, Some(caching)));
        assert_ne!(browser.cookies, old.cookies, "{target}");
    }
}
