//! Reports whether each setting of a served Ingress is supported: the findings of the conversion, plus translation's warnings.

use std::collections::BTreeMap;

use postern_config::{MadeUpIngress, ObjectKey};
use postern_convert::Verdict;
use postern_convert::ingress_nginx::Finding;

use super::live::converted::Conversions;
use crate::refusal::Reason;
use crate::snapshot::Snapshot;
use crate::translation::{IngressOutcome, Translation, Warning, WarningOrigin};

/// Returns whether the settings of each of our Ingresses are supported, given the translation of a snapshot.
pub fn verdicts(snapshot: &Snapshot, translation: &Translation) -> BTreeMap<ObjectKey, Vec<Finding>> {
    let mut conversions = Conversions::default();
    conversions.refresh(snapshot);
    let outcomes = translation.statuses.ingresses.iter();
    let ours = outcomes.filter(|(key, _)| {
        conversions.member(key).is_some_and(Option::is_some) && MadeUpIngress::of(&key.name).is_none()
    });
    let judged = ours.map(|(key, outcome)| {
        let share = conversions.share(key);
        let mut findings = share.map(|share| share.findings.clone()).unwrap_or_default();
        // Warnings of the other two origins are not added. Those of the converter are among the findings already, and the risks
        // are no difference from ingress-nginx, which has them too.
        let others = outcome.warnings.iter().filter(|warning| warning.origin == WarningOrigin::Translation);
        findings.extend(others.map(|warning| Finding {
            ingress: key.clone(),
            subject: warning.reason.clone(),
            verdict: verdict(warning, outcome),
        }));
        (key.clone(), findings)
    });
    judged.collect()
}

/// Returns how a warning about an Ingress affects its requests, in the form in which the converter reports its findings.
fn verdict(warning: &Warning, outcome: &IngressOutcome) -> Verdict {
    let is = |reason: Reason| warning.reason == reason.as_str();
    let is_served = outcome.status.load_balancer.is_some();
    let fails = warning.is_problem()
        && !is(Reason::InvalidCertificateRef)
        && !(is(Reason::PathConflict) && is_served);
    let message = warning.message.clone();
    if fails { Verdict::Unsupported(message) } else { Verdict::Changed(message) }
}
