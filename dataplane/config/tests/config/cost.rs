//! What one request may cost: ordinary requests against large tables are served, and the others are refused in bounded time.

use std::sync::Arc;

use http::{HeaderMap, HeaderName, Method};
use postern_config::routing::TooLong;
use postern_config::{Config, HeaderMatch, Route, RouteMatch, RouteRule, ValueMatch};

use crate::support::{
    Ask, Table, explain, expression, http_listener, listener, nothing, prefix, route, table,
};

/// As many rules as a namespace may have by default.
const RULES: usize = 10_000;

/// Returns a table with a rule for each of `count` matches, whose index is its number.
fn rules(count: usize, matching: impl Fn(usize) -> RouteMatch) -> Table {
    let rule = |index| RouteRule {
        index,
        name: None,
        matches: vec![matching(index)],
        action: nothing(),
        guards: Default::default(),
    };
    let route = Route { rules: (0..count).map(rule).collect(), ..route(&[], []) };
    let mut config = Config::default();
    config.listeners.insert("web".into(), http_listener(80, None));
    config.routes.insert("HTTPRoute/shop/web".parse().expect("a name"), Arc::new(route));
    table(&config)
}

fn exact(name: &str, value: &str) -> HeaderMatch {
    HeaderMatch { name: name.into(), value: ValueMatch::Exact(value.into()) }
}

fn matching(name: &str, pattern: &str) -> HeaderMatch {
    HeaderMatch { name: name.into(), value: ValueMatch::RegularExpression(pattern.into()) }
}

fn get(target: &str, lines: &[(&str, &str)]) -> Ask {
    let (path, query) = target.split_once('?').map_or((target, None), |(path, it)| (path, Some(it.into())));
    let mut headers = HeaderMap::new();
    for (name, value) in lines {
        headers.append(name.parse::<HeaderName>().expect("a name"), value.parse().expect("a value"));
    }
    Ask { host: "a".into(), path: path.into(), query, method: Method::GET, headers }
}

/// Returns the index of the rule for a request. Checks that a second search and the explanation agree, and that the path is not
/// taken for ambiguous.
fn decide(table: &Table, ask: &Ask) -> Result<Option<usize>, TooLong> {
    let listener = listener(table, 80, ask).expect("a listener");
    let [first, second] = [(); 2].map(|()| {
        ask.with(|request| {
            let selected = listener.select(request)?;
            assert!(!selected.is_some_and(|it| listener.is_ambiguous(request, it.candidate)));
            Ok(selected.map(|it| it.candidate.rule().rule().index))
        })
    });
    assert_eq!(first, second, "warm caches make no difference");
    let explanation = explain(listener, ask);
    assert_eq!(explanation.is_refused, first.is_err());
    assert_eq!(explanation.winner().map(|it| it.rule().rule().index), first.unwrap_or_default());
    first
}

/// Returns hexadecimal digits that look random.
fn noise(length: usize) -> String {
    let states =
        std::iter::successors(Some(1_u64), |it| Some(it.wrapping_mul(0x5851_F42D_4C95_7F2D).wrapping_add(1)));
    states.take(length).map(|state| char::from(b"0123456789abcdef"[(state >> 60) as usize])).collect()
}

#[test]
fn query_is_split_once_for_all_rules() {
    let table =
        rules(RULES, |n| RouteMatch { query: vec![exact("tenant", &format!("t{n}"))], ..prefix("/") });
    let many: String = (0..9000).map(|n| format!("p{n}=&")).collect();
    for before in ["", "a=1&", &"&".repeat(60_000), &"a&".repeat(30_000), &many] {
        assert_eq!(decide(&table, &get(&format!("/?{before}tenant=t9999&tenant=t1"), &[])), Ok(Some(9999)));
    }
    assert_eq!(decide(&table, &get(&format!("/?{}", "a&".repeat(100_000)), &[])), Err(TooLong));
}

#[test]
fn headers_are_joined_once_for_all_rules_and_readings_of_a_path() {
    let table = rules(RULES, |n| {
        let headers =
            vec![exact("x-env", "prod"), exact("x-zone", "a,b"), exact("x-tenant", &format!("t{n}"))];
        RouteMatch { headers, ..prefix("/") }
    });
    let mut lines = vec![("x-env", "prod"), ("x-zone", "a"), ("x-zone", "b"), ("x-tenant", "t9999")];
    assert_eq!(decide(&table, &get("/a%2Fb;c/d;e%2Ff", &lines)), Ok(Some(9999)));
    let short =
        rules(1000, |n| RouteMatch { headers: vec![exact("x-tenant", &format!("t{n}"))], ..prefix("/") });
    let long = "x".repeat(250);
    lines.extend([("x-tenant", &*long); 200]);
    assert_eq!(decide(&short, &get("/", &lines)), Ok(None));
}

