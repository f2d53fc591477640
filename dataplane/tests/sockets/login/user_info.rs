//! Claims that a provider has only at its UserInfo endpoint.

use postern_dataplane_support::blocking::Gateway;
use postern_dataplane_support::blocking::guards::{limiting_listener, on_rule};
use serde_json::{Value, json};

use super::{World, location, until, url};

/// Returns a world whose ID tokens have no groups.
fn with_user_info(claims: Value) -> World {
    let world = World::new();
    world.provider.state().claims = json!({ "groups": null });
    world.provider.state().user_info = Some((200, claims));
    world
}

fn rules(list: &str, name: &str, value: &str) -> Value {
    json!({ list: [{ "claims": [{ "name": name, "anyOf": [value] }] }] })
}

fn ruled(world: &World, changes: Value, rules: Value) -> Gateway {
    let mut config = world.config(changes);
    config["accessPolicies"]["shop/login"]["authorization"] = rules;
    Gateway::with(|_| (), config)
}

#[test]
fn rules_and_headers_read_user_info_unless_it_is_turned_off() {
    let world = with_user_info(json!({ "groups": ["staff"] }));
    for (list, skips, status) in [("allow", false, 200), ("deny", false, 403), ("allow", true, 403)] {
        let gateway = ruled(&world, json!({ "skipsUserInfo": skips }), rules(list, "groups", "staff"));
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, status, "{list}");
    }
    assert_eq!(world.got("x-groups"), ["staff"]);
    assert_eq!(world.provider.state().user_infos, 2);
}

#[test]
fn user_info_only_fills_what_is_used_and_the_id_token_lacks() {
    let unused = String::from_iter((0..20_000).map(|_| fastrand::alphanumeric()));
    let world = with_user_info(json!({ "groups": ["other"], "realm": { "role": "cook" }, "unused": unused }));
    world.provider.state().claims = json!({ "realm": { "name": "shop" } });
    world.logged_in(&world.gateway(json!({})));
    assert_eq!(world.provider.state().user_infos, 0);
    let gateway = ruled(&world, json!({}), rules("allow", "realm.role", "cook"));
    let mut browser = world.logged_in(&gateway);
    assert_eq!((browser.fetch(&gateway).status, browser.parts()), (200, vec!["0", "live"]));
    assert_eq!(world.got("x-groups"), ["staff"]);
}

#[test]
fn claim_that_user_info_did_not_tell_is_not_taken_for_absent() {
    let world = with_user_info(json!({}));
    let gateways = [
        ruled(&world, json!({}), rules("deny", "groups", "guests")),
        ruled(&world, json!({}), rules("allow", "groups", "staff")),
        ruled(&world, json!({}), rules("allow", "sub", "alice")),
    ];
    for (response, statuses) in [
        ((200, json!({})), [200, 403, 200]),
        ((200, json!({ "sub": "bob", "groups": ["staff"] })), [503, 503, 200]),
        ((401, json!({})), [503, 503, 200]),
        ((500, json!({})), [503, 503, 200]),
    ] {
        world.provider.state().user_info = Some(response);
        assert_eq!(
            gateways.each_ref().map(|gateway| world.logged_in(gateway).open(gateway, "/a").status),
            statuses
        );
    }
}

#[test]
fn mark_of_an_email_address_comes_from_the_same_document() {
    let world = with_user_info(json!({}));
    let gateway = ruled(&world, json!({}), rules("allow", "email", "a@example.com"));
    for (in_token, in_user_info, status) in [
        (None, "a@example.com", 403),
        (Some("a@example.com"), "a@example.com", 403),
        (Some("a@example.com"), "b@example.com", 200),
    ] {
        let mark = in_token.is_none().then_some(true);
        world.provider.state().claims = json!({ "groups": null, "email": in_token, "email_verified": mark });
        world.provider.state().user_info =
            Some((200, json!({ "email": in_user_info, "email_verified": false })));
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, status, "{in_token:?} {in_user_info}");
    }
}

#[test]
fn refresh_asks_again_and_survives_a_failure_of_user_info() {
    let world = with_user_info(json!({ "groups": ["staff"] }));
    world.provider.state().lifetime = 1;
    let gateway = world.gateway(json!({}));
    let mut browser = world.logged_in(&gateway);
    world.provider.state().response = json!({ "id_token": null });
    for (status, groups) in [(500, "staff"), (500, "staff"), (200, "admins")] {
        world.provider.state().user_info = Some((status, json!({ "groups": ["admins"] })));
        let renewal = browser.renewal(&gateway);
        browser.keep(&renewal);
        assert_eq!((renewal.status, world.got("x-groups")), (200, vec![groups.into()]));
    }
    world.provider.state().user_info = Some((401, json!({})));
    until(|| browser.fetch(&gateway).status == 401);
}

