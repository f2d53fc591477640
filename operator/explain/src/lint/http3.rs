//! Finds the HTTPS listeners on which `dataPlane.http3` has no effect.

use std::collections::BTreeMap;

use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};

/// Warns about listeners that cannot offer HTTP/3, once for each Gateway and cause. The Gateway's status has such a warning too,
/// but only for listeners whose certificate was read.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let mut warnings = Vec::new();
    for (gateway, plan) in &linted.input.translation.plans {
        let offers = plan.config.http3_offers();
        let mut by_cause = BTreeMap::<String, Vec<&str>>::new();
        for (name, listener) in &plan.config.listeners {
            if let Some(why) = offers.of(listener).err().filter(|why| why.is_obstacle()) {
                by_cause.entry(why.to_string()).or_default().push(name);
            }
        }
        for (why, names) in by_cause {
            let more = if names.len() > 1 { format!(" and {} more", names.len() - 1) } else { String::new() };
            warnings.push(linted.finding(
                FindingKind::NoEffect,
                Kind::Gateway,
                gateway,
                "spec.listeners",
                format!("HTTP/3 is not offered on listener {}{more}, because {why}", names[0]),
                "clients use TCP there: remove the cause if they need HTTP/3",
            ));
        }
    }
    warnings
}
