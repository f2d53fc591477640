//! Looks up whether the target of a policy exists, and which sections it has.

use postern_api::kinds::RouteObject;
use postern_api::relations::CLASS_POLICY_KINDS;
use postern_api::types::{
    Gateway, InferencePool, Listener, ListenerSet, PolicyTargetReference, TargetSelector, XBackend,
};
use postern_api::unread::selects_classes;
use postern_config::{Port, RouteName, Transport};

use super::Policy;
use crate::backend::services::{ServiceView, name_of};
use crate::inputs::selectors::Selectable;
use crate::inputs::targets::{ObjectKind, Target};
use crate::inputs::{Input, Inputs, selectors};
use crate::refusal::{Reason, Refusal, quoted};

/// Returns the names of the sections of a target; `None` if the target does not exist.
pub(super) fn sections<'a, P: Policy>(inputs: &Inputs<'a>, target: &Target) -> Option<Vec<&'a str>> {
    let key = &target.key;
    let names = |listeners: &'a [Listener]| listeners.iter().map(|it| it.name.as_str()).collect();
    let mut sections: Vec<&str> = match target.kind {
        ObjectKind::Gateway => names(&inputs.get::<Gateway>(key)?.listeners),
        ObjectKind::ListenerSet => names(&inputs.get::<ListenerSet>(key)?.listeners),
        ObjectKind::Route(kind) => rule_names(inputs.route(&RouteName { key: key.clone(), kind })?.object),
        ObjectKind::Service | ObjectKind::ServiceImport => {
            ServiceView::get(inputs, target.kind.backend()?, key)?.port_names(P::COVERS_UDP)
        }
        ObjectKind::XBackend => inputs.get::<XBackend>(key).map(|_| Vec::new())?,
        ObjectKind::InferencePool => inputs.get::<InferencePool>(key).map(|_| Vec::new())?,
    };
    sections.retain(|name| !name.is_empty());
    Some(sections)
}

/// Returns the names of the Service's ports whose number is `section`, such as `8080`. `None` if there are none, or if a port has
/// `section` as its name. The name of a Service's only port may be empty.
pub(super) fn ports_numbered<'a>(
    inputs: &Inputs<'a>,
    target: &Target,
    section: &str,
) -> Option<Vec<&'a str>> {
    let number = section.parse().ok()?;
    let service = ServiceView::get(inputs, target.kind.backend()?, &target.key)?;
    let ports = [Transport::Tcp, Transport::Udp].map(|transport| service.port(Port { number, transport }));
    let names = Vec::from_iter(ports.into_iter().flatten().map(name_of));
    (!names.is_empty() && !service.port_names(true).contains(&section)).then_some(names)
}

fn rule_names(route: RouteObject<'_>) -> Vec<&str> {
    match route {
        RouteObject::GrpcRoute(it) => it.spec.rules.iter().filter_map(|rule| rule.name.as_deref()).collect(),
        RouteObject::HttpRoute(it) => it.spec.rules.iter().filter_map(|rule| rule.name.as_deref()).collect(),
        RouteObject::TcpRoute(it) => it.spec.rules.iter().filter_map(|rule| rule.name.as_deref()).collect(),
        RouteObject::TlsRoute(it) => it.spec.rules.iter().filter_map(|rule| rule.name.as_deref()).collect(),
        RouteObject::UdpRoute(it) => it.spec.rules.iter().filter_map(|rule| rule.name.as_deref()).collect(),
    }
}

/// Refuses a `sectionName` that is not among the `sections` of its target: "the Policy must fail to attach".
pub(super) fn missing_section(target: &Target, sections: &[&str], wanted: &str) -> Option<Refusal> {
    // An empty name stands for an unnamed port that a policy has named by its number.
    (!wanted.is_empty() && !sections.contains(&wanted)).then(|| {
        let there = if sections.is_empty() { "only unnamed ones".into() } else { quoted(sections) };
        let noun = target.kind.section_noun();
        Reason::TargetNotFound.because(format!("{target} has no {noun} named `{wanted}`: it has {there}"))
    })
}

/// A `targetRef` without a usable target. No ancestor's status can report it, so it becomes a note.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) enum Unattached {
    /// The policy cannot target the kind, or a selector is invalid. The text is a message for the author.
    Unsupported(String),
    /// The object does not exist. The text is a message for the author.
    MissingTarget(String),
}

impl Unattached {
    /// Returns the message for the author.
    pub(crate) fn into_message(self) -> String {
        let (Self::Unsupported(message) | Self::MissingTarget(message)) = self;
        message
    }
}

/// Returns the `targetRefs` of a policy in `namespace` that have no usable target. A missing section is not among them: it is
/// reported in the status, at the ancestors of its target.
pub(crate) fn unattached<P: Policy>(
    inputs: &Inputs<'_>,
    namespace: &str,
    references: &[PolicyTargetReference],
) -> Vec<Unattached> {
    let unattached = |reference: &PolicyTargetReference| {
        // `status::own` has an entry for each class.
        if reference.is_class() && CLASS_POLICY_KINDS.contains(&P::Object::KIND) {
            return None;
        }
        let Some(target) = Target::named(reference, namespace).filter(|it| P::TARGETS.contains(&it.kind))
        else {
            return Some(unsupported(Some(reference.group.as_str()), &reference.kind, P::TARGETS));
        };
        sections::<P>(inputs, &target).is_none().then(|| {
            let (why, hint) = (Selectable::new(target.kind).missing)(inputs, &target.key);
            Unattached::MissingTarget(format!("the target {target} {why}, so it has no effect{hint}"))
        })
    };
    references.iter().filter_map(unattached).collect()
}

/// Returns the `targetSelectors` that can select nothing, whatever objects there are.
pub(crate) fn unselected<P: Policy>(all: &[TargetSelector]) -> Vec<Unattached> {
    let unusable = |(index, selector): (usize, &TargetSelector)| {
        if !selectors::kind(selector).is_some_and(|kind| P::TARGETS.contains(&kind)) {
            return Some(unsupported(selector.group.as_deref(), &selector.kind, P::TARGETS));
        }
        let wrong = selector.match_expressions.iter().position(|it| !it.is_valid())?;
        Some(Unattached::Unsupported(format!(
            "`targetSelectors[{index}]` selects nothing because of `matchExpressions[{wrong}]`: use In or NotIn with values, or \
             Exists or DoesNotExist without values"
        )))
    };
    all.iter().enumerate().filter(|(_, it)| !selects_classes(it)).filter_map(unusable).collect()
}

/// Returns whether a target exists, and is of a kind that the policy can target.
pub(crate) fn exists<P: Policy>(inputs: &Inputs<'_>, target: &Target) -> bool {
    P::TARGETS.contains(&target.kind) && sections::<P>(inputs, target).is_some()
}

fn unsupported(group: Option<&str>, kind: &str, supported: &[ObjectKind]) -> Unattached {
    let plural = |kind: &ObjectKind| {
        let core = if kind.kind().group().is_empty() { "core " } else { "" };
        format!("{core}{}s", kind.kind())
    };
    let group = group.map(|group| format!(" of group `{group}`")).unwrap_or_default();
    let supported = match Vec::from_iter(supported.iter().map(plural)).as_slice() {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        one => one.concat(),
    };
    Unattached::Unsupported(format!(
        "the target {kind}{group} has no effect: only {supported} are supported as targets"
    ))
}
