//! What the page shows of a model. Every decision is made by `postern-explain`, as for the other commands.

pub mod changes;
pub mod details;
mod example;
pub mod problems;
pub mod question;
pub mod replay;
pub mod topology;

use postern_config::{ObjectKey, RouteName};
use postern_translate::kinds::Kind;

/// Names an object as findings and errors do: `HTTPRoute shop/app`, or `GatewayClass postern`.
fn object_name(kind: Kind, namespace: &str, name: &str) -> String {
    if namespace.is_empty() { format!("{kind} {name}") } else { format!("{kind} {namespace}/{name}") }
}

/// Names the object that a user has written: an Ingress, for all that it was converted into.
fn written_object(kind: Kind, key: &ObjectKey) -> String {
    match key.ingress() {
        Some(ingress) => format!("Ingress {ingress}"),
        None => object_name(kind, &key.namespace, &key.name),
    }
}

fn route_object(route: &RouteName) -> String {
    written_object(route.kind.into(), &route.key)
}
