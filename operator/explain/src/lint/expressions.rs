//! Regular expressions for paths that an exact path or a prefix could replace.

use std::collections::BTreeMap;

use postern_compare::{Plain, plain_path};
use postern_config::{PathMatch, RouteKind};

use super::{Finding, FindingKind, Linted};
use crate::describe;

pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let configs = linted.input.translation.plans.values().map(|plan| &plan.config);
    // Skip GRPCRoutes: their expressions are generated, and not what their authors wrote.
    let routes = configs.flat_map(|config| &config.routes).filter(|(name, _)| name.kind == RouteKind::Http);
    let hint = "use that match instead: it is easier to read, and takes precedence over regular expressions";
    let mut findings = BTreeMap::new();
    for (name, route) in routes {
        for rule in &route.rules {
            for (index, wanted) in rule.matches.iter().enumerate() {
                let PathMatch::RegularExpression(expression) = &wanted.path else { continue };
                let Some(Plain { path, also }) = plain_path(expression) else { continue };
                let also = also.map(|path| format!(", and {path}")).unwrap_or_default();
                let plain = describe::path(&path);
                let fact = format!(
                    "`{plain}` matches the same paths as the regular expression `{expression}`{also}"
                );
                let field = format!("spec.rules[{}].matches[{index}].path", rule.index);
                let finding =
                    linted.finding(FindingKind::NoEffect, name.kind.into(), &name.key, field, fact, hint);
                findings.insert((name, rule.index, index), finding);
            }
        }
    }
    findings.into_values().collect()
}
