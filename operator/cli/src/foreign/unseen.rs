//! Finds the access policies of other implementations whose targets are missing from the files. No status condition warns that
//! Postern does not apply such a policy, since the target that would have the condition is missing.

use std::collections::BTreeSet;

use postern_convert::foreign::IGNORE;
use postern_convert::foreign::policies::{self, Replaced};
use postern_convert::targets::{Index, Target};
use postern_explain::lint;
use postern_input::Input;
use postern_translate::manifest::{Foreign, TARGET_FIELDS};

use super::policies::replacement;
use super::served::{Served, list};

/// Returns a finding for each access policy of another implementation whose target is missing from the files. A policy that also
/// affects an object that Postern serves is left out, because it is already reported for that object.
pub fn check(input: &Input) -> Vec<lint::Finding> {
    let objects = &input.snapshot.objects;
    // If all Gateways belong to other controllers, nothing is reported here: `lint` already fails, and suggests `--adopt-class`.
    let is_of_others = input.translation.statuses.gateways.is_empty() && !objects.gateways.is_empty();
    if objects.foreign.is_empty() || input.is_live() || is_of_others {
        return Vec::new();
    }
    let (index, served) = (Index::new(objects), Served::new(input));
    let replaced = Replaced::of_all(&index);
    let finding = |policy: &Foreign| {
        let Foreign { group, kind, key, value, origin, .. } = policy;
        let field = TARGET_FIELDS.iter().find(|field| value["spec"].get(field).is_some())?;
        Some(lint::Finding {
            kind: lint::FindingKind::ForeignGuard,
            namespace: key.namespace.clone(),
            origin: origin.as_ref().map(ToString::to_string),
            object: format!("{kind} {key}"),
            path: format!("spec.{field}"),
            fact: format!(
                "the input lacks {}, so Postern may serve a target, and cannot apply this policy of `{group}`",
                unseen(policy, input, &index)?
            ),
            hint: format!(
                "add --render if a Helm chart has the target, or {}; then delete it, or annotate it with `{IGNORE}: \"true\"`",
                replacement(group, "an AccessPolicy or another policy")
            ),
        })
    };
    let is_unreported = |policy: &&Foreign| {
        policies::is_guard(policy)
            && !policies::is_resolved(policy, &replaced)
            && policies::targets(policy, &index).iter().all(|target| served.without(target, input).is_empty())
    };
    objects.foreign.values().map(|it| &**it).filter(is_unreported).filter_map(finding).collect()
}

/// Names what the input lacks, such as the policy's target or that target's Gateway, so that it is unknown whether Postern serves
/// the target. Returns `None` if nothing is missing.
fn unseen(policy: &Foreign, input: &Input, index: &Index<'_>) -> Option<String> {
    let is_missing = |target: &Target| index.objects.get(target.kind, &target.key).is_none();
    let targets = policies::named_targets(policy, index);
    let parents = Vec::from_iter(targets.iter().flat_map(|target| target.ancestors(index.objects)));
    let missing = BTreeSet::from_iter(targets.iter().chain(&parents).map(Target::whole).filter(is_missing));
    if !missing.is_empty() {
        return Some(list(&Vec::from_iter(missing)));
    }
    let may_select_more = input.is_partial && policy.value["spec"].get("targetSelectors").is_some();
    may_select_more.then(|| "the results of Helm and Kustomize that its selectors may match".into())
}
