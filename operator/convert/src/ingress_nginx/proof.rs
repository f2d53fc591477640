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

/// An Ingress path that ingress-nginx treats as a regular expression, with the HTTPRoute match that it was converted to.
pub struct Served<'a> {
    /// The path as the Ingress writes it.
    pub path: &'a str,
    /// The HTTPRoute path match that `path` was converted to.
    pub matched: &'a PathMatch,
    /// The HTTPRoute that has the match. Between two expressions of the same length, the route whose name sorts first wins.
    pub route: ObjectKey,
    /// An ID for how the location responds. Two locations have the same ID if they handle requests in the same way.
    pub answer: usize,
}

/// Describes the requests that the converted matches send to another location than ingress-nginx does, each with an example.
/// `locations` must be in the order in which ingress-nginx tries them.
pub fn differences(host: &str, locations: &[Served<'_>]) -> Vec<String> {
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

/// Pads regular expressions to the same length, so that a routing table tries them in the given order, not the longest first.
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
