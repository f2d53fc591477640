//! The requests that converted paths send to another location than ingress-nginx does.

use postern_config::ObjectKey;
use postern_convert::ingress_nginx::paths;
use postern_convert::ingress_nginx::proof::{Served, differences};

fn found(paths: &[&str]) -> Vec<String> {
    found_in(&paths.iter().map(|path| ("web", *path)).collect::<Vec<_>>())
}

/// Returns the routing differences from ingress-nginx for pairs of a route's name and a path.
fn found_in(paths: &[(&str, &str)]) -> Vec<String> {
    let matches: Vec<_> =
        paths.iter().map(|(_, path)| paths::matched(path).expect("it is supported")).collect();
    let served = paths.iter().zip(&matches).enumerate().map(|(answer, ((route, path), matched))| Served {
        path,
        matched,
        route: ObjectKey::new("shop", *route),
        answer,
    });
    differences("a", &served.collect::<Vec<_>>())
}

#[test]
fn order_of_prefixes_is_that_of_ingress_nginx() {
    assert_eq!(found(&["/foo/bar", "/foo", "/"]), [""; 0]);
    assert_eq!(found(&["/v1.0(/|$)(.*)", "/foo/?(.*)", "/(.*)"]).len(), 1);
    assert_eq!(found(&["/v[0-9]+/users", "/v[0-9]", "/"]), [""; 0]);
}

#[test]
fn prefix_without_its_slash_is_a_difference() {
    let expected = "a request such as http://a/foo matched `/` before, and now matches `/foo/`";
    assert_eq!(found(&["/foo/", "/"]), [expected]);
}

#[test]
fn prefix_that_precedes_an_expression_is_a_difference() {
    let expected = "a request such as http://a/foo/bar/bar matched `/foo/bar/[A-Z0-9]{3}` before, and now matches \
         `/foo/bar/bar`";
    assert_eq!(found(&["/foo/bar/[A-Z0-9]{3}", "/foo/bar/bar"]), [expected]);
}

#[test]
fn expression_whose_route_has_the_first_name_is_a_difference() {
    let found = |routes: [&str; 2]| found_in(&[(routes[0], "/v[1-9]"), (routes[1], "/v[0-7]")]);
    assert_eq!(found(["api", "web"]), [""; 0]);
    let expected = "a request such as http://a/v1 matched `/v[1-9]` before, and now matches `/v[0-7]`";
    assert_eq!(found(["web", "api"]), [expected]);
}
