//! The checks of AccessPolicies, and which policies are in force.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;

use http::{HeaderName, HeaderValue};
use ipnet::IpNet;
use postern_config::access::{Checks, Claims, Denied};
use postern_config::{AccessPolicy, Config, Guards, RouteMatch};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use crate::support::{self, Ask};

fn compile(policy: Value) -> Result<Checks, String> {
    Checks::new(&serde_json::from_value(policy).expect("a policy"))
}

fn checks(policy: Value) -> Checks {
    compile(policy).expect("a valid policy")
}

fn ask(method: &str, path: &str, headers: &[(&'static str, &'static str)]) -> Ask {
    let headers =
        headers.iter().map(|(name, value)| (HeaderName::from_static(name), HeaderValue::from_static(value)));
    let method = method.parse().expect("a method");
    Ask { host: "a".into(), path: path.into(), query: None, method, headers: headers.collect() }
}

fn path(kind: &str, value: &str) -> Value {
    json!({ "type": kind, "value": value })
}

#[test]
fn ipv4_mapped_addresses_and_networks_count_as_ipv4() {
    let checks = checks(
        json!({ "addresses": { "allow": ["10.0.0.0/8", "::/0"], "deny": ["::ffff:10.1.0.0/112", "::1"] } }),
    );
    let admits = |address: &str| checks.admits_address(address.parse().expect("an address"));
    assert!(["10.0.0.1", "::ffff:10.0.0.1", "::2"].into_iter().all(admits));
    assert!(!["10.1.0.1", "::ffff:10.1.0.1", "11.0.0.1", "::ffff:11.0.0.1", "::1"].into_iter().any(admits));
}

#[test]
fn invalid_networks_and_expressions_are_named() {
    for (policy, field) in [
        (json!({ "addresses": { "deny": ["10.0.0.0/8", "10.0.0.0/33"] } }), "addresses.deny[1]"),
        (json!({ "exempt": [{ "path": path("RegularExpression", "(") }] }), "exempt[0]"),
        (
            json!({ "authorization": { "allow": [{ "addresses": ["x"] }] } }),
            "authorization.allow[0].addresses[0]",
        ),
        (
            json!({ "authorization": { "deny": [{ "paths": [path("RegularExpression", "(")] }] } }),
            "authorization.deny[0]",
        ),
    ] {
        assert!(compile(policy).is_err_and(|error| error.starts_with(field)), "{field}");
    }
}

#[test]
fn csrf_check_refuses_unsafe_requests_of_other_origins() {
    let checks = checks(json!({ "csrf": ["https://app"] }));
    for (method, site, origin, expected) in [
        ("GET", "cross-site", "https://b", true),
        ("CONNECT", "", "https://b", false),
        ("POST", "", "", true),
        ("POST", "same-origin", "https://b", true),
        ("POST", "none", "", true),
        ("POST", "same-site", "https://a:8443", false),
        ("POST", "cross-site", "", false),
        ("POST", "cross-site", "https://app", true),
        ("PUT", "", "https://a:8443", true),
        ("PUT", "", "https://a", false),
        ("PUT", "", "http://app", false),
        ("PUT", "", "null", false),
    ] {
        let request = ask(method, "/", &[("sec-fetch-site", site), ("origin", origin)]);
        assert_eq!(
            request.with(|it| checks.admits_origin(it, "a:8443")),
            expected,
            "{method} {site} {origin}"
        );
    }
}

#[test]
fn deny_comes_first_and_allow_needs_all_conditions_of_one_rule() {
    let deny = json!([{ "methods": ["GET"], "paths": [path("Exact", "/a:b"), path("Exact", "/c%3Ad")] }]);
    let allow = json!([{ "claims": [{ "name": "sub", "anyOf": ["alice"] }] }, { "methods": ["GET"] }]);
    let checks = checks(json!({ "authorization": { "allow": allow, "deny": deny } }));
    for (method, path, subject, expected) in [
        ("GET", "/", None, Ok(())),
        ("HEAD", "/", None, Err(Denied::NotAllowed)),
        ("PUT", "/", Some("bob"), Err(Denied::NotAllowed)),
        ("PUT", "/a:b", Some("alice"), Ok(())),
        ("HEAD", "/a:b", Some("alice"), Err(Denied::ByRule(0))),
        ("get", "/a%3ab", Some("alice"), Err(Denied::ByRule(0))),
        ("GET", "/c:d", None, Err(Denied::ByRule(0))),
    ] {
        let claims = subject.map(Claims::of_subject);
        assert_eq!(
            ask(method, path, &[]).with(|it| checks.authorize(it, claims.as_ref(), None)),
            expected,
            "{method} {path}"
        );
    }
}

