//! Responses that are personal, although they do not say `private`.

use postern_dataplane_support::blocking::guards::on_listener;
use serde_json::json;

use super::{FRESH, HIT, PUBLIC, STORED, Scene, caching, last, outcome, status};
use crate::traffic::get;

fn behind_proxy() -> Scene {
    Scene::with_settings(
        &|settings| settings.trusted_proxies = vec!["127.0.0.0/8".parse().expect("a network")],
        |_| (),
    )
}

#[test]
fn personal_responses_are_not_stored() {
    let scene = behind_proxy();
    let cases = [
        ("x-amzn-oidc-identity: ada", ""),
        ("cf-access-jwt-assertion: ada", FRESH),
        ("x-forwarded-user: ada", ""),
        ("x-forwarded-email: ada", FRESH),
        ("x-forwarded-client-cert: ada", ""),
        ("x-forwarded-tls-client-cert: ada", ""),
        ("client-cert: :YWRh:", ""),
        ("ssl-client-subject-dn: ada", ""),
        ("x-amzn-mtls-clientcert: ada", ""),
        ("x-client-cert-leaf: ada", ""),
        ("cf-cert-subject-dn: ada", ""),
        ("x-webauth-user: ada", ""),
        ("x-user-id: ada", ""),
        ("x-vault-token: ada", ""),
        ("token: ada", ""),
        ("x-access-key: ada", FRESH),
        ("x-hasura-admin-secret: ada", FRESH),
        ("cookie: user=ada", FRESH),
        ("accesstoken: ada", FRESH),
        ("authentication: ada", ""),
        ("x-session-id: ada", ""),
        ("sessionid: ada", ""),
        ("x-name: ada", "cdn-cache-control: private\r\n"),
        ("cookie: user=ada", "cache-control: max-age=600\r\nsurrogate-control: no-store\r\n"),
        ("cookie: user=ada", "cache-control: max-age=600\r\nx-accel-expires: 0\r\n"),
        ("remote-user: ada", ""),
        ("x_api_key: ada", FRESH),
        ("authorization: Bearer ada", "cache-control: s-maxage=0\r\netag: \"1\"\r\n"),
        ("cookie: user=ada", "cache-control: s-maxage=0\r\netag: \"1\"\r\n"),
        ("cookie: user=ada", "cache-control: max-age=0\r\ncache-control: max-age=600\r\n"),
        ("cookie: user=ada", "cache-control: public, max-age=0\r\netag: \"1\"\r\n"),
        ("cookie: user=ada", "cache-control: public, max-age=600, s-maxage=0\r\netag: \"1\"\r\n"),
        ("cookie: user=ada", "cache-control: public, max-age=0, stale-while-revalidate=60\r\n"),
        ("cookie: user=ada", "cache-control: public, max-age=0, stale-if-error=60\r\n"),
        ("cookie: user=ada", "cache-control: public\r\nexpires: 0\r\netag: \"1\"\r\n"),
        ("authorization: Bearer ada", "cache-control: public, no-cache\r\netag: \"1\"\r\n"),
        ("authorization: Bearer ada", "cache-control: s-maxage=600, no-cache\r\netag: \"1\"\r\n"),
        ("x-name: ada", "cache-control: must-revalidate max-age=0\r\n"),
        ("x-name: ada", "cache-control: max-age=60 no-cache, stale-while-revalidate=60\r\n"),
    ];
    for (index, (asked, answered)) in cases.into_iter().enumerate() {
        let request = get(&format!("/{index}"), &format!("{asked}\r\n"));
        let answer = scene.exchange(&request, &last(200, answered, "ada"));
        assert_ne!(status(&answer), STORED, "{asked} {answered}");
        assert_eq!(scene.exchange(&request, &last(200, answered, "eve")).body, "eve");
    }
}

