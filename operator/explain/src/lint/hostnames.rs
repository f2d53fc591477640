//! Hostnames of routes that none of their listeners serves, beside others that are served.

use std::collections::BTreeSet;

use postern_config::Hostname;

use super::{Finding, FindingKind, Linted};
use crate::describe::access::attachments;

pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let mut findings = Vec::new();
    for route in linted.input.snapshot.objects.routes() {
        let name = route.name();
        let configs = linted.input.translation.plans.values().map(|plan| &plan.config);
        let attachments = Vec::from_iter(configs.flat_map(|config| attachments(config, &name)));
        // The route's conditions already say why it is attached nowhere.
        if attachments.is_empty() {
            continue;
        }
        let served: BTreeSet<&Hostname> =
            attachments.iter().flat_map(|attachment| &attachment.hostnames).collect();
        for (index, text) in route.hostnames.iter().enumerate() {
            if text.parse::<Hostname>().is_ok_and(|hostname| !served.contains(&hostname)) {
                let path = format!("spec.hostnames[{index}]");
                let fact = format!("no listener of the route's parents serves the hostname `{text}`");
                let hint = "remove the hostname, or add a listener for it";
                findings.push(linted.finding(
                    FindingKind::Unreached,
                    route.kind.into(),
                    route.key,
                    path,
                    fact,
                    hint,
                ));
            }
        }
    }
    findings
}
