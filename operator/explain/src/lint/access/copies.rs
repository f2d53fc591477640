//! Protecting policies, their Secrets and protected routes that another definition with the same name replaces.

use std::path::Path;

use postern_translate::kinds::{AnyObject, Kind, ObjectSet};
use postern_translate::manifest::Duplicate;
use postern_translate::relations::GUARD_KINDS;
use postern_translate::selects;
use postern_translate::unread::{has_own_guard, is_protected_ingress};

use crate::lint::{Finding, FindingKind, Linted};

/// Finds protecting objects that are defined twice, differently, in one folder. Definitions in different folders, and one
/// definition that is read twice, are not reported: they can be meant for different clusters.
pub(in crate::lint) fn check(linted: &Linted) -> Vec<Finding> {
    let mut findings = Vec::new();
    for copy @ Duplicate { kind, key, kept, replaced, lost } in &linted.input.duplicates {
        if kept != replaced
            && Path::new(&kept.source).parent() == Path::new(&replaced.source).parent()
            && lost.as_ref().is_some_and(|lost| {
                GUARD_KINDS.contains(kind) || copy.has_credentials() || is_protected_route(linted, lost)
            })
        {
            let fact = format!(
                "it replaces a different definition at {replaced}, whose requests can lose their protection"
            );
            let finding = linted.finding(
                FindingKind::SecondDefinition,
                *kind,
                key,
                "metadata.name",
                fact,
                "rename one of the two, or delete it",
            );
            findings.push(Finding { origin: Some(kept.to_string()), ..finding });
        }
    }
    findings
}

fn is_protected_route(linted: &Linted, object: &AnyObject) -> bool {
    let mut alone = ObjectSet::default();
    alone.insert(object.clone());
    let Some(route) = alone.routes().next() else { return is_protected_ingress(&alone, &object.key()) };
    let (kind, policies) = (Kind::from(route.kind), linted.input.snapshot.objects.descendants());
    let mut guards = policies
        .filter(|policy| GUARD_KINDS.contains(&policy.kind) && policy.key.namespace == route.key.namespace);
    has_own_guard(&route)
        || guards.any(|guard| {
            guard.target_refs.iter().any(|target| target.kind == kind && target.name == route.key.name)
                || guard.target_selectors.iter().any(|selector| selects(selector, kind, route.metadata))
        })
}
