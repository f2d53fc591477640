//! Policies of other implementations on something that Postern serves without them.

use std::collections::{BTreeMap, BTreeSet};

use postern_convert::foreign::IGNORE;
use postern_convert::foreign::policies::{self, Replaced};
use postern_convert::targets::Index;
use postern_input::Input;
use postern_translate::manifest::{ENVOY_GATEWAY, Foreign, TARGET_FIELDS};

use super::Finding;
use super::served::{Served, list};

/// Kinds whose names do not end with `Policy`, and that can be attached to a gateway.
const OTHER_KINDS: [&str; 2] = ["KongClusterPlugin", "Telemetry"];

/// Returns whether the objects of a kind are read from a cluster, although the operator does not watch them.
pub fn is_read(group: &str, kind: &str) -> bool {
    (kind.ends_with("Policy") || OTHER_KINDS.contains(&kind))
        && !postern_convert::foreign::kinds::is_watched(group, kind)
}

/// Returns a finding for each policy of another implementation that Postern does not apply to an object that it serves. A policy
/// is left out if it has a replacement, is marked as ignored, or already makes Postern refuse the requests of its targets.
/// `unwatched` has further policies from the cluster, of kinds that the operator does not read.
pub fn check(unwatched: &[Foreign], input: &Input, served: &Served) -> Vec<Finding> {
    let objects = &input.snapshot.objects;
    let all = objects.foreign.values().map(|it| &**it).chain(unwatched);
    let all = BTreeMap::from_iter(all.map(|it| ((&it.kind, &it.key, &it.group), it)));
    if all.is_empty() {
        return Vec::new();
    }
    let index = Index::new(objects);
    let replaced = Replaced::of_all(&index);
    let finding = |policy: &Foreign| {
        let Foreign { group, kind, key, value, .. } = policy;
        if policies::is_resolved(policy, &replaced) {
            return None;
        }
        let is_guard = policies::is_guard(policy);
        let mut targets = policies::targets(policy, &index);
        if is_guard && objects.foreign.contains_key(&policy.name()) {
            targets.retain(|target| !policies::may_close(policy, target));
        }
        let affected = BTreeSet::from_iter(targets.iter().flat_map(|target| served.without(target, input)));
        let affected = Vec::from_iter(affected);
        let is_direct = affected.iter().all(|it| targets.iter().any(|target| target.overlaps(it)));
        let place = if is_direct { String::new() } else { format!(" on {}", list(&targets)) };
        let risk = if is_guard { ", and may admit requests that it refuses" } else { "" };
        let field = TARGET_FIELDS.iter().find(|field| value["spec"].get(field).is_some());
        (!affected.is_empty()).then(|| Finding {
            origin: policy.origin.as_ref().map(ToString::to_string),
            object: format!("{kind} {}", key.to_string().trim_start_matches('/')),
            path: field.map_or("spec".into(), |field| format!("spec.{field}")),
            fact: format!("Postern serves {} without this policy of `{group}`{place}{risk}", list(&affected)),
            hint: format!(
                "{}; then delete it, or annotate it with `{IGNORE}: \"true\"`",
                replacement(group, if is_guard { "an AccessPolicy or another policy" } else { "a policy" })
            ),
            served: affected,
            is_guard,
        })
    };
    all.into_values().filter_map(finding).collect()
}

/// Returns advice on replacing an object of this API group with `own`, the matching kinds of Postern.
pub fn replacement(group: &str, own: &str) -> String {
    match group {
        ENVOY_GATEWAY => {
            format!("convert it with `{} from-envoy-gateway`", postern_output::plugin::program())
        }
        _ => format!("write {own} of Postern that does the same"),
    }
}
