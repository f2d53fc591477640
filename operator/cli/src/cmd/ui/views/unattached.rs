//! The routes that no listener serves, each with its reason.

use std::collections::BTreeSet;

use postern_config::RouteName;
use postern_input::Input;
use postern_input::conditions::{is_unhealthy, parent_name};
use postern_output::notice::Severity;
use postern_translate::api::ParentReference;
use postern_translate::kinds::{AnyRoute, Kind};
use serde::Serialize;

use super::route_object;
use crate::cmd::ui::model::Model;

/// A route that no listener serves.
#[derive(Serialize)]
pub struct Unattached {
    severity: Severity,
    object: String,
    namespace: String,
    hostnames: Vec<String>,
    /// The reason of the route's `Accepted` condition, or one in the same style.
    reason: String,
    message: String,
}

/// Returns the routes that are invalid, or that no listener has accepted.
pub fn list(model: &Model, attached: &BTreeSet<&RouteName>) -> Vec<Unattached> {
    let (input, objects) = (&*model.input, &model.input.snapshot.objects);
    let routes = objects.routes().filter(|it| !attached.contains(&it.name()) && !it.key.is_converted());
    let valid = routes.filter_map(|route| {
        let (severity, reason, message) = reason(input, &route)?;
        let (object, namespace) = (route_object(&route.name()), route.key.namespace.clone());
        Some(Unattached { severity, object, namespace, hostnames: route.hostnames.to_vec(), reason, message })
    });
    let invalid = objects
        .invalid
        .iter()
        .filter(|((kind, key), _)| kind.is_route() && objects.get(*kind, key).is_none());
    let invalid = invalid.map(|((kind, key), why)| Unattached {
        severity: Severity::Error,
        object: format!("{kind} {key}"),
        namespace: key.namespace.clone(),
        hostnames: Vec::new(),
        reason: "Invalid".into(),
        message: why.to_string(),
    });
    invalid.chain(valid).filter(|it| model.shows(&it.namespace)).collect()
}

/// Returns why no listener serves a route, or `None` if the route is not worth listing, as with another
/// controller's in a cluster.
fn reason(input: &Input, route: &AnyRoute<'_>) -> Option<(Severity, String, String)> {
    if let Some(status) =
        input.translation.statuses.routes.get(&route.name()).filter(|it| !it.parents.is_empty())
    {
        let mut all = status.parents.iter().flat_map(|parent| &parent.conditions);
        let refusal = all.find(|it| it.kind == "Accepted" && is_unhealthy(it))?;
        return Some((Severity::Error, refusal.reason.clone(), refusal.message.clone()));
    }
    let Some(first) = route.parent_refs.first() else {
        return Some((
            Severity::Note,
            "NoParent".into(),
            "it has no parentRefs: add one that names a Gateway".into(),
        ));
    };
    let is_missing = |parent: &&ParentReference| {
        let key = parent.key(&route.key.namespace);
        parent.kind == Kind::Gateway && !input.snapshot.objects.gateways.contains_key(&key)
    };
    let name = |parent| parent_name(parent, &route.key.namespace);
    match route.parent_refs.iter().find(is_missing) {
        Some(parent) => {
            let why = if input.is_partial && input.is_live() { ", or you may not read it" } else { "" };
            let message = format!("the {} has no valid Gateway `{}`{why}", input.place(), name(parent));
            Some((Severity::Warning, "ParentNotFound".into(), message))
        }
        // A cluster can have thousands of routes of other controllers.
        None if input.is_live() => None,
        None => Some((
            Severity::Note,
            "ForeignParent".into(),
            format!("Postern does not serve its parent `{}`", name(first)),
        )),
    }
}
