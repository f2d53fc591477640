//! Prints the result of `from-envoy-gateway`: the objects with comments on differences, what becomes of each field, a summary.

use std::collections::{BTreeMap, BTreeSet};

use postern_convert::envoy_gateway::{Finding, Written};
use postern_output::failure::Failure;
use serde::Serialize;
use serde_json::{Value, json};

use crate::views::conversion::{self, Counts};

/// The number of objects in the input, and of their fields that are kept, not needed, changed or not supported.
#[derive(Serialize)]
pub struct Summary {
    objects: usize,
    /// The number of objects whose requests are all handled as by Envoy Gateway.
    whole: usize,
    #[serde(flatten)]
    counts: Counts,
}

impl Summary {
    /// Counts the objects, and how many of their fields are kept, not needed, changed or not supported.
    pub fn new(findings: &[Finding]) -> Self {
        let mut is_whole = BTreeMap::new();
        for Finding { object, verdict, .. } in findings {
            *is_whole.entry(object).or_insert(true) &= verdict.is_same();
        }
        let counts = findings.iter().map(|it| &it.verdict).collect();
        Self { objects: is_whole.len(), whole: is_whole.values().filter(|it| **it).count(), counts }
    }

    /// Returns the last line of the report.
    pub fn line(&self) -> String {
        let Self { objects, whole, counts } = self;
        format!("objects converted whole: {whole} of {objects}; {counts}")
    }
}

/// Returns the result as JSON.
pub fn json(written: &[Written], findings: &[Finding]) -> Value {
    let verdicts = findings.iter().map(|Finding { object, subject, verdict, .. }| {
        let (name, message) = conversion::fields(verdict);
        json!({ "object": object, "subject": subject, "verdict": name, "message": message })
    });
    let objects = Vec::from_iter(written.iter().map(|it| &it.value));
    json!({ "objects": objects, "verdicts": Vec::from_iter(verdicts), "summary": Summary::new(findings) })
}

/// Returns the converted objects as YAML. Where an Envoy Gateway object is not converted exactly, a YAML comment says so: above
/// the first object that was made from it, or at the end if none was.
pub fn yaml(written: &[Written], findings: &[Finding]) -> Result<String, Failure> {
    let mut comments = BTreeMap::<&str, BTreeSet<String>>::new();
    for Finding { object, subject, verdict, .. } in findings.iter().filter(|it| !it.verdict.is_same()) {
        comments.entry(object).or_default().insert(conversion::plain_line(object, subject, verdict));
    }
    let mut text = String::new();
    for Written { value, sources } in written {
        let own = sources.iter().filter_map(|source| comments.remove(source.as_str())).flatten();
        text += &conversion::document(&Vec::from_iter(own), value)?;
    }
    text.extend(comments.values().flatten().map(|it| conversion::comment(it)));
    Ok(text)
}
