//! Properties that hold for every configuration and every request.

use std::cmp::Reverse;
use std::sync::Arc;

use postern_config::routing::RouteTable;
use postern_config::routing::path::normalize;
use postern_config::{
    Attachment, Config, Hostname, PathMatch, Route, RouteMatch, RouteName, RouteRule, ValueMatch,
};
use proptest::prelude::*;

use crate::support::generate::{LISTENERS, ask, config};
use crate::support::{Ask, explain, expression, listener, prefix, route, select, table};

/// Selects with the routing table.
fn selected(config: &Config, port: u16, ask: &Ask) -> Option<(String, usize, usize, Option<Hostname>)> {
    let table = table(config);
    let found = select(&table, port, ask)?;
    Some((
        found.route().to_string(),
        found.rule().rule().index,
        found.match_index(),
        found.hostname().cloned(),
    ))
}

/// Selects by the words of the specification, without a table: sorts all matches.
fn reference(config: &Config, port: u16, ask: &Ask) -> Option<(String, usize, usize, Option<Hostname>)> {
    ask.with(|request| {
        let claims =
            |hostname: Option<&Hostname>| hostname.is_none_or(|hostname| hostname.matches(request.host));
        let on_port = config.listeners.iter().filter(|(_, listener)| listener.port == port.into());
        let (listener, _) = on_port
            .filter(|(_, listener)| claims(listener.hostname.as_ref()))
            .max_by_key(|(_, listener)| specificity(listener.hostname.as_ref()))?;
        let mut matching = Vec::new();
        for (name, route) in &config.routes {
            for attachment in route.attachments.iter().filter(|attachment| attachment.listener == *listener) {
                let own = attachment.hostnames.iter().map(Some);
                for hostname in
                    own.chain(attachment.hostnames.is_empty().then_some(None)).filter(|h| claims(*h))
                {
                    for (rule, (index, wanted)) in route
                        .rules
                        .iter()
                        .flat_map(|rule| rule.matches.iter().enumerate().map(move |m| (rule, m)))
                    {
                        if matches_request(wanted, ask, request.path) {
                            let (exact, characters) = specificity(hostname);
                            let key = (
                                (!exact, Reverse(characters)),
                                path_order(&wanted.path),
                                wanted.method.is_none(),
                                Reverse(wanted.headers.len()),
                                Reverse(wanted.query.len()),
                                (route.created, name.key.to_string(), name.kind),
                                rule.index,
                                index,
                            );
                            matching.push((key, (name.to_string(), rule.index, index, hostname.cloned())));
                        }
                    }
                }
            }
        }
        matching.into_iter().min_by(|a, b| a.0.cmp(&b.0)).map(|(_, found)| found)
    })
}

fn specificity(hostname: Option<&Hostname>) -> (bool, usize) {
    let Some(hostname) = hostname else { return (false, 0) };
    (!hostname.is_wildcard(), hostname.to_string().len())
}

fn path_order(path: &PathMatch) -> (u8, Reverse<usize>) {
    match path {
        PathMatch::Exact(_) => (0, Reverse(0)),
        PathMatch::PathPrefix(prefix) => match segments(&normalize(prefix)).join("/").len() {
            0 => (3, Reverse(0)),
            characters => (1, Reverse(characters)),
        },
        PathMatch::RegularExpression(text) => (2, Reverse(text.chars().count())),
    }
}

fn segments(path: &str) -> Vec<String> {
    path.split('/').filter(|segment| !segment.is_empty()).map(String::from).collect()
}

fn whole(pattern: &str, text: &str) -> bool {
    regex_automata::meta::Regex::new(&format!(r"\A(?:{pattern})\z")).is_ok_and(|regex| regex.is_match(text))
}

fn matches_request(wanted: &RouteMatch, ask: &Ask, path: &str) -> bool {
    let rooted = path.starts_with('/');
    let has_end = |path: &str| path.ends_with('/');
    let path_holds = match &wanted.path {
        PathMatch::Exact(exact) => {
            let exact = normalize(exact);
            rooted && segments(&exact) == segments(path) && has_end(&exact) == has_end(path)
        }
        PathMatch::PathPrefix(prefix) => {
            let prefix = segments(&normalize(prefix));
            prefix.is_empty() || (rooted && segments(path).starts_with(&prefix))
        }
        PathMatch::RegularExpression(pattern) => whole(pattern, &path.replace("//", "/")),
    };
    let value_holds = |value: &ValueMatch, found: Option<String>| match (value, found) {
        (_, None) => false,
        (ValueMatch::Exact(value), Some(found)) => *value == found,
        (ValueMatch::RegularExpression(pattern), Some(found)) => whole(pattern, &found),
    };
    let header = |name: &str| {
        let lines: Vec<_> =
            ask.headers.get_all(name).iter().map(|line| line.to_str().expect("text")).collect();
        (!lines.is_empty()).then(|| lines.join(","))
    };
    let query = |name: &str| {
        let entries = ask.query.as_deref()?.split('&').map(|entry| entry.split_once('=').expect("a value"));
        entries.into_iter().find(|(found, _)| *found == name).map(|(_, value)| value.replace("%31", "1"))
    };
    path_holds
        && wanted.method.as_ref().is_none_or(|method| *method == ask.method.as_str())
        && wanted.headers.iter().all(|condition| value_holds(&condition.value, header(&condition.name)))
        && wanted.query.iter().all(|condition| value_holds(&condition.value, query(&condition.name)))
}

