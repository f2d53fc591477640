//! From the redirect to the provider to the callback, and the logout.

use postern_dataplane::Settings;
use postern_dataplane_support::blocking::Gateway;
use postern_dataplane_support::http3::relay::scheme;
use postern_dataplane_support::provider::{ISSUER, parameters};
use serde_json::{Value, json};

use super::{Browser, NAVIGATION, World, location, url};

#[test]
fn login_may_take_each_step_on_another_data_plane() {
    let (world, mut browser) = (World::new(), Browser::default());
    let [one, other] = [(); 2].map(|()| world.gateway(json!({ "parameters": [["prompt", "a b"]] })));
    let redirect = browser.open(&one, "/a/b?c=d%20e&f");
    let asked = parameters(location(&redirect));
    for (name, value) in [
        ("response_type", "code"),
        ("client_id", "shop"),
        ("redirect_uri", &*url("/oauth2/callback")),
        ("scope", "openid email"),
        ("code_challenge_method", "S256"),
        ("prompt", "a b"),
    ] {
        assert_eq!(asked[name], value);
    }
    let back = browser.open(&other, &world.provider.authorize(location(&redirect)));
    assert_eq!((location(&back), browser.parts()), (&*url("/a/b?c=d%20e&f"), vec!["0", "live"]));
    let secure = if scheme() == "https" { "; Secure" } else { "" };
    assert!(
        back.head.contains(&format!("; Path=/; Max-Age=3600; HttpOnly; SameSite=Lax{secure}\r\n")),
        "{}",
        back.head
    );
    assert_eq!([redirect, back].map(|it| it.headers("cache-control").join(",")), ["no-store"; 2]);

    let page = browser.send(one.address(80), "GET /a", "X-User: bob\r\n");
    assert_eq!((page.status, page.header("set-cookie")), (200, None));
    let got = ["x-user", "x-groups", "cookie", "authorization"].map(|it| world.got(it).join(","));
    assert_eq!(got, ["alice", "staff", "a=b", ""]);
    assert!(!other.metrics().contains("postern_access_refusals_total{"), "a callback is no refusal");
}

#[test]
fn only_navigations_are_redirected() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    for (request, headers, status) in [
        ("GET /a", "Accept: text/html,*/*\r\n", 302),
        ("GET /a", "Accept: text/html\r\nSec-Fetch-Mode: cors\r\n", 401),
        ("GET /a", "Accept: */*\r\n", 401),
        ("POST /a", NAVIGATION, 401),
    ] {
        let answer = Browser::default().send(gateway.address(80), request, headers);
        let has = ["set-cookie", "www-authenticate"].map(|it| answer.header(it).is_some());
        assert_eq!((answer.status, has), (status, [status == 302, status == 401]), "{request} {headers}");
    }
}

#[test]
fn browser_returns_to_its_target_on_the_same_host() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    let [long, too_long] = [2690, 5000].map(|length| format!("/a?{}", "q".repeat(length)));
    for (target, back) in [
        ("//other.example/", "//other.example/"),
        ("/?\\\\x", "/?\\\\x"),
        (&*long, &*long),
        (&*too_long, "/a"),
    ] {
        let mut browser = Browser::default();
        let callback = world.begin(&mut browser, &gateway, target);
        assert!(callback.len() < 600);
        assert_eq!(location(&browser.open(&gateway, &callback)), url(back));
    }
    assert_eq!(Browser::default().open(&gateway, "/\\other.example").status, 400);
}

