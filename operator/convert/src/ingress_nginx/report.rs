//! Collects whether each annotation, host and path of an Ingress is kept, unneeded, changed or unsupported.

use std::collections::BTreeMap;

use postern_config::ObjectKey;

use crate::Verdict;

/// The report on whether one annotation, host or path of an Ingress is kept, unneeded, changed or unsupported.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Finding {
    /// The Ingress that the finding is about, or ingress-nginx's ConfigMap.
    pub ingress: ObjectKey,
    /// What the finding is about: an annotation, a key of the ConfigMap, a host or a path.
    pub subject: String,
    /// Whether the annotation, key, host or path is kept, unneeded, changed or unsupported.
    pub verdict: Verdict,
}

/// The most severe conversion results, such as unsupported, for each annotation, host or path of each Ingress.
#[derive(Debug, Default)]
pub(super) struct Report(BTreeMap<(ObjectKey, String), Vec<Verdict>>);

impl Report {
    /// Adds the conversion result for an annotation, host or path. It replaces less severe results for the same subject.
    pub(super) fn add(&mut self, ingress: &ObjectKey, subject: &str, verdict: Verdict) {
        let known = self.0.entry((ingress.clone(), subject.into())).or_default();
        known.retain(|other| other.severity() >= verdict.severity());
        if known.iter().all(|other| other.severity() == verdict.severity() && *other != verdict) {
            known.push(verdict);
        }
    }

    /// Returns whether the report has a result for an annotation, host or path of an Ingress.
    pub(super) fn has(&self, ingress: &ObjectKey, subject: &str) -> bool {
        self.0.contains_key(&(ingress.clone(), subject.into()))
    }

    /// Adds all conversion results of another report.
    pub(super) fn merge(&mut self, other: Self) {
        for Finding { ingress, subject, verdict } in other.into_findings() {
            self.add(&ingress, &subject, verdict);
        }
    }

    /// Returns each annotation, host or path that is not supported, with what to do about it.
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
