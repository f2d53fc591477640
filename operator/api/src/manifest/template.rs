//! Recognizes errors that come from a template which was not rendered, and says so.
//!
//! Valid manifests may contain what looks like a template, in annotations for example. So a template is only blamed for an
//! existing error, and only if its marker is at the error's position or where YAML allows no text.

use super::report::ManifestError;
use super::yaml;

/// The opening marker of each template language, and the tool that renders it. `$` must come after the longer markers.
const MARKERS: [(&str, &str); 8] = [
    ("{{", "`helm template`"),
    ("{%", "Jinja"),
    ("<%", "ERB"),
    ("%{", "Terraform"),
    ("#@", "`ytt`"),
    ("${", "`envsubst`"),
    ("$(", "`kustomize build`"),
    ("$", "`envsubst`"),
];
/// How many characters of a line are searched, so that many errors in one long line stay cheap.
const MAX_SEARCHED: usize = 1024;
/// How many lines are searched, so that a text of line breaks does not exhaust memory.
const MAX_LINES: usize = 1_000_000;

type Marker = (&'static str, &'static str);

/// Adds a hint about rendering to each error that an unrendered template has caused.
pub(super) fn explain(text: &str, errors: &mut [ManifestError]) {
    if errors.is_empty() {
        return;
    }
    let lines: Vec<&str> =
        text.lines().take(MAX_LINES).map(|line| &line[..line.floor_char_boundary(MAX_SEARCHED)]).collect();
    let directives = directives(&lines);
    for error in errors.iter_mut().filter(|error| error.variable().is_none() && error.line <= MAX_LINES) {
        let index = error.line.saturating_sub(1).min(lines.len().saturating_sub(1));
        let Some(line) = lines.get(index) else { return };
        let is_syntax = error.object.is_none()
            && (error.message.starts_with(yaml::INVALID) || error.message == yaml::NO_KEY);
        let render = |tool: &str| format!("render templates first, for example with {tool}");
        if !is_syntax {
            // A required field that ytt would fill in is null. The error then points at the enclosing mapping, so look for ytt's
            // `#@` in the next line too.
            let of_ytt =
                || lines[index..].iter().take(2).find_map(|line| find(line).filter(|it| it.0 == "#@"));
            if let Some((marker, tool)) = find(value_at(line, error.column)).or_else(of_ytt) {
                error.hint = Some(format!("`{marker}` is part of a template: {}", render(tool)));
            }
        } else if let Some((marker, tool)) = find(&outside_quotes(line)) {
            error.message = format!("`{marker}` is not valid YAML: {}", render(tool));
        } else if let Some((number, (marker, tool))) = directives[index] {
            error.hint = Some(format!("`{marker}` in line {number} is part of a template: {}", render(tool)));
        }
    }
}

/// Returns the first template marker in a text, such as `{{`, outside of its comment.
fn find(text: &str) -> Option<Marker> {
    let is_comment = |at: usize| {
        text[..at].chars().next_back().is_none_or(char::is_whitespace) && !text[at..].starts_with("#@")
    };
    let end = text.match_indices('#').map(|(at, _)| at).find(|at| is_comment(*at)).unwrap_or(text.len());
    text[..end].char_indices().find_map(|(at, _)| marker_at(&text[at..]))
}

/// Returns the template marker, such as `{{`, that a text begins with.
fn marker_at(text: &str) -> Option<Marker> {
    MARKERS.into_iter().find(|(marker, _)| match (*marker, text.strip_prefix(marker)) {
        (_, None) => false,
        // Regular expressions and rewrites have dollars, too: `^/a$`, `/${1}`.
        ("$" | "$(", Some(name)) => name.starts_with(|first: char| first.is_ascii_uppercase()),
        ("${", Some(name)) => name.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_'),
        (_, Some(_)) => true,
    })
}

/// Returns the text from a column of a line up to the next item of a list or mapping.
fn value_at(line: &str, column: usize) -> &str {
    let start = line.char_indices().nth(column.saturating_sub(1)).map_or(line.len(), |(at, _)| at);
    line[start..].split(',').next().unwrap_or_default()
}

/// Returns a line without its quoted strings. If a quote stays open, it may be part of a template, and all is returned.
fn outside_quotes(line: &str) -> String {
    let mut open = None;
    let is_outside = |c: &char| {
        match open {
            None if matches!(c, '"' | '\'') => open = Some(*c),
            Some(quote) if quote == *c => open = None,
            _ => {}
        }
        open.is_none()
    };
    let outside: String = line.chars().filter(is_outside).collect();
    // Quotes within quotes, as in `"{{ include "name" . }}"`, break the string.
    let is_nested =
        line.split("{{").skip(1).any(|rest| rest.split("}}").next().is_some_and(|it| it.contains('"')));
    if open.is_some() || is_nested { line.to_owned() } else { outside }
}

/// Returns for each line the number and marker of the latest line in its document that begins with a template marker, outside of
/// block scalars. The parser reports such a line only at a later line.
fn directives(lines: &[&str]) -> Vec<Option<(usize, Marker)>> {
    let (mut last, mut block_indent) = (None, None);
    let of_line = |(index, line): (usize, &&str)| {
        let content = line.trim();
        let indent = line.len() - line.trim_start().len();
        if content.is_empty() || block_indent.is_some_and(|block| indent > block) {
            return last;
        }
        let header = content.trim_end_matches(['-', '+']);
        block_indent = (header.ends_with(" |") || header.ends_with(" >")).then_some(indent);
        // The parser reports an error at the end of a document at the next `---`, so that line still gets the marker.
        let before = last;
        last = marker_at(content).filter(|it| it.0 != "#@").map(|marker| (index + 1, marker)).or(last);
        if line.starts_with("---") {
            last = None;
        }
        last.or(before)
    };
    lines.iter().enumerate().map(of_line).collect()
}
