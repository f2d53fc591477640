//! The listeners that a route attaches to: parentRefs, kinds, namespaces and hostnames.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::kinds::{AnyRoute, Kind};
use postern_api::nearest::is_typo_of;
use postern_api::types::{GROUP, Gateway, ListenerSet, Namespace, ParentReference};
use postern_config::{Attachment, Hostname, ObjectKey, Provenance, RouteKind};

use crate::inputs::Inputs;
use crate::inputs::parents::{Exposure, ParentKey, ParentListener};
use crate::notes::Note;
use crate::refusal::{Reason, Refusal, known, quoted};

/// The result of attaching a route by one parentRef to a parent of ours. Each parentRef is judged separately.
pub(crate) struct ParentResult {
    /// The parentRef as the user wrote it, with the default namespace filled in.
    pub(crate) reference: ParentReference,
    /// The listeners that accept the route, or why none does.
    pub(crate) listeners: Result<Vec<AttachedListener>, Refusal>,
}

/// A listener that accepts a route.
pub(crate) struct AttachedListener {
    /// The listener.
    pub(crate) listener: Arc<ParentListener>,
    /// The route's own hostnames that have a host in common with the listener's; empty when the route names none.
    pub(crate) hostnames: Vec<Hostname>,
}

/// Attaches a route to the parents of ours that it names, in the order of its parentRefs.
pub(crate) fn parents(inputs: &Inputs<'_>, route: &AnyRoute<'_>) -> (Vec<ParentResult>, Vec<Note>) {
    let hostnames = hostnames(route);
    let mut parents: Vec<ParentResult> = Vec::new();
    let mut notes = Vec::new();
    for reference in route.parent_refs {
        let Some(parent) = ParentKey::named(reference, &route.key.namespace) else {
            parents.extend(misspelled(inputs, route, reference));
            continue;
        };
        match inputs.parent(&parent) {
            Some(listeners) => {
                let mut reference = reference.clone();
                reference.namespace.get_or_insert_with(|| parent.key.namespace.clone());
                if parents.iter().all(|before| before.reference != reference) {
                    let listeners = attach(inputs, route, &hostnames, &reference, &parent, listeners);
                    parents.push(ParentResult { reference, listeners });
                }
            }
            None => notes.extend(missing(inputs, route, &parent)),
        }
    }
    (parents, notes)
}

/// Returns where a parentRef would attach if its unknown fields and the typos in its kind, group or `sectionName` were fixed.
pub(super) fn meant(inputs: &Inputs<'_>, route: &AnyRoute<'_>, written: &ParentResult) -> Vec<ParentResult> {
    let Some(parent) = meant_parent(&written.reference, route) else { return Vec::new() };
    let listeners = inputs.parent(&parent).unwrap_or_default();
    let names = listeners.iter().map(|listener| &listener.key.name);
    let sections = match &written.reference.section_name {
        Some(section) if names.clone().all(|name| name != section) => {
            let meant = names.filter(|name| is_typo_of(section, name) && stem(section) != stem(name));
            meant.cloned().map(Some).collect()
        }
        section => vec![section.clone()],
    };
    let corrected = sections.into_iter().map(|section_name| {
        let reference =
            ParentReference { section_name, unknown: Default::default(), ..written.reference.clone() };
        ParentResult {
            listeners: attach(inputs, route, &hostnames(route), &reference, &parent, listeners),
            reference,
        }
    });
    corrected.filter(|parent| parent.listeners.is_ok()).collect()
}

/// Returns the part of the name that sibling listeners such as `shop-http` and `shop-https`, or `web-a` and `web-2`, have in
/// common. Names with the same stem are not taken for typos of each other.
fn stem(name: &str) -> String {
    name.replace("https", "http")
        .replace(char::is_numeric, "")
        .split('-')
        .filter(|part| part.len() > 1)
        .collect()
}

/// Returns the parent that a reference names, apart from a typo in its kind or group.
fn meant_parent(written: &ParentReference, route: &AnyRoute<'_>) -> Option<ParentKey> {
    let kind = [Kind::Gateway, Kind::ListenerSet]
        .into_iter()
        .find(|kind| is_typo_of(&written.kind, kind.as_str()))?;
    let group = written.group.split('/').next().unwrap_or_default();
    let corrected = ParentReference { group: GROUP.into(), kind: kind.into(), ..written.clone() };
    // XListenerSet is a real kind, not a typo of ListenerSet.
    let is_near = group.is_empty() || is_typo_of(group, GROUP) && !written.kind.starts_with('X');
    ParentKey::named(&corrected, &route.key.namespace).filter(|_| is_near)
}

