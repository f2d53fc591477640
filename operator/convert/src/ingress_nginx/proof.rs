//! Finds the requests that regular expressions simplified to prefix matches send to another location than ingress-nginx does.
//! ingress-nginx tries the longest expression first, while in an HTTPRoute, prefixes precede expressions.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_compare::{Decision, compare};
use postern_config::routing::RouteTable;
use postern_config::{
    Attachment, Config, Fault, Listener, ObjectKey, PathMatch, Protocol, Route, RouteKind, RouteMatch,
    RouteName, RouteRule, RuleAction,
};

use super::paths;

/// A location whose path is an expression, with the match that stands for it.
pub(super) struct Served<'a> {
    pub(super) path: &'a str,
    pub(super) matched: &'a PathMatch,
    /// The HTTPRoute that has the match. Between two expressions of the same length, the route whose name sorts first wins.
    pub(super) route: ObjectKey,
    /// A number that is equal for locations which respond in the same way.
    pub(super) answer: usize,
}

/// Describes each routing difference from ingress-nginx, with a sample request. `locations` are in ingress-nginx's order.
pub(super) fn differences(host: &str, locations: &[Served<'_>]) -> Vec<String> {
    let answers: Vec<usize> = locations.iter().map(|location| location.answer).collect();
    let nginx = ObjectKey::new("ingress", "nginx");
    let before = in_order(locations.iter().map(expression).collect());
    let before = table(before.into_iter().map(|path| (nginx.clone(), path)).enumerate(), &answers);
    let after = locations.iter().enumerate().filter(|(index, location)| {
        let mut earlier = locations.iter().take(*index);
        !earlier.any(|earlier| paths::is_same(earlier.matched, location.matched))
    });
    let after = after.map(|(index, location)| (index, (location.route.clone(), location.matched.clone())));
    let after = table(after, &answers);
    let comparison = compare(&before, &after);
    let taken = |decision: &Decision<'_, usize>| match decision.taken_by() {
        Some(candidate) => format!("`{}`", locations[candidate.rule().rule().index].path),
        None => "nothing".into(),
    };
    let found = comparison.differences.iter().map(|found| {
        let (old, new) = (taken(&found.old), taken(&found.new));
        format!(
            "a request such as http://{host}{} matched {old} before, and now matches {new}",
            found.request.path
        )
    });
    let undecided = comparison.undecided.iter().map(|it| format!("not compared, since {}", it.obstacle));
    found.chain(undecided).collect()
}

/// Returns the expression for a location's paths in ingress-nginx, ignoring two known differences: case, and that a plain path
/// also matches as a prefix of a longer segment.
fn expression(location: &Served<'_>) -> String {
    match location.matched {
        PathMatch::RegularExpression(expression) => return expression.clone(),
        PathMatch::Exact(path) => return path.replace('.', r"\."),
        PathMatch::PathPrefix(_) => {}
    }
    let (prefix, group) = paths::prefix(location.path).unwrap_or((location.path, None));
    let below: String = match group {
        None if !prefix.ends_with('/') => "(?:/.*)?".into(),
        _ => format!("{}.*", location.path.strip_prefix(prefix).unwrap_or_default()),
    };
    prefix.replace('.', r"\.") + &below
}

/// Pads expressions to the same length, so that the table keeps their order. It would otherwise try the longest first.
fn in_order(expressions: Vec<String>) -> Vec<PathMatch> {
    let length = |expression: &String| expression.chars().count();
    let longest = expressions.iter().map(length).max().unwrap_or_default();
    let padded = expressions.iter().map(|expression| {
        // With the flag `x`, white space is ignored.
        format!("{expression}(?x:{})", " ".repeat(longest - length(expression)))
    });
    padded.map(PathMatch::RegularExpression).collect()
}

/// Returns a routing table with a rule for each match. Each match comes with the index of its location, and its route.
fn table(
    matches: impl Iterator<Item = (usize, (ObjectKey, PathMatch))>,
    answers: &[usize],
) -> RouteTable<usize> {
    let mut routes: BTreeMap<ObjectKey, Vec<RouteRule>> = BTreeMap::new();
    for (index, (route, path)) in matches {
        routes.entry(route).or_default().push(RouteRule {
            index,
            name: None,
            matches: vec![RouteMatch { path, ..RouteMatch::default() }],
            action: RuleAction::Fail(Fault { reason: String::new(), message: String::new() }),
            guards: Default::default(),
        });
    }
    let routes = routes.into_iter().map(|(key, rules)| {
        let attachments = vec![Attachment { listener: "web".into(), hostnames: Vec::new() }];
        let name = RouteName { key, kind: RouteKind::Http };
        (name, Arc::new(Route { created: 0, attachments, rules }))
    });
    let config = Config {
        listeners: [("web".into(), Arc::new(Listener::new(80, Protocol::Http, None)))].into(),
        routes: routes.collect(),
        ..Config::default()
    };
    RouteTable::build(&config, |_, _, rule| answers[rule.index])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(paths: &[&str]) -> Vec<String> {
        found_in(&paths.iter().map(|path| ("web", *path)).collect::<Vec<_>>())
    }

    /// Returns the routing differences from ingress-nginx for pairs of a route's name and a path.
    fn found_in(paths: &[(&str, &str)]) -> Vec<String> {
        let matches: Vec<_> =
            paths.iter().map(|(_, path)| paths::matched(path).expect("it is supported")).collect();
        let served = paths.iter().zip(&matches).enumerate().map(|(answer, ((route, path), matched))| {
            Served { path, matched, route: ObjectKey::new("shop", *route), answer }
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
}
