//! Prints a conversion: the objects with comments on their holes, the verdicts, and a summary.

use std::collections::{BTreeMap, BTreeSet};

use postern_translate::ingress::Verdict;
use serde::Serialize;
use serde_json::{Value, json};

use super::context::{Finding, Written};
use crate::output::failure::{Failure, Message};
use crate::output::{BAD, GOOD, TITLE, WARN, paint};

/// The numbers of objects in the input, and of verdicts.
#[derive(Default, Serialize)]
pub struct Summary {
    objects: usize,
    /// The objects with which all requests are handled as before.
    whole: usize,
    kept: usize,
    unneeded: usize,
    changed: usize,
    unsupported: usize,
}

impl Summary {
    /// Counts the verdicts.
    pub fn new(findings: &[Finding]) -> Self {
        let mut summary = Self::default();
        let mut is_whole = BTreeMap::new();
        for Finding { object, verdict, .. } in findings {
            *is_whole.entry(object).or_insert(true) &= verdict.is_same();
            *match verdict {
                Verdict::Kept => &mut summary.kept,
                Verdict::Unneeded(_) => &mut summary.unneeded,
                Verdict::Changed(_) => &mut summary.changed,
                Verdict::Unsupported(_) => &mut summary.unsupported,
            } += 1;
        }
        Self { objects: is_whole.len(), whole: is_whole.values().filter(|it| **it).count(), ..summary }
    }

    /// Returns the last line of the report.
    pub fn line(&self) -> String {
        let Self { objects, whole, kept, unneeded, changed, unsupported } = self;
        format!(
            "objects converted whole: {whole} of {objects}; {kept} kept, {unneeded} not needed, {changed} changed, {unsupported} not supported"
        )
    }
}

/// Returns the name of a verdict for programs, its name for people, and its text.
fn parts(verdict: &Verdict) -> (&'static str, &'static str, &str) {
    match verdict {
        Verdict::Kept => ("kept", "kept", ""),
        Verdict::Unneeded(why) => ("unneeded", "not needed", why),
        Verdict::Changed(what) => ("changed", "changed", what),
        Verdict::Unsupported(fix) => ("unsupported", "not supported", fix),
    }
}

/// Replaces line breaks and other control characters of the input, with which text could leave its comment.
fn one_line(text: &str) -> String {
    text.replace(|it: char| it.is_control() || ['\u{2028}', '\u{2029}'].contains(&it), " ")
}

/// Returns `SecurityPolicy shop/login: basicAuth: kept`.
pub fn line(Finding { object, subject, verdict, .. }: &Finding) -> String {
    let style = match verdict {
        Verdict::Kept | Verdict::Unneeded(_) => GOOD,
        Verdict::Changed(_) => WARN,
        Verdict::Unsupported(_) => BAD,
    };
    let (_, name, text) = parts(verdict);
    let colon = if text.is_empty() { "" } else { ": " };
    format!(
        "{}: {}: {}{colon}{}",
        paint(TITLE, one_line(object)),
        one_line(subject),
        paint(style, name),
        one_line(text)
    )
}

/// Returns the result for programs.
pub fn json(written: &[Written], findings: &[Finding]) -> Value {
    let verdicts = findings.iter().map(|Finding { object, subject, verdict, .. }| {
        let (name, _, message) = parts(verdict);
        json!({ "object": object, "subject": subject, "verdict": name, "message": message })
    });
    let objects = Vec::from_iter(written.iter().map(|it| &it.value));
    json!({ "objects": objects, "verdicts": Vec::from_iter(verdicts), "summary": Summary::new(findings) })
}

/// Returns the manifests. A hole is a comment on the first object that stands for its source, or else at the end.
pub fn yaml(written: &[Written], findings: &[Finding]) -> Result<String, Failure> {
    let mut comments = BTreeMap::<&str, BTreeSet<String>>::new();
    for Finding { object, subject, verdict, .. } in findings.iter().filter(|it| !it.verdict.is_same()) {
        let (_, name, text) = parts(verdict);
        comments
            .entry(object)
            .or_default()
            .insert(one_line(&format!("# {object}: {subject}: {name}: {text}")) + "\n");
    }
    let mut text = String::new();
    for Written { value, sources } in written {
        text += "---\n";
        text.extend(sources.iter().filter_map(|source| comments.remove(source.as_str())).flatten());
        text += &serde_saphyr::to_string(value).map_err(|error| Failure::Failed(Message::new(error)))?;
    }
    text.extend(comments.into_values().flatten());
    Ok(text)
}
