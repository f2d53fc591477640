//! The problems of a model: those of `postern status`, the routes that are not attached, and the findings of `postern lint`.

use std::collections::BTreeSet;

use postern_config::{ObjectKey, RouteName};
use postern_explain::certificates::Certificates;
use postern_explain::lint::{Examined, Linted};
use postern_translate::api::ParentReference;
use postern_translate::kinds::{AnyRoute, Kind};
use serde::Serialize;

use super::{object_name, route_object};
use crate::cmd::ui::model::Model;
use crate::foreign;
use crate::input::Input;
use crate::input::examined::Needs;
use crate::output::notice::{Notice, Severity};
use crate::status::conditions::{self, Finding, is_unhealthy, parent_name};

/// A condition that reports a problem.
#[derive(Serialize)]
pub struct Problem {
    severity: Severity,
    object: String,
    /// The object with its listener or parent.
    subject: String,
    fact: String,
}

/// A route that no listener serves.
#[derive(Serialize)]
pub struct Unattached {
    severity: Severity,
    object: String,
    namespace: String,
    hostnames: Vec<String>,
    /// The reason of its condition, or one in the same style.
    reason: String,
    message: String,
}

/// The results of `postern lint`.
#[derive(Serialize)]
pub struct Lint {
    #[serde(flatten)]
    examined: Examined,
    /// Why the checks had nothing to look at.
    #[serde(skip_serializing_if = "Option::is_none")]
    unexamined: Option<Notice>,
}

/// Returns the problems in the shown namespaces, and those of the `attached` routes of other ones.
pub fn of_conditions(model: &Model, attached: &BTreeSet<&RouteName>) -> Vec<Problem> {
    let Input { translation, differences, .. } = &*model.input;
    let errors = conditions::findings(&translation.statuses).into_iter().map(|it| (Severity::Error, it));
    let warnings = conditions::warnings(&translation.statuses).into_iter();
    let warnings = warnings.chain(differences.iter().map(Finding::out_of_date));
    let is_attached = |Finding { kind, namespace, name, .. }: &Finding| {
        let route = |kind| RouteName { key: ObjectKey::new(namespace, name), kind };
        kind.as_route().is_some_and(|kind| attached.contains(&route(kind)))
    };
    let all = errors.chain(warnings.map(|it| (Severity::Warning, it)));
    all.filter(|(_, it)| model.shows(&it.namespace) || is_attached(it))
        .map(|(severity, Finding { kind, namespace, name, subject, fact })| Problem {
            severity,
            object: object_name(kind, &namespace, &name),
            subject,
            fact,
        })
        .collect()
}

/// Returns the routes that are invalid, or that no listener has accepted.
pub fn unattached(model: &Model, attached: &BTreeSet<&RouteName>) -> Vec<Unattached> {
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

/// Returns why a route is not attached, or `None` if that is no problem of the Gateways that are shown.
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

/// Runs the checks of `postern lint`. Those of a cluster's certificates are left out, so that no Secret is requested.
pub fn lint(model: &Model) -> Lint {
    let input = &model.whole;
    let certificates = if input.is_live() { Certificates::default() } else { Certificates::of(input) };
    let of_files = || foreign::load(None, input, model.namespace.as_deref()).findings;
    let shows = |namespace: &str| model.shows(namespace);
    let mut examined = Linted { input, certificates }.examine(shows);
    examined.findings.extend(foreign::for_lint(input, model.foreign.clone().unwrap_or_else(of_files), shows));
    Lint { examined, unexamined: model.unexamined(input, Needs::Attachments) }
}