#[test]
fn claim_that_is_too_large_for_cookies_closes_only_the_routes_that_need_it() {
    let role = String::from_iter((0..50_000).map(|_| fastrand::alphanumeric()));
    let world = with_user_info(json!({ "role": role }));
    let team = json!({ "inheritsIdentity": true, "authorization": rules("deny", "role", "guest") });
    let gateway = Gateway::with(|_| (), on_rule(world.config(json!({})), 0, "shop/team", team));
    let mut browser = world.logged_in(&gateway);
    assert_eq!(["/a", "/b"].map(|target| browser.open(&gateway, target).status), [503, 200]);
}

#[test]
fn user_info_of_entra_is_not_asked() {
    let world = with_user_info(json!({}));
    // The provider's backend would get the request.
    world.provider.state().configuration =
        json!({ "userinfo_endpoint": "https://graph.microsoft.com/oidc/userinfo" });
    let gateway = ruled(&world, json!({}), rules("deny", "groups", "guests"));
    assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, 200);
}

#[test]
fn rule_that_a_team_adds_later_does_not_judge_a_session_without_its_claim() {
    // With groups in the ID token, UserInfo is not asked at first. Without, the claim is left out as unused.
    for claims in [json!({}), json!({ "groups": null })] {
        let world = with_user_info(json!({ "role": "guest" }));
        world.provider.state().claims = claims;
        let mut gateway = world.gateway(json!({}));
        let mut browser = world.logged_in(&gateway);
        let team = json!({ "inheritsIdentity": true, "authorization": rules("deny", "role", "guest") });
        gateway.apply(on_rule(world.config(json!({})), 0, "shop/team", team));
        assert_eq!([browser.fetch(&gateway).status, browser.open(&gateway, "/b").status], [401, 200]);
        let refused = world.begin(&mut browser, &gateway, "/a").replace("code=", "code=x");
        assert_eq!(browser.open(&gateway, &refused).status, 403, "a login that fails does not loop");
        assert_eq!(location(&world.attempt(&mut browser, &gateway)), url("/a"));
        assert_eq!(browser.open(&gateway, "/a").status, 403);
    }
}

#[test]
fn limits_count_by_claims_of_user_info() {
    let world = with_user_info(json!({}));
    let limits = json!({ "limits": [crate::guards::limits::hourly("team", &["claim.team"], 1)] });
    let gateway = Gateway::with(|_| (), limiting_listener(world.config(json!({})), "shop/limits", limits));
    for (team, status) in [("a", 200), ("b", 200), ("a", 429)] {
        world.provider.state().user_info = Some((200, json!({ "team": team })));
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, status);
    }
}

#[test]
fn unknown_claim_counts_only_for_the_requests_of_its_rule() {
    let world = with_user_info(json!({}));
    world.provider.state().user_info = Some((401, json!({})));
    for (list, of_others) in [("deny", 200), ("allow", 403)] {
        let mut rules = rules(list, "groups", "guests");
        rules[list][0]["methods"] = json!(["DELETE"]);
        let gateway = ruled(&world, json!({}), rules);
        let mut browser = world.logged_in(&gateway);
        let statuses =
            ["GET /a", "DELETE /a"].map(|request| browser.send(gateway.address(80), request, "").status);
        assert_eq!(statuses, [of_others, 503], "{list}");
    }
}

#[test]
fn header_does_without_an_unverified_address_of_user_info() {
    let world = with_user_info(json!({ "email": "a@example.com", "email_verified": false }));
    for (accepts, written) in [(false, ""), (true, "a@example.com")] {
        let mut config = world.config(json!({ "acceptsUnverifiedEmail": accepts }));
        config["accessPolicies"]["shop/login"]["authentication"][0]["claimHeaders"][0]["claim"] =
            json!("email");
        let gateway = Gateway::with(|_| (), config);
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, 200);
        assert_eq!(world.got("x-groups").concat(), written);
    }
}

#[test]
fn address_without_the_mark_that_its_provider_announces_is_not_verified() {
    let unmarked = json!({ "email": "a@example.com" });
    let marked = json!({ "email": "a@example.com", "email_verified": true });
    for (announced, user_info, status) in
        [("email_verified", &unmarked, 403), ("email_verified", &marked, 200), ("email", &unmarked, 200)]
    {
        for in_token in [&json!({}), &unmarked] {
            let world = with_user_info(user_info.clone());
            world.provider.state().configuration = json!({ "claims_supported": [announced] });
            world.provider.state().claims = in_token.clone();
            let gateway = ruled(&world, json!({}), rules("allow", "email", "a@example.com"));
            assert_eq!(
                world.logged_in(&gateway).fetch(&gateway).status,
                status,
                "{announced} {in_token} {user_info}"
            );
        }
    }
}

