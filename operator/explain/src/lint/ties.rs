//! Requests that two routes match alike, so that only the age or the name of the routes decides.

use std::collections::{BTreeMap, HashSet};

use postern_config::routing::Advantage;

use super::{Audited, Finding, FindingKind, Linted};
use crate::describe;
use crate::describe::sample::{self, Sample};

pub(super) fn check(linted: &Linted, audited: &[Audited<'_>]) -> Vec<Finding> {
    let mut findings = BTreeMap::new();
    for Audited { config, audit, .. } in audited {
        // Matches that take no request at all are reported as unreached instead.
        let obscured: HashSet<_> = audit.obscured.iter().map(|it| std::ptr::from_ref(it.candidate)).collect();
        for tie in audit.ties.iter().filter(|tie| !obscured.contains(&std::ptr::from_ref(tie.loser))) {
            if linted.are_apart(tie.winner.route(), tie.loser.route()) {
                continue;
            }
            let scheme = sample::scheme(&[*config], tie.request.port);
            let request = Sample::new(&tie.request, scheme).curl();
            let decides = if tie.advantage == Advantage::Name { "name" } else { "age" };
            let loser = describe::rule_of(tie.loser);
            let fact = format!(
                "{loser} also matches `{request}`, and this rule wins only because of the {decides} of its route"
            );
            let hint = "make one of the two rules more specific, for example with a header or a longer path";
            let finding = linted.of_rule(
                FindingKind::Tie,
                tie.winner.route(),
                tie.winner.rule().rule().index,
                fact,
                hint,
            );
            findings.entry((describe::rule_of(tie.winner), loser)).or_insert(finding);
        }
    }
    findings.into_values().collect()
}
