//! The valid but unsafe input that translation has found.

use std::collections::BTreeSet;

use postern_translate::RiskKind;

use super::conditions::Reported;
use super::{FindingKind, Linted};
use crate::conditions;

/// Returns each risk once, however many Gateways it concerns.
pub(super) fn check(linted: &Linted) -> Reported {
    let (input, translation) = (&linted.input, &linted.input.translation);
    let mut risks =
        BTreeSet::from_iter(translation.risks.iter().map(|found| (found.kind, &found.object, &found.risk)));
    // Drop the risks that are reported elsewhere: conditions report invalid policies, and the module `access` reports skipped
    // checks and unwritten headers with the names of the listeners and policies.
    risks.retain(|(_, _, risk)| {
        !risk.kind.invalidates() && !matches!(risk.kind, RiskKind::SkippedChecks | RiskKind::UnwrittenHeader)
    });
    if input.is_live() && input.is_partial {
        // This user cannot read all of the cluster's parameters and policies, but the operator can. So keep only the risks that
        // the operator also reports in statuses.
        let confirmed = conditions::warnings(&translation.statuses);
        risks.retain(|(kind, key, risk)| {
            confirmed.iter().any(|said| {
                (said.kind, &said.namespace, &said.name) == (*kind, &key.namespace, &key.name)
                    && said.fact.contains(risk.hint)
            })
        });
    }
    Vec::from_iter(risks.into_iter().map(|(kind, key, risk)| {
        (
            linted.finding(FindingKind::Risk, kind, key, &risk.path, &risk.fact, risk.hint),
            risk.kind.is_mistake(),
        )
    }))
}