/// Refuses a parentRef that would name one of our parents but for a typo in its kind or group, if the route has access checks.
/// For other routes, such a parentRef is ignored as another controller's.
fn misspelled(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    reference: &ParentReference,
) -> Option<ParentResult> {
    let parent = meant_parent(reference, route)?;
    inputs.parent(&parent).filter(|_| super::protected::is_protected(inputs, route))?;
    let message =
        format!("the parentRef seems meant for {parent}: use `group: {GROUP}` and `kind: {}`", parent.kind);
    Some(ParentResult {
        reference: reference.clone(),
        listeners: Err(Reason::UnsupportedValue.because(message)),
    })
}

/// Returns the listeners that accept a route, each once.
pub(crate) fn attached_listeners(parents: &[ParentResult]) -> Vec<Arc<ParentListener>> {
    let attached = parents.iter().flat_map(|parent| parent.listeners.iter().flatten());
    let mut listeners: Vec<_> = attached.map(|attached| attached.listener.clone()).collect();
    listeners.sort_by(|a, b| a.key.cmp(&b.key));
    listeners.dedup_by(|a, b| a.key == b.key);
    listeners
}

/// Returns the listeners that serve a route, by Gateway. Several parentRefs may lead to the same one.
pub(crate) fn attachments(parents: &[ParentResult]) -> BTreeMap<&ObjectKey, Vec<Attachment>> {
    let mut attachments: BTreeMap<&ObjectKey, Vec<Attachment>> = BTreeMap::new();
    for AttachedListener { listener, hostnames } in
        parents.iter().flat_map(|parent| parent.listeners.iter().flatten())
    {
        if listener.exposure != Exposure::Full {
            continue;
        }
        let name = listener.key.config_name();
        let of_gateway = attachments.entry(&listener.gateway).or_default();
        if of_gateway.iter().all(|attachment| attachment.listener != name) {
            of_gateway.push(Attachment { listener: name, hostnames: hostnames.clone() });
        }
    }
    for of_gateway in attachments.values_mut() {
        of_gateway.sort_by(|a, b| a.listener.cmp(&b.listener));
    }
    attachments
}

/// Attaches a route to the listeners of one parent, in the order of the specification: a listener must be named, must allow
/// the route, and must have a host in common with it.
///
/// Whether the listener itself is valid plays no part: "Listener or Route status does not impact successful attachment".
fn attach(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    hostnames: &Result<Vec<Hostname>, Refusal>,
    reference: &ParentReference,
    parent: &ParentKey,
    listeners: &[Arc<ParentListener>],
) -> Result<Vec<AttachedListener>, Refusal> {
    known("the parentRef", &reference.unknown)?;
    let is_named = |listener: &&Arc<ParentListener>| {
        reference.section_name.as_ref().is_none_or(|name| *name == listener.key.name)
            && reference.port.is_none_or(|port| port == listener.port)
    };
    let named: Vec<&Arc<ParentListener>> = listeners.iter().filter(is_named).collect();
    if named.is_empty() {
        return Err(no_matching_parent(inputs, route, reference, parent, listeners));
    }
    let hostnames = hostnames.as_ref().map_err(Refusal::clone)?;
    let allowing = named.iter().copied().filter(|listener| allows(inputs, listener, route));
    let allowing: Vec<&Arc<ParentListener>> = allowing.collect();
    if allowing.is_empty() {
        return Err(Reason::NotAllowedByListeners.because(format!(
            "{parent} has no listener{} that allows {}s from namespace `{}`: see its allowedRoutes",
            wanted(reference),
            route.kind,
            route.key.namespace
        )));
    }
    let attached: Vec<AttachedListener> =
        allowing.iter().filter_map(|listener| attach_listener(listener, hostnames)).collect();
    if attached.is_empty() {
        let theirs = allowing.iter().filter_map(|listener| listener.hostname.as_ref());
        return Err(Reason::NoMatchingListenerHostname.because(format!(
            "the hostnames {} of the route and {} of {parent} do not overlap: change one of them",
            quoted(hostnames),
            quoted(theirs.collect::<BTreeSet<_>>()),
        )));
    }
    Ok(attached)
}

