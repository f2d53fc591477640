//! Puts the names of variables back in place of their values, which can be secret, for output that others read.

use std::cmp::Reverse;

use postern_translate::manifest::Variables;

/// The shortest value that is masked. Shorter ones, such as `80`, keep no secret, and occur in any output by chance.
const SHORTEST: usize = 4;
/// From this length on, a variable's value is masked even inside a word.
const DISTINCT: usize = 8;

/// The spellings in which the values of variables can be printed, longest first, each with the name that replaces it.
pub struct Mask(Vec<(String, String)>);

impl Mask {
    /// Collects the spellings of the variables' values, such as their JSON and shell escapes.
    pub fn new(variables: &Variables) -> Self {
        let mut spellings = Vec::new();
        for (name, value) in variables.iter().map(|(name, value)| (name, value.trim())) {
            // A value is replaced with `${NAME}`, unless the name is already a placeholder in the form `<NAME>`.
            let name = if name.starts_with('<') { name.clone() } else { format!("${{{name}}}") };
            let unquoted = |quoted: String| quoted[1..quoted.len() - 1].to_owned();
            let forms = [
                value.to_owned(),
                unquoted(serde_json::Value::from(value).to_string()),
                unquoted(format!("{value:?}")),
                value.escape_debug().to_string(),
                value.replace('\'', r"'\''"),
            ];
            spellings.extend(
                forms.into_iter().filter(|_| value.len() >= SHORTEST).map(|form| (form, name.clone())),
            );
        }
        spellings.sort_by_key(|(form, _)| Reverse(form.len()));
        spellings.dedup();
        Self(spellings)
    }

    /// Replaces the values in a text. Case is ignored, since hostnames and the names of headers lose theirs.
    pub fn apply(&self, text: &str) -> String {
        let (mut masked, mut at) = (String::new(), 0);
        while let Some(next) = text[at..].chars().next() {
            let found = self.0.iter().find(|(form, _)| {
                let end = at + form.len();
                let is_word = || {
                    !text[..at].ends_with(char::is_alphanumeric)
                        && !text[end..].starts_with(char::is_alphanumeric)
                };
                text.get(at..end).is_some_and(|part| part.eq_ignore_ascii_case(form))
                    && (form.len() >= DISTINCT || is_word())
            });
            match found {
                Some((_, name)) => masked += name,
                None => masked.push(next),
            }
            at += found.map_or(next.len_utf8(), |(form, _)| form.len());
        }
        masked
    }
}
