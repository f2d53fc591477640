//! Collects the verdicts about each part of an Ingress.

use std::collections::BTreeMap;

use postern_config::ObjectKey;

use crate::Verdict;

/// The verdict about one part of an Ingress.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Finding {
    /// The Ingress, or the ConfigMap of the controller.
    pub ingress: ObjectKey,
    /// An annotation, a key of the ConfigMap, a host or a path.
    pub subject: String,
    /// What the conversion does with the subject.
    pub verdict: Verdict,
}

/// The most severe verdicts about each subject of each Ingress.
#[derive(Debug, Default)]
pub(super) struct Report(BTreeMap<(ObjectKey, String), Vec<Verdict>>);

impl Report {
    /// Adds a verdict. It replaces less severe ones about the same subject.
    pub(super) fn add(&mut self, ingress: &ObjectKey, subject: &str, verdict: Verdict) {
        let known = self.0.entry((ingress.clone(), subject.into())).or_default();
        known.retain(|other| other.severity() >= verdict.severity());
        if known.iter().all(|other| other.severity() == verdict.severity() && *other != verdict) {
            known.push(verdict);
        }
    }

    /// Returns whether there is a verdict about a subject.
    pub(super) fn has(&self, ingress: &ObjectKey, subject: &str) -> bool {
        self.0.contains_key(&(ingress.clone(), subject.into()))
    }

    /// Adds all verdicts of another report.
    pub(super) fn merge(&mut self, other: Self) {
        for Finding { ingress, subject, verdict } in other.into_findings() {
            self.add(&ingress, &subject, verdict);
        }
    }

    /// Returns each subject that is not supported, with what to do about it.
    pub(super) fn obstacles(&self) -> Vec<String> {
        let all = self.0.iter().flat_map(|((_, subject), all)| all.iter().map(move |it| (subject, it)));
        all.filter_map(|(subject, verdict)| match verdict {
            Verdict::Unsupported(fix) => Some(format!("{subject}: {fix}")),
            _ => None,
        })
        .collect()
    }

    /// Returns the findings, sorted by Ingress and subject.
    pub(super) fn into_findings(self) -> Vec<Finding> {
        let findings = self.0.into_iter().flat_map(|((ingress, subject), verdicts)| {
            let finding =
                move |verdict| Finding { ingress: ingress.clone(), subject: subject.clone(), verdict };
            verdicts.into_iter().map(finding)
        });
        findings.collect()
    }
}