fn attach_listener(listener: &Arc<ParentListener>, hostnames: &[Hostname]) -> Option<AttachedListener> {
    let common: Vec<Hostname> = match &listener.hostname {
        Some(own) => hostnames.iter().filter(|hostname| hostname.intersect(own).is_some()).cloned().collect(),
        None => hostnames.to_vec(),
    };
    (hostnames.is_empty() || !common.is_empty())
        .then(|| AttachedListener { listener: listener.clone(), hostnames: common })
}

fn allows(inputs: &Inputs<'_>, listener: &ParentListener, route: &AnyRoute<'_>) -> bool {
    let namespace = route.key.namespace.as_str();
    let labels = || inputs.get::<Namespace>(&ObjectKey::new("", namespace))?.as_ref();
    // The TLSRoute of an Ingress may also attach to listeners that allow only HTTPRoutes.
    let is_passed_through =
        route.kind == RouteKind::Tls && route.key.is_converted() && listener.kinds.contains(&RouteKind::Http);
    // Synthetic Ingresses come from the administrator's class settings, so their namespace need not be allowed.
    let is_of_class =
        inputs.settings.mode().configures_gateway && Provenance::of(&route.key.name) == Provenance::MadeUp;
    (listener.kinds.contains(&route.kind) || is_passed_through)
        && (is_of_class || listener.namespaces.contain(namespace, labels))
}

/// Parses the route's hostnames, each once. An invalid one refuses the route: without it, the route could be for all hosts.
fn hostnames(route: &AnyRoute<'_>) -> Result<Vec<Hostname>, Refusal> {
    let parsed: Result<BTreeSet<Hostname>, _> = route.hostnames.iter().map(|text| text.parse()).collect();
    parsed
        .map(|hostnames| hostnames.into_iter().collect())
        .map_err(|e| Reason::UnsupportedValue.because(e.to_string()))
}

/// Describes the listener that a parentRef names, as text that follows the word "listener" in a message.
fn wanted(reference: &ParentReference) -> String {
    match (&reference.section_name, reference.port) {
        (Some(name), Some(port)) => format!(" named `{name}` on port {port}"),
        (Some(name), None) => format!(" named `{name}`"),
        (None, Some(port)) => format!(" on port {port}"),
        (None, None) => String::new(),
    }
}

fn no_matching_parent(
    inputs: &Inputs<'_>,
    route: &AnyRoute<'_>,
    reference: &ParentReference,
    parent: &ParentKey,
    listeners: &[Arc<ParentListener>],
) -> Refusal {
    if listeners.is_empty() && parent.kind != Kind::Gateway {
        let message = format!("{parent} is not accepted by its Gateway: see its condition Accepted");
        return Reason::NoMatchingParent.because(message);
    }
    // The message lists only the listeners that allow the route, since its author may not learn about the others.
    let open = listeners.iter().filter(|listener| allows(inputs, listener, route));
    let open = open.map(|listener| format!("`{}` on port {}", listener.key.name, listener.port));
    let there = match open.collect::<Vec<_>>().join(", ") {
        there if !there.is_empty() => there,
        _ if listeners.is_empty() => "none".into(),
        _ => format!("none that allows {}s from namespace `{}`", route.kind, route.key.namespace),
    };
    let wanted = wanted(reference);
    Reason::NoMatchingParent.because(format!("{parent} has no listener{wanted}: it has {there}"))
}

/// Notes a parentRef to an object that does not exist: no controller writes a status for it.
fn missing(inputs: &Inputs<'_>, route: &AnyRoute<'_>, parent: &ParentKey) -> Option<Note> {
    let missing = if parent.kind == Kind::Gateway {
        inputs.get::<Gateway>(&parent.key).is_none().then(|| inputs.missing::<Gateway>(&parent.key))
    } else {
        inputs.get::<ListenerSet>(&parent.key).is_none().then(|| inputs.missing::<ListenerSet>(&parent.key))
    };
    missing.map(|(why, hint)| Note {
        kind: route.kind.into(),
        object: route.key.clone(),
        message: format!("{parent} in a parentRef {why}, so no controller will write a status for it{hint}"),
    })
}
