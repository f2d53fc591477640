//! The data that the page of `postern ui` shows. Every decision is made by `postern-explain`, as for the other commands.

pub mod changes;
pub mod details;
mod example;
pub mod problems;
pub mod question;
pub mod replay;
pub mod topology;
mod unattached;

use postern_config::{ObjectKey, RouteName};
use postern_input::Input;
use postern_translate::kinds::Kind;

/// Names an object as findings and errors do: `HTTPRoute shop/app`, or `GatewayClass postern`.
fn object_name(kind: Kind, namespace: &str, name: &str) -> String {
    if namespace.is_empty() { format!("{kind} {name}") } else { format!("{kind} {namespace}/{name}") }
}

/// The reverse of [`object_name`].
fn parse_object(object: &str) -> Option<(Kind, ObjectKey)> {
    let (kind, name) = object.split_once(' ')?;
    let (namespace, name) = name.split_once('/').unwrap_or(("", name));
    Some((Kind::find(kind)?, ObjectKey::new(namespace, name)))
}

/// Returns the file and the line of a rule, or those of the Ingress that the rule was generated from.
fn rule_origin(input: &Input, route: &RouteName, index: usize) -> Option<String> {
    match route.key.ingress() {
        Some(ingress) => input.origin(Kind::Ingress, &ingress),
        None => {
            Some(input.origins.get(&(Kind::from(route.kind), route.key.clone()))?.of_rule(index).to_string())
        }
    }
}

/// Names the object that the user has written. For an object that was generated from an Ingress, that is the Ingress.
fn written_object(kind: Kind, key: &ObjectKey) -> String {
    match key.ingress() {
        Some(ingress) => format!("Ingress {ingress}"),
        None => object_name(kind, &key.namespace, &key.name),
    }
}

fn route_object(route: &RouteName) -> String {
    written_object(route.kind.into(), &route.key)
}
