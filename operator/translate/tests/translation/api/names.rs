//! Kinds, the patterns of names, and suggestions for misspelled names.

use postern_api::kinds::Kind;
use postern_api::nearest::{MAX_CANDIDATES, MAX_LENGTH, closest};
use postern_api::pattern::ALL;

#[test]
fn no_kind_comes_before_the_first() {
    assert_eq!(Kind::all().min(), Some(Kind::FIRST));
}

#[test]
fn patterns_compile_and_reject_a_trailing_line_break() {
    for pattern in ALL {
        // `$` is the end of the text, as in Go.
        assert!(!pattern.is_match("example.com/a\n"), "{}", pattern.text);
    }
}

#[test]
fn closest_finds_the_misspelled_name_or_none() {
    assert_eq!(closest("wbe", ["api", "web", "web-2"].into_iter()), Some("web"));
    assert_eq!(closest("web", ["api", "web-internal"].into_iter()), None);
}

#[test]
fn closest_compares_a_bounded_number_of_short_names() {
    let long = "x".repeat(MAX_LENGTH + 1);
    assert_eq!(closest(&long, [&*long].into_iter()), None);
    let names: Vec<String> = (0..1_000).map(|number| format!("{number:0>MAX_LENGTH$}")).collect();
    let mut taken = 0;
    let names = names.iter().map(|name| {
        taken += 1;
        name.as_str()
    });
    assert_eq!(closest(&"x".repeat(MAX_LENGTH), names), None);
    assert_eq!(taken, MAX_CANDIDATES);
}
