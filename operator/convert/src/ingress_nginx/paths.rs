//! Reads the paths that ingress-nginx treats as regular expressions.

use postern_api::ingress::is_normal;
use postern_compare::RegexCombiner;
use postern_config::routing::check_regex;
use postern_config::{PathMatch, PathModifier};

/// The endings of expressions that match everything below a prefix, each with the group that captures that remainder.
const TAILS: [(&str, &str); 3] = [("(/|$)(.*)", "$2"), ("/?(.*)", "$1"), ("/(.*)", "$1")];

/// Returns the simplest match that approximates a path's expression, ideally a prefix. The error tells the user what to do.
pub fn matched(path: &str) -> Result<PathMatch, String> {
    prefix(path).map_or_else(|| expression(path), |(prefix, _)| Ok(PathMatch::PathPrefix(prefix.into())))
}

/// Returns an expression that matches a path as ingress-nginx does: case-insensitively, and with any suffix. The error tells the
/// user what to do.
pub(super) fn expression(path: &str) -> Result<PathMatch, String> {
    let rewritten = excluding(&with_literal_braces(path), "(?i)")
        .map_err(|why| format!("change the regular expression: {why}"))?;
    let path = rewritten.as_str();
    let start = if has_alternatives(path) { format!(".*(?:^{path})") } else { path.into() };
    let expression = format!("(?i){start}{}", if start.ends_with("(.*)") { "" } else { ".*" });
    check(&expression).map_err(|why| format!("change the regular expression: {why}"))?;
    Ok(PathMatch::RegularExpression(expression))
}

/// Converts a pattern that nginx searches for anywhere into an expression that matches whole texts. Fails with the reason.
pub(super) fn searched(pattern: &str) -> Result<String, String> {
    let (flags, pattern) = pattern.strip_prefix("(?i)").map_or(("", pattern), |rest| ("(?i)", rest));
    if ["&&", "~~", r"\<", r"\>"].iter().any(|sign| pattern.contains(sign)) {
        return Err(r"`&&`, `~~`, `\<` and `\>` have another meaning in Postern's expressions".into());
    }
    let pattern = excluding(pattern, flags)?;
    check_regex(&pattern)?;
    Ok(format!("{flags}.*(?:{pattern}).*"))
}

/// Lets each `$` of an expression for paths also match before a line feed at the end, as it does in nginx.
pub(super) fn with_line_feed(expression: &str) -> String {
    let (mut result, mut copied) = (String::new(), 0);
    for (index, _) in operators(expression).filter(|(_, sign)| *sign == '$') {
        result.extend([&expression[copied..index], "(?:%0A)?"]);
        copied = index;
    }
    result + &expression[copied..]
}

/// Rewrites the braces that nginx reads as text because they are no quantifier, as in `/users/{id}`. Clients may encode them.
fn with_literal_braces(path: &str) -> String {
    let (mut result, mut copied, mut is_in_operator) = (String::new(), 0, false);
    for (index, sign) in operators(path).filter(|(_, sign)| "{}".contains(*sign)) {
        if sign == '{' {
            let counts = path[index + 1..].split_once('}').map_or("", |(counts, _)| counts);
            let repeats =
                !counts.is_empty() && counts.bytes().all(|byte| byte.is_ascii_digit() || byte == b',');
            let is_argument =
                matches!(path.as_bytes()[..index], [.., b'\\', letter] if letter.is_ascii_alphabetic());
            is_in_operator = repeats || is_argument;
        }
        if !is_in_operator {
            result.extend([&path[copied..index], if sign == '{' { r"(?:\{|%7B)" } else { r"(?:\}|%7D)" }]);
            copied = index + 1;
        }
        is_in_operator &= sign == '{';
    }
    result + &path[copied..]
}