#[test]
fn path_that_is_too_long_for_an_expression_counts_against_the_request() {
    let (long, any) = (ask("GET", &"/a".repeat(5000), &[]), path("RegularExpression", "/a.*"));
    let admitting =
        checks(json!({ "exempt": [{ "path": any }], "authorization": { "allow": [{ "paths": [any] }] } }));
    assert!(
        ask("GET", "/a/a", &[])
            .with(|it| admitting.is_exempt(it) && admitting.authorize(it, None, None).is_ok())
    );
    assert!(long.with(|it| !admitting.is_exempt(it) && admitting.authorize(it, None, None).is_err()));
    let denying =
        checks(json!({ "authorization": { "deny": [{ "paths": [path("RegularExpression", ".*x")] }] } }));
    assert!(long.with(|it| denying.authorize(it, None, None).is_err()));
}

#[test]
fn long_list_of_header_values_finds_each_of_them_and_nothing_else() {
    let mut values = vec![path("Exact", "curl"), path("RegularExpression", "[0-9]")];
    values.extend((0..1000).map(|index| path("RegularExpression", &format!("(?i).*bot-{index}/.*"))));
    values.push(path("Exact", "wget"));
    let rules = json!([{ "headers": [{ "name": "user-agent", "anyOf": values }] }]);
    let [allowing, denying] =
        ["allow", "deny"].map(|field| checks(json!({ "authorization": { field: rules } })));
    let long = "a".repeat(10_000).leak();
    for (agent, is_allowed, is_denied) in [
        ("curl", true, true),
        ("wget", true, true),
        ("7", true, true),
        ("bot-0/1", true, true),
        ("Mozilla/5.0 (BOT-999/2.1)", true, true),
        ("Mozilla/5.0 (bot-1000/2.1)", false, false),
        ("", false, false),
        (long, false, true),
    ] {
        let request = ask("GET", "/", &[("user-agent", agent)]);
        let passes =
            [&allowing, &denying].map(|checks| request.with(|it| checks.authorize(it, None, None).is_ok()));
        assert_eq!(passes, [is_allowed, !is_denied], "{agent:.30}");
    }
}

#[test]
fn long_header_passes_many_short_lists_that_deny_other_values() {
    let rule = |rule: usize| {
        let values = (0..16).map(|index| path("RegularExpression", &format!("team{rule}=user{index}.*")));
        json!({ "headers": [{ "name": "cookie", "anyOf": Vec::from_iter(values) }] })
    };
    let checks = checks(json!({ "authorization": { "deny": Vec::from_iter((0..64).map(rule)) } }));
    for (start, expected) in [("session=", true), ("team63=user15", false)] {
        let cookie = format!("{start}{}", "a".repeat(8000)).leak();
        let passes =
            ask("GET", "/", &[("cookie", cookie)]).with(|it| checks.authorize(it, None, None).is_ok());
        assert_eq!(passes, expected, "{start}");
    }
}

/// Returns addresses that are often near each other, and at the ends of their family.
fn address() -> impl Strategy<Value = IpAddr> {
    (any::<bool>(), any::<bool>(), 0..16u8).prop_map(|(is_v4, is_high, low)| {
        let bits = if is_high { !u128::from(low) } else { low.into() };
        if is_v4 { Ipv4Addr::from_bits(bits as u32).into() } else { Ipv6Addr::from_bits(bits).into() }
    })
}

fn network() -> impl Strategy<Value = IpNet> {
    (address(), select(&[0, 1, 2, 3, 4, 128][..])).prop_map(|(address, free)| {
        IpNet::new(address, IpNet::from(address).max_prefix_len().saturating_sub(free)).expect("a prefix")
    })
}

