//! Conditions that report a problem, and protecting policies whose targets do not exist.
//!
//! Files are often only a part of what a cluster has. A problem that other objects could fix is therefore only a warning.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{ObjectKey, RouteName};
use postern_translate::api::Condition;
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::nearest::{closest, nearest};
use postern_translate::relations::{GUARD_KINDS, Protection};
use postern_translate::{Conditions, Part, Translation};

use super::{Finding, FindingKind, Linted};
use crate::conditions::{causes, parent_name, summary};
use crate::input::Input;

/// The types of conditions which say that a part of an object is not served.
const REFUSALS: [&str; 3] = ["Accepted", "PartiallyInvalid", "ResolvedRefs"];
/// The reasons of conditions that depend on ReferenceGrants, on the labels of Namespaces, or on which objects share a cluster.
const OF_SURROUNDINGS: [&str; 7] = [
    "Conflicted",
    "HostnameConflict",
    "NotAllowed",
    "NotAllowedByListeners",
    "Pending",
    "ProtocolConflict",
    "RefNotPermitted",
];
/// The reasons of conditions that other lint checks report better, with the name of the field.
const EXPLAINED: [&str; 4] =
    ["NoMatchingListenerHostname", "Overridden", "ReferenceUnresolved", "TargetNotFound"];
/// How condition messages say that an object is missing. The API's reasons do not tell that from a wrong port or key.
const ABSENT: &str = "does not exist";

/// The problems, each with whether it is certain regardless of what else a cluster has.
pub(super) type Reported = Vec<(Finding, bool)>;

/// Returns the problems that conditions report, except for those that `known` findings explain.
pub(super) fn check(
    linted: &Linted,
    known: &[Finding],
    is_unhealthy: fn(&Condition) -> bool,
    shows: impl Fn(&str) -> bool,
) -> Reported {
    let (input, mut reported) = (linted.input, missing_targets(linted));
    let known = BTreeSet::from_iter(known.iter().map(|finding| &finding.object));
    let (unused, mut seen) =
        (UnusedServices::new(&input.snapshot.objects, &input.translation), BTreeSet::new());
    for (of, condition) in causes(&input.translation.statuses, is_unhealthy, shows) {
        let key = ObjectKey::new(of.namespace, of.name);
        let Condition { reason, message, .. } = condition;
        let meant = unused.suggest(message);
        let hint =
            meant.clone().unwrap_or_else(|| format!("see the reason {reason} in the troubleshooting guide"));
        let fact = format!("{}{}: {message}", summary(condition), place(&of));
        let finding = linted.finding(FindingKind::Status, of.kind, &key, "status", fact, hint);
        let is_repeated = match GUARD_KINDS.contains(&of.kind) && reason == "TargetNotFound" {
            true => message.contains(ABSENT),
            false => EXPLAINED.contains(&reason.as_str()) && known.contains(&finding.object),
        };
        if !is_repeated && seen.insert((of.kind, key.clone(), message)) {
            // The condition may be wrong if not all objects were read. In a cluster, references to unreadable objects count as
            // valid, so only conditions that depend on ReferenceGrants, namespace labels or conflicting objects can be wrong.
            let may_be_wrong =
                input.is_partial && (!input.is_live() || OF_SURROUNDINGS.contains(&reason.as_str()));
            let is_certain = !may_be_wrong && (meant.is_some() || is_certain(input, &of, condition));
            reported.push((finding, is_certain));
        }
    }
    reported
}

fn place(of: &Conditions<'_>) -> String {
    match of.part {
        Part::Listener(name) => format!(" on listener {name}"),
        Part::Parent(parent) if parent.kind != of.kind => {
            format!(" on {}", parent_name(parent, of.namespace))
        }
        Part::Parent(_) | Part::Whole => String::new(),
    }
}

/// Returns whether a condition refuses something, and no object outside the input can change that.
fn is_certain(input: &Input, of: &Conditions<'_>, condition: &Condition) -> bool {
    // Only the class itself decides whether a policy for it counts.
    let is_for_class = matches!(of.part, Part::Parent(parent) if parent.kind == Kind::GatewayClass);
    let depends_on_others = |condition: &Condition| {
        // A route's message has one part for each rule. Other objects can fix it only if each part names a missing object or
        // grant.
        OF_SURROUNDINGS.contains(&condition.reason.as_str()) && !is_for_class
            || condition
                .message
                .split("; rule ")
                .all(|part| part.contains(ABSENT) || part.contains("ReferenceGrant"))
    };
    // A listener or policy is not accepted while one of its references is unresolved, which another object may fix as well.
    let is_consequence = ["Invalid", "NoValidCACertificate"].contains(&condition.reason.as_str())
        && of.conditions.iter().any(|cause| cause.kind == "ResolvedRefs" && depends_on_others(cause));
    let has_gateways = !input.translation.plans.is_empty();
    // A parent without a matching hostname is no certain mistake if the route is served at another parent.
    let is_spare_parent = condition.reason == "NoMatchingListenerHostname"
        && of.kind.as_route().is_some_and(|kind| {
            let name = RouteName { kind, key: ObjectKey::new(of.namespace, of.name) };
            let mut configs = input.translation.plans.values().map(|plan| &plan.config);
            configs
                .any(|config| config.routes.contains_key(&name) || config.layer4_routes.contains_key(&name))
        });
    REFUSALS.contains(&condition.kind.as_str())
        && !is_spare_parent
        && (input.is_live() || has_gateways && !depends_on_others(condition) && !is_consequence)
}