proptest! {
    #![proptest_config(crate::support::cases(256))]

    #[test]
    fn select_and_explain_agree(config in config(), asks in prop::collection::vec(ask(), 8)) {
        let table = table(&config);
        for ask in &asks {
            let Some(listener) = listener(&table, 80, ask) else { continue };
            let explained = explain(listener, ask).winner();
            let selected = select(&table, 80, ask);
            prop_assert_eq!(selected.map(std::ptr::from_ref), explained.map(std::ptr::from_ref), "{:?}", ask);
            prop_assert_eq!(explain(listener, ask).candidates.len(), listener.candidates().count());
        }
    }

    #[test]
    fn select_follows_the_specifications_precedence(config in config(), asks in prop::collection::vec(ask(), 8)) {
        for ask in &asks {
            for port in [80, 81, 82] {
                prop_assert_eq!(selected(&config, port, ask), reference(&config, port, ask), "{:?}", ask);
            }
        }
    }

    #[test]
    fn order_of_attachments_and_hostnames_does_not_matter(config in config(), ask in ask()) {
        let mut turned = config.clone();
        for name in config.routes.keys() {
            let route = Arc::make_mut(&mut turned.routes[name]);
            route.attachments.reverse();
            for attachment in &mut route.attachments {
                attachment.hostnames.reverse();
            }
        }
        prop_assert_eq!(selected(&config, 80, &ask), selected(&turned, 80, &ask));
    }

    #[test]
    fn rebuilt_table_equals_a_new_one(
        mut now in config(), steps in prop::collection::vec((config(), any::<u64>()), 6), ask in ask(),
    ) {
        let action = |name: &RouteName, route: &Route, rule: &RouteRule| format!("{name} {} {rule:?}", route.created);
        let mut rebuilt = RouteTable::build(&now, action);
        for (other, taken) in steps {
            // Some routes and listeners stay, some change, some go and some come.
            let before = now.clone();
            let mut is_taken = (0..64).cycle().map(|bit| taken >> bit & 1 == 1);
            for name in before.routes.changed_keys(&other.routes).filter(|_| is_taken.next() == Some(true)) {
                now.routes.set(name, other.routes.get(name).cloned());
            }
            for (name, listener) in &other.listeners {
                now.listeners.set(name, (is_taken.next() == Some(true)).then(|| listener.clone()));
            }
            rebuilt = rebuilt.rebuild(&now, action);
            let fresh = RouteTable::build(&now, action);
            let found = |table| select(table, 80, &ask).map(|found| (found.rule().action(), found.match_index()));
            prop_assert_eq!(found(&rebuilt), found(&fresh));
            let all = |table: &RouteTable<String>| -> Vec<String> {
                let candidates = table.ports().flat_map(|(_, port)| port.listeners()).flat_map(|it| it.candidates());
                candidates.map(|candidate| format!("{candidate:?} {}", candidate.rule().action())).collect()
            };
            prop_assert_eq!(all(&rebuilt), all(&fresh));
        }
    }

    #[test]
    fn unrelated_routes_do_not_interfere(config in config(), ask in ask()) {
        let mut more = config.clone();
        let mut unrelated = route(&["z.z"], [vec![prefix("/")]]);
        let mut broken = route(&[], [vec![expression("("), expression("((a{1,1000}){1,1000}){1,1000}")]]);
        for (neighbor, name) in [(&mut unrelated, "HTTPRoute/a/a"), (&mut broken, "HTTPRoute/a/b")] {
            neighbor.created = -1;
            let attachment = neighbor.attachments[0].clone();
            neighbor.attachments =
                LISTENERS.map(|(name, _, _)| Attachment { listener: name.into(), ..attachment.clone() }).into();
            more.routes.insert(name.parse().expect(name), Arc::new(neighbor.clone()));
        }
        prop_assert_eq!(selected(&config, 80, &ask), selected(&more, 80, &ask));
    }

    #[test]
    fn matched_prefix_can_be_replaced(config in config(), ask in ask()) {
        let table = table(&config);
        if let Some(candidate) = select(&table, 80, &ask) {
            let is_prefix = matches!(candidate.matches().path, PathMatch::PathPrefix(_));
            let rest = ask.with(|request| candidate.after_prefix(request.path).map(String::from));
            prop_assert_eq!(rest.is_some(), is_prefix);
        }
    }

    #[test]
    fn path_normalization_is_idempotent(path in "/[/.%2eE6fF1aAé]{0,24}") {
        let once = normalize(&path);
        prop_assert_eq!(normalize(&once), &*once);
        prop_assert!(once.starts_with('/'));
        prop_assert!(!once.split('/').any(|segment| segment == "." || segment == ".."));
    }
}

proptest! {
    /// Few letters give many long common beginnings. `-` comes before the slash, and `0` after it.
    #[test]
    fn object_keys_have_the_order_of_their_texts(parts in prop::array::uniform4("a{0,10}[-0a]{0,3}")) {
        let [ours, theirs] = [0, 2].map(|at| postern_config::ObjectKey::new(&parts[at], &parts[at + 1]));
        prop_assert_eq!(ours.cmp(&theirs), ours.to_string().cmp(&theirs.to_string()));
        let neighbor = postern_config::ObjectKey::new(&parts[0], &parts[3]);
        prop_assert_eq!(ours.cmp(&neighbor), parts[1].cmp(&parts[3]));
    }
}
