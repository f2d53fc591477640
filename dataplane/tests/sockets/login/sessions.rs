//! The cookies of sessions: their keys, lifetimes and sizes, and that no secret is shown.

use std::thread::sleep;
use std::time::Duration;

use http::Request;
use postern_config::lingering;
use postern_dataplane_support::blocking::collector::{Behavior, Collector};
use postern_dataplane_support::blocking::guards::on_listener;
use postern_dataplane_support::blocking::traces::traced;
use postern_dataplane_support::blocking::{Gateway, h2c};
use serde_json::json;

use super::{Browser, NAVIGATION, World, keys, location, policy, url};
use crate::guards::program::Program;
use crate::stalls::repeat_after_stalls;

#[test]
fn session_moves_to_a_new_key() {
    let world = World::new();
    let mut gateway = world.gateway(json!({}));
    let mut old = world.logged_in(&gateway);
    let (mut browser, mut config) = (old.clone(), world.config(json!({})));
    config["sessionKeys"] = keys(&[2, 1]);
    gateway.apply(config.clone());
    assert_eq!([(); 2].map(|()| browser.fetch(&gateway).header("set-cookie").is_some()), [true, false]);
    config["sessionKeys"] = keys(&[2]);
    gateway.apply(config);
    assert_eq!([browser.fetch(&gateway).status, old.fetch(&gateway).status], [200, 401]);
}

#[test]
fn session_stays_valid_while_its_policy_lingers() {
    let world = World::new();
    let mut gateway = world.gateway(json!({}));
    let (mut browser, config) = (world.logged_in(&gateway), world.config(json!({})));
    let name = config["accessPolicies"].as_object().and_then(|all| all.keys().next()).expect("a policy");
    let old = lingering::of_policy(name);
    let renamed = config.to_string().replace(&format!("\"{name}\""), &format!("\"{old}\""));
    assert_ne!(renamed, config.to_string());
    gateway.apply(serde_json::from_str(&renamed).expect("JSON"));
    assert_eq!(browser.fetch(&gateway).status, 200);
}

#[test]
fn keys_come_from_the_policy_or_the_gateway_or_the_process() {
    let world = World::new();
    let own = json!({ "session": { "ttl": 60_000, "keys": [vec![7; 32]] } });
    for (changes, of_gateways, status) in [(own, [&[1][..], &[2]], 200), (json!({}), [&[], &[]], 401)] {
        let [one, other] = of_gateways.map(|bytes| {
            let mut config = world.config(changes.clone());
            config["sessionKeys"] = keys(bytes);
            Gateway::with(|_| (), config)
        });
        let mut browser = world.logged_in(&one);
        assert_eq!([browser.fetch(&one).status, browser.fetch(&other).status], [200, status]);
    }
}

#[test]
fn session_counts_only_under_the_settings_of_its_login() {
    let world = World::new();
    let mut gateway = world.gateway(json!({}));
    let mut browser = world.logged_in(&gateway);
    for (changes, status) in [
        (json!({ "clientId": "other" }), 401),
        (json!({ "scopes": ["openid"] }), 401),
        (json!({ "parameters": [["acr_values", "2"]] }), 401),
        (json!({ "provider": { "issuer": "https://other.example", "backend": "shop/id:80" } }), 401),
        (json!({ "clientSecret": "new", "logoutPath": "/bye" }), 200),
    ] {
        gateway.apply(world.config(changes.clone()));
        assert_eq!(browser.fetch(&gateway).status, status, "{changes}");
    }
    gateway.apply(on_listener(world.open(), "shop/other", policy(json!({}))));
    let mut other = world.logged_in(&gateway);
    other.cookies.values_mut().zip(browser.cookies.values()).for_each(|(to, from)| to.clone_from(from));
    assert_eq!(other.fetch(&gateway).status, 401);
}

#[test]
fn damaged_cookie_is_no_session() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    let mut browser = world.logged_in(&gateway);
    assert_eq!(browser.fetch(&gateway).status, 200);
    let (name, value) = browser.cookies.pop_first().expect("a cookie");
    for at in (0..value.len()).step_by(23) {
        let mut changed = value.clone();
        changed.replace_range(at..=at, if &value[at..=at] == "2" { "3" } else { "2" });
        for damaged in [changed, value[..at].into()] {
            browser.cookies.insert(name.clone(), damaged);
            assert_eq!(browser.fetch(&gateway).status, 401, "byte {at}");
        }
    }
    assert_eq!(location(&world.attempt(&mut browser, &gateway)), url("/a"));
}

