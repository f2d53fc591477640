//! Configurations and requests in which many matches meet.

use std::sync::Arc;

use http::{HeaderMap, HeaderName, HeaderValue, Method};
use postern_config::{
    Attachment, Config, HeaderMatch, Hostname, PathMatch, Route, RouteMatch, RouteRule, ValueMatch,
};
use proptest::prelude::*;
use proptest::sample::{select as one_of, subsequence};

use crate::support::{Ask, http_listener, nothing};

const HOSTNAMES: [&str; 6] = ["*.a", "b.a", "*.b.a", "c.b.a", "a", "*.c.b.a"];
/// Names, ports and hostnames of the listeners.
pub const LISTENERS: [(&str, u16, Option<&str>); 4] =
    [("all", 80, None), ("wild", 80, Some("*.a")), ("exact", 80, Some("b.a")), ("other", 81, None)];

fn hostname(text: &str) -> Hostname {
    text.parse().expect("a hostname")
}

fn path_match() -> impl Strategy<Value = PathMatch> {
    let paths: &'static [_] = &["/", "/a", "/a/", "/a/b", "/ab", "/%61/b", "/a/b/c", "/b"];
    let expressions: &'static [_] =
        &["/a.*", "/.", "(", "/a/[ab]", ".*", "/a|/b", "/b/?", "/ab?", "a", "/(a|b)/.", "[^b]*", "/c"];
    prop_oneof![
        1 => one_of(paths).prop_map(|path| PathMatch::Exact(path.into())),
        1 => one_of(paths).prop_map(|path| PathMatch::PathPrefix(path.into())),
        2 => one_of(expressions).prop_map(|path| PathMatch::RegularExpression(path.into())),
    ]
}

fn value_matches(names: &'static [&'static str]) -> impl Strategy<Value = Vec<HeaderMatch>> {
    let value = prop_oneof![
        one_of(&["1", "2", "1,2"][..]).prop_map(|value| ValueMatch::Exact(value.into())),
        one_of(&["[12]", "1.*", "("][..]).prop_map(|value| ValueMatch::RegularExpression(value.into())),
    ];
    let few = prop_oneof![3 => Just(vec![]), 1 => subsequence(names, 1..=names.len())];
    few.prop_flat_map(move |names| {
        let condition = |name: &str| {
            let name = name.to_owned();
            value.clone().prop_map(move |value| HeaderMatch { name: name.clone(), value })
        };
        names.into_iter().map(condition).collect::<Vec<_>>()
    })
}

fn route_match() -> impl Strategy<Value = RouteMatch> {
    let method = prop::option::weighted(0.2, one_of(&["GET", "POST"][..]).prop_map(String::from));
    (path_match(), method, value_matches(&["x", "y"]), value_matches(&["q", "r"]))
        .prop_map(|(path, method, headers, query)| RouteMatch { path, method, headers, query })
}

fn any_route() -> impl Strategy<Value = Route> {
    let hostnames = subsequence(&HOSTNAMES[..], 0..3);
    let attachments = subsequence(&LISTENERS[..], 1..4).prop_flat_map(move |listeners| {
        let attachment = |(listener, _, _): (&'static str, u16, Option<&str>)| {
            hostnames.clone().prop_map(move |hostnames| Attachment {
                listener: listener.into(),
                hostnames: hostnames.into_iter().map(hostname).collect(),
            })
        };
        listeners.into_iter().map(attachment).collect::<Vec<_>>()
    });
    let rules = prop::collection::vec(prop::collection::vec(route_match(), 1..10), 1..4);
    (0..2i64, attachments, rules).prop_map(|(created, attachments, rules)| {
        let rule = |(index, matches)| RouteRule {
            index,
            name: None,
            matches,
            action: nothing(),
            guards: Default::default(),
        };
        Route { created, attachments, rules: rules.into_iter().enumerate().map(rule).collect() }
    })
}

/// Up to five routes on the same listeners.
pub fn config() -> impl Strategy<Value = Config> {
    let names: &'static [_] =
        &["HTTPRoute/m/a", "HTTPRoute/m/b", "HTTPRoute/m-n/a", "GRPCRoute/m/a", "GRPCRoute/a/z"];
    subsequence(names, 0..=5)
        .prop_flat_map(|names| {
            let named = |name: &str| (Just(name.parse().expect(name)), any_route().prop_map(Arc::new));
            names.into_iter().map(named).collect::<Vec<_>>()
        })
        .prop_map(|routes| Config {
            listeners: LISTENERS
                .map(|(name, port, host)| (name.into(), http_listener(port, host.map(hostname))))
                .into(),
            routes: routes.into_iter().collect(),
            ..Config::default()
        })
}

/// Requests near the matches of the routes.
pub fn ask() -> impl Strategy<Value = Ask> {
    let hosts: &'static [_] = &["a", "b.a", "c.b.a", "d.c.b.a", "d.b.a", "x.a", "x", "", "B.a.:80", "..b.a"];
    let paths: &'static [_] = &[
        "/",
        "/a",
        "/a/",
        "/a/b",
        "/ab",
        "//a",
        "/a//b/c",
        "/A",
        "*",
        "/x/../a/b",
        "/b",
        "/%61b",
        "/b/",
        "/a/a",
    ];
    let values = || prop::collection::vec(one_of(&["1", "2", "3", "%31"][..]), 0..3);
    let method = one_of(vec![Method::GET, Method::POST]);
    (one_of(hosts), one_of(paths), method, values(), values(), values()).prop_map(
        |(host, path, method, x, y, q)| {
            let mut headers = HeaderMap::new();
            for (name, values) in [("x", x), ("y", y)] {
                for value in values {
                    headers.append(HeaderName::from_static(name), HeaderValue::from_static(value));
                }
            }
            let query = (!q.is_empty())
                .then(|| q.iter().map(|value| format!("q={value}")).collect::<Vec<_>>().join("&"));
            Ask { host: host.into(), path: path.into(), query, method, headers }
        },
    )
}
