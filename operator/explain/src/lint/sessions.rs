//! Session persistence that has no effect, because the Gateway sends requests to cluster IPs.

use std::collections::BTreeSet;

use postern_config::{BackendKey, BackendRef, Config, RouteRule};

use super::{Finding, FindingKind, Linted};
use crate::describe;

/// Finds the rules that have session persistence, their own or that of a policy, for a backend that is reached at its cluster IP.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let hint =
        "remove `backends.sendTo: ClusterIP` from the Gateway's PosternParameters, or use a headless Service";
    let mut findings = Vec::new();
    for (gateway, plan) in &linted.input.translation.plans {
        for (name, route) in plan.config.routes.iter().filter(|(name, _)| !name.key.is_converted()) {
            for rule in &route.rules {
                findings.extend(unkept(&plan.config, rule).into_iter().map(|backend| {
                    let fact = format!(
                        "session persistence has no effect for {backend}, because Gateway {gateway} sends requests to its cluster IP"
                    );
                    linted.of_rule(FindingKind::NoEffect, name, rule.index, fact, hint)
                }));
            }
        }
    }
    findings
}

fn unkept<'a>(config: &Config, rule: &'a RouteRule) -> BTreeSet<&'a BackendKey> {
    let backends = rule.backend_refs();
    let has_sessions = |reference: &&BackendRef| describe::session_persistence(config, reference).is_some();
    let keys = backends.iter().filter(has_sessions).filter_map(|reference| reference.target.backend());
    keys.filter(|key| config.balancing.get(*key).is_some_and(|it| it.is_cluster_ip)).collect()
}