#[test]
fn session_ends_after_its_ttl_or_when_it_is_idle() {
    repeat_after_stalls(|| {
        let world = World::new();
        let gateway = world.gateway(json!({ "session": { "ttl": 4500, "idle": 2000 } }));
        let mut idle = world.logged_in(&gateway);
        let mut active = world.logged_in(&gateway);
        for _ in 0..4 {
            sleep(Duration::from_millis(800));
            let answer = active.fetch(&gateway);
            let cookies = answer.headers("set-cookie");
            assert!(
                answer.status == 200 && cookies.len() == 1 && cookies[0].contains("-seen="),
                "{answer:?}"
            );
        }
        // The time of another session does not count.
        idle.cookies.extend(active.cookies.clone().pop_last());
        assert_eq!(idle.fetch(&gateway).status, 401);
        sleep(Duration::from_millis(1400));
        assert_eq!(active.fetch(&gateway).status, 401);

        let gateway = world.gateway(json!({ "session": { "ttl": 600_000, "idle": 600_000 } }));
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).header("set-cookie"), None);
    });
}

#[test]
fn large_tokens_take_several_cookies() {
    for forwards in ["id", "access"] {
        let world = World::new();
        world.provider.state().padding = 9 * 1024;
        let gateway = world.gateway(json!({ "forwards": forwards }));
        let mut browser = world.logged_in(&gateway);
        assert!(browser.parts().len() > 4);
        assert_eq!(browser.send(gateway.address(80), "GET /a", "Authorization: Bearer own\r\n").status, 200);
        assert!(matches!(&world.got("authorization")[..], [token] if token.len() > 12 * 1024));

        browser.cookies.retain(|name, _| !name.ends_with("-3"));
        world.provider.state().padding = 0;
        assert_eq!((world.attempt(&mut browser, &gateway).status, browser.parts()), (302, vec!["0", "live"]));
    }
}

#[test]
fn pieces_of_a_session_may_come_in_several_fields_of_http2() {
    let world = World::new();
    world.provider.state().padding = 9 * 1024;
    let gateway = world.gateway(json!({ "forwards": "access" }));
    let mut request = Request::get(&*url("/a")).header("cookie", "a=b");
    for (name, value) in world.logged_in(&gateway).cookies.iter().rev() {
        request = request.header("cookie", format!("{name}={value}"));
    }
    let request = request.header("cookie", "c=d").body("").expect("a request");
    let reply = gateway
        .runtime()
        .block_on(async { h2c::ask(&h2c::connect(gateway.address(80)).await, request).await });
    assert_eq!(reply.expect("a response").head.status, 200);
    assert_eq!(world.got("cookie"), ["a=b; c=d"]);
}

#[test]
fn session_that_the_browser_could_not_send_back_is_not_set() {
    for (padding, head_bytes) in [(20_000, 1 << 20), (4000, 8192)] {
        let (world, mut browser) = (World::new(), Browser::default());
        world.provider.state().padding = padding;
        let gateway = Gateway::with(
            |it| it.limits.head_bytes = head_bytes,
            world.config(json!({ "forwards": "access" })),
        );
        world.provider.state().claims = json!({ "picture": null });
        let answer = world.attempt(&mut browser, &gateway);
        assert!(answer.status == 500 && answer.body.contains("too large"), "{answer:?}");
        assert!(browser.cookies.is_empty());
    }
}

#[test]
fn program_shows_no_token_code_or_cookie() {
    let (world, collector) = (World::new(), Collector::start(Behavior::Take));
    let config = traced(world.config(json!({ "forwards": "access" })), &collector, json!({}));
    let program = Program::start("login", config);
    let (mut browser, mut cookies) = (Browser::default(), Vec::new());
    let mut open = |target: &str| {
        let answer = browser.send(program.http, &format!("GET {target}"), NAVIGATION);
        cookies.extend(browser.cookies.values().map(|value| value[..value.len().min(40)].to_owned()));
        answer
    };
    world.provider.state().claims = json!({ "picture": null });
    for (padding, code, status) in [(0, "code=x", 403), (25_000, "code=", 500), (0, "code=", 302)] {
        world.provider.state().padding = padding;
        let callback = world.provider.authorize(location(&open("/a")));
        assert_eq!(open(&callback.replace("code=", code)).status, status);
    }
    assert_eq!(open("/last").status, 200);
    let shown = program.shown("/last") + &format!("{:?}", collector.await_spans(8));
    for expected in ["invalid_grant", "\"size\":", "login_failed", "session_too_large", "\"clientId\""] {
        assert!(shown.contains(expected), "{expected} is not in {shown}");
    }
    for secret in cookies.iter().map(String::as_str).chain(["marked", "eyJ"]) {
        assert!(!shown.contains(secret), "{secret} is in {shown}");
    }
}
