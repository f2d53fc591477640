//! Generates mistakes: those that people and tools make in a text, and the changes that a newer CRD allows in an object.

use postern_translate::api::OWN_GROUP;
use postern_translate::kinds::Kind;
use serde_json::{Value, json};

/// A file that even root cannot read as text.
pub(super) const UNREADABLE: &str = "\0";

/// A linear congruential generator, whose numbers for a seed never change.
pub(super) struct Random(pub u64);

impl Random {
    pub(super) fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % end.max(1)
    }

    /// Drops, doubles or replaces one character of an ASCII word.
    fn misspell(&mut self, word: &str) -> String {
        let at = self.below(word.len());
        let doubled = word[at..=at].repeat(2);
        format!("{}{}{}", &word[..at], ["", &doubled, "q", "("][self.below(4)], &word[at + 1..])
    }
}

/// A text with one mistake.
pub(super) struct Edit {
    /// The line of the mistake, counted from 1; 0 is the whole file.
    pub line: usize,
    pub what: String,
    pub text: String,
    pub is_cut: bool,
    /// Whether the mistake is in a Secret, whose content `diff` does not compare.
    pub is_of_secret: bool,
}

/// Returns all mistakes in a text that has one key or item on each line.
pub(super) fn of_text(text: &str, random: &mut Random) -> Vec<Edit> {
    let of_file =
        [("emptied", String::new()), ("unreadable", UNREADABLE.into()), ("doubled", text.repeat(2))];
    let mut all = Vec::from(of_file.map(|(what, text)| Edit {
        line: 0,
        what: what.into(),
        text,
        is_cut: false,
        is_of_secret: false,
    }));
    let (lines, mut is_of_secret) = (Vec::from_iter(text.split_inclusive('\n')), false);
    for (index, line) in lines.iter().enumerate() {
        is_of_secret = line.strip_prefix("kind: ").map_or(is_of_secret, |kind| kind == "Secret\n");
        for (what, replaced, new) in of_line(&lines[index..], random) {
            let text = [lines[..index].concat(), new.clone(), lines[index + replaced..].concat()].concat();
            let (is_cut, new) = (what == "cut off", new.lines().next().unwrap_or_default());
            let what = format!("{what}, `{:.50}` to `{new:.50}`", line.trim_end());
            all.push(Edit { line: index + 1, what, text, is_cut, is_of_secret });
        }
    }
    all
}

/// Returns the mistakes in the first line, each with how many lines it replaces and with what.
fn of_line(lines: &[&str], random: &mut Random) -> Vec<(&'static str, usize, String)> {
    let line = lines[0];
    let depth = |line: &str| line.len() - line.trim_start().len();
    let (lead, content) = line.trim_end().split_at(line.len() - line.trim_start_matches([' ', '-']).len());
    let block = 1 + lines[1..].iter().take_while(|below| depth(below) > lead.len()).count();
    let shifted = |count: usize, shift: fn(&str) -> String| {
        String::from_iter(lines[..count].iter().copied().map(shift))
    };
    let rest = lines.iter().take_while(|below| **below != "---\n").count();
    let mut all = vec![
        ("deleted", 1, String::new()),
        ("doubled", 0, lines[..block].concat()),
        ("split", 0, "---\n".into()),
        ("split by dots", 0, "...\n".into()),
        (
            "split instead of at the end",
            lines.len().min(rest + 1),
            format!("---\n{}", lines[..rest].concat()),
        ),
        ("cut off", lines.len(), line[..random.below(line.len())].into()),
    ];
    for count in if block > 1 { vec![1, block] } else { vec![1] } {
        all.push(("indented", count, shifted(count, |line| format!("  {line}"))));
        all.push(("outdented", count, shifted(count, |line| line.strip_prefix("  ").unwrap_or(line).into())));
    }
    all.push(("without its dash", 1, format!("{}{content}\n", lead.replace('-', " "))));
    let (key, value) =
        content.split_once(": ").or(content.strip_suffix(':').zip(Some(""))).unwrap_or(("", content));
    let with =
        |key: &str, value: &str| format!("{lead}{key}{}{value}\n", if key.is_empty() { "" } else { ": " });
    if !key.is_empty() {
        all.extend(
            [random.misspell(key), other_case(key)].map(|key| ("misspelled key", 1, with(&key, value))),
        );
    }
    if !value.is_empty() {
        all.extend(
            [random.misspell(value), other_case(value)]
                .map(|value| ("misspelled value", 1, with(key, &value))),
        );
    }
    all.push(("emptied", block, with(key, "")));
    all.push(("wrong type", block, with(key, ["7", "true", "[]", "{}", "[x]", "\"\""][random.below(6)])));
    all.retain(|(_, count, new)| lines[..*count].concat() != *new);
    all
}

fn other_case(word: &str) -> String {
    if word == word.to_lowercase() { word.to_uppercase() } else { word.to_lowercase() }
}

/// Returns an object with a new field in each mapping, a new value of each enumeration, and for our own kinds a new type or no
/// value in each field.
pub(super) fn of_newer_crd(kind: Kind, object: &Value) -> Vec<(String, Value)> {
    let (mut all, mut open) = (Vec::new(), vec!["/spec".to_owned()]);
    while let Some(pointer) = open.pop() {
        let mut values = if kind.group() == OWN_GROUP { vec![json!([[7]]), Value::Null] } else { Vec::new() };
        match object.pointer(&pointer).expect("it was found there") {
            Value::Object(fields) => {
                open.extend(fields.keys().map(|name| format!("{pointer}/{}", name.replace('/', "~1"))));
                values.push(Value::Object(
                    fields.clone().into_iter().chain([("newer".into(), json!("x"))]).collect(),
                ));
            }
            Value::Array(items) => open.extend((0..items.len()).map(|index| format!("{pointer}/{index}"))),
            // Another kind in a reference names another object, and another protocol another listener.
            Value::String(_)
                if pointer.ends_with("/kind")
                    || pointer.contains("/listeners/") && pointer.matches('/').count() == 4 => {}
            Value::String(text) if text.starts_with(char::is_uppercase) => values.push(json!("Newer")),
            _ => {}
        }
        for value in values {
            let (what, mut changed) = (format!("{pointer} = {:.40}", value.to_string()), object.clone());
            *changed.pointer_mut(&pointer).expect("it was found there") = value;
            all.push((what, changed));
        }
    }
    all
}