#[test]
fn ordinary_paths_find_their_rule_among_10_000_expressions() {
    let (table, last) = (rules(RULES, |n| expression(&format!(".*/s{n}/.*"))), RULES - 1);
    assert_eq!(decide(&table, &get(&format!("/shop/s{last}/items;v=2/a%2Fb"), &[])), Ok(Some(last)));
    assert_eq!(decide(&table, &get(&format!("/{}/s7/", noise(8000)), &[])), Ok(Some(7)));
    assert_eq!(decide(&table, &get("/shop/items/17", &[])), Ok(None));
    // It has the literal parts of hundreds of expressions, and matches none.
    let near_misses: String = (0..1000).map(|n| format!("/s{n}xs{n}/")).collect();
    assert_eq!(decide(&table, &get(&near_misses[..8000], &[])), Err(TooLong));
}

#[test]
fn ordinary_cookies_find_their_rule_among_10_000_expressions() {
    let table = rules(RULES, |n| RouteMatch {
        headers: vec![matching("cookie", &format!("(?i).*id={n};.*"))],
        ..prefix("/")
    });
    let last = RULES - 1;
    let cookie = format!("session={}; ID={last}; theme=dark", noise(8000));
    assert_eq!(decide(&table, &get("/", &[("cookie", &cookie)])), Ok(Some(last)));
    let near_misses: String = (0..1000).map(|n| format!("id={n}x={n};")).collect();
    assert_eq!(decide(&table, &get("/", &[("cookie", &near_misses[..8000])])), Err(TooLong));
}

#[test]
fn long_cookie_is_served_beside_one_list_of_words_that_it_does_not_have() {
    let words: Vec<_> =
        noise(1200).as_bytes().chunks(12).map(String::from_utf8_lossy).map(String::from).collect();
    let headers = vec![matching("cookie", &format!("(?i).*(?:{}).*", words.join("|")))];
    let table = rules(1, |_| RouteMatch { headers: headers.clone(), ..prefix("/") });
    assert_eq!(decide(&table, &get("/", &[("cookie", &"theme=dark; ".repeat(650))])), Ok(None));
    let cookie = format!("{}user={}", "theme=dark; ".repeat(50), words[99]);
    assert_eq!(decide(&table, &get("/", &[("cookie", &cookie)])), Ok(Some(0)));
}

#[test]
fn expression_that_many_rules_share_reads_its_text_once() {
    let table = rules(RULES, |n| {
        let headers = vec![matching("user-agent", ".*[A-Z].*"), exact("x-tenant", &format!("t{n}"))];
        RouteMatch { headers, ..expression("/[a-z]+/.*") }
    });
    let (path, agent) = (format!("/api/{}", noise(2000)), format!("{}M", noise(2000)));
    assert_eq!(decide(&table, &get(&path, &[("user-agent", &agent), ("x-tenant", "t9999")])), Ok(Some(9999)));
}

#[test]
fn large_expressions_are_served_until_a_text_makes_them_slow() {
    let table = rules(20, |n| expression(&format!("/[a-z0-9-]{{1,63}}/[0-9a-f]{{32}}/s{n}/.*[ab].{{12}}")));
    assert_eq!(decide(&table, &get(&format!("/shop/{}/s19/a123456789012", noise(32)), &[])), Ok(Some(19)));
    let token = rules(1, |_| expression("/[0-9a-f]{20,3000}"));
    assert_eq!(decide(&token, &get(&format!("/{}", noise(3000)), &[])), Ok(Some(0)));
    assert_eq!(decide(&token, &get(&format!("/{}", noise(3001)), &[])), Ok(None));
    // Each letter begins another path through the automaton.
    let wide = rules(1, |_| expression(".*[0-7].{900}"));
    assert_eq!(decide(&wide, &get(&format!("/0{}", noise(900)), &[])), Ok(Some(0)));
    assert_eq!(decide(&wide, &get(&format!("/{}", noise(8000)), &[])), Err(TooLong));
}
