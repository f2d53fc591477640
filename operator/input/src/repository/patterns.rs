//! The wildcard patterns with which Flux and Argo CD select files.

use std::path::Path;

use regex_automata::meta::Regex;

/// A pattern for relative paths.
pub struct Pattern(Regex);

impl Pattern {
    /// Reads a pattern whose `*` stays within one name. Returns `None` if it is invalid.
    pub fn of_names(text: &str) -> Option<Self> {
        Self::new(text, "[^/]*")
    }

    /// Reads a pattern whose `*` also matches slashes.
    pub fn of_paths(text: &str) -> Option<Self> {
        Self::new(text, ".*")
    }

    fn new(mut text: &str, star: &str) -> Option<Self> {
        let (mut expression, mut braces) = (String::new(), 0);
        while let Some(first) = text.chars().next() {
            let (part, length) = match first {
                '*' if text.starts_with("**/") && star != ".*" => ("(.*/)?".into(), 3),
                '*' if text.starts_with("**") => (".*".into(), 2),
                '*' => (star.into(), 1),
                '?' => ("[^/]".into(), 1),
                '[' => text.find(']').map(|end| (text[..=end].replace("[!", "[^"), end + 1))?,
                '{' => ("(".into(), 1),
                '}' => (")".into(), 1),
                ',' if braces > 0 => ("|".into(), 1),
                '\\' => return None,
                _ => (format!("\\x{{{:x}}}", u32::from(first)), first.len_utf8()),
            };
            braces += i32::from(first == '{') - i32::from(first == '}');
            expression += &part;
            text = &text[length..];
        }
        Regex::new(&format!("^({expression})$")).ok().map(Self)
    }

    /// Returns whether the pattern matches the whole path.
    pub fn matches(&self, path: &Path) -> bool {
        self.0.is_match(path.as_os_str().as_encoded_bytes())
    }
}

/// Returns the first of the paths that a list in the form of `.gitignore` may leave out. The last line that matches decides.
pub fn first_ignored<'p>(list: &str, mut paths: impl Iterator<Item = &'p Path>) -> Option<&'p Path> {
    let mut rules = Vec::new();
    for line in list.lines().map(str::trim_end).filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let text = line.trim_start_matches('!').trim_end_matches('/');
        let anywhere = if text.contains('/') { "" } else { "**/" };
        rules.push((
            !line.starts_with('!'),
            Pattern::of_names(&[anywhere, text.trim_start_matches('/')].concat()),
        ));
    }
    paths.find(|path| {
        let last = rules.iter().rfind(|(ignores, pattern)| match pattern {
            Some(pattern) => path.ancestors().any(|part| pattern.matches(part)),
            None => *ignores,
        });
        last.is_some_and(|(ignores, _)| *ignores)
    })
}
