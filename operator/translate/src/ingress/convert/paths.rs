//! Finds the match, and the change of the path, that do what a location of ingress-nginx does.

use postern_api::ingress::is_normal;
use postern_config::routing::check_regex;
use postern_config::{PathMatch, PathModifier};

/// How expressions end that take what is below a prefix, with the group that has it.
const TAILS: [(&str, &str); 3] = [("(/|$)(.*)", "$2"), ("/?(.*)", "$1"), ("/(.*)", "$1")];

/// Returns the match of a location whose path is an expression for ingress-nginx. Fails with what to do.
pub(super) fn matched(path: &str) -> Result<PathMatch, String> {
    prefix(path).map_or_else(|| expression(path), |(prefix, _)| Ok(PathMatch::PathPrefix(prefix.into())))
}

/// Returns an expression that takes what ingress-nginx does: in any case, and with any characters behind. Fails with what to do.
pub(super) fn expression(path: &str) -> Result<PathMatch, String> {
    if has_alternatives(path) {
        return Err("split the alternatives (`|`) into separate paths".into());
    }
    let expression = format!("(?i){path}.*");
    check_regex(&expression).map_err(|why| format!("change the regular expression: {why}"))?;
    Ok(PathMatch::RegularExpression(expression))
}

/// Returns a prefix that has all paths of an expression, for one that cannot be carried over.
pub(super) fn around(path: &str) -> String {
    if has_alternatives(path) {
        return "/".into();
    }
    let segments: Vec<&str> = path.split('/').skip(1).collect();
    // What follows a slash can make it optional.
    let is_whole = |pair: &&[&str]| {
        let is_plain = pair[0].chars().all(is_literal) && !["", ".", ".."].contains(&pair[0]);
        is_plain && !pair[1].starts_with(['?', '*', '{'])
    };
    let whole = segments.windows(2).take_while(is_whole).map(|pair| pair[0]);
    format!("/{}", whole.collect::<Vec<_>>().join("/"))
}

/// Returns the change of the path that a rewrite-target asks for. Fails with what to do.
pub(super) fn rewritten(path: &str, target: &str) -> Result<Option<PathModifier>, String> {
    if !target.starts_with('/') || target.contains('?') {
        return Err("use a path without a host or a query string".into());
    }
    if !target.contains('$') {
        // The whole path is replaced, whatever follows the one that matched.
        return Ok(Some(PathModifier::ReplaceFullPath(target.into())));
    }
    let below = prefix(path).and_then(|(prefix, group)| Some((prefix, target.strip_suffix(group?)?)));
    match below.filter(|(_, replaced)| replaced.ends_with('/') && !replaced.contains('$')) {
        Some((prefix, replaced)) => {
            // The slash at its end is there for the prefix itself, too.
            Ok((replaced != prefix).then(|| PathModifier::ReplacePrefixMatch(replaced.into())))
        }
        None => Err(
            "make the backend accept the original path, or write the path as `/PREFIX(/|$)(.*)` and the target as `/OTHER/$2`"
                .into(),
        ),
    }
}

/// Returns the prefix that an expression stands for, and the group with what is below it.
pub(super) fn prefix(path: &str) -> Option<(&str, Option<&'static str>)> {
    let tail = TAILS.iter().find_map(|(tail, group)| Some((path.strip_suffix(*tail)?, Some(*group))));
    let (prefix, group) = tail.unwrap_or((path, None));
    let prefix = if prefix.is_empty() { "/" } else { prefix };
    let is_prefix = prefix.starts_with('/') && prefix.chars().all(is_literal) && is_normal(prefix);
    is_prefix.then_some((prefix, group))
}

/// Returns whether two matches take the same requests, as far as their text shows: a slash at the end of a prefix means nothing.
pub(super) fn is_same(a: &PathMatch, b: &PathMatch) -> bool {
    match (a, b) {
        (PathMatch::PathPrefix(a), PathMatch::PathPrefix(b)) => {
            a.trim_end_matches('/') == b.trim_end_matches('/')
        }
        _ => a == b,
    }
}

/// Returns whether a character stands for itself. Nobody means any character by the dot of `/robots.txt`.
fn is_literal(char: char) -> bool {
    char.is_ascii_alphanumeric() || "/-_.~!&',;=:@".contains(char)
}

/// Returns whether an expression has alternatives that are in no group.
fn has_alternatives(path: &str) -> bool {
    let (mut depth, mut is_escaped) = (0_usize, false);
    for char in path.chars() {
        match char {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '(' | '[' => depth += 1,
            ')' | ']' => depth = depth.saturating_sub(1),
            '|' if depth == 0 => return true,
            _ => {}
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_that_stand_for_a_prefix_are_one() {
        let is_prefix = |path: &str, prefix: &str| {
            assert_eq!(matched(path), Ok(PathMatch::PathPrefix(prefix.into())), "{path}");
        };
        is_prefix("/", "/");
        is_prefix("/api", "/api");
        is_prefix("/robots.txt", "/robots.txt");
        is_prefix("/api(/|$)(.*)", "/api");
        is_prefix("/(.*)", "/");
        let expression = |text: &str| Ok(PathMatch::RegularExpression(text.into()));
        assert_eq!(matched("/v[0-9]+/users"), expression("(?i)/v[0-9]+/users.*"));
        assert_eq!(matched("/a(b|c)$"), expression("(?i)/a(b|c)$.*"));
        assert_eq!(matched("/../shop"), expression("(?i)/../shop.*"));
        assert!(matched("/a|/b").is_err());
        assert!(matched("/(?!admin)").is_err());
        assert_eq!(around("/shop/(?!admin)"), "/shop");
        assert_eq!(around("/sh(?!admin)"), "/");
        assert_eq!(around("/shop/?(?!admin)"), "/");
        assert_eq!(around("/shop/cart|/admin"), "/");
    }

    #[test]
    fn targets_replace_the_prefix_or_the_whole_path() {
        let prefix = |path: &str| Ok(Some(PathModifier::ReplacePrefixMatch(path.into())));
        let whole = |path: &str| Ok(Some(PathModifier::ReplaceFullPath(path.into())));
        assert_eq!(rewritten("/api(/|$)(.*)", "/$2"), prefix("/"));
        assert_eq!(rewritten("/api/(.*)", "/v2/$1"), prefix("/v2/"));
        assert_eq!(rewritten("/(.*)", "/$1"), Ok(None));
        assert_eq!(rewritten("/api", "/"), whole("/"));
        for (path, target) in
            [("/api(/|$)(.*)", "/$1"), ("/(a|b)/(.*)", "/$2"), ("/api", "/$1"), ("/a", "https://b/")]
        {
            assert!(rewritten(path, target).is_err(), "{path} {target}");
        }
    }
}
