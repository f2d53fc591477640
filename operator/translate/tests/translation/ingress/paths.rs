//! The matches and rewrites that the paths of an Ingress become.

use postern_api::ingress::literal;
use postern_config::{PathMatch, PathModifier};
use postern_convert::ingress_nginx::paths::{around, groups, matched, rewritten, start};

#[test]
fn paths_match_as_clients_send_them() {
    assert_eq!(
        literal("/shop/caf\u{e9} (new)", false),
        PathMatch::PathPrefix("/shop/caf%C3%A9%20(new)".into())
    );
    assert_eq!(literal("/a//b.c", true), PathMatch::RegularExpression(r"/a//b\.c".into()));
}

#[test]
fn paths_that_stand_for_a_prefix_are_one() {
    let is_prefix = |path: &str, prefix: &str| {
        assert_eq!(matched(path), Ok(PathMatch::PathPrefix(prefix.into())), "{path}");
    };
    is_prefix("/", "/");
    is_prefix("/api", "/api");
    is_prefix("/robots.txt", "/robots.txt");
    is_prefix("/api(/|$)(.*)", "/api");
    is_prefix("/(.*)", "/");
    let expression = |text: &str| Ok(PathMatch::RegularExpression(text.into()));
    assert_eq!(matched("/v[0-9]+/users"), expression("(?i)/v[0-9]+/users.*"));
    assert_eq!(matched("/a(b|c)$"), expression("(?i)/a(b|c)$.*"));
    assert_eq!(matched("/../shop"), expression("(?i)/../shop.*"));
    assert_eq!(matched("/a|/b"), expression("(?i).*(?:^/a|/b).*"));
    assert!(matched("/(?=admin)").is_err());
    assert_eq!(around("/shop/(?!admin)"), "/shop");
    assert_eq!(around("/sh(?!admin)"), "/");
    assert_eq!(around("/shop/?(?!admin)"), "/");
    assert_eq!(around("/shop/cart|/admin"), "/");
}

#[test]
fn groups_and_starts_skip_what_only_looks_like_them() {
    assert_eq!([r"/a(/|$)(.*)", r"(?i)/\(a[(]\)(?:b)", "/(?P<a>b)"].map(groups), [2, 0, 1]);
    assert_eq!(["/Api/(.*)", "/apis?", "/a.b", "/a|/b"].map(start), ["/api/", "/api", "/a", ""]);
}

#[test]
fn targets_replace_the_prefix_or_the_whole_path() {
    let prefix = |path: &str| Some(Some(PathModifier::ReplacePrefixMatch(path.into())));
    let whole = |path: &str| Some(Some(PathModifier::ReplaceFullPath(path.into())));
    assert_eq!(rewritten("/api(/|$)(.*)", "/$2"), prefix("/"));
    assert_eq!(rewritten("/api/(.*)", "/v2/$1"), prefix("/v2/"));
    assert_eq!(rewritten("/(.*)", "/$1"), Some(None));
    assert_eq!(rewritten("/api", "/"), whole("/"));
    for (path, target) in
        [("/api(/|$)(.*)", "/$1"), ("/(a|b)/(.*)", "/$2"), ("/api", "/$1"), ("/a", "https://b/")]
    {
        assert!(rewritten(path, target).is_none(), "{path} {target}");
    }
}