#[test]
fn unmarked_address_of_the_token_needs_a_mark_for_the_same_address() {
    for (address, mark, status) in [
        ("b@example.com", Some(true), 403),
        ("a@example.com", None, 403),
        ("A@example.com", Some(false), 403),
        ("A@example.com", Some(true), 200),
    ] {
        let world = with_user_info(json!({ "email": address, "email_verified": mark }));
        world.provider.state().configuration = json!({ "claims_supported": ["email_verified"] });
        world.provider.state().claims = json!({ "email": "a@example.com" });
        let gateway = ruled(&world, json!({}), rules("allow", "email", "a@example.com"));
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, status, "{address} {mark:?}");
    }
}

#[test]
fn outage_of_user_info_admits_no_unmarked_address() {
    let world = World::new();
    world.provider.state().user_info = Some((500, json!({})));
    world.provider.state().configuration = json!({ "claims_supported": ["email_verified"] });
    world.provider.state().claims = json!({ "email": "a@example.com" });
    let gateway = ruled(&world, json!({}), rules("allow", "email", "a@example.com"));
    let mut browser = super::Browser::default();
    assert_eq!(world.attempt(&mut browser, &gateway).status, 503);
    assert_eq!(browser.fetch(&gateway).status, 401);
}

#[test]
fn rule_of_a_team_on_an_unverified_address_refuses_only_its_own_requests() {
    let world = with_user_info(json!({ "email": "a@example.com", "email_verified": false }));
    for (list, audits, status) in [("allow", true, 200), ("allow", false, 403), ("deny", false, 403)] {
        let mut config = world.config(json!({}));
        config["accessPolicies"]["shop/login"]["authentication"][0]["claimHeaders"][0]["claim"] =
            json!("email");
        let rules = rules(list, "email", "a@example.com");
        let team = json!({ "inheritsIdentity": true, "audits": audits, "authorization": rules });
        let gateway = Gateway::with(|_| (), on_rule(config, 0, "shop/team", team));
        let mut browser = world.logged_in(&gateway);
        assert_eq!(["/a", "/b"].map(|target| browser.open(&gateway, target).status), [status, 200]);
        assert_eq!(world.got("x-groups").concat(), "");
    }
}

#[test]
fn unknown_mark_closes_only_the_route_of_the_team_that_needs_it() {
    let world = World::new();
    world.provider.state().user_info = Some((500, json!({})));
    world.provider.state().configuration = json!({ "claims_supported": ["email_verified"] });
    world.provider.state().claims = json!({ "email": "a@example.com" });
    for list in ["allow", "deny"] {
        let team =
            json!({ "inheritsIdentity": true, "authorization": rules(list, "email", "a@example.com") });
        let gateway = Gateway::with(|_| (), on_rule(world.config(json!({})), 0, "shop/team", team));
        let mut browser = world.logged_in(&gateway);
        assert_eq!(["/a", "/b"].map(|target| browser.open(&gateway, target).status), [503, 200]);
    }
}

#[test]
fn mark_in_user_info_counts_without_an_announcement() {
    // The gateway may discover the provider's endpoints as soon as it starts.
    let world = with_user_info(json!({}));
    world.provider.state().claims = json!({ "email": "a@example.com" });
    let gateway = ruled(&world, json!({}), rules("allow", "email", "a@example.com"));
    for (of_provider, mark, status) in
        [(200, Some(false), 403), (200, Some(true), 200), (200, None, 200), (401, None, 200)]
    {
        world.provider.state().user_info =
            Some((of_provider, json!({ "email": "A@example.com", "email_verified": mark })));
        assert_eq!(world.logged_in(&gateway).fetch(&gateway).status, status, "{of_provider} {mark:?}");
    }
}

#[test]
fn session_ends_if_user_info_contradicts_an_id_token_that_is_not_renewed() {
    let world = World::new();
    world.provider.state().user_info = Some((200, json!({})));
    world.provider.state().lifetime = 1;
    let gateway = world.gateway(json!({}));
    let mut browser = world.logged_in(&gateway);
    world.provider.state().response = json!({ "id_token": null });
    for (status, told) in [(401, None), (200, None), (200, Some(["staff"]))] {
        world.provider.state().user_info = Some((status, json!({ "groups": told })));
        let renewal = browser.renewal(&gateway);
        browser.keep(&renewal);
        assert_eq!((renewal.status, world.got("x-groups").concat()), (200, "staff".into()));
    }
    world.provider.state().user_info = Some((200, json!({ "groups": ["guests"] })));
    let is_ended = (0..200).any(|_| {
        std::thread::sleep(std::time::Duration::from_millis(50));
        browser.fetch(&gateway).status == 401
    });
    assert!(is_ended);
}
