//! Substitutes `${NAME}` as the `postBuild` of a Flux Kustomization does, and the placeholders of Argo CD's secret plugins.
//!
//! Values are put into the tree and not into the text, so lines keep their numbers, and a value cannot add a field or an object.
//! Unlike in Flux, a variable without a value or default stays as it is, so that the error about it can name it.

use std::collections::BTreeMap;

use super::tree::{Content, Node, Position};
use super::yaml;

/// The values of variables, by name.
pub type Variables = BTreeMap<String, String>;

/// The label or annotation with which an object opts out of substitution.
const SWITCH: &str = "kustomize.toolkit.fluxcd.io/substitute";
/// The most bytes that variables add to one object. Further variables stay as they are.
const MAX_ADDED: usize = 1 << 20;
/// The longest expression between `${` and `}`, which also bounds the nesting of defaults.
const MAX_EXPRESSION: usize = 512;

/// Returns whether a text can be the name of a variable.
pub fn is_variable_name(text: &str) -> bool {
    !text.is_empty() && name_at(text) == text || placeholder_at(text) == Some(text)
}

/// Returns whether a value still has a variable or a placeholder.
///
/// A random key can contain `${a}` by chance, so inside other text, a name needs three characters and no lowercase letter.
pub fn has_unset_variable(value: &str) -> bool {
    let value = value.trim();
    let is_variable = |(at, _): (usize, &str)| {
        let rest = &value[at + 2..];
        let name = name_at(rest);
        let Some(end) = closing(rest).filter(|_| !name.is_empty()) else { return false };
        let is_whole = at == 0 && end + 1 == rest.len();
        ["}", ":=", ":-"].iter().any(|sign| rest[name.len()..].starts_with(sign))
            && (is_whole || name.len() >= 3 && !name.contains(char::is_lowercase))
    };
    value.match_indices("${").any(is_variable) || placeholder_at(value) == Some(value) && value.contains('#')
}

/// Returns the placeholder that a text begins with, such as `<path:shop/data/dns#domain>`. All of it is the variable's name.
fn placeholder_at(text: &str) -> Option<&str> {
    let inner = text.strip_prefix('<')?;
    let end = inner.find(|c: char| !c.is_ascii_alphanumeric() && !":/#._-".contains(c))?;
    (inner[end..].starts_with('>') && inner[..end].contains(':')).then(|| &text[..end + 2])
}

/// Returns the variable name that a text begins with, or an empty string. A name cannot begin with a digit, because `${1}` refers
/// to a capture group in a rewrite.
fn name_at(text: &str) -> &str {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
    if text.starts_with(|c: char| c.is_ascii_digit()) { "" } else { &text[..end] }
}

/// Substitutes the variables in all keys and values of an object.
pub(super) fn substitute(object: &mut Node, values: &Variables) {
    let switch = |field| object.field("metadata")?.field(field)?.text(SWITCH);
    if ![switch("labels"), switch("annotations")].contains(&Some("disabled")) {
        Expansion { values, room: MAX_ADDED }.node(object);
    }
}

/// Returns the first variable of each value that has one, by the line and column of the value.
pub(super) fn remaining(node: &Node, found: &mut BTreeMap<(usize, usize), String>) {
    match &node.content {
        Content::Text(text) => {
            let variable = text.split("${").skip(1).map(name_at).find(|name| !name.is_empty());
            let placeholder = || text.match_indices('<').find_map(|(at, _)| placeholder_at(&text[at..]));
            if let Some(name) = variable.or_else(placeholder) {
                found.insert((node.at.line, node.at.column), name.into());
            }
        }
        Content::List(items) => items.iter().for_each(|item| remaining(item, found)),
        Content::Map(entries) => entries.iter().for_each(|entry| remaining(&entry.value, found)),
        _ => {}
    }
}

/// The substitution of variables in one object.
pub struct Expansion<'a> {
    /// The values to substitute.
    pub values: &'a Variables,
    /// The bytes that substituted variables may still add to the object.
    pub room: usize,
}

