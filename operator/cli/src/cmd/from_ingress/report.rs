//! Prints the result of `from-ingress`: the objects with comments on differences, whether each annotation is kept, and a summary.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{Converted, Finding, Skipped};
use postern_output::failure::Failure;
use postern_translate::kinds::Kind;
use serde::Serialize;
use serde_json::{Value, json};

use super::general::Entry;
use crate::views::conversion::{self, Counts};

/// With more Ingresses than this, the report leaves out what is kept or not needed, and groups the rest.
const MAX_LISTED_IN_FULL: usize = 10;

/// How many objects a line of the report names.
const MAX_NAMED: usize = 3;

/// The number of Ingresses, and of their settings that are kept, not needed, changed or not supported.
#[derive(Serialize)]
pub struct Summary {
    ingresses: usize,
    /// The number of Ingresses whose requests are all handled as by ingress-nginx.
    whole: usize,
    /// The number of Ingresses with a path that responds with 500.
    failing: usize,
    #[serde(flatten)]
    verdicts: Counts,
    /// The number of Ingresses of each class that was not converted.
    skipped: Skipped,
}

impl Summary {
    /// Counts the given Ingresses and the findings about them.
    pub fn new(ingresses: &BTreeSet<ObjectKey>, findings: &[Finding], skipped: &Skipped) -> Self {
        let having = |is_wanted: fn(&Verdict) -> bool| {
            let found =
                findings.iter().filter(|it| is_wanted(&it.verdict) && ingresses.contains(&it.ingress));
            BTreeSet::from_iter(found.map(|it| &it.ingress)).len()
        };
        Self {
            ingresses: ingresses.len(),
            whole: ingresses.len() - having(|verdict| !verdict.is_same()),
            failing: having(|verdict| matches!(verdict, Verdict::Unsupported(_))),
            verdicts: findings.iter().map(|it| &it.verdict).collect(),
            skipped: skipped.clone(),
        }
    }

    /// Returns the last line of the report.
    pub fn line(&self) -> String {
        let Self { ingresses, whole, failing, verdicts, .. } = self;
        format!(
            "Ingresses converted whole: {whole} of {ingresses}; with a path that responds with 500: {failing}; {verdicts}"
        )
    }
}

/// Returns the lines of the report, such as `shop/web: nginx.ingress.kubernetes.io/use-regex: kept`.
pub fn lines(findings: &[Finding]) -> Vec<String> {
    let is_full = BTreeSet::from_iter(findings.iter().map(|it| &it.ingress)).len() <= MAX_LISTED_IN_FULL;
    if !is_full {
        return grouped(findings.iter().filter(|it| !it.verdict.is_same()));
    }
    findings.iter().map(|it| conversion::line(&it.ingress, &it.subject, &it.verdict)).collect()
}

/// Returns one line for all findings that are equal but for their object. The most severe findings come first, and the settings
/// that are kept take one line for each object.
pub(super) fn grouped<'a>(findings: impl Iterator<Item = &'a Finding>) -> Vec<String> {
    let mut groups = BTreeMap::<(&str, &Verdict), (usize, BTreeSet<&ObjectKey>)>::new();
    let mut kept = BTreeMap::<&ObjectKey, Vec<&str>>::new();
    for (place, Finding { ingress, subject, verdict }) in findings.enumerate() {
        if *verdict == Verdict::Kept {
            kept.entry(ingress).or_default().push(subject);
        } else {
            groups.entry((subject, verdict)).or_insert((place, BTreeSet::new())).1.insert(ingress);
        }
    }
    let mut groups = Vec::from_iter(groups);
    groups.sort_by_key(|((_, verdict), (place, _))| (Reverse(verdict.severity()), *place));
    let lines = groups.into_iter().map(|((subject, verdict), (_, objects))| {
        let mut names = Vec::from_iter(objects.iter().take(MAX_NAMED).map(ToString::to_string)).join(", ");
        if objects.len() > MAX_NAMED {
            names += &format!(" and {} more", objects.len() - MAX_NAMED);
        }
        conversion::line(&names, subject, verdict)
    });
    let kept = kept
        .into_iter()
        .map(|(object, subjects)| conversion::line(object, &subjects.join(", "), &Verdict::Kept));
    lines.chain(kept).collect()
}

/// Returns the result as JSON.
pub(super) fn json(
    objects: &[Converted],
    findings: &[Finding],
    summary: &Summary,
    general: &[Entry],
) -> Value {
    let verdicts = findings.iter().map(|Finding { ingress, subject, verdict }| {
        let (name, message) = conversion::fields(verdict);
        json!({ "ingress": ingress.to_string(), "subject": subject, "verdict": name, "message": message })
    });
    let objects = Vec::from_iter(objects.iter().map(|it| &it.value));
    json!({ "objects": objects, "verdicts": Vec::from_iter(verdicts), "summary": summary, "general": general })
}

/// Returns the manifests. What differs about an Ingress is a comment on its first HTTPRoute, or else at the end.
pub fn yaml(objects: &[Converted], findings: &[Finding]) -> Result<String, Failure> {
    let mut holes = BTreeMap::<&ObjectKey, Vec<String>>::new();
    for Finding { ingress, subject, verdict } in findings.iter().filter(|it| !it.verdict.is_same()) {
        holes.entry(ingress).or_default().push(conversion::plain_line(ingress, subject, verdict));
    }
    let mut text = String::new();
    for Converted { ingress, comments, value, .. } in objects {
        let own =
            ingress.as_ref().filter(|_| value["kind"] == Kind::HttpRoute).and_then(|it| holes.remove(it));
        text += &conversion::document(own.iter().flatten().chain(comments), value)?;
    }
    text.extend(holes.values().flatten().map(|hole| conversion::comment(hole)));
    Ok(text)
}
