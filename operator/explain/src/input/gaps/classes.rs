//! What is not known about the policies for GatewayClasses.

use std::collections::BTreeSet;

use postern_config::ObjectKey;
use postern_translate::api::Gateway;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::{ACCESS_AFFECTED, AFFECTED, LIMITS_AFFECTED};

use super::{Gap, Reach};

/// Reports the policies whose class the files lack. They are applied, although only the class can tell whether they count.
pub(super) fn of_files(objects: &ObjectSet) -> impl Iterator<Item = Gap> {
    objects.descendants().flat_map(move |policy| {
        let classes = policy.target_refs.iter().filter(|target| target.is_class()).map(|target| &target.name);
        classes.filter(|name| !objects.gateway_classes.contains_key(&ObjectKey::new("", *name))).map(
            move |name| {
                let (kind, key) = (policy.kind, policy.key);
                let fact = format!(
                    "{kind} {key} counts only if its namespace has the parameters of GatewayClass {name}"
                );
                Gap::new(Reach::Doubt, fact, "add the manifests of the class and its parameters to the files")
            },
        )
    })
}

/// Reports the policies for classes that the conditions of a cluster's Gateways name, and that its user may not read.
pub fn of_cluster(objects: &ObjectSet, may_read: impl Fn(Kind, &str) -> bool) -> Vec<Gap> {
    let policies =
        BTreeSet::from_iter(objects.gateways.values().flat_map(|gateway| unreadable(gateway, &may_read)));
    let gap = |(kind, key): ObjectRef| {
        let fact = format!("{kind} {key} of the GatewayClass applies too, and cannot be read");
        // The policy is the same before and after the user's own edits, so comparisons stay decided.
        Gap {
            digest: Some(0),
            ..Gap::new(Reach::Adds, fact, "results leave it out, so ask its owner what it does")
        }
    };
    policies.into_iter().map(gap).collect()
}

/// Returns the policies that the conditions of a Gateway name, and that the user may not read.
pub fn unreadable(
    gateway: &Gateway,
    may_read: impl Fn(Kind, &str) -> bool,
) -> impl Iterator<Item = ObjectRef> {
    let marks = [
        (ACCESS_AFFECTED, Kind::AccessPolicy),
        (LIMITS_AFFECTED, Kind::RateLimitPolicy),
        (AFFECTED, Kind::TrafficPolicy),
    ];
    let conditions = gateway.status.iter().flat_map(|status| &status.conditions);
    let marked =
        conditions.filter_map(move |it| Some((marks.iter().find(|(mark, _)| *mark == it.kind)?.1, it)));
    let named = marked.flat_map(|(kind, condition)| {
        let names = condition.message.split('`').skip(1).step_by(2);
        names.filter_map(move |name| Some((kind, name.parse::<ObjectKey>().ok()?)))
    });
    let own = gateway.metadata.namespace.as_deref().unwrap_or_default();
    named.filter(move |(kind, key)| {
        ![own, ""].contains(&key.namespace.as_str()) && !may_read(*kind, &key.namespace)
    })
}
