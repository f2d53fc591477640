//! RegexRewrite and RegexRedirect.

use postern_dataplane_support::blocking::{Backend, Gateway, config, filtered, rule};
use serde_json::{Value, json};

use super::{get, serve};

fn rewrite(pattern: &str, substitution: &str) -> Value {
    json!({ "type": "regexRewrite", "pattern": pattern, "substitution": substitution })
}

fn redirect(pattern: &str, location: &str) -> Value {
    json!({ "type": "regexRedirect", "pattern": pattern, "location": location, "statusCode": 308, "keepQuery": true })
}

/// Returns the target that an echo backend gets for a request.
fn forwarded(gateway: &Gateway, target: &str) -> String {
    let answer = gateway.ask(&get(target));
    assert_eq!(answer.status, 200, "{target}");
    answer.body.split(' ').nth(1).expect("a request line").to_owned()
}

#[test]
fn rewrite_matches_the_normalized_path_and_keeps_the_query_as_it_was_sent() {
    let gateway = serve(json!([rewrite("^/api(/|$)(.*)", r"/v1/\2")]), &Backend::echo());
    for (target, expected) in [
        ("/api/orders?q=\"a\"", "/v1/orders?q=\"a\""),
        ("/x/../%61pi/café", "/v1/caf%C3%A9"),
        ("//api/a", "/v1/a"),
        ("/apis?q", "/apis?q"),
    ] {
        assert_eq!(forwarded(&gateway, target), expected);
    }
}

#[test]
fn rewrite_sees_the_path_that_earlier_filters_left() {
    let backend = Backend::echo();
    let prefix = json!({ "type": "urlRewrite", "path": { "type": "replacePrefixMatch", "value": "/b" } });
    let mut rule = filtered("/a", "shop/web:80", json!([prefix, rewrite("^/b/", "/c/")]));
    rule["action"]["backends"][0]["filters"] = json!([rewrite("^/c/(.*)", r"/run?page=\1")]);
    let gateway = Gateway::start(&[rule], &[("shop/web:80", backend.address())]);
    assert_eq!(forwarded(&gateway, "/a/d&e?f"), "/run?page=d%26e&f");
}

#[test]
fn rewrite_of_a_listener_decides_which_rule_matches() {
    let backend = Backend::echo();
    let mut config = config(&[rule("/menu", "shop/web:80")], &[("shop/web:80", backend.address())]);
    config["listeners"]["http"]["filters"] = json!([rewrite("^/(de|en)(/.*)", r"\2?lang=\1")]);
    let gateway = Gateway::with(|_| (), config);
    assert_eq!(forwarded(&gateway, "/de/menu"), "/menu?lang=de");
    assert_eq!(gateway.ask(&get("/fr/menu")).status, 404);
}

#[test]
fn unsafe_or_long_path_and_broken_filter_reach_no_backend() {
    let backend = Backend::echo();
    let gateway = serve(json!([rewrite("^/files(.*)", r"/public/\1")]), &backend);
    assert_eq!(gateway.ask(&get("/files../secret")).status, 400);
    assert_eq!(gateway.ask(&get(&format!("/files/{}", "a".repeat(9000)))).status, 431);
    assert_eq!(serve(json!([rewrite("(", "/")]), &backend).ask(&get("/")).status, 500);
    assert!(backend.received().is_empty());
}

#[test]
fn redirect_responds_if_the_path_matches_and_passes_other_requests_on() {
    let filters = json!([redirect("^/old/(.*)", r"/\1"), redirect("^/docs(.*)", r"https://docs.test\1")]);
    let gateway = serve(filters, &Backend::echo());
    for (target, location) in [
        ("/old/a?b=é", "/a?b=%C3%A9"),
        ("/old//evil.test", "/evil.test"),
        ("/docs.evil.test", "https://docs.test/.evil.test"),
    ] {
        let answer = gateway.ask(&get(target));
        assert_eq!((answer.status, answer.header("location")), (308, Some(location)));
    }
    assert_eq!(forwarded(&gateway, "/new"), "/new");
}

#[test]
fn rule_with_a_redirect_needs_no_backend() {
    let mut rule = filtered("/", "shop/web:80", json!([redirect("^/old", "/new")]));
    rule["action"]["backends"] = json!([]);
    let gateway = Gateway::start(&[rule], &[]);
    assert_eq!(["/old", "/other"].map(|path| gateway.ask(&get(path)).status), [308, 500]);
}

fn template(location: &str) -> Value {
    json!({ "type": "regexRedirect", "pattern": "^/([a-z]*)", "location": location, "statusCode": 308, "keepQuery": false, "template": true })
}

#[test]
fn template_keeps_the_spelling_of_the_client_and_the_host_of_its_author() {
    let backend = Backend::echo();
    for (location, target, expected) in [
        ("https://%{server.address}%{url.target}", "//x/../%61?b=c?d", Some("https://a//x/../%61?b=c?d")),
        ("%{url.scheme}://%{http.request.header.host}/app", "/", Some("http://a/app")),
        (
            "https://b.test:%{server.port}%{url.path}?%{url.query}",
            "/x?a=1&b",
            Some("https://b.test:80/x?a=1&b"),
        ),
        (r"/login/\1?next=%{url.target|escape}", "/x?a&b", Some("/login/x?next=%2Fx%3Fa%26b")),
        ("/new%{url.target}?c", "/x?a", Some("/new/x?a&c")),
        ("%{url.target}", "//evil.test/", Some("/evil.test/")),
        ("/%{url.query.to}", r"/?to=\evil.test?a", Some("/%5Cevil.test%3Fa")),
        ("https://b.test%{url.query.to}", "/?to=.evil.test", Some("https://b.test/.evil.test")),
        ("https://%{url.query.to}.b.test", "/?to=eu", Some("https://eu.b.test/")),
        ("https://%{url.query.to}.b.test", "/?to=evil.test/", None),
        ("https://%{url.query.to}.b.test", "/?to=evil.test:", None),
        ("https://%{url.query.to}/a", "/", None),
        ("/docs/%{url.query.to}", "/?to=../admin", None),
    ] {
        let answer = serve(json!([template(location)]), &backend).ask(&get(target));
        let status = if expected.is_some() { 308 } else { 400 };
        assert_eq!((answer.status, answer.header("location")), (status, expected), "{location} {target}");
    }
}

#[test]
fn one_slash_is_trimmed_from_the_end_of_the_location() {
    let backend = Backend::echo();
    for (location, target, expected) in [
        ("https://b%{url.target}", "/", "https://b"),
        ("https://b%{url.target}", "/a//", "https://b/a/"),
        ("https://b%{url.target}", "/a/?c=/", "https://b/a/?c="),
        ("/", "/a", "/"),
    ] {
        let mut filter = template(location);
        filter["trimSlash"] = true.into();
        assert_eq!(serve(json!([filter]), &backend).ask(&get(target)).header("location"), Some(expected));
    }
}