/// The Services that no route uses, one of which a misspelled reference may mean.
pub struct UnusedServices<'a>(BTreeMap<Family, Vec<&'a str>>);

/// A namespace, and the digits of a name. Names that differ in digits, such as `menu-v1` and `menu-v2`, are different Services and
/// not misspellings.
type Family = (String, String);

fn family(key: &ObjectKey) -> Family {
    (key.namespace.to_string(), key.name.matches(char::is_numeric).collect())
}

impl<'a> UnusedServices<'a> {
    /// Finds the unused Services.
    pub fn new(objects: &'a ObjectSet, translation: &Translation) -> Self {
        let backends = translation.plans.values().flat_map(|plan| plan.config.backends.keys());
        let used = BTreeSet::from_iter(backends.map(|backend| &backend.object));
        let mut families = BTreeMap::<_, Vec<_>>::new();
        for key in objects.services.keys().filter(|key| !used.contains(key)) {
            families.entry(family(key)).or_default().push(key.name.as_str());
        }
        Self(families)
    }

    /// Returns a hint for a message that calls a Service missing, if an unused one has nearly its name.
    pub fn suggest(&self, message: &str) -> Option<String> {
        misspelled_service(message, &self.0)
            .map(|name| format!("did you mean Service `{name}`, which no route uses?"))
    }
}

/// Returns an unused Service whose name is nearly that of one which a message calls missing.
fn misspelled_service<'a>(message: &str, unused: &BTreeMap<Family, Vec<&'a str>>) -> Option<&'a str> {
    message.split("Service `").skip(1).find_map(|rest| {
        let (name, _) = rest.split_once("` ").filter(|(_, why)| why.starts_with(ABSENT))?;
        let key: ObjectKey = name.parse().ok()?;
        closest(&key.name, unused.get(&family(&key))?.iter().copied())
    })
}

/// Finds the missing targets of protecting policies, and the probably misspelled targets of backend TLS policies. No condition
/// reports them as long as another target of the policy exists.
fn missing_targets(linted: &Linted) -> Reported {
    let (objects, mut reported) = (&linted.input.snapshot.objects, Reported::default());
    let names = objects.names();
    for guard in objects.descendants().filter(|policy| !policy.key.is_converted()) {
        let has_tls = match objects.relations(guard.kind, guard.key).protection {
            Some(Protection::BackendTls) => true,
            Some(Protection::Guard | Protection::Audit) => false,
            _ => continue,
        };
        for (index, target) in guard.target_refs.iter().enumerate() {
            let Some(kind) = Kind::find(&target.kind) else { continue };
            // Files often lack the class of their Gateways, which a chart creates.
            if target.is_class()
                && objects.gateways.values().any(|it| it.spec.gateway_class_name == target.name)
            {
                continue;
            }
            let key = ObjectKey::new(if target.is_class() { "" } else { &guard.key.namespace }, &target.name);
            if objects.get(kind, &key).is_some() || objects.invalid.contains_key(&(kind, key.clone())) {
                continue;
            }
            let of_kind = || names.iter().filter(|(other, _)| *other == kind).map(|(_, other)| other);
            let neighbors = of_kind().filter(|other| other.namespace == key.namespace);
            let meant = nearest(&key.name, neighbors.map(|other| other.name.as_str()));
            // Report the missing Service of a TLS policy only if a similar name exists. Services are often deployed separately,
            // and translation already notes each missing one.
            if has_tls && meant.is_empty() {
                continue;
            }
            let may_be_elsewhere =
                linted.input.is_partial || objects.gateways.is_empty() && of_kind().next().is_none();
            let name = if target.is_class() { target.name.clone() } else { key.to_string() };
            let fact = format!(
                "the target {kind} `{name}` does not exist, so the policy does not protect it{meant}"
            );
            let mut hint = String::from(
                "correct the name, move the policy into the namespace of its target, or add the target to the input",
            );
            if guard.kind == Kind::AccessPolicy {
                hint += ". To make an HTTP rule fail closed without its policy, name the policy in an `ExtensionRef` filter of the rule";
            }
            let finding = linted.finding(
                FindingKind::MissingTarget,
                guard.kind,
                guard.key,
                format!("spec.targetRefs[{index}]"),
                fact,
                hint,
            );
            reported.push((finding, !meant.is_empty() || !may_be_elsewhere));
        }
    }
    reported
}
