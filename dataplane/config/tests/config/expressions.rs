//! The classes of texts and paths that regular expressions tell apart.

use std::collections::BTreeSet;

use postern_compare::automaton::{Automata, Domain};
use postern_compare::{Obstacle, PATHS, plain_path};
use postern_config::PathMatch;

fn classes(domain: &'static str, expressions: &[&str]) -> Vec<(String, String)> {
    let expressions = expressions.iter().map(ToString::to_string).collect();
    let automaton = Automata::default().of(Domain::new(domain, domain), expressions).expect("they are small");
    let classes = automaton.classes.iter();
    let mut classes: Vec<_> = classes
        .map(|class| (class.text.clone(), Vec::from_iter(class.matching.iter().cloned()).join(" ")))
        .collect();
    classes.sort();
    classes
}

#[test]
fn each_combination_of_expressions_has_its_shortest_text() {
    let expected = [
        ("a", "a.*"),
        ("aab", ".*b a.*"),
        ("ab", ".*b a.* abc?"),
        ("abc", "a.* abc?"),
        ("b", ".*b"),
        ("c", ""),
    ];
    assert_eq!(classes("[a-z]*", &["a.*", ".*b", "abc?"]), expected.map(|(a, b)| (a.into(), b.into())));
}

#[test]
fn empty_text_stands_only_for_itself() {
    assert_eq!(classes("a*", &["a*"]), [("a".into(), "a*".into())]);
    assert_eq!(classes("a*", &["a+"]), [(String::new(), String::new()), ("a".into(), "a+".into())]);
}

#[test]
fn expressions_that_are_too_large_together_are_an_error() {
    let expressions = [".*a.{24}", ".*b.{24}"].map(String::from).into();
    let domain = Domain::new(".*", ".*");
    assert_eq!(Automata::default().of(domain, expressions).err(), Some(Obstacle::LargeExpressions));
}

#[test]
fn texts_that_cannot_be_shown_are_an_error_unless_others_match_the_same() {
    let domain = Domain::new("(?u:.*)", ".*");
    let obstacle = |expressions: &[&str]| {
        let expressions = expressions.iter().map(ToString::to_string).collect();
        Automata::default().of(domain, expressions).err()
    };
    assert_eq!(obstacle(&["[ -~]*", ".*"]), None);
    assert_eq!(obstacle(&[r"a\xff"]), Some(Obstacle::UnreadableText));
}

#[test]
fn expressions_for_a_path_or_what_is_below_are_plain() {
    let exact = |path: &str| Some((PathMatch::Exact(path.into()), None));
    let prefix =
        |path: &str, also: Option<&str>| Some((PathMatch::PathPrefix(path.into()), also.map(String::from)));
    for (expression, expected) in [
        ("/api", exact("/api")),
        (r"^/a\.b/$", exact("/a.b/")),
        ("/api(/.*)?", prefix("/api", None)),
        ("/api(/|$)(.*)", prefix("/api", None)),
        ("/api/.*", prefix("/api", Some("/api"))),
        (".*", prefix("/", None)),
        ("/.*", prefix("/", None)),
        ("/api.*", None),
        ("/a|/b", None),
        ("/users/[0-9]+", None),
        (".+", prefix("/", None)),
        ("[^a]api(/.*)?", prefix("/api", None)),
        ("/api(/[^/]*)*", prefix("/api", None)),
        ("/api[/?].*", prefix("/api", Some("/api"))),
        ("/api(/.+|/)?", prefix("/api", None)),
        ("(", None),
        ("x", None),
    ] {
        assert_eq!(plain_path(expression).map(|it| (it.path, it.also)), expected, "{expression}");
    }
}

#[test]
fn paths_are_those_that_normalization_returns() {
    let automaton = Automata::default().of(PATHS, BTreeSet::new()).expect("it is small");
    let is_path = |path: &str| automaton.after(path).is_some_and(|state| automaton.matching(state).is_some());
    for path in ["/", "/a", "/a/", "/a.b/.c/..d/...", "/a%20b%2F%5C%7F", "/a;b=c", "/[a]"] {
        assert!(is_path(path), "{path}");
    }
    for path in [
        "", "a", "*", "//", "/a//b", "/.", "/a/../b", "/..", "/%41", "/%2", "/%2f", "/a b", "/a?b", r"/\",
        "/é",
    ] {
        assert!(!is_path(path), "{path}");
    }
}