#[test]
fn response_that_is_stale_at_once_is_stored_only_without_credentials() {
    let (scene, stale) = (Scene::new(), last(200, "cache-control: public, max-age=0\r\netag: \"1\"\r\n", ""));
    assert_eq!(status(&scene.exchange(&get("/", ""), &stale)), STORED);
    let personal = scene.exchange(&get("/", "cookie: user=ada\r\n"), &stale);
    assert_eq!(status(&personal), "fwd=miss; detail=credentials");
}

#[test]
fn other_spellings_of_a_varied_header_are_variants_of_their_own() {
    let (scene, varied) = (Scene::new(), format!("{FRESH}vary: x-name\r\n"));
    for (lines, body) in [("x_name: ada\r\n", "one"), ("", "two"), ("x-name: ada\r\n", "three")] {
        assert_eq!(scene.exchange(&get("/", lines), &last(200, &varied, body)).body, body);
    }
}

#[test]
fn address_and_url_from_a_proxy_identify_nobody() {
    let scene = behind_proxy();
    let lines = "x-forwarded-for: 192.0.2.1\r\nx-forwarded-proto: https\r\nx-forwarded-port: 443\r\nx-forwarded-server: edge\r\n\
                 x-real-ip: 192.0.2.1\r\nx-original-forwarded-for: 192.0.2.1\r\nforwarded: for=192.0.2.1\r\nx-scheme: https\r\n";
    assert_eq!(status(&scene.exchange(&get("/", lines), &last(200, "", "all"))), STORED);
}

#[test]
fn response_to_a_header_that_a_guard_now_removes_is_not_used() {
    let mut scene = Scene::new();
    let basic =
        json!({ "basic": { "realm": "all", "users": { "ada": "{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=" } } });
    let lines = "authorization: Basic YWRhOnBhc3N3b3Jk\r\nx-role: admin\r\n";
    for (written, role) in [(json!([]), "admin"), (json!(["x-role"]), "")] {
        let policy = json!({ "authentication": [{ "method": basic }], "writtenHeaders": written });
        scene.gateway.apply(on_listener(caching(&scene.backend), "shop/login", policy));
        assert_eq!(scene.exchange(&get("/", lines), &last(200, PUBLIC, role)).body, role);
        assert_eq!((&*scene.forwarded("x-role"), &*outcome(&scene.gateway, "/", lines)), (role, HIT));
    }
}

#[test]
fn default_lifetime_is_shared_only_between_requests_with_the_same_unknown_headers() {
    let scene = Scene::with_settings(&|settings| settings.request_id = "x-trace".parse().ok(), |_| ());
    for user in ["x-member: ada\r\n", "sec-username: ada\r\n", "", "x-member: eve\r\n"] {
        assert_eq!(scene.exchange(&get("/", user), &last(200, "", user)).body, user);
        let again = scene.gateway.ask(&get("/", &format!("{user}user-agent: other\r\nsec-gpc: 1\r\n")));
        assert_eq!((status(&again), &*again.body), (HIT, user));
    }
    scene.exchange(&get("/stated", "x-member: ada\r\n"), &last(200, FRESH, ""));
    assert_eq!(outcome(&scene.gateway, "/stated", ""), HIT);
}

#[test]
fn ban_of_a_filter_or_a_policy_holds_for_the_cache_too() {
    let mut scene = Scene::new();
    for (value, expected) in [
        ("private", "fwd=bypass; detail=private"),
        ("no-store", "fwd=bypass; detail=no_store"),
        ("no-cache", STORED),
    ] {
        let set = json!([{ "name": "cache-control", "value": value }]);
        let [mut by_filter, mut by_policy] = [(); 2].map(|()| caching(&scene.backend));
        by_filter["routes"]["HTTPRoute/shop/web"]["rules"][0]["action"]["filters"] =
            json!([{ "type": "responseHeaderModifier", "set": set }]);
        by_policy["trafficPolicies"]["shop/gateway"]["responseHeaders"]["set"] = set;
        for config in [by_filter, by_policy] {
            scene.gateway.apply(config);
            assert_eq!(status(&scene.exchange(&get("/", ""), &last(200, PUBLIC, ""))), expected);
        }
    }
}
