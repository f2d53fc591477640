//! Finds the routes that name the host of a request, and that their Gateway does not serve.

use postern_config::{Hostname, ObjectKey};
use postern_translate::api::{ConditionStatus, ParentReference};
use postern_translate::kinds::AnyRoute;
use serde::Serialize;

use crate::conditions::{parent_name, summary};
use crate::input::Input;

/// A route for the host that could not take the request, whatever its rules are.
#[derive(Serialize)]
pub struct Unattached {
    /// The route, as in `HTTPRoute shop/app`.
    pub route: String,
    /// The route's parentRef.
    pub parent: String,
    /// The route's condition for that parent, or why it has none.
    pub because: String,
    /// Whether the Gateway cannot be read, so that the route may well be served.
    #[serde(skip)]
    pub is_unknown: bool,
}

/// Returns each parentRef of the routes for a host that is not accepted, or whose Gateway was not read.
pub(super) fn find(input: &Input, host: &str) -> Vec<Unattached> {
    let is_for_host = |route: &AnyRoute<'_>| {
        route.hostnames.iter().any(|name| name.parse::<Hostname>().is_ok_and(|name| name.matches(host)))
    };
    let mut all = Vec::new();
    for route in input.snapshot.objects.routes().filter(is_for_host) {
        all.extend(route.parent_refs.iter().filter_map(|reference| at(input, &route, reference)));
    }
    all
}

fn at(input: &Input, route: &AnyRoute<'_>, reference: &ParentReference) -> Option<Unattached> {
    let namespace = &route.key.namespace;
    let (parent, gateway) = (parent_name(reference, namespace), reference.gateway(namespace));
    let entries = input.translation.statuses.routes.get(&route.name()).into_iter().flat_map(|it| &it.parents);
    let mut conditions =
        entries.filter(|it| parent_name(&it.parent_ref, namespace) == parent).flat_map(|it| &it.conditions);
    let refusal = conditions.find(|it| it.kind == "Accepted" && it.status != ConditionStatus::True);
    let is_unreadable = |key: &ObjectKey| input.unreadable_gateways().contains(key);
    let because = match (refusal, &gateway) {
        (Some(refusal), _) => format!("{}: {}", summary(refusal), refusal.message),
        (None, Some(key)) if is_unreadable(key) => "that Gateway cannot be read".into(),
        (None, Some(key)) if input.snapshot.objects.lacks_gateway(key) => {
            format!("the {} has no such Gateway", input.place())
        }
        (None, _) => return None,
    };
    let is_unknown = refusal.is_none() && gateway.as_ref().is_some_and(is_unreadable);
    Some(Unattached { route: route.name().to_string(), parent, because, is_unknown })
}
