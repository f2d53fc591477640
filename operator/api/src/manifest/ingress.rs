//! Finds the mistakes that the types of Ingress and IngressClass allow: an old version, unknown fields, a misspelled `Exact`.
//!
//! Unknown fields of other built-in kinds are dropped. In an Ingress, `annotation:` for `annotations:` would drop a login. In a
//! class, `parameter:` would move Ingresses to another Gateway.

use super::schema::metadata::FIELD_NAMES;
use super::tree::{Finding, Node, push_index, push_key};
use crate::kinds::Kind;
use crate::nearest::{closest, is_typo_of};

const VERSION: &str = "networking.k8s.io/v1";

/// Given the name of a field, returns the keys that its mapping may have, or `None` if they are not checked.
type Fields = fn(&str) -> Option<&'static [&'static str]>;

fn ingress_fields(name: &str) -> Option<&'static [&'static str]> {
    Some(match name {
        "" => &["apiVersion", "kind", "metadata", "spec", "status"],
        "metadata" => FIELD_NAMES.as_slice(),
        "spec" => &["defaultBackend", "ingressClassName", "rules", "tls"],
        "tls" => &["hosts", "secretName"],
        "rules" => &["host", "http"],
        "http" => &["paths"],
        "paths" => &["backend", "path", "pathType"],
        "backend" | "defaultBackend" => &["resource", "service"],
        "resource" => &["apiGroup", "kind", "name"],
        "service" => &["name", "port"],
        "port" => &["name", "number"],
        _ => return None,
    })
}

fn class_fields(name: &str) -> Option<&'static [&'static str]> {
    match name {
        "spec" => Some(&["controller", "parameters"]),
        "parameters" => Some(&["apiGroup", "kind", "name", "namespace", "scope"]),
        _ => ingress_fields(name),
    }
}

/// Returns whether a document is an Ingress of Kubernetes, in any version.
pub(super) fn is_ingress(node: &Node) -> bool {
    let group = node.text("apiVersion").map(|it| it.split_once('/').map_or("", |(group, _)| group));
    node.text("kind").is_some_and(|kind| kind.eq_ignore_ascii_case("Ingress"))
        && matches!(group, Some("networking.k8s.io" | "extensions" | ""))
}

/// Returns whether a document without a usable `kind` was meant to be an Ingress or an IngressClass.
pub(super) fn has_lost_kind(node: &Node) -> bool {
    let has_own_field =
        |spec: &Node| ["rules", "defaultBackend", "controller"].iter().any(|field| spec.has(field));
    node.text("apiVersion") == Some(VERSION) && node.field("spec").is_some_and(has_own_field)
}

/// Returns the errors of an Ingress.
pub(super) fn check(node: &Node) -> Vec<Finding> {
    let wrong = |field: &str, message: String, hint: String| {
        vec![Finding { at: node.nearest(field).at, path: field.into(), message, hint: Some(hint) }]
    };
    let (version, kind) =
        (node.text("apiVersion").unwrap_or_default(), node.text("kind").unwrap_or_default());
    if version != VERSION {
        let hint = format!(
            "use {VERSION}, which Kubernetes requires since 1.22; `kubectl convert` rewrites the fields"
        );
        return wrong("apiVersion", format!("version {version} of Ingress is not supported"), hint);
    }
    if kind != Kind::Ingress {
        return wrong("kind", format!("no kind {kind} in {version}"), "use kind: Ingress".into());
    }
    let mut found = Vec::new();
    find_typos(node, ingress_fields, "", "", &mut found);
    found
}

/// Returns the errors of an IngressClass.
pub(super) fn check_class(node: &Node) -> Vec<Finding> {
    let mut found = Vec::new();
    find_typos(node, class_fields, "", "", &mut found);
    found
}

/// Finds unknown fields, and misspellings of the path type `Exact`.
fn find_typos(node: &Node, fields: Fields, name: &str, path: &str, found: &mut Vec<Finding>) {
    let Some(known) = fields(name) else { return };
    for (index, item) in node.as_items().iter().enumerate() {
        let mut path = path.to_owned();
        push_index(&mut path, index);
        find_typos(item, fields, name, &path, found);
    }
    for entry in node.entries().iter().filter(|entry| !entry.value.is_null()) {
        let mut path = path.to_owned();
        push_key(&mut path, &entry.key);
        // Every type but `Exact` counts as a prefix, so a typo would expose all paths below this one.
        let path_type = entry.value.as_text().filter(|_| entry.key == "pathType");
        if let Some(written) = path_type.filter(|written| *written != "Exact" && is_typo_of(written, "Exact"))
        {
            let (message, hint) = (format!("unknown path type `{written}`"), "did you mean `Exact`?".into());
            found.push(Finding { at: entry.value.at, path, message, hint: Some(hint) });
            continue;
        }
        if known.contains(&entry.key.as_str()) {
            find_typos(&entry.value, fields, &entry.key, &path, found);
            continue;
        }
        let hint = match closest(&entry.key, known.iter().copied()) {
            Some(meant) => format!("did you mean `{meant}`?"),
            None => format!("the fields here are {}", known.join(", ")),
        };
        let message = format!("unknown field `{}`", entry.key);
        found.push(Finding { at: entry.key_at, path, message, hint: Some(hint) });
    }
}