impl Expansion<'_> {
    fn node(&mut self, node: &mut Node) {
        if let Content::Text(text) = &mut node.content
            && text.contains('<')
        {
            *text = self.placeholders(text);
        }
        match &mut node.content {
            Content::Text(text) if text.contains("${") => {
                let expanded = self.text(text);
                let typed = if text.starts_with("${") { typed(&expanded, node.at) } else { None };
                node.content = typed.unwrap_or(Content::Text(expanded));
            }
            Content::List(items) => items.iter_mut().for_each(|item| self.node(item)),
            Content::Map(entries) => {
                for entry in entries {
                    if entry.key.contains("${") {
                        entry.key = self.text(&entry.key);
                    }
                    self.node(&mut entry.value);
                }
            }
            _ => {}
        }
    }

    fn placeholders(&mut self, text: &str) -> String {
        let (mut replaced, mut rest) = (String::new(), text);
        while let Some(at) = rest.find('<') {
            let found = placeholder_at(&rest[at..]).and_then(|name| self.values.get_key_value(name));
            let found = found.filter(|(_, value)| value.len() <= self.room);
            let (name, value) = found.map_or(("<", "<"), |(name, value)| (name.as_str(), value.as_str()));
            self.room -= found.map_or(0, |(_, value)| value.len());
            replaced.extend([&rest[..at], value]);
            rest = &rest[at + name.len()..];
        }
        replaced + rest
    }

    /// Returns a text with its variables substituted.
    pub fn text(&mut self, text: &str) -> String {
        let (mut expanded, mut rest) = (String::new(), text);
        while let Some((before, after)) = rest.split_once("${") {
            expanded += before;
            rest = after;
            // `$${NAME}` is the text `${NAME}`.
            if before.ends_with('$') {
                expanded.push('{');
                continue;
            }
            match closing(after).and_then(|end| Some((self.expression(&after[..end])?, end))) {
                Some((value, end)) => {
                    expanded += &value;
                    rest = &after[end + 1..];
                }
                None => expanded += "${",
            }
        }
        expanded + rest
    }

    /// Evaluates the expression inside `${...}`. Returns `None` if the variable has no value, or the operation is not known.
    fn expression(&mut self, expression: &str) -> Option<String> {
        let name = name_at(expression);
        let operation = expression.strip_prefix(name).filter(|_| !name.is_empty())?;
        let default = [":=", ":-", "=", "-"].iter().find_map(|sign| operation.strip_prefix(sign));
        let value = match (self.values.get(name), default) {
            (Some(value), Some(_)) if !value.is_empty() => value.clone(),
            (_, Some(default)) => self.text(default),
            (value, None) => operate(value.filter(|it| it.len() <= self.room)?, operation)?,
        };
        self.room = self.room.checked_sub(value.len())?;
        Some(value)
    }
}

/// Returns where the brace is that closes an expression.
fn closing(text: &str) -> Option<usize> {
    let mut depth = 1;
    text.bytes().take(MAX_EXPRESSION).position(|byte| {
        depth += i32::from(byte == b'{') - i32::from(byte == b'}');
        depth == 0
    })
}

/// Applies one of the string operations of the shell. Patterns with wildcards are not supported.
fn operate(value: &str, operation: &str) -> Option<String> {
    if operation.contains(['*', '?', '[', '$']) {
        return None;
    }
    let (sign, argument) = operation.split_at_checked(1).unwrap_or_default();
    Some(match (sign, argument) {
        _ if operation.is_empty() => value.into(),
        ("^", "^") => value.to_uppercase(),
        (",", ",") => value.to_lowercase(),
        ("#", prefix) => value.strip_prefix(prefix.trim_start_matches('#')).unwrap_or(value).into(),
        ("%", suffix) => value.strip_suffix(suffix.trim_start_matches('%')).unwrap_or(value).into(),
        ("/", rest) if !rest.starts_with(['#', '%']) => {
            let (rest, count) = rest.strip_prefix('/').map_or((rest, 1), |rest| (rest, usize::MAX));
            let (old, new) = rest.split_once('/').unwrap_or((rest, ""));
            value.replacen(Some(old).filter(|old| !old.is_empty())?, new, count)
        }
        (":", range) => {
            let (start, length) = match range.split_once(':') {
                Some((start, length)) => (start, length.parse().ok()?),
                None => (range, usize::MAX),
            };
            value.chars().skip(start.parse().ok()?).take(length).collect()
        }
        _ => return None,
    })
}

/// Parses a substituted value as YAML, as Flux does: `port: ${PORT}` is a number, and `${HOSTS}` can be `[a, b]`.
fn typed(text: &str, at: Position) -> Option<Content> {
    // Parse only simple values as YAML. With an anchor (`&`), aliases could multiply the size of the value.
    if text.contains(['\n', '&']) || text.starts_with(['-', '?']) && text.contains(' ') {
        return None;
    }
    let node = yaml::documents(text).next()?.ok()?;
    let is_block = matches!(node.content, Content::Map(_)) && !text.starts_with('{');
    (!is_block).then(|| Node::from_value(node.to_value(), at).content)
}
