//! Escapes control characters in user text, which could otherwise forge or hide what a terminal shows.

/// The escape codes of Postern's own text styles, which are not escaped.
const STYLES: [&str; 6] = ["\x1b[0m", "\x1b[1m", "\x1b[2m", "\x1b[31m", "\x1b[32m", "\x1b[33m"];

/// Escapes control characters in a text of several lines.
pub fn escape_text(text: &str) -> String {
    escape(text, |c| c != '\n')
}

/// Escapes control characters in a text that must stay on its line.
pub fn escape_line(text: &str) -> String {
    escape(text, |_| true)
}

fn escape(text: &str, is_escaped: impl Fn(char) -> bool) -> String {
    let mut escaped = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(|c: char| c.is_control() && is_escaped(c)) {
        escaped.push_str(&rest[..at]);
        rest = &rest[at..];
        if let Some(style) = STYLES.iter().find(|style| rest.starts_with(**style)) {
            escaped.push_str(style);
            rest = &rest[style.len()..];
        } else {
            let mut chars = rest.chars();
            escaped.extend(chars.next().into_iter().flat_map(char::escape_default));
            rest = chars.as_str();
        }
    }
    escaped + rest
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{BAD, DIM, GOOD, TITLE, WARN, paint};

    #[test]
    fn control_characters_are_escaped_and_styles_are_not() {
        for style in [BAD, DIM, GOOD, TITLE, WARN] {
            let painted = paint(style, "a");
            assert_eq!(escape_line(&painted), painted);
        }
        assert_eq!(escape_line("a\x1b[2Jb\r\n\u{9b}c\x7f é"), r"a\u{1b}[2Jb\r\n\u{9b}c\u{7f} é");
        assert_eq!(escape_text("a\nb\t"), "a\nb\\t");
    }
}
