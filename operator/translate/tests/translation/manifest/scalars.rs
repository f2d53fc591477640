//! The types of YAML scalars.

use postern_api::manifest::scalar::{plain, tagged};
use postern_api::manifest::tree::Content;

fn shown(content: Content) -> String {
    match content {
        Content::Null => "null".into(),
        Content::Bool(it) => it.to_string(),
        Content::Number(it) => it.to_string(),
        Content::Text(it) => format!("{it:?}"),
        Content::Bad(_) => "bad".into(),
        Content::List(_) | Content::Map(_) => "not a scalar".into(),
    }
}

#[test]
fn plain_scalars_resolve_as_in_kubernetes() {
    for (text, meaning) in [
        ("", "null"),
        ("~", "null"),
        ("yes", "true"),
        ("y", "true"),
        ("On", "true"),
        ("off", "false"),
        ("oN", "\"oN\""),
        ("80", "80"),
        ("-1", "-1"),
        ("+1", "1"),
        ("0777", "511"),
        ("0o17", "15"),
        ("0x1F", "31"),
        ("0b11", "3"),
        ("08", "8"),
        ("1_000", "1000"),
        ("80.0", "80"),
        ("8e1", "80"),
        (".5", "0.5"),
        ("1.", "1"),
        ("18446744073709551615", "18446744073709551615"),
        ("-9223372036854775808", "-9223372036854775808"),
        ("10.0.0.1", "\"10.0.0.1\""),
        ("1.2.3", "\"1.2.3\""),
        ("2026-11-29", "\"2026-11-29\""),
        ("5s", "\"5s\""),
        ("-", "\"-\""),
        ("--1", "\"--1\""),
        ("+-1", "\"+-1\""),
        ("0x", "\"0x\""),
        ("0x-1", "\"0x-1\""),
        ("1e", "\"1e\""),
        ("e1", "\"e1\""),
        ("inf", "\"inf\""),
        ("nan", "\"nan\""),
        (".inf", "bad"),
        ("1e999", "\"1e999\""),
    ] {
        assert_eq!(shown(plain(text)), meaning, "{text}");
    }
}

#[test]
fn tags_set_the_type_of_a_scalar() {
    assert_eq!(shown(tagged("str", "80")), "\"80\"");
    assert_eq!(shown(tagged("int", "80")), "80");
    assert_eq!(shown(tagged("int", "no number")), "bad");
    assert_eq!(shown(tagged("binary", "aG\nk=")), "\"hi\"");
}
