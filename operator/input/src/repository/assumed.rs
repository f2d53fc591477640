//! Adds placeholders for the Services, Secrets and ConfigMaps that a repository has encrypted, or leaves to Helm and controllers.

use std::collections::BTreeSet;

use postern_explain::Assumed;
use postern_translate::kinds::{Kind, ObjectSet, Role};
use postern_translate::manifest::Generated;

use crate::live::{credentials, stand_ins};
use crate::messages::count;

/// Adds a placeholder for each referenced object that is missing from the files but generated in the cluster, and returns their
/// names. The placeholders have dummy content, so they must never be served.
pub fn add(objects: &mut ObjectSet, generated: &Generated) -> Assumed {
    if generated.is_empty() {
        return Assumed::new();
    }
    let mut found = BTreeSet::new();
    for (kind, key) in objects.names().into_iter().filter(|(kind, _)| kind.role() != Role::Support) {
        found.extend(objects.get(kind, &key).iter().flat_map(stand_ins::references));
    }
    for key in objects.backend_tls_policies.keys() {
        let targets = objects.relations(Kind::BackendTlsPolicy, key).targets;
        found.extend(targets.into_iter().filter(|it| it.kind == Kind::Service));
    }
    found.retain(|it| objects.get(it.kind, &it.key).is_none() && generated.has(it.kind, &it.key));
    let mut credentials = credentials::Needed::find(objects);
    credentials.retain_secrets(|key| generated.has(Kind::Secret, key));
    stand_ins::add(objects, found.iter());
    credentials.add(objects);
    found.retain(|it| objects.get(it.kind, &it.key).is_some());
    found.into_iter().map(|it| (it.kind, it.key)).collect()
}

/// Returns one warning about all objects that are assumed to exist, or one for each with `lists_all`.
pub fn warnings(assumed: &Assumed, lists_all: bool) -> Vec<String> {
    if lists_all {
        return assumed.iter().map(|(kind, key)| format!("assumed that {kind} {key} exists")).collect();
    }
    let kinds = BTreeSet::from_iter(assumed.iter().map(|(kind, _)| *kind));
    let number = |kind: Kind| assumed.iter().filter(|(other, _)| *other == kind).count();
    let counts =
        Vec::from_iter(kinds.iter().map(|kind| count(number(*kind), kind.as_str(), &format!("{kind}s"))));
    let warning = format!(
        "assumed that Helm, SOPS or a controller provides {}: --show-ignored lists them",
        counts.join(" and ")
    );
    Vec::from_iter((!assumed.is_empty()).then_some(warning))
}