/// Splits a pattern at its first negative lookaheads: into the text before them, what they exclude, and the rest.
fn lookahead(pattern: &str) -> Option<(&str, Vec<&str>, &str)> {
    let (start, _) = operators(pattern).find(|(index, _)| pattern[*index..].starts_with("(?!"))?;
    let ((before, mut rest), mut excluded) = (pattern.split_at(start), Vec::new());
    while rest.starts_with("(?!") {
        let end = end_of_group(rest)?;
        excluded.push(&rest[3..end]);
        rest = &rest[end + 1..];
    }
    Some((before, excluded, rest))
}

/// Returns the position of the parenthesis that closes the one at the start of a pattern.
fn end_of_group(pattern: &str) -> Option<usize> {
    let mut depth = 0_usize;
    let closes = |(_, sign): &(usize, char)| {
        depth = if *sign == '(' { depth + 1 } else { depth.saturating_sub(usize::from(*sign == ')')) };
        depth == 0
    };
    operators(pattern).find(closes).map(|(index, _)| index)
}

/// Returns an equivalent pattern without its negative lookahead, which Postern's expressions lack. Fails with the reason.
fn excluding(pattern: &str, flags: &str) -> Result<String, String> {
    let Some((before, excluded, rest)) = lookahead(pattern) else { return Ok(pattern.into()) };
    // In `/((?!api).*)`, the capture group opens before the lookahead. Move its `(` to the part after the lookahead.
    let (before, rest) = match before.strip_suffix('(') {
        Some(before) => (before, format!("({rest}")),
        None => (before, format!("(){rest}")),
    };
    let is_on_every_way = end_of_group(&rest).is_some_and(|end| {
        !has_alternatives(&rest[1..end]) && !rest[end + 1..].starts_with(['?', '*', '+', '{'])
    });
    let excluded = excluded.join("|");
    // Excluded paths may have only unreserved characters. A client could evade others by percent-encoding, which nginx decodes.
    let is_plain = |sign: char| sign.is_ascii_alphanumeric() || r"/-_.~|()[]?*+$\".contains(sign);
    let is_simple = is_on_every_way
        && !has_alternatives(pattern)
        && check_regex(before).is_ok()
        && !before.replace("(?:", "").contains("(?")
        && excluded.replace("(?:", "").chars().all(is_plain)
        && excluded.split('\\').skip(1).all(|escaped| escaped.starts_with(['.', '/', '-', '_', 'd', 'w']))
        && operators(&rest).all(|(_, sign)| sign != '^');
    let (all, excluded) = (format!("{flags}{rest}.*"), format!("{flags}(?:{}).*", with_line_feed(&excluded)));
    let left = is_simple.then(|| RegexCombiner::default().subtract(&all, &excluded)).flatten();
    let why = "a negative lookahead is converted only if it lists plain beginnings, as in `/(?!admin|api)`";
    Ok(format!("{before}{}$", left.ok_or(why)?))
}

/// Removes the negative lookahead from a pattern, but keeps its group numbers. This is for paths that have passed the lookahead.
pub(super) fn without_lookahead(pattern: &str) -> String {
    match lookahead(pattern) {
        Some((before, excluded, rest)) => {
            format!("{before}{}{rest}", "()".repeat(groups(&excluded.concat())))
        }
        None => pattern.into(),
    }
}

/// Fails with the reason if an nginx expression cannot be used for paths, which nginx matches decoded and Postern encoded.
pub(super) fn check(expression: &str) -> Result<(), String> {
    if expression.contains(|char: char| !char.is_ascii_graphic())
        || [r"\s", r"\x"].iter().any(|it| expression.contains(it))
    {
        return Err("it has a space or another character that clients encode".into());
    }
    if ["&&", "~~"].iter().any(|it| expression.contains(it)) {
        return Err("`&&` and `~~` have another meaning in Postern's expressions".into());
    }
    check_regex(expression).map_err(|why| why.to_string())
}

/// Returns a pattern with the same groups that matches a request's path from its start to the end of the expression's match.
pub(super) fn anchored(path: &str) -> String {
    let path = &without_lookahead(&with_literal_braces(path));
    if has_alternatives(path) { format!("^.*?(?:{path})") } else { format!("^{path}") }
}

