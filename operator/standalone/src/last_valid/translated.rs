//! Finds the errors in objects that pass validation, and that only translation shows.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{ObjectKey, RouteName, RuleAction, SharedMap};
use postern_input::conditions::is_unhealthy;
use postern_input::ingresses::exposure;
use postern_translate::kinds::{Kind, ObjectRef, ObjectSet};
use postern_translate::{Plan, Translation};

use super::errors::{Cause, Errors, label};
use super::targets;
use crate::backends;

/// The condition reasons that mean an invalid value in the object itself.
const REASONS: [&str; 9] = [
    "IncompatibleFilters",
    "Invalid",
    "InvalidKind",
    "InvalidListenerFilter",
    "InvalidParameters",
    "InvalidRouteKinds",
    "UnsupportedAddress",
    "UnsupportedProtocol",
    "UnsupportedValue",
];
/// Parts of the messages of two conditions that have one of the `REASONS` although their object is valid: that of a policy which
/// refuses requests until its Secret exists, and that of a catch-all Ingress which its class ignores.
const VALID: [&str; 2] = ["` does not exist", "` serves no Ingress with"];
/// The condition reasons of conflicting listeners. They are an error only within a Gateway: a ListenerSet has them legitimately
/// while it takes over a host from another one.
const CONFLICTS: [&str; 2] = ["HostnameConflict", "ProtocolConflict"];

/// The errors, missing policy targets and configurations of a translation, which decide whether a reload may apply it.
pub struct Findings {
    pub(super) errors: Errors,
    /// Each protecting policy, such as an AccessPolicy, with each of its targets that does not exist.
    pub(super) missing_targets: BTreeSet<(ObjectRef, ObjectRef)>,
    pub(super) plans: SharedMap<ObjectKey, Plan>,
}

impl Findings {
    /// Examines the translation of these objects.
    pub fn of(objects: &ObjectSet, translation: &Translation) -> Self {
        let (mut errors, plans) = (Errors::default(), translation.plans.clone());
        for (name, messages) in refusals(objects, translation) {
            // A route has one message however many of its rules fail, so those rules are counted too.
            let count = messages.len() + failing_rules(&plans, &name);
            let sentence = format!("{} has an error: {}", label(&name), messages[0]);
            errors.add(name, Cause::Value, count, sentence);
        }
        if let Some((ingress, sentence)) = exposure::find(objects, &plans) {
            let hint = "correct the `controller` and `parameters` of that class";
            errors.add_fatal((Kind::Ingress, ingress), sentence, hint);
        }
        targets::add_widened(objects, &plans, &mut errors);
        Self { errors, missing_targets: targets::missing(objects), plans }
    }

    /// Returns whether any object has an error.
    pub fn has_errors(&self) -> bool {
        !self.errors.is_empty()
    }
}

/// Returns a message for each listener, parent and annotation with an error.
fn refusals(
    objects: &ObjectSet,
    Translation { statuses, .. }: &Translation,
) -> BTreeMap<ObjectRef, Vec<String>> {
    let mut all = BTreeMap::<ObjectRef, Vec<String>>::new();
    for of in statuses.conditions() {
        // `Programmed` is skipped, because it gets the reason `Invalid` whenever another condition reports a problem.
        if let Some(error) = of.conditions.iter().find(|it| {
            it.kind != "Programmed" && is_error(of.kind, &it.reason, &it.message) && is_unhealthy(it)
        }) {
            all.entry((of.kind, ObjectKey::new(of.namespace, of.name)))
                .or_default()
                .push(error.message.clone());
        }
    }
    for (key, outcome) in &statuses.ingresses {
        for error in outcome.warnings.iter().filter(|it| is_error(Kind::Ingress, &it.reason, &it.message)) {
            all.entry((Kind::Ingress, key.clone())).or_default().push(error.message.clone());
        }
    }
    for (key, service) in &objects.services {
        if let Some(Err(why)) = backends::served_at(service) {
            all.entry((Kind::Service, key.clone())).or_default().push(why);
        }
    }
    all
}

fn is_error(kind: Kind, reason: &str, message: &str) -> bool {
    let is_valid = reason != "InvalidParameters" && VALID.iter().any(|part| message.contains(part));
    REASONS.contains(&reason) && !is_valid || kind == Kind::Gateway && CONFLICTS.contains(&reason)
}

fn failing_rules(plans: &SharedMap<ObjectKey, Plan>, (kind, key): &ObjectRef) -> usize {
    let Some(kind) = kind.as_route() else { return 0 };
    let route = plans.values().find_map(|plan| plan.config.routes.get(&RouteName { key: key.clone(), kind }));
    route.iter().flat_map(|it| &it.rules).filter(|rule| matches!(rule.action, RuleAction::Fail(_))).count()
}
