//! `cache` of a TrafficPolicy and `external.cache` of an AccessPolicy in all commands.

use insta::assert_snapshot;

use super::standbys::beside;
use super::{edited, json, object, seen, target};

/// Returns the fixture with these settings for both caches.
fn shop(responses: &str, admissions: &str) -> String {
    let external =
        format!("external: {{backendRef: {{name: cart, port: 8080}}, http: {{}}, cache: {admissions}}}");
    [
        edited(&[]),
        object("TrafficPolicy", "cached", &format!("{}, cache: {responses}", target("Gateway", "web"))),
        object("AccessPolicy", "asking", &format!("{}, {external}", target("HTTPRoute", "api"))),
    ]
    .concat()
}

fn careful() -> String {
    shop("{}", "{ttl: 10s}")
}

fn generous() -> String {
    shop("{maxObject: 2Mi, defaultTTL: 5m}", "{ttl: 10s, ignore: [Path]}")
}

#[test]
fn diff_shows_both_caches() {
    let text = beside("caches-diff", "diff", &careful(), &generous());
    for part in [
        "may admit more",
        "+ shop/asking: reuse the service's admissions for 10s, for any path",
        "+ responses up to 2Mi",
    ] {
        assert!(text.contains(part), "{text}");
    }
}

#[test]
fn policy_describes_both_caches() {
    let text = seen("policy -f -", &generous());
    for part in ["responses up to 2Mi, for 5m if they state no lifetime", "admissions for 10s, for any path"]
    {
        assert!(text.contains(part), "{text}");
    }
}

#[test]
fn diff_and_route_follow_the_controls() {
    let controlled = shop("{maxTTL: 1h, ignoreCookies: [_ga*], generation: 2}", "{ttl: 10s}");
    let text = beside("caches-controls", "diff", &careful(), &controlled);
    assert!(text.contains("for at most 1h, without the cookies _ga*, generation 2"), "{text}");
    for (cookie, counts) in [("_ga_X=1", false), ("id=1", true)] {
        let explained = json(&format!("route -f - GET http://a.test/cart -H Cookie:{cookie}"), &controlled);
        assert_eq!(explained["cache"]["hasCredentials"], counts, "{cookie}");
    }
}

#[test]
fn lint_warns_of_wide_caches() {
    for (input, warns) in [(careful(), false), (generous(), true)] {
        let findings = seen("lint -f -", &input);
        for hint in ["move `defaultTTL`", "remove `Path`"] {
            assert_eq!(findings.contains(hint), warns, "{findings}");
        }
    }
}

#[test]
fn route_shows_the_key_and_the_terms() {
    assert_snapshot!("route", seen("route -f - GET http://a.test/cart?page=2", &generous()));
    let cache = |request: &str, input: &str| json(&format!("route -f - {request}"), input)["cache"].take();
    assert_eq!(cache("POST http://a.test/cart", &careful())["bypass"], "method");
    assert_eq!(cache("GET http://a.test/api", &careful())["hasCredentials"], true);
    assert!(cache("GET http://a.test/cart", &shop("{maxObject: 0}", "{ttl: 1s}")).is_null());
}

#[test]
fn mistake_in_an_exemption_turns_off_the_cache_and_nothing_else() {
    let settings =
        format!("{}, cache: {{maxObject: 0}}, timeouts: {{request: 5s}}", target("HTTPRoute", "api"));
    let exemption = object("TrafficPolicy", "personal", &settings);
    for (right, wrong, has_scope) in [
        ("timeouts", "timeots", true),
        ("cache", "cahce", true),
        ("maxObject", "maxObjet", true),
        ("maxObject: 0", "maxObject: null", true),
        ("{maxObject: 0}", "null", true),
        ("{maxObject: 0}", "false", true),
        ("targetRefs", "targetRfs", false),
        ("namespace", "namespce", false),
        ("5s}", "5s", false),
    ] {
        let input = careful() + &exemption.replace(right, wrong);
        let explained = |request: &str| seen(&format!("route -f - {request} -o json"), &input);
        assert_eq!(explained("GET http://a.test/").contains("`serve` does not start"), !has_scope, "{wrong}");
        if !has_scope {
            continue;
        }
        let is_cached =
            |path: &str| explained(&format!("GET http://a.test{path}")).contains("hasCredentials");
        assert_eq!((is_cached("/api"), is_cached("/cart")), (false, true), "{wrong}");
        let upload = explained("POST http://a.test/cart -H Content-Length:9");
        assert!(upload.contains("shop/cart:") && !upload.contains("body_too_large"), "{wrong}: {upload}");
    }
}

#[test]
fn invalid_route_with_an_exemption_leaves_no_request_to_a_route_that_caches() {
    let rule =
        "{matches: [{path: {value: /cart/mine}}], backendRefs: [{name: cart, port: 8080}], timeots: {}}";
    let route = object("HTTPRoute", "mine", &format!("parentRefs: [{{name: web}}], rules: [{rule}]"))
        .replace("postern.dev/v1alpha1", "gateway.networking.k8s.io/v1");
    for (cache, falls_through) in [("{}", true), ("{maxObject: 0}", false)] {
        let policy =
            object("TrafficPolicy", "own", &format!("{}, cache: {cache}", target("HTTPRoute", "mine")));
        let explained = json("route -f - GET http://a.test/cart/mine", &(careful() + &route + &policy));
        assert_eq!(explained["cache"].is_object(), falls_through, "{explained}");
    }
}