/// Returns the number of groups that a pattern captures.
pub fn groups(pattern: &str) -> usize {
    let captures = |index: usize| {
        let rest = &pattern[index + 1..];
        !rest.starts_with('?') || rest.starts_with("?P<") || rest.starts_with("?<")
    };
    operators(pattern).filter(|(index, char)| *char == '(' && captures(*index)).count()
}

/// Returns the lower-case prefix that all paths which match an expression have in common.
pub fn start(path: &str) -> String {
    let end = path.find(|char| char == '.' || !is_literal(char)).unwrap_or(path.len());
    // A quantifier makes the character before it optional.
    let end = if path[end..].starts_with(['?', '*', '{']) { end.saturating_sub(1) } else { end };
    if has_alternatives(path) { String::new() } else { path[..end].to_ascii_lowercase() }
}

/// Escapes a text, so that it matches literally as a regular expression.
pub(super) fn quoted(text: &str) -> String {
    let quote = |char: char| if r"\.+*?()|[]{}^$".contains(char) { format!(r"\{char}") } else { char.into() };
    text.chars().map(quote).collect()
}

/// Returns a path prefix that covers all paths of an expression. It replaces an expression that cannot be converted.
pub fn around(path: &str) -> String {
    if has_alternatives(path) {
        return "/".into();
    }
    let segments: Vec<&str> = path.split('/').skip(1).collect();
    // A quantifier after a slash can make the slash optional.
    let is_whole = |pair: &&[&str]| {
        let is_plain = pair[0].chars().all(is_literal) && !["", ".", ".."].contains(&pair[0]);
        is_plain && !pair[1].starts_with(['?', '*', '{'])
    };
    let whole = segments.windows(2).take_while(is_whole).map(|pair| pair[0]);
    format!("/{}", whole.collect::<Vec<_>>().join("/"))
}

/// Returns the standard path modifier for a `rewrite-target`: `Some(None)` if the path stays, `None` if no modifier can do it.
pub fn rewritten(path: &str, target: &str) -> Option<Option<PathModifier>> {
    if !target.starts_with('/') || target.contains('?') {
        return None;
    }
    if !target.contains('$') {
        // The whole path is replaced, including whatever follows the part that matched.
        return Some(Some(PathModifier::ReplaceFullPath(target.into())));
    }
    let below = prefix(path).and_then(|(prefix, group)| Some((prefix, target.strip_suffix(group?)?)));
    let (prefix, replaced) =
        below.filter(|(_, replaced)| replaced.ends_with('/') && !replaced.contains('$'))?;
    // The new prefix keeps its final slash: with `/a(/|$)(.*)` and `/b/$2`, nginx rewrites `/a` to `/b/`.
    Some((replaced != prefix).then(|| PathModifier::ReplacePrefixMatch(replaced.into())))
}

/// Returns the prefix that an expression stands for, and the group that captures the rest of the path.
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

/// Returns whether a character stands for itself. A dot counts as literal, since users mean that in a path such as `/robots.txt`.
fn is_literal(char: char) -> bool {
    char.is_ascii_alphanumeric() || "/-_.~!&',;=:@".contains(char)
}

/// Returns whether an expression has a `|` outside of all groups.
fn has_alternatives(path: &str) -> bool {
    let mut depth = 0_usize;
    operators(path).any(|(_, char)| {
        depth = if char == '(' { depth + 1 } else { depth.saturating_sub(usize::from(char == ')')) };
        char == '|' && depth == 0
    })
}

/// Returns the characters of an expression that are neither escaped nor in a class, with their positions.
fn operators(pattern: &str) -> impl Iterator<Item = (usize, char)> + '_ {
    let (mut is_escaped, mut is_in_class) = (false, false);
    pattern.char_indices().filter(move |(_, char)| {
        let is_plain = !std::mem::take(&mut is_escaped);
        match char {
            '\\' if is_plain => is_escaped = true,
            '[' | ']' if is_plain => is_in_class = *char == '[',
            _ => return is_plain && !is_in_class,
        }
        false
    })
}