#[test]
fn only_a_trusted_proxy_names_scheme_and_host() {
    let world = World::new();
    let headers = "X-Forwarded-Proto: https\r\nX-Forwarded-Host: App.shop.example:8443\r\n";
    for (proxies, domain, site, start, end) in [
        ("192.0.2.0/24", None, "http://shop.example", "postern-", "Lax"),
        ("127.0.0.0/8", None, "https://app.shop.example:8443", "__Host-", "; Secure"),
        (
            "127.0.0.0/8",
            Some("shop.example"),
            "https://app.shop.example:8443",
            "__Secure-",
            "Secure; Domain=shop.example",
        ),
        ("127.0.0.0/8", Some("op.example"), "https://app.shop.example:8443", "__Host-", "; Secure"),
    ] {
        let trust = |it: &mut Settings| it.trusted_proxies = vec![proxies.parse().expect("a network")];
        let config = world.config(json!({ "session": { "ttl": 60_000, "cookieDomain": domain } }));
        let (gateway, mut browser) =
            (Gateway::with(trust, config), Browser { headers, ..Browser::default() });
        let redirect = browser.open(&gateway, "/a");
        assert_eq!(parameters(location(&redirect))["redirect_uri"], format!("{site}/oauth2/callback"));
        let back = browser.open(&gateway, &world.provider.authorize(location(&redirect)));
        let cookie = back.header("set-cookie").expect("a cookie");
        assert!(cookie.starts_with(start) && cookie.ends_with(end), "{cookie}");
        assert_eq!((location(&back), browser.fetch(&gateway).status), (&*format!("{site}/a"), 200));
        assert_eq!(world.got("cookie"), ["a=b"]);
    }
}

#[test]
fn tabs_that_start_together_all_arrive() {
    let (world, mut browser) = (World::new(), Browser::default());
    let gateway = world.gateway(json!({}));
    let redirects = [0, 1, 2, 3].map(|tab| Browser::default().open(&gateway, &format!("/{tab}")));
    redirects.iter().for_each(|it| browser.keep(it));
    for (tab, redirect) in redirects.iter().enumerate() {
        let back = browser.open(&gateway, &world.provider.authorize(location(redirect)));
        assert_eq!((location(&back), back.headers("set-cookie").len()), (&*url(&format!("/{tab}")), 3));
    }
    assert_eq!(browser.parts(), ["0", "live"]);
}

#[test]
fn flows_are_bounded_and_a_tab_without_one_goes_on_with_the_session() {
    let (world, mut browser) = (World::new(), Browser::default());
    let gateway = world.gateway(json!({}));
    let callbacks =
        Vec::from_iter((0..20).map(|tab| world.begin(&mut browser, &gateway, &format!("/{tab}"))));
    assert_eq!(browser.parts(), ["flow"; 5]);
    let page = browser.open(&gateway, &callbacks[0]);
    assert!(page.status == 400 && page.body.contains("cookies"), "{page:?}");
    for tab in [19, 19, 0] {
        assert_eq!(location(&browser.open(&gateway, &callbacks[tab])), url(&format!("/{tab}")));
    }
}

#[test]
fn callback_that_fails_shows_a_page() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    for (from, to, status, text) in [
        ("code=", "error=access_denied&x=", 403, "access_denied"),
        ("code=", "error=%3Cscript%3E&x=", 403, "an error"),
        ("code=", "code=x", 403, "not confirmed"),
        ("iss=https://", "iss=https://other.", 403, "not confirmed"),
        ("iss=", "x=", 403, "not confirmed"),
        ("state=", "x=", 400, "started elsewhere"),
        ("&iss", "A&iss", 400, "started elsewhere"),
    ] {
        let mut browser = Browser::default();
        let callback = world.begin(&mut browser, &gateway, "/a").replace(from, to);
        let page = browser.open(&gateway, &callback);
        assert!(page.status == status && page.body.contains(text), "{to}: {page:?}");
        assert_eq!(
            (browser.fetch(&gateway).status, browser.cookies.len()),
            (401, usize::from(status == 400))
        );
    }
}

#[test]
fn callback_may_omit_an_optional_issuer_but_not_name_another() {
    let world = World::new();
    world.provider.state().configuration = json!({ "authorization_response_iss_parameter_supported": null });
    let gateway = world.gateway(json!({}));
    for (from, to, status) in [("iss=", "x=", 302), ("iss=https://", "iss=https://other.", 403)] {
        let mut browser = Browser::default();
        let callback = world.begin(&mut browser, &gateway, "/a").replace(from, to);
        assert_eq!(browser.open(&gateway, &callback).status, status, "{to}");
    }
}

