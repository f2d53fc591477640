//! The output that `from-ingress` and `from-envoy-gateway` share: whether each setting is supported, and commented manifests.

use std::fmt::{self, Display};

use postern_convert::Verdict;
use postern_output::failure::{Failure, Message};
use postern_output::{BAD, GOOD, TITLE, WARN, paint};
use serde::Serialize;
use serde_json::Value;

use clap::builder::styling::Style;

/// The number of settings that are kept, not needed, changed and not supported.
#[derive(Default, Serialize)]
pub struct Counts {
    kept: usize,
    unneeded: usize,
    changed: usize,
    unsupported: usize,
}

impl<'a> FromIterator<&'a Verdict> for Counts {
    fn from_iter<T: IntoIterator<Item = &'a Verdict>>(verdicts: T) -> Self {
        let mut counts = Self::default();
        for verdict in verdicts {
            *match verdict {
                Verdict::Kept => &mut counts.kept,
                Verdict::Unneeded(_) => &mut counts.unneeded,
                Verdict::Changed(_) => &mut counts.changed,
                Verdict::Unsupported(_) => &mut counts.unsupported,
            } += 1;
        }
        counts
    }
}

impl Display for Counts {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { kept, unneeded, changed, unsupported } = self;
        write!(out, "{kept} kept, {unneeded} not needed, {changed} changed, {unsupported} not supported")
    }
}

/// Returns the JSON name and the message for whether a setting is supported.
pub fn fields(verdict: &Verdict) -> (&'static str, &str) {
    match verdict {
        Verdict::Kept => ("kept", ""),
        Verdict::Unneeded(why) => ("unneeded", why),
        Verdict::Changed(what) => ("changed", what),
        Verdict::Unsupported(fix) => ("unsupported", fix),
    }
}

/// Returns a line of the report for a terminal, such as `shop/web: basicAuth: kept`.
pub fn line(object: &dyn Display, subject: &str, verdict: &Verdict) -> String {
    let (style, name, rest) = words(verdict);
    let object = paint(TITLE, one_line(&object.to_string()));
    format!("{object}: {}: {}{}", one_line(subject), paint(style, name), one_line(&rest))
}

/// Returns a line of the report without colors.
pub fn plain_line(object: &dyn Display, subject: &str, verdict: &Verdict) -> String {
    let (_, name, rest) = words(verdict);
    format!("{object}: {subject}: {name}{rest}")
}

/// Returns the color, the words and the explanation with which a report says whether a setting is supported.
fn words(verdict: &Verdict) -> (Style, &'static str, String) {
    match verdict {
        Verdict::Kept => (GOOD, "kept", String::new()),
        Verdict::Unneeded(why) => (GOOD, "not needed", format!(": {why}")),
        Verdict::Changed(what) => (WARN, "changed", format!(": {what}")),
        Verdict::Unsupported(fix) => (BAD, "not supported", format!(": {fix}")),
    }
}

/// Returns an object as a YAML document that begins with comments.
pub fn document<'a>(
    comments: impl IntoIterator<Item = &'a String>,
    value: &Value,
) -> Result<String, Failure> {
    let comments: String = comments.into_iter().map(|text| comment(text)).collect();
    let yaml = serde_saphyr::to_string(value).map_err(|error| Failure::Failed(Message::new(error)))?;
    Ok(format!("---\n{comments}{yaml}"))
}

/// Returns a line of YAML with a comment.
pub fn comment(text: &str) -> String {
    format!("# {}\n", one_line(text))
}

/// Replaces line breaks and other control characters of the input, with which text could leave its line or its comment.
fn one_line(text: &str) -> String {
    text.replace(|it: char| it.is_control() || ['\u{2028}', '\u{2029}'].contains(&it), " ")
}
