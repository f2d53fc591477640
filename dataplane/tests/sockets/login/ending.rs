//! What ends a session, and what its user gets then.

use postern_dataplane_support::blocking::Gateway;
use postern_dataplane_support::provider::ISSUER;
use serde_json::json;

use super::{NAVIGATION, World, location, until, url};

#[test]
fn navigation_logs_in_again_if_the_refresh_fails() {
    let world = World::new();
    world.provider.state().refresh_status = Some(500);
    let gateway = world.gateway(json!({}));
    let mut browser = world.expiring(&gateway);
    until(|| browser.fetch(&gateway).status == 503);
    let refused = world.begin(&mut browser, &gateway, "/a").replace("code=", "code=x");
    assert_eq!(browser.open(&gateway, &refused).status, 403, "a login that fails does not loop");
    assert_eq!(location(&world.attempt(&mut browser, &gateway)), url("/a"));
    assert_eq!(browser.fetch(&gateway).status, 200);
}

#[test]
fn session_that_is_never_refreshed_outlasts_its_tokens_until_a_navigation() {
    let world = World::new();
    let never = |ttl: u32| world.gateway(json!({ "session": { "ttl": ttl, "neverRefreshes": true } }));
    let (gateway, brief) = (never(3_600_000), never(1));
    // The second one is from before the setting, and has a refresh token.
    for mut browser in [world.expiring(&gateway), world.expiring(&world.gateway(json!({})))] {
        until(|| browser.open(&gateway, "/a").status == 302);
        assert_eq!([browser.fetch(&gateway).status, browser.fetch(&brief).status], [200, 401]);
        assert_eq!(browser.send(gateway.address(80), "POST /a", NAVIGATION).status, 200);
        world.attempt(&mut browser, &gateway);
        assert_eq!(browser.open(&gateway, "/a").status, 200);
    }
    assert_eq!(world.provider.state().refreshes, 0);
}

#[test]
fn late_response_undoes_no_logout_and_replaces_no_user() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    let mut browser = world.expiring(&gateway);
    let late = browser.renewal(&gateway);
    browser.open(&gateway, "/oauth2/logout");
    browser.keep(&late);
    assert_eq!(browser.fetch(&gateway).status, 401);
    world.provider.state().claims = json!({ "sub": "bob" });
    world.attempt(&mut browser, &gateway);
    assert_eq!(browser.fetch(&gateway).status, 200);
    browser.keep(&late);
    assert_eq!(browser.fetch(&gateway).status, 401);
}

#[test]
fn session_ends_when_another_server_speaks_for_the_issuer() {
    let world = World::new();
    let mut gateway = world.gateway(json!({}));
    let mut browser = world.logged_in(&gateway);
    for (changes, status) in [
        (json!({ "provider": { "issuer": ISSUER, "backend": super::WEB } }), 401),
        (json!({ "endpoints": { "keys": format!("{ISSUER}/keys") } }), 401),
        (json!({ "endpoints": { "endSession": format!("{ISSUER}/bye") } }), 200),
        (json!({ "provider": { "issuer": ISSUER, "backend": "shop/id:80", "token": "new" } }), 200),
    ] {
        gateway.apply(world.config(changes.clone()));
        assert_eq!(browser.fetch(&gateway).status, status, "{changes}");
    }
}

#[test]
fn refused_user_gets_a_page_with_the_name_as_text_and_a_way_out() {
    let world = World::new();
    let mut config = world.config(json!({ "logoutPath": "/out&'" }));
    config["accessPolicies"]["shop/login"]["authorization"] =
        json!({ "allow": [{ "claims": [{ "name": "groups", "anyOf": ["admins"] }] }] });
    let gateway = Gateway::with(|_| (), config);
    for (claims, shown) in [
        (json!({ "email": "", "name": ["a"] }), "<b>alice</b>"),
        (json!({ "email": "<i x=\"'>&lt;", "name": "A" }), "<b>&lt;i x=&quot;&#39;&gt;&amp;lt;</b>"),
        (json!({ "name": "a".repeat(5000) }), "aaa</b>"),
        (json!({ "email": "a@example.com", "email_verified": false }), "is not verified"),
    ] {
        world.provider.state().claims = claims;
        let mut browser = world.logged_in(&gateway);
        let page = browser.open(&gateway, "/a");
        assert!(page.status == 403 && page.body.contains(shown) && page.body.len() < 1000, "{page:?}");
        assert!(
            page.body.contains("<a href=\"/out&amp;&#39;\">") && !page.body.contains("admins"),
            "{page:?}"
        );
        assert_eq!(
            ["content-type", "cache-control", "content-security-policy"].map(|name| page.header(name)),
            ["text/html; charset=utf-8", "no-store", "default-src 'none'"].map(Some)
        );
        let answer = browser.fetch(&gateway);
        assert!(answer.status == 403 && !answer.body.contains("signed in"), "{answer:?}");
        assert_eq!((browser.open(&gateway, "/out&'").status, browser.cookies.len()), (302, 0));
    }
}