#[test]
fn code_counts_only_in_the_browser_and_the_flow_that_asked_for_it() {
    let (world, mut one, mut other) = (World::new(), Browser::default(), Browser::default());
    let gateway = world.gateway(json!({}));
    let callbacks = [&mut one, &mut other].map(|it| world.begin(it, &gateway, "/a"));
    assert_eq!(other.open(&gateway, &callbacks[0]).status, 400);
    let [first, second] = callbacks.map(|it| parameters(&it));
    let mixed = format!("/oauth2/callback?code={}&state={}&iss={ISSUER}", first["code"], second["state"]);
    assert_eq!((other.open(&gateway, &mixed).status, other.fetch(&gateway).status), (403, 401));
}

#[test]
fn id_token_has_to_meet_acr_values_and_max_age() {
    let world = World::new();
    let now = std::time::SystemTime::UNIX_EPOCH.elapsed().expect("a clock").as_secs();
    for (name, value, claims, status) in [
        ("acr_values", "mfa key", json!({ "acr": "key" }), 302),
        ("acr_values", "mfa key", json!({ "acr": "password" }), 403),
        ("acr_values", "mfa key", json!({ "acr": "mfa key" }), 403),
        ("acr_values", "mfa", json!({}), 403),
        ("acr_values", "idp:staff tenant:shop", json!({}), 302),
        ("acr_values", "idp:staff mfa", json!({}), 403),
        ("max_age", "3600", json!({ "auth_time": now - 1800 }), 302),
        ("max_age", "3600", json!({ "auth_time": now - 7200 }), 403),
        ("max_age", "3600", json!({}), 403),
        ("max_age", "0", json!({ "auth_time": now + 30 }), 302),
        ("prompt", "login", json!({ "acr": "0", "auth_time": 1 }), 302),
    ] {
        let (gateway, mut browser) =
            (world.gateway(json!({ "parameters": [[name, value]] })), Browser::default());
        world.provider.state().claims = claims.clone();
        assert_eq!(world.attempt(&mut browser, &gateway).status, status, "{name}={value} {claims}");
        assert_eq!(browser.fetch(&gateway).status, if status == 302 { 200 } else { 401 });
    }
}

#[test]
fn id_token_has_to_be_for_this_client_and_this_flow() {
    let world = World::new();
    let gateway = world.gateway(json!({}));
    for (claims, status) in [
        (json!({ "iss": "https://other.example" }), 403),
        (json!({ "aud": "other" }), 403),
        (json!({ "aud": ["shop", "other"], "azp": "other" }), 403),
        (json!({ "aud": ["shop", "other"], "azp": "shop" }), 302),
        (json!({ "exp": 1 }), 403),
        (json!({ "exp": null }), 403),
        (json!({ "nonce": "other" }), 403),
        (json!({ "nonce": null }), 403),
        (json!({ "sub": null }), 403),
    ] {
        world.provider.state().claims = claims.clone();
        assert_eq!(world.attempt(&mut Browser::default(), &gateway).status, status, "{claims}");
    }
    world.provider.state().claims = Value::Null;
    world.provider.state().signs_wrongly = true;
    assert_eq!(world.attempt(&mut Browser::default(), &gateway).status, 403);
    world.provider.state().response = json!({ "id_token": null });
    assert_eq!(world.attempt(&mut Browser::default(), &gateway).status, 403);
}

#[test]
fn client_authenticates_as_the_provider_wants() {
    for (supported, changes, used) in [
        (json!(null), json!({}), "basic"),
        (json!(["client_secret_post", "client_secret_basic"]), json!({}), "basic"),
        (json!(["client_secret_post"]), json!({}), "post"),
        (json!(null), json!({ "clientSecret": null }), "none"),
    ] {
        let world = World::new();
        world.provider.state().configuration = json!({ "token_endpoint_auth_methods_supported": supported });
        world.logged_in(&world.gateway(changes));
        assert_eq!(world.provider.state().authentication, used);
    }
}

