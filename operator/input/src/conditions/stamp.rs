//! Completes statuses as the API server would hold them: with transition times and with entries of other
//! controllers.

use std::sync::Arc;

use k8s_openapi::jiff::Timestamp;
use postern_config::ObjectKey;
pub use postern_controller::conditions::now;
use postern_controller::conditions::set_transition_times;
use postern_translate::Statuses;
use postern_translate::api::{Condition, ListenerStatus, PolicyStatus, RouteStatus, StatusEntry};
use postern_translate::kinds::{Kind, ObjectSet, Objects};
use serde::Serialize;
use serde_json::{Value, json};

/// Returns the statuses that the objects came with.
pub fn present(objects: &ObjectSet) -> Statuses {
    let classes = objects
        .gateway_classes
        .iter()
        .filter_map(|(key, class)| Some((key.name.clone(), class.status.clone()?)));
    let gateways = objects.gateways.iter();
    let listener_sets = objects.listener_sets.iter();
    Statuses {
        gateway_classes: classes.collect(),
        gateways: gateways
            .filter_map(|(key, it)| Some((key.clone(), Arc::new(it.status.clone()?))))
            .collect(),
        listener_sets: listener_sets
            .filter_map(|(key, it)| Some((key.clone(), Arc::new(it.status.clone()?))))
            .collect(),
        routes: objects.routes().filter_map(|it| Some((it.name(), Arc::new(it.status?.clone())))).collect(),
        descendants: objects
            .descendants()
            .filter_map(|it| Some(((it.kind, it.key.clone()), Arc::new(it.status?.clone()))))
            .collect(),
        // The statuses of Ingresses have no conditions.
        ingresses: Default::default(),
    }
}

/// Sets the transition times of all conditions, by comparing them with the `old` statuses.
pub fn stamped(mut new: Statuses, old: &Statuses, now: Timestamp) -> Statuses {
    pair(&mut new, old, &mut |conditions, old| set_transition_times(conditions, old, now));
    new
}

/// A function that changes conditions, given those that the same object, listener or parent had before.
type Change<'a> = &'a mut dyn FnMut(&mut Vec<Condition>, &[Condition]);

/// Calls `change` on each list of conditions in `new`, with the corresponding list in `old`.
pub fn pair(new: &mut Statuses, old: &Statuses, change: Change<'_>) {
    for (name, status) in &mut new.gateway_classes {
        let old = old.gateway_classes.get(name).map_or(&[][..], |old| &old.conditions);
        change(&mut status.conditions, old);
    }
    new.gateways.for_each_mut(|key, status| {
        let status = Arc::make_mut(status);
        let old = old.gateways.get(key).map(|old| (&*old.conditions, &*old.listeners));
        pair_with_listeners((&mut status.conditions, &mut status.listeners), old, change);
    });
    new.listener_sets.for_each_mut(|key, status| {
        let status = Arc::make_mut(status);
        let old = old.listener_sets.get(key).map(|old| (&*old.conditions, &*old.listeners));
        pair_with_listeners((&mut status.conditions, &mut status.listeners), old, change);
    });
    new.routes.for_each_mut(|name, status| {
        let old = old.routes.get(name).map_or(&[][..], |old| &old.parents);
        pair_entries(&mut Arc::make_mut(status).parents, old, change);
    });
    new.descendants.for_each_mut(|name, status| {
        let old = old.descendants.get(name).map_or(&[][..], |old| &old.ancestors);
        pair_entries(&mut Arc::make_mut(status).ancestors, old, change);
    });
}

/// Changes the conditions of an object and of its listeners.
fn pair_with_listeners(
    (conditions, listeners): (&mut Vec<Condition>, &mut [ListenerStatus]),
    old: Option<(&[Condition], &[ListenerStatus])>,
    change: Change<'_>,
) {
    let (old_conditions, old_listeners) = old.unwrap_or_default();
    change(conditions, old_conditions);
    for listener in listeners {
        let old = old_listeners.iter().find(|old| old.name == listener.name);
        change(&mut listener.conditions, old.map_or(&[], |old| &old.conditions));
    }
}

fn pair_entries<E: StatusEntry>(new: &mut [E], old: &[E], change: Change<'_>) {
    for entry in new {
        let old = old.iter().find(|old| {
            old.controller_name() == entry.controller_name() && old.reference() == entry.reference()
        });
        let old = old.map_or(&[][..], |old| old.conditions());
        change(entry.conditions_mut(), old);
    }
}

/// Makes a Kubernetes `List` of the objects that Postern gives a status, such as Gateways, routes and policies, with their
/// statuses. `wanted` selects by namespace, which is empty for a GatewayClass.
pub fn list(
    objects: &ObjectSet,
    controller: &str,
    statuses: &Statuses,
    wanted: impl Fn(&str) -> bool,
) -> Value {
    let mut items = Vec::new();
    for (key, object) in chosen(&objects.gateway_classes, &wanted) {
        items.push(item(object, statuses.gateway_classes.get(&key.name)));
    }
    for (key, object) in chosen(&objects.gateways, &wanted) {
        items.push(item(object, statuses.gateways.get(key).map(Arc::as_ref)));
    }
    for (key, object) in chosen(&objects.listener_sets, &wanted) {
        items.push(item(object, statuses.listener_sets.get(key).map(Arc::as_ref)));
    }
    for route in objects.routes().filter(|route| wanted(&route.key.namespace)) {
        let ours = statuses.routes.get(&route.name());
        let status =
            joined(controller, ours.map(|ours| &ours.parents), route.status.map(|present| &present.parents));
        items.push(item(&route.object, status.map(|parents| RouteStatus { parents }).as_ref()));
    }
    for (key, object) in chosen(&objects.ingresses, &wanted) {
        items.extend(statuses.ingresses.get(key).map(|outcome| item(object, Some(&outcome.status))));
    }
    for descendant in objects.descendants().filter(|descendant| wanted(&descendant.key.namespace)) {
        let ours = statuses.descendants.get(&(descendant.kind, descendant.key.clone()));
        let present = descendant.status.map(|present| &present.ancestors);
        let status = joined(controller, ours.map(|ours| &ours.ancestors), present);
        let status = status.map(|ancestors| PolicyStatus { ancestors });
        items.push(match descendant.kind {
            Kind::InferencePool => item(&descendant.object, status.map(RouteStatus::from).as_ref()),
            _ => item(&descendant.object, status.as_ref()),
        });
    }
    json!({ "apiVersion": "v1", "kind": "List", "metadata": {}, "items": items })
}

fn chosen<T>(objects: &Objects<T>, wanted: impl Fn(&str) -> bool) -> impl Iterator<Item = (&ObjectKey, &T)> {
    objects.iter().filter(move |(key, _)| wanted(&key.namespace)).map(|(key, object)| (key, &**object))
}

/// Serializes an object with `status`, or with its own if that is `None`.
fn item<T: Serialize, S: Serialize>(object: &T, status: Option<&S>) -> Value {
    let mut value = serde_json::to_value(object).expect("API types serialize");
    if let Some(status) = status {
        value["status"] = serde_json::to_value(status).expect("API types serialize");
    }
    value
}

/// Appends our entries to those of other controllers, which stay as they are.
fn joined<E: StatusEntry>(
    controller: &str,
    ours: Option<&Vec<E>>,
    present: Option<&Vec<E>>,
) -> Option<Vec<E>> {
    let others = present.into_iter().flatten().filter(|entry| entry.controller_name() != controller);
    let entries = Vec::from_iter(others.chain(ours.into_iter().flatten()).cloned());
    (present.is_some() || !entries.is_empty()).then_some(entries)
}