/// Returns the segments that a server finds in a path, if it decodes separators or drops parameters, in either order.
fn as_read(path: &str, steps: &[u8]) -> Vec<String> {
    let mut path = postern_config::routing::path::normalize(path).into_owned();
    for step in steps {
        path = match step {
            0 => path.replace("%2F", "/").replace("%5C", "/").replace('\\', "/"),
            _ => path.split('/').filter_map(|it| it.split(';').next()).collect::<Vec<_>>().join("/"),
        };
    }
    let mut segments = Vec::new();
    for segment in path.split('/').filter(|it| !["", "."].contains(it)) {
        match segment {
            ".." => drop(segments.pop()),
            name => segments.push(name.to_owned()),
        }
    }
    segments
}

fn spelled_path() -> impl Strategy<Value = String> {
    let separator = select(&["/", "/", "/", "//", "%2f", "%5C", "\\", ";x/"][..]);
    let segment = select(&["open", "open", "%6fpen", "admin", "%61dmin", "..", "%2e%2E", ".", "x"][..]);
    vec((segment, separator), 1..5)
        .prop_map(|parts| parts.iter().fold("/".into(), |path: String, (a, b)| path + a + b))
}

/// Spells the delimiters of a path as `choices` say.
fn respelled(path: &str, choices: &[usize]) -> String {
    let spell = |(sign, choice): (char, &usize)| match sign {
        '/' => ["/", "/", "//", "%2F", "%5c", ";x/", ";x%2F", "%3Bx/"][choice % 8].to_owned(),
        _ if sign == ' ' || choice.is_multiple_of(2) => format!("%{:02x}", u32::from(sign)),
        _ => sign.into(),
    };
    format!("/{}", String::from_iter(path.chars().skip(1).zip(choices).map(spell)))
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(36), failure_persistence: None, ..support::cases(1024)
    })]

    #[test]
    fn longest_prefix_decides(allow in prop::option::of(vec(network(), 0..8)), deny in vec(network(), 0..8), client in address()) {
        let texts = |networks: &Vec<IpNet>| networks.iter().map(IpNet::to_string).collect::<Vec<_>>();
        let checks = checks(json!({ "addresses": { "allow": allow.as_ref().map(texts), "deny": texts(&deny) } }));
        let longest = |networks: &Vec<IpNet>| networks.iter().filter(|it| it.contains(&client)).map(IpNet::prefix_len).max();
        let expected = allow.as_ref().map_or(longest(&deny).is_none(), |allow| longest(allow) > longest(&deny));
        prop_assert_eq!(checks.admits_address(client), expected);
    }

    #[test]
    fn list_of_claim_values_decides_as_plain_comparisons_do(values in vec("\\*?[aé*]{0,3}\\*?", 1..6), subject in "[aé*]{0,5}") {
        let wildcard = |value: &str| match (value.starts_with('*'), value.trim_matches('*'), value.ends_with('*')) {
            (true, text, true) => subject.contains(text),
            (true, text, false) => subject.ends_with(text),
            (false, text, true) => subject.starts_with(text),
            (false, text, false) => subject == text,
        };
        for (comparison, expected) in [
            ("exact", values.contains(&subject)),
            ("prefix", values.iter().any(|it| subject.starts_with(it))),
            ("suffix", values.iter().any(|it| subject.ends_with(it))),
            ("wildcard", values.iter().any(|it| wildcard(it))),
        ] {
            let claim = json!({ "name": "sub", "anyOf": values, "comparison": comparison });
            let checks = checks(json!({ "authorization": { "allow": [{ "claims": [claim] }] } }));
            let verdict = ask("GET", "/", &[]).with(|it| checks.authorize(it, Some(&Claims::of_subject(&subject)), None));
            prop_assert_eq!(verdict.is_ok(), expected, "{}", comparison);
        }
    }

    #[test]
    fn no_spelling_passes_an_exemption_or_evades_a_denial(spelled in spelled_path()) {
        let (open, admin) = (path("PathPrefix", "/open"), path("RegularExpression", "/admin(/.*)?"));
        let admitting = checks(json!({ "exempt": [{ "path": open }], "authorization": { "allow": [{ "paths": [open] }] } }));
        let denying = checks(json!({ "authorization": { "deny": [{ "paths": [admin] }] } }));
        let request = ask("GET", &spelled, &[]);
        let (is_exempt, is_allowed, is_denied) =
            request.with(|it| (admitting.is_exempt(it), admitting.authorize(it, None, None).is_ok(), denying.authorize(it, None, None).is_err()));
        let firsts = [&[][..], &[0], &[1], &[0, 1], &[1, 0]].map(|steps| as_read(&spelled, steps).into_iter().next().unwrap_or_default());
        prop_assert_eq!(is_exempt, is_allowed);
        prop_assert!(!is_exempt || firsts.iter().all(|it| it == "open"));
        prop_assert!(is_denied || firsts.iter().all(|it| it != "admin"));
        if !spelled.contains(['.', '%', ';', '\\']) {
            prop_assert_eq!((is_exempt, is_denied), (firsts[0] == "open", firsts[0] == "admin"));
        }
    }

    #[test]
    fn protected_rule_holds_for_exactly_the_spellings_that_deny_refuses(
        (kind, value, plain) in select(&[
            ("PathPrefix", "/v1/a:b", "/v1/a:b"),
            ("Exact", "/v1/a:b@c", "/v1/a:b@c"),
            ("PathPrefix", "/v1/a%3Ab", "/v1/a:b"),
            ("Exact", "/v1/a%3Ab@c%20d", "/v1/a:b@c d"),
            ("PathPrefix", "/v1/a%5Bb", "/v1/a[b"),
            ("RegularExpression", "/v1/a:b c", "/v1/a:b c"),
            ("RegularExpression", "/v1/a:b%20c", "/v1/a:b c"),
        ][..]),
        choices in vec(0..8usize, 16),
        end in select(&["", "", ";x", "/x", "%2Fx", "x", "/x/..;"][..]),
    ) {
        let protected = RouteMatch { path: serde_json::from_value(path(kind, value))?, ..RouteMatch::default() };
        let mut route = support::route(&[], [vec![protected], vec![support::prefix("/")]]);
        route.rules[0].guards.levels = vec![vec!["shop/p".into()]];
        route.rules[0].action = serde_json::from_value(json!({ "type": "forward" }))?;
        let mut config = Config::default();
        config.listeners.insert("web".into(), support::http_listener(80, None));
        config.routes.insert("HTTPRoute/shop/web".parse().expect("a name"), route.into());
        let (table, asked) = (support::table(&config), ask("GET", &(respelled(plain, &choices) + end), &[]));
        let listener = support::listener(&table, 80, &asked).expect("a listener");
        let selected = support::select(&table, 80, &asked).expect("a rule");
        let is_stopped = selected.rule().rule().index == 0 || asked.with(|request| listener.is_ambiguous(request, selected));
        let denying = checks(json!({ "authorization": { "deny": [{ "paths": [path(kind, value)] }] } }));
        prop_assert_eq!(is_stopped, asked.with(|request| denying.authorize(request, None, None).is_err()), "{}", asked.path);
    }

    #[test]
    fn added_guard_lifts_only_higher_replaceable_ones(
        flags in vec(any::<(bool, bool)>(), 5),
        levels in vec(vec(0..5usize, 1..3), 1..5),
        (added, place, split) in (0..5usize, any::<prop::sample::Index>(), any::<prop::sample::Index>()),
    ) {
        let mut config = Config::default();
        for (name, &(audits, is_replaceable)) in flags.iter().enumerate() {
            config.access_policies.insert(name.to_string(), Arc::new(AccessPolicy { audits, is_replaceable, ..AccessPolicy::default() }));
        }
        let enforced = |levels: &[Vec<usize>]| {
            let (listener, rule) = levels.split_at(split.index(levels.len()));
            let [listener, rule] = [listener, rule].map(|levels| {
                let levels = levels.iter().map(|level| level.iter().map(usize::to_string).collect());
                Guards { levels: levels.collect(), ..Guards::default() }
            });
            let guards = config.guards(&listener, &rule).expect("nothing is missing");
            let in_force = guards.iter().filter(|it| it.replaced_by.is_none() && !it.policy.audits);
            in_force.map(|it| it.name.parse().expect("a number")).collect::<Vec<usize>>()
        };
        let (mut more, place) = (levels.clone(), place.index(levels.len()));
        more[place].push(added);
        let after = enforced(&more);
        for lifted in enforced(&levels).into_iter().filter(|it| !after.contains(it)) {
            prop_assert!(flags[lifted].1 && !flags[added].0 && !levels[place..].concat().contains(&lifted));
        }
    }
}
