//! Which route gets a connection: the specification's precedence, as far as a connection shows what it needs.

use std::sync::Arc;

use postern_config::routing::{Layer4Table, Verdict};
use postern_config::{Attachment, Config, Layer4Route, RouteName};

/// Routes on listener `web`, each with its age and its hostnames.
fn table<const N: usize>(routes: [(&str, i64, &[&str]); N]) -> Layer4Table<String> {
    let route = |(name, created, hostnames): (&str, i64, &[&str])| {
        let hostnames = hostnames.iter().map(|text| text.parse().expect(text)).collect();
        let attachments = vec![Attachment { listener: "web".into(), hostnames }];
        let name: RouteName = name.parse().expect(name);
        (
            name,
            Arc::new(Layer4Route { created, attachments, backends: Vec::new(), guards: Default::default() }),
        )
    };
    let config = Config { layer4_routes: routes.map(route).into(), ..Config::default() };
    Layer4Table::build(&config, |name, _| name.key.name.clone())
}

fn select<'a>(table: &'a Layer4Table<String>, server_name: &str) -> Option<&'a str> {
    let selected = table.select("web", server_name).map(|candidate| candidate.action.as_str());
    let explained = table.explain("web", server_name);
    let matched = explained.iter().find(|(_, verdict)| *verdict == Verdict::Matched);
    assert_eq!(matched.map(|(candidate, _)| candidate.action.as_str()), selected, "`explain` differs");
    selected
}

#[test]
fn most_specific_hostname_precedes_age() {
    let table = table([
        ("TLSRoute/n/all", 0, &[]),
        ("TLSRoute/n/wild", 1, &["*.example.com"]),
        ("TLSRoute/n/narrow", 2, &["*.a.example.com"]),
        ("TLSRoute/n/exact", 3, &["b.a.example.com", "other.org"]),
    ]);
    for (server_name, expected) in [
        ("b.a.example.com", "exact"),
        ("other.org", "exact"),
        ("c.a.example.com", "narrow"),
        ("c.example.com", "wild"),
        ("example.com", "all"),
        ("", "all"),
    ] {
        assert_eq!(select(&table, server_name), Some(expected), "{server_name}");
    }
}

#[test]
fn oldest_route_takes_all_connections_then_the_first_by_name() {
    let routes = [("TCPRoute/n/b", 7, &[][..]), ("TCPRoute/n/c", 3, &[]), ("TCPRoute/n/a", 7, &[])];
    assert_eq!(select(&table(routes), ""), Some("c"));
    let routes = [("TCPRoute/n/b", 7, &[][..]), ("TCPRoute/m/c", 7, &[])];
    assert_eq!(select(&table(routes), ""), Some("c"));
}

#[test]
fn connection_without_a_route_gets_none() {
    let table = table([("TLSRoute/n/a", 0, &["a.example.com"])]);
    assert_eq!(select(&table, "b.example.com"), None);
    assert_eq!(select(&table, ""), None);
    assert!(table.select("other", "a.example.com").is_none());
}