#[test]
fn callback_can_be_loaded_again_after_an_outage() {
    let (world, mut browser) = (World::new(), Browser::default());
    let gateway = world.gateway(json!({}));
    let callback = world.begin(&mut browser, &gateway, "/a");
    for garbage in ["", "\0\0\0", "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n<", "HTTP/1.1 502 -\r\n\r\n"] {
        world.provider.state().garbage = Some(garbage);
        assert_eq!(browser.open(&gateway, &callback).status, 503, "{garbage:?}");
    }
    world.provider.state().garbage = None;
    assert_eq!(location(&browser.open(&gateway, &callback)), url("/a"));
}

#[test]
fn login_does_not_start_without_the_endpoints_of_the_provider() {
    for broken in [json!({ "issuer": "https://other.example" }), json!({ "token_endpoint": null })] {
        let world = World::new();
        world.provider.state().configuration = broken;
        let answer = Browser::default().open(&world.gateway(json!({})), "/a");
        assert_eq!((answer.status, answer.header("set-cookie")), (503, None));
    }
}

#[test]
fn logout_ends_the_session_here_and_at_the_provider() {
    let world = World::new();
    let gateway = world.gateway(json!({ "afterLogout": "/bye" }));
    let mut browser = world.logged_in(&gateway);
    let answer = browser.open(&gateway, "/oauth2/logout");
    let asked = parameters(location(&answer));
    assert!(
        location(&answer).starts_with(&format!("{ISSUER}/end?")) && asked["id_token_hint"].starts_with("ey")
    );
    assert_eq!([&asked["client_id"], &asked["post_logout_redirect_uri"]], ["shop", &*url("/bye")]);
    assert!(browser.cookies.is_empty());

    world.provider.state().configuration = json!({ "end_session_endpoint": null });
    for (after, status) in [(None, 200), (Some("https://www.example/"), 302)] {
        let gateway = world.gateway(json!({ "afterLogout": after }));
        let mut browser = world.logged_in(&gateway);
        let answer = browser.open(&gateway, "/oauth2/logout");
        assert_eq!((answer.status, answer.header("location"), browser.cookies.len()), (status, after, 0));
    }
}

#[test]
fn given_endpoints_replace_published_ones_or_all_discovery() {
    let url = |path: &str| format!("{ISSUER}/{path}");
    for authorization in [None, Some(url("authorize?tenant=1"))] {
        let world = World::new();
        world.provider.state().configuration =
            json!({ "token_endpoint": null, "jwks_uri": null, "userinfo_endpoint": null });
        world.provider.state().claims = json!({ "groups": null });
        world.provider.state().user_info = Some((200, json!({ "groups": ["cooks"] })));
        let gateway = world.gateway(json!({ "endpoints": {
            "authorization": authorization, "token": url("token"), "keys": url("keys"), "userInfo": url("user"),
            "endSession": url("bye"),
        } }));
        let mut browser = world.logged_in(&gateway);
        assert_eq!((browser.fetch(&gateway).status, world.got("x-groups")), (200, vec!["cooks".into()]));
        assert!(location(&browser.open(&gateway, "/oauth2/logout")).starts_with(&url("bye?")));
        let discovers =
            world.provider.server.received().iter().any(|request| request.line().contains("well-known"));
        assert_eq!(discovers, authorization.is_none());
    }
}

#[test]
fn users_log_in_at_an_issuer_for_several_tenants() {
    let (world, mut browser) = (World::new(), Browser::default());
    let issuer = |tenant: &str| format!("{ISSUER}/{tenant}/v2.0");
    world.provider.state().configuration = json!({ "issuer": issuer("{tenantid}") });
    world.provider.state().claims = json!({ "iss": issuer("one"), "tid": "one" });
    let gateway =
        world.gateway(json!({ "provider": { "issuer": issuer("organizations"), "backend": "shop/id:80" } }));
    let callback = world.begin(&mut browser, &gateway, "/a").replace(ISSUER, &issuer("one"));
    assert_eq!([browser.open(&gateway, &callback).status, browser.fetch(&gateway).status], [302, 200]);
}
