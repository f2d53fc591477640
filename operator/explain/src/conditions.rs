//! Finds the conditions that report a problem.

use std::collections::BTreeSet;

use postern_translate::api::{Condition, ParentReference};
use postern_translate::kinds::Kind;
use postern_translate::relations::GUARD_KINDS;
use postern_translate::{Conditions, Part, Statuses, warning_of};

/// A condition that reports a problem.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Finding {
    /// Kind of the object.
    pub kind: Kind,
    /// Name of the object.
    pub name: String,
    /// Namespace of the object; empty for a GatewayClass.
    pub namespace: String,
    /// The object, with its listener or parent: `HTTPRoute shop/app on shop/web`.
    pub subject: String,
    /// The problem, such as `ResolvedRefs is False (BackendNotFound): ...`
    pub fact: String,
}

impl Finding {
    /// Creates a finding about the object, listener or parent that has these conditions.
    pub fn new(of: &Conditions<'_>, fact: String) -> Self {
        Self {
            kind: of.kind,
            name: of.name.into(),
            namespace: of.namespace.into(),
            subject: subject(of),
            fact,
        }
    }

    /// Returns the finding reworded to say that the status in the cluster is out of date.
    pub fn out_of_date(&self) -> Self {
        Self { fact: format!("its status in the cluster is out of date ({})", self.fact), ..self.clone() }
    }
}

/// Returns all findings in the order of kinds and names. `is_unhealthy` tells which conditions report a problem.
pub fn findings(
    statuses: &Statuses,
    is_unhealthy: &dyn Fn(&Conditions<'_>, &Condition) -> bool,
) -> Vec<Finding> {
    let findings = statuses.conditions().flat_map(|of| {
        let unhealthy = of.conditions.iter().filter(move |condition| is_unhealthy(&of, condition));
        unhealthy.map(move |cause| Finding::new(&of, format!("{}: {}", summary(cause), cause.message)))
    });
    findings.chain(of_ingresses(statuses, true)).collect()
}

/// Returns the warnings about Ingresses: those that count as problems if `is_problem`, and otherwise the remaining ones.
fn of_ingresses(statuses: &Statuses, is_problem: bool) -> impl Iterator<Item = Finding> {
    statuses.ingresses.iter().flat_map(move |(key, outcome)| {
        outcome.warnings.iter().filter(move |it| it.is_problem() == is_problem).map(move |warning| Finding {
            kind: Kind::Ingress,
            name: key.name.clone(),
            namespace: key.namespace.clone(),
            subject: format!("Ingress {key}"),
            fact: format!("{}: {}", warning.reason, warning.message),
        })
    })
}

/// Returns the warnings of accepted objects, in the order of kinds and names. They do not change the exit code.
pub fn warnings(statuses: &Statuses) -> Vec<Finding> {
    let warnings = statuses.conditions().flat_map(|of| {
        of.conditions.iter().filter_map(warning_of).map(move |warning| Finding::new(&of, warning.into()))
    });
    warnings.chain(of_ingresses(statuses, false)).collect()
}

/// Names the object that conditions belong to, with its listener or parent.
pub fn subject(&Conditions { kind, namespace, name, part, .. }: &Conditions<'_>) -> String {
    let object = if namespace.is_empty() { name.into() } else { format!("{namespace}/{name}") };
    match part {
        Part::Whole => format!("{kind} {object}"),
        Part::Listener(listener) => format!("{kind} {object} listener {listener}"),
        // A policy without a target names itself as the ancestor in its status, so there is no parent to add.
        Part::Parent(parent) if parent.kind == kind && parent.name == name => format!("{kind} {object}"),
        Part::Parent(parent) => format!("{kind} {object} on {}", parent_name(parent, namespace)),
    }
}

/// Returns the conditions that say what is wrong in the namespaces that are shown.
pub fn causes(
    statuses: &Statuses,
    is_unhealthy: fn(&Condition) -> bool,
    shows: impl Fn(&str) -> bool,
) -> Vec<(Conditions<'_>, &Condition)> {
    let mut all: Vec<(Conditions<'_>, &Condition)> = Vec::new();
    for of in statuses.conditions().filter(|of| of.namespace.is_empty() || shows(of.namespace)) {
        all.extend(
            of.conditions.iter().filter(|it| is_unhealthy(it) && is_cause(&of, it)).map(|it| (of, it)),
        );
    }
    // Every route that inherits an invalid policy has the same condition about it. Keep one of these conditions, or none if the
    // policy's own condition is listed already.
    let guards = all.iter().filter(|(of, _)| GUARD_KINDS.contains(&of.kind));
    let guards =
        BTreeSet::from_iter(guards.map(|(of, _)| format!("{} `{}/{}`", of.kind, of.namespace, of.name)));
    let mut seen = BTreeSet::new();
    all.retain(|(_, Condition { reason, message, .. })| {
        reason != "InvalidPolicy"
            || seen.insert(message.clone()) && !guards.iter().any(|guard| message.starts_with(guard.as_str()))
    });
    all
}

/// Returns whether a condition says what is wrong, instead of pointing to another condition.
fn is_cause(of: &Conditions<'_>, condition: &Condition) -> bool {
    // A listener is `Pending` because of its Gateway, whose own condition has the cause.
    let is_waiting = matches!(of.part, Part::Listener(_)) && condition.reason == "Pending";
    !is_waiting && !leads_elsewhere(&condition.message)
}

/// Returns whether a message sends its reader on to other conditions.
pub fn leads_elsewhere(message: &str) -> bool {
    message.split_once(": see ").is_some_and(|(_, place)| place.contains("condition"))
}

/// Formats `ResolvedRefs is False (BackendNotFound)`.
pub fn summary(condition: &Condition) -> String {
    format!("{} is {} ({})", condition.kind, condition.status.as_str(), condition.reason)
}

/// Formats a parentRef as `NAMESPACE/NAME[/SECTION][:PORT]`, with the kind in front unless it is Gateway.
pub fn parent_name(reference: &ParentReference, own_namespace: &str) -> String {
    if reference.kind == Kind::GatewayClass {
        return format!("{} {}", reference.kind, reference.name);
    }
    let namespace = reference.namespace.as_deref().unwrap_or(own_namespace);
    let kind = if reference.kind == Kind::Gateway { String::new() } else { format!("{} ", reference.kind) };
    let section = reference.section_name.iter().map(|name| format!("/{name}"));
    let port = reference.port.iter().map(|port| format!(":{port}"));
    format!("{kind}{namespace}/{}", reference.name) + &section.chain(port).collect::<String>()
}
